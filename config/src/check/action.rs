//! Checks for options that need an action which the kind of agent does not have.

use super::Check;
use crate::position::ConfigPart;
use crate::written::{Resource, ResourceKind, possible_values, strongest_first};
use crate::{AgentRef, MetaAttributes, OnFail};

/// Name of an option, the action that it needs, and its value in a set.
type ActionOption = (&'static str, &'static str, fn(&MetaAttributes) -> Option<bool>);

const OPTIONS: [ActionOption; 3] = [
    ("promotable", "promote", |it| it.promotable),
    ("notify", "notify", |it| it.notify),
    ("allow-migrate", "migrate_to", |it| it.allow_migrate),
];

impl Check<'_, '_, '_> {
    /// Reports such options and operations. The service runs in spite of them, except that it is never promoted.
    pub(super) fn check_actions(&mut self) {
        let written = &self.config.written;
        let all = written.resources.iter().flat_map(|top| top.with_contents().into_iter().map(move |it| (top, it)));
        for (top, resource) in all {
            // The default is the placeholder for an invalid agent.
            let Some((id, agent)) = self.config.resources.get_key_value(resource.id.as_str()) else { continue };
            let Some(around) = top.chain(&resource.id).filter(|_| *agent != AgentRef::default()) else { continue };
            for path in resource.meta.iter().filter_map(|it| it.values.pid_file.as_ref()) {
                if matches!(agent, AgentRef::Service(_)) || !path.starts_with('/') {
                    let span = self.spots.position(&ConfigPart::Resource(id.clone()));
                    let hint = "it needs an absolute path, and an OCF agent or `start` and `stop` commands".to_owned();
                    self.report.warning(span, format!("`pid-file` has no effect on `{id}`"), Some(hint));
                }
            }
            let mut needs = Vec::new();
            for it in &resource.operations {
                let demotes = (it.options.on_fail == Some(OnFail::Demote)).then_some(("`on-fail`", "demote"));
                let (what, action) = demotes.unwrap_or(("this operation", &it.name));
                needs.push((what.to_owned(), action, Some(ConfigPart::Operation(it.id.clone()))));
            }
            for (option, action, value) in OPTIONS {
                let supports = |it: &Resource| it.agent().is_some_and(|it| it.may_support(action));
                // Members that cannot migrate stop and start, so defaults and mixed groups may allow it.
                let (owners, applies) = if option == "allow-migrate" {
                    let owner = around.iter().rfind(|it| it.meta.iter().any(|set| value(&set.values).is_some()));
                    (&around[..], owner.is_some_and(|it| !it.with_contents().into_iter().any(supports)))
                } else {
                    (&around[..1], matches!(top.kind, ResourceKind::Clone(_)))
                };
                if applies && possible_values(written, owners, value).contains(&Some(true)) {
                    let mut sets = around.iter().rev().flat_map(|it| strongest_first(&it.meta));
                    let set = sets.find(|it| value(&it.values) == Some(true));
                    needs.push((format!("`{option}`"), action, set.map(|it| ConfigPart::Meta(it.id.clone(), option))));
                }
            }
            for (what, action, part) in needs.into_iter().filter(|(_, action, _)| !agent.may_support(action)) {
                let span = part.and_then(|it| self.spots.find_position(&it));
                let span = span.unwrap_or_else(|| self.spots.position(&ConfigPart::Resource(id.clone())));
                let message = format!("{what} cannot work: `{id}` ({agent}) has no action `{action}`");
                let hint = Some("remove it, or use an OCF agent that has this action".to_owned());
                if what == "`promotable`" && !self.config.properties.pacemaker_defaults {
                    self.report.reject_new(span, message, hint);
                } else {
                    self.report.warning(span, message, hint);
                }
            }
        }
    }
}
