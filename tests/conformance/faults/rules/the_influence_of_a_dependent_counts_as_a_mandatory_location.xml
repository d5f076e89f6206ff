<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="a-meta">
          <nvpair id="a-meta-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
          <nvpair id="added-a-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="a-monitor" name="monitor" interval="30s"/>
          <op id="a-start" name="start" interval="0" timeout="60s"/>
        </operations>
      </primitive>
      <group id="b-group">
        <primitive id="b1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b1-monitor" name="monitor" interval="10s" on-fail="ignore"/>
            <op id="b1-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="b2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b2-monitor" name="monitor" interval="30s"/>
            <op id="b2-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <clone id="c-clone">
        <meta_attributes id="c-clone-meta">
          <nvpair id="c-clone-meta-priority" name="priority" value="1"/>
          <nvpair id="c-clone-meta-resource-stickiness" name="resource-stickiness" value="1"/>
          <nvpair id="c-clone-meta-migration-threshold" name="migration-threshold" value="2"/>
          <nvpair id="c-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="c-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="c-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="c-clone-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <group id="c-clone-body">
          <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="c1-stop" name="stop" interval="0" on-fail="block"/>
            </operations>
          </primitive>
          <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="c2-monitor" name="monitor" interval="10s"/>
              <op id="c2-stop" name="stop" interval="0" on-fail="block"/>
            </operations>
          </primitive>
        </group>
      </clone>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy">
        <operations/>
      </primitive>
      <group id="e-group">
        <primitive id="e1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e1-monitor" name="monitor" interval="10s"/>
            <op id="e1-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="e2" class="ocf" provider="pacemaker" type="Dummy">
          <operations/>
        </primitive>
      </group>
      <group id="f-group">
        <meta_attributes id="f-group-meta">
          <nvpair id="f-group-meta-resource-stickiness" name="resource-stickiness" value="100"/>
        </meta_attributes>
        <primitive id="f1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="f1-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="f2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="f2-monitor" name="monitor" interval="10s" on-fail="ignore"/>
          </operations>
        </primitive>
        <primitive id="f3" class="ocf" provider="pacemaker" type="Dummy">
          <operations/>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="c-clone" node="node1" score="50"/>
      <rsc_location id="location-1" rsc="e-group" node="node2" score="-INFINITY"/>
      <rsc_location id="location-2" rsc="c-clone">
        <rule id="rule-2" score="INFINITY">
          <expression id="expression-2" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-3" rsc="d">
        <rule id="rule-3" score="-INFINITY">
          <expression id="expression-3" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-4" rsc="d" node="node2" score="INFINITY"/>
      <rsc_colocation id="colocation-0" rsc="f-group" with-rsc="e-group" score="INFINITY"/>
      <rsc_colocation id="colocation-1" rsc="e-group" with-rsc="b-group" score="-INFINITY"/>
      <rsc_order id="order-0" first="a" then="d" kind="Serialize"/>
      <rsc_order id="order-2" first="b-group" then="e-group" kind="Optional"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_30000" operation_key="a_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_monitor_10000" operation_key="b1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b2_monitor_30000" operation_key="b2_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c2_monitor_10000" operation_key="c2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e1_monitor_10000" operation_key="e1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f1_last_0" operation_key="f1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="14" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f2_last_0" operation_key="f2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="15" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f3_last_0" operation_key="f3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="16" rc-code="5" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f3_last_failure_0" operation_key="f3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="17" rc-code="5" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-fail-count-f3#start_0" name="fail-count-f3#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-f3#start_0" name="last-failure-f3#start_0" value="1767224600"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c2_monitor_10000" operation_key="c2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f1_last_0" operation_key="f1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f2_last_0" operation_key="f2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
