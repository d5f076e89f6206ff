//! Command lines from the agents in Debian's packages resource-agents and pacemaker-resource-agents.

use super::*;

fn asked(line: &str) -> Result<AttributeRequest, Reply> {
    let mut words = line.split(' ').map(str::to_owned);
    let program = words.next().unwrap();
    parse(&program, words.collect(), Some("db".to_owned()))
}

fn ask_of(
    about: AttributeScope,
    node: Option<&str>,
    name: &str,
    act: AttributeAction,
    shown: QueryOutput,
) -> AttributeRequest {
    AttributeRequest {
        about,
        node: node.map(str::to_owned),
        name: name.to_owned(),
        is_pattern: false,
        act,
        shown,
        form: OutputFormat::Text,
        private: false,
        delay_ms: 0,
        is_first_immediate: false,
    }
}

#[test]
fn what_agents_write_is_understood() {
    use AttributeScope::{Cluster, Node, Transient};
    let update = |value: &str| AttributeAction::Update(value.to_owned());
    let query = AttributeAction::Query(None);
    for (line, wanted) in [
        ("crm_attribute --promotion -v 10", ask_of(Transient, None, "master-db", update("10"), QueryOutput::Scope)),
        (
            "crm_attribute -p -v -INFINITY",
            ask_of(Transient, None, "master-db", update("-INFINITY"), QueryOutput::Scope),
        ),
        (
            "crm_attribute --promotion -D",
            ask_of(Transient, None, "master-db", AttributeAction::Delete, QueryOutput::Scope),
        ),
        (
            "crm_attribute -p -D -N beta",
            ask_of(Transient, Some("beta"), "master-db", AttributeAction::Delete, QueryOutput::Scope),
        ),
        (
            "attrd_updater -P ^ping -D",
            AttributeRequest {
                is_pattern: true,
                ..ask_of(Transient, None, "^ping", AttributeAction::Delete, QueryOutput::Host { all: false })
            },
        ),
        ("crm_attribute -p web -G", ask_of(Transient, None, "master-web", query.clone(), QueryOutput::Scope)),
        (
            "crm_master -N beta -l reboot -G --quiet",
            ask_of(Transient, Some("beta"), "master-db", query.clone(), QueryOutput::Value),
        ),
        ("crm_master -Q -v 100 -l reboot", ask_of(Transient, None, "master-db", update("100"), QueryOutput::Value)),
        (
            "crm_attribute -l reboot -N beta -n pgsql-status -v HS:alone",
            ask_of(Transient, Some("beta"), "pgsql-status", update("HS:alone"), QueryOutput::Scope),
        ),
        (
            "crm_attribute -l forever -N beta -n pgsql-data-status -G -q",
            ask_of(Node, Some("beta"), "pgsql-data-status", query.clone(), QueryOutput::Value),
        ),
        (
            "crm_attribute -N beta -l reboot --name g-no-grastate --quiet",
            ask_of(Transient, Some("beta"), "g-no-grastate", query.clone(), QueryOutput::Value),
        ),
        (
            "crm_attribute --type crm_config --name r_REPL_INFO -s redis_replication -v beta -q",
            ask_of(Cluster, None, "r_REPL_INFO", update("beta"), QueryOutput::Value),
        ),
        (
            "crm_attribute --type=crm_config --name=stonith-enabled --query --quiet --default=true",
            ask_of(Cluster, None, "stonith-enabled", AttributeAction::Query(Some("true".into())), QueryOutput::Value),
        ),
        (
            "attrd_updater -n pingd -B 1000 -d 5s",
            AttributeRequest {
                delay_ms: 5_000,
                is_first_immediate: true,
                ..ask_of(Transient, None, "pingd", update("1000"), QueryOutput::Host { all: false })
            },
        ),
        (
            "attrd_updater -n pingd -v -1 -d 5s -q",
            AttributeRequest {
                delay_ms: 5_000,
                ..ask_of(Transient, None, "pingd", update("-1"), QueryOutput::Host { all: false })
            },
        ),
        (
            "attrd_updater -D -n pingd -d 5s",
            AttributeRequest {
                delay_ms: 5_000,
                ..ask_of(Transient, None, "pingd", AttributeAction::Delete, QueryOutput::Host { all: false })
            },
        ),
        (
            "attrd_updater -n #health-cpu -U red -d 30s",
            AttributeRequest {
                delay_ms: 30_000,
                ..ask_of(Transient, None, "#health-cpu", update("red"), QueryOutput::Host { all: false })
            },
        ),
        (
            "attrd_updater -S status -n cpu -v 4",
            ask_of(Transient, None, "cpu", update("4"), QueryOutput::Host { all: false }),
        ),
        (
            "attrd_updater --query -n openstack_id -N beta",
            ask_of(Transient, Some("beta"), "openstack_id", query, QueryOutput::Host { all: false }),
        ),
    ] {
        assert_eq!(asked(line), Ok(wanted), "{line}");
    }
}

#[test]
fn what_is_not_understood_says_so_with_the_status_of_the_peer() {
    for line in ["crm_attribute -v 1", "crm_attribute -n a -v 1 -D", "attrd_updater -n a"] {
        assert_eq!(asked(line).unwrap_err().status, Status::Usage, "{line}");
    }
    for line in ["crm_attribute -P a -G", "crm_attribute -n a -t tickets", "attrd_updater -n a -R"] {
        let reply = asked(line).unwrap_err();
        assert_eq!(reply.status, Status::Unimplemented, "{line}");
        assert_eq!(reply.err.lines().count(), 1, "expected one line without the usage text: {}", reply.err);
    }
    assert_eq!(parse("crm_master", vec!["-v".into(), "1".into()], None).unwrap_err().status, Status::Usage);
}

#[test]
fn answers_look_as_agents_expect_them() {
    let node = |name: &str| NodeId::new(name).unwrap();
    let notes = |value: &str| BTreeMap::from([("a".to_owned(), value.to_owned())]);
    let transient =
        BTreeMap::from([(node("alpha"), notes("1")), (node("beta"), notes("2")), (node("gamma"), [].into())]);
    let mut lasting =
        Attributes { nodes: [(node("alpha"), notes("3"))].into(), cluster: notes("4"), ..Attributes::default() };
    lasting.node_utilization.insert(node("alpha"), notes("5"));
    let answer = |line: &str, place: &str| {
        let wanted = asked(line).unwrap();
        let AttributeAction::Query(default) = &wanted.act else { panic!("{line} is not a query") };
        let value = runtime_value(&wanted, &node(place), &transient, &lasting).or_else(|| default.clone());
        match format_value(&wanted, value.as_deref()) {
            Ok(reply) => reply.out,
            Err(reply) => format!("{:?}", reply.status),
        }
    };
    assert_eq!(answer("crm_attribute -l reboot -n a -G", "beta"), "scope=status  name=a value=2\n");
    assert_eq!(answer("crm_attribute -l forever -n a -G -q", "alpha"), "3\n");
    assert_eq!(answer("crm_attribute -l forever -n a -G -q", "beta"), "NoSuchObject");
    assert_eq!(answer("crm_attribute -l forever -n a -G -q -d none", "beta"), "none\n");
    assert_eq!(answer("crm_attribute -n a -G", "beta"), "scope=crm_config  name=a value=4\n");
    assert_eq!(answer("attrd_updater -n a -Q", "beta"), "name=\"a\" host=\"beta\" value=\"2\"\n");
    assert_eq!(answer("attrd_updater -n a -Q -A", "gamma").lines().count(), 2);
    assert_eq!(answer("attrd_updater -n a -Q", "gamma"), "NeverSet");
    assert_eq!(answer("crm_attribute --quiet -t nodes --node alpha -z -n a", "alpha"), "5\n");
    let xml = answer("crm_attribute -n a -G --output-as=xml", "beta");
    assert!(xml.contains("<attribute name=\"a\" value=\"4\" scope=\"crm_config\"/>"), "{xml}");
    let xml = answer("attrd_updater -n a -Q --output-as xml", "beta");
    assert!(xml.contains("<attribute name=\"a\" value=\"2\" host=\"beta\"/>"), "{xml}");
}

#[test]
fn what_nobody_noted_is_as_the_cluster_file_says() {
    let text = "[cluster]\nname = \"c\"\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\nattributes = { rack = 7 }\n\
                utilization = { cpu = 4 }\n[properties]\nfencing-enabled = false\n";
    let file = config::parse(text).config.expect("valid");
    let alpha = NodeId::new("alpha").unwrap();
    let message = |about, name: &str| value_in_file(&file, about, name, &alpha);
    assert_eq!(message(AttributeScope::Cluster, "stonith-enabled").as_deref(), Some("false"));
    assert_eq!(message(AttributeScope::Cluster, "fencing-enabled").as_deref(), Some("false"));
    assert_eq!(message(AttributeScope::Node, "rack").as_deref(), Some("7"));
    assert_eq!(message(AttributeScope::Utilization, "cpu").as_deref(), Some("4"));
    assert_eq!(message(AttributeScope::Utilization, "memory"), None);
}
