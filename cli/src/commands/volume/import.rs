//! `paceline volume import`: copies a directory of this host into a volume.

use super::{PROGRESS_INTERVAL, Selected};
use crate::commands::resource::role_request;
use crate::commands::run_options::RunOptions;
use crate::commands::settle::ExpectedResult;
use api::join_names;
use client::{Failure, enabling_role, wall_ms};
use config::{ResourceId, TargetRole, format_size};
use std::collections::BTreeSet;
use std::ffi::OsString;
use std::fs;
use std::os::unix::fs::DirBuilderExt;
use std::path::{Component, Path, PathBuf};
use std::process::Command;

/// Start of the names of directories with the files that an import has replaced.
const REPLACED: &str = ".before-import-";

/// Number of intervals between two lines of progress.
const PROGRESS_STEPS: u32 = 5;

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Name of the volume
    pub(super) volume: ResourceId,
    /// Directory with the files
    #[arg(value_name = "SOURCE")]
    from: PathBuf,
    /// Directory in the volume that gets them; by default the whole volume
    #[arg(value_name = "DIRECTORY")]
    to: Option<PathBuf>,
    #[command(flatten)]
    pub(super) how: RunOptions,
}

pub(super) fn run(mut volume: Selected<'_>, args: &Args) -> Result<(), Failure> {
    let (mount, context) = (PathBuf::from(volume.summary()?.mount), volume.context);
    let source = args.from.canonicalize().and_then(|it| fs::read_dir(&it).map(|_| it));
    let source = source.map_err(|error| Failure::cannot("read the directory", &args.from, error))?;
    let inner = args.to.as_deref().map_or(Path::new(""), |it| it.strip_prefix(&mount).unwrap_or(it));
    if !context.place.is_this_host() && !volume.summary()?.is_imitated {
        return Err(Failure::usage("the files must be on the node that runs this command"));
    } else if !inner.components().all(|it| matches!(it, Component::Normal(_) | Component::CurDir)) {
        return Err(Failure::usage(format!("{} is not in {}", inner.display(), mount.display())));
    } else if source.starts_with(&mount) || mount.starts_with(&source) {
        return Err(Failure::usage(format!("{} overlaps with {}", source.display(), mount.display())));
    }
    let (status, config) = (volume.client.request_status()?, volume.client.request_config()?);
    let clone = status.resources.iter().find(|it| it.name == volume.name).and_then(|it| it.clone.as_ref());
    let users = status.resources.iter().filter(|it| !it.disabled && clone.is_some_and(|clone| it.with.contains(clone)));
    let users =
        users.filter(|it| it.volume.is_none()).map(|it| it.clone.as_ref().or(it.group.as_ref()).unwrap_or(&it.name));
    let users = Vec::from_iter(BTreeSet::from_iter(users.cloned()));
    let (names, target) = (join_names(&users), mount.join(inner));
    let stop = if users.is_empty() { String::new() } else { format!("stop {names} for a while, and ") };
    let action = format!("{stop}replace the contents of {} with those of {}", target.display(), source.display());
    if args.how.dry_run {
        return context.end_dry_run(&action);
    }
    volume.confirm(&format!("This will {action}."))?;
    volume.how.yes = true;
    if volume.mounted_record()?.primary.as_ref() != Some(&status.node) {
        volume.move_to(&status.node)?;
    }
    check_space(&source, &mount, &volume.name)?;
    let enable = format!("paceline resource enable {}", names.replace(',', ""));
    let stopped = format!("{names} stops; if this command is interrupted, run: {enable}");
    if !users.is_empty() {
        let request = role_request(&users, |_| Some(TargetRole::Stopped));
        let expected = ExpectedResult::Each(users.iter().cloned().map(ExpectedResult::Stopped).collect());
        context.request_change_with(&mut volume.client, &request, &stopped, Some(expected))?;
    }
    // Without its services, the volume could have moved back.
    let is_here = volume.mounted_record()?.primary.as_ref() == Some(&status.node);
    let copied =
        if is_here { copy(&source, &mount, inner, context) } else { Err(Failure::refused("the volume has moved")) };
    let then = if users.is_empty() { String::new() } else { format!("; then run: {enable}") };
    copied.map_err(|failure| failure.hint(format!("correct that, and repeat this command{then}")))?;
    context.output.line(&format!("the files are in {}", target.display()));
    if users.is_empty() {
        return Ok(());
    }
    let request = role_request(&users, |name| enabling_role(&config, name));
    context.request_change_with(&mut volume.client, &request, &format!("{names} starts"), Some(ExpectedResult::Well))
}

fn check_space(source: &Path, mount: &Path, name: &ResourceId) -> Result<(), Failure> {
    let listed = Command::new("du").args(["--summarize", "--block-size=1", "--"]).arg(source).output();
    let needed = listed.ok().and_then(|it| String::from_utf8_lossy(&it.stdout).split('\t').next()?.parse::<u64>().ok());
    let free = nix::sys::statvfs::statvfs(mount).map(|it| it.blocks_available() * it.fragment_size());
    match needed.zip(free.ok()).filter(|(needed, free)| needed > free).map(|it| <[u64; 2]>::from(it).map(format_size)) {
        Some([needed, free]) => {
            Err(Failure::refused(format!("the files need {needed}, and {name} has room for {free}"))
                .hint("first increase its `size`: paceline config edit"))
        }
        None => Ok(()),
    }
}

/// Replaces the contents of the directory `inner` in the volume. All paths start at the working directory, so nothing
/// is written below the mount point if the volume goes away.
fn copy(source: &Path, mount: &Path, inner: &Path, context: &crate::commands::Context<'_>) -> Result<(), Failure> {
    let (target, aside) = (Path::new(".").join(inner), PathBuf::from(format!("{REPLACED}{}", wall_ms() / 1000)));
    let set_aside = || {
        std::env::set_current_dir(mount).and_then(|()| fs::create_dir_all(&target))?;
        let is_data = |it: &OsString| it != "lost+found" && !it.to_string_lossy().starts_with(REPLACED);
        let old = Vec::from_iter(fs::read_dir(&target)?.flatten().map(|it| it.file_name()).filter(is_data));
        old.iter().try_for_each(|it| {
            fs::DirBuilder::new()
                .recursive(true)
                .mode(0o700)
                .create(&aside)
                .and_then(|()| fs::rename(target.join(it), aside.join(it)))
        })
    };
    set_aside().map_err(|error| Failure::cannot("prepare", &mount.join(inner), error))?;
    if aside.exists() {
        context.output.note(&format!("the earlier contents are in {}", mount.join(&aside).display()));
    }
    let used = || nix::sys::statvfs::statvfs(".").map_or(0, |it| (it.blocks() - it.blocks_free()) * it.fragment_size());
    let (before, script) = (used(), r#"cp --archive --no-target-directory -- "$0" "$1" && sync --file-system ."#);
    let failed = || Failure::refused(format!("cannot copy {}", source.display()));
    let mut child =
        Command::new("sh").args(["-c", script]).args([source, &target]).spawn().map_err(|it| failed().because(it))?;
    for step in 1.. {
        match child.try_wait().map_err(|error| failed().because(error))? {
            Some(status) if status.success() => break,
            Some(_) => return Err(failed()),
            None if step % PROGRESS_STEPS == 0 => {
                context.output.note(&format!("{} copied", format_size(used().saturating_sub(before))))
            }
            None => {}
        }
        std::thread::sleep(PROGRESS_INTERVAL);
    }
    Ok(())
}
