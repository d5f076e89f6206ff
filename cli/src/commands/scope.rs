//! Refuses connection options that a command cannot honor, before the command does anything.

use crate::client::DaemonOptions;
use crate::failure::Failure;
use clap::ArgMatches;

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
            "cluster keys finish",
            "cluster restore",
            "cluster start",
            "config import",
            "fencing disk",
            "generate",
            "ring replay",
            "sandbox",
            "validate",
        ],
    ),
    (
        Scope::DaemonHost,
        &[
            "alert test",
            "api",
            "cluster invite",
            "cluster keys renew",
            "cluster keys roll",
            "fencing watchdog",
            "report",
        ],
    ),
    (
        Scope::Daemon,
        &[
            "alert",
            "apply",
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
            "doctor",
            "events",
            "explain",
            "fencing",
            "graph",
            "health",
            "incident",
            "job",
            "link",
            "metrics",
            "monitor",
            "node",
            "plan",
            "property",
            "quorum",
            "resource",
            "ring",
            "simulate",
            "status",
            "tag",
            "ticket",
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
        ["apply" | "plan" | "cluster" | "config", ..] => &[],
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

    #[test]
    fn every_command_has_a_scope() {
        let root = CommandLine::command();
        let mut open = vec![(Vec::new(), &root)];
        while let Some((words, command)) = open.pop() {
            assert!(command.has_subcommands() || find_scope(&words).is_some(), "{words:?}");
            open.extend(command.get_subcommands().map(|it| ([&words[..], &[it.get_name()]].concat(), it)));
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
