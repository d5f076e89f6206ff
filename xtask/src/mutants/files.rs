//! Mutants that random cluster files must detect.

use super::{Mutant, mutant};

const COMPONENT: &str = "config/src/component.rs";
const HOLD: &str = "crm/src/planning/hold.rs";

/// All mutants. Their files are relative to the root of the project.
pub(super) const MUTANTS: &[Mutant] = &[
    // Faults that paceline once had.
    mutant(
        "a removed resource stops without its old definition",
        "crm/cib/src/file/removed.rs",
        "self.durable.removed = self.removed_by(&config, &change, &renames);",
        "",
    ),
    mutant(
        "a renamed resource is stopped and started",
        "crm/cib/src/file/service_name.rs",
        "change.renames.clone()",
        "Renames::new()",
    ),
    mutant(
        "an OCF service with a template gets no monitor from its agent's metadata",
        "crm/cib/src/file/advice.rs",
        "!definitions.properties.pacemaker_defaults",
        "resource.template.is_none()",
    ),
    mutant(
        "after a cleanup or a restart of the daemon, a service counts as stopped until it is probed",
        "crm/cib/src/replication/last_known.rs",
        "self.activity() != Activity::Active || changing",
        "true",
    ),
    mutant(
        "the parameters of the operation `stop` are ignored",
        "crm/src/planning/call.rs",
        "started.params.extend(digest::operation_parameters(self.facts, at, place, name.as_str(), 0));",
        "",
    ),
    // Partial plans.
    mutant("orders join no components", COMPONENT, "links.extend(orders.iter().map(Entry::names));", ""),
    mutant("colocations join no components", COMPONENT, "links.extend(colocations.iter().map(Entry::names));", ""),
    // Actions that must wait.
    mutant("an action does not wait for an order in progress", HOLD, "pending.get(&at).cloned()", "None"),
    mutant("what follows a held action does not wait for it", HOLD, "add_consequences(facts, actions, &mut held);", ""),
    mutant("a promotion or a stop does not wait for a probe", HOLD, ".or_else(probe)", "")
        .by("node::tests::underway::nothing_is_promoted_before_a_node_that_came_back_has_said_what_runs_there"),
    // Bugs by authors who did not know the laws.
    mutant(
        "after a reload, the stop gets the parameters from before the reload",
        "crm/cib/src/history/record.rs",
        "name.brings_up() || *name == OperationName::Reload ||",
        "name.brings_up() ||",
    ),
    mutant(
        "a renamed resource loses its bans and may run on a banned node",
        "crm/cib/src/file/service_name.rs",
        "            name_keys(&mut overrides.moves, &name);\n            name_keys(&mut overrides.bans, &name);\n",
        "            name_keys(&mut overrides.moves, &name);\n",
    ),
    mutant(
        "monitors keep running on a node in maintenance mode",
        "crm/scheduler/src/actions/changed.rs",
        "let reached = facts[*node].is_usable() || (facts[*node].maintenance && facts[*node].online);",
        "let reached = facts[*node].is_usable();",
    ),
    mutant(
        "an operation gets the options of its template instead of its own",
        "config/src/written/template.rs",
        "operation.options.fill(&options);",
        "let own = std::mem::replace(&mut operation.options, options); operation.options.fill(&own);",
    ),
    mutant(
        "a monitor keeps its old timeout and parameters",
        "resource-agents/src/executor/queue.rs",
        "                    added.drop_running = true;\n                }\n            }\n",
        "                    added.drop_running = true;\n                }\n            } else {\n                monitor = RecurringMonitor { order: Some(order), due: Some(now), ..old };\n            }\n",
    ),
];
