//! Checks chains of certificates: who signed them, and which key belongs to them.

use rustls::client::verify_server_cert_signed_by_trust_anchor;
use rustls::crypto::ring;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, UnixTime};
use rustls::server::ParsedCertificate;
use rustls::sign::CertifiedKey;
use rustls::{Error, RootCertStore};

use super::PkiError;
use crate::crypto::crypto_provider;

/// Combines a key with its non-empty certificate chain, and checks that they belong together.
pub(crate) fn certified(
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<CertifiedKey, PkiError> {
    let key = ring::sign::any_supported_type(&key)
        .map_err(|error| PkiError::pem("private key", error))?;
    let certified = CertifiedKey::new(chain, key);
    certified.keys_match().map_err(|_| PkiError::KeyMismatch)?;
    Ok(certified)
}

/// Checks that `ca` signed `certificate` and that both are valid at `now`.
pub(crate) fn check_signed_by(
    ca: &CertificateDer<'static>,
    certificate: &CertificateDer<'_>,
    now: UnixTime,
) -> Result<(), PkiError> {
    signed_by(&roots([ca.clone()])?, certificate, now)
        .map_err(|error| PkiError::Untrusted(error.to_string()))
}

pub(crate) fn roots(
    certificates: impl IntoIterator<Item = CertificateDer<'static>>,
) -> Result<RootCertStore, PkiError> {
    let mut roots = RootCertStore::empty();
    for certificate in certificates {
        roots
            .add(certificate)
            .map_err(|error| PkiError::Certificate(error.to_string()))?;
    }
    Ok(roots)
}

/// Verifies that one of `roots` has signed the certificate directly, and that it is valid at `now`.
pub(crate) fn signed_by(
    roots: &RootCertStore,
    certificate: &CertificateDer<'_>,
    now: UnixTime,
) -> Result<(), Error> {
    let algorithms = crypto_provider().signature_verification_algorithms;
    let parsed = ParsedCertificate::try_from(certificate)?;
    verify_server_cert_signed_by_trust_anchor(&parsed, roots, &[], now, algorithms.all)
}
