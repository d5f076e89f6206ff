//! The CIB has no clock and evaluates no rules, but must never be wrong about which nodes the scheduler probes.

use super::THREE;
use super::chaos::seeds;
use super::cluster::{Cluster, apply, file, node, resource};
use api::control::ControlRequest;
use scheduler::situation::Situation;
use std::time::Duration;

const RESOURCES: &str = "[templates.base]\nagent = 'ocf:test:web'\n[resources.web]\ntemplate = 'base'\n\
    [resources.other]\nagent = 'ocf:test:other'\n[groups.shop]\nmembers = ['web']\n\
    [tags]\nof-web = ['web']\nof-base = ['base']\nof-shop = ['shop']\nof-other = ['other']\n";

fn random_location(random: &mut fastrand::Rng) -> String {
    let mut any = |all: &[&str]| all[random.usize(..all.len())].to_owned();
    let name = any(&["web", "shop", "base", "other", "of-web", "of-base", "of-shop", "of-other"]);
    let lines = [
        any(&["resource = '@'", "resource = '@'", "sets = [{ members = ['@'] }]", "pattern = '@'", "pattern = '!@'"]),
        any(&[
            "node = 'alpha'",
            "node = 'beta'",
            "rule = '#uname eq beta'",
            "rule = 'date lt 2000-01-01'",
            "rule = '#uname eq beta and date gt 2000-01-01'",
        ]),
        any(&["discovery = 'never'", "discovery = 'exclusive'"]),
        any(&["score = 'never'", "score = 0", "score = 5"]),
        any(&["", "", "", "role = 'started'", "role = 'promoted'"]),
    ];
    format!("[[location]]\n{}\n", lines.join("\n").replace('@', &name))
}

#[test]
#[ignore = "slow"]
fn the_cib_agrees_with_the_scheduler_on_probes() {
    for seed in seeds(3000) {
        let random = &mut fastrand::Rng::with_seed(seed);
        let locations = String::from_iter((0..random.usize(1..4)).map(|_| random_location(random)));
        let Some(config) = config::parse(&file(THREE, &format!("{RESOURCES}{locations}"))).config else { continue };
        let input = Situation::just_started(config.written.clone(), 1_700_000_000_000);
        let (facts, definitions) = (scheduler::facts::read(&input), cib::Definitions::new(config.into()));
        let is_probed = scheduler::probe_test(&facts);
        for host in THREE {
            let agrees = match is_probed(facts.resource_named("web").unwrap(), facts.node_named(host).unwrap()) {
                true => definitions.is_probed(&resource("web"), &node(host)),
                false => definitions.may_skip_probe(&resource("web"), &node(host)),
            };
            assert!(agrees, "SEED={seed}: {host}\n{locations}");
        }
    }
}

#[test]
fn nothing_waits_for_a_probe_that_a_rule_prevents() {
    let web = |options| {
        format!(
            "[resources.web]\nagent = 'ocf:test:web'\n{options}\n\
             [[location]]\nresource = 'web'\nrule = '#uname eq gamma'\nscore = 'never'\ndiscovery = 'never'\n"
        )
    };
    let unmanaged = [web("managed = false"), web("managed = false\nparams.file = 1")];
    let probed_before = "[resources.web]\nagent = 'ocf:test:web'\n".to_owned();
    for files in [&[web("")][..], &unmanaged, &[web(""), String::new()], &[probed_before, web("")]] {
        let mut cluster = Cluster::started(THREE, "");
        for text in files {
            cluster.pass(Duration::from_secs(30));
            cluster.request("beta", apply(&file(THREE, text)));
        }
        for request in [ControlRequest::Cleanup { resource: None, node: None }, ControlRequest::Shutdown] {
            cluster.pass(Duration::from_secs(5));
            assert!(cluster.disks["beta"].text.ends_with(files.last().unwrap()));
            assert!(cluster.disks[&node("beta")].removed.is_empty(), "{files:?}");
            cluster.request("gamma", request);
        }
        cluster.pass_with_losses(Duration::from_secs(5));
        assert!(!cluster.nodes.contains_key("gamma"), "{files:?}\n{}", cluster.last_events(30));
        assert_eq!(cluster.nodes["beta"].cib().failed_marks(&resource("web")).next(), None, "{files:?}");
    }
}
