//! `crm_simulate --live-check`: pending actions of the cluster. Agents that empty a node before its maintenance wait
//! until the "Transition Summary" is empty.

use super::{Reply, Status, connect, parse_line, summary};
use api::summary::ClusterActivity;
use clap::Parser;

#[derive(Parser, Debug)]
#[command(name = "crm_simulate", disable_version_flag = true)]
struct Line {
    /// Use the running cluster (the only supported source)
    #[arg(short = 'L', long)]
    live_check: bool,
    #[arg(short = 'S', long)]
    simulate: bool,
    #[arg(short = 'R', long)]
    run: bool,
    #[arg(short = 's', long)]
    show_scores: bool,
    #[arg(short = 'Q', long)]
    quiet: bool,
}

pub(super) fn run(arguments: Vec<String>) -> Result<Reply, Reply> {
    let line: Line = parse_line("crm_simulate", arguments)?;
    if !line.live_check {
        return Err(Reply::unsupported("`crm_simulate` without --live-check"));
    }
    // An error ends the agent. With empty output, the agent would let its cloud reboot the host while services run.
    let status = connect().and_then(|mut client| summary(&mut client));
    status.map(|status| Reply::ok(format_summary(&status.activity))).map_err(|reply| {
        let why = format!("`crm_simulate` failed: {}", reply.err);
        Reply::error(Status::Unimplemented, why)
    })
}

/// Formats the output. Agents read the text between the two headings.
fn format_summary(activity: &ClusterActivity) -> String {
    let left = match activity {
        ClusterActivity::Idle => String::new(),
        ClusterActivity::Busy(left) => format!("  * {left}\n"),
    };
    format!("Transition Summary:\n{left}\nExecuting Cluster Transition:\n")
}

#[cfg(test)]
mod tests {
    use super::{ClusterActivity, format_summary};

    #[test]
    fn only_an_idle_cluster_has_an_empty_summary() {
        let between = |text: String| {
            let (_, rest) = text.split_once("Transition Summary:").unwrap();
            rest.split_once("Executing Cluster Transition:").unwrap().0.trim().to_owned()
        };
        assert_eq!(between(format_summary(&ClusterActivity::Idle)), "");
        assert_eq!(between(format_summary(&ClusterActivity::Busy("2 actions to go".to_owned()))), "* 2 actions to go");
    }
}
