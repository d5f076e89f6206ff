//! Runs the playbook of `docs/install/ansible.md` on empty hosts: two members and a remote node.

use super::documents::read_files;
use crate::harness::hosts::{Hosts, NODES};
use crate::harness::{page, systemd_host};
use crate::interfaces::stored_secrets::expect_in_no_file;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::process::Command;

pub const FILES: &[&str] = &[systemd_host::NSPAWN, "/usr/bin/ansible-playbook"];

/// Replacement for ssh. Its last arguments are the host and the command.
const SSH: &str = r#"#!/bin/sh
shift $(($# - 2))
pid=$(cat "${0%/*}/$1.pid")
exec nsenter -a -t $(cat /proc/$pid/task/$pid/children) env -i PATH=/usr/sbin:/usr/bin sh -c "$2"
"#;

const INVENTORY: &str = "[paceline]\nalpha\nbeta paceline_address=10.77.0.2\ngamma paceline_remote=true\n\
                         [all:vars]\nansible_user=root\nansible_python_interpreter=/usr/bin/python3\n";

const CLUSTER: &str = r#"[cluster]
name = "shop"
token = "3s"
[nodes]
alpha = { addresses = ["10.77.0.1"] }
beta = { addresses = ["10.77.0.2"] }
gamma = { addresses = ["10.77.0.3"], role = "remote" }
[quorum]
two-node = true
[properties]
fencing-action = "off"
[fencing.strip]
agent = "fence_apc"
nodes = ["alpha", "beta", "gamma"]
params = { ip = "10.9.0.1", username = "fence", password = "${secret:strip}" }
[resources.{{ service | default('web') }}]
run = "sleep infinity"
"#;

const PASSWORD: &str = "Hx4Planted";

/// Runs the playbook, and fails unless it exits with `code` and prints `text`. Returns the number of changed hosts.
fn play(hosts: &Hosts, options: &str, code: i32, text: &str) -> Result<usize, String> {
    let line = format!(
        "ansible-playbook -v -i inventory site.yml -e vault_strip_password={PASSWORD} \
         -e paceline_package=$(ls $PWD/package/*.deb) {options} 2>&1"
    );
    let ended = Command::new("sh")
        .args(["-c", &line])
        .current_dir(&hosts.directory)
        .env("ANSIBLE_ROLES_PATH", concat!(env!("CARGO_MANIFEST_DIR"), "/../../packaging/ansible/roles"))
        .env("ANSIBLE_SSH_EXECUTABLE", hosts.directory.join("ssh"))
        .env("HOME", &hosts.directory)
        .env("LC_ALL", "C.UTF-8")
        .output()
        .map_err(|error| error.to_string())?;
    let output = String::from_utf8_lossy(&ended.stdout);
    if ended.status.code() != Some(code) || !output.contains(text) || output.contains(PASSWORD) {
        return Err(format!("`{options}` must exit with {code}, and print {text:?} but no password:\n{output}"));
    }
    Ok(output.lines().filter(|line| line.contains(" changed=") && !line.contains(" changed=0")).count())
}

fn expect_changes(hosts: &Hosts, options: &str, text: &str, expected: usize) -> Result<(), String> {
    let changed = play(hosts, options, 0, text)?;
    if changed == expected { Ok(()) } else { Err(format!("`{options}` changed {changed} hosts, not {expected}")) }
}

fn empty_hosts() -> Result<Hosts, String> {
    let hosts = Hosts::with_package("ansible", page::write_files)?;
    let write = || {
        let files = read_files(include_str!("../../../docs/install/ansible.md")).into_iter();
        for (name, text) in files.chain([("ssh", SSH), ("inventory", INVENTORY), ("cluster.toml", CLUSTER)]) {
            fs::write(hosts.directory.join(name), text)?;
        }
        fs::set_permissions(hosts.directory.join("ssh"), fs::Permissions::from_mode(0o755))
    };
    write().map_err(|error| error.to_string())?;
    Ok(hosts)
}

fn expect_online(hosts: &Hosts) -> Result<(), String> {
    NODES.iter().try_for_each(|node| hosts.run("beta", &["paceline", "wait", node, "online"]).map(drop))
}

pub fn two_runs() -> Result<(), String> {
    let hosts = empty_hosts()?;
    expect_changes(&hosts, "", "is active as configuration", 3)?;
    expect_online(&hosts)?;
    hosts.run("beta", &["paceline", "wait", "web", "started"])?;
    expect_changes(&hosts, "", "already has this value", 0)?;
    expect_in_no_file(&hosts, &NODES, PASSWORD)
}

/// The active file has `two-node`, which the third member ends.
pub fn third_member() -> Result<(), String> {
    let hosts = empty_hosts()?;
    let write = |name, text: String| fs::write(hosts.directory.join(name), text).map_err(|error| error.to_string());
    write("inventory", INVENTORY.replace("gamma paceline_remote=true\n", ""))?;
    write("cluster.toml", CLUSTER.replace("gamma =", "#").replace(", \"gamma\"", ""))?;
    expect_changes(&hosts, "", "", 2)?;
    write("inventory", INVENTORY.replace(" paceline_remote=true", ""))?;
    write("cluster.toml", CLUSTER.replace(", role = \"remote\"", "").replace("two-node = true", ""))?;
    expect_changes(&hosts, "", "", 2)?;
    expect_online(&hosts)
}

/// Check mode, changes, bad input, and hosts that have lost their disks.
pub fn later_runs() -> Result<(), String> {
    let mut hosts = empty_hosts()?;
    hosts.run("gamma", &["dpkg", "--purge", "paceline"])?;
    expect_changes(&hosts, "--check", "would become the node gamma", 3)?;
    hosts.run("alpha", &["test", "!", "-e", "/etc/paceline/local.toml"])?;
    expect_changes(&hosts, "", "", 3)?;
    hosts.run("beta", &["sh", "-c", "echo unused | paceline secret set old"])?;
    let others = r#"-e service=shop -e paceline_delete_other_secrets=true -e "{vault_strip_password: '{\"a\":1}'}""#;
    expect_changes(&hosts, "--check -e service=shop", "shop", 1)?;
    expect_changes(&hosts, &format!("--check {others}"), "would set the secret strip", 1)?;
    play(&hosts, "-e vault_strip_password=", 2, "the value is empty")?;
    play(&hosts, "-e service=a.b", 2, "error")?;
    expect_changes(&hosts, "", "", 0)?;
    expect_changes(&hosts, others, "the secret old is deleted", 1)?;
    hosts.run("beta", &["sh", "-c", r#"echo '{"a":1}' | paceline secret set strip | grep 'nothing changed'"#])?;

    for (lost, witness) in [("beta", "alpha"), ("alpha", "beta")] {
        hosts.cut_power(lost)?;
        hosts.run(witness, &["paceline", "wait", lost, "offline"])?;
        hosts.replace(lost, page::write_files)?;
        play(&hosts, &format!("--limit {lost}"), 2, "No cluster was created")?;
        if lost == "beta" {
            play(&hosts, &format!("{others} -e paceline_address=10.77.0.99"), 2, "cannot use UDP port")?;
            expect_changes(&hosts, others, "", 1)?;
            expect_online(&hosts)?;
        }
    }
    play(&hosts, others, 2, "replace-authority").map(drop)
}
