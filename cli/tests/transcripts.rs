//! Runs the commands in the files of `transcripts/` again and compares all output: the command after `$`, standard
//! output, standard error after `|`, and the exit status after `?`. `UPDATE=1` rewrites the files.
//!
//! Commands run in an empty directory with the files of the transcript (`== NAME` starts one, and `@HOME@` in it is the
//! path of the directory). They cannot reach a daemon.

use std::fmt::Write;
use std::path::{Path, PathBuf};
use std::process::Command;

fn stories() -> Vec<PathBuf> {
    let dir = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/transcripts");
    let mut found: Vec<PathBuf> = std::fs::read_dir(dir).unwrap().map(|entry| entry.unwrap().path()).collect();
    found.sort();
    found
}

/// Runs one command in `home` and returns its transcript.
fn run(command: &str, home: &Path) -> String {
    let output = Command::new("/bin/sh")
        .arg("-c")
        .arg(command)
        .current_dir(home)
        .env_clear()
        .env("PATH", format!("{}:/usr/bin:/bin", Path::new(env!("CARGO_BIN_EXE_paceline")).parent().unwrap().display()))
        .env("XDG_RUNTIME_DIR", home)
        .env("PACELINE_SOCKET", "nowhere.sock")
        // Installed agents differ between hosts.
        .env("OCF_ROOT", "nowhere")
        .output()
        .unwrap();
    let mut text = format!("$ {command}\n");
    text.push_str(&String::from_utf8_lossy(&output.stdout));
    for line in String::from_utf8_lossy(&output.stderr).lines() {
        writeln!(text, "{}", format!("| {line}").trim_end()).unwrap();
    }
    writeln!(text, "? {}", output.status.code().unwrap_or(-1)).unwrap();
    text.replace(&home.display().to_string(), "HOME")
}

/// Runs a transcript again and returns the new one.
fn replay(scenario: &str) -> String {
    let home = tempfile::tempdir().unwrap();
    let mut now = String::new();
    let mut file: Option<PathBuf> = None;
    for line in scenario.lines() {
        if let Some(name) = line.strip_prefix("== ") {
            file = Some(home.path().join(name));
            std::fs::write(file.as_ref().unwrap(), "").unwrap();
            writeln!(now, "{line}").unwrap();
        } else if let Some(command) = line.strip_prefix("$ ") {
            file = None;
            now.push_str(&run(command, home.path()));
        } else if let Some(path) = &file {
            let text = std::fs::read_to_string(path).unwrap();
            let written = line.replace("@HOME@", &home.path().display().to_string());
            std::fs::write(path, format!("{text}{written}\n")).unwrap();
            writeln!(now, "{line}").unwrap();
        }
    }
    now
}

#[test]
fn every_story_runs_as_documented() {
    let mut failed = Vec::new();
    let stories = stories();
    assert!(!stories.is_empty());
    for path in stories {
        let scenario = std::fs::read_to_string(&path).unwrap();
        let now = replay(&scenario);
        if std::env::var_os("UPDATE").is_some() {
            std::fs::write(&path, &now).unwrap();
        } else if now != scenario {
            failed.push(format!("{}, now:\n{now}", path.display()));
        }
    }
    assert!(failed.is_empty(), "run with UPDATE=1 to accept\n{}", failed.join("\n"));
}
