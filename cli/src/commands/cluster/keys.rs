//! `paceline cluster keys`: shows and revokes certificates, and replaces keys before the daemons do it by themselves.

use crate::commands::Context;
use crate::commands::run_options::{RunOptions, always_waits, never_asks};
use crate::commands::settle::ExpectedResult;
use api::control::{CertificateReport, ControlRequest, KeyChange, KeysReport, Revocation};
use api::join_names;
use api::problem::ProblemKind;
use client::{Client, Failure, request_dry_run, wall_ms};
use config::Config;
use config::NodeId;
use membership_io::{Authority, IdentityError};
use screens::render::text::{cell, clean, wrap};
use std::path::Path;
use std::time::{Duration, Instant};

/// Timeout for the online nodes to store new certificates.
const RENEWAL_TIMEOUT: Duration = Duration::from_secs(20);

/// Pause between two requests for the certificates.
const RETRY_PAUSE: Duration = Duration::from_millis(100);

#[derive(clap::Subcommand, Debug)]
pub(crate) enum KeyCommand {
    /// Show the certificates of the nodes and the authority, and when they expire
    Show {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Give a node a new key and certificate now; otherwise this happens after half of `certificate-validity`
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Renew {
        /// Name of the node (default: this one)
        #[arg(value_name = "NODE")]
        name: Option<NodeId>,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Revoke the certificates of a node whose key was compromised: no member accepts them any more
    #[command(mut_args(never_asks))]
    Revoke {
        /// Name of the node
        node: NodeId,
        /// Revoke only the certificate with this fingerprint (default: all that the node has received)
        #[arg(long, value_name = "SHA256")]
        certificate: Option<String>,
        /// Revoke the certificate even if the node is online with it, and is a remote node or needed for quorum
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Create a new certificate authority on this node, and give all nodes new keys and certificates
    ///
    /// The key of the old authority is not needed. If this command is interrupted, the cluster continues by itself.
    #[command(mut_args(never_asks), mut_args(always_waits))]
    ReplaceAuthority(RunOptions),
}

pub(crate) fn run(command: KeyCommand, context: &Context<'_>) -> Result<(), Failure> {
    let client = &mut context.connect()?;
    match command {
        KeyCommand::Show { json } => {
            let (report, _) = client.request_keys()?;
            context.output.json_or_text(json, &report, || format_certificates(&report, wall_ms() / 1000));
            Ok(())
        }
        KeyCommand::Renew { name, how } => {
            let node = name.map_or_else(|| client.request_node_name(), Ok)?;
            renew_keys(&node, how, client, context)
        }
        KeyCommand::Revoke { node, certificate, force, how } => {
            revoke_certificate(node, certificate, force, how, client, context)
        }
        KeyCommand::ReplaceAuthority(how) => replace_authority(how, client, context),
    }
}

fn format_certificates(report: &KeysReport, now_s: u64) -> String {
    const AUTHORITY: &str = "the authority";
    let wide = report.nodes.keys().map(|it| it.as_str().len()).fold(AUTHORITY.len(), usize::max);
    let entry = |name: &str, certificate: Option<&CertificateReport>, notes: &[Option<&str>]| {
        let expiry = match certificate.map(|it| it.expires_s.saturating_sub(now_s)) {
            None => "not seen yet".to_owned(),
            Some(0) => "has expired".to_owned(),
            Some(left @ ..172_800) => format!("expires in {}", config::format_duration(Duration::from_secs(left))),
            Some(left) => format!("expires in {} days", left / 86_400),
        };
        let notes: String = notes.iter().flatten().map(|it| format!("; {}", clean(it))).collect();
        let fingerprint = certificate.map(|it| format!("  {}\n", clean(&it.fingerprint))).unwrap_or_default();
        format!("{}  {expiry}{notes}\n{fingerprint}", cell(name, wide))
    };
    let mut out = String::new();
    for (node, keys) in &report.nodes {
        let notes = [
            keys.is_revoked.then_some("revoked"),
            (!keys.is_online).then_some("offline"),
            report.awaited.contains(node).then_some("has the old authority"),
            keys.problem.as_deref(),
        ];
        out += &entry(node.as_str(), keys.certificate.as_ref(), &notes);
    }
    let signer = report.signer.as_ref().map(|node| format!("its key is on {node}"));
    // A remote node knows only itself, and no member offers a key that has expired.
    let missing =
        (report.nodes.len() > 1 && report.authority.expires_s > now_s).then_some("no online member has its key");
    out += &entry(AUTHORITY, Some(&report.authority), &[signer.as_deref().or(missing)]);
    out + &wrap("", &format!("Cluster id: {}", clean(report.cluster.as_deref().unwrap_or("none"))))
}

fn fingerprint_of(node: &str, report: &KeysReport) -> Option<String> {
    Some(report.nodes.get(node)?.certificate.as_ref()?.fingerprint.clone())
}

/// Waits until `waiting` returns no node.
fn wait_for_nodes(
    client: &mut Client,
    mut waiting: impl FnMut(&KeysReport) -> Vec<NodeId>,
) -> Result<KeysReport, Failure> {
    let began = Instant::now();
    loop {
        let (report, _) = client.request_keys()?;
        let nodes = waiting(&report);
        if nodes.is_empty() {
            return Ok(report);
        }
        if began.elapsed() > RENEWAL_TIMEOUT {
            let failure = Failure::refused(format!("no new certificate is in use yet on {}", join_names(&nodes)));
            let problem = nodes.iter().find_map(|node| report.nodes.get(node)?.problem.as_deref());
            return Err(failure
                .because(problem.unwrap_or("no connection to the node with the authority, or no quorum"))
                .hint("the cluster tries again by itself; see: paceline cluster keys show"));
        }
        std::thread::sleep(RETRY_PAUSE);
    }
}

fn renew_keys(node: &NodeId, how: RunOptions, client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
    let request = ControlRequest::ChangeKeys { change: KeyChange::Renew(node.clone()) };
    if how.dry_run {
        request_dry_run(client, &request)?;
        return context.end_dry_run(&format!("replace the key and the certificate of {node}"));
    }
    let before = fingerprint_of(node.as_str(), &client.request_keys()?.0);
    client.request_change(&request)?;
    wait_for_nodes(client, |it| Vec::from_iter((fingerprint_of(node.as_str(), it) == before).then(|| node.clone())))?;
    context.output.line(&format!("{node} has a new key and certificate"));
    if let Some(before) = before {
        context.output.print(&format!(
            "If the previous key was stolen:\n    paceline cluster keys revoke {node} --certificate {before}\n"
        ));
    }
    Ok(())
}

fn replace_authority(how: RunOptions, client: &mut Client, context: &Context<'_>) -> Result<(), Failure> {
    let (request, me) =
        (ControlRequest::ChangeKeys { change: KeyChange::ReplaceAuthority }, client.request_node_name()?);
    if how.dry_run {
        request_dry_run(client, &request)?;
        let (report, _) = client.request_keys()?;
        return context.end_dry_run(&match report.signer.filter(|it| report.is_replacing && *it == me) {
            Some(signer) => format!("wait for the replacement that has begun on {signer}"),
            None => format!("create a new authority on {me}, and replace the keys of all nodes"),
        });
    }
    let is_new = client.request_change(&request)?.changed;
    let begun = format!("created a new authority on {me}; earlier backups are outdated: paceline cluster backup FILE");
    context.output.line(if is_new {
        &begun
    } else {
        "no further authority was created: a replacement from this node is in progress"
    });
    let report = wait_for_nodes(client, |report| {
        let is_online = |node: &&NodeId| report.nodes.get(*node).is_some_and(|it| it.is_online);
        report.awaited.iter().filter(is_online).cloned().collect()
    })?;
    if report.is_replacing && (report.signer.is_none() || !client.request_status()?.quorum.quorate) {
        return Err(Failure::refused(
            "the replacement was interrupted: this node has lost quorum or the new authority",
        )
        .hint("run this command again on a member with quorum"));
    }
    if report.is_replacing {
        context.output.line("all online nodes have new certificates");
        context.output.note(&format!(
            "the old authority stays trusted until these nodes return: {}. For a node that is lost for good: paceline \
             cluster keys revoke NODE",
            join_names(&report.awaited)
        ));
    } else {
        context.output.line("the replacement is complete: the old authority is no longer trusted");
    }
    Ok(())
}

fn revoke_certificate(
    node: NodeId,
    given: Option<String>,
    force: bool,
    how: RunOptions,
    client: &mut Client,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let (report, trust) = client.request_keys()?;
    let seen = fingerprint_of(node.as_str(), &report);
    let certificate = given.clone().or(seen.clone()).ok_or_else(|| {
        Failure::refused(format!("this node has not received a certificate from {node}"))
            .hint("run this on a member, or specify the fingerprint with --certificate")
    })?;
    let is_current =
        seen.is_some_and(|seen| config::parse_fingerprint(&seen) == config::parse_fingerprint(&certificate));
    check_owner(&certificate, &node, &report)?;
    if is_current && client.request_node_name()? == node {
        return Err(Failure::refused(format!(
            "nothing was revoked: {node} would lose the cluster before it has finished"
        ))
        .hint("run this on another member"));
    }
    if is_current && !force {
        let api::summary::Summary { nodes, quorum, .. } = client.request_status()?;
        // Without quorum, the others could not fence the node. With `two-node`, it could even fence the other one.
        let is_needed = quorum.voters.get(&node).is_some_and(|votes| quorum.votes < quorum.needed + votes);
        if nodes.iter().any(|it| it.name == node && it.state.is_member() && (it.is_remote || is_needed)) {
            let effect = if is_needed { "quorum needs its vote" } else { "would be fenced" };
            let message = format!("nothing was revoked: {node} uses this certificate, and {effect}");
            return Err(Failure::refused(message).hint(format!(
                "first give it new keys (paceline cluster keys renew {node}), or stop it (paceline cluster stop \
                 {node}); if it cannot be trusted, switch it off or add --force"
            )));
        }
    }
    if report.signer.is_none_or(|signer| signer == node) {
        context.output.note(&format!(
            "{node} may have the key of the authority, which can sign new certificates; to replace that too: paceline \
             cluster keys replace-authority"
        ));
    }
    let effect = if is_current { format!("; {node} needs a new invitation to rejoin") } else { String::new() };
    let done = format!("no member accepts {certificate} any more{effect}");
    let action = format!("revoke {certificate}; if {node} uses it, the cluster loses this node");
    // The connections of a remote node may still use an earlier certificate.
    let serials_below = is_current.then(|| trust.next_serial(&node, wall_ms()).0);
    let request = ControlRequest::Revoke(Revocation { node, certificate: Some(certificate), serials_below });
    if how.dry_run {
        request_dry_run(client, &request)?;
        return context.end_dry_run(&action);
    }
    context.request_change_with(client, &request, &done, how.wait.then_some(ExpectedResult::Well))
}

/// Refuses a certificate that belongs to the authority, or to another node than `node`.
fn check_owner(certificate: &str, node: &NodeId, report: &KeysReport) -> Result<(), Failure> {
    let is_it =
        |it: &CertificateReport| config::parse_fingerprint(&it.fingerprint) == config::parse_fingerprint(certificate);
    if is_it(&report.authority) {
        return Err(Failure::refused("nothing was revoked: this is the certificate of the authority")
            .hint("to end the trust in it: paceline cluster keys replace-authority"));
    }
    match report.nodes.iter().find(|(name, it)| *name != node && it.certificate.as_ref().is_some_and(is_it)) {
        Some((owner, _)) => {
            Err(Failure::refused(format!("nothing was revoked: this certificate belongs to {owner}, not to {node}"))
                .hint("see: paceline cluster keys show"))
        }
        None => Ok(()),
    }
}

/// Ends the rights of the nodes that a new cluster file has removed, or turned from members into remote nodes. The
/// members revoke the certificate of such a remote node when it has its new one.
pub(in crate::commands) fn retire_former_nodes(
    old: &Config,
    new: &Config,
    context: &Context<'_>,
) -> Result<(), Failure> {
    for node in old.nodes.keys() {
        if !new.nodes.contains_key(node) {
            revoke_removed(node.as_str(), context)?;
        } else if new.is_remote(node) && !old.is_remote(node) {
            let mut client = context.connect()?;
            if client.request_keys()?.1.signers().any(|(it, _)| it == node) {
                context.output.line(&format!("{node} has the key of the certificate authority, so it is replaced"));
                replace_authority(RunOptions::default(), &mut client, context)?;
            }
        }
    }
    Ok(())
}

/// Revokes the certificates of a node that was removed, and replaces the authority if its host could sign new ones.
pub(in crate::commands) fn revoke_removed(node: &str, context: &Context<'_>) -> Result<(), Failure> {
    let Ok(node) = NodeId::new(node) else { return Ok(()) };
    let mut client = context.connect()?;
    let (_, trust) = client.request_keys()?;
    let was_signer = trust.signers().any(|(it, _)| *it == node);
    let certificate = trust.certificate(&node).map(|it| it.fingerprint.clone());
    let serials_below = Some(trust.next_serial(&node, wall_ms()).0);
    let done = format!("the certificate of {node} was revoked");
    context.request_change(&ControlRequest::Revoke(Revocation { node, certificate, serials_below }), &done, None)?;
    if !was_signer {
        return Ok(());
    }
    context.output.line("its host had the key of the certificate authority, so the authority is replaced");
    replace_authority(RunOptions::default(), &mut client, context)
}

/// Loads the authority in `directory`, if it is the one that the cluster uses.
pub(super) fn load_authority(directory: &Path, context: &Context<'_>) -> Result<Authority, Failure> {
    let (report, trust) = context.connect()?.request_keys()?;
    let replaced = || format!("the one in {} was replaced, or belongs to another cluster", directory.display());
    let loaded = Authority::load(directory).map_err(|error| match error {
        IdentityError::Missing { path, .. } => format!("{} does not exist", path.display()),
        other => other.to_string(),
    });
    loaded.and_then(|it| it.with_trust_list(trust).ok_or_else(replaced)).map_err(|why| {
        let elsewhere = report.signer.map(|node| format!("run this on {node}, or ")).unwrap_or_default();
        Failure::refused("cannot load the cluster's certificate authority")
            .because(why)
            .hint(format!("{elsewhere}create a new one on this node: paceline cluster keys replace-authority"))
    })
}

/// Fails if the cluster refuses the keys of a daemon that was just started. Running members contact it each second.
/// Returns `true` if the node has quorum.
pub(super) fn expect_accepted(node: &NodeId, client: &mut Client) -> Result<bool, Failure> {
    let began = Instant::now();
    loop {
        match client.request_status() {
            Ok(status)
                if status.quorum.quorate && status.nodes.iter().any(|it| it.name != *node && it.state.is_member()) =>
            {
                return Ok(true);
            }
            Ok(status) => {
                if let Some(risk) = status
                    .risks
                    .iter()
                    .find(|it| it.kind == ProblemKind::Certificate && it.subject.node() == Some(node))
                {
                    return Err(Failure::refused("the backup is outdated").because(&risk.text));
                }
                if began.elapsed() > Duration::from_secs(3) {
                    return Ok(status.quorum.quorate);
                }
            }
            // A remote node has no status until it is connected.
            Err(_) if began.elapsed() < Duration::from_secs(10) => {}
            Err(_) => {
                return Err(Failure::refused(format!("this host is set up as {node}, but has not joined the cluster"))
                    .because("no member with quorum is reachable, or the backup is outdated; the daemon tries again")
                    .hint("for the cause, see: journalctl -u pacelined"));
            }
        }
        std::thread::sleep(RETRY_PAUSE);
    }
}
