#!/usr/bin/env bash
# A probe of the agent pgsql can fail on a host that runs no PostgreSQL, if it sees the PID file of another host.
#
# pgsql of resource-agents 4.12.0 (Debian 12). The agent asks only whether the database user has a process with that
# PID. If the agent's own shell happens to get it, the probe returns 1 (error) instead of 7 (not running). Hosts that
# have booted together use similar PIDs. Needs root, for PID namespaces.
set -euo pipefail
place=$(mktemp -d)
trap 'cd / && rm -rf "$place"' EXIT
cd "$place"
apt-get download -qq resource-agents=1:4.12.0-2
dpkg-deb -x ./*.deb tree
mkdir data
echo 15 >data/PG_VERSION
touch data/postgresql.conf

# Prints the exit code, and the last PID that the agent has used. `false` stands for a psql that finds no server.
probe() { # PID
    local root="$place/tree/usr/lib/ocf"
    echo "$1" >data/postmaster.pid
    env OCF_ROOT="$root" OCF_FUNCTIONS_DIR="$root/lib/heartbeat" HA_RSCTMP="$place" OCF_RESOURCE_INSTANCE=db \
        OCF_RESKEY_CRM_meta_interval=0 OCF_RESKEY_pgdata="$place/data" OCF_RESKEY_pgdba=root \
        OCF_RESKEY_pgctl=/bin/false OCF_RESKEY_psql=/bin/false unshare --pid --fork --mount-proc \
        sh -c '"$0" monitor >/dev/null 2>&1; echo $? $(cat /proc/sys/kernel/ns_last_pid)' "$root/resource.d/heartbeat/pgsql"
}
read -r code last < <(probe 20000)
echo "with PID 20000 in the file: $code"
[ "$code" = 7 ] || { echo "this has changed: it was 7"; exit 1; }
for pid in $(seq "$last" -1 $((last - 25))); do
    read -r code _ < <(probe "$pid")
    [ "$code" != 1 ] || { echo "with PID $pid in the file: $code"; exit 0; }
done
echo "this has changed: one of these PIDs made the probe return 1"
exit 1
