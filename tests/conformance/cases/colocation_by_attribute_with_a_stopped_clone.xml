<!-- A resource that is colocated with a clone by node attribute does not start if no instance of the clone can start.
  * monitor c on node1
  * monitor d on node1
  * monitor e on node1
  * monitor shooter on node1
  * start shooter on node1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <nodes>
      <node id="1" uname="node1"/>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="c-clone">
        <meta_attributes id="c-clone-meta">
          <nvpair id="c-clone-meta-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <primitive id="c" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
      <clone id="d-clone">
        <primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <primitive id="e" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_order id="order-1" first="c-clone" then="d-clone" kind="Mandatory"/>
      <rsc_colocation id="alike-1" rsc="e" with-rsc="d-clone" score="INFINITY" node-attribute="rack"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
