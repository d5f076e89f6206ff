<!-- Each member of a group with collocated=false runs with the resource that the group must run with.
  * monitor a on n3
  * monitor a on n4
  * monitor b1 on n3
  * monitor b1 on n4
  * monitor b3 on n3
  * monitor b3 on n4
  * start a on n3
  * start b1 on n3
  * start b3 on n3
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="3" uname="n3"/>
      <node id="4" uname="n4"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      <group id="b-group">
        <meta_attributes id="b-group-meta">
          <nvpair id="added-b-group-collocated" name="collocated" value="false"/>
        </meta_attributes>
        <primitive id="b1" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="b3" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
    </resources>
    <constraints>
      <rsc_colocation id="colocation-2" rsc="b-group" with-rsc="a" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="4" uname="n4" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
