//! The user of PostgreSQL and other local users gain no rights through the agent, and get no node fenced.

use super::database::wait_for;
use crate::harness::programs::KilledOnDrop;
use crate::harness::sandbox::{Sandbox, with};
use std::io::{BufRead, BufReader};
use std::process::{Command, Stdio};

const PYTHON: &str = "/usr/bin/python3";

/// Files that the tests require.
pub const FILES: &[&str] = &[PYTHON, "/usr/lib/postgresql/15/bin/postgres"];

/// Start of a command that runs as the user of PostgreSQL.
const AS_OWNER: &str = "setpriv --reuid=postgres --regid=postgres --clear-groups";

/// Command that prints the ID of the supervisor, which is the parent of the server.
const SUPERVISOR: &str = "ps -o ppid= -p $(head -1 pg/data/postmaster.pid) | tr -d ' '";

fn shell(sandbox: &Sandbox, line: &str) -> Result<String, String> {
    let ended = sandbox.shell("alpha", line)?;
    ended.expect_output(0, &[]).map(|()| ended.out.trim().to_owned())
}

fn await_primary(sandbox: &Sandbox) -> Result<(), String> {
    wait_for("the primary", || shell(sandbox, "paceline status | grep '(primary'").ok()).map(drop)
}

/// Runs a test with one instance on alpha, whose data is in `pg/data`.
fn with_instance(test: impl FnOnce(&Sandbox) -> Result<(), String>) -> Result<(), String> {
    with("", |sandbox| {
        shell(sandbox, "chmod 755 . && install -d -o postgres pg")?;
        let (base, port) = (sandbox.base.display(), 20_000 + std::process::id() % 5000);
        let file = format!(
            r#"[clones.db]
            resource = "pg"
            promotable = true
            avoid = ["beta", "gamma"]
            [resources.pg]
            agent = "postgresql"
            params = {{ datadir = "{base}/pg/data", port = {port}, password = "x", without_standby = "continue" }}
            operations = [{{ name = "stop", timeout = "12s" }}, {{ name = "demote", timeout = "12s" }}]
            [[location]]
            resource = "db"
            rule = '#uname ne alpha'
            score = "never"
            discovery = "never"
            "#
        );
        sandbox.apply_services("alpha", &file).and_then(|()| await_primary(sandbox)).and_then(|()| test(sandbox))
    })
}

/// Starts an act of `hostile.py`.
fn begin(sandbox: &Sandbox, act: &str) -> Result<KilledOnDrop, String> {
    let data = format!("{}/pg/data", sandbox.base.display());
    let mut command = Command::new(PYTHON);
    command.args(["-c", include_str!("hostile.py"), act, &data, &format!("--data-directory={data}")]);
    let mut script = KilledOnDrop(command.stdout(Stdio::piped()).spawn().map_err(|error| error.to_string())?);
    let line = BufReader::new(script.0.stdout.take().ok_or("no output")?).lines().next();
    line.map(|_| script).ok_or_else(|| format!("the act {act} has failed"))
}

/// Stops the instance, and checks that its server has ended and that no node was fenced.
fn stop(sandbox: &Sandbox, server: &str) -> Result<(), String> {
    sandbox.paceline("beta", &["resource", "disable", "db", "--yes"])?;
    let events = || sandbox.paceline("beta", &["events"]).ok();
    let text = wait_for("the stop", || events().filter(|it| it.contains("stop pg on alpha: ")))?;
    if !text.contains("stop pg on alpha: ok") || text.contains("fencing-requested") {
        return Err(format!("the stop has failed:\n{text}"));
    }
    shell(sandbox, &format!("! test -e /proc/{server}/cwd")).map(drop)
}

/// The owner puts links, FIFOs and the ID of another process into its files, and suspends the supervisor.
pub fn files() -> Result<(), String> {
    with_instance(|sandbox| {
        let (supervisor, server) = (shell(sandbox, SUPERVISOR)?, shell(sandbox, "head -1 pg/data/postmaster.pid")?);
        let owner = shell(sandbox, "id -u postgres")?;
        let ids = format!("Uid:\t{owner}\t{owner}\t{owner}\t{owner}");
        let rules = ["/32 scram-sha-256 # written by paceline", "paceline all reject"];
        sandbox.expect_steps(
            "alpha",
            &[
                (&format!("cat /proc/{supervisor}/status"), 0, &[&ids, "CapPrm:\t0000000000000000"]),
                (&format!("! {AS_OWNER} readlink /proc/{supervisor}/fd/3"), 0, &[]),
                ("! grep 'paceline all scram' pg/data/pg_hba.conf && cat pg/data/pg_hba.conf", 0, &rules),
            ],
        )?;
        let plant = "ln -s ../victim postgresql.conf.new; mkfifo fifo; mv fifo postgresql.conf";
        shell(sandbox, &format!("cd pg/data.paceline && {AS_OWNER} sh -c '{plant}'"))?;
        wait_for("a new file", || shell(sandbox, "test -f pg/data.paceline/postgresql.conf").ok())?;
        shell(sandbox, "! test -e pg/victim")?;
        // A process of root in the data directory is no part of the server.
        let mut sleep = Command::new("sleep");
        let other = sleep.arg("600").current_dir(sandbox.base.join("pg/data")).spawn();
        let mut other = KilledOnDrop(other.map_err(|error| error.to_string())?);
        let plant = format!(
            "kill -STOP {supervisor}; echo {} >postmaster.pid; rm PG_VERSION global/pg_control; \
             mkfifo PG_VERSION global/pg_control",
            other.0.id()
        );
        shell(sandbox, &format!("cd pg/data && {AS_OWNER} sh -c '{plant}'"))?;
        stop(sandbox, &server)?;
        matches!(other.0.try_wait(), Ok(None)).then_some(()).ok_or("a process of root was killed".to_owned())
    })
}

/// Processes that imitate the server, or that never run out, do not make a stop fail. A login shell survives it.
pub fn processes() -> Result<(), String> {
    with_instance(|sandbox| {
        let server = shell(sandbox, "head -1 pg/data/postmaster.pid")?;
        let mut login = begin(sandbox, "shell")?;
        let _others = [begin(sandbox, "stranger")?, begin(sandbox, "owner")?, begin(sandbox, "debugger")?];
        stop(sandbox, &server)?;
        matches!(login.0.try_wait(), Ok(None)).then_some(()).ok_or("the login shell was killed".to_owned())
    })
}
