//! `paceline config import`: converts a compose file, or a CIB from Pacemaker.

use crate::commands::Context;
use crate::commands::new_file::create_file;
use crate::commands::source::{cib_failure, read_text};
use crate::installed::remove_unknown_parameters;
use ::config::Engine;
use ::import::ComposeInput;
use client::Failure;
use std::fs;
use std::path::{Path, PathBuf};

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// Compose file, or CIB as XML; `-` for standard input
    file: PathBuf,
    /// Name of the group for a compose file, instead of that of its project; name of the cluster, if a CIB has none
    #[arg(long)]
    name: Option<String>,
    /// Run the containers of a compose file with docker instead of podman
    #[arg(long)]
    docker: bool,
    /// File to write; it must not exist
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

pub(super) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let text = read_text(&args.file)?;
    let is_yaml = args.file.extension().is_some_and(|it| it == "yaml" || it == "yml");
    let start = text.trim_start_matches('\u{feff}');
    if is_yaml || start.starts_with('{') || start.split(['\n', '\r']).any(|it| it.starts_with("services:")) {
        import_compose(&text, args, context)
    } else if args.docker {
        Err(Failure::usage("--docker is only for compose files"))
    } else {
        import_cib(&text, args, context)
    }
}

fn import_compose(text: &str, args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let real = std::env::current_dir().map_err(|error| Failure::cannot("find", Path::new("."), error))?;
    // Compose names the project after the directory as the shell shows it, also if that is a link.
    let shown = std::env::var_os("PWD").map(PathBuf::from).filter(|it| it.canonicalize().is_ok_and(|it| it == real));
    let input = ComposeInput {
        directory: shown.as_ref().unwrap_or(&real),
        file: &args.file,
        name: args.name.as_deref(),
        engine: if args.docker { Engine::Docker } else { Engine::Podman },
        env: std::env::vars_os().filter_map(|(name, it)| name.into_string().ok().zip(it.into_string().ok())).collect(),
        read: &|path| fs::read_to_string(path),
    };
    let converted = ::import::convert_compose(text, &input)
        .map_err(|error| Failure::refused(format!("cannot convert {}", args.file.display())).because(error))?;
    converted.merged.iter().for_each(|file| context.output.note(&format!("merged with {}", file.display())));
    write_result(&converted.text, &converted.left_out, args, "extend the cluster file with", context)?;
    converted.to_do.iter().for_each(|step| context.output.note(&format!("to do: {step}")));
    Ok(())
}

fn import_cib(text: &str, args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let sbd = ["/etc/sysconfig/sbd", "/etc/default/sbd"].iter().find_map(|path| fs::read_to_string(path).ok());
    let name = args.name.as_deref().unwrap_or("imported");
    let mut written = ::import::convert_cib_with_sbd(text, name, &sbd.unwrap_or_default())
        .map_err(|error| cib_failure(&args.file, error))?;
    if let Some((text, unknown)) = remove_unknown_parameters(&written.text) {
        written.text = text;
        written.left_out.extend(unknown);
    }
    write_result(&written.text, &written.left_out, args, "paceline check", context)?;
    let Some(config) = ::config::parse(&written.text).config else { return Ok(()) };
    for (_, reason) in ::import::find_stack_clients(&config.written) {
        context.output.note(&reason);
    }
    Ok(())
}

/// Writes the converted text. `next` is the step that the name of the file follows.
fn write_result(
    text: &str,
    left_out: &[String],
    args: &Args,
    next: &str,
    context: &Context<'_>,
) -> Result<(), Failure> {
    match &args.out {
        None => context.output.print(text),
        Some(path) => {
            create_file(path, text).map_err(|error| Failure::cannot("write the cluster file", path, error))?;
            context.output.line(&format!("wrote {0}; next: {next} {0}", path.display()));
        }
    }
    left_out.iter().for_each(|item| context.output.note(&format!("left out: {item}")));
    Ok(())
}
