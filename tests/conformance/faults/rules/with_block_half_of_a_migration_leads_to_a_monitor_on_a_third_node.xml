<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="stop"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="balanced"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-1">
          <nvpair id="capacity-1-memory" name="memory" value="1"/>
        </utilization>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-2">
          <nvpair id="capacity-2-memory" name="memory" value="5"/>
        </utilization>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-3">
          <nvpair id="capacity-3-memory" name="memory" value="6"/>
        </utilization>
      </node>
      <node id="4" uname="node4">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-4">
          <nvpair id="capacity-4-memory" name="memory" value="1"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <group id="a-group">
        <meta_attributes id="a-group-meta">
          <nvpair id="a-group-meta-priority" name="priority" value="5"/>
        </meta_attributes>
        <primitive id="a1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="a1-monitor" name="monitor" interval="10s"/>
            <op id="a1-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="a2" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="a2-needs">
            <nvpair id="a2-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations/>
        </primitive>
        <primitive id="a3" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="a3-needs">
            <nvpair id="a3-needs-memory" name="memory" value="2"/>
          </utilization>
          <operations>
            <op id="a3-monitor" name="monitor" interval="10s" on-fail="stop"/>
          </operations>
        </primitive>
      </group>
      <group id="b-group">
        <meta_attributes id="b-group-meta">
          <nvpair id="b-group-meta-multiple-active" name="multiple-active" value="block"/>
        </meta_attributes>
        <primitive id="b1" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="b1-needs">
            <nvpair id="b1-needs-memory" name="memory" value="3"/>
          </utilization>
          <operations>
            <op id="b1-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="b2" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="b2-needs">
            <nvpair id="b2-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="b2-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="b3" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="b3-needs">
            <nvpair id="b3-needs-memory" name="memory" value="2"/>
          </utilization>
          <operations>
            <op id="b3-monitor" name="monitor" interval="10s" on-fail="block"/>
          </operations>
        </primitive>
      </group>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="c-meta">
          <nvpair id="c-meta-priority" name="priority" value="10"/>
          <nvpair id="c-meta-multiple-active" name="multiple-active" value="block"/>
          <nvpair id="c-meta-critical" name="critical" value="false"/>
          <nvpair id="added-c-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <utilization id="c-needs">
          <nvpair id="c-needs-memory" name="memory" value="3"/>
        </utilization>
        <operations>
          <op id="c-monitor" name="monitor" interval="30s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="a-group" node="node4" score="10"/>
      <rsc_location id="location-1" rsc="c">
        <rule id="rule-1" score="INFINITY">
          <expression id="expression-1" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="colocation-1" rsc="c" with-rsc="b-group" score="1000"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a1_monitor_10000" operation_key="a1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a3_last_failure_0" operation_key="a3_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_monitor_10000" operation_key="b1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b2_monitor_10000" operation_key="b2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b3_last_0" operation_key="b3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b3_monitor_10000" operation_key="b3_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-fail-count-a3#stop_0" name="fail-count-a3#stop_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-a3#stop_0" name="last-failure-a3#stop_0" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_monitor_10000" operation_key="b1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b2_monitor_10000" operation_key="b2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b3_last_0" operation_key="b3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b3_monitor_10000" operation_key="b3_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b3_last_0" operation_key="b3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b3_last_0" operation_key="b3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c_migrate_to_0" operation_key="c_migrate_to_0" operation="migrate_to" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767225540" exec-time="10" queue-time="0" migrate_source="node4" migrate_target="node2" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
