<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="0" dc-uuid="1">
<configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/><nvpair id="cib-bootstrap-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/></cluster_property_set></crm_config>
<nodes>
<node id="1" uname="node1"><instance_attributes id="nodes-1"><nvpair id="nodes-1-rack" name="rack" value="a"/></instance_attributes></node>
<node id="2" uname="node2"><instance_attributes id="nodes-2"><nvpair id="nodes-2-rack" name="rack" value="b"/></instance_attributes></node>
<node id="3" uname="node3"><instance_attributes id="nodes-3"><nvpair id="nodes-3-rack" name="rack" value="b"/></instance_attributes></node>
</nodes>
<resources>
<primitive id="shooter" class="stonith" type="fence_xvm"/>
<primitive id="a" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="a-meta"><nvpair id="a-meta-resource-stickiness" name="resource-stickiness" value="0"/></meta_attributes><operations><op id="a-monitor" name="monitor" interval="30s"/></operations></primitive>
<clone id="b-clone"><meta_attributes id="b-clone-meta"><nvpair id="b-clone-meta-clone-max" name="clone-max" value="3"/><nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/><nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/><nvpair id="b-clone-meta-notify" name="notify" value="true"/><nvpair id="b-clone-meta-promotable" name="promotable" value="true"/></meta_attributes><primitive id="b" class="ocf" provider="pacemaker" type="Stateful"><operations><op id="b-monitor" name="monitor" interval="10s"/><op id="b-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/></operations></primitive>
</clone>
<clone id="c-clone"><meta_attributes id="c-clone-meta"><nvpair id="c-clone-meta-requires" name="requires" value="nothing"/><nvpair id="c-clone-meta-clone-max" name="clone-max" value="2"/><nvpair id="c-clone-meta-clone-node-max" name="clone-node-max" value="1"/><nvpair id="c-clone-meta-globally-unique" name="globally-unique" value="false"/><nvpair id="c-clone-meta-promotable" name="promotable" value="true"/></meta_attributes><primitive id="c" class="ocf" provider="pacemaker" type="Stateful"><operations><op id="c-monitor" name="monitor" interval="30s"/><op id="c-monitor-up" name="monitor" interval="31s" role="Promoted" timeout="30s"/></operations></primitive>
</clone>
<clone id="d-clone"><meta_attributes id="d-clone-meta"><nvpair id="d-clone-meta-priority" name="priority" value="1"/><nvpair id="d-clone-meta-is-managed" name="is-managed" value="false"/><nvpair id="d-clone-meta-clone-max" name="clone-max" value="3"/><nvpair id="d-clone-meta-clone-node-max" name="clone-node-max" value="2"/><nvpair id="d-clone-meta-globally-unique" name="globally-unique" value="true"/></meta_attributes><primitive id="d" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="d-monitor" name="monitor" interval="10s"/><op id="d-stop" name="stop" interval="0" on-fail="block"/></operations></primitive>
</clone>
</resources>
<constraints>
<rsc_location id="location-0" rsc="d-clone" node="node1" score="-INFINITY"/>
<rsc_location id="location-1" rsc="b-clone" node="node2" score="100"/>
<rsc_location id="location-2" rsc="b-clone" node="node1" score="100"/>
</constraints></configuration>
<status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b_last_0" operation_key="b_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="b_monitor_11000" operation_key="b_monitor_11000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="8" op-status="0" interval="11000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="c_last_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="d:0" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d:0_last_0" operation_key="d:0_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d:0_monitor_10000" operation_key="d:0_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="shooter" class="stonith" type="fence_xvm">
<lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="status-1-master-b" name="master-b" value="10"/></instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="member" expected="member"><lrm id="2"><lrm_resources>
<lrm_resource id="b" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="c_last_0" operation_key="c_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="c_monitor_31000" operation_key="c_monitor_31000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="8" op-status="0" interval="31000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
</lrm_resource>
<lrm_resource id="d:1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d:1_last_0" operation_key="d:1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d:1_monitor_10000" operation_key="d:1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="2"><instance_attributes id="status-2"><nvpair id="status-2-master-b" name="master-b" value="100"/><nvpair id="status-2-master-c" name="master-c" value="1"/></instance_attributes></transient_attributes></node_state>
<node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="3"><lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="c_monitor_30000" operation_key="c_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="30000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="d:2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d:2_last_0" operation_key="d:2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d:2_monitor_10000" operation_key="d:2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="3"><instance_attributes id="status-3"><nvpair id="status-3-master-b" name="master-b" value="5"/></instance_attributes></transient_attributes></node_state>
</status>
</cib>
