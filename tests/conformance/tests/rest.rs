//! Checks that a cluster is idle after one transition, and that resources stay if they would otherwise move endlessly.

use conformance::course::{CourseEnd, simulate_course};
use conformance::{after, random};
use scheduler::situation::Situation;

/// Returns a cluster with two online members, these resources and constraints, and this history on the first member.
fn cluster(resources: &str, constraints: &str, history: &str) -> Situation {
    let member = |name: &str, history: &str| {
        format!(
            "<node_state id=\"{name}\" uname=\"{name}\" in_ccm=\"true\" crmd=\"online\" join=\"member\" \
             expected=\"member\"><lrm id=\"{name}\"><lrm_resources>{history}</lrm_resources></lrm></node_state>"
        )
    };
    let (first, second) = (member("n1", history), member("n2", ""));
    let text = format!(
        "<cib have-quorum=\"1\" dc-uuid=\"n1\" crm_feature_set=\"3.17.0\"><configuration><crm_config><cluster_property_set \
         id=\"p\"><nvpair id=\"f\" name=\"stonith-enabled\" value=\"false\"/></cluster_property_set></crm_config><nodes><node \
         id=\"n1\" uname=\"n1\"/><node id=\"n2\" uname=\"n2\"/></nodes><resources>{resources}</resources>\
         <constraints>{constraints}</constraints></configuration><status>{first}{second}</status></cib>"
    );
    let mut situation = import::read(&text).expect("well-formed");
    situation.now_ms = random::NOW * 1000;
    situation
}

/// Maximum number of random clusters whose computed state after a transition differs from the recorded one. It is the
/// measured number.
const DIFFERENT_STATES: usize = 7;

/// The look-ahead computes the state after a transition. Histories of this transition show the same state.
#[test]
#[ignore = "slow"]
fn the_computed_state_is_that_of_the_histories() {
    let differs = |seed: &u64| {
        let mut situation = import::read(&random::cib(*seed)).expect("well-formed");
        situation.now_ms = random::NOW * 1000;
        !after::state_differences(&situation).is_empty()
    };
    let different: Vec<u64> = (0..1_000).filter(differs).collect();
    assert!(different.len() <= DIFFERENT_STATES, "{} clusters: {different:?}", different.len());
}

/// Resources would move back and forth, in a small cluster and in a large one.
#[test]
fn what_would_move_for_ever_stays() {
    for count in [0, 120] {
        let other = |number| format!("<primitive id=\"other{number}\" class=\"ocf\" provider=\"x\" type=\"c\"/>");
        let resources = (0..count).map(other).collect::<String>() + "</resources>";
        let text = include_str!("../cases/no_moves_back_and_forth.xml").replace("</resources>", &resources);
        let warnings = warnings_of_only_transition(&import::read(&text).expect("well-formed"));
        assert!(warnings.iter().any(|line| line.contains(" would move endlessly")), "{count}: {warnings:?}");
    }
}

/// Two colocations with opposite scores do not move a resource back and forth.
#[test]
fn opposite_colocations_come_to_rest() {
    let resources = "<clone id=\"a-clone\"><group id=\"a\"><primitive id=\"a1\" class=\"ocf\" provider=\"x\" type=\"a\"/></group>\
                     </clone><primitive id=\"b\" class=\"ocf\" provider=\"x\" type=\"b\"><meta_attributes id=\"m\"><nvpair id=\"s\" \
                     name=\"resource-stickiness\" value=\"1\"/></meta_attributes></primitive>";
    let constraints = "<rsc_colocation id=\"near\" rsc=\"b\" with-rsc=\"a-clone\" score=\"1000\"/>\
                       <rsc_colocation id=\"far\" rsc=\"b\" with-rsc=\"a-clone\" score=\"-100\"/>";
    assert_eq!(warnings_of_only_transition(&cluster(resources, constraints, "")), [""; 0]);
}

/// Instances of a clone stay on their nodes although all nodes have a negative score.
#[test]
fn instances_do_not_replace_each_other() {
    let text = include_str!("../cases/instances_stay_on_nodes_with_negative_scores.xml");
    assert_eq!(warnings_of_only_transition(&import::read(text).expect("well-formed")), [""; 0]);
}

/// Checks that the cluster is idle after one transition. Returns the last warnings.
fn warnings_of_only_transition(situation: &Situation) -> Vec<String> {
    let mut warnings = Vec::new();
    let course = simulate_course(situation, None, |_, schedule, _| warnings.clone_from(&schedule.warnings));
    assert_eq!(course.end, CourseEnd::Rest, "{:#?}", course.transitions);
    assert!(course.transitions.len() <= 1, "{:#?}", course.transitions);
    warnings
}

/// Weak colocations and little capacity would move resources in each of many transitions.
#[test]
fn resources_do_not_move_again_and_again() {
    let text = include_str!("../cases/resources_that_would_move_again_and_again.xml");
    let course = simulate_course(&import::read(text).expect("well-formed"), None, |_, _, _| {});
    assert_eq!((course.end, course.transitions.len()), (CourseEnd::Rest, 1), "{:#?}", course.transitions);
}

/// A monitor with changed parameters is scheduled again only once, even if its history entry has an old resource name.
#[test]
fn a_monitor_is_ordered_again_only_once() {
    let resources = "<primitive id=\"b\" class=\"ocf\" provider=\"x\" type=\"b\"><operations><op id=\"m\" name=\"monitor\" \
                     interval=\"10s\" timeout=\"30s\"/></operations></primitive>";
    let call = |id: &str, name: &str, interval: u32, number: u32| {
        format!(
            "<lrm_rsc_op id=\"{id}\" operation=\"{name}\" transition-key=\"1:1:0:x\" transition-magic=\"0:0;1:1:0:x\" \
             call-id=\"{number}\" rc-code=\"0\" op-status=\"0\" interval=\"{interval}\" crm_feature_set=\"1.0.8\" \
             op-digest=\"f2317cad3d54cec5d7d7aa7d0bf35cf8\"/>"
        )
    };
    let history = format!(
        "<lrm_resource id=\"b\" class=\"ocf\" provider=\"x\" type=\"b\">{}{}</lrm_resource>",
        call("former-b_start_0", "start", 0, 1),
        call("former-b_monitor_10000", "monitor", 10_000, 2)
    );
    let course = simulate_course(&cluster(resources, "", &history), None, |_, _, _| {});
    assert_eq!(course.end, CourseEnd::Rest, "{:#?}", course.transitions);
    assert!(course.transitions[0].done.contains(&"monitor b n1".to_string()), "{:#?}", course.transitions);
    assert_eq!(course.transitions.len(), 1, "{:#?}", course.transitions);
}

/// A changed parameter restarts an instance on its node. The same placement repeats, but this is not a cycle. Old
/// histories have an entry for each operation, and the restart makes all of them outdated.
#[test]
fn a_restart_in_place_is_no_circle() {
    let resources = "<primitive id=\"b\" class=\"ocf\" provider=\"x\" type=\"b\"><instance_attributes id=\"i\"><nvpair id=\"v\" \
                     name=\"size\" value=\"2\"/></instance_attributes></primitive>";
    let call = |id: &str, number: u32, exit: u32| {
        format!(
            "<lrm_rsc_op id=\"b_{id}_0\" operation_key=\"b_{id}_0\" operation=\"{id}\" transition-key=\"1:1:{exit}:x\" \
             transition-magic=\"0:{exit};1:1:{exit}:x\" call-id=\"{number}\" rc-code=\"{exit}\" op-status=\"0\" interval=\"0\" \
             crm_feature_set=\"3.17.0\" op-digest=\"00000000000000000000000000000000\"/>"
        )
    };
    let history = format!(
        "<lrm_resource id=\"b\" class=\"ocf\" provider=\"x\" type=\"b\">{}{}</lrm_resource>",
        call("monitor", 1, 7),
        call("start", 2, 0)
    );
    let course = simulate_course(&cluster(resources, "", &history), None, |_, _, _| {});
    assert_eq!(course.end, CourseEnd::Rest, "{:#?}", course.transitions);
    assert_eq!(course.transitions.len(), 1, "{:#?}", course.transitions);
    assert!(course.transitions[0].done.contains(&"start b n1".to_string()), "{:#?}", course.transitions);
}
