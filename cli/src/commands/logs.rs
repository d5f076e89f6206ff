//! `paceline logs RESOURCE`

use super::Context;
use super::period::ListOptions;
use api::join_names;
use api::query::{LogEntry, LogQuery, Period};
use api::summary::Summary;
use client::{DaemonOptions, Exit, Failure, News, Output, Style, follow_cluster, wall_ms};
use config::{NodeId, ResourceId};
use screens::render::text::clean;
use screens::render::time::Clock;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::mpsc::{SyncSender, sync_channel};
use std::sync::{Arc, Weak};
use std::thread;
use std::time::Duration;

/// Maximum number of nodes that are followed at once. Each needs one of the 16 connections of a user.
const MAX_FOLLOWED: usize = 12;

/// Time until the next attempt to read the log of a node.
const RETRY_INTERVAL: Duration = Duration::from_secs(1);

#[derive(clap::Args, Debug)]
#[command(arg = super::explain::asked())]
pub(crate) struct Args {
    /// Resource, instance, group, clone or job
    #[arg(value_parser = |name: &str| ResourceId::try_from(name.to_owned()))]
    resource: ResourceId,
    /// Read only this node (before `logs`, `--node` selects the node of the sandbox to connect to)
    #[arg(long, value_name = "NODE")]
    node: Option<NodeId>,
    /// Continue with new output, also after the resource has moved
    #[arg(long, short, conflicts_with = "until")]
    follow: bool,
    #[command(flatten)]
    list: ListOptions,
    /// Print JSON, one object per line
    #[arg(long)]
    json: bool,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let (period, count, began_ms) = (args.list.period.period()?, args.list.count(), wall_ms());
    let mut client = context.connect()?;
    let status = client.request_status()?;
    let mut nodes = args.nodes(&status);
    // The status does not show where the resource ran earlier.
    if args.node.is_none() && (nodes.is_empty() || period != Period::default()) {
        nodes = status.nodes.iter().map(|it| it.name.clone()).collect();
    }
    let query = LogQuery { resource: Some(args.resource.clone()), period, ..LogQuery::default() };
    let (mut entries, mut cursors, mut failures, mut is_cut) = (Vec::new(), BTreeMap::new(), Vec::new(), false);
    for node in &nodes {
        match client.read_log(node, query.clone(), count) {
            Ok(log) => {
                entries.extend(log.entries.into_iter().map(|it| (node, it)));
                entries.sort_by_key(|(_, it)| it.wall_ms);
                is_cut |= log.is_cut || entries.len() > count;
                entries.drain(..entries.len().saturating_sub(count));
                cursors.insert(node.clone(), log.cursor);
            }
            Err(failure) if failure.exit_status() == Exit::NoAnswer => return Err(failure),
            Err(failure) => failures.push(failure),
        }
    }
    if cursors.is_empty() && !failures.is_empty() {
        return Err(failures.remove(0));
    }
    args.list.cut_note(is_cut).into_iter().for_each(|note| context.output.note(note));
    let clock = Clock::system();
    entries.iter().for_each(|(node, entry)| args.print(context.output, &clock, node, entry));
    failures.iter().for_each(|why| context.output.note(&format!("the output may be incomplete: {why}")));
    if args.follow {
        let period = Period { since_ms: period.since_ms.max(Some(began_ms)), until_ms: None };
        let place = context.place.settle(&client);
        drop(client);
        follow(args, context.output, &place, &LogQuery { period, follow: true, ..query }, cursors);
    } else if entries.is_empty() && !is_cut {
        context.output.note(&format!("no output of {} on {}", args.resource, join_names(cursors.keys())));
    }
    Ok(())
}

impl Args {
    /// Returns the selected node, or those on which the resource runs or has failed.
    fn nodes(&self, status: &Summary) -> BTreeSet<NodeId> {
        if let Some(node) = &self.node {
            return [node.clone()].into();
        }
        let job = status.jobs.iter().find(|it| it.name.as_str() == self.resource.as_str());
        let name = job.map_or(&self.resource, |job| &job.with);
        let mut nodes = BTreeSet::from_iter(job.iter().flat_map(|it| &it.runs).map(|it| it.node.clone()));
        for part in status.resources.iter().filter(|it| it.has_name(name) || it.name.as_str() == name.base_name()) {
            let failures = status.failures.iter().filter(|it| it.resource.base_name() == part.name.as_str());
            nodes.extend(part.instances.iter().map(|it| &it.node).chain(failures.map(|it| &it.node)).cloned());
        }
        nodes
    }

    /// Returns `true` if the cluster has the resource or job.
    fn exists(&self, status: &Summary) -> bool {
        let name = &self.resource;
        status.jobs.iter().any(|it| it.name.as_str() == name.as_str())
            || status.resources.iter().any(|it| it.has_name(name) || it.name.as_str() == name.base_name())
    }

    fn print(&self, output: &Output, clock: &Clock, node: &NodeId, entry: &LogEntry) {
        if self.json {
            let mut object = serde_json::json!(entry);
            object["node"] = node.as_str().into();
            return output.line(&object.to_string());
        }
        let head = format!("{} {node} {}:", clock.second(entry.wall_ms), clean(&entry.tag));
        let head = output.paint.text(if entry.priority <= 3 { Style::Bad } else { Style::Dim }, &head);
        entry.text.lines().for_each(|line| output.line(&format!("{head} {}", clean(line))));
    }
}

/// Message to the thread that prints.
enum Update {
    Status(Box<Summary>),
    Entries(NodeId, Vec<LogEntry>),
    Problem(String),
    /// The reader of a node has ended at this position.
    Ended(NodeId, Option<String>),
}

/// Prints new entries until the program is ended. Each node of the resource has a reader.
fn follow(
    args: &Args,
    output: &Output,
    place: &DaemonOptions,
    query: &LogQuery,
    mut cursors: BTreeMap<NodeId, Option<String>>,
) {
    let (sender, updates) = sync_channel(MAX_FOLLOWED);
    let (its_place, its_sender) = (place.clone(), sender.clone());
    thread::spawn(move || {
        follow_cluster(&its_place, |news| match news {
            News::Status(status) => its_sender.send(Update::Status(status)).is_ok(),
            News::Role(_) | News::Event(_) | News::Missed | News::Silent(_) => true,
        });
    });
    // A reader ends after the value for its node was dropped.
    let mut readers: BTreeMap<NodeId, Option<Arc<()>>> = BTreeMap::new();
    let (clock, mut wanted, mut exists) = (Clock::system(), BTreeSet::new(), false);
    for update in updates {
        match update {
            Update::Status(status) => {
                if std::mem::replace(&mut exists, args.exists(&status)) && !exists {
                    output.note(&format!("{} was removed or renamed; see: paceline status", args.resource));
                }
                let before = std::mem::replace(&mut wanted, args.nodes(&status));
                if wanted.len() > MAX_FOLLOWED && before.len() <= MAX_FOLLOWED {
                    output.note(&format!("only {MAX_FOLLOWED} nodes are followed; to select another one, use --node"));
                }
            }
            Update::Entries(node, entries) => entries.iter().for_each(|it| args.print(output, &clock, &node, it)),
            Update::Problem(why) => output.note(&why),
            Update::Ended(node, cursor) => {
                readers.remove(&node);
                cursors.insert(node, cursor);
            }
        }
        readers.iter_mut().filter(|(node, _)| !wanted.contains(*node)).for_each(|(_, demand)| *demand = None);
        for node in &wanted {
            if readers.len() < MAX_FOLLOWED && !readers.contains_key(node) {
                let demand = Arc::downgrade(readers.entry(node.clone()).or_default().insert(Arc::new(())));
                let query = LogQuery { cursor: cursors.remove(node).flatten(), ..query.clone() };
                let (place, node, sender) = (place.clone(), node.clone(), sender.clone());
                thread::spawn(move || follow_node(&place, node, query, &demand, &sender));
            }
        }
    }
}

/// Sends the new entries of a node, until it has no more and `demand` is dropped.
fn follow_node(
    place: &DaemonOptions,
    node: NodeId,
    mut query: LogQuery,
    demand: &Weak<()>,
    updates: &SyncSender<Update>,
) {
    // Sending fails only when the program ends.
    let send = |update| drop(updates.send(update));
    let (mut connection, mut has_failed) = (None, false);
    loop {
        // A position does not depend on the clock of this host.
        query.period.since_ms.take_if(|_| query.cursor.is_some());
        let is_last = demand.strong_count() == 0;
        let read = connection
            .take()
            .map_or_else(|| place.connect(&Output::new()), Ok)
            .and_then(|it| connection.insert(it).log_page(&node, &query));
        let is_known = std::mem::replace(&mut has_failed, read.is_err());
        match read {
            Ok(page) if page.last.is_some() => {
                query.cursor = page.last;
                send(Update::Entries(node.clone(), page.entries));
            }
            _ if is_last => return send(Update::Ended(node, query.cursor)),
            Ok(_) => {}
            Err(failure) => {
                connection.take_if(|_| failure.exit_status() == Exit::NoAnswer);
                if !is_known {
                    send(Update::Problem(format!("cannot follow {node} now: {failure}")));
                }
                thread::sleep(RETRY_INTERVAL);
            }
        }
    }
}
