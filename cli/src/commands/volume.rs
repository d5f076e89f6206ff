//! `paceline volume`: shows replicated volumes, and changes their records for an operator.

mod import;

use super::Context;
use super::question::Subject;
use super::resource::{self, ResourceCommand, RunningCommand};
use super::run_options::{RunOptions, always_waits, never_asks, poll};
use super::settle::ExpectedResult;
use api::join_names;
use api::summary::{ResourceSummary, Summary};
use api::volume::{CopyState, RECORD, Record, VolumeState, VolumeSummary, find_report, set_request};
use client::{Client, Failure, wall_ms};
use config::{NodeId, ResourceId, format_size};
use screens::render::text::wrap;
use std::collections::BTreeMap;
use std::time::Duration;

/// Interval at which progress is shown.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

#[derive(clap::Subcommand, Debug)]
pub(crate) enum VolumeCommand {
    /// Show the volumes, including those that have left the cluster file
    Status {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Move a volume with its services to a node, which first gets a copy if it has none
    #[command(mut_args(always_waits))]
    Move(Target),
    /// Create a new copy on a node, in place of the copy that is not mounted
    ///
    /// Until it is complete, only the mounted copy has all writes.
    #[command(mut_arg("wait", |it| it.help("Wait until the new copy is complete")))]
    Replace(Target),
    /// Compare all blocks of both copies now, and repair differences from the mounted one
    #[command(mut_arg("wait", |it| it.help("Wait for the result, and fail if the copies have differed")))]
    #[command(mut_args(never_asks))]
    Compare(Named),
    /// Copy a directory of this host into a volume
    ///
    /// The volume moves to this host, and its services are stopped meanwhile. Owners and permissions stay.
    #[command(mut_args(always_waits))]
    Import(import::Args),
    /// Continue with the copy on a node, although it may lack acknowledged writes
    ///
    /// The other copy is overwritten when it returns. If the node has no copy, the volume begins empty.
    Force(Target),
    /// Delete all data of a volume that has left the cluster file
    #[command(mut_args(always_waits))]
    Delete(Named),
}

#[derive(clap::Args, Debug)]
pub(crate) struct Named {
    /// Name of the volume
    volume: ResourceId,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Target {
    /// Name of the volume
    volume: ResourceId,
    /// Name of the node
    #[arg(value_name = "NODE")]
    target: NodeId,
    #[command(flatten)]
    how: RunOptions,
}

/// Volume that a command is about.
struct Selected<'a> {
    name: ResourceId,
    how: RunOptions,
    client: Client,
    context: &'a Context<'a>,
}

pub(crate) fn run(command: VolumeCommand, context: &Context<'_>) -> Result<(), Failure> {
    let select = |name, how| Ok::<_, Failure>(Selected { name, how, client: context.connect()?, context });
    match command {
        VolumeCommand::Status { json } => show(json, context),
        VolumeCommand::Move(Target { volume, target, how }) => select(volume, how)?.move_to(&target),
        VolumeCommand::Replace(Target { volume, target, how }) => select(volume, how)?.replace(&target, how.wait),
        VolumeCommand::Compare(Named { volume, how }) => select(volume, how)?.compare(),
        VolumeCommand::Import(args) => import::run(select(args.volume.clone(), args.how)?, &args),
        VolumeCommand::Force(Target { volume, target, how }) => select(volume, how)?.force(&target),
        VolumeCommand::Delete(Named { volume, how }) => select(volume, how)?.delete(),
    }
}

/// Refuses to move a volume or its service to a node that has no copy.
pub(super) fn check_move(status: &Summary, resource: &ResourceId, to: &NodeId) -> Result<(), Failure> {
    let moved = || status.resources.iter().filter(|it| it.has_name(resource));
    let is_needed = |volume: &&ResourceSummary| {
        moved().any(|it| it.name == volume.name || it.with.iter().any(|it| volume.has_name(it)))
    };
    let lacks_copy = |it: &&ResourceSummary| {
        it.nodes.contains(to) && it.volume.iter().any(|it| !it.copies.is_empty() && !it.copies.contains_key(to))
    };
    status.resources.iter().filter(lacks_copy).find(is_needed).map_or(Ok(()), |ResourceSummary { name, .. }| {
        let hint = format!("to create one, and move all its services: paceline volume move {name} {to}");
        Err(Failure::refused(format!("{to} has no copy of the volume {name}")).hint(hint))
    })
}

fn show(json: bool, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let rows = client.request_status()?.resources.into_iter();
    let volumes = BTreeMap::from_iter(rows.filter_map(|it| Some((it.name, it.volume?))));
    let stored = client.request_attributes()?.1.volumes().filter(|it| !volumes.contains_key(&it.0)).collect::<Vec<_>>();
    let nodes = |record: Option<Record>| Vec::from_iter(record.iter().flat_map(Record::nodes).cloned());
    let removed = BTreeMap::from_iter(stored.into_iter().map(|(name, record)| (name, nodes(record))));
    context.output.json_or_text(json, &serde_json::json!({ "volumes": volumes, "removed": removed }), || {
        let present = volumes.iter().map(|(name, it)| wrap(&format!("{name}  "), &it.to_string()));
        let removed = removed.iter().map(|(name, nodes)| {
            let place = if nodes.is_empty() { "unknown nodes".to_owned() } else { join_names(nodes) };
            let text = format!("not in the cluster file; its data is on {place} until: paceline volume delete {name}");
            wrap(&format!("{name}  "), &text)
        });
        let text: String = present.chain(removed).collect();
        if text.is_empty() { "there are no volumes; to add one: see docs/volumes.md\n".to_owned() } else { text }
    });
    Ok(())
}

impl Selected<'_> {
    fn summary(&mut self) -> Result<VolumeSummary, Failure> {
        let found = self.client.request_status()?.resources.into_iter().find(|it| it.name == self.name);
        found.and_then(|it| it.volume).ok_or_else(|| self.unknown())
    }

    fn unknown(&self) -> Failure {
        Failure::refused(format!("there is no volume {}", self.name)).hint("see: paceline volume status")
    }

    fn stored(&mut self) -> Result<Option<Option<Record>>, Failure> {
        Ok(self.client.request_attributes()?.1.volume(&self.name))
    }

    /// Returns the record of a volume that is mounted.
    fn mounted_record(&mut self) -> Result<Record, Failure> {
        let is_mounted = self.summary()?.copies.values().any(|it| *it == Some(CopyState::Mounted));
        let failure = Failure::refused(format!("{} is not mounted", self.name)).hint("see: paceline status");
        self.stored()?.flatten().filter(|_| is_mounted).ok_or(failure)
    }

    /// Returns the report of a node on which the volume runs.
    fn report(&mut self, node: &NodeId) -> Result<api::volume::Report, Failure> {
        let (name, (nodes, _)) = (&self.name, self.client.request_attributes()?);
        let own = nodes.get(node).ok_or_else(|| Failure::refused(format!("there is no node {node}")))?;
        let absent =
            || Failure::refused(format!("{name} does not run on {node}")).hint(format!("see: paceline explain {name}"));
        find_report(own, name).ok_or_else(absent)
    }

    fn confirm(&mut self, effects: &str) -> Result<(), Failure> {
        if self.how.yes {
            Ok(())
        } else {
            Subject::of_daemon(&mut self.client)?.confirm(&wrap("", effects), "nothing was changed")
        }
    }

    /// Shows the state of the volume until its record and its summary meet a condition. Fails if it is not mounted.
    fn follow(&mut self, is_done: impl Fn(&Record, &VolumeSummary) -> bool) -> Result<Record, Failure> {
        let mut shown = String::new();
        loop {
            let (record, summary) = (self.mounted_record()?, self.summary()?);
            if is_done(&record, &summary) {
                return Ok(record);
            }
            // A copy that is about to be replaced may have a problem.
            for node in record.wanted.as_ref().map_or(Vec::from_iter(record.nodes()), |it| vec![it]) {
                if let Some(problem) =
                    self.report(node)?.problem.filter(|_| record.wanted.is_none() || record.holder(node).is_none())
                {
                    return Err(Failure::refused(format!("{} on {node} {problem}", self.name)));
                }
            }
            let state = summary.describe_state();
            if std::mem::replace(&mut shown, state.clone()) != state {
                self.context.output.note(&format!("{}: {state}", self.name));
            }
            std::thread::sleep(PROGRESS_INTERVAL);
        }
    }

    fn replace(&mut self, node: &NodeId, waits: bool) -> Result<(), Failure> {
        let (record, name) = (self.mounted_record()?, self.name.clone());
        if record.primary.as_ref() == Some(node) {
            let hint = format!("first move it to the other copy: paceline volume move {name} NODE");
            return Err(Failure::refused(format!("{name} is mounted on {node}")).hint(hint));
        } else if let Some(problem) = self.report(node)?.problem.filter(|_| record.holder(node).is_none()) {
            return Err(Failure::refused(format!("{name} on {node} {problem}")));
        }
        let action = format!("create a new copy of {name} on {node}");
        if self.how.dry_run {
            return self.context.end_dry_run(&action);
        } else if let Some(old) = record.current.iter().find(|it| Some(*it) != record.primary.as_ref()) {
            let time = format!("until all {} are copied", format_size(record.size));
            self.confirm(&format!("This gives up the copy on {old}. The volume has only one copy {time}."))?;
        }
        let record = self.mounted_record()?.then(|it| it.wanted = Some(node.clone()));
        self.client.request_change(&record.request(&name))?;
        self.context.output.line(&format!("{node} gets a new copy of {name}"));
        if waits { self.follow(|it, _| it.wanted.is_none() && it.current.contains(node)).map(drop) } else { Ok(()) }
    }

    fn move_to(&mut self, node: &NodeId) -> Result<(), Failure> {
        if self.mounted_record()?.holder(node).is_none() {
            self.replace(node, true)?;
            if self.how.dry_run {
                return Ok(());
            }
        }
        if !self.how.dry_run {
            self.follow(|_, it| it.copies.get(node).copied().flatten().is_some_and(CopyState::is_complete))?;
        }
        let (resource, to, how) = (self.name.clone(), node.clone(), RunOptions { wait: true, ..self.how });
        resource::run(ResourceCommand::Running(RunningCommand::Move { resource, to, keep: false, how }), self.context)
    }

    fn compare(&mut self) -> Result<(), Failure> {
        let (record, name) = (self.mounted_record()?, self.name.clone());
        if self.summary()?.state != VolumeState::Protected {
            return Err(Failure::refused(format!("{name} has only one complete copy")).hint("see: paceline status"));
        } else if self.how.dry_run {
            return self.context.end_dry_run(&format!("compare the copies of {name}"));
        }
        self.client.request_change(&record.then(|it| it.compared_ms = 0).request(&name))?;
        self.context.output.line(&format!("the copies of {name} are being compared"));
        match self.how.wait.then(|| self.follow(|it, _| it.compared_ms > 0)).transpose()?.map(|it| it.differed) {
            Some(0) => self.context.output.line("they are equal"),
            Some(_) => return Err(Failure::refused("the copies have differed").hint("see: paceline status")),
            None => {}
        }
        Ok(())
    }

    fn force(&mut self, node: &NodeId) -> Result<(), Failure> {
        let (name, summary, report) = (self.name.clone(), self.summary()?, self.report(node)?);
        let attributes = self.client.request_attributes()?.1;
        let config = self.client.request_config()?;
        if summary.state != VolumeState::Waiting {
            return Err(Failure::refused(format!(
                "{name} waits for no node: its state is {}",
                summary.describe_state()
            )));
        }
        // A node that is only lost may still write.
        let mut lost = self.client.request_status()?.fencing.into_iter().map(|it| it.node);
        if let Some(lost) = lost.find(|it| summary.copies.contains_key(it)) {
            return Err(Failure::refused(format!("{lost} is not fenced yet")).hint("see: paceline status"));
        }
        let number = attributes.free_volume_number().unwrap_or_default();
        let new =
            || Record { id: wall_ms(), number, size: summary.size_bytes, compared_ms: wall_ms(), ..Record::default() };
        let old = attributes.volume(&name).flatten();
        let copy = report.stored.iter().rfind(|it| old.as_ref().is_none_or(|old| old.id == it.id));
        let (action, danger) = match copy {
            Some(_) if matches!(report.state, CopyState::Partial | CopyState::Copying | CopyState::Failed) => {
                return Err(Failure::refused(format!("{node} has only a {} of {name}", report.state)));
            }
            Some(_) => {
                (format!("continue {name} with the copy on {node}"), "Writes that only another copy has are lost")
            }
            None => (format!("begin an EMPTY volume {name} on {node}, which has no copy"), "All its data is lost"),
        };
        if self.how.dry_run {
            return self.context.end_dry_run(&action);
        } else if !self.how.yes {
            let danger = wrap("", &format!("This will {action}. {danger}."));
            let subject = Subject::of_daemon(&mut self.client)?;
            subject.confirm_by_text(&danger, "the name of the volume", name.as_str(), "nothing was changed")?;
        }
        let record = volume::force(&old.unwrap_or_else(new), node, copy, config.volume(&name).and_then(|it| it.pool));
        let done = format!("{name} continues on {node}");
        self.context.request_change_with(&mut self.client, &record.request(&name), &done, None)?;
        if self.how.wait {
            poll("the volume is mounted", || Ok(self.mounted_record().ok()))?;
            let now = self.client.request_status()?;
            super::settle::wait_and_check(&mut self.client, self.context, &ExpectedResult::Less, &now)?;
        }
        Ok(())
    }

    fn delete(&mut self) -> Result<(), Failure> {
        let (name, status) = (self.name.clone(), self.client.request_status()?);
        if status.resources.iter().any(|it| it.name == name && it.agent == volume_io::AGENT) {
            let hint =
                format!("first remove [volumes.{name}], and wait until it has stopped: paceline config edit --wait");
            return Err(Failure::refused(format!("{name} was not deleted: it is still in use")).hint(hint));
        }
        let old = self.stored()?.ok_or_else(|| self.unknown())?;
        let mut record = old.clone().unwrap_or_default().then(|it| it.is_deleted = true);
        record
            .holders
            .iter_mut()
            .for_each(|it| _ = it.take_if(|it| status.nodes.iter().all(|node| node.name != it.node)));
        let nodes = join_names(record.nodes());
        let action = match nodes.as_str() {
            "" => format!("forget the volume {name}, whose nodes are unknown"),
            _ => format!("delete all data of the volume {name} on {nodes}"),
        };
        if self.how.dry_run {
            return self.context.end_dry_run(&action);
        } else if !self.how.yes {
            let subject = Subject::of_daemon(&mut self.client)?;
            subject.confirm_by_text(
                &format!("This will {action}.\n"),
                "its name",
                name.as_str(),
                "nothing was deleted",
            )?;
        }
        let forget = nodes.is_empty().then(|| set_request(format!("{RECORD}{name}"), None));
        for request in old.map(|_| record.request(&name)).into_iter().chain(forget) {
            self.client.request_change(&request)?;
        }
        let is_online = |node: &NodeId| status.nodes.iter().any(|it| it.name == *node && it.state.is_member());
        let rest = poll("the nodes have deleted their copies", || {
            let rest = Vec::from_iter(self.stored()?.flatten().iter().flat_map(Record::nodes).cloned());
            Ok((!rest.iter().any(is_online)).then_some(rest))
        })?;
        let later =
            if rest.is_empty() { String::new() } else { format!("; {} follows when it is back", join_names(rest)) };
        self.context.output.line(&format!("the volume {name} is deleted{later}"));
        Ok(())
    }
}
