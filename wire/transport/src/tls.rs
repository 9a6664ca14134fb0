//! TLS configurations for each kind of connection. QUIC uses TLS 1.3, and TCP uses TLS 1.2 or
//! 1.3. Over QUIC, only clients resume sessions: a session ticket must not outlive a node's
//! certificate.

mod acceptor;
mod config;
mod stream;
mod tickets;
mod verify;

use std::sync::Arc;
use std::time::Duration;

use parking_lot::RwLock;
use rustls::pki_types::pem::PemObject;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use rustls::sign::CertifiedKey;

pub use acceptor::TlsAcceptor;
pub use config::{https_server, web_client};
pub(crate) use config::{join_client, node_client, node_tcp_client, quic_client, quic_server};
pub use stream::TlsStream;
pub(crate) use tickets::use_tickets;

use crate::pki::chain::certified;
use crate::pki::{self, Fingerprint, PkiError};

/// The certificates of edges that a client trusts.
#[derive(Debug, Clone)]
pub enum Trust {
    /// Certificates that a public authority has signed. The roots are those of the operating
    /// system, or Mozilla's if it has none.
    Public,
    /// Certificates that one of these CAs has signed.
    Ca(Vec<CertificateDer<'static>>),
    /// Only the certificate with this fingerprint, whatever its names and dates. For
    /// development and demonstrations.
    Pinned(Fingerprint),
}

impl Trust {
    /// Trusts the CA certificates in this PEM.
    ///
    /// # Errors
    /// If the PEM is invalid or contains no certificate.
    pub fn ca_pem(pem: &str) -> Result<Self, PkiError> {
        Ok(Self::Ca(read_chain("CA certificate", pem)?))
    }
}

/// The certificate of an edge for its clients, with its key. Clones share the
/// certificate: after a replacement all of them use the new one for their next handshake.
#[derive(Clone)]
pub struct EdgeCertificate {
    certified: Arc<RwLock<Arc<CertifiedKey>>>,
}

impl std::fmt::Debug for EdgeCertificate {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "EdgeCertificate({})", self.fingerprint())
    }
}

impl EdgeCertificate {
    /// Creates a self-signed certificate for development; clients trust it by its
    /// fingerprint. `names` are DNS names and IP addresses. `now` is the time since 1970.
    ///
    /// # Errors
    /// If a name is invalid, or the system provides no random numbers.
    pub fn self_signed(names: &[String], now: Duration, life: Duration) -> Result<Self, PkiError> {
        let (certificate, key) = pki::self_signed(names, now, life)?;
        let key = PrivateKeyDer::Pkcs8(PrivatePkcs8KeyDer::from(key.serialize_der()));
        Ok(Self::new(certified(vec![certificate], key)?))
    }

    /// Reads PEM: the chain, beginning with the edge's own certificate, and its key.
    ///
    /// # Errors
    /// If one of them cannot be read or they do not belong together.
    pub fn from_pem(chain: &str, key: &str) -> Result<Self, PkiError> {
        let chain = read_chain("edge certificate", chain)?;
        let key = PrivateKeyDer::from_pem_slice(key.as_bytes())
            .map_err(|error| PkiError::pem("edge key", error))?;
        Ok(Self::new(certified(chain, key)?))
    }

    fn new(certified: CertifiedKey) -> Self {
        Self {
            certified: Arc::new(RwLock::new(Arc::new(certified))),
        }
    }

    pub(crate) fn certified(&self) -> Arc<CertifiedKey> {
        Arc::clone(&self.certified.read())
    }

    /// Uses `other` from now on. Existing connections continue.
    pub fn replace(&self, other: &Self) {
        let certified = other.certified();
        *self.certified.write() = certified;
    }

    /// The fingerprint of the certificate, which a client can pin.
    #[must_use]
    pub fn fingerprint(&self) -> Fingerprint {
        Fingerprint::of(&self.certificate())
    }

    /// The certificate itself. If it is self-signed, clients can trust it as a CA.
    #[must_use]
    pub fn certificate(&self) -> CertificateDer<'static> {
        self.certified().cert[0].clone()
    }

    /// The time at which the certificate expires, since 1970.
    ///
    /// # Errors
    /// If the certificate cannot be read.
    pub fn ends(&self) -> Result<Duration, PkiError> {
        pki::ends(&self.certificate())
    }
}

fn read_chain(what: &'static str, pem: &str) -> Result<Vec<CertificateDer<'static>>, PkiError> {
    let chain = CertificateDer::pem_slice_iter(pem.as_bytes())
        .collect::<Result<Vec<_>, _>>()
        .map_err(|error| PkiError::pem(what, error))?;
    if chain.is_empty() {
        return Err(PkiError::pem(what, "it contains no certificate"));
    }
    Ok(chain)
}
