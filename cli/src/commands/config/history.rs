//! `paceline config log`, `diff` and `restore`: revisions of the cluster file that the connected node stores.

use crate::cluster_file::{ClusterFile, STANDARD_INPUT};
use crate::commands::Context;
use crate::commands::apply::{self, Origin, apply_file};
use crate::commands::edit::toml_to_json;
use crate::draft::{DraftBase, add_base};
use api::Revision;
use api::control::{ControlRequest, ControlResponse, VersionReport};
use client::{Client, Failure, REPLY_TIMEOUT, differences, request_changes, request_version, request_versions};
use config::{Config, parse_stored};
use nix::unistd::{User, geteuid};
use screens::render::text::{cell, clean, wrap};
use screens::render::time::Clock;
use serde_json::{Value, json};
use std::collections::BTreeSet;

#[derive(clap::Args, Debug)]
pub(crate) struct Log {
    /// Show at most this many of the latest revisions
    #[arg(short = 'n', long, value_name = "NUMBER", default_value_t = 10)]
    last: usize,
    /// Print all revisions as JSON, without their changes
    #[arg(long)]
    json: bool,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Diff {
    /// First revision (default: the one before the second)
    from: Option<Revision>,
    /// Second revision (default: the active one)
    to: Option<Revision>,
    /// Print JSON
    #[arg(long)]
    json: bool,
}

#[derive(clap::Args, Debug)]
pub(crate) struct Restore {
    /// Revision from `paceline config log`
    revision: Revision,
    #[command(flatten)]
    how: apply::ApplyOptions,
}

pub(super) fn show_log(args: &Log, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    if args.json {
        context.output.json(&request_versions(&mut client)?);
        return Ok(());
    }
    for (version, differences) in request_changes(&mut client, args.last)? {
        context.output.print(&format_version(&version));
        differences.iter().for_each(|difference| context.output.print(&wrap("    ", difference)));
    }
    Ok(())
}

fn format_version(version: &VersionReport) -> String {
    let name = cell(&version.revision.to_string(), 4);
    match &version.author {
        Some(author) => {
            format!("{name}  {}  {}\n", Clock::system().moment(author.wall_ms), clean(&author.to_string()))
        }
        None => format!("{name}  initial cluster file\n"),
    }
}

pub(super) fn show_diff(args: &Diff, context: &Context<'_>) -> Result<(), Failure> {
    let mut client = context.connect()?;
    let newest = request_versions(&mut client)?.last().map(|version| version.revision);
    let to = args.to.or(newest).ok_or_else(|| Failure::refused("this node has no cluster file yet"))?;
    let from = args.from.or_else(|| (to.0 > 1).then(|| Revision(to.0 - 1))).ok_or_else(|| {
        Failure::refused(format!("there is no revision before {to}")).hint("to list the revisions: paceline config log")
    })?;
    let (before, after) = (request_version(&mut client, from)?, request_version(&mut client, to)?);
    let differences = differences(&parse_stored(&before), &parse_stored(&after));
    if args.json {
        let keys = changed_keys(&[], &toml_to_json(&before)?, &toml_to_json(&after)?);
        context.output.json(&json!({ "from": from, "to": to, "keys": keys, "differences": differences }));
        return Ok(());
    }
    if differences.is_empty() {
        context.output.line(&format!("{from} and {to} are equivalent"));
    }
    differences.iter().for_each(|difference| context.output.print(&wrap("  ", difference)));
    Ok(())
}

/// Lists the keys below `path` that differ, without their values, which can be passwords.
fn changed_keys(path: &[&str], old: &Value, new: &Value) -> Vec<Value> {
    let change = match (old, new) {
        _ if old == new => return Vec::new(),
        (Value::Object(one), Value::Object(other)) => {
            let keys: BTreeSet<&str> = one.keys().chain(other.keys()).map(String::as_str).collect();
            return keys
                .into_iter()
                .flat_map(|key| changed_keys(&[path, &[key]].concat(), &old[key], &new[key]))
                .collect();
        }
        (Value::Null, _) => "added",
        (_, Value::Null) => "removed",
        _ => "changed",
    };
    vec![json!({ "path": path, "change": change })]
}

pub(super) fn restore_version(args: &Restore, context: &Context<'_>) -> Result<(), Failure> {
    let text = request_version(&mut context.connect()?, args.revision)?;
    let file = ClusterFile::from_text(&format!("configuration {}", args.revision), text);
    apply_file(file, Origin::History, &args.how, context)
}

/// Returns the changes that the file `next` would undo: those since its `copy` was made, or else those of commands
/// and of other users since this user has last replaced the active file.
pub(in crate::commands) fn overwritten_by(
    client: &mut Client,
    copy: Option<DraftBase>,
    (active, next): (&Config, &Config),
) -> Result<Vec<String>, Failure> {
    let versions = request_versions(client)?;
    let me = User::from_uid(geteuid()).ok().flatten().map_or_else(|| geteuid().to_string(), |it| it.name);
    let is_whole = |it: &&VersionReport| it.author.as_ref().is_none_or(|it| !it.is_edit && it.user == me);
    // The first revision has an author only after a restore, which has lost the earlier ones.
    let is_restored = versions.first().is_some_and(|it| it.revision == Revision(1) && it.author.is_some());
    if is_restored && !versions.iter().any(|it| is_whole(&it)) && copy.is_none() {
        return Ok(config::overwritten_changes(None, active, next));
    }
    let last_whole =
        versions.iter().rfind(is_whole).or(versions.first()).map(|it| DraftBase::from_revision(it.revision));
    for base in copy.into_iter().chain(last_whole).filter(|base| versions.iter().any(|it| it.revision == base.revision))
    {
        let is_active = versions.last().is_some_and(|it| it.revision == base.revision);
        let text = if is_active { client.request_config_text()?.0 } else { request_version(client, base.revision)? };
        // In another cluster, the same revision can have another text.
        if base.is_text(&text) != Some(false) {
            let base = (!is_active).then(|| parse_stored(&text).config).flatten();
            return Ok(base.map(|base| config::overwritten_changes(Some(&base), active, next)).unwrap_or_default());
        }
    }
    Ok(Vec::new())
}

/// Refuses a file that is not based on the active configuration, whose revision is `now`. If the revisions differ, the
/// texts are compared, because a later change may have been undone.
pub(in crate::commands) fn expect_unchanged(
    client: &mut Client,
    base: &DraftBase,
    now: Revision,
    shown: &str,
) -> Result<(), Failure> {
    if base.revision == now && base.is_text("").is_none() {
        return Ok(());
    }
    let (text, _) = client.request_config_text()?;
    let before = match client.request(&ControlRequest::Version { revision: base.revision }, REPLY_TIMEOUT)? {
        ControlResponse::Config { text, .. } => Some(ClusterFile::from_stored("", text)),
        _ => None,
    };
    let is_same = base.is_text(&text).or_else(|| before.as_ref().map(|before| before.text == text));
    if is_same == Some(true) {
        return Ok(());
    }
    let failure = Failure::refused(format!(
        "nothing was changed: {shown} is based on configuration {}, but another one is active ({now})",
        base.revision
    ));
    // In another cluster, the same revision can have another text.
    let before = before.filter(|before| base.is_text(&before.text) != Some(false));
    let Some(before) = before else {
        return Err(failure.hint("this cluster does not have that configuration: create a new draft"));
    };
    let hint = match shown {
        STANDARD_INPUT => format!(
            "make these changes in your text, and replace its line `# draft of ...` with: {}",
            add_base("", now, &text).trim()
        ),
        _ => format!("make these changes in {shown}, then: paceline apply {shown} --base {now}"),
    };
    let changes = differences(&before.parsed, &parse_stored(&text)).into_iter();
    let failure = changes.fold(failure, |failure, change| failure.because(format!("changed since: {change}")));
    Err(failure.hint(hint))
}
