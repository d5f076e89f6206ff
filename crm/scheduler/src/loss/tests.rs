//! Simulated node failures in small clusters, starting from a cluster file.

use super::{EffectKind, simulate_losses, simulate_until_idle};
use crate::examples::{file, started};

const NODES: &[&str] = &["a", "b", "c"];

/// Returns the effects of losing each set of `size` nodes, one line each: `a: web moves to b`.
fn described(resources: &str, size: usize) -> Vec<String> {
    let rest = simulate_until_idle(&started(&file(NODES, resources))).expect("a small cluster comes to rest");
    let mut lines = Vec::new();
    for loss in simulate_losses(&rest, size, &|left| left.len() > 1) {
        let of = loss.nodes.join("+");
        if !loss.quorate {
            lines.push(format!("{of}: no quorum"));
        }
        for effect in loss.effects {
            let what = match &effect.kind {
                EffectKind::Stops { from } => format!("stops on {}", from.join(",")),
                EffectKind::NotPromoted { from } => format!("not promoted on {}", from.join(",")),
                EffectKind::Disturbed { on, to } => format!("disturbed on {on}, to {to}"),
                EffectKind::Moves { to, .. } => format!("moves to {to}"),
                EffectKind::Promotes { on } => format!("promotes on {on}"),
                EffectKind::Fewer { before, after } => format!("{before} to {after}"),
            };
            lines.push(format!("{of}: {} {what}", effect.resource));
        }
    }
    lines
}

#[test]
fn a_resource_moves_and_the_others_stay() {
    let web = "[resources.web]\nagent = \"ocf:heartbeat:nginx\"\nprefer = { a = 50 }\n";
    assert_eq!(described(web, 1), ["a: web moves to b"]);
}

#[test]
fn what_may_run_nowhere_else_stops() {
    let web = "[resources.web]\nagent = \"ocf:heartbeat:nginx\"\navoid = [\"b\", \"c\"]\n";
    assert_eq!(described(web, 1), ["a: web stops on a"]);
}

#[test]
fn a_fence_device_that_has_nowhere_to_go_is_no_loss() {
    // Only a CIB has fence devices as resources.
    let mut situation = started(&file(NODES, "[resources.f]\nagent = \"ocf:test:Dummy\"\navoid = [\"b\", \"c\"]\n"));
    let agent = config::AgentRef::Fencing("fence_ipmilan".to_owned());
    situation.configuration_mut().resources[0].kind = crate::situation::ResourceKind::Primitive(Some(agent));
    let rest = simulate_until_idle(&situation).expect("a small cluster comes to rest");
    assert!(simulate_losses(&rest, 1, &|left| left.len() > 1).iter().all(|loss| loss.effects.is_empty()));
}

#[test]
fn what_starts_after_a_neighbour_is_disturbed_by_its_loss() {
    let two = "[resources.db]\nagent = \"ocf:heartbeat:pgsql\"\nprefer = { a = 50 }\n\
               [resources.web]\nagent = \"ocf:heartbeat:nginx\"\nprefer = { b = 50 }\nafter = \"db\"\n";
    assert_eq!(described(two, 1), ["a: web disturbed on b, to b", "a: db moves to c", "b: web moves to c"]);
}

#[test]
fn what_does_not_fit_stops() {
    let nodes = "[properties]\nplacement-strategy = \"utilization\"\n";
    let big = |name: &str, node: &str| {
        format!(
            "[resources.{name}]\nagent = \"ocf:heartbeat:Dummy\"\nprefer = {{ {node} = 50 }}\nutilization = {{ memory = 3 }}\n"
        )
    };
    let resources = format!("{nodes}{}{}{}", big("x", "a"), big("y", "b"), big("z", "c"));
    let capacity = |text: &str, node: &str| {
        text.replace(&format!("[nodes.{node}]\n"), &format!("[nodes.{node}]\nutilization = {{ memory = 4 }}\n"))
    };
    let text = NODES.iter().fold(file(NODES, &resources), |text, node| capacity(&text, node));
    let rest = simulate_until_idle(&started(&text)).expect("at rest");
    for loss in simulate_losses(&rest, 1, &|left| left.len() > 1) {
        assert_eq!(loss.effects.len(), 1, "{loss:?}");
        assert!(loss.effects[0].kind.is_severe(), "{loss:?}");
    }
}

#[test]
fn two_of_three_nodes_are_the_quorum() {
    let web = "[resources.web]\nagent = \"ocf:heartbeat:nginx\"\nprefer = { c = 50 }\n";
    let described = described(web, 2);
    assert_eq!(described.iter().filter(|line| line.ends_with("no quorum")).count(), 3, "{described:?}");
    let stops = ["a+b: web stops on c", "a+c: web stops on c", "b+c: web stops on c"];
    assert!(stops.iter().all(|line| described.contains(&(*line).to_owned())), "{described:?}");
}

#[test]
fn a_failed_instance_provides_no_service() {
    let web = "[resources.web]\nagent = 'ocf:heartbeat:nginx'\navoid = ['c']\n\
               operations = [{ name = 'monitor', interval = '1s', on-fail = 'block' }]\n[clones.all]\nresource = 'web'\n";
    let mut rest = simulate_until_idle(&started(&file(NODES, web))).unwrap();
    let [resource, operation, node] = ["web", "monitor", "b"].map(str::to_owned);
    super::Injection::OperationFails { resource, operation, interval_ms: None, exit_code: 1, node }
        .apply(&mut rest)
        .unwrap();
    assert_eq!(crate::check::missing_resources(&rest)[0].words, "web has failed on b, and is not recovered");
    assert!(matches!(simulate_losses(&rest, 1, &|_| true)[0].effects[0].kind, EffectKind::Stops { .. }));
}
