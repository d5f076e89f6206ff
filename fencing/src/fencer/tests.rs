//! Tests on virtual time: each one passes inputs to a fencer and checks its outputs.

use super::*;
use crate::switch_on::OnPurpose;
use config::FencingAction;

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
agent = "fence_chassis"
nodes = ["c", "d"]
[fencing.slow]
agent = "fence_chassis"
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

/// Metadata of all agents, unless a test sets others. A reboot is one call.
const METADATA: &str = "<resource-agent name=\"fence\"><parameters><parameter name=\"method\"><content \
                        type=\"select\" default=\"cycle\"/></parameter></parameters><actions>\
                        <action name=\"on\" automatic=\"0\"/><action \
                        name=\"off\"/><action name=\"reboot\"/></actions></resource-agent>";

struct Scenario {
    fencer: Fencer,
    /// Number of invocations that read metadata at the start. The tests count all other invocations from 1.
    read: u64,
    now: Instant,
    open: Vec<FencingRequest>,
    candidates: Vec<NodeId>,
    online: BTreeMap<NodeId, Incarnation>,
    wrong: Vec<OffReport>,
    on_calls: Vec<OnCall>,
}

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn nodes(names: &str) -> Vec<NodeId> {
    names.split_whitespace().map(node).collect()
}

impl Scenario {
    fn new(me: &str) -> Scenario {
        Scenario::of(me, FILE)
    }

    fn of(me: &str, file: &str) -> Scenario {
        Scenario::with(me, file, METADATA)
    }

    /// Starts a test in which all agents have this metadata.
    fn with(me: &str, file: &str, metadata: &str) -> Scenario {
        let mut scenario = Scenario::unread(me, file);
        (1..=scenario.read).for_each(|invocation| scenario.describe(invocation, metadata));
        scenario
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
    fn unread(me: &str, file: &str) -> Scenario {
        let options = FencerOptions { me: node(me), agent_directories: vec!["/usr/sbin".into()] };
        #[expect(clippy::disallowed_methods, reason = "tests need a start time, and any will do")]
        let now = Instant::now();
        let mut fencer = Fencer::new(options, 7);
        let parsed = config::parse(file);
        let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
        let read = fencer.step(now, Input::Configured(Arc::new(config))).len() as u64;
        let Situation { open, online, wrong, on_calls, .. } = Situation::default();
        Scenario { fencer, read, now, open, candidates: nodes("a b c"), online, wrong, on_calls }
    }

    /// Returns one line for each output.
    fn step(&mut self, input: Input) -> Vec<String> {
        let outputs = self.fencer.step(self.now, input);
        let read = self.read;
        outputs
            .into_iter()
            .filter(|output| !matches!(output, Output::Checked(DeviceCheck { is_attempt: true, .. })))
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
                Output::SwitchedOn(OnAttempt { call, result, .. }) => {
                    let result = result.map_or_else(|why| why, |()| "ok".to_owned());
                    format!("{} on by {}, call {}: {result}", call.node, call.device, call.number)
                }
                Output::LockedOut(device) => panic!("{device} has not unfenced this node"),
                Output::CalledOff(report) => format!("{} calls {} off", report.device_names(), report.target),
                Output::Checked(check) => {
                    let result = check.result.map_or_else(|why| why, |()| "ok".to_owned());
                    format!("{} for {}: {result}", check.device, check.target)
                }
                Output::Attempted(attempt) => {
                    let devices: Vec<&str> = attempt.devices.iter().map(DeviceId::as_str).collect();
                    let result = attempt.result.map_or_else(|why| why, |()| "ok".to_owned());
                    let then_on: String = attempt.then_on.iter().map(|device| format!(" +{device}")).collect();
                    format!(
                        "attempt {} of {} by {} with {devices:?}: {result}{then_on}",
                        attempt.number, attempt.request.0, attempt.by
                    )
                }
            })
            .collect()
    }

    fn situation(&mut self) -> Vec<String> {
        let (open, candidates, online) = (self.open.clone(), self.candidates.clone(), self.online.clone());
        let (wrong, on_calls) = (self.wrong.clone(), self.on_calls.clone());
        self.step(Input::Situation(Situation { open, candidates, online, wrong, on_calls, ..Situation::default() }))
    }

    fn request(&mut self, id: u64, target: &str, action: FencingAction) -> Vec<String> {
        let incarnation = self.online.get(&node(target)).copied();
        self.open.push(FencingRequest::new(RequestId(id), node(target), incarnation, action));
        self.situation()
    }

    /// Assigns one call of `on` to this node.
    fn switch_on(&mut self, target: &str, device: &str, number: u32) -> Vec<String> {
        let (device, purpose) = (DeviceId::new(device).unwrap(), OnPurpose::Power(RequestId(0)));
        self.on_calls = vec![OnCall { node: node(target), device, number, purpose, needs_access: false }];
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
    let mut dc = Scenario::new("a");
    let mut other = Scenario::new("b");
    assert_eq!(dc.request(1, "d", FencingAction::Reboot), ["start 1 fence_chassis reboot d d"]);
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
    let mut scenario = Scenario::new("a");
    assert_eq!(scenario.request(1, "c", FencingAction::Off), ["start 1 fence_chassis off c c"]);
}

#[test]
fn the_target_never_acts_on_itself() {
    let mut scenario = Scenario::new("c");
    scenario.candidates = nodes("c");
    assert_eq!(scenario.request(1, "c", FencingAction::Off), NOTHING);
    let mut scenario = Scenario::new("a");
    scenario.candidates = nodes("c a");
    assert_eq!(scenario.request(1, "c", FencingAction::Off).len(), 1, "the first candidate other than the target");
}

#[test]
fn levels_then_nodes_take_their_turns_and_pauses_grow() {
    let mut scenario = Scenario::new("a");
    scenario.candidates = nodes("a b");
    scenario.request(1, "d", FencingAction::Off);
    assert_eq!(scenario.exits(1, 1), ["attempt 0 of 1 by a with [\"bmc\"]: bmc off: it is broken"]);
    assert_eq!(scenario.failed(1, 1), ["start 2 fence_apc off d 3"], "the second level");
    assert_eq!(scenario.exits(2, 1), ["attempt 1 of 1 by a with [\"left\"]: left off: it is broken"]);
    assert_eq!(scenario.failed(1, 2), NOTHING, "the other node's turn");
    assert_eq!(scenario.failed(1, 3), NOTHING);
    assert_eq!(scenario.failed(1, 4), NOTHING, "the first round has ended");
    assert_eq!(scenario.sleep(SECOND), ["start 3 fence_chassis off d d"]);
    scenario.exits(3, 1);
    scenario.failed(1, 7);
    assert_eq!(scenario.failed(1, 8), NOTHING);
    assert_eq!(scenario.sleep(2 * SECOND), ["start 4 fence_chassis off d d"]);
    scenario.exits(4, 1);
    scenario.failed(1, 4 * 1000);
    assert_eq!(scenario.sleep(30 * SECOND), ["start 5 fence_chassis off d d"]);
    scenario.exits(5, 1);
    scenario.failed(1, u32::MAX / 8 * 8);
    assert_eq!(scenario.sleep(30 * SECOND).len(), 1, "no number is too large");
}

#[test]
fn several_devices_reboot_as_off_of_all_then_on_of_all() {
    let mut scenario = Scenario::new("a");
    scenario.request(1, "d", FencingAction::Reboot);
    scenario.exits(1, 1);
    assert_eq!(scenario.failed(1, 1), ["start 2 fence_apc off d 3"]);
    assert_eq!(scenario.exits(2, 0), ["start 3 fence_apc off d 4"]);
    assert_eq!(scenario.exits(3, 0), ["attempt 1 of 1 by a with [\"left\", \"right\"]: ok +left +right"]);
    assert_eq!(scenario.closed(1), NOTHING);
    assert_eq!(scenario.switch_on("d", "left", 0), ["start 4 fence_apc on d 3"]);
    assert_eq!(scenario.exits(4, 1), ["d on by left, call 0: left on: it is broken"]);
    assert_eq!((scenario.situation(), scenario.switch_on("d", "right", 1)), (vec![], vec![]));
    assert_eq!(scenario.sleep(SECOND), ["start 5 fence_apc on d 4"]);
}

#[test]
fn all_devices_of_a_level_must_confirm() {
    let mut scenario = Scenario::new("a");
    scenario.request(1, "d", FencingAction::Off);
    scenario.exits(1, 1);
    scenario.failed(1, 1);
    scenario.exits(2, 0);
    assert_eq!(scenario.exits(3, 1), ["attempt 1 of 1 by a with [\"left\", \"right\"]: right off: it is broken"]);
}

#[test]
fn a_delay_is_waited_for() {
    let mut scenario = Scenario::new("a");
    assert_eq!(scenario.request(1, "b", FencingAction::Reboot), NOTHING);
    assert_eq!(scenario.sleep(5 * SECOND), ["start 1 fence_chassis reboot b b"]);
    let mut scenario = Scenario::new("a");
    scenario.request(1, "b", FencingAction::Reboot);
    assert_eq!(scenario.closed(1), NOTHING);
    assert_eq!(scenario.fencer.deadline(), None, "the node returned in the meantime");
}

#[test]
fn a_request_that_disappears_kills_its_invocation() {
    let mut scenario = Scenario::new("a");
    scenario.request(1, "d", FencingAction::Reboot);
    assert_eq!(scenario.closed(1), ["kill 1"]);
    assert_eq!(scenario.exits(1, 0), NOTHING, "a late result is ignored");
}

#[test]
fn a_node_that_must_be_fenced_again_waits_for_the_device_that_is_switching_it_on() {
    let mut scenario = Scenario::of("a", RACK);
    assert_eq!(scenario.switch_on("c", "right", 0), ["start 1 fence_right on c c"]);
    scenario.on_calls.clear();
    assert_eq!(scenario.request(2, "c", FencingAction::Reboot), ["kill 1"], "although the left strip is free");
    assert_eq!(scenario.fencer.deadline(), Some(scenario.now + TIMEOUT + GRACE_PERIOD));
    assert_eq!(scenario.exits(1, 1), ["start 2 fence_left off c c"]);
}

#[test]
fn fencing_does_not_wait_for_a_device_that_is_switching_another_node_on() {
    let mut scenario = Scenario::new("a");
    assert_eq!(scenario.switch_on("d", "bmc", 0), ["start 1 fence_chassis on d d"]);
    assert_eq!(scenario.request(1, "c", FencingAction::Off), ["kill 1"]);
    assert_eq!(scenario.exits(1, 1), ["start 2 fence_chassis off c c"]);
    assert_eq!(scenario.exits(2, 0), ["attempt 0 of 1 by a with [\"bmc\"]: ok", "start 3 fence_chassis on d d"]);
}

#[test]
fn a_confirmation_counts_when_the_node_is_no_longer_online() {
    for is_lost in [true, false] {
        let mut scenario = Scenario::new("a");
        scenario.online.insert(node("c"), Incarnation(7));
        scenario.request(1, "c", FencingAction::Off);
        assert_eq!(scenario.exits(1, 0), ["bmc calls c off"]);
        if is_lost {
            scenario.online.clear();
            assert_eq!(scenario.situation(), ["attempt 0 of 1 by a with [\"bmc\"]: ok"]);
        } else {
            let lines = scenario.sleep(8 * SECOND);
            assert!(lines[0].contains("but it was running"), "{lines:?}");
        }
    }
}

#[test]
fn without_quorum_nothing_is_shot() {
    let mut scenario = Scenario::new("a");
    scenario.candidates = Vec::new();
    assert_eq!(scenario.request(1, "d", FencingAction::Reboot), NOTHING);
    scenario.candidates = nodes("a b c");
    assert_eq!(scenario.situation().len(), 1);
    scenario.candidates = Vec::new();
    assert_eq!(scenario.situation(), ["kill 1"]);
    assert_eq!(scenario.fencer.deadline(), None);
    scenario.candidates = nodes("a b c");
    assert_eq!(scenario.situation(), ["start 2 fence_chassis reboot d d"], "unreported attempts are repeated");
}

#[test]
fn an_attempt_moves_to_another_node_with_the_members() {
    let mut scenario = Scenario::new("b");
    assert_eq!(scenario.request(1, "d", FencingAction::Reboot), NOTHING);
    scenario.candidates = nodes("b c");
    assert_eq!(scenario.situation(), ["start 1 fence_chassis reboot d d"], "the first candidate was lost");
    scenario.candidates = nodes("c b");
    assert_eq!(scenario.situation(), ["kill 1"], "exactly one node acts");
}

#[test]
fn a_reply_is_repeated_for_new_members() {
    let mut scenario = Scenario::new("a");
    scenario.request(1, "c", FencingAction::Reboot);
    let reported = scenario.exits(1, 0);
    scenario.candidates = nodes("b a");
    assert_eq!(scenario.situation(), reported);
    scenario.candidates = Vec::new();
    assert_eq!(scenario.situation(), NOTHING);
    scenario.candidates = nodes("a b");
    assert_eq!(scenario.situation(), reported, "the agent does not run again");
}

#[test]
fn a_node_without_a_device_is_reported_again_and_again_but_never_busily() {
    let mut scenario = Scenario::new("b");
    scenario.candidates = nodes("b c d");
    let lines = scenario.request(1, "a", FencingAction::Reboot);
    assert_eq!(
        lines,
        ["attempt 0 of 1 by b with []: no fence device for a; add one, or switch the node off and run: \
          paceline fencing confirm a"]
    );
    for (attempts, pause) in [(1, 1), (2, 2), (3, 4), (4, 8), (5, 16), (6, 30), (7, 30)] {
        assert_eq!(scenario.failed(1, attempts), NOTHING);
        assert_eq!(scenario.sleep(pause * SECOND).len(), 1);
    }
}

#[test]
fn an_agent_that_never_answers_is_given_up() {
    let mut scenario = Scenario::new("a");
    scenario.request(1, "c", FencingAction::Reboot);
    let lines = scenario.sleep(TIMEOUT + GRACE_PERIOD);
    assert_eq!(lines[0], "kill 1");
    assert!(lines[1].ends_with("fence_chassis did not finish within 60s and was killed"), "{lines:?}");
}

#[test]
fn a_device_is_asked_one_thing_at_a_time() {
    let mut scenario = Scenario::new("a");
    scenario.candidates = nodes("a b");
    assert_eq!(scenario.request(1, "c", FencingAction::Reboot), ["start 1 fence_chassis reboot c c"]);
    assert_eq!(scenario.request(2, "d", FencingAction::Reboot), NOTHING, "the same BMC");
    assert_eq!(scenario.fencer.deadline(), Some(scenario.now + TIMEOUT + GRACE_PERIOD), "no busy waiting");
    assert_eq!(scenario.exits(1, 0), ["attempt 0 of 1 by a with [\"bmc\"]: ok", "start 2 fence_chassis reboot d d"]);
}

#[test]
fn a_device_that_cannot_be_asked_is_a_failure_in_words() {
    let mut scenario = Scenario::new("a");
    let mut config = config::parse(FILE).config.unwrap();
    let bmc = config.devices.values_mut().find(|device| device.name.as_str() == "bmc").unwrap();
    bmc.params.insert("password".to_owned(), "two\nlines".to_owned());
    scenario.step(Input::Configured(Arc::new(config)));
    let lines = scenario.request(1, "c", FencingAction::Reboot);
    assert!(lines.len() == 1 && lines[0].contains("more than one line") && !lines[0].contains("two"), "{lines:?}");
}

#[test]
fn exactly_one_node_acts_whatever_the_number() {
    let config = config::parse(FILE).config.unwrap();
    let first = FencingRequest::new(RequestId(1), node("d"), None, FencingAction::Off);
    let request = |failed_attempts| FencingRequest { failed_attempts, ..first.clone() };
    for candidates in ["a b c", "c a b d", "d c", "b"] {
        let candidates = nodes(candidates);
        for number in 0..40 {
            let by = next_attempt(&config, &candidates, &request(number)).unwrap().by;
            assert!(candidates.contains(by) && *by != node("d"));
        }
    }
    assert_eq!(next_attempt(&config, &nodes("d"), &first), None);
}

/// Members that know the same requests and candidates never run an attempt at the same time.
#[test]
fn members_that_see_the_same_never_act_together() {
    let mut members: Vec<Scenario> = ["a", "b", "c"].into_iter().map(Scenario::new).collect();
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
    let mut scenario = Scenario::with("a", FILE, PORT);
    assert_eq!(scenario.request(1, "c", FencingAction::Reboot), ["start 1 fence_chassis off c c"]);
    let finished =
        InvocationResult { exit: Exit::Code(0), stdout: String::new(), stderr: String::new(), elapsed: SECOND };
    let reported = scenario
        .fencer
        .step(scenario.now, Input::InvocationDone { invocation: InvocationId(1 + scenario.read), finished });
    assert!(
        matches!(&reported[..], [Output::Attempted(FencingAttempt { action: FencingAction::Off, .. })]),
        "{reported:?}"
    );
    assert_eq!(
        scenario.switch_on("c", "bmc", 0),
        ["c on by bmc, call 0: ok"],
        "it is unfenced when it joins, not before"
    );
}

#[test]
fn a_reboot_is_split_only_if_off_is_known_to_cut_the_power() {
    for (agent, params, call, then_on) in [
        ("fence_virsh", "", "off", " +bmc"),
        ("fence_azure_arm", "network_fencing = false", "off", " +bmc"),
        ("fence_azure_arm", "network-fencing = true", "off", ""),
        ("fence_aws_vpc_net", "", "off", ""),
        ("fence_brocade", "", "off", ""),
        ("fence_unknown", "", "reboot", ""),
    ] {
        let file = FILE.replacen("\"fence_chassis\"", &format!("\"{agent}\"\nparams = {{ {params} }}"), 1);
        let mut scenario = Scenario::with("a", &file, TELLING);
        assert_eq!(scenario.request(1, "c", FencingAction::Reboot), [format!("start 1 {agent} {call} c c")]);
        assert_eq!(scenario.exits(1, 0), [format!("attempt 0 of 1 by a with [\"bmc\"]: ok{then_on}")], "{agent}");
    }
    let mut scenario = Scenario::with("a", &RACK.replace("fence_left", "fence_aws_vpc_net"), TELLING);
    scenario.request(1, "c", FencingAction::Reboot);
    scenario.exits(1, 0);
    assert_eq!(scenario.exits(2, 0), ["attempt 0 of 1 by a with [\"left\", \"right\"]: ok +right"]);
}

#[test]
fn an_attempt_waits_until_its_agent_has_described_itself_but_not_for_ever() {
    let mut scenario = Scenario::unread("a", FILE);
    assert_eq!(scenario.request(1, "c", FencingAction::Reboot), NOTHING);
    let limit = agent::metadata_invocation("fence_apc", &[]).timeout + GRACE_PERIOD;
    let lines = scenario.sleep(limit);
    assert_eq!(lines.last().unwrap(), "start 1 fence_chassis reboot c c", "as if there were no metadata");
}

const TELLING: &str = "<resource-agent name=\"fence\"><actions><action name=\"on\" automatic=\"0\"/><action \
                       name=\"off\"/><action name=\"reboot\"/><action name=\"status\"/></actions></resource-agent>";

#[test]
fn devices_are_checked_for_the_other_nodes() {
    let mut scenario = Scenario::with("a", FILE, TELLING);
    scenario.online.insert(node("c"), Incarnation(7));
    assert_eq!(scenario.situation(), NOTHING);
    assert_eq!(scenario.sleep(2 * SECOND), ["start 1 fence_chassis status b b", "start 2 fence_chassis status c c"]);
    assert_eq!(scenario.exits(1, 0), ["slow for b: ok"]);
    assert_eq!(scenario.exits(2, 2), ["bmc calls c off", "bmc for c: ok"]);
    // The members take turns: this one repeats its first check after one interval, and later ones after two.
    assert_eq!(scenario.sleep(20 * SECOND).len(), 2);
    assert_eq!(scenario.exits(3, 0), NOTHING, "the result has not changed");
    assert_eq!(scenario.exits(4, 0), NOTHING);
    assert_eq!(scenario.sleep(40 * SECOND).len(), 2);
    assert_eq!((scenario.exits(5, 1), scenario.exits(6, 0)), (vec![], vec![]), "a single failure is not reported");
    assert_eq!(scenario.sleep(5 * SECOND), ["start 7 fence_chassis status b b"]);
    assert_eq!(scenario.exits(7, 1), ["slow for b: slow status: it is broken"]);
}

#[test]
fn a_device_is_not_called_wrong_before_its_missing_metadata_was_read_again() {
    let mut scenario = Scenario::with("a", FILE, "");
    scenario.online.insert(node("c"), Incarnation(7));
    scenario.situation();
    scenario.sleep(2 * SECOND);
    let (stdout, stderr, elapsed) = Default::default();
    let finished = InvocationResult { exit: Exit::Code(2), stdout, stderr, elapsed };
    let invocation = InvocationId(scenario.read + 2);
    let outputs = scenario.fencer.step(scenario.now, Input::InvocationDone { invocation, finished });
    assert!(matches!(&outputs[..], [Output::Checked(_), Output::Start { .. }]), "{outputs:?}");
}

#[test]
fn checks_pause_after_a_refused_login_until_the_device_changes() {
    let configure = |scenario: &mut Scenario, file: &str| {
        scenario.step(Input::Configured(Arc::new(config::parse(file).config.unwrap())))
    };
    let mut scenario = Scenario::with("a", FILE, TELLING);
    scenario.candidates = nodes("a b");
    scenario.situation();
    assert_eq!(scenario.sleep(2 * SECOND), ["start 1 fence_chassis status b b"]);
    scenario.exits(1, 0);
    scenario.sleep(20 * SECOND);
    let reported = "slow for b: slow status: login failed; checks are rare now, to avoid a lock";
    assert_eq!(scenario.exits_with(2, 1, "login failed"), [reported], "the first refusal is not repeated");
    // Neither a new view nor another change ends the pause.
    for candidates in ["", "a b"] {
        scenario.candidates = nodes(candidates);
        scenario.situation();
    }
    configure(&mut scenario, FILE);
    assert_eq!(scenario.sleep(15 * 60 * SECOND), ["start 3 fence_chassis status b b"]);
    scenario.exits_with(3, 1, "login failed");
    configure(&mut scenario, &FILE.replace("delay = \"5s\"", "params = { password = \"new\" }"));
    assert_eq!(scenario.sleep(2 * SECOND), ["start 4 fence_chassis status b b"]);
}

#[test]
fn a_device_that_is_needed_is_not_asked_for_anything_else() {
    let mut scenario = Scenario::with("a", FILE, TELLING);
    scenario.situation();
    scenario.sleep(2 * SECOND);
    assert_eq!(scenario.request(1, "c", FencingAction::Off), ["kill 1", "kill 2", "start 3 fence_chassis off c c"]);
    assert_eq!((scenario.exits(2, 1), scenario.exits(1, 0)), (vec![], vec![]));
    assert_eq!(scenario.exits(3, 0), ["attempt 0 of 1 by a with [\"bmc\"]: ok"]);
    assert_eq!(scenario.fencer.deadline(), None, "no checks while a request is open");
}

#[test]
fn the_first_device_that_confirms_is_enough_where_that_is_allowed() {
    let level = "[[fencing-level]]\nnode = \"c\"\nindex = 1\ndevices = [\"left\", \"right\"]\nconfirm = \"any\"\n";
    let file = RACK.replacen("fencing = [[\"left\", \"right\"]]", "", 1) + level;
    let mut scenario = Scenario::of("a", &file);
    let both = ["start 1 fence_left off c c", "start 2 fence_right off c c"];
    assert_eq!(scenario.request(1, "c", FencingAction::Reboot), both, "at the same time");
    assert_eq!(scenario.exits(1, 1), NOTHING, "the other device may still succeed");
    assert_eq!(scenario.exits(2, 0), ["attempt 0 of 1 by a with [\"right\"]: ok +left +right"]);

    let mut scenario = Scenario::of("a", &file);
    scenario.request(1, "c", FencingAction::Reboot);
    assert_eq!(scenario.exits(1, 0), ["kill 2", "attempt 0 of 1 by a with [\"left\"]: ok +left +right"]);
    scenario.closed(1);
    assert_eq!(scenario.switch_on("c", "right", 0), NOTHING, "the right strip is still switching off");
    assert_eq!(scenario.exits(2, 1), ["start 3 fence_right on c c"]);

    let mut scenario = Scenario::of("a", &file);
    scenario.request(1, "c", FencingAction::Off);
    scenario.exits(2, 1);
    let both = "attempt 0 of 1 by a with [\"right\", \"left\"]: right off: it is broken; left off: it is broken";
    assert_eq!(scenario.exits(1, 1), [both]);
}

/// Metadata of an agent that writes a message on a disk, which `on` cannot revoke.
const MESSAGE: &str = "<resource-agent name=\"fence\"><actions><action name=\"off\"/><action name=\"reboot\"/></actions></resource-agent>";

#[test]
fn a_node_comes_back_whichever_of_several_devices_confirms() {
    let level = "[[fencing-level]]\nnode = \"c\"\nindex = 1\ndevices = [\"left\", \"right\"]\nconfirm = \"any\"\n";
    let file = RACK.replacen("fencing = [[\"left\", \"right\"]]", "", 1) + level;
    let scenario = || {
        let mut scenario = Scenario::unread("a", &file);
        scenario.describe(1, METADATA);
        scenario.describe(2, MESSAGE);
        scenario
    };
    let both = ["start 1 fence_left off c c", "start 2 fence_right reboot c c"];
    let mut board_first = scenario();
    assert_eq!(board_first.request(1, "c", FencingAction::Reboot), both);
    assert_eq!(board_first.exits(1, 0), ["kill 2", "attempt 0 of 1 by a with [\"left\"]: ok +left"]);

    let mut message_first = scenario();
    message_first.request(1, "c", FencingAction::Reboot);
    assert_eq!(message_first.exits(2, 0), ["kill 1", "attempt 0 of 1 by a with [\"right\"]: ok +left"]);

    let off = ["start 1 fence_left off c c", "start 2 fence_right off c c"];
    assert_eq!(scenario().request(1, "c", FencingAction::Off), off, "the node must stay off");
}

#[test]
fn a_call_that_failed_is_made_again_as_often_as_the_device_says() {
    for (call, action) in [("", "reboot"), ("call = \"off\", ", "off")] {
        let actions = format!("nodes = [\"c\", \"d\"]\nactions = [{{ name = \"reboot\", {call}retries = 2 }}]");
        let mut scenario = Scenario::of("a", &FILE.replacen("nodes = [\"c\", \"d\"]", &actions, 1));
        scenario.request(1, "c", FencingAction::Reboot);
        assert_eq!(scenario.exits(1, 1), [format!("start 2 fence_chassis {action} c c")]);
        assert_eq!(scenario.exits(2, 1), [format!("start 3 fence_chassis {action} c c")]);
        assert_eq!(scenario.exits(3, 1), ["attempt 0 of 1 by a with [\"bmc\"]: bmc reboot: it is broken"]);
    }
}

#[test]
fn a_delay_is_drawn_again_within_its_bounds_and_may_be_that_of_the_node() {
    let file = FILE.replace("delay = \"5s\"", "delay = { b = \"3s\" }\nrandom-delay = \"4s\"");
    let mut scenario = Scenario::of("a", &file);
    let mut drawn = BTreeSet::new();
    for id in 0..20 {
        assert_eq!(scenario.request(id, "b", FencingAction::Reboot), NOTHING);
        let delay = scenario.fencer.deadline().unwrap().saturating_duration_since(scenario.now);
        assert!(delay >= 3 * SECOND && delay <= 7 * SECOND, "{delay:?}");
        drawn.insert(delay);
        scenario.closed(id);
    }
    assert!(drawn.len() > 10, "{drawn:?}");
}

#[test]
fn a_device_gets_no_more_calls_than_it_takes() {
    let mut scenario =
        Scenario::of("a", &FILE.replacen("nodes = [\"c\", \"d\"]", "nodes = [\"c\", \"d\"]\ncall-limit = 2", 1));
    scenario.candidates = nodes("a b");
    assert_eq!(scenario.request(1, "c", FencingAction::Reboot).len(), 1);
    assert_eq!(scenario.request(2, "d", FencingAction::Reboot), ["start 2 fence_chassis reboot d d"]);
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
                failed_attempts: mix >> (2 * at) & 3,
                ..FencingRequest::new(RequestId(at as u64), node(target), None, FencingAction::Off)
            };
            let open: Vec<FencingRequest> = targets.iter().enumerate().map(request).collect();
            let open: Vec<&FencingRequest> = open.iter().collect();
            let mut calls: BTreeMap<&NodeId, u32> = BTreeMap::new();
            for request in open.iter().filter(|request| may_start_attempt(&config, &candidates, &open, request.id)) {
                let by = next_attempt(&config, &candidates, request).unwrap().by;
                *calls.entry(by).or_default() += 1;
            }
            // Each node also enforces the limit for its own calls.
            let at_once: u32 = calls.values().map(|calls| (*calls).min(limit)).sum();
            assert!((1..=limit).contains(&at_once), "limit {limit}, mix {mix}: {calls:?}");
        }
    }
}
