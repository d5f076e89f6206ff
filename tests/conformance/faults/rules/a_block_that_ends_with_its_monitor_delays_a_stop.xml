<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="0" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="stop"/>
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
          <nvpair id="nodes-2-maintenance" name="maintenance" value="true"/>
          <nvpair id="nodes-2-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
      <node id="4" uname="node4"/>
    </nodes>
    <resources>
      <clone id="a-clone">
        <meta_attributes id="a-clone-meta">
          <nvpair id="a-clone-meta-clone-max" name="clone-max" value="5"/>
          <nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="2"/>
          <nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="true"/>
          <nvpair id="a-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="a-monitor" name="monitor" interval="10s"/>
            <op id="a-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="b-monitor" name="monitor" interval="10s" on-fail="stop"/>
          <op id="b-start" name="start" interval="0" timeout="60s"/>
        </operations>
      </primitive>
      <clone id="c-clone">
        <meta_attributes id="at-times-1" score="1">
          <rule id="at-times-1-rule" score="0" boolean-op="and">
            <date_expression id="at-times-1-date" operation="date_spec">
              <date_spec id="at-times-1-date-spec" monthdays="1"/>
            </date_expression>
          </rule>
          <nvpair id="at-times-1-priority" name="priority" value="50"/>
        </meta_attributes>
        <meta_attributes id="c-clone-meta">
          <nvpair id="c-clone-meta-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
          <nvpair id="c-clone-meta-migration-threshold" name="migration-threshold" value="2"/>
          <nvpair id="c-clone-meta-clone-max" name="clone-max" value="1"/>
          <nvpair id="c-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="c-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="c-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="c" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="c-monitor" name="monitor" interval="10s"/>
            <op id="c-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/>
            <op id="c-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
      <group id="d-group">
        <primitive id="d1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="d1-monitor" name="monitor" interval="30s"/>
          </operations>
        </primitive>
        <primitive id="d2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="d2-monitor" name="monitor" interval="10s"/>
            <op id="d2-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <group id="e-group">
        <meta_attributes id="e-group-meta">
          <nvpair id="e-group-meta-priority" name="priority" value="1"/>
          <nvpair id="e-group-meta-target-role" name="target-role" value="Started"/>
          <nvpair id="e-group-meta-migration-threshold" name="migration-threshold" value="5"/>
        </meta_attributes>
        <primitive id="e1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e1-monitor" name="monitor" interval="10s"/>
            <op id="e1-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="e2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e2-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="e3" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e3-monitor" name="monitor" interval="30s" on-fail="block"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="c-clone" node="node1" score="INFINITY"/>
      <rsc_colocation id="colocation-0" rsc="e-group" with-rsc="a-clone" score="-100" with-rsc-role="Promoted"/>
      <rsc_colocation id="colocation-1" rsc="d-group" with-rsc="c-clone" score="INFINITY"/>
      <rsc_order id="order-2" first="d-group" then="e-group" kind="Mandatory"/>
      <rsc_location id="when-0" rsc="c-clone">
        <rule id="when-0-rule" score="-INFINITY" boolean-op="or">
          <date_expression id="when-0-0" operation="in_range" start="2025-12-31 12:00:00" end="2026-01-02 12:00:00"/>
        </rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a:0" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a:0_last_0" operation_key="a:0_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a:0_monitor_10000" operation_key="a:0_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c_last_0" operation_key="c_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c_monitor_11000" operation_key="c_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="8" op-status="0" interval="11000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d1_monitor_30000" operation_key="d1_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d2_monitor_10000" operation_key="d2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-a" name="master-a" value="1"/>
          <nvpair id="status-1-master-c" name="master-c" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a:1" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a:1_last_0" operation_key="a:1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a:1_monitor_10000" operation_key="a:1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e1_monitor_10000" operation_key="e1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e2_monitor_10000" operation_key="e2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e3_last_failure_0" operation_key="e3_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="1" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="e3_monitor_30000" operation_key="e3_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="1" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-a" name="master-a" value="100"/>
          <nvpair id="status-2-fail-count-e3#monitor_30000" name="fail-count-e3#monitor_30000" value="1"/>
          <nvpair id="status-2-last-failure-e3#monitor_30000" name="last-failure-e3#monitor_30000" value="1767224600"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a:2" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a:2_last_0" operation_key="a:2_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a:2_monitor_11000" operation_key="a:2_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="8" op-status="0" interval="11000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e3_last_0" operation_key="e3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="pending" expected="member">
      <lrm id="4">
        <lrm_resources/>
      </lrm>
    </node_state>
  </status>
</cib>
