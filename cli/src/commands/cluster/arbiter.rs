//! `paceline cluster invite --arbiter`: adds the host that has followed the invitation to the cluster file.

use super::join::parse_document;
use crate::commands::Context;
use api::control::ControlRequest;
use api::problem::ProblemKind;
use api::summary::Summary;
use client::Failure;
use membership_io::JoinReply;
use std::time::{Duration, Instant};
use toml_edit::{Item, Table, value};

/// Timeout for the first vote of the arbiter.
const VOTE_TIMEOUT: Duration = Duration::from_secs(20);

/// Time in which the nodes report that they do not reach the arbiter. A view keeps an earlier vote even then.
const REPORT_TIME: Duration = Duration::from_secs(5);

/// Options of `[quorum]` that an arbiter replaces.
const REPLACED: [&str; 3] = ["two-node", "auto-tie-breaker", "last-man-standing"];

/// Returns the reply to the arbiter. It votes for the first time only if all nodes are online.
pub(super) fn create_reply(context: &Context<'_>) -> Result<JoinReply, Failure> {
    let mut client = context.connect()?;
    if let Some(node) = client.request_status()?.nodes.iter().find(|it| !it.is_remote && !it.state.is_member()) {
        return Err(Failure::refused(format!(
            "the first vote of an arbiter needs all nodes, but {} is offline",
            node.name
        )));
    }
    let trust = client.request_keys()?.1.of_members();
    Ok(JoinReply { cluster: client.request_config()?.cluster.name, trust, node: None })
}

/// Applies the cluster file with this arbiter. Returns to the previous file if the arbiter does not vote.
pub(super) fn add(address: &str, fingerprint: &[u8; 32], context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let (before, base) = client.request_config_text()?;
    let file = with_arbiter(&before, address, &config::format_fingerprint(fingerprint))?;
    client.request_change(&ControlRequest::edit(file.clone(), base))?;
    context.output.line(&format!("waiting for the vote of the arbiter at {address}"));
    let began = Instant::now();
    while began.elapsed() < VOTE_TIMEOUT {
        let Summary { quorum, risks, .. } = client.request_status()?;
        let is_reached = began.elapsed() > REPORT_TIME && risks.iter().all(|it| it.kind != ProblemKind::Arbiter);
        if is_reached && quorum.next.is_none() && quorum.external.is_some_and(|it| it.granted == Some(true)) {
            context.output.line("the arbiter votes for this cluster");
            return Ok(());
        }
        std::thread::sleep(Duration::from_millis(200));
    }
    let (active, base) = client.request_config_text()?;
    let is_undone = active == file && client.request_change(&ControlRequest::edit(before, base)).is_ok();
    let result = if is_undone { "the previous cluster file is active again" } else { "it stays in the cluster file" };
    Err(Failure::refused(format!("the arbiter at {address} does not vote; {result}"))
        .hint("check that all nodes reach this address with UDP; for the cause, see: paceline events"))
}

fn with_arbiter(text: &str, address: &str, fingerprint: &str) -> Result<String, Failure> {
    let mut document = parse_document(text)?;
    let mut empty = Table::new();
    empty.set_implicit(true);
    let quorum = document.entry("quorum").or_insert(Item::Table(empty));
    if let Some(table) = quorum.as_table_like_mut() {
        REPLACED.into_iter().for_each(|key| drop(table.remove(key)));
    }
    if let Some(table) = quorum.as_table_mut() {
        table.entry("arbiter").or_insert_with(toml_edit::table);
    }
    quorum["arbiter"]["address"] = value(address);
    quorum["arbiter"]["fingerprint"] = value(fingerprint);
    Ok(document.to_string())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_arbiter_replaces_two_node_in_each_form_of_the_table() {
        let nodes = "[cluster]\nname = 'c'\n[nodes]\na.addresses = ['10.0.0.1']\nb.addresses = ['10.0.0.2']\n";
        for quorum in ["", "quorum.two-node = true\n", "quorum = { two-node = true }\n", "[quorum]\ntwo-node = true\n"]
        {
            let file =
                with_arbiter(&format!("{quorum}{nodes}"), "third", &config::format_fingerprint(&[7; 32])).unwrap();
            let quorum = config::parse(&file).config.expect(&file).quorum;
            assert!(!quorum.two_node && quorum.arbiter.unwrap().fingerprint == [7; 32], "{file}");
        }
    }
}
