//! `paceline quorum status`: the quorum, the vote of each node, and the present effect of each option.

use crate::render::status;
use crate::render::text::{cell, clean, max_width, wrap};
use crate::render::time::Clock;
use api::control::QuorumSetting;
use api::join_names;
use client::{Paint, Style};
use config::{Arbiter, NodeId, TieBreaker, format_duration};
use membership::Quorum;

/// Quorum state to format.
pub struct QuorumState<'a> {
    /// Quorum decision, with the votes that count.
    pub quorum: &'a Quorum,
    /// Current view, as text.
    pub view: &'a str,
    /// Members of the view.
    pub members: &'a [NodeId],
    /// Active options, configured votes, and forced quorum.
    pub setting: &'a QuorumSetting,
}

/// Formats the output of `paceline quorum status`.
pub fn format_quorum(sight: &QuorumState<'_>, clock: &Clock, paint: Paint) -> String {
    let style = if sight.quorum.quorate { Style::Good } else { Style::Bad };
    let head = wrap("", &status::describe_quorum(sight.quorum));
    let mut out = format!("{}\n", paint.text(style, head.trim_end()));
    out.push_str(&wrap("", &format!("View {}: {}", sight.view, join_names(sight.members))));
    if let Some(forced) = &sight.setting.forced {
        let when = clock.moment(forced.wall_ms);
        let text = format!(
            "QUORUM IS FORCED: {} continued without {}; requested by an operator on {}, {when}",
            join_names(&forced.nodes),
            join_names(&forced.given_up),
            forced.by
        );
        let text = wrap("!! ", &text);
        out.push_str(&format!("\n{}\n", paint.text(Style::Warn, text.trim_end())));
        if !forced.vouched.is_empty() {
            out.push_str(&wrap("   ", &format!("confirmed as off by the operator: {}", join_names(&forced.vouched))));
        }
        out.push_str(&wrap("   ", "This ends when a majority of all nodes is online again."));
    }
    out.push_str(&format!("\n{}\n", paint.text(Style::Head, "Votes")));
    let width = max_width(sight.setting.nodes.keys().map(NodeId::as_str), 8, 28);
    for (node, votes) in &sight.setting.nodes {
        let head = format!("  {} {votes:>3}  ", cell(node.as_str(), width));
        out.push_str(&wrap(&head, &describe_vote(sight, node, *votes)));
    }
    if let Some(external) = sight.quorum.external {
        let message = match external.granted {
            Some(true) => "votes for this partition",
            Some(false) => "does not vote for this partition",
            None if external.decides => "has not decided yet; until then, nothing is started or stopped",
            None => "is not needed now",
        };
        out.push_str(&format!("  {} {:>3}  {message}\n", cell("arbiter", width), external.votes));
    }
    let rules = describe_options(sight);
    if !rules.is_empty() {
        out.push_str(&format!("\n{}\n", paint.text(Style::Head, "Options")));
        rules.iter().for_each(|rule| out.push_str(&wrap("  ", rule)));
    }
    out
}

/// Describes the state of a node's vote.
fn describe_vote(sight: &QuorumState<'_>, node: &NodeId, votes: u32) -> String {
    let here = if sight.members.contains(node) { "online" } else { "offline" };
    let counts = sight.quorum.voters.contains_key(node);
    let next = sight.quorum.next.as_ref().map(|next| next.voters.contains_key(node));
    let more = match (counts, next) {
        _ if votes == 0 => "has no vote",
        _ if sight.quorum.blank.contains(node) => {
            "has no current data (new, or its disk is lost or old); counts once accepted by a quorum, or once all nodes are online"
        }
        (true, Some(false)) => "stops counting once enough nodes have stored this change",
        (false, Some(true)) => "starts counting once enough nodes have stored this change",
        (false, _) => "does not count until it rejoins",
        (true, _) => return here.to_owned(),
    };
    format!("{here}; {more}")
}

/// Describes the present effect of each active option.
fn describe_options(sight: &QuorumState<'_>) -> Vec<String> {
    let (options, quorum) = (&sight.setting.options, sight.quorum);
    let mut rules = Vec::new();
    if options.two_node {
        rules.push("two-node: a node that has fenced the other one, or has seen it leave, continues alone".to_owned());
    }
    if options.waits_for_all() {
        rules.push(match quorum.awaited.as_slice() {
            [] if sight.setting.all_seen => "wait-for-all: satisfied".to_owned(),
            [] => "wait-for-all: not waiting for any node".to_owned(),
            nodes => format!("wait-for-all: waiting for {} to join once", join_names(nodes)),
        });
    }
    if options.last_man_standing {
        let window = format_duration(options.last_man_standing_window);
        let gone = sight.setting.nodes.iter().filter(|(node, votes)| **votes > 0 && !quorum.voters.contains_key(*node));
        let gone = join_names(gone.map(|(node, _)| node));
        rules.push(if gone.is_empty() {
            format!("last-man-standing: all nodes count; nodes that are lost for {window} stop counting")
        } else {
            format!("last-man-standing: these nodes were lost for {window} and do not count until they rejoin: {gone}")
        });
    }
    if let Some(tie) = &options.auto_tie_breaker {
        let voters = &quorum.voters;
        let breaker = match tie {
            TieBreaker::Lowest => voters.keys().next(),
            TieBreaker::Highest => voters.keys().next_back(),
            TieBreaker::Node(name) => voters.keys().find(|node| *node == name),
        };
        rules.push(match breaker {
            Some(node) if quorum.expected % 2 == 0 => {
                format!("auto-tie-breaker: if the votes are split in half, the partition with {node} continues")
            }
            Some(_) => "auto-tie-breaker: no effect with an odd number of votes".to_owned(),
            None => format!("auto-tie-breaker: {tie} does not count now, so half of the votes is not enough"),
        });
    }
    rules.extend(options.arbiter.as_ref().map(describe_arbiter));
    rules
}

/// Describes which partition the arbiter prefers.
fn describe_arbiter(of: &Arbiter) -> String {
    let last = match &of.tie_breaker {
        TieBreaker::Lowest => "the first node by name".to_owned(),
        TieBreaker::Highest => "the last node by name".to_owned(),
        TieBreaker::Node(name) => name.to_string(),
    };
    let first = if of.heuristics.is_empty() { "" } else { "with more successful heuristics, then the one " };
    format!(
        "arbiter: {} at {}; of two equal partitions, the one {first}with {last} continues",
        of.algorithm.as_str(),
        clean(&of.address)
    )
}
