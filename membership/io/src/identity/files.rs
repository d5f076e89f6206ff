//! Reads and writes key files.

use super::*;
use crate::durable;
use rustls::pki_types::pem::PemObject;
use std::fs;

/// Reads a whole file. Key files are small; larger files are refused.
pub(super) fn read_file(path: &Path, what: &'static str) -> Result<Vec<u8>, IdentityError> {
    const LIMIT: u64 = 4 * 1024 * 1024;
    let failed = |source: io::Error| match source.kind() {
        io::ErrorKind::NotFound => IdentityError::Missing { what, path: path.to_owned() },
        _ => IdentityError::Read { path: path.to_owned(), source },
    };
    let size = fs::metadata(path).map_err(failed)?.len();
    if size > LIMIT {
        return Err(IdentityError::Damaged { path: path.to_owned(), reason: format!("too large ({size} bytes)") });
    }
    fs::read(path).map_err(failed)
}

/// Refuses a private key that other users can access.
pub(super) fn check_permissions(path: &Path) -> Result<(), IdentityError> {
    let found = fs::metadata(path).map_err(|source| IdentityError::Read { path: path.to_owned(), source })?;
    match found.permissions().mode() & 0o777 {
        mode if mode & 0o077 != 0 => Err(IdentityError::Exposed { path: path.to_owned(), mode }),
        _ => Ok(()),
    }
}

/// Reads the certificates of a PEM file; there is at least one.
pub(super) fn read_certificates(
    path: &Path,
    what: &'static str,
) -> Result<Vec<CertificateDer<'static>>, IdentityError> {
    let damaged = |reason: String| IdentityError::Damaged { path: path.to_owned(), reason };
    let found: Result<Vec<_>, _> = CertificateDer::pem_slice_iter(&read_file(path, what)?).collect();
    match found {
        Ok(found) if found.is_empty() => Err(damaged("it contains no certificate".to_owned())),
        Ok(found) => Ok(found),
        Err(error) => Err(damaged(format!("it contains no certificate ({error})"))),
    }
}

/// Writes `name` in `dir` with these permissions. Readers see either the old file or the new one.
pub(super) fn write_file(dir: &Path, name: &str, content: &[u8], mode: u32) -> Result<(), IdentityError> {
    let path = dir.join(name);
    let written = durable::create_directory(dir, 0o777).and_then(|()| durable::write(&path, mode, content));
    written.map_err(|source| IdentityError::Write { path, source })
}
