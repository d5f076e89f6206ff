<!-- Instances that restart are notified of an instance that ended with its fenced node, as those that keep running.
  * fence n2 reboot
  * notify app on n1
  * notify app on n1
  * notify app on n1
  * notify app on n3
  * notify app on n3
  * notify app on n3
  * start app on n1
  * start app on n3
  * start disk on n3
  * stop app on n1
  * stop app on n3
  * stop disk on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options"/>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
      <node id="n3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="power" class="stonith" type="fence_xvm"/>
      <primitive id="disk" class="ocf" provider="pacemaker" type="Dummy"/>
      <clone id="all">
        <meta_attributes id="all-meta">
          <nvpair id="all-notify" name="notify" value="true"/>
        </meta_attributes>
        <primitive id="app" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="disk-first" first="disk" then="all"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_start_0" operation="start" interval="0" call-id="2" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_start_0" operation="start" interval="0" call-id="3" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="00000000000000000000000000000000"/>
          </lrm_resource>
          <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" interval="0" call-id="4" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="false" crmd="offline" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n3">
        <lrm_resources>
          <lrm_resource id="power" class="stonith" type="fence_xvm">
            <lrm_rsc_op id="power_last_0" operation_key="power_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" rc-code="7" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="disk_last_0" operation_key="disk_monitor_0" operation="monitor" interval="0" call-id="2" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" rc-code="7" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="app" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="app_last_0" operation_key="app_start_0" operation="start" interval="0" call-id="3" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
