//! Tests of single rules: the actions planned for a small cluster.

use crate::examples::{agent, configuration, set};
use crate::graph::Carrier;
use crate::schedule::Schedule;
use crate::situation::{
    Operation, OperationHistory, OperationStatus, Presence, Resource, ResourceHistory, ResourceKind, Situation,
    operation_named,
};
use config::{OperationName, OperationOptions};
use std::sync::Arc;

/// Cluster of three online nodes without recorded operations.
struct World {
    situation: Situation,
    call: i64,
}

impl World {
    fn new(properties: &[(&str, &str)]) -> World {
        World {
            situation: Situation::just_started(configuration(&["n1", "n2", "n3"], properties), 1_000_000_000_000),
            call: 0,
        }
    }

    fn primitive(mut self, id: &str, meta: &[(&str, &str)], monitors: &[(&str, Option<&str>)]) -> World {
        let monitor = |(interval, role): &(&str, Option<&str>)| Operation {
            id: format!("{id}-monitor-{interval}"),
            name: "monitor".into(),
            interval: crate::word::parse_interval(interval).expect("valid interval"),
            options: OperationOptions { role: role.and_then(config::Role::parse), ..OperationOptions::default() },
            ..Operation::default()
        };
        self.situation.configuration_mut().resources.push(Resource {
            id: id.into(),
            kind: ResourceKind::Primitive(Some(agent("ocf", "Dummy"))),
            meta: set(meta),
            operations: monitors.iter().map(monitor).collect(),
            ..Resource::default()
        });
        self
    }

    fn fence_device(mut self) -> World {
        self.situation.configuration_mut().resources.push(Resource {
            id: "fence".into(),
            kind: ResourceKind::Primitive(Some(agent("fencing", "fence_dummy"))),
            ..Resource::default()
        });
        for node in ["n1", "n2", "n3"] {
            self = self.asked("fence", node, if node == "n3" { &[("start", 0, 0)] } else { &[("monitor", 0, 7)] });
        }
        self
    }

    /// Records agent results on a node: operation, interval in milliseconds, exit code.
    fn asked(mut self, resource: &str, node: &str, answers: &[(&str, u64, i32)]) -> World {
        let kind = if resource == "fence" { agent("fencing", "fence_dummy") } else { agent("ocf", "Dummy") };
        let operations = answers.iter().map(|(name, interval_ms, exit_code)| {
            self.call += 1;
            OperationHistory {
                name: operation_named(name),
                interval_ms: *interval_ms,
                call: self.call,
                exit_code: *exit_code,
                status: OperationStatus::Done,
                expected_exit_code: if *name == "monitor" && *interval_ms == 0 { 7 } else { 0 },
                ..OperationHistory::default()
            }
        });
        let operations = operations.collect();
        let status = self.situation.status.iter_mut().find(|status| status.name == node).expect("node has a status");
        let history =
            ResourceHistory { id: resource.into(), agent: kind.into(), operations, ..ResourceHistory::default() };
        status.resources.push(history.into());
        self
    }

    /// Records that the resource runs on n1 and is stopped on n2 and n3.
    fn runs(self, resource: &str, on_n1: &[(&str, u64, i32)]) -> World {
        let known = self.asked(resource, "n2", &[("monitor", 0, 7)]).asked(resource, "n3", &[("monitor", 0, 7)]);
        known.asked(resource, "n1", on_n1)
    }

    fn lost(mut self, node: &str) -> World {
        let status = self.situation.status.iter_mut().find(|status| status.name == node).expect("node has a status");
        status.presence = Presence::Lost;
        self
    }

    fn leaving(mut self, node: &str) -> World {
        self.situation.status.iter_mut().filter(|it| it.name == node).for_each(|it| it.shutdown = true);
        self
    }

    /// Turns the last operation of a resource on a node into the saved record of an old failure.
    fn kept(mut self, resource: &str, node: &str) -> World {
        let status = self.situation.status.iter_mut().find(|status| status.name == node).expect("node has a status");
        let history = status.resources.iter_mut().find(|history| history.id == resource).expect("history exists");
        let last = Arc::make_mut(history).operations.last_mut().expect("history has an operation");
        (last.is_last_failure, last.last_change) = (true, Some(1));
        self
    }

    fn attribute(mut self, node: &str, name: &str, value: &str) -> World {
        let status = self.situation.status.iter_mut().find(|status| status.name == node).expect("node has a status");
        status.attributes.extend(set(&[(name, value)]));
        self
    }

    /// Returns the planned actions as sorted text. Pseudo-actions start with `~`.
    fn plan(self) -> Vec<String> {
        words(&crate::schedule(&self.situation))
    }
}

fn word(action: &crate::schedule::ScheduledAction) -> String {
    let interval = if action.interval_ms > 0 { format!("/{}", action.interval_ms) } else { String::new() };
    let pseudo = if action.carrier == Carrier::Nobody { "~" } else { "" };
    let resource = action.resource.as_deref().unwrap_or("node");
    format!("{pseudo}{} {resource}{interval} {}", action.operation, action.node.as_deref().unwrap_or("-"))
}

fn words(schedule: &Schedule) -> Vec<String> {
    let mut words: Vec<String> = schedule.actions.iter().map(word).collect();
    words.sort();
    words
}

const NO_FENCING: &[(&str, &str)] = &[("fencing-enabled", "false")];

#[test]
fn every_node_is_asked_before_the_first_start() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[("10s", None)]);
    let schedule = crate::schedule(&world.situation);
    let start =
        schedule.actions.iter().find(|action| action.is_operation(OperationName::Start)).expect("start is planned");
    let before: Vec<String> = schedule.actions.iter().filter(|it| start.after.contains(&it.id)).map(word).collect();
    assert_eq!(before, ["monitor web n1", "monitor web n2", "monitor web n3"]);
    assert!(words(&schedule).contains(&"monitor web/10000 n1".to_owned()), "{:?}", words(&schedule));
}

#[test]
fn a_healthy_resource_needs_no_action() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[("10s", None)]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 0)]).plan();
    assert_eq!(plan, Vec::<String>::new());
}

#[test]
fn what_failed_is_stopped_started_and_watched_again() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[("10s", None)]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 1)]).plan();
    assert_eq!(plan, ["monitor web/10000 n1", "start web n1", "stop web n1"]);
}

#[test]
fn a_failure_that_is_kept_and_forgotten_is_no_watching() {
    let world = World::new(NO_FENCING).primitive("web", &[("failure-timeout", "60s")], &[("10s", None)]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 1)]).kept("web", "n1").plan();
    assert_eq!(plan, ["monitor web/10000 n1"]);
}

#[test]
fn what_is_not_managed_is_watched_only() {
    let world = World::new(NO_FENCING).primitive("web", &[("is-managed", "false")], &[("10s", None)]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 1)]).plan();
    assert_eq!(plan, Vec::<String>::new());
}

#[test]
fn a_monitor_that_is_not_configured_any_more_is_cancelled() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[("20s", None)]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 0)]).plan();
    assert_eq!(plan, ["cancel web/10000 n1", "monitor web/20000 n1"]);
}

#[test]
fn maintenance_ends_monitors() {
    let properties = [("fencing-enabled", "false"), ("maintenance-mode", "true")];
    let world = World::new(&properties).primitive("web", &[], &[("10s", None)]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 0)]).plan();
    assert_eq!(plan, ["cancel web/10000 n1"]);
}

#[test]
fn monitors_of_the_stopped_role_watch_the_other_nodes() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[("10s", None), ("20s", Some("Stopped"))]);
    let plan = world.runs("web", &[("start", 0, 0), ("monitor", 10_000, 0)]).plan();
    assert_eq!(plan, ["monitor web/20000 n2", "monitor web/20000 n3"]);
}

#[test]
fn two_monitors_of_one_interval_count_not_at_all() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[("10s", None), ("10s", Some("Started"))]);
    assert_eq!(world.runs("web", &[("start", 0, 0)]).plan(), Vec::<String>::new());
}

#[test]
fn what_ran_on_a_fenced_node_is_stopped_by_the_fencing() {
    let world = World::new(&[]).fence_device().primitive("web", &[], &[]);
    let world = world.runs("web", &[("start", 0, 0)]).lost("n1");
    let schedule = crate::schedule(&world.situation);
    let real: Vec<String> = words(&schedule).into_iter().filter(|word| !word.contains("fence")).collect();
    assert_eq!(real, ["reboot node n1", "start web n2", "~stop web n1"]);
    let find = |name: &str| {
        schedule.actions.iter().find(|it| it.operation.pacemaker_name() == name).expect("action is planned")
    };
    let (id, after) = (|name: &str| find(name).id, |name: &str| &find(name).after);
    assert!(after("stop").contains(&id("reboot")) && after("start").contains(&id("stop")));
}

#[test]
fn a_node_leaves_when_everything_on_it_is_stopped() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[]).runs("web", &[("start", 0, 0)]);
    let plan = world.leaving("n1").plan();
    assert_eq!(plan, ["do_shutdown node n1", "start web n2", "stop web n1"]);
}

#[test]
fn what_can_migrate_moves_without_being_down() {
    let world = World::new(NO_FENCING).primitive("vm", &[("allow-migrate", "true")], &[]);
    let plan = world.runs("vm", &[("start", 0, 0)]).attribute("n1", "standby", "on").plan();
    assert_eq!(plan, ["migrate_from vm n2", "migrate_to vm n1", "stop vm n1", "~start vm n2"]);
}

#[test]
fn without_quorum_nothing_starts() {
    let mut world = World::new(NO_FENCING).primitive("web", &[], &[]);
    world.situation.quorate = false;
    let plan = world.plan();
    assert!(plan.iter().all(|word| word.starts_with("monitor")), "{plan:?}");
}

#[test]
fn what_is_blocked_holds_up_the_shutdown_of_its_node() {
    let blocked = [("start", 0, 0), ("stop", 0, 1)];
    let world = World::new(NO_FENCING).primitive("web", &[], &[]).runs("web", &blocked);
    assert_eq!(world.leaving("n1").plan(), Vec::<String>::new());
}

#[test]
fn the_coordinator_leaves_last() {
    let world = World::new(NO_FENCING).leaving("n1");
    let schedule = crate::schedule(&world.leaving("n2").situation);
    let of = |node: &str| schedule.actions.iter().find(|it| it.node.as_deref() == Some(node)).expect("shuts down");
    assert_eq!(of("n1").after, [of("n2").id]);
}

#[test]
fn two_instances_where_one_is_allowed_are_both_stopped_and_one_is_started() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[]).asked("web", "n3", &[("monitor", 0, 7)]);
    let plan = world.asked("web", "n1", &[("start", 0, 0)]).asked("web", "n2", &[("start", 0, 0)]).plan();
    let stops: Vec<&String> = plan.iter().filter(|word| word.starts_with("stop")).collect();
    assert_eq!(stops, ["stop web n1", "stop web n2"]);
    assert_eq!(plan.iter().filter(|word| word.starts_with("start")).count(), 1);
}

#[test]
fn a_resource_that_is_no_longer_promotable_restarts() {
    let world = World::new(NO_FENCING).primitive("web", &[], &[]);
    let plan = world.runs("web", &[("start", 0, 0), ("promote", 0, 0)]).plan();
    assert_eq!(plan, ["demote web n1", "start web n1", "stop web n1"]);
}
