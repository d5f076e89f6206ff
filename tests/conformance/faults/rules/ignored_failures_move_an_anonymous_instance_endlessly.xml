<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/><nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="freeze"/></cluster_property_set></crm_config>
<nodes>
<node id="1" uname="node1"><instance_attributes id="nodes-1"><nvpair id="nodes-1-rack" name="rack" value="a"/></instance_attributes></node>
<node id="2" uname="node2"><instance_attributes id="nodes-2"><nvpair id="nodes-2-rack" name="rack" value="b"/></instance_attributes></node>
</nodes>
<resources>
<primitive id="shooter" class="stonith" type="fence_xvm"/>
<clone id="a-clone"><meta_attributes id="a-clone-meta"><nvpair id="a-clone-meta-resource-stickiness" name="resource-stickiness" value="0"/><nvpair id="a-clone-meta-migration-threshold" name="migration-threshold" value="1"/><nvpair id="a-clone-meta-clone-max" name="clone-max" value="1"/><nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="1"/><nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="false"/><nvpair id="a-clone-meta-interleave" name="interleave" value="true"/><nvpair id="a-clone-meta-notify" name="notify" value="true"/><nvpair id="a-clone-meta-promotable" name="promotable" value="true"/></meta_attributes><primitive id="a" class="ocf" provider="pacemaker" type="Stateful"><operations></operations></primitive>
</clone>
<group id="b-group"><meta_attributes id="b-group-meta"><nvpair id="b-group-meta-migration-threshold" name="migration-threshold" value="5"/></meta_attributes><primitive id="b1" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="b1-monitor" name="monitor" interval="10s"/><op id="b1-start" name="start" interval="0" timeout="60s"/></operations></primitive>
<primitive id="b2" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="b2-monitor" name="monitor" interval="10s"/><op id="b2-start" name="start" interval="0" timeout="60s"/></operations></primitive>
</group>
<clone id="c-clone"><meta_attributes id="c-clone-meta"><nvpair id="c-clone-meta-priority" name="priority" value="10"/><nvpair id="c-clone-meta-migration-threshold" name="migration-threshold" value="2"/><nvpair id="c-clone-meta-clone-max" name="clone-max" value="1"/><nvpair id="c-clone-meta-clone-node-max" name="clone-node-max" value="1"/><nvpair id="c-clone-meta-globally-unique" name="globally-unique" value="false"/><nvpair id="c-clone-meta-interleave" name="interleave" value="true"/><nvpair id="c-clone-meta-clone-min" name="clone-min" value="2"/></meta_attributes><primitive id="c" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="c-monitor" name="monitor" interval="10s" on-fail="ignore"/><op id="c-start" name="start" interval="0" timeout="60s"/></operations></primitive>
</clone>
<primitive id="d" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="d-monitor" name="monitor" interval="10s"/></operations></primitive>
<clone id="e-clone"><meta_attributes id="e-clone-meta"><nvpair id="e-clone-meta-resource-stickiness" name="resource-stickiness" value="100"/><nvpair id="e-clone-meta-is-managed" name="is-managed" value="false"/><nvpair id="e-clone-meta-clone-max" name="clone-max" value="2"/><nvpair id="e-clone-meta-clone-node-max" name="clone-node-max" value="2"/><nvpair id="e-clone-meta-globally-unique" name="globally-unique" value="true"/></meta_attributes><primitive id="e" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="e-monitor" name="monitor" interval="10s"/></operations></primitive>
</clone>
</resources>
<constraints>
<rsc_location id="location-0" rsc="c-clone"><rule id="rule-0" score="INFINITY"><expression id="expression-0" attribute="rack" operation="eq" value="a"/></rule></rsc_location>
<rsc_colocation id="colocation-2" rsc="b-group" with-rsc="a-clone" score="-INFINITY" with-rsc-role="Promoted"/>
<rsc_order id="order-0" first="a-clone" then="e-clone" kind="Mandatory"/>
</constraints></configuration>
<status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b1_last_0" operation_key="b1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="c_last_failure_0" operation_key="c_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
<lrm_rsc_op id="c_monitor_10000" operation_key="c_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d_last_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="e:0" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e:0_last_0" operation_key="e:0_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="e:0_monitor_10000" operation_key="e:0_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="shooter" class="stonith" type="fence_xvm">
<lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="status-1-fail-count-c#monitor_10000" name="fail-count-c#monitor_10000" value="2"/><nvpair id="status-1-last-failure-c#monitor_10000" name="last-failure-c#monitor_10000" value="1767224600"/></instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b1_last_0" operation_key="b1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b2_last_0" operation_key="b2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d_last_0" operation_key="d_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="e:1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e:1_last_0" operation_key="e:1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="2"><instance_attributes id="status-2"><nvpair id="status-2-master-a" name="master-a" value="1"/></instance_attributes></transient_attributes></node_state>
</status>
</cib>
