//! Tests of single situations; [`seeds`] has random ones.

mod seeds;

use super::*;
use crate::report::HeuristicsState;
use config::{Algorithm, TieBreaker};

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

/// A cluster with its [`Arbitration`] and a virtual clock. Connection ids are the character codes of the node names.
struct Trial {
    court: Arbitration,
    start: Instant,
    now: Instant,
    all: &'static str,
    algorithm: Algorithm,
    heuristics: HeuristicsState,
    blank: &'static str,
    stored: bool,
    work: (i64, usize),
    term: Term,
    revoked: &'static [u8],
}

const RTT: Duration = Duration::from_millis(1);

impl Trial {
    fn new(all: &'static str) -> Trial {
        #[expect(clippy::disallowed_methods, reason = "any start time is suitable")]
        let now = Instant::now();
        let (algorithm, heuristics) = (Algorithm::Split, HeuristicsState::None);
        let mut trial = Trial {
            court: Arbitration::new(None, now),
            start: now,
            now,
            all,
            algorithm,
            heuristics,
            blank: "",
            stored: true,
            work: (0, 0),
            term: Term::default(),
            revoked: &[],
        };
        trial.connect(all);
        trial
    }

    fn seat(name: char) -> ConnectionId {
        ConnectionId(u64::from(name))
    }

    fn connect(&mut self, names: &str) {
        for name in names.chars() {
            let input = Input::Connected(Trial::seat(name), node(&name.to_string()));
            self.court.step(self.now, input);
        }
    }

    /// Sends a report of the first node in `members` about the ring with this number.
    fn reports(&mut self, number: u64, members: &str) -> String {
        self.report_of(members.chars().next().unwrap(), number, members)
    }

    fn report_of(&mut self, who: char, number: u64, members: &str) -> String {
        let name = |name: char| node(&name.to_string());
        let report = ViewReport {
            work: self.work,
            ring: RingId { number, representative: members.chars().min().map(name).unwrap() },
            members: members.chars().map(name).collect(),
            blank: self.blank.chars().map(name).collect(),
            term: self.term,
            stored: self.stored.then_some(self.term),
            votes: self.all.chars().map(|c| (name(c), 1)).collect(),
            algorithm: self.algorithm,
            tie_breaker: TieBreaker::Lowest,
            heuristics: self.heuristics,
            revoked: self.revoked.iter().map(|n| [*n; 32]).collect(),
        };
        self.step(Input::Said(Trial::seat(who), Box::new(report), RTT))
    }

    /// Sends a report of each member.
    fn all_say(&mut self, number: u64, members: &str) -> String {
        let message: Vec<String> = members.chars().map(|who| self.report_of(who, number, members)).collect();
        message.join(", ")
    }

    fn after(&mut self, time: Duration) -> String {
        self.now = self.start + time;
        self.step(Input::Wake)
    }

    fn step(&mut self, input: Input) -> String {
        let seat = |seat: ConnectionId| u8::try_from(seat.0).map(char::from).unwrap();
        let words = self.court.step(self.now, input).into_iter().map(|output| match output {
            Output::Persist(grant) => format!("persist {}", grant.ring),
            Output::Tell(to, _, VoteDecision::Granted) => format!("{} granted", seat(to)),
            Output::Tell(to, _, VoteDecision::Waiting(_)) => format!("{} waits", seat(to)),
            Output::Tell(to, _, VoteDecision::Denied(why)) => format!("{} denied ({})", seat(to), &why[..10]),
            Output::Ask(to) => format!("ask {}", seat(to)),
            Output::Refuse(to, _) => format!("refuse {}", seat(to)),
            Output::Revoke(all) => format!("revoke {:?}", all.iter().map(|print| print[0]).collect::<Vec<_>>()),
        });
        words.collect::<Vec<_>>().join(", ")
    }
}

const MS: Duration = Duration::from_millis(1);

#[test]
fn the_survivor_of_a_power_cut_waits_for_an_answer_that_does_not_come() {
    let mut trial = Trial::new("ab");
    assert_eq!(trial.reports(5, "ab"), "persist 5/a, a granted");
    assert_eq!(trial.report_of('b', 5, "ab"), "persist 5/a, b granted", "b has stored the state too");
    assert_eq!(trial.reports(6, "b"), "ask a, b waits");
    assert_eq!(trial.court.deadline(), Some(trial.now + REPLY_TIMEOUT + 4 * RTT));
    assert_eq!(trial.after(54 * MS), "persist 6/b, b granted");
}

#[test]
fn the_partition_that_runs_the_services_wins() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    trial.reports(6, "a");
    trial.work = (0, 1);
    assert!(trial.reports(6, "b").starts_with("persist 6/b"));
}

#[test]
fn when_the_other_connection_is_known_to_be_gone_nobody_waits() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    trial.step(Input::Lost(Trial::seat('a')));
    trial.now += SETTLE_TIME;
    assert_eq!(trial.reports(6, "b"), "persist 6/b, b granted");
}

#[test]
fn of_two_halves_one_goes_on_and_the_other_never() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    assert_eq!(trial.reports(6, "b"), "ask a, b waits");
    // a is online, but has not noticed the split yet.
    assert_eq!(trial.reports(5, "ab"), "");
    assert_eq!(trial.after(100 * MS), "", "the decision waits for online nodes");
    assert_eq!(trial.reports(6, "a"), "persist 6/a, a granted, b denied (the votes )");
    // a may have failed, or may only be unreachable.
    assert_eq!(trial.step(Input::Lost(Trial::seat('a'))), "");
    assert_eq!(trial.after(3600 * 1000 * MS), "");
    // The nodes form one ring again.
    assert_eq!(trial.report_of('b', 8, "ab"), "persist 8/a, b granted");
}

#[test]
fn who_never_reports_a_new_view_is_not_waited_for_for_ever() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    trial.reports(6, "b");
    trial.report_of('a', 5, "ab");
    assert_eq!(trial.after(SETTLE_TIME - MS), "");
    assert_eq!(trial.after(SETTLE_TIME), "persist 6/b, b granted");
}

#[test]
fn the_half_whose_commands_succeed_is_preferred_to_the_tie_breaker() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    trial.heuristics = HeuristicsState::Running;
    trial.reports(6, "a");
    assert_eq!(trial.reports(6, "b"), "b waits");
    trial.heuristics = HeuristicsState::Passed(0);
    assert_eq!(trial.reports(6, "a"), "");
    trial.heuristics = HeuristicsState::Passed(1);
    assert_eq!(trial.reports(6, "b"), "persist 6/b, a denied (the votes ), b granted");
}

#[test]
fn the_greater_part_goes_on_and_a_part_that_the_vote_does_not_help_is_not_asked_about() {
    let mut trial = Trial::new("abcd");
    trial.all_say(5, "abcd");
    assert_eq!(trial.reports(6, "a"), "a denied (this parti)");
    assert_eq!(trial.reports(6, "bcd"), "persist 6/b, b granted");
    // With the default algorithm, two of four nodes can get the votes (ring 7), but a single one cannot (ring 8).
    assert_eq!(trial.reports(7, "bc"), "ask a, ask d, b waits", "a and d may have formed a ring");
    assert_eq!(trial.after(54 * MS), "persist 7/b, b granted");
    assert_eq!(trial.reports(8, "c"), "c denied (this parti)");
}

#[test]
fn the_last_man_standing_goes_on_and_the_larger_part_comes_first() {
    let mut trial = Trial::new("abcd");
    trial.algorithm = Algorithm::LastManStanding;
    trial.all_say(5, "abcd");
    assert_eq!(trial.reports(6, "a"), "ask b, ask c, ask d, a waits");
    assert_eq!(trial.reports(6, "bcd"), "persist 6/b, a denied (the votes ), b granted");
    trial.all_say(6, "bcd");
    assert_eq!(trial.reports(7, "cd"), "ask a, ask b, c waits");
    assert_eq!(trial.after(SETTLE_TIME), "persist 7/c, a denied (the votes ), c granted");
    trial.all_say(7, "cd");
    trial.start = trial.now;
    assert_eq!(trial.reports(8, "d"), "ask a, ask b, ask c, d waits");
    assert_eq!(trial.after(SETTLE_TIME), "persist 8/d, a denied (the votes ), d granted");
}

#[test]
fn without_memory_only_a_whole_cluster_gets_the_vote() {
    let mut trial = Trial::new("ab");
    assert_eq!(trial.reports(6, "a"), "a denied (the arbite)");
    assert_eq!(trial.reports(7, "ab"), "persist 7/a, a granted");
}

#[test]
fn a_restarted_arbiter_goes_on_where_it_was_and_gives_the_others_time_to_come_back() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    let grant = trial.court.grant().cloned();
    trial.court = Arbitration::new(grant, trial.now);
    trial.connect("b");
    assert_eq!(trial.reports(6, "b"), "b waits");
    trial.connect("a");
    assert_eq!(trial.reports(6, "a"), "persist 6/a, a granted, b denied (the votes )");
    let grant = trial.court.grant().cloned();
    trial.court = Arbitration::new(grant, trial.now);
    trial.connect("b");
    assert_eq!(trial.reports(6, "b"), "b denied (the votes )");
    trial.connect("a");
    assert_eq!(trial.reports(6, "a"), "a granted");
}

#[test]
fn a_ring_older_than_the_one_that_has_the_vote_never_gets_it() {
    let mut trial = Trial::new("abc");
    trial.algorithm = Algorithm::LastManStanding;
    trial.all_say(5, "abc");
    trial.all_say(7, "ab");
    trial.after(SETTLE_TIME);
    assert_eq!(trial.court.grant().map(|grant| grant.ring.number), Some(7));
    let grant = trial.court.grant().cloned();
    trial.court = Arbitration::new(grant, trial.now);
    trial.connect("c");
    trial.now += SETTLE_TIME;
    // c was suspended and still reports a ring that b has left.
    assert_eq!(trial.report_of('c', 6, "bc"), "c denied (the newer )");
}

#[test]
fn the_vote_goes_on_with_a_member_that_has_stored_what_was_agreed_on() {
    let mut trial = Trial::new("ab");
    trial.reports(5, "ab");
    trial.step(Input::Lost(Trial::seat('a')));
    trial.now += SETTLE_TIME;
    assert_eq!(trial.reports(6, "b"), "b denied (the votes )", "b has not reported that it stored the state");
    trial.connect("a");
    assert_eq!(trial.all_say(7, "ab"), "persist 7/a, a granted, persist 7/a, b granted");
    trial.step(Input::Lost(Trial::seat('a')));
    assert_eq!(trial.reports(8, "b"), "persist 8/b, b granted");
}

#[test]
fn a_part_in_which_nobody_has_stored_its_content_waits() {
    let mut trial = Trial::new("ab");
    trial.stored = false;
    assert_eq!(trial.reports(5, "ab"), "a waits");
    trial.stored = true;
    assert_eq!(trial.reports(5, "ab"), "persist 5/a, a granted");
}

#[test]
fn who_has_lost_its_disk_remembers_nothing() {
    let mut trial = Trial::new("abc");
    trial.algorithm = Algorithm::LastManStanding;
    trial.all_say(5, "abc");
    trial.step(Input::Lost(Trial::seat('c')));
    trial.now += SETTLE_TIME;
    trial.all_say(8, "ab");
    // a is offline. b returns with a new disk and forms a ring with c, which was offline.
    trial.step(Input::Lost(Trial::seat('a')));
    trial.connect("c");
    trial.blank = "b";
    assert_eq!(trial.all_say(12, "bc"), "b denied (the votes ), c denied (the votes )");
    trial.connect("a");
    assert_eq!(trial.reports(13, "abc"), "persist 13/a, a granted", "a view of all nodes always gets the votes");
}

#[test]
fn what_makes_no_sense_is_refused() {
    let mut trial = Trial::new("abc");
    assert_eq!(trial.report_of('c', 5, "ab"), "refuse c", "not a member of its own view");
    trial.all_say(5, "ab");
    assert_eq!(trial.report_of('c', 5, "abc"), "refuse c", "different members for the same ring");
    assert_eq!(trial.reports(5, "ax"), "refuse a", "not a configured node");
}

#[test]
fn what_the_ring_with_the_vote_calls_revoked_is_revoked_and_stays_so() {
    let mut trial = Trial::new("ab");
    trial.revoked = &[7];
    assert_eq!(trial.reports(5, "a"), "a denied (the arbite)", "reports of a view without the votes revoke nothing");
    assert_eq!(trial.reports(6, "ab"), "persist 6/a, a granted, revoke [7]");
    trial.revoked = &[];
    assert_eq!(trial.report_of('b', 6, "ab"), "persist 6/a, b granted", "b does not know of the revocation yet");
    trial.revoked = &[9];
    assert_eq!(trial.report_of('b', 6, "ab"), "revoke [7, 9]");
    assert_eq!(trial.report_of('b', 6, "ab"), "", "no second output for the same certificate");
    trial.court = Arbitration::new(trial.court.grant().cloned(), trial.now).with_revoked([[9; 32]].into());
    trial.connect("ab");
    assert_eq!(trial.report_of('b', 6, "ab"), "b granted", "an earlier incarnation has stored the revocation");
}

#[test]
fn nobody_revokes_more_than_a_cluster_can() {
    let mut trial = Trial::new("ab");
    let known = (0..MAX_REVOKED - 1).map(|n| std::array::from_fn(|i| if i < 4 { (n >> (8 * i)) as u8 } else { 1 }));
    trial.court = Arbitration::new(None, trial.now).with_revoked(known.collect());
    trial.connect("ab");
    trial.revoked = &[7, 9];
    assert!(trial.reports(6, "ab").contains("revoke"));
    assert_eq!(trial.court.revoked().len(), MAX_REVOKED);
    assert_eq!(trial.reports(6, "ab"), "", "certificates above the limit cause no further output");
}

#[test]
fn an_old_connection_says_nothing_any_more() {
    let mut trial = Trial::new("ab");
    trial.court.step(trial.now, Input::Connected(ConnectionId(1), node("a")));
    assert_eq!(trial.reports(5, "ab"), "");
    assert_eq!(trial.step(Input::Lost(Trial::seat('a'))), "");
    assert!(trial.court.node_statuses()[&node("a")].connected);
}

#[test]
fn a_view_is_over_as_soon_as_anybody_names_one_of_its_members_in_a_newer_one() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    trial.step(Input::Lost(Trial::seat('a')));
    trial.now += SETTLE_TIME;
    trial.reports(6, "b");
    trial.connect("a");
    assert_eq!(trial.report_of('a', 7, "ab"), "persist 7/a, a granted", "before b reports the new ring");
}

#[test]
fn a_ring_that_all_nodes_report_gets_the_votes_whatever_its_term() {
    let mut trial = Trial::new("ab");
    trial.all_say(5, "ab");
    assert!(trial.report_of('b', 1 << 59, "ab").contains("b granted"), "a stolen key was used");
    trial.connect("b");
    assert!(!trial.reports(6, "ab").contains("granted"), "this report could be an old one");
    assert_eq!(trial.report_of('b', 6, "ab"), "persist 6/a, a granted, b granted");
}

#[test]
fn a_higher_epoch_takes_the_votes_and_the_old_one_never_gets_them_back() {
    let mut trial = Trial::new("ab");
    trial.all_say(2000, "ab");
    trial.step(Input::Lost(Trial::seat('a')));
    assert_eq!(trial.reports(2001, "b"), "persist 2001/b, b granted");
    trial.step(Input::Lost(Trial::seat('b')));
    trial.connect("a");
    trial.term.epoch = 1;
    assert_eq!(trial.reports(7, "a"), "persist 7/a, a granted");
    trial.step(Input::Lost(Trial::seat('a')));
    trial.connect("b");
    trial.term.epoch = 0;
    assert_eq!(trial.reports(3000, "b"), "b denied (quorum was)");
}

#[test]
fn a_holder_with_an_old_disk_does_not_get_the_votes() {
    let mut trial = Trial::new("ab");
    trial.term.view = 5;
    trial.all_say(5, "ab");
    trial.step(Input::Lost(Trial::seat('a')));
    trial.term.view = 2;
    assert_eq!(trial.reports(1030, "b"), "b denied (the votes )");
}
