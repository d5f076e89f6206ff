//! Checks of votes, quorum options and the token timeout.

use super::Check;
use crate::arbiter::Algorithm;
use crate::cluster::FAST_TOKEN;
use crate::duration::format_duration;
use crate::id::NodeId;
use crate::node::Node;
use crate::position::ConfigPart;
use crate::quorum::TieBreaker;
use std::collections::BTreeMap;

impl Check<'_, '_, '_> {
    /// Checks that the quorum options fit the nodes.
    pub(super) fn check_quorum(&mut self) {
        self.check_token();
        let nodes: BTreeMap<&NodeId, &Node> = self.config.ring_nodes().map(|node| (&node.name, node)).collect();
        let quorum = &self.config.quorum;
        let Some((&first, _)) = nodes.first_key_value() else { return };
        let two_node = self.spots.position(&ConfigPart::Setting("quorum", "two-node"));
        if nodes.values().all(|node| node.votes == 0) {
            let message = "the cluster can never be quorate: no node has a vote".to_owned();
            self.report.error(self.spots.position(&ConfigPart::Node(first.clone())), message, None);
        }
        if quorum.two_node && nodes.len() != 2 {
            let message = format!("two-node is for exactly two nodes; this cluster has {}", nodes.len());
            self.report.error(two_node, message, Some("remove two-node".to_owned()));
            return;
        }
        self.check_tie_breaker();
        self.check_last_man_standing();
        self.check_vote_only_nodes();
        if quorum.two_node && quorum.arbiter.is_some() {
            let message = "two-node cannot be combined with [quorum.arbiter]: with two-node, both nodes stay quorate \
                           and fencing decides; with an arbiter, only one stays quorate";
            self.report.error(two_node, message.to_owned(), Some("remove two-node".to_owned()));
        } else if quorum.two_node {
            if let Some(node) = nodes.values().find(|node| node.votes != 1) {
                let message = format!("two-node requires one vote per node; `{}` has {}", node.name, node.votes);
                self.report.error(two_node, message, Some("remove `votes`".to_owned()));
            }
            if quorum.wait_for_all == Some(false) {
                let message = "two-node cannot be combined with wait-for-all = false: a node that boots alone may lack \
                               the last changes";
                let hint = Some("remove wait-for-all; to start one node alone: paceline quorum force".to_owned());
                let span = self.spots.position(&ConfigPart::Setting("quorum", "wait-for-all"));
                self.report.error(span, message.to_owned(), hint);
            }
        } else if quorum.arbiter.is_some() {
            self.check_arbiter();
        } else if nodes.len() == 2 && quorum.auto_tie_breaker.is_none() && nodes.values().all(|node| node.votes == 1) {
            let span =
                self.spots.position(&ConfigPart::Node(nodes.last_key_value().map_or(first, |(name, _)| *name).clone()));
            let message =
                "a cluster of two nodes loses quorum when one is lost, and then stops all resources".to_owned();
            let hint =
                "set two-node = true in [quorum] (requires fencing), add a third node, or add an arbiter".to_owned();
            self.report.warning(span, message, Some(hint));
        }
    }

    /// Checks that auto-tie-breaker names a node with a vote, that ties are possible, and that two-node is not set.
    fn check_tie_breaker(&mut self) {
        let (nodes, quorum) = (&self.config.nodes, &self.config.quorum);
        let Some(rule) = &quorum.auto_tie_breaker else { return };
        let span = self.spots.position(&ConfigPart::Setting("quorum", "auto-tie-breaker"));
        if quorum.two_node {
            let message = "auto-tie-breaker cannot be combined with two-node: with two-node, fencing decides which \
                           node survives, with auto-tie-breaker it is always the same one";
            return self.report.error(span, message.to_owned(), Some("remove one of the two options".to_owned()));
        }
        if let TieBreaker::Node(name) = rule {
            let message = match nodes.get(name) {
                None => format!("auto-tie-breaker names `{name}`, which is not a node of this cluster"),
                Some(node) if node.votes == 0 => {
                    format!("auto-tie-breaker names `{name}`, which has no vote")
                }
                Some(_) => String::new(),
            };
            if !message.is_empty() {
                let hint = "use a node with a vote, or \"lowest\"".to_owned();
                return self.report.error(span, message, Some(hint));
            }
        }
        let votes: u32 = nodes.values().map(|node| node.votes).sum();
        // With last-man-standing, the number of counted votes changes.
        if votes % 2 == 1 && !quorum.last_man_standing {
            let message =
                format!("auto-tie-breaker has no effect: there are {votes} votes, and an odd number cannot tie");
            self.report.warning(span, message, Some("remove auto-tie-breaker".to_owned()));
        }
    }

    /// Checks that no option contradicts last-man-standing and that wait-for-all is set.
    fn check_last_man_standing(&mut self) {
        let quorum = &self.config.quorum;
        if !quorum.last_man_standing {
            return;
        }
        let span = self.spots.position(&ConfigPart::Setting("quorum", "last-man-standing"));
        let (why, hint) = if quorum.two_node {
            let why = "last-man-standing cannot be combined with two-node: with two-node, fencing decides which node \
                       survives, with last-man-standing the remaining votes do";
            (why, "remove two-node; last-man-standing with auto-tie-breaker also keeps one of two nodes quorate")
        } else if quorum.arbiter.is_some() {
            let why =
                "last-man-standing cannot be combined with [quorum.arbiter]: both define how few nodes can be quorate";
            (why, "remove last-man-standing, and set algorithm = \"last-man-standing\" in [quorum.arbiter]")
        } else if !quorum.waits_for_all() {
            let why = "last-man-standing requires wait-for-all: otherwise nodes that start together after a full stop \
                       could become quorate while the last remaining node still runs resources";
            (why, "set wait-for-all = true")
        } else {
            return;
        };
        self.report.error(span, why.to_owned(), Some(hint.to_owned()));
    }

    /// Checks that every vote-only node has a vote, that some node runs resources, and that two-node is not set.
    fn check_vote_only_nodes(&mut self) {
        let nodes = &self.config.nodes;
        let arbiters: Vec<&Node> = nodes.values().filter(|node| node.is_vote_only()).collect();
        let Some(first) = arbiters.first() else { return };
        if arbiters.len() == nodes.len() {
            let message = "no node can run resources: every node has role = \"vote-only\"".to_owned();
            let hint = Some("remove `role` from the nodes that should run resources".to_owned());
            self.report.error(self.spots.position(&ConfigPart::Node(first.name.clone())), message, hint);
        }
        for node in arbiters {
            let span = self.spots.position(&ConfigPart::Node(node.name.clone()));
            if node.votes == 0 {
                let message = format!("`{}` has no function: role = \"vote-only\" without a vote", node.name);
                let hint = Some("give the node a vote, or remove `role`".to_owned());
                self.report.error(span, message, hint);
            } else if self.config.quorum.two_node {
                let message = format!("two-node requires two nodes that run resources, but `{}` only votes", node.name);
                self.report.error(span, message, Some("remove two-node, and add a third node".to_owned()));
            }
        }
    }

    /// Checks that the arbiter's vote has an effect, and that its tie-breaker is valid and the only one.
    fn check_arbiter(&mut self) {
        let (nodes, quorum) = (&self.config.nodes, &self.config.quorum);
        let Some(arbiter) = &quorum.arbiter else { return };
        if quorum.auto_tie_breaker.is_some() {
            let span = self.spots.position(&ConfigPart::Setting("quorum", "auto-tie-breaker"));
            let message = "auto-tie-breaker cannot be combined with [quorum.arbiter]: both decide which half of the \
                           cluster stays quorate";
            let hint = "remove auto-tie-breaker; [quorum.arbiter] has its own tie-breaker".to_owned();
            self.report.error(span, message.to_owned(), Some(hint));
        }
        if let TieBreaker::Node(name) = &arbiter.tie_breaker
            && nodes.get(name).is_none_or(|node| node.votes == 0)
        {
            let span = self.spots.position(&ConfigPart::Setting("arbiter", "tie-breaker"));
            let message = format!("tie-breaker of the arbiter: `{name}` is not a node with a vote");
            self.report.error(span, message, Some("use a node with a vote, or \"lowest\"".to_owned()));
        }
        let votes: u32 = nodes.values().map(|node| node.votes).sum();
        if arbiter.algorithm == Algorithm::Split && votes % 2 == 1 {
            let span = self.spots.position(&ConfigPart::Setting("quorum", "arbiter"));
            let message = format!(
                "the arbiter has no effect: the nodes have {votes} votes, and an odd number cannot \
             tie"
            );
            let hint = "use algorithm = \"last-man-standing\", or no arbiter".to_owned();
            self.report.warning(span, message, Some(hint));
        }
    }

    /// Warns of a token timeout so short that a busy host or a paused virtual machine looks like a lost node.
    fn check_token(&mut self) {
        let token = self.config.cluster.token;
        if token < FAST_TOKEN {
            let message = format!(
                "with a token timeout of {}, short pauses look like the loss of a node",
                format_duration(token)
            );
            let hint = Some(
                "set \"fast\" (300ms) or more, unless your hosts and network are known to be fast enough".to_owned(),
            );
            self.report.warning(self.spots.position(&ConfigPart::Setting("cluster", "token")), message, hint);
        }
    }
}
