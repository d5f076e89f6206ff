//! Mutants of the ring.

use super::{Mutant, mutant};

/// All mutants. Their files are relative to `membership/src`.
pub(super) const MUTANTS: &[Mutant] = &[
    mutant(
        "a view is installed before missing packets of the previous view have arrived",
        "ring/recover.rs",
        "self.missing.as_ref().is_some_and(BTreeSet::is_empty)",
        "true",
    ),
    mutant(
        "during recovery, packets from nodes outside the transitional configuration are accepted",
        "ring/recover.rs",
        "if !self.came_along.contains(from) {\n            return;\n        }\n        let seq",
        "let seq",
    )
    .by("tests::situations::a_late_packet_of_a_lost_node_is_dropped_during_recovery"),
    mutant(
        "packets are discarded before all members are known to have them",
        "ring/token_visit.rs",
        "log.discard(all_have);",
        "log.discard(token.seq);",
    ),
    mutant(
        "a member with missing packets does not lower the token's `aru`",
        "ring/token_visit.rs",
        "if mine < token.aru || token.setter.is_none()",
        "if token.setter.is_none()",
    ),
    mutant(
        "packets are delivered although an earlier one is missing",
        "ring/log.rs",
        "while self.delivered < self.aru {\n            self.deliver_one(self.delivered + 1,",
        "while let Some(seq) = (self.delivered + 1..=self.high).find(|seq| self.packet(*seq).is_some()) {
            self.deliver_one(seq,",
    ),
    mutant(
        "the token does not count the packets that are sent after it",
        "ring/token_visit.rs",
        "let before = self.rest.len() - after;",
        "let before = self.rest.len() - after; token.seq -= after as u64;",
    ),
    mutant(
        "missing packets are not requested",
        "ring/token_visit.rs",
        "request_missing(log, &mut token, before)",
        "{ let _ = before; 0 }",
    ),
    mutant(
        "a duplicate token is accepted",
        "ring/operate.rs",
        "if token.number <= self.turn.last_number() {",
        "if token.number < self.turn.last_number() {",
    ),
    mutant(
        "packets of other views are accepted as packets of the current view",
        "ring/operate.rs",
        "Frame::Data(data) if data.head.ring == ring && self.log.rank_of(&from).is_some() => {",
        "Frame::Data(data) if self.log.rank_of(&from).is_some() => {",
    ),
    mutant(
        "late packets of other views are accepted as packets of the previous view",
        "ring/gather.rs",
        "let known = data.head.ring == self.log.id.number\n            && ",
        "let known = ",
    ),
    mutant(
        "nodes from different previous views are treated as if they came from the same one",
        "ring/recover.rs",
        "m.past.as_ref() == Some(&past.log.id) && past.log.incarnation(&m.node) == Some(m.incarnation)",
        "m.past.is_some() && past.log.incarnation(&m.node) == Some(m.incarnation)",
    ),
    mutant(
        "messages that follow a missing one are not delivered, even if survivors sent them",
        "ring/log.rs",
        "for seq in self.aru + 1..=self.high {\n            if self.packet(seq)",
        "for seq in self.high + 1..=self.high {\n            if self.packet(seq)",
    ),
    mutant(
        "a restarted node uses old ring numbers again",
        "ring/numbers.rs",
        "RingNumbers { used: floor, stored: floor, asked: floor, sight: floor, may_exceed: false }",
        "RingNumbers { used: 0, stored: floor, asked: floor, sight: floor, may_exceed: false }",
    ),
    mutant(
        "nodes follow the absurd ring number of a faulty peer",
        "ring/numbers.rs",
        "number.saturating_sub(self.stored) <= MAX_JUMP",
        "number <= u64::MAX",
    ),
    mutant(
        "messages of lost nodes that follow a missing one are delivered",
        "ring/log.rs",
        "if self.packet(seq).is_some_and(|packet| survivors.contains(self.node(packet.sender))) {",
        "if self.packet(seq).is_some() {",
    ),
    mutant(
        "a message that was interrupted by a view change is not sent again from its start",
        "fragment.rs",
        "pub(crate) fn restart_message(&mut self) {\n        self.sent = 0;",
        "pub(crate) fn restart_message(&mut self) {",
    ),
    mutant(
        "the loss of the token is not detected",
        "ring/operate.rs",
        "let overdue = self.log.len() > 1 && core.now >= self.token_alive + core.timers.token;",
        "let overdue = false;",
    ),
    mutant(
        "the time for which a node was paused counts as silence of its peers",
        "ring/core.rs",
        "self.peers.values_mut().for_each(|peer| peer.restart_silence(now, pause));",
        "",
    ),
    mutant(
        "a node that was paused for longer than the token timeout sends before it has listened",
        "ring/listen.rs",
        "PhaseEvent::Tick if core.now >= self.until => {",
        "PhaseEvent::Tick => {",
    )
    .by("tests::pause::a_paused_node_reads_its_socket_before_it_sends"),
    mutant(
        "a view ends to admit a node that excludes one of its members",
        "ring/operate.rs",
        "None if join.excludes_any(&self.log.members) => Phase::Operate(self),",
        "",
    )
    .by("tests::pause::a_view_ignores_a_join_that_excludes_a_member"),
    mutant(
        "a Join from outside the previous view splits its members",
        "ring/gather.rs",
        "if self.splits_previous_view(core, from, candidates) {",
        "if false {",
    )
    .by("tests::pause::a_join_from_outside_does_not_split_the_members"),
    mutant(
        "a node that is excluded by a peer reports this peer as lost",
        "ring/gather.rs",
        "self.set_status(core, from, CandidateStatus::Unwilling);",
        "self.set_status(core, from, CandidateStatus::Silent);",
    )
    .by("tests::pause::an_excluded_node_does_not_report_its_peer_as_lost"),
    mutant(
        "after the pause of a peer, nodes that reported its silence are excluded",
        "ring/core.rs",
        " && peer.steady + self.timers.token <= self.now",
        "",
    ),
    mutant(
        "changes to the list of nodes that a peer receives from are ignored",
        "frame/names.rs",
        "if self.from == *names {",
        "if self.from == *names || !self.nodes.is_empty() {",
    ),
    mutant(
        "a view does not schedule checks for silent members",
        "ring/operate.rs",
        "self.look = core.next_silence_check(&self.log.members);",
        "self.look = None;",
    )
    .by("tests::situations::a_silent_member_is_reported_before_it_is_lost"),
    mutant(
        "a single node invites peers although it has no stored ring number for a merge",
        "ring/machine.rs",
        " || members.len() == 1",
        "",
    )
    .by("tests::situations::a_single_node_with_a_full_disk_invites_no_peer"),
];
