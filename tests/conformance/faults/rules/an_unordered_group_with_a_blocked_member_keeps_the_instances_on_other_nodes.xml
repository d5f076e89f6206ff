<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="0" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-symmetric-cluster" name="symmetric-cluster" value="false"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="minimal"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="b"/>
        </instance_attributes>
        <utilization id="capacity-1">
          <nvpair id="capacity-1-memory" name="memory" value="5"/>
        </utilization>
      </node>
      <node id="2" uname="node2">
        <utilization id="capacity-2">
          <nvpair id="capacity-2-memory" name="memory" value="6"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <group id="a-group">
        <meta_attributes id="added-a-group-meta_attributes">
          <nvpair id="added-a-group-ordered" name="ordered" value="false"/>
        </meta_attributes>
        <primitive id="a1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="a1-monitor" name="monitor" interval="30s"/>
          </operations>
        </primitive>
        <primitive id="a2" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="a2-needs">
            <nvpair id="a2-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="a2-monitor" name="monitor" interval="10s" enabled="false"/>
            <op id="a2-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <clone id="b-clone">
        <meta_attributes id="b-clone-meta">
          <nvpair id="b-clone-meta-resource-stickiness" name="resource-stickiness" value="100"/>
          <nvpair id="b-clone-meta-migration-threshold" name="migration-threshold" value="2"/>
          <nvpair id="b-clone-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="b-clone-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="b-clone-meta-ordered" name="ordered" value="true"/>
        </meta_attributes>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b-monitor" name="monitor" interval="10s"/>
            <op id="b-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
          <instance_attributes id="zone" score="1">
            <nvpair id="zone-value" name="zone" value="a"/>
          </instance_attributes>
        </primitive>
      </clone>
      <group id="c-group">
        <meta_attributes id="c-group-meta">
          <nvpair id="c-group-meta-resource-stickiness" name="resource-stickiness" value="1"/>
          <nvpair id="c-group-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="added-c-group-ordered" name="ordered" value="false"/>
        </meta_attributes>
        <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="c1-needs">
            <nvpair id="c1-needs-memory" name="memory" value="2"/>
          </utilization>
          <operations>
            <op id="c1-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy">
          <operations/>
        </primitive>
        <primitive id="c3" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="c3-needs">
            <nvpair id="c3-needs-memory" name="memory" value="3"/>
          </utilization>
          <operations>
            <op id="c3-monitor" name="monitor" interval="10s"/>
            <op id="c3-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="c-group" node="node1" score="-50"/>
      <rsc_location id="location-1" rsc="b-clone" node="node1" score="10"/>
      <rsc_location id="location-2" rsc="a-group" node="node2" score="100"/>
      <rsc_order id="order-1" first="b-clone" then="c-group" kind="Optional"/>
      <rsc_order id="order-2" first="b-clone" then="c-group" kind="Mandatory"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="5" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a1_last_failure_0" operation_key="a1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:5;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="5" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="1e9ae74da72a1de3df652946d11c53ef"/>
            <lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="7b08c06ee8f5a0e1aaf63a045ed79c37"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c3_last_0" operation_key="c3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-fail-count-a1#start_0" name="fail-count-a1#start_0" value="INFINITY"/>
          <nvpair id="status-1-last-failure-a1#start_0" name="last-failure-a1#start_0" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a1_last_0" operation_key="a1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="1e9ae74da72a1de3df652946d11c53ef"/>
            <lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="7b08c06ee8f5a0e1aaf63a045ed79c37"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c1_monitor_10000" operation_key="c1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c3_last_0" operation_key="c3_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c3_last_failure_0" operation_key="c3_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-fail-count-c3#stop_0" name="fail-count-c3#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-c3#stop_0" name="last-failure-c3#stop_0" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
