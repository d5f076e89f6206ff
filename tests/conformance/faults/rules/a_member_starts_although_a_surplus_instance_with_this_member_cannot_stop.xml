<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/><nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="minimal"/></cluster_property_set></crm_config>
<nodes>
<node id="1" uname="node1"><instance_attributes id="nodes-1"><nvpair id="nodes-1-rack" name="rack" value="a"/></instance_attributes><utilization id="capacity-1"><nvpair id="capacity-1-memory" name="memory" value="2"/></utilization></node>
<node id="2" uname="node2"><utilization id="capacity-2"><nvpair id="capacity-2-memory" name="memory" value="3"/></utilization></node>
<node id="3" uname="node3"><instance_attributes id="nodes-3"><nvpair id="nodes-3-maintenance" name="maintenance" value="true"/><nvpair id="nodes-3-rack" name="rack" value="a"/></instance_attributes><utilization id="capacity-3"><nvpair id="capacity-3-memory" name="memory" value="2"/></utilization></node>
</nodes>
<resources>
<primitive id="shooter" class="stonith" type="fence_xvm"/>
<group id="a-group"><meta_attributes id="a-group-meta"><nvpair id="a-group-meta-resource-stickiness" name="resource-stickiness" value="100"/><nvpair id="a-group-meta-critical" name="critical" value="false"/></meta_attributes><primitive id="a1" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="a1-monitor" name="monitor" interval="10s"/></operations></primitive>
<primitive id="a2" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="a2-monitor" name="monitor" interval="10s"/></operations></primitive>
<primitive id="a3" class="ocf" provider="pacemaker" type="Dummy"><utilization id="a3-needs"><nvpair id="a3-needs-memory" name="memory" value="1"/></utilization><operations><op id="a3-monitor" name="monitor" interval="10s"/></operations></primitive>
</group>
<clone id="b-clone"><meta_attributes id="b-clone-meta"><nvpair id="b-clone-meta-failure-timeout" name="failure-timeout" value="30s"/><nvpair id="b-clone-meta-critical" name="critical" value="false"/><nvpair id="b-clone-meta-clone-max" name="clone-max" value="1"/><nvpair id="b-clone-meta-clone-node-max" name="clone-node-max" value="1"/><nvpair id="b-clone-meta-globally-unique" name="globally-unique" value="false"/><nvpair id="b-clone-meta-notify" name="notify" value="true"/><nvpair id="b-clone-meta-promotable" name="promotable" value="true"/></meta_attributes><group id="b-clone-body"><primitive id="b1" class="ocf" provider="pacemaker" type="Stateful"><operations><op id="b1-monitor" name="monitor" interval="10s"/><op id="b1-monitor-up" name="monitor" interval="11s" role="Promoted" timeout="30s"/><op id="b1-start" name="start" interval="0" timeout="60s"/></operations></primitive>
<primitive id="b2" class="ocf" provider="pacemaker" type="Stateful"><operations><op id="b2-monitor" name="monitor" interval="30s"/><op id="b2-monitor-up" name="monitor" interval="31s" role="Promoted" timeout="30s"/></operations></primitive>
</group></clone>
<group id="c-group"><primitive id="c1" class="ocf" provider="pacemaker" type="Dummy"><utilization id="c1-needs"><nvpair id="c1-needs-memory" name="memory" value="2"/></utilization><operations><op id="c1-monitor" name="monitor" interval="30s" on-fail="standby"/></operations></primitive>
<primitive id="c2" class="ocf" provider="pacemaker" type="Dummy"><operations><op id="c2-monitor" name="monitor" interval="10s"/></operations></primitive>
</group>
</resources>
<constraints>
<rsc_location id="location-0" rsc="b-clone" node="node3" score="50"/>
<rsc_location id="location-1" rsc="c-group" node="node3" score="10"/>
<rsc_location id="location-2" rsc="b-clone" node="node2" score="INFINITY"/>
</constraints></configuration>
<status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a2_last_0" operation_key="a2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="b1_monitor_10000" operation_key="b1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b2_last_0" operation_key="b2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="shooter" class="stonith" type="fence_xvm">
<lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="status-1-master-b1" name="master-b1" value="100"/><nvpair id="status-1-master-b2" name="master-b2" value="10"/></instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources>
<lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a1_last_0" operation_key="a1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="a1_monitor_10000" operation_key="a1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a2_last_0" operation_key="a2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a3_last_0" operation_key="a3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="a3_monitor_10000" operation_key="a3_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b1_last_0" operation_key="b1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b2_last_0" operation_key="b2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c1_last_0" operation_key="c1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c2_last_0" operation_key="c2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources></lrm></node_state>
<node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="3"><lrm_resources>
<lrm_resource id="a1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a1_last_0" operation_key="a1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="a2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a2_last_0" operation_key="a2_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="a3" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a3_last_0" operation_key="a3_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b1" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b1_last_0" operation_key="b1_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b2" class="ocf" provider="pacemaker" type="Stateful">
<lrm_rsc_op id="b2_last_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="b2_last_failure_0" operation_key="b2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c1_last_0" operation_key="c1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="c1_monitor_30000" operation_key="c1_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="c2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c2_last_0" operation_key="c2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="c2_monitor_10000" operation_key="c2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="3"><instance_attributes id="status-3"><nvpair id="status-3-fail-count-b2#start_0" name="fail-count-b2#start_0" value="INFINITY"/><nvpair id="status-3-last-failure-b2#start_0" name="last-failure-b2#start_0" value="1767225590"/></instance_attributes></transient_attributes></node_state>
</status>
</cib>
