//! `paceline cluster invite` and `paceline cluster join`: add a host to the cluster without SSH and without copying
//! files by hand.

use super::machine::{self, HostOptions};
use super::{arbiter, keys, path};
use crate::commands::Context;
use crate::commands::run_options::RunOptions;
use api::ConfigBase;
use api::control::{ControlRequest, ControlResponse, KeyChange};
use api::summary::Summary;
use certificates::{Role, SigningOrder};
use client::{Client, Failure, REPLY_TIMEOUT, wall_ms};
use config::{Config, NodeId, parse_duration};
use membership_io::{Invitation, InvitationText, JoinReply, JoinRequest, KeyFiles, PrivateKey};
use resource_agents_io::watchdog::is_virtual_machine;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::{Duration, Instant};
use toml_edit::{Array, DocumentMut, Item, Table, value};

/// Timeout for a new node to become a member.
const JOIN_TIMEOUT: Duration = Duration::from_secs(60);

/// Pause between attempts.
const RETRY_PAUSE: Duration = Duration::from_millis(200);

#[derive(clap::Args, Debug)]
pub(crate) struct Invite {
    /// Names under which hosts can join; required for nodes that are in the cluster file (default: any new name)
    #[arg(value_name = "NODE", conflicts_with_all = ["nodes", "arbiter"])]
    names: Vec<NodeId>,
    /// Number of hosts that can join
    #[arg(long, value_name = "NUMBER", default_value_t = 1)]
    nodes: u16,
    /// Let the hosts join as remote nodes: they run resources, but have no vote
    #[arg(long)]
    remote: bool,
    /// Let the host become the arbiter: it gives a vote, but is not a node
    #[arg(long, conflicts_with_all = ["nodes", "remote", "ca"])]
    arbiter: bool,
    /// Time until the invitation expires
    #[arg(long, value_name = "TIME", default_value = "15m", value_parser = parse_duration)]
    valid_for: Duration,
    /// Local address to listen on, at the cluster's port number with TCP (default: the address of this node)
    #[arg(long, value_name = "IP")]
    address: Option<IpAddr>,
    /// Directory of the cluster's certificate authority
    #[arg(long, value_name = "DIR", default_value = "/etc/paceline/ca")]
    ca: PathBuf,
    #[command(flatten)]
    how: RunOptions,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Join {
    #[arg(hide = true)]
    invitation: Option<String>,
    #[command(flatten)]
    machine: HostOptions,
}

pub(super) fn invite(args: &Invite, context: &Context<'_>) -> Result<(), Failure> {
    if !args.arbiter {
        keys::load_authority(&args.ca, context)?;
    }
    let mut client = context.connect()?;
    let (ring, port) = ring_address(&mut client)?;
    let address = args.address.map(|address| SocketAddr::new(address, port)).or(ring).ok_or_else(|| {
        Failure::refused("this node has no numeric address").hint("specify the address to listen on with --address")
    })?;
    let invitation =
        Invitation::open(address).map_err(|error| Failure::refused("cannot create an invitation").because(error))?;
    // Each host uses up one entry: its name, or `None` for a new name of its choice.
    let mut open: Vec<_> = args.names.iter().map(Some).collect();
    open.resize(open.len().max(args.nodes.into()), None);
    let hosts = api::format_count(open.len(), "host");
    if args.how.dry_run {
        return context.end_dry_run(&format!("wait at {address} for {hosts}"));
    }
    context.output.print(&format!(
        "Run `{}` on {hosts}, and enter this invitation:\n\n    {}\n\n\
         Waiting. Anyone who has the invitation can join, so keep it secret.\n",
        if args.arbiter { "paceline-arbiter join" } else { "paceline cluster join" },
        invitation.text(),
    ));
    let until = Instant::now() + args.valid_for;
    while !open.is_empty() {
        let mut joined = Err("no node joined".to_owned());
        let caller = invitation.answer_request(until, |question| {
            let unreadable = |_| "invalid request: both hosts must have the same version".to_owned();
            let request = serde_json::from_slice(question).map_err(unreadable);
            joined = request.and_then(|it| admit_host(&it, args, &open, ring, context).map(|reply| (it, reply)));
            serde_json::to_vec(&joined.as_ref().map(|(_, reply)| reply)).expect("a reply can be written as JSON")
        });
        match (caller, joined) {
            (Ok(None), _) => {
                return Err(Failure::refused(format!("the invitation expired; hosts still missing: {}", open.len()))
                    .hint("invite again: paceline cluster invite"));
            }
            (Ok(Some(from)), Ok((JoinRequest::Arbiter { address, port, fingerprint }, _))) => {
                let address = address.unwrap_or_else(|| SocketAddr::new(from, port).to_string());
                return arbiter::add(&address, &fingerprint, context);
            }
            (Ok(Some(from)), Ok((JoinRequest::Node { node, .. }, _))) => {
                let used = open.iter().position(|it| it.is_none_or(|name| *name == node));
                open.remove(used.expect("the host was admitted"));
                context.output.line(&format!("{node} ({from}) received its certificate"));
                let mut client = context.connect()?;
                if active_config(&mut client)?.0.is_remote(&node) {
                    wait_until_online(&node, &mut client)?;
                    context.output.line(&format!("{node} is a remote node"));
                } else {
                    give_vote(&node, &mut client)?;
                    context.output.line(&format!("{node} is a member"));
                }
            }
            (Ok(Some(from)), Err(why)) => context.output.line(&format!("{from} was refused: {why}")),
            // The host may have received its certificate, so it must not get another attempt.
            (Err(error), Ok(_)) => {
                let failure = Failure::refused("connection lost while a host was joining").because(error);
                return Err(failure.hint("invite it again: paceline cluster invite NODE"));
            }
            (Err(error), _) => context.output.line(&format!("connection lost to a host that was refused: {error}")),
        }
    }
    Ok(())
}

/// Returns the first numeric address of this node's ring, if any, and the port of the cluster.
fn ring_address(client: &mut Client) -> Result<(Option<SocketAddr>, u16), Failure> {
    let (config, ..) = active_config(client)?;
    let own = client.request_node_name()?;
    let port = config.cluster.port;
    let mut addresses = config.nodes.get(&own).into_iter().flat_map(|node| &node.addresses);
    Ok((addresses.find_map(|address| Some(SocketAddr::new(address.parse().ok()?, port))), port))
}

/// Returns the active configuration, its text, and the base for a change of it.
fn active_config(client: &mut Client) -> Result<(Config, String, ConfigBase), Failure> {
    let (text, base) = client.request_config_text()?;
    let unreadable = || Failure::refused("this version cannot read the active configuration");
    Ok((config::parse_stored(&text).config.ok_or_else(unreadable)?, text, base))
}

/// Adds a host as a node, unless it is an arbiter. Returns the reply, or the reason for a refusal.
fn admit_host(
    request: &JoinRequest,
    args: &Invite,
    open: &[Option<&NodeId>],
    ring: Option<SocketAddr>,
    context: &Context<'_>,
) -> Result<JoinReply, String> {
    let (node, address, key, has_corosync) = match (request, args.arbiter) {
        (JoinRequest::Node { node, address, key, has_corosync, .. }, false) => {
            (node.clone(), *address, key, has_corosync)
        }
        (JoinRequest::Arbiter { .. }, true) => return arbiter::create_reply(context).map_err(|it| it.to_string()),
        (_, true) => return Err("the invitation is for an arbiter: use paceline-arbiter join".to_owned()),
        (_, false) => return Err("the invitation is for a node: use paceline cluster invite --arbiter".to_owned()),
    };
    let is_remote = args.remote;
    // Remote nodes do not use the links of the ring.
    if let Some(ring) = ring.filter(|_| !is_remote && !has_corosync) {
        path::check_path(ring, SocketAddr::new(address, ring.port()))?;
    }
    let admitted = || -> Result<JoinReply, Failure> {
        let mut client = context.connect()?;
        let (config, text, base) = active_config(&mut client)?;
        if is_online(&node, &client.request_status()?) {
            return Err(Failure::refused(format!("node {node} is online; for another name: join --name NAME")));
        }
        let role = invited_role(&node, address, open, is_remote, &config).map_err(Failure::refused)?;
        let authority = keys::load_authority(&args.ca, context)?;
        let (trust, validity) = (authority.trust_list(), config.cluster.certificate_validity);
        let serial = trust.next_serial(&node, wall_ms());
        let certificate = authority
            .sign(&SigningOrder { node: node.clone(), role, key: key.clone(), serial, validity })
            .map_err(|error| Failure::refused("cannot create the certificate").because(error))?;
        let is_new = !config.nodes.contains_key(&node);
        let file = if is_new { with_node(&text, &node, address, is_remote)? } else { text };
        if let (JoinRequest::Node { is_virtual: true, .. }, Some(next)) = (request, config::parse_stored(&file).config)
        {
            machine::expect_accepted_pause(&next, &node)?;
        }
        if is_new {
            if is_remote && !open.contains(&Some(&node)) && has_plug(&file, &node) {
                let why = "its name would be its plug at a fence device, so the invitation must name it";
                return Err(Failure::refused(format!("{why}: paceline cluster invite --remote {node}")));
            }
            client.request_change(&ControlRequest::edit(file.clone(), base))?;
            if config.quorum.two_node && !is_remote {
                context.output.line(&format!("`two-node` is removed: until {node} votes, both other nodes must run"));
            }
        }
        // A new name may be that of a node which was removed with `apply`.
        client.request_change(&ControlRequest::ChangeKeys { change: KeyChange::Invited(node.clone(), serial.0) })?;
        let (trust, file) = match role {
            Role::Member => (trust.clone(), file),
            Role::Remote => (trust.of_members(), config::file_for_remote_nodes(&file)),
        };
        Ok(JoinReply { cluster: config.cluster.name, trust, node: Some((certificate, file)) })
    };
    admitted().map_err(|failure| failure.to_string())
}

/// Returns the role that an invitation gives to a host with this name and address, which are only its claims.
fn invited_role(
    node: &NodeId,
    address: IpAddr,
    open: &[Option<&NodeId>],
    is_remote: bool,
    config: &Config,
) -> Result<Role, String> {
    let is_named = open.contains(&Some(node));
    match config.nodes.get(node) {
        None if is_named || open.contains(&None) => Ok(if is_remote { Role::Remote } else { Role::Member }),
        None => Err(format!("the invitation is not for {node}; for another name: join --name NAME")),
        Some(_) if !is_named => Err(format!("node {node} exists; to invite it: paceline cluster invite {node}")),
        Some(known) if is_remote && !known.is_remote() => {
            Err(format!("{node} is a member: invite it without --remote"))
        }
        Some(known) if known.addresses.contains(&address.to_string()) => Ok(Role::in_config(config, node)),
        Some(known) => Err(format!("node {node} already exists, at {}", known.addresses.join(", "))),
    }
}

/// Returns `true` if a device can switch off this new node, because it has `nodes = "all"`.
fn has_plug(file: &str, node: &NodeId) -> bool {
    let config = config::parse_stored(file).config;
    config.is_some_and(|it| it.devices.values().any(|it| it.agent != config::WATCHDOG && it.plugs.contains_key(node)))
}

fn is_online(node: &NodeId, summary: &Summary) -> bool {
    summary.nodes.iter().any(|it| it.name == *node && it.state.is_member())
}

/// Waits until a new node is online.
fn wait_until_online(node: &NodeId, client: &mut Client) -> Result<(), Failure> {
    let began = Instant::now();
    loop {
        // A remote node refuses requests until it has a connection to a member.
        let reply = client.request(&ControlRequest::Status, REPLY_TIMEOUT);
        if matches!(&reply, Ok(ControlResponse::Summary(summary)) if is_online(node, summary)) {
            return Ok(());
        }
        if began.elapsed() > JOIN_TIMEOUT {
            reply?;
            let text = format!("{node} did not come online within {} s", JOIN_TIMEOUT.as_secs());
            return Err(Failure::refused(text).hint("start pacelined on that host and check its journal"));
        }
        std::thread::sleep(RETRY_PAUSE);
    }
}

/// Waits until a new node is a member, then enables its vote.
fn give_vote(node: &NodeId, client: &mut Client) -> Result<(), Failure> {
    wait_until_online(node, client).map_err(|failure| {
        failure.hint(format!(
            "start pacelined on that host and check its journal; then remove `votes = 0` from [nodes.{node}] in the \
             cluster file: paceline config show > cluster.toml, paceline apply cluster.toml"
        ))
    })?;
    let began = Instant::now();
    loop {
        let (config, text, base) = active_config(client)?;
        if config.nodes.get(node).is_some_and(|node| node.votes > 0) {
            return Ok(());
        }
        match client.request_change(&ControlRequest::edit(with_vote(&text, node)?, base)) {
            // The change can fail while the members agree on a view or on the votes.
            Err(_) if began.elapsed() < JOIN_TIMEOUT => std::thread::sleep(RETRY_PAUSE),
            done => return done.map(drop),
        }
    }
}

/// Returns the cluster file without `votes = 0` for this node.
fn with_vote(text: &str, node: &NodeId) -> Result<String, Failure> {
    let mut document = parse_document(text)?;
    if let Some(node) = document.get_mut("nodes").and_then(|nodes| nodes.get_mut(node.as_str()))
        && let Some(node) = node.as_table_like_mut()
        && node.get("votes").and_then(Item::as_integer) == Some(0)
    {
        node.remove("votes");
    }
    Ok(document.to_string())
}

pub(super) fn parse_document(text: &str) -> Result<DocumentMut, Failure> {
    text.parse().map_err(|error| Failure::refused("the active configuration is not valid TOML").because(error))
}

/// Returns the cluster file with an additional node. A member ends `two-node`. It has no vote at first, because a host
/// that never joins would cost the others their quorum.
fn with_node(text: &str, node: &NodeId, address: IpAddr, is_remote: bool) -> Result<String, Failure> {
    let mut document = parse_document(text)?;
    let nodes = document.entry("nodes").or_insert_with(|| {
        let mut nodes = Table::new();
        nodes.set_implicit(true);
        Item::Table(nodes)
    });
    let nodes =
        nodes.as_table_like_mut().ok_or_else(|| Failure::refused("`nodes` in the cluster file is not a table"))?;
    let mut table = Table::new();
    table.insert("addresses", value(Array::from_iter([address.to_string()])));
    if is_remote {
        table.insert("role", value("remote"));
    } else {
        table.insert("votes", value(0));
    }
    nodes.insert(node.as_str(), Item::Table(table));
    if let Some(quorum) = document.get_mut("quorum").and_then(Item::as_table_like_mut).filter(|_| !is_remote) {
        quorum.remove("two-node");
    }
    Ok(document.to_string())
}

pub(super) fn join(args: &Join, context: &Context<'_>) -> Result<(), Failure> {
    let ticket = InvitationText::read(args.invitation.as_deref()).map_err(|error| {
        let hint = "enter it at the prompt of `paceline cluster join`; if it was an argument, first invite again";
        Failure::usage("cannot join").because(error).hint(hint)
    })?;
    let machine = &args.machine;
    machine.expect_fresh()?;
    let (node, address) = (machine.name()?, machine.address()?);
    let port = ticket.port();
    machine.check_host(port, context)?;
    let has_corosync = machine.replace_pacemaker;
    let responder = (!has_corosync).then(|| path::Responder::start((address, port).into()));
    let responder = responder.transpose().map_err(|error| {
        Failure::refused(format!("cannot use UDP port {port} at {address}"))
            .because(error)
            .hint("to list the addresses of this host: ip -brief address; to specify one: --address")
    })?;
    if machine.how.dry_run {
        context.output.note("the inviting host was not contacted, because that would use up the invitation");
        return machine.end_dry_run(&format!("join as {node} with the address {address}"), context);
    }
    context.output.note(&format!("joining as {node} with the address {address}"));
    let key = PrivateKey::generate().map_err(|error| Failure::refused("cannot create the key").because(error))?;
    let request = JoinRequest::Node {
        node: node.clone(),
        address,
        key: key.public_pem(),
        has_corosync,
        is_virtual: is_virtual_machine(),
    };
    let answer = ticket.join(&request).map_err(|error| {
        Failure::refused("this host did not join").because(error).hint(
            "check that `paceline cluster invite` still runs on the other host, and that its firewall allows \
             TCP to the cluster's port",
        )
    })?;
    drop(responder);
    let refused = |why: String| Failure::refused("the cluster refused this host").because(why);
    let JoinReply { cluster, trust, node: files } = answer.map_err(refused)?;
    let (certificate, file) = files.ok_or_else(|| refused("it sent no certificate".to_owned()))?;
    machine.write_node_files(&node, &KeyFiles::new(trust, certificate, &key), &file, None)?;
    let last_state = machine.stop_pacemaker(context)?;
    let take_over = |client: &mut Client| last_state.as_ref().map_or(Ok(()), |it| it.take_over(false, client, context));
    if machine.start_daemon(context)? {
        let mut client = machine::connect_after_start(context)?;
        if config::parse_stored(&file).config.is_some_and(|config| config.is_remote(&node)) {
            wait_until_online(&node, &mut client)?;
            take_over(&mut client)?;
            context.output.line(&format!("{node} is a remote node of {cluster}"));
            return Ok(());
        }
        // The inviting host does this too, but it can be offline by now.
        give_vote(&node, &mut client)?;
        take_over(&mut client)?;
        client.wait_idle(JOIN_TIMEOUT)?;
        context.output.line(&format!("{node} is a member of {cluster}"));
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_host_gets_only_a_name_and_a_role_that_the_invitation_allows() {
        let file = "[cluster]\nname = 'c'\n[nodes]\nalpha.addresses = ['10.0.0.1']\n\
                    web = { addresses = ['10.0.0.2'], role = 'remote' }\n";
        let config = config::parse(file).config.unwrap();
        let role = |claimed: &str, host: u8, named: &str, is_remote| {
            let (node, named) = (NodeId::new(claimed).unwrap(), NodeId::new(named).ok());
            invited_role(&node, IpAddr::from([10, 0, 0, host]), &[named.as_ref()], is_remote, &config).ok()
        };
        for is_remote in [false, true] {
            let of_new = Some(if is_remote { Role::Remote } else { Role::Member });
            assert_eq!([role("new", 9, "", is_remote), role("new", 9, "new", is_remote)], [of_new; 2]);
            assert_eq!(role("web", 2, "web", is_remote), Some(Role::Remote));
            for (claimed, host, named) in [("web", 2, ""), ("alpha", 1, ""), ("alpha", 1, "web"), ("new", 9, "web")] {
                assert_eq!(role(claimed, host, named, is_remote), None, "{claimed} with an invitation for {named:?}");
            }
        }
        assert_eq!(role("alpha", 1, "alpha", false), Some(Role::Member));
        assert_eq!([role("alpha", 1, "alpha", true), role("alpha", 9, "alpha", false)], [None; 2]);
    }

    #[test]
    fn a_device_for_all_nodes_uses_the_name_of_a_new_one_as_its_plug() {
        let chooses_plug = |agent: &str, nodes: &str| {
            let file = format!(
                "cluster.name = 'c'\nnodes.alpha.addresses = ['10.0.0.1']\nfencing.d = {{ agent = '{agent}', nodes = {nodes} }}\n"
            );
            let node = NodeId::new("web").unwrap();
            has_plug(&with_node(&file, &node, IpAddr::from([10, 0, 0, 2]), true).unwrap(), &node)
        };
        assert!(chooses_plug("fence_pve", "'all'"));
        assert!(!chooses_plug("fence_pve", "['alpha']") && !chooses_plug("watchdog", "'all'"));
    }

    #[test]
    fn a_third_member_ends_two_node_and_a_remote_node_does_not() {
        let nodes = "[cluster]\nname = 'c'\n[nodes]\na.addresses = ['10.0.0.1']\nb.addresses = ['10.0.0.2']\n";
        let (node, address) = (NodeId::new("c").unwrap(), IpAddr::from([10, 0, 0, 3]));
        for quorum in ["quorum.two-node = true\n", "quorum = { two-node = true }\n", "[quorum]\ntwo-node = true\n"] {
            for is_remote in [false, true] {
                let file = with_node(&format!("{quorum}{nodes}"), &node, address, is_remote).unwrap();
                assert_eq!(config::parse(&file).config.expect(&file).quorum.two_node, is_remote);
            }
        }
    }

    #[test]
    fn a_node_is_added_and_comments_stay() {
        let text = "# ours\n[cluster]\nname = \"web\" # do not change\n\n[nodes.alpha]\naddresses = [\"10.0.0.1\"]\n";
        let node = NodeId::new("beta.lan").unwrap();
        let remote = with_node(text, &node, IpAddr::from([10, 0, 0, 2]), true).unwrap();
        assert!(config::parse(&remote).config.unwrap().is_remote(&node));
        let text = with_node(text, &node, IpAddr::from([10, 0, 0, 2]), false).unwrap();
        assert!(text.contains("# ours") && text.contains("# do not change"), "{text}");
        let config = config::parse(&text).config.unwrap();
        assert_eq!((config.nodes[&node].addresses[0].as_str(), config.nodes[&node].votes), ("10.0.0.2", 0));
        let config = config::parse(&with_vote(&text, &node).unwrap()).config.unwrap();
        assert_eq!(config.nodes[&node].votes, 1);
    }
}
