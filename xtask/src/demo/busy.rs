//! Processes that keep every core busy, to run the demo on a loaded host.

use crate::workspace::Children;
use anyhow::{Context, Result};
use std::process::{Command, Stdio};

/// Starts one endless loop per core.
pub fn start() -> Result<Children> {
    let cores = std::thread::available_parallelism().map_or(2, usize::from);
    let mut busy = Children(Vec::new());
    for _ in 0..cores {
        // The loop ends when this process has ended, even after SIGKILL.
        let script = "while kill -0 \"$PPID\" 2>/dev/null; do i=0; while [ $i -lt 100000 ]; do i=$((i+1)); done; done";
        let child = Command::new("/bin/sh")
            .args(["-c", script])
            .stdin(Stdio::null())
            .spawn()
            .context("cannot start a busy loop")?;
        busy.0.push(child);
    }
    println!("{cores} busy loops keep the cores occupied");
    Ok(busy)
}
