//! Observations of a server of the model, as the shell of an instance would make them.

use super::World;
use super::shell::{failure, host_of};
use crate::model::data::{Data, PER_SEGMENT, SEGMENT, offset};
use crate::model::{At, Condition, Process};
use postgresql::{
    ArchiverState, Content, Database, Inspection, LastRole, LocalSlot, Look, LowSpace, Lsn, Observation, Position,
    PrimaryLog, Result, Sender, Server, State, standby_names,
};

impl World {
    pub(super) fn observe(&mut self, at: At, look: &Look) -> Observation {
        let has_ended = self.servers.hosts[at].process.is_none() && std::mem::take(&mut self.agent(at).has_server);
        let host = &self.servers.hosts[at];
        let running = host.process.as_ref().zip(host.data.as_ref());
        let server = match running {
            None if has_ended => Server::Ended("killed".to_owned()),
            None => Server::Absent,
            Some((process, data)) => match process.condition {
                Condition::Open => Server::Open(Ok(self.read_state(at, process, data, look))),
                Condition::Stopping => Server::Stopping,
                Condition::Hung if !look.new_client => Server::Open(Err(failure("no reply"))),
                Condition::Hung | Condition::Recovering => Server::Closed,
            },
        };
        let open = running.filter(|_| host.is_open());
        let end = open.filter(|_| look.end).map(|(process, data)| {
            let replayed = data.position(process.replayed);
            let is_same = process.has_received && replayed.timeline == data.last().timeline;
            Ok((data.system, if is_same { Position { lsn: process.received(data), ..replayed } } else { replayed }))
        });
        let is_full = self.nodes[at].until.disk_full > self.now;
        let low_space = is_full.then(|| LowSpace { directory: "data".to_owned(), is_full });
        Observation {
            server,
            end,
            content: look.content.then(|| Ok(self.read_content(at, open.map(|it| it.0.replayed)))),
            primary: look.primary.as_ref().map(|it| self.read_primary(at, host_of(it))),
            inspection: look.inspection.then(|| Inspection { low_space, ..Inspection::default() }),
            percent: None,
        }
    }

    fn read_state(&self, at: At, process: &Process, data: &Data, look: &Look) -> State {
        let sender = |(node, it): (&At, &crate::model::Sender)| Sender {
            name: self.nodes[*node].name.to_string(),
            is_streaming: it.has_caught_up,
            may_confirm: process.settings.standbys.contains(node),
            flushed: Some(offset(it.flushed)),
            replayed: Some(offset(it.replayed)),
        };
        let slot = |first: &usize| LocalSlot {
            is_valid: true,
            start: Some(Lsn(*first as u64 * SEGMENT)),
            ..LocalSlot::default()
        };
        let archiver = self.servers.archive.as_ref().filter(|_| process.is_primary).map(|archive| {
            let is_inherited = |name: &&String| {
                let both = look.archiver.zip(Position::of_segment(name, SEGMENT));
                both.is_some_and(|((timeline, count), start)| count != process.failed.0 && start.timeline < timeline)
            };
            ArchiverState {
                end: offset(data.log.len()),
                archived: process.archived.clone(),
                failed: process.failed.clone(),
                ready: data.ready(),
                files: data.files(),
                backup: None,
                is_duplicate: process
                    .failed
                    .1
                    .as_ref()
                    .filter(is_inherited)
                    .is_some_and(|it| archive.files.contains_key(it)),
            }
        });
        let is_at_end =
            process.replayed == data.log.len() || !data.segments.contains(&(process.replayed / PER_SEGMENT));
        State {
            is_standby: !process.is_primary,
            standby_names: standby_names(
                &process.settings.standbys.iter().map(|it| self.nodes[*it].name.clone()).collect(),
            ),
            uses_upstream: self.nodes[at].agent.as_ref().is_some_and(|it| it.upstream == process.settings.upstream),
            senders: process.senders.iter().map(sender).collect(),
            received_timeline: process.link.map(|_| data.last().timeline),
            lacks_wal: !process.is_primary && process.link.is_none() && is_at_end,
            received: process.has_received.then(|| process.received(data)),
            slots: data.slots.iter().map(|(name, first)| (name.clone(), slot(first))).collect(),
            archiver,
            segment_size: SEGMENT,
            lsn: offset(if process.is_primary { data.log.len() } else { process.replayed }),
            ..State::default()
        }
    }

    fn read_content(&self, at: At, replayed: Option<usize>) -> Content {
        let Some(data) = &self.servers.hosts[at].data else { return Content::Empty };
        if self.nodes[at].files.is_damaged {
            return Content::Damaged;
        }
        let applied =
            replayed.unwrap_or(if data.last_role == LastRole::Standby { data.applied } else { data.log.len() });
        let gap = data.find_gap(data.redo).filter(|_| replayed.is_none());
        Content::Database(Database {
            system: data.system,
            last_role: data.last_role,
            applied: data.history(data.position(applied)),
            end: (replayed.is_none() && data.find_gap(data.applied - 1).is_none())
                .then(|| data.position(data.log.len())),
            gap: gap.map(|it| Lsn(it as u64 * SEGMENT)),
            size: 0,
            has_archive: self.servers.archive.is_some(),
        })
    }

    fn read_primary(&self, at: At, from: At) -> Result<Option<PrimaryLog>> {
        let host = &self.servers.hosts[from];
        let data = host
            .data
            .as_ref()
            .filter(|_| host.is_open() && self.servers.reaches(at, from))
            .ok_or(failure("no reply"))?;
        let (history, oldest) = (data.history(data.position(data.log.len())), Lsn(data.oldest() as u64 * SEGMENT));
        Ok(host.is_primary().then_some(PrimaryLog { system: data.system, history, oldest }))
    }
}
