//! `paceline`: commands for operators. Under the name `fence_sandbox` it is the fence agent of a sandbox, and under the
//! names of Pacemaker's commands it is called by OCF agents.

mod check_url;
mod cluster_file;
mod commands;
mod draft;
mod hosts;
mod http;
mod images;
mod installed;
mod reserved;
mod units;

use screens::render::status::{StatusSection, format_status};
use screens::render::time::Clock;
use std::process::ExitCode;

/// Function that runs an OCF action, and returns its exit status.
type Agent = fn(&str) -> u8;

/// Agent of each [built-in kind](config::BUILT_IN) of service.
const BUILT_IN_AGENTS: &[(&str, Agent)] =
    &[(postgresql_io::AGENT, postgresql_io::run), (volume_io::AGENT, volume_io::run)];

fn main() -> ExitCode {
    client::set_panic_hook();
    let mut words = std::env::args_os();
    let name = words.next().map(std::path::PathBuf::from);
    let status_text = |summary: &_| format_status(summary, &StatusSection::ALL, &Clock::system(), client::Paint(false));
    match name.as_deref().and_then(|path| path.file_name()?.to_str()) {
        Some(sandbox::fence::AGENT_NAME) => return ExitCode::from(sandbox::fence::run()),
        Some(name) if pacemaker_tools::is_agent_command(name) => {
            return ExitCode::from(pacemaker_tools::run(name, words.collect(), status_text));
        }
        _ => {}
    }
    // `paceline fence-agent NAME` is not for operators, who use `paceline fencing`.
    let words: Vec<_> = words.collect();
    if let [command, name] = &words[..]
        && command == "fence-agent"
    {
        return ExitCode::from(fencing_agents::run(&name.to_string_lossy()));
    }
    if let [command, name, action] = &words[..]
        && command == resource_agents::ocf::OWN_COMMAND
        && let Some((_, run)) = BUILT_IN_AGENTS.iter().find(|(kind, _)| name == kind)
    {
        return ExitCode::from(run(&action.to_string_lossy()));
    }
    // DRBD calls `paceline drbd HANDLER`. The exit statuses of other commands have another meaning for it.
    if let [command, name] = &words[..]
        && command == "drbd"
    {
        return ExitCode::from(drbd::run(&name.to_string_lossy()));
    }
    if let [command, name] = &words[..]
        && command == resource_agents::ocf::PURGE_COMMAND
    {
        return ExitCode::from(volume_io::purge(&name.to_string_lossy()));
    }
    if words.len() == 1 && words[0] == config::WEBHOOK_COMMAND {
        return ExitCode::from(webhook::run());
    }
    if words == [resource_agents::CHECK_URL_COMMAND] {
        std::process::exit(check_url::run());
    }
    if let [command, path] = &words[..]
        && command == resource_agents_io::output_file::COMMAND
    {
        resource_agents_io::output_file::store_input(path.as_ref());
        return ExitCode::SUCCESS;
    }
    client::declare_operator();
    let output = client::Output::new();
    let result = match Vec::from_iter(words.iter().map(|it| it.to_str().unwrap_or_default()))[..] {
        [units::RELEASE_COMMAND] => units::release_units(&output).map(|()| 0),
        [resource_agents::ocf::SNAPSHOT_COMMAND, volume, program, ref rest @ ..] => {
            volume_io::run_with_snapshot(volume, std::process::Command::new(program).args(rest))
        }
        _ => commands::CommandLine::read().and_then(|line| commands::run(line, &output)),
    };
    match result {
        Ok(status) => ExitCode::from(status),
        Err(failure) => {
            failure.print_error(output.error_paint.0);
            ExitCode::from(failure.exit_status() as u8)
        }
    }
}
