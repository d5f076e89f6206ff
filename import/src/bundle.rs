//! Reads Pacemaker's bundles, and converts them to containers with replicas.

use crate::ReadError;
use crate::attributes::{read_set, to_typed_sets};
use crate::legacy::rename_options;
use crate::resource::read_resource;
use crate::xml::{Element, Xml};
use config::written::certainly_applies;
use config::{AgentRef, Container, Engine, MetaAttributes, REPLICA, Role, Service, ServiceAddress};
use scheduler::situation::{AttributeSet, Configuration, LocationSubject, Resource, ResourceKind, ResourceSet};
use std::collections::BTreeSet;
use std::net::IpAddr;

/// Bundle without its primitive, which takes its place in the configuration until the conversion.
#[derive(Default)]
pub(crate) struct Bundle {
    pub(crate) id: String,
    /// Name of the primitive, or of the bundle if it has none.
    pub(crate) inner: String,
    /// Name of the container engine.
    pub(crate) engine: String,
    container: Container,
    /// Numbers of replicas.
    instances: MetaAttributes,
    meta: Vec<AttributeSet>,
    /// Descriptions of what the conversion changes.
    differences: Vec<String>,
}

/// Reads a bundle. Adds its primitive, or an empty one, to `resources`.
pub(crate) fn read_bundle<'a>(
    xml: &mut Xml<'a>,
    element: &Element<'a>,
    resources: &mut Vec<Resource>,
) -> Result<Bundle, ReadError> {
    let mut it = Bundle { id: element.text("id"), ..Bundle::default() };
    it.add_difference(
        "its containers have other names, so Pacemaker must stop them first; pull the image on each node",
    );
    let (mut inner, mut params) = (None, Vec::new());
    xml.for_each_child(element, &mut |xml, child| {
        match child.name {
            "meta_attributes" => return read_set(xml, &child).map(|set| it.meta.push(set)),
            "instance_attributes" => return read_set(xml, &child).map(|set| params.push(set)),
            "primitive" => return read_resource(xml, &child).map(|read| inner = read),
            "docker" | "podman" | "rkt" => it.read_engine(&child),
            "network" => it.read_network(&child),
            _ => {}
        }
        xml.for_each_child(&child, &mut |xml, mapping| {
            it.container.ports.extend(read_port(&mapping));
            it.container.mounts.extend(read_mount(&it.id, &mapping));
            xml.skip(&mapping)
        })
    })?;
    rename_options(&mut it.meta);
    if let Some(Resource { id, params: own, .. }) = &mut inner {
        // Of two sets with the same score, the later one takes precedence.
        own.splice(..0, params);
        // The command is Pacemaker's executor.
        it.container.run = None;
        it.add_difference(&format!(
            "the agent of {id} runs without a daemon in the container, and can set only its promotion score; \
             constraints on it are dropped"
        ));
    }
    let inner = inner.unwrap_or_else(|| Resource { id: it.id.clone(), ..Resource::default() });
    it.inner.clone_from(&inner.id);
    resources.push(inner);
    Ok(it)
}

impl Bundle {
    fn add_difference(&mut self, text: &str) {
        self.differences.push(format!("the bundle {}, now a container with replicas: {text}", self.id));
    }

    /// Returns the number of the replica with this IPv4 address; 0 for other addresses.
    pub(crate) fn replica_with_address(&self, text: &str) -> u32 {
        match (text.parse(), self.container.address.as_ref().map(|it| it.ip)) {
            (Ok(IpAddr::V4(own)), Some(IpAddr::V4(first))) => own.to_bits().saturating_sub(first.to_bits()),
            _ => 0,
        }
    }

    fn read_engine(&mut self, element: &Element) {
        let number = |name| element.get(name)?.parse::<i64>().ok().filter(|number| *number > 0);
        self.instances.clone_max = number("replicas");
        self.instances.clone_node_max = number("replicas-per-host");
        self.instances.promoted_max = number("promoted-max").or_else(|| number("masters"));
        self.engine = element.name.to_owned();
        self.container.image = element.text("image");
        self.container.run = element.owned("run-command");
        let options = element.text("options");
        self.container.options.extend(element.get("network").map(|name| format!("--network={name}")));
        self.container.options.extend(options.split_whitespace().map(str::to_owned));
        if options.contains(['"', '\'', '\\', '$']) {
            self.add_difference("no shell reads `engine-options`, so correct the quotes and variables there");
        }
    }

    fn read_network(&mut self, element: &Element) {
        if let Some(name) = element.get("host-interface") {
            self.add_difference(&format!("its addresses select the interface, not {name}"));
        }
        if let Some(ip) = element.get("ip-range-start") {
            let prefix = element.get("host-netmask").and_then(|text| text.parse().ok());
            self.container.address = ip.parse().ok().map(|ip| ServiceAddress { ip, prefix, interface: None });
            self.add_difference("the replicas are not in each other's /etc/hosts");
        }
    }

    /// Returns the clone of replicas. Returns `None` for other engines, and for other agents than those of OCF.
    fn convert(&self, mut inner: Resource) -> Option<Resource> {
        let engine = [Engine::Podman, Engine::Docker].into_iter().find(|it| it.as_str() == self.engine)?;
        let agent = match inner.agent() {
            Some(AgentRef::Ocf { provider, kind }) => Some((provider.clone(), kind.clone())),
            None if self.inner == self.id => None,
            _ => return None,
        };
        let mut meta = to_typed_sets::<MetaAttributes>(self.meta.clone());
        let take_limit =
            |values: &mut MetaAttributes| values.promotable.take()?.then(|| values.promoted_max.take().unwrap_or(1));
        let of_meta = meta.iter_mut().find_map(|set| take_limit(&mut set.values));
        let promoted_max = self.instances.promoted_max.or(of_meta).filter(|_| agent.is_some());
        let clone_max = self.instances.clone_max.or(promoted_max).or(Some(1));
        let instances = MetaAttributes { clone_max, promoted_max, ..self.instances.clone() };
        // A bundle can stop or release its primitive, but cannot start or manage it against its own options.
        let own = || inner.meta.iter().map(|set| &set.values);
        for outer in meta.iter_mut().map(|set| &mut set.values) {
            outer.target_role.take_if(|it| *it != Role::Stopped && own().any(|it| it.target_role.is_some()));
            outer.managed.take_if(|it| *it && own().any(|it| it.managed.is_some()));
            outer.maintenance.take_if(|it| !*it && own().any(|it| it.maintenance.is_some()));
        }
        inner.meta.extend(meta);
        crate::merge::merge(&mut inner.meta);
        let container = Container { engine, agent, is_replicated: true, ..self.container.clone() };
        let kind = ResourceKind::Primitive(Some(AgentRef::Service(Service::Container(Box::new(container)))));
        Some(config::replicated(Resource { id: self.id.clone(), kind, ..inner }, instances))
    }
}

/// Adds the bundles that have an equivalent. The container gets the name of its bundle.
pub(crate) fn convert_bundles(configuration: &mut Configuration, bundles: &[Bundle], left_out: &mut Vec<String>) {
    let mut gone = BTreeSet::new();
    for bundle in bundles {
        let Some(at) = configuration.resources.iter().position(|it| it.id == bundle.inner) else { continue };
        gone.extend([bundle.inner.clone(), bundle.id.clone()]);
        if let Some(replicas) = bundle.convert(configuration.resources.remove(at)) {
            configuration.resources.insert(at, replicas);
            gone.remove(&bundle.id);
            left_out.extend(bundle.differences.iter().cloned());
        } else {
            left_out.push(format!(
                "the bundle {}: its engine or agent is not supported; to run a container, add a [resources.NAME] with \
                 image = {:?}",
                bundle.id, bundle.container.image
            ));
        }
    }
    if !gone.is_empty() {
        crate::references::remove_references(configuration, &gone);
    }
    replace_patterns(configuration, bundles, left_out);
}

/// Replaces a pattern by the names that it matches in Pacemaker, if the clone of a bundle would match differently.
fn replace_patterns(configuration: &mut Configuration, bundles: &[Bundle], left_out: &mut Vec<String>) {
    let tops = configuration.resources.iter().map(|top| {
        let container = top.parts().into_iter().find(|part| bundles.iter().any(|it| it.id == part.id));
        (top, container.unwrap_or(top))
    });
    configuration.constraints.locations.retain_mut(|location| {
        let matches = |it: &Resource| certainly_applies(&location.subject, &[it]);
        let is_pattern = matches!(location.subject, LocationSubject::Pattern { .. });
        if !is_pattern || tops.clone().all(|(top, before)| matches(top) == matches(before)) {
            return true;
        }
        let members: Vec<String> = tops.clone().filter(|it| matches(it.1)).map(|it| it.1.id.clone()).collect();
        left_out.push(format!("the pattern of {}: replaced by the names that it matches now", location.id));
        let is_used = !members.is_empty();
        location.subject = LocationSubject::Sets(vec![ResourceSet { members, ..ResourceSet::default() }]);
        is_used
    });
}

fn read_port(mapping: &Element) -> Option<String> {
    let outer = mapping.get("port").or(mapping.get("range"))?;
    Some(format!("{outer}:{}", mapping.get("internal-port").unwrap_or(outer)))
}

/// Keeps the names of the directories that Pacemaker has created for the replicas, so that these find their data.
fn read_mount(id: &str, mapping: &Element) -> Option<String> {
    let own = mapping.get("source-dir-root").map(|root| format!("{root}/{id}-{REPLICA}"));
    let options = mapping.get("options").map(|it| format!(":{it}")).unwrap_or_default();
    Some(format!("{}:{}{options}", mapping.owned("source-dir").or(own)?, mapping.text("target-dir")))
}
