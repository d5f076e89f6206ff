//! Measures a sandbox with many remote nodes, each with ten resources: cold start, idle cost, loss of a remote node,
//! and loss of the DC.
//!
//! ```text
//! e2e remote NODES...
//! ```

use crate::sandbox::{self, NODES, Sandbox};
use std::fmt::Write;
use std::fs;
use std::path::Path;
use std::process::ExitCode;
use std::time::{Duration, Instant};

const RESOURCES_PER_NODE: usize = 10;

/// Time for which the idle cost is measured.
const IDLE: Duration = Duration::from_secs(20);

/// Runs `e2e remote`.
pub fn run(mut counts: impl Iterator<Item = String>) -> ExitCode {
    let measured = counts.try_for_each(|count| match count.parse() {
        Ok(count @ 4..=250) => sandbox::with(&nodes(count), |sandbox| measure(sandbox, count)),
        _ => Err(format!("the number of remote nodes must be 4 to 250, not {count}")),
    });
    measured.inspect_err(|error| eprintln!("remote: {error}")).map_or(ExitCode::FAILURE, |()| ExitCode::SUCCESS)
}

fn nodes(count: usize) -> String {
    (0..count).map(|at| format!("[nodes.r{at}]\naddresses = [\"127.0.1.{}\"]\nrole = \"remote\"\n", at + 1)).collect()
}

/// Returns resources without monitors. Those of a node can also run on the next one, and are probed only there.
fn resources(count: usize) -> String {
    let mut text = String::new();
    for at in 0..count {
        for name in (0..RESOURCES_PER_NODE).map(|number| format!("s{at}-{number}")) {
            let file = format!("@DIRECTORY@/$PACELINE_NODE/run/{name}");
            let _ = writeln!(
                text,
                "[resources.{name}]\nstart = ': >{file}'\nstop = 'rm -f {file}'\ncheck = 'test -e {file}'\nmonitor = '1h'"
            );
            for (node, score) in [(at, 100), ((at + 1) % count, 1)] {
                let _ = writeln!(
                    text,
                    "[[location]]\nresource = '{name}'\nnode = 'r{node}'\nscore = {score}\ndiscovery = 'exclusive'"
                );
            }
        }
    }
    text
}

/// Waits until the resources of the remote node `home` run on the remote node `at`.
fn wait_for_resources(sandbox: &Sandbox, home: usize, at: usize) -> Result<(), String> {
    let began = Instant::now();
    for number in 0..RESOURCES_PER_NODE {
        while !sandbox.node_file(&format!("r{at}"), &format!("run/s{home}-{number}")).exists() {
            if began.elapsed() > Duration::from_secs(300) {
                return Err(format!("s{home}-{number} does not start on r{at}"));
            }
            std::thread::sleep(Duration::from_millis(2));
        }
    }
    Ok(())
}

/// Returns the processor time of all threads of a process, and its private memory in KiB.
fn usage(pid: i32) -> (Duration, u64) {
    let number = |text: &str| text.split_whitespace().next().and_then(|word| word.parse::<u64>().ok());
    let process = Path::new("/proc").join(pid.to_string());
    let tasks = fs::read_dir(process.join("task")).into_iter().flatten().flatten();
    let nanos = tasks.filter_map(|task| number(&fs::read_to_string(task.path().join("schedstat")).ok()?)).sum();
    let memory = fs::read_to_string(process.join("smaps_rollup")).unwrap_or_default();
    let private =
        memory.lines().filter(|line| line.starts_with("Private_")).filter_map(|line| number(line.split_once(':')?.1));
    (Duration::from_nanos(nanos), private.sum())
}

fn measure(sandbox: &Sandbox, count: usize) -> Result<(), String> {
    let idle = |node| sandbox.paceline(node, &["wait", "--timeout", "300s"]);
    let timed = |what: &str, step: &dyn Fn() -> Result<(), String>| {
        let began = Instant::now();
        step().map(|()| println!("{count} remote nodes, {what}: {} ms", began.elapsed().as_millis()))
    };
    timed("start of all resources", &|| {
        sandbox.apply_services("alpha", &(nodes(count) + &resources(count)))?;
        (0..count).try_for_each(|at| wait_for_resources(sandbox, at, at))
    })?;
    idle("alpha")?;

    let [remote, member] = [sandbox.daemon_pid("r0")?, sandbox.daemon_pid("gamma")?];
    let before = [remote, member].map(usage);
    std::thread::sleep(IDLE);
    let [(remote, memory), (member, _)] = [remote, member].map(usage);
    let percent = |used: Duration| 100.0 * used.div_duration_f64(IDLE);
    let (remote, member) = (percent(remote.saturating_sub(before[0].0)), percent(member.saturating_sub(before[1].0)));
    let each = member / count as f64;
    println!(
        "{count} remote nodes, idle: {memory} KiB and {remote:.3} % of a core each; a member {member:.3} %, {each:.4} % for each"
    );

    timed("loss of one", &|| sandbox.sandbox("kill", "r0").and_then(|()| wait_for_resources(sandbox, 0, 1)))?;
    idle("alpha")?;
    let dc = sandbox.status("alpha")?["dc"].as_str().unwrap_or_default().to_owned();
    let other = NODES.into_iter().find(|node| *node != dc).unwrap_or_default();
    timed("loss of the DC and another one", &|| {
        [dc.as_str(), "r2"].iter().try_for_each(|node| sandbox.sandbox("kill", node))?;
        wait_for_resources(sandbox, 2, 3)
    })?;
    idle(other).map(drop)
}
