//! `paceline report`

use super::Context;
use super::new_file::create_file;
use super::period::PeriodOptions;
use api::audit::AuditRecord;
use api::control::ControlResponse;
use api::query::{Decision, LogQuery, Period};
use api::veil::Veil;
use client::archive::pack;
use client::report::{AUDIT_FILE, DECISIONS_FILE, EVENTS_FILE, REPLY_FILES, decision_file};
use client::{Client, Collected, Exit, Failure, NodeLog, REPLY_TIMEOUT, wall_ms};
use jiff::Timestamp;
use serde::Serialize;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

/// Length of the period without `--since`, in milliseconds.
const DEFAULT_PERIOD_MS: u64 = 24 * 3_600_000;

/// Maximum number of entries from the log of one daemon, and from those of all together.
const DAEMON_LINES: usize = 20_000;
const ALL_DAEMON_LINES: usize = 200_000;

/// Maximum number of entries from the log of a failed resource, of requests, and of decisions.
const OTHER_LINES: usize = 1000;

/// Maximum number of logs of failed resources.
const MAX_FAILURES: usize = 50;

/// Maximum number of inputs of decisions, and the size in bytes from which no more are added.
const MAX_INPUTS: usize = 20;
const MAX_INPUT_BYTES: usize = 64 * 1024 * 1024;

/// Timeout for replies whose size grows with the cluster.
const LARGE_REPLY_TIMEOUT: Duration = REPLY_TIMEOUT.saturating_mul(4);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// File to write [default: paceline-report-NODE-TIME.tar.gz in this directory]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
    #[command(flatten)]
    period: PeriodOptions,
    /// State directory of the daemon, used if the daemon does not reply
    #[arg(long = "state-directory", value_name = "DIR", default_value = "/var/lib/paceline")]
    state: PathBuf,
}

/// Files of a report: name and content.
type Files = Vec<(String, Vec<u8>)>;

/// Data for a report.
#[derive(Default)]
struct ReportData {
    /// Name of the node.
    node: String,
    veil: Option<Veil>,
    /// Texts from which secrets must be removed.
    texts: Vec<(String, String)>,
    /// Texts with settings, which are masked already.
    settings: Vec<(String, String)>,
    /// Missing data, with the reasons.
    missing: Vec<String>,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut period = args.period.period()?;
    period.since_ms.get_or_insert(period.until_ms.unwrap_or_else(wall_ms).saturating_sub(DEFAULT_PERIOD_MS));
    let mut gathered = match context.connect().and_then(|mut client| collect_from_daemon(&mut client, period)) {
        Ok(gathered) => gathered,
        Err(failure) if failure.exit_status() == Exit::NoAnswer => collect_from_disk(&args.state, period, &failure)?,
        Err(failure) => return Err(failure),
    };
    gathered.texts.push(("about.txt".to_owned(), describe_system(&gathered.node)));
    let ReportData { node, veil, texts, settings, missing } = gathered;
    let covered =
        veil.iter().flat_map(|it| texts.iter().map(|(name, text)| (name.clone(), it.cover_lines(text, true))));
    let mut files: Files = covered.chain(settings).map(|(name, text)| (name, text.into_bytes())).collect();
    if !missing.is_empty() {
        files.push(("missing.txt".to_owned(), (missing.join("\n") + "\n").into_bytes()));
    }

    let folder = format!("paceline-report-{node}-{}", wall_ms() / 1000);
    let path = args.out.clone().unwrap_or_else(|| format!("{folder}.tar.gz").into());
    pack(&folder, &files).and_then(|archive| create_file(&path, archive)).map_err(|error| {
        let failure = Failure::cannot("write the report", &path, &error);
        failure.hint("specify a new file with --out")
    })?;
    context.output.line(&path.display().to_string());
    for missing in missing {
        context.output.note(&format!("not in the report: {missing}"));
    }
    context.output.note(
        "the report contains names and addresses of your hosts, and logs of services, but no private values of the cluster file. To read it: \
         `paceline incident --from FILE`, and other commands",
    );
    Ok(())
}

/// Collects data from the daemon, and through it from the other nodes.
fn collect_from_daemon(client: &mut Client, period: Period) -> Result<ReportData, Failure> {
    // Only admins get the secrets. For others, the daemon masks them.
    let secrets = super::secret::request_values(client).unwrap_or_default();
    let veil = Some(Veil::new(&client.request_config()?, &secrets));
    let mut gathered = ReportData { veil, ..ReportData::default() };
    for (name, request) in REPLY_FILES {
        let response = client.request(&request, LARGE_REPLY_TIMEOUT)?.without_secrets();
        match &response {
            ControlResponse::Refused { message, .. } => {
                gathered.missing.push(format!("{name}: {message}"));
                continue;
            }
            ControlResponse::Summary(summary) => gathered.node = summary.node.to_string(),
            ControlResponse::Config { text, .. } => gathered.settings.push(("cluster.toml".to_owned(), text.clone())),
            _ => {}
        }
        let list = if response.has_settings() { &mut gathered.settings } else { &mut gathered.texts };
        list.push((name.to_owned(), json_line(&response)));
    }
    gathered.add(EVENTS_FILE, client.stored_events()?.iter().map(json_line).collect());
    if let Err(failure) = gathered.add_logs(client, period).and_then(|()| gathered.add_records(client, period)) {
        gathered.missing.push(format!("further logs, requests and decisions: {failure}"));
    }
    Ok(gathered)
}

/// Returns one line of JSON.
fn json_line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("a reply can be written as JSON") + "\n"
}

/// Collects data that an unreachable daemon left on the disk, and its log.
fn collect_from_disk(state: &Path, period: Period, silence: &Failure) -> Result<ReportData, Failure> {
    let stored = fs::read_to_string(state.join("cib.json")).map_err(|error| {
        let silence = Failure::no_reply(silence.to_string());
        silence
            .because(format!("cannot read {} either: {error}", state.join("cib.json").display()))
            .hint("start the daemon, or specify its state directory with --state-directory")
    })?;
    let stored: serde_json::Value = serde_json::from_str(&stored).unwrap_or_default();
    let text = stored["durable"]["text"].as_str().unwrap_or_default();
    let Some(config) = config::parse_stored(text).config else {
        // Without the cluster file, the passwords to remove are unknown.
        return Err(Failure::refused(format!("the cluster file in {} cannot be read", state.display()))
            .hint("without the daemon, this file is needed to remove the passwords from the report"));
    };
    let node = fs::read_to_string("/proc/sys/kernel/hostname").unwrap_or_default().trim().to_owned();
    let mut gathered =
        ReportData { node, veil: Some(Veil::new(&config, &config::SecretValues::default())), ..ReportData::default() };
    gathered.missing.push(format!("replies of the daemon, and logs of other nodes: {silence}"));
    gathered.settings.push(("cluster.toml".to_owned(), config::mask_secrets(text)));
    let kept = ["events.previous.jsonl", EVENTS_FILE].map(|name| fs::read(state.join(name)).unwrap_or_default());
    gathered.add(EVENTS_FILE, String::from_utf8_lossy(&kept.join(&b'\n')).into_owned());
    match read_journal(period) {
        Ok(log) => gathered.add(&format!("{}.log", gathered.node), log),
        Err(error) => gathered.missing.push(format!("the log of pacelined: {error}")),
    }
    Ok(gathered)
}

impl ReportData {
    fn add(&mut self, name: &str, text: String) {
        self.texts.push((name.to_owned(), text));
    }

    /// Adds the logs of all daemons, and those of the resources that have failed last.
    fn add_logs(&mut self, client: &mut Client, period: Period) -> Result<(), Failure> {
        let mut status = client.request_status()?;
        status.failures.sort_by_key(|it| std::cmp::Reverse(it.wall_ms));
        if status.failures.len() > MAX_FAILURES {
            self.missing.push(format!("logs of resources, except for the last {MAX_FAILURES} failures"));
        }
        let daemons =
            status.nodes.iter().map(|it| (&it.name, None, DAEMON_LINES.min(ALL_DAEMON_LINES / status.nodes.len())));
        let failed =
            status.failures.iter().take(MAX_FAILURES).map(|it| (&it.node, Some(it.resource.clone()), OTHER_LINES));
        for (node, resource, count) in daemons.chain(failed) {
            let name = resource.as_ref().map_or_else(|| format!("{node}.log"), |it| format!("{it}@{node}.log"));
            match client.read_log(node, LogQuery { resource, period, ..LogQuery::default() }, count) {
                Ok(log) => {
                    self.missing
                        .extend(log.is_cut.then(|| format!("{name} before its last {} entries", log.entries.len())));
                    self.add(&name, format_log(&log));
                }
                Err(failure) if failure.exit_status() == Exit::NoAnswer => return Err(failure),
                Err(failure) => self.missing.push(format!("{name}: {failure}")),
            }
        }
        Ok(())
    }

    /// Adds the requests of operators, the decisions, and the inputs of the last ones.
    fn add_records(&mut self, client: &mut Client, period: Period) -> Result<(), Failure> {
        self.add_list(AUDIT_FILE, &client.collect::<AuditRecord>(period, OTHER_LINES)?);
        let decisions = client.collect::<Decision>(period, OTHER_LINES)?;
        self.add_list(DECISIONS_FILE, &decisions);
        let mut size = 0;
        for Decision { id, .. } in decisions.records.iter().rev().take(MAX_INPUTS) {
            match client.decision_input(id, false) {
                Ok(input) => {
                    size += input.len();
                    self.settings.push((decision_file(id), input));
                }
                Err(failure) => self.missing.push(format!("{}: {failure}", decision_file(id))),
            }
            if size > MAX_INPUT_BYTES {
                break;
            }
        }
        Ok(())
    }

    fn add_list(&mut self, name: &str, list: &Collected<impl Serialize>) {
        self.add(name, json_line(list));
        self.missing.extend(list.silent.values().map(|why| format!("a part of {name}: {why}")));
        self.missing.extend(list.is_cut.then(|| format!("{name} before its last {OTHER_LINES} entries")));
    }
}

/// Reads the log of the daemon.
fn read_journal(period: Period) -> Result<String, String> {
    let mut command = Command::new("journalctl");
    command.args(resource_agents_io::journal::DAEMON_MATCH).args(["-o", "short-iso-precise", "-q"]);
    command.args(["--reverse", &format!("--lines={DAEMON_LINES}")]);
    command.args(period.since_ms.map(|it| format!("--since=@{}", it / 1000)));
    command.args(period.until_ms.map(|it| format!("--until=@{}", it / 1000 + 1)));
    let output = command.output().map_err(|error| format!("journalctl: {error}"))?;
    if !output.status.success() {
        return Err(format!("journalctl: {}", String::from_utf8_lossy(&output.stderr).trim()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).split_inclusive('\n').rev().collect())
}

/// Formats a log with times in UTC, so that the logs of all nodes can be sorted together.
fn format_log(log: &NodeLog) -> String {
    let time = |ms: u64| Timestamp::from_millisecond(ms.try_into().unwrap_or(i64::MAX)).unwrap_or(Timestamp::MAX);
    log.entries
        .iter()
        .map(|it| format!("{:.3} <{}> {}: {}\n", time(it.wall_ms), it.priority, it.tag, it.text.replace('\n', "\n  ")))
        .collect()
}

/// Describes the versions of paceline and of the system.
fn describe_system(node: &str) -> String {
    let read = |path: &str| fs::read_to_string(path).unwrap_or_default();
    let system = read("/etc/os-release");
    let system = system.lines().find_map(|line| line.strip_prefix("PRETTY_NAME=")).unwrap_or("unknown");
    let up = read("/proc/uptime");
    format!(
        "node: {node}\npaceline: {}\nsystem: {}\nkernel: {}\nup for: {} s\nwritten: {}\n",
        env!("CARGO_PKG_VERSION"),
        system.trim_matches('"'),
        read("/proc/sys/kernel/osrelease").trim(),
        up.split('.').next().unwrap_or_default(),
        client::log_timestamp()
    )
}
