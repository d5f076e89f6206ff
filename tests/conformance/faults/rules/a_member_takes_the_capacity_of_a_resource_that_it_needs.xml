<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="cib-bootstrap-options-startup-fencing" name="startup-fencing" value="false"/>
        <nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="minimal"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1">
        <utilization id="capacity-1">
          <nvpair id="capacity-1-memory" name="memory" value="6"/>
        </utilization>
      </node>
      <node id="2" uname="node2">
        <instance_attributes id="nodes-2">
          <nvpair id="nodes-2-rack" name="rack" value="b"/>
        </instance_attributes>
        <utilization id="capacity-2">
          <nvpair id="capacity-2-memory" name="memory" value="6"/>
        </utilization>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-rack" name="rack" value="a"/>
        </instance_attributes>
        <utilization id="capacity-3">
          <nvpair id="capacity-3-memory" name="memory" value="1"/>
        </utilization>
      </node>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="a-meta">
          <nvpair id="a-meta-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations>
          <op id="a-monitor" name="monitor" interval="10s"/>
        </operations>
      </primitive>
      <clone id="b-clone">
        <meta_attributes id="b-clone-meta">
          <nvpair id="b-clone-meta-clone-max" name="clone-max" value="3"/>
          <nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="b-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="b-clone-meta-ordered" name="ordered" value="true"/>
          <nvpair id="b-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="b" class="ocf" provider="pacemaker" type="Stateful">
          <operations>
            <op id="b-monitor" name="monitor" interval="10s"/>
            <op id="b-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/>
          </operations>
          <instance_attributes id="zone" score="1">
            <nvpair id="zone-value" name="zone" value="a"/>
          </instance_attributes>
        </primitive>
      </clone>
      <group id="c-group">
        <meta_attributes id="c-group-meta">
          <nvpair id="c-group-meta-resource-stickiness" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="c1-needs">
            <nvpair id="c1-needs-memory" name="memory" value="2"/>
          </utilization>
          <operations>
            <op id="c1-monitor" name="monitor" interval="30s"/>
            <op id="c1-start" name="start" interval="0" timeout="60s"/>
            <op id="c1-stop" name="stop" interval="0" on-fail="block"/>
          </operations>
        </primitive>
        <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="c2-needs">
            <nvpair id="c2-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="c2-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="c3" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="c3-needs">
            <nvpair id="c3-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="c3-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="d-meta">
          <nvpair id="d-meta-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
        </meta_attributes>
        <operations>
          <op id="d-monitor" name="monitor" interval="10s"/>
          <op id="d-start" name="start" interval="0" timeout="60s"/>
          <op id="d-stop" name="stop" interval="0" on-fail="block"/>
        </operations>
      </primitive>
      <group id="e-group">
        <meta_attributes id="e-group-meta">
          <nvpair id="e-group-meta-resource-stickiness" name="resource-stickiness" value="100"/>
          <nvpair id="e-group-meta-multiple-active" name="multiple-active" value="block"/>
          <nvpair id="e-group-meta-migration-threshold" name="migration-threshold" value="2"/>
        </meta_attributes>
        <primitive id="e1" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="e1-needs">
            <nvpair id="e1-needs-memory" name="memory" value="2"/>
          </utilization>
          <operations>
            <op id="e1-monitor" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="e2" class="ocf" provider="pacemaker" type="Dummy">
          <utilization id="e2-needs">
            <nvpair id="e2-needs-memory" name="memory" value="1"/>
          </utilization>
          <operations>
            <op id="e2-monitor" name="monitor" interval="10s" on-fail="stop"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="colocation-0" rsc="c-group" with-rsc="a" score="100"/>
      <rsc_colocation id="colocation-1" rsc="d" with-rsc="a" score="-INFINITY"/>
      <rsc_order id="order-0" first="c-group" then="e-group" kind="Mandatory" symmetrical="false"/>
      <rsc_location id="when-0" rsc="d">
        <rule id="when-0-rule" score="INFINITY" boolean-op="and">
          <expression id="when-0-0" attribute="#kind" operation="eq" value="cluster"/>
          <expression id="when-0-1" attribute="rack" operation="ne" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="when-2" rsc="b-clone">
        <rule id="when-2-rule" score="INFINITY" boolean-op="and">
          <expression id="when-2-0" attribute="#uname" operation="eq" value="node3"/>
        </rule>
      </rsc_location>
      <rsc_colocation id="alike-0" rsc="c-group" with-rsc="a" score="100" node-attribute="rack"/>
      <rsc_location id="in-zone" rsc="b">
        <rule id="in-zone-rule" score="100">
          <expression id="in-zone-rack" attribute="rack" operation="eq" value="a" value-source="literal"/>
        </rule>
      </rsc_location>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="defaults-1">
        <rule id="defaults-1-rule" score="0" boolean-op="and">
          <rsc_expression id="defaults-1-kind" class="ocf" provider="pacemaker" type="Stateful"/>
        </rule>
        <nvpair id="defaults-1-sticky" name="resource-stickiness" value="0"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="1e9ae74da72a1de3df652946d11c53ef"/>
            <lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="7b08c06ee8f5a0e1aaf63a045ed79c37"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c3" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c3_last_0" operation_key="c3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="b_last_0" operation_key="b_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b_monitor_11000" operation_key="b_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="8" op-status="0" interval="11000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c1_monitor_30000" operation_key="c1_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="30000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c2_last_0" operation_key="c2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="c2_last_failure_0" operation_key="c2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-b" name="master-b" value="5"/>
          <nvpair id="status-2-fail-count-c2#stop_0" name="fail-count-c2#stop_0" value="INFINITY"/>
          <nvpair id="status-2-last-failure-c2#stop_0" name="last-failure-c2#stop_0" value="1767225500"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="3">
        <lrm_resources/>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="added-3-instance_attributes">
          <nvpair id="added-3-standby" name="standby" value="off"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
