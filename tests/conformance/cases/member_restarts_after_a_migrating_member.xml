<!-- If a group member migrates to the node on which the next member already runs, the next member restarts there.
  * migrate_from a on n2
  * migrate_to a on n1
  * start b on n2
  * stop a on n1
  * stop b on n2
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="295" num_updates="9" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="f" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
    </nodes>
    <resources>
      <group id="g">
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="a-m">
            <nvpair id="a-am" name="allow-migrate" value="true"/>
          </meta_attributes>
        </primitive>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        </primitive>
      </group>
    </resources>
    <constraints>
      <rsc_location id="l" rsc="g" node="n2" score="INFINITY"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" interval="0" call-id="3" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" interval="0" call-id="3" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
