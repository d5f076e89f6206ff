<!-- With clone-min, a dependent waits for the instance of a cloned group whose start is in progress.
  < start web on n2 after start db on n1
  * start db on n1
  * start web on n2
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
    </nodes>
    <resources>
      <clone id="dbs">
        <meta_attributes id="dbs-meta">
          <nvpair id="dbs-clone-max" name="clone-max" value="1"/>
          <nvpair id="dbs-clone-min" name="clone-min" value="1"/>
        </meta_attributes>
        <group id="stack">
          <primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>
        </group>
      </clone>
      <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
    </resources>
    <constraints>
      <rsc_order id="after" first="dbs" then="web"/>
      <rsc_location id="no-probes" rsc-pattern="." resource-discovery="never">
        <rule id="everywhere" score="0"><expression id="named" attribute="#uname" operation="defined"/></rule>
      </rsc_location>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="n1">
        <lrm_resources>
          <lrm_resource id="db" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="db_last_0" operation="start" call-id="-1" rc-code="193" op-status="-1" interval="0" transition-key="1:1:0:x" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
