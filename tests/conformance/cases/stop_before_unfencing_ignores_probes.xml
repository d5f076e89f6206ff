<!-- A stop that comes before the unfencing of its node does not wait for probes that come after the unfencing.
  * fence n1 on
  * monitor lock on n1
  * monitor power on n1
  * start lock on n1
  * start power on n1
  * start volume on n1
  * stop volume on n1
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
      <primitive id="power" class="stonith" type="fence_scsi">
        <meta_attributes id="power-meta">
          <nvpair id="power-provides" name="provides" value="unfencing"/>
        </meta_attributes>
      </primitive>
      <clone id="locks">
        <primitive id="lock" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="volumes">
        <primitive id="volume" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="locks-volumes" first="locks" then="volumes"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="volume" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="volume_last_0" operation_key="volume_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" rc-code="0" op-status="0" last-rc-change="1767225000" crm_feature_set="3.17.0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
