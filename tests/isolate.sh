#!/bin/sh
# Cargo starts each program through this script (.cargo/config.toml), so that Ctrl-C leaves no process and no file of
# `cargo test` or of the demo behind. Their services detach from the terminal, as real ones do.
case "$*" in
    # As root, ignored tests create namespaces and mounts, which only they can remove.
    *" --ignored"* | *" --include-ignored"*) [ "$(id -u)" != 0 ] || exec "$@" ;;
    */debug/deps/* | */debug/xtask\ demo*) ;;
    *) exec "$@" ;;
esac

# The mark of our processes is their limit of resident memory, in KiB. Linux ignores this limit, and all descendants
# inherit it, even with a new session and an empty environment.
mark=$((1000000000 + $$))
directory=

interrupt() {
    trap '' HUP INT TERM
    while limits=$(grep -ls "^Max resident set  *$((mark * 1024)) " /proc/[0-9]*/limits); [ -n "$limits" ]; do
        # Zombies keep their mark, but have no program.
        alive=$(for file in $limits; do [ -e "${file%limits}exe" ] && echo "$file"; done | tr -dc '0-9\n')
        [ -n "$alive" ] || break
        kill -KILL $alive 2>/dev/null
    done
    rm -rf "$directory"
    exit 130
}
trap interrupt HUP INT TERM

directory=$(mktemp -d "${TMPDIR:-/tmp}/paceline-XXXX") || exit
(ulimit -S -m "$mark" && TMPDIR=$directory exec "$@")
status=$?
# A failed test may have left files to look at.
if [ "$status" = 0 ]; then rm -rf "$directory"; else rmdir "$directory" 2>/dev/null; fi
exit "$status"
