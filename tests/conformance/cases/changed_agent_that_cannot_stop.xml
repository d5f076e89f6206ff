<!-- Without a fence device nothing is managed. The history of a running resource stays, although its agent changed.
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config/>
    <nodes>
      <node id="4" uname="node4"/>
    </nodes>
    <resources>
      <clone id="a-clone">
        <primitive id="a" class="ocf" provider="pacemaker" type="Stateful"/>
      </clone>
    </resources>
    <constraints/>
  </configuration>
  <status>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Earlier">
            <lrm_rsc_op id="a_monitor_10000" operation_key="a_monitor_10000" operation="monitor" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" call-id="2" rc-code="0" op-status="0" interval="10000" last-rc-change="1767224600" exec-time="20" queue-time="0" op-digest="4811cef7f7f94e3a35a70be7916cb2fd"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
