//! Error codes of a BMC, and their messages.

use crate::power::LOGIN_FAILED;

/// Error for a BMC that does not accept the proposed cipher suite.
pub(super) const UNKNOWN_SUITE: &str = "the BMC does not support this cipher suite";

/// Completion code of a command that is not possible in the current state.
pub(super) const WRONG_STATE: u8 = 0xd5;

/// Completion code for a request that needs a higher privilege than the session has.
pub(super) const LOW_PRIVILEGE: u8 = 0xd4;

/// Returns `true` if the status means that the BMC does not support the cipher suite.
pub(super) fn is_suite_unknown(status: u8) -> bool {
    matches!(status, 0x04 | 0x05 | 0x10 | 0x11)
}

/// Returns `true` if the completion code asks for another try: the BMC is busy, has timed out, or is starting.
pub(super) fn is_busy(code: u8) -> bool {
    matches!(code, 0xc0 | 0xc3 | 0xd2)
}

/// Returns the error for the status of Open Session, RAKP 2 and RAKP 4 (table 13-15).
pub(super) fn check_login_status(status: u8) -> Result<(), String> {
    let words = match status {
        0x00 => return Ok(()),
        0x01 => "the BMC has no free session: too many are open",
        0x02 => "the BMC does not know this session",
        _ if is_suite_unknown(status) => UNKNOWN_SUITE,
        0x09 | 0x0a => "the user does not have this privilege",
        0x0b => "the BMC has no free session for this privilege",
        0x0c | 0x0d => return Err(format!("{LOGIN_FAILED}: unknown user, or no network access for this user")),
        0x0f => return Err(format!("{LOGIN_FAILED}: the BMC rejected the password")),
        _ => return Err(format!("the BMC rejected the login with status {status:02x}h")),
    };
    Err(words.to_owned())
}

/// Returns the error for a completion code (table 5-2). `what` names the request, such as "to switch off".
pub(super) fn check_completion_code(code: u8, what: &str) -> Result<(), String> {
    let why = match code {
        0x00 => return Ok(()),
        0x80 | 0x81 | LOW_PRIVILEGE => "the privilege of the user is too low",
        0xc0 => "it is busy",
        0xc1 | 0xc2 => "unknown command",
        0xc3 => "timeout",
        0xc4 => "out of space",
        0xcc | 0xc7 | 0xc9 => "invalid value",
        0xce | 0xd3 => "no reply from the host",
        0xd1 => "its firmware is being updated",
        0xd2 => "it is starting",
        WRONG_STATE => "not possible in the current state",
        0xd6 => "this function is disabled",
        _ => return Err(format!("the BMC refused {what} (code {code:02x}h)")),
    };
    Err(format!("the BMC refused {what}: {why} ({code:02x}h)"))
}
