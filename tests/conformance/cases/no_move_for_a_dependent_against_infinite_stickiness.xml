<!-- A resource with infinite stickiness does not move for a dependent that only avoids its node.
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="vip" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="vip-meta">
          <nvpair id="vip-resource-stickiness" name="resource-stickiness" value="INFINITY"/>
        </meta_attributes>
      </primitive>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_location id="avoid" rsc="web" node="n1" score="-50"/>
      <rsc_colocation id="with" rsc="web" with-rsc="vip" score="INFINITY"/>
      <rsc_location id="no-probes" rsc-pattern="." resource-discovery="never">
        <rule id="everywhere" score="0"><expression id="named" attribute="#uname" operation="defined"/></rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="vip" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="vip_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
