//! Checks the parameters that OCF agents receive, wherever the cluster file has them: in the resource, its template,
//! its group or clone, their `sets`, and operations.

use super::{Source, new_warning};
use config::written::{Resource, ResourceKind};
use config::{AgentRef, Config, Parameter, Problem, ResourceId, Severity};
use resource_agents::Metadata;
use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

/// Resource with the parameters that its agent receives.
#[derive(Clone, Debug)]
pub(super) struct CheckedResource<'c> {
    pub(super) name: &'c ResourceId,
    pub(super) agent: &'c AgentRef,
    source: &'c Source,
    /// Parameters from all tables, those that take precedence first, each with the number of resources that receive it.
    parameters: Vec<(&'c Parameter, usize)>,
}

impl<'c> CheckedResource<'c> {
    /// Returns all resources with an agent, in the order of the file. `parameters` are those of the whole file.
    pub(super) fn find_all(
        source: &'c Source,
        config: &'c Config,
        parameters: &'c [Parameter],
    ) -> Vec<CheckedResource<'c>> {
        let mut by_table: BTreeMap<(&str, &str), Vec<&Parameter>> = BTreeMap::new();
        parameters.iter().for_each(|it| by_table.entry((it.section, &it.owner)).or_default().push(it));
        let mut tables = BTreeMap::new();
        config.written.resources.iter().for_each(|top| add_tables(top, &[], &mut tables));
        let mut users: BTreeMap<&str, usize> = BTreeMap::new();
        tables.values().flatten().filter(|it| it.0 == "templates").for_each(|it| *users.entry(it.1).or_default() += 1);
        let of_table = |&(section, owner, receivers): &ParameterTable<'c>| {
            let receivers = if section == "templates" { users[owner] } else { receivers };
            by_table.get(&(section, owner)).into_iter().flatten().map(move |parameter| (*parameter, receivers))
        };
        let find = |name: &'c ResourceId| {
            let parameters = tables.get(name.as_str())?.iter().flat_map(of_table).collect();
            Some(CheckedResource { name, agent: config.resources.get(name)?, source, parameters })
        };
        config.resource_order.iter().filter_map(find).collect()
    }

    /// Returns the position of the option that names the agent: `agent` or `template`.
    pub(super) fn span(&self) -> Range<usize> {
        let table = self.source.table("resources", self.name.as_str());
        table.and_then(|table| table.get("agent").or_else(|| table.get("template"))?.span()).unwrap_or_default()
    }

    pub(super) fn parameter(&self, name: &str) -> Option<&Parameter> {
        self.parameters.iter().map(|(parameter, _)| *parameter).find(|parameter| parameter.name == name)
    }

    fn error(&self, text: &str, span: &Range<usize>, message: &str) -> Problem {
        let hint =
            format!("see: paceline agent describe {}; to skip this check when you apply it, add --force", self.agent);
        let problem = new_warning(text, span.clone(), format!("`{}`: {message}", self.name), &hint);
        Problem { severity: Severity::Error, ..problem }
    }
}

/// Section and name of a table with parameters, and the number of resources that receive them.
type ParameterTable<'c> = (&'static str, &'c str, usize);

/// Adds the tables with parameters for each primitive in `resource`, those that take precedence first. `around` are
/// the tables of its group and clone.
fn add_tables<'c>(
    resource: &'c Resource,
    around: &[ParameterTable<'c>],
    tables: &mut BTreeMap<&'c str, Vec<ParameterTable<'c>>>,
) {
    let section = match resource.kind {
        ResourceKind::Primitive(_) => {
            let template = resource.template.iter().map(|template| ("templates", template.as_str(), 1));
            let own = [("resources", resource.id.as_str(), 1)].into_iter().chain(template);
            tables.insert(&resource.id, own.chain(around.iter().copied()).collect());
            return;
        }
        ResourceKind::Group(_) => "groups",
        ResourceKind::Clone(_) => "clones",
    };
    let receivers = resource.with_contents().into_iter().filter_map(Resource::agent).count();
    let around = [&[(section, resource.id.as_str(), receivers)], around].concat();
    resource.parts().into_iter().for_each(|part| add_tables(part, &around, tables));
}

/// Returns the parameters that these agents do not have, or that have an invalid value. A parameter for several
/// resources is unknown only if none of their agents has it.
pub(super) fn invalid_parameters<'c>(
    resources: &[(&CheckedResource<'c>, &Metadata)],
    text: &str,
) -> Vec<(&'c Parameter, Problem)> {
    let mut found: BTreeMap<usize, (usize, &Parameter, Problem)> = BTreeMap::new();
    for (resource, metadata) in resources {
        for &(parameter, receivers) in &resource.parameters {
            let alone = BTreeMap::from([(parameter.name.clone(), parameter.value.clone())]);
            let faults = metadata.validate(&alone);
            let Some(fault) = faults.iter().find(|fault| fault.parameter == parameter.name) else { continue };
            let needed = if metadata.parameter(&parameter.name).is_some() { 1 } else { receivers };
            let problem = || (needed, parameter, resource.error(text, &parameter.key, &fault.message));
            let (left, ..) = found.entry(parameter.key.start).or_insert_with(problem);
            *left = left.saturating_sub(1);
        }
    }
    found.into_values().filter(|(left, ..)| *left == 0).map(|(_, parameter, problem)| (parameter, problem)).collect()
}

/// Returns the required parameters that a resource does not have.
pub(super) fn missing_parameters(resource: &CheckedResource<'_>, metadata: &Metadata, text: &str) -> Vec<Problem> {
    let all = resource.parameters.iter().map(|(it, _)| (it.name.clone(), it.value.clone())).collect();
    let missing = metadata.validate(&all).into_iter().filter(|fault| resource.parameter(&fault.parameter).is_none());
    missing.map(|fault| resource.error(text, &resource.span(), &fault.message)).collect()
}

/// Warns about parameters that the agent has deprecated or replaced.
pub(super) fn deprecated_parameters(resource: &CheckedResource<'_>, metadata: &Metadata, text: &str) -> Vec<Problem> {
    let warning = |(parameter, _): &(&Parameter, usize)| {
        let newer = metadata.parameters.iter().find(|it| it.obsoletes.as_ref() == Some(&parameter.name));
        let newer = newer.map(|it| &it.name).or_else(|| metadata.parameter(&parameter.name)?.deprecated.as_ref())?;
        let hint = match newer.as_str() {
            "" => format!("for the current parameters, see: paceline agent describe {}", resource.agent),
            newer => format!("write `{newer}`"),
        };
        let message = format!("`{}`: `{}` is deprecated", resource.name, parameter.name);
        Some(new_warning(text, parameter.key.clone(), message, &hint))
    };
    resource.parameters.iter().filter_map(warning).collect()
}

/// Reports resources that have the same value as an earlier or a `known` one for a parameter that must be unique, such
/// as the address of `IPaddr2`.
pub(super) fn shared_parameters(
    checked: &[(&CheckedResource<'_>, &Metadata)],
    known: &[&CheckedResource<'_>],
    text: &str,
) -> Vec<Problem> {
    let mut groups: BTreeMap<&AgentRef, BTreeMap<&str, BTreeSet<&str>>> = BTreeMap::new();
    for (resource, metadata) in checked {
        let unique = metadata.parameters.iter().filter_map(|it| Some((it.unique_group.as_deref()?, it.name.as_str())));
        let of_agent = groups.entry(resource.agent).or_default();
        for (group, name) in unique {
            of_agent.entry(group).or_default().insert(name);
        }
    }
    let (mut owners, mut found) = (BTreeMap::new(), Vec::new());
    let all = known.iter().map(|it| (*it, false)).chain(checked.iter().map(|(it, _)| (*it, true)));
    for (resource, is_checked) in all {
        for (group, names) in groups.get(resource.agent).into_iter().flatten() {
            let Some(first) = names.iter().find_map(|name| resource.parameter(name)) else { continue };
            let values: Vec<_> = names.iter().map(|name| resource.parameter(name).map(|it| &it.value)).collect();
            let owner = *owners.entry((resource.agent, group, values)).or_insert(resource.name);
            if is_checked && owner != resource.name {
                let names: Vec<&str> = names.iter().copied().collect();
                let message = format!("`{}` and `{owner}` have the same {}", resource.name, names.join(" and "));
                let hint = format!(
                    "{} must be unique; to skip this check when you apply it, add --force",
                    names.join(" with ")
                );
                found.push(Problem {
                    severity: Severity::Error,
                    ..new_warning(text, first.key.clone(), message, &hint)
                });
                break;
            }
        }
    }
    found
}
