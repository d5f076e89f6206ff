//! Small CIBs in `cases/`, with the actions that each must lead to. The first comment of a file has the rule in a
//! sentence, then the expected actions, each on a line with `*`. `UPDATE=1` rewrites these lines; review them like
//! code. Lines with `<` have orders that the plan must contain, such as `stop a on n1 after monitor b on n2`. Lines
//! with `!` have orders that it must not contain.

use conformance::sequence::action_order;
use conformance::{random, steps};
use scheduler::audit::audit;
use std::path::Path;

#[test]
fn every_case_leads_to_its_actions() {
    let directory = Path::new(env!("CARGO_MANIFEST_DIR")).join("cases");
    let files = std::fs::read_dir(&directory).expect("cannot read the directory with the cases");
    let mut paths: Vec<_> = files.map(|file| file.expect("readable").path()).collect();
    paths.sort();
    assert!(!paths.is_empty(), "no cases in {}", directory.display());
    let wrong: Vec<String> = paths.iter().filter_map(|path| check(path)).collect();
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

/// Returns an error if the plan for a case is not as expected.
fn check(path: &Path) -> Option<String> {
    let name = path.file_name().unwrap_or_default().to_string_lossy();
    let text = std::fs::read_to_string(path).expect("readable");
    let (comment, cib) = text.split_once("-->").expect("a case begins with a comment");
    let mut situation = import::read(&text).unwrap_or_else(|problem| panic!("{name}: {problem}"));
    situation.now_ms = random::NOW * 1000;
    let schedule = scheduler::schedule(&situation);
    let unsafe_lines: Vec<String> = audit(&situation, &schedule).iter().map(ToString::to_string).collect();
    let mut found = Vec::new();
    for (action, count) in steps::schedule_actions(&schedule) {
        found.extend(std::iter::repeat_n(action, usize::try_from(count).expect("a few")));
    }
    if std::env::var_os("UPDATE").is_some() {
        let sentence: String =
            comment.lines().filter(|line| !line.starts_with("  *")).map(|line| format!("{line}\n")).collect();
        let actions: String = found.iter().map(|action| format!("  * {action}\n")).collect();
        std::fs::write(path, format!("{sentence}{actions}-->{cib}")).expect("writable");
    }
    let sequence = action_order(&steps::schedule_steps(&schedule));
    let disordered = |line: &&str| {
        let order = line.strip_prefix("  < ").or_else(|| line.strip_prefix("  ! "))?;
        let wanted = line.starts_with("  <");
        let (then, first) = order.split_once(" after ").expect("expected `ACTION after ACTION`");
        assert!(
            [then, first].iter().all(|step| sequence.contains_key(*step)),
            "{name}: {line}: action not in the plan"
        );
        (sequence[then].contains(first) != wanted).then_some(())
    };
    if let Some(line) = comment.lines().find(|line| disordered(line).is_some()) {
        return Some(format!("{name}: wrong order in the plan: {line}"));
    }
    let wanted: Vec<&str> = comment.lines().filter_map(|line| line.strip_prefix("  * ")).collect();
    if !unsafe_lines.is_empty() {
        return Some(format!("{name}: the plan violates audit rules: {}", unsafe_lines.join("; ")));
    }
    (wanted != found && std::env::var_os("UPDATE").is_none())
        .then(|| format!("{name}: expected {wanted:#?}, found {found:#?}"))
}
