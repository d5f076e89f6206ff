<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="option-priority-fencing-delay" name="priority-fencing-delay" value="15s"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-maintenance" name="maintenance" value="true"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
      <node id="4" uname="node4">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="a-clone">
        <meta_attributes id="a-clone-meta">
          <nvpair id="a-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="a-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="a-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="a-monitor" name="monitor" interval="30s"/>
            <op id="a-monitor-up" name="monitor" interval="31s" role="Promoted" timeout="30s"/>
            <op id="a-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
      <clone id="b-clone">
        <meta_attributes id="b-clone-meta">
          <nvpair id="b-clone-meta-priority" name="priority" value="1"/>
          <nvpair id="b-clone-meta-resource-stickiness" name="resource-stickiness" value="100"/>
          <nvpair id="b-clone-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="b-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="b-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <group id="b-clone-body">
          <primitive id="b1" class="ocf" provider="pacemaker" type="Stateful">
            <operations>
              <op id="b1-monitor" name="monitor" interval="10s"/>
              <op id="b1-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/>
              <op id="b1-stop" name="stop" interval="0" on-fail="block"/>
            </operations>
          </primitive>
          <primitive id="b2" class="ocf" provider="pacemaker" type="Stateful">
            <operations/>
          </primitive>
        </group>
      </clone>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="c-meta">
          <nvpair id="c-meta-multiple-active" name="multiple-active" value="block"/>
          <nvpair id="c-meta-migration-threshold" name="migration-threshold" value="1"/>
        </meta_attributes>
        <operations>
          <op id="c-monitor" name="monitor" interval="10s" on-fail="ignore"/>
        </operations>
      </primitive>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="d-meta">
          <nvpair id="d-meta-resource-stickiness" name="resource-stickiness" value="1"/>
        </meta_attributes>
        <operations>
          <op id="d-monitor" name="monitor" interval="10s" on-fail="block"/>
        </operations>
      </primitive>
      <primitive id="power" class="stonith" type="fence_xvm">
        <operations>
          <op id="power-monitor" name="monitor" interval="60s" role="Started" on-fail="ignore"/>
        </operations>
      </primitive>
      <primitive id="disk" class="stonith" type="fence_xvm">
        <operations>
          <op id="disk-monitor" name="monitor" interval="60s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="c" node="node3" score="10"/>
      <rsc_location id="location-1" rsc="d">
        <rule id="rule-1" score="50">
          <expression id="expression-1" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-2" rsc="d" node="node2" score="50"/>
      <rsc_order id="order-0" first="b-clone" then="c" kind="Optional" first-action="promote" then-action="start"/>
      <rsc_order id="sets-0" kind="Mandatory">
        <resource_set id="sets-0-0" sequential="false" require-all="false" action="promote">
          <resource_ref id="a-clone"/>
        </resource_set>
        <resource_set id="sets-0-1" sequential="false">
          <resource_ref id="b-clone"/>
          <resource_ref id="c"/>
          <resource_ref id="d"/>
        </resource_set>
      </rsc_order>
      <rsc_order id="stops-0" first="d" first-action="stop" then="b-clone" then-action="stop" kind="Mandatory"/>
      <rsc_order id="stops-1" kind="Mandatory">
        <resource_set id="stops-1-0" action="stop">
          <resource_ref id="c"/>
          <resource_ref id="b-clone"/>
          <resource_ref id="a-clone"/>
        </resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_30000" operation_key="a_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="30000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_monitor_11000" operation_key="b1_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="8" op-status="0" interval="11000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c_monitor_10000" operation_key="c_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-a" name="master-a" value="100"/>
          <nvpair id="status-1-master-b1" name="master-b1" value="100"/>
          <nvpair id="status-1-master-b2" name="master-b2" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_31000" operation_key="a_monitor_31000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="8" op-status="0" interval="31000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_last_failure_0" operation_key="b1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-a" name="master-a" value="5"/>
          <nvpair id="status-2-fail-count-b1#stop_0" name="fail-count-b1#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-b1#stop_0" name="last-failure-b1#stop_0" value="1767225500"/>
          <nvpair id="status-2-master-b2" name="master-b2" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_30000" operation_key="a_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_monitor_10000" operation_key="b1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-b1" name="master-b1" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_30000" operation_key="a_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="30000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_monitor_10000" operation_key="b1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:6;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="6" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b2_last_failure_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:6;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="6" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="5" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c_last_failure_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="5" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-master-a" name="master-a" value="10"/>
          <nvpair id="status-4-master-b1" name="master-b1" value="10"/>
          <nvpair id="status-4-master-b2" name="master-b2" value="10"/>
          <nvpair id="status-4-fail-count-b2#start_0" name="fail-count-b2#start_0" value="INFINITY"/>
          <nvpair id="status-4-last-failure-b2#start_0" name="last-failure-b2#start_0" value="1767225590"/>
          <nvpair id="status-4-fail-count-c#start_0" name="fail-count-c#start_0" value="INFINITY"/>
          <nvpair id="status-4-last-failure-c#start_0" name="last-failure-c#start_0" value="1767224600"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
