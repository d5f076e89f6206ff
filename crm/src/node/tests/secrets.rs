//! Stored secrets: their durability, their references, and the remote nodes that receive them.

use super::THREE;
use super::cluster::{Cluster, apply, file, node, refusal, service};
use super::remote::{far, with_far};
use api::control::ControlRequest;
use config::SecretValue;

fn set(name: &str, value: &str) -> ControlRequest {
    ControlRequest::SetSecret { name: name.parse().unwrap(), value: SecretValue::new(value), force: true }
}

fn with_secret() -> String {
    service("many") + "params.password = \"${secret:key}\"\n"
}

#[test]
fn a_secret_is_acknowledged_only_when_a_quorum_has_stored_it() {
    let mut cluster = Cluster::idle(THREE, "");
    cluster.lose("gamma");
    cluster.rest("alpha");
    cluster.replies.clear();
    cluster.request("alpha", set("key", "hidden"));
    while cluster.deliver() {}
    assert!(cluster.replies.is_empty(), "{:?}", cluster.replies);
    cluster.settle();
    assert_eq!(cluster.answer().http_status(), 200);
    THREE[..2].iter().for_each(|name| cluster.power_off(name));
    cluster.boot_all();
    cluster.rest("gamma");
    assert_eq!(cluster.disks[&node("gamma")].secrets["key"].expose(), "hidden");
    assert!(!cluster.change("gamma", set("key", "hidden")));
    let cib = cluster.nodes[&node("gamma")].cib();
    assert!(!format!("{cib:?}{}", serde_json::to_string(cib).unwrap()).contains("hidden"));
}

#[test]
fn a_secret_exists_as_long_as_a_service_needs_it() {
    let delete = || ControlRequest::DeleteSecret { name: "key".parse().unwrap() };
    for next in [String::new(), service("many")] {
        let mut cluster = Cluster::idle(THREE, "");
        assert!(
            refusal(cluster.ask("alpha", apply(&file(THREE, &with_secret())))).contains("key, which does not exist")
        );
        cluster.change("alpha", set("key", "hidden"));
        cluster.change_file("alpha", &with_secret());
        cluster.hanging.insert("stop many".to_owned());
        cluster.change_file("alpha", &next);
        assert!(refusal(cluster.ask("beta", delete())).contains("in use by resource many"));
        cluster.hanging.clear();
        cluster.rest("alpha");
        assert!(cluster.change("beta", delete()));
        assert!(refusal(cluster.ask("beta", delete())).contains("there is no secret"));
    }
}

#[test]
fn a_new_value_hides_no_service_from_its_agent() {
    let plain = |value| ControlRequest::SetSecret {
        name: "key".parse().unwrap(),
        value: SecretValue::new(value),
        force: false,
    };
    for next in [String::new(), service("many")] {
        let mut cluster = Cluster::idle(THREE, "");
        cluster.change("alpha", plain("old"));
        cluster.change_file("alpha", &with_secret());
        cluster.hanging.insert("stop many".to_owned());
        for tables in [None, Some(&next)] {
            tables.into_iter().for_each(|it| cluster.change_file("alpha", it));
            for request in [plain("new"), plain("new").into_dry_run()] {
                assert!(refusal(cluster.ask("beta", request)).contains("parameter of resource many"), "{tables:?}");
            }
            assert!(!cluster.change("beta", plain("old")));
        }
        cluster.hanging.clear();
        cluster.rest("alpha");
        assert!(cluster.change("beta", plain("new")), "{next}");
    }
}

#[test]
fn an_unseen_node_may_use_any_secret() {
    let (mut cluster, name) = (Cluster::idle(THREE, ""), || "key".parse().unwrap());
    cluster.change("alpha", set("key", "old"));
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.fencing_fails = u32::MAX;
    THREE[1..].iter().for_each(|name| cluster.boot(name));
    cluster.join(&[&THREE[1..]]);
    cluster.pass(std::time::Duration::from_secs(30));
    let replace = ControlRequest::SetSecret { name: name(), value: SecretValue::new("new"), force: false };
    for request in [replace, ControlRequest::DeleteSecret { name: name() }] {
        assert!(refusal(cluster.ask("beta", request)).contains("on alpha may still use it"));
    }
}

#[test]
fn invalid_and_too_many_secrets_are_refused() {
    let (mut cluster, long) = (Cluster::idle(THREE, ""), "x".repeat(config::MAX_SECRET));
    (0..15).for_each(|number| assert!(cluster.change("alpha", set(&format!("s{number}"), &long))));
    for (value, why) in [("", "empty"), ("a\0", "control"), (&format!("{long}x"), "longer"), (&long, "together")] {
        assert!(format!("{:?}", cluster.ask("alpha", set("key", value))).contains(why), "{why}");
    }
}

#[test]
fn a_remote_node_receives_only_the_secrets_of_resources_that_it_may_run() {
    let location = |name: &str, rest: &str| format!("[[location]]\nresource = \"{name}\"\n{rest}\n");
    let ban = |name| location(name, "node = \"far\"\nscore = \"never\"");
    let clone = "[clones.all]\nresource = \"many\"\n";
    for (limit, is_allowed) in [
        ("prefer.beta = 100\n".to_owned(), true),
        (ban("db"), true),
        (clone.to_owned(), true),
        (clone.to_owned() + &ban("all"), false),
        (ban("many"), false),
        (format!("with = \"db\"\n{}", ban("db")), false),
        (format!("[groups.g]\nmembers = [\"db\", \"many\"]\n{}", ban("db")), false),
        (location("many", "rule = \"#kind eq remote\"\nscore = \"never\""), false),
        (location("many", "node = \"beta\"\nscore = 1\ndiscovery = \"exclusive\""), false),
        ("prefer.beta = 1\n[properties]\nsymmetric-cluster = false\n".to_owned(), false),
    ] {
        let mut cluster = with_far();
        cluster.change("alpha", set("key", "old"));
        cluster.change("alpha", set("other", "hidden"));
        // A hostile node claims to run the service.
        if limit == ban("many") {
            cluster.running.insert((node("far"), "many".to_owned()));
        }
        cluster.change_file("alpha", &format!("{}{}{}{limit}", far(), service("db"), with_secret()));
        cluster.change("beta", set("key", "new"));
        cluster.change_file("alpha", &far());
        let values = Vec::from_iter(cluster.remote.secrets[&node("far")].values().map(SecretValue::expose));
        assert_eq!(values, [if is_allowed { "new" } else { "${secret:key}" }, "${secret:other}"], "{limit}");
    }
}

#[test]
fn a_service_waits_for_its_missing_secret_and_no_node_is_fenced() {
    let mut cluster = Cluster::idle(THREE, "");
    cluster.change("alpha", set("key", "hidden"));
    cluster.change_file("alpha", &(with_secret() + &service("web") + &service("app") + "after = 'many'\n"));
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.disks.values_mut().for_each(|disk| disk.secrets = Default::default());
    cluster.failing.extend(["start many".to_owned(), "stop many".to_owned()]);
    cluster.answers.insert("check many".to_owned(), 0);
    cluster.boot_all();
    cluster.pass(std::time::Duration::from_secs(60));
    let many = cluster.summary("alpha").resources.into_iter().find(|it| it.name.as_str() == "many").unwrap();
    assert!(many.note.as_ref().is_some_and(|it| it.contains("paceline secret set key")), "{many:?}");
    let app = cluster.summary("alpha").resources.into_iter().find(|it| it.name.as_str() == "app").unwrap();
    assert_eq!(app.note.as_deref(), Some("must wait: it depends on a resource that waits"));
    assert!(cluster.fenced.is_empty() && cluster.place("web").is_some(), "{}", cluster.last_events(40));
    cluster.failing.clear();
    cluster.answers.clear();
    cluster.change("alpha", set("key", "hidden"));
    cluster.run();
    assert!(cluster.place("many").is_some(), "{}", cluster.last_events(40));
}

#[test]
fn a_new_service_names_the_missing_secret_of_a_deleted_one() {
    let mut cluster = Cluster::idle(THREE, "");
    cluster.change("alpha", set("key", "hidden"));
    cluster.change_file("alpha", &with_secret());
    THREE.iter().for_each(|name| cluster.power_off(name));
    cluster.disks.values_mut().for_each(|disk| disk.secrets = Default::default());
    cluster.boot_all();
    cluster.pass(std::time::Duration::from_secs(60));
    cluster.change_file("alpha", &(service("web") + "[resources.other]\nagent = \"ocf:test:Dummy\"\n"));
    assert!(cluster.place("other").is_some(), "another kind of agent does not wait");
    let web = cluster.summary("alpha").resources.into_iter().find(|it| it.name.as_str() == "web").unwrap();
    assert!(web.note.as_ref().is_some_and(|it| it.contains("paceline secret set key")), "{web:?}");
    cluster.change("alpha", set("key", "hidden"));
    cluster.run();
    assert!(cluster.place("web").is_some(), "{}", cluster.last_events(40));
}

#[test]
fn a_remote_node_has_only_the_resources_that_are_given_to_it() {
    let far = far().replace("all-resources = true\n", "");
    let mut cluster = super::remote::with_tables(&far);
    cluster.change("alpha", set("key", "hidden"));
    let web = service("web") + "prefer = { far = 100 }\n";
    let payroll = service("payroll") + "params.password = '${secret:key}'\n";
    cluster.change_file("alpha", &format!("{far}{web}{payroll}"));
    cluster.pass(std::time::Duration::from_secs(60));
    let status = cluster.summary("alpha");
    assert!(status.problems.is_empty() && status.resources.iter().all(|it| it.missing() == 0), "{status:?}");
    for request in
        [ControlRequest::Status, ControlRequest::Fencing, ControlRequest::Operations { node: None, resource: None }]
    {
        cluster.step_remote(&node("far"), crate::remote::RemoteInput::Request(crate::shell::ClientId(1), request));
        cluster.settle();
    }
    cluster.change_file("alpha", &format!("{far}{web}"));
    cluster.pass(std::time::Duration::from_secs(60));
    assert_eq!(cluster.running, [(node("far"), "web".to_owned())].into());
    assert!(cluster.nodes[&node("alpha")].cib().durable.removed.is_empty());
    let sent = &cluster.remote.sent;
    assert!(sent.iter().any(|it| it.contains("Summary") && it.contains("web")));
    assert_eq!(sent.iter().find(|it| it.contains("payroll") || it.contains("hidden")), None);
}
