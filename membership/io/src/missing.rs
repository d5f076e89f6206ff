//! Operations on files that may not exist.

use std::io;

/// Treats a missing file or directory as success.
///
/// # Errors
/// Returns every other error of `result`.
pub fn ignore_missing(result: io::Result<()>) -> io::Result<()> {
    result.or_else(|error| if error.kind() == io::ErrorKind::NotFound { Ok(()) } else { Err(error) })
}
