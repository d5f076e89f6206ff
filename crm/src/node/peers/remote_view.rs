//! Replies to the clients of a remote node. They get no output of services, and nothing about the resources that were
//! not given to the node.

use api::control::ControlResponse;
use api::summary::ClusterActivity;
use api::veil::Veil;
use cib::Cib;
use config::NodeId;
use serde::Serialize;
use std::collections::BTreeSet;

/// Names of the resources and jobs that a remote node must not learn.
pub(super) struct Withheld<'c>(BTreeSet<&'c str>);

impl<'c> Withheld<'c> {
    /// Returns the names for a node. It keeps a resource that it still runs.
    pub(super) fn from(cib: &'c Cib, node: &NodeId) -> Withheld<'c> {
        let mut names = cib.definitions.withheld_from(node);
        let known = cib.status.nodes.get(node).into_iter().flat_map(|it| &it.resources);
        for (id, _) in known.filter(|(_, history)| history.may_run()) {
            cib.definitions.enclosing_chain(id.base_name()).iter().for_each(|part| _ = names.remove(part.id.as_str()));
        }
        Withheld(names)
    }

    pub(super) fn has(&self, name: &str) -> bool {
        self.0.contains(name.split(':').next().unwrap_or(name))
    }

    /// Returns `true` if a text in `item` has one of the names as a word.
    fn is_in(&self, item: &impl Serialize) -> bool {
        fn find(names: &Withheld<'_>, value: &serde_json::Value) -> bool {
            let is_part = |letter: char| letter.is_alphanumeric() || "-_.".contains(letter);
            let mut words = value.as_str().into_iter().flat_map(|it| it.split(|it| !is_part(it)));
            let parts =
                value.as_array().into_iter().flatten().chain(value.as_object().into_iter().flat_map(|it| it.values()));
            words.any(|it| names.has(it.trim_end_matches('.'))) || parts.into_iter().any(|it| find(names, it))
        }
        !self.0.is_empty() && serde_json::to_value(item).is_ok_and(|it| find(self, &it))
    }

    /// Returns the reply for the node; `None` for an event that it must not get.
    pub(super) fn filter(&self, response: ControlResponse, veil: &Veil) -> Option<ControlResponse> {
        let mut response = response.without_secrets();
        match &mut response {
            ControlResponse::Event(event) if self.is_in(event) => return None,
            ControlResponse::Summary(it) => {
                it.resources.retain(|it| !self.has(it.name.as_str()));
                it.resources.iter_mut().for_each(|it| it.with.retain(|it| !self.has(it.as_str())));
                it.nodes.iter_mut().for_each(|it| _ = it.guest_of.take_if(|it| self.has(it.as_str())));
                it.failures.retain(|it| !self.has(it.resource.as_str()));
                it.jobs.retain(|it| !self.has(it.name.as_str()));
                it.roll_outs.retain(|it| !self.has(it.clone.as_str()));
                it.protections.retain(|it| !self.is_in(it));
                it.overrides.retain(|it| !self.is_in(it));
                it.procedures.retain(|it| !self.is_in(it));
                it.risks.retain(|it| !self.is_in(it));
                it.problems.retain(|it| !self.is_in(it));
                if self.is_in(&it.activity) {
                    it.activity = ClusterActivity::Busy("other resources are changing".to_owned());
                }
            }
            ControlResponse::Operations { operations } => operations.retain(|it| !self.has(it.resource.as_str())),
            ControlResponse::Attributes { transient, lasting, private, .. } => {
                // Agents end the names of their attributes with that of the resource.
                let is_withheld = |name: &str| name.match_indices('-').any(|(at, _)| self.has(&name[at + 1..]));
                let nodes = transient.values_mut().chain(private.values_mut()).chain(lasting.nodes.values_mut());
                nodes.chain([&mut lasting.cluster]).for_each(|all| all.retain(|name, _| !is_withheld(name)));
                lasting.resource_utilization.retain(|name, _| !self.has(name.as_str()));
                return Some(response);
            }
            // The member has checked that the node may read this log.
            ControlResponse::Page { .. } => return Some(response),
            _ => {}
        }
        let has_lists = matches!(response, ControlResponse::Preview(_) | ControlResponse::Fencing { .. });
        let mut value = serde_json::to_value(response).expect("a reply can be written as JSON");
        for part in value.as_object_mut().into_iter().flat_map(|it| it.values_mut()).filter(|_| has_lists) {
            part.as_array_mut().into_iter().for_each(|items| items.retain(|it| !self.is_in(it)));
            part.as_object_mut().into_iter().for_each(|by_name| by_name.retain(|name, _| !self.has(name)));
        }
        veil.cover(&mut value, false);
        Some(serde_json::from_value(value).expect("a veil changes only texts"))
    }
}
