//! Runs the `console` blocks of the documents: every `$` command of a page, in order, in one sandbox. A command must
//! succeed, unless the page shows an error. Shown lines must appear in the output; digits may differ, and `...` stands
//! for other lines. `cli/tests/documents.rs` and `cli/tests/pcs.rs` run two pages by themselves.

use super::book::{self, Page};
use crate::harness::programs;
use nix::unistd::{User, getuid};
use std::fs;
use std::path::Path;
use std::process::Command;

/// Pages with a test of their own.
const OTHERS: [&str; 2] = ["explain.md", "pacemaker/pcs.md"];

/// A command of a page, with the output that the page shows.
pub struct Step {
    pub command: String,
    pub shown: Vec<String>,
}

impl Step {
    /// Compares the result of the command with the page. Returns a description of the difference, if there is one.
    pub fn check(&self, succeeded: bool, text: &str) -> Result<(), String> {
        let is_error = self.shown.iter().any(|line| line.starts_with("error:"));
        let lines: Vec<String> = text.lines().map(normalize).collect();
        let missing: Vec<&str> = self.shown_lines().filter(|line| !lines.contains(&normalize(line))).collect();
        if succeeded != is_error && missing.is_empty() {
            return Ok(());
        }
        let result = if succeeded { "succeeded" } else { "failed" };
        Err(format!("{}\n{result}, missing: {missing:#?}\n{text}", self.command))
    }

    /// Returns the shown lines that must appear in the output. Prompts appear only on a terminal.
    pub fn shown_lines(&self) -> impl Iterator<Item = &str> {
        let lines = self.shown.iter().map(String::as_str);
        lines.filter(|line| !matches!(line.trim(), "" | "..." | "Repeat it:") && entry_at(line).is_none())
    }

    /// Returns the command, with the entry at its prompt as standard input.
    pub fn with_input(&self) -> String {
        let entry = self.shown.iter().find_map(|line| entry_at(line));
        self.command.clone() + &entry.map(|it| format!(" <<'END'\n{it}\nEND")).unwrap_or_default()
    }
}

/// Returns the text that the reader enters, if this line is a prompt. That for a secret does not show it.
fn entry_at(line: &str) -> Option<&str> {
    line.strip_prefix("Invitation: ").or(line.starts_with("Value of ").then_some("secret"))
}

/// Returns the pages of the book, and the README.
fn pages() -> Result<Vec<Page>, String> {
    let mut pages = book::pages()?;
    pages.retain(|page| !OTHERS.contains(&page.path.as_str()));
    pages.push(book::read("../README.md")?);
    Ok(pages)
}

/// Block of a page.
struct Block<'p> {
    language: &'p str,
    text: &'p str,
    /// Name of the file (`<!-- file: NAME -->` before the block).
    file: Option<&'p str>,
}

fn read_blocks(page: &str) -> Vec<Block<'_>> {
    let parts: Vec<&str> = page.split("```").collect();
    let blocks = parts.windows(2).step_by(2).map(|pair| {
        let (language, text) = pair[1].split_once('\n').unwrap_or_default();
        let file = pair[0].trim_end().rsplit_once("<!-- file: ").and_then(|(_, name)| name.strip_suffix(" -->"));
        Block { language, text, file }
    });
    blocks.collect()
}

/// Returns the files of a page, with their names.
pub fn read_files(page: &str) -> Vec<(&str, &str)> {
    read_blocks(page).into_iter().filter_map(|block| Some((block.file?, block.text))).collect()
}

/// Returns the steps of a page, and writes its files to `home`.
fn read_page(page: &str, home: &Path) -> Result<Vec<Step>, String> {
    // Files with an absolute path are for test hosts, and must not replace those of this host.
    for (name, text) in read_files(page).into_iter().filter(|(name, _)| Path::new(name).is_relative()) {
        fs::write(home.join(name), text).map_err(|error| format!("{name}: {error}"))?;
    }
    let mut steps: Vec<Step> = Vec::new();
    for Block { language, text, file } in read_blocks(page) {
        if file.is_none() && language == "console" && text.starts_with("$ ") {
            for line in text.lines() {
                match (line.strip_prefix("$ "), steps.last_mut()) {
                    (Some(command), _) => steps.push(Step { command: command.to_owned(), shown: Vec::new() }),
                    (None, Some(step)) => step.shown.push(line.to_owned()),
                    (None, None) => {}
                }
            }
        }
    }
    Ok(steps)
}

/// Returns the start of a word before its key, or `None` if the word does not contain one. Keys are long hexadecimal
/// numbers, such as fingerprints, and may end with `...`.
pub fn before_key(word: &str) -> Option<&str> {
    let at = word.rfind([':', '/']).map_or(0, |at| at + 1);
    let key = word[at..].trim_end_matches("...");
    (key.len() >= 12 && key.bytes().all(|byte| byte.is_ascii_hexdigit())).then_some(&word[..at])
}

/// Replaces keys, numbers and spaces, which differ between runs.
pub fn normalize(line: &str) -> String {
    let words: Vec<&str> = line.split(' ').map(|word| before_key(word).unwrap_or(word)).collect();
    let mut text = String::new();
    for c in words.join(" ").chars() {
        let c = if c.is_ascii_digit() { '0' } else { c };
        if !(matches!(c, '0' | ' ' | '.') && text.ends_with(c)) {
            text.push(c);
        }
    }
    text.trim().to_owned()
}

/// Runs a step. Returns a description of the difference, if there is one.
fn run_step(step: &Step, home: &Path) -> Result<(), String> {
    let path = format!("{}:{}", programs::directory().display(), std::env::var("PATH").unwrap_or_default());
    let output = Command::new("/bin/sh")
        .args(["-c", &step.with_input()])
        .current_dir(home)
        .env("PATH", path)
        .env("PACELINE_SANDBOX", home.join("sandbox"))
        .env_remove("PACELINE_SOCKET")
        .output()
        .map_err(|error| error.to_string())?;
    let text = format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    // The pages show the commands of root.
    let user = User::from_uid(getuid()).ok().flatten().map_or_else(|| getuid().to_string(), |user| user.name);
    let text = text.replace(&format!(" {user} on "), " root on ");
    step.check(output.status.success(), &text).map_err(|difference| format!("$ {difference}"))
}

pub fn every_command() -> Result<(), String> {
    let mut wrong = Vec::new();
    let mut count = 0;
    for page in pages()? {
        let home = tempfile::tempdir().map_err(|error| error.to_string())?;
        let mut steps = read_page(&page.text, home.path())?;
        if steps.is_empty() {
            continue;
        }
        let begins =
            steps[0].command.contains("sandbox up") || !steps.iter().any(|step| step.command.contains("paceline"));
        if !begins {
            steps.insert(0, Step { command: "paceline sandbox up && paceline wait".into(), shown: Vec::new() });
        }
        for step in &steps {
            count += 1;
            if let Err(difference) = run_step(step, home.path()) {
                wrong.push(format!("{}: {difference}", page.path));
            }
        }
        let down = Step { command: "paceline sandbox down || true".into(), shown: Vec::new() };
        run_step(&down, home.path())?;
    }
    println!("{count} commands");
    if wrong.is_empty() { Ok(()) } else { Err(wrong.join("\n")) }
}
