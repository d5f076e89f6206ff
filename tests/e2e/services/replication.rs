//! PostgreSQL with replication and its usual agent, PAF (`pgsqlms`), which keeps the positions of all instances in
//! private attributes.

use crate::harness::programs::{output, run};
use crate::harness::sandbox::{NODES, POLL_INTERVAL, Sandbox, WAIT_TIMEOUT, with};
use crate::harness::watch;
use std::fs;
use std::path::PathBuf;
use std::process::Command;
use std::time::Instant;

const POSTGRES: &str = "/usr/lib/postgresql/15/bin";

/// Files that the test requires.
pub const FILES: &[&str] =
    &["/usr/lib/postgresql/15/bin/postgres", "/usr/lib/ocf/resource.d/heartbeat/pgsqlms", "/usr/bin/perl"];

/// A primary and two standby instances with the same data. They have one directory for each node, and no TCP ports.
struct Instances(PathBuf);

impl Instances {
    fn new() -> Result<Instances, String> {
        let instances = Instances(std::env::temp_dir().join(format!("paceline-e2e-paf-{}", std::process::id())));
        for node in NODES {
            run("install", &["--directory", "--owner=postgres", "--mode=755", &instances.directory(node)])?;
        }
        let [first, others @ ..] = NODES;
        instances.run_as_postgres("initdb", &["--no-sync", "--auth=trust", "-D", &instances.data(first)])?;
        instances.configure(first)?;
        instances.run_as_postgres("pg_ctl", &["-w", "-s", "-l", "/dev/null", "-D", &instances.data(first), "start"])?;
        for node in others {
            let copy =
                ["--checkpoint=fast", "--no-sync", "-h", &instances.directory(first), "-D", &instances.data(node)];
            instances.run_as_postgres("pg_basebackup", &copy)?;
            instances.configure(node)?;
        }
        instances.run_as_postgres("pg_ctl", &["-w", "-s", "-D", &instances.data(first), "stop"])?;
        Ok(instances)
    }

    fn directory(&self, node: &str) -> String {
        self.0.join(node).display().to_string()
    }

    fn data(&self, node: &str) -> String {
        self.directory(node) + "/data"
    }

    fn run_as_postgres(&self, program: &str, arguments: &[&str]) -> Result<String, String> {
        let program = format!("{POSTGRES}/{program}");
        output(Command::new("runuser").args(["-u", "postgres", "--", &program]).args(arguments).current_dir("/"))
    }

    /// Lets the instance follow whichever other one is the primary.
    fn configure(&self, node: &str) -> Result<(), String> {
        let hosts = NODES.map(|node| self.directory(node)).join(",");
        let settings = format!(
            "listen_addresses = ''\nunix_socket_directories = '{}'\nfsync = off\nwal_keep_size = 128MB\n\
             primary_conninfo = 'host={hosts} user=postgres target_session_attrs=read-write application_name={node}'\n",
            self.directory(node)
        );
        let path = format!("{}/postgresql.conf", self.data(node));
        fs::write(&path, settings).map_err(|error| format!("{path}: {error}"))
    }

    fn services(&self) -> String {
        let set = |node: &str| {
            let (data, directory) = (self.data(node), self.directory(node));
            format!(
                "{{ of = \"params\", rule = \"#uname eq {node}\", values = {{ pgdata = \"{data}\", pghost = \
                 \"{directory}\" }} }}"
            )
        };
        format!(
            "[resources.pg]\nagent = \"ocf:heartbeat:pgsqlms\"\nparams = {{ bindir = \"{POSTGRES}\" }}\nsets = [{}]\n\
             [clones.pgsql]\nresource = \"pg\"\npromotable = true\nnotify = true\naccept-lost-writes = true\n",
            NODES.map(set).join(", ")
        )
    }

    /// Runs a statement on the instance of a node.
    fn query(&self, node: &str, statement: &str) -> Result<String, String> {
        let arguments = ["-X", "-A", "-t", "-h", &self.directory(node), "-c", statement];
        Ok(self.run_as_postgres("psql", &arguments)?.trim().to_owned())
    }
}

impl Drop for Instances {
    fn drop(&mut self) {
        for node in NODES {
            let _ = self.run_as_postgres("pg_ctl", &["-s", "-m", "immediate", "-D", &self.data(node), "stop"]);
        }
        let _ = fs::remove_dir_all(&self.0);
    }
}

/// Waits until the instance of one of `nodes` is promoted, and returns its node.
fn promoted(sandbox: &Sandbox, nodes: &[&'static str]) -> Result<&'static str, String> {
    let on = |status: &serde_json::Value| {
        let name = status["resources"][0]["promoted"][0].as_str()?;
        nodes.iter().copied().find(|node| *node == name)
    };
    let status = sandbox.wait_for_status(nodes[0], "a promoted database", |status| on(status).is_some())?;
    on(&status).ok_or_else(|| format!("{status:#}"))
}

/// Waits until no instance has a negative score. One gets it if it does not replicate at the first monitor.
fn wait_for_standbys(sandbox: &Sandbox, primary: &str) -> Result<(), String> {
    let began = Instant::now();
    loop {
        let scores = sandbox.paceline(primary, &["node", "attribute"])?;
        if scores.contains("1001") && !scores.contains("-1000") {
            return Ok(());
        }
        if began.elapsed() > 3 * WAIT_TIMEOUT {
            return Err(format!("the standby instances do not replicate: {scores}"));
        }
        std::thread::sleep(10 * POLL_INTERVAL);
    }
}

/// The unmodified agent promotes one instance, and another one when its node goes to standby. No change is lost.
pub fn promotes() -> Result<(), String> {
    let instances = Instances::new()?;
    with(&instances.services(), |sandbox| {
        let first = promoted(sandbox, &NODES)?;
        instances.query(first, "CREATE TABLE t AS SELECT 7 AS n")?;
        let others: Vec<&'static str> = NODES.into_iter().filter(|node| *node != first).collect();
        wait_for_standbys(sandbox, first)?;
        let mark = watch::now_ms();
        sandbox.paceline(others[0], &["node", "standby", first])?;
        let second = promoted(sandbox, &others)?;
        println!("{second} was promoted {} ms after {first} was put in standby", watch::now_ms() - mark);
        let kept = instances.query(second, "SELECT n FROM t")?;
        if kept != "7" {
            return Err(format!("{second} was promoted without the last change: {kept:?}"));
        }
        let attributes = sandbox.paceline(second, &["node", "attribute"])?;
        if attributes.contains("lsn_location") {
            return Err(format!("private attributes are part of the cluster state: {attributes}"));
        }
        sandbox.paceline(second, &["resource", "disable", "pgsql", "--wait"]).map(drop)
    })
}
