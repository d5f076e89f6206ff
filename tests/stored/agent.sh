#!/bin/sh
# Resource agent and fence agent of the stored clusters. A running service is a file with its password.
file="$OCF_ROOT/../run/service-${OCF_RESOURCE_INSTANCE%%:*}"
[ $# = 0 ] && set -- "fence-$(sed -n 's/^action=//p')"
case "$1" in
start) echo "$OCF_RESKEY_password" >"$file" ;;
stop) rm -f "$file" ;;
monitor) [ -e "$file" ] || exit 7 ;;
meta-data | fence-metadata | -o)
    echo '<resource-agent name="test"><parameters><parameter name="password"/><parameter name="plug"/>
<parameter name="key"/></parameters><actions><action name="start"/><action name="stop"/><action name="monitor"/>
<action name="on"/><action name="off"/><action name="status"/></actions></resource-agent>' ;;
fence-off | fence-reboot) exit 1 ;;
esac
