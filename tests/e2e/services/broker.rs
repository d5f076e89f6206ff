//! Debian's `rabbitmq-cluster` agent with a simulated broker. On each node the agent asks the cluster which nodes
//! already run a broker. Without a reply it treats its node as the first one, deletes the broker's data there, and
//! creates a new broker cluster.

use crate::harness::hosts::{Hosts, NODES};
use std::fs;

/// Files that the test requires.
pub const FILES: &[&str] = &["/usr/lib/ocf/resource.d/heartbeat/rabbitmq-cluster", "/usr/bin/xmllint", "/usr/sbin/nft"];

/// Data directory of the broker, below `/var/lib`.
const DISK: &str = "rabbitmq";

/// Simulated broker. It is running while `/run/broker` exists.
const SERVER: &str = "#!/bin/sh\nmkdir -p /var/lib/rabbitmq/mnesia\ntouch /var/lib/rabbitmq/mnesia/schema /run/broker\nexec sleep infinity\n";

/// Simulated `rabbitmqctl` with the subcommands that the agent uses. A node that joins copies the data.
const CONTROL: &str = r#"#!/bin/sh
node=$OCF_RESKEY_CRM_meta_on_node
disk=/var/lib/rabbitmq
while [ "${1#--}" != "$1" ]; do shift 2; done
case "$*" in
status) echo "Status of node rabbit@$node ..." ;;
wait*) until [ -e /run/broker ]; do sleep 0.05; done; echo "started" >>$disk/log ;;
stop) rm -f /run/broker; echo "stopped" >>$disk/log ;;
join_cluster*)
    cp @DIRECTORY@/furniture/${2#rabbit@}/lib/rabbitmq/mnesia/* $disk/mnesia/ || exit 1
    echo "joined ${2#rabbit@}" >>$disk/log ;;
eval*is_clustered*) echo false ;;
eval*running_db_nodes*) echo 3 ;;
eval*which_applications\(\).) [ ! -e /run/broker ] || echo "{rabbit,x}" ;;
eval*cluster_status*) [ -e /run/broker ] && echo "{ok,x}" || echo "unable to connect" ;;
eval*ok.) [ -e /run/broker ] ;;
esac
"#;

const SERVICES: &str = r#"[resources.mq]
agent = "ocf:heartbeat:rabbitmq-cluster"
monitor = "5s"

[clones.mqs]
resource = "mq"
ordered = true
interleave = true
notify = true
"#;

/// The second and third node join the first, and a restarted node gets the data back.
pub fn find_each_other() -> Result<(), String> {
    let programs = [("rabbitmq-server", SERVER), ("rabbitmqctl", CONTROL)];
    let hosts = Hosts::with_files("broker", SERVICES, &programs, &[DISK])?;
    let result = joined_and_kept(&hosts);
    result.map_err(|error| format!("{error}\n{}", hosts.logs()))
}

fn joined_and_kept(hosts: &Hosts) -> Result<(), String> {
    hosts.wait_until_idle("alpha", NODES.len())?;
    let log = |node: &str| fs::read_to_string(hosts.data_directory(node, DISK).join("log")).unwrap_or_default();
    let (first, rest): (Vec<&str>, Vec<&str>) = NODES.into_iter().partition(|node| !log(node).contains("joined"));
    let ([first], [_, last]) = (first.as_slice(), rest.as_slice()) else {
        let logs: String = NODES.iter().map(|node| format!("{node}: {:?}\n", log(node))).collect();
        return Err(format!("expected one first broker that the others join:\n{logs}"));
    };
    println!("{first} was the first broker; {} joined", rest.join(" and "));
    // Real brokers would replicate this message.
    let message = |node: &str| hosts.data_directory(node, DISK).join("mnesia/message");
    for node in NODES {
        fs::write(message(node), "42").map_err(|error| format!("the data of {node}: {error}"))?;
    }
    let before = log(last).lines().count();
    hosts.paceline(first, &["node", "standby", last, "--wait"])?;
    if !log(last).ends_with("stopped\n") {
        return Err(format!("{last} is in standby, but its broker runs: {}", log(last)));
    }
    hosts.paceline(first, &["node", "online", last, "--wait"])?;
    let since: Vec<String> = log(last).lines().skip(before).map(str::to_owned).collect();
    if !since.iter().any(|line| line.starts_with("joined")) {
        return Err(format!("the restarted broker of {last} did not join: {since:?}"));
    }
    for node in NODES {
        let found =
            fs::read_to_string(message(node)).map_err(|error| format!("the data of {node} is lost: {error}"))?;
        if found != "42" {
            return Err(format!("unexpected data on {node}: {found}"));
        }
    }
    Ok(())
}
