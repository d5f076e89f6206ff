//! Translates the words of `pcs` scripts: forms of older releases, and settings that `config import` also replaces.

use client::{Failure, Output};
use config::pacemaker_value::parse_interval;
use config_edit::FileChange;
use std::ffi::OsString;

/// Settings that need another command here, and its description. An entry without `=` stands for all values.
const EQUIVALENTS: [(&str, &str); 7] = [
    ("ocf:pacemaker:remote", "add a remote node with: paceline cluster invite --remote"),
    ("remote-node", "add a remote node with `guest-of`: see docs/remote-nodes.md"),
    ("no-quorum-policy=ignore", "for two nodes, set `two-node = true` in [quorum] of the cluster file"),
    ("fencing-timeout", "use for each device: paceline fencing update NAME pcmk_reboot_timeout=TIME"),
    ("fencing-watchdog-timeout", "use: paceline fencing create watchdog watchdog nodes=all"),
    ("default-resource-stickiness", "use: paceline resource defaults update stickiness=SCORE"),
    ("default-action-timeout", "use: paceline resource op defaults update timeout=TIME"),
];

/// Options of operations that have no effect here.
const IGNORED_IN_OPERATIONS: [&str; 6] =
    ["id", "description", "depth", "start-delay", "interval-origin", "record-pending"];

/// Meaning of the pairs `NAME=VALUE` at a position of the command line.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Part {
    Parameters,
    Operation,
    Options,
    Order,
}

/// Rewrites the options that `pcs` has in another place or form. `words` begins with the name of the program.
pub(super) fn translate_options(mut words: Vec<OsString>) -> Vec<OsString> {
    if words.len() > 3 && (words[1] == "-f" || words[1] == "--file") {
        words[1..].rotate_left(2);
    }
    // Agents always validate new parameters.
    words.retain(|word| word != "--agent-validation");
    if words.windows(2).any(|pair| pair == ["stonith", "create"])
        && let Some(at) = words.iter().position(|word| word == "--disabled")
    {
        words.remove(at);
        words.extend(["meta".into(), "target-role=Stopped".into()]);
    }
    if words.windows(2).any(|pair| pair == ["resource", "create"]) {
        // `create` writes no default operations, and has only one syntax.
        words.retain(|word| word != "--no-default-ops" && word != "--future");
        for word in &mut words {
            match word.to_str() {
                Some("--clone") => *word = "clone".into(),
                Some("--master" | "--promotable") => *word = "promotable".into(),
                _ => {}
            }
        }
    }
    words
}

/// Translates the words of a change. Returns `false` if all of them are ignored.
pub(super) fn translate_change(change: &mut FileChange, output: &Output) -> Result<bool, Failure> {
    // `names` is the number of leading words that are never keywords.
    let (words, names, mut part) = match change {
        FileChange::CreateDevice(words) => return translate_device(words, output).map(|()| true),
        FileChange::CreateResource(words) => {
            words.get_mut(1).map_or(Ok(()), |agent| translate_agent(agent, output))?;
            (words, 1, Part::Parameters)
        }
        FileChange::UpdateResource(words) => (words, 1, Part::Parameters),
        FileChange::SetMeta(words) | FileChange::Clone(words) | FileChange::MakePromotable(words) => {
            (words, usize::MAX, Part::Options)
        }
        FileChange::SetProperties(words) | FileChange::SetResourceDefaults(words) => (words, usize::MAX, Part::Options),
        FileChange::AddOperation(words) | FileChange::SetOperationDefaults(words) => {
            (words, usize::MAX, Part::Operation)
        }
        FileChange::Order(words, _) => (words, usize::MAX, Part::Order),
        _ => return Ok(true),
    };
    let given = std::mem::take(words);
    for (at, word) in given.iter().enumerate() {
        match word.as_str() {
            _ if at < names => {}
            "op" => part = Part::Operation,
            "meta" | "clone" | "promotable" => part = Part::Options,
            _ => {}
        }
        match word.split_once('=').filter(|(_, value)| !value.is_empty()) {
            Some((name, value)) => words.extend(translate_pair(part, name, value, output)?),
            None => words.push(word.clone()),
        }
    }
    Ok(given.is_empty() || !words.is_empty())
}

/// Fails if a setting needs another command.
fn expect_no_equivalent(given: &str, current: &str) -> Result<(), Failure> {
    let found = EQUIVALENTS.iter().find(|(it, _)| *it == current || current.split('=').next() == Some(it));
    found.map_or(Ok(()), |(_, hint)| {
        Err(Failure::refused(format!("nothing was changed: {given} works only in Pacemaker")).hint(*hint))
    })
}

/// Returns the current form of a pair, or `None` if it is ignored.
fn translate_pair(part: Part, name: &str, value: &str, output: &Output) -> Result<Option<String>, Failure> {
    let given = format!("{name}={value}");
    let is_zero = parse_interval(value).is_some_and(|it| it.is_zero());
    let is_unlimited = is_zero || value.trim_start_matches('+').eq_ignore_ascii_case("infinity");
    if part == Part::Operation && IGNORED_IN_OPERATIONS.contains(&name)
        || part == Part::Options && (import::TUNING_OPTIONS.contains(&name) || import::is_fixed_behavior(name, value))
    {
        output.note(&format!("ignored {given}: it has no effect in this version"));
        return Ok(None);
    }
    let current = import::current_option(name);
    let replacement = match (part, current) {
        (Part::Operation, "timeout") if is_unlimited => "timeout=24h".to_owned(),
        (Part::Options, "migration-threshold") if is_unlimited => "migration-threshold=1000000".to_owned(),
        (Part::Order, "score") => format!("kind={}", if is_zero { "optional" } else { "mandatory" }),
        // `resource update` takes the options of a clone without `meta`.
        (_, "promoted-max" | "promoted-node-max") if current != name => format!("{current}={value}"),
        (Part::Options, _) => {
            expect_no_equivalent(&given, &format!("{current}={value}"))?;
            return Ok(Some(format!("{name}={}", import::current_value(name, value))));
        }
        _ => return Ok(Some(given)),
    };
    output.note(&format!("using {replacement} for {given}"));
    Ok(Some(replacement))
}

/// Replaces an init script by its systemd unit.
fn translate_agent(agent: &mut String, output: &Output) -> Result<(), Failure> {
    if let Some(("lsb" | "service", name)) = agent.split_once(':') {
        output.note(&format!("using systemd:{name} for {agent}"));
        *agent = format!("systemd:{name}");
    }
    expect_no_equivalent(agent, agent)
}

/// Replaces a fence agent that works only in Pacemaker, with its parameters.
fn translate_device(words: &mut Vec<String>, output: &Output) -> Result<(), Failure> {
    let Some(old) = words.get(1).map(|it| it.trim_start_matches("stonith:").to_owned()) else { return Ok(()) };
    if !old.starts_with("fence_") && !old.starts_with("external/") {
        return Ok(());
    }
    let pairs: Vec<_> = words[2..].iter().map_while(|word| word.split_once('=')).collect();
    let end = 2 + pairs.len();
    let rename = |name: &str| if name == "nodes" { "pcmk_host_list" } else { name }.to_owned();
    let mut params = pairs.into_iter().map(|(name, value)| (rename(name), value.to_owned())).collect();
    // The checks of the cluster file know the number of nodes.
    let agent = import::replace_plugin(&old, &mut params, usize::MAX)
        .map_err(|why| Failure::refused(format!("cannot create the fence device {}", words[0])).because(why))?;
    if agent != old {
        if [config::SBD, config::WATCHDOG].contains(&agent.as_str()) && !params.contains_key("pcmk_host_map") {
            params.entry("pcmk_host_list".to_owned()).or_insert_with(|| "all".to_owned());
        }
        output.note(&format!("using {agent} for {old}, with {}", Vec::from_iter(params.keys().cloned()).join(", ")));
        words.splice(1..end, [agent].into_iter().chain(params.iter().map(|(name, value)| format!("{name}={value}"))));
    }
    Ok(())
}
