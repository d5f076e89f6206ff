//! Connects the [checks of hosts](crate::host_check) to clients and to the ring.

use super::{ClientId, Effect, Moment, Node};
use crate::cib::RefusedChange;
use crate::control::ControlResponse;
use crate::host_check::{CheckId, CheckStep, HostNeeds};
use config::NodeId;

impl Node {
    /// Requests the reports of all members for a cluster file. The client gets its reply when they have arrived.
    pub(super) fn request_host_check(
        &mut self,
        now: Moment,
        client: ClientId,
        text: &str,
    ) -> Result<Option<ControlResponse>, RefusedChange> {
        self.check_change_allowed()?;
        let config = match self.controller.parse_file(text) {
            Ok(config) => config,
            Err(problems) => return Ok(Some(ControlResponse::Invalid { problems })),
        };
        let needs = HostNeeds::added_by(&config, &self.cib().config);
        let members = self.view().into_iter().flat_map(|view| view.members.keys().cloned()).collect();
        let id = self.host_checks.begin(now.at, &self.me, client, members);
        self.controller.send_host_check(id, CheckStep::Request(needs));
        Ok(None)
    }

    /// Handles a message of a check.
    pub(super) fn on_host_check(&mut self, now: Moment, from: NodeId, id: CheckId, step: CheckStep) {
        match step {
            CheckStep::Request(needs) => {
                let others = self.view().into_iter().flat_map(|view| view.members.keys());
                let needs = needs.checked_by(&self.me, std::iter::once(&id.node).chain(others));
                self.effects.push(Effect::CheckHost(id, Box::new(needs)));
            }
            CheckStep::Report(report) => {
                self.host_checks.record_report(&id, from, report);
                self.end_host_checks(now);
            }
        }
    }

    /// Replies to the clients whose checks have ended.
    pub(super) fn end_host_checks(&mut self, now: Moment) {
        for (client, response) in self.host_checks.take_replies(now.at) {
            self.reply(client, response);
        }
    }
}
