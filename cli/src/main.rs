//! `paceline`: commands for operators. Under the name `fence_sandbox` it is the fence agent of a sandbox, and under the
//! names of Pacemaker's commands it is called by OCF agents.

mod agent;
mod archive;
mod client;
mod cluster_file;
mod commands;
mod console;
mod draft;
mod drbd;
mod failure;
mod fence_agent;
mod hosts;
mod http;
mod installed;
mod monitor;
mod output;
mod overview;
mod picture;
mod postgresql;
mod render;
mod report;
mod reserved;
mod sandbox;
mod tls;
mod webhook;

use std::process::ExitCode;

fn main() -> ExitCode {
    failure::set_panic_hook();
    let mut words = std::env::args_os();
    let name = words.next().map(std::path::PathBuf::from);
    match name.as_deref().and_then(|path| path.file_name()?.to_str()) {
        Some(sandbox::fence::AGENT_NAME) => return ExitCode::from(sandbox::fence::run()),
        Some(name) if agent::is_agent_command(name) => return ExitCode::from(agent::run(name, words.collect())),
        _ => {}
    }
    // `paceline fence-agent NAME` is not for operators, who use `paceline fencing`.
    let words: Vec<_> = words.collect();
    if let [command, name] = &words[..]
        && command == "fence-agent"
    {
        return ExitCode::from(fence_agent::run(&name.to_string_lossy()));
    }
    if let [command, name, action] = &words[..]
        && command == resource_agents::ocf::OWN_COMMAND
        && name == postgresql::AGENT
    {
        return ExitCode::from(postgresql::run(&action.to_string_lossy()));
    }
    // DRBD calls `paceline drbd HANDLER`. The exit statuses of other commands have another meaning for it.
    if let [command, name] = &words[..]
        && command == "drbd"
    {
        return ExitCode::from(drbd::run(&name.to_string_lossy()));
    }
    if words.len() == 1 && words[0] == config::WEBHOOK_COMMAND {
        return ExitCode::from(webhook::run());
    }
    client::declare_operator();
    let line = commands::CommandLine::read();
    let output = output::Output::new();
    match line.and_then(|line| commands::run(line, &output)) {
        Ok(status) => ExitCode::from(status),
        Err(failure) => {
            failure.print_error(output.error_paint.0);
            ExitCode::from(failure.exit_status() as u8)
        }
    }
}
