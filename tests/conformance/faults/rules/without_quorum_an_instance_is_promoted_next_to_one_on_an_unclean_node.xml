<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="0" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="a-meta">
          <nvpair id="a-meta-priority" name="priority" value="10"/>
        </meta_attributes>
        <operations>
          <op id="a-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="b-meta">
          <nvpair id="b-meta-failure-timeout" name="failure-timeout" value="10min"/>
          <nvpair id="b-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="b-monitor" name="monitor" interval="30s"/>
          <op id="b-start" name="start" interval="0" timeout="60s"/>
        </operations>
      </primitive>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="c-meta">
          <nvpair id="c-meta-failure-timeout" name="failure-timeout" value="30s"/>
        </meta_attributes>
        <operations>
          <op id="c-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="d-clone">
        <meta_attributes id="d-clone-meta">
          <nvpair id="d-clone-meta-migration-threshold" name="migration-threshold" value="5"/>
          <nvpair id="d-clone-meta-requires" name="requires" value="nothing"/>
          <nvpair id="d-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="d-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="d-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="d-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="d-clone-meta-ordered" name="ordered" value="true"/>
          <nvpair id="d-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <group id="d-clone-body">
          <primitive id="d1" class="ocf" provider="pacemaker" type="Stateful">
            <operations>
              <op id="d1-monitor" name="monitor" interval="10s"/>
              <op id="d1-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s" on-fail="demote"/>
              <op id="d1-stop" name="stop" interval="0" on-fail="block"/>
            </operations>
          </primitive>
          <primitive id="d2" class="ocf" provider="pacemaker" type="Stateful">
            <operations>
              <op id="d2-monitor" name="monitor" interval="10s"/>
              <op id="d2-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/>
            </operations>
          </primitive>
        </group>
      </clone>
      <group id="e-group">
        <meta_attributes id="e-group-meta">
          <nvpair id="e-group-meta-migration-threshold" name="migration-threshold" value="5"/>
        </meta_attributes>
        <primitive id="e1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e1-monitor" name="monitor" interval="10s" on-fail="stop"/>
          </operations>
        </primitive>
        <primitive id="e2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e2-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="e3" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e3-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="c" node="node3" score="10"/>
      <rsc_location id="location-1" rsc="c" node="node3" score="INFINITY"/>
      <rsc_location id="location-2" rsc="e-group" node="node2" score="INFINITY"/>
      <rsc_location id="location-3" rsc="a" node="node2" score="-50"/>
      <rsc_order id="order-0" first="d-clone" then="e-group" kind="Mandatory" first-action="promote" then-action="start"/>
      <rsc_location id="variation-0" rsc-pattern="^[ab]" node="node1" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b_monitor_30000" operation_key="b_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d1_monitor_10000" operation_key="d1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-d1" name="master-d1" value="5"/>
          <nvpair id="status-1-master-d2" name="master-d2" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b_monitor_30000" operation_key="b_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c_monitor_10000" operation_key="c_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d1_monitor_11000" operation_key="d1_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="8" op-status="0" interval="11000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d2_monitor_11000" operation_key="d2_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="8" op-status="0" interval="11000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-d1" name="master-d1" value="1"/>
          <nvpair id="status-2-master-d2" name="master-d2" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d1_monitor_10000" operation_key="d1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d2_monitor_10000" operation_key="d2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e2_monitor_10000" operation_key="e2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e3_monitor_10000" operation_key="e3_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-d1" name="master-d1" value="10"/>
          <nvpair id="status-3-master-d2" name="master-d2" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
