//! Tests that an explanation matches the plan that the cluster runs.

use super::{assign_and_plan, find_resources};
use crate::check::with_promotion_offered;
use crate::examples;
use crate::injection::Injection;
use crate::loss::simulate_until_idle;
use crate::situation::Situation;
use crate::{constraint, facts, plan_facts, schedule};

/// Returns a cluster of the nodes `a` and `b` that has just started.
fn started(resources: &str) -> Situation {
    examples::started(&examples::file(&["a", "b"], resources))
}

/// A failure of `bad`, which starts after `web`, fences its node.
const FENCED: &str = r#"
[resources.web]
agent = "ocf:pacemaker:Dummy"
prefer = { a = 100 }
[resources.bad]
agent = "ocf:pacemaker:Dummy"
prefer = { a = 100 }
after = "web"
operations = [{ name = "monitor", interval = "10s", on-fail = "fence" }]
"#;

#[test]
fn an_explanation_is_made_from_the_plan_that_is_carried_out() {
    let mut situation = simulate_until_idle(&started(FENCED)).expect("the cluster becomes idle");
    let failure = Injection::parse("op-fail", "bad:monitor=10s:1@a").expect("a failure");
    failure.apply(&mut situation).expect("it can fail");
    let facts = facts::read(&situation);
    let constraints = constraint::resolve(&facts);
    let asked = find_resources(&facts, "web").expect("there is a web");
    let planned = plan_facts(&facts).actions;
    let (facts, _, assignment, ordered) = assign_and_plan(facts, constraints, &[asked]);
    let explained = schedule::write_schedule(&facts, &assignment, &ordered);
    assert_eq!(explained.actions, planned);
}

/// Two clones with one instance each, which prefer different nodes. The second one interleaves.
const PARTNERS: &str = r#"
[resources.disk]
agent = "ocf:pacemaker:Dummy"
[clones.disks]
resource = "disk"
replicas = 1
prefer = { a = 100 }
[resources.db]
agent = "ocf:pacemaker:Dummy"
[clones.dbs]
resource = "db"
replicas = 1
interleave = true
prefer = { b = 100 }
after = "disks"
"#;

#[test]
fn an_interleaved_instance_follows_the_one_that_it_waits_for() {
    let explained = format!("{:?}", super::explain(&started(PARTNERS), "dbs", None).expect("there is a clone"));
    assert!(explained.contains("disks"), "{explained}");
}

/// A group of two members. The test makes `db` unmanaged and puts node `a` in standby.
const STACK: &str = r#"
[resources.disk]
agent = "ocf:pacemaker:Dummy"
prefer = { a = 100 }
[resources.db]
agent = "ocf:pacemaker:Dummy"
[groups.stack]
members = ["disk", "db"]
"#;

#[test]
fn what_stays_because_something_unmanaged_runs_on_top_of_it_says_so() {
    let mut situation = simulate_until_idle(&started(STACK)).expect("the cluster becomes idle");
    let changed = examples::file(&["a", "b"], STACK)
        .replace("[nodes.a]", "[nodes.a]\nstandby = true")
        .replace("[groups.stack]", "managed = false\n[groups.stack]");
    situation.configuration = examples::started(&changed).configuration;
    let explained = super::explain(&situation, "disk", None).expect("there is a disk");
    let disk = &explained.parts[0];
    assert_eq!(disk.decision, "stays on a");
    let block = disk.block.as_ref().expect("something keeps it there");
    assert_eq!(block.because, "it stays on a as long as db runs there, which has to stop before it");
    assert!(
        block.line().contains("db: it is unmanaged: a command or `managed = false` has set this"),
        "{}",
        block.line()
    );
}

/// A promotable database clone, and an address that runs with the promoted instance.
const DATABASE: &str = r#"
[resources.db]
agent = "ocf:heartbeat:pgsql"
[clones.dbs]
resource = "db"
promotable = true
[resources.ip]
agent = "ocf:heartbeat:IPaddr2"
[[colocation]]
dependent = "ip"
primary = "dbs"
primary-role = "promoted"
[[order]]
first = "dbs"
first-action = "promote"
then = "ip"
then-action = "start"
"#;

/// Returns the explanation of a resource after the injections `happens` in an idle cluster.
fn explained(file: &str, offered: bool, happens: &[(&str, &str)], resource: &str) -> String {
    let started = started(file);
    let started = if offered { with_promotion_offered(&started).0 } else { started };
    let mut situation = simulate_until_idle(&started).expect("the cluster becomes idle");
    for (what, value) in happens {
        Injection::parse(what, value).and_then(|it| it.apply(&mut situation)).expect("it can happen");
    }
    super::explain(&situation, resource, None).expect("there is such a resource").to_string()
}

#[test]
fn the_real_reason_is_reported_when_nobody_is_promoted() {
    let promoted = |rest: &str| format!("{DATABASE}[[location]]\nrole = \"promoted\"\n{rest}\nscore = \"never\"\n");
    let nowhere = "rule = \"#uname eq a or #uname eq b\"";
    let tagged = "resource = \"night\"\nrule = \"#uname eq a or #uname eq b\"";
    let plain = DATABASE.replace("promotable = true\n", "");
    let away: &[(&str, &str)] = &[("node-standby", "a")];
    for (file, offered, happens, words) in [
        (
            promoted(&format!("resource = \"dbs\"\n{nowhere}")),
            true,
            &[][..],
            "`[[location]]` in line 27 forbids its promotion",
        ),
        (
            promoted(&format!("pattern = \"^dbs\"\n{nowhere}")),
            true,
            &[],
            "`[[location]]` in line 27 forbids its promotion",
        ),
        (
            promoted(tagged) + "[tags]\nnight = [\"dbs\"]\n",
            true,
            &[],
            "`[[location]]` in line 27 forbids its promotion",
        ),
        (promoted("resource = \"dbs\"\nnode = \"b\""), true, away, "`[[location]]` in line 27 forbids its promotion"),
        (promoted("resource = \"dbs\"\nnode = \"b\""), true, away, "paceline node online a"),
        (
            format!("{DATABASE}[[ticket]]\nticket = \"here\"\nresource = \"dbs\"\nrole = \"promoted\"\n"),
            true,
            &[],
            "paceline ticket grant here",
        ),
        (DATABASE.to_owned(), false, &[], "its agent does not offer it for promotion"),
        (
            DATABASE.to_owned()
                + "[resources.disk]\nagent = \"ocf:pacemaker:Dummy\"\ntarget-role = \"stopped\"\n\
                   [[colocation]]\ndependent = \"dbs\"\ndependent-role = \"promoted\"\nprimary = \"disk\"\n",
            true,
            &[],
            "paceline resource enable disk",
        ),
        (plain.clone(), true, &[], "dbs has no `promotable = true`"),
    ] {
        let explained = explained(&file, offered, happens, "ip");
        let explained = explained.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(explained.contains(words), "{words}: {explained}");
        // Running the address or file system next to a replica must never be suggested.
        assert!(
            !explained.contains("so that `[[colocation]]`") && !explained.contains("so that `[[order]]`"),
            "{explained}"
        );
    }
}

#[test]
fn an_instance_says_what_its_promotion_lacks() {
    let forbidden = "[[location]]\nresource = \"dbs\"\nrole = \"promoted\"\nnode = \"b\"\nscore = \"never\"\n";
    let explained = explained(&format!("{DATABASE}{forbidden}"), true, &[("node-standby", "a")], "dbs");
    assert!(explained.contains("db:1: stays on b, not promoted:"), "{explained}");
    assert!(
        explained.contains("no instance of dbs is promoted; this one: `[[location]]` in line 27 forbids its promotion")
    );
    assert!(!explained.contains("it must run with"), "it does not follow itself: {explained}");
}

#[test]
fn what_a_promotion_waits_for_is_named() {
    let wait = "[resources.disk]\nagent = \"ocf:pacemaker:Dummy\"\ntarget-role = \"stopped\"\n[[order]]\nfirst = \"disk\"\n\
                then = \"dbs\"\nthen-action = \"promote\"\n";
    let file = DATABASE.to_owned() + wait;
    let explained = explained(&file, true, &[], "dbs");
    assert!(explained.contains("not promoted yet") && explained.contains("it is promoted after disk"), "{explained}");
}
