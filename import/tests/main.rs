//! Converts CIBs of whole Pacemaker clusters to cluster files.

mod compose;

use config::{Config, Severity};

const CIBS: [(&str, &str); 5] = [
    ("drbd-database", include_str!("cibs/drbd-database.xml")),
    ("iscsi-zfs", include_str!("cibs/iscsi-zfs.xml")),
    ("nfs", include_str!("cibs/nfs.xml")),
    ("sap", include_str!("cibs/sap.xml")),
    ("virtual-machines", include_str!("cibs/virtual-machines.xml")),
];

/// Converts a CIB. Returns the cluster file as text and parsed, and the list of omissions.
fn taken(name: &str) -> (String, Config, String) {
    let (_, cib) = CIBS.iter().find(|(known, _)| *known == name).expect("one of them");
    let written = import::convert_cib(cib, name).expect("a CIB");
    // `iscsi-zfs` has a lock-out as its only fence. Its administrator must accept that.
    let agent = "agent = \"fence_mpath\"\n";
    let parsed = config::parse(&written.text.replace(agent, &format!("{agent}accept-lock-out-only = true\n")));
    let errors: Vec<_> = parsed.problems.iter().filter(|problem| problem.severity == Severity::Error).collect();
    let config = parsed.config.unwrap_or_else(|| panic!("{name}: {errors:?}\n{}", written.text));
    (written.text, config, written.left_out.join("\n"))
}

#[test]
fn every_file_is_taken_as_it_is() {
    for (name, _) in CIBS {
        let (text, _, left_out) = taken(name);
        let errors = Vec::from_iter(left_out.lines().filter(|it| it.contains("must be corrected")));
        assert_eq!(errors.is_empty(), name != "iscsi-zfs", "{name}:\n{left_out}");
        assert!(errors.iter().all(|it| it.contains("only locks")), "{name}:\n{left_out}");
        assert!(!text.contains("of = \"meta\""), "{name}: options are written as a set:\n{text}");
    }
}

#[test]
fn a_database_on_drbd_keeps_its_promotable_clone() {
    let (text, config, left_out) = taken("drbd-database");
    assert!(text.contains("promotable = true") && text.contains("promoted-max = 1"), "{text}");
    assert!(config.quorum.two_node && left_out.contains("two-node"), "{left_out}");
    let clone = config.written.chain("ms_drbd_pg").expect("it is there");
    assert_eq!(clone[0].meta.len(), 1, "{text}");
}

#[test]
fn old_plugins_and_watchdogs_are_replaced_or_named() {
    let (text, _, left_out) = taken("sap");
    assert!(!text.contains("external/") && left_out.contains("its disks are unknown"), "{left_out}");
    let (text, config, left_out) = taken("virtual-machines");
    let watchdog = config.devices.values().find(|device| device.agent == config::WATCHDOG).expect("it has one");
    assert_eq!(watchdog.plugs.len(), 3, "{text}");
    assert_eq!(config.levels.values().map(Vec::len).collect::<Vec<_>>(), [2, 1, 1], "{text}");
    for lost in ["the guest node web inside vm-web", "the remote node gw", "migration-limit"] {
        assert!(left_out.contains(lost), "{lost} in\n{left_out}");
    }
}

#[test]
fn what_no_cluster_takes_is_named() {
    let (text, config, left_out) = taken("nfs");
    assert!(left_out.contains("cluster-recheck-interval"), "{left_out}");
    assert!(text.contains("viewers = [\"nagios\"]") && !left_out.contains("nagios"), "{left_out}\n{text}");
    assert_eq!(config.alerts["alert_snmp"].recipients, ["192.168.122.9"], "{text}");
    assert!(!text.contains("start-delay") && !left_out.contains("start-delay"), "{left_out}");
}

#[test]
fn what_a_cluster_file_refuses_is_taken_out_with_a_word() {
    let dummies = ["a", "b", "c"].map(|id| format!("<primitive id=\"{id}\" class=\"ocf\" provider=\"x\" type=\"D\"/>"));
    let cib = format!(
        "<cib><configuration><crm_config/><nodes><node id=\"1\" uname=\"n1\"/></nodes><resources>{}<bundle id=\"web\">\
         <podman image=\"httpd\"/></bundle><group id=\"g\"><primitive id=\"ilo\" class=\"stonith\" type=\"fence_ilo\"/>\
         <primitive id=\"d\" class=\"ocf\" provider=\"x\" type=\"D\"/></group><primitive id=\"old\" class=\"lsb\" \
         type=\"daemon\"/></resources><constraints>\
         <rsc_order id=\"o1\" first=\"a\" then=\"b\"/><rsc_order id=\"o2\" first=\"b\" then=\"a\" kind=\"Optional\"/>\
         <rsc_order id=\"o3\" first=\"web\" then=\"a\"/>\
         <rsc_colocation id=\"c1\" rsc=\"a\" with-rsc=\"b\" score=\"INFINITY\"/>\
         <rsc_colocation id=\"c2\" rsc=\"b\" with-rsc=\"a\" score=\"INFINITY\"/>\
         <rsc_location id=\"l1\" rsc=\"a\"><rule id=\"r\" score=\"5\"><expression id=\"e\" attribute=\"#uname\" \
         operation=\"eq\" value=\"gone\"/></rule></rsc_location></constraints></configuration><status/></cib>",
        dummies.concat()
    );
    let written = import::convert_cib(&cib, "t").expect("a CIB");
    let config = config::parse(&written.text).config.unwrap_or_else(|| panic!("{}", written.text));
    let constraints = &config.written.constraints;
    assert_eq!((constraints.orders.len(), constraints.colocations.len()), (2, 1), "{}", written.text);
    let left_out = written.left_out.join("\n");
    for lost in ["the order o2: a -> b -> a", "colocation loop", "the bundle web", "the systemd unit daemon"] {
        assert!(left_out.contains(lost), "{lost} in\n{left_out}");
    }
    // The fence device is removed from its group.
    assert_eq!((config.devices.len(), config.written.resource("g").unwrap().parts().len()), (1, 1), "{}", written.text);
}

/// Imports the devices `bmc1` and `bmc2` without host lists. `bmc2` is banned from some of the nodes `a` and `b`.
fn import_devices(agent: &str, banned: &[&str]) -> (Config, Vec<String>) {
    let device = |at: u8| {
        format!(
            "<primitive id='bmc{at}' class='stonith' type='{agent}'><instance_attributes id='set{at}'>\
             <nvpair id='ip{at}' name='ip' value='10.9.0.{at}'/></instance_attributes></primitive>"
        )
    };
    let ban = |node: &&str| format!("<rsc_location id='ban-{node}' rsc='bmc2' node='{node}' score='-INFINITY'/>");
    let cib = format!(
        "<cib><configuration><crm_config/><nodes><node id='1' uname='a'/><node id='2' uname='b'/></nodes>\
         <resources>{}{}</resources><constraints>{}</constraints></configuration></cib>",
        device(1),
        device(2),
        banned.iter().map(ban).collect::<String>()
    );
    let written = import::convert_cib(&cib, "shop").expect("a CIB");
    (config::parse(&written.text).config.expect("a valid file"), written.left_out)
}

#[test]
fn a_board_without_a_host_list_fences_only_the_node_that_it_avoids() {
    for agent in ["fence_ipmilan", "fence_drac5"] {
        let (config, left_out) = import_devices(agent, &["b"]);
        let wired = config.devices.values().flat_map(|it| it.plugs.keys().map(|node| format!("{} {node}", it.name)));
        assert_eq!(wired.collect::<Vec<_>>(), ["bmc2 b"]);
        assert!(left_out.iter().any(|it| it.contains("bmc1") && it.contains("does not show which node")));
    }
}

#[test]
fn a_device_that_is_banned_from_all_nodes_is_disabled() {
    assert!(import_devices("fence_apc", &["b"]).0.devices["bmc2"].enabled);
    assert!(!import_devices("fence_apc", &["a", "b"]).0.devices["bmc2"].enabled);
}

#[test]
fn several_plugs_for_an_agent_that_switches_only_the_first_are_reported() {
    let cib = include_str!("cibs/nfs.xml").replace("fence_apc", "fence_apc_snmp");
    let left_out = import::convert_cib(&cib, "nfs").expect("a CIB").left_out.join("\n");
    assert!(left_out.contains("must be corrected") && left_out.contains("switches only the first"), "{left_out}");
}

#[test]
fn sbd_keeps_its_disks() {
    let settings = "#SBD_DEVICE=\"\"\nSBD_DEVICE=\"/dev/x;/dev/y\"\n";
    for (agent, parameter, disks) in [
        ("fence_sbd", "<nvpair name='devices' value='/dev/a,/dev/b'/>", ["/dev/a", "/dev/b"]),
        ("external/sbd", "<nvpair name='sbd_device' value='/dev/a; /dev/b;'/>", ["/dev/a", "/dev/b"]),
        ("external/sbd", "", ["/dev/x", "/dev/y"]),
    ] {
        let delay = "<nvpair name=\"pcmk_delay_max\"";
        let cib =
            include_str!("cibs/sap.xml").replace("external/sbd", agent).replace(delay, &[parameter, delay].concat());
        let text = import::convert_cib_with_sbd(&cib, "sap", settings).expect("a CIB").text;
        let config = config::parse(&text).config.unwrap_or_else(|| panic!("{text}"));
        let device = &config.devices["stonith-sbd"];
        assert_eq!((device.agent.as_str(), device.disks()), (config::SBD, Ok(disks.to_vec())), "{text}");
        assert_eq!((device.plugs.len(), device.random_delay.as_secs(), config.quorum.two_node), (2, 30, true));
    }
}

/// Imports the resources `a` to `d` on the nodes `n1` and `n2`. `inside` is the content of `a`.
fn import_parts(properties: &[(&str, &str)], inside: &str, constraints: &str) -> (String, Vec<String>) {
    let pairs: String =
        properties.iter().map(|(name, value)| format!("<nvpair name='{name}' value='{value}'/>")).collect();
    let others = ["b", "c", "d"].map(|id| format!("<primitive id='{id}' class='ocf' provider='x' type='D'/>")).concat();
    let cib = format!(
        "<cib><configuration><crm_config><cluster_property_set id='p'>{pairs}</cluster_property_set></crm_config>\
         <nodes><node id='1' uname='n1'/><node id='2' uname='n2'/></nodes><resources>\
         <primitive id='a' class='ocf' provider='x' type='D'>{inside}</primitive>{others}</resources>\
         <constraints>{constraints}</constraints></configuration></cib>"
    );
    let mut written = import::convert_cib(&cib, "t").expect("a CIB");
    assert!(config::parse(&written.text).config.is_some(), "{}", written.text);
    written.left_out.retain(|it| !it.contains("addresses of nodes") && !it.contains("two_node"));
    (written.text, written.left_out)
}

#[test]
fn a_setting_that_paceline_does_not_have_is_reported_unless_it_has_no_effect() {
    let check = |name: &str, import: &dyn Fn(&str) -> (String, Vec<String>), same: &str, other: &str| {
        let ((text, silent), (other_text, reported)) = (import(same), import(other));
        assert_eq!((silent, reported.len()), (Vec::new(), 1), "{name}: {reported:?}");
        assert!(reported[0].contains(import::current_option(name)), "{reported:?}");
        assert!(name == "no-quorum-policy" || !text.contains(name) && text == other_text, "{other_text}");
    };
    for (name, same, other) in [
        ("concurrent-fencing", "yes", "false"),
        ("stop-orphan-resources", "true", "false"),
        ("stop-orphan-actions", "true", "false"),
        ("enable-startup-probes", "true", "false"),
        ("shutdown-lock", "false", "true"),
        ("shutdown-lock-limit", "0", "10min"),
        ("node-pending-timeout", "0s", "2h"),
        ("migration-limit", "-1", "2"),
        ("no-quorum-policy", "stop", "ignore"),
        ("no-quorum-policy", "stop", "suicide"),
    ] {
        check(name, &|value| import_parts(&[(name, value)], "", ""), same, other);
    }
    for (name, same, other) in
        [("record-pending", "true", "false"), ("start-delay", "0s", "5s"), ("interval-origin", "", "02:00")]
    {
        let operation = |value: &str| {
            format!("<operations><op id='m' name='monitor' interval='9s' {name}='{value}'/></operations>")
        };
        check(name, &|value| import_parts(&[], &operation(value), ""), same, other);
    }
    let meta = |value: &str| {
        format!("<meta_attributes id='m'><nvpair name='restart-type' value='{value}'/></meta_attributes>")
    };
    check("restart-type", &|value| import_parts(&[], &meta(value), ""), "ignore", "restart");
}

#[test]
fn a_meta_attribute_is_written_under_its_own_option_or_reported() {
    let pairs =
        [("migration-threshold", "INFINITY"), ("failure-timeout", "0"), ("tolerated-failures", "999"), ("own", "x")];
    let pairs = pairs.map(|(name, value)| format!("<nvpair name='{name}' value='{value}'/>")).concat();
    let (text, left_out) = import_parts(&[], &format!("<meta_attributes id='m'>{pairs}</meta_attributes>"), "");
    assert!(
        text.contains("migration-threshold = 1000000\nfailure-timeout = \"0s\"\nmeta = { own = \"x\" }\n"),
        "{text}"
    );
    assert_eq!(left_out, ["tolerated-failures = \"999\" of a: this version does not support it"]);
}

#[test]
fn a_lifetime_becomes_a_rule_or_is_reported() {
    let lifetime = "<lifetime><rule id='r'><date_expression id='d' operation='lt' end='2030-01-01'/></rule></lifetime>";
    let ban = |more: &str| {
        format!("<rsc_location id='x' rsc='a' node='n1' score='-INFINITY' {more}>{lifetime}</rsc_location>")
    };
    let (text, left_out) = import_parts(&[], "", &ban(""));
    assert!(text.contains("rule = \"(#uname eq n1) and (date lt 2030-01-01)\"\nscore = \"never\""), "{text}");
    assert_eq!(left_out, [""; 0]);
    for constraint in [
        ban("resource-discovery='exclusive'"),
        format!("<rsc_order id='x' first='a' then='b'>{lifetime}</rsc_order>"),
        format!("<rsc_colocation id='x' rsc='a' with-rsc='b' score='5'>{lifetime}</rsc_colocation>"),
        format!("<rsc_ticket id='x' rsc='a' ticket='t'>{lifetime}</rsc_ticket>"),
    ] {
        let (text, left_out) = import_parts(&[], "", &constraint);
        assert!(text.contains("\n[[") && !text.contains("2030"), "{text}");
        assert_eq!(left_out, ["the lifetime of the constraint x, which now always applies"]);
    }
}

#[test]
fn each_rule_of_a_location_becomes_a_constraint() {
    let rule =
        |more: &str| format!("<rule id='r' {more}><expression id='e' attribute='rack' operation='defined'/></rule>");
    let rules = rule("score='5'") + &rule("score='7' role='Promoted'");
    let (text, left_out) = import_parts(&[], "", &format!("<rsc_location id='x' rsc='a'>{rules}</rsc_location>"));
    let expected = "resource = \"a\"\nrule = \"defined rack\"\nscore = 5\n\n[[location]]\n\
                    resource = \"a\"\nrole = \"promoted\"\nrule = \"defined rack\"\nscore = 7\n";
    assert!(text.contains(expected) && left_out.is_empty(), "{text}{left_out:?}");
}

#[test]
fn the_members_of_a_listed_set_are_reversed() {
    let set = |more: &str, ids: [&str; 2]| {
        format!(
            "<resource_set id='s' {more}>{}</resource_set>",
            ids.map(|id| format!("<resource_ref id='{id}'/>")).concat()
        )
    };
    let listed = set("ordering='listed'", ["a", "b"]);
    let reversed = "{ members = [\"b\", \"a\"] }";
    let outer = "{ members = [\"a\", \"b\"], score = 0 }";
    for (sets, expected) in [(listed.clone(), &[reversed][..]), (listed + &set("", ["c", "d"]), &[reversed, outer])] {
        let (text, left_out) =
            import_parts(&[], "", &format!("<rsc_colocation id='x' score='INFINITY'>{sets}</rsc_colocation>"));
        assert!(expected.iter().all(|it| text.contains(it)) && left_out.is_empty(), "{text}{left_out:?}");
        assert_eq!(text.matches("[[colocation]]").count(), expected.len(), "{text}");
    }
}

#[test]
fn a_simulation_names_the_settings_that_it_leaves_out() {
    let cib = "<cib have-quorum='0'><configuration><crm_config><cluster_property_set id='p'>\
               <nvpair name='no-quorum-policy' value='ignore'/><nvpair name='have-watchdog' value='true'/></cluster_property_set>\
               <cluster_property_set id='night'><rule id='r'/></cluster_property_set></crm_config></configuration></cib>";
    let (situation, notes) = import::read_converted(cib).expect("a CIB");
    assert!(situation.quorate && situation.configuration.fence_devices == [config::WATCHDOG]);
    assert!(matches!(&notes[..], [rule, policy] if rule.contains("night") && policy.contains("two-node")), "{notes:?}");
}

#[test]
fn the_keys_of_fence_scsi_stay_those_of_corosync() {
    let keys = |option: &str| {
        let cib = format!(
            "<cib><configuration><nodes><node id='7' uname='alpha'/><node id='2' uname='beta'/></nodes><resources>\
             <primitive id='disk' class=\"stonith\" type='fence_scsi'><instance_attributes id='p'>\
             <nvpair id='d' name='devices' value='/dev/sdb'/>{option}</instance_attributes></primitive>\
             </resources></configuration></cib>"
        );
        let config = config::parse(&import::convert_cib(&cib, "shop").unwrap().text).config.unwrap();
        Vec::from_iter(config.devices["disk"].plugs.values().cloned())
    };
    // The MD5 hashes of the names begin with fb54 (shop), 2c17 (alpha) and 987b (beta).
    assert_eq!(keys(""), ["fb540001", "fb540000"]);
    assert_eq!(keys("<nvpair id='k' name='key_value' value='hash'/>"), ["fb542c17", "fb54987b"]);
}

#[test]
fn each_changed_setting_is_named() {
    let cib = r#"<cib><configuration><crm_config><cluster_property_set id="p">
        <nvpair id="p1" name="stonith-enabled" value="false"/><nvpair id="p2" name="cluster-name" value="my shop"/>
        <nvpair id="p3" name="symmetric-cluster" value="maybe"/><nvpair id="p4" name="stonith-watchdog-timeout" value="9"/>
        </cluster_property_set></crm_config><nodes><node id="1" uname="a"/></nodes><resources>
        <primitive id="files" class="systemd" type="files">
          <meta_attributes id="m"><nvpair id="m1" name="multiple-active" value="some"/></meta_attributes>
          <operations><op id="o1" name="monitor" interval="30s" on-fail="fence"/><op id="o2" name="start" interval="x"/>
          </operations></primitive>
        <primitive id="old" class="nagios" type="check"/><container id="box"/>
        <clone id="all"><instance_attributes id="i"><nvpair id="i1" name="state" value="/run/x"/></instance_attributes>
          <utilization id="u"/><primitive id="one" class="ocf" provider="x" type="D"/></clone>
        <primitive id="bmc" class="stonith" type="external/ipmi">
          <instance_attributes id="b"><rule id="night"/><nvpair id="b1" name="hostname" value="a"/>
            <nvpair id="b2" name="passwd_method" value="file"/></instance_attributes>
          <meta_attributes id="c"><nvpair id="c1" name="provides" value="unfencing"/></meta_attributes>
          <operations><op id="o3" name="monitor" interval="1h"/></operations></primitive>
        </resources><constraints><rsc_order id="later" first="old" then="files"/>
        <rsc_location id="here" rsc="files" node="a" score="much"/>
        <rsc_colocation id="near" rsc="files" with-rsc="all" with-rsc-role="Chief" score="1"/>
        </constraints></configuration></cib>"#;
    let written = import::convert_cib(cib, "t").expect("a CIB");
    let left_out = written.left_out.join("\n");
    let settings = "on-fail = \"fence\" of files|my shop|maybe|stonith-watchdog-timeout|multiple-active|interval = \"x\"|\
        container box|utilization of all|external/ipmi|passwd_method|rule night|provides|operations of the fence device|\
        old in the rsc_order later|much|Chief";
    settings.split('|').for_each(|it| assert!(left_out.contains(it), "{it} in\n{left_out}"));
    assert!(written.text.contains("state = \"/run/x\""), "{}", written.text);
}
