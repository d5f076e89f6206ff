<!-- If a clone is unmanaged, so are instances whose number is no longer below `clone-max`.
  * monitor e on node4
  * monitor shooter on node4
-->
<cib crm_feature_set="3.17.0" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="0" dc-uuid="1">
  <configuration>
    <nodes>
      <node id="4" uname="node4"/>
    </nodes>
    <resources>
      <primitive id="shooter" class="stonith" type="fence_xvm"/>
      <clone id="e-clone">
        <meta_attributes id="e-clone-meta">
          <nvpair id="e-clone-meta-is-managed" name="is-managed" value="false"/>
          <nvpair id="e-clone-meta-globally-unique" name="globally-unique" value="true"/>
        </meta_attributes>
        <primitive id="e" class="ocf" provider="pacemaker" type="Dummy"/>
      </clone>
    </resources>
  </configuration>
  <status>
    <node_state id="4" uname="node4" in_ccm="true" crmd="online" join="member" expected="member">
      <lrm id="4">
        <lrm_resources>
          <lrm_resource id="e:1" class="ocf" provider="pacemaker" type="Dummy">
            <lrm_rsc_op id="e:1_last_failure_0" operation_key="e:1_start_0" operation="start" crm_feature_set="3.17.0" transition-key="1:1:0:00000000-0000-4000-8000-000000000000" transition-magic="0:1;1:1:0:00000000-0000-4000-8000-000000000000" call-id="8" rc-code="1" op-status="0" interval="0" last-rc-change="1767225590" exec-time="20" queue-time="0" op-digest="f2317cad3d54cec5d7d7aa7d0bf35cf8"/>
          </lrm_resource>
        </lrm_resources>
      </lrm>
    </node_state>
  </status>
</cib>
