<!-- On a node in maintenance mode, the histories of removed resources are deleted, except those of resources that run.
  * delete old on n1
  * monitor power on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options"/>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1">
        <instance_attributes id="n1-attributes">
          <nvpair id="n1-maintenance" name="maintenance" value="true"/>
        </instance_attributes>
      </node>
      <node id="n2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_xvm"/>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="old" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="old_last_0" operation_key="old_stop_0" operation="stop" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="kept" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="kept_last_0" operation_key="kept_start_0" operation="start" interval="0" call-id="2" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
