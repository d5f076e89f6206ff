//! Differences of settings that the daemon uses: cluster, quorum, members, fence devices, alerts, access, services.

use super::{Fields, join_items};
use crate::access::Access;
use crate::agent::{AgentRef, CommandLines, Container, Program, Service};
use crate::alert::Alert;
use crate::arbiter::Arbiter;
use crate::cluster::Cluster;
use crate::device::{ActionOptions, Confirm, Device, Level};
use crate::duration::format_duration;
use crate::job::Job;
use crate::node::Node;
use crate::quorum::QuorumOptions;
use crate::secret::url_secret;

pub(super) fn cluster(of: &Cluster) -> Fields {
    let Cluster { name, token, accelerated_window, port, mtu, link_mode, certificate_validity } = of;
    let mut fields = Fields::default();
    fields.set("name", name);
    fields.set("token", format_duration(*token));
    fields.set("accelerated-window", accelerated_window);
    fields.set("port", port);
    fields.set_some("mtu", mtu.as_ref());
    fields.set("link-mode", link_mode.as_str());
    fields.set("certificate-validity", format_duration(*certificate_validity));
    fields
}

pub(super) fn quorum(of: &QuorumOptions) -> Fields {
    let QuorumOptions {
        two_node,
        wait_for_all: _,
        auto_tie_breaker,
        last_man_standing,
        last_man_standing_window,
        arbiter,
    } = of;
    let mut fields = Fields::default();
    fields.set("two-node", two_node);
    fields.set("wait-for-all", of.waits_for_all());
    fields.set("last-man-standing", last_man_standing);
    fields.set("last-man-standing-window", format_duration(*last_man_standing_window));
    fields.set_some("auto-tie-breaker", auto_tie_breaker.as_ref());
    if let Some(arbiter) = arbiter {
        let Arbiter { address, fingerprint: _, algorithm, tie_breaker, heuristics, heuristics_timeout } = arbiter;
        fields.set("arbiter", address);
        fields.set("arbiter fingerprint", arbiter.fingerprint_text());
        fields.set("arbiter algorithm", algorithm.as_str());
        fields.set("arbiter tie-breaker", tie_breaker);
        fields.set("arbiter heuristics", heuristics.join("; "));
        fields.set("arbiter heuristics-timeout", format_duration(*heuristics_timeout));
    }
    fields
}

/// Returns the addresses, votes, role and fencing levels of a node.
pub(super) fn node(of: &Node, levels: Option<&Vec<Level>>) -> Fields {
    // `guest-of` is also an attribute.
    let Node {
        name: _,
        addresses,
        votes,
        role,
        has_all_resources,
        guest_of: _,
        attributes: _,
        standby: _,
        maintenance: _,
    } = of;
    let mut fields = Fields::default();
    fields.set("addresses", addresses.join(", "));
    fields.set("votes", votes);
    fields.set("role", role.as_str());
    fields.set_some(crate::given_nodes::ALL_RESOURCES, has_all_resources.then_some(true));
    let level = |of: &Level| {
        join_items(
            &of.devices,
            match of.confirm {
                Confirm::All => " and ",
                Confirm::Any => " or ",
            },
        )
    };
    let levels = levels.map(|levels| join_items(levels.iter().map(level), ", then "));
    fields.set_some("fencing", levels);
    fields
}

pub(super) fn device(of: &Device) -> Fields {
    let Device {
        name: _,
        agent,
        enabled,
        params,
        plugs,
        plug_parameter,
        timeout,
        delay,
        node_delays,
        random_delay,
        call_limit,
        actions,
        accepts_lock_out_only,
        accepts_visible_secrets,
    } = of;
    let mut fields = Fields::default();
    fields.set("agent", agent);
    fields.set_table("params", params);
    fields.set_table("nodes", plugs);
    fields.set("timeout", format_duration(*timeout));
    fields.set("delay", format_duration(*delay));
    fields.set_table("delay", node_delays.iter().map(|(node, delay)| (node, format_duration(*delay))));
    fields.set("random-delay", format_duration(*random_delay));
    fields.set("call-limit", call_limit);
    fields.set(crate::ACCEPT_LOCK_OUT_ONLY, accepts_lock_out_only);
    fields.set(crate::ACCEPT_VISIBLE_SECRETS, accepts_visible_secrets);
    fields.set("enabled", enabled);
    fields.set_some("plug-parameter", plug_parameter.as_ref());
    for (action, ActionOptions { call, timeout, retries }) in actions {
        fields.set_some(&format!("{action} call"), call.as_ref());
        fields.set_some(&format!("{action} timeout"), timeout.map(format_duration));
        fields.set(&format!("{action} retries"), retries);
    }
    fields
}

pub(super) fn alert(of: &Alert) -> Fields {
    let Alert { name: _, run, recipients, on, attributes, env, timeout, enabled } = of;
    let mut fields = Fields::default();
    fields.set("enabled", enabled);
    fields.set("run", run.as_str());
    fields.set("on", join_items(on.iter().map(|kind| kind.as_str()), ", "));
    let recipients = recipients.iter().map(|recipient| match url_secret(recipient) {
        Some(secret) => recipient.replace(secret, "***"),
        None => recipient.clone(),
    });
    for (name, texts) in [("recipients", &recipients.collect()), ("attributes", attributes)] {
        fields.set_some(name, Some(join_items(texts, ", ")).filter(|text| !text.is_empty()));
    }
    fields.set_table("env", env);
    fields.set("timeout", format_duration(*timeout));
    fields
}

pub(super) fn job(of: &Job) -> Fields {
    let Job { name: _, run, schedule, with, snapshot, user, env, timeout } = of;
    let mut fields = Fields::default();
    fields.set("run", run);
    fields.set("schedule", schedule);
    fields.set("with", with);
    fields.set_some("snapshot", snapshot.then_some(true));
    env.iter().for_each(|(name, value)| fields.set(&format!("env.{name}"), value));
    fields.set_some("user", user.as_ref());
    fields.set("timeout", format_duration(*timeout));
    fields
}

pub(super) fn access(of: &Access) -> Fields {
    let Access { viewers, operators, admins } = of;
    let mut fields = Fields::default();
    for (name, principals) in [("viewers", viewers), ("operators", operators), ("admins", admins)] {
        fields.set_some(name, Some(join_items(principals, ", ")).filter(|text| !text.is_empty()));
    }
    fields
}

/// Returns the fields that define the resource's service, such as command lines. The module `written` adds the others.
pub(super) fn service(of: &AgentRef) -> Fields {
    let mut fields = Fields::default();
    match of {
        // The module `written` adds the agents and parameters, which define these services.
        AgentRef::Ocf { .. }
        | AgentRef::Service(Service::Unit(_) | Service::Address(_))
        | AgentRef::Fencing(_)
        | AgentRef::Other { .. } => {}
        AgentRef::Command(CommandLines { start, stop, check }) => {
            fields.set("start", start);
            fields.set("stop", stop);
            fields.set("check", check);
        }
        AgentRef::Service(Service::Program(Program { run, user, env, check })) => {
            fields.set("run", run);
            fields.set_some("user", user.as_ref());
            fields.set_some("check", check.as_ref());
            fields.set_table("env", env);
        }
        AgentRef::Service(Service::Container(container)) => {
            let Container { engine, image, run, args, ports, mounts, env, env_files, check, options, .. } =
                &**container;
            let Container { network, aliases, address, agent, .. } = &**container;
            fields.set_some("network", network.as_ref());
            fields.set("engine", engine.as_str());
            fields.set("image", image);
            fields.set_some("address", address.as_ref());
            fields.set_some(
                "agent in the image",
                agent.as_ref().map(|(provider, kind)| format!("ocf:{provider}:{kind}")),
            );
            fields.set_some("run", run.as_ref());
            fields.set_some("check", check.as_ref());
            let lists = [("args", args), ("ports", ports), ("mounts", mounts), ("env-files", env_files)];
            for (name, texts) in lists.into_iter().chain([("aliases", aliases), ("engine-options", options)]) {
                fields.set_some(name, Some(join_items(texts, " ")).filter(|text| !text.is_empty()));
            }
            fields.set_table("env", env);
        }
    }
    fields
}
