//! Tests of the differences between two files.

use super::diff;
use crate::option::{FENCING, Opt, ReferenceKind, SECTIONS, Section, ValueKind};
use crate::{Config, EXAMPLE, parse};

fn config(text: &str) -> Config {
    let parsed = parse(text);
    parsed.config.unwrap_or_else(|| panic!("{:#?}", parsed.problems))
}

fn changed(from: &str, to: &str) -> Vec<String> {
    assert!(EXAMPLE.contains(from), "{from}");
    diff(&config(EXAMPLE), &config(&EXAMPLE.replacen(from, to, 1)))
}

#[test]
fn the_same_says_nothing_wherever_it_stands() {
    assert!(diff(&config(EXAMPLE), &config(&format!("\n\n{EXAMPLE}"))).is_empty());
}

#[test]
fn values_are_shown_before_and_after() {
    assert_eq!(changed("cidr_netmask = 24", "cidr_netmask = 25"), ["resource address: params.cidr_netmask 24 -> 25"]);
    assert_eq!(
        changed("fstype = \"xfs\"", "options = \"ro\""),
        ["resource data: params.fstype xfs removed", "resource data: params.options ro added"]
    );
    assert_eq!(
        changed("attributes = { rack = \"b\" }", "standby = true"),
        ["node gamma: attributes.rack b removed", "node gamma: standby true added"]
    );
    assert_eq!(
        changed("prefer = { alpha = 50 }", "prefer = { alpha = 70 }"),
        ["location of web on alpha: score 50 -> 70"]
    );
    assert_eq!(changed("timeout = \"2m\"", "timeout = \"3m\""), ["resource db: start: timeout 2m -> 3m"]);
    assert_eq!(
        changed("monitor = \"5s\"", "monitor = \"6s\""),
        [
            "resource site: monitor every 5s with default options removed",
            "resource site: monitor every 6s with default options added"
        ]
    );
    assert_eq!(
        changed("[[\"gamma-bmc\"], [\"pdu\"]]", "[[\"gamma-bmc\", \"pdu\"]]"),
        ["node gamma: fencing gamma-bmc, then pdu -> gamma-bmc and pdu"]
    );
}

#[test]
fn subjects_come_and_go() {
    let extra = "\n[resources.extra]\nstart = \"true\"\nstop = \"true\"\ncheck = \"true\"\nafter = \"db\"\n";
    let (old, new) = (config(EXAMPLE), config(&format!("{EXAMPLE}{extra}")));
    assert_eq!(diff(&old, &new), ["resource extra: added", "order of start db before start extra: added"]);
    assert_eq!(diff(&new, &old), ["resource extra: removed", "order of start db before start extra: removed"]);
}

#[test]
fn secrets_stay_out_of_sight() {
    let with = |secret: &str| EXAMPLE.replace("${secret:pdu}", secret);
    let sentences = diff(&config(&with("alt")), &config(&with("neu")));
    assert_eq!(sentences, ["fence device pdu: params.password changed"]);
    // The text before the password is the same in both and gets removed.
    let with = |secret: &str| {
        let line = format!("/usr/local/bin/watch --of {} --password={secret} --verbose", "x".repeat(200));
        EXAMPLE.replace("ip = \"10.9.0.9\"", &format!("line = \"{line}\""))
    };
    let sentences = diff(&config(&with("Winter2025")), &config(&with("Winter2026")));
    assert_eq!(sentences, ["fence device pdu: params.line changed"]);
    let with = |secret: &str| EXAMPLE.replace("ip = \"10.9.0.9\"", &format!("community = \"{secret}\""));
    let sentences = diff(&config(&with("public")), &config(&with("hidden")));
    assert_eq!(sentences, ["fence device pdu: params.community changed"]);
}

#[test]
fn secret_attributes_of_nodes_stay_out_of_sight() {
    let with = |secret: &str| config(&EXAMPLE.replace("{ rack = \"b\" }", &format!("{{ api-token = \"{secret}\" }}")));
    assert_eq!(diff(&with("alt"), &with("neu")), ["node gamma: attributes.api-token changed"]);
}

#[test]
fn the_order_of_resources_counts() {
    let mut new = config(EXAMPLE);
    new.written.resources.reverse();
    assert_eq!(diff(&config(EXAMPLE), &new), ["resources: order changed"]);
}

#[test]
fn resources_that_need_a_ticket_are_reported() {
    let with = |rest: &str| config(&format!("{EXAMPLE}\n[[ticket]]\nticket = \"here\"\nresource = \"web\"\n{rest}"));
    assert_eq!(diff(&config(EXAMPLE), &with("")), ["ticket here of web: added"]);
    assert_eq!(diff(&with(""), &with("loss-policy = \"fence\"")), ["ticket here of web: loss-policy default -> fence"]);
}

#[test]
fn every_form_of_a_constraint_is_reported() {
    let added = |rest: &str| diff(&config(EXAMPLE), &config(&format!("{EXAMPLE}\n{rest}")));
    for (rest, sentence) in [
        (
            "[[location]]\nresource = \"db\"\nrule = \"#uname eq alpha\"\nscore = \"never\"",
            "location of db where #uname eq alpha: added",
        ),
        (
            "[[location]]\npattern = \"^d\"\nnode = \"alpha\"\nscore = 5",
            "location of resources matching ^d on alpha: \
         added",
        ),
        (
            "[[location]]\nsets = [{ members = [\"db\", \"web\"] }]\nnode = \"alpha\"\nscore = 5",
            "location of the set [db, web] on alpha: added",
        ),
        ("[[order]]\nsets = [{ members = [\"db\", \"web\"] }]", "order of the set [db, web]: added"),
        (
            "[[colocation]]\nsets = [{ members = [\"db\"], role = \"started\" }, { members = [\"web\"] }]\nscore = 5",
            "colocation of the sets [db; role = started], then [web]: added",
        ),
        ("[tags]\nnight = [\"web\"]", "tag night: added"),
        ("[clones.many]\nresource = \"db\"\ninterleave = true", "clone many: added"),
    ] {
        assert!(added(rest).iter().any(|difference| difference == sentence), "{sentence}: {:?}", added(rest));
    }
    let clone = |rest: &str| config(&format!("{EXAMPLE}\n[clones.many]\nresource = \"db\"\n{rest}"));
    assert_eq!(diff(&clone(""), &clone("interleave = true")), ["clone many: interleave true added"]);
}

/// Returns two valid values of an option, or `None` for tables, whose options are tested by themselves.
fn values(section: &Section, option: &Opt) -> Option<[String; 2]> {
    let two = |one: &str, other: &str| Some([one.to_owned(), other.to_owned()]);
    let text = |one: &str, other: &str| Some([format!("\"{one}\""), format!("\"{other}\"")]);
    match (section.header, option.name) {
        (_, "agent") if section.header == FENCING.header => return text("fence_x", "fence_y"),
        (_, "agent") => return text("ocf:heartbeat:Dummy", "ocf:heartbeat:Stateful"),
        (_, "rule") => return text("#uname eq alpha", "#uname eq beta"),
        (_, "fingerprint") => {
            return text(&format!("sha256:{}", "ab".repeat(32)), &format!("sha256:{}", "cd".repeat(32)));
        }
        (_, "tie-breaker" | "auto-tie-breaker") => return text("alpha", "beta"),
        (_, "template") => return text("one", "two"),
        (_, "env-files") => return two("[\"/a\"]", "[\"/b\"]"),
        (_, "mounts") => return two("[\"/etc/a:/a:ro\"]", "[\"/etc/b:/b:ro\"]"),
        ("operations = [{ ... }]", "name") => return text("start", "stop"),
        ("[fencing.NAME]", "plug-parameter") => return text("port", "uuid"),
        ("[[fencing-level]]", "node") => return text("alpha", "beta"),
        ("[volumes.NAME]", "size") => return text("1G", "2G"),
        ("[volumes.NAME]", "mount") => return text("/srv/a", "/srv/b"),
        (_, "volumes") => return two("[\"left\"]", "[\"right\"]"),
        ("[access]", _) => return two("[\"alice\"]", "[\"%ops\"]"),
        ("[alerts.NAME]", "run") => return text("/bin/b", "/bin/c"),
        ("[jobs.NAME]", "schedule") => return text("02:30", "30 2 * * 1-5"),
        ("[jobs.NAME]", "time-zone") => return text("Europe/Berlin", "Asia/Tokyo"),
        ("[alerts.NAME]", "on") => return two("[\"node\"]", "[\"fencing\"]"),
        ("sets = [{ ... }]", "of") => return text("params", "utilization"),
        ("[quorum.arbiter]", "address") => return text("10.0.0.7", "10.0.0.8"),
        ("[[fencing-level]]", "devices") => return two("[\"pdu\"]", "[\"gamma-bmc\"]"),
        ("[nodes.NAME]", "addresses") => return two("[\"10.0.0.4\", \"10.1.0.4\"]", "[\"10.0.0.5\", \"10.1.0.5\"]"),
        _ => {}
    }
    Some(match option.kind {
        ValueKind::Bool => ["true".to_owned(), "false".to_owned()],
        ValueKind::Integer { min, max } => [min.max(1).to_string(), (min.max(1) + 1).min(max).to_string()],
        ValueKind::Duration { max, .. } | ValueKind::Tempo { max, .. } => {
            let most = max.as_secs().min(70);
            [format!("\"{most}s\""), format!("\"{}s\"", most - 1)]
        }
        ValueKind::PerNode(_) => ["{ alpha = \"1s\" }".to_owned(), "\"2s\"".to_owned()],
        ValueKind::Score => ["7".to_owned(), "9".to_owned()],
        ValueKind::Choice(words) => [format!("\"{}\"", words[0]), format!("\"{}\"", words[words.len() - 1])],
        ValueKind::Text => ["\"1\"".to_owned(), "\"2\"".to_owned()],
        ValueKind::Name(ReferenceKind::Node) => ["\"alpha\"".to_owned(), "\"beta\"".to_owned()],
        ValueKind::Name(ReferenceKind::Resource) => ["\"extra\"".to_owned(), "\"other\"".to_owned()],
        ValueKind::Names(ReferenceKind::Node) => ["[\"alpha\"]".to_owned(), "[\"beta\"]".to_owned()],
        ValueKind::Names(ReferenceKind::Resource) => ["[\"extra\"]".to_owned(), "[\"other\"]".to_owned()],
        ValueKind::Texts { .. } | ValueKind::Words => ["[\"1:1\"]".to_owned(), "[\"2:2\"]".to_owned()],
        ValueKind::Values => ["{ x = \"1\" }".to_owned(), "{ x = \"2\" }".to_owned()],
        ValueKind::Scores => ["{ alpha = 7 }".to_owned(), "{ alpha = 9 }".to_owned()],
        ValueKind::Levels => ["[[\"pdu\"]]".to_owned(), "[[\"gamma-bmc\"]]".to_owned()],
        ValueKind::Plugs => ["{ alpha = \"1\" }".to_owned(), "{ alpha = \"2\" }".to_owned()],
        ValueKind::Lists | ValueKind::Tables(_) | ValueKind::Table(_) | ValueKind::Named(_) => return None,
    })
}

/// Returns tables that can contain the options of a section, at the position of the `@`.
fn places(section: &Section) -> &'static [&'static str] {
    match section.header {
        "[cluster]" => &["[cluster]\nname = \"shop\"\n@", "[cluster]\n@"],
        "[quorum]" => &["[quorum]\n@", "[quorum]\nwait-for-all = true\n@"],
        "[quorum.arbiter]" => &[
            "[quorum.arbiter]\naddress = \"10.0.0.9\"\nfingerprint = \"sha256:FINGERPRINT\"\n@",
            "[quorum.arbiter]\nfingerprint = \"sha256:FINGERPRINT\"\n@",
            "[quorum.arbiter]\naddress = \"10.0.0.9\"\n@",
        ],
        "[nodes.NAME]" => &[
            "[nodes.delta]\naddresses = [\"10.0.0.4\", \"10.1.0.4\"]\n@",
            "[nodes.delta]\n@",
            "[nodes.delta]\naddresses = [\"10.0.0.4\"]\nrole = \"remote\"\n@",
            "[nodes.gamma]\naddresses = [\"10.0.0.3\", \"10.1.0.3\"]\n@",
        ],
        "[resources.NAME]" => &[
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\n@",
            "[resources.more]\n@",
            "[resources.more]\nrun = \"/bin/a\"\n@",
            "[resources.more]\nimage = \"a\"\n@",
            "[resources.more]\nimage = \"a\"\nreplicas = 3\n@",
            "[resources.more]\nstart = \"a\"\nstop = \"b\"\ncheck = \"c\"\n@",
            "[resources.more]\nstart = \"a\"\nstop = \"b\"\n@",
            "[resources.more]\nstart = \"a\"\ncheck = \"c\"\n@",
            "[resources.more]\nstop = \"b\"\ncheck = \"c\"\n@",
        ],
        "Meta attributes" => &["[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\n@"],
        "operations = [{ ... }]" => &[
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\noperations = [{ name = \"monitor\", interval = \"9s\", @ }]\n",
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\noperations = [{ name = \"monitor\", @ }]\n",
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\noperations = [{ @ }]\n",
        ],
        "sets = [{ ... }]" => &[
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\nsets = [{ of = \"params\", values = { a = 1 }, @ }]\n",
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\nsets = [{ values = { a = 1 }, @ }]\n",
            "[resources.more]\nagent = \"ocf:heartbeat:Dummy\"\nsets = [{ of = \"params\", @ }]\n",
        ],
        "[groups.NAME]" => &["[groups.more]\nmembers = [\"third\"]\n@", "[groups.more]\n@"],
        "[clones.NAME]" => &["[clones.more]\nresource = \"third\"\n@", "[clones.more]\n@"],
        "[templates.NAME]" => &["[templates.more]\nagent = \"ocf:heartbeat:Dummy\"\n@", "[templates.more]\n@"],
        "[volumes.NAME]" => &[
            "[volumes.more]\nsize = \"1G\"\nmount = \"/srv/a\"\n@",
            "[volumes.more]\nsize = \"1G\"\n@",
            "[volumes.more]\nmount = \"/srv/a\"\n@",
        ],
        "[[location]]" => &[
            "[[location]]\nresource = \"extra\"\nnode = \"alpha\"\nscore = 5\n@",
            "[[location]]\nnode = \"alpha\"\nscore = 5\n@",
            "[[location]]\nresource = \"extra\"\nscore = 5\n@",
            "[[location]]\nresource = \"extra\"\nnode = \"alpha\"\n@",
            "[[location]]\nresource = \"extra\"\nrule = \"#uname eq alpha\"\n@",
        ],
        "[[colocation]]" => &[
            "[[colocation]]\ndependent = \"db\"\nprimary = \"data\"\n@",
            "[[colocation]]\ndependent = \"db\"\n@",
            "[[colocation]]\nprimary = \"db\"\n@",
        ],
        "[[order]]" => &[
            "[[order]]\nfirst = \"db\"\nthen = \"data\"\n@",
            "[[order]]\nfirst = \"db\"\n@",
            "[[order]]\nthen = \"db\"\n@",
        ],
        "[[ticket]]" => &[
            "[[ticket]]\nticket = \"t\"\nresource = \"db\"\n@",
            "[[ticket]]\nticket = \"t\"\n@",
            "[[ticket]]\nresource = \"db\"\n@",
        ],
        "sets = [{ ... }] of constraints" => &[
            "[[order]]\nsets = [{ members = [\"db\", \"extra\"], @ }]\n",
            "[[colocation]]\nsets = [{ members = [\"db\", \"extra\"], @ }]\n",
            "[[order]]\nsets = [{ @ }, { members = [\"db\"] }]\n",
        ],
        "[fencing.NAME]" => &[
            "[fencing.more]\nagent = \"fence_x\"\nnodes = [\"alpha\"]\n@",
            "[fencing.more]\nagent = \"fence_x\"\n@",
            "[fencing.more]\nnodes = [\"alpha\"]\n@",
        ],
        "[[fencing-level]]" => &[
            "[[fencing-level]]\nattribute = \"rack\"\nvalue = \"b\"\nindex = 1\ndevices = [\"pdu\"]\n@",
            "[[fencing-level]]\nattribute = \"rack\"\nindex = 1\ndevices = [\"pdu\"]\n@",
            "[[fencing-level]]\nvalue = \"b\"\nindex = 1\ndevices = [\"pdu\"]\n@",
            "[[fencing-level]]\nnode = \"alpha\"\nindex = 1\ndevices = [\"pdu\"]\n@",
            "[[fencing-level]]\nindex = 1\ndevices = [\"pdu\"]\n@",
            "[[fencing-level]]\nnode = \"alpha\"\ndevices = [\"pdu\"]\n@",
            "[[fencing-level]]\nnode = \"alpha\"\nindex = 1\n@",
        ],
        "[access]" => &["[access]\n@"],
        "[alerts.NAME]" => &[
            "[alerts.more]\nrun = \"/bin/a\"\n@",
            "[alerts.more]\n@",
            "[alerts.more]\nrun = \"/bin/a\"\non = [\"attribute\"]\n@",
        ],
        "[jobs.NAME]" => &[
            "[jobs.more]\nrun = \"a\"\nschedule = \"02:30\"\nwith = \"db\"\n@",
            "[jobs.more]\nrun = \"a\"\nschedule = \"02:30\"\nwith = \"left\"\n@",
            "[jobs.more]\nschedule = \"02:30\"\nwith = \"db\"\n@",
            "[jobs.more]\nrun = \"a\"\nwith = \"db\"\n@",
            "[jobs.more]\nrun = \"a\"\nschedule = \"02:30\"\n@",
        ],
        "[properties]" => &["[properties]\n@"],
        "[defaults.resource]" => &["[defaults.resource]\n@"],
        "[defaults.operation]" => &["[defaults.operation]\n@"],
        // These contain tables and lists.
        "[defaults]" | "[tags]" => &[],
        "actions = [{ ... }]" => &[
            "[fencing.more]\nagent = \"fence_x\"\nnodes = [\"alpha\"]\nactions = [{ name = \"off\", @ }]\n",
            "[fencing.more]\nagent = \"fence_x\"\nnodes = [\"alpha\"]\nactions = [{ timeout = \"9s\", @ }]\n",
        ],
        other => panic!("add a table for the options of {other}"),
    }
}

/// Maximum number of options without two valid values in this test, out of more than 200.
const MOST_UNTRIED: usize = 16;

/// Options that are invalid in a cluster of three nodes and have a test of their own.
const ELSEWHERE: [&str; 1] = ["two-node of [quorum]"];

#[test]
fn two_nodes_are_reported() {
    let file = |rest: &str| {
        let node = |name: &str, at: u8| format!("[nodes.{name}]\naddresses = [\"10.0.0.{at}\"]\n");
        config(&format!("[cluster]\nname = \"t\"\n{}{}{rest}", node("a", 1), node("b", 2)))
    };
    let difference = diff(&file(""), &file("[quorum]\ntwo-node = true\n"));
    assert!(difference.contains(&"quorum: two-node false -> true".to_owned()), "{difference:?}");
}

/// Every option of the option table must appear in `diff`: otherwise `plan` would report no changes. A new option of
/// any table must be valid in a file that this test can generate.
#[test]
#[ignore = "slow"]
fn no_option_is_forgotten() {
    // Removes the example's table, which would be a duplicate.
    let without = |header: &str| {
        let mut skipped = false;
        let lines = EXAMPLE.lines().filter(|line| {
            skipped = if line.starts_with('[') { line.starts_with(header) } else { skipped };
            !skipped
        });
        lines.map(|line| format!("{line}\n")).collect::<String>()
    };
    let base = |table: &str| {
        let header = table.lines().next().unwrap_or_default();
        let templates = ["one", "two"].map(|name| format!("[templates.{name}]\nagent = \"ocf:heartbeat:Dummy\"\n"));
        let more =
            ["extra", "other", "third"].map(|name| format!("[resources.{name}]\nagent = \"ocf:heartbeat:Dummy\"\n"));
        let volumes = ["left", "right"].map(|name| format!("[volumes.{name}]\nsize = \"1G\"\nmount = \"/{name}\"\n"));
        let others = if header.starts_with("[[") { EXAMPLE.to_owned() } else { without(header) };
        let table = table.replace("FINGERPRINT", &"ef".repeat(32));
        format!("{others}{}{}{}{table}", templates.concat(), more.concat(), volumes.concat())
    };
    let (mut untried, mut unlogged) = (Vec::new(), Vec::new());
    for section in SECTIONS {
        for option in section.all() {
            let Some(values) = values(section, option) else { continue };
            let written = |place: &str, value: &str| {
                parse(&base(&place.replace('@', &format!("{} = {value}", option.name)))).config
            };
            // If another option already sets the value, both files are equal.
            let both = |place: &&str| {
                written(place, &values[0]).zip(written(place, &values[1])).filter(|(one, other)| one != other)
            };
            let name = format!("{} of {}", option.name, section.header);
            match places(section).iter().find_map(both) {
                Some((one, other)) if diff(&one, &other).is_empty() => unlogged.push(name),
                Some(_) => {}
                None => untried.push(name),
            }
        }
    }
    assert!(unlogged.is_empty(), "changes of these options are not reported: {unlogged:#?}");
    untried.retain(|name| !ELSEWHERE.contains(&name.as_str()));
    assert!(
        untried.len() <= MOST_UNTRIED,
        "no two valid values found for these options, add some to `values`: {untried:#?}"
    );
}

#[test]
fn long_values_are_shown_from_where_they_differ() {
    let options = |uid: u32| {
        format!("options = \"{},uid={uid}\"", "rw,noatime,context=system_u:object_r:httpd_sys_content_t".repeat(2))
    };
    let old = EXAMPLE.replacen("fstype = \"xfs\"", &options(5), 1);
    let difference = diff(&config(&old), &config(&EXAMPLE.replacen("fstype = \"xfs\"", &options(6), 1)));
    assert!(difference[0].contains("uid=5 -> ...") && difference[0].ends_with("uid=6"), "{difference:?}");
}

#[test]
fn a_password_is_hidden_wherever_it_is_set() {
    let file = |value: &str| {
        let values = format!("{{ db_pass = '{value}' }}");
        config(&format!(
            "{EXAMPLE}\n[resources.x]\nagent = 'ocf:heartbeat:Dummy'\n\
             sets = [{{ of = 'params', score = 1, rule = '#uname eq alpha', values = {values} }}]\n\
             operations = [{{ name = 'monitor', interval = '1500ms', params = {values} }}]\n"
        ))
    };
    let shown = diff(&file("hunter2"), &file("guess"));
    assert!(shown.len() == 2 && shown.iter().all(|it| it.ends_with(" changed")), "{shown:?}");
}
