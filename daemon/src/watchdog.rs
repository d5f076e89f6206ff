//! Watchdog of this host, if the cluster file uses it to fence this node. `fencing::watchdog::WatchdogKeeper` decides
//! when to arm it and when a heartbeat is due; this module accesses the device.
//!
//! The device has a thread of its own, so that a device that hangs does not block the cluster. Without heartbeats, the
//! device then resets the host.

use api::WatchdogCheck;
use fencing::watchdog::{Watchdog, WatchdogCommand, WatchdogKeeper};
use resource_agents_io::watchdog::{Device, WatchdogHost, is_virtual_machine, simulate_devices};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, Sender, channel};
use std::thread::{self, JoinHandle};
use std::time::{Duration, Instant};
use tokio::sync::Notify;

/// Maximum age of a permission to send a heartbeat. An older one may have been withdrawn.
const MAX_PERMISSION_AGE: Duration = Duration::from_secs(1);

/// Timeout for disarming the device when the daemon ends.
const DISARM_TIMEOUT: Duration = Duration::from_secs(2);

/// Interval between checks of an armed device. A reload of systemd is enough to make it unreliable.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);

/// Request to the watchdog thread.
enum WatchdogRequest {
    Arm(Watchdog),
    /// Heartbeat, with the time at which it was permitted.
    Sign(Instant),
    Disarm,
}

/// Reply of the watchdog thread.
enum WatchdogReply {
    Armed(Watchdog),
    NotArmed,
    /// Result of a check, which also precedes the two replies above.
    Checked(WatchdogCheck),
    Disarmed,
}

/// Handle to the thread that accesses the watchdog device.
#[derive(Debug)]
struct WatchdogThread {
    tasks: Sender<WatchdogRequest>,
    answers: Receiver<WatchdogReply>,
    /// Set while a heartbeat is being sent to the device.
    is_busy: Arc<AtomicBool>,
}

/// Driver for the watchdog of this host.
#[derive(Debug)]
pub struct WatchdogDriver {
    keeper: WatchdogKeeper,
    /// Notifies the event loop about replies.
    news: Arc<Notify>,
    worker: Option<WatchdogThread>,
    /// Set while the thread arms the device.
    is_arming: bool,
    is_virtual: bool,
    /// Last check of the configured watchdog. An armed one with a problem is still fed, but no longer promised.
    pub check: Option<WatchdogCheck>,
}

impl WatchdogDriver {
    /// Creates a driver without a watchdog. `news` is notified when [`WatchdogDriver::apply_config`] must be called.
    pub fn new(news: Arc<Notify>, is_simulated: bool) -> WatchdogDriver {
        if is_simulated {
            simulate_devices();
        }
        let (keeper, is_virtual) = (WatchdogKeeper::default(), is_virtual_machine());
        WatchdogDriver { keeper, news, worker: None, is_arming: false, is_virtual, check: None }
    }

    /// Arms this watchdog, or disarms one that is no longer configured. Returns `true` if the promised timeout or
    /// the result of the check has changed. `able` is `true` if the node may keep running and has quorum.
    pub fn apply_config(&mut self, wanted: Option<&Watchdog>, able: bool) -> bool {
        let (now, before) = (Instant::now(), (self.promised_timeout(), self.check.clone()));
        while let Some(answer) = self.worker.as_ref().and_then(|worker| worker.answers.try_recv().ok()) {
            self.on_reply(now, answer);
        }
        if wanted.is_none() || self.check.is_none() {
            // The members must know a virtual machine before a cluster file gives it a watchdog.
            self.check = self.is_virtual.then_some(WatchdogCheck { is_virtual: true, problem: None });
        }
        match self.keeper.next_command(now, wanted, able) {
            Some(WatchdogCommand::Arm(watchdog)) if self.is_arming => {
                tracing::error!("cannot arm the watchdog {}: it does not respond", watchdog.device.display());
            }
            Some(WatchdogCommand::Arm(watchdog)) => {
                self.is_arming = true;
                self.send_request(WatchdogRequest::Arm(watchdog));
            }
            Some(WatchdogCommand::Disarm) => self.send_request(WatchdogRequest::Disarm),
            None => {}
        }
        before != (self.promised_timeout(), self.check.clone())
    }

    /// Returns the armed watchdog, unless its last check found a problem.
    pub fn armed(&self) -> Option<&Watchdog> {
        self.keeper.armed().filter(|_| self.check.as_ref().is_none_or(|it| it.problem.is_none()))
    }

    /// Returns the timeout of the armed watchdog.
    pub fn armed_timeout(&self) -> Option<Duration> {
        self.keeper.armed_timeout()
    }

    /// Returns the timeout that the other nodes can rely on.
    pub fn promised_timeout(&self) -> Option<Duration> {
        self.armed().and(self.keeper.promised_timeout())
    }

    /// Returns when to call [`WatchdogDriver::is_heartbeat_due`] or [`WatchdogDriver::apply_config`] again.
    pub fn deadline(&self) -> Option<Instant> {
        self.keeper.deadline()
    }

    /// Returns `true` if a heartbeat is due, and schedules the next one.
    pub fn is_heartbeat_due(&mut self) -> bool {
        self.keeper.is_heartbeat_due(Instant::now())
    }

    /// Sends a heartbeat to the watchdog. Call this only if the node may keep running.
    pub fn send_heartbeat(&mut self) {
        let Some(worker) = self.worker.as_ref().filter(|_| self.keeper.armed_timeout().is_some()) else { return };
        if worker.is_busy.swap(true, Ordering::Relaxed) {
            tracing::error!("cannot send a heartbeat to the watchdog: it does not respond");
        } else {
            self.send_request(WatchdogRequest::Sign(Instant::now()));
        }
    }

    /// Disarms the watchdog after this node has left cleanly.
    pub fn disarm(&mut self) {
        if self.keeper.armed_timeout().is_none() && !self.is_arming {
            return;
        }
        (self.keeper, self.is_arming) = (WatchdogKeeper::default(), false);
        self.send_request(WatchdogRequest::Disarm);
        let until = Instant::now() + DISARM_TIMEOUT;
        let answer = || {
            let worker = self.worker.as_ref()?;
            worker.answers.recv_timeout(until.saturating_duration_since(Instant::now())).ok()
        };
        if !std::iter::from_fn(answer).any(|answer| matches!(answer, WatchdogReply::Disarmed)) {
            tracing::error!("cannot disarm the watchdog, so it may reset this host: it does not respond");
        }
    }

    fn on_reply(&mut self, now: Instant, answer: WatchdogReply) {
        match answer {
            WatchdogReply::Armed(watchdog) => self.keeper.note_armed(now, watchdog),
            WatchdogReply::NotArmed => self.keeper.note_failed(now),
            WatchdogReply::Checked(check) => return self.check = Some(check),
            WatchdogReply::Disarmed => return,
        }
        self.is_arming = false;
    }

    /// Sends a request to the watchdog thread. Starts the thread for the first request.
    fn send_request(&mut self, task: WatchdogRequest) {
        if self.worker.is_none() {
            match start_thread(Arc::clone(&self.news)) {
                Ok(worker) => self.worker = Some(worker),
                Err(error) => {
                    self.is_arming = false;
                    tracing::error!("cannot arm the watchdog: its thread does not start: {error}");
                }
            }
        }
        if let Some(worker) = &self.worker {
            // The thread ends only with the daemon.
            let _ = worker.tasks.send(task);
        }
    }
}

fn start_thread(news: Arc<Notify>) -> std::io::Result<WatchdogThread> {
    let (tasks, given) = channel();
    let (answered, answers) = channel();
    let is_busy = Arc::new(AtomicBool::new(false));
    let worker = WatchdogThread { tasks, answers, is_busy: Arc::clone(&is_busy) };
    let answer = move |answer| {
        // Sending fails only when the daemon ends.
        let _ = answered.send(answer);
        news.notify_one();
    };
    thread::Builder::new().name("watchdog".to_owned()).spawn(move || handle_requests(&given, &is_busy, answer))?;
    Ok(worker)
}

/// Returns the reply for a check of the device with this name.
fn checked(name: &Path, problem: Option<String>) -> WatchdogReply {
    let problem = problem.map(|why| format!("the watchdog {} is not usable: {why}", name.display()));
    WatchdogReply::Checked(WatchdogCheck { is_virtual: is_virtual_machine(), problem })
}

/// Handles requests until the daemon ends. An armed device then stays armed.
fn handle_requests(
    tasks: &Receiver<WatchdogRequest>,
    is_busy: &AtomicBool,
    answer: impl Fn(WatchdogReply) + Clone + Send + 'static,
) {
    // Without the permission, the thread keeps its normal priority.
    let _ = membership_io::set_nice(membership_io::HEARTBEAT_NICE);
    let mut device: Option<Device> = None;
    let (mut due, mut checker) = (Instant::now(), None);
    for task in tasks {
        match task {
            WatchdogRequest::Arm(wanted) => {
                let armed = WatchdogHost::read().find(&wanted.device).and_then(|it| Device::arm(&it, wanted.timeout));
                match &armed {
                    Ok(it) => tracing::info!("the watchdog {} is armed", it.path.display()),
                    Err(why) => tracing::error!("cannot arm the watchdog {}: {why}", wanted.device.display()),
                }
                answer(checked(&wanted.device, armed.as_ref().err().cloned()));
                answer(if armed.is_ok() { WatchdogReply::Armed(wanted) } else { WatchdogReply::NotArmed });
                device = armed.ok();
            }
            WatchdogRequest::Sign(allowed) => {
                if let Some(device) = device.as_mut().filter(|_| allowed.elapsed() < MAX_PERMISSION_AGE)
                    && let Err(error) = device.send_heartbeat()
                {
                    tracing::error!("cannot send a heartbeat to the watchdog: {error}");
                }
                is_busy.store(false, Ordering::Relaxed);
                let is_due = due <= Instant::now() && checker.as_ref().is_none_or(JoinHandle::is_finished);
                if let Some(device) = device.as_ref().filter(|_| is_due) {
                    // Heartbeats must not wait for systemd.
                    let (path, answer) = (device.path.clone(), answer.clone());
                    let check = move || answer(checked(&path, WatchdogHost::read().problem(&path)));
                    (due, checker) = (Instant::now() + CHECK_INTERVAL, thread::Builder::new().spawn(check).ok());
                }
            }
            WatchdogRequest::Disarm => {
                if let Some(Err(error)) = device.take().map(Device::disarm) {
                    tracing::error!("cannot disarm the watchdog, so it will reset this host: {error}");
                }
                answer(WatchdogReply::Disarmed);
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::path::PathBuf;

    /// Calls `apply_config` until the promised timeout changes. A plain file replaces the device.
    fn until_changed(driver: &mut WatchdogDriver, wanted: Option<&Watchdog>) {
        let began = Instant::now();
        let before = driver.promised_timeout();
        while !driver.apply_config(wanted, true) || driver.promised_timeout() == before {
            assert!(began.elapsed() < Duration::from_secs(20), "nothing happens");
            thread::yield_now();
        }
    }

    #[test]
    fn a_watchdog_is_armed_fed_and_disarmed() {
        let path = std::env::temp_dir().join(format!("paceline-watchdog-{}", std::process::id()));
        std::fs::write(&path, "").unwrap();
        let watchdog = Watchdog { device: path.clone(), timeout: Duration::from_secs(5) };
        let mut driver = WatchdogDriver::new(Arc::default(), true);
        assert!(!driver.apply_config(Some(&watchdog), false), "it may not live yet");
        until_changed(&mut driver, Some(&watchdog));
        assert_eq!(driver.promised_timeout(), Some(watchdog.timeout));
        driver.send_heartbeat();
        driver.disarm();
        assert_eq!((driver.promised_timeout(), std::fs::read_to_string(&path).unwrap().as_str()), (None, "..V"));
        std::fs::remove_file(path).unwrap();
    }

    #[test]
    fn an_armed_watchdog_that_fails_a_later_check_is_fed_but_not_promised() {
        let path = std::env::temp_dir().join(format!("paceline-watchdog-later-{}", std::process::id()));
        std::fs::write(&path, "").unwrap();
        let watchdog = Watchdog { device: path.clone(), timeout: Duration::from_secs(5) };
        let mut driver = WatchdogDriver::new(Arc::default(), true);
        until_changed(&mut driver, Some(&watchdog));
        assert_eq!(driver.check, Some(WatchdogCheck::default()));
        std::fs::remove_file(path).unwrap();
        driver.send_heartbeat();
        until_changed(&mut driver, Some(&watchdog));
        assert_eq!((driver.promised_timeout(), driver.armed()), (None, None));
        assert_eq!(driver.armed_timeout(), Some(watchdog.timeout));
        assert!(driver.check.clone().unwrap().problem.unwrap().contains("it does not exist"));
        driver.apply_config(None, true);
        assert_eq!(driver.check, None);
    }

    #[test]
    fn a_device_that_hangs_holds_up_nobody() {
        // Opening a pipe without a reader blocks forever.
        let path = std::env::temp_dir().join(format!("paceline-watchdog-pipe-{}", std::process::id()));
        nix::unistd::mkfifo(&path, nix::sys::stat::Mode::S_IRWXU).unwrap();
        let mut driver = WatchdogDriver::new(Arc::default(), true);
        let watchdog = Watchdog { device: PathBuf::from(&path), timeout: Duration::from_secs(5) };
        let began = Instant::now();
        for _ in 0..10 {
            assert!(!driver.apply_config(Some(&watchdog), true));
        }
        assert!(began.elapsed() < Duration::from_secs(1), "{:?}", began.elapsed());
        driver.disarm();
        assert!(driver.promised_timeout().is_none() && began.elapsed() < 2 * DISARM_TIMEOUT, "{:?}", began.elapsed());
        std::fs::remove_file(path).unwrap();
    }
}
