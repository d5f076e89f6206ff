//! `paceline secret`: values that the cluster stores, and to which the cluster file refers by name.

use super::Context;
use super::run_options::{RunOptions, always_waits, never_asks};
use api::control::{ControlRequest, ControlResponse};
use api::{SecretReport, join_names};
use client::{Client, Failure, REPLY_TIMEOUT, print_error_text};
use config::{MAX_SECRET, SecretId, SecretUser, SecretValue, SecretValues};
use resource_agents_io::SecretKey;
use rustix::termios::{LocalModes, OptionalActions, tcgetattr, tcsetattr};
use screens::render::text::wrap;
use std::fs::File;
use std::io::{self, IsTerminal, Read, stdin};
use std::path::{Path, PathBuf};

#[derive(clap::Subcommand, Debug)]
pub(crate) enum SecretCommand {
    /// Store a secret; the value comes from a prompt, standard input or a file
    ///
    /// The cluster file refers to it as "${secret:NAME}". One line break at the end of the value is removed. Agents
    /// get a new value with their next call. Running services keep the old one until you restart them.
    #[command(mut_args(never_asks), mut_args(always_waits))]
    Set {
        /// Name of the secret
        name: SecretId,
        /// Read the value from this file
        #[arg(long, value_name = "FILE")]
        from_file: Option<PathBuf>,
        /// Replace a value in `params` of a resource; its agent must find and stop the service with both values
        #[arg(long)]
        force: bool,
        #[command(flatten)]
        how: RunOptions,
    },
    /// Show the names of the secrets, and their users
    List {
        /// Print JSON
        #[arg(long)]
        json: bool,
    },
    /// Delete a secret that is not in use
    #[command(visible_alias = "remove", mut_args(never_asks), mut_args(always_waits))]
    Delete {
        /// Name of the secret
        name: SecretId,
        #[command(flatten)]
        how: RunOptions,
    },
}

pub(crate) fn run(command: SecretCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        SecretCommand::Set { name, from_file, force, how } => {
            let value = read_value(&name, from_file.as_deref())
                .map_err(|error| Failure::refused(format!("cannot read the value for {name}")).because(error))?;
            set_secret(&name, value, force, how, context)
        }
        SecretCommand::Delete { name, how } if how.dry_run => {
            context.connect()?.request_change(&ControlRequest::DeleteSecret { name: name.clone() }.into_dry_run())?;
            context.end_dry_run(&format!("delete the secret {name}"))
        }
        SecretCommand::Delete { name, .. } => {
            let done = format!("the secret {name} is deleted");
            context.request_change(&ControlRequest::DeleteSecret { name }, &done, None)
        }
        SecretCommand::List { json } => {
            let secrets = request_secrets(&mut context.connect()?)?;
            context.output.json_or_text(json, &secrets, || format_secrets(&secrets));
            Ok(())
        }
    }
}

fn set_secret(
    name: &SecretId,
    value: SecretValue,
    force: bool,
    how: RunOptions,
    context: &Context<'_>,
) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let users = request_secrets(&mut client)?.into_iter().filter(|it| it.name == *name).flat_map(|it| it.users);
    let (users, request) = (Vec::from_iter(users), ControlRequest::SetSecret { name: name.clone(), value, force });
    let done = client.request_change(&if how.dry_run { request.into_dry_run() } else { request })?;
    if !done.changed {
        context.output.line(&format!("nothing changed: the secret {name} already has this value"));
        return Ok(());
    } else if how.dry_run {
        return context.end_dry_run(&format!("set the secret {name}"));
    }
    context.output.line(&format!("the secret {name} is {}", done.describe_storage()));
    if users.is_empty() {
        context.output.line(&format!("in the cluster file, refer to it as \"${{secret:{name}}}\""));
    }
    for user in &users {
        context.output.line(&match user {
            SecretUser::Resource(it) => format!(
                "{user}: monitors and stops get the new value from now on, a running service only after: paceline \
                 resource restart {it}"
            ),
            SecretUser::Device(_) | SecretUser::Alert(_) | SecretUser::Job(_) => {
                format!("{user}: uses the new value from now on")
            }
        });
    }
    Ok(())
}

pub(super) fn read_value(name: &SecretId, file: Option<&Path>) -> io::Result<SecretValue> {
    // The daemon refuses a value that was cut here.
    let limit = 2 * MAX_SECRET as u64;
    let text = match file {
        Some(path) => io::read_to_string(File::open(path)?.take(limit))?,
        None if stdin().is_terminal() => prompt_twice(name)?,
        None => io::read_to_string(stdin().take(limit))?,
    };
    Ok(SecretValue::new(text.strip_suffix("\r\n").or_else(|| text.strip_suffix('\n')).unwrap_or(&text)))
}

/// Reads a line and its repetition from the terminal, without showing them.
fn prompt_twice(name: &SecretId) -> io::Result<String> {
    let visible = tcgetattr(stdin())?;
    let mut hidden = visible.clone();
    hidden.local_modes = (visible.local_modes - LocalModes::ECHO) | LocalModes::ECHONL;
    tcsetattr(stdin(), OptionalActions::Flush, &hidden)?;
    let [first, second] = [&format!("Value of {name}: "), "Repeat it: "].map(|question| {
        print_error_text(question);
        stdin().lines().next().transpose().map(Option::unwrap_or_default)
    });
    // Further lines of a pasted text must not reach the shell.
    tcsetattr(stdin(), OptionalActions::Flush, &visible)?;
    let first = first?;
    if first == second? { Ok(first) } else { Err(io::Error::other("the two entries differ")) }
}

fn format_secrets(secrets: &[SecretReport]) -> String {
    let Some(width) = secrets.iter().map(|it| it.name.as_str().len()).max() else {
        return "there are no secrets; to add one: paceline secret set NAME\n".to_owned();
    };
    let format = |SecretReport { name, is_set, users }: &SecretReport| {
        let text = match (is_set, join_names(users)) {
            _ if users.is_empty() => "not in the cluster file".to_owned(),
            (true, users) => users,
            (false, users) => format!("MISSING, needed by {users}"),
        };
        wrap(&format!("{name:width$}  "), &text)
    };
    secrets.iter().map(format).collect()
}

pub(super) fn request_secrets(client: &mut Client) -> Result<Vec<SecretReport>, Failure> {
    match client.request(&ControlRequest::Secrets, REPLY_TIMEOUT)? {
        ControlResponse::Secrets { secrets } => Ok(secrets),
        other => Err(Failure::unexpected(&other)),
    }
}

/// Returns the values of all secrets. Only admins get them.
pub(super) fn request_values(client: &mut Client) -> Result<SecretValues, Failure> {
    let key = SecretKey::generate();
    match client.request(&ControlRequest::ExportSecrets { key: key.to_text() }, REPLY_TIMEOUT)? {
        ControlResponse::ExportedSecrets { sealed } => {
            key.open(&sealed).map_err(|error| Failure::refused("invalid reply from the daemon").because(error))
        }
        other => Err(Failure::unexpected(&other)),
    }
}
