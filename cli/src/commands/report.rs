//! `paceline report`

use super::Context;
use crate::archive::Writer;
use crate::client::{Client, REPLY_TIMEOUT};
use crate::failure::{Exit, Failure};
use crate::render::time::wall_ms;
use crate::report::{EVENTS_FILE, REPLY_FILES, Secrets};
use crate::sandbox::layout::Layout;
use api::control::{ControlRequest, ControlResponse};
use config::NodeId;
use serde::Serialize;
use std::fs;
use std::io::{self, Read, Seek, SeekFrom};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

/// Maximum number of lines from the journal.
const LOG_LINES: &str = "20000";

/// Maximum size of the log from a file, in bytes.
const LOG_BYTES: u64 = 4 * 1024 * 1024;

/// Timeout for replies whose size grows with the cluster.
const LARGE_REPLY_TIMEOUT: Duration = REPLY_TIMEOUT.saturating_mul(4);

#[derive(clap::Args, Debug)]
pub(crate) struct Args {
    /// File to write [default: paceline-report-NODE-TIME.tar.gz in this directory]
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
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
    secrets: Secrets,
    /// Texts from which secrets must be removed.
    texts: Vec<(String, String)>,
    /// Recordings of the ring, without the content of messages.
    recordings: Files,
    /// Missing data, with the reasons.
    missing: Vec<String>,
}

pub(crate) fn run(args: &Args, context: &Context<'_>) -> Result<(), Failure> {
    let mut gathered = match context.connect().and_then(|mut client| collect_from_daemon(&mut client)) {
        Ok(gathered) => gathered,
        Err(failure) if failure.exit_status() == Exit::NoAnswer => collect_from_disk(&args.state, &failure)?,
        Err(failure) => return Err(failure),
    };
    gathered.texts.push(("about.txt".to_owned(), describe_system(&gathered.node)));
    let ReportData { node, secrets, texts, recordings, missing } = gathered;
    let mut files: Files = texts.into_iter().map(|(name, text)| (name, secrets.remove(&text).into_bytes())).collect();
    files.extend(recordings);
    if !missing.is_empty() {
        files.push(("missing.txt".to_owned(), (missing.join("\n") + "\n").into_bytes()));
    }

    let folder = format!("paceline-report-{node}-{}", wall_ms() / 1000);
    let path = args.out.clone().unwrap_or_else(|| format!("{folder}.tar.gz").into());
    write_archive(&path, &folder, &files).map_err(|error| {
        let failure = Failure::cannot("write the report", &path, &error);
        failure.hint("specify a new file with --out")
    })?;
    context.output.line(&path.display().to_string());
    for missing in missing {
        context.output.note(&format!("not in the report: {missing}"));
    }
    context.output.note(
        "the report contains names and addresses of your hosts, but no passwords of the cluster file. To read it: \
         `paceline incident --from FILE`, and other commands",
    );
    Ok(())
}

/// Collects data from the daemon, and its log.
fn collect_from_daemon(client: &mut Client) -> Result<ReportData, Failure> {
    let mut gathered = ReportData { secrets: Secrets::from_config(&client.request_config()?), ..ReportData::default() };
    for (name, request) in REPLY_FILES {
        let response = client.request(&request, LARGE_REPLY_TIMEOUT)?.without_secrets();
        match &response {
            ControlResponse::Refused { message, .. } => {
                gathered.missing.push(format!("{name}: {message}"));
                continue;
            }
            ControlResponse::Summary(summary) => gathered.node = summary.node.to_string(),
            ControlResponse::Config { text, .. } => gathered.add("cluster.toml", text.clone()),
            _ => {}
        }
        gathered.add(name, json_line(&response));
    }
    gathered.add(EVENTS_FILE, client.stored_events()?.iter().map(json_line).collect());
    let sandbox = Layout::of_socket(client.socket()).zip(NodeId::new(&gathered.node).ok());
    gathered.add_log(sandbox.map(|(layout, node)| layout.daemon_log(&node)).as_deref());
    match client.request(&ControlRequest::RecordRing, LARGE_REPLY_TIMEOUT)? {
        ControlResponse::Recorded { file } => {
            gathered.add_recordings(Path::new(&file).parent().unwrap_or(Path::new(".")))
        }
        other => gathered.missing.push(format!("recordings of the ring: {}", Failure::unexpected(&other))),
    }
    Ok(gathered)
}

/// Returns one line of JSON.
fn json_line(value: &impl Serialize) -> String {
    serde_json::to_string(value).expect("a reply can be written as JSON") + "\n"
}

/// Collects data that an unreachable daemon left on the disk, and its log.
fn collect_from_disk(state: &Path, silence: &Failure) -> Result<ReportData, Failure> {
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
    let mut gathered = ReportData { node, secrets: Secrets::from_config(&config), ..ReportData::default() };
    gathered.missing.push(format!("replies of the daemon: {silence}"));
    gathered.add("cluster.toml", config::mask_secrets(text));
    let kept = ["events.previous.jsonl", EVENTS_FILE].map(|name| fs::read(state.join(name)).unwrap_or_default());
    gathered.add(EVENTS_FILE, String::from_utf8_lossy(&kept.join(&b'\n')).into_owned());
    gathered.add_log(None);
    gathered.add_recordings(&state.join("ring-records"));
    Ok(gathered)
}

impl ReportData {
    fn add(&mut self, name: &str, text: String) {
        self.texts.push((name.to_owned(), text));
    }

    /// Adds the log of the daemon from this file, or from the journal.
    fn add_log(&mut self, file: Option<&Path>) {
        match file.map_or_else(read_journal, |file| read_end(file).map_err(|error| error.to_string())) {
            Ok(log) => self.add("pacelined.log", log),
            Err(error) => self.missing.push(format!("the log of pacelined: {error}")),
        }
    }

    /// Adds the recordings of the ring: the present one, and those saved after losses.
    fn add_recordings(&mut self, directory: &Path) {
        let read = || -> io::Result<Files> {
            let mut files = Files::new();
            for entry in fs::read_dir(directory)? {
                let path = entry?.path();
                if let Some(name) = path.file_name().filter(|_| path.extension().is_some_and(|it| it == "record")) {
                    files.push((name.to_string_lossy().into_owned(), fs::read(&path)?));
                }
            }
            Ok(files)
        };
        match read() {
            Ok(files) => self.recordings = files,
            Err(error) => self.missing.push(format!("recordings of the ring, {}: {error}", directory.display())),
        }
    }
}

fn write_archive(path: &Path, folder: &str, files: &Files) -> io::Result<()> {
    let mut writer = Writer::create(path, folder)?;
    let written = files.iter().try_for_each(|(name, content)| writer.add(name, content));
    let written = written.and_then(|()| writer.finish());
    if written.is_err() {
        // An incomplete report is useless.
        let _ = fs::remove_file(path);
    }
    written
}

fn read_journal() -> Result<String, String> {
    let journal = ["-u", "pacelined", "-n", LOG_LINES, "-o", "short-iso-precise", "--no-pager", "-q"];
    let output = Command::new("journalctl").args(journal).output().map_err(|error| format!("journalctl: {error}"))?;
    if !output.status.success() {
        return Err(format!("journalctl: {}", String::from_utf8_lossy(&output.stderr).trim()));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

fn read_end(path: &Path) -> io::Result<String> {
    let mut file = fs::File::open(path)?;
    let size = file.metadata()?.len();
    file.seek(SeekFrom::Start(size.saturating_sub(LOG_BYTES)))?;
    let mut bytes = Vec::new();
    file.take(LOG_BYTES).read_to_end(&mut bytes)?;
    Ok(String::from_utf8_lossy(&bytes).into_owned())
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
        crate::render::time::log_timestamp()
    )
}
