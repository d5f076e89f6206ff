#!/bin/sh
# crm_master and crm_attribute for an agent in a container. They support only the agent's own promotion score.
file=/dev/shm/score-$OCF_RESOURCE_INSTANCE
[ "${0##*/}" = crm_master ] && promotion=yes
while [ $# -gt 0 ]; do
    case $1 in
    -p | --promotion | --promotion=) promotion=yes ;;
    -v | --update) shift; score=$1 ;;
    -v?*) score=${1#-v} ;;
    --update=*) score=${1#--update=} ;;
    -D | --delete) score=none ;;
    -N* | --node*) other=yes ;;
    esac
    [ $# -gt 0 ] && shift
done
if [ -z "$promotion" ] || [ -n "$other" ]; then
    echo "ocf-exit-reason:${0##*/}: in a container, an agent can only set its own promotion score" >&2
    exit 1
fi
if [ -n "$score" ]; then
    echo "$score" > "$file"
else
    read -r score < "$file" && [ "$score" != none ] && echo "$score"
fi
