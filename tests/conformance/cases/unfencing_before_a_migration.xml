<!-- A live migration begins only after the target node is unfenced.
  < migrate_to a on n1 after fence n2 on
  * fence n2 on
  * migrate_from a on n2
  * migrate_to a on n1
  * stop a on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="a-meta">
          <nvpair id="a-allow-migrate" name="allow-migrate" value="true"/>
        </meta_attributes>
      </primitive>
      <primitive id="disk" class="stonith" type="fence_dummy">
        <meta_attributes id="disk-meta">
          <nvpair id="disk-provides" name="provides" value="unfencing"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_location id="there" rsc="a" node="n2" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="n1">
        <instance_attributes id="n1-now">
          <nvpair id="n1-0" name="#node-unfenced" value="1767220000"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_start_0" operation_key="a_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="1" rc-code="0" op-status="0" interval="0" last-rc-change="1767224001" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="disk_start_0" operation_key="disk_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" call-id="2" rc-code="0" op-status="0" interval="0" last-rc-change="1767224002" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_monitor_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="disk" class="stonith" type="fence_dummy">
            <lrm_rsc_op id="disk_monitor_0" operation_key="disk_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
