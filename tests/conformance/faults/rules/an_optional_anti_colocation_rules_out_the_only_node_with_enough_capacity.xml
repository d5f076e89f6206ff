<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="demote"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="minimal"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <utilization id="capacity-1">
          <nvpair id="capacity-1-memory" name="memory" value="1"/>
        </utilization>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-2">
          <nvpair id="capacity-2-memory" name="memory" value="1"/>
        </utilization>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="b"/>
        </instance_attributes>
        <utilization id="capacity-3">
          <nvpair id="capacity-3-memory" name="memory" value="4"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="a-meta">
          <nvpair id="a-meta-target-role" name="target-role" value="Started"/>
          <nvpair id="a-meta-migration-threshold" name="migration-threshold" value="1"/>
        </meta_attributes>
        <operations>
          <op id="a-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="b-clone">
        <meta_attributes id="b-clone-meta">
          <nvpair id="b-clone-meta-migration-threshold" name="migration-threshold" value="1"/>
          <nvpair id="b-clone-meta-failure-timeout" name="failure-timeout" value="30s"/>
          <nvpair id="b-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/>
        </meta_attributes>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </clone>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="added-c-meta_attributes">
          <nvpair id="added-c-target-role" name="target-role" value="Started"/>
        </meta_attributes>
        <operations>
          <op id="c-monitor" name="monitor" interval="10s" on-fail="block"/>
          <op id="c-start" name="start" interval="0" timeout="60s"/>
        </operations>
      </primitive>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="d-meta">
          <nvpair id="d-meta-priority" name="priority" value="5"/>
        </meta_attributes>
        <utilization id="d-needs">
          <nvpair id="d-needs-memory" name="memory" value="1"/>
        </utilization>
        <operations>
          <op id="d-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <primitive id="e" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="e-meta">
          <nvpair id="e-meta-resource-stickiness" name="resource-stickiness" value="100"/>
        </meta_attributes>
        <utilization id="e-needs">
          <nvpair id="e-needs-memory" name="memory" value="1"/>
        </utilization>
        <operations>
          <op id="e-monitor" name="monitor" interval="10s"/>
          <op id="e-stop" name="stop" interval="0" on-fail="block"/>
        </operations>
      </primitive>
      <primitive id="f" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="f-meta">
          <nvpair id="f-meta-resource-stickiness" name="resource-stickiness" value="1"/>
          <nvpair id="f-meta-requires" name="requires" value="quorum"/>
        </meta_attributes>
        <utilization id="f-needs">
          <nvpair id="f-needs-memory" name="memory" value="2"/>
        </utilization>
        <operations>
          <op id="f-start" name="start" interval="0" timeout="60s"/>
        </operations>
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="order-1" first="b-clone" then="c" kind="Mandatory"/>
      <rsc_colocation id="sets-0" score="-100">
        <resource_set id="sets-0-0" sequential="false">
          <resource_ref id="d"/>
          <resource_ref id="e"/>
          <resource_ref id="f"/>
        </resource_set>
        <resource_set id="sets-0-1" sequential="false">
          <resource_ref id="b-clone"/>
        </resource_set>
      </rsc_colocation>
      <rsc_colocation id="sets-1" score="-INFINITY">
        <resource_set id="sets-1-0" sequential="false">
          <resource_ref id="a"/>
          <resource_ref id="b-clone"/>
          <resource_ref id="c"/>
          <resource_ref id="e"/>
        </resource_set>
      </rsc_colocation>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="rsc-defaults-resource-stickiness" name="resource-stickiness" value="100"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e_last_0" operation_key="e_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f_last_0" operation_key="f_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="2">
        <lrm_resources/>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e_last_0" operation_key="e_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="1" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e_last_failure_0" operation_key="e_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="1" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f_last_0" operation_key="f_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-fail-count-e#start_0" name="fail-count-e#start_0" value="INFINITY"/>
          <nvpair id="status-3-last-failure-e#start_0" name="last-failure-e#start_0" value="1767224600"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
