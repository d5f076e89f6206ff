//! Reads what the state machine wants to know about the server and its files.

use super::shell::Shell;
use super::{Result, access, archive, directory, files, limits, links, query, server, wal};
use postgresql::{
    Content, Database, DatabaseRisk, Inspection, LastRole, Look, Observation, Position, Replicating, Server, State,
};

impl Shell {
    pub(super) fn observe(&mut self, look: &Look) -> Observation {
        let server = self.observe_server(look);
        let replayed = if let Server::Open(Ok(state)) = &server { Some(state.lsn) } else { None };
        let end = replayed.filter(|_| look.end).map(|_| self.sessions.read_end());
        if end.is_none() {
            self.sessions.close_replication();
        }
        let applied = end.clone().and_then(Result::ok).zip(replayed).map(|((_, end), lsn)| Position { lsn, ..end });
        Observation {
            content: look.content.then(|| self.read_content(look, applied)),
            primary: look
                .primary
                .as_ref()
                .map(|it| query::read_primary_log(&self.settings, it).map_err(access::explain)),
            inspection: look.inspection.then(|| self.inspect(replayed.is_some())),
            percent: *self.percent.lock().expect("a panic ends the process"),
            server,
            end,
        }
    }

    fn observe_server(&mut self, look: &Look) -> Server {
        if let Some(ended) = self.server.take_if(|it| it.is_finished()) {
            return Server::Ended(ended.join().unwrap_or_default());
        }
        if let Some(closed) = server::find_closed(&self.settings) {
            return closed;
        }
        self.admit();
        files::use_own_rules(&self.settings);
        if look.new_client && !query::replies(&self.settings) {
            return Server::Closed;
        }
        let state = self.read_state(look);
        server::find_closed(&self.settings).unwrap_or(Server::Open(state))
    }

    fn read_state(&mut self, look: &Look) -> Result<State> {
        let upstream = if let Replicating::From(upstream, _) = &self.replicating { upstream.as_ref() } else { None };
        let mut state = self.sessions.read_state()?;
        state.uses_upstream = state.upstream == server::upstream_setting(&self.settings, upstream);
        state.has_low_limits = state.is_paused && limits::are_too_low(&self.settings, &mut self.sessions);
        if let Some(archiver) = &mut state.archiver {
            archive::complete(&self.settings, archiver, state.segment_size, look.archiver);
        }
        Ok(state)
    }

    /// Reads the data directory. An open server has `replayed` its log up to a position.
    fn read_content(&mut self, look: &Look, replayed: Option<Position>) -> Result<Content> {
        if let Some(content) = directory::find_other_content(&self.settings)? {
            return Ok(content);
        }
        let control = directory::read_control(&self.settings)?;
        let (last_role, may_repair) = (control.last_role, look.primary.is_some());
        let has_archive = may_repair
            && self
                .prepare()
                .and_then(|()| server::show(&self.settings, "restore_command"))
                .is_ok_and(|it| !it.is_empty());
        let is_scanned = replayed.is_none() && (may_repair || look.end || last_role == LastRole::StoppedPrimary);
        let end = is_scanned.then(|| wal::read_end(&self.settings, &control)).flatten();
        let applied = replayed.or(end.filter(|_| last_role != LastRole::Standby)).unwrap_or(control.applied);
        let applied = directory::history(&self.settings, applied);
        let gap = replayed.is_none().then(|| wal::find_gap(&self.settings, &control, &applied)).flatten();
        let size = if may_repair { directory::measure(&self.settings) } else { 0 };
        Ok(Content::Database(Database { system: control.system, last_role, applied, end, gap, size, has_archive }))
    }

    fn inspect(&mut self, is_open: bool) -> Inspection {
        let mut risks = Vec::new();
        // A tablespace can be new.
        let _ = is_open.then(|| links::remember(&self.settings, [].into()));
        if is_open && self.files.inspect(&self.settings, &mut self.sessions).is_ok() {
            risks = self.files.risks(&self.settings, self.digests.as_ref());
            risks.extend(self.rules_failure.as_ref().map(|why| DatabaseRisk::InvalidFile { error: why.to_string() }));
        }
        Inspection { risks, digests: self.files.digests.clone(), low_space: directory::find_low_space(&self.settings) }
    }
}
