<!-- A resource must run with two others that have no node in common. Both of them still run.
  * start a on n1
  * start b on n2
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_location id="not-a" rsc="a" node="n2" score="-INFINITY"/>
      <rsc_location id="not-b" rsc="b" node="n1" score="-INFINITY"/>
      <rsc_colocation id="c-a" rsc="c" with-rsc="a" score="INFINITY"/>
      <rsc_colocation id="c-b" rsc="c" with-rsc="b" score="INFINITY"/>
      <rsc_location id="no-probes" rsc-pattern="." resource-discovery="never">
        <rule id="everywhere" score="0"><expression id="named" attribute="#uname" operation="defined"/></rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
