<!-- With `symmetrical=false`, a pending start is repeated even if the resource that comes first is stopped.
  * monitor a on node1
  * start b on node1
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="f" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="node1"/>
    </nodes>
    <resources>
      <primitive id="a" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="a-meta">
          <nvpair id="a-role" name="target-role" value="Stopped"/>
        </meta_attributes>
      </primitive>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_order id="a-b" first="a" then="b" kind="Mandatory" symmetrical="false"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="node1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
          <lrm_resource id="b" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="b_last_0" operation_key="b_start_0" operation="start" interval="0" call-id="-1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="-1:193;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="193" op-status="-1" last-rc-change="1767225500"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
