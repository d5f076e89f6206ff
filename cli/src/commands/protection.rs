//! Options that protect work by hand: `maintenance-mode`, `managed` and `maintenance`.
//!
//! A command sets them as overrides, so that the next `apply` does not end them. The opposite command ends the
//! override, and changes the cluster file too if that sets the option.

use api::OverrideEdit;
use config::pacemaker_value::parse_boolean;
use config::{Config, Protection, ResourceId};
use config_edit::FileChange;
use std::collections::BTreeSet;

/// Overrides that a command begins and ends.
pub(super) struct Protections<'c> {
    config: &'c Config,
    active: &'c [Protection],
    begun: BTreeSet<Protection>,
    ended: BTreeSet<Protection>,
}

impl<'c> Protections<'c> {
    /// Returns `true` if a change can have such an option.
    pub(super) fn concern(change: &FileChange) -> bool {
        use FileChange::{Manage, SetMeta, SetProperties, Unmanage, UnsetProperties, UpdateResource};
        let (SetProperties(words) | UnsetProperties(words) | SetMeta(words) | UpdateResource(words)) = change else {
            return matches!(change, Manage(_) | Unmanage(_));
        };
        words.iter().any(|it| it.contains("maintenance") || it.contains("managed"))
    }

    /// Divides a change into overrides to begin, a change of the cluster file, and overrides to end.
    pub(super) fn split(
        mut change: FileChange,
        config: &'c Config,
        active: &'c [Protection],
    ) -> (Option<OverrideEdit>, Option<FileChange>, Option<OverrideEdit>) {
        let mut all = Protections { config, active, begun: BTreeSet::new(), ended: BTreeSet::new() };
        let is_needed = all.take_words(&mut change) || all.begun.is_empty() && all.ended.is_empty();
        let edit = |set: BTreeSet<_>| Some(Vec::from_iter(set)).filter(|it| !it.is_empty());
        let (begun, ended) = (edit(all.begun), edit(all.ended));
        (begun.map(OverrideEdit::Protect), is_needed.then_some(change), ended.map(OverrideEdit::Unprotect))
    }

    /// Removes the words that need no change of the cluster file. Returns `true` if others remain.
    fn take_words(&mut self, change: &mut FileChange) -> bool {
        let mut is_meta = matches!(change, FileChange::SetMeta(_));
        match change {
            FileChange::SetProperties(words) | FileChange::UnsetProperties(words) => {
                words.retain(|word| match word.split_once('=').unwrap_or((word, "")) {
                    ("maintenance-mode", value) => self.switch(&[Protection::MaintenanceMode], parse(value, true)),
                    _ => true,
                });
                !words.is_empty()
            }
            FileChange::Unmanage(names) => {
                names.retain(|name| self.switch_resource(name, &[Protection::Unmanaged], Some(true)));
                !names.is_empty()
            }
            FileChange::Manage(names) => {
                let kinds = [Protection::Unmanaged, Protection::Maintenance];
                names.retain(|name| self.switch_resource(name, &kinds, Some(false)));
                !names.is_empty()
            }
            FileChange::SetMeta(words) | FileChange::UpdateResource(words) => {
                let name = words.first().cloned().unwrap_or_default();
                words.retain(|word| {
                    is_meta = word == "meta" || is_meta && word != "op";
                    match word.split_once('=').filter(|_| is_meta) {
                        Some(("managed" | "is-managed", value)) => {
                            self.switch_resource(&name, &[Protection::Unmanaged], parse(value, false))
                        }
                        Some(("maintenance", value)) => {
                            self.switch_resource(&name, &[Protection::Maintenance], parse(value, true))
                        }
                        _ => true,
                    }
                });
                words.iter().skip(1).any(|word| word != "meta")
            }
            _ => true,
        }
    }

    /// Like [`Protections::switch`], for a resource with all its parts. A member can be managed only if the override of
    /// its group ends; the other members keep theirs.
    fn switch_resource(&mut self, name: &str, kinds: &[fn(ResourceId) -> Protection], on: Option<bool>) -> bool {
        let Some(mut parts) = self.config.written.chain(name) else { return true };
        let own = parts.pop().into_iter().flat_map(|it| it.with_contents());
        let parts = parts.into_iter().filter(|_| on == Some(false)).chain(own);
        let names = parts.filter_map(|it| ResourceId::new(&it.id).ok());
        self.switch(&Vec::from_iter(names.flat_map(|name| kinds.iter().map(move |kind| kind(name.clone())))), on)
    }

    /// Begins or ends overrides; `None` stands for an invalid value. Returns `true` if the cluster file needs the word.
    fn switch(&mut self, all: &[Protection], on: Option<bool>) -> bool {
        match on {
            Some(true) => self.begun.extend(all.iter().cloned()),
            Some(false) => self.ended.extend(all.iter().filter(|it| self.active.contains(it)).cloned()),
            None => return true,
        }
        on == Some(false)
            && (all.iter().any(|it| self.config.has_protection(it)) || !all.iter().any(|it| self.ended.contains(it)))
    }
}

/// Returns whether the value of an option is the one that `protects`. An empty value restores the default.
fn parse(value: &str, protects: bool) -> Option<bool> {
    if value.is_empty() { Some(false) } else { parse_boolean(value).map(|it| it == protects) }
}

#[cfg(test)]
mod tests {
    use super::Protections;
    use config::Protection::{MaintenanceMode, Unmanaged};
    use config_edit::FileChange::{self, Manage, SetMeta, SetProperties, Unmanage, UnsetProperties, UpdateResource};

    const FILE: &str = "[cluster]\nname = \"c\"\n[nodes]\nalpha = { addresses = [\"10.0.0.1\"] }\n\
        [resources]\na = { agent = \"ocf:heartbeat:Dummy\" }\nb = { agent = \"ocf:heartbeat:Dummy\" }\n\
        c = { agent = \"ocf:heartbeat:Dummy\", managed = false }\n[groups.g]\nmembers = [\"a\", \"b\"]\n";

    #[test]
    fn only_what_is_no_override_changes_the_cluster_file() {
        let config = config::parse_stored(FILE).config.expect("the file is valid");
        let mut active = Vec::from(["a", "b", "c", "g"].map(|it| Unmanaged(it.parse().expect("a valid name"))));
        active.push(MaintenanceMode);
        let check = |make: fn(Vec<String>) -> FileChange, line: &str, rest: &str, expected: &str| {
            let change = |line: &str| make(line.split(' ').map(str::to_owned).collect());
            let (begin, file, end) = Protections::split(change(line), &config, &active);
            assert_eq!(format!("{file:?}"), format!("{:?}", (!rest.is_empty()).then(|| change(rest))), "{line}");
            assert_eq!(api::join_names(begin.iter().chain(&end)).replace(" unmanaged", ""), expected, "{line}");
        };
        check(Unmanage, "g", "", "a, b, g are");
        check(Unmanage, "a typo", "typo", "a is");
        check(Manage, "a", "", "a, g are no longer");
        check(Manage, "c", "c", "c is no longer");
        check(SetMeta, "a is-managed=false priority=1", "a priority=1", "a is");
        check(SetMeta, "a maintenance=true", "", "a is in maintenance mode");
        check(SetMeta, "a maintenance=false", "a maintenance=false", "");
        check(UpdateResource, "a managed=false", "a managed=false", "");
        check(UpdateResource, "b meta managed=", "", "b, g are no longer");
        check(SetProperties, "maintenance-mode=yes", "", "the cluster is in maintenance mode");
        check(SetProperties, "maintenance-mode=maybe", "maintenance-mode=maybe", "");
        check(UnsetProperties, "maintenance-mode x", "x", "the cluster is no longer in maintenance mode");
    }
}
