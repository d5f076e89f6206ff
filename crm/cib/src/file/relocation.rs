//! New addresses for a node that cannot join its cluster, because its host moved to another network while it was off.

use crate::Durable;
use api::RefusedChange;
use api::control::Refusal;
use config::Config;

impl Durable {
    /// Returns this content with the node addresses of the cluster file `text`. Version and revision stay, so every
    /// later change of the cluster takes precedence when the node joins.
    ///
    /// # Errors
    /// Refuses a file that differs in more than the addresses: only a quorum of nodes can change anything else.
    pub fn relocate(&self, active: &Config, text: String) -> Result<Durable, RefusedChange> {
        let invalid = |message: String, hint| RefusedChange::new(Refusal::Invalid, message, Some(hint));
        let Some(mut new) =
            config::stored::parse_change(&text, active, self.protocol).config.filter(|_| !config::is_masked(&text))
        else {
            let message = "the addresses were not changed: the cluster file is invalid or its passwords are masked";
            return Err(invalid(message.to_owned(), "to list its errors: paceline validate FILE"));
        };
        for (name, node) in &mut new.nodes {
            if let Some(known) = active.nodes.get(name) {
                node.addresses.clone_from(&known.addresses);
            }
        }
        let others = config::diff(active, &new);
        if others.is_empty() {
            return Ok(Durable { text, ..self.clone() });
        }
        let message =
            format!("the addresses were not changed: the file differs in more than addresses: {}", others.join("; "));
        Err(invalid(message, "edit only the addresses in the file of this node: paceline config show > FILE"))
    }
}

#[cfg(test)]
mod tests {
    use crate::{Cib, Generation};

    const FILE: &str = "cluster.name = \"t\"\nproperties.fencing-enabled = false\n\
                        nodes.alpha.addresses = [\"10.0.0.1\"]\nnodes.beta.addresses = [\"10.0.0.2\"]\n";

    #[test]
    fn a_waiting_node_accepts_new_addresses_and_nothing_else() {
        let mut cib = Cib::new(crate::Durable::first(FILE.to_owned())).unwrap();
        cib.durable.generation = Generation::new(7, 3);
        let moved = FILE.replace("10.0.0.", "10.9.0.");
        let relocated = cib.durable.relocate(&cib.config, moved.clone()).unwrap();
        assert_eq!(relocated.text, moved);
        assert_eq!(relocated.generation, cib.durable.generation, "a later change of the cluster wins");
        for (other, reason) in [
            (moved.clone() + "nodes.alpha.votes = 3\n", "votes"),
            (moved.clone() + "nodes.gamma.addresses = [\"10.9.0.3\"]\n", "gamma: added"),
            (moved.replace("false", "true"), "fencing-enabled"),
            (moved.replace("10.9.0.1", "10.9.0.2"), "invalid"),
        ] {
            let refused = cib.durable.relocate(&cib.config, other).unwrap_err();
            assert!(refused.message.contains(reason), "{refused:?}");
        }
    }
}
