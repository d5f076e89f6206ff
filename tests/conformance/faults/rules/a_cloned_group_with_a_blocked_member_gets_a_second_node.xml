<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="0" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="ignore"/>
        <nvpair id="cib-bootstrap-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
      <node id="4" uname="node4">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <clone id="a-clone">
        <meta_attributes id="a-clone-meta">
          <nvpair id="a-clone-meta-resource-stickiness" name="resource-stickiness" value="100"/>
          <nvpair id="a-clone-meta-clone-max" name="clone-max" value="5"/>
          <nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="false"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="a-monitor" name="monitor" interval="10s"/>
            <op id="a-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
      </clone>
      <clone id="b-clone">
        <meta_attributes id="b-clone-meta">
          <nvpair id="b-clone-meta-is-managed" name="is-managed" value="false"/>
          <nvpair id="b-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/>
        </meta_attributes>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
          <operations/>
        </primitive>
      </clone>
      <clone id="c-clone">
        <meta_attributes id="c-clone-meta">
          <nvpair id="c-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="c-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="c-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="c-clone-meta-ordered" name="ordered" value="true"/>
        </meta_attributes>
        <group id="c-clone-body">
          <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="c1-stop" name="stop" interval="0" on-fail="block"/>
            </operations>
          </primitive>
          <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="c2-monitor" name="monitor" interval="10s" on-fail="restart"/>
              <op id="c2-start" name="start" interval="0" timeout="60s"/>
            </operations>
          </primitive>
        </group>
      </clone>
      <clone id="d-clone">
        <meta_attributes id="d-clone-meta">
          <nvpair id="d-clone-meta-resource-stickiness" name="resource-stickiness" value="100"/>
          <nvpair id="d-clone-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="d-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="d-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="d-clone-meta-notify" name="notify" value="true"/>
        </meta_attributes>
        <group id="d-clone-body">
          <meta_attributes id="added-d-clone-body-meta_attributes">
            <nvpair id="added-d-clone-body-ordered" name="ordered" value="false"/>
          </meta_attributes>
          <primitive id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="d1-start" name="start" interval="0" timeout="60s"/>
            </operations>
          </primitive>
          <primitive id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="d2-monitor" name="monitor" interval="30s" on-fail="block"/>
              <op id="d2-start" name="start" interval="0" timeout="60s"/>
            </operations>
          </primitive>
        </group>
      </clone>
      <group id="e-group">
        <meta_attributes id="e-group-meta">
          <nvpair id="e-group-meta-priority" name="priority" value="1"/>
          <nvpair id="e-group-meta-is-managed" name="is-managed" value="false"/>
          <nvpair id="e-group-meta-migration-threshold" name="migration-threshold" value="1"/>
          <nvpair id="added-e-group-collocated" name="collocated" value="false"/>
        </meta_attributes>
        <primitive id="e1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e1-monitor" name="monitor" interval="10s"/>
            <op id="e1-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
        <primitive id="e2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e2-monitor" name="monitor" interval="10s"/>
            <op id="e2-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <group id="f-group">
        <meta_attributes id="f-group-meta">
          <nvpair id="f-group-meta-priority" name="priority" value="1"/>
          <nvpair id="f-group-meta-target-role" name="target-role" value="Started"/>
        </meta_attributes>
        <primitive id="f1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="f1-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="f2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="f2-monitor" name="monitor" interval="30s"/>
          </operations>
        </primitive>
        <primitive id="f3" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="f3-monitor" name="monitor" interval="30s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="c-clone" node="node2" score="50"/>
      <rsc_location id="location-1" rsc="b-clone" node="node2" score="INFINITY"/>
      <rsc_location id="location-2" rsc="a-clone" node="node4" score="100"/>
      <rsc_location id="location-3" rsc="e-group" node="node3" score="-INFINITY"/>
      <rsc_location id="variation-1" rsc-pattern="^[ab]" node="node1" score="-INFINITY"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="rsc-defaults">
        <nvpair id="rsc-defaults-resource-stickiness" name="resource-stickiness" value="1"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_last_failure_0" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="10000" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="10000" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f1_last_0" operation_key="f1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f2_last_0" operation_key="f2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f3_last_0" operation_key="f3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-fail-count-a#monitor_10000" name="fail-count-a#monitor_10000" value="2"/>
          <nvpair id="status-1-last-failure-a#monitor_10000" name="last-failure-a#monitor_10000" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b_last_failure_0" operation_key="b_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:6;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="6" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c1_last_failure_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:6;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="6" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d2_monitor_30000" operation_key="d2_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f2_last_0" operation_key="f2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f3_last_0" operation_key="f3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-fail-count-b#stop_0" name="fail-count-b#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-b#stop_0" name="last-failure-b#stop_0" value="1767225500"/>
          <nvpair id="status-2-fail-count-c1#start_0" name="fail-count-c1#start_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-c1#start_0" name="last-failure-c1#start_0" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c2_monitor_10000" operation_key="c2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f1_last_0" operation_key="f1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f3_last_0" operation_key="f3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c2_monitor_10000" operation_key="c2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="1" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d2_last_failure_0" operation_key="d2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="1" op-status="0" interval="0" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e1_last_failure_0" operation_key="e1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="1" op-status="0" interval="10000" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="e1_monitor_10000" operation_key="e1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="1" op-status="0" interval="10000" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f1_last_0" operation_key="f1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="14" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f1_monitor_10000" operation_key="f1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="15" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="f2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f2_last_0" operation_key="f2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="16" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f2_monitor_30000" operation_key="f2_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="17" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="f3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="f3_last_0" operation_key="f3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="18" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f3_monitor_30000" operation_key="f3_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="19" rc-code="0" op-status="0" interval="30000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-fail-count-d2#stop_0" name="fail-count-d2#stop_0" value="INFINITY"/>
          <nvpair id="status-4-last-failure-d2#stop_0" name="last-failure-d2#stop_0" value="1767224600"/>
          <nvpair id="status-4-fail-count-e1#monitor_10000" name="fail-count-e1#monitor_10000" value="2"/>
          <nvpair id="status-4-last-failure-e1#monitor_10000" name="last-failure-e1#monitor_10000" value="1767225590"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
