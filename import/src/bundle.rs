//! Converts Pacemaker's bundles to containers with replicas.

use config::{AgentRef, Container, Engine, MetaAttributes, REPLICA, Service, ServiceAddress};
use scheduler::situation::{Bundle, BundlePort, Configuration, Mount, NetworkOptions, Resource, ResourceKind};
use std::collections::BTreeSet;

/// Replaces the bundles that have an equivalent. The container gets the name of its bundle.
pub(crate) fn convert_bundles(configuration: &mut Configuration, left_out: &mut Vec<String>) {
    let mut gone = BTreeSet::new();
    for top in &mut configuration.resources {
        let ResourceKind::Bundle(bundle) = &top.kind else { continue };
        let Some(container) = convert_container(&top.id, bundle) else { continue };
        left_out.extend(
            differences(bundle).map(|it| format!("the bundle {}, now a container with replicas: {it}", top.id)),
        );
        gone.extend(bundle.primitive.iter().map(|it| it.id.clone()));
        let number = |text: &Option<String>| text.as_ref()?.parse::<i64>().ok().filter(|number| *number > 0);
        let promoted_max = number(&bundle.container.promoted_max).filter(|_| container.agent.is_some());
        let instances = MetaAttributes {
            clone_max: number(&bundle.container.replicas).or(promoted_max).or(Some(1)),
            clone_node_max: number(&bundle.container.replicas_per_host),
            promoted_max,
            ..MetaAttributes::default()
        };
        let mut inner = bundle.primitive.clone().unwrap_or_default();
        inner.meta.extend(top.meta.iter().cloned());
        crate::merge::merge(&mut inner.meta);
        let kind = ResourceKind::Primitive(Some(AgentRef::Service(Service::Container(container))));
        *top = config::replicated(Resource { id: top.id.clone(), kind, ..inner }, instances);
    }
    crate::references::remove_references(configuration, &gone);
}

/// Returns `None` for other engines, and for other agents than those of OCF.
fn convert_container(id: &str, bundle: &Bundle) -> Option<Container> {
    let Bundle { container, network, storage, primitive } = bundle;
    let engine = [Engine::Podman, Engine::Docker].into_iter().find(|it| it.as_str() == container.technology)?;
    let agent = match primitive.as_ref().map(Resource::agent) {
        None => None,
        Some(Some(AgentRef::Ocf { provider, kind })) => Some((provider.clone(), kind.clone())),
        Some(_) => return None,
    };
    let options = container.options.iter().flat_map(|text| text.split_whitespace()).map(str::to_owned);
    Some(Container {
        engine,
        image: container.image.clone(),
        // With a primitive, the command is Pacemaker's executor.
        run: container.run_command.clone().filter(|_| agent.is_none()),
        ports: network.iter().flat_map(|it| &it.ports).filter_map(convert_port).collect(),
        mounts: storage.iter().filter_map(|mount| convert_mount(id, mount)).collect(),
        options: container.network.iter().map(|name| format!("--network={name}")).chain(options).collect(),
        address: network.as_ref().and_then(convert_address),
        agent,
        is_replicated: true,
        ..Container::default()
    })
}

fn convert_port(port: &BundlePort) -> Option<String> {
    let outer = port.port.as_ref().or(port.range.as_ref())?;
    Some(format!("{outer}:{}", port.internal_port.as_ref().unwrap_or(outer)))
}

/// Keeps the names of the directories that Pacemaker has created for the replicas, so that these find their data.
fn convert_mount(id: &str, mount: &Mount) -> Option<String> {
    let own = mount.source_dir_root.as_ref().map(|root| format!("{root}/{id}-{REPLICA}"));
    let options = mount.options.as_ref().map(|it| format!(":{it}")).unwrap_or_default();
    Some(format!("{}:{}{options}", mount.source_dir.clone().or(own)?, mount.target_dir))
}

fn convert_address(network: &NetworkOptions) -> Option<ServiceAddress> {
    let prefix = network.host_netmask.as_ref().and_then(|text| text.parse().ok());
    Some(ServiceAddress { ip: network.ip_range_start.as_ref()?.parse().ok()?, prefix, interface: None })
}

fn differences(bundle: &Bundle) -> impl Iterator<Item = String> {
    let network = bundle.network.clone().unwrap_or_default();
    let inner = bundle.primitive.as_ref().map(|it| {
        format!(
            "the agent of {} runs without a daemon in the container, and can set only its promotion score; \
             constraints on it are dropped",
            it.id
        )
    });
    let interface = network.host_interface.map(|name| format!("its addresses select the interface, not {name}"));
    let names = network.ip_range_start.map(|_| "the replicas are not in each other's /etc/hosts".to_owned());
    let is_quoted = bundle.container.options.as_ref().is_some_and(|text| text.contains(['"', '\'', '\\', '$']));
    let options =
        is_quoted.then(|| "no shell reads `engine-options`, so correct the quotes and variables there".to_owned());
    let always = "its containers have other names, so Pacemaker must stop them first; pull the image on each node";
    [Some(always.to_owned()), inner, interface, names, options].into_iter().flatten()
}
