//! `paceline generate`: shell completions, manual pages and the description of the HTTP interface, generated from the
//! definitions of the commands, of the cluster file and of the interface.

use super::{CommandLine, Context};
use api::control::describe_interface;
use clap::CommandFactory;
use clap_complete::Shell;
use client::Failure;
use std::path::{Path, PathBuf};

/// File name of the manual page for the cluster file.
const FILE_PAGE: &str = "paceline.toml.5";

#[derive(clap::Subcommand, Debug)]
pub(crate) enum GenerateCommand {
    /// Print completions for a shell
    Completions {
        /// Shell
        shell: Shell,
    },
    /// Print the description of the daemon's HTTP interface (OpenAPI)
    Openapi,
    /// Write the manual pages of all commands and of the cluster file
    Man {
        /// Directory for the pages
        #[arg(long, value_name = "DIR")]
        out: PathBuf,
    },
}

pub(crate) fn run(command: &GenerateCommand, context: &Context<'_>) -> Result<(), Failure> {
    match command {
        GenerateCommand::Completions { shell } => {
            let mut text = Vec::new();
            clap_complete::generate(*shell, &mut CommandLine::command(), "paceline", &mut text);
            context.output.print(&String::from_utf8_lossy(&text));
            Ok(())
        }
        GenerateCommand::Openapi => {
            context.output.print(&openapi());
            Ok(())
        }
        GenerateCommand::Man { out } => write_pages(out).map_err(|error| Failure::cannot("write pages to", out, error)),
    }
}

/// Returns the content of `docs/openapi.json`.
pub(super) fn openapi() -> String {
    serde_json::to_string_pretty(&describe_interface()).expect("the description is valid JSON") + "\n"
}

fn write_pages(out: &Path) -> std::io::Result<()> {
    std::fs::create_dir_all(out)?;
    clap_mangen::generate_to(CommandLine::command(), out)?;
    std::fs::write(out.join(FILE_PAGE), manual_page(&::config::reference()))
}

/// Converts the reference of the cluster file from Markdown to a manual page.
fn manual_page(reference: &str) -> String {
    let mut page =
        ".TH paceline.toml 5 \"\" paceline \"\"\n.SH NAME\npaceline.toml \\- the cluster file of paceline\n".to_owned();
    let mut is_code = false;
    for line in reference.lines() {
        let bare = line.trim_start();
        match bare {
            _ if bare.starts_with("```") => {
                is_code = !is_code;
                page.push_str(if is_code { ".EX\n" } else { ".EE\n" });
            }
            _ if is_code => page.push_str(&(escape_roff(line) + "\n")),
            _ if bare.starts_with("<!--") || bare.starts_with("# ") => {}
            // A manual page has no links, so it needs no table of contents.
            _ if bare == "## Contents" || bare.starts_with("- [") && bare.contains("](#") => {}
            "" => page.push_str(".PP\n"),
            _ => {
                let (request, text) = match bare.split_once(' ') {
                    Some(("##", title)) => (".SH ", title),
                    Some(("-", item)) => (".IP \\(bu 2\n", item),
                    _ => ("", bare),
                };
                page.push_str(&format!("{request}{}\n", format_bold(&escape_roff(text))));
            }
        }
    }
    page
}

/// Escapes text, so that it contains no requests and no escapes.
fn escape_roff(line: &str) -> String {
    let text = line.replace('\\', "\\e").replace('-', "\\-");
    if text.starts_with(['.', '\'']) { format!("\\&{text}") } else { text }
}

/// Converts Markdown's code and bold marks to bold letters.
fn format_bold(text: &str) -> String {
    let mut out = String::new();
    for (at, part) in text.replace("**`", "`").replace("`**", "`").replace("**", "`").split('`').enumerate() {
        out.push_str(&if at % 2 == 1 { format!("\\fB{part}\\fR") } else { part.to_owned() });
    }
    out
}

#[cfg(test)]
mod tests {
    use super::manual_page;

    #[test]
    fn the_reference_becomes_a_page() {
        let page = manual_page(
            "# The file\n## Contents\n- [a](#a)\n\n## `[nodes]`\n\n- **`a-b`**: text.\n  .more\n\n```toml\n.x = '\\'\n```\n",
        );
        let body = page.split_once("paceline\n").unwrap().1;
        assert_eq!(
            body,
            ".PP\n.SH \\fB[nodes]\\fR\n.PP\n.IP \\(bu 2\n\\fBa\\-b\\fR: text.\n\\&.more\n.PP\n.EX\n\\&.x = '\\e'\n.EE\n"
        );
    }
}
