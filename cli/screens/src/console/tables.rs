//! Pages that consist of tables: fencing, links, changes, jobs and events. And the graph of the resources.

use super::page::{Content, EventList, Moment, Table, View, render};
use crate::overview::{Action, Headline, Label, Mark, Place, RecentEvents, job_label, node_label};
use crate::picture::Picture;
use crate::render::ring::describe_link;
use crate::render::status::describe_quorum;
use crate::render::time::Clock;
use api::control::RingReport;
use api::format_long_span;
use api::format_span;
use api::join_some;
use api::problem::{Handling, Problem, ProblemKind};
use api::sentence;
use api::{JobRun, Readiness, format_count, join_names};
use client::{Client, Failure, FencingState, request_changes, running_situation};
use config::JobId;
use fencing::HistoryEntry;

/// Number of revisions of the cluster file that are shown.
const REVISIONS: usize = 20;

/// Maximum number of differences that are shown for each revision.
const MAX_DIFFERENCES: usize = 10;

pub(super) fn load_fencing(client: &mut Client) -> Result<View, Failure> {
    let state = FencingState::request(client)?;
    Ok(Box::new(move |now| fencing(now, &state.readiness, &state.history)))
}

fn fencing(Moment { summary, clock, .. }: &Moment<'_>, nodes: &[Readiness], history: &[HistoryEntry]) -> Content {
    let unready = Vec::from_iter(nodes.iter().filter(|it| it.missing.is_some()).map(|it| &it.node));
    let is_fenced = |it: &Problem| summary.fencing.iter().any(|one| it.is_of_node(&one.node));
    let problem = summary.problems.iter().find(|it| it.kind == ProblemKind::Fencing || is_fenced(it));
    let headline = match problem {
        Some(it) if it.kind == ProblemKind::Node => {
            let mark = if it.handling == Handling::Operator { Mark::Bad } else { Mark::Warn };
            Headline::new(mark, format!("{} must be fenced", it.subject), summary.sentence(&it.cause))
        }
        _ if !unready.is_empty() => {
            Headline::new(Mark::Warn, format!("{} cannot be fenced now", join_some(unready)), "")
        }
        Some(it) => Headline::new(Mark::Warn, "Fencing is at risk", summary.sentence(&it.cause)),
        _ if nodes.iter().any(|it| !it.proven) => {
            Headline::new(Mark::Busy, "Some fence devices were not checked yet", "")
        }
        _ => Headline::new(Mark::Done, format!("{} can be fenced", format_count(nodes.len(), "node")), ""),
    };
    let node_row = |it: &Readiness| {
        let state = match &it.missing {
            Some(why) => Label::new(Mark::Bad, "cannot be fenced").with_note(why),
            None if it.proven => Label::new(Mark::Done, "can be fenced"),
            None => Label::new(Mark::Warn, "not checked yet"),
        };
        let watchdog = it.armed.map_or_else(|| "none confirmed".to_owned(), |it| format!("armed, {}", format_span(it)));
        let last = Label::plain(it.last_fenced_ms.map_or_else(|| "never".to_owned(), |it| clock.ago(it)));
        vec![
            Label::node(&it.node),
            state,
            Label::plain(watchdog),
            last.with_note(it.on_failure.as_deref().unwrap_or_default()),
        ]
    };
    let devices = nodes.iter().flat_map(|node| {
        node.levels.iter().zip(1_u32..).flat_map(move |(all, level)| all.iter().map(move |it| (node, level, it)))
    });
    let device_rows = devices.map(|(node, level, it)| {
        let last = it.answers.iter().max_by_key(|it| (it.check.result.is_err(), it.wall_ms));
        let state = match (last.map(|it| &it.check.result), &it.problem) {
            (Some(Err(why)), _) | (_, Some(why)) => Label::new(Mark::Bad, "fails").with_note(why),
            (Some(Ok(())), _) if it.uses_watchdog => Label::new(Mark::Plain, "armed").with_note("reset not checked"),
            (Some(Ok(())), _) => Label::new(Mark::Done, "works"),
            (None, None) => Label::new(Mark::Off, "not checked"),
        };
        let check = last.map(|it| {
            Label::plain(clock.ago(it.wall_ms)).with_note(format!(
                "by {}, {}",
                it.check.by,
                format_span(it.check.elapsed)
            ))
        });
        vec![Label::plain(&it.device), Label::node(&node.node), Label::plain(level), state, check.unwrap_or_default()]
    });
    let tables = [
        Table::new("Nodes", &["Node", "State", "Watchdog", "Last fenced"], nodes.iter().map(node_row))
            .render_with("paceline fencing status"),
        render(&Table::new("Fence devices", &["Device", "Node", "Level", "State", "Last check"], device_rows)),
        Table::new(
            "History",
            &["Time", "Node", "Result", "By", "Reason"],
            history.iter().rev().map(|it| history_row(it, clock)),
        )
        .render_with("paceline fencing history"),
    ];
    Content::new(headline, tables.concat())
}

fn history_row(entry: &HistoryEntry, clock: &Clock) -> Vec<Label> {
    let result = match (&entry.result, &entry.by) {
        (Ok(()), _) => Label::new(Mark::Done, "confirmed off").with_note(entry.action.as_str()),
        (Err(why), None) => Label::new(Mark::Plain, "closed").with_note(why),
        (Err(why), Some(_)) => Label::new(Mark::Bad, "failed").with_note(why),
    };
    let by = match &entry.by {
        Some(node) if *node == entry.target => Label::plain(node).with_note(join_names(&entry.devices)),
        Some(node) => {
            Label::plain(node).with_note(format!("{} {}", join_names(&entry.devices), format_span(entry.elapsed)))
        }
        None => Label::plain(entry.user.as_deref().unwrap_or_default()),
    };
    vec![Label::plain(clock.moment(entry.wall_ms)), Label::node(&entry.target), result, by, Label::plain(&entry.reason)]
}

pub(super) fn load_links(client: &mut Client) -> Result<View, Failure> {
    let ring = client.request_ring()?;
    Ok(Box::new(move |now| links(now, &ring)))
}

fn links(Moment { overview, summary, clock }: &Moment<'_>, ring: &RingReport) -> Content {
    let links = ring
        .peers
        .iter()
        .flat_map(|(peer, it)| it.links.iter().zip(1_u32..).map(move |(link, number)| (peer, number, link)));
    let down =
        std::collections::BTreeSet::from_iter(links.clone().filter(|(.., link)| !link.up).map(|(peer, ..)| peer));
    let (node, quorum) = (&summary.node, sentence(&describe_quorum(&summary.quorum)));
    let headline = match down.len() {
        _ if !summary.quorum.quorate => overview.headline(clock),
        0 => Headline::new(Mark::Done, format!("All links of {node} are up"), quorum),
        _ => Headline::new(Mark::Warn, format!("Links from {node} to {} are down", join_some(down)), quorum),
    };
    let link_rows = links.map(|(peer, number, link)| {
        let (state, facts) = describe_link(link);
        let state = Label::new(if link.up { Mark::Good } else { Mark::Bad }, state.to_lowercase());
        vec![
            Label::node(peer),
            Label::plain(number),
            state,
            Label::plain(&facts[0]),
            Label::plain(facts[1..].join(", ")),
        ]
    });
    let links = Table {
        notes: ring
            .missing_addresses
            .iter()
            .map(|it| format!("The host of {node} does not have the address {it}."))
            .collect(),
        ..Table::new(&format!("Links of {node}"), &["Peer", "Link", "State", "Address", "Details"], link_rows)
    };
    let voters = summary.nodes.iter().filter_map(|it| Some((it, summary.quorum.voters.get(&it.name)?)));
    let mut votes =
        Vec::from_iter(voters.map(|(it, votes)| vec![Label::node(&it.name), node_label(it), Label::plain(votes)]));
    votes.extend(summary.quorum.external.iter().map(|it| {
        let state = match it.granted {
            Some(true) => Label::new(Mark::Good, "votes for this partition"),
            Some(false) => Label::new(Mark::Bad, "does not vote for this partition"),
            None => Label::new(Mark::Warn, "no reply"),
        };
        vec![Label::plain("arbiter"), state, Label::plain(it.votes)]
    }));
    let votes = Table::new("Quorum", &["Voter", "State", "Votes"], votes).render_with("paceline quorum status");
    Content { facts: overview.facts(), ..Content::new(headline, votes + &links.render_with("paceline link status")) }
}

pub(super) fn load_changes(client: &mut Client) -> Result<View, Failure> {
    let changes = request_changes(client, REVISIONS)?;
    Ok(Box::new(move |Moment { summary, clock, .. }| {
        let rows = changes.iter().map(|(version, differences)| {
            let shown = differences[..differences.len().min(MAX_DIFFERENCES)].join("\n");
            let more =
                differences.get(MAX_DIFFERENCES).map(|_| format!("and {} more", differences.len() - MAX_DIFFERENCES));
            let (time, user) =
                version.author.as_ref().map(|it| (clock.moment(it.wall_ms), it.to_string())).unwrap_or_default();
            let text = if version.author.is_none() { "initial cluster file".to_owned() } else { shown };
            vec![
                Label::plain(version.revision),
                Label::plain(time),
                Label::plain(user),
                Label::plain(text).with_note(more.unwrap_or_default()),
            ]
        });
        let table = Table::new("Revisions of the cluster file", &["Revision", "Time", "User", "Changes"], rows);
        let detail = "`paceline config restore` goes back to an earlier one.";
        let headline = Headline::new(Mark::Plain, format!("Configuration {} is active", summary.revision), detail);
        Content::new(headline, table.render_with("paceline config log"))
    }))
}

pub(super) fn load_graph(client: &mut Client) -> Result<View, Failure> {
    let svg = Picture::new(&running_situation(client)?).to_svg();
    let body = format!("<section class=\"card scroll drawing\" tabindex=\"0\" aria-label=\"Graph\">{svg}</section>");
    let headline = Headline::new(
        Mark::Plain,
        "Resources and their constraints",
        "An arrow is an order; a dashed line is a colocation.",
    );
    Ok(Box::new(move |_| Content::new(headline.clone(), body.clone())))
}

/// Requests the events that the node has stored, all or those `about` a node or resource.
pub(super) fn load_events(client: &mut Client, about: Option<String>) -> Result<View, Failure> {
    let events = client.stored_events()?.into_iter().filter(|it| about.as_ref().is_none_or(|name| it.mentions(name)));
    let events = RecentEvents::from_iter(events);
    Ok(Box::new(move |Moment { clock, .. }| {
        let text = about.as_ref().map_or_else(|| "Events".to_owned(), |name| format!("Events of {name}"));
        let headline = Headline::new(
            Mark::Plain,
            text,
            "Older events and routine steps are left out. To see all: paceline events",
        );
        Content::new(headline, render(&EventList::new("Newest first", events.rows(), clock)))
    }))
}

/// Returns the page of a job: its last runs, with their output.
pub(super) fn job(Moment { overview, summary, clock }: &Moment<'_>, name: &JobId) -> Content {
    let Some(job) = summary.jobs.iter().find(|it| it.name == *name) else { return Content::missing("job", name) };
    let row = |run: &JobRun| {
        let took = run
            .end
            .as_ref()
            .map(|end| format_long_span(clock.at(end.wall_ms).since(run.started_ms)))
            .unwrap_or_default();
        let result = match run.end.as_ref().map(|it| &it.failure) {
            None => Label::new(Mark::Busy, "running"),
            Some(None) => Label::new(Mark::Done, "ok"),
            Some(Some(why)) => Label::new(Mark::Bad, "failed").with_note(why),
        };
        let start = Label::plain(clock.moment(run.started_ms))
            .with_note(run.author.as_ref().map_or_else(String::new, |it| format!("by {it}")));
        vec![
            start,
            Label::node(&run.node),
            result,
            Label::plain(took),
            Label::plain(run.end.as_ref().map_or("", |it| &it.output)),
        ]
    };
    let runs = Table::new(
        "Last runs",
        &["Start", "Node", "Result", "Duration", "Last output"],
        job.runs.iter().rev().map(row),
    );
    let label = job_label(summary, job, clock);
    Content {
        headline: Headline::new(label.mark.unwrap_or(Mark::Plain), label.text, sentence(&label.note)),
        facts: vec![
            ("Schedule", Label::plain(&job.schedule)),
            ("Runs with", Label::plain(&job.with).linked(Place::Resource(job.with.clone(), None))),
        ],
        buttons: overview.button(Action::RunJob(name.clone())).into_iter().collect(),
        body: runs.render_with(format!("paceline job status {name}")),
    }
}
