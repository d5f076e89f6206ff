#!/usr/bin/env bash
# pgBackRest refuses the first backup after a promotion, when a backup is needed most. The same command then succeeds.
#
# pgBackRest 2.45 (Debian 12) with PostgreSQL 15.18 (conda-forge). A promoted server writes its new timeline to the
# control file only at the end of a spread checkpoint, which can take minutes. pgBackRest reads that file before it
# requests its own checkpoint, even with --start-fast, and ends with error 058. Run it as root.
set -euo pipefail
place=$(mktemp -d)
pg() { LC_ALL=C setpriv --reuid nobody env PATH="$place/env/bin:$PATH" "$@"; }
trap 'pg pg_ctl stop -s -m immediate -D "$place/standby"; cd / && rm -rf "$place"' EXIT
cd "$place"
micromamba create -qy -p "$place/env" -c conda-forge postgresql=15.18 >/dev/null
apt-get download -qq pgbackrest=2.45-1 libpq5
for package in ./*.deb; do dpkg-deb -x "$package" tree; done
chown nobody .
backrest="env LD_LIBRARY_PATH=$(echo "$place"/tree/usr/lib/*-linux-gnu) $place/tree/usr/bin/pgbackrest --config=$place/conf --stanza=s"
printf '%s\n' '[global]' "repo1-path=$place/repo" "lock-path=$place/lock" log-level-file=off log-level-console=error \
    start-fast=y '[s]' "pg1-path=$place/standby" "pg1-socket-path=$place" pg1-user=nobody >conf

pg initdb -A trust -D primary >/dev/null
printf '%s\n' "listen_addresses = ''" "unix_socket_directories = '$place'" >>primary/postgresql.conf
pg pg_ctl start -s -D primary -l log -o '-p 5433'
pg pg_basebackup -h "$place" -p 5433 -c fast -R -D standby
printf '%s\n' 'archive_mode = on' "archive_command = '$backrest archive-push %p'" >>standby/postgresql.conf
pg pg_ctl start -s -D standby -l log
# Changed pages make the checkpoint slow.
pg psql -h "$place" -p 5433 -q postgres -c 'CREATE TABLE t AS SELECT generate_series(1, 1000000)'
pg pg_ctl stop -s -D primary
pg pg_ctl promote -s -D standby
pg $backrest stanza-create

found=$(pg $backrest backup 2>&1 | grep -m 1 -o 'ERROR.*') || true
echo "first backup: $found"
expected='ERROR: [058]: WAL timeline 2 does not match pg_control timeline 1'
[ "$found" = "$expected" ] || { echo "this has changed: it was $expected"; exit 1; }
pg $backrest backup
echo "second backup: succeeds"
