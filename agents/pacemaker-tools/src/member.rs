//! `crm_node`: nodes, members and quorum, for agents.

use super::{Reply, Status, connect, nodes, own_node, parse_line, send_request, unexpected_reply};
use api::control::{ControlRequest, ControlResponse, NodeReport};
use clap::Parser;
use config::NodeId;

/// If several queries are given, the last one applies, as in Pacemaker: an agent calls `-l -p` and expects names.
#[derive(Parser, Debug)]
#[command(name = "crm_node", disable_version_flag = true)]
struct Line {
    /// Print the name of this node
    #[arg(short = 'n', long, overrides_with_all = ["partition", "quorum", "list", "cluster_id", "name_for_id"])]
    name: bool,
    /// Print the members of this partition
    #[arg(short = 'p', long, overrides_with_all = ["name", "quorum", "list", "cluster_id", "name_for_id"])]
    partition: bool,
    /// Print 1 with quorum, 0 without
    #[arg(short = 'q', long, overrides_with_all = ["name", "partition", "list", "cluster_id", "name_for_id"])]
    quorum: bool,
    /// Print number, name and state of all nodes
    #[arg(short = 'l', long, overrides_with_all = ["name", "partition", "quorum", "cluster_id", "name_for_id"])]
    list: bool,
    /// Print the number of this node, which never changes
    #[arg(short = 'i', long, overrides_with_all = ["name", "partition", "quorum", "list", "name_for_id"])]
    cluster_id: bool,
    /// Print the name of the node with this number
    #[arg(short = 'N', long, value_name = "NUMBER",
          overrides_with_all = ["name", "partition", "quorum", "list", "cluster_id"])]
    name_for_id: Option<u32>,
    #[arg(short = 'Q', long)]
    quiet: bool,
    #[arg(long, value_parser = ["text"], value_name = "FORM")]
    output_as: Option<String>,
}

pub(super) fn run(arguments: Vec<String>) -> Result<Reply, Reply> {
    let line: Line = parse_line("crm_node", arguments)?;
    // The executor passes the name to agents, so no request is needed.
    if line.name
        && let Some(name) = own_node()
    {
        return Ok(Reply::ok(format!("{name}\n")));
    }
    let mut client = connect()?;
    if line.quorum {
        return match send_request(&mut client, &ControlRequest::Quorum)? {
            ControlResponse::Quorum { quorum, .. } => Ok(Reply::ok(format!("{}\n", u8::from(quorum.quorate)))),
            other => Err(unexpected_reply(&other)),
        };
    }
    let (own, nodes) = nodes(&mut client)?;
    format_reply(&line, &own, &nodes)
}

fn format_reply(line: &Line, own: &NodeId, nodes: &[NodeReport]) -> Result<Reply, Reply> {
    let missing = |what: String| Reply::error(Status::NoSuchObject, format!("there is no node {what}"));
    if line.name {
        return Ok(Reply::ok(format!("{own}\n")));
    }
    if line.cluster_id {
        let node = nodes.iter().find(|node| node.name == *own).ok_or_else(|| missing(own.to_string()))?;
        return Ok(Reply::ok(format!("{}\n", node.number)));
    }
    if let Some(number) = line.name_for_id {
        let node =
            nodes.iter().find(|node| node.number == number).ok_or_else(|| missing(format!("number {number}")))?;
        return Ok(Reply::ok(format!("{}\n", node.name)));
    }
    if line.partition {
        // Each name is followed by a space, including the last one.
        let here = nodes.iter().filter(|node| node.member).map(|node| format!("{} ", node.name));
        return Ok(Reply::ok(here.collect::<String>() + "\n"));
    }
    if line.list {
        let state = |node: &NodeReport| if node.member { "member" } else { "lost" };
        let lines = nodes.iter().map(|node| format!("{} {} {}\n", node.number, node.name, state(node)));
        return Ok(Reply::ok(lines.collect::<String>()));
    }
    Err(Reply::error(
        Status::Usage,
        "specify --name, --partition, --quorum, --list, --cluster-id or --name-for-id \
     NUMBER",
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use config::NodeMode;

    #[test]
    fn nodes_are_reported_by_number_and_name_and_the_last_question_counts() {
        let node = |name: &str, number, member| NodeReport {
            name: NodeId::new(name).unwrap(),
            number,
            member,
            mode: NodeMode::Online,
        };
        // The newest node is the first by name, and the last by number.
        let nodes = [node("a0", 4, true), node("a1", 1, true), node("c3", 3, false)];
        let text = |words: &str| {
            let line = parse_line("crm_node", words.split(' ').map(str::to_owned).collect());
            line.and_then(|line| format_reply(&line, &nodes[1].name, &nodes))
                .map_or_else(|no| format!("{:?}", no.status), |yes| yes.out)
        };
        assert_eq!(text("-l"), "4 a0 member\n1 a1 member\n3 c3 lost\n");
        assert_eq!(text("-l -p"), "a0 a1 \n");
        assert_eq!(text("-p --list"), text("-l"));
        assert_eq!(text("-i"), "1\n");
        assert_eq!(text("-N 4"), "a0\n");
        assert_eq!(text("--name-for-id=2"), "NoSuchObject");
        assert_eq!(text("-R c3"), "Unimplemented");
        assert_eq!(text("-V"), "Usage");
    }
}
