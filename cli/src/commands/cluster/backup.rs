//! `paceline cluster backup` and `restore`: the cluster file, the authority that signs the keys of nodes, and the
//! revocations and removals, in one file. With it, any host can replace any node.

use super::machine::HostOptions;
use super::{create_private_dir, write_private_file};
use crate::archive::{Writer, unpack};
use crate::client::REPLY_TIMEOUT;
use crate::commands::Context;
use crate::commands::new_file::{confirm_path, write_atomically};
use crate::commands::question::{Subject, host_name};
use crate::commands::run_options::RunOptions;
use crate::failure::Failure;
use api::control::{ControlRequest, ControlResponse};
use api::{Founding, FoundingMark};
use membership_io::{Authority, CertificateRole};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::path::{Path, PathBuf};

const CLUSTER_FILE: &str = "cluster.toml";

/// File names of the authority, as in [`Authority::save`].
const AUTHORITY_FILES: [&str; 2] = ["ca.pem", "ca.key"];

#[derive(clap::Args, Debug)]
pub(crate) struct Backup {
    /// File to write; replacing one needs a confirmation
    file: PathBuf,
    /// Directory of the cluster's certificate authority
    #[arg(long, value_name = "DIR", default_value = "/etc/paceline/ca")]
    ca: PathBuf,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Restore {
    /// File written by `paceline cluster backup`
    file: PathBuf,
    /// Keep the key of the certificate authority on this host; one host of the cluster needs it to invite others
    #[arg(long)]
    with_authority: bool,
    #[command(flatten)]
    machine: HostOptions,
}

pub(super) fn backup(args: &Backup, context: &Context<'_>) -> Result<(), Failure> {
    Authority::load(&args.ca).map_err(|error| {
        Failure::refused("nothing was backed up: cannot load the cluster's certificate authority").because(error).hint(
            "run this on the host where the cluster was created, or specify the directory of its authority with --ca",
        )
    })?;
    let mut client = context.connect()?;
    let (text, _) = client.request_config_text()?;
    let mark = match client.request(&ControlRequest::Revocations, REPLY_TIMEOUT)? {
        ControlResponse::Revocations { revoked, removed } => {
            FoundingMark { founding: Founding::Restore, revoked, removed }
        }
        other => return Err(Failure::unexpected(&other)),
    };
    let shown = args.file.display();
    confirm_path(&args.file, args.how, &mut client)?;
    if args.how.dry_run {
        return context.end_dry_run(&format!("write a backup to {shown}"));
    }
    write_atomically(&args.file, |path| {
        let mut archive = Writer::create(path, "paceline-backup")?;
        archive.add(CLUSTER_FILE, text.as_bytes())?;
        archive.add(FoundingMark::FILE, mark.to_json().as_bytes())?;
        for name in AUTHORITY_FILES {
            archive.add(name, &fs::read(args.ca.join(name))?)?;
        }
        archive.finish()
    })?;
    context.output.print(&format!(
        "{shown} contains the cluster file and the key of the certificate authority. Anyone who has it can join the \
         cluster and read its passwords: keep it in a safe place that is not on a node.\nOn a new host: paceline \
         cluster restore {shown} --name NODE\n"
    ));
    Ok(())
}

pub(super) fn restore(args: &Restore, context: &Context<'_>) -> Result<(), Failure> {
    let Restore { file, with_authority, machine } = args;
    machine.expect_fresh()?;
    let files = read_backup(file)?;
    let text = &files[CLUSTER_FILE];
    let config = config::parse(text)
        .config
        .ok_or_else(|| Failure::refused(format!("this version cannot read the cluster file in {}", file.display())))?;
    let mark: FoundingMark = serde_json::from_str(&files[FoundingMark::FILE])
        .map_err(|error| Failure::cannot("read the revoked certificates in", file, error))?;
    machine.check_host(config.cluster.port, context)?;
    let node = machine.name()?;
    if !config.nodes.contains_key(&node) {
        let names: Vec<&str> = config.nodes.keys().map(|node| node.as_str()).collect();
        return Err(Failure::refused(format!("the cluster {} has no node {node}", config.cluster.name))
            .hint(format!("specify the node of this host with --name: {}", names.join(", "))));
    }
    if machine.has_address() {
        let addresses = config.nodes[&node].addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        return Err(Failure::usage(format!("cannot change the address of {node}: the cluster file has {addresses}"))
            .hint("configure one of them on this host, or first change the cluster file in the running cluster"));
    }
    if machine.how.dry_run {
        return machine.end_dry_run(&format!("make this host {node} of the cluster {}", config.cluster.name), context);
    }
    if !machine.how.yes {
        let danger = format!(
            "This host becomes {node}. The cluster then treats {node} as restarted, and starts its services.\n\
             If the previous host of {node} still runs, two copies of a service will write to the same data and destroy \
             it.\nMake sure that it is off, and stays off, before you continue.\n"
        );
        let subject = Subject { host: host_name(), cluster: Some(config.cluster.name.clone()) };
        subject.confirm_by_text(&danger, "the name of the node", node.as_str(), "this host was not changed")?;
    }
    create_private_dir(&machine.directory)?;
    let directory = machine.directory.join("ca");
    let authority = restore_authority(&directory, &files)?;
    let role = CertificateRole::in_config(&config, &node);
    let mark = (role == CertificateRole::Member).then_some(mark);
    let keys =
        authority.issue_as(&node, role).map_err(|error| Failure::refused("cannot create the keys").because(error))?;
    machine.write_node_files(&node, &keys.key_files(), text, mark.as_ref())?;
    if !with_authority {
        fs::remove_dir_all(&directory).map_err(|error| {
            Failure::refused(format!(
                "cannot delete the key of the certificate authority: delete {} by hand",
                directory.display()
            ))
            .because(error)
        })?;
    }
    let last_state = machine.stop_pacemaker(context)?;
    if machine.start_daemon(context)? {
        if let Some(state) = last_state {
            state.take_over(false, &mut context.connect()?, context)?;
        }
        context.output.line(&format!("{node} is a node of the cluster {} again", config.cluster.name));
        machine.wait(context)?;
    }
    Ok(())
}

/// Returns the files in a backup by name. All required files are present.
fn read_backup(path: &Path) -> Result<BTreeMap<String, String>, Failure> {
    let failed = || Failure::refused(format!("{} is not a cluster backup", path.display()));
    let files = File::open(path).and_then(unpack).map_err(|error| failed().because(error))?;
    let texts = files.into_iter().filter_map(|(name, text)| Some((name, String::from_utf8(text).ok()?)));
    let texts: BTreeMap<String, String> = texts.collect();
    match [CLUSTER_FILE, FoundingMark::FILE].iter().chain(&AUTHORITY_FILES).find(|name| !texts.contains_key(**name)) {
        Some(missing) => Err(failed().because(format!("{missing} is missing"))),
        None => Ok(texts),
    }
}

/// Writes the authority to this directory and loads it.
fn restore_authority(directory: &Path, files: &BTreeMap<String, String>) -> Result<Authority, Failure> {
    create_private_dir(directory)?;
    for name in AUTHORITY_FILES {
        write_private_file(&directory.join(name), &files[name])?;
    }
    Authority::load(directory)
        .map_err(|error| Failure::refused("the authority in the backup cannot be used").because(error))
}
