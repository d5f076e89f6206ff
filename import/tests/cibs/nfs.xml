<cib crm_feature_set="3.11.0" validate-with="pacemaker-3.7" epoch="61" num_updates="2" admin_epoch="0" have-quorum="1" dc-uuid="2">
  <configuration>
    <crm_config>
      <cluster_property_set id="cib-bootstrap-options">
        <nvpair id="p1" name="have-watchdog" value="false"/><nvpair id="p2" name="dc-version" value="2.1.2-4.el8-ada5c3b36e2"/>
        <nvpair id="p3" name="cluster-infrastructure" value="corosync"/><nvpair id="p4" name="cluster-name" value="nfs_cluster"/>
        <nvpair id="p5" name="stonith-enabled" value="true"/><nvpair id="p6" name="no-quorum-policy" value="freeze"/>
        <nvpair id="p7" name="cluster-recheck-interval" value="5min"/><nvpair id="p8" name="default-action-timeout" value="60s"/>
        <nvpair id="p9" name="start-failure-is-fatal" value="false"/><nvpair id="p10" name="pe-warn-series-max" value="1000"/><nvpair id="p11" name="enable-acl" value="true"/>
      </cluster_property_set>
    </crm_config>
    <nodes><node id="1" uname="nfs1.example.com"/><node id="2" uname="nfs2.example.com"/><node id="3" uname="nfs3.example.com"><instance_attributes id="nodes-3"><nvpair id="nodes-3-standby" name="standby" value="on"/></instance_attributes></node></nodes>
    <resources>
      <primitive class="stonith" id="myapc" type="fence_apc">
        <instance_attributes id="myapc-ia"><nvpair id="myapc1" name="ip" value="zapc.example.com"/><nvpair id="myapc2" name="username" value="apc"/><nvpair id="myapc3" name="password" value="apc"/><nvpair id="myapc4" name="pcmk_host_map" value="nfs1.example.com:1;nfs2.example.com:2;nfs3.example.com:3,4"/></instance_attributes>
        <operations><op id="myapc-m" interval="60s" name="monitor"/></operations>
      </primitive>
      <group id="nfsgroup">
        <meta_attributes id="nfsgroup-meta"><nvpair id="nfsgroup-tr" name="target-role" value="Started"/></meta_attributes>
        <primitive class="ocf" id="my_lvm" provider="heartbeat" type="LVM-activate"><instance_attributes id="lvm"><nvpair id="lvm1" name="vg_access_mode" value="system_id"/><nvpair id="lvm2" name="vgname" value="my_vg"/></instance_attributes><operations><op id="lvm-m" interval="30s" name="monitor" timeout="90s"/><op id="lvm-s" interval="0s" name="start" timeout="90s"/></operations></primitive>
        <primitive class="ocf" id="nfsshare" provider="heartbeat" type="Filesystem"><instance_attributes id="fs"><nvpair id="fs1" name="device" value="/dev/my_vg/my_lv"/><nvpair id="fs2" name="directory" value="/nfsshare"/><nvpair id="fs3" name="fstype" value="ext4"/></instance_attributes><operations><op id="fs-m" interval="20s" name="monitor" timeout="40s"/></operations></primitive>
        <primitive class="ocf" id="nfs-daemon" provider="heartbeat" type="nfsserver"><instance_attributes id="nd"><nvpair id="nd1" name="nfs_shared_infodir" value="/nfsshare/nfsinfo"/><nvpair id="nd2" name="nfs_no_notify" value="true"/></instance_attributes><operations><op id="nd-m" interval="10s" name="monitor" timeout="20s"/></operations></primitive>
        <primitive class="ocf" id="nfs-root" provider="heartbeat" type="exportfs"><instance_attributes id="ex"><nvpair id="ex1" name="clientspec" value="192.168.122.0/255.255.255.0"/><nvpair id="ex2" name="directory" value="/nfsshare/exports"/><nvpair id="ex3" name="fsid" value="0"/><nvpair id="ex4" name="options" value="rw,sync,no_root_squash"/></instance_attributes><operations><op id="ex-m" interval="10s" name="monitor" timeout="20s"/></operations></primitive>
        <primitive class="ocf" id="nfs_ip" provider="heartbeat" type="IPaddr2"><instance_attributes id="ip"><nvpair id="ip1" name="ip" value="192.168.122.200"/><nvpair id="ip2" name="cidr_netmask" value="24"/></instance_attributes><operations><op id="ip-m" interval="10s" name="monitor" timeout="20s"/></operations></primitive>
        <primitive class="ocf" id="nfs-notify" provider="heartbeat" type="nfsnotify"><instance_attributes id="nn"><nvpair id="nn1" name="source_host" value="192.168.122.200"/></instance_attributes><operations><op id="nn-m" interval="30s" name="monitor" timeout="90s"/></operations></primitive>
      </group>
      <clone id="dlm-clone"><meta_attributes id="dlm-clone-m"><nvpair id="dlm-i" name="interleave" value="true"/><nvpair id="dlm-o" name="ordered" value="true"/></meta_attributes>
        <primitive class="ocf" id="dlm" provider="pacemaker" type="controld"><operations><op id="dlm-m" interval="30s" name="monitor" on-fail="fence"/></operations></primitive></clone>
      <clone id="lvmlockd-clone"><meta_attributes id="ll-clone-m"><nvpair id="ll-i" name="interleave" value="true"/></meta_attributes>
        <primitive class="ocf" id="lvmlockd" provider="heartbeat" type="lvmlockd"><operations><op id="ll-m" interval="30s" name="monitor" on-fail="fence"/></operations></primitive></clone>
      <primitive class="systemd" id="rpcbind" type="rpcbind"><operations><op id="rb-m" interval="60" name="monitor" timeout="100"/><op id="rb-st" interval="0s" name="start" timeout="100" start-delay="0"/></operations><meta_attributes id="rb-meta"><nvpair id="rb-1" name="is-managed" value="true"/></meta_attributes></primitive>
    </resources>
    <constraints>
      <rsc_order id="order-dlm-lvmlockd" first="dlm-clone" first-action="start" then="lvmlockd-clone" then-action="start"/>
      <rsc_colocation id="colocation-lvmlockd-dlm" rsc="lvmlockd-clone" score="INFINITY" with-rsc="dlm-clone"/>
      <rsc_order id="o-set"><resource_set id="o-set-1" sequential="true"><resource_ref id="lvmlockd-clone"/><resource_ref id="nfsgroup"/></resource_set></rsc_order>
      <rsc_order id="o-mirror" first="nfsgroup" first-action="stop" then="lvmlockd-clone" then-action="stop"/>
      <rsc_location id="location-nfsgroup" rsc="nfsgroup" node="nfs1.example.com" score="100"/>
      <rsc_location id="cli-ban-nfsgroup-on-nfs3" rsc="nfsgroup" role="Started" node="nfs3.example.com" score="-INFINITY"><lifetime><rule id="cli-ban-r" score="INFINITY"><date_expression id="cli-ban-e" operation="lt" end="2022-05-05 12:00:00 +02:00"/></rule></lifetime></rsc_location>
    </constraints>
    <rsc_defaults><meta_attributes id="build-resource-defaults"><nvpair id="build-resource-stickiness" name="resource-stickiness" value="1"/></meta_attributes></rsc_defaults>
    <op_defaults/>
    <alerts><alert id="alert_snmp" path="/var/lib/pacemaker/alert_snmp.sh"><recipient id="alert_snmp-r" value="192.168.122.9"/></alert></alerts>
    <acls><acl_role id="monitor"><acl_permission id="mp" kind="read" xpath="/cib"/></acl_role><acl_target id="nagios"><role id="monitor"/></acl_target></acls>
  </configuration><status/>
</cib>
