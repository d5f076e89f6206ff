//! Runs all commands in `docs/certificates.md` and `docs/operations.md` on the cluster from `docs/install.md`: three
//! hosts with systemd.

use super::quickstart;
use crate::harness::page::PageHosts;

const CERTIFICATES: &str = include_str!("../../../docs/certificates.md");
const GUIDE: &str = include_str!("../../../docs/operations.md");

/// Page with one command for a host, which starts the metrics service.
const MONITORING: &str = include_str!("../../../docs/monitoring.md");

pub fn every_command() -> Result<(), String> {
    let mut page = PageHosts::start("operations")?;
    page.run_page(quickstart::GUIDE)?;
    let count = page.run_page(CERTIFICATES)? + page.run_page(GUIDE)?;
    page.run_page(MONITORING)?;
    println!("{count} commands");
    Ok(())
}
