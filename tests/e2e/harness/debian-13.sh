#!/bin/sh
# Builds the directory `root` with Debian 13 in the working directory, from the Debian mirror of this host.
set -eu
PACKAGES="systemd-sysv libpam-systemd dbus iproute2 nftables procps psmisc python3 busybox-static nginx
    resource-agents resource-agents-paf pacemaker pacemaker-cli-utils corosync podman runc
    haproxy redis-server mariadb-server postgresql
    libvirt-daemon-system libvirt-clients qemu-system-x86 qemu-utils openssh-server binutils libxml2-utils"

# The test of updates installs these packages on hosts without a mirror.
UPDATES='mkdir -p "$1/var/cache/updates/partial"
APT_CONFIG=$MMDEBSTRAP_APT_CONFIG apt-get --yes --download-only --reinstall install pacemaker needrestart \
    -o Dir::Cache::archives="$1/var/cache/updates"'

rm -rf --one-file-system root
# With its own mount namespace, an interrupted build leaves no mounts.
apt-get indextargets --format 'deb $(REPO_URI) trixie main' 'Label: Debian' | sort -u |
    unshare --mount mmdebstrap --variant=apt --include="$(echo $PACKAGES)" --dpkgopt=force-unsafe-io \
        --dpkgopt='path-exclude=/usr/share/locale/*' --customize-hook="$UPDATES" trixie root -
rm root/etc/hostname
