#!/usr/bin/env bash
# After a parameter of a promotable clone has changed, all instances restart except one that was demoted earlier.
#
# Pacemaker 2.1.5 (Debian 12). Three instances start, and the promoted role moves from n1 to n2. Then the parameter
# `port` changes. n2 and n3 restart. n1 only gets a new monitor, and keeps running with the old port. The histories are
# those that crm_simulate writes itself.
set -euo pipefail
place=$(mktemp -d)
trap 'rm -rf "$place"' EXIT
cd "$place"
version=2.1.5-1+deb12u1
packages=(pacemaker-cli-utils pacemaker-common libcib27 libcrmcommon34 libcrmservice28 liblrmd28 libpacemaker1 libpe-rules26 libpe-status28 libstonithd26)
apt-get download -qq "${packages[@]/%/=$version}" libqb100=2.0.6-2
for package in *.deb; do dpkg-deb -x "$package" tree; done
export LD_LIBRARY_PATH="$(dirname "$(find tree -name 'libpacemaker.so.1')")" PCMK_schema_directory="$place/tree/usr/share/pacemaker"
cat >cluster.xml <<'XML'
<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.8" epoch="1" num_updates="0" admin_epoch="0" have-quorum="1" dc-uuid="1">
<configuration>
<crm_config><cluster_property_set id="o"><nvpair id="o-f" name="stonith-enabled" value="false"/></cluster_property_set></crm_config>
<nodes><node id="1" uname="n1"/><node id="2" uname="n2"/><node id="3" uname="n3"/></nodes>
<resources><clone id="dbs"><meta_attributes id="m"><nvpair id="m-p" name="promotable" value="true"/></meta_attributes>
<primitive id="db" class="ocf" provider="pacemaker" type="Stateful">
<instance_attributes id="p"><nvpair id="p-port" name="port" value="5432"/></instance_attributes>
<operations><op id="a" name="monitor" interval="10s" role="Promoted"/><op id="b" name="monitor" interval="11s" role="Unpromoted"/></operations>
</primitive></clone></resources>
<constraints><rsc_location id="primary" rsc="dbs" role="Promoted" node="n1" score="100"/></constraints>
</configuration><status/></cib>
XML
run() { # Runs one transition, and prints its starts, promotions and demotions.
    tree/usr/sbin/crm_simulate --xml-file cluster.xml --simulate --save-output next.xml "$@" 2>&1 |
        { grep -oE 'action: db +(start|promote|demote) on n.' || true; } | awk '{ print $3, $5 }' | sort | paste -sd,
    mv next.xml cluster.xml
}
run --node-up n1 --node-up n2 --node-up n3 >/dev/null
sed -i 's/role="Promoted" node="n1"/role="Promoted" node="n2"/' cluster.xml
moved=$(run)
sed -i 's/value="5432"/value="5433"/' cluster.xml
found="move: $moved; new port: $(run); afterwards: $(run)"
echo "$found"
expected="move: demote n1,promote n2; new port: demote n2,promote n2,start n2,start n3; afterwards: "
[ "$found" = "$expected" ] || { echo "this has changed: it was $expected"; exit 1; }
