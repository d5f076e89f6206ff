#!/usr/bin/env bash
# The exit code of `validate-all` does not show whether a parameter is wrong or a shared disk is not mounted yet.
#
# exportfs and Dummy of resource-agents 4.12.0 (Debian 12). OCF 1.1 reserves checks of the host for OCF_CHECK_LEVEL=10,
# and the code 6 for parameters that are invalid on every node. At level 0, exportfs returns 6 for a directory that this
# host does not have yet, and Dummy returns 2. Both accept the same parameters once the directory exists.
set -euo pipefail
place=$(mktemp -d)
trap 'cd / && rm -rf "$place"' EXIT
cd "$place"
apt-get download -qq resource-agents=1:4.12.0-2 nfs-kernel-server
for package in *.deb; do dpkg-deb -x "$package" tree; done

validate() { # AGENT VARIABLE...
    local root="$place/tree/usr/lib/ocf"
    env OCF_ROOT="$root" OCF_FUNCTIONS_DIR="$root/lib/heartbeat" HA_RSCTMP="$place" OCF_RA_VERSION_MAJOR=1 \
        OCF_RA_VERSION_MINOR=1 OCF_RESOURCE_INSTANCE=it OCF_CHECK_LEVEL=0 PATH="$place/tree/usr/sbin:$PATH" "${@:2}" \
        "$root/resource.d/heartbeat/$1" validate-all >/dev/null 2>&1 && echo 0 || echo $?
}
expect() { # WHAT WANTED
    local found
    found="$(validate exportfs OCF_RESKEY_directory="$place/disk" OCF_RESKEY_clientspec=10.0.0.0/24 OCF_RESKEY_fsid=1)"
    found+=" $(validate Dummy OCF_RESKEY_state="$place/disk/state")"
    echo "exportfs and Dummy $1: $found"
    [ "$found" = "$2" ] || { echo "this has changed: it was $2"; exit 1; }
}
expect "without the directory" "6 2"
mkdir disk
expect "with the directory" "0 0"
