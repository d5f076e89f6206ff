<!-- If a group member could not be stopped, the later members stop, because they cannot rely on it.
  * stop site on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
    </nodes>
    <resources>
      <group id="web">
        <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
        <primitive id="site" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_stop_0" operation="stop" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="1" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="site" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="site_last_0" operation_key="site_start_0" operation="start" interval="0" call-id="2" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
