<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="true"/>
        <nvpair id="option-have-watchdog" name="have-watchdog" value="true"/>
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
          <nvpair id="nodes-2-standby" name="standby" value="on"/>
        </instance_attributes>
      </node>
      <node id="3" uname="node3">
        <instance_attributes id="nodes-3">
          <nvpair id="nodes-3-standby" name="standby" value="on"/>
          <nvpair id="nodes-3-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
      <node id="4" uname="node4">
        <instance_attributes id="nodes-4">
          <nvpair id="nodes-4-rack" name="rack" value="a"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <template id="made" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="made-meta">
          <nvpair id="made-sticky" name="resource-stickiness" value="0"/>
        </meta_attributes>
        <operations>
          <op id="made-start" name="start" interval="0" timeout="15s"/>
          <op id="made-late" name="monitor" interval="120s"/>
        </operations>
      </template>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="a-clone">
        <meta_attributes id="a-clone-meta">
          <nvpair id="a-clone-meta-priority" name="priority" value="1"/>
          <nvpair id="a-clone-meta-allow-migrate" name="allow-migrate" value="true"/>
          <nvpair id="a-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="a-clone-meta-clone-node-max" name="clone-node-max" value="1"/>
          <nvpair id="a-clone-meta-globally-unique" name="globally-unique" value="false"/>
          <nvpair id="a-clone-meta-interleave" name="interleave" value="true"/>
          <nvpair id="a-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Stateful">
          <meta_attributes id="added-a-meta_attributes">
            <nvpair id="added-a-priority" name="priority" value="10"/>
          </meta_attributes>
          <operations/>
          <instance_attributes id="zone" score="1">
            <nvpair id="zone-value" name="zone" value="a"/>
          </instance_attributes>
          <instance_attributes id="other-zone" score="10">
            <rule id="other-zone-rule" score="0">
              <expression id="other-zone-node" attribute="#uname" operation="eq" value="node2"/>
            </rule>
            <nvpair id="other-zone-value" name="zone" value="b"/>
          </instance_attributes>
        </primitive>
      </clone>
      <primitive id="b" template="made">
        <meta_attributes id="b-meta">
          <nvpair id="b-meta-multiple-active" name="multiple-active" value="stop_unexpected"/>
          <nvpair id="b-meta-failure-timeout" name="failure-timeout" value="10min"/>
          <nvpair id="added-b-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
        <operations/>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="a-clone">
        <rule id="rule-0" score="10">
          <expression id="expression-0" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-1" rsc="a-clone">
        <rule id="rule-1" score="-INFINITY">
          <expression id="expression-1" attribute="rack" operation="eq" value="a"/>
        </rule>
      </rsc_location>
      <rsc_location id="location-marked" rsc="marked" node="node4" score="200" role="Started"/>
      <rsc_order id="stops-0" first="b" first-action="stop" then="a-clone" then-action="stop" kind="Mandatory"/>
      <rsc_location id="in-zone" rsc="a">
        <rule id="in-zone-rule" score="100">
          <expression id="in-zone-rack" attribute="rack" operation="eq" value="a" value-source="literal"/>
        </rule>
      </rsc_location>
    </constraints>
    <tags>
      <tag id="marked">
        <obj_ref id="a-clone"/>
        <obj_ref id="b"/>
      </tag>
    </tags>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="7" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="1e9ae74da72a1de3df652946d11c53ef"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b_migrate_to_0" operation_key="b_migrate_to_0" operation="migrate_to" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="0" op-status="0" interval="0" last-rc-change="1767225540" exec-time="10" queue-time="0" migrate_source="node1" migrate_target="node3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="shooter" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="shooter_last_0" operation_key="shooter_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="node2" in_ccm="false" crmd="offline" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_promote_0" operation="promote" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767223600" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="7" op-status="0" interval="0" last-rc-change="1767224590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224500" exec-time="20" queue-time="0" op-digest="1e9ae74da72a1de3df652946d11c53ef"/>
          </lrm_resource>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_failure_0" operation_key="b_migrate_from_0" operation="migrate_from" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="1" op-status="0" interval="0" last-rc-change="1767225570" exec-time="10" queue-time="0" migrate_source="node1" migrate_target="node3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b_last_0" operation_key="b_migrate_from_0" operation="migrate_from" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="1" op-status="0" interval="0" last-rc-change="1767225570" exec-time="10" queue-time="0" migrate_source="node1" migrate_target="node3" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="status-3-master-a" name="master-a" value="100"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="false" crmd="offline" join="down" expected="down">
      <lrm id="4">
        <lrm_resources/>
      </lrm>
    </node_state>
  </status>
</cib>
