//! Finds resources whose services are clients of Corosync or Pacemaker, and therefore cannot run in paceline.

use config::AgentRef;
use scheduler::situation::{Configuration, Resource};

/// Returns the reason why the service of a primitive needs Corosync or Pacemaker.
fn find_reason(resource: &Resource) -> Option<&'static str> {
    let values = || resource.params.iter().flat_map(|set| &set.values);
    let has = |name: &str, value: &str| values().any(|it| it.name == name && it.value.as_deref() == Some(value));
    let agent = resource.agent().map(AgentRef::provider_and_name)?.1;
    let shared_lvm = "shared volume groups need DLM, which needs Corosync";
    // A systemd unit can have an instance and a suffix.
    match agent.split(['@', '.']).next()? {
        "controld" | "dlm" => Some("DLM needs Corosync"),
        "Filesystem" if has("fstype", "gfs2") => Some("GFS2 needs DLM, which needs Corosync"),
        "Filesystem" if !has("fstype", "ocfs2") => None,
        "Filesystem" | "o2cb" => Some("OCFS2 needs DLM, which needs Corosync"),
        "lvmlockd" | "clvm" | "clvmd" | "cmirrord" => Some(shared_lvm),
        "LVM-activate" if has("vg_access_mode", "lvmlockd") || has("vg_access_mode", "clvmd") => Some(shared_lvm),
        "booth-site" | "booth" | "geostore" => Some("booth stores its tickets in Pacemaker"),
        _ => None,
    }
}

/// Returns the resources that need Corosync or Pacemaker: the name of each, and a sentence with the reason.
#[must_use]
pub fn find_stack_clients(configuration: &Configuration) -> Vec<(&str, String)> {
    let all = configuration.resources.iter().flat_map(Resource::with_contents);
    all.filter_map(|it| Some((it.id.as_str(), format!("{} cannot run in paceline: {}", it.id, find_reason(it)?))))
        .collect()
}
