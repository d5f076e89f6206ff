//! Ways in which this daemon ends: it leaves, restarts, or reboots its host.

pub(super) mod daemon_restart;
pub(super) mod last_known;
pub(super) mod leave;
pub(super) mod reboot;
pub(super) mod stalled_shutdown;
