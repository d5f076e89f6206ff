//! Recommendations in agent metadata apply where the cluster file sets nothing.

use super::THREE;
use super::cluster::{Cluster, file};
use api::control::ControlRequest;
use api::event::EventKind;
use std::time::Duration;

const METADATA: &str = r#"<resource-agent name="Dummy">
<parameters><parameter name="ip"/><parameter name="level" reloadable="1"/></parameters>
<actions><action name="start" timeout="20s"/><action name="stop" timeout="90s"/>
<action name="monitor" interval="30s" timeout="20s"/><action name="reload-agent" timeout="20s"/></actions>
</resource-agent>"#;

fn web(params: &str) -> String {
    format!("[resources.web]\nagent = \"ocf:test:Dummy\"\nparams = {{ {params} }}\n")
}

fn started(rest: &str) -> Cluster {
    let mut cluster = Cluster::new(THREE, &file(THREE, rest));
    cluster.agents_metadata = METADATA;
    cluster.join(&[THREE]);
    cluster.pass(Duration::from_secs(10));
    cluster
}

#[test]
fn a_service_is_monitored_and_may_take_its_time_to_stop() {
    let mut cluster = started(&web("ip = 1"));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    cluster.running.clear();
    cluster.pass(Duration::from_secs(31));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"), "the cluster file configures no monitor");

    cluster.hanging.insert("stop web".to_owned());
    let disabled = file(THREE, &(web("ip = 1") + "target-role = \"stopped\"\n"));
    cluster.ask("alpha", ControlRequest::apply(disabled, None));
    cluster.pass(Duration::from_secs(385));
    assert!(cluster.fenced.is_empty(), "with the default timeout of 20 s, the node would be fenced after 2 min");
    cluster.pass_with_losses(Duration::from_secs(60));
    assert_eq!(cluster.fenced.len(), 1);
}

/// Monitors of an agent for promotable and other resources, as in the metadata of PAF.
const ROLES: &str = r#"<resource-agent name="Dummy"><parameters/><actions>
<action name="monitor" interval="15"/><action name="monitor" interval="15" role="Master"/>
<action name="monitor" interval="17" role="Slave"/></actions></resource-agent>"#;

#[test]
fn an_instance_has_one_advised_monitor() {
    for (clone, interval) in [("", "15s"), ("[clones.all]\nresource = \"many\"\npromotable = true\n", "17s")] {
        let mut cluster = Cluster::new(THREE, &file(THREE, &(web("ip = 1").replace("web", "many") + clone)));
        cluster.agents_metadata = ROLES;
        cluster.join(&[THREE]);
        cluster.pass(Duration::from_secs(10));
        let orders = cluster.logged("alpha", EventKind::Ordered);
        let monitors: Vec<_> = orders.iter().filter(|text| text.starts_with("monitor many on alpha every")).collect();
        assert_eq!(monitors, [&format!("monitor many on alpha every {interval}")]);
    }
}

#[test]
fn monitors_do_not_depend_on_the_place_of_the_agent() {
    let template = "[templates.t]\nagent = \"ocf:test:Dummy\"\noperations = [{ name = \"start\", timeout = \"5m\" }]\n";
    let mut cluster = started(&format!("[resources.web]\ntemplate = \"t\"\n{template}"));
    assert_eq!(cluster.ordered("alpha", "monitor web on alpha every 30s"), 1, "as the agent advises");
    let often = format!("[resources.web]\ntemplate = \"t\"\n{template}monitor = \"5s\"\n");
    cluster.ask("alpha", ControlRequest::apply(file(THREE, &often), None));
    cluster.pass(Duration::from_secs(5));
    assert_eq!(cluster.ordered("alpha", "monitor web on alpha every 5s"), 1, "as the template sets");
}

#[test]
fn an_agent_that_never_says_anything_holds_up_its_own_services_alone() {
    let mut cluster = started(&web("ip = 1"));
    assert_eq!(cluster.place("web").as_deref(), Some("alpha"));
    cluster.hanging.insert("meta-data".to_owned());
    let more = web("ip = 1") + "[resources.mail]\nagent = \"ocf:test:Silent\"\n";
    cluster.ask("beta", ControlRequest::apply(file(THREE, &more), None));
    cluster.pass(Duration::from_secs(1));
    cluster.lose("alpha");
    cluster.pass(Duration::from_secs(5));
    assert!(cluster.place("web").is_some_and(|node| node != "alpha"), "{:?}", cluster.place("web"));
    assert_eq!(cluster.place("mail"), None);
}

#[test]
fn a_file_outranks_the_advice() {
    let mut cluster = started(&(web("ip = 1") + "[defaults.operation]\ntimeout = \"30s\"\n"));
    cluster.hanging.insert("stop web".to_owned());
    let disabled = web("ip = 1") + "target-role = \"stopped\"\n[defaults.operation]\ntimeout = \"30s\"\n";
    cluster.ask("alpha", ControlRequest::apply(file(THREE, &disabled), None));
    cluster.pass_with_losses(Duration::from_secs(6 * 30 + 30));
    assert_eq!(cluster.fenced.len(), 1);
}

#[test]
fn what_an_agent_takes_over_needs_no_restart() {
    let mut cluster = started(&web("ip = 1, level = 1"));
    let mut apply = |params: &str| {
        cluster.change("alpha", ControlRequest::apply(file(THREE, &web(params)), None));
        cluster.pass(Duration::from_secs(10));
        (
            cluster.ordered("alpha", "reload web"),
            cluster.ordered("alpha", "stop web"),
            cluster.ordered("alpha", "start web"),
        )
    };
    assert_eq!(apply("ip = 1, level = 2"), (1, 0, 1));
    assert_eq!(apply("ip = 1, level = 3"), (2, 0, 1), "also the second time");
    assert_eq!(apply("ip = 2, level = 3"), (2, 1, 2));
    assert_eq!(apply("ip = 2, level = 4"), (3, 1, 2));
}

#[test]
fn a_monitor_has_the_pid_file_of_the_option_of_a_parameter_or_of_the_metadata() {
    let mut cluster = Cluster::new(THREE, &file(THREE, ""));
    cluster.agents_metadata = r#"<resource-agent name="Dummy"><parameters>
<parameter name="pidfile_name"><content type="string" default="relative.pid"/></parameter>
<parameter name="rapid"><content type="string" default="/other"/></parameter>
<parameter name="pid_file"><content type="string" default="/default"/></parameter></parameters>
<actions><action name="monitor" interval="10s"/></actions></resource-agent>"#;
    cluster.join(&[THREE]);
    let named = web("pid_file = \"/parameter\"");
    for (text, path) in [(web(""), "/default"), (named.clone(), "/parameter"), (named + "pid-file = \"/own\"", "/own")]
    {
        cluster.pass(Duration::from_secs(5));
        cluster.change_file("alpha", &text);
        cluster.pass(Duration::from_secs(20));
        assert_eq!(cluster.calls["check web"]["OCF_RESKEY_CRM_meta_pid_file"], path);
    }
}
