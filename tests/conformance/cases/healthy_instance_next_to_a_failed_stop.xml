<!-- An instance that cannot be stopped does not displace another instance that runs well on the same node.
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
    </nodes>
    <resources>
      <clone id="c">
        <meta_attributes id="c-m">
          <nvpair id="c-u" name="globally-unique" value="true"/>
          <nvpair id="c-x" name="clone-max" value="2"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="a-o" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </clone>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a:1" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a:1_last_0" operation_key="a:1_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
            <lrm_rsc_op id="a:1_monitor_10000" operation_key="a:1_monitor_10000" operation="monitor" interval="10000" call-id="2" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="a:0" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a:0_last_0" operation_key="a:0_stop_0" operation="stop" interval="0" call-id="9" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="1" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
