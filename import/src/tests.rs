//! Tests with small CIBs.

use super::read;
use config::{Role, Score};
use scheduler::situation::{
    LocationPreference, LocationScore, LocationSubject, OperationStatus, Presence, ResourceKind,
};

fn cib(configuration: &str, status: &str) -> String {
    format!(
        "<?xml version=\"1.0\"?>\n<!-- a comment -->\n<cib have-quorum=\"1\" execution-date=\"100\">\
         <configuration>{configuration}</configuration><status>{status}</status></cib>"
    )
}

#[test]
fn what_is_not_a_cib_is_refused_with_its_line() {
    let cases = [
        ("", 1, "no element"),
        ("hello", 1, "no element"),
        ("<html/>", 1, "not a CIB"),
        ("<cib/>", 1, "no <configuration>"),
        ("<cib>\n<configuration>\n</cib>", 3, ""),
        ("<cib>\n<configuration/>\n", 1, "never closed"),
        ("<cib>\n<configuration/></cib>\n<cib/>", 3, "second root"),
        ("<cib>\n<configuration id=\"a\" id=\"b\"/></cib>", 2, ""),
        ("<cib>\n<configuration id=\"&what;\"/></cib>", 2, ""),
        ("<!DOCTYPE cib [<!ENTITY a \"b\">]><cib/>", 1, "document type"),
        (
            "<cib><configuration><resources>\n<primitive id=\"a\"><operations id-ref=\"b\"/></primitive></resources></configuration></cib>",
            2,
            "no element has this id",
        ),
    ];
    for (text, line, what) in cases {
        let error = read(text).expect_err(text);
        assert_eq!(error.line, line, "{text}: {error}");
        assert!(error.what.contains(what), "{text}: {error}");
    }
}

#[test]
fn a_time_too_far_to_be_counted_is_the_last_or_first_there_is() {
    let now = |date: &str| {
        let text = cib("", "").replace("execution-date=\"100\"", &format!("execution-date=\"{date}\""));
        read(&text).expect("well-formed").now_ms
    };
    assert_eq!(now("100"), 100_000);
    assert_eq!(now("170000004294967295"), i64::MAX);
    assert_eq!(now("-170000004294967295"), i64::MIN);
    assert_eq!(now("170000004294967295170000004294967295"), 0, "no number at all");
}

#[test]
fn a_reference_in_a_circle_ends() {
    let text = cib(
        "<constraints><rsc_location id=\"l\" rsc=\"a\"><rule id=\"r\"><rule id-ref=\"r\"/><rule id-ref=\"r\"/></rule>\
         </rsc_location></constraints>",
        "",
    );
    let error = read(&text).expect_err("a circle");
    assert!(error.what.contains("too"), "{error}");
}

#[test]
fn an_element_may_stand_elsewhere() {
    let text = cib(
        "<resources><primitive id=\"a\" class=\"ocf\" provider=\"x\" type=\"y\"><operations id=\"ops\"><op id=\"m\" \
         name=\"monitor\" interval=\"10s\" role=\"Master\"/></operations></primitive><primitive id=\"b\" class=\"stonith\" \
         type=\"y\"><operations id-ref=\"ops\"/></primitive></resources>",
        "",
    );
    let situation = read(&text).expect("well-formed");
    let resources = &situation.configuration.resources;
    assert_eq!(resources[0].operations, resources[1].operations);
    assert_eq!(resources[1].operations[0].options.role, Some(Role::Promoted));
    let ResourceKind::Primitive(Some(agent)) = &resources[1].kind else { panic!("a primitive") };
    assert!(agent.is_fencing());
}

#[test]
fn current_names_win_over_old_ones_wherever_they_stand() {
    let text = cib(
        "<crm_config><cluster_property_set id=\"cib-bootstrap-options\"><nvpair id=\"1\" name=\"stonith-enabled\" \
         value=\"false\"/></cluster_property_set><cluster_property_set id=\"x\" score=\"-5\"><nvpair id=\"2\" \
         name=\"fencing-enabled\" value=\"true\"/></cluster_property_set></crm_config>",
        "",
    );
    let properties = read(&text).expect("well-formed").configuration.properties.clone();
    let found = properties.iter().filter_map(|set| Some((set.score, set.values.fencing_enabled?)));
    let found: Vec<_> = found.collect();
    assert_eq!(found.len(), 2);
    assert_eq!(found.iter().max_by_key(|(score, _)| *score).map(|(_, enabled)| *enabled), Some(true));
}

#[test]
fn the_old_element_for_promotable_clones_is_a_clone() {
    let text = cib(
        "<resources><master id=\"m\"><meta_attributes id=\"x\"><nvpair id=\"1\" name=\"master-max\" value=\"2\"/>\
         </meta_attributes><primitive id=\"p\" class=\"ocf\" type=\"y\"/></master></resources>",
        "",
    );
    let situation = read(&text).expect("well-formed");
    let meta = &situation.configuration.resources[0].meta;
    assert!(meta.iter().any(|set| set.values.promotable == Some(true)), "{meta:?}");
    assert!(meta.iter().any(|set| set.values.promoted_max == Some(2)), "{meta:?}");
}

#[test]
fn a_pattern_may_be_negated() {
    let text = cib(
        "<constraints><rsc_location id=\"l\" rsc-pattern=\"!^a&lt;\" node=\"n\" score=\"-INFINITY\"/></constraints>",
        "",
    );
    let location = read(&text).expect("well-formed").configuration_mut().constraints.locations.remove(0);
    assert_eq!(location.subject, LocationSubject::Pattern { expression: "^a<".to_string(), negated: true });
    assert_eq!(
        location.preference,
        LocationPreference::Node(LocationScore { node: "n".to_string(), score: Score::NEVER })
    );
}

#[test]
fn a_history_says_the_same_in_old_and_new_words() {
    let text = cib(
        "",
        "<node_state id=\"1\" uname=\"a\" in_ccm=\"1676981697\" crmd=\"0\"><lrm id=\"1\"><lrm_resources><lrm_resource \
         id=\"r\" class=\"ocf\" type=\"t\"><lrm_rsc_op id=\"r_monitor_0\" operation=\"monitor\" \
         transition-magic=\"-1:193;4:2:7:abc\" call-id=\"5\"/></lrm_resource></lrm_resources></lrm></node_state>\
         <node_state id=\"2\" uname=\"b\" in_ccm=\"true\" crmd=\"online\"/><tickets><instance_attributes id=\"i\">\
         <nvpair id=\"n\" name=\"granted-ticket-T\" value=\"true\"/></instance_attributes></tickets>",
    );
    let situation = read(&text).expect("well-formed");
    let node = &situation.status[0];
    assert_eq!(node.presence, Presence::Joining);
    assert_eq!(situation.status[1].presence, Presence::Joining);
    let operation = &node.resources[0].operations[0];
    assert_eq!((operation.status, operation.exit_code), (OperationStatus::Pending, 193));
    assert_eq!((operation.expected_exit_code, operation.transition.clone()), (7, Some((2, "abc".to_owned()))));
    assert!(situation.tickets[0].granted);
    assert_eq!(situation.now_ms, 100_000);
}

#[test]
fn values_are_read_whole_and_an_attribute_is_written_once() {
    let resource = |attributes: &str| read(&cib(&format!("<resources><primitive {attributes}/></resources>"), ""));
    let situation = resource("id=\"größe &amp; ☃\" class='ocf' type = \"Dummy\"").expect("well-formed");
    assert_eq!(situation.configuration.resources[0].id, "größe & ☃");
    let error = resource("id=\"a\" class=\"ocf\" id=\"b\"").expect_err("twice").to_string();
    assert!(error.contains("attribute id is written twice"), "{error}");
}

#[test]
fn a_rule_about_the_ids_of_nodes_is_about_their_names_in_a_file() {
    let nodes = "<nodes><node id=\"1\" uname=\"a\"/><node id=\"2\" uname=\"b\"/><node id=\"10\" uname=\"c\"/></nodes>\
                 <resources><primitive id=\"r\" class=\"ocf\" provider=\"x\" type=\"y\"/></resources>";
    let cases = [
        ("operation=\"eq\" value=\"2\"", "#uname eq b"),
        ("operation=\"ne\" value=\"2\"", "#uname ne b"),
        ("operation=\"gte\" type=\"integer\" value=\"2\"", "(#uname eq b or #uname eq c)"),
        ("operation=\"lt\" type=\"string\" value=\"2\"", "(#uname eq a or #uname eq c)"),
        ("operation=\"eq\" value=\"7\"", "not_defined #uname"),
        ("operation=\"ne\" value=\"7\"", "defined #uname"),
        ("operation=\"defined\"", "defined #id"),
    ];
    for (condition, expected) in cases {
        let text = cib(
            &format!(
                "{nodes}<constraints><rsc_location id=\"l\" rsc=\"r\"><rule id=\"q\" score=\"5\"><expression id=\"e\" \
                 attribute=\"#id\" {condition}/></rule></rsc_location></constraints>"
            ),
            "",
        );
        let written = super::cluster_file(&read(&text).expect("well-formed"), "t").text;
        assert!(written.contains(&format!("rule = \"{expected}\"")), "{condition}: {written}");
    }
    let text = cib(
        &format!(
            "{nodes}<constraints><rsc_location id=\"l\" rsc=\"r\"><rule id=\"q\" score=\"5\"><expression id=\"e\" \
             attribute=\"#id\" operation=\"eq\" value=\"p\" value-source=\"param\"/></rule></rsc_location>\
             </constraints>"
        ),
        "",
    );
    let left_out = super::cluster_file(&read(&text).expect("well-formed"), "t").left_out;
    assert!(left_out.iter().any(|it| it.starts_with("the rule q: it compares node ids")), "{left_out:?}");
}

/// A CIB as a management tool for Pacemaker writes it.
const USUAL: &str = r#"<cib crm_feature_set="3.16.1"><configuration>
 <crm_config><cluster_property_set id="cib-bootstrap-options">
  <nvpair id="1" name="have-watchdog" value="false"/><nvpair id="0" name="enable-acl" value="yes"/><nvpair id="2" name="dc-version" value="2.1.5-a3f44794f94"/>
  <nvpair id="3" name="cluster-infrastructure" value="corosync"/><nvpair id="4" name="cluster-name" value="shop"/>
  <nvpair id="5" name="last-lrm-refresh" value="1700000000"/><nvpair id="6" name="stonith-enabled" value="true"/>
 </cluster_property_set></crm_config>
 <nodes><node id="1" uname="n1"/><node id="2" uname="n2"/></nodes>
 <resources>
  <primitive id="bmc-n1" class="stonith" type="fence_ipmilan"><instance_attributes id="b1">
   <nvpair id="b11" name="ip" value="10.9.0.1"/><nvpair id="b12" name="pcmk_host_list" value="n1"/>
   <nvpair id="b13" name="pcmk_delay_base" value="5"/></instance_attributes>
   <operations><op id="b1m" name="monitor" interval="60s"/></operations></primitive>
  <primitive id="pdu" class="stonith" type="fence_apc_snmp"><instance_attributes id="p1">
   <nvpair id="p11" name="pcmk_host_map" value="n1:3;n2:4"/><nvpair id="p12" name="pcmk_reboot_timeout" value="90"/>
   </instance_attributes></primitive>
  <primitive id="vm" class="ocf" provider="heartbeat" type="VirtualDomain"><operations>
   <op id="vms" name="stop" interval="0s" timeout="INFINITY"/></operations></primitive>
 </resources>
 <constraints><rsc_location id="l1" rsc="bmc-n1" node="n1" score="-INFINITY"/></constraints>
 <fencing-topology><fencing-level id="f1" target="n1" index="1" devices="bmc-n1"/>
  <fencing-level id="f2" target="n1" index="2" devices="pdu"/></fencing-topology>
 <alerts><alert id="mail" path="/usr/local/bin/mail.sh"><recipient id="r" value="ops"/></alert></alerts>
 <acls><acl_role id="look"><acl_permission id="p" kind="read" xpath="/cib"/></acl_role><acl_target id="anna">
  <role id="look"/></acl_target></acls>
</configuration><status/></cib>"#;

#[test]
fn a_usual_cib_becomes_a_file_that_a_cluster_takes() {
    let written = super::convert_cib(USUAL, "other").expect("a CIB");
    let parsed = config::parse(&written.text);
    let config = parsed.config.unwrap_or_else(|| panic!("{}\n{:?}", written.text, parsed.problems));
    assert_eq!(config.cluster.name, "shop");
    let device = |name: &str| {
        let device = config.devices.values().find(|device| device.name.as_str() == name);
        device.unwrap_or_else(|| panic!("no device {name} in {}", written.text))
    };
    let plugs = |name: &str| device(name).plugs.iter().map(|(node, plug)| format!("{node}:{plug}")).collect::<Vec<_>>();
    assert_eq!((plugs("bmc-n1"), device("bmc-n1").delay.as_secs()), (vec!["n1:n1".to_owned()], 5));
    assert_eq!((plugs("pdu"), device("pdu").timeout.as_secs()), (vec!["n1:3".to_owned(), "n2:4".to_owned()], 90));
    assert!(written.text.contains("fencing = [[\"bmc-n1\"], [\"pdu\"]]"), "{}", written.text);
    assert!(written.text.contains("timeout = \"1day\"") || written.text.contains("24h"), "{}", written.text);
}

#[test]
fn a_fence_device_is_for_the_nodes_that_it_names_and_for_no_others() {
    // One device is for a remote node, which is not in the file. The other spells the name of its node differently.
    let text = USUAL.replace("pcmk_host_list\" value=\"n1\"", "pcmk_host_list\" value=\"remote1\"");
    let written = super::convert_cib(&text.replace("n1:3;n2:4", "N1:3"), "other").expect("a CIB");
    let left_out = written.left_out.join("\n");
    assert!(left_out.contains("does not show which node of this file it fences"), "{left_out}");
    assert!(!written.text.contains("[fencing.bmc-n1]"), "{}", written.text);
    assert!(written.text.contains("nodes = { n1 = \"3\" }"), "{}", written.text);
}

#[test]
fn what_a_cluster_file_cannot_say_is_named_item_by_item() {
    let written = super::convert_cib(USUAL, "other").expect("a CIB");
    let left_out = written.left_out.join("\n");
    assert!(written.text.contains("viewers = [\"anna\"]"), "{}", written.text);
    for item in ["the addresses of nodes", "timeout \"INFINITY\" of stop of vm"] {
        assert!(left_out.contains(item), "{item} in {left_out}");
    }
    assert!(!left_out.contains("dc-version") && !left_out.contains("must be corrected"), "{left_out}");
}

#[test]
fn what_another_cluster_kept_elsewhere_or_left_open_is_found_and_bounded() {
    let text = USUAL.replace("value=\"5\"/>", "value=\"5\"/><nvpair id=\"b14\" name=\"passwd\" value=\"lrm://\"/>");
    let text = text.replace("timeout=\"INFINITY\"", "timeout=\"0\"").replace(
        "</constraints>",
        "<rsc_order id=\"o1\" first=\"vm\" then=\"web\" then-action=\"stop\"/></constraints>",
    );
    let web = "<primitive id=\"web\" class=\"ocf\" provider=\"heartbeat\" type=\"nginx\"/>";
    let written =
        super::convert_cib(&text.replace("</resources>", &format!("{web}</resources>")), "other").expect("a CIB");
    assert!(written.text.contains("${file:/var/lib/pacemaker/lrm/secrets/bmc-n1/passwd}"), "{}", written.text);
    let left_out = written.left_out.join("\n");
    for item in
        ["passwd of bmc-n1", "use agent = \"ipmi\"", "timeout \"0\" of stop of vm", "the reverse of the order o1"]
    {
        assert!(left_out.contains(item), "{item} in {left_out}");
    }
    let config = config::parse_stored(&written.text).config.expect("it is taken");
    assert!(!config.written.constraints.orders[0].symmetrical);
}

#[test]
fn no_invalid_timeout_and_no_misplaced_option_is_lost_silently() {
    let stop = "<op id=\"vms\" name=\"stop\" interval=\"0s\" timeout=\"INFINITY\"/>";
    let nested = "<op id=\"vms\" name=\"stop\" interval=\"0s\"><meta_attributes id=\"m\">\
                  <nvpair id=\"n\" name=\"timeout\" value=\"INFINITY\"/></meta_attributes></op>";
    let defaults = "<op_defaults><meta_attributes id=\"od\"><nvpair id=\"od1\" name=\"timeout\" value=\"INFINITY\"/>\
                    </meta_attributes></op_defaults><alerts>";
    let text = USUAL
        .replace(stop, nested)
        .replace("<alerts>", defaults)
        .replace("value=\"90\"/>", "value=\"INFINITY\"/><nvpair id=\"p13\" name=\"priority\" value=\"1\"/>");
    let written = super::convert_cib(&text, "other").expect("a CIB");
    let left_out = written.left_out.join("\n");
    for item in
        ["of stop of vm", "of all operations", "pcmk_reboot_timeout of the fence device pdu", "priority = \"1\""]
    {
        assert!(left_out.contains(item), "{item} in {left_out}");
    }
    assert!(config::parse(&written.text).config.is_some(), "{}", written.text);
}

/// Returns the status of a node on which the start of each resource ended with `exit_code`.
fn started_on(node: &str, resources: &[(&str, &str)], exit_code: i32) -> String {
    let history = |(id, agent): &(&str, &str)| {
        format!(
            r#"<lrm_resource id="{id}" class="ocf" provider="pacemaker" type="{agent}"><lrm_rsc_op id="{id}_last_0"
            operation="start" transition-magic="0:{exit_code};4:2:0:abc" call-id="5"/></lrm_resource>"#
        )
    };
    format!(
        r#"<node_state id="{node}" uname="{node}" in_ccm="true" crmd="online" join="member" expected="member">
        <lrm id="{node}"><lrm_resources>{}</lrm_resources></lrm></node_state>"#,
        resources.iter().map(history).collect::<String>()
    )
}

#[test]
fn the_connection_determines_the_state_of_a_remote_node() {
    let configuration = r#"<nodes><node id="a" uname="a"/></nodes><resources>
        <primitive id="far" class="ocf" provider="pacemaker" type="remote"/>
        <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>"#;
    let web = [("web", "Dummy")];
    for (exit_code, runs, presence) in [(0, 1, Presence::Online), (1, 1, Presence::Lost), (1, 0, Presence::Lost)] {
        let status = started_on("a", &[("far", "remote")], exit_code) + &started_on("far", &web[..runs], 0);
        let situation = read(&cib(configuration, &status)).expect("well-formed");
        let nodes: Vec<_> = situation.status.iter().map(|it| (&*it.name, it.presence, it.resources.len())).collect();
        assert_eq!(nodes, [("a", Presence::Online, 0), ("far", presence, runs)]);
        assert_eq!(situation.configuration.resources.len(), 1);
    }
}

#[test]
fn the_settings_of_connections_and_bundles_reach_the_cluster_file() {
    let resources = r#"<nodes><node id="a" uname="a"/></nodes><resources>
        <template id="t" class="ocf" provider="pacemaker" type="remote"/>
        <primitive id="far" template="t"><meta_attributes id="m"><nvpair id="n" name="target-role" value="Stopped"/>
        <nvpair id="o" name="is-managed" value="false"/></meta_attributes></primitive>
        <bundle id="b"><podman image="i"/><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>
        <instance_attributes id="p"><nvpair id="q" name="state" value="x"/></instance_attributes></bundle></resources>
        <constraints><rsc_location id="l" rsc-pattern="b$" node="a" score="-INFINITY"/></constraints>"#;
    let text = super::convert_cib(&cib(resources, ""), "test").expect("well-formed").text;
    for part in [
        "role = \"remote\"\nall-resources = true\nstandby = true\nmaintenance = true",
        "state = \"x\"",
        "members = [\"b\"]",
    ] {
        assert!(text.contains(part), "{part}: {text}");
    }
}

#[test]
fn a_replica_runs_while_its_address_or_its_container_does() {
    let resources = r#"<nodes><node id="a" uname="a"/></nodes><resources><bundle id="b"><podman image="i" replicas="2"/>
        <network ip-range-start="10.0.0.1"/><primitive id="db" class="ocf" provider="pacemaker" type="Dummy"/>
        </bundle></resources>"#;
    for part in ["b-ip-10.0.0.2", "b-podman-1"] {
        let inside = started_on("b-1", &[("db", "Dummy")], 0).replace("\"start\"", "\"stop\"");
        let situation =
            read(&cib(resources, &(started_on("a", &[(part, "Dummy")], 0) + &inside))).expect("well-formed");
        let facts = scheduler::facts::read(&situation);
        assert!(facts[facts.resource_named("b:1").expect("a replica")].role.is_running(), "{part}");
    }
}

#[test]
fn a_guest_is_probed_neither_for_its_host_resource_nor_for_fence_devices() {
    let configuration = r#"<nodes><node id="a" uname="a"/></nodes><resources>
        <primitive id="vm" class="ocf" provider="pacemaker" type="Dummy"><meta_attributes id="m">
        <nvpair id="n" name="remote-node" value="far"/></meta_attributes></primitive>
        <primitive id="pdu" class="stonith" type="fence_pdu"/>
        <primitive id="web" class="ocf" provider="pacemaker" type="Dummy"/></resources>"#;
    let status = started_on("a", &[("vm", "Dummy"), ("far", "remote")], 0);
    let situation = read(&cib(configuration, &status)).expect("well-formed");
    let actions = scheduler::plan_facts(&scheduler::facts::read(&situation)).actions;
    let on_guest = actions.iter().filter(|it| it.node.as_deref() == Some("far"));
    let others: Vec<_> = on_guest.filter_map(|it| it.resource.as_deref()).collect();
    assert!(others.contains(&"web") && others.iter().all(|id| *id == "web"), "{others:?}");
}

#[test]
fn meta_attributes_make_a_bundle_promotable_but_do_not_start_its_primitive() {
    let resources = r#"<resources><bundle id="b"><podman image="i" replicas="2"/>
        <meta_attributes id="m"><nvpair id="n" name="promotable" value="true"/>
        <nvpair id="o" name="target-role" value="Started"/></meta_attributes>
        <primitive id="db" class="ocf" provider="pacemaker" type="Stateful"><meta_attributes id="p">
        <nvpair id="q" name="target-role" value="Stopped"/></meta_attributes></primitive></bundle></resources>"#;
    assert!(super::convert_cib(&cib(resources, ""), "test").unwrap().text.contains("target-role = \"stopped\""));
    let situation = read(&cib(resources, "")).expect("well-formed");
    assert!(situation.configuration.resources[0].meta.iter().any(|set| set.values.promotable == Some(true)));
}
