//! Tests that configured values reach the model. `tests/cases` tests the error messages.

use super::parse;
use crate::{
    AgentRef, Config, DeviceAction, DeviceId, FencingAction, NoQuorumPolicy, NodeId, OnFail, OrderAction, OrderKind,
};
use crate::{MetaAttributes, ResourceId, Role, Score};
use std::time::Duration;

const EVERY_OPTION: &str = include_str!("../../tests/cases/good-every-option.toml");

fn config(text: &str) -> Config {
    let parsed = parse(text);
    parsed.config.unwrap_or_else(|| panic!("{:#?}", parsed.problems))
}

fn node(name: &str) -> NodeId {
    NodeId::new(name).unwrap()
}

fn resource(name: &str) -> ResourceId {
    ResourceId::new(name).unwrap()
}

#[test]
fn cluster_nodes_and_properties_arrive() {
    let config = config(EVERY_OPTION);
    assert_eq!(config.cluster.name, "all");
    assert_eq!(
        (config.cluster.token, config.cluster.port, config.cluster.mtu),
        (Duration::from_millis(750), 6000, Some(8952))
    );
    assert_eq!(config.cluster.accelerated_window, 16);
    assert_eq!((config.quorum.two_node, config.quorum.wait_for_all), (false, Some(true)));
    let alpha = &config.nodes["alpha"];
    assert_eq!(alpha.addresses, ["alpha.example.net", "[fd00::1]:7000"]);
    assert_eq!((alpha.votes, alpha.standby, alpha.maintenance), (2, true, false));
    assert_eq!(alpha.attributes["weight"], "3");
    assert!(config.nodes["beta"].maintenance);
    let properties = &config.properties;
    assert_eq!(properties.fencing_action, FencingAction::Off);
    assert_eq!(properties.no_quorum_policy, NoQuorumPolicy::Freeze);
    assert_eq!((properties.dc_deadtime, properties.batch_limit), (Duration::from_secs(5), 30));
    assert!(properties.fencing_enabled && properties.maintenance_mode && properties.stop_all_resources);
    assert!(!properties.startup_fencing && !properties.start_failure_is_fatal);
}

#[test]
fn devices_and_levels_arrive() {
    let config = config(EVERY_OPTION);
    let bmc = &config.devices["bmc"];
    assert_eq!((bmc.timeout, bmc.delay), (Duration::from_secs(30), Duration::from_secs(1)));
    let params: Vec<_> = bmc.params.iter().map(|(name, value)| format!("{name}={value}")).collect();
    assert_eq!(params, ["cipher=17", "ip=10.9.0.1", "lanplus=true", "power_wait=1.5"]);
    assert_eq!(bmc.plugs[&node("alpha")], "alpha");
    assert_eq!(config.devices["pdu-a"].plugs[&node("beta")], "4");
    let levels = |name: &str| -> Vec<Vec<DeviceId>> {
        config.levels[&node(name)].iter().map(|level| level.devices.clone()).collect()
    };
    let device = |name: &str| DeviceId::new(name).unwrap();
    assert_eq!(levels("alpha"), [vec![device("bmc")], vec![device("pdu-a"), device("pdu-b")]]);
    assert_eq!(levels("gamma"), [vec![device("pdu-a")]]);
}

#[test]
fn levels_of_several_nodes_arrive_at_each_of_them() {
    let config = config(include_str!("../../tests/cases/good-fencing-levels.toml"));
    let levels = |name: &str| -> Vec<String> {
        let levels = config.levels[&node(name)].iter();
        levels
            .map(|level| {
                format!(
                    "{:?} {}",
                    level.confirm,
                    level.devices.iter().map(DeviceId::as_str).collect::<Vec<_>>().join(" ")
                )
            })
            .collect()
    };
    assert_eq!(levels("db-1"), ["Any left right"], "patterns take precedence over attributes");
    assert_eq!(levels("db-2"), ["All right"], "its own levels take precedence over both");
    assert_eq!(levels("web"), ["All left", "All right"], "in the order of their index");
    assert_eq!(levels("log"), ["All left", "All right"], "one level per device");
    let left = &config.devices["left"];
    assert_eq!((left.call_limit, left.random_delay, left.plugs.len()), (4, Duration::from_secs(2), 4));
    assert_eq!(
        (&left.node_delays[&node("db-1")], left.plug_parameter.as_deref()),
        (&Duration::from_secs(5), Some("outlet"))
    );
    let reboot = DeviceAction::Reboot;
    assert_eq!((left.agent_action(reboot), left.retries_of(reboot)), ("off", 2));
    assert_eq!(left.timeout_of(reboot), Duration::from_secs(300));
    assert_eq!(left.timeout_of(DeviceAction::Off), left.timeout);
}

#[test]
fn resources_and_defaults_arrive() {
    let config = config(EVERY_OPTION);
    let one = &config.resources["one"];
    assert_eq!(*one, AgentRef::Ocf { provider: "heartbeat".to_owned(), kind: "Dummy".to_owned() });
    let meta = |name: &str| config.written.chain(name).unwrap().last().unwrap().meta[0].values.clone();
    let text = MetaAttributes {
        target_role: Some(Role::Stopped),
        stickiness: Some(Score::ZERO),
        priority: Some(Score::new(-5)),
        managed: Some(false),
        migration_threshold: Some(Score::new(1)),
        failure_timeout: Some(Duration::from_secs(90)),
        ..meta("one")
    };
    assert_eq!(meta("one"), text);
    let seconds = Duration::from_secs;
    let of_one = |name: &str, interval: u64| {
        let one = config.written.resource("one").unwrap();
        let options = config.written.operation_options(&one.operations, name, seconds(interval));
        (options.timeout, options.on_fail)
    };
    assert_eq!(of_one("monitor", 10), (Some(seconds(40)), None));
    assert_eq!(of_one("monitor", 20), (Some(seconds(40)), Some(OnFail::Stop)));
    assert_eq!(of_one("stop", 0), (Some(seconds(60)), Some(OnFail::Fence)));
    let two = &config.resources["two"];
    assert!(matches!(two, AgentRef::Command(lines) if !lines.start.is_empty()), "{two:?}");
    let by_default = &config.written.resource_defaults[0].values;
    assert_eq!((by_default.stickiness, by_default.migration_threshold), (Some(Score::MANDATORY), Some(Score::new(5))));
    assert_eq!(config.group_of(&resource("three")).unwrap().id, "g");
    assert_eq!(meta("g").managed, Some(true));
    assert_eq!(config.resource_order, ["one", "two", "three", "g"].map(resource));
}

#[test]
fn constraints_arrive_in_the_order_of_the_file() {
    let constraints = config(EVERY_OPTION).written.constraints;
    let plain = constraints.locations.iter().filter_map(|location| location.unconditional_score());
    let locations: Vec<_> = plain.map(|(resource, on)| format!("{resource} {} {}", on.node, on.score)).collect();
    assert_eq!(locations, ["two alpha 50", "two beta never", "two gamma never", "g alpha 1", "one gamma -3"]);
    let colocations = constraints.colocations.iter();
    let colocations: Vec<_> = colocations.map(|it| format!("{} {} {}", it.dependent, it.primary, it.score)).collect();
    assert_eq!(colocations, ["g two mandatory", "one g never"]);
    let [after, written] = constraints.orders.as_slice() else { panic!("{:?}", constraints.orders) };
    assert_eq!((after.first.as_str(), after.then.as_str(), after.symmetrical), ("two", "g", true));
    assert_eq!((written.first_action, written.then_action), (OrderAction::Stop, OrderAction::Start));
    assert_eq!((written.kind, written.symmetrical), (OrderKind::Optional, false));
    let line = EVERY_OPTION.lines().position(|line| line == "[[order]]").unwrap() + 1;
    assert_eq!(written.id, format!("[[order]] (line {line})"));
}

#[test]
fn what_is_not_written_has_its_default() {
    let config = config("cluster.name = \"t\"\nnodes.a.addresses = [\"h\"]\nresources.r.agent = \"ocf:a:b\"\n");
    assert_eq!((config.cluster.token, config.cluster.port, config.cluster.mtu), (Duration::from_secs(1), 5405, None));
    assert_eq!(config.nodes["a"].votes, 1);
    assert_eq!(config.written.resource_defaults[0].values.stickiness, Some(Score::DEFAULT_STICKINESS));
    let properties = &config.properties;
    assert!(properties.fencing_enabled && properties.startup_fencing && properties.symmetric_cluster);
    assert!(properties.start_failure_is_fatal && !properties.maintenance_mode && !properties.stop_all_resources);
    assert_eq!(properties.dc_deadtime, Duration::from_secs(20));
    assert!(config.levels.is_empty());
}

#[test]
fn a_constraint_about_something_in_a_clone_is_about_the_clone() {
    let of = |name: &str| format!("[resources.{name}]\nagent = \"ocf:a:b\"\n");
    let file = ["a", "b", "web"].map(of).concat()
        + "prefer = { alpha = 5 }\n[groups.g]\nmembers = [\"a\", \"b\"]\navoid = [\"beta\"]\n[clones.gs]\nresource = \"g\"\n\
           [[ticket]]\nticket = \"t\"\nresource = \"g\"\n[[order]]\nfirst = \"b\"\nthen = \"web\"\n[[order]]\nfirst = \"a\"\n\
           then = \"b\"\n[[colocation]]\nsets = [{ members = [\"web\"] }, { members = [\"g\"] }]\n\
           [[order]]\nsets = [{ members = [\"a\", \"b\"] }, { members = [\"web\"], action = \"stop\" }]\n\
           [[order]]\nsets = [{ members = [\"web\"], action = \"stop\" }, { members = [\"b\"], action = \"stop\" }]\n";
    let nodes = "[cluster]\nname = \"t\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[nodes.beta]\naddresses = [\"10.0.0.2\"]\n";
    let constraints = config(&(nodes.to_owned() + &file)).written.constraints;
    let places: Vec<&str> =
        constraints.locations.iter().filter_map(|it| it.unconditional_score()).map(|(name, _)| name).collect();
    assert_eq!((places, constraints.tickets[0].resource.as_str()), (vec!["web", "gs"], "gs"));
    let orders: Vec<_> = constraints.orders.iter().map(|it| (it.first.as_str(), it.then.as_str())).collect();
    assert_eq!(orders[..2], [("gs", "web"), ("a", "b")], "the second applies to each instance");
    assert_eq!(constraints.orders[2].sets[0].members, ["gs"], "one entry for both members");
    let reverse: Vec<bool> = constraints.orders.iter().map(|it| it.symmetrical).collect();
    assert_eq!(reverse, [true, true, false, true], "a start and a stop have no reverse, two stops have");
    assert_eq!(constraints.colocations[0].sets[1].members, ["gs"]);
}

#[test]
fn a_resource_has_the_options_of_its_template() {
    let file = |properties: &str, operations: &str| {
        format!(
            "cluster.name = \"t\"\nnodes.a.addresses = [\"h\"]\n{properties}[templates.t]\nagent = \"systemd:inst@7\"\n\
             priority = 7\nmanaged = false\noperations = [{{ name = \"start\", timeout = \"94s\" }}, \
             {{ name = \"monitor\", interval = \"30s\", timeout = \"9s\" }}]\n\
             [resources.x]\ntemplate = \"t\"\npriority = 3\noperations = [{operations}]\n"
        )
    };
    let timeouts = |text: &str| {
        let written = config(text).written;
        let x = written.resource("x").unwrap().clone();
        assert_eq!(x.agent(), Some(&AgentRef::unit("inst@7")));
        assert_eq!(
            (x.meta.last().unwrap().values.priority, x.meta[0].values.managed),
            (Some(Score::new(3)), Some(false))
        );
        let options =
            |it: &crate::Operation| (it.name.clone(), it.interval.as_secs(), it.options.timeout.map(|it| it.as_secs()));
        x.operations.iter().map(options).collect::<Vec<_>>()
    };
    let name = str::to_owned;
    let inherited = [(name("start"), 0, Some(94)), (name("monitor"), 30, Some(9))];
    assert_eq!(timeouts(&file("", "")), inherited);
    let own = "{ name = \"start\", params = { a = 1 } }, { name = \"monitor\", interval = \"10s\" }";
    assert_eq!(timeouts(&file("", own)), [(name("start"), 0, Some(94)), (name("monitor"), 10, Some(9))]);
    let peer = "properties.pacemaker-defaults = true\n";
    assert_eq!(timeouts(&file(peer, own)), [(name("start"), 0, None), (name("monitor"), 10, None)], "as in Pacemaker");
}

#[test]
fn a_stored_file_may_contain_what_new_files_must_not() {
    let text = "[cluster]\nname = \"t\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n[resources.vip]\nagent = \"address\"\n\
                params = { ip = \"10.0.0.1\" }\n";
    let (new, stored) = (parse(text), crate::parse_stored(text));
    assert!(new.config.is_none() && stored.config.is_some());
    let warned = |parsed: &crate::ParsedFile| parsed.problems.iter().map(|it| it.message.clone()).collect::<Vec<_>>();
    assert_eq!(warned(&new), warned(&stored));
}

#[test]
fn one_table_describes_a_database() {
    let file = |settings: &str| {
        format!(
            "cluster.name = \"t\"\nnodes.a.addresses = [\"10.0.0.1\"]\nproperties.fencing-enabled = false\n\
             [resources.db]\nagent = \"postgresql\"\nreplicas = 1\naddress = \"10.0.0.50\"\nsettings = {{ {settings} }}\n\
             params = {{ datadir = \"/d\", password = \"${{secret:p}}\", without_standby = \"continue\" }}\n"
        )
    };
    let config = config(&file("shared_buffers = \"1GB\", search_path = \"it's\""));
    assert_eq!(Vec::from_iter(config.resources.keys().map(ResourceId::as_str)), ["db", "db-address"]);
    let written = format!("{:?}", config.written.resources);
    let parts = ["db-replicas", "startup_settings", "shared_buffers = '1GB'", "search_path = 'it''s'"];
    assert!(parts.iter().all(|it| written.contains(it)), "{written}");
    assert!(parse(&file("listen_addresses = \"localhost\"")).config.is_none());
}
