//! Resources that leave the cluster file while they run: they stop as the old file says.

use super::THREE;
use super::cluster::{Cluster, file, node, resource, service};
use api::control::{ControlRequest, ControlResponse};
use api::event::EventKind;
use std::time::Duration;

fn runs(cluster: &Cluster, name: &str) -> bool {
    cluster.running.iter().any(|(_, service)| service == name)
}

const GROUP: &str = "[groups.g]\nmembers = [\"disk\", \"db\"]\n";

#[test]
fn what_needs_a_removed_resource_stops_before_it_and_starts_again() {
    let (disk, db, web) = (service("disk"), service("db"), service("web"));
    let stays = |rest: &str| format!("{db}{rest}");
    for (old, new) in [
        (format!("{disk}{db}{GROUP}"), stays("[groups.g]\nmembers = [\"db\"]\n")),
        (format!("{disk}{db}{GROUP}"), stays("")),
        (
            format!("{disk}{db}{web}[groups.g]\nmembers = ['disk', 'web', 'db']\n"),
            stays(&format!("{web}[groups.g]\nmembers = ['db', 'web']\n")),
        ),
        (format!("{disk}{db}after = \"disk\"\nwith = \"disk\"\n"), stays("")),
        (format!("{disk}{db}after = \"disk\"\n"), stays("")),
        (format!("{disk}{db}{GROUP}"), String::new()),
        (format!("{disk}{db}after = \"disk\"\n"), String::new()),
    ] {
        let mut cluster = Cluster::started(THREE, &old);
        cluster.hanging.insert("stop db".to_owned());
        cluster.change_file("beta", &new);
        cluster.pass(Duration::from_secs(5));
        assert!(runs(&cluster, "disk"), "disk was taken away under db: {old}\n{new}\n{}", cluster.last_events(20));
        cluster.hanging.clear();
        cluster.run();
        assert_eq!((runs(&cluster, "disk"), runs(&cluster, "db")), (false, !new.is_empty()), "{old}\n{new}");
        assert!(cluster.fenced.is_empty());
        assert!(cluster.nodes.values().all(|node| node.cib().durable.removed.is_empty()));
    }
}

#[test]
fn a_resource_with_another_name_and_definition_stops_before_it_is_probed() {
    let member = |name: &str| service(name) + &service("db") + &GROUP.replace("disk", name);
    let after = |name: &str| format!("{}{}after = \"{name}\"\nwith = \"{name}\"\n", service(name), service("db"));
    for (old, new) in [
        (service("disk"), service("data")),
        (member("disk"), member("data")),
        (after("disk"), after("data")),
        (after("disk"), member("data")),
    ] {
        let new = new.replacen("\"up\"", "\"up --new\"", 1);
        let mut cluster = Cluster::new(THREE, &file(THREE, &old));
        cluster.same.insert("data".to_owned(), "disk".to_owned());
        cluster.join(&[THREE]);
        cluster.run();
        assert!(runs(&cluster, "disk"));
        cluster.hanging.insert("stop disk".to_owned());
        cluster.change_file("beta", &new);
        cluster.pass(Duration::from_secs(5));
        assert!(!cluster.calls.contains_key("check data"), "{}", cluster.last_events(20));
        cluster.hanging.clear();
        cluster.run();
        assert!(runs(&cluster, "disk"), "nothing started it again: {}", cluster.last_events(20));
        assert_eq!(runs(&cluster, "db"), new.contains("db"));
    }
}

#[test]
fn a_resource_is_not_probed_while_the_stop_of_a_removed_one_waits_for_the_end_of_maintenance() {
    let (maintenance, data) =
        ("[properties]\nmaintenance-mode = true\n", service("data").replace("\"up\"", "\"up -n\""));
    let mut cluster = Cluster::started(THREE, &service("disk"));
    cluster.same.insert("data".to_owned(), "disk".to_owned());
    cluster.change_file("beta", &format!("{data}{maintenance}"));
    cluster.pass(Duration::from_secs(5));
    cluster.change_file("beta", &data);
    cluster.pass(Duration::from_secs(5));
    assert!(runs(&cluster, "disk") && cluster.calls.contains_key("start data"), "{}", cluster.last_events(30));
}

#[test]
fn what_an_unmanaged_resource_needs_keeps_running_with_it() {
    let (disk, db, web) = (service("disk"), service("db") + "managed = true\n", service("web"));
    for old in [
        format!("{disk}{db}{web}[groups.g]\nmembers = [\"disk\", \"db\", \"web\"]\n"),
        format!("{disk}{db}after = \"disk\"\n{web}after = \"db\"\n"),
    ] {
        let mut cluster = Cluster::started(THREE, &old);
        cluster.change_file("beta", &old.replace("managed = true", "managed = false"));
        cluster.change_file("beta", "");
        cluster.pass(Duration::from_secs(5));
        assert_eq!(["disk", "db", "web"].map(|name| runs(&cluster, name)), [true, true, false], "{old}");
    }
}

#[test]
fn a_resource_is_not_probed_while_it_may_be_a_removed_one_that_cannot_be_stopped() {
    let block = "operations = [{ name = \"stop\", on-fail = \"block\" }]\n";
    let mut cluster = Cluster::new(THREE, &file(THREE, &format!("{}{block}", service("disk"))));
    cluster.same.insert("data".to_owned(), "disk".to_owned());
    cluster.join(&[THREE]);
    cluster.run();
    cluster.failing.insert("stop disk".to_owned());
    let other = "[resources.other]\nagent = \"ocf:test:Dummy\"\n";
    cluster.change_file("beta", &format!("{}{other}", service("data").replace("\"up\"", "\"up --new\"")));
    cluster.pass(Duration::from_secs(30));
    assert!(!cluster.calls.contains_key("check data"), "{}", cluster.last_events(20));
    assert!(cluster.calls.contains_key("start other"), "another agent cannot be the removed one");
    cluster.failing.clear();
    let cleanup = ControlRequest::Cleanup { resource: Some(resource("disk")), node: None };
    cluster.ask("beta", cleanup);
    cluster.run();
    assert!(runs(&cluster, "disk") && cluster.calls.contains_key("start data"), "{}", cluster.last_events(20));
}

#[test]
fn a_removed_resource_has_the_time_that_its_old_file_gives_it() {
    let long = "operations = [{ name = \"stop\", timeout = \"10m\" }]\n";
    let default = "[defaults.operation]\ntimeout = \"10m\"\n";
    for old in [
        format!("{}{long}", service("db")),
        format!("{}template = \"t\"\n[templates.t]\n{long}", service("db")),
        format!("{default}{}", service("db")),
    ] {
        let mut cluster = Cluster::started(THREE, &old);
        cluster.hanging.insert("stop db".to_owned());
        cluster.change_file("beta", "");
        cluster.pass(Duration::from_secs(500));
        assert!(cluster.fenced.is_empty(), "{old}");
        cluster.hanging.clear();
        cluster.run();
        assert!(!runs(&cluster, "db"));
    }
}

const CLONE: &str =
    "[resources.many]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n[clones.all]\nresource = \"many\"\n";

#[test]
fn a_removed_clone_stops_with_the_options_of_its_old_file() {
    for (options, expected) in [
        ("promotable = true\nnotify = true\n", &[("master_max", "1"), ("notify", "true"), ("clone_max", "3")][..]),
        ("replicas-per-node = 2\nreplicas = 4\n", &[("globally_unique", "true"), ("clone_node_max", "2")][..]),
    ] {
        let mut cluster = Cluster::started(THREE, &format!("{CLONE}{options}"));
        assert!(!cluster.running.is_empty());
        cluster.change_file("beta", "");
        cluster.run();
        assert!(cluster.running.is_empty(), "{:?}", cluster.running);
        let (_, stop) = cluster.calls.iter().find(|(call, _)| call.starts_with("stop many")).expect("it was stopped");
        for (name, value) in expected {
            let found = stop.get(&format!("OCF_RESKEY_CRM_meta_{name}")).map(String::as_str);
            assert_eq!(found, Some(*value), "{name}: {stop:#?}");
        }
    }
}

#[test]
fn the_agent_recognises_a_surplus_instance() {
    let unique = |max: u32| format!("{CLONE}replicas-per-node = 2\nreplicas = {max}\n");
    let mut cluster = Cluster::started(THREE, &unique(4));
    cluster.change_file("beta", &unique(3));
    cluster.run();
    let (call, stop) = cluster.calls.iter().find(|(call, _)| call.starts_with("stop many")).expect("it was stopped");
    for (name, value) in [("globally_unique", "true"), ("clone", "3")] {
        let found = stop.get(&format!("OCF_RESKEY_CRM_meta_{name}")).map(String::as_str);
        assert_eq!(found, Some(value), "{name} of {call}: {stop:#?}");
    }
}

#[test]
fn a_removed_resource_is_found_after_a_restart_of_all_daemons() {
    let mut cluster = Cluster::started(THREE, &service("web"));
    cluster.hanging.insert("stop web".to_owned());
    cluster.change_file("beta", "");
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.hanging.clear();
    cluster.boot_all();
    cluster.pass(Duration::from_secs(30));
    assert!(!runs(&cluster, "web") && cluster.fenced.is_empty(), "{}", cluster.last_events(20));
    // Once the removed service has stopped, the cluster forgets it. If it is then started by hand, it keeps running.
    cluster.running.insert((node("alpha"), "web".to_owned()));
    THREE.iter().for_each(|name| cluster.kill_daemon(name));
    cluster.boot_all();
    cluster.pass(Duration::from_secs(30));
    assert!(runs(&cluster, "web"), "{}", cluster.last_events(20));
}

#[test]
fn a_second_change_does_not_forget_what_the_first_one_removed() {
    let (a, b, c) = (service("a"), service("b") + "after = \"a\"\n", service("c") + "after = \"b\"\n");
    let mut cluster = Cluster::started(THREE, &format!("{a}{b}{c}"));
    cluster.hanging.insert("stop c".to_owned());
    cluster.change_file("beta", &format!("{a}{b}"));
    cluster.change_file("beta", &a);
    cluster.change_file("beta", "");
    cluster.pass(Duration::from_secs(5));
    assert!(["a", "b", "c"].iter().all(|name| runs(&cluster, name)), "{}", cluster.last_events(20));
    // A name that comes back is configured again.
    cluster.change_file("beta", &a);
    cluster.hanging.clear();
    cluster.run();
    assert_eq!(["a", "b", "c"].map(|name| runs(&cluster, name)), [true, false, false]);
}

#[test]
fn a_resource_whose_instances_get_other_names_stops_before_the_new_ones_start() {
    let single = "[resources.many]\nagent = \"ocf:test:Dummy\"\nmonitor = \"10s\"\n";
    let numbered = format!("{CLONE}replicas-per-node = 2\nreplicas = 4\n");
    for (old, new, instances) in
        [(single, numbered.as_str(), 4), (&numbered, CLONE, 3), (CLONE, single, 1), (single, CLONE, 3)]
    {
        let mut cluster = Cluster::started(THREE, old);
        cluster.change_file("beta", new);
        cluster.pass(Duration::from_secs(30));
        assert_eq!(cluster.running.len(), instances, "{new}: {:?}\n{}", cluster.running, cluster.last_events(30));
        let alerts = cluster.logged("alpha", EventKind::Alert);
        assert!(!alerts.iter().any(|text| text.contains("bug") || text.contains("only run once")), "{alerts:?}");
    }
}

#[test]
fn an_unmanaged_resource_keeps_running_outside_the_cluster() {
    let unmanaged = "managed = false\n";
    for (old, new) in [
        (service("web") + unmanaged, String::new()),
        (format!("{}[defaults.resource]\n{unmanaged}", service("web")), String::new()),
        (format!("{}{}{GROUP}{unmanaged}", service("disk"), service("db")), service("db")),
    ] {
        let name = if old.contains("web") { "web" } else { "disk" };
        let mut cluster = Cluster::started(THREE, &old.replace(unmanaged, ""));
        let place = cluster.place(name).unwrap();
        cluster.change_file("beta", &old);
        let ControlResponse::Plan { differences, preview, .. } =
            cluster.ask("beta", ControlRequest::Plan { text: file(THREE, &new) })
        else {
            panic!("no plan")
        };
        let message = format!("{name} is unmanaged: it keeps running on {place}, outside the cluster");
        assert!(differences.contains(&message), "{differences:?}");
        assert!(preview.actions.iter().all(|action| !action.what.contains(&format!("stop {name}"))), "{preview:?}");
        cluster.change_file("beta", &new);
        cluster.pass(Duration::from_secs(30));
        assert!(runs(&cluster, name), "{old}\n{}", cluster.last_events(20));
        // An operator stops it. The cluster forgets it, and does not stop it if it is started again.
        cluster.running.retain(|(_, service)| service != name);
        cluster.pass(Duration::from_secs(30));
        assert!(cluster.nodes.values().all(|node| node.cib().durable.removed.is_empty()));
        cluster.running.insert((node(&place), name.to_owned()));
        cluster.pass(Duration::from_secs(60));
        assert!(runs(&cluster, name), "{old}\n{}", cluster.last_events(20));
    }
}

#[test]
fn a_plan_shows_the_whole_interruption() {
    let old = service("disk") + &service("db") + GROUP;
    let mut cluster = Cluster::started(THREE, &old);
    cluster.run();
    let text = file(THREE, &old.replace("disk", "data").replacen("\"up\"", "\"up -n\"", 1));
    let ControlResponse::Plan { preview, stopped, .. } = cluster.ask("beta", ControlRequest::Plan { text }) else {
        panic!("no plan")
    };
    let what: Vec<&str> = preview.actions.iter().map(|action| action.what.as_str()).collect();
    let at =
        |start: &str| what.iter().position(|it| it.starts_with(start)).unwrap_or_else(|| panic!("{start}: {what:?}"));
    let steps = ["stop db", "stop disk", "start data", "start db"].map(at);
    assert!(steps.is_sorted(), "{what:?}");
    let why = &preview.actions[at("stop disk")].why;
    assert!(why.contains("cluster file") || why.contains("configured"), "{why}");
    assert_eq!((preview.outages.len(), stopped.len()), (0, 0), "{preview:?}");
    assert_eq!(preview.interruptions.len(), 1, "{preview:?}");
}

#[test]
fn two_nodes_start_the_dependents_of_a_removed_resource_again() {
    const TWO: &[&str] = &["alpha", "beta"];
    let text = |rest: &str| file(TWO, &format!("[quorum]\ntwo-node = true\n{rest}"));
    let mut cluster = Cluster::new(TWO, &text(&(service("disk") + &service("db") + GROUP)));
    cluster.join(&[TWO]);
    cluster.run();
    let text = text(&service("db"));
    cluster.ask("beta", ControlRequest::apply(text, None));
    cluster.run();
    assert_eq!((runs(&cluster, "disk"), runs(&cluster, "db")), (false, true), "{}", cluster.last_events(20));
}

#[test]
#[ignore = "slow"]
fn a_removed_member_stops_in_order_whatever_becomes_of_its_group() {
    let clone = |name: &str| format!("[clones.all-{name}]\nresource = '{name}'\n");
    let group = |name: &str, members: &str| format!("[groups.{name}]\nmembers = [{members}]\n");
    let dummies = |names: &str| {
        String::from_iter(names.chars().map(|it| format!("[resources.many-{it}]\nagent = 'ocf:test:Dummy'\n")))
    };
    let [same, other] = ["nas", "other"].map(|it| group(it, "'many-a', 'many-c'") + "params.ip = 'new'\n");
    let (cloned, apart) = (clone("nas"), clone("many-a") + &clone("many-c"));
    let [same_cloned, other_cloned] = [same.clone() + &cloned, other.clone() + &clone("other")];
    let of_single = [&same, &other, &same_cloned, &other_cloned, &apart].map(|it| ("", it));
    let of_cloned = [&same, &same_cloned, &other_cloned, &apart].map(|it| (cloned.as_str(), it));
    for (old, new) in of_single.into_iter().chain(of_cloned) {
        let mut cluster = Cluster::idle(THREE, &(dummies("abc") + &group("nas", "'many-a', 'many-b', 'many-c'") + old));
        let hosts = Vec::from_iter(cluster.running.iter().map(|it| it.0.to_string()));
        cluster.events.clear();
        cluster.change_file("alpha", &(dummies("ac") + new));
        cluster.pass(Duration::from_secs(300));
        let (orders, context) = (cluster.logged("alpha", EventKind::Ordered), format!("{old}to\n{new}"));
        assert_eq!(cluster.logged("alpha", EventKind::Alert), [""; 0], "{context}");
        for host in hosts {
            let [a, b, c] =
                ['a', 'b', 'c'].map(|it| orders.iter().position(|o| *o == format!("stop many-{it} on {host}")));
            assert!(c.is_some() && c < b && (a.is_none() || b < a), "{context}{orders:#?}");
        }
        assert_eq!(cluster.running.len(), if new.contains("clones") { 6 } else { 2 }, "{context}{orders:#?}");
        assert!(!cluster.calls.iter().any(|(call, env)| call.contains("many-b") && env.contains_key("OCF_RESKEY_ip")));
    }
}

#[test]
fn an_undone_replacement_does_not_stop_the_old_service() {
    let text = |name: &str, ip: u8| {
        format!("[resources.{name}]\nagent = 'ocf:test:Dummy'\nparams.ip = {ip}\n{}after = '{name}'\n", service("db"))
    };
    let mut cluster = Cluster::idle(THREE, &text("disk", 1));
    cluster.hanging.insert("stop db".to_owned());
    for (name, ip) in [("other", 2), ("disk", 1)] {
        cluster.change_file("beta", &text(name, ip));
        cluster.pass(Duration::from_secs(2));
    }
    cluster.hanging.clear();
    cluster.rest("beta");
    // A probe would find the service of `disk` if both have the same one.
    assert!(!cluster.calls.keys().any(|it| it.contains("other") || it == "stop disk"), "{}", cluster.last_events(40));
    assert!(runs(&cluster, "disk") && runs(&cluster, "db"));
}

#[test]
fn one_slow_stop_among_many_removed_resources_delays_no_new_form_of_another() {
    let removed = String::from_iter((0..40).map(|number| service(&format!("old{number}"))));
    let clone = "[clones.all]\nresource = \"many\"\n";
    let mut cluster = Cluster::idle(THREE, &(removed + &service("many") + clone));
    cluster.hanging.insert("stop old7".to_owned());
    cluster.change_file("beta", &service("many"));
    cluster.pass(Duration::from_secs(5));
    let running = ["many", "old7"].map(|name| runs(&cluster, name));
    assert_eq!((running, cluster.running.len()), ([true; 2], 2), "{}", cluster.last_events(30));
    cluster.hanging.clear();
    cluster.run();
    assert!(!runs(&cluster, "old7") && cluster.nodes.values().all(|node| node.cib().durable.removed.is_empty()));
}
