//! Refuses connection options that a command cannot honor, before the command does anything.

use clap::ArgMatches;
use client::{DaemonOptions, Failure};

/// Place where a command works, apart from the daemon that it connects to.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Scope {
    /// The command works with every daemon.
    Daemon,
    /// Files or programs on the host of the daemon.
    DaemonHost,
    /// This host, or files on it. At most, it waits for the daemon that it starts.
    Local,
    /// The installed daemon of this host, whatever its socket is.
    Installation,
}

/// Scopes of commands, by their first words. The first match counts.
const SCOPES: [(Scope, &[&str]); 4] = [
    (Scope::Installation, &["cluster enable", "cluster disable", "cluster destroy"]),
    (
        Scope::Local,
        &[
            "agent",
            "cluster init",
            "cluster join",
            "cluster restore",
            "cluster start",
            "config import",
            "fencing disk",
            "generate",
            "sandbox",
            "validate",
        ],
    ),
    (Scope::DaemonHost, &["alert test", "api", "cluster invite", "fencing watchdog", "report"]),
    (
        Scope::Daemon,
        &[
            "alert",
            "apply",
            "audit",
            "check",
            "cluster backup",
            "cluster keys",
            "cluster reboot",
            "cluster restart",
            "cluster stop",
            "cluster upgrade",
            "config",
            "console",
            "constraint",
            "decisions",
            "doctor",
            "events",
            "explain",
            "fencing",
            "graph",
            "health",
            "incident",
            "job",
            "link",
            "logs",
            "metrics",
            "monitor",
            "node",
            "property",
            "quorum",
            "resource",
            "ring",
            "secret",
            "simulate",
            "status",
            "tag",
            "ticket",
            "volume",
            "wait",
        ],
    ),
];

fn find_scope(words: &[&str]) -> Option<Scope> {
    let is_match = |command: &&str| words.starts_with(&Vec::from_iter(command.split(' ')));
    SCOPES.iter().find(|(_, commands)| commands.iter().any(is_match)).map(|(scope, _)| *scope)
}

/// Returns the arguments that give a command another source than a daemon.
fn other_sources(words: &[&str]) -> &'static [&'static str] {
    match words {
        ["simulate" | "explain" | "graph"] => &["cib", "state", "config"],
        ["console"] => &["clusters"],
        ["apply" | "cluster" | "config", ..] => &[],
        _ => &["file"],
    }
}

/// Fails if the command line has a connection option that its command would ignore.
pub(super) fn check_options(mut matches: &ArgMatches, place: &DaemonOptions) -> Result<(), Failure> {
    let mut words = Vec::new();
    while let Some((word, rest)) = matches.subcommand() {
        words.push(word);
        matches = rest;
    }
    let scope = find_scope(&words).unwrap_or(Scope::Installation);
    let has_source = scope == Scope::Daemon && matches.ids().any(|id| other_sources(&words).contains(&id.as_str()));
    let option = match (place, if has_source { Scope::Local } else { scope }) {
        (_, Scope::Daemon) => return Ok(()),
        (DaemonOptions { cluster: Some(_), .. }, _) => "--cluster",
        (DaemonOptions { report: Some(_), .. }, _) => "--from",
        (DaemonOptions { sandbox_node: Some(_), .. }, Scope::Local | Scope::Installation) => "--node",
        (DaemonOptions { socket: Some(_), .. }, Scope::Installation) => "--socket",
        _ => return Ok(()),
    };
    let (why, hint) = match has_source {
        true if option == "--node" && words[0] == "property" => {
            ("properties belong to the cluster", "use: paceline node attribute NODE NAME VALUE".to_owned())
        }
        true => ("its other arguments say what to read", "leave out one of them".to_owned()),
        false => ("it works on this host", format!("run it on the host that you mean, without {option}")),
    };
    Err(Failure::usage(format!("`paceline {}` cannot use {option}: {why}", words.join(" "))).hint(hint))
}

#[cfg(test)]
mod tests {
    use super::super::CommandLine;
    use super::*;
    use clap::{CommandFactory, FromArgMatches};

    const CHANGES: &[&str] = &["yes", "dry-run", "wait"];
    const READS: &[&str] = &["json"];

    /// Options that commands must have, by their last words. The first match counts.
    const CONVENTIONS: [(&[&str], &str); 6] = [
        // Screens and servers. The only result of `wait` is its exit status.
        (&[], "monitor, console, api, sandbox machine, sandbox switch, wait"),
        // The result is a new file in a format of its own.
        (&[], "generate completions, generate openapi, generate man, config import, report"),
        (&["yes", "dry-run", "wait", "json"], "apply, config restore, config edit, node attribute, defaults"),
        (
            READS,
            "status, show, list, config, health, doctor, metrics, validate, check, simulate, explain, graph, \
             describe, failures, relations, history, events, incident, log, diff, logs, audit, decisions",
        ),
        (
            CHANGES,
            "create, update, delete, add, remove, rename, set, unset, clear, enable, disable, utilization, meta, \
             manage, unmanage, ungroup, clone, promotable, unclone, location, colocation, order, ticket, recipient",
        ),
        (
            CHANGES,
            "standby, online, maintenance, move, ban, restart, debug, cleanup, test, run, suspend, resume, reset, rebalance, \
             grant, revoke, activate, fence, off, on, confirm, force, draft, init, invite, join, start, stop, reboot, \
             upgrade, destroy, backup, restore, replace-authority, renew, up, down, kill, cut, heal, loss, replace, \
             compare, volume import",
        ),
    ];

    #[test]
    fn every_command_has_a_scope_and_follows_its_convention() {
        let root = CommandLine::command();
        root.clone().debug_assert();
        let mut open = vec![(Vec::new(), &root)];
        while let Some((words, command)) = open.pop() {
            open.extend(command.get_subcommands().map(|it| ([&words[..], &[it.get_name()]].concat(), it)));
            if command.has_subcommands() {
                continue;
            }
            assert!(find_scope(&words).is_some(), "{words:?} is not in SCOPES");
            let is_match = |end: &str| words.ends_with(&Vec::from_iter(end.split(' ')));
            let convention = CONVENTIONS.iter().find(|(_, ends)| ends.split(", ").any(is_match));
            let (required, _) = convention.unwrap_or_else(|| panic!("{words:?} is not in CONVENTIONS"));
            let find = |name: &str| command.get_arguments().find(|it| it.get_long() == Some(name));
            for name in CHANGES.iter().chain(READS) {
                assert_eq!(find(name).is_some(), required.contains(name), "--{name} of {words:?}");
            }
            let mut built = command.clone();
            built.build();
            let conflicts = built
                .get_arguments()
                .flat_map(|one| built.get_arg_conflicts_with(one).into_iter().flat_map(move |it| [one, it]));
            assert!(
                conflicts.filter_map(|it| it.get_long()).all(|it| it != "dry-run" && it != "yes"),
                "{words:?} has a conflict"
            );
        }
    }

    #[test]
    fn an_option_is_used_or_refused() {
        for (line, is_used) in [
            ("--cluster bank cluster destroy --yes", false),
            ("cluster disable --socket other", false),
            ("--from report cluster enable", false),
            ("--node beta validate a.toml", false),
            ("--cluster bank stonith watchdog list", false),
            ("--cluster bank resource delete web --file a.toml", false),
            ("--cluster bank check a.toml", false),
            ("--cluster bank console shop", false),
            ("--from report explain web --config a.toml", false),
            ("--from report explain web", true),
            ("--from report status --state failed", true),
            ("--cluster bank apply a.toml", true),
            ("--cluster bank resource delete web", true),
            ("--node beta report", true),
        ] {
            let matches = CommandLine::command().try_get_matches_from(format!("paceline {line}").split(' ')).unwrap();
            let place = CommandLine::from_arg_matches(&matches).unwrap().place;
            assert_eq!(check_options(&matches, &place).is_ok(), is_used, "{line}");
        }
    }
}
