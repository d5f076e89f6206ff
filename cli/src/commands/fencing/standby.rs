//! Empties a node for `paceline fencing test`. If its device only claims success, no service then runs twice.

use crate::commands::settle::request_status_once_joined;
use crate::commands::{Context, WAIT_TIMEOUT};
use api::OverrideEdit;
use api::control::ControlRequest;
use api::summary::NodeCondition;
use client::{Client, Failure, online_mode};
use config::{NodeId, NodeMode};

/// Standby that a test has begun.
pub(super) struct Standby {
    node: NodeId,
    /// Override that the node had before.
    before: Option<NodeMode>,
    /// `true` if the command is connected to this node.
    pub(super) is_own_node: bool,
}

impl Standby {
    /// Moves all services away from a node. Returns `None` if it needed no standby for this.
    pub(super) fn begin(client: &mut Client, node: &NodeId, context: &Context<'_>) -> Result<Option<Standby>, Failure> {
        let status = client.request_status()?;
        let Some(state) =
            status.nodes.iter().find(|it| it.name == *node).map(|it| it.state).filter(|it| it.is_member())
        else {
            return Ok(None);
        };
        let before = online_mode(&client.request_config()?, node);
        let standby = Standby { node: node.clone(), before, is_own_node: status.node == *node };
        let standby = Some(standby).filter(|_| state == NodeCondition::Online);
        if let Some(standby) = &standby {
            standby.set_mode(client, Some(NodeMode::Standby))?;
            context
                .output
                .note(&format!("{node} is in standby for the test; if it stays so: paceline node online {node}"));
        }
        let emptied = client.wait_idle(WAIT_TIMEOUT).and_then(|_| client.request_status()).and_then(|now| {
            let left = now.resources.iter().find(|it| it.nodes.contains(node));
            left.map_or(Ok(()), |it| {
                let text = format!("{node} was not fenced: {} cannot move away, so it could run twice", it.name);
                Err(Failure::refused(text).hint(format!("see: paceline explain {}", it.name)))
            })
        });
        if let (Err(_), Some(standby)) = (&emptied, &standby) {
            standby.end(client)?;
        }
        emptied.map(|()| standby)
    }

    /// Lets the node run services again.
    pub(super) fn end(&self, client: &mut Client) -> Result<(), Failure> {
        let ended = self.set_mode(client, self.before);
        // The members accept no change while they agree on the loss of the node.
        let ended =
            ended.or_else(|_| request_status_once_joined(client).and_then(|_| self.set_mode(client, self.before)));
        ended.map_err(|failure| {
            failure.hint(format!("to end the standby of the test: paceline node online {}", self.node))
        })
    }

    fn set_mode(&self, client: &mut Client, mode: Option<NodeMode>) -> Result<(), Failure> {
        let edit = OverrideEdit::Node { node: self.node.clone(), mode };
        client.request_change(&ControlRequest::Override { edit }).map(drop)
    }
}
