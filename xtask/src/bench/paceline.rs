//! paceline's ring under test: `ring-bench`, an example of `membership-io`, built for release.

use super::System;
use super::member::Member;
use crate::workspace::{programs_directory, run_build};
use anyhow::{Context, Result, bail};
use std::path::PathBuf;
use test_network::Network;

/// Length of the IP and UDP headers, with room for IPv6.
const HEADERS: u16 = 48;

pub struct Paceline {
    program: PathBuf,
    mtu: u16,
}

impl Paceline {
    /// Builds the program. `mtu` is the MTU of the network.
    pub fn build(mtu: u16) -> Result<Paceline> {
        println!("building the node under test for release ...");
        run_build(&["--release", "--package", "paceline-membership-io", "--example", "ring-bench"])?;
        let target = programs_directory()?.parent().context("the programs are not in a target directory")?.to_owned();
        Ok(Paceline { program: target.join("release/examples/ring-bench"), mtu: mtu - HEADERS })
    }
}

impl System for Paceline {
    fn name(&self) -> &'static str {
        "paceline"
    }

    fn start(&self, network: &Network) -> Result<Vec<Member>> {
        let directory = std::env::temp_dir().join(format!("paceline-bench-{}", std::process::id()));
        let program = self.program.display().to_string();
        let names = &network.hosts;
        let made = std::process::Command::new(&self.program).arg("keys").arg(&directory).args(names).status();
        if !made.with_context(|| format!("cannot run {program}"))?.success() {
            bail!("{program} could not create keys");
        }
        let places: Vec<String> = names.iter().map(|name| format!("{name}={}", network.address(name, 0))).collect();
        let start = |name: &String| {
            let mut command = network.command(name, &program);
            command.arg("node").arg(&directory).arg(name).arg(self.mtu.to_string()).args(&places);
            Member::start(name, &mut command, Vec::new())
        };
        names.iter().map(start).collect()
    }

    fn supports_size(&self, _size: u64) -> bool {
        true
    }
}

impl Drop for Paceline {
    fn drop(&mut self) {
        let directory = std::env::temp_dir().join(format!("paceline-bench-{}", std::process::id()));
        // If this fails, only temporary keys remain.
        let _ = std::fs::remove_dir_all(directory);
    }
}
