//! Tests of the migrations. `tests/e2e/nodes/stored.rs` starts daemons from what earlier releases have stored.

use super::*;
use serde_json::json;

const EARLY: &str = include_str!("../../../tests/stored/94387d3e.toml");
const FIRST: &str = include_str!("../../../tests/stored/0.1.0.toml");
const NODES: &str = "cluster.name = 't'\nnodes.a.addresses = ['10.0.0.1']\nnodes.b.addresses = ['10.0.0.2']\n";

#[track_caller]
fn config(text: &str) -> Config {
    let parsed = parse_stored(text);
    parsed.config.unwrap_or_else(|| panic!("{text}\n{:?}", parsed.problems))
}

/// Checks that two files differ only in their line numbers.
#[track_caller]
fn assert_same(one: &str, other: &str) {
    let lines = regex_lite::Regex::new(r"line \d+|resource_lines: \{.*?\}|choices: \[.*\]").unwrap();
    let [left, right] = [one, other].map(|it| lines.replace_all(&format!("{:?}", config(it)), "").into_owned());
    assert_eq!(left, right, "{one}");
}

/// Returns the text after [`NODES`] without the comments of choices, and those.
#[track_caller]
fn migrated(rest: &str, to: u8) -> (String, Vec<String>) {
    let text = migrate(&format!("{NODES}{rest}"), 7, to);
    assert_eq!(migrate(&text, 7, to), text, "a second run changes nothing");
    let choices = config(&text).leftovers.choices.iter().map(ToString::to_string).collect();
    (text.strip_prefix(NODES).unwrap().split("\n# Unconfirmed").next().unwrap().to_owned(), choices)
}

#[test]
fn early_names_get_the_meaning_that_they_had_and_keep_their_comments() {
    assert!(parse_stored(EARLY).config.is_none());
    let text = migrate(EARLY, 7, 7);
    assert_same(&text, &format!("{FIRST}[defaults.resource]\n"));
    for kept in
        ["\"vote-only\" # only votes\n", "# alpha wins\ndelay = {", "# one on each member\nreplicas = 2\nreplicas-"]
    {
        assert!(text.contains(kept), "{kept}\n{text}");
    }
    let removed =
        ["stop-removed-actions = \"false\" of [properties]", "lifetime = \"date gt 2020-01-01\" of [[order]] number 1"];
    assert_eq!(config(&text).leftovers.choices, removed.map(|it| OldChoice::Removed(it.to_owned())));
}

#[test]
fn early_names_are_found_in_each_form_of_toml() {
    let web = "resources.web = { agent = 'ocf:a:b' }\n";
    let sets = "[[location.sets]]\nmembers = ['web']\n";
    for (old, new) in [
        ("clones.c = { resource = 'web', clone-max = 1 }\n", "clones.c = { resource = 'web', replicas = 1 }\n"),
        ("clones.c.clone-max = 1\nclones.c.resource = 'web'\n", "clones.c = { resource = 'web', replicas = 1 }\n"),
        (
            "[clones.c]\nresource = 'web'\npriority = 1\n[clones.c.meta]\nclone-max = '1'\npriority = 'INFINITY'\n\
             managed = 'false'\non-failure = 'roll-back'\n",
            "[clones.c]\nresource = 'web'\nreplicas = 1\npriority = 1000000\non-roll-out-failure = 'roll-back'\n",
        ),
        (
            "location = [{ resource = 'web', node = 'a', score = 5, lifetime = 'date lt 2030-01-01' }]\n",
            "[[location]]\nresource = 'web'\nscore = 5\nrule = '(#uname eq a) and (date lt 2030-01-01)'\n",
        ),
        (
            &format!(
                "[[location]]\n{sets}[[location.rules]]\nrule = 'defined x'\nscore = 1\n[[location.rules]]\nrule = 'defined y'\nscore = 2\n"
            ),
            &format!(
                "[[location]]\nrule = 'defined x'\nscore = 1\n{sets}[[location]]\nrule = 'defined y'\nscore = 2\n{sets}"
            ),
        ),
        (
            "[fencing.p]\nagent = 'ipmi2'\nnodes = 'all'\ndelay = '2s'\n[fencing.p.node-delay]\na = '5s'\n",
            "[fencing.p]\nagent = 'ipmi2'\nnodes = 'all'\ndelay = { a = '5s', b = '2s' }\n",
        ),
    ] {
        let text = migrate(&format!("{NODES}{web}{old}"), 7, 7);
        assert_same(&text, &format!("{NODES}{web}{new}"));
    }
}

/// Otherwise, nodes of two releases would have different CIBs.
#[test]
fn a_file_of_the_first_release_keeps_its_bytes_in_format_7() {
    let unusual = format!(
        "{NODES}resources.a.run = 'x'\r\nproperties.batch-limit = 1\r\nresources.a.meta = {{ on-failure = 'x' }}"
    );
    for text in [FIRST, crate::EXAMPLE, &unusual] {
        config(text);
        assert_eq!(migrate(text, 7, 7), text);
    }
}

#[test]
fn format_8_writes_down_the_risks_that_devices_had() {
    let (pause, lock_out) = (&["accept_pause_risk d"][..], &["accept-lock-out-only d"][..]);
    let device = |rest: &str| format!("[fencing.d] # first\nnodes = ['a']\n{rest}");
    for (old, new, choices) in [
        ("agent = 'watchdog'\n", "agent = 'watchdog'\nparams = { accept_pause_risk = true }\n", pause),
        (
            "agent = 'sbd'\nparams = { devices = '/dev/b' } # c\n",
            "agent = 'sbd'\nparams = { devices = '/dev/b', accept_pause_risk = true } # c\n",
            pause,
        ),
        (
            "agent = 'watchdog'\nparams.accept-pause-risk = 0\n",
            "agent = 'watchdog'\nparams.accept-pause-risk = true\n",
            pause,
        ),
        (
            "agent = 'watchdog'\nparams.accept_pause_risk = 1\n",
            "agent = 'watchdog'\nparams.accept_pause_risk = 1\n",
            &[],
        ),
        ("agent = 'fence_scsi'\n", "agent = 'fence_scsi'\naccept-lock-out-only = true\n", lock_out),
        ("agent = 'fence_own'\n", "agent = 'fence_own'\naccept-lock-out-only = true\n", lock_out),
        ("agent = 'fence_apc'\n", "agent = 'fence_apc'\n", &[]),
    ] {
        let (text, found) = migrated(&device(old), 8);
        assert_eq!(text, device(new));
        assert_eq!(found, choices);
        assert_eq!(migrate(&device(old), 8, PRESENT), device(old), "a file of format 8 gets no old choice");
    }
}

#[test]
fn a_change_is_refused_only_for_its_own_problems() {
    let device = |name| format!("[fencing.{name}]\nagent = 'fence_scsi'\nnodes = 'all'\n");
    let old = format!("{NODES}resources.web.run = 'x'\n{}", device("d"));
    let active = parse_format(&old, 7).config.unwrap();
    let is_accepted = |text: &str, format| parse_change(text, &active, format).config.is_some();
    let added = format!("{old}[resources.app]\nrun = 'y'\n");
    assert_eq!(parse_change(&added, &active, 7).config, parse_format(&added, 7).config);
    assert!(is_accepted(&added, 7) && !is_accepted(&added, 8));
    assert!(!is_accepted(&(old.clone() + &device("other")), 7), "a new device gets no old choice");
    assert!(!is_accepted(&format!("{old}node-delay = {{ a = '1s' }}\n"), 7), "old names are not accepted in new files");
    let refused = parse_change(&added, &active, 8).problems;
    assert_eq!(refused, parse(&added).problems);
}

#[test]
fn early_marks_and_roll_outs_are_converted() {
    let state = |marks: [&str; 4], old, text: &str| {
        let [a, b, c, d] = marks;
        let unverified = json!({ "web": { "a": a, "b": b, "c": c, "d": d } });
        json!({ "unverified": unverified, "roll_outs": { "c": { "old": old } }, "text": text, "removed": [{ "text": text }] })
    };
    let marks = ["confirmed", "former-due", "unverifiable", "unverifiable-replica"];
    let mut early = state(marks, json!({ "new": null, "web": {} }), "nodes.a.role = \"arbiter\"\n");
    migrate_state(&mut early, 7);
    assert_eq!(
        early,
        state(["due", "due", "failed", "failed"], json!({ "web": {} }), "nodes.a.role = \"vote-only\"\n")
    );
}

#[test]
fn a_file_from_before_the_upgrade_keeps_only_the_old_remote_nodes_open() {
    let text = "cluster.name = 't'\n[nodes]\na.addresses = ['a']\nold = { addresses = ['o'], role = 'remote' }\n\
                new = { addresses = ['n'], role = 'remote' }\n[resources.web]\nrun = 'x'\n";
    let is_kept = |it: &OldChoice| it.to_string() == "all-resources old";
    let kept = repeat_choices(text, is_kept).unwrap();
    let config = parse(&kept).config.unwrap();
    assert_eq!(["old", "new"].map(|it| config.withheld_from(&it.parse().unwrap()).len()), [0, 1]);
    assert_eq!((config.leftovers.choices.len(), repeat_choices(&kept, is_kept)), (1, None));
}
