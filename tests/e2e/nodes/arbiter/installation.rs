//! Sets up an arbiter with all commands in `docs/arbiter.md`. The nodes are alpha and beta, and the arbiter runs on
//! gamma.

use crate::harness::page::PageHosts;

const GUIDE: &str = include_str!("../../../../docs/arbiter.md");

/// Commands that create the cluster of the page.
const CLUSTER: &str = "```console
alpha# paceline cluster init shop
alpha# paceline cluster invite
    10.0.0.1:5405/000000000000...
beta# paceline cluster join
Invitation: 10.0.0.1:5405/000000000000...
```";

pub fn every_command() -> Result<(), String> {
    let mut page = PageHosts::start("arbiter")?;
    page.run_page(CLUSTER)?;
    page.run_page(GUIDE)?;
    let wait_for_vote = || {
        page.wait_for("the vote of the arbiter", || {
            let status = page.hosts.run("alpha", &["paceline", "quorum", "status"]);
            status.is_ok_and(|status| status.contains("votes for this partition"))
        })
    };
    wait_for_vote()?;

    // The view still has the vote, but an address that the nodes do not reach must not stay.
    std::thread::sleep(std::time::Duration::from_secs(6));
    let printed = page.hosts.directory.join("invitation");
    let shell =
        |node, line: &str| page.hosts.run(node, &["sh", "-c", &line.replace("FILE", &printed.to_string_lossy())]);
    shell("alpha", "systemd-run sh -c 'paceline cluster invite --arbiter >FILE 2>&1'")?;
    page.wait_for("the invitation", || shell("alpha", "grep Waiting FILE").is_ok())?;
    shell("gamma", "grep :5405/ FILE | paceline-arbiter join --address 10.77.0.99")?;
    page.wait_for("the previous file", || shell("alpha", "grep 'does not vote; the previous' FILE").is_ok())?;

    // An arbiter that has missed two new authorities accepts the nodes, and then trusts only the last one.
    page.hosts.run("gamma", &["systemctl", "stop", "paceline-arbiter"])?;
    for node in ["beta", "alpha"] {
        page.hosts.run(node, &["paceline", "cluster", "keys", "replace-authority"])?;
    }
    page.hosts.run("gamma", &["systemctl", "start", "paceline-arbiter"])?;
    let authority = page.hosts.run("alpha", &["cat", "/etc/paceline/ca/ca.pem"]);
    page.wait_for("the new authority on the arbiter", || {
        page.hosts.run("gamma", &["cat", "/var/lib/paceline-arbiter/clusters/shop/ca.pem"]) == authority
    })?;
    page.hosts.run("beta", &["systemctl", "stop", "pacelined"])?;
    wait_for_vote()
}
