//! Sets up an arbiter with all commands in `docs/arbiter.md`. The nodes are alpha and beta, and the arbiter runs on
//! gamma.

use crate::harness::page::{PageHosts, Part, read_parts};
use std::fs;

const GUIDE: &str = include_str!("../../../../docs/arbiter.md");

/// Commands that create the cluster of the page.
const CLUSTER: &str = "```console
alpha# paceline cluster init shop
alpha# paceline cluster invite
    paceline cluster join 10.0.0.1:5405/000000000000...
beta# paceline cluster join 10.0.0.1:5405/000000000000...
```";

/// Copies the certificate of the authority. The page has no command for this.
const COPY: &str = "```console\nalpha# scp /etc/paceline/keys/ca.pem gamma:ca.pem";

/// Returns the section that the page adds to the cluster file, with the address and fingerprint of the arbiter.
fn arbiter_section(page: &PageHosts) -> Result<String, String> {
    let section = GUIDE.split("```toml\n").nth(1).and_then(|text| text.split("```").next());
    let section = section.ok_or("the page has no section for the cluster file")?;
    let status = page.hosts.run("gamma", &["paceline-arbiter", "status"])?;
    let fingerprint = status.split_whitespace().find(|word| word.starts_with("sha256:"));
    let fingerprint = fingerprint.ok_or_else(|| format!("no fingerprint: {status}"))?;
    Ok(section.replace("gamma.example.net", "10.77.0.3").replace("sha256:...", fingerprint))
}

pub fn every_command() -> Result<(), String> {
    let mut page = PageHosts::start("arbiter")?;
    page.run_page(CLUSTER)?;
    for part in read_parts(GUIDE) {
        match &part {
            Part::Command { step, .. } if step.command.starts_with("paceline-arbiter add") => {
                page.run_page(COPY)?;
            }
            Part::Command { step, .. } if step.command.starts_with("paceline apply") => {
                let file = page.file("alpha", "shop.toml")?;
                let text = fs::read_to_string(&file).map_err(|error| error.to_string())?;
                fs::write(&file, text + &arbiter_section(&page)?).map_err(|error| error.to_string())?;
            }
            _ => {}
        }
        page.run_part(&part)?;
    }
    page.wait_for("the vote of the arbiter", || {
        let status = page.hosts.run("alpha", &["paceline", "quorum", "status"]);
        status.is_ok_and(|status| status.contains("votes for this partition"))
    })
}
