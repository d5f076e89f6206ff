//! Watchdog device of the kernel (`linux/watchdog.h`). Opening the device arms it.

mod host;

pub use host::{Description, SOFTDOG_IDENTITY, WatchdogHost, is_virtual_machine, simulate_devices};

use nix::errno::Errno;
use std::ffi::c_int;
use std::fs::{File, OpenOptions};
use std::io::{self, Write};
use std::os::fd::AsRawFd;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// Data written to a device before it is closed, so that it does not reset the host.
const DISARM: &[u8] = b"V";

/// Device option: the device stays armed if it is closed without [`DISARM`].
const MAGIC_CLOSE: u32 = 0x0100;

/// Device option: the device only reports a timeout, without a reset.
const ALARM_ONLY: u32 = 0x0400;

/// Description of a device by its driver.
#[repr(C)]
#[derive(Default)]
struct Information {
    options: u32,
    firmware: u32,
    identity: [u8; 32],
}

#[expect(unsafe_code, reason = "the kernel has no other way to set the timeout")]
mod kernel {
    use super::{Information, c_int};

    nix::ioctl_read!(information, b'W', 0, Information);
    nix::ioctl_readwrite!(set_timeout, b'W', 6, c_int);
    nix::ioctl_read!(timeout, b'W', 7, c_int);

    /// Sends a request to an open device and returns the reply. `answer` is its initial value.
    pub(super) fn send_ioctl<T: Default>(
        device: c_int,
        question: unsafe fn(c_int, *mut T) -> nix::Result<c_int>,
        mut answer: T,
    ) -> nix::Result<T> {
        // SAFETY: `answer` is valid during the call, and each of the requests above writes no more than its own type.
        unsafe { question(device, &raw mut answer) }?;
        Ok(answer)
    }
}

/// Armed watchdog.
#[derive(Debug)]
pub struct Device {
    /// Path of the device.
    pub path: PathBuf,
    file: File,
}

impl Device {
    /// Opens a device that [`WatchdogHost::find`] has returned, and sets its timeout.
    ///
    /// # Errors
    /// Fails if other nodes could not rely on the device. It is then disarmed again, if possible.
    pub fn arm(path: &Path, timeout: Duration) -> Result<Device, String> {
        let file = OpenOptions::new().write(true).open(path).map_err(|error| match error.raw_os_error() {
            Some(code) if code == Errno::EBUSY as i32 => {
                "another program uses it, such as sbd: stop that program, or configure another watchdog".to_owned()
            }
            _ => format!("it cannot be opened: {error}"),
        })?;
        let mut device = Device { path: path.to_owned(), file };
        match device.set_timeout(timeout) {
            Ok(()) => {
                device.send_heartbeat().map_err(|error| format!("it does not accept a heartbeat: {error}"))?;
                Ok(device)
            }
            Err(why) => match device.disarm() {
                Ok(()) => Err(why),
                Err(error) => Err(format!("{why}; it cannot be disarmed either and will reset this host: {error}")),
            },
        }
    }

    /// Sets the timeout, and checks that the device uses it.
    fn set_timeout(&self, wanted: Duration) -> Result<(), String> {
        let descriptor = self.file.as_raw_fd();
        let seconds = c_int::try_from(wanted.as_secs()).map_err(|_| "its timeout is too long".to_owned())?;
        let set = kernel::send_ioctl(descriptor, kernel::set_timeout, seconds);
        if set == Err(Errno::ENOTTY) && host::is_simulated() {
            // A plain file simulates a device in tests. It has no timeout to set.
            return Ok(());
        }
        let taken = kernel::send_ioctl(descriptor, kernel::timeout, 0).map_err(|error| match set {
            Err(refused) => format!("its timeout cannot be set to {seconds} s: {refused}"),
            Ok(_) => format!("it does not report its timeout: {error}"),
        })?;
        if taken != seconds {
            return Err(format!(
                "it uses a timeout of {taken} s, but the other nodes expect {seconds} s: set timeout = {taken} in the \
                 cluster file"
            ));
        }
        let information = kernel::send_ioctl(descriptor, kernel::information, Information::default());
        // Without the first option, the kernel disarms the device when the daemon dies. The second prevents resets.
        if information.is_ok_and(|it| it.options & MAGIC_CLOSE == 0 || it.options & ALARM_ONLY != 0) {
            return Err("it does not reset this host when the daemon dies: configure another watchdog".to_owned());
        }
        Ok(())
    }

    /// Sends a heartbeat.
    ///
    /// # Errors
    /// Fails if the device does not accept it.
    pub fn send_heartbeat(&mut self) -> io::Result<()> {
        self.file.write_all(b".")
    }

    /// Closes the device in such a way that it does not reset the host.
    ///
    /// # Errors
    /// Fails if the device stays armed.
    pub fn disarm(mut self) -> io::Result<()> {
        self.file.write_all(DISARM)
    }
}
