#!/bin/sh
# OCF agent for `e2e chaos`, whose services are processes. In the file `broken`, it reports starts that violate an order
# constraint or create a second instance.
#
# A service that may run only once holds a lock on shared storage. Actions take up to three seconds, so that the
# cluster's plan changes while they run.
name=$OCF_RESOURCE_INSTANCE
name=${name%%:*}
node=$OCF_RESKEY_CRM_meta_on_node
here=$OCF_RESKEY_run/$node/run
alive() { [ -e "$1" ] && kill -0 "$(cat "$1")" 2>/dev/null; }
take_time() { sleep "$(shuf -n 1 -e 0 0 0.1 0.3 1 3)"; }
broken() { echo "$(date +%T.%N) $*" >>"$OCF_RESKEY_run/broken"; }

# Starts the process of service $1. If $2 is "once", the process holds the lock $1.lock.
run() {
    (
        if [ "$2" = once ]; then
            exec 9>>"$OCF_RESKEY_run/$1.lock"
            flock -n 9 || { broken "$1 is started on $node while it runs on another node"; exit 1; }
        fi
        setsid sleep infinity </dev/null >/dev/null 2>&1 &
        echo $! >"$here/$1.pid"
    )
}
end() {
    [ ! -e "$here/$1.pid" ] || kill "$(cat "$here/$1.pid")" 2>/dev/null
    rm -f "$here/$1.pid"
    [ "$2" != once ] || flock -w 5 "$OCF_RESKEY_run/$1.lock" true
}
# Succeeds if the virtual machine is migrating to the node with directory $1, and the service `host` runs there.
arriving() { [ -e "$1/vm.arrives" ] && kill -0 "$(cat "$1/vm.arrives")" 2>/dev/null; }

kind=once
case $name in host | device) kind=everywhere ;; esac

echo "$1 $name $node" >>"$OCF_RESKEY_run/calls"
[ "$1" != stop ] || echo $$ >"$here/$name.ends"
[ "$1" != demote ] || echo $$ >"$here/$name-promoted.ends"

case $1 in
start)
    case $name in
    db) alive "$here/disk.pid" || broken "db is started on $node without its disk" ;;
    files) alive "$here/device-promoted.pid" || broken "files is started on $node before its device is promoted" ;;
    vm)
        for other in "$OCF_RESKEY_run"/*/run; do
            [ "$other" = "$here" ] || ! arriving "$other" || broken "vm is started on $node while it migrates to $other"
        done ;;
    esac
    alive "$here/$name.pid" || { take_time; run "$name" $kind; } || exit 1
    [ "$name" != device ] || crm_master -l reboot -v "$(shuf -n 1 -e 5 10)" ;;
stop)
    take_time
    [ "$name" != device ] || end device-promoted once
    rm -f "$here/$name.arrives"
    end "$name" $kind ;;
monitor)
    [ "$name" != vm ] || ! arriving "$here" || exit 0
    if ! alive "$here/$name.pid"; then
        # The promoted process may outlive the device's main process.
        [ "$name" != device ] || ! alive "$here/device-promoted.pid" || exit 9
        exit 7
    fi
    [ "$name" != device ] || ! alive "$here/device-promoted.pid" || exit 8 ;;
promote) take_time; alive "$here/device-promoted.pid" || run device-promoted once ;;
demote) take_time; end device-promoted once ;;
notify) ;;
migrate_to)
    target=$OCF_RESKEY_run/$OCF_RESKEY_CRM_meta_migrate_target/run
    take_time
    alive "$target/host.pid" || exit 1
    echo $$ >"$here/vm.leaves"
    end vm once
    rm -f "$here/vm.arrives"
    cp "$target/host.pid" "$target/vm.arrives"
    take_time ;;
migrate_from)
    arriving "$here" || exit 1
    take_time
    run vm once || exit 1
    rm -f "$here/vm.arrives" ;;
*) exit 3 ;;
esac
