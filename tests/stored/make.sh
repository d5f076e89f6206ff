#!/bin/sh
# Runs the cluster of NAME.toml with the programs of a release, and packs what it has stored as NAME.tar.gz.
# tests/e2e/nodes/stored.rs starts the present programs from each of these archives. Usage: make.sh NAME DIRECTORY-OF-PROGRAMS
set -eu
here=$(cd "$(dirname "$0")" && pwd)
name=$1
PATH=$(cd "$2" && pwd):$PATH
work=/tmp/paceline-stored
nodes="alpha beta witness far"
mkdir "$work"
daemons=
trap 'kill -KILL $daemons 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"

paceline cluster init "$here/$name.toml" --out hosts
cd hosts
rm -r ca
for node in $nodes; do
    mkdir -p "$node/run" "$node/agents" "$node/ocf/resource.d/test"
    install "$here/agent.sh" "$node/agents/fence_scsi"
    install "$here/agent.sh" "$node/ocf/resource.d/test/service"
    sed -i 's|"/var/lib/paceline"|"state"|; s|"/run/paceline/|"run/|' "$node/local.toml"
    printf 'fence-agent-directories = ["agents"]\nocf-root = "ocf"\nrealtime = false\n' >>"$node/local.toml"
    pacelined --config "$PWD/$node/local.toml" 2>"../$node.log" &
    daemons="$daemons $!"
done

export PACELINE_SOCKET="$PWD/alpha/run/control.sock"
# Waits for files, for at most a minute.
await() {
    for file; do timeout 60 sh -c 'until [ -e "$0" ]; do sleep 0.2; done' "$file"; done
}
await alpha/run/service-cache beta/run/service-cache beta/run/service-mail
printf hidden | paceline secret set password
paceline resource update web 'password=${secret:password}' --force --yes
paceline resource move web alpha --keep --yes
paceline resource disable old --yes
paceline node maintenance far --yes
paceline property set batch-limit=7 --force --yes
paceline cluster backup backup.tar.gz --ca alpha/ca --key backup.key
paceline config log --json >revisions.json
date +%s >created
await alpha/run/service-web
sleep 3

# A power cut.
kill -KILL $daemons
wait
# A boot empties `run`, and each start writes the links to programs again.
rm -rf ./*/run/* ./*/state/agent-*
tar --sort=name --owner=0 --group=0 -czf "$here/$name.tar.gz" .
