<!-- Group members after an unmanaged, stopped one stop, except unmanaged ones, which are still monitored.
  * monitor=10000 b on n1
  * stop c on n1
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
      <group id="g">
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="a-m">
            <nvpair id="a-im" name="is-managed" value="false"/>
          </meta_attributes>
          <operations>
            <op id="a-o" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
          <meta_attributes id="b-m">
            <nvpair id="b-im" name="is-managed" value="false"/>
          </meta_attributes>
          <operations>
            <op id="b-o" name="monitor" interval="10s"/>
          </operations>
        </primitive>
        <primitive id="c" class="ocf" provider="pacemaker" type="Dummy">
          <operations>
            <op id="c-o" name="monitor" interval="10s"/>
          </operations>
        </primitive>
      </group>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="a" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a_last_0" operation_key="a_monitor_0" operation="monitor" interval="0" call-id="1" transition-key="1:1:7:00000000-0000-4000-8000-000000000000" transition-magic="0:7;1:1:7:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="7" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" interval="0" call-id="3" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="c" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" interval="0" call-id="5" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
            <lrm_rsc_op id="c_monitor_10000" operation_key="c_monitor_10000" operation="monitor" interval="10000" call-id="6" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="4811cef7f7f94e3a35a70be7916cb2fd" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
