//! Runs the Pacemaker commands that public agents call, with our replacements and with Pacemaker itself on the same
//! hosts, and compares the results. `docs/design/agent-calls.md` lists the results.

use crate::harness::hosts::{Hosts, NODES};
use crate::harness::pacemaker::{self, PacemakerCluster};
use std::fmt::Write as _;
use std::path::Path;
use std::time::Duration;

/// Files that the test requires.
pub const FILES: &[&str] = &[crate::harness::systemd_host::NSPAWN, "/usr/sbin/pacemakerd", "/usr/sbin/corosync"];

/// Page with the results.
const TABLE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/design/agent-calls.md");

/// Calls, with the agents that make them. Later calls depend on earlier ones. All are made on behalf of an agent of the
/// resource `web` on the node `alpha`.
const CALLS: &[(&str, &str)] = &[
    ("crm_node -n", "controld, openstack-*"),
    ("crm_node -l", "db2"),
    ("crm_node -l -p", "rabbitmq-server-ha"),
    ("crm_node -p", "galera"),
    ("crm_node -q", "galera"),
    ("crm_node -i", "podman-etcd"),
    ("crm_attribute -N alpha -l reboot --name x --query", "rabbitmq-server-ha"),
    ("crm_attribute -N alpha -l reboot --name x --quiet", "galera"),
    ("crm_attribute -N alpha -l reboot --name x -v 7", "galera, rabbitmq-cluster"),
    ("crm_attribute -N alpha -l reboot --name x --query", "rabbitmq-server-ha"),
    ("crm_attribute -N alpha -l reboot --name x --quiet", "galera"),
    ("crm_attribute --lifetime=reboot --name=x --node=alpha --query --quiet", "mpathpersist, sg_persist"),
    ("crm_attribute --lifetime=reboot --name=x --node=alpha --query --quiet --default=0", "mpathpersist, sg_persist"),
    ("crm_attribute -N nobody -l reboot --name x --query", "rabbitmq-cluster"),
    ("crm_attribute -N alpha -l reboot --name x -D", "galera, rabbitmq-cluster"),
    ("crm_attribute -N alpha -l reboot --name x --quiet", "galera"),
    ("crm_attribute -l forever -n role -G --quiet", "db2"),
    ("crm_attribute -l forever --node=alpha -n role -v PRIMARY", "db2"),
    ("crm_attribute -l forever -n role -G --quiet", "db2"),
    ("crm_attribute -N alpha -l forever --query --name role -q", "rabbitmq-cluster"),
    ("crm_attribute --node alpha -l forever --name port --query -q", "redis"),
    ("crm_attribute --type crm_config --name web_REPL_INFO -s web_replication --query -q", "mysql, redis"),
    ("crm_attribute --type crm_config --name web_REPL_INFO -s web_replication -v 'alpha|bin.1|4'", "mysql, redis"),
    ("crm_attribute --type crm_config --name web_REPL_INFO -s web_replication --query -q", "mysql, redis"),
    ("crm_attribute --type=crm_config --name=no-quorum-policy --query", "controld"),
    ("crm_attribute --type=crm_config --name=stonith-enabled --query --quiet --default=true", "controld"),
    ("crm_attribute --quiet -t nodes --node alpha -z -n cpu", "NodeUtilization"),
    ("crm_attribute -t nodes --node alpha -z -n cpu -v 4", "NodeUtilization"),
    ("crm_attribute --quiet -t nodes --node alpha -z -n cpu", "NodeUtilization"),
    ("crm_attribute --promotion -v 10", "Stateful"),
    ("crm_attribute --promotion -G -q", "ocf-shellfuncs"),
    ("crm_attribute --promotion -D", "Stateful"),
    ("crm_attribute --promotion -G -q", "ocf-shellfuncs"),
    ("crm_master -Q -l reboot -v 100", "conntrackd, SAPInstance"),
    ("crm_master -l reboot -G -Q", "ocf-shellfuncs"),
    ("crm_master -N alpha -l reboot -v 0", "rabbitmq-server-ha"),
    ("crm_master -l reboot -D", "ocf-shellfuncs"),
    ("attrd_updater -n y -Q", "attribute"),
    ("attrd_updater -n y -v 3 -d 0", "ping, ifspeed"),
    ("attrd_updater -n y -Q", "attribute"),
    ("attrd_updater -p -N alpha -n y -Q", "mariadb"),
    ("attrd_updater -p --name y --node alpha --query", "rabbitmq-server-ha"),
    ("attrd_updater -p -n y -U 0-1-5", "mariadb"),
    ("attrd_updater --query -n y -N alpha", "openstack-*"),
    ("attrd_updater -n y -B 4 -d 0", "ping, ifspeed"),
    ("attrd_updater -n y -Q", "attribute"),
    ("attrd_updater -D -n y -d 0", "ping, ethmonitor"),
    ("attrd_updater -n y -Q", "attribute"),
    ("attrd_updater -p -n p -Q", "mariadb"),
    ("attrd_updater --private --lifetime reboot --name p --delete", "pgsqlms"),
    ("attrd_updater --private --lifetime reboot --name p --query", "pgsqlms"),
    ("attrd_updater --private --lifetime reboot --name p --update 5#0", "pgsqlms"),
    ("attrd_updater --private --lifetime reboot --name p --query --node alpha", "pgsqlms"),
    ("crm_attribute -N alpha -l reboot --name p --query", "rabbitmq-server-ha"),
    ("attrd_updater -n p -N alpha -D", "mariadb"),
    ("attrd_updater -p -N alpha -n p -Q", "mariadb"),
    ("attrd_updater -S status -n z -v 1", "SysInfo, lxd-info"),
    ("attrd_updater -D -S state -n z", "lxd-info, machine-info"),
    ("crm_resource -Q -r web -z -g cpu", "VirtualDomain, Xen"),
    ("crm_resource -r web -z -p cpu -v 2", "VirtualDomain, Xen"),
    ("crm_resource -Q -r web -z -g cpu", "VirtualDomain, Xen"),
    ("crm_resource --resource=web --utilization --delete-parameter=cpu", "VirtualDomain"),
    ("crm_resource --resource web --meta --get-parameter priority", "pgsqlms"),
    ("crm_resource --resource web --meta --get-parameter notify", "pgsqlms"),
    ("crm_resource -W -r web", "pgsql"),
    ("crm_resource -W -r nothing", "pgsql"),
    ("cibadmin -Q --xpath \"//node_state//nvpair[@name='nothing']\"", "rabbitmq-cluster"),
    ("cibadmin -Q --xpath \"//node_state[@crmd='online']//nvpair[@name='nothing']\"", "rabbitmq-cluster"),
    ("cibadmin -Q >/dev/null", "ocf-shellfuncs"),
    ("crm_mon -1 --output-as=xml >/dev/null", "pgsql"),
    ("stonith_admin -H '*' --output-as xml >/dev/null", "controld"),
];

/// Calls whose results differ from Pacemaker's: call, number of equal calls before it, and our result.
const APART: &[(&str, usize, &str)] = &[
    ("attrd_updater -n y -Q", 3, "attribute deleted, exit status 78"),
    ("attrd_updater -D -S state -n z", 0, "any set is accepted, exit status 0"),
    ("crm_resource -r web -z -p cpu -v 2", 0, "no output"),
    ("crm_resource --resource=web --utilization --delete-parameter=cpu", 0, "no output"),
    (
        "stonith_admin -H '*' --output-as xml >/dev/null",
        0,
        "unsupported: the agent is aborted, see `troubleshooting.md`",
    ),
];

/// Returns our result of a call if it differs from Pacemaker's.
fn expected_difference(place: usize) -> Option<&'static str> {
    let call = CALLS[place].0;
    let before = CALLS[..place].iter().filter(|(earlier, _)| *earlier == call).count();
    APART.iter().find(|(apart, times, _)| *apart == call && *times == before).map(|(_, _, why)| *why)
}

/// Exit status and standard output of a call.
type Answer = (i32, String);

/// Runs all calls, with a pause after each one.
fn answers(hosts: &Hosts, environment: &str, pause: Duration) -> Result<Vec<Answer>, String> {
    let agent = "OCF_RESOURCE_INSTANCE=web OCF_RESKEY_CRM_meta_on_node=alpha LC_ALL=C";
    let mut answers = Vec::new();
    for (call, _) in CALLS {
        let line = format!("export {agent} {environment}; {call} 2>/dev/null; echo \"status $?\"");
        let printed = hosts.run("alpha", &["sh", "-c", &line])?;
        let (out, status) = printed.trim_end().rsplit_once("status ").ok_or("the shell printed no exit status")?;
        answers.push((status.parse().map_err(|_| format!("{call}: {printed}"))?, out.to_owned()));
        std::thread::sleep(pause);
    }
    Ok(answers)
}

/// Compares the results of both systems with each other and with the page. `UPDATE=1` rewrites the page.
pub fn compare() -> Result<(), String> {
    let web = "[resources.web]\nagent = \"ocf:pacemaker:Dummy\"\nprefer = { alpha = 100 }\npriority = 3\n";
    let hosts = Hosts::with_systemd("calls", web, |machine| pacemaker::install_config(machine))?;
    hosts.wait_until_idle("alpha", NODES.len())?;
    let state = hosts.directory.join("bundle/alpha");
    let path = format!("PATH={}/state/agent-commands:$PATH", state.display());
    let ours = answers(&hosts, &format!("{path} PACELINE_SOCKET={}/control.sock", state.display()), Duration::ZERO)?;
    let peer = PacemakerCluster::start(&hosts)??;
    peer.replace_resources(
        "<resources><primitive id=\"web\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\"><meta_attributes \
         id=\"m\"><nvpair id=\"p\" name=\"priority\" value=\"3\"/></meta_attributes></primitive></resources>",
    )?;
    peer.wait_until_idle()?;
    hosts.run("alpha", &["crm_attribute", "-t", "crm_config", "-n", "stonith-enabled", "-v", "true"])?;
    // Pacemaker writes transient attributes to the CIB only after the command has returned.
    let theirs = answers(&hosts, "", Duration::from_millis(200))?;
    let mut differences = String::new();
    for (place, ((call, _), (ours, theirs))) in CALLS.iter().zip(ours.iter().zip(&theirs)).enumerate() {
        if (ours != theirs) != expected_difference(place).is_some() {
            let _ = writeln!(differences, "{call}\n  paceline:  {ours:?}\n  Pacemaker: {theirs:?}");
        }
    }
    if !differences.is_empty() {
        return Err(format!("unexpected differences from Pacemaker, or missing expected ones:\n{differences}"));
    }
    let table = table(&theirs);
    if std::env::var_os("UPDATE").is_some() {
        return std::fs::write(TABLE, table).map_err(|error| error.to_string());
    }
    match std::fs::read_to_string(Path::new(TABLE)) {
        Ok(written) if written == table => Ok(()),
        _ => {
            Err("docs/design/agent-calls.md is out of date: run this test with UPDATE=1 and review the changes"
                .to_owned())
        }
    }
}

fn table(answers: &[Answer]) -> String {
    let mut text = "# Pacemaker commands that agents call\n\n\
        Generated by a test that runs `paceline` and Pacemaker 2.1.5 on the same three hosts. The calls are those of Debian's\n\
        `resource-agents`, in the order in which the test makes them for a resource `web` on the node `alpha`.\n\n\
        | call | agents | exit status | output | `paceline` |\n|---|---|---|---|---|\n"
        .to_owned();
    for (place, ((call, agents), (status, out))) in CALLS.iter().zip(answers).enumerate() {
        let call = call.replace('|', "\\|");
        let out = out.trim_end_matches('\n').replace('|', "\\|").replace('\n', "`<br>`");
        let out = if out.is_empty() { String::new() } else { format!("`{out}`") };
        let _ = writeln!(
            text,
            "| `{call}` | {agents} | {status} | {out} | {} |",
            expected_difference(place).unwrap_or("the same")
        );
    }
    text
}
