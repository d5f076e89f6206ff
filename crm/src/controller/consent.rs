//! Consent of all members to a new cluster file. Each member checks that its release supports all options. If addresses
//! or timeouts of the ring change, it also checks that its new addresses are assigned to its host and free, and that it
//! can resolve those of its peers. The cluster file changes only if all members accept it.
//!
//! ```text
//!   sender: Ask --> all members accept --------> Change::Configure, valid only in this view --> Asked
//!             \-> a member refuses or times out --------------------------------------------> Asked
//!   member: Ask --> Output::Reserve if the ring changes --> Reply; keeps what it has reserved until Asked
//! ```
//!
//! A request ends with its view, so a lost sender needs no cleanup. Only one request is open at a time: if two members
//! send one at once, the agreed order decides which counts.

use super::{Controller, ControllerOutput, ControllerPhase};
use crate::message::Message;
use crate::shell::ClientId;
use api::control::{ControlResponse, Refusal};
use api::event::EventKind;
use api::{Author, ConfigBase};
use cib::{CibChange, ProposedFile};
use config::{Config, NodeId, Problem, Severity};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// Timeout for the replies of all members. A member that must resolve names gives up earlier and reports the name.
const REPLY_TIMEOUT: Duration = Duration::from_secs(5);

/// Identifies a check of a cluster file: member that requested it, and sequence number.
pub(super) type InquiryId = (NodeId, u64);

/// Open check of a cluster file that this node has requested for a client.
#[derive(Clone, Debug)]
pub(super) struct ConsentInquiry {
    client: ClientId,
    number: u64,
    /// Change to submit if all members accept.
    change: CibChange,
    since: Instant,
    awaited: BTreeSet<NodeId>,
    refusals: Vec<String>,
}

impl ConsentInquiry {
    pub(super) fn deadline(&self) -> Instant {
        self.since + REPLY_TIMEOUT
    }
}

fn file_refusal(kind: Refusal, why: &str, hint: &str) -> ControlResponse {
    let message = format!("the cluster file was not changed on any node: {why}");
    ControlResponse::Refused { kind, message, hint: Some(hint.to_owned()) }
}

fn busy_refusal(requester: &NodeId) -> ControlResponse {
    let why = format!("{requester} is checking another cluster file with all members");
    file_refusal(Refusal::Conflict, &why, "check the plan again in a moment, then apply the file again")
}

impl Controller {
    /// Requests a check of a cluster file by all members, and submits it if all accept. The client gets a reply at the
    /// end. If `base` is given, the file replaces only this version.
    pub(crate) fn ask_members(
        &mut self,
        client: ClientId,
        text: String,
        base: Option<ConfigBase>,
        author: Author,
        now: Instant,
    ) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        if self.inquiry.is_some() {
            let response = busy_refusal(&self.me);
            self.outputs.push(ControllerOutput::Answer(client, response));
            return;
        }
        let (ring, awaited) = (synced.view.ring.clone(), synced.view.members.keys().cloned().collect());
        self.asked += 1;
        let number = self.asked;
        let change = CibChange::Configure { view: ring.number, base, text: text.clone(), author };
        self.inquiry = Some(ConsentInquiry { client, number, change, since: now, awaited, refusals: Vec::new() });
        self.multicast(&Message::Ask { ring, number, text });
    }

    /// Handles a check request from a member. It is ignored while another one is open; its sender sees this too and
    /// replies to its client.
    pub(super) fn on_ask(&mut self, from: &NodeId, number: u64, text: &str) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        if let Some((requester, _)) = &synced.question {
            let response = busy_refusal(requester);
            if *from == self.me
                && let Some(inquiry) = self.inquiry.take_if(|inquiry| inquiry.number == number)
            {
                self.outputs.push(ControllerOutput::Answer(inquiry.client, response));
            }
            return;
        }
        (synced.question, synced.unchecked) = (Some((from.clone(), number)), Some(text.to_owned()));
        if self.has_parsed(text) {
            self.check_asked_file(text);
        } else {
            self.outputs.push(ControllerOutput::Parse(text.to_owned()));
        }
    }

    /// Returns `true` if [`Controller::parse_file`] has the result for this text already.
    pub(crate) fn has_parsed(&self, text: &str) -> bool {
        self.proposed.as_ref().is_some_and(|file| file.is_for(text, &self.cib.durable))
    }

    /// Replies to the open request, if it still waits for the check of this file.
    pub(crate) fn check_asked_file(&mut self, text: &str) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        if synced.unchecked.take_if(|it| it == text).is_none() || synced.question.is_none() {
            return;
        }
        match self.check_file(text) {
            Ok(config) if !config.has_same_ring(&self.cib.config) => {
                self.outputs.push(ControllerOutput::Reserve(config));
            }
            checked => self.send_consent(checked.map(drop)),
        }
    }

    /// Returns the content of a cluster file, or its problems. The same file is parsed only once.
    pub(crate) fn parse_file(&mut self, text: &str) -> Result<ProposedFile, Vec<Problem>> {
        let known = self.proposed.take().filter(|file| file.is_for(text, &self.cib.durable));
        let file = known.map_or_else(|| ProposedFile::parse(text, &self.cib), Ok)?;
        Ok(self.proposed.insert(file).clone())
    }

    /// Returns the content of a cluster file, or the reason why this release cannot apply it.
    fn check_file(&mut self, text: &str) -> Result<Arc<Config>, String> {
        let file = self.parse_file(text).map_err(|problems| {
            let error = problems.iter().find(|problem| problem.severity == Severity::Error);
            let what = error.map(|problem| format!(": line {}: {}", problem.line, problem.message)).unwrap_or_default();
            format!("release {} cannot read the file{what}", self.release.name)
        })?;
        self.cib.check_new_config(&file).map_err(|refused| refused.message)?;
        Ok(file.config)
    }

    /// Sends this node's reply to the open check request.
    pub(crate) fn send_consent(&mut self, able: Result<(), String>) {
        let ControllerPhase::Synced(synced) = &self.phase else { return };
        let Some((requester, number)) = synced.question.clone() else { return };
        self.multicast(&Message::Reply { ring: synced.view.ring.clone(), requester, number, refusal: able.err() });
    }

    pub(super) fn on_reply(&mut self, from: &NodeId, to: &InquiryId, refusal: Option<String>) {
        let Some(inquiry) = self.inquiry.as_mut().filter(|inquiry| *to == (self.me.clone(), inquiry.number)) else {
            return;
        };
        inquiry.awaited.remove(from);
        inquiry.refusals.extend(refusal.map(|why| format!("{from}: {why}")));
        if inquiry.awaited.is_empty() {
            self.finish_inquiry();
        }
    }

    /// Treats missing replies as refusals after the timeout.
    pub(super) fn expire_inquiry(&mut self, now: Instant) {
        let Some(inquiry) = self.inquiry.as_mut().filter(|inquiry| inquiry.deadline() <= now) else { return };
        let silent =
            inquiry.awaited.iter().map(|node| format!("{node}: no reply within {} s", REPLY_TIMEOUT.as_secs()));
        inquiry.refusals.extend(silent);
        self.finish_inquiry();
    }

    fn finish_inquiry(&mut self) {
        let (Some(inquiry), Some(ring)) = (self.inquiry.take(), self.ring()) else { return };
        let ConsentInquiry { client, number, change, since, refusals, .. } = inquiry;
        let refusal = (!refusals.is_empty()).then(|| refusals.join("; "));
        match &refusal {
            None => self.submit_for(client, None, change, since),
            Some(why) => {
                let hint = "fix the problem on that node or correct the file, then apply it again";
                self.outputs.push(ControllerOutput::Answer(client, file_refusal(Refusal::Invalid, why, hint)));
            }
        }
        self.multicast(&Message::Asked { ring, number, refusal });
    }

    /// Handles the end of a check of a cluster file.
    pub(super) fn on_inquiry_end(&mut self, from: &NodeId, number: u64, refusal: Option<String>) {
        let ControllerPhase::Synced(synced) = &mut self.phase else { return };
        if synced.question.take_if(|question| *question == (from.clone(), number)).is_none() {
            return;
        }
        self.outputs.push(ControllerOutput::Asked);
        if let Some(why) = refusal {
            let text = format!("a cluster file from {from} was refused: {why}");
            self.push_event(EventKind::Configuration, Some(from.as_str()), text);
        }
    }

    /// Drops the open check that this node has requested, because its view has ended.
    pub(super) fn drop_inquiry(&mut self) {
        let Some(inquiry) = self.inquiry.take() else { return };
        let why = "the members of the cluster changed during the check";
        let response = file_refusal(Refusal::Conflict, why, "check the plan again, then apply the file again");
        self.outputs.push(ControllerOutput::Answer(inquiry.client, response));
    }
}
