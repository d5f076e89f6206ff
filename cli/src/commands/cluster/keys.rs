//! `paceline cluster keys`: replaces the keys and certificates of nodes while the cluster runs.
//!
//! The authority's directory is not on the nodes. New keys are copied to them by hand or with a deployment tool. A
//! daemon loads them on request, without a view change.

use super::{create_private_dir, expect_empty_dir};
use crate::commands::Context;
use crate::commands::new_file::expect_writable;
use crate::commands::outage::request_dry_run;
use crate::commands::run_options::{RunOptions, always_waits, never_asks};
use crate::commands::settle::ExpectedResult;
use crate::failure::Failure;
use crate::render::text::{cell, clean, wrap};
use api::control::{CertificateReport, ControlRequest, Revocation, RingReport};
use config::NodeId;
use membership_io::{Authority, CertificateRole};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Directory in which `cluster init NAME` stores the authority.
const AUTHORITY: &str = "/etc/paceline/ca";

const DAY: Duration = Duration::from_secs(24 * 3600);

/// Role that a certificate states.
#[derive(clap::ValueEnum, Clone, Copy, Debug)]
pub(crate) enum Role {
    Member,
    Remote,
}

#[derive(clap::Subcommand, Debug)]
pub(crate) enum KeyCommand {
    /// Show the certificates of this node, its peers and the authority, and when they expire
    Show {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Make the daemon of this node load the keys in its key directory
    ///
    /// The signal SIGHUP has the same effect.
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Reload(RunOptions),
    /// Create a key and a certificate for a new node, or replacements for an existing one
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Issue {
        /// Name of the node
        node: NodeId,
        /// Directory of the cluster's certificate authority
        #[arg(long, value_name = "DIR", default_value = AUTHORITY)]
        ca: PathBuf,
        /// Directory for the keys; it must be empty or not exist (default: `./NODE-keys`)
        #[arg(long, value_name = "DIR")]
        out: Option<PathBuf>,
        /// Validity of the certificate in days (default: ten years)
        #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..=3650))]
        days: Option<u32>,
        /// Role of the node (default: its role in the active configuration)
        #[arg(long, value_enum)]
        role: Option<Role>,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Create a new key and certificate for this node and use them immediately; requires the certificate authority on
    /// this host
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Renew {
        /// Directory of the cluster's certificate authority
        #[arg(long, value_name = "DIR", default_value = AUTHORITY)]
        ca: PathBuf,
        /// Key directory of this node
        #[arg(long, value_name = "DIR", default_value = "/etc/paceline/keys")]
        keys: PathBuf,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Revoke the certificate of a node whose key was compromised: no member accepts it any more
    #[command(mut_args(never_asks))]
    Revoke {
        /// Name of the node
        node: NodeId,
        /// Fingerprint of the certificate (default: that of the last certificate received from the node)
        #[arg(long, value_name = "SHA256")]
        certificate: Option<String>,
        /// Revoke the certificate even if the node is online with it, and is a remote node or needed for quorum
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Create a new certificate authority to replace the present one; both are trusted until `finish`
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Roll {
        /// Directory of the present certificate authority
        #[arg(long, value_name = "DIR", default_value = AUTHORITY)]
        ca: PathBuf,
        /// Directory for the new authority; it must be empty or not exist
        #[arg(long, value_name = "DIR")]
        out: PathBuf,
        /// Cluster name to show in the certificate
        #[arg(long, value_name = "NAME", default_value = "paceline")]
        name: String,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Complete the replacement: only the new authority is trusted
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Finish {
        /// Directory of the new authority
        #[arg(long, value_name = "DIR")]
        ca: PathBuf,
        #[command(flatten)]
        how: RunOptions,
    },
}

pub(crate) fn run(command: KeyCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        KeyCommand::Show { json } => show_certificates(json, context),
        KeyCommand::Reload(how) => reload_keys(how, context),
        KeyCommand::Issue { node, ca, out, days, role, how } => {
            let out = out.unwrap_or_else(|| format!("{node}-keys").into());
            issue_keys(&node, role, &ca, &out, days, how, context)
        }
        KeyCommand::Renew { ca, keys, how } => renew_keys(&ca, &keys, how, context),
        KeyCommand::Revoke { node, certificate, force, how } => {
            revoke_certificate(node, certificate, force, how, context)
        }
        KeyCommand::Roll { ca, out, name, how } => create_successor(&ca, &out, &name, how, context),
        KeyCommand::Finish { ca, how } => finish_roll(&ca, how, context),
    }
}

fn show_certificates(json: bool, context: &Context<'_>) -> Result<(), Failure> {
    let report = context.connect()?.request_ring()?;
    if json {
        let peers: std::collections::BTreeMap<_, _> = report.certificates().collect();
        context.output.json(&serde_json::json!({
            "own": report.certificate,
            "peers": peers,
            "authority": report.authority,
        }));
    } else {
        context.output.print(&format_certificates(&report));
    }
    Ok(())
}

fn format_certificates(report: &RingReport) -> String {
    let own = report.certificate.iter().map(|certificate| ("this node", Some(certificate)));
    let peers = report.certificates().map(|(name, certificate)| (name.as_str(), certificate));
    let authority = report.authority.iter().map(|certificate| ("the authority", Some(certificate)));
    let lines: Vec<(&str, Option<&CertificateReport>)> = own.chain(peers).chain(authority).collect();
    let wide = lines.iter().map(|(who, _)| who.chars().count()).max().unwrap_or(0);
    let mut out = String::new();
    for (who, certificate) in lines {
        let Some(certificate) = certificate else {
            out += &format!("{}  not seen yet\n", cell(who, wide));
            continue;
        };
        out += &format!("{}  expires in {} days\n", cell(who, wide), certificate.days_left);
        out += &format!("  {}\n", clean(&certificate.fingerprint));
    }
    let id = report.certificate.as_ref().and_then(|certificate| certificate.cluster.as_deref());
    out + &wrap("", &format!("Cluster id: {}", clean(id.unwrap_or("none"))))
}

fn reload_keys(how: RunOptions, context: &Context<'_>) -> Result<(), Failure> {
    if how.dry_run {
        request_dry_run(&mut context.connect()?, &ControlRequest::ReloadKeys)?;
        return context.end_dry_run("load the keys in the key directory");
    }
    context.connect()?.request_change(&ControlRequest::ReloadKeys)?;
    context.output.line("the keys were reloaded; connections are renewed without a view change");
    Ok(())
}

fn revoke_certificate(
    node: NodeId,
    certificate: Option<String>,
    force: bool,
    how: RunOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let seen = seen_certificate(node.as_str(), context)?;
    let certificate = certificate.or(seen.clone()).ok_or_else(|| {
        Failure::refused(format!("this node has not received a certificate from {node}"))
            .hint("run this on another node, or specify the fingerprint with --certificate")
    })?;
    let mut client = context.connect()?;
    let is_current =
        seen.is_some_and(|seen| config::parse_fingerprint(&seen) == config::parse_fingerprint(&certificate));
    if is_current && !force {
        let api::summary::Summary { nodes, quorum, .. } = client.request_status()?;
        // Without quorum, the others could not fence the node. With `two-node`, it could even fence the other one.
        let is_needed = quorum.voters.get(&node).is_some_and(|votes| quorum.votes < quorum.needed + votes);
        if nodes.iter().any(|it| it.name == node && it.state.is_member() && (it.is_remote || is_needed)) {
            let effect = if is_needed { "quorum needs its vote" } else { "would be fenced" };
            let message = format!("nothing was revoked: {node} uses this certificate, and {effect}");
            return Err(Failure::refused(message).hint(format!(
                "first give it new keys (paceline cluster keys issue {node}), or stop it (paceline cluster stop \
                 {node}); if it cannot be trusted, switch it off or add --force"
            )));
        }
    }
    let done = format!("no member accepts {certificate} any more; {node} needs a new certificate to rejoin");
    let action = format!("revoke {certificate}; if {node} uses it, the cluster loses this node");
    let request = ControlRequest::Revoke(Revocation { node, certificate });
    if how.dry_run {
        request_dry_run(&mut client, &request)?;
        return context.end_dry_run(&action);
    }
    context.request_change_with(&mut client, &request, &done, how.wait.then_some(ExpectedResult::Well))
}

/// Returns the fingerprint of the certificate that this node last received from a node, if any.
pub(in crate::commands) fn seen_certificate(node: &str, context: &Context<'_>) -> Result<Option<String>, Failure> {
    let report = context.connect()?.request_ring()?;
    let certificate = report.certificates().find(|(name, _)| name.as_str() == node).and_then(|(_, it)| it);
    Ok(certificate.map(|certificate| certificate.fingerprint.clone()))
}

/// Revokes the certificate of a node that was removed. Otherwise its old host could join as a later node of this name.
pub(in crate::commands) fn revoke_removed(
    node: &str,
    certificate: Option<String>,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let known = NodeId::new(node).ok();
    let Some((certificate, node)) = certificate.zip(known) else {
        context.output.note(&format!(
            "the certificate of {node} is unknown here and stays valid: before you use this name again, run `paceline \
             cluster keys revoke {node} --certificate SHA256`, or delete the keys on the old host"
        ));
        return Ok(());
    };
    let done = format!("the certificate of {node} was revoked");
    context.request_change(&ControlRequest::Revoke(Revocation { node, certificate }), &done, None)
}

/// Returns the role of a node in the active configuration, if a daemon on this host knows the node.
fn find_role(node: &NodeId, context: &Context<'_>) -> Option<CertificateRole> {
    let config = context.connect().ok()?.request_config().ok()?;
    config.nodes.contains_key(node).then(|| CertificateRole::in_config(&config, node))
}

fn issue_keys(
    node: &NodeId,
    role: Option<Role>,
    ca: &Path,
    out: &Path,
    days: Option<u32>,
    how: RunOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let keys = |error| Failure::refused("cannot create the keys").because(error);
    let authority = Authority::load(ca).map_err(keys)?;
    let role = match role {
        Some(Role::Member) => CertificateRole::Member,
        Some(Role::Remote) => CertificateRole::Remote,
        None => find_role(node, context).ok_or_else(|| {
            Failure::refused(format!("cannot determine the role of {node}: no daemon on this host knows the node"))
                .hint("add --role member, or --role remote")
        })?,
    };
    expect_empty_dir(out)?;
    if how.dry_run {
        return context.end_dry_run(&format!("create the keys of {node} in {}", out.display()));
    }
    create_private_dir(out)?;
    let issued = match days {
        Some(days) => authority.issue_valid_for(node, role, DAY * days),
        None => authority.issue_as(node, role),
    };
    issued.and_then(|issued| issued.save(out)).map_err(keys)?;
    let out = out.display();
    // The authority may be on a host without a daemon.
    let before = seen_certificate(node.as_str(), context).ok().flatten();
    let revoke = before.map(|before| {
        format!(
            "3. the previous certificate stays valid; to revoke it afterwards:\n\
             \x20     paceline cluster keys revoke {node} --certificate {before}\n"
        )
    });
    context.output.print(&format!(
        "created the keys of {node} in {out}\n\n\
         1. copy its files into the key directory of {node} (/etc/paceline/keys; owner root)\n\
         2. run there: paceline cluster keys reload\n{}",
        revoke.unwrap_or_default()
    ));
    Ok(())
}

fn renew_keys(ca: &Path, keys: &Path, how: RunOptions, context: &Context<'_>) -> Result<(), Failure> {
    let failed = |error| Failure::refused("cannot create the keys").because(error);
    let authority = Authority::load(ca).map_err(|error| {
        failed(error).hint("if the authority is on another host, run there: paceline cluster keys issue NODE")
    })?;
    // With a certificate of another authority, the node could not connect to the others and would be fenced.
    let trusted = [ca, keys].map(|directory| std::fs::read(directory.join("ca.pem")).ok());
    if trusted[0].is_none() || trusted[0] != trusted[1] {
        let (ca, keys) = (ca.display(), keys.display());
        return Err(Failure::refused(format!("nothing was changed: {ca} is not the authority that this node trusts"))
            .because(format!("{ca}/ca.pem and {keys}/ca.pem differ"))
            .hint(
                "if the authority was replaced (`paceline cluster keys roll`), specify the new directory with --ca",
            ));
    }
    let mut client = context.connect()?;
    let node = client.request_node_name()?;
    expect_writable(keys)?;
    if how.dry_run {
        return context.end_dry_run(&format!("replace the keys of {node} in {}", keys.display()));
    }
    // Remote nodes do not reply to the request for the cluster file.
    let role = find_role(&node, context).unwrap_or(CertificateRole::Remote);
    authority.issue_as(&node, role).and_then(|issued| issued.save(keys)).map_err(failed)?;
    client.request_change(&ControlRequest::ReloadKeys)?;
    context.output.line(&format!("{node} has a new certificate; connections are renewed without a view change"));
    Ok(())
}

fn create_successor(
    ca: &Path,
    out: &Path,
    cluster: &str,
    how: RunOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let keys = |error| Failure::refused("cannot create a new authority").because(error);
    let before = Authority::load(ca).map_err(keys)?;
    if before.trusted_count() > 1 {
        return Err(Failure::refused(format!(
            "the authority in {} has not finished replacing another one",
            ca.display()
        ))
        .hint(format!("finish that first: paceline cluster keys finish --ca {}", ca.display())));
    }
    expect_empty_dir(out)?;
    if how.dry_run {
        return context.end_dry_run(&format!("create a new authority in {}", out.display()));
    }

    create_private_dir(out)?;
    before.create_successor(cluster).and_then(|next| next.save(out)).map_err(keys)?;
    let (out, old) = (out.display(), ca.display());
    context.output.print(&format!(
        "created a new authority in {out}; its ca.pem contains both\n\n\
         1. copy {out}/ca.pem into the key directory of every node, and run there:\n\
         \x20     paceline cluster keys reload\n\
         2. when all nodes have this file: paceline cluster keys issue NODE --ca {out} --out DIR\n\
         \x20  for each node, copy the files there, and run there again:\n\
         \x20     paceline cluster keys reload\n\
         3. when all nodes have new certificates: paceline cluster keys finish --ca {out}\n\
         \x20  copy {out}/ca.pem to all nodes once more, reload, and destroy {old}\n"
    ));
    Ok(())
}

fn finish_roll(ca: &Path, how: RunOptions, context: &Context<'_>) -> Result<(), Failure> {
    let keys = |error| Failure::refused("cannot change the authority").because(error);
    let authority = Authority::load(ca).map_err(keys)?;
    if authority.trusted_count() == 1 {
        context.output.line("nothing changed: only this authority is trusted already");
        return Ok(());
    }
    expect_writable(ca)?;
    if how.dry_run {
        return context.end_dry_run(&format!("remove the previous authority from {}/ca.pem", ca.display()));
    }
    authority.without_predecessors().save(ca).map_err(keys)?;
    context.output.line(&format!(
        "{}/ca.pem contains only the new authority; copy it to all nodes and run there: paceline cluster keys reload",
        ca.display()
    ));
    Ok(())
}
