<!-- An instance moves to the node that a failed one leaves. It stops and starts, and does not migrate.
  * start a on n2
  * start a on n3
  * stop a on n1
  * stop a on n2
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
      <node id="n3" uname="n3"/>
    </nodes>
    <resources>
      <clone id="c">
        <meta_attributes id="m">
          <nvpair id="m1" name="allow-migrate" value="true"/>
          <nvpair id="m2" name="clone-max" value="2"/>
        </meta_attributes>
        <primitive id="a" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
      <rsc_location id="l1" rsc="c" node="n1" score="-INFINITY"/>
      <rsc_location id="l2" rsc="c" node="n3" score="300"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:0:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n2">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation="start" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:0:x"/>
            <lrm_rsc_op id="a_last_failure_0" operation="monitor" call-id="3" rc-code="7" op-status="0" interval="10000" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:0:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n3">
        <lrm_resources>
          <lrm_resource id="a" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="a_last_0" operation="stop" call-id="1" rc-code="0" op-status="0" interval="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8" transition-key="1:1:0:x"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
