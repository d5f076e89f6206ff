//! `paceline config edit`. The draft is deleted only if it is unchanged, or after the cluster has stored it.

use super::request_draft;
use crate::cluster_file::ClusterFile;
use crate::commands::Context;
use crate::commands::apply::{ApplyOptions, Origin, apply_file};
use crate::commands::new_file::create_file;
use crate::commands::new_file::create_private_dir;
use crate::commands::question::wants_to;
use crate::draft;
use client::Failure;
use std::path::{Path, PathBuf};
use std::process::Command;

/// Default directory of the draft. Unlike `/tmp`, it outlasts a reboot.
const DIRECTORY: &str = "/var/tmp";

pub(super) fn run(mut how: ApplyOptions, context: &Context<'_>) -> Result<(), Failure> {
    how.shows_plan = true;
    let (text, revision) = request_draft(&mut context.connect()?)?;
    let directory = PathBuf::from(variable("TMPDIR").unwrap_or_else(|| DIRECTORY.to_owned()));
    // Editors replace the file when they save it. In a shared directory, another user could take its name then.
    let directory = directory.join(format!("paceline-{:016x}", fastrand::u64(..)));
    create_private_dir(&directory)?;
    let path = directory.join("cluster.toml");
    create_file(&path, &text).map_err(|error| Failure::cannot("write the draft", &path, error))?;
    // After a signal, this is the only trace of the file.
    context.output.note(&format!("editing configuration {revision} in {}", path.display()));
    let edited = edit_until_valid(&path, context);
    let is_edited = path.is_file() && !ClusterFile::read(&path).is_ok_and(|it| it.text == text);
    let result = edited.and_then(|file| {
        if is_edited || how.json {
            // The operator may have deleted the line with the base.
            return apply_file(file, Origin::of_file(draft::read_base(&text)), &how, context);
        }
        context.output.line("nothing changed: the file was not edited");
        Ok(())
    });
    if is_edited && (result.is_err() || how.run.dry_run) {
        context.output.note(&format!("your edit is kept; to use it: paceline apply {}", path.display()));
    } else if let Err(error) = std::fs::remove_dir_all(&directory) {
        context.output.note(&format!("cannot delete {}: {error}", path.display()));
    }
    result
}

fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|it| !it.trim().is_empty())
}

/// Runs the editor until the file is valid, or the operator gives up.
fn edit_until_valid(path: &Path, context: &Context<'_>) -> Result<ClusterFile, Failure> {
    let editor = variable("VISUAL").or_else(|| variable("EDITOR")).unwrap_or_else(|| "vi".to_owned());
    let failure = |cause: String| {
        Failure::refused(format!("nothing was changed: the editor `{editor}` failed"))
            .because(cause)
            .hint("to use another one: VISUAL=nano paceline config edit")
    };
    loop {
        // The variable can have arguments, as in `code --wait`.
        let status = Command::new("/bin/sh").args(["-c", &format!("{editor} \"$1\""), "sh"]).arg(path).status();
        let status = status.map_err(|error| failure(error.to_string()))?;
        if !status.success() {
            return Err(failure(status.to_string()));
        }
        if !path.is_file() {
            return Err(failure(format!("{} is no longer a regular file", path.display())));
        }
        let mut file = ClusterFile::read(path)?;
        file.accept_leftovers(|| context.connect());
        match file.valid_config(context.output) {
            Ok(_) => return Ok(file),
            Err(_) if wants_to("Edit the file again?") => {}
            Err(invalid) => return Err(invalid),
        }
    }
}
