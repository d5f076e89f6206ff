//! Events about the state of the cluster: views, quorum, the DC and changes of the CIB. Each is announced once.

use super::running_services::RunningServices;
use crate::event_text;
use crate::node::Member;
use crate::node::fence::daemon_grace::ExpectedReturns;
use crate::planning::unmanaged_at;
use crate::shell::Moment;
use api::event::EventKind;
use api::{format_count, join_names};
use cib::{BlockedResource, ChangeNews, ChangeOrigin, JobChange, MemberChange, describe_blocked};
use config::{NodeId, ResourceId};
use fencing::{FencingRequest, HistoryEntry};
use membership::View;
use std::collections::BTreeSet;

/// Maximum token timeout that is suggested, in seconds. A longer absence is an outage, not a pause.
const MAX_ADVISED_TOKEN_S: u128 = 60;

/// State last announced in events.
#[derive(Debug, Default)]
pub(crate) struct Announcer {
    /// Services that run on any node.
    pub(crate) serving: RunningServices,
    quorate: Option<bool>,
    dc: Option<NodeId>,
    doubled: Vec<ResourceId>,
    blocked: Vec<(ResourceId, NodeId)>,
    /// Set when the resources that run on more than one node may have changed, so that these must be determined again.
    suspect: bool,
    /// Set when resources may have become blocked.
    may_block: bool,
}

impl Announcer {
    pub(crate) fn announce_synced(
        &mut self,
        member: &mut Member,
        now: Moment,
        returns: &ExpectedReturns,
        turns: &[MemberChange],
    ) {
        (self.suspect, self.may_block) = (true, true);
        announce_member_changes(member, now, returns, turns, None);
        let Some(synced) = member.controller.synced() else { return };
        let dc = synced.dc.clone();
        let text =
            format!("{} with configuration {}", format_count(synced.view.members.len(), "member"), member.revision());
        let mut event = member.new_event(now, EventKind::Synced, None, text);
        self.serving.compare_services(member.cib(), now, returns, &mut event);
        self.serving.forget_silence(member.cib());
        member.add_event(event);
        self.announce_quorum(member, now);
        if self.dc.as_ref() != Some(&dc) {
            self.dc = Some(dc.clone());
            member.record_event(now, EventKind::Dc, Some(dc.to_string()), format!("{dc} is DC"));
        }
    }

    /// Reports that quorum was gained or lost. Returns `true` if it was.
    pub(crate) fn announce_quorum(&mut self, member: &mut Member, now: Moment) -> bool {
        let Some(quorum) = member.quorum().cloned() else { return false };
        let turned = self.quorate != Some(quorum.quorate);
        if turned {
            self.quorate = Some(quorum.quorate);
            member.record_event(now, EventKind::Quorum, None, event_text::describe_quorum(&quorum));
        }
        turned
    }

    pub(crate) fn announce_news(
        &mut self,
        member: &mut Member,
        now: Moment,
        returns: &ExpectedReturns,
        origin: &ChangeOrigin,
        news: &ChangeNews,
    ) {
        if matches!(news, ChangeNews::Noted(attribute) if attribute.is_measurement()) {
            return;
        }
        self.serving.record_cause(member.cib(), now, news);
        if let ChangeNews::Remote { turns, .. } = news
            && !turns.is_empty()
        {
            return announce_member_changes(member, now, returns, turns, Some(&mut self.serving));
        }
        if matches!(
            news,
            ChangeNews::Described { automatic_on: None, .. }
                | ChangeNews::Advised(_)
                | ChangeNews::Job(_, JobChange::Schedule(_))
        ) {
            return;
        }
        let (kind, subject, text) = event_text::news_event(news, &origin.node, member.cib());
        let (mut event, cib) = (member.new_event(now, kind, subject, text), member.cib());
        event.details = event_text::news_details(news);
        event.details.user = match news {
            ChangeNews::Configured(_) => cib.durable.author.as_ref().map(|it| it.user.clone()),
            ChangeNews::Fenced { entry, .. } => entry.user.clone(),
            _ => origin.user.clone(),
        };
        match news {
            ChangeNews::Recorded { node, report } => {
                self.serving.compare_service(cib, now, returns, node, report, &mut event)
            }
            // If only the daemon of the node had ended, its services counted as running until now.
            ChangeNews::FencingRequested(FencingRequest { target, .. })
            | ChangeNews::Fenced { entry: HistoryEntry { target, .. }, .. }
                if self.serving.uses_node(target) =>
            {
                self.serving.compare_services(cib, now, returns, &mut event)
            }
            ChangeNews::Configured(_) | ChangeNews::Overridden(_) => {
                self.serving.end_unwanted_outages(cib, now, &mut event)
            }
            ChangeNews::Blackout(blackout) => self.serving.begin_blackout(cib, now, blackout, &mut event),
            ChangeNews::Outage(_) => self.serving.begin_outages(cib, now, &mut event),
            _ => {}
        }
        member.add_event(event);
    }

    /// Schedules the checks for resources that are blocked or run on more than one node, if a change may affect them.
    pub(crate) fn schedule_checks(&mut self, member: &Member, news: &ChangeNews) {
        let suspect = match news {
            ChangeNews::Recorded { report, .. } => {
                self.doubled.contains(&report.resource)
                    || crate::summary::duplicates(member.cib(), &report.resource).is_some()
            }
            _ => !self.doubled.is_empty() || matches!(news, ChangeNews::Configured(_)),
        };
        self.suspect |= suspect;
        self.may_block |= !matches!(news, ChangeNews::Recorded { report, .. } if report.outcome == report.expect);
    }

    /// Returns `true` if it was reported that this resource runs on more than one node.
    pub(crate) fn has_announced_doubled(&self, resource: &ResourceId) -> bool {
        self.doubled.contains(resource)
    }

    /// Reports each resource that runs on more than one node, once.
    pub(crate) fn announce_doubled(&mut self, member: &mut Member, now: Moment) {
        // In a large cluster, a check of all resources after each result would take most of the time.
        if !std::mem::take(&mut self.suspect) {
            return;
        }
        let doubled = crate::summary::duplicated_resources(member.cib());
        let fresh: Vec<ResourceId> = doubled.keys().filter(|name| !self.doubled.contains(*name)).cloned().collect();
        for name in fresh {
            let text = format!("{name} runs on {}, but may only run once", join_names(&doubled[&name]));
            member.record_event(now, EventKind::Alert, Some(name.to_string()), text);
        }
        self.doubled = doubled.into_keys().collect();
    }

    /// Reports, once, that a resource is blocked because `fencing-limit` or quorum prevents fencing of its node.
    pub(crate) fn announce_blocked(&mut self, member: &mut Member, now: Moment) {
        if !std::mem::take(&mut self.may_block) && self.blocked.is_empty() {
            return;
        }
        let blocked = member.cib().fencing().blocked_by_limit();
        let key_of = |it: &BlockedResource<'_>| (it.resource.clone(), it.node.clone());
        let fresh = blocked.iter().filter(|it| !self.blocked.contains(&key_of(it)));
        let texts: Vec<(String, String)> = fresh.map(|it| (it.resource.to_string(), describe_blocked(it))).collect();
        self.blocked = blocked.iter().map(key_of).collect();
        for (resource, text) in texts {
            member.record_event(now, EventKind::Alert, Some(resource), text);
        }
    }
}

pub(crate) fn announce_view(member: &mut Member, now: Moment, view: &View) {
    let before: BTreeSet<NodeId> = member.view().map(|view| view.members.keys().cloned().collect()).unwrap_or_default();
    let gone: Vec<&NodeId> = before.iter().filter(|node| !view.contains(node)).collect();
    let new: Vec<&NodeId> = view.members.keys().filter(|node| !before.contains(*node)).collect();
    let mut text = format!("view {}: {}", view.ring, join_names(view.members.keys()));
    if !gone.is_empty() {
        text.push_str(&format!("; without {}", join_names(gone)));
    }
    if !new.is_empty() && !before.is_empty() {
        text.push_str(&format!("; new {}", join_names(new)));
    }
    member.record_event(now, EventKind::View, None, text);
}

/// Suggests a token timeout for a node that has returned this long after the request to fence it. The value is twice
/// its absence, which began a token timeout before the request.
fn advise_token(member: &Member, late_ms: u64) -> Option<String> {
    let seconds = (2 * (member.cib().config.cluster.token.as_millis() + u128::from(late_ms))).div_ceil(1000);
    (seconds <= MAX_ADVISED_TOKEN_S).then(|| {
        format!(
            ". It had not restarted. If its host or network pauses like this, set `token = \"{seconds}s\"` in [cluster]"
        )
    })
}

/// Reports nodes that joined, left or were lost. With `serving`, the events have the services of lost nodes.
fn announce_member_changes(
    member: &mut Member,
    now: Moment,
    returns: &ExpectedReturns,
    turns: &[MemberChange],
    mut serving: Option<&mut RunningServices>,
) {
    let unmanaged = unmanaged_at(member.cib(), now.wall_ms);
    for turn in turns {
        let (kind, node, text) = match turn {
            MemberChange::Joined(node) => (EventKind::View, node, format!("{node} is online")),
            MemberChange::Lost(node) => {
                let (kind, text) = returns.describe_loss(node);
                (kind, node, text)
            }
            MemberChange::Left(node) => {
                match member.cib().cluster().resources_left_running(node, &unmanaged).as_slice() {
                    [] => (EventKind::View, node, format!("{node} left the cluster")),
                    behind => {
                        let text = format!(
                            "{node} left the cluster, but these services still run there: {}. They are not started on \
                         other nodes until {node} is back; if {node} is off: paceline fencing confirm {node}",
                            behind.join(", ")
                        );
                        (EventKind::Alert, node, text)
                    }
                }
            }
            MemberChange::Away(node) => {
                (EventKind::View, node, format!("{node} is offline; it only votes, so it is not fenced"))
            }
            MemberChange::Ended(node) => {
                (EventKind::View, node, format!("{node} is offline: its resource was stopped"))
            }
            MemberChange::NoLongerFenced(node, since_ms) => {
                let advice = since_ms.and_then(|since| advise_token(member, now.wall_ms.saturating_sub(since)));
                let advice = advice.unwrap_or_default();
                (EventKind::Fenced, node, format!("{node} is online again; its fencing request was closed{advice}"))
            }
            MemberChange::Tested(node) => {
                (EventKind::Fenced, node, format!("{node} has reset itself and is back: the test has succeeded"))
            }
            MemberChange::Doubted(node) => {
                let text = format!(
                    "{node} must be fenced or confirmed as off again: quorum was forced without it, and it may have \
                     fenced the node that has returned"
                );
                (EventKind::Alert, node, text)
            }
        };
        let mut event = member.new_event(now, kind, Some(node.to_string()), text);
        if let Some(serving) = serving.as_mut().filter(|_| !matches!(turn, MemberChange::Joined(_))) {
            serving.compare_services(member.cib(), now, returns, &mut event);
        }
        member.add_event(event);
    }
}
