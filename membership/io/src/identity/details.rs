//! Fields of a certificate, read without a check of its signature.

use certificates::Serial;
use rustls::pki_types::CertificateDer;
use std::time::SystemTime;
use x509_parser::prelude::{FromDer, X509Certificate};

/// Fields that the certificates of nodes and authorities have.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CertificateDetails {
    /// Serial number; 0 if it has more than 64 bits, which only other programs use.
    pub serial: Serial,
    /// SHA-256 of the whole certificate: `sha256:` and 64 digits.
    pub fingerprint: String,
    /// End of the validity period, in milliseconds since 1970.
    pub expires_ms: u64,
    /// Common name, if the subject has nothing else. Not every other subject can be repeated in issued certificates.
    pub(super) plain_subject: Option<String>,
}

impl CertificateDetails {
    /// Reads a certificate.
    ///
    /// # Errors
    /// The reason why the certificate cannot be read.
    pub fn read(certificate: &CertificateDer<'_>) -> Result<CertificateDetails, String> {
        let (_, parsed) = X509Certificate::from_der(certificate).map_err(|error| error.to_string())?;
        let name = parsed.subject().iter_common_name().next().and_then(|it| it.as_str().ok());
        Ok(CertificateDetails {
            serial: Serial(u64::try_from(&parsed.serial).unwrap_or(0)),
            fingerprint: config::format_fingerprint(&crate::fingerprint(certificate)),
            expires_ms: u64::try_from(parsed.validity().not_after.timestamp()).unwrap_or(0).saturating_mul(1000),
            plain_subject: name.filter(|_| parsed.subject().iter_attributes().count() == 1).map(str::to_owned),
        })
    }
}

/// Returns the wall clock, in milliseconds since 1970.
#[must_use]
pub fn wall_ms() -> u64 {
    config::to_millis(SystemTime::UNIX_EPOCH.elapsed().unwrap_or_default())
}
