//! `paceline cluster backup` and `restore`: the cluster file, the authority that signs the keys of nodes, the
//! revocations and removals, the overrides and the secrets, in one file. With it, any host can replace any node.

use super::machine::HostOptions;
use super::{create_private_dir, write_private_file};
use crate::commands::Context;
use crate::commands::new_file::{confirm_path, is_planted};
use crate::commands::question::{Subject, host_name};
use crate::commands::run_options::RunOptions;
use crate::commands::secret::{request_secrets, request_values};
use api::control::{ControlRequest, ControlResponse};
use api::replication::REPLICATION;
use api::{ClusterMemory, Founding, FoundingMark, LOST_RECORD};
use certificates::Role;
use client::archive::{pack, unpack};
use client::{Failure, REPLY_TIMEOUT};
use config::stored::{PRESENT, migrate};
use config::{Config, Container, SecretValue, SecretValues, TargetRole};
use membership_io::{Authority, durable};
use resource_agents_io::SecretKey;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::net::{IpAddr, UdpSocket};
use std::path::{Path, PathBuf};

const CLUSTER_FILE: &str = "cluster.toml";

const TRUST_LIST: &str = "trust.json";

/// Only file of a backup with a key. It has all others, encrypted like secrets.
const SEALED_FILE: &str = "encrypted";

/// File names of the authority, as in [`Authority::save`].
const AUTHORITY_FILES: [&str; 2] = ["ca.pem", "ca.key"];

#[derive(clap::Args, Debug)]
pub(crate) struct Backup {
    /// File to write; replacing one needs a confirmation
    file: PathBuf,
    /// Directory of the cluster's certificate authority
    #[arg(long, value_name = "DIR", default_value = "/etc/paceline/ca")]
    ca: PathBuf,
    /// File with the key that encrypts the backup; a missing file is created. Required if the cluster has secrets
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Restore {
    /// File written by `paceline cluster backup`
    file: PathBuf,
    /// Keep the key of the certificate authority on this host; one host of the cluster needs it to renew
    /// certificates and invite hosts
    #[arg(long)]
    with_authority: bool,
    /// File with the key that decrypts the backup
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
    /// Skip the secrets in the backup: other nodes still have them, or you set them again
    #[arg(long)]
    without_secrets: bool,
    #[command(flatten)]
    machine: HostOptions,
}

pub(super) fn backup(args: &Backup, context: &Context<'_>) -> Result<(), Failure> {
    let trust = super::keys::load_authority(&args.ca, context)?.trust_list().clone();
    let mut client = context.connect()?;
    let mut mark = match client.request(&ControlRequest::Revocations, REPLY_TIMEOUT)? {
        ControlResponse::Revocations { format, memory, revoked, removed } => {
            FoundingMark { founding: Founding::Restore, revoked, removed, secrets: None, format, memory }
        }
        other => return Err(Failure::unexpected(&other)),
    };
    let (text, _) = client.request_config_text()?;
    // The audit log records each export, so all checks come before it.
    let listed = request_secrets(&mut client)?;
    check_key(args, listed.iter().any(|it| it.is_set))?;
    for name in listed.iter().filter(|it| !it.is_set).map(|it| &it.name) {
        context.output.note(&format!("the backup lacks the missing secret {name}; run: paceline secret set {name}"));
    }
    let shown = args.file.display();
    confirm_path(&args.file, args.how, &mut client)?;
    if args.how.dry_run {
        return context.end_dry_run(&format!("write a backup to {shown}"));
    }
    let secrets = request_values(&mut client)?;
    // A secret may have been set since.
    check_key(args, !secrets.is_empty())?;
    mark.secrets = args.key.as_deref().map(|key| seal_secrets(key, &secrets)).transpose()?.flatten();
    let read = |name| {
        fs::read_to_string(args.ca.join(name)).map_err(|error| Failure::cannot("read", &args.ca.join(name), error))
    };
    let trust = serde_json::to_string(&trust).expect("the list can be written as JSON");
    let mut files = vec![(CLUSTER_FILE, text), (FoundingMark::FILE, mark.to_json()), (TRUST_LIST, trust)];
    for name in AUTHORITY_FILES {
        files.push((name, read(name)?));
    }
    if let Some(key) = &args.key {
        let named = files.drain(..).map(|(name, text)| (name.parse().expect("a valid name"), SecretValue::new(text)));
        files = Vec::from_iter(seal_secrets(key, &named.collect())?.map(|sealed| (SEALED_FILE, sealed)));
    }
    let archive =
        pack("paceline-backup", &Vec::from_iter(files.into_iter().map(|(name, text)| (name, text.into_bytes()))));
    write_private_file(&args.file, archive.map_err(|error| Failure::cannot("write", &args.file, error))?)?;
    context.output.print(&match args.key.as_deref().map(Path::display) {
        Some(key) => format!(
            "{shown} is encrypted, and cannot be restored without {key}. Keep the two apart, and not on a node.\nOn a \
             new host: paceline cluster restore {shown} --key {key} --name NODE\n"
        ),
        None => format!(
            "{shown} is not encrypted. Anyone who has it can join the cluster and read its passwords: keep it in a safe \
             place that is not on a node, or add --key.\nOn a new host: paceline cluster restore {shown} --name NODE\n"
        ),
    });
    Ok(())
}

/// Fails unless the secrets can be encrypted with the given key.
fn check_key(args: &Backup, has_secrets: bool) -> Result<(), Failure> {
    let place = |path: &Path| {
        path.canonicalize().ok().or_else(|| Some(path.with_file_name(".").canonicalize().ok()?.join(path.file_name()?)))
    };
    match &args.key {
        None if !has_secrets => Ok(()),
        None => Err(Failure::usage("nothing was backed up: the secrets of the cluster need a key")
            .hint("add --key FILE; a missing file is created")),
        Some(key) if place(key).is_none() => Err(Failure::cannot("write", key, "its directory does not exist")),
        Some(key) if place(key) == place(&args.file) => Err(Failure::usage("the backup would replace its own key")),
        Some(key) if is_planted(key) => {
            Err(Failure::cannot("use", key, "another user has created it in a shared directory"))
        }
        Some(key) if key.exists() => SecretKey::load(key).map(drop).map_err(|error| Failure::cannot("use", key, error)),
        Some(_) => Ok(()),
    }
}

/// Encrypts the secrets, if there are any, with the key in this file. Creates a missing file.
fn seal_secrets(key: &Path, secrets: &SecretValues) -> Result<Option<String>, Failure> {
    if !key.exists() {
        write_private_file(key, format!("{}\n", SecretKey::generate().to_text().expose()))?;
    }
    let key = SecretKey::load(key).map_err(|error| Failure::cannot("use", key, error))?;
    Ok((!secrets.is_empty()).then(|| key.seal(secrets)))
}

/// Decrypts the secrets of a backup, if they are wanted.
fn open_secrets(args: &Restore, sealed: Option<String>) -> Result<Option<SecretValues>, Failure> {
    let Some(sealed) = sealed.filter(|_| !args.without_secrets) else { return Ok(None) };
    let path = args.key.as_deref().ok_or_else(|| {
        Failure::usage("this host was not changed: the secrets in the backup need their key")
            .hint("add --key FILE; if other nodes still run, or the key is lost: --without-secrets")
    })?;
    let secrets = SecretKey::load(path).and_then(|key| key.open(&sealed));
    secrets.map(Some).map_err(|error| Failure::cannot("decrypt the secrets with", path, error))
}

pub(super) fn restore(args: &Restore, context: &Context<'_>) -> Result<(), Failure> {
    let Restore { file, with_authority, machine, .. } = args;
    machine.expect_fresh()?;
    let files = read_backup(file, args.key.as_deref())?;
    let mut mark: FoundingMark = serde_json::from_str(&files[FoundingMark::FILE])
        .map_err(|error| Failure::cannot("read the revoked certificates in", file, error))?;
    let text = &migrate(&files[CLUSTER_FILE], mark.format.take().unwrap_or(membership::FIRST_PROTOCOL), PRESENT);
    let config = config::parse_stored(text)
        .config
        .ok_or_else(|| Failure::refused(format!("this version cannot read the cluster file in {}", file.display())))?;
    let memory = mark.memory.get_or_insert_with(|| {
        context.output.note("this backup has no overrides: after a restore of all nodes, disabled resources start");
        assume_databases(&config).into()
    });
    disable_users_of_volumes(&config, memory, context);
    machine.check_host(config.cluster.port, context)?;
    let node = machine.name()?;
    if !config.nodes.contains_key(&node) {
        let names: Vec<&str> = config.nodes.keys().map(|node| node.as_str()).collect();
        return Err(Failure::refused(format!("the cluster {} has no node {node}", config.cluster.name))
            .hint(format!("specify the node of this host with --name: {}", names.join(", "))));
    }
    if config.is_remote(&node) && (args.key.is_some() || *with_authority) {
        return Err(Failure::usage(format!(
            "this host was not changed: the remote node {node} must not have the secrets or the authority"
        ))
        .hint(format!("delete the backup and its key here, and run on a member: paceline cluster invite {node}")));
    }
    let secrets = open_secrets(args, mark.secrets.take().filter(|_| !config.is_remote(&node)))?;
    if machine.has_other_address(&config.nodes[&node].addresses) {
        let addresses = config.nodes[&node].addresses.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
        return Err(Failure::usage(format!("cannot change the address of {node}: the cluster file has {addresses}"))
            .hint("configure one of them on this host, or first change the cluster file in the running cluster"));
    }
    // A remote node connects from any address, so the cluster would take this host for the return of the previous one.
    let addresses = &config.nodes[&node].addresses;
    let is_foreign = |it: &String| it.parse::<IpAddr>().is_ok_and(|ip| UdpSocket::bind((ip, 0)).is_err());
    if !machine.no_start && !addresses.is_empty() && addresses.iter().all(is_foreign) {
        return Err(Failure::refused(format!("this host has no address of {node}: {}", addresses.join(", "))).hint(
            "switch the previous host off, and configure its address here; to only write the files: --no-start",
        ));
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
    let authority = restore_authority(&directory, &files)?.with_validity(config.cluster.certificate_validity);
    if !with_authority {
        durable::remove(&directory).map_err(|error| {
            Failure::refused(format!(
                "cannot delete the key of the certificate authority: delete {} by hand",
                directory.display()
            ))
            .because(error)
        })?;
    }
    if let Some(secrets) = &secrets {
        let keys = machine.directory.join("keys");
        create_private_dir(&keys)?;
        mark.secrets = seal_secrets(&keys.join(SecretKey::FILE), secrets)?;
    }
    let role = Role::in_config(&config, &node);
    let mark = (role == Role::Member).then_some(mark);
    let keys =
        authority.issue_as(&node, role).map_err(|error| Failure::refused("cannot create the keys").because(error))?;
    let text = if mark.is_some() { text } else { &config::file_for_remote_nodes(text) };
    machine.write_node_files(&node, &keys, text, mark.as_ref())?;
    let last_state = machine.stop_pacemaker(context)?;
    if machine.start_daemon(context)? {
        let has_quorum = super::keys::expect_accepted(&node, &mut context.connect()?)?;
        if let Some(state) = last_state {
            state.take_over(false, &mut context.connect()?, context)?;
        }
        let cluster = &config.cluster.name;
        if has_quorum {
            context.output.line(&format!("{node} is a node of the cluster {cluster} again"));
            secrets.map_or(Ok(()), |it| add_missing_secrets(it, context))?;
        } else {
            context
                .output
                .line(&format!("{node} is restored, and waits for the other nodes of {cluster}; see: paceline status"));
        }
        machine.wait(context)?;
    }
    Ok(())
}

/// Sets the secrets of a backup that the running cluster needs and lacks. Its own values stay.
fn add_missing_secrets(mut secrets: SecretValues, context: &Context<'_>) -> Result<(), Failure> {
    let client = &mut context.connect()?;
    let active = request_values(client)?;
    secrets.retain(|name, value| active.get(name) != Some(value));
    for (name, value) in
        request_secrets(client)?.iter().filter(|it| !it.is_set).filter_map(|it| secrets.remove_entry(&it.name))
    {
        let done = format!("the missing secret {name} is restored");
        client.request_change(&ControlRequest::SetSecret { name, value, force: false })?;
        context.output.line(&done);
    }
    if !secrets.is_empty() {
        let names = api::join_names(secrets.keys());
        context
            .output
            .note(&format!("not restored, because the cluster has other values or does not use them: {names}"));
    }
    Ok(())
}

/// Returns the memory for a backup of release 0.1.0, which has none: each database of its file may have existed.
fn assume_databases(config: &Config) -> ClusterMemory {
    let databases = config.resources.iter().filter(|(_, agent)| agent.has_one_primary());
    let mut memory = ClusterMemory::default();
    memory
        .attributes
        .cluster
        .extend(databases.map(|(name, _)| (format!("{REPLICATION}{name}"), LOST_RECORD.to_owned())));
    memory
}

/// Disables the containers with named volumes. On a new host, the engine would give them empty ones.
fn disable_users_of_volumes(config: &Config, memory: &mut ClusterMemory, context: &Context<'_>) {
    for (name, agent) in &config.resources {
        let Some(volume) = agent.container().and_then(Container::named_volume) else { continue };
        memory.overrides.target_roles.insert(name.clone(), TargetRole::Stopped);
        context.output.note(&format!(
            "if all nodes are restored, {name} is disabled: restore its volume {volume}, and run: paceline resource \
             enable {name}"
        ));
    }
}

/// Returns the files in a backup by name. All required files are present.
fn read_backup(path: &Path, key: Option<&Path>) -> Result<BTreeMap<String, String>, Failure> {
    let failed = || Failure::refused(format!("{} is not a cluster backup", path.display()));
    let files = File::open(path).and_then(unpack).map_err(|error| failed().because(error))?;
    let texts = files.into_iter().filter_map(|(name, text)| Some((name, String::from_utf8(text).ok()?)));
    let mut texts: BTreeMap<String, String> = texts.collect();
    if let Some(sealed) = texts.remove(SEALED_FILE) {
        let key = key.ok_or_else(|| {
            Failure::usage(format!("this host was not changed: {} is encrypted", path.display()))
                .hint("add --key FILE on a member; never copy the key to a remote node, but invite that node again")
        })?;
        let files = SecretKey::load(key).and_then(|it| it.open(&sealed));
        let files = files.map_err(|error| Failure::cannot("decrypt the backup with", key, error))?;
        texts.extend(files.into_iter().map(|(name, text)| (name.to_string(), text.expose().to_owned())));
    }
    match [CLUSTER_FILE, TRUST_LIST, FoundingMark::FILE]
        .iter()
        .chain(&AUTHORITY_FILES)
        .find(|name| !texts.contains_key(**name))
    {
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
    let trust = serde_json::from_str(&files[TRUST_LIST]).ok();
    let loaded = Authority::load(directory).map_err(|error| error.to_string());
    let complete =
        |it: Authority| trust.and_then(|list| it.with_trust_list(list)).ok_or(format!("{TRUST_LIST} is invalid"));
    loaded.and_then(complete).map_err(|why| {
        // The cause matters more than a failure to clean up.
        let _ = Authority::delete(directory);
        Failure::refused("the authority in the backup cannot be used")
            .because(why)
            .hint("use a newer backup, or create a new cluster from its cluster file: paceline cluster init --help")
    })
}
