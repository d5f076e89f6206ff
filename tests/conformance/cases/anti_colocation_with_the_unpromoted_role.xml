<!-- An instance that is promoted in the transition in which it starts does not count as unpromoted in colocations.
  * monitor app on n1
  * monitor app on n2
  * monitor store on n2
  * promote store on n2
  * start app on n2
  * start store on n2
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options"/>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_xvm"/>
      <clone id="stores">
        <meta_attributes id="stores-meta">
          <nvpair id="stores-promotable" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="store" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
      <primitive id="app" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_colocation id="apart" rsc="app" with-rsc="stores" with-rsc-role="Unpromoted" score="-INFINITY"/>
      <rsc_location id="promoted" rsc="stores" role="Promoted" node="n2" score="100"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="store" class="ocf" provider="pacemaker" type="Stateful">
            <lrm_rsc_op id="store_last_0" operation_key="store_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" rc-code="7" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
