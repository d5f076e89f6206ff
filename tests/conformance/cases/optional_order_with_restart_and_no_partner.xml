<!-- An optional order does not keep an interleaved instance from starting, also with restart-type=restart.
  * start web on n1
  * start web on n2
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="options">
        <nvpair id="fencing" name="stonith-enabled" value="false"/>
        <nvpair id="probes" name="enable-startup-probes" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="n1" uname="n1"/>
      <node id="n2" uname="n2"/>
    </nodes>
    <resources>
      <clone id="dbs">
        <meta_attributes id="dbs-meta">
          <nvpair id="dbs-target-role" name="target-role" value="Stopped"/>
        </meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
      <clone id="webs">
        <meta_attributes id="webs-meta">
          <nvpair id="webs-interleave" name="interleave" value="true"/>
          <nvpair id="webs-restart-type" name="restart-type" value="restart"/>
        </meta_attributes>
        <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
    </resources>
    <constraints>
      <rsc_order id="after" first="dbs" then="webs" kind="Optional"/>
    </constraints>
  </configuration>
  <status>
    <node_state id="n1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"/>
    <node_state id="n2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
