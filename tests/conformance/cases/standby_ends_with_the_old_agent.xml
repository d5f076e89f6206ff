<!-- A new agent clears the failure of the old one, and so ends the standby of the node.
  * monitor shooter on node2
  * start b1 on node2
  * start shooter on node2
  * stop b1 on node2
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <nodes>
      <node id="2" uname="node2"/>
    </nodes>
    <resources>
      <template id="made" class="ocf" provider="pacemaker" type="Dummy">
        <operations>
          <op id="made-start" name="start" interval="0" timeout="15s" on-fail="standby"/>
        </operations>
      </template>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <group id="b-group">
        <primitive id="b1" template="made"/>
      </group>
    </resources>
  </configuration>
  <status>
    <node_state id="2" uname="node2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="b1" class="ocf" provider="pacemaker" type="Earlier">
            <lrm_rsc_op id="b1_last_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="3" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
            <lrm_rsc_op id="b1_last_failure_0" operation_key="b1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="4" rc-code="1" op-status="0" interval="0" last-rc-change="1767225500" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
