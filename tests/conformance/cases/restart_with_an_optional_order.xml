<!-- With `restart-type=restart`, a resource restarts when the first resource of an optional order starts. Others do not.
  < start b on n1 after start a on n1
  * monitor a on n1
  * start a on n1
  * start b on n1
  * stop b on n1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="b-meta">
          <nvpair id="b-restart" name="restart-type" value="restart"/>
        </meta_attributes>
      </primitive>
      <primitive id="c" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_order id="a-b" first="a" then="b" kind="Optional"/>
      <rsc_order id="a-c" first="a" then="c" kind="Optional"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
          <lrm_resource id="c" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="c_last_0" operation_key="c_start_0" operation="start" call-id="2" rc-code="0" op-status="0" interval="0" transition-key="1:1:0:x" transition-magic="0:0;1:1:0:x" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
