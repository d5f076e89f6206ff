<!-- A stop waits for the probes of primitives that the resource starts after, but not for the probes of groups.
  < stop b on n1 after monitor a on n2
  ! stop d on n1 after monitor c on n2
  * cancel=10000 b on n1
  * cancel=10000 d on n1
  * monitor a on n2
  * monitor c on n2
  * start a on n1
  * start b on n2
  * start c on n1
  * start d on n2
  * stop b on n1
  * stop d on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      <group id="c-group">
        <primitive id="c" class="ocf" provider="pacemaker" type="Dummy"/>
      </group>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_order id="order-a-b" first="a" then="b" kind="Mandatory"/>
      <rsc_order id="order-c-d" first="c-group" then="d" kind="Mandatory"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_monitor_10000" operation_key="b_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:1:x" transition-magic="0:1;1:1:1:x" call-id="1" rc-code="1" op-status="0" interval="10000" last-rc-change="1767224001" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_monitor_10000" operation_key="d_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:1:x" transition-magic="0:1;1:1:1:x" call-id="2" rc-code="1" op-status="0" interval="10000" last-rc-change="1767224002" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_monitor_0" operation_key="a_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" call-id="3" rc-code="7" op-status="0" interval="0" last-rc-change="1767224003" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_monitor_0" operation_key="c_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" call-id="4" rc-code="7" op-status="0" interval="0" last-rc-change="1767224004" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_monitor_0" operation_key="b_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" call-id="5" rc-code="7" op-status="0" interval="0" last-rc-change="1767224005" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="d" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="d_monitor_0" operation_key="d_monitor_0" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:7:x" transition-magic="0:7;1:1:7:x" call-id="6" rc-code="7" op-status="0" interval="0" last-rc-change="1767224006" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
