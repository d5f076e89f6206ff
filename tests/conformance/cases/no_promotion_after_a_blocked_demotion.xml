<!-- If a promoted instance cannot be demoted because its dependent cannot stop, no other instance is promoted.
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
      <clone id="a-c">
        <meta_attributes id="a-cm">
          <nvpair id="a-cp" name="promotable" value="true"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        </primitive>
      </clone>
      <primitive id="fs" class="ocf" provider="pacemaker" type="Dummy">
      </primitive>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
      </primitive>
    </resources>
    <constraints>
      <rsc_order id="o" first="a-c" first-action="promote" then="fs" then-action="start"/>
      <rsc_colocation id="w" rsc="fs" with-rsc="a-c" with-rsc-role="Promoted" score="INFINITY"/>
      <rsc_order id="o2" first="fs" then="b"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="st1">
          <nvpair id="s1" name="master-a" value="5"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
            <lrm_rsc_op id="a_promote_0" operation_key="a_promote_0" operation="promote" interval="0" call-id="30" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="fs" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="fs_last_0" operation_key="fs_start_0" operation="start" interval="0" call-id="3" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b_last_0" operation_key="b_stop_0" operation="stop" interval="0" call-id="31" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="1" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="2">
        <instance_attributes id="st2">
          <nvpair id="s2" name="master-a" value="10"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a_last_0" operation_key="a_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b_last_0" operation_key="b_monitor_0" operation="monitor" interval="0" call-id="3" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="fs" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="fs_last_0" operation_key="fs_monitor_0" operation="monitor" interval="0" call-id="5" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
