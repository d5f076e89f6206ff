//! Tests the shipped files for Prometheus and Grafana with a real Prometheus while a cluster loses a node.

use crate::harness::programs::{KilledOnDrop, output, run};
use crate::harness::sandbox::{NODES, POLL_INTERVAL, Sandbox, WAIT_TIMEOUT, service, with};
use crate::harness::watch;
use serde_json::Value;
use std::collections::BTreeSet;
use std::fmt::Write as _;
use std::io::Write as _;
use std::net::{Ipv4Addr, TcpListener};
use std::process::{Command, Stdio};
use std::time::Instant;

pub const PROMETHEUS: &str = "/usr/bin/prometheus";
const PROMTOOL: &str = "/usr/bin/promtool";

pub const FILES: &[&str] = &[PROMETHEUS, PROMTOOL];

pub const RULES: &str = "packaging/prometheus/paceline.rules.yml";
const DASHBOARD: &str = include_str!("../../../packaging/prometheus/paceline.dashboard.json");
const CONSOLE: &str = include_str!("../../../packaging/prometheus/paceline.html");

/// Every query of the dashboard and of the console returns data, and every metric in an alert rule exists.
pub fn everything() -> Result<(), String> {
    let services = service("web", "prefer = { beta = 10 }\nmonitor = \"1s\"") + &service("db", "");
    with(&services, |sandbox| {
        let page = sandbox.paceline("alpha", &["metrics"])?;
        lint(&page)?;
        let root = std::path::Path::new(env!("CARGO_MANIFEST_DIR")).join("../..");
        let rules = root.join(RULES);
        run(PROMTOOL, &["check", "rules", &rules.display().to_string()])?;
        run(PROMTOOL, &["test", "rules", &root.join("tests/e2e/interfaces/rules.test.yml").display().to_string()])?;
        let rules = std::fs::read_to_string(rules).map_err(|error| error.to_string())?;
        let known = metrics(&page);
        if let Some(missing) = metrics(&rules).iter().find(|name| !known.contains(*name)) {
            return Err(format!("an alert rule uses the metric {missing}, which does not exist"));
        }

        let prometheus = Prometheus::start(sandbox)?;
        prometheus.answer("count(paceline_up == 1) == 3")?;
        let mark = watch::now_ms();
        sandbox.sandbox("kill", "beta")?;
        sandbox.wait_for_event("alpha", mark, &["start web on", "ok"])?;
        let outage = prometheus.answer("max(paceline_resource_outage_seconds_total{resource=\"web\"}) > 0")?;
        println!("web was down for {} s", outage[0]["value"][1]);
        prometheus.answer("max(paceline_node_state{node=\"beta\",state=\"offline\"}) == 1")?;

        let questions = questions_of_dashboard()?;
        for question in &questions {
            let asked = question.replace("$job", "paceline").replace("$__rate_interval", "10s");
            prometheus.answer(&asked)?;
        }
        println!("{} queries of the dashboard return data", questions.len());
        match questions_of_console()?.into_iter().find(|question| !questions.contains(question)) {
            Some(other) => Err(format!("the console has a query that is not in the dashboard: {other}")),
            None => Ok(()),
        }
    })
}

/// Checks the names and types of the metrics on a page with `promtool`.
fn lint(page: &str) -> Result<(), String> {
    let mut promtool = Command::new(PROMTOOL);
    promtool.args(["check", "metrics"]).stdin(Stdio::piped()).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = promtool.spawn().map_err(|error| error.to_string())?;
    let mut input = child.stdin.take().ok_or("stdin was piped above")?;
    input.write_all(page.as_bytes()).map_err(|error| error.to_string())?;
    drop(input);
    let ended = child.wait_with_output().map_err(|error| error.to_string())?;
    if ended.status.success() {
        return Ok(());
    }
    Err(format!(
        "promtool check metrics: {}{}",
        String::from_utf8_lossy(&ended.stdout),
        String::from_utf8_lossy(&ended.stderr)
    ))
}

/// Returns the names of paceline's metrics in a text.
fn metrics(text: &str) -> BTreeSet<&str> {
    let words = text.split(|letter: char| !letter.is_ascii_alphanumeric() && letter != '_');
    words.filter(|word| word.starts_with("paceline_")).collect()
}

fn questions_of_dashboard() -> Result<BTreeSet<String>, String> {
    let dashboard: Value = serde_json::from_str(DASHBOARD).map_err(|error| error.to_string())?;
    let panels = dashboard["panels"].as_array().ok_or("the dashboard has no panels")?;
    let targets = panels.iter().filter_map(|panel| panel["targets"].as_array()).flatten();
    Ok(targets.filter_map(|target| target["expr"].as_str()).map(str::to_owned).collect())
}

fn questions_of_console() -> Result<BTreeSet<String>, String> {
    let after = CONSOLE.split_once("id=\"questions\">").ok_or("the console has no queries")?.1;
    let text = after.split_once("</script>").ok_or("the queries of the console are not terminated")?.0;
    let panels: Vec<Value> = serde_json::from_str(text).map_err(|error| error.to_string())?;
    let questions = panels.iter().filter_map(|panel| panel["queries"].as_array()).flatten();
    Ok(questions.filter_map(Value::as_str).map(str::to_owned).collect())
}

/// A Prometheus server that queries every node of a sandbox. Dropping the value stops it and the metrics servers.
struct Prometheus {
    address: String,
    programs: Vec<KilledOnDrop>,
}

impl Prometheus {
    fn start(sandbox: &Sandbox) -> Result<Prometheus, String> {
        let mut prometheus = Prometheus { address: free_address()?, programs: Vec::new() };
        let mut targets = String::new();
        for node in NODES {
            let address = free_address()?;
            let mut serve = sandbox.command();
            serve.arg("--socket").arg(sandbox.node_file(node, "control.sock")).args(["metrics", "--listen", &address]);
            prometheus.run(&mut serve)?;
            write!(targets, "'{address}', ").map_err(|error| error.to_string())?;
        }
        let settings = format!(
            "global: {{ scrape_interval: 250ms, scrape_timeout: 250ms }}\nscrape_configs:\n  - job_name: paceline\n    \
             static_configs: [{{ targets: [{targets}] }}]\n"
        );
        let file = sandbox.write("prometheus.yml", &settings)?;
        let mut command = Command::new(PROMETHEUS);
        command.arg(format!("--config.file={}", file.display()));
        command.arg(format!("--storage.tsdb.path={}", sandbox.base.join("prometheus").display()));
        command.arg(format!("--web.listen-address={}", prometheus.address));
        prometheus.run(&mut command)?;
        Ok(prometheus)
    }

    fn run(&mut self, command: &mut Command) -> Result<(), String> {
        command.stdin(Stdio::null()).stdout(Stdio::null()).stderr(Stdio::null());
        let child = command.spawn().map_err(|error| format!("cannot start {command:?}: {error}"))?;
        self.programs.push(KilledOnDrop(child));
        Ok(())
    }

    /// Repeats a query until it returns data: new values arrive with the next scrape.
    fn answer(&self, question: &str) -> Result<Vec<Value>, String> {
        let deadline = Instant::now() + WAIT_TIMEOUT;
        let server = format!("http://{}", self.address);
        loop {
            let printed = output(Command::new(PROMTOOL).args(["query", "-o", "json", "instant", &server, question]));
            let found = printed.as_ref().ok().and_then(|text| serde_json::from_str::<Vec<Value>>(text).ok());
            match found.filter(|found| !found.is_empty()) {
                Some(found) => return Ok(found),
                None if Instant::now() > deadline => return Err(format!("{question} returns no data: {printed:?}")),
                None => std::thread::sleep(POLL_INTERVAL),
            }
        }
    }
}

/// Returns a local address that is not in use.
fn free_address() -> Result<String, String> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).map_err(|error| error.to_string())?;
    listener.local_addr().map(|address| address.to_string()).map_err(|error| error.to_string())
}
