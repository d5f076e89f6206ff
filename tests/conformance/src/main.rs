//! Small program with `paceline simulate` for Pacemaker CIBs only, for comparisons with many recorded results and for
//! benchmarks.
#![allow(clippy::disallowed_methods, clippy::print_stdout, clippy::print_stderr)]

use conformance::{graphs, recorded, times};
use scheduler::audit::audit;
use scheduler::injection::Injection;
use scheduler::report::{dot, json, text};
use scheduler::rule::date;
use scheduler::simulate::simulate;
use scheduler::situation::Situation;
use std::io::Write;
use std::path::Path;
use std::process::ExitCode;
use std::time::Instant;

const USAGE: &str = "usage: paceline-simulate --recorded DIRECTORY | --graphs DIRECTORY | --cib FILE [--now TIME] [--format json|text|dot|times|read] [--node-down NODE] \
     [--through FILE|-] [--node-fail NODE] [--node-up NODE] [--node-standby NODE] [--op-fail RESOURCE:OPERATION[=INTERVAL]:EXIT-CODE@NODE] \
     [--ticket-grant|-revoke|-standby|-activate TICKET] [--quorum yes|no] [--property NAME=VALUE] \
     [--utilization OWNER:NAME=VALUE]";

fn main() -> ExitCode {
    match run() {
        Ok(output) => match std::io::stdout().lock().write_all(output.as_bytes()) {
            Ok(()) => ExitCode::SUCCESS,
            Err(_) => ExitCode::FAILURE,
        },
        Err(problem) => {
            eprintln!("paceline-simulate: {problem}");
            ExitCode::FAILURE
        }
    }
}

fn run() -> Result<String, String> {
    let (mut cib, mut now, mut format, mut through) = (None, None, "text".to_string(), None);
    let began = Instant::now();
    let mut injections = Vec::new();
    let mut arguments = std::env::args().skip(1);
    while let Some(argument) = arguments.next() {
        let Some(option) = argument.strip_prefix("--") else { return Err(USAGE.to_string()) };
        let value = arguments.next().ok_or(USAGE)?;
        match option {
            "cib" => cib = Some(value),
            "now" => {
                now = Some(date::parse_time(&value).ok_or_else(|| format!("--now {value}: not an ISO 8601 time"))?)
            }
            "format" => format = value,
            "through" => through = Some(value),
            "recorded" => return recorded_times(Path::new(&value)),
            "graphs" => {
                let found = graphs::compare_all(Path::new(&value))?;
                return Ok(found.iter().map(|(name, difference)| format!("{name} {difference}\n")).collect());
            }
            _ => injections.push(Injection::parse(option, &value)?),
        }
    }
    let path = cib.ok_or(USAGE)?;
    let xml = std::fs::read_to_string(&path).map_err(|error| format!("cannot read {path}: {error}"))?;
    let mut situation = import::read(&xml).map_err(|error| format!("{path}: {error}"))?;
    drop(xml);
    if let Some(now) = now {
        situation.now_ms = now.saturating_mul(1000);
    }
    for injection in &injections {
        injection.apply(&mut situation)?;
    }
    if let Some(through) = through {
        situation = through_cluster_file(&mut situation, &through)?;
    }
    if format == "read" {
        return Ok(format!("{} resources\n", situation.configuration.resources.len()));
    }
    if format == "times" {
        let read = began.elapsed().as_secs_f64() * 1000.0;
        return Ok(format!("read {read:.2} ms, {}\n", times::measure_scheduling(&situation)));
    }
    let simulation = simulate(&situation);
    let wrong = audit(&situation, &simulation.schedule);
    if !wrong.is_empty() {
        let lines: Vec<String> = wrong.iter().map(ToString::to_string).collect();
        return Err(format!("{path}: the schedule violates audit rules:\n{}", lines.join("\n")));
    }
    match format.as_str() {
        "json" => Ok(json::write(&simulation, situation.now_ms)),
        "text" => Ok(text::write(&simulation)),
        "dot" => Ok(dot::write(&simulation.schedule)),
        _ => Err(format!("--format {format}: expected json, text, dot, times or read")),
    }
}

/// Returns the total scheduling time of all recorded cases. All are read first, then each is scheduled once.
fn recorded_times(directory: &Path) -> Result<String, String> {
    let situations = recorded::situations(directory)?;
    Ok(format!("{} situations: {}\n", situations.len(), times::total_times(situations.iter().map(|(_, it)| it))))
}

/// Writes the configuration as a cluster file, and returns the situation with the configuration read from that text.
/// `file` is the path of the cluster file, or `-` to write none.
fn through_cluster_file(situation: &mut Situation, file: &str) -> Result<Situation, String> {
    let written = conformance::file::write(situation);
    if file != "-" {
        std::fs::write(file, &written.text).map_err(|error| format!("cannot write {file}: {error}"))?;
    }
    for line in &written.left_out {
        eprintln!("left out: {line}");
    }
    import::with_cluster_file(situation, &written.text).map_err(|problems| problems.join("\n"))
}
