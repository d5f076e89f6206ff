//! Explains why a resource runs on its node or does not run: the score of each node with the reasons, the first
//! obstacle, and commands that remove it.
//!
//! ```text
//! facts, constraints -> assignment with a ledger -> words -> Explanation -> text
//! ```
//!
//! Nothing is calculated again: the text comes from the ledger that the assignment writes.

mod block;
mod decision;
mod order;
mod promotion;
mod remedy;
mod text;
mod words;

use crate::assign::ledger::{ScoreCause, ScoreChange};
use crate::assign::score::{ABSENT, MANDATORY, NEVER, to_score};
use crate::assign::{self, Assignment};
use crate::constraint::Constraints;
use crate::facts::{self, Facts, NameTarget};
use crate::graph::Graph;
use crate::index::{NodeIx, ResourceIx};
use crate::look_ahead::{SteadyPlan, find_steady_plan};
use crate::order::OrderedGraph;
use crate::role::Role;
use crate::schedule;
use crate::situation::Situation;
use crate::word::{unknown_name_message, without_instance_number};
use config::Score;
use serde::{Deserialize, Serialize};

/// Maximum number of additional resources to examine because the requested one depends on them.
const MAX_FOLLOWED: usize = 64;

/// Explanation of the placement of a resource.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Explanation {
    /// Name of the requested resource.
    pub resource: String,
    /// Explanations for the resource itself, its members or its instances.
    pub parts: Vec<PartExplanation>,
}

/// Explanation for one primitive or instance.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PartExplanation {
    /// Name of the primitive or instance.
    pub resource: String,
    /// Nodes on which the resource runs now.
    pub runs_on: Vec<String>,
    /// Current role of the resource.
    pub role_now: Role,
    /// Node that the resource is assigned to, if any.
    pub wanted: Option<String>,
    /// Role of the resource after the transition.
    pub role: Role,
    /// Promotion score; `None` if the resource cannot be promoted.
    pub promotion: Option<Score>,
    /// Planned change and its reason, without the resource's name.
    pub decision: String,
    /// First obstacle that keeps the resource from running as configured, if any.
    pub block: Option<Obstacle>,
    /// Evaluations of the nodes, best first.
    pub nodes: Vec<NodeEvaluation>,
}

/// Obstacle that keeps a resource from running as configured.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct Obstacle {
    /// Description of the cause.
    pub because: String,
    /// Details, one line for each node or required resource.
    pub each: Vec<String>,
    /// Remedies, easiest first.
    pub remedies: Vec<Remedy>,
    /// Other resource that must be fixed first, if any.
    #[serde(skip)]
    pub behind: Option<String>,
    /// Resource that this one depends on, if the obstacle comes from there.
    #[serde(skip)]
    next: Option<String>,
}

/// Command that can remove an obstacle.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Remedy {
    /// Command line. `FILE` stands for a cluster file whose name is not known.
    pub command: String,
    /// Effect of the command, or a step that must come first.
    pub effect: String,
}

impl Obstacle {
    /// Creates an obstacle without details or remedies.
    fn of(because: String) -> Obstacle {
        Obstacle { because, each: Vec::new(), remedies: Vec::new(), behind: None, next: None }
    }

    /// Converts the obstacle of `first` into that of a resource that depends on `first`.
    fn for_dependent(self, because: String, first: &str) -> Obstacle {
        let own = std::iter::once(format!("{first}: {}", self.because));
        let each = own.chain(self.each.into_iter().map(|line| format!("  {line}"))).collect();
        Obstacle {
            because,
            each,
            remedies: self.remedies,
            behind: Some(self.behind.unwrap_or_else(|| first.to_string())),
            next: Some(first.to_owned()),
        }
    }

    /// Adds a remedy, if there is one.
    fn with_remedy(self, remedy: Option<Remedy>) -> Obstacle {
        Obstacle { remedies: self.remedies.into_iter().chain(remedy).collect(), ..self }
    }

    /// Returns the cause in one line. Details are omitted if the obstacle comes from a resource in `listed`, which has
    /// its own message.
    #[must_use]
    pub fn short_line(&self, listed: &[&str]) -> String {
        let known = self.behind.iter().chain(&self.next).any(|name| listed.contains(&name.as_str()));
        if known { self.because.clone() } else { self.line() }
    }

    /// Returns the cause and the details in one line.
    #[must_use]
    pub fn line(&self) -> String {
        let parts = std::iter::once(self.because.as_str()).chain(self.each.iter().map(|line| line.trim()));
        parts.collect::<Vec<_>>().join("; ")
    }
}

/// Evaluation of one node for a resource.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct NodeEvaluation {
    /// Name of the node.
    pub node: String,
    /// Final score; `None` if no constraint allows the node (asymmetric cluster).
    pub score: Option<Score>,
    /// Period in which the node is forbidden (`until ...`, `while ...`), if known.
    pub until: Option<String>,
    /// Reason why no resource can run on the node, if any.
    pub unusable: Option<Obstacle>,
    /// `true` if the resource is assigned to this node.
    pub chosen: bool,
    /// `true` if the resource runs there now, or may run.
    pub runs: bool,
    /// `true` if the resource has failed there, so it may have ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_failed: bool,
    /// `true` if the resource is assigned to this node, but cannot start or stay there because of an order.
    pub held: bool,
    /// Reasons for the score, in order of evaluation.
    pub spoke: Vec<ScoreReason>,
    /// Evaluation of the promotion, if an instance of a promotable clone is assigned to this node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub promotion: Option<PromotionEvaluation>,
}

/// Evaluation of a promotion on a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PromotionEvaluation {
    /// Final promotion score. Instances with a negative score are not promoted.
    pub score: Score,
    /// Reasons for the score, in order of evaluation.
    pub spoke: Vec<ScoreReason>,
}

/// One reason for the score of a node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct ScoreReason {
    /// Change of the score; `never` forbids the node.
    pub score: Score,
    /// Kind of the reason, such as `location` or `stickiness`.
    pub kind: String,
    /// Line of the constraint in the cluster file, if the reason is one.
    pub line: Option<u32>,
    /// Description of the reason.
    pub words: String,
    /// Command that removes the reason, if known.
    pub remedy: Option<Remedy>,
}

/// Explains the placement of a resource, its members or its instances. `node` limits the explanation to one node.
///
/// # Errors
///
/// Returns a message if the resource or the node does not exist.
pub fn explain(situation: &Situation, resource: &str, node: Option<&str>) -> Result<Explanation, String> {
    let facts = facts::read(situation);
    let names = || facts.all_nodes().map(|it| facts[it].name.as_str());
    let Some(asked) = find_resources(&facts, resource) else {
        if names().any(|name| name == resource) {
            return Err(format!(
                "{resource} is a node: name a resource, and add `--node {resource}` to explain this node only"
            ));
        }
        return Err(unknown_name_message(
            "resource",
            resource,
            facts.all_resources().map(|it| without_instance_number(&facts[it].id)),
        ));
    };
    let node_named = |name: &str| {
        let found = facts.all_nodes().find(|&it| facts[it].name == name);
        found.ok_or_else(|| unknown_name_message("node", name, names()))
    };
    let only = node.map(node_named).transpose()?;
    let constraints = assign::last_choice::resolve_with_ranks(&facts);
    let (facts, constraints, assignment, plan) = assign_and_plan(facts, constraints, std::slice::from_ref(&asked));
    let view = Explainer { facts: &facts, constraints: &constraints, assignment: &assignment, graph: &plan.graph };
    let parts = requested_primitives(&facts, &asked).into_iter().map(|part| view.explain_part(part, only)).collect();
    Ok(Explanation { resource: resource.to_string(), parts })
}

/// Returns the first obstacle of each resource; `None` if there is no obstacle or no such resource.
#[must_use]
pub fn first_obstacles(situation: &Situation, resources: &[&str]) -> Vec<Option<Obstacle>> {
    evaluate_resources(situation, resources, |view, parts| parts.iter().find_map(|&part| view.first_obstacle(part)))
}

/// Returns the reason why each promotable clone has no promoted instance; `None` if it has one or does not exist. A
/// resource inside a clone stands for the clone.
#[must_use]
pub fn missing_promotions(situation: &Situation, resources: &[&str]) -> Vec<Option<Obstacle>> {
    evaluate_resources(situation, resources, |view, parts| view.missing_promotion(*parts.first()?, block::MAX_DEPTH))
}

/// Finds the primitives of each named resource, and returns the result of `look` for them.
fn evaluate_resources(
    situation: &Situation,
    resources: &[&str],
    look: impl Fn(&Explainer<'_, '_>, &[ResourceIx]) -> Option<Obstacle>,
) -> Vec<Option<Obstacle>> {
    let facts = facts::read(situation);
    let constraints = assign::last_choice::resolve_with_ranks(&facts);
    let asked: Vec<Vec<ResourceIx>> =
        resources.iter().map(|name| find_resources(&facts, name).unwrap_or_default()).collect();
    let (facts, constraints, assignment, plan) = assign_and_plan(facts, constraints, &asked);
    let view = Explainer { facts: &facts, constraints: &constraints, assignment: &assignment, graph: &plan.graph };
    asked.iter().map(|asked| look(&view, &requested_primitives(&facts, asked))).collect()
}

/// Assigns all resources, with a ledger for the requested ones, and plans the transition. The ledger refers to the
/// returned constraints.
fn assign_and_plan<'a>(
    facts: Facts<'a>,
    constraints: Constraints,
    asked: &[Vec<ResourceIx>],
) -> (Facts<'a>, Constraints, Assignment, OrderedGraph) {
    let mut looked_at = Vec::new();
    for asked in asked {
        add_dependencies(&facts, &constraints, asked, &mut looked_at);
    }
    let (assignment, complete) = assign::assign_with_ledger(&facts, &constraints, &looked_at);
    let complete = complete.into_owned();
    let plan = crate::ordered_actions(&facts, &constraints, &assignment);
    let schedule = schedule::write_schedule(&facts, &assignment, &plan);
    match find_steady_plan(&facts, &constraints, &assignment, &schedule) {
        Some(SteadyPlan { facts, assignment, .. }) => {
            let plan = crate::ordered_actions(&facts, &constraints, &assignment);
            (facts, complete, assignment, plan)
        }
        None => (facts, complete, assignment, plan),
    }
}

/// Returns the primitives in the requested resources. Surplus instances of a clone exist only because of old histories.
/// They are omitted if they do not run, unless nothing else was requested.
fn requested_primitives(facts: &Facts<'_>, asked: &[ResourceIx]) -> Vec<ResourceIx> {
    let surplus = |part: ResourceIx| facts[part].removed && facts[part].parent.is_some() && facts[part].on.is_empty();
    let all: Vec<ResourceIx> = asked.iter().flat_map(|&asked| facts.primitives(asked)).collect();
    let listed: Vec<ResourceIx> = all.iter().copied().filter(|&part| !surplus(part)).collect();
    if listed.is_empty() { all } else { listed }
}

/// Returns the resources that a name refers to. The name can include an instance number. Without it, a resource inside
/// a clone stands for all its instances.
fn find_resources(facts: &Facts<'_>, name: &str) -> Option<Vec<ResourceIx>> {
    match facts.names.get(name) {
        Some(NameTarget::Several(several)) => return Some(several.clone()),
        Some(NameTarget::Resource(resource)) if facts[*resource].id == name => return Some(vec![*resource]),
        Some(NameTarget::Resource(_)) | None => {}
    }
    let exact: Vec<ResourceIx> = facts.all_resources().filter(|&it| facts[it].id == name).collect();
    let instances = || facts.all_resources().filter(|&it| without_instance_number(&facts[it].id) == name).collect();
    let found = if exact.is_empty() { instances() } else { exact };
    (!found.is_empty()).then_some(found)
}

/// Adds resources, their children and parents, and the resources that they depend on, to `watched`.
fn add_dependencies(facts: &Facts<'_>, constraints: &Constraints, asked: &[ResourceIx], watched: &mut Vec<ResourceIx>) {
    let mut next: Vec<ResourceIx> = asked.to_vec();
    let mut followed = 0;
    while let Some(resource) = next.pop() {
        if watched.contains(&resource) {
            continue;
        }
        watched.push(resource);
        next.extend(&facts[resource].children);
        next.extend(facts[resource].parent);
        let with = constraints.colocations_of_dependent[resource.at()].iter();
        let with = with.map(|&at| &constraints.colocations[at as usize]).filter(|it| it.score.is_mandatory());
        let after = constraints.orders.iter().filter(|it| it.then == resource).map(|it| it.first);
        let others = with.map(|it| it.primary).chain(after).take(MAX_FOLLOWED - followed);
        let before = next.len();
        next.extend(others);
        followed += next.len() - before;
    }
}

/// Data from which the placement of resources is explained.
struct Explainer<'v, 'a> {
    facts: &'v Facts<'a>,
    constraints: &'v Constraints,
    assignment: &'v Assignment,
    graph: &'v Graph,
}

impl Explainer<'_, '_> {
    fn explain_part(&self, resource: ResourceIx, only: Option<NodeIx>) -> PartExplanation {
        let here = &self.facts[resource];
        let wanted = self.assignment.node(resource);
        let nodes = self.sorted_nodes(resource).into_iter().filter(|node| only.is_none_or(|only| only == *node));
        PartExplanation {
            resource: here.id.clone(),
            runs_on: here.on.iter().map(|&node| self.node_name(node)).collect(),
            role_now: self.assignment.role_now[resource.at()],
            wanted: wanted.map(|node| self.node_name(node)),
            role: self.assignment.role(resource),
            promotion: self.promotion_score(resource),
            decision: self.describe_decision(resource),
            block: self.first_obstacle(resource),
            nodes: nodes.map(|node| self.evaluate_node(resource, node)).collect(),
        }
    }

    fn evaluate_node(&self, resource: ResourceIx, node: NodeIx) -> NodeEvaluation {
        NodeEvaluation {
            node: self.node_name(node),
            score: self.assignment.score(resource, node).map(to_score),
            until: self.forbidding_entry(resource, node).and_then(|end| self.allowed_when(end)),
            unusable: self.node_obstacle(node),
            chosen: self.assignment.node(resource) == Some(node),
            runs: self.facts[resource].on.contains(&node),
            has_failed: self.facts[resource].failed_on.contains(&node),
            held: self.assignment.node(resource) == Some(node) && self.is_start_blocked(resource),
            spoke: self.score_reasons(resource, node),
            promotion: self.evaluate_promotion(resource, node),
        }
    }

    /// Returns all nodes for a resource, best first.
    fn sorted_nodes(&self, resource: ResourceIx) -> Vec<NodeIx> {
        let mut nodes: Vec<NodeIx> = self.facts.all_nodes().collect();
        nodes.sort_by_key(|&node| {
            let chosen = self.assignment.node(resource) == Some(node);
            let score = self.assignment.score(resource, node).unwrap_or(ABSENT);
            (!chosen, self.node_obstacle(node).is_some(), -i64::from(score))
        });
        nodes
    }

    /// Returns the recorded changes of a node's score for a resource.
    fn entries(&self, resource: ResourceIx, node: NodeIx) -> impl Iterator<Item = &ScoreChange> {
        self.assignment.ledger.iter().filter(move |entry| entry.resource == resource && entry.node == node)
    }

    /// Returns the reasons for the score of a node. If an instance has no room because its clone is forbidden there,
    /// these are the reasons for the clone.
    fn score_reasons(&self, resource: ResourceIx, node: NodeIx) -> Vec<ScoreReason> {
        let mut points = Vec::new();
        for entry in self.entries(resource, node) {
            let parent = self.facts[resource].parent.filter(|_| entry.cause == ScoreCause::NoRoom);
            let above: Vec<&ScoreChange> = parent
                .map(|parent| self.entries(parent, node).filter(|it| it.after <= NEVER).collect())
                .unwrap_or_default();
            if above.is_empty() {
                points.extend(self.score_reason(entry));
            } else {
                points.extend(above.into_iter().filter_map(|entry| self.score_reason(entry)));
            }
        }
        points
    }

    fn score_reason(&self, entry: &ScoreChange) -> Option<ScoreReason> {
        let before = if entry.before == ABSENT { 0 } else { entry.before };
        let score = match entry.after {
            after if after <= NEVER => NEVER,
            after if after >= MANDATORY => MANDATORY,
            after => after.saturating_sub(before),
        };
        let said_already = entry.cause == ScoreCause::NoRoom && self.node_obstacle(entry.node).is_some();
        if said_already || (score == 0 && entry.cause == ScoreCause::Listed) {
            return None;
        }
        Some(ScoreReason {
            remedy: self.remedy_for(entry),
            ..self.new_reason(&entry.cause, score, self.describe_entry(entry))
        })
    }

    fn new_reason(&self, cause: &ScoreCause, score: i32, words: String) -> ScoreReason {
        let (kind, constraint): (&str, &str) = match *cause {
            ScoreCause::Location(at) => ("location", self.constraints.locations[at].id.as_str()),
            ScoreCause::Follows(at, _) | ScoreCause::Influence(at) => {
                ("colocation", self.constraints.colocations.get(at as usize).map_or("", |it| &it.id))
            }
            ScoreCause::Ticket(at) => ("ticket", &self.constraints.tickets[at].id),
            ScoreCause::Listed | ScoreCause::Health | ScoreCause::NotOpened => ("node", ""),
            ScoreCause::Spread(..) => ("spread", ""),
            ScoreCause::Stickiness => ("stickiness", ""),
            ScoreCause::Unmanaged => ("unmanaged", ""),
            ScoreCause::Failures(..) | ScoreCause::Ban(_) => ("failure", ""),
            ScoreCause::TargetRole | ScoreCause::Removed => ("target-role", ""),
            ScoreCause::PromotionScore | ScoreCause::NotOffered => ("promotion-score", ""),
            ScoreCause::Claim(..) | ScoreCause::Capacity(..) => ("capacity", ""),
            ScoreCause::EnoughPromoted | ScoreCause::NoRoom | ScoreCause::EnoughInstances => ("instances", ""),
        };
        let line = config::written::Origin::parse(constraint).map(|it| it.line);
        ScoreReason { score: to_score(score), kind: kind.to_owned(), line, words, remedy: None }
    }

    fn node_name(&self, node: NodeIx) -> String {
        self.facts[node].name.clone()
    }
}

#[cfg(test)]
mod tests;
