<!-- A resource that stops after the host of a guest starts before it, so it does not run in that guest.
  < start f on n3 after start d on n3
  * monitor b on n3
  * monitor d on n3
  * monitor f on n3
  * monitor in-f on n3
  * monitor=30000 in-f on n3
  * start b on n3
  * start d on n3
  * start f on n3
  * start in-f on n3
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="cib-bootstrap-options-stonith-enabled" name="stonith-enabled" value="false"/>
      </cluster_property_set>
    </crm_config>
    <nodes>
      <node id="3" uname="n3"/>
    </nodes>
    <resources>
      <primitive id="b" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="d" class="ocf" provider="pacemaker" type="Dummy"/>
      <primitive id="f" class="ocf" provider="pacemaker" type="Dummy">
        <meta_attributes id="added-f-meta_attributes">
          <nvpair id="added-f-remote-node" name="remote-node" value="in-f"/>
        </meta_attributes>
      </primitive>
    </resources>
    <constraints>
      <rsc_colocation id="colocation-1" rsc="f" with-rsc="d" score="100"/>
      <rsc_order id="stops-1" kind="Mandatory">
        <resource_set id="stops-1-0" action="stop">
          <resource_ref id="f"/>
          <resource_ref id="d"/>
          <resource_ref id="b"/>
        </resource_set>
      </rsc_order>
    </constraints>
  </configuration>
  <status>
    <node_state id="3" uname="n3" in_ccm="true" crmd="online" join="member" expected="member"/>
  </status>
</cib>
