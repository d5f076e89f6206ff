<!-- If the first member of a group is unmanaged, the anti-colocations of the group still apply to the next member.
  * cancel=10000 c1 on node1
  * monitor a1 on node1
  * monitor c2 on node1
  * monitor shooter on node1
  * start a1 on node1
  * start shooter on node1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <nodes>
      <node id="1" uname="node1"/>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="a-clone">
        <group id="a-clone-body">
          <primitive id="a1" class="ocf" provider="pacemaker" type="Stateful"/>
        </group>
      </clone>
      <group id="c-group">
        <primitive id="c1" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="added-c1-meta_attributes">
            <nvpair id="added-c1-is-managed" name="is-managed" value="false"/>
          </meta_attributes>
        </primitive>
        <primitive id="c2" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="colocation-0" rsc="c-group" with-rsc="a-clone" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="c1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c1_monitor_10000" operation_key="c1_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
