//! Refuses to replace a Pacemaker whose services cannot be taken over.

use crate::failure::Failure;
use config::{AgentRef, Config, Service};
use scheduler::facts;
use scheduler::situation::Situation;
use std::collections::BTreeSet;

/// Daemons that need Corosync or Pacemaker. systemd may have started them, without a resource.
const CLIENTS: [&str; 3] = ["dlm_controld", "clvmd", "boothd"];

/// Attribute that booth adds to its tickets.
const BOOTH_ATTRIBUTE: &str = "expires";

/// Commands that stop a resource in Pacemaker.
const STOP: &str = "crm_resource -r NAME --meta -p target-role -v Stopped; crm_resource --wait";

fn refuse(reasons: impl IntoIterator<Item = String>, hint: &str) -> Result<(), Failure> {
    let reasons = BTreeSet::from_iter(reasons);
    if reasons.is_empty() {
        return Ok(());
    }
    let failure = Failure::refused("cannot replace Pacemaker; nothing was changed");
    Err(reasons.iter().fold(failure, Failure::because).hint(hint))
}

fn without_instance(id: &str) -> &str {
    id.split_once(':').map_or(id, |(name, _)| name)
}

/// Returns the names of the processes on this host.
pub(super) fn list_processes() -> Vec<String> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|it| Some(std::fs::read_to_string(it.path().join("comm")).ok()?.trim().to_owned())).collect()
}

/// Checks the state of Pacemaker, the processes of this host, and the new cluster file if it is known.
pub(super) fn check(old: &Situation, processes: &[String], new: Option<&Config>) -> Result<(), Failure> {
    let facts = facts::read(old);
    let active = || facts.resources.iter().filter(|it| !it.on.is_empty());
    let mut clients = import::find_stack_clients(&old.configuration);
    clients.retain(|(name, _)| active().any(|it| without_instance(&it.id) == *name));
    clients.extend(new.into_iter().flat_map(|new| import::find_stack_clients(&new.written)));
    let daemons = processes.iter().filter(|it| CLIENTS.contains(&it.as_str()));
    let daemons = daemons.map(|it| format!("{it} runs on this host, and needs Corosync or Pacemaker"));
    let tickets =
        old.tickets.iter().filter(|it| it.granted && it.attributes.iter().any(|it| it.name == BOOTH_ATTRIBUTE));
    let tickets = tickets.map(|it| format!("booth manages the ticket {}, and could no longer revoke it here", it.id));
    let hint =
        "keep Pacemaker, or first remove these services: see \"Clusters that cannot migrate\" in docs/pacemaker.md";
    refuse(clients.into_iter().map(|it| it.1).chain(daemons).chain(tickets), hint)?;

    let services = || active().filter(|it| it.agent.as_deref().is_some_and(|agent| !agent.is_fencing()));
    // In a CIB, only the replicas of bundles are containers.
    let bundles = services().filter(|it| matches!(it.agent.as_deref(), Some(AgentRef::Service(Service::Container(_)))));
    refuse(
        bundles.map(|it| {
            format!(
                "the bundle {} runs, and its containers would start again under new names",
                without_instance(&it.id)
            )
        }),
        &format!("keep the cluster file as it is, and stop each bundle until the last step: {STOP}"),
    )?;
    let unknown = services().filter(|it| new.is_some_and(|new| new.written.chain(without_instance(&it.id)).is_none()));
    refuse(
        unknown.map(|it| {
            format!("{} runs, but the cluster file has no resource with this name", without_instance(&it.id))
        }),
        &format!("add it to the cluster file, or stop it: {STOP}"),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the refusal of a cluster whose resource `r` has this agent, and this exit code of its probe. The new
    /// cluster file has no resources.
    fn refusal(agent: &str, code: u8, ticket: &str, process: &str) -> String {
        let cib = format!(
            "<cib><configuration><nodes><node id='1' uname='n1'/></nodes><resources><clone id='c'>
            <primitive id='r' {agent}/></clone></resources></configuration><status>
            <node_state id='1' uname='n1' in_ccm='true' crmd='online' join='member' expected='member'>
            <lrm><lrm_resources><lrm_resource id='r' {agent}>
            <lrm_rsc_op id='r_last_0' operation='monitor' call-id='1' rc-code='{code}' transition-key='1:1:7:x'/>
            </lrm_resource></lrm_resources></lrm></node_state>
            <tickets><ticket_state id='t' granted='true' {ticket}/></tickets></status></cib>"
        );
        let new = config::parse("[cluster]\nname = 'shop'\n[nodes.n1]\naddresses = ['10.0.0.1']").config.unwrap();
        let result = check(&import::read(&cib).unwrap(), &[process.to_owned()], Some(&new));
        result.err().map(|it| it.to_string()).unwrap_or_default()
    }

    #[test]
    fn a_service_without_a_resource_is_refused() {
        let web = "class='systemd' type='nginx'";
        assert!(refusal(web, 0, "", "sh").contains("r runs, but the cluster file has no resource"));
        assert_eq!(refusal(web, 7, "", "sh"), "");
        assert_eq!(refusal("class='stonith' type='fence_apc'", 0, "", "sh"), "");
    }

    #[test]
    fn running_clients_of_the_old_stack_are_refused() {
        let dlm = "class='ocf' provider='pacemaker' type='controld'";
        assert!(refusal(dlm, 0, "", "sh").contains("DLM needs Corosync"));
        assert_eq!(refusal(dlm, 7, "", "sh"), "");
        assert!(refusal(dlm, 7, "", "dlm_controld").contains("dlm_controld runs"));
        assert!(refusal(dlm, 7, "expires='9'", "sh").contains("booth manages the ticket t"));
    }
}
