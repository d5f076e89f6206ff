<!-- A node cannot shut down while a resource on it is frozen by a lost ticket, because the resource cannot be stopped.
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
      <primitive id="app" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_ticket id="site" rsc="app" ticket="here" loss-policy="freeze"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" rc-code="7" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
      <transient_attributes id="n1">
        <instance_attributes id="n1-status">
          <nvpair id="n1-shutdown" name="shutdown" value="1767225000"/>
        </instance_attributes>
      </transient_attributes>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="app_last_0" operation_key="app_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" rc-code="7" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
