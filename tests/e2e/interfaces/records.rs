//! Requests of operators, decisions and logs, read on other nodes and from a report.

use super::api::SET_UP_SSH;
use crate::harness::sandbox::{Sandbox, service, with};
use crate::harness::watch;
use crate::nodes::remote::NODE;

pub const FILES: &[&str] = &["/usr/bin/curl", "/usr/bin/ssh", "/usr/sbin/sshd"];

const JOB: &str = "[jobs.backup]\nrun = 'echo saved'\nschedule = '0 0 29 2 *'\nwith = 'web'\n";

/// Fails unless a command prints all these texts, and not the password.
fn expect(cluster: &Sandbox, node: &str, line: &str, texts: &[&str]) -> Result<String, String> {
    let result = cluster.shell(node, &format!("set -e; export PATH=$PWD:$PATH XDG_CONFIG_HOME=$PWD/config; {line}"))?;
    result.expect_output(0, texts)?;
    if result.out.contains("hunter2") { Err(format!("`{line}` shows the password")) } else { Ok(result.out) }
}

pub fn outlast_their_node() -> Result<(), String> {
    with(&format!("{NODE}{JOB}{}", service("web", "prefer = { gamma = 100 }")), |cluster| {
        cluster.shell("alpha", SET_UP_SSH)?.expect_output(0, &[])?;
        cluster.wait_for_status("alpha", "web1 online", |status| watch::is_online(status, "web1"))?;
        let changes = r#"paceline resource update web password=hunter2 --yes --wait
            echo hunter2 | paceline secret set key
            paceline job run backup --wait
            SUDO_USER=alice paceline --cluster shop node standby gamma --yes --wait
            curl -s --unix-socket $PACELINE_SOCKET http://localhost/cleanup -d '{"node":"delta"}'
            paceline --cluster shop logs backup"#;
        expect(cluster, "alpha", changes, &["gamma backup: saved"])?;
        expect(cluster, "web1", "! paceline cluster keys renew", &[])?;
        let list = expect(cluster, "beta", "paceline decisions -n 1", &["stop web on gamma"])?;
        let id = list.split_whitespace().last().unwrap_or_default();
        let dc = id.split('-').next().unwrap_or_default();
        let replay = |from: &str| {
            format!("paceline {from} explain web --decision {id}; paceline {from} simulate --decision {id}")
        };
        expect(
            cluster,
            "beta",
            &format!("paceline node online gamma --wait; paceline cluster restart {dc} --yes"),
            &[],
        )?;
        cluster.wait_for_status("beta", "another DC", |status| status["dc"].as_str().is_some_and(|it| it != dc))?;
        println!("{list}{}", expect(cluster, "gamma", &replay(""), &["standby"])?);
        let unpack = "paceline report --out all.tar.gz; tar -xzvOf all.tar.gz";
        expect(cluster, "beta", unpack, &["alpha.log", "gamma.log", "starts as a remote node"])?;
        expect(cluster, "beta", &replay("--from all.tar.gz"), &["standby"])?;

        cluster.sandbox("kill", "alpha")?;
        cluster.wait_for_status("beta", "alpha offline", |status| !watch::is_online(status, "alpha"))?;
        expect(cluster, "beta", "paceline wait; paceline report --out rest.tar.gz", &["alpha.log: alpha is offline"])?;
        let recorded = [
            "paceline resource update web password=***",
            "root on alpha, from alice@",
            "paceline --cluster shop node standby gamma",
            "on alpha: failed",
            r#"request: cleanup {"node":"delta""#,
            "paceline secret set key\n    request: set-secret key\n",
            "root on web1",
            "may be incomplete: alpha is offline",
        ];
        println!("{}", expect(cluster, "gamma", "paceline audit", &recorded)?);
        expect(cluster, "gamma", "paceline --from rest.tar.gz audit", &recorded).map(drop)
    })
}
