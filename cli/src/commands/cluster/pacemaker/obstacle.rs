//! Refuses to replace a Pacemaker whose services cannot be taken over.

use crate::installed::remove_unknown_parameters;
use client::Failure;
use config::{AgentRef, Config, Role, SecretSource, Service};
use resource_agents_io::ProcessIdentity;
use scheduler::facts;
use scheduler::facts::operation::parameters_of;
use scheduler::index::ResourceIx;
use scheduler::situation::Situation;
use std::collections::{BTreeMap, BTreeSet};

/// Daemons that need Corosync or Pacemaker. systemd may have started them, without a resource.
const CLIENTS: [&str; 3] = ["dlm_controld", "clvmd", "boothd"];

/// Attribute that booth adds to its tickets.
const BOOTH_ATTRIBUTE: &str = "expires";

/// File in which `fence_scsi` keeps the key of this host.
pub(super) const KEY_FILE: &str = "/var/run/cluster.key";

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

pub(super) fn without_instance(id: &str) -> &str {
    id.split_once(':').map_or(id, |(name, _)| name)
}

/// Returns the [`CLIENTS`] that run on this host.
pub(super) fn list_processes() -> Vec<String> {
    let runs = |name: &&str| ProcessIdentity::all().any(|it| super::processes::runs_installed(it, name));
    CLIENTS.into_iter().filter(runs).map(str::to_owned).collect()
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

/// Fails if no node has the `key` that `fence_scsi` has registered for this host.
pub(super) fn check_key(new: &Config, key: &str) -> Result<(), Failure> {
    let devices = new.devices.values().filter(|it| it.agent == config::FENCE_SCSI && !key.is_empty());
    let others = devices.filter(|it| !it.has_fixed_host() && it.parameter(&["key"]).is_none());
    refuse(
        others.filter(|it| it.plugs.values().all(|it| it != key)).map(|it| {
            format!("this host has the key {key} on the disks of {}, but the cluster file lacks it", it.name)
        }),
        &format!("write the content of {KEY_FILE} of each host into the device: nodes = {{ NODE = \"KEY\", ... }}"),
    )
}

/// Fails if resources have changed since the conversion of the CIB. With other parameters, an agent may not find its
/// service, and start it a second time.
pub(super) fn check_current(cib: &str, new: &Config) -> Result<(), Failure> {
    let text = import::convert_cib(cib, "live").map(|it| it.text).unwrap_or_default();
    let text = remove_unknown_parameters(&text).map_or(text, |(text, _)| text);
    // Some conversions need corrections by hand.
    let Some(old) = config::parse_stored(&text).config else { return Ok(()) };
    let [old, new] = [&old, new].map(|it| Situation::just_started(it.written.clone(), 0));
    let (old, new) = (facts::read(&old), facts::read(&new));
    let difference = |at: ResourceIx| {
        let was = &old[at];
        let (name, twin) = (without_instance(&was.id), new.resource_named(&was.id)?);
        // The procedure stops bundles after the conversion.
        was.agent.as_deref().filter(|it| !matches!(it, AgentRef::Service(Service::Container(_))))?;
        if was.meta.target_role == Some(Role::Stopped) && new[twin].meta.target_role != Some(Role::Stopped) {
            return Some(format!("{name} is disabled in Pacemaker, but not in the cluster file"));
        }
        let [before, now] =
            [(&old, at), (&new, twin)].map(|(facts, at)| BTreeMap::from_iter(parameters_of(facts, at, None, None)));
        let mut names = before.keys().chain(now.keys()).filter(|_| was.agent == new[twin].agent);
        let other = names.find(|it| {
            before.get(*it) != now.get(*it) && !now.get(*it).is_some_and(|it| SecretSource::is_reference(it))
        })?;
        Some(format!("{other} of {name} has another value in Pacemaker"))
    };
    refuse(
        old.all_resources().filter_map(difference),
        "convert the CIB again, and change resources after the migration",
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
    fn an_outdated_file_is_refused() {
        let cib = |port: u16, role: &str| {
            format!(
                "<cib><configuration><nodes><node id='1' uname='n1'/></nodes><resources><clone id='c'>
                <primitive id='r' class='ocf' provider='own' type='web'>
                <instance_attributes id='i'><nvpair id='p' name='port' value='{port}'/></instance_attributes></primitive>
                <meta_attributes id='m'><nvpair id='t' name='target-role' value='{role}'/></meta_attributes>
                </clone></resources></configuration></cib>"
            )
        };
        let new = config::parse(&import::convert_cib(&cib(80, "Started"), "shop").unwrap().text).config.unwrap();
        let refusal = |port, role| check_current(&cib(port, role), &new).err().map(|it| it.to_string());
        assert_eq!(refusal(80, "Started"), None);
        assert!(refusal(81, "Started").unwrap().contains("port of r"));
        assert!(refusal(80, "Stopped").unwrap().contains("r is disabled"));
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

    #[test]
    fn a_process_cannot_pass_for_a_client_of_corosync_by_its_name() {
        let home = tempfile::tempdir().unwrap();
        std::os::unix::fs::symlink("/bin/sleep", home.path().join("boothd")).unwrap();
        let mut impostor = std::process::Command::new(home.path().join("boothd")).arg("60").spawn().unwrap();
        let found = list_processes();
        let process = ProcessIdentity::find(impostor.id().cast_signed()).unwrap();
        let is_sleep = super::super::processes::runs_installed(process, "sleep");
        impostor.kill().unwrap();
        impostor.wait().unwrap();
        assert!(is_sleep && found.is_empty(), "{found:?}");
    }
}
