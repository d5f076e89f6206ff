<cib validate-with="pacemaker-3.10" epoch="4" num_updates="1" admin_epoch="0" execution-date="1700000000">
 <configuration>
  <crm_config><cluster_property_set id="o"><nvpair id="o1" name="stonith-enabled" value="false"/><rule id="or" score="5"><date_expression id="od" operation="date_spec"><date_spec id="ods" hours="9-17" weekdays="1-5"/></date_expression></rule></cluster_property_set></crm_config>
  <nodes><node id="1" uname="a"><instance_attributes id="na"><nvpair id="na1" name="standby" value="on"/></instance_attributes><utilization id="nu"><nvpair id="nu1" name="cpu" value="4"/></utilization></node><node id="2" uname="b" type="member"/></nodes>
  <resources>
   <template id="t" class="ocf" provider="heartbeat" type="Dummy"><operations><op id="t-m" name="monitor" interval="10s" timeout="20s"/></operations></template>
   <primitive id="r" template="t"><meta_attributes id="rm"><nvpair id="rm1" name="target-role" value="Started"/></meta_attributes></primitive>
   <group id="g"><primitive id="g1" class="systemd" type="x"/><primitive id="g2" class="stonith" type="fence_x"><instance_attributes id="g2i"><nvpair id="g2i1" name="pcmk_host_list" value="a b"/></instance_attributes></primitive></group>
   <clone id="c"><meta_attributes id="cm"><nvpair id="cm1" name="promotable" value="true"/><nvpair id="cm2" name="clone-max" value="2"/></meta_attributes><primitive id="p" class="ocf" provider="pacemaker" type="Stateful"/></clone>
   <bundle id="bu"><podman image="i" replicas="4294967295"/><network ip-range-start="10.0.0.1"><port-mapping id="pm" port="80"/></network><storage><storage-mapping id="sm" source-dir="/a" target-dir="/b"/></storage><primitive id="bp" class="ocf" provider="heartbeat" type="apache"/></bundle>
  </resources>
  <constraints>
   <rsc_location id="l1" rsc="r" node="a" score="INFINITY"/><rsc_location id="l2" rsc-pattern="g.*"><rule id="lr" score-attribute="pingd" boolean-op="or"><expression id="le" attribute="pingd" operation="defined"/><rsc_expression id="lre" class="ocf"/></rule></rsc_location>
   <rsc_colocation id="co" rsc="r" with-rsc="g" score="100"/><rsc_order id="or1" first="g" then="c" then-action="promote" kind="Serialize"/>
   <rsc_order id="os"><resource_set id="s1" sequential="false"><resource_ref id="r"/><resource_ref id="g"/></resource_set></rsc_order><rsc_ticket id="ti" rsc="r" ticket="T" loss-policy="fence"/>
  </constraints>
  <tags><tag id="tag"><obj_ref id="r"/></tag></tags><fencing-topology><fencing-level id="fl" target="a" index="1" devices="g2"/></fencing-topology>
 </configuration>
 <status>
  <node_state id="1" uname="a" in_ccm="true" crmd="online" join="member" expected="member"><transient_attributes id="1"><instance_attributes id="s"><nvpair id="s1" name="fail-count-r#monitor_10000" value="2"/></instance_attributes></transient_attributes>
   <lrm id="1"><lrm_resources><lrm_resource id="r" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="r_last_0" operation="start" call-id="3" rc-code="0" op-status="0" interval="0" transition-key="1:2:0:x" transition-magic="0:0;1:2:0:x" last-rc-change="1699999000" exec-time="5"/></lrm_resource></lrm_resources></lrm></node_state>
  <tickets><ticket_state id="T" granted="true" last-granted="1"/></tickets>
 </status>
</cib>
