//! Refuses replication that loses acknowledged writes in a failover, unless the file accepts that.

use super::fields::Fields;
use crate::AgentRef;
use crate::report::Report;
use crate::written::Resource;

/// Option of a clone that accepts the loss.
pub(super) const ACCEPT_LOST_WRITES: &str = "accept-lost-writes";

/// OCF agents that promote an instance which may lack writes, each with the alternative.
const AGENTS: [(&str, &str); 2] = [
    ("pgsqlms", "use agent = \"postgresql\""),
    ("redis", "run one instance with `appendfsync always` on a disk that moves with it"),
];

pub(super) fn report_agents(file: &Fields<'_>, resources: &[Resource], report: &mut Report<'_>) {
    for (name, table) in file.named_tables("clones") {
        let is_accepted = table.get(ACCEPT_LOST_WRITES).is_some_and(|it| it.get_ref().as_bool() == Some(true));
        let clone = resources.iter().find(|it| !is_accepted && it.id == name.value && it.is_promotable());
        for part in clone.into_iter().flat_map(Resource::with_contents) {
            let Some(AgentRef::Ocf { kind, .. }) = part.agent() else { continue };
            let Some((_, instead)) = AGENTS.iter().find(|(agent, _)| agent == kind) else { continue };
            let message = format!("with the agent {kind}, a failover of `{}` can lose acknowledged writes", name.value);
            let hint = format!("{instead}; or accept the loss: {ACCEPT_LOST_WRITES} = true in [clones.{}]", name.value);
            report.reject_new(name.span.clone(), message, Some(hint));
        }
    }
}
