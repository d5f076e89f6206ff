<!-- Expired failures of a removed resource are cleared without waiting for its stop, even if its history has no times.
  ! clear_failcount gone on n1 after stop gone on n1
  * delete gone on n1
  * stop gone on n1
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
    </resources>
    <constraints>
    </constraints>
    <rsc_defaults>
      <meta_attributes id="d">
        <nvpair id="d1" name="failure-timeout" value="1h"/>
      </meta_attributes>
    </rsc_defaults>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <transient_attributes id="1">
        <instance_attributes id="st">
          <nvpair id="s1" name="fail-count-gone#monitor_10000" value="1"/>
          <nvpair id="s2" name="last-failure-gone#monitor_10000" value="1600000000"/>
        </instance_attributes>
      </transient_attributes>
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="gone" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="gone_last_0" operation_key="gone_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="0" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
