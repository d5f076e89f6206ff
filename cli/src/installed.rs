//! Checks the resources and fence devices of a cluster file with the agents that are installed on this host: unknown,
//! missing and invalid parameters, and timeouts that are too short.
//!
//! Parameters that an agent cannot use are errors. Other nodes may have other versions of the agent, and some agents
//! describe themselves incorrectly, so `apply --force` skips these checks.

mod device;
mod parameter;
mod trap;

use client::wall_ms;
use config::written::{AttributeSet, Resource};
use config::{
    AgentRef, Config, OperationName, Parameter, Problem, ResourceId, Service, Severity, format_duration, nearest_name,
};
use parameter::{CheckedResource, deprecated_parameters, invalid_parameters, missing_parameters, shared_parameters};
use resource_agents::Metadata;
use resource_agents_io::{has_guard, scan};
use scheduler::facts::{self, Facts, operation};
use scheduler::situation::Situation;
use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;
use std::path::{Path, PathBuf};
use std::process::Command;
use toml_edit::{Document, DocumentMut, Item, TableLike};

/// Returns the root directory of OCF agents, from the variable that agents use as well.
pub(crate) fn ocf_root() -> PathBuf {
    std::env::var_os("OCF_ROOT").map_or_else(|| PathBuf::from("/usr/lib/ocf"), PathBuf::from)
}

/// Part of a cluster file that agents may check.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum AgentCheck {
    /// Descriptions of the agents are compared with the file. Nothing from the file reaches a program, so the file may
    /// come from an untrusted source.
    Descriptions,
    /// Agents also receive their parameters, which can name programs and refer to secrets.
    Parameters,
}

/// Text of a cluster file. It is parsed again only if the position of a problem is needed.
#[derive(Debug)]
struct Source {
    text: String,
    document: OnceCell<Option<Document<String>>>,
}

impl Source {
    fn new(text: &str) -> Source {
        Source { text: text.to_owned(), document: OnceCell::new() }
    }

    /// Returns the table `[section.name]`.
    fn table(&self, section: &str, name: &str) -> Option<&dyn TableLike> {
        let document = self.document.get_or_init(|| Document::parse(self.text.clone()).ok());
        document.as_ref()?.get(section)?.get(name)?.as_table_like()
    }
}

/// Returns all problems, in the order of the text. Skips resources and devices that are the same in `before`.
pub(crate) fn check_with_agents(
    text: &str,
    config: &Config,
    parameters: &[Parameter],
    before: Option<&Config>,
    depth: AgentCheck,
) -> Vec<Problem> {
    let source = Source::new(text);
    let mut found = check_resources(&ocf_root(), &source, config, parameters, before);
    found.extend(device::check_devices(&source, config, before, depth));
    found.sort_by_key(|problem| problem.span.start);
    found
}

fn check_resources(
    ocf_root: &Path,
    source: &Source,
    config: &Config,
    parameters: &[Parameter],
    before: Option<&Config>,
) -> Vec<Problem> {
    let text = &source.text;
    let resources = CheckedResource::find_all(source, config, parameters);
    let is_known = |resource: &&CheckedResource<'_>| {
        before.is_some_and(|old| definition(old, resource.name) == definition(config, resource.name))
    };
    let (known, asked): (Vec<_>, Vec<_>) = resources.iter().partition(is_known);
    let mut found = unknown_agents(ocf_root, text, &asked);
    found.extend(wrong_units(text, config, &asked));
    for (name, reason) in import::find_stack_clients(&config.written) {
        let Some(resource) = asked.iter().find(|it| it.name.as_str() == name) else { continue };
        let hint = "see \"Clusters that cannot migrate\" in docs/pacemaker.md";
        found.push(Problem { severity: Severity::Error, ..new_warning(text, resource.span(), reason, hint) });
    }
    let described = scan::installed_metadata(ocf_root, asked.iter().map(|resource| resource.agent).collect());
    let asked = asked.into_iter().filter_map(|resource| Some((resource, described.get(resource.agent)?)));
    let asked: Vec<(&CheckedResource<'_>, &Metadata)> = asked.collect();
    found.extend(invalid_parameters(&asked, text).into_iter().map(|(_, problem)| problem));
    let situation = Situation::just_started(config.written.clone(), i64::try_from(wall_ms()).unwrap_or(i64::MAX));
    let facts = facts::read(&situation);
    for (resource, metadata) in &asked {
        found.extend(missing_parameters(resource, metadata, text));
        found.extend(deprecated_parameters(resource, metadata, text));
        found.extend(trap::check(text, &facts, resource));
        found.extend(short_timeouts(text, &facts, resource, metadata));
    }
    found.extend(shared_parameters(&asked, &known, text));
    found
}

/// Warns about agents and systemd units that are not installed on this host, if a similar name or the provider is.
/// Other nodes may have them.
fn unknown_agents(ocf_root: &Path, text: &str, resources: &[&CheckedResource<'_>]) -> Vec<Problem> {
    let mut installed = scan::ocf_agents(ocf_root).unwrap_or_default();
    installed.extend(scan::systemd_units());
    let warning = |resource: &&CheckedResource<'_>| {
        let (agent, (provider, name)) = (resource.agent, resource.agent.provider_and_name());
        // The file of a unit with an instance, such as `inst@77`, has none.
        let file = name.split_once('@').map(|(name, _)| AgentRef::unit(&format!("{name}@")));
        let alike =
            || installed.iter().filter(|it| it.class() == agent.class() && it.provider_and_name().0 == provider);
        if alike().any(|it| it == agent || Some(it) == file.as_ref()) {
            return None;
        }
        let hint = match nearest_name(name, alike().map(|it| it.provider_and_name().1)) {
            Some(near) => format!("did you mean {near:?}?"),
            None if matches!(agent, AgentRef::Ocf { .. }) && alike().next().is_some() => {
                "see: paceline agent list".to_owned()
            }
            None => return None,
        };
        let message = format!("`{}`: {agent} is not installed on this host", resource.name);
        Some(new_warning(text, resource.span(), message, &hint))
    };
    let exists: BTreeSet<&AgentRef> = installed.iter().collect();
    let named = resources.iter().filter(|it| !it.agent.is_inline() && !exists.contains(it.agent));
    named.filter_map(warning).collect()
}

/// Refuses units that the cluster cannot manage by these names. A unit with a guard is in the active configuration,
/// which must stay editable.
fn wrong_units(text: &str, config: &Config, resources: &[&CheckedResource<'_>]) -> Vec<Problem> {
    let systemctl = |words: Vec<&str>| Command::new("systemctl").args(words).output().map(|it| it.stdout);
    let systemctl = |words: Vec<&str>| String::from_utf8_lossy(&systemctl(words).unwrap_or_default()).into_owned();
    let error = |(name, why): (ResourceId, String)| {
        let resource = resources.iter().find(|it| *it.name == name)?;
        let is_active = matches!(resource.agent, AgentRef::Service(Service::Unit(unit)) if has_guard(unit));
        let problem = new_warning(text, resource.span(), why, "see docs/services/systemd.md");
        (!is_active).then_some(Problem { severity: Severity::Error, ..problem })
    };
    let mut found =
        Vec::from_iter(resource_agents_io::wrong_units(&config.resources, systemctl).into_iter().filter_map(error));
    found.dedup_by(|one, other| one.message == other.message);
    found
}

/// Returns everything that determines the calls of a resource's agent.
fn definition<'c>(config: &'c Config, name: &ResourceId) -> Option<(&'c Resource, Vec<&'c Vec<AttributeSet>>)> {
    let mut around = config.written.chain(name.as_str())?;
    Some((around.pop()?, around.into_iter().map(|it| &it.params).collect()))
}

/// Removes parameters that the installed agents do not have, and therefore never read: most of them are other options
/// in the wrong place. Returns the new text and the removed parameters, or `None` if there are none.
pub(crate) fn remove_unknown_parameters(text: &str) -> Option<(String, Vec<String>)> {
    let (parsed, source) = (config::parse(text), Source::new(text));
    let resources = CheckedResource::find_all(&source, parsed.config.as_ref()?, &parsed.parameters);
    let mut document: DocumentMut = text.parse().ok()?;
    let described = scan::installed_metadata(&ocf_root(), resources.iter().map(|resource| resource.agent).collect());
    let described: Vec<(&CheckedResource<'_>, &Metadata)> = resources
        .iter()
        .filter_map(|resource| Some((resource, described.get(resource.agent)?)))
        .filter(|(_, metadata)| !metadata.parameters.is_empty())
        .collect();
    let mut gone = Vec::new();
    for (parameter, _) in invalid_parameters(&described, text) {
        let known = described.iter().any(|(_, metadata)| metadata.parameter(&parameter.name).is_some());
        let table = document.get_mut(parameter.section).and_then(|all| all.get_mut(&parameter.owner));
        let params = table.and_then(|own| own.get_mut("params")).and_then(Item::as_table_like_mut);
        if !known && params.is_some_and(|params| params.remove(&parameter.name).is_some()) {
            gone.push(format!("{} of {}: its agent has no such parameter", parameter.name, parameter.owner));
        }
    }
    (!gone.is_empty()).then(|| (document.to_string(), gone))
}

/// Warns if the file sets a shorter timeout for start or stop than the agent advises.
fn short_timeouts(
    text: &str,
    facts: &Facts<'_>,
    resource: &CheckedResource<'_>,
    metadata: &Metadata,
) -> Option<Problem> {
    let at = facts.resource_named(resource.name.as_str())?;
    let mut short = Vec::new();
    for name in [OperationName::Start, OperationName::Stop] {
        let Some(given) = operation::options(facts, at, name.as_str(), 0).timeout else { continue };
        let advised = metadata.advised_timeout(name.as_str()).filter(|advised| *advised > given);
        short.extend(advised.map(|advised| (name.as_str(), format_duration(given), format_duration(advised))));
    }
    let words = short
        .iter()
        .map(|(name, given, advised)| format!("{name} timeout is {given}, but the agent advises {advised}"));
    let words = words.collect::<Vec<_>>().join(", and ");
    let hint = "if a stop times out, the node is fenced; without `timeout`, the value that the agent advises applies";
    let message = format!("`{}`: {words}", resource.name);
    (!short.is_empty()).then(|| new_warning(text, resource.span(), message, hint))
}

fn new_warning(text: &str, span: Range<usize>, message: String, hint: &str) -> Problem {
    let before = &text[..span.start];
    let line = before.matches('\n').count() + 1;
    let column = before.rsplit('\n').next().unwrap_or_default().chars().count() + 1;
    let number = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
    let (line, column, hint) = (number(line), number(column), Some(hint.to_owned()));
    Problem { severity: Severity::Warning, message, span, line, column, hint }
}

/// Returns the installed agents, by class.
pub(crate) fn installed_agents() -> Result<BTreeMap<&'static str, Vec<String>>, scan::ScanError> {
    let mut ocf = Vec::from_iter(config::BUILT_IN.iter().map(|kind| kind.name.to_owned()));
    ocf.extend(scan::ocf_agents(&ocf_root())?.iter().map(ToString::to_string));
    let others = scan::fence_agents(&fence_directories())?.into_iter();
    let fence = fencing::agent::BUILTIN_AGENTS.map(str::to_owned).into_iter().chain(others).collect();
    Ok([("resources", ocf), ("fence devices", fence)].into())
}

/// Returns the default directory of fence agents, and that of this program, which contains the built-in ones.
pub(crate) fn fence_directories() -> Vec<PathBuf> {
    let own = std::env::current_exe().ok().and_then(|program| program.parent().map(PathBuf::from));
    std::iter::once(PathBuf::from("/usr/sbin")).chain(own).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fs;
    use std::os::unix::fs::PermissionsExt;

    const AGENT: &str = r#"#!/bin/sh
cat <<END
<resource-agent name="web"><parameters>
<parameter name="port" required="1" unique="1"><content type="integer"/></parameter>
<parameter name="listen"><deprecated><replaced-with name="port"/></deprecated></parameter>
<parameter name="mode"><shortdesc lang="en">Mode (DEPRECATED)</shortdesc></parameter>
</parameters><actions>
<action name="start" timeout="20s"/><action name="stop" timeout="2min"/>
</actions></resource-agent>
END
"#;

    #[test]
    fn an_installed_agent_is_asked_about_its_parameters_and_its_time() {
        let root = tempfile::tempdir().unwrap();
        let scripts = root.path().join("resource.d/test");
        fs::create_dir_all(&scripts).unwrap();
        fs::write(scripts.join("web"), AGENT).unwrap();
        fs::set_permissions(scripts.join("web"), fs::Permissions::from_mode(0o755)).unwrap();
        let head = "cluster.name = \"t\"\nnodes.a.addresses = [\"h\"]\nproperties.fencing-enabled = false\n";
        let found = |rest: &str| {
            let text = format!("{head}{rest}\n");
            let parsed = config::parse(&text);
            let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
            let mut found = check_resources(root.path(), &Source::new(&text), &config, &parsed.parameters, None);
            found.sort_by_key(|problem| problem.span.start);
            found.iter().map(|it| format!("{}:{} {}", it.line, it.column, it.message)).collect::<Vec<_>>()
        };
        let site = "[resources.site]\nagent = \"ocf:test:web\"\n";
        assert_eq!(
            found("resources.x.agent = 'ocf:test:NoSuchAgent'"),
            ["4:21 `x`: ocf:test:NoSuchAgent is not installed on this host"]
        );
        assert_eq!(found("resources.x.agent = 'ocf:other:NoSuchAgent'"), [""; 0]);
        let unknown = "web has no parameter \"prt\"; did you mean \"port\"?";
        let missing = "parameter \"port\" is required by web";
        assert_eq!(
            found(&format!("{site}params = {{ prt = 80 }}")),
            [format!("5:9 `site`: {missing}"), format!("6:12 `site`: {unknown}")]
        );
        assert_eq!(
            found(&format!("{site}params = {{ port = 80, listen = 1, mode = 2 }}")),
            ["6:23 `site`: `listen` is deprecated", "6:35 `site`: `mode` is deprecated"]
        );
        let operation = "params = { port = 80 }\noperations = [{ name = \"start\", params = { prt = 1 } }]";
        assert_eq!(found(&format!("{site}{operation}")), [format!("7:44 `site`: {unknown}")]);
        let set = "sets = [{ of = \"params\", values = { port = \"x\" } }]";
        assert_eq!(
            found(&format!("{site}{set}")),
            ["6:37 `site`: parameter \"port\" is \"x\", but must be a whole number"]
        );
        let group = "[groups.g]\nmembers = [\"site\"]\nparams = { port = 80, prt = 80 }";
        assert_eq!(found(&format!("{site}{group}")), [format!("8:23 `site`: {unknown}")]);
        let timed = "params = { port = 80 }\noperations = [{ name = \"stop\", timeout = \"30s\" }]";
        assert_eq!(found(&format!("{site}{timed}")), ["5:9 `site`: stop timeout is 30s, but the agent advises 2m"]);
        let defaults = "[[defaults.sets]]\nof = \"operation\"\nrule = \"op start\"\nvalues = { timeout = \"30s\" }";
        assert_eq!(found(&format!("{site}params = {{ port = 80 }}\n{defaults}")), [""; 0], "only for the start");
        let other = "[resources.other]\nagent = \"ocf:test:web\"\nparams = { port = 80 }";
        let twice = |port: u32| found(&format!("{site}params = {{ port = {port} }}\n{other}"));
        assert_eq!(twice(80), ["9:12 `other` and `site` have the same port"]);
        assert_eq!(twice(81), [""; 0]);
        let template = |params: &str| {
            let users = ["site", "other"].map(|name| format!("[resources.{name}]\ntemplate = \"t\"\n"));
            found(&format!("[templates.t]\nagent = \"ocf:test:web\"\n{params}\n{}", users.concat()))
        };
        assert_eq!(template(""), [format!("8:12 `site`: {missing}"), format!("10:12 `other`: {missing}")]);
        let same = "6:12 `other` and `site` have the same port".to_owned();
        assert_eq!(template("params = { port = 80, prt = 1 }"), [same, format!("6:23 `site`: {unknown}")]);
    }
}
