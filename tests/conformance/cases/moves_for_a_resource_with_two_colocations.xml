<!-- A resource must run with one resource and apart from another. These two get different nodes.
  * monitor b on n1
  * monitor b on n2
  * monitor c3 on n1
  * monitor c3 on n2
  * monitor d on n1
  * monitor d on n2
  * monitor e on n1
  * monitor e on n2
  * start b on n2
  * start c3 on n1
  * start d on n1
  * start e on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      <group id="c-group">
        <primitive id="c3" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="e" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_colocation id="colocation-0" rsc="e" with-rsc="b" score="-INFINITY"/>
      <rsc_colocation id="colocation-2" rsc="e" with-rsc="d" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
