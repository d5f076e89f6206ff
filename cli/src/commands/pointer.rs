//! Commands that users know from other programs. Those that only read work; all others name the right command.

use super::CommandLine;
use clap::CommandFactory;
use client::Failure;
use std::ffi::OsString;

/// Words that are no command, and those that replace them.
const SYNONYMS: &[(&[&str], &str)] = &[
    (&["plan"], "apply --dry-run"),
    (&["cluster status"], "status"),
    (&["cluster health"], "health"),
    (&["config validate"], "validate"),
    (&["resource list", "resource ls", "resource status", "resource show", "resources"], "status --section=resources"),
    (&["node list", "node ls", "node status", "node show", "nodes"], "status --section=nodes"),
    (&["log", "resource logs", "job logs"], "logs"),
    (&["constraint list", "constraint show"], "constraint config"),
    (&["property list", "property show"], "property config"),
    (&["alert list"], "alert config"),
    (&["tag list"], "tag config"),
    (&["job list"], "job status"),
    (&["volume list", "volume ls", "volumes"], "volume status"),
    (&["fencing list", "fencing show", "stonith show"], "fencing status"),
    (&["config history"], "config log"),
    (&["incident list", "incidents"], "incident"),
    (&["version"], "--version"),
];

/// Words that are no command, and the hint for them. `NAME` stands for the next word.
const POINTERS: &[(&[&str], &str)] = &[
    (&["resource stop"], "use: paceline resource disable NAME"),
    (&["resource start"], "use: paceline resource enable NAME"),
    (&["resource unmove", "resource unban"], "use: paceline resource clear NAME"),
    (&["resource add"], "see: paceline resource create --help"),
    (&["resource edit"], "use: paceline config edit"),
    (&["resource promote"], "use: paceline resource move NAME NODE"),
    (
        &["cluster maintenance", "maintenance"],
        "for all nodes: paceline property set maintenance-mode=true; for one: paceline node maintenance NODE",
    ),
    (&["resource failcount reset"], "use: paceline resource cleanup NAME"),
    (&["resource failcount show", "resource failcount"], "use: paceline resource failures NAME"),
    (&["node unstandby", "node unmaintenance"], "use: paceline node online NAME"),
    (&["node drain", "node cordon", "node disable", "drain"], "use: paceline node standby NAME"),
    (&["node delete"], "use: paceline node remove NAME"),
    (&["node uncordon", "node enable"], "use: paceline node online NAME"),
    (&["node add", "node create"], "use: paceline cluster invite"),
    (&["resource migrate", "resource relocate", "failover", "switchover"], "use: paceline resource move NAME NODE"),
    (
        &["config undo", "config rollback", "undo", "rollback"],
        "see: paceline config log; then use `paceline config restore`",
    ),
    (&["certificate", "certificates"], "see: paceline cluster keys --help"),
    (&["completion", "completions"], "use: paceline generate completions bash"),
    (&["stop"], "for a resource: paceline resource disable NAME; for a node: paceline cluster stop NAME"),
    (&["start"], "for a resource: paceline resource enable NAME; for this node: paceline cluster start"),
    (
        &["upgrade"],
        "install the new package on all nodes, then: paceline cluster restart; see docs/operations/upgrade.md",
    ),
    (&["volume create"], "add [volumes.NAME] to the cluster file: paceline config edit"),
    (&["job create"], "add [jobs.NAME] to the cluster file: paceline config edit"),
    (&["cluster start"], "run on NAME: paceline cluster start; if its host is off: paceline fencing on NAME"),
    (&["resource master"], "use: paceline resource promotable RESOURCE NAME"),
    (&["resource bundle"], "use: paceline resource create RESOURCE image=IMAGE replicas=COUNT"),
    (&["resource describe", "stonith describe"], "use: paceline agent describe NAME"),
    (&["resource agents", "resource providers", "resource standards", "stonith list"], "use: paceline agent list"),
    (&["resource move-with-constraint"], "use: paceline resource move NAME NODE --keep"),
    (&["resource debug-start"], "use: paceline resource debug start NAME"),
    (&["resource debug-stop"], "use: paceline resource debug stop NAME"),
    (&["resource debug-monitor"], "use: paceline resource debug monitor NAME"),
    (&["stonith sbd"], "use: paceline fencing create DEVICE sbd devices=DISK nodes=all; see docs/fencing.md"),
    (&["stonith cleanup", "stonith refresh"], "fence devices keep no failures; see: paceline fencing status"),
    (&["booth"], "grant tickets by hand: paceline ticket grant TICKET"),
    (&["cluster cib"], "use: paceline config draft FILE"),
    (&["cluster cib-push", "config apply"], "use: paceline apply FILE"),
    (&["cluster verify"], "use: paceline validate FILE"),
    (&["cluster standby"], "use: paceline node standby NAME"),
    (&["cluster unstandby"], "use: paceline node online NAME"),
    (
        &["cluster setup", "cluster auth", "host auth"],
        "use: paceline cluster init CLUSTER; then: paceline cluster invite",
    ),
    (&["cluster node add"], "use: paceline cluster invite"),
    (&["cluster node add-remote", "cluster node add-guest"], "use: paceline cluster invite --remote"),
    (&["cluster node remove", "cluster node delete"], "use: paceline node remove NAME"),
    (&["cluster kill"], "to test the loss of a node: paceline fencing test NAME; to stop one: paceline cluster stop"),
    (
        &["cluster sync", "cluster reload", "cluster cib-upgrade"],
        "not needed: each change is active on all nodes at once; see: paceline config log",
    ),
    (&["cluster link"], "change `addresses` of the nodes: paceline config edit; see docs/operations/addresses.md"),
    (&["cluster authkey"], "nodes have certificates; see: paceline cluster keys --help"),
    (&["cluster uidgid", "acl"], "give users a role in [access]: paceline config edit; see docs/access.md"),
    (&["cluster edit", "cluster config", "cluster rename", "quorum update"], "use: paceline config edit"),
    (&["cluster report"], "use: paceline report"),
    (
        &["stonith update-scsi-devices", "fencing update-scsi-devices"],
        "use: paceline fencing update NAME devices=DISK1,DISK2 --dry-run",
    ),
    (&["stonith plugs", "fencing plugs"], "use: paceline agent test AGENT PARAMETER=VALUE"),
    (&["quorum device add"], "use: paceline cluster invite --arbiter"),
    (&["quorum device status", "quorum config"], "use: paceline quorum status"),
    (
        &["quorum device remove", "quorum device delete", "arbiter remove", "cluster arbiter"],
        "delete [quorum.arbiter], and with two nodes set `two-node = true` in [quorum]: paceline config edit",
    ),
    (&["quorum device"], "change [quorum.arbiter]: paceline config edit; see docs/arbiter.md"),
    (
        &["quorum expected-votes", "quorum unblock"],
        "if the other nodes are off for long: paceline quorum force; if one never returns: paceline node remove NODE",
    ),
    (&["alert disable"], "use: paceline alert update NAME meta enabled=false"),
    (&["alert enable"], "use: paceline alert update NAME meta enabled=true"),
    (&["resource safe-disable"], "this asks before other services stop: paceline resource disable NAME"),
];

/// Returns the position of the command after the name of the program. Each option before it has a value.
fn find_command(words: &[OsString]) -> usize {
    let mut at = 1;
    while let Some(option) = words.get(at).map(|it| it.to_string_lossy()).filter(|it| it.starts_with("--")) {
        at += if option.contains('=') { 1 } else { 2 };
    }
    at.min(words.len())
}

/// Returns the number of first words that an entry of the table matches, and the text of this entry.
fn look_up(table: &[(&[&str], &'static str)], words: &[OsString]) -> Option<(usize, &'static str)> {
    let mut all = table.iter().flat_map(|(forms, text)| forms.iter().map(|it| (it.split(' '), *text)));
    let (form, text) = all.find(|(form, _)| words.iter().take(form.clone().count()).eq(form.clone()))?;
    Some((form.count(), text))
}

/// Replaces a synonym by its command. `words` begins with the name of the program.
pub(super) fn replace_synonym(mut words: Vec<OsString>) -> Vec<OsString> {
    let at = find_command(&words);
    if let Some((count, command)) = look_up(SYNONYMS, &words[at..]) {
        // JSON has no sections.
        let is_json = words.iter().any(|it| it == "--json");
        let new = command.split(' ').filter(|it| !(is_json && it.starts_with("--section")));
        words.splice(at..at + count, new.map(OsString::from));
    }
    words
}

/// Returns the commands for a verb whose noun is missing or wrong, as in `paceline standby` or `paceline node reboot`.
fn find_verb(words: &[OsString]) -> Option<(usize, String)> {
    let root = CommandLine::command();
    let noun = root.find_subcommand(words.first()?);
    let count = 1 + usize::from(noun.is_some());
    let verb = words.get(count - 1)?;
    let others: &[&str] = match noun {
        None => &["resource", "node", "cluster", "config", "fencing"],
        Some(it) if it.get_name() == "node" && it.find_subcommand(verb).is_none() => &["cluster", "fencing"],
        Some(_) => return None,
    };
    let found = others.iter().filter_map(|noun| {
        let command = root.find_subcommand(noun)?.find_subcommand(verb)?;
        Some(format!("paceline {noun} {} --help", command.get_name()))
    });
    let found = Vec::from_iter(found);
    (!found.is_empty()).then(|| (count, format!("see: {}", found.join("; or: "))))
}

/// Returns the error for a command line that was not understood, if there is a hint for it.
pub(super) fn find_pointer(words: &[OsString]) -> Option<Failure> {
    let words = &words[find_command(words)..];
    let (count, hint) =
        look_up(POINTERS, words).map(|(count, it)| (count, it.to_owned())).or_else(|| find_verb(words))?;
    let name = words.get(count).and_then(|it| it.to_str()).filter(|it| !it.starts_with('-'));
    let given = words[..count + usize::from(name.is_some())].join(" ".as_ref());
    let message = format!("there is no command `{}`", given.display());
    // A user who pastes the hint must still get a preview.
    let preview = if words.iter().any(|it| it == "--dry-run") { " --dry-run" } else { "" };
    let parts = hint.split("; ").map(|it| it.to_owned() + if it.contains(": paceline") { preview } else { "" });
    Some(Failure::usage(message).hint(Vec::from_iter(parts).join("; ").replace("NAME", name.unwrap_or("NAME"))))
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::error::ErrorKind::{DisplayVersion, MissingRequiredArgument};

    #[test]
    fn the_hint_for_a_dry_run_changes_nothing() {
        let failure = find_pointer(&["p", "resource", "stop", "web", "--dry-run"].map(OsString::from));
        assert!(format!("{failure:?}").contains("paceline resource disable web --dry-run"), "{failure:?}");
    }

    #[test]
    fn a_synonym_becomes_a_valid_command() {
        let replace = |line: &str| replace_synonym(line.split(' ').map(OsString::from).collect());
        for form in SYNONYMS.iter().flat_map(|(forms, _)| *forms) {
            let parsed = CommandLine::command().try_get_matches_from(replace(&format!("p --node a {form} --json")));
            assert!(
                matches!(parsed.map_err(|it| it.kind()), Ok(_) | Err(DisplayVersion | MissingRequiredArgument)),
                "{form}"
            );
        }
        assert_eq!(replace("p --node plan plan plan"), ["p", "--node", "plan", "apply", "--dry-run", "plan"]);
        assert_eq!(replace("p logs plan"), ["p", "logs", "plan"]);
    }
}
