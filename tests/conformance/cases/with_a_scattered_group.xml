<!-- A resource that must run with a group with collocated=false runs with all its members.
  * monitor a1 on n1
  * monitor a1 on n2
  * monitor a2 on n1
  * monitor a2 on n2
  * monitor b on n1
  * monitor b on n2
  * monitor f on n1
  * monitor f on n2
  * start a1 on n1
  * start a2 on n1
  * start b on n1
  * start f on n2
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
      <group id="a-group">
        <meta_attributes id="a-group-meta">
          <nvpair id="added-a-group-collocated" name="collocated" value="false"/>
        </meta_attributes>
        <primitive id="a1" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="a2" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="f" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="f-meta">
          <nvpair id="f-meta-priority" name="priority" value="10"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="location-0" rsc="f" node="n2" score="100"/>
      <rsc_colocation id="colocation-1" rsc="b" with-rsc="a-group" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
