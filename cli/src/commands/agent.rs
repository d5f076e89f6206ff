//! `paceline agent`: agents that are installed on this host.

mod managed;
mod plugs;
mod trial;

use super::Context;
use super::run_options::{RunOptions, always_waits, never_asks};
use crate::installed::{fence_directories, installed_agents, ocf_root};
use client::{Failure, Style};
use config::{AgentRef, BuiltIn, OWN_PROVIDER, format_duration};
use fencing::agent::BUILTIN_AGENTS;
use resource_agents::Metadata;
use resource_agents::metadata::{AgentParameter, ParameterKind};
use resource_agents_io::scan;
use screens::render::text::{max_width, wrap};
use serde_json::{Value, json};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum AgentCommand {
    /// List the agents on this host, for resources and for fence devices
    List {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Show the parameters and recommended timeouts of an agent
    Describe {
        /// Name as in a cluster file: ocf:heartbeat:IPaddr2, fence_ipmilan
        agent: String,
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Start, monitor and stop a service with its agent, and check that the agent works as a cluster requires
    ///
    /// No cluster is needed. A service that already runs, or that the cluster of this host manages, is refused.
    /// A fence agent only lists the plugs of its
    /// device. The command asks for the value of each parameter that is "${secret:NAME}".
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Test {
        /// Name as in a cluster file: ocf:heartbeat:IPaddr2
        agent: String,
        /// Parameters of the agent
        #[arg(value_parser = parameter, value_name = "NAME=VALUE")]
        params: Vec<(String, String)>,
        #[command(flatten)]
        how: RunOptions,
    },
}

fn parameter(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("expected NAME=VALUE")?;
    Ok((name.to_owned(), value.to_owned()))
}

pub(crate) fn run(command: &AgentCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        AgentCommand::List { json } => {
            let all = installed_agents().map_err(|error| Failure::refused(error.to_string()))?;
            if *json {
                context.output.json(&json!({ "resources": all["resources"], "fencing": all["fence devices"] }));
                return Ok(());
            }
            for (class, agents) in all {
                context.output.line(&context.output.paint.text(Style::Head, &format!("For {class}")));
                agents.iter().for_each(|agent| context.output.line(&format!("  {agent}")));
            }
            Ok(())
        }
        AgentCommand::Describe { agent, json } => {
            let metadata = read_metadata(agent)?;
            context.output.json_or_text(*json, &metadata_to_json(agent, &metadata), || {
                format_metadata(agent, &metadata, context)
            });
            Ok(())
        }
        AgentCommand::Test { agent, params, how } => {
            let metadata = read_metadata(agent)?;
            if BuiltIn::named(agent).is_some() {
                return Err(Failure::refused(format!("cannot test {agent}: it only works in a cluster")));
            }
            let ["ocf", provider, kind] = agent.split(':').collect::<Vec<_>>()[..] else {
                return plugs::list(agent, &metadata, params, how.dry_run, context);
            };
            let agent = AgentRef::Ocf { provider: provider.to_owned(), kind: kind.to_owned() };
            let params = params.iter().cloned().collect();
            managed::TestedService { kind, metadata: &metadata, params: &params }.expect_unmanaged(context)?;
            trial::run(&agent, &metadata, params, how.dry_run, context)
        }
    }
}

fn read_metadata(agent: &str) -> Result<Metadata, Failure> {
    let parts: Vec<&str> = agent.split(':').collect();
    let invocation = match parts.as_slice() {
        ["ocf", provider, kind] => resource_agents::ocf::meta_data_invocation(&ocf_root(), provider, kind),
        [name] if BuiltIn::named(name).is_some() => {
            resource_agents::ocf::meta_data_invocation(&ocf_root(), OWN_PROVIDER, name)
        }
        [name] if name.starts_with("fence_") || BUILTIN_AGENTS.contains(name) => {
            fencing::agent::metadata_invocation(name, &fence_directories())
        }
        _ => {
            let message = format!("{agent:?} is not the name of an agent with metadata");
            return Err(Failure::refused(message).hint("see: paceline agent list"));
        }
    };
    scan::read_metadata_blocking(invocation)
        .map_err(|error| Failure::refused(error.to_string()).hint("see: paceline agent list"))
}

fn metadata_to_json(agent: &str, metadata: &Metadata) -> Value {
    let parameters = metadata.parameters.iter().map(|it| {
        let (kind, choices) = match &it.kind {
            ParameterKind::Text => ("text", None),
            ParameterKind::Integer => ("integer", None),
            ParameterKind::Boolean => ("boolean", None),
            ParameterKind::Time => ("duration", None),
            ParameterKind::Choice(choices) => ("choice", Some(choices)),
        };
        json!({
            "name": it.name,
            "type": kind,
            "choices": choices,
            "required": it.required,
            "default": it.default,
            "deprecated": it.deprecated.is_some(),
            "description": if it.long.is_empty() { &it.short } else { &it.long },
        })
    });
    let actions = metadata.actions.iter().map(|it| {
        let [timeout_ms, interval_ms] = [it.timeout, it.interval].map(|time| time.map(config::to_millis));
        json!({ "name": it.name, "role": it.role, "timeout_ms": timeout_ms, "interval_ms": interval_ms })
    });
    let (parameters, actions) = (Value::from_iter(parameters), Value::from_iter(actions));
    json!({ "name": agent, "description": metadata.long, "parameters": parameters, "actions": actions })
}

fn format_metadata(agent: &str, metadata: &Metadata, context: &Context<'_>) -> String {
    let head = |text: &str| format!("\n{}\n", context.output.paint.text(Style::Head, text));
    let about = if metadata.short.is_empty() { String::new() } else { format!(": {}", metadata.short) };
    let mut out = wrap("", &format!("{agent}{about}"));
    for paragraph in metadata.long.split("\n\n").filter(|paragraph| !paragraph.trim().is_empty()) {
        out += &format!("\n{}", wrap("  ", paragraph));
    }
    out += &head("Parameters");
    for parameter in metadata.parameters.iter().filter(|parameter| parameter.deprecated.is_none()) {
        out += &wrap("  ", &format!("{} ({})", parameter.name, describe_type(parameter)));
        out += &wrap("      ", if parameter.long.is_empty() { &parameter.short } else { &parameter.long });
    }
    let timed = metadata.actions.iter().filter_map(|action| Some((action, action.timeout?)));
    let timed: Vec<_> = timed.collect();
    if !timed.is_empty() {
        out += &head("Recommended timeouts");
        let width = max_width(timed.iter().map(|(action, _)| action.name.as_str()), 8, 20);
        for (action, timeout) in timed {
            let every = action.interval.map(|every| format!(", every {}", format_duration(every))).unwrap_or_default();
            out += &format!("  {:width$}  {}{every}\n", action.name, format_duration(timeout));
        }
    }
    out
}

fn describe_type(parameter: &AgentParameter) -> String {
    let kind = match &parameter.kind {
        ParameterKind::Text => "text".to_owned(),
        ParameterKind::Integer => "integer".to_owned(),
        ParameterKind::Boolean => "true or false".to_owned(),
        ParameterKind::Time => "duration".to_owned(),
        ParameterKind::Choice(choices) => format!("one of {}", choices.join(", ")),
    };
    match &parameter.default {
        _ if parameter.required => format!("{kind}, required"),
        Some(default) if !default.is_empty() => format!("{kind}, default {default}"),
        _ => kind,
    }
}
