//! Verification of the certificate that a server presents.

use config::{format_fingerprint, parse_fingerprint};
use membership_io::fingerprint;
use rustls::client::WebPkiServerVerifier;
use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls13_signature_with_raw_key};
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime};
use rustls::{CertificateError, DigitallySignedStruct, Error, OtherError, RootCertStore, SignatureScheme};
use std::sync::Arc;
use x509_parser::prelude::{FromDer, X509Certificate};
use x509_parser::public_key::PublicKey;

const UNKNOWN: &str = "is not signed by a trusted CA";

/// Minimum length of an RSA key, in bits. `ring` verifies no signatures of shorter ones.
const MIN_RSA_BITS: usize = 2048;

/// Certificates that are accepted from a server.
#[derive(Clone, Debug)]
pub enum Trust {
    /// One certificate, by its SHA-256 fingerprint. Names and dates are ignored, because boards create their own
    /// certificates, valid for one year or ten.
    Pinned([u8; 32]),
    /// Certificates that one of these CAs has signed for the address of the server, and these certificates themselves.
    Signed(Vec<CertificateDer<'static>>),
    /// Any certificate: the server's identity is unknown.
    Anybody,
}

impl Trust {
    pub(crate) fn pinned(text: &str) -> Result<Trust, String> {
        let hint = "write sha256: and 64 hexadecimal digits, as `openssl x509 -noout -fingerprint -sha256` shows them";
        parse_fingerprint(text).map(Trust::Pinned).ok_or_else(|| format!("invalid fingerprint {text:?}: {hint}"))
    }

    pub(crate) fn signed_by(file: &str) -> Result<Trust, String> {
        let certificates = CertificateDer::pem_file_iter(file).and_then(Iterator::collect::<Result<Vec<_>, _>>);
        let certificates = certificates.map_err(|error| format!("cannot read ca_file {file}: {error}"))?;
        if certificates.is_empty() {
            return Err(format!("ca_file {file} contains no certificate in PEM format"));
        }
        Ok(Trust::Signed(certificates))
    }

    /// Trusts the CAs of this host. Fails if it has none.
    pub fn system() -> Result<Trust, String> {
        let found = rustls_native_certs::load_native_certs();
        if found.certs.is_empty() {
            return Err("this node has no CA certificates: set fingerprint or ca_file, or install the \
                        package ca-certificates"
                .to_owned());
        }
        Ok(Trust::Signed(found.certs))
    }

    pub(super) fn verifier(self, provider: Arc<CryptoProvider>) -> Result<Verifier, String> {
        let authorities = match &self {
            Trust::Signed(certificates) => {
                let mut roots = RootCertStore::empty();
                roots.add_parsable_certificates(certificates.iter().cloned());
                let verifier = WebPkiServerVerifier::builder_with_provider(roots.into(), provider.clone()).build();
                Some(verifier.map_err(|error| format!("invalid CA certificates: {error}"))?)
            }
            Trust::Pinned(_) | Trust::Anybody => None,
        };
        Ok(Verifier { trust: self, authorities, provider })
    }
}

/// Verifies the certificates of servers.
#[derive(Debug)]
pub(super) struct Verifier {
    trust: Trust,
    authorities: Option<Arc<WebPkiServerVerifier>>,
    provider: Arc<CryptoProvider>,
}

impl Verifier {
    /// Checks that the server has the key of its certificate, unless any certificate is accepted.
    fn check_signature(
        &self,
        certificate: &CertificateDer<'_>,
        check: impl FnOnce(&SubjectPublicKeyInfoDer<'_>) -> Result<HandshakeSignatureValid, Error>,
    ) -> Result<HandshakeSignatureValid, Error> {
        match self.trust {
            Trust::Anybody => Ok(HandshakeSignatureValid::assertion()),
            Trust::Pinned(_) | Trust::Signed(_) => check(&public_key(certificate)?),
        }
    }
}

/// Returns the key in a certificate. Old boards have certificates of X.509 version 1, which `webpki` does not read.
fn public_key<'c>(certificate: &'c [u8]) -> Result<SubjectPublicKeyInfoDer<'c>, Error> {
    let (_, parsed) = X509Certificate::from_der(certificate).map_err(|_| CertificateError::BadEncoding)?;
    let key = parsed.tbs_certificate.subject_pki;
    if let Ok(PublicKey::RSA(rsa)) = key.parsed()
        && let bits @ ..MIN_RSA_BITS = 8 * rsa.modulus.iter().skip_while(|byte| **byte == 0).count()
    {
        return Err(Error::General(format!(
            "the key of its certificate is too short ({bits} bits): create a new certificate on the board, with at \
             least {MIN_RSA_BITS} bits"
        )));
    }
    Ok(key.raw.into())
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        let shown = fingerprint(end_entity);
        let fault = match (&self.trust, &self.authorities) {
            (Trust::Pinned(known), _) if *known == shown => None,
            (Trust::Pinned(_), _) => {
                let shown = format_fingerprint(&shown);
                let text = format!(
                    "its certificate does not have the configured fingerprint, but {shown}: it was replaced, or the \
                     connection is intercepted"
                );
                return Err(Error::General(text));
            }
            (Trust::Signed(known), _) if known.contains(end_entity) => None,
            (Trust::Signed(_), Some(authorities)) => {
                authorities.verify_server_cert(end_entity, intermediates, server_name, ocsp_response, now).err()
            }
            (Trust::Signed(_), None) | (Trust::Anybody, _) => None,
        };
        let Some(fault) = fault else { return Ok(ServerCertVerified::assertion()) };
        // The fingerprint would not help if the key is unusable.
        public_key(end_entity)?;
        let fault = match fault {
            Error::InvalidCertificate(CertificateError::Expired | CertificateError::ExpiredContext { .. }) => {
                "has expired".to_owned()
            }
            Error::InvalidCertificate(
                CertificateError::NotValidForName | CertificateError::NotValidForNameContext { .. },
            ) => "is not valid for this address".to_owned(),
            Error::InvalidCertificate(CertificateError::UnknownIssuer) => UNKNOWN.to_owned(),
            // Most boards have self-signed certificates.
            Error::InvalidCertificate(CertificateError::Other(OtherError(other)))
                if matches!(
                    other.downcast_ref(),
                    Some(webpki::Error::CaUsedAsEndEntity | webpki::Error::UnsupportedCertVersion)
                ) =>
            {
                UNKNOWN.to_owned()
            }
            other => format!("is invalid ({other})"),
        };
        let shown = format_fingerprint(&shown);
        Err(Error::General(format!(
            "its certificate {fault}; if this is the board's own certificate, set fingerprint = \"{shown}\""
        )))
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.check_signature(cert, |key| {
            let key = webpki::RawPublicKeyEntity::try_from(key).map_err(|_| CertificateError::BadEncoding)?;
            // In TLS 1.2, a scheme does not name the curve, so it can mean several algorithms.
            let schemes = self.provider.signature_verification_algorithms.mapping.iter();
            let mut algorithms = schemes.filter(|(scheme, _)| *scheme == dss.scheme).flat_map(|(_, all)| *all);
            let is_valid =
                algorithms.any(|algorithm| key.verify_signature(*algorithm, message, dss.signature()).is_ok());
            is_valid.then(HandshakeSignatureValid::assertion).ok_or(CertificateError::BadSignature.into())
        })
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        self.check_signature(cert, |key| verify_tls13_signature_with_raw_key(message, key, dss, algorithms))
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
