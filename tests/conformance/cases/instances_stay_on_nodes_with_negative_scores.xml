<!-- Instances of a clone start on nodes with a negative score, and do not replace each other afterwards.
  * monitor b on node1
  * monitor b on node3
  * monitor b on node4
  * monitor c3 on node1
  * monitor c3 on node3
  * monitor c3 on node4
  * monitor shooter on node1
  * monitor shooter on node3
  * monitor shooter on node4
  * promote b on node4
  * start b on node1
  * start b on node3
  * start b on node4
  * start shooter on node4
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="option-node-health-strategy" name="node-health-strategy" value="custom"/>
        <nvpair id="option-node-health-yellow" name="node-health-yellow" value="-20"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
      <node id="3" uname="node3"/>
      <node id="4" uname="node4"/>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="b-clone">
        <meta_attributes id="b-clone-meta">
          <nvpair id="b-clone-meta-clone-max" name="clone-max" value="4"/>
          <nvpair id="b-clone-meta-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="b" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
      <group id="c-group">
        <primitive id="c3" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="colocation-1" rsc="c-group" with-rsc="b-clone" score="-INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="added-1-instance_attributes">
          <nvpair id="added-1-.health-disk" name="#health-disk" value="yellow"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="3" uname="node3" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="3">
        <instance_attributes id="status-3">
          <nvpair id="added-3-.health-disk" name="#health-disk" value="-7"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="4">
        <instance_attributes id="status-4">
          <nvpair id="status-4-master-b" name="master-b" value="5"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
  </status>
</cib>
