//! Pacemaker with `pacemaker-remoted`, for the benchmark of remote nodes.

use super::{Manager, Size, address, prepare_member, resources, write_program};
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::pacemaker::{CONFIG_FILE, corosync_config, install_config};
use crate::harness::programs::run;
use std::fmt::Write;
use std::time::Duration;

/// Monitor of each connection. Only it notices the loss of a remote node; `pcs` sets an interval of a minute.
const MONITOR: &str = "name='monitor' interval='2s' timeout='5s'";

/// Key of the connections.
const KEY: &str = "benchmark";

/// Fence agent of the hosts, with the metadata that Pacemaker requires.
const FENCE_AGENT: &str = r#"#!/bin/sh
input=$(cat)
case $input in
*action=metadata*) echo '<resource-agent name="fence_bench"><parameters><parameter name="plug"/></parameters>
<actions><action name="on"/><action name="off"/></actions></resource-agent>' ;;
*) echo "$input" | "$(echo "$input" | sed -n 's/^directory=//p')/agents/fence_hosts" ;;
esac
"#;

pub struct Pacemaker {
    pub token: Duration,
}

fn pairs(id: &str, pairs: &[(&str, &str)]) -> String {
    pairs.iter().map(|(name, value)| format!("<nvpair id='{id}-{name}' name='{name}' value='{value}'/>")).collect()
}

/// Returns the CIB, with `directory` as that of the hosts.
fn cib(size @ Size { count, .. }: Size, directory: &str) -> String {
    let nodes = NODES.iter().map(|node| (*node).to_owned()).chain((0..count).map(|at| format!("r{at}")));
    let device = pairs("power", &[("directory", directory), ("pcmk_host_list", &nodes.collect::<Vec<_>>().join(" "))]);
    let mut primitives = format!(
        "<primitive id='power' class='stonith' type='fence_bench'><instance_attributes id='power-i'>{device}\
         </instance_attributes></primitive>"
    );
    for at in 0..count {
        let _ = write!(
            primitives,
            "<primitive id='r{at}' class='ocf' provider='pacemaker' type='remote'><instance_attributes id='r{at}-i'>{}\
             </instance_attributes><operations><op id='r{at}-m' {MONITOR}/></operations></primitive>",
            pairs(&format!("r{at}"), &[("server", &address(at))])
        );
    }
    let mut locations = String::new();
    for (name, nodes) in resources(size) {
        let monitor = format!("<operations><op id='{name}-m' name='monitor' interval='1h'/></operations>");
        let _ =
            write!(primitives, "<primitive id='{name}' class='ocf' provider='bench' type='File'>{monitor}</primitive>");
        for (node, score) in nodes {
            let place = format!("node='r{node}' score='{score}' resource-discovery='exclusive'");
            let _ = write!(locations, "<rsc_location id='{name}-r{node}' rsc='{name}' {place}/>");
        }
    }
    // The hosts share two cores, so Pacemaker must not slow down because of their load.
    let options = [("stonith-action", "off"), ("load-threshold", "100000%"), ("cluster-ipc-limit", "100000")];
    format!(
        "<cib validate-with='pacemaker-3.8' admin_epoch='0' epoch='1' num_updates='0'><configuration><crm_config>\
         <cluster_property_set id='options'>{}</cluster_property_set></crm_config><nodes/><resources>{primitives}\
         </resources><constraints>{locations}</constraints></configuration><status/></cib>",
        pairs("option", &options)
    )
}

impl Manager for Pacemaker {
    fn prepare(&self, size: Size) -> Result<Hosts, String> {
        let hosts = Hosts::with_systemd("remote-peer", "", |machine| {
            prepare_member(machine)?;
            install_config(machine)?;
            machine.write(CONFIG_FILE, &corosync_config(&NODES, Some(self.token)))?;
            machine
                .write("etc/systemd/system/pacelined.service.d/wait.conf", "[Unit]\nConditionPathExists=/never\n")?;
            machine.write("etc/default/pacemaker", "PCMK_ipc_buffer=16000000\n")?;
            write_program(&machine.file("usr/sbin/fence_bench"), FENCE_AGENT)
        })?;
        let directory = hosts.directory.display().to_string();
        // The package cannot be installed next to that of the members.
        let unpack = "apt-get download -qq pacemaker-remote; dpkg-deb -x pacemaker-remote_*.deb peer";
        run("sh", &["-ec", &format!("cd {directory}; {unpack}; printf {KEY} >authkey")])?;
        std::fs::write(hosts.directory.join("cib.xml"), cib(size, &directory)).map_err(|error| error.to_string())?;
        let install = format!(
            "cd {directory}; install -D -m 644 authkey /etc/pacemaker/authkey\n\
             install -o hacluster -g haclient -m 600 cib.xml /var/lib/pacemaker/cib"
        );
        NODES.iter().try_for_each(|node| hosts.run(node, &["sh", "-ec", &install]).map(drop))?;
        Ok(hosts)
    }

    fn remote_daemon(&self, _: &str) -> String {
        "PCMK_logfile=none PCMK_authkey_location=@DIRECTORY@/authkey @DIRECTORY@/peer/usr/sbin/pacemaker-remoted"
            .to_owned()
    }

    fn units(&self) -> &'static str {
        "corosync pacemaker"
    }

    fn wait_until_idle(&self, hosts: &Hosts) -> Result<String, String> {
        hosts.run("alpha", &["crm_resource", "--wait", "--timeout=300"])?;
        let reply = hosts.run("alpha", &["crmadmin", "--dc_lookup"])?;
        Ok(reply.split_whitespace().last().unwrap_or_default().to_owned())
    }
}
