<!-- A colocation with the promoted role of a clone that is not promotable has no effect.
  * monitor app on n1
  * monitor store on n1
  * start app on n1
  * start store on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options"/>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_xvm"/>
      <clone id="stores">
        <primitive id="store" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <primitive id="app" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_colocation id="beside" rsc="app" with-rsc="stores" with-rsc-role="Promoted" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
