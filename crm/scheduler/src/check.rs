//! Finds problems in valid configurations: resources that cannot run, required nodes that are never used, services that
//! restart after a failure on another node, and rules that never match.

mod assumed;
mod missing;
mod neighbours;
mod rules;

pub use assumed::{with_healthy_agents, with_ideal_attributes, with_promotion_offered};
pub use missing::missing_resources;

use crate::explain::{Explanation, explain, first_obstacles};
use crate::facts::{self, Facts};
use crate::index::ResourceIx;
use crate::loss::simulate_until_idle;
use crate::outcome::Outcome;
use crate::reason::describe_location;
use crate::role::Role;
use crate::situation::Situation;
use crate::word::without_instance_number as base;
use std::collections::{BTreeMap, BTreeSet};

/// Problem in a configuration.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finding {
    /// Resource that does not run, or clone without a promoted instance; `None` for other problems.
    pub absent: Option<String>,
    /// Other resource that must be fixed first, if any.
    pub behind: Option<String>,
    /// Description of the problem.
    pub words: String,
}

/// Returns all problems of a cluster that has just started with all its nodes.
#[must_use]
pub fn findings(started: &Situation) -> Vec<Finding> {
    let described = |words: String| Finding { absent: None, behind: None, words };
    let mut rules = Vec::new();
    rules::find_unmatchable_rules(started, &mut rules);
    let mut found: Vec<Finding> = rules.into_iter().map(described).collect();
    let started = &with_ideal_attributes(started);
    let Some(rest) = simulate_until_idle(started) else {
        found.push(described(
            "the cluster does not reach a stable state: each transition leads to another one".to_owned(),
        ));
        return found;
    };
    for (name, why) in unpromoted_clones(&rest) {
        let words = format!("{name} has no promoted instance, even with all nodes online: {why}");
        found.push(Finding { absent: Some(name), behind: None, words });
    }
    find_stopped_resources(started, &rest, &mut found);
    let mut others = Vec::new();
    find_unmet_locations(&rest, &mut others);
    neighbours::find_disturbances(&rest, &mut others);
    found.extend(others.into_iter().map(described));
    found
}

/// Returns the promotable clones that run without a promoted instance, with the reasons.
fn unpromoted_clones(rest: &Situation) -> Vec<(String, String)> {
    let facts = facts::read(rest);
    let runs = |clone: ResourceIx, role: fn(Role) -> bool| {
        facts.primitives(clone).iter().any(|&part| !facts[part].on.is_empty() && role(facts[part].role))
    };
    let clones = facts.all_resources().filter(|&it| facts[it].is_clone() && facts[it].is_promotable());
    let clones = clones.filter(|&it| runs(it, Role::is_running) && !runs(it, |role| role == Role::Promoted));
    let names: Vec<&str> = clones.map(|clone| facts[clone].id.as_str()).collect();
    let described = names.iter().zip(crate::explain::missing_promotions(rest, &names));
    described.filter_map(|(name, block)| Some(((*name).to_owned(), block?.line()))).collect()
}

/// Finds primitives that do not run although all nodes are online.
fn find_stopped_resources(started: &Situation, rest: &Situation, found: &mut Vec<Finding>) {
    let facts = facts::read(started);
    let schedule = crate::plan_facts(&facts);
    let outcome = Outcome::from_facts(&facts::read(rest));
    let running: BTreeSet<&str> = outcome.resources.iter().map(|resource| base(&resource.resource)).collect();
    for resource in facts.all_resources().filter(|&resource| facts[resource].is_primitive()) {
        let here = &facts[resource];
        let name = base(&here.id);
        let unwanted = !here.managed || is_disabled(&facts, resource);
        if unwanted || running.contains(name) {
            continue;
        }
        let placement = schedule.placements.iter().find(|placement| base(&placement.resource) == name);
        let text = placement
            .map(|placement| placement.because.iter().map(ToString::to_string).collect::<Vec<_>>().join("; "))
            .filter(|words| !words.is_empty());
        let block = || first_obstacles(rest, &[&here.id]).into_iter().flatten().next().map(|block| block.line());
        let because = text.or_else(block).map(|words| format!(": {words}")).unwrap_or_default();
        let words = format!("{name} cannot run on any node, even with all nodes online{because}");
        let finding = Finding { absent: Some(name.to_owned()), behind: None, words };
        if !found.contains(&finding) {
            found.push(finding);
        }
    }
}

/// Finds resources that run on none of the nodes that their location constraints require.
fn find_unmet_locations(rest: &Situation, found: &mut Vec<String>) {
    let facts = facts::read(rest);
    let mut required: BTreeMap<ResourceIx, Vec<_>> = BTreeMap::new();
    let constraints = crate::constraint::resolve(&facts);
    for location in constraints.locations.iter().filter(|it| it.role.is_none()) {
        let nodes = location.nodes.iter().filter(|(_, score)| score.is_mandatory());
        required.entry(location.resource).or_default().extend(nodes.map(|(node, _)| (*node, location)));
    }
    for asked in required.values() {
        let Some(&(node, location)) = asked.first() else { continue };
        let parts = facts.primitives(location.resource);
        let places: Vec<_> = parts.iter().flat_map(|&part| facts[part].on.iter().copied()).collect();
        if places.is_empty() || asked.iter().any(|(node, _)| places.contains(node)) {
            continue;
        }
        let (name, node) = (&facts[location.resource].id, &facts[node].name);
        let against =
            explain(rest, name, Some(node)).ok().and_then(forbidding_reason).map(|words| format!(": {words}"));
        found.push(format!(
            "{name} must run on {node} according to {}, but runs on {} even with all nodes online{}",
            describe_location(&location.id),
            facts[places[0]].name,
            against.unwrap_or_default()
        ));
    }
}

/// Returns the first reason that forbids the node in an explanation.
fn forbidding_reason(explanation: Explanation) -> Option<String> {
    let points = explanation.parts.into_iter().flat_map(|part| part.nodes).flat_map(|node| node.spoke);
    points.into_iter().find(|point| point.score.is_never()).map(|point| point.words)
}

/// Returns `true` if the resource is disabled (`target-role`).
fn is_disabled(facts: &Facts<'_>, resource: ResourceIx) -> bool {
    facts[resource].meta.target_role == Some(Role::Stopped)
}

#[cfg(test)]
mod tests {
    use super::findings;
    use crate::situation::Situation;

    fn found(text: &str) -> Vec<String> {
        let nodes = "[cluster]\nname = \"t\"\n[nodes.a]\naddresses = [\"10.0.0.1\"]\n[nodes.b]\naddresses = [\"10.0.0.2\"]\n\
                     [fencing.pdu]\nagent = \"fence_apc\"\nnodes = [\"a\", \"b\"]\n";
        let parsed = config::parse(&format!("{nodes}{text}"));
        let config = parsed.config.unwrap_or_else(|| panic!("{:?}", parsed.problems));
        let found = findings(&Situation::just_started(config.written, 1_800_000_000_000));
        found.into_iter().map(|finding| finding.words).collect()
    }

    #[test]
    fn what_agents_note_while_they_run_is_taken_for_well() {
        for rule in ["not_defined pingd or pingd lt 1", "pingd lt 100 and #uname ne b", "not_defined gw"] {
            let location = format!("[[location]]\nresource = \"web\"\nrule = \"{rule}\"\nscore = \"never\"\n");
            assert_eq!(found(&format!("{WEB}{location}")), Vec::<String>::new(), "{rule}");
        }
        let away = "[[location]]\nresource = \"web\"\nrule = \"not_defined gw or defined #uname\"\nscore = \"never\"\n";
        assert_eq!(found(&format!("{WEB}{away}")).len(), 1, "the other half of the rule holds on every node");
    }

    #[test]
    fn what_goes_with_a_promoted_database_is_not_missed_before_the_first_promotion() {
        let db = "[resources.db]\nagent = \"ocf:heartbeat:pgsql\"\n[clones.dbs]\nresource = \"db\"\n";
        let rules = "[[colocation]]\ndependent = \"web\"\nprimary = \"dbs\"\nprimary-role = \"promoted\"\n\
                     [[order]]\nfirst = \"dbs\"\nfirst-action = \"promote\"\nthen = \"web\"\nthen-action = \"start\"\n";
        assert_eq!(found(&format!("{WEB}{db}promotable = true\n{rules}")), Vec::<String>::new());
        assert_eq!(found(&format!("{WEB}{db}{rules}")).len(), 1, "instances of a plain clone are never promoted");
    }

    const WEB: &str = "[resources.web]\nagent = \"ocf:heartbeat:nginx\"\n";

    #[test]
    fn a_sound_file_has_none() {
        assert_eq!(found(WEB), Vec::<String>::new());
    }

    #[test]
    fn a_resource_that_can_run_nowhere_is_reported() {
        let found = found(&format!("{WEB}avoid = [\"a\", \"b\"]\n"));
        assert!(found.len() == 1 && found[0].starts_with("web cannot run on any node"), "{found:?}");
    }

    #[test]
    fn one_of_several_mandatory_nodes_is_enough() {
        assert_eq!(found(&format!("{WEB}prefer = {{ a = \"mandatory\", b = \"mandatory\" }}\n")), Vec::<String>::new());
    }

    #[test]
    fn an_impossible_location_is_reported() {
        let db = "[resources.db]\nagent = \"ocf:heartbeat:pgsql\"\nwith = \"web\"\navoid = [\"a\"]\n";
        let found = found(&format!("{WEB}prefer = {{ a = \"mandatory\" }}\n{db}"));
        let described = "web must run on a according to `prefer` in line 12, but runs on b even with all nodes online: db, which \
             runs with it";
        assert!(found.len() == 1 && found[0].starts_with(described), "{found:?}");
    }

    #[test]
    fn a_failure_that_restarts_healthy_resources_on_other_nodes_is_reported() {
        let db = "[resources.db]\nagent = \"ocf:heartbeat:pgsql\"\n";
        let clones = "[clones.dbs]\nresource = \"db\"\n[clones.webs]\nresource = \"web\"\n";
        let order = "[[order]]\nfirst = \"dbs\"\nthen = \"webs\"\n";
        let found_with = |more: &str| found(&format!("{WEB}{db}{clones}{more}{order}"));
        let described = "when db fails on a, web restarts on b, which is healthy: `interleave` of webs is false";
        assert_eq!(found_with("interleave = false\n"), [described]);
        assert_eq!(found_with(""), Vec::<String>::new());
    }

    #[test]
    fn what_is_disabled_is_not_missed() {
        assert_eq!(found(&format!("{WEB}target-role = \"stopped\"\n")), Vec::<String>::new());
    }

    #[test]
    fn rules_that_can_never_hold_are_reported() {
        for (rule, part) in [
            ("rack eq a and rack eq b", "both a and b"),
            ("not_defined rack and rack gt 3", "both defined and not"),
            ("date lt 2020-01-01", "is in the past"),
            ("date in 2040-01-01 to 2039-01-01", "ends before it begins"),
            ("date lt 2020-01-01 or (rack eq a and rack eq b)", "is in the past, and rack"),
            ("date gt 2026-13-01", "2026-13-01 is not a time"),
            ("rack gt 5 and rack lt 3", "at least 6 and at most 2"),
        ] {
            let location = format!("{WEB}[[location]]\nresource = \"web\"\nrule = \"{rule}\"\nscore = 5\n");
            let found = found(&location);
            assert!(found.len() == 1 && found[0].contains(part), "{rule}: {found:?}");
        }
        let pattern = format!("{WEB}[[location]]\npattern = \"^db\"\nnode = \"a\"\nscore = 5\n");
        assert_eq!(found(&pattern), ["`[[location]]` in line 12 has no effect: no resource matches ^db"]);
        let open =
            format!("{WEB}[[location]]\nresource = \"web\"\nrule = \"rack eq a or date gt 2020-01-01\"\nscore = 5\n");
        assert_eq!(found(&open), Vec::<String>::new());
    }
}
