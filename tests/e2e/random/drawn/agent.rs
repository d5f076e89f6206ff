//! Services of random cluster files on real daemons, and their agent. Each instance is a process, so that power cuts
//! and crashes end it. The agent records each call. It is this test program, called by another name.

use crate::harness::watch;
use cluster_files::{Call, Instance, METADATA, Place, apply, exit_code};
use nix::sys::signal::{Signal, kill};
use nix::unistd::Pid;
use serde::{Deserialize, Serialize};
use std::fs::{self, File, OpenOptions};
use std::io::{self, BufRead, BufReader, Write};
use std::os::unix::process::CommandExt;
use std::path::{Path, PathBuf};
use std::process::{Command, ExitCode, Stdio};
use std::time::Duration;

/// Path of the agent below the directory with all agents.
pub const AGENT: &str = "resource.d/drawn/Service";

/// Directory with the services, next to the one with all agents.
const SERVICES: &str = "services";

/// File with all recorded calls, one JSON object a line.
const CALLS: &str = "calls";

/// Maximum duration of a start, stop, promotion or demotion.
const LONGEST_MS: u64 = 600;

/// Services of all nodes. Other processes wait to change them while this value exists.
pub struct Services {
    directory: PathBuf,
    /// Recorded calls. The lock on this file protects the services.
    calls: File,
}

/// File of an instance. As long as the instance runs, its process holds a lock on the file.
#[derive(Serialize, Deserialize)]
struct Process {
    instance: Instance,
    pid: i32,
}

impl Services {
    /// Locks the services in a test's directory.
    pub fn lock(base: &Path) -> io::Result<Services> {
        let directory = base.join(SERVICES);
        fs::create_dir_all(&directory)?;
        let calls = OpenOptions::new().create(true).append(true).open(base.join(CALLS))?;
        calls.lock()?;
        Ok(Services { directory, calls })
    }

    /// Returns the instances that run.
    pub fn running(&self) -> io::Result<Vec<Instance>> {
        Ok(self.processes()?.into_iter().map(|process| process.instance).collect())
    }

    fn processes(&self) -> io::Result<Vec<Process>> {
        let mut processes = Vec::new();
        for entry in fs::read_dir(&self.directory)? {
            let file = File::open(entry?.path())?;
            if file.try_lock_shared().is_err() {
                processes.push(serde_json::from_reader(file)?);
            }
        }
        processes.sort_by(|a: &Process, b| a.instance.place.cmp(&b.instance.place));
        Ok(processes)
    }

    /// Kills the instances of a service on all nodes.
    pub fn kill(&self, service: &str) -> io::Result<()> {
        let processes = self.processes()?;
        processes.iter().filter(|it| it.instance.place.service == service).try_for_each(|it| self.end(it))
    }

    fn end(&self, process: &Process) -> io::Result<()> {
        kill(Pid::from_raw(process.pid), Signal::SIGKILL)?;
        File::open(self.path(&process.instance.place))?.lock_shared()
    }

    fn path(&self, place: &Place) -> PathBuf {
        self.directory.join(format!("{}.{}.{}", place.service, place.number, place.node))
    }

    /// Performs a call on the processes. Returns the exit status.
    fn perform(&self, call: &Call) -> io::Result<i32> {
        let processes = self.processes()?;
        let mut running: Vec<Instance> = processes.iter().map(|process| process.instance.clone()).collect();
        apply(call, &mut running);
        let runs = |process: &&Process| running.iter().any(|instance| instance.place == process.instance.place);
        processes.iter().filter(|process| !runs(process)).try_for_each(|process| self.end(process))?;
        for instance in &running {
            match processes.iter().find(|process| process.instance.place == instance.place) {
                Some(process) if process.instance == *instance => {}
                Some(process) => self.write(&Process { instance: instance.clone(), pid: process.pid })?,
                None => self.start(instance.clone())?,
            }
        }
        Ok(exit_code(call, &running))
    }

    fn start(&self, instance: Instance) -> io::Result<()> {
        let file = File::create(self.path(&instance.place))?;
        file.lock()?;
        // The process inherits the lock with its standard input. In a process group of its own, it outlives the agent.
        let mut command = Command::new("sleep");
        command.arg("infinity").stdin(file).stdout(Stdio::null()).stderr(Stdio::null()).process_group(0);
        let pid = i32::try_from(command.spawn()?.id()).map_err(io::Error::other)?;
        self.write(&Process { instance, pid })
    }

    fn write(&self, process: &Process) -> io::Result<()> {
        fs::write(self.path(&process.instance.place), serde_json::to_string(process)?)
    }
}

/// Reads the calls that agents record.
#[derive(Default)]
pub struct CallReader(Option<BufReader<File>>);

impl CallReader {
    /// Adds the calls since the last time.
    pub fn read(&mut self, services: &Services, calls: &mut Vec<Call>) -> io::Result<()> {
        let reader = match &mut self.0 {
            Some(reader) => reader,
            none => none.insert(BufReader::new(File::open(services.directory.with_file_name(CALLS))?)),
        };
        for line in reader.lines() {
            let mut call: Call = serde_json::from_str(&line?)?;
            // The agents do not record the end.
            call.ended_ms = Some(call.began_ms);
            calls.push(call);
        }
        Ok(())
    }
}

/// Runs the agent at this path.
pub fn run(path: &Path, action: &str) -> ExitCode {
    if action == "meta-data" {
        println!("{METADATA}");
        return ExitCode::SUCCESS;
    }
    let base = path.ancestors().nth(AGENT.split('/').count() + 1).unwrap_or(path);
    match handle_call(base, action) {
        Ok(code) => ExitCode::from(u8::try_from(code).unwrap_or(1)),
        Err(error) => {
            eprintln!("cannot {action} the service: {error}");
            ExitCode::FAILURE
        }
    }
}

fn handle_call(base: &Path, action: &str) -> io::Result<i32> {
    let env = std::env::vars().collect();
    let mut call = Call::read(action, &env, watch::now_ms()).ok_or(io::Error::other("unexpected environment"))?;
    let mut services = Services::lock(base)?;
    call.find(&services.running()?);
    // One write, because a power cut can end this process at any time.
    services.calls.write_all(format!("{}\n", serde_json::to_string(&call)?).as_bytes())?;
    if !call.is_change() {
        return services.perform(&call);
    }
    drop(services);
    // The cluster must wait for the result.
    std::thread::sleep(Duration::from_millis(fastrand::u64(..LONGEST_MS)));
    Services::lock(base)?.perform(&call)
}
