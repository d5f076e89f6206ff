//! `paceline status`: problems that need an operator first, then nodes and resources.

use crate::overview::{Mark, state_label};
use crate::render::job::format_jobs;
use crate::render::text::{cell, clean, max_width, name_cell, wrap};
use crate::render::time::Clock;
use api::capitalize;
use api::health::is_down;
use api::problem::{Problem, Severity};
use api::summary::{NodeCondition, NodeSummary, ResourceSummary, Summary};
use api::{format_count, join_names};
use client::{Paint, Style};
use config::NodeId;
use membership::Quorum;

/// Maximum width of a name, in columns.
const MAX_NAME_WIDTH: usize = 28;

/// Height of a small terminal, in lines.
const SCREEN_LINES: usize = 24;

/// Amount of detail in `paceline status`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Detail {
    /// Like `Brief`, but without empty lines, jobs and headings of clones.
    Dense,
    /// Each cause once: nodes and resources that belong to a problem have no note.
    Brief,
    /// All notes, failures, and conditions that follow from a problem.
    Full,
}

/// Section of `paceline status`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum StatusSection {
    /// Quorum, DC and remaining work
    Cluster,
    /// Problems, with causes and remedies
    Problems,
    /// States of nodes
    Nodes,
    /// States of resources, and where they run
    Resources,
    /// Scheduled jobs
    Jobs,
    /// Failures that still count
    Failures,
    /// Settings that operators changed in the running cluster
    Overrides,
}

impl StatusSection {
    /// All sections, in the order of the output.
    pub const ALL: [StatusSection; 7] = [
        StatusSection::Cluster,
        StatusSection::Problems,
        StatusSection::Nodes,
        StatusSection::Resources,
        StatusSection::Jobs,
        StatusSection::Failures,
        StatusSection::Overrides,
    ];
}

/// Formats the output of `paceline status` without options. It is denser if it then fits on a small terminal.
pub fn format_brief_status(summary: &Summary, clock: &Clock, paint: Paint) -> String {
    let format = |detail| format_sections(summary, &StatusSection::ALL, detail, clock, paint);
    let (brief, dense) = (format(Detail::Brief), format(Detail::Dense).replace("\n\n", "\n"));
    let fits = |text: &str| text.lines().count() <= SCREEN_LINES;
    if fits(&dense) && !fits(&brief) { dense } else { brief }
}

/// Formats sections of `paceline status` with all details.
pub fn format_status(summary: &Summary, sections: &[StatusSection], clock: &Clock, paint: Paint) -> String {
    format_sections(summary, sections, Detail::Full, clock, paint)
}

fn format_sections(
    summary: &Summary,
    sections: &[StatusSection],
    detail: Detail,
    clock: &Clock,
    paint: Paint,
) -> String {
    let mut out = String::new();
    for section in StatusSection::ALL.iter().filter(|section| sections.contains(section)) {
        let text = match section {
            StatusSection::Cluster => headline(summary, detail, paint),
            StatusSection::Problems if summary.problems.is_empty() => String::new(),
            StatusSection::Problems => summary
                .problems
                .iter()
                .fold("\n".to_owned(), |all, it| all + &format_problem(summary, it, detail, clock, paint)),
            StatusSection::Nodes => format_nodes(summary, detail, clock, paint),
            StatusSection::Resources => format_resources(summary, detail, clock, paint),
            StatusSection::Failures if detail < Detail::Full => String::new(),
            StatusSection::Jobs if summary.jobs.is_empty() || detail == Detail::Dense => String::new(),
            StatusSection::Jobs => {
                format!("\n{}\n{}", paint.text(Style::Head, "Jobs"), format_jobs(&summary.jobs, clock, paint))
            }
            StatusSection::Failures => format_failures(summary, clock, paint),
            StatusSection::Overrides => overrides(summary, paint),
        };
        out.push_str(if out.is_empty() { text.trim_start_matches('\n') } else { &text });
    }
    out
}

fn format_nodes(summary: &Summary, detail: Detail, clock: &Clock, paint: Paint) -> String {
    let names = max_width(summary.nodes.iter().map(|node| node.name.as_str()), 8, MAX_NAME_WIDTH);
    let lines = summary.nodes.iter().map(|node| node_line(node, names, summary, detail, clock, paint));
    format!("\n{}\n{}", paint.text(Style::Head, "Nodes"), lines.collect::<String>())
}

fn headline(summary: &Summary, detail: Detail, paint: Paint) -> String {
    let dc = summary.dc.as_ref().map_or("none yet", |node| node.as_str());
    let facts = format!("DC {dc}, configuration {}", summary.revision);
    let mut out = wrap(&format!("{}: ", clean(&summary.cluster)), &facts);
    let name = paint.text(Style::Head, &clean(&summary.cluster));
    out.replace_range(..clean(&summary.cluster).len(), &name);
    let style = if summary.quorum.quorate { Style::Good } else { Style::Bad };
    let text = wrap("", &describe_quorum(&summary.quorum));
    out.push_str(&paint.text(style, text.trim_end()));
    out.push('\n');
    if detail > Detail::Dense || summary.problems.is_empty() {
        out.push_str(&wrap("", &capitalize(&summary.activity.to_string())));
    }
    out.extend(summary.procedures.iter().map(|text| wrap("Planned work: ", text)));
    if summary.upgradable {
        out.push_str(&wrap("", "All nodes run a new release. To use all its features: paceline cluster upgrade"));
    }
    out
}

/// Describes the quorum in one sentence.
pub(crate) fn describe_quorum(quorum: &Quorum) -> String {
    let Quorum { votes, expected, needed, awaited, .. } = quorum;
    let numbers = format!("{votes} of {expected} votes, {needed} needed");
    if let Some(opponent) = &quorum.opponent {
        return format!("NO QUORUM YET: {numbers}; waiting until {opponent} returns or is fenced, nothing is stopped");
    }
    match (quorum.quorate, awaited.as_slice()) {
        (true, _) => format!("Quorate: {numbers}"),
        (false, []) if quorum.awaits_arbiter() => {
            format!("NO QUORUM YET: {numbers}; waiting for the arbiter, nothing is stopped")
        }
        (false, []) if !quorum.blank.is_empty() => {
            format!(
                "NO QUORUM: {numbers}; waiting for all nodes, because these have no data: {}",
                join_names(&quorum.blank)
            )
        }
        (false, []) => format!("NO QUORUM: {numbers}; no resources are started, and no changes accepted"),
        (false, nodes) => {
            format!("NO QUORUM: {numbers}; wait-for-all is waiting for {}", join_names(nodes))
        }
    }
}

/// Formats a problem: effect and cause, the reaction of the cluster, and the remedy. A command is not wrapped.
fn format_problem(summary: &Summary, problem: &Problem, detail: Detail, clock: &Clock, paint: Paint) -> String {
    let (mark, style) = if problem.severity == Severity::Critical { ("!! ", Style::Bad) } else { ("!  ", Style::Warn) };
    let mut out = paint_lines(paint, style, &wrap(mark, &problem.describe(clock.now_ms())));
    let more = problem.details.iter().filter(|_| detail == Detail::Full);
    for text in [&problem.reaction].into_iter().chain(more).filter(|it| !it.is_empty()) {
        out.push_str(&wrap("   ", &summary.sentence(text)));
    }
    out.extend(problem.remedy.as_ref().map(|it| match (wrap("   ", &it.to_string()), &it.command) {
        (text, Some(command)) if !text.contains(command) => {
            format!("{}   {}\n", wrap("   ", &format!("{}:", it.advice)), clean(command))
        }
        (text, _) => text,
    }));
    out
}

/// Returns the style of a node's state.
fn node_style(state: NodeCondition) -> Style {
    match state {
        NodeCondition::Online => Style::Good,
        NodeCondition::Unclean => Style::Bad,
        NodeCondition::Offline => Style::Dim,
        NodeCondition::VoteOnly
        | NodeCondition::Standby
        | NodeCondition::Maintenance
        | NodeCondition::Leaving
        | NodeCondition::NotSeen
        | NodeCondition::Unknown => Style::Warn,
    }
}

fn node_line(
    node: &NodeSummary,
    names: usize,
    summary: &Summary,
    detail: Detail,
    clock: &Clock,
    paint: Paint,
) -> String {
    let age = node.fenced_ms.map(|it| format!("for {}", clock.age(it)));
    let mut marks = Vec::from_iter(age.as_deref());
    // The release is shown only while the nodes have different ones.
    let differs = |other: &NodeSummary| !other.release.is_empty() && other.release != node.release;
    if !node.release.is_empty() && summary.nodes.iter().any(differs) {
        marks.push(node.release.as_str());
    }
    if summary.dc.as_ref() == Some(&node.name) {
        marks.push("DC");
    }
    let guest = node.guest_of.as_ref().map(|resource| format!("guest of {resource}"));
    if node.is_remote {
        marks.push(guest.as_deref().unwrap_or("remote"));
    }
    if summary.node == node.name {
        marks.push("this node");
    }
    let state = if node.state == NodeCondition::Unclean { "UNCLEAN" } else { node.state.as_str() };
    let line = format!(
        "  {}  {}  {}",
        name_cell(node.name.as_str(), names),
        paint.text(node_style(node.state), &cell(state, 11)),
        marks.join(", ")
    );
    let note = node.note.as_ref().filter(|_| detail == Detail::Full || node.state.is_member());
    let note = note.map(|note| wrap("    -> ", note)).unwrap_or_default();
    format!("{}\n{note}", line.trim_end())
}

fn format_resources(summary: &Summary, detail: Detail, clock: &Clock, paint: Paint) -> String {
    let mut out = format!("\n{}\n", paint.text(Style::Head, "Resources"));
    if summary.resources.is_empty() {
        out.push_str("  none; to add some: paceline apply FILE\n");
        return out;
    }
    let names = max_width(summary.resources.iter().map(|resource| resource.name.as_str()), 8, MAX_NAME_WIDTH - 2) + 2;
    let resources = group_members(&summary.resources);
    let places: Vec<String> = resources.iter().map(|resource| format_place(resource)).collect();
    let place_width = max_width(places.iter().map(String::as_str), 6, 18);
    let states = Vec::from_iter(resources.iter().map(|resource| format_state(summary, resource, clock)));
    let state_width = max_width(states.iter().map(|(_, word)| word.as_str()), 9, 18);
    let since = |resource: &ResourceSummary| match &resource.outage {
        Some(it) if is_down(resource) || !resource.state.is_up() => {
            // Without quorum, it may run in another partition.
            let down = if summary.quorum.quorate && !is_down(resource) { "down " } else { "" };
            Some(format!("{down}{} {}", if it.began_earlier { "over" } else { "for" }, clock.age(it.down_since_ms)))
        }
        // The time of the last start says nothing about the loss of an instance.
        _ if resource.state.is_up() && (is_down(resource) || resource.missing() > 0) => None,
        _ => resource.since_ms.map(|since| format!("for {}", clock.age(since))),
    };
    let ages: Vec<String> = resources.iter().map(|resource| since(resource).unwrap_or_default()).collect();
    let age_width = match max_width(ages.iter().map(String::as_str), 0, 18) {
        0 => 0,
        width => width + 2,
    };
    let explained = summary.problems.iter().filter(|_| detail < Detail::Full).flat_map(|it| &it.resources);
    let (explained, mut around) = (std::collections::BTreeSet::from_iter(explained), (&None, &None));
    for (((resource, place), age), (style, state)) in resources.into_iter().zip(&places).zip(&ages).zip(states) {
        if (&resource.group, &resource.clone) != around {
            around = (&resource.group, &resource.clone);
            match around {
                (Some(group), Some(clone)) => out.push_str(&format!("  {clone} (clone of the group {group})\n")),
                (Some(group), None) => out.push_str(&format!("  {group} (group)\n")),
                (None, Some(clone)) if detail > Detail::Dense => out.push_str(&format!("  {clone} (clone)\n")),
                (None, _) => {}
            }
        }
        let has_heading = resource.group.is_some() || resource.clone.is_some() && detail > Detail::Dense;
        let indent = if has_heading { "    " } else { "  " };
        let width = names + 2 - indent.len();
        let used = 2 + names + 2 + state_width + 2 + place_width + 2 + age_width;
        let agent = if resource.managed { resource.agent.clone() } else { format!("UNMANAGED, {}", resource.agent) };
        let line = format!(
            "{indent}{}  {}  {}  {}{}",
            name_cell(resource.name.as_str(), width),
            paint.text(style, &cell(&state, state_width)),
            name_cell(place, place_width),
            cell(age, age_width),
            paint.text(Style::Dim, cell(&agent, crate::render::WIDTH.saturating_sub(used)).trim_end())
        );
        out.push_str(line.trim_end());
        out.push('\n');
        if let Some(volume) = resource.volume.as_ref().filter(|_| !resource.nodes.is_empty()) {
            out.push_str(&wrap(&format!("{indent}  "), &volume.to_string()));
        } else if resource.clone.is_some() && !resource.nodes.is_empty() {
            out.push_str(&wrap(&format!("{indent}  on "), &instances(resource)));
        } else if resource.nodes.len() > 1 {
            let nodes: Vec<&str> = resource.nodes.iter().map(|node| node.as_str()).collect();
            let doubt = if resource.instances.iter().all(|it| it.state.is_up()) { "" } else { "MAY BE " };
            let text =
                wrap(&format!("{indent}  -> "), &format!("{doubt}ACTIVE MORE THAN ONCE: on {}", nodes.join(" and ")));
            out.push_str(&paint_lines(paint, Style::Bad, &text));
        }
        if let Some(note) = resource.note.as_ref().filter(|_| !explained.contains(&resource.name)) {
            out.push_str(&wrap(&format!("{indent}  -> "), note));
        }
    }
    out
}

/// Returns the resources in the order of the file, with the members of a group or clone next to each other.
pub(crate) fn group_members(resources: &[ResourceSummary]) -> Vec<&ResourceSummary> {
    let mut order: Vec<&ResourceSummary> = Vec::with_capacity(resources.len());
    for resource in resources {
        let inside = resource.group.is_some() || resource.clone.is_some();
        let beside = |other: &&ResourceSummary| (&other.group, &other.clone) == (&resource.group, &resource.clone);
        let last = if inside { order.iter().rposition(beside) } else { None };
        order.insert(last.map_or(order.len(), |last| last + 1), resource);
    }
    order
}

/// Returns the nodes with instances of a clone, such as "alpha (promoted), beta, gamma".
fn instances(resource: &ResourceSummary) -> String {
    let describe = |node: &NodeId| {
        let own = resource.instances.iter().find(|it| it.node == *node);
        match own.map(|it| (it.state, &it.replication)) {
            Some((state, _)) if !state.is_up() => {
                format!("{node} ({state})")
            }
            Some((_, Some(replication))) => format!("{node} ({replication})"),
            _ if resource.promoted.contains(node) => format!("{node} (promoted)"),
            _ => node.to_string(),
        }
    };
    let nodes = resource.nodes.iter().chain(resource.instances.iter().map(|it| &it.node));
    join_names(std::collections::BTreeSet::from_iter(nodes).into_iter().map(describe))
}

/// Returns the node on which a resource runs, or the number of nodes.
pub(crate) fn format_place(resource: &ResourceSummary) -> String {
    match resource.nodes.as_slice() {
        [] => "-".to_owned(),
        [node] => node.to_string(),
        nodes if resource.clone.is_some() => {
            // Next to "started", the instances of lost nodes must not count.
            let is_down = |node: &NodeId| {
                resource.instances.iter().filter(|it| it.node == *node).map(|it| it.state.is_up()).max() == Some(false)
            };
            format_count(nodes.iter().filter(|it| !resource.state.is_up() || !is_down(it)).count(), "node")
        }
        nodes => format!("{} NODES", nodes.len()),
    }
}

/// Returns a resource's state in the words of the console, in upper case if the resource needs an operator.
fn format_state(summary: &Summary, resource: &ResourceSummary, clock: &Clock) -> (Style, String) {
    let label = state_label(summary, resource, clock);
    let mark = label.mark.unwrap_or(Mark::Plain);
    let word = match mark {
        Mark::Bad => label.text.to_uppercase(),
        // The last column shows this word.
        _ if label.text == "unmanaged" => label.note,
        _ => label.text,
    };
    (mark.style(), word)
}

/// Formats failures, with their output and the commands that clean them up.
pub fn format_failures(summary: &Summary, clock: &Clock, paint: Paint) -> String {
    if summary.failures.is_empty() {
        return String::new();
    }
    let mut out = format!("\n{}\n", paint.text(Style::Head, "Failures"));
    for failure in &summary.failures {
        let when = format!("{} ({})", clock.moment(failure.wall_ms), clock.ago(failure.wall_ms));
        let times = format_count(failure.count as usize, "time");
        let text = format!("{} on {} failed {times}, last {when}: {}", failure.resource, failure.node, failure.last);
        out.push_str(&wrap("  ", &text));
        for line in &failure.log {
            let style = if line.is_error() { Style::Bad } else { Style::Dim };
            out.push_str(&format!("    | {}\n", paint.text(style, &clean(&line.text))));
        }
        let command = failure.log_command.as_deref().map(clean);
        out.extend(command.map(|command| format!("    more output: {command}\n")));
        out.push_str(&wrap(
            "    clean up with: ",
            &format!("paceline resource cleanup {}", failure.resource.base_name()),
        ));
    }
    out
}

fn overrides(summary: &Summary, paint: Paint) -> String {
    if summary.overrides.is_empty() {
        return String::new();
    }
    let mut out = format!("\n{}\n", paint.text(Style::Head, "Set by operators"));
    for set in &summary.overrides {
        out.push_str(&wrap("  ", &set.what));
        out.push_str(&wrap("    undo with: ", &set.undo));
    }
    out
}

fn paint_lines(paint: Paint, style: Style, text: &str) -> String {
    text.lines().map(|line| format!("{}\n", paint.text(style, line))).collect()
}
