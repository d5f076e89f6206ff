//! Power state of a host, as its management board controls and reports it.

/// Words in the error of a built-in agent if the board has rejected the user or the password.
pub(crate) const LOGIN_FAILED: &str = "login failed";

/// Requested operation on the power of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PowerRequest {
    /// Read the power state of the host.
    Look,
    /// Switch the power to this state, and wait until it is confirmed.
    Be(Power),
}

/// Power state of a host.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Power {
    /// The host has power.
    On,
    /// The host has no power.
    Off,
}
