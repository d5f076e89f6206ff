<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
        <nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="demote"/>
        <nvpair id="option-startup-fencing" name="startup-fencing" value="false"/>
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
          <nvpair id="nodes-3-rack" name="rack" value="b"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <clone id="a-clone">
        <meta_attributes id="a-clone-meta">
          <nvpair id="a-clone-meta-is-managed" name="is-managed" value="false"/>
          <nvpair id="a-clone-meta-migration-threshold" name="migration-threshold" value="5"/>
          <nvpair id="a-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="a-clone-meta-interleave" name="interleave" value="true"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
          <operations/>
        </primitive>
      </clone>
      <group id="b-group">
        <meta_attributes id="b-group-meta">
          <nvpair id="b-group-meta-priority" name="priority" value="1"/>
          <nvpair id="b-group-meta-target-role" name="target-role" value="Started"/>
        </meta_attributes>
        <primitive id="b1" class="ocf" provider="pacemaker" type="Dummy">
          <operations/>
        </primitive>
        <primitive id="b2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="b2-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <group id="c-group">
        <meta_attributes id="c-group-meta">
          <nvpair id="c-group-meta-priority" name="priority" value="5"/>
          <nvpair id="c-group-meta-resource-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="c1-monitor" name="monitor" interval="10s"/>
            <op id="c1-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
        <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="c2-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="c3" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="c3-start" name="start" interval="0" timeout="60s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="d-meta">
          <nvpair id="d-meta-migration-threshold" name="migration-threshold" value="2"/>
          <nvpair id="d-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="d-monitor" name="monitor" interval="10s" on-fail="fence"/>
        </operations>
      </primitive>
      <primitive id="e" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="e-meta">
          <nvpair id="e-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="e-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="f-clone">
        <meta_attributes id="f-clone-meta">
          <nvpair id="f-clone-meta-priority" name="priority" value="1"/>
          <nvpair id="f-clone-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="f-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="f-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="f-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="f-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="f-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="f" class="ocf" provider="pacemaker" type="Stateful">
          <operations/>
        </primitive>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="f-clone" node="node3" score="INFINITY"/>
      <rsc_location id="location-1" rsc="c-group" node="node2" score="INFINITY"/>
      <rsc_location id="location-2" rsc="c-group" node="node3" score="50"/>
      <rsc_location id="location-3" rsc="e" node="node2" score="100"/>
      <rsc_location id="location-4" rsc="b-group">
        <rule id="rule-4" score="-50">
          <expression id="expression-4" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-5" rsc="a-clone" node="node1" score="100"/>
      <rsc_colocation id="colocation-1" rsc="f-clone" with-rsc="b-group" score="INFINITY" rsc-role="Unpromoted"/>
      <rsc_order id="order-0" first="b-group" then="f-clone" kind="Mandatory"/>
      <rsc_order id="order-2" first="d" then="e" kind="Mandatory" symmetrical="false"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c3_last_0" operation_key="c3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e_last_0" operation_key="e_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="e_monitor_10000" operation_key="e_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c1_last_failure_0" operation_key="c1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="1" op-status="0" interval="10000" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
            <lrm_rsc_op id="c1_monitor_10000" operation_key="c1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="1" op-status="0" interval="10000" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c3_last_0" operation_key="c3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e_last_0" operation_key="e_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="f_last_0" operation_key="f_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-fail-count-c1#monitor_10000" name="fail-count-c1#monitor_10000" value="1"/>
          <nvpair id="status-2-last-failure-c1#monitor_10000" name="last-failure-c1#monitor_10000" value="1767225500"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c3_last_0" operation_key="c3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="f" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="f_last_0" operation_key="f_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-f" name="master-f" value="1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
