<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="demote"/>
        <nvpair id="cib-bootstrap-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <instance_attributes id="nodes-1">
          <nvpair id="nodes-1-rack" name="rack" value="a"/>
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
    </nodes>
    <resources>
      <template id="made" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="made-meta">
          <nvpair id="made-sticky" name="resource-stickiness" value="INFINITY"/>
        </meta_attributes>
        <operations>
          <op id="made-start" name="start" interval="0" timeout="15s"/>
          <op id="made-late" name="monitor" interval="120s"/>
        </operations>
      </template>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="a-clone">
        <meta_attributes id="a-clone-meta">
          <nvpair id="a-clone-meta-resource-stickiness" name="resource-stickiness" value="0"/>
          <nvpair id="a-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="false"/>
        </meta_attributes>
        <primitive id="a" template="made">
          <operations/>
        </primitive>
      </clone>
      <primitive id="b" template="made">
        <meta_attributes id="b-meta">
          <nvpair id="b-meta-migration-threshold" name="migration-threshold" value="1"/>
          <nvpair id="b-meta-requires" name="requires" value="nothing"/>
        </meta_attributes>
        <operations>
          <op id="b-stop" name="stop" interval="0" on-fail="block"/>
        </operations>
      </primitive>
      <group id="c-group">
        <meta_attributes id="c-group-meta">
          <nvpair id="c-group-meta-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <primitive id="c1" template="made">
          <operations>
            <op id="c1-monitor" name="monitor" interval="10s" on-fail="fence"/>
          </operations>
        </primitive>
        <primitive id="c2" template="made">
          <operations/>
        </primitive>
      </group>
      <clone id="d-clone">
        <meta_attributes id="d-clone-meta">
          <nvpair id="d-clone-meta-priority" name="priority" value="1"/>
          <nvpair id="d-clone-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="d-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="d-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="d-clone-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <group id="d-clone-body">
          <primitive id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <operations/>
          </primitive>
          <primitive id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <operations>
              <op id="d2-monitor" name="monitor" interval="30s"/>
            </operations>
          </primitive>
        </group>
      </clone>
      <clone id="e-clone">
        <meta_attributes id="e-clone-meta">
          <nvpair id="e-clone-meta-migration-threshold" name="migration-threshold" value="1"/>
          <nvpair id="e-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="e-clone-meta-clone-node-max" name="clone-node-max" value="2"/>
          <nvpair id="e-clone-meta-globally-unique" name="globally-unique" value="true"/>
          <nvpair id="e-clone-meta-ordered" name="ordered" value="true"/>
        </meta_attributes>
        <primitive id="e" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="e-monitor" name="monitor" interval="10s"/>
            <op id="e-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
      </clone>
      <clone id="f-clone">
        <meta_attributes id="f-clone-meta">
          <nvpair id="f-clone-meta-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
          <nvpair id="f-clone-meta-migration-threshold" name="migration-threshold" value="1"/>
          <nvpair id="f-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="f-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="f-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="f-clone-meta-ordered" name="ordered" value="true"/>
          <nvpair id="f-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="f" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="f-monitor" name="monitor" interval="10s"/>
            <op id="f-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="f-clone" node="node2" score="100"/>
      <rsc_location id="location-1" rsc="a-clone" node="node1" score="-INFINITY"/>
      <rsc_order id="order-0" first="a-clone" then="d-clone" kind="Mandatory" symmetrical="false"/>
      <rsc_location id="location-made" rsc="made" node="node2" score="-INFINITY"/>
    </constraints>
    <tags>
      <tag id="marked">
        <obj_ref id="b"/>
        <obj_ref id="f-clone"/>
      </tag>
    </tags>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e:0" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e:0_last_0" operation_key="e:0_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e:0_monitor_10000" operation_key="e:0_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="f_last_0" operation_key="f_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f_monitor_11000" operation_key="f_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="8" op-status="0" interval="11000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="1">
        <instance_attributes id="status-1">
          <nvpair id="status-1-master-f" name="master-f" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c1_monitor_10000" operation_key="c1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d1_last_0" operation_key="d1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d1_last_failure_0" operation_key="d1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d2_last_0" operation_key="d2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e:1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e:1_last_0" operation_key="e:1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e:1_monitor_10000" operation_key="e:1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="f_last_0" operation_key="f_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="f_monitor_10000" operation_key="f_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-fail-count-d1#stop_0" name="fail-count-d1#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-d1#stop_0" name="last-failure-d1#stop_0" value="1767225590"/>
          <nvpair id="status-2-master-f" name="master-f" value="1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="3">
        <lrm_resources/>
      </lrm>
    </node_state>
  </status>
</cib>
