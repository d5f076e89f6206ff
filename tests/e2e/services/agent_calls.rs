//! Finds every call of a Pacemaker command in the agents that are installed on this host, and checks that `paceline`
//! supports its options.

use crate::harness::programs;
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::os::unix::process::CommandExt;
use std::process::Command;

/// Directories with agents and their shared functions.
const DIRECTORIES: [&str; 3] =
    ["/usr/lib/ocf/resource.d/heartbeat", "/usr/lib/ocf/resource.d/pacemaker", "/usr/lib/ocf/lib/heartbeat"];

/// Agents that the test requires, from three packages.
pub const FILES: &[&str] = &[
    "/usr/lib/ocf/resource.d/heartbeat/IPaddr2",
    "/usr/lib/ocf/resource.d/pacemaker/Stateful",
    "/usr/lib/ocf/resource.d/heartbeat/pgsqlms",
];

/// Commands of Pacemaker for agents. Operators' shells (`crm`, `pcs`) only appear in descriptions.
const COMMANDS: [&str; 14] = [
    "attrd_updater",
    "cibadmin",
    "cibsecret",
    "crm_attribute",
    "crm_failcount",
    "crm_master",
    "crm_mon",
    "crm_node",
    "crm_resource",
    "crm_simulate",
    "crm_standby",
    "crm_ticket",
    "crmadmin",
    "stonith_admin",
];

/// Unsupported calls: agent, command and reason.
const UNSUPPORTED: [(&str, &str, &str); 1] =
    [("controld", "stonith_admin", "the agent starts `dlm_controld`, which requires Corosync")];

/// Minimum number of different calls in Debian 12's packages. Fewer mean that the search is broken.
const EXPECTED_CALLS: usize = 90;

/// First of the numbers that replace values known only when the agent runs.
const FIRST_VALUE: u32 = 70_000;

/// Call of a command: its name and arguments.
type Call = Vec<String>;

/// Calls, or options, by the name of a variable or shell function that stands for them.
type Aliases = BTreeMap<String, BTreeSet<Call>>;

/// Fails if an installed agent uses an option that `paceline` does not support.
pub fn supported() -> Result<(), String> {
    let calls = installed_calls()?;
    println!("{} different calls in the installed agents", calls.len());
    if calls.len() < EXPECTED_CALLS {
        return Err(format!("only {} calls were found: {calls:#?}", calls.len()));
    }
    let mut expected = BTreeSet::new();
    let mut failures = Vec::new();
    for (call, agents) in &calls {
        let Err(error) = parse(call) else { continue };
        for agent in agents {
            match UNSUPPORTED.iter().find(|(name, command, _)| name == agent && *command == call[0]) {
                Some(known) => drop(expected.insert(known)),
                None => failures.push(format!("{agent}: {}\n  {error}", call.join(" "))),
            }
        }
    }
    if !failures.is_empty() {
        return Err(format!("unsupported calls:\n{}", failures.join("\n")));
    }
    match UNSUPPORTED.iter().find(|known| !expected.contains(known)) {
        Some(known) => Err(format!("supported, or no longer used: {known:?}")),
        None => Ok(()),
    }
}

/// Runs a call without a daemon. Fails if `paceline` does not support it, with its message.
fn parse(call: &Call) -> Result<(), String> {
    let mut arguments = call[1..].to_vec();
    loop {
        let mut command = Command::new(programs::directory().join("paceline"));
        command.arg0(&call[0]).args(&arguments).env("PACELINE_SOCKET", "/nonexistent/control.sock");
        let output = command.env("OCF_RESOURCE_INSTANCE", "web").output().map_err(|error| error.to_string())?;
        let error = String::from_utf8_lossy(&output.stderr).trim().to_owned();
        // A variable may stand for options or nothing. Then its value is one argument too many.
        let surplus = arguments.iter().position(|word| error.contains(&format!("unexpected argument '{word}'")));
        match surplus.filter(|at| is_value(&arguments[*at])) {
            Some(at) => arguments.remove(at),
            None if error.contains("unsupported by paceline") || output.status.code() == Some(64) => return Err(error),
            None => return Ok(()),
        };
    }
}

fn is_value(word: &str) -> bool {
    word.parse::<u32>().is_ok_and(|number| number >= FIRST_VALUE)
}

/// Returns all calls with the agents that make them.
fn installed_calls() -> Result<BTreeMap<Call, BTreeSet<String>>, String> {
    let mut texts = Vec::new();
    for directory in DIRECTORIES {
        for entry in fs::read_dir(directory).map_err(|error| format!("{directory}: {error}"))? {
            let entry = entry.map_err(|error| error.to_string())?;
            // Directories and binaries have no text.
            if let Ok(text) = fs::read_to_string(entry.path()) {
                texts.push((entry.file_name().to_string_lossy().into_owned(), program_text(&text)));
            }
        }
    }
    let mut aliases = Aliases::new();
    for command in COMMANDS {
        aliases.insert(command.to_owned(), [vec![command.to_owned()]].into());
    }
    // An alias may use another one.
    for _ in 0..2 {
        for (_, text) in &texts {
            find_aliases(text, &mut aliases);
        }
    }
    let mut calls: BTreeMap<Call, BTreeSet<String>> = BTreeMap::new();
    for (agent, text) in &texts {
        for found in find_calls(text, &aliases) {
            // Without options, this is a test for the program, or text.
            let has_options = found.call.iter().any(|word| word.starts_with('-'));
            if has_options && !found.passes_arguments && found.variable().is_none() {
                calls.entry(found.call).or_default().insert(agent.clone());
            }
        }
    }
    Ok(calls)
}

/// Returns the text of a program without comments and descriptions, with one line for each command.
fn program_text(text: &str) -> String {
    let text = text.replace("\\\\\n", " ").replace("\\\n", " ").replace("\\\"", "\"");
    let mut lines = Vec::new();
    let mut described = false;
    for line in text.lines() {
        described |= line.contains("<longdesc") || line.starts_with('=') && line.starts_with("=head");
        if !described && !line.trim_start().starts_with('#') && !line.contains("<shortdesc") {
            lines.push(line);
        }
        described &= !line.contains("</longdesc>") && line != "=cut";
    }
    // Python: `_exec("crm_node", "--list")`
    let mut parts = lines.join("\n");
    while let Some(start) = parts.find("_exec(\"") {
        let end = parts[start..].find(")\n").map_or(parts.len(), |length| start + length);
        let words = parts[start + 7..end].replace("\"\"", "none").replace(['"', ',', '\n'], " ");
        parts.replace_range(start..end, &format!("run {words}"));
    }
    parts
}

/// Call found in a text.
struct FoundCall {
    call: Call,
    /// Start of its line, up to the command.
    before: String,
    /// Position of its line in the text.
    line: usize,
    /// Set if the call passes on the arguments of a shell function.
    passes_arguments: bool,
}

impl FoundCall {
    /// Returns the name of the variable that the call is assigned to.
    fn variable(&self) -> Option<String> {
        let path = self.before.trim_end_matches(|c: char| is_name(c) || "/${}".contains(c));
        name_before(path.trim_end_matches(['"', '\'']), "=")
    }
}

/// Returns the name in front of `end`, the last word of a text.
fn name_before(text: &str, end: &str) -> Option<String> {
    let text = text.trim_end().strip_suffix(end)?.trim_end();
    let name = text.rsplit(|c: char| !is_name(c)).next()?;
    (!name.is_empty()).then(|| name.to_owned())
}

/// Adds the variables and shell functions that stand for a command with options.
fn find_aliases(text: &str, aliases: &mut Aliases) {
    for found in find_calls(text, aliases) {
        let name = if found.passes_arguments {
            let mut above = text[..found.line].lines().rev().filter(|line| !line.starts_with([' ', '\t']));
            above.find_map(|line| name_before(line.trim_end().trim_end_matches('{'), "()"))
        } else {
            found.variable().map(|name| format!("${name}"))
        };
        if let Some(name) = name {
            aliases.entry(name).or_default().insert(found.call);
        }
    }
}

/// Returns the variables that a program sets to options, such as `XMLOPT="--as-xml"`.
fn find_options(text: &str) -> Aliases {
    let mut options = Aliases::new();
    for line in text.lines() {
        let Some((name, value)) = line.split_once("=\"-").or_else(|| line.split_once("='-")) else { continue };
        let (name, value) = (name.trim(), format!("-{}", value.trim_end_matches(['"', '\''])));
        if name.chars().all(is_name) && !value.contains(['"', '\'', '|']) {
            let mut words = Words { rest: &value, next_value: FIRST_VALUE + 500 };
            let mut call = Call::new();
            while let Some(word) = words.next_word() {
                call.push(words.known_value(word));
            }
            options.entry(format!("${name}")).or_default().insert(call);
        }
    }
    options
}

fn is_name(c: char) -> bool {
    c.is_ascii_alphanumeric() || c == '_'
}

/// Returns the calls of the commands in `aliases`.
fn find_calls(text: &str, aliases: &Aliases) -> Vec<FoundCall> {
    let options = find_options(text);
    let mut found = Vec::new();
    let mut start = 0;
    for line in text.split_inclusive('\n') {
        let mut at = 0;
        while let Some(length) = line[at..].find(is_name) {
            let first = at + length;
            let name: String = line[first..].chars().take_while(|c| is_name(*c)).collect();
            at = first + name.len();
            let before = line[..first].trim_end_matches('{');
            let (name, before) = match before.strip_suffix('$') {
                Some(before) => (format!("${name}"), before),
                None => (name, before),
            };
            let rest = line[at..].trim_start_matches('}');
            let Some(meanings) = aliases.get(&name) else { continue };
            // Names in other words, paths of files, and definitions of functions.
            if before.ends_with(['-', '.', '%'])
                || rest.starts_with(['-', '.', '(', '/', ':'])
                || rest.trim_start().starts_with('=')
            {
                continue;
            }
            let rest = rest.strip_prefix(['"', '\'']).unwrap_or(rest);
            for meaning in meanings {
                for (call, passes_arguments) in read_arguments(meaning, rest, &options) {
                    found.push(FoundCall { call, before: before.to_owned(), line: start, passes_arguments });
                }
            }
        }
        start += line.len();
    }
    found
}

/// Adds the arguments in `rest` to a call. There are several results if a variable has several values.
fn read_arguments(meaning: &Call, rest: &str, options: &Aliases) -> Vec<(Call, bool)> {
    let mut calls = vec![(meaning.clone(), false)];
    let mut words = Words { rest, next_value: FIRST_VALUE };
    while let Some(word) = words.next_word() {
        if ["$@", "$*", "\\$*"].contains(&word.as_str()) {
            calls.iter_mut().for_each(|(_, passes_arguments)| *passes_arguments = true);
            continue;
        }
        match options.get(&word.replace(['{', '}'], "")) {
            Some(values) => {
                let with = |(call, passes): &(Call, bool), more: &Call| ([&call[..], &more[..]].concat(), *passes);
                calls = calls.iter().flat_map(|call| values.iter().map(|more| with(call, more))).collect();
            }
            None => {
                let word = words.known_value(word);
                calls.iter_mut().for_each(|(call, _)| call.push(word.clone()));
            }
        }
    }
    calls
}

/// Words of a shell command.
struct Words<'t> {
    rest: &'t str,
    next_value: u32,
}

impl Words<'_> {
    /// Returns the next word without its quotes, or `None` at the end of the command.
    fn next_word(&mut self) -> Option<String> {
        self.rest = self.rest.trim_start_matches([' ', '\t']);
        let mut word = String::new();
        let mut quoted = false;
        let mut characters = self.rest.char_indices().peekable();
        let mut end = self.rest.len();
        while let Some((at, c)) = characters.next() {
            match c {
                '"' | '\'' if word.is_empty() || word.ends_with('=') => {
                    quoted = true;
                    let inside = self.rest[at + 1..].find(c)?;
                    word.push_str(&self.rest[at + 1..at + 1 + inside]);
                    while characters.next_if(|(next, _)| *next <= at + 1 + inside).is_some() {}
                }
                '$' if matches!(characters.peek(), Some((_, '(' | '{'))) => {
                    let close = if self.rest[at + 1..].starts_with('(') { ')' } else { '}' };
                    let length = self.rest[at..].find(close)?;
                    word.push_str(&self.rest[at..=at + length]);
                    while characters.next_if(|(next, _)| *next <= at + length).is_some() {}
                }
                ' ' | '\t' => {
                    end = at;
                    break;
                }
                '"' | '\'' | '`' | ')' | '}' | '|' | ';' | '&' | '>' | '<' | '\n' => {
                    // The command ends here. `2>` is a redirection.
                    self.rest = "";
                    let redirects = c == '>' && word == "2";
                    return Some(word).filter(|word| !word.is_empty() && !redirects);
                }
                _ => word.push(c),
            }
        }
        self.rest = &self.rest[end..];
        (quoted || !word.is_empty()).then_some(word)
    }

    /// Replaces a value that is known only when the agent runs.
    fn known_value(&mut self, word: String) -> String {
        let Some(at) = word.find('$').or_else(|| (!word.starts_with('-')).then_some(0)) else { return word };
        if at == 0 && ["reboot", "forever", "status", "state", "nodes", "crm_config", "xml"].contains(&word.as_str())
            || word.starts_with("//")
        {
            return word;
        }
        self.next_value += 1;
        format!("{}{}", &word[..at], self.next_value)
    }
}
