//! With `tolerated-failures`, a failed `check` command does not show that its service has ended. Without the option, it
//! does. So the option must stay until the service has recovered or was stopped.

use crate::{Cluster, Definitions};
use api::RefusedChange;
use api::control::Refusal;
use config::{AgentRef, Config, Renames, ResourceId};
use std::sync::Arc;

impl Cluster<'_> {
    /// Refuses a cluster file with which the next probe would take a failed check for a clean stop.
    pub(crate) fn check_failed_checks(
        self,
        next: &Arc<Config>,
        renames: impl Fn() -> Renames,
    ) -> Result<(), RefusedChange> {
        let commands = self.config.resources.iter().filter(|(_, agent)| matches!(agent, AgentRef::Command(_)));
        for (name, _) in commands.filter(|(name, _)| tolerates_failures(self.definitions, name).all(|it| it)) {
            let failing = self.nodes.histories_of(name.as_str()).find(|(node, id, it)| {
                // Maintenance mode and cleanups delete the results of monitors.
                it.degraded_report().is_some() || it.may_run() && self.is_unmanaged(node, id)
            });
            let Some((node, ..)) = failing else { continue };
            let new = renames().remove(name).unwrap_or_else(|| name.clone());
            if next.resources.contains_key(&new)
                && !tolerates_failures(&Definitions::new(Arc::clone(next)), &new).any(|it| it)
            {
                let message =
                    format!("{name} is degraded or unmanaged on {node}, so it must keep `tolerated-failures`");
                let hint = "try again when it is managed, and has recovered or stopped";
                return Err(RefusedChange::new(Refusal::Unavailable, message, Some(hint)));
            }
        }
        Ok(())
    }
}

/// Returns for each value that rules can give the option whether it is positive.
fn tolerates_failures(definitions: &Definitions, name: &ResourceId) -> impl Iterator<Item = bool> {
    let around = definitions.enclosing_chain(name.as_str());
    definitions.possible_values(&around, |meta| meta.tolerated_failures).into_iter().map(|it| it > Some(0))
}
