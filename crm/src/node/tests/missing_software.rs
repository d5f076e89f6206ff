//! Tests for nodes that lose an agent or an image while they do not run its service.

use super::THREE;
use super::cluster::{Cluster, node, resource, service};
use crate::node::Input;
use crate::planning::anticipate_probes;
use api::image::FoundImage;
use api::risk::{HostFault, HostProblem};
use scheduler::situation::Situation;

#[test]
fn a_node_without_an_agent_is_not_tried_until_it_has_it_again() {
    let web = "[resources.web]\nagent = 'ocf:site:Web'\n";
    let group = "[groups.site]\nmembers = ['disk', 'web']\nprefer = { alpha = 100, beta = 50 }\n";
    let mut cluster = Cluster::idle(THREE, &format!("{}{web}{group}", service("disk")));
    let problem = HostProblem { resource: resource("web"), kind: HostFault::MissingFile("Web".to_owned()) };
    cluster.answers.insert("check web on beta".to_owned(), 5);
    cluster.step(&node("beta"), Input::HostProblems(vec![problem]));
    cluster.settle();
    cluster.lose("alpha");
    cluster.settle();
    assert_eq!(cluster.place("web").as_deref(), Some("gamma"), "{}", cluster.last_events(40));
    assert!(!cluster.calls.contains_key("start disk on beta"), "{}", cluster.last_events(40));
    cluster.answers.clear();
    cluster.step(&node("beta"), Input::HostProblems(Vec::new()));
    cluster.settle();
    assert_eq!(cluster.place("web").as_deref(), Some("beta"), "{}", cluster.last_events(40));
}

#[test]
fn a_simulation_knows_of_a_missing_image_before_any_probe() {
    let mut cib = Cluster::idle(THREE, &service("shop")).nodes[&node("alpha")].cib().clone();
    let file = super::cluster::file(THREE, "[resources.shop]\nimage = 'shop:1'\n");
    cib.config = config::parse(&file).config.unwrap().into();
    let bans_after = |on: &str| {
        let missing = FoundImage { name: "shop:1".into(), ..FoundImage::default() };
        cib.status.nodes.get_mut(&node(on)).unwrap().images = [missing].into();
        let mut situation = Situation::default();
        anticipate_probes(&mut situation, &cib);
        situation.configuration.constraints.locations.len()
    };
    assert_eq!(["alpha", "beta"].map(bans_after), [0, 1], "the running container stays");
}

#[test]
fn a_node_pulls_only_the_content_that_the_others_have() {
    let file = "[resources.shop]\nimage = 'shop:1'\navoid = ['gamma']\n[resources.own]\nimage = 'localhost/own'\n";
    let mut cib = Cluster::idle(THREE, "").nodes[&node("alpha")].cib().clone();
    cib.config = config::parse(&super::cluster::file(THREE, file)).config.unwrap().into();
    let mut pulls = |id: &str, digest: Option<&str>, on: &str| {
        let missing = ["shop:1", "localhost/own"].map(|name| FoundImage { name: name.into(), ..FoundImage::default() });
        let found = FoundImage { id: id.into(), digest: digest.map(str::to_owned), ..missing[0].clone() };
        cib.status.nodes.get_mut(&node("alpha")).unwrap().images = [found].into();
        cib.status.nodes.get_mut(&node(on)).unwrap().images = missing.into();
        Vec::from_iter(cib.due_pulls(&node(on)).into_iter().map(|it| (it.name, it.digest)))
    };
    assert_eq!(pulls("1", Some("sha256:a"), "beta"), [("shop:1".to_owned(), Some("sha256:a".to_owned()))]);
    assert_eq!(pulls("1", None, "beta"), [], "the image of alpha may not be from the registry");
    assert_eq!(pulls("", None, "beta"), [("shop:1".to_owned(), None)], "no node has it");
    assert_eq!(pulls("1", Some("sha256:a"), "gamma"), [], "it never runs there");
}
