#!/usr/bin/env bash
# `maintenance=true` on a virtual machine protects its guest node less than the weaker `is-managed=false`.
#
# Pacemaker 2.1.5 (Debian 12). `vm` runs the guest node `g`, on which `db` runs. `db` prefers the host. If `vm` is
# unmanaged, `g` is in maintenance mode and `db` stays. If `vm` is in maintenance mode, `g` is not, and `db` moves.
set -euo pipefail
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"
version=2.1.5-1+deb12u1
packages=(pacemaker-cli-utils pacemaker-common libcib27 libcrmcommon34 libcrmservice28 liblrmd28 libpacemaker1 libpe-rules26 libpe-status28 libstonithd26)
apt-get download -qq "${packages[@]/%/=$version}" libqb100=2.0.6-2
for package in *.deb; do dpkg-deb -x "$package" tree; done
export LD_LIBRARY_PATH="$(dirname "$(find tree -name 'libpacemaker.so.1')")" PCMK_schema_directory="$place/tree/usr/share/pacemaker"
started() { # RESOURCE PROVIDER AGENT
    echo "<lrm_resource id='$1' class='ocf' provider='$2' type='$3'><lrm_rsc_op id='$1-last' operation='start'
        operation_key='$1_start_0' interval='0' call-id='5' rc-code='0' op-status='0' transition-key='1:1:0:x'
        transition-magic='0:0;1:1:0:x'/></lrm_resource>"
}
plan() { # OPTION VALUE
    cat >cluster.xml <<XML
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/></nodes>
<resources><primitive id="vm" class="ocf" provider="heartbeat" type="Dummy"><meta_attributes id="m">
<nvpair id="m-g" name="remote-node" value="g"/><nvpair id="m-o" name="$1" value="$2"/></meta_attributes></primitive>
<primitive id="db" class="ocf" provider="heartbeat" type="Dummy"/></resources>
<constraints><rsc_location id="l" rsc="db" node="n1" score="100"/></constraints>
</configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources>
$(started vm heartbeat Dummy)$(started g pacemaker remote)</lrm_resources></lrm></node_state>
<node_state id="g" uname="g" remote_node="true"><lrm id="g"><lrm_resources>$(started db heartbeat Dummy)</lrm_resources></lrm></node_state></status></cib>
XML
    tree/usr/sbin/crm_verify --xml-file cluster.xml >/dev/null 2>&1 || { echo "the configuration is not valid"; exit 1; }
    tree/usr/sbin/crm_simulate --xml-file cluster.xml --simulate 2>&1 | grep -oE 'db +stop on g' | tr -s ' ' || echo "db stays"
}
found="is-managed=false: $(plan is-managed false); maintenance=true: $(plan maintenance true)"
echo "$found"
expected="is-managed=false: db stays; maintenance=true: db stop on g"
[ "$found" = "$expected" ] || { echo "this has changed: it was $expected"; exit 1; }
