<!-- An unmanaged instance that is active on two nodes counts as two, for `clone-max` and on each of these nodes.
  * monitor a on n1
  * monitor a on n1
  * monitor a on n2
  * monitor a on n3
  * monitor b on n1
  * monitor b on n1
  * monitor b on n1
  * monitor b on n2
  * monitor b on n2
  * monitor b on n3
  * monitor b on n3
  * start b on n1
-->
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.7" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="f" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="1" uname="n1"/>
      <node id="2" uname="n2"/>
      <node id="3" uname="n3">
        <instance_attributes id="n3-a">
          <nvpair id="n3-m" name="maintenance" value="true"/>
        </instance_attributes>
      </node>
    </nodes>
    <resources>
      <clone id="a-clone">
        <meta_attributes id="a-clone-m">
          <nvpair id="a-clone-u" name="globally-unique" value="true"/>
          <nvpair id="a-clone-x" name="clone-max" value="2"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="b-clone">
        <meta_attributes id="b-clone-m">
          <nvpair id="b-clone-u" name="globally-unique" value="true"/>
        </meta_attributes>
        <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
    </constraints>
  </configuration>
  <status>
    <node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="1">
        <lrm_resources>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="2">
        <lrm_resources>
          <lrm_resource id="a:0" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a:0_last_0" operation_key="a:0_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b:0" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b:0_last_0" operation_key="b:0_start_0" operation="start" interval="0" call-id="2" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="3">
        <lrm_resources>
          <lrm_resource id="a:0" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="a:0_last_0" operation_key="a:0_start_0" operation="start" interval="0" call-id="1" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
          <lrm_resource id="b:0" type="Dummy" class="ocf" provider="pacemaker">
            <lrm_rsc_op id="b:0_last_0" operation_key="b:0_start_0" operation="start" interval="0" call-id="2" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:0;1:1:0:00000000-0000-4000-8000-000000000000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" rc-code="0" op-status="0" last-rc-change="1700000000" crm_feature_set="3.16.1"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
