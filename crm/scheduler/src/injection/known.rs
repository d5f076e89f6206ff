//! Checks that the names in an injection exist, so that a typing error does not silently simulate something else.

use super::Injection;
use crate::situation::{Resource, Situation, Value};
use crate::word::{unknown_name_message, without_instance_number};
use config::Options;

/// Operations of resource agents.
const OPERATIONS: [&str; 10] =
    ["monitor", "start", "stop", "promote", "demote", "notify", "reload", "reload-agent", "migrate_to", "migrate_from"];

impl Injection {
    /// Checks that all names in the injection exist in the situation.
    ///
    /// # Errors
    ///
    /// Returns a message with the unknown name and the most similar known name, or else a list of known names.
    pub fn check_names(&self, situation: &Situation) -> Result<(), String> {
        match self {
            Injection::NodeDown(name)
            | Injection::NodeFail(name)
            | Injection::NodeUp(name)
            | Injection::NodeStandby(name) => require_name("node", name, node_names(situation)),
            Injection::OperationFails { resource, operation, node, .. } => {
                let histories = situation.status.iter().flat_map(|status| &status.resources);
                let histories = histories.map(|history| without_instance_number(&history.id));
                require_name(
                    "resource",
                    without_instance_number(resource),
                    resources(situation).map(|it| &*it.id).chain(histories),
                )?;
                let own = resources(situation).flat_map(|it| &it.operations).map(|it| it.name.as_str());
                require_name("operation", operation, OPERATIONS.into_iter().chain(own))?;
                require_name("node", node, node_names(situation))
            }
            Injection::TicketGrant(name)
            | Injection::TicketRevoke(name)
            | Injection::TicketStandby(name)
            | Injection::TicketActivate(name) => {
                let needed = situation.configuration.constraints.tickets.iter().map(|rule| rule.ticket.as_str());
                require_name("ticket", name, needed.chain(situation.tickets.iter().map(|ticket| ticket.id.as_str())))
            }
            Injection::Property(name, _) => {
                let set: Vec<Value> =
                    situation.configuration.properties.iter().flat_map(|set| set.values.texts()).collect();
                let words = config::cluster_options().flat_map(|(name, in_cib)| [name, in_cib]);
                require_name("cluster option", name, words.chain(set.iter().map(|value| value.name.as_str())))
            }
            Injection::Utilization { owner, .. } => require_name(
                "node or resource",
                owner,
                node_names(situation).chain(resources(situation).map(|it| &*it.id)),
            ),
            Injection::Quorum(_) => Ok(()),
        }
    }
}

fn require_name<'a>(what: &str, name: &str, known: impl Iterator<Item = &'a str> + Clone) -> Result<(), String> {
    if known.clone().any(|it| it == name) { Ok(()) } else { Err(unknown_name_message(what, name, known)) }
}

fn node_names(situation: &Situation) -> impl Iterator<Item = &str> + Clone {
    let seen = situation.status.iter().map(|status| status.name.as_str());
    situation.configuration.nodes.iter().map(|node| node.name.as_str()).chain(seen)
}

fn resources(situation: &Situation) -> impl Iterator<Item = &Resource> + Clone {
    situation.configuration.resources.iter().flat_map(Resource::with_contents)
}

#[cfg(test)]
mod tests {
    use super::Injection;
    use crate::examples::{file, started};

    fn check_value(option: &str, value: &str) -> Result<(), String> {
        let rest = "[resources.web]\nagent = \"ocf:heartbeat:nginx\"\n[clones.webs]\nresource = \"web\"\n\
                    [[ticket]]\nticket = \"site\"\nresource = \"webs\"\n";
        Injection::parse(option, value)?.check_names(&started(&file(&["alpha"], rest)))
    }

    #[test]
    fn a_typing_error_is_reported_with_the_nearest_name() {
        for (option, value, message) in [
            ("node-fail", "alhpa", "there is no node alhpa; did you mean alpha?"),
            ("op-fail", "web:monitr:7@alpha", "there is no operation monitr; did you mean monitor?"),
            ("op-fail", "wbe:monitor:7@alpha", "there is no resource wbe; did you mean web?"),
            ("ticket-grant", "sit", "there is no ticket sit; did you mean site?"),
            (
                "property",
                "no-quorum-polcy=stop",
                "there is no cluster option no-quorum-polcy; did you mean no-quorum-policy?",
            ),
            ("utilization", "database:cpu=1", "there is no node or resource database; there are: alpha, webs, web"),
        ] {
            assert_eq!(check_value(option, value), Err(message.to_owned()), "{option} {value}");
        }
    }

    #[test]
    fn what_is_there_is_found() {
        for (option, value) in [
            ("node-standby", "alpha"),
            ("op-fail", "web:0:monitor=10s:7@alpha"),
            ("ticket-revoke", "site"),
            ("property", "stonith-enabled=false"),
            ("property", "startup-fencing=false"),
            ("utilization", "web:cpu=1"),
        ] {
            assert_eq!(check_value(option, value), Ok(()), "{option} {value}");
        }
    }
}
