//! Cluster files for situations that were read from a CIB.

use config::{AgentRef, OnFail, WrittenFile};
use scheduler::situation::{Resource, ResourceKind, Situation};

/// Returns the cluster file of a situation. First replaces what a file cannot have: resources of other classes,
/// including fence devices, get an OCF agent, one device fences all nodes, and failed stops are not ignored.
#[must_use]
pub fn write(situation: &mut Situation) -> WrittenFile {
    let configuration = situation.configuration_mut();
    let mut has_device = !configuration.fence_devices.is_empty();
    for resource in configuration.resources.iter_mut().chain(&mut configuration.templates) {
        replace_unsupported(resource, &mut has_device);
    }
    configuration.fencing_levels.clear();
    configuration.fence_devices = has_device.then(|| "all-nodes".to_owned()).into_iter().collect();
    let mut written = import::cluster_file(situation, "imported");
    if has_device {
        written.text.push_str("\n[fencing.all-nodes]\nagent = \"fence_dummy\"\nnodes = \"all\"\n");
    }
    written
}

fn replace_unsupported(resource: &mut Resource, has_device: &mut bool) {
    if let ResourceKind::Primitive(Some(agent)) = &mut resource.kind
        && (matches!(agent, AgentRef::Fencing(_) | AgentRef::Other { .. }) || agent.to_string().contains('/'))
    {
        *has_device |= agent.is_fencing();
        *agent = AgentRef::new("ocf", Some("test"), "Other");
    }
    for operation in resource.operations.iter_mut().filter(|it| matches!(it.name.as_str(), "stop" | "demote")) {
        let sets = operation.meta.iter_mut().map(|set| &mut set.values).chain([&mut operation.options]);
        sets.for_each(|options| options.on_fail = options.on_fail.filter(|it| *it != OnFail::Ignore));
    }
    resource.parts_mut().into_iter().for_each(|part| replace_unsupported(part, has_device));
}
