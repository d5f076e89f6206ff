<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration><crm_config><cluster_property_set id="cib-bootstrap-options"><nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/><nvpair id="cib-bootstrap-options-no-quorum-policy" name="no-quorum-policy" value="stop"/><nvpair id="cib-bootstrap-options-start-failure-is-fatal" name="start-failure-is-fatal" value="false"/><nvpair id="cib-bootstrap-options-placement-strategy" name="placement-strategy" value="balanced"/></cluster_property_set></crm_config>
<nodes>
<node id="1" uname="node1"><instance_attributes id="nodes-1"><nvpair id="nodes-1-rack" name="rack" value="a"/></instance_attributes><utilization id="capacity-1"><nvpair id="capacity-1-memory" name="memory" value="4"/></utilization></node>
<node id="2" uname="node2"><utilization id="capacity-2"><nvpair id="capacity-2-memory" name="memory" value="2"/></utilization></node>
</nodes>
<resources>
<primitive id="a" class="ocf" provider="pacemaker" type="Dummy"><utilization id="a-needs"><nvpair id="a-needs-memory" name="memory" value="2"/></utilization><operations><op id="a-monitor" name="monitor" interval="10s"/></operations></primitive>
<primitive id="b" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="b-meta"><nvpair id="b-meta-resource-stickiness" name="resource-stickiness" value="100"/></meta_attributes><operations></operations></primitive>
<primitive id="c" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="c-meta"><nvpair id="c-meta-multiple-active" name="multiple-active" value="block"/><nvpair id="c-meta-allow-migrate" name="allow-migrate" value="true"/></meta_attributes><operations></operations></primitive>
<group id="d-group"><primitive id="d1" class="ocf" provider="pacemaker" type="Dummy"><utilization id="d1-needs"><nvpair id="d1-needs-memory" name="memory" value="3"/></utilization><operations><op id="d1-monitor" name="monitor" interval="30s"/><op id="d1-stop" name="stop" interval="0" on-fail="block"/></operations></primitive>
<primitive id="d2" class="ocf" provider="pacemaker" type="Dummy"><utilization id="d2-needs"><nvpair id="d2-needs-memory" name="memory" value="2"/></utilization><operations><op id="d2-monitor" name="monitor" interval="10s"/></operations></primitive>
<primitive id="d3" class="ocf" provider="pacemaker" type="Dummy"><utilization id="d3-needs"><nvpair id="d3-needs-memory" name="memory" value="3"/></utilization><operations><op id="d3-monitor" name="monitor" interval="10s"/></operations></primitive>
</group>
<group id="e-group"><meta_attributes id="e-group-meta"><nvpair id="e-group-meta-resource-stickiness" name="resource-stickiness" value="100"/></meta_attributes><primitive id="e1" class="ocf" provider="pacemaker" type="Dummy"><utilization id="e1-needs"><nvpair id="e1-needs-memory" name="memory" value="2"/></utilization><operations><op id="e1-monitor" name="monitor" interval="10s"/></operations></primitive>
<primitive id="e2" class="ocf" provider="pacemaker" type="Dummy"><utilization id="e2-needs"><nvpair id="e2-needs-memory" name="memory" value="3"/></utilization><operations></operations></primitive>
<primitive id="e3" class="ocf" provider="pacemaker" type="Dummy"><utilization id="e3-needs"><nvpair id="e3-needs-memory" name="memory" value="2"/></utilization><operations><op id="e3-monitor" name="monitor" interval="10s"/><op id="e3-start" name="start" interval="0" timeout="60s"/></operations></primitive>
</group>
</resources>
<constraints>
<rsc_location id="location-0" rsc="e-group" node="node1" score="10"/>
<rsc_location id="location-1" rsc="e-group" node="node1" score="50"/>
<rsc_location id="location-2" rsc="e-group" node="node2" score="100"/>
<rsc_order id="order-0" first="a" then="b" kind="Serialize"/>
<rsc_order id="order-1" first="b" then="c" kind="Mandatory"/>
<rsc_order id="order-2" first="a" then="b" kind="Serialize"/>
</constraints></configuration>
<status>
<node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="b_last_0" operation_key="b_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="d1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d1_last_0" operation_key="d1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d1_monitor_30000" operation_key="d1_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="30000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d2_last_0" operation_key="d2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d2_monitor_10000" operation_key="d2_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="d3" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d3_last_0" operation_key="d3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="d3_monitor_10000" operation_key="d3_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e1_last_0" operation_key="e1_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="10" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e2_last_0" operation_key="e2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="11" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e3_last_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="12" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="e3_last_failure_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="13" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
</lrm_resources></lrm><transient_attributes id="1"><instance_attributes id="status-1"><nvpair id="status-1-fail-count-e3#start_0" name="fail-count-e3#start_0" value="INFINITY"/><nvpair id="status-1-last-failure-e3#start_0" name="last-failure-e3#start_0" value="1767225500"/></instance_attributes></transient_attributes></node_state>
<node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources>
<lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224690" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="c_last_0" operation_key="c_stop_0" operation="stop" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="d2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="d2_last_0" operation_key="d2_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="e1" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e1_last_0" operation_key="e1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="e1_monitor_10000" operation_key="e1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="0" op-status="0" interval="10000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
<lrm_resource id="e2" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e2_last_0" operation_key="e2_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="7" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
</lrm_resource>
<lrm_resource id="e3" class="ocf" provider="pacemaker" type="Dummy">
<lrm_rsc_op id="e3_last_0" operation_key="e3_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
<lrm_rsc_op id="e3_monitor_10000" operation_key="e3_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="9" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
</lrm_resource>
</lrm_resources></lrm></node_state>
</status>
</cib>
