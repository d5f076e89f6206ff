#!/usr/bin/env bash
# pg_rewind reports success and changes nothing if two standbys were promoted without knowing of each other.
#
# PostgreSQL 18.6 (conda-forge). Each standby takes the first timeline for which it has no history file, so both take 2.
# pg_rewind compares only that number and prints "no rewind required", although the two have different tables. An empty
# file 00000002.history makes the second standby take timeline 3, and then the rewind works. Run it as root.
set -euo pipefail
place=$(mktemp -d)
trap 'cd / && rm -rf "$place"' EXIT
cd "$place"
micromamba create -qy -p "$place/env" -c conda-forge postgresql=18.6 >/dev/null
chown nobody .
pg() { LC_ALL=C setpriv --reuid nobody "$place/env/bin/$1" "${@:2}"; }

promote() { # NAME [EMPTY_FILE]
    cp -a first "$1"
    touch "$1/standby.signal" ${2:+"$1/pg_wal/$2"}
    chown -R nobody "$1"
    pg pg_ctl start -s -D "$1" -l log -o "-h '' -k $place -c recovery_target_timeline=current -c wal_keep_size=1GB"
    pg psql -h "$place" -q postgres -c 'SELECT pg_promote()' -c "CREATE TABLE $1 ()" >/dev/null
    pg pg_ctl stop -s -D "$1"
}
expect() { # SOURCE LAST_LINE
    local found
    found=$(pg pg_rewind -D one --source-pgdata "$1" 2>&1 | tail -n 1)
    echo "from $1: $found"
    [ "$found" = "$2" ] || { echo "this has changed: it was $2"; exit 1; }
}
pg initdb -A trust -D first >/dev/null
promote one
promote other
promote skipping 00000002.history
expect other "pg_rewind: no rewind required"
expect skipping "pg_rewind: Done!"
