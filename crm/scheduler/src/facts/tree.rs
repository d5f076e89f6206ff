//! The resource tree: the configuration, completed by templates, parents and defaults, with instances for clones.

use super::meta::{self, MetaContext};
use super::resource::{Kind, Resource, ResourceDefinition};
use super::sets::{self, Texts};
use super::{Facts, NameTarget};
use crate::index::ResourceIx;
use crate::rule::RuleContext;
use crate::situation::{self, ResourceKind};
use config::{AgentRef, MetaAttributes, Options, Score};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

/// Position of a resource in the tree.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct TreePosition {
    /// Parent of the resource.
    pub(crate) parent: Option<ResourceIx>,
    /// Instance number, and `true` if the clone is globally unique.
    pub(crate) instance: Option<(u32, bool)>,
}

/// Builds the resource tree in `facts`, which already contains options and nodes.
pub(crate) fn build(facts: &mut Facts<'_>) {
    let situation = facts.situation;
    // Reserves room for all resources, because they are large and expensive to move.
    let most = situation.configuration.resources.iter().map(|written| estimate_size(written, facts.nodes.len())).sum();
    facts.resources.reserve(usize::min(most, MAX_RESERVED));
    for written in &situation.configuration.resources {
        let top = add_resource(facts, written, TreePosition::default());
        facts.tops.push(top);
    }
    add_list_names(facts);
    update_fencing_options(facts);
    manage_wholes(facts);
}

/// Manages each group and clone that contains a managed resource: the options of a resource override those of its group
/// and clone.
fn manage_wholes(facts: &mut Facts<'_>) {
    for whole in facts.all_resources() {
        if !facts[whole].managed && facts.primitives(whole).iter().any(|&primitive| facts[primitive].managed) {
            let whole = &mut facts.resources[whole.at()];
            whole.managed = true;
            whole.definition_mut().meta.unmanaged_reason = None;
        }
    }
}

/// Maximum number of resources for which memory is reserved in advance.
const MAX_RESERVED: usize = 4096;

/// Estimates the number of resources created for a configured one. Ignores the options of clones.
fn estimate_size(written: &situation::Resource, nodes: usize) -> usize {
    let with_members = |it: &situation::Resource| match &it.kind {
        ResourceKind::Group(members) => 1 + members.len(),
        _ => 1,
    };
    match &written.kind {
        ResourceKind::Clone(body) => 1 + nodes * with_members(body),
        _ => with_members(written),
    }
}

/// Adds a configured resource with its members or instances.
pub(crate) fn add_resource<'a>(
    facts: &mut Facts<'a>,
    written: &'a situation::Resource,
    place: TreePosition,
) -> ResourceIx {
    match &written.kind {
        ResourceKind::Primitive(_) => add_one(facts, written, Kind::Primitive, place),
        ResourceKind::Group(members) => {
            let group = add_one(facts, written, Kind::Group, place);
            let below = TreePosition { parent: Some(group), ..place };
            for member in members {
                if matches!(member.kind, ResourceKind::Primitive(_)) {
                    let member = add_one(facts, member, Kind::Primitive, below);
                    facts.resources[group.at()].children.push(member);
                } else {
                    facts.warnings.push(format!(
                        "ignoring {} in group {}: only primitives can be members",
                        member.id, written.id
                    ));
                }
            }
            group
        }
        ResourceKind::Clone(body) => add_clone(facts, written, body, place),
    }
}

fn add_clone<'a>(
    facts: &mut Facts<'a>,
    written: &'a situation::Resource,
    body: &'a situation::Resource,
    place: TreePosition,
) -> ResourceIx {
    let clone = add_one(facts, written, Kind::Clone, place);
    if !matches!(body.kind, ResourceKind::Primitive(_) | ResourceKind::Group(_)) {
        facts
            .warnings
            .push(format!("clone {} has no instances: {} is neither a primitive nor a group", written.id, body.id));
        return clone;
    }
    if facts[clone].meta.globally_unique && !body.knows_instances() {
        let warning = format!("`globally-unique` of {} is ignored: some of its agents do not support it", written.id);
        facts.warnings.push(warning);
        let meta = &mut facts.resources[clone.at()].definition_mut().meta;
        meta.globally_unique = false;
        meta.clone_node_max = meta.clone_node_max.clamp(0, 1);
    }
    add_instances(facts, clone, body);
    clone
}

/// Adds the instances of a clone. A clone without instances still gets one, for constraints and histories that refer to
/// it.
pub(crate) fn add_instances<'a>(facts: &mut Facts<'a>, clone: ResourceIx, body: &'a situation::Resource) {
    let instances = facts[clone].meta.clone_max.clamp(1, MAX_INSTANCES);
    let first = add_instance_of(facts, clone, body, 0);
    for number in 1..instances {
        let instance = copy_instance(facts, first, clone, u32::try_from(number).unwrap_or(u32::MAX));
        facts.resources[clone.at()].children.push(instance);
    }
}

/// Adds a copy of an instance, or of a member of one, with another number.
fn copy_instance(facts: &mut Facts<'_>, like: ResourceIx, parent: ResourceIx, number: u32) -> ResourceIx {
    let like = &facts[like];
    let members = like.children.clone();
    let kind = if like.is_group() { Kind::Group } else { Kind::Primitive };
    let name = like.written.map_or(like.base.as_str(), |written| &written.id);
    let mut resource = Resource::new(format!("{name}:{number}"), kind, like.definition());
    resource.instance = Some(number);
    resource.unique = like.unique;
    if !like.unique {
        resource.base.clone_from(&like.base);
    }
    resource.parent = Some(parent);
    let at = register(facts, resource);
    for member in members {
        let member = copy_instance(facts, member, at, number);
        facts.resources[at.at()].children.push(member);
    }
    at
}

/// Maximum number of instances, whatever the configuration requests.
const MAX_INSTANCES: i64 = 10_000;

/// Adds one instance of `body` below `clone`.
pub(crate) fn add_instance_of<'a>(
    facts: &mut Facts<'a>,
    clone: ResourceIx,
    body: &'a situation::Resource,
    number: u32,
) -> ResourceIx {
    let unique = facts[clone].meta.globally_unique;
    let instance = add_resource(facts, body, TreePosition { parent: Some(clone), instance: Some((number, unique)) });
    facts.resources[clone.at()].children.push(instance);
    instance
}

/// Adds a configured resource without its children.
pub(crate) fn add_one<'a>(
    facts: &mut Facts<'a>,
    written: &'a situation::Resource,
    kind: Kind,
    place: TreePosition,
) -> ResourceIx {
    let agent = written.agent().map(Cow::Borrowed);
    let id = match place.instance {
        Some((number, _)) => format!("{}:{number}", written.id),
        None => written.id.clone(),
    };
    let asking = RuleContext { now_ms: facts.situation.now_ms, agent: agent.as_deref(), ..RuleContext::default() };
    let mut attributes = MetaAttributes::default();
    sets::add_options(&mut attributes, &written.meta, &asking);
    let mut resource = new_resource(facts, id, kind, agent, place, attributes);
    let context = RuleContext { now_ms: facts.situation.now_ms, ..RuleContext::default() };
    if let Some((number, unique)) = place.instance {
        resource.instance = Some(number);
        resource.unique = unique;
        if !unique {
            resource.base.clone_from(&written.id);
        }
    }
    let definition = resource.definition_mut();
    definition.written = Some(written);
    definition.params = sets::merged_values(&written.params, &context);
    if let Some(parent) = place.parent.filter(|_| !written.inherits_no_params) {
        for (name, value) in facts[parent].params.iter() {
            definition.params.insert_if_absent(name, || (name.clone(), value.clone()));
        }
    }
    definition.utilization = sets::to_integers(sets::merged_values(&written.utilization, &context));
    definition.operations = written.operations.iter().map(Cow::Borrowed).collect();
    facts.recheck_at(sets::next_change_ms(&written.meta, facts.situation.now_ms));
    facts.recheck_at(sets::next_change_ms(written.params.iter().chain(&written.utilization), facts.situation.now_ms));
    let at = register(facts, resource);
    if place.instance.is_some() && !facts.names.contains_key(&written.id) {
        Arc::make_mut(&mut facts.names).insert(written.id.clone(), NameTarget::Resource(at));
    }
    at
}

/// Creates a resource with its meta attributes: its own, then those of the parent, then the defaults.
pub(crate) fn new_resource<'a>(
    facts: &Facts<'a>,
    id: String,
    kind: Kind,
    agent: Option<Cow<'a, AgentRef>>,
    place: TreePosition,
    mut attributes: MetaAttributes,
) -> Resource<'a> {
    let context = RuleContext { now_ms: facts.situation.now_ms, agent: agent.as_deref(), ..RuleContext::default() };
    let parent = place.parent.map(|parent| &facts[parent]);
    if let Some(parent) = parent {
        attributes.fill(&parent.meta_attributes);
    }
    sets::add_options(&mut attributes, &facts.situation.configuration.resource_defaults, &context);
    let nature = MetaContext {
        group: matches!(kind, Kind::Group),
        clone: matches!(kind, Kind::Clone),
        parent: parent.map(|parent| &parent.meta),
        nodes: facts.nodes.len(),
    };
    let mut meta = meta::read(&attributes, nature, &facts.options);
    meta.requires = meta::requires(&attributes, agent.as_deref(), &facts.options, facts.unfencing);
    if place.instance.is_some() {
        // Instances are sticky by default. Members do not inherit this value, so that defaults for their agents apply.
        meta.stickiness = attributes.stickiness.or(Some(Score::DEFAULT_STICKINESS));
    }
    let fence_device = agent.as_deref().is_some_and(AgentRef::is_fencing);
    let definition = ResourceDefinition {
        written: None,
        meta,
        params: Texts::new(),
        utilization: BTreeMap::new(),
        operations: Vec::new(),
        fence_device,
        unfences: fence_device && attributes.other("provides") == Some("unfencing"),
        meta_attributes: attributes,
        agent,
    };
    let mut resource = Resource::new(id, kind, Arc::new(definition));
    resource.parent = place.parent;
    resource
}

/// Adds a resource to the list and to the index by name.
pub(crate) fn register<'a>(facts: &mut Facts<'a>, resource: Resource<'a>) -> ResourceIx {
    let at = ResourceIx::new(facts.resources.len());
    Arc::make_mut(&mut facts.names).entry(resource.id.clone()).or_insert(NameTarget::Resource(at));
    facts.resources.push(resource);
    at
}

/// Adds the names that stand for several resources: tags and templates.
fn add_list_names(facts: &mut Facts<'_>) {
    let configuration = &facts.situation.configuration;
    let mut users: BTreeMap<&str, Vec<ResourceIx>> = BTreeMap::new();
    for resource in &facts.resources {
        let Some(written) = resource.written else { continue };
        if let (Some(template), Some(&NameTarget::Resource(first))) = (&written.template, facts.names.get(&written.id))
        {
            let list = users.entry(template).or_default();
            if !list.contains(&first) {
                list.push(first);
            }
        }
    }
    let mut lists: Vec<(String, Vec<ResourceIx>)> = Vec::new();
    for template in &configuration.templates {
        lists.push((template.id.clone(), users.get(template.id.as_str()).cloned().unwrap_or_default()));
    }
    for tag in &configuration.tags {
        let mut members = Vec::new();
        for member in &tag.members {
            match facts.names.get(member) {
                Some(NameTarget::Resource(resource)) => members.push(*resource),
                _ => members.extend(users.get(member.as_str()).into_iter().flatten()),
            }
        }
        lists.push((tag.id.clone(), members));
    }
    for (name, members) in lists {
        Arc::make_mut(&mut facts.names).entry(name).or_insert(NameTarget::Several(members));
    }
}

/// Updates the options that depend on whether there are fence devices.
fn update_fencing_options(facts: &mut Facts<'_>) {
    let options = &mut facts.options;
    let device = facts.resources.iter().any(|resource| resource.fence_device)
        || !facts.situation.configuration.fence_devices.is_empty();
    options.fencing_possible = options.fencing_enabled && device;
    let resource = facts.resources.iter().any(|resource| resource.unfences);
    facts.unfencing = resource || facts.situation.configuration.unfencing;
    if facts.unfencing {
        for resource in &mut facts.resources {
            let definition = resource.definition_mut();
            definition.meta.requires =
                meta::requires(&definition.meta_attributes, definition.agent.as_deref(), &facts.options, true);
        }
    }
}

/// Adds a primitive that was removed from the configuration but has a history. It gets the default options.
pub(crate) fn add_removed(facts: &mut Facts<'_>, id: String, agent: AgentRef) -> ResourceIx {
    let mut resource = new_resource(
        facts,
        id,
        Kind::Primitive,
        Some(Cow::Owned(agent)),
        TreePosition::default(),
        MetaAttributes::default(),
    );
    resource.removed = true;
    let at = register(facts, resource);
    facts.tops.push(at);
    at
}
