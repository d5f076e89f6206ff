#!/usr/bin/env bash
# `failure-timeout` also expires a start that is still running: Pacemaker then takes the resource for stopped.
#
# Pacemaker 2.1.5 (Debian 12). The start of `db` on n2 began a minute ago and has no result yet; its timeout is ten
# minutes. `db` prefers n1. Without `failure-timeout`, the plan stops it on n2 before it starts on n1. With
# `failure-timeout=30s`, the plan has no stop: it probes n2, and starts `db` on n1.
set -euo pipefail
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"
version=2.1.5-1+deb12u1
packages=(pacemaker-cli-utils pacemaker-common libcib27 libcrmcommon34 libcrmservice28 liblrmd28 libpacemaker1 libpe-rules26 libpe-status28 libstonithd26)
apt-get download -qq "${packages[@]/%/=$version}" libqb100=2.0.6-2
for package in *.deb; do dpkg-deb -x "$package" tree; done
export LD_LIBRARY_PATH="$(dirname "$(find tree -name 'libpacemaker.so.1')")" PCMK_schema_directory="$place/tree/usr/share/pacemaker"
calls() { # FAILURE-TIMEOUT
    cat >cluster.xml <<XML
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
<resources><primitive id="db" class="ocf" provider="heartbeat" type="Dummy">
<meta_attributes id="m"><nvpair id="m-t" name="failure-timeout" value="$1"/></meta_attributes>
<operations><op id="db-start" name="start" interval="0" timeout="10min"/></operations></primitive></resources>
<constraints><rsc_location id="home" rsc="db" node="n1" score="100"/></constraints>
</configuration>
<status><node_state id="1" uname="n1" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="1"><lrm_resources/></lrm></node_state>
<node_state id="2" uname="n2" in_ccm="true" crmd="online" join="member" expected="member"><lrm id="2"><lrm_resources>
<lrm_resource id="db" class="ocf" provider="heartbeat" type="Dummy"><lrm_rsc_op id="db_last_0" operation="start" operation_key="db_start_0"
interval="0" call-id="-1" rc-code="193" op-status="-1" last-rc-change="1767225540" transition-key="1:1:0:x" transition-magic="-1:193;1:1:0:x"/>
</lrm_resource></lrm_resources></lrm></node_state></status></cib>
XML
    tree/usr/sbin/crm_verify --xml-file cluster.xml >/dev/null 2>&1 || { echo "the configuration is not valid"; exit 1; }
    tree/usr/sbin/crm_simulate --xml-file cluster.xml --set-datetime 2026-01-01T00:00:00Z --simulate 2>&1 |
        grep -oE '(monitor|start|stop) on n[12]' | sort | paste -sd,
}
found="without: $(calls 0); with it: $(calls 30s)"
echo "$found"
expected="without: monitor on n1,start on n1,stop on n2; with it: monitor on n1,monitor on n2,start on n1"
[ "$found" = "$expected" ] || { echo "this has changed: it was $expected"; exit 1; }
