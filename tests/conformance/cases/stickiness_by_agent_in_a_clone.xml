<!-- A default stickiness for an agent also applies to the instances of a clone, so the promoted one stays.
  * cancel=30000 d on node4
  * cancel=31000 d on node2
  * monitor d on node3
  * monitor shooter on node2
  * monitor shooter on node3
  * monitor shooter on node4
  * promote d on node4
  * start shooter on node2
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="2" uname="node2"/>
      <node id="3" uname="node3"/>
      <node id="4" uname="node4"/>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="d-clone">
        <meta_attributes id="d-clone-meta">
          <nvpair id="d-clone-meta-clone-max" name="clone-max" value="2"/>
          <nvpair id="d-clone-meta-promotable" name="promotable" value="true"/>
          <nvpair id="d-clone-meta-promoted-max" name="promoted-max" value="2"/>
        </meta_attributes>
        <primitive id="d" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="location-2" rsc="d-clone" node="node3" score="10"/>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="defaults-2">
        <rule id="defaults-2-rule" score="0" boolean-op="and">
          <rsc_expression id="defaults-2-kind" class="ocf" provider="pacemaker" type="Stateful"/>
        </rule>
        <nvpair id="defaults-2-sticky" name="resource-stickiness" value="77"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d_monitor_31000" operation_key="d_monitor_31000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:8:00000000-0000-4000-8000-000000000000" transition-magic="0:8;1:1:8:00000000-0000-4000-8000-000000000000" call-id="6" rc-code="8" op-status="0" interval="31000" last-rc-change="1767223700" exec-time="20" queue-time="0" op-digest="02a5bcf940fc8d3239701acb11438d6a"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="2">
        <instance_attributes id="status-2">
          <nvpair id="status-2-master-d" name="master-d" value="1"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="d_monitor_30000" operation_key="d_monitor_30000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="5" rc-code="0" op-status="0" interval="30000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-master-d" name="master-d" value="10"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
