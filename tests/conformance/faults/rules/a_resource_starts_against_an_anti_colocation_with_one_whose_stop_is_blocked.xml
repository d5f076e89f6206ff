<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="demote"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="balanced"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <utilization id="capacity-1">
          <nvpair id="capacity-1-memory" name="memory" value="1"/>
        </utilization>
      </node>
      <node id="2" uname="node2">
        <utilization id="capacity-2">
          <nvpair id="capacity-2-memory" name="memory" value="6"/>
        </utilization>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-3">
          <nvpair id="capacity-3-memory" name="memory" value="4"/>
        </utilization>
      </node>
      <node id="4" uname="node4">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-rack" name="rack" value="b"/>
        </instance_attributes>
        <utilization id="capacity-4">
          <nvpair id="capacity-4-memory" name="memory" value="4"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <group id="a-group">
        <meta_attributes id="a-group-meta">
          <nvpair id="a-group-meta-resource-stickiness" name="resource-stickiness" value="1"/>
          <nvpair id="a-group-meta-migration-threshold" name="migration-threshold" value="2"/>
        </meta_attributes>
        <primitive id="a1" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="a1-needs">
            <nvpair id="a1-needs-memory" name="memory" value="2"/>
          </utilization>
          <operations>
            <op id="a1-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="a2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="a2-monitor" name="monitor" interval="10s"/>
            <op id="a2-start" name="start" interval="0" timeout="60s"/>
            <op id="a2-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
        <primitive id="a3" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="a3-needs">
            <nvpair id="a3-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="a3-monitor" name="monitor" interval="10s"/>
            <op id="a3-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="b-start" name="start" interval="0" timeout="60s"/>
        </operations>
      </primitive>
      <clone id="c-clone">
        <meta_attributes id="c-clone-meta">
          <nvpair id="c-clone-meta-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
          <nvpair id="c-clone-meta-failure-timeout" name="failure-timeout" value="10min"/>
          <nvpair id="c-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="c-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="c-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="c-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="c-clone-meta-ordered" name="ordered" value="true"/>
          <nvpair id="c-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="c" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="c-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
      </clone>
      <clone id="d-clone">
        <meta_attributes id="d-clone-meta">
          <nvpair id="d-clone-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="d-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="d-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="d-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="d-clone-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="d" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="d-monitor" name="monitor" interval="10s" on-fail="standby"/>
            <op id="d-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
      <group id="e-group">
        <primitive id="e1" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="e1-needs">
            <nvpair id="e1-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="e1-monitor" name="monitor" interval="30s" role="Stopped"/>
          </operations>
        </primitive>
        <primitive id="e2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e2-monitor" name="monitor" interval="30s"/>
            <op id="e2-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="e3" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="e3-needs">
            <nvpair id="e3-needs-memory" name="memory" value="3"/>
          </utilization>
          <operations>
            <op id="e3-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="f" class="ocf" provider="pacemaker" type="Dummy">
        <utilization id="f-needs">
          <nvpair id="f-needs-memory" name="memory" value="2"/>
        </utilization>
        <operations>
          <op id="f-monitor" name="monitor" interval="10s"/>
          <op id="f-stop" name="stop" interval="0" on-fail="block"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="b" node="node2" score="10"/>
      <rsc_location id="location-1" rsc="f" node="node2" score="-50"/>
      <rsc_location id="location-2" rsc="a-group" node="node3" score="100"/>
      <rsc_location id="location-3" rsc="a-group">
        <rule id="rule-3" score="-50">
          <expression id="expression-3" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="colocation-1" rsc="c-clone" with-rsc="a-group" score="-100" rsc-role="Promoted"/>
      <rsc_colocation id="colocation-2" rsc="d-clone" with-rsc="b" score="-INFINITY"/>
      <rsc_order id="order-1" first="d-clone" then="e-group" kind="Mandatory"/>
      <rsc_order id="order-2" first="a-group" then="c-clone" kind="Mandatory"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c_last_0" operation_key="c_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f_last_0" operation_key="f_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-c" name="master-c" value="1"/>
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
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e1_monitor_30000" operation_key="e1_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e2_last_failure_0" operation_key="e2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="5" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e3_last_failure_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="5" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f_last_0" operation_key="f_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-c" name="master-c" value="5"/>
          <nvpair id="status-2-fail-count-e2#stop_0" name="fail-count-e2#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-e2#stop_0" name="last-failure-e2#stop_0" value="1767225500"/>
          <nvpair id="status-2-fail-count-e3#start_0" name="fail-count-e3#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-e3#start_0" name="last-failure-e3#start_0" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a2_monitor_10000" operation_key="a2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f_last_0" operation_key="f_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-shutdown" name="shutdown" value="1767225570"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a3_last_0" operation_key="a3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:6;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="6" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a3_last_failure_0" operation_key="a3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:6;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="6" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f_last_0" operation_key="f_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="5" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f_last_failure_0" operation_key="f_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="5" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-fail-count-a3#start_0" name="fail-count-a3#start_0" value="INFINITY"/>
          <nvpair id="status-4-last-failure-a3#start_0" name="last-failure-a3#start_0" value="1767225500"/>
          <nvpair id="status-4-master-c" name="master-c" value="10"/>
          <nvpair id="status-4-fail-count-f#start_0" name="fail-count-f#start_0" value="INFINITY"/>
          <nvpair id="status-4-last-failure-f#start_0" name="last-failure-f#start_0" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
