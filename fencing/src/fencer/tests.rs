//! Tests on virtual time: each one passes inputs to a fencer and checks its outputs.

use super::*;

const TIMEOUT: Duration = Duration::from_secs(60);
const SECOND: Duration = Duration::from_secs(1);

/// Four nodes: `d` has a BMC, then two power strips; `c` a BMC only; `b` a BMC with a delay; `a` nothing.
const FILE: &str = r#"
[cluster]
name = "story"
[nodes.a]
addresses = ["10.0.0.1"]
[nodes.b]
addresses = ["10.0.0.2"]
[nodes.c]
addresses = ["10.0.0.3"]
[nodes.d]
addresses = ["10.0.0.4"]
fencing = [["bmc"], ["left", "right"]]
[fencing.bmc]
agent = "fence_ipmilan"
nodes = ["c", "d"]
[fencing.slow]
agent = "fence_ipmilan"
nodes = ["b"]
delay = "5s"
[fencing.left]
agent = "fence_apc"
nodes = { d = "3" }
[fencing.right]
agent = "fence_apc"
nodes = { d = "4" }
"#;

/// A rack: `c` and `d` have their power from the same two strips.
const RACK: &str = r#"
[cluster]
name = "rack"
[nodes.a]
addresses = ["10.0.0.1"]
[nodes.b]
addresses = ["10.0.0.2"]
[nodes.c]
addresses = ["10.0.0.3"]
fencing = [["left", "right"]]
[nodes.d]
addresses = ["10.0.0.4"]
fencing = [["left", "right"]]
[fencing.left]
agent = "fence_left"
nodes = ["c", "d"]
[fencing.right]
agent = "fence_right"
nodes = ["c", "d"]
"#;

/// Metadata of all agents, unless a test sets others.
const METADATA: &str = "<resource-agent name=\"fence\"><actions><action name=\"on\" automatic=\"0\"/><action \
                        name=\"off\"/><action name=\"reboot\"/></actions></resource-agent>";

struct Story {
    fencer: Fencer,
    /// Number of invocations that read metadata at the start. The tests count all other invocations from 1.
    read: u64,
    now: Instant,
    open: Vec<FencingRequest>,
    candidates: Vec<NodeId>,
    entries: Vec<UnfencingStep>,
}

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn nodes(names: &str) -> Vec<NodeId> {
    names.split_whitespace().map(node).collect()
}

impl Story {
    fn new(me: &str) -> Story {
        Story::of(me, FILE)
    }

    fn of(me: &str, file: &str) -> Story {
        Story::with(me, file, METADATA)
    }

    /// Starts a test in which all agents have this metadata.
    fn with(me: &str, file: &str, metadata: &str) -> Story {
        let mut story = Story::unread(me, file);
        (1..=story.read).for_each(|invocation| story.describe(invocation, metadata));
        story
    }

    /// Passes the metadata of an agent to the fencer. Agents are read in the order of their names.
    fn describe(&mut self, invocation: u64, metadata: &str) {
        let stdout = metadata.to_owned();
        let finished = InvocationResult { exit: Exit::Code(0), stdout, stderr: String::new(), elapsed: Duration::ZERO };
        assert!(
            self.fencer
                .step(self.now, Input::InvocationDone { invocation: InvocationId(invocation), finished })
                .is_empty()
        );
    }

    /// Starts a test before the metadata of the agents is read.
    fn unread(me: &str, file: &str) -> Story {
        let options = FencerOptions { me: node(me), agent_directories: vec!["/usr/sbin".into()] };
        #[expect(clippy::disallowed_methods, reason = "tests need a start time, and any will do")]
        let now = Instant::now();
        let mut fencer = Fencer::new(options, 7);
        let parsed = config::parse(file);
        let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
        let read = fencer.step(now, Input::Configured(Arc::new(config))).len() as u64;
        Story { fencer, read, now, open: Vec::new(), candidates: nodes("a b c"), entries: Vec::new() }
    }

    /// Returns one line for each output.
    fn step(&mut self, input: Input) -> Vec<String> {
        let outputs = self.fencer.step(self.now, input);
        let read = self.read;
        outputs
            .into_iter()
            .map(|output| match output {
                Output::Start { id, invocation } => {
                    let stdin = invocation.stdin.unwrap();
                    let value = |key: &str| stdin.lines().find_map(|l| l.strip_prefix(key)).unwrap().to_owned();
                    let agent = invocation.program.display();
                    let number = id.0 - read;
                    format!("start {number} {agent} {} {} {}", value("action="), value("nodename="), value("plug="))
                }
                Output::Kill(id) if id.0 <= read => format!("kill metadata {}", id.0),
                Output::Kill(id) => format!("kill {}", id.0 - read),
                Output::Unfenced(attempt) => {
                    let result = attempt.result.map_or_else(|why| why, |()| "ok".to_owned());
                    format!("{} unfenced by {}, attempt {}: {result}", attempt.node, attempt.device, attempt.number)
                }
                Output::Checked(check) => {
                    let result = check.result.map_or_else(|why| why, |()| "ok".to_owned());
                    format!("{} for {}: {result}", check.device, check.target)
                }
                Output::Attempted(attempt) => {
                    let devices: Vec<&str> = attempt.devices.iter().map(DeviceId::as_str).collect();
                    let result = attempt.result.map_or_else(|why| why, |()| "ok".to_owned());
                    format!(
                        "attempt {} of {} by {} with {devices:?}: {result}",
                        attempt.number, attempt.request.0, attempt.by
                    )
                }
            })
            .collect()
    }

    fn situation(&mut self) -> Vec<String> {
        let (open, candidates, entries) = (self.open.clone(), self.candidates.clone(), self.entries.clone());
        self.step(Input::Situation { open, candidates, entries })
    }

    fn request(&mut self, id: u64, target: &str, action: FencingAction) -> Vec<String> {
        self.open.push(FencingRequest {
            id: RequestId(id),
            target: node(target),
            incarnation: None,
            action,
            reason: "lost".to_owned(),
            wall_ms: 0,
            failed_attempts: 0,
            last_failure: None,
            head_start: Duration::ZERO,
        });
        self.situation()
    }

    /// Sets the number of failed attempts of a request.
    fn failed(&mut self, id: u64, attempts: u32) -> Vec<String> {
        let request = self.open.iter_mut().find(|request| request.id.0 == id).unwrap();
        request.failed_attempts = attempts;
        self.situation()
    }

    /// Closes a fencing request.
    fn closed(&mut self, id: u64) -> Vec<String> {
        self.open.retain(|request| request.id.0 != id);
        self.situation()
    }

    fn exits(&mut self, invocation: u64, code: i32) -> Vec<String> {
        self.exits_with(invocation, code, if code == 0 { "" } else { "it is broken\n" })
    }

    fn exits_with(&mut self, invocation: u64, code: i32, stderr: &str) -> Vec<String> {
        let finished = InvocationResult {
            exit: Exit::Code(code),
            stdout: String::new(),
            stderr: stderr.to_owned(),
            elapsed: SECOND,
        };
        self.step(Input::InvocationDone { invocation: InvocationId(invocation + self.read), finished })
    }

    /// Advances the time to the deadline, which must be `after` from now.
    fn sleep(&mut self, after: Duration) -> Vec<String> {
        let deadline = self.fencer.deadline().expect("something is due");
        assert_eq!(deadline.saturating_duration_since(self.now), after);
        self.now = deadline;
        self.step(Input::Wake)
    }
}

const NOTHING: [&str; 0] = [];

#[test]
fn the_first_candidate_acts_at_once_and_the_others_watch() {
    let mut dc = Story::new("a");
    let mut other = Story::new("b");
    assert_eq!(dc.request(1, "d", FencingAction::Reboot), ["start 1 fence_ipmilan reboot d d"]);
    assert_eq!(other.request(1, "d", FencingAction::Reboot), NOTHING);
    assert_eq!(other.fencer.deadline(), None);
    assert_eq!(dc.situation(), NOTHING, "the same situation again changes nothing");
    dc.now += 3 * SECOND;
    assert_eq!(dc.exits(1, 0), ["attempt 0 of 1 by a with [\"bmc\"]: ok"]);
    assert_eq!(dc.situation(), NOTHING, "the request is still open");
    assert_eq!(dc.closed(1), NOTHING);
    assert_eq!(dc.fencer.deadline(), None);
}

#[test]
fn off_is_asked_when_off_is_wanted() {
    let mut story = Story::new("a");
    assert_eq!(story.request(1, "c", FencingAction::Off), ["start 1 fence_ipmilan off c c"]);
}

#[test]
fn the_target_never_acts_on_itself() {
    let mut story = Story::new("c");
    story.candidates = nodes("c");
    assert_eq!(story.request(1, "c", FencingAction::Off), NOTHING);
    let mut story = Story::new("a");
    story.candidates = nodes("c a");
    assert_eq!(story.request(1, "c", FencingAction::Off).len(), 1, "the first candidate other than the target");
}

#[test]
fn levels_then_nodes_take_their_turns_and_pauses_grow() {
    let mut story = Story::new("a");
    story.candidates = nodes("a b");
    story.request(1, "d", FencingAction::Off);
    assert_eq!(story.exits(1, 1), ["attempt 0 of 1 by a with [\"bmc\"]: bmc off: it is broken"]);
    assert_eq!(story.failed(1, 1), ["start 2 fence_apc off d 3"], "the second level");
    assert_eq!(story.exits(2, 1), ["attempt 1 of 1 by a with [\"left\"]: left off: it is broken"]);
    assert_eq!(story.failed(1, 2), NOTHING, "the other node's turn");
    assert_eq!(story.failed(1, 3), NOTHING);
    assert_eq!(story.failed(1, 4), NOTHING, "the first round has ended");
    assert_eq!(story.sleep(SECOND), ["start 3 fence_ipmilan off d d"]);
    story.exits(3, 1);
    story.failed(1, 7);
    assert_eq!(story.failed(1, 8), NOTHING);
    assert_eq!(story.sleep(2 * SECOND), ["start 4 fence_ipmilan off d d"]);
    story.exits(4, 1);
    story.failed(1, 4 * 1000);
    assert_eq!(story.sleep(30 * SECOND), ["start 5 fence_ipmilan off d d"]);
    story.exits(5, 1);
    story.failed(1, u32::MAX / 8 * 8);
    assert_eq!(story.sleep(30 * SECOND).len(), 1, "no number is too large");
}

#[test]
fn several_devices_reboot_as_off_of_all_then_on_of_all() {
    let mut story = Story::new("a");
    story.request(1, "d", FencingAction::Reboot);
    story.exits(1, 1);
    assert_eq!(story.failed(1, 1), ["start 2 fence_apc off d 3"]);
    assert_eq!(story.exits(2, 0), ["start 3 fence_apc off d 4"]);
    assert_eq!(
        story.exits(3, 0),
        ["attempt 1 of 1 by a with [\"left\", \"right\"]: ok", "start 4 fence_apc on d 3"],
        "the report does not wait for the power to return"
    );
    assert_eq!(story.closed(1), NOTHING, "the devices are still switched on");
    assert_eq!(story.exits(4, 1), ["start 5 fence_apc on d 4"]);
    assert_eq!(story.exits(5, 0), NOTHING);
    let notices = story.fencer.take_notices();
    assert_eq!(notices, ["node d was fenced, but a device did not switch it on again: left on: it is broken"]);
    assert!(story.fencer.take_notices().is_empty());
    assert_eq!(story.fencer.deadline(), None);
}

#[test]
fn all_devices_of_a_level_must_confirm() {
    let mut story = Story::new("a");
    story.request(1, "d", FencingAction::Off);
    story.exits(1, 1);
    story.failed(1, 1);
    story.exits(2, 0);
    assert_eq!(story.exits(3, 1), ["attempt 1 of 1 by a with [\"left\", \"right\"]: right off: it is broken"]);
    assert!(story.fencer.restoring.is_empty(), "`off` was requested");
}

#[test]
fn a_delay_is_waited_for() {
    let mut story = Story::new("a");
    assert_eq!(story.request(1, "b", FencingAction::Reboot), NOTHING);
    assert_eq!(story.sleep(5 * SECOND), ["start 1 fence_ipmilan reboot b b"]);
    let mut story = Story::new("a");
    story.request(1, "b", FencingAction::Reboot);
    assert_eq!(story.closed(1), NOTHING);
    assert_eq!(story.fencer.deadline(), None, "the node returned in the meantime");
}

#[test]
fn a_request_that_disappears_kills_its_invocation() {
    let mut story = Story::new("a");
    story.request(1, "d", FencingAction::Reboot);
    assert_eq!(story.closed(1), ["kill 1"]);
    assert_eq!(story.exits(1, 0), NOTHING, "a late result is ignored");
}

#[test]
fn a_reboot_given_up_half_way_leaves_no_device_off() {
    let mut story = Story::new("a");
    story.request(1, "d", FencingAction::Reboot);
    story.exits(1, 1);
    story.failed(1, 1);
    story.exits(2, 0);
    assert_eq!(story.closed(1), ["kill 3", "start 4 fence_apc on d 3"]);
    assert_eq!(story.exits(4, 0), ["start 5 fence_apc on d 4"], "it may have switched off before the agent was killed");
}

#[test]
fn a_node_that_is_lost_again_gets_no_power_back_between_two_devices() {
    let mut story = Story::of("a", RACK);
    assert_eq!(story.request(1, "c", FencingAction::Reboot), ["start 1 fence_left off c c"]);
    assert_eq!(story.request(2, "d", FencingAction::Reboot), NOTHING);
    assert_eq!(story.exits(1, 0), ["start 2 fence_right off c c", "start 3 fence_left off d d"]);
    assert_eq!(story.closed(1), ["kill 2"], "the node returned: the left strip must switch it on, but is busy");
    assert_eq!(story.request(3, "c", FencingAction::Reboot), NOTHING);
    assert_eq!(story.exits(3, 0), ["start 4 fence_right off d d", "start 5 fence_left off c c"]);
    assert_eq!(story.exits(5, 0), NOTHING, "the left strip is free, but stays off until the right one has replied");
    assert_eq!(
        story.exits(4, 0),
        [
            "attempt 0 of 2 by a with [\"left\", \"right\"]: ok",
            "start 6 fence_right off c c",
            "start 7 fence_left on d d"
        ]
    );
    assert_eq!(story.exits(6, 0), ["attempt 0 of 3 by a with [\"left\", \"right\"]: ok"]);
    assert_eq!(story.exits(7, 0), ["start 8 fence_right on d d", "start 9 fence_left on c c"]);
    assert_eq!(story.exits(8, 0), NOTHING);
    assert_eq!(story.exits(9, 0), ["start 10 fence_right on c c"]);
    assert_eq!(story.exits(10, 0), NOTHING);
    assert!(story.fencer.restoring.is_empty() && story.fencer.take_notices().is_empty());
}

#[test]
fn who_is_to_be_cut_off_again_waits_for_the_device_that_is_asked_to_switch_on() {
    for (candidates, next) in [("a b", vec!["start 4 fence_left off c c"]), ("b a", vec![])] {
        let mut story = Story::of("a", RACK);
        story.request(1, "c", FencingAction::Reboot);
        story.exits(1, 0);
        assert_eq!(story.exits(2, 0).last().unwrap(), "start 3 fence_left on c c");
        assert_eq!(story.closed(1), NOTHING);
        story.candidates = nodes(candidates);
        assert_eq!(story.request(2, "c", FencingAction::Reboot), ["kill 3"]);
        assert_eq!(story.situation(), NOTHING);
        assert_eq!(story.fencer.deadline(), Some(story.now + TIMEOUT + GRACE_PERIOD));
        assert_eq!(story.exits(3, 1), next, "the right strip is not switched on");
        assert!(story.fencer.restoring.is_empty() && story.fencer.take_notices().is_empty());
    }
    // The same applies if a different device is switching on, and the first one to switch off is free.
    let mut story = Story::of("a", RACK);
    story.request(1, "c", FencingAction::Reboot);
    story.exits(1, 0);
    story.exits(2, 0);
    assert_eq!(story.exits(3, 0), ["start 4 fence_right on c c"]);
    story.closed(1);
    assert_eq!(story.request(2, "c", FencingAction::Reboot), ["kill 4"]);
    assert_eq!(story.exits(4, 1), ["start 5 fence_left off c c"]);
}

#[test]
fn without_quorum_nobody_gets_power() {
    let mut story = Story::of("a", RACK);
    story.request(1, "c", FencingAction::Reboot);
    story.exits(1, 0);
    assert_eq!(story.exits(2, 0).last().unwrap(), "start 3 fence_left on c c");
    story.candidates.clear();
    assert_eq!(story.situation(), ["kill 3"]);
    assert_eq!(story.situation(), NOTHING);
    assert_eq!(story.exits(3, 1), NOTHING);
    assert_eq!(story.fencer.take_notices().len(), 1, "one notice for the operator");
    assert!(story.fencer.restoring.is_empty());
    let mut story = Story::of("a", RACK);
    story.request(1, "c", FencingAction::Reboot);
    story.exits(1, 0);
    story.candidates.clear();
    assert_eq!(story.closed(1), ["kill 2"], "the left strip stays off");
    assert_eq!(story.fencer.deadline(), None);
}

#[test]
fn without_quorum_nothing_is_shot() {
    let mut story = Story::new("a");
    story.candidates = Vec::new();
    assert_eq!(story.request(1, "d", FencingAction::Reboot), NOTHING);
    story.candidates = nodes("a b c");
    assert_eq!(story.situation().len(), 1);
    story.candidates = Vec::new();
    assert_eq!(story.situation(), ["kill 1"]);
    assert_eq!(story.fencer.deadline(), None);
    story.candidates = nodes("a b c");
    assert_eq!(story.situation(), ["start 2 fence_ipmilan reboot d d"], "unreported attempts are repeated");
}

#[test]
fn an_attempt_moves_to_another_node_with_the_members() {
    let mut story = Story::new("b");
    assert_eq!(story.request(1, "d", FencingAction::Reboot), NOTHING);
    story.candidates = nodes("b c");
    assert_eq!(story.situation(), ["start 1 fence_ipmilan reboot d d"], "the first candidate was lost");
    story.candidates = nodes("c b");
    assert_eq!(story.situation(), ["kill 1"], "exactly one node acts");
}

#[test]
fn an_answer_is_told_again_to_new_members() {
    let mut story = Story::new("a");
    story.request(1, "c", FencingAction::Reboot);
    let told = story.exits(1, 0);
    story.candidates = nodes("b a");
    assert_eq!(story.situation(), told);
    story.candidates = Vec::new();
    assert_eq!(story.situation(), NOTHING);
    story.candidates = nodes("a b");
    assert_eq!(story.situation(), told, "the agent does not run again");
}

#[test]
fn a_node_without_a_device_is_told_again_and_again_but_never_busily() {
    let mut story = Story::new("b");
    story.candidates = nodes("b c d");
    let lines = story.request(1, "a", FencingAction::Reboot);
    assert_eq!(
        lines,
        ["attempt 0 of 1 by b with []: no fence device for a; add one, or switch the node off and run: \
          paceline fencing confirm a"]
    );
    for (attempts, pause) in [(1, 1), (2, 2), (3, 4), (4, 8), (5, 16), (6, 30), (7, 30)] {
        assert_eq!(story.failed(1, attempts), NOTHING);
        assert_eq!(story.sleep(pause * SECOND).len(), 1);
    }
}

#[test]
fn an_agent_that_never_answers_is_given_up() {
    let mut story = Story::new("a");
    story.request(1, "c", FencingAction::Reboot);
    let lines = story.sleep(TIMEOUT + GRACE_PERIOD);
    assert_eq!(lines[0], "kill 1");
    assert!(lines[1].ends_with("fence_ipmilan did not finish within 60s and was killed"), "{lines:?}");
}

#[test]
fn a_device_is_asked_one_thing_at_a_time() {
    let mut story = Story::new("a");
    story.candidates = nodes("a b");
    assert_eq!(story.request(1, "c", FencingAction::Reboot), ["start 1 fence_ipmilan reboot c c"]);
    assert_eq!(story.request(2, "d", FencingAction::Reboot), NOTHING, "the same BMC");
    assert_eq!(story.fencer.deadline(), Some(story.now + TIMEOUT + GRACE_PERIOD), "no busy waiting");
    assert_eq!(story.exits(1, 0), ["attempt 0 of 1 by a with [\"bmc\"]: ok", "start 2 fence_ipmilan reboot d d"]);
}

#[test]
fn a_device_that_cannot_be_asked_is_a_failure_in_words() {
    let mut story = Story::new("a");
    let mut config = config::parse(FILE).config.unwrap();
    let bmc = config.devices.values_mut().find(|device| device.name.as_str() == "bmc").unwrap();
    bmc.params.insert("password".to_owned(), "two\nlines".to_owned());
    story.step(Input::Configured(Arc::new(config)));
    let lines = story.request(1, "c", FencingAction::Reboot);
    assert!(lines.len() == 1 && lines[0].contains("more than one line") && !lines[0].contains("two"), "{lines:?}");
}

#[test]
fn exactly_one_node_acts_whatever_the_number() {
    let config = config::parse(FILE).config.unwrap();
    for candidates in ["a b c", "c a b d", "d c", "b"] {
        let candidates = nodes(candidates);
        for number in 0..40 {
            let by = next_attempt(&config, &candidates, &node("d"), number).unwrap().by;
            assert!(candidates.contains(by) && *by != node("d"));
        }
    }
    assert_eq!(next_attempt(&config, &nodes("d"), &node("d"), 0), None);
}

/// Members that know the same requests and candidates never run an attempt at the same time.
#[test]
fn members_that_see_the_same_never_act_together() {
    let mut members: Vec<Story> = ["a", "b", "c"].into_iter().map(Story::new).collect();
    let mut running: BTreeMap<(usize, u64), u64> = BTreeMap::new();
    let mut tried = BTreeSet::new();
    let views = ["a b c", "b c", "c a b", "", "a c", "b a c"];
    for round in 0..60_usize {
        let (candidates, failed) = (nodes(views[round % views.len()]), u32::try_from(round / 4).unwrap());
        for (index, member) in members.iter_mut().enumerate() {
            member.candidates.clone_from(&candidates);
            member.now += Duration::from_secs(40);
            let mut lines =
                if member.open.is_empty() { member.request(1, "d", FencingAction::Off) } else { Vec::new() };
            lines.extend(member.failed(1, failed));
            lines.extend(member.step(Input::Wake));
            for line in lines {
                let words: Vec<&str> = line.split(' ').collect();
                match words[0] {
                    "start" => assert!(running.insert((index, words[1].parse().unwrap()), 1).is_none()),
                    "kill" => assert!(running.remove(&(index, words[1].parse().unwrap())).is_some()),
                    _ => {}
                }
                tried.insert(index);
            }
        }
        // The members received the change one after the other. Now that all have it, at most one may be acting.
        let acting: BTreeSet<usize> = running.keys().map(|(index, _)| *index).collect();
        assert!(acting.len() <= 1, "round {round}: {acting:?}");
        assert!(!candidates.is_empty() || acting.is_empty(), "round {round}: no quorum");
    }
    assert_eq!(tried.len(), 3, "every member made an attempt");
}

/// Metadata of an agent that blocks a switch port.
const PORT: &str = "<resource-agent name=\"fence\"><parameters><parameter name=\"missing_as_off\"><content \
                    type=\"boolean\"/></parameter></parameters><actions><action name=\"on\" automatic=\"1\"/><action \
                    name=\"off\"/></actions></resource-agent>";

#[test]
fn an_agent_without_reboot_is_asked_for_off() {
    let mut story = Story::with("a", FILE, PORT);
    assert_eq!(story.request(1, "c", FencingAction::Reboot), ["start 1 fence_ipmilan off c c"]);
    let finished =
        InvocationResult { exit: Exit::Code(0), stdout: String::new(), stderr: String::new(), elapsed: SECOND };
    let told =
        story.fencer.step(story.now, Input::InvocationDone { invocation: InvocationId(1 + story.read), finished });
    assert!(matches!(&told[..], [Output::Attempted(FencingAttempt { action: FencingAction::Off, .. })]), "{told:?}");
    assert!(story.fencer.restoring.is_empty(), "it is unfenced when it joins, not before");
}

#[test]
fn an_agent_that_would_do_both_halves_of_a_reboot_confirms_after_the_first() {
    let method = "<parameters><parameter name=\"method\"><content type=\"select\" default=\"onoff\"/></parameter>\
                  </parameters><actions>";
    let mut story = Story::with("a", FILE, &METADATA.replace("<actions>", method));
    assert_eq!(story.request(1, "c", FencingAction::Reboot), ["start 1 fence_ipmilan off c c"]);
    let on = ["attempt 0 of 1 by a with [\"bmc\"]: ok", "start 2 fence_ipmilan on c c"];
    assert_eq!(story.exits(1, 0), on);
}

#[test]
fn an_attempt_waits_until_its_agent_has_described_itself_but_not_for_ever() {
    let mut story = Story::unread("a", FILE);
    assert_eq!(story.request(1, "c", FencingAction::Reboot), NOTHING);
    let limit = agent::metadata_invocation("fence_apc", &[]).timeout + GRACE_PERIOD;
    let lines = story.sleep(limit);
    assert_eq!(lines.last().unwrap(), "start 1 fence_ipmilan reboot c c", "as if there were no metadata");
}

fn entry(node: &str, automatic_on: UnfencingMode, number: u32) -> UnfencingStep {
    let device = DeviceId::new("bmc").unwrap();
    UnfencingStep { node: self::node(node), incarnation: membership::Incarnation(7), device, automatic_on, number }
}

#[test]
fn a_node_is_let_in_by_one_member() {
    let ask = |me: &str, automatic_on: UnfencingMode, number: u32| {
        let mut story = Story::with(me, FILE, PORT);
        story.entries = vec![entry("c", automatic_on, number)];
        let at_once = story.situation();
        if number == 0 { at_once } else { story.sleep(SECOND) }
    };
    let asked = ["start 1 fence_ipmilan on c c"];
    assert_eq!(ask("a", UnfencingMode::Anywhere, 0), asked);
    assert_eq!(ask("b", UnfencingMode::Anywhere, 0), NOTHING);
    assert_eq!(ask("c", UnfencingMode::Anywhere, 0), NOTHING);
    assert_eq!(ask("b", UnfencingMode::Anywhere, 1), asked, "after a pause, by the next node");
    assert_eq!(ask("c", UnfencingMode::OnTarget, 0), asked);
    assert_eq!(ask("a", UnfencingMode::OnTarget, 0), NOTHING);
}

#[test]
fn who_is_cut_off_again_waits_for_the_device_that_is_letting_it_in() {
    let mut story = Story::with("a", FILE, PORT);
    story.entries = vec![entry("c", UnfencingMode::Anywhere, 0)];
    assert_eq!(story.situation(), ["start 1 fence_ipmilan on c c"]);
    story.entries.clear();
    assert_eq!(story.request(1, "c", FencingAction::Off), ["kill 1"]);
    assert_eq!(story.exits(1, 1), ["start 2 fence_ipmilan off c c"]);
    assert_eq!(story.exits(2, 0).len(), 1);
    story.closed(1);
    story.entries = vec![entry("c", UnfencingMode::Anywhere, 0)];
    assert_eq!(story.situation(), ["start 3 fence_ipmilan on c c"]);
    assert_eq!(story.exits(3, 0), ["c unfenced by bmc, attempt 0: ok"]);
    assert_eq!(story.situation(), NOTHING, "the result was already reported");
    story.candidates = nodes("b a");
    assert_eq!(story.situation(), ["c unfenced by bmc, attempt 0: ok"], "reported again to new members");
}

const TELLING: &str = "<resource-agent name=\"fence\"><actions><action name=\"on\" automatic=\"0\"/><action \
                       name=\"off\"/><action name=\"reboot\"/><action name=\"status\"/></actions></resource-agent>";

#[test]
fn devices_are_asked_whether_they_would_cut_off_the_others() {
    let mut story = Story::with("a", FILE, TELLING);
    assert_eq!(story.situation(), NOTHING);
    assert_eq!(story.sleep(2 * SECOND), ["start 1 fence_ipmilan status b b", "start 2 fence_ipmilan status c c"]);
    assert_eq!(story.exits(1, 0), ["slow for b: ok"]);
    let other = "bmc reports that c is off, but it is running: the plug may belong to another host";
    assert_eq!(story.exits(2, 2), [format!("bmc for c: {other}")]);
    // The members take turns: this one repeats its first check after one interval, and later ones after two.
    assert_eq!(story.sleep(20 * SECOND).len(), 2);
    assert_eq!(story.exits(3, 0), NOTHING, "the result has not changed");
    assert_eq!(story.exits(4, 0), ["bmc for c: ok"]);
    assert_eq!(story.sleep(40 * SECOND).len(), 2);
    assert_eq!((story.exits(5, 1), story.exits(6, 0)), (vec![], vec![]), "a single failure is not reported");
    assert_eq!(story.sleep(5 * SECOND), ["start 7 fence_ipmilan status b b"]);
    assert_eq!(story.exits(7, 1), ["slow for b: slow status: it is broken"]);
}

#[test]
fn checks_pause_after_a_refused_login_until_the_device_changes() {
    let configure =
        |story: &mut Story, file: &str| story.step(Input::Configured(Arc::new(config::parse(file).config.unwrap())));
    let mut story = Story::with("a", FILE, TELLING);
    story.candidates = nodes("a b");
    story.situation();
    assert_eq!(story.sleep(2 * SECOND), ["start 1 fence_ipmilan status b b"]);
    story.exits(1, 0);
    story.sleep(20 * SECOND);
    let reported = "slow for b: slow status: login failed; checks are rare now, to avoid a lock";
    assert_eq!(story.exits_with(2, 1, "login failed"), [reported], "the first refusal is not repeated");
    // Neither a new view nor another change ends the pause.
    for candidates in ["", "a b"] {
        story.candidates = nodes(candidates);
        story.situation();
    }
    configure(&mut story, FILE);
    assert_eq!(story.sleep(15 * 60 * SECOND), ["start 3 fence_ipmilan status b b"]);
    story.exits_with(3, 1, "login failed");
    configure(&mut story, &FILE.replace("delay = \"5s\"", "params = { password = \"new\" }"));
    assert_eq!(story.sleep(2 * SECOND), ["start 4 fence_ipmilan status b b"]);
}

#[test]
fn a_device_that_is_needed_is_not_asked_for_anything_else() {
    let mut story = Story::with("a", FILE, TELLING);
    story.situation();
    story.sleep(2 * SECOND);
    assert_eq!(story.request(1, "c", FencingAction::Off), ["kill 1", "kill 2", "start 3 fence_ipmilan off c c"]);
    assert_eq!((story.exits(2, 1), story.exits(1, 0)), (vec![], vec![]));
    assert_eq!(story.exits(3, 0), ["attempt 0 of 1 by a with [\"bmc\"]: ok"]);
    assert_eq!(story.fencer.deadline(), None, "no checks while a request is open");
}

#[test]
fn the_first_device_that_confirms_is_enough_where_that_is_allowed() {
    let level = "[[fencing-level]]\nnode = \"c\"\nindex = 1\ndevices = [\"left\", \"right\"]\nconfirm = \"any\"\n";
    let file = RACK.replacen("fencing = [[\"left\", \"right\"]]", "", 1) + level;
    let mut story = Story::of("a", &file);
    let both = ["start 1 fence_left off c c", "start 2 fence_right off c c"];
    assert_eq!(story.request(1, "c", FencingAction::Reboot), both, "at the same time");
    assert_eq!(story.exits(1, 1), NOTHING, "the other device may still succeed");
    assert_eq!(
        story.exits(2, 0),
        ["attempt 0 of 1 by a with [\"right\"]: ok", "start 3 fence_left on c c"],
        "the left strip may have switched off despite its error"
    );
    assert_eq!(story.exits(3, 0), ["start 4 fence_right on c c"]);

    let mut story = Story::of("a", &file);
    story.request(1, "c", FencingAction::Reboot);
    let told = ["attempt 0 of 1 by a with [\"left\"]: ok", "kill 2", "start 3 fence_left on c c"];
    let mut answered = story.exits(1, 0);
    answered.sort_unstable();
    assert_eq!(answered, told);
    assert_eq!(story.exits(3, 0), NOTHING, "the right strip is still switching off");
    assert_eq!(story.exits(2, 1), ["start 4 fence_right on c c"]);

    let mut story = Story::of("a", &file);
    story.request(1, "c", FencingAction::Off);
    story.exits(2, 1);
    let both = "attempt 0 of 1 by a with [\"right\", \"left\"]: right off: it is broken; left off: it is broken";
    assert_eq!(story.exits(1, 1), [both]);
}

/// Metadata of an agent that writes a message on a disk, which `on` cannot revoke.
const MESSAGE: &str = "<resource-agent name=\"fence\"><actions><action name=\"off\"/><action name=\"reboot\"/></actions></resource-agent>";

#[test]
fn a_node_comes_back_whichever_of_several_devices_confirms() {
    let level = "[[fencing-level]]\nnode = \"c\"\nindex = 1\ndevices = [\"left\", \"right\"]\nconfirm = \"any\"\n";
    let file = RACK.replacen("fencing = [[\"left\", \"right\"]]", "", 1) + level;
    let story = || {
        let mut story = Story::unread("a", &file);
        story.describe(1, METADATA);
        story.describe(2, MESSAGE);
        story
    };
    let both = ["start 1 fence_left off c c", "start 2 fence_right reboot c c"];
    let mut board_first = story();
    assert_eq!(board_first.request(1, "c", FencingAction::Reboot), both);
    let told = ["attempt 0 of 1 by a with [\"left\"]: ok", "kill 2", "start 3 fence_left on c c"];
    let mut answered = board_first.exits(1, 0);
    answered.sort_unstable();
    assert_eq!(answered, told);
    assert_eq!((board_first.exits(2, 1), board_first.exits(3, 0)), (vec![], vec![]));

    let mut message_first = story();
    message_first.request(1, "c", FencingAction::Reboot);
    let mut answered = message_first.exits(2, 0);
    answered.sort_unstable();
    assert_eq!(answered, ["attempt 0 of 1 by a with [\"right\"]: ok", "kill 1"]);
    assert_eq!(message_first.exits(1, 1), ["start 3 fence_left on c c"], "it may have switched off despite its error");

    let off = ["start 1 fence_left off c c", "start 2 fence_right off c c"];
    assert_eq!(story().request(1, "c", FencingAction::Off), off, "the node must stay off");
}

#[test]
fn what_a_failed_level_has_switched_off_gets_its_power_back() {
    let file = RACK.replacen("[[\"left\", \"right\"]]", "[[\"left\", \"right\"], [\"bmc\"]]", 1)
        + "[fencing.bmc]\nagent = \"fence_bmc\"\nnodes = [\"c\"]\n";
    let mut story = Story::of("a", &file);
    story.request(1, "c", FencingAction::Reboot);
    assert_eq!(story.exits(1, 0), ["start 2 fence_right off c c"]);
    assert_eq!(story.exits(2, 1).len(), 1);
    assert_eq!(story.failed(1, 1), ["start 3 fence_bmc reboot c c"], "no power for a node that must be fenced");
    assert_eq!(story.exits(3, 0), ["attempt 1 of 1 by a with [\"bmc\"]: ok", "start 4 fence_left on c c"]);
    assert_eq!(story.exits(4, 0), ["start 5 fence_right on c c"], "it may have switched off despite its error");
    assert_eq!((story.exits(5, 0), story.closed(1)), (vec![], vec![]));

    // Another node has fenced the target.
    let mut story = Story::of("a", &file);
    story.request(1, "c", FencingAction::Reboot);
    story.exits(1, 0);
    story.exits(2, 1);
    assert_eq!(story.failed(1, 2), NOTHING);
    assert_eq!(story.closed(1), ["start 3 fence_left on c c"]);
    assert_eq!(story.request(2, "c", FencingAction::Reboot), ["kill 3"]);
}

#[test]
fn a_call_that_failed_is_made_again_as_often_as_the_device_says() {
    for (call, action) in [("", "reboot"), ("call = \"off\", ", "off")] {
        let actions = format!("nodes = [\"c\", \"d\"]\nactions = [{{ name = \"reboot\", {call}retries = 2 }}]");
        let mut story = Story::of("a", &FILE.replacen("nodes = [\"c\", \"d\"]", &actions, 1));
        story.request(1, "c", FencingAction::Reboot);
        assert_eq!(story.exits(1, 1), [format!("start 2 fence_ipmilan {action} c c")]);
        assert_eq!(story.exits(2, 1), [format!("start 3 fence_ipmilan {action} c c")]);
        assert_eq!(story.exits(3, 1), ["attempt 0 of 1 by a with [\"bmc\"]: bmc reboot: it is broken"]);
    }
}

#[test]
fn a_delay_is_drawn_anew_within_its_bounds_and_may_be_that_of_the_node() {
    let file = FILE.replace("delay = \"5s\"", "node-delay = { b = \"3s\" }\nrandom-delay = \"4s\"");
    let mut story = Story::of("a", &file);
    let mut drawn = BTreeSet::new();
    for id in 0..20 {
        assert_eq!(story.request(id, "b", FencingAction::Reboot), NOTHING);
        let delay = story.fencer.deadline().unwrap().saturating_duration_since(story.now);
        assert!(delay >= 3 * SECOND && delay <= 7 * SECOND, "{delay:?}");
        drawn.insert(delay);
        story.closed(id);
    }
    assert!(drawn.len() > 10, "{drawn:?}");
}

#[test]
fn a_device_gets_no_more_calls_than_it_takes() {
    let mut story =
        Story::of("a", &FILE.replacen("nodes = [\"c\", \"d\"]", "nodes = [\"c\", \"d\"]\ncall-limit = 2", 1));
    story.candidates = nodes("a b");
    assert_eq!(story.request(1, "c", FencingAction::Reboot).len(), 1);
    assert_eq!(story.request(2, "d", FencingAction::Reboot), ["start 2 fence_ipmilan reboot d d"]);
}

/// For any number of failed attempts, the calls of all nodes together stay within the limit, and at least one is made.
#[test]
fn two_nodes_never_use_a_device_against_its_limit() {
    for limit in 1..=3_u32 {
        let targets = ["t1", "t2", "t3", "t4"];
        let tables: String =
            targets.iter().map(|name| format!("nodes.{name}.addresses = [\"10.0.1.{}\"]\n", &name[1..])).collect();
        let file = format!(
            "cluster.name = \"x\"\nnodes.a.addresses = [\"10.0.0.1\"]\nnodes.b.addresses = [\"10.0.0.2\"]\n\
             nodes.c.addresses = [\"10.0.0.3\"]\n{tables}[fencing.pdu]\nagent = \"fence_apc\"\nnodes = \"all\"\n\
             call-limit = {limit}\n"
        );
        let config = config::parse(&file).config.unwrap();
        let candidates = nodes("a b c");
        for mix in 0..256_u32 {
            let request = |(at, target): (usize, &&str)| FencingRequest {
                id: RequestId(at as u64),
                target: node(target),
                incarnation: None,
                action: FencingAction::Off,
                reason: String::new(),
                wall_ms: 0,
                failed_attempts: mix >> (2 * at) & 3,
                last_failure: None,
                head_start: Duration::ZERO,
            };
            let open: Vec<FencingRequest> = targets.iter().enumerate().map(request).collect();
            let open: Vec<&FencingRequest> = open.iter().collect();
            let mut calls: BTreeMap<&NodeId, u32> = BTreeMap::new();
            for request in open.iter().filter(|request| may_start_attempt(&config, &candidates, &open, request.id)) {
                let by = next_attempt(&config, &candidates, &request.target, request.failed_attempts).unwrap().by;
                *calls.entry(by).or_default() += 1;
            }
            // Each node also enforces the limit for its own calls.
            let at_once: u32 = calls.values().map(|calls| (*calls).min(limit)).sum();
            assert!((1..=limit).contains(&at_once), "limit {limit}, mix {mix}: {calls:?}");
        }
    }
}
