//! `paceline cluster`: creates clusters, adds nodes, and manages their daemons and keys.

mod arbiter;
mod backup;
mod join;
pub(super) mod keys;
mod machine;
mod pacemaker;
pub(super) mod path;
mod reboot;
mod restart;
mod unit;

pub(super) use restart::reconnect;
pub(super) use unit::{active_pacemaker, enabled_replacements};

use super::Context;
use super::doctor::DEFAULT_PORT;
use super::new_file::{create_private_dir, expect_writable, write_private_file};
use super::run_options::{RunOptions, always_waits, never_asks, wait_for_node};
use crate::cluster_file::ClusterFile;
use api::FoundingMark;
use certificates::Role;
use client::{FIRST_START_FILE, Failure};
use config::Severity;
use machine::{HostOptions, START_TIMEOUT};
use membership_io::Authority;
use resource_agents_io::watchdog::is_virtual_machine;
use std::fs;
use std::path::{Path, PathBuf};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum ClusterCommand {
    /// Create a cluster on this host, or the files for all nodes of a cluster file
    #[command(mut_args(never_asks))]
    #[command(mut_arg("wait", |it| it.help("Wait until this node is online and the cluster is idle")))]
    Init {
        /// Name of the new cluster; with --out or --replace-pacemaker, a cluster file
        #[arg(value_name = "NAME|FILE")]
        what: String,
        /// Create a directory for each node of the cluster file in DIR, to be copied to the hosts by hand; DIR must be
        /// empty or not exist
        #[arg(long, value_name = "DIR", conflicts_with_all = ["node_name", "address", "no_start", "directory"])]
        out: Option<PathBuf>,
        #[command(flatten)]
        machine: HostOptions,
    },
    /// Invite hosts to this cluster, and wait until they join
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Invite(join::Invite),
    /// Join a cluster that has invited this host; the invitation comes from a prompt or standard input
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Join(join::Join),
    /// Start the daemon on this host
    #[command(mut_args(never_asks))]
    #[command(mut_arg("wait", |it| it.help("Wait until this node is online and the cluster is idle")))]
    Start(RunOptions),
    /// Restart the daemons one after the other, for example after an upgrade: services continue to run
    #[command(mut_args(always_waits))]
    Restart(restart::Restart),
    /// Reboot the hosts one after the other, for example to upgrade them: their services first move to other nodes
    #[command(mut_arg("wait", |it| it.help("Wait until the cluster is idle; reboots are always awaited")))]
    Reboot(reboot::Reboot),
    /// Use all features of a new release, once all nodes run it: then they cannot return to an earlier one
    #[command(mut_args(never_asks))]
    Upgrade(restart::Upgrade),
    /// Stop nodes: their services move to other nodes, or stop with the last node
    #[command(mut_arg("wait", |it| it.help("Wait until the nodes have left, and their services have moved or stopped")))]
    Stop(unit::Stop),
    /// Start the daemon at boot
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Enable(RunOptions),
    /// Do not start the daemon at boot
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Disable(RunOptions),
    /// Remove this host from its cluster permanently, and delete its files
    #[command(mut_args(always_waits))]
    Destroy(unit::Destroy),
    /// Back up the cluster file, the secrets, the certificate authority and the revocations to one file
    #[command(mut_args(always_waits))]
    Backup(backup::Backup),
    /// Set up this host as an existing node of the cluster, from a backup
    #[command(mut_arg("wait", |it| it.help("Wait until this node is online and the cluster is idle")))]
    Restore(backup::Restore),
    /// Manage the certificates of nodes, and the authority that signs them
    #[command(subcommand)]
    Keys(keys::KeyCommand),
}

pub(crate) fn run(command: ClusterCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        ClusterCommand::Init { what, out: Some(out), machine } => make_bundle(Path::new(&what), out, &machine, context),
        ClusterCommand::Init { what, out: None, machine } => create_cluster(&what, &machine, context),
        ClusterCommand::Invite(args) => join::invite(&args, context),
        ClusterCommand::Join(args) => join::join(&args, context),
        ClusterCommand::Start(how) => {
            unit::expect_no_pacemaker(context)?;
            unit::control_daemon("start", how, context)?;
            if how.dry_run {
                return Ok(());
            }
            let mut client = machine::connect_after_start(context)?;
            if how.wait { wait_for_node(&mut client, None, context) } else { Ok(()) }
        }
        ClusterCommand::Restart(args) => restart::restart(args, context),
        ClusterCommand::Reboot(args) => reboot::run(args, context),
        ClusterCommand::Upgrade(args) => restart::upgrade(&args, context),
        ClusterCommand::Stop(args) => unit::stop_nodes(args, context),
        ClusterCommand::Enable(how) => {
            unit::expect_no_pacemaker(context)?;
            unit::control_daemon("enable", how, context)
        }
        ClusterCommand::Disable(how) => unit::control_daemon("disable", how, context),
        ClusterCommand::Destroy(args) => unit::destroy_node(&args, context),
        ClusterCommand::Backup(args) => backup::backup(&args, context),
        ClusterCommand::Restore(args) => backup::restore(&args, context),
        ClusterCommand::Keys(command) => keys::run(command, context),
    }
}

/// Creates a cluster with this host as its first node. Without `--replace-pacemaker`, it is the only one at first.
fn create_cluster(what: &str, machine: &HostOptions, context: &Context<'_>) -> Result<(), Failure> {
    let given = Path::new(what);
    if given.is_file() && !machine.replace_pacemaker {
        return Err(Failure::usage(format!("{what} is a file")).hint(
            "to create the files for its nodes, add --out DIR; to create a cluster on this host, give a new name",
        ));
    }
    machine.expect_fresh()?;
    machine.check_host(DEFAULT_PORT, context)?;
    let node = machine.name()?;
    let file = if machine.replace_pacemaker {
        let file = ClusterFile::read(given)?;
        let config = file.check(context.output)?;
        client::expect_no_secrets(config)?;
        if is_virtual_machine() {
            machine::expect_accepted_pause(config, &node)?;
        }
        pacemaker::expect_replaceable(Some(config))?;
        pacemaker::adapt_file(&file.text, &node)?
    } else {
        format!("[cluster]\nname = {what:?}\n\n[nodes.{node}]\naddresses = [\"{}\"]\n", machine.address()?)
    };
    let parsed = config::parse(&file);
    if let Some(problem) = parsed.problems.iter().find(|problem| problem.severity == Severity::Error) {
        return Err(Failure::usage(format!("no cluster was created: {}", problem.message)));
    }
    let Some((cluster, address)) =
        parsed.config.and_then(|config| Some((config.cluster.name, config.nodes.get(&node)?.addresses.join(", "))))
    else {
        return Err(Failure::refused(format!("no cluster was created: {what} has no node {node}"))
            .hint("specify the node of this host with --name"));
    };
    if machine.how.dry_run {
        return machine.end_dry_run(&format!("create the cluster {cluster} with the node {node} ({address})"), context);
    }
    let keys = |error| Failure::refused("cannot create the keys").because(error);
    let authority = Authority::create(&cluster).map_err(keys)?;
    let issued = authority.issue(&node).map_err(keys)?;
    create_private_dir(&machine.directory)?;
    authority.save(&machine.directory.join("ca")).map_err(keys)?;
    machine.write_node_files(&node, &issued, &file, Some(&FoundingMark::default()))?;
    let last_state = machine.stop_pacemaker(context)?;
    if machine.start_daemon(context)? {
        if let Some(state) = last_state {
            let mut client = machine::connect_after_start(context)?;
            state.take_over(true, &mut client, context)?;
            // Finds the running services. Before that, no other host can be invited.
            client.wait_idle(START_TIMEOUT)?;
        }
        context.output.line(&format!("{node} ({address}) is the first node of the cluster {cluster}"));
        machine.wait(context)?;
    }
    context.output.print("\nNext:\n  paceline cluster invite    on this host, to add another one\n");
    Ok(())
}

fn make_bundle(file: &Path, out: PathBuf, host: &HostOptions, context: &Context<'_>) -> Result<(), Failure> {
    let file = ClusterFile::read(file)?;
    let config = file.check(context.output)?;
    if let Some(node) = host.name().ok().filter(|_| is_virtual_machine()) {
        machine::expect_accepted_pause(config, &node)?;
    }
    client::expect_no_secrets(config)?;
    expect_empty_dir(&out)?;
    if host.how.dry_run {
        return context.end_dry_run(&format!("create the keys and files of all nodes in {}", out.display()));
    }

    let keys = |error| Failure::refused("cannot create the keys").because(error);
    let authority =
        Authority::create(&config.cluster.name).map_err(keys)?.with_validity(config.cluster.certificate_validity);
    create_private_dir(&out)?;
    let home = out.join("ca");
    create_private_dir(&home)?;
    authority.save(&home).map_err(keys)?;
    let first = config.ring_nodes().map(|it| &it.name).next().expect("a valid file has a member");
    create_private_dir(&out.join(first.as_str()))?;
    authority.save(&out.join(first.as_str()).join("ca")).map_err(keys)?;
    let for_remote = config::file_for_remote_nodes(&file.text);
    for node in config.nodes.keys() {
        let home = out.join(node.as_str());
        create_private_dir(&home)?;
        let role = Role::in_config(config, node);
        authority.issue_as(node, role).and_then(|issued| issued.save(&home.join("keys"))).map_err(keys)?;
        if role == Role::Member {
            write_private_file(&home.join("keys").join(FoundingMark::FILE), FoundingMark::default().to_json())?;
        }
        write_private_file(
            &home.join(FIRST_START_FILE),
            if config.is_remote(node) { &for_remote } else { &file.text },
        )?;
        write_private_file(&home.join("local.toml"), local_file(node.as_str()))?;
    }
    let shown = out.display();
    let names: Vec<&str> = config.nodes.keys().map(|node| node.as_str()).collect();
    context.output.print(&format!(
        "created {shown}/ca and one directory for each of {}\n\n\
         1. copy {shown}/NODE to /etc/paceline of each host (owner root, mode 0700); {first} gets the authority\n\
         2. start pacelined there\n\
         3. replace the keys that have left this host: paceline cluster keys replace-authority\n",
        names.join(", ")
    ));
    Ok(())
}

fn local_file(node: &str) -> String {
    format!(
        "# Settings of this host. Settings that all nodes share are in the cluster file.\n\
         node = \"{node}\"\n\n\
         # Read only at the first start. Afterwards, the cluster stores its cluster file: `paceline config edit`.\n\
         cluster-file = \"{FIRST_START_FILE}\"\n\n\
         # Paths are relative to the directory of this file.\n\
         keys-directory = \"keys\"\n\
         state-directory = \"/var/lib/paceline\"\n\
         control-socket = \"/run/paceline/control.sock\"\n"
    )
}

/// Fails unless keys can be written to this directory.
fn expect_empty_dir(out: &Path) -> Result<(), Failure> {
    let shown = out.display();
    expect_writable(out)?;
    if !out.exists() {
        return Ok(());
    }
    match fs::read_dir(out).map_err(|error| Failure::cannot("read", out, error))?.next() {
        Some(_) => Err(Failure::refused(format!("{shown} is not empty, and keys are never overwritten"))
            .hint("name a new directory with --out")),
        None => Ok(()),
    }
}
