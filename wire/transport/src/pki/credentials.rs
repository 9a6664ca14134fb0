//! The certificate that a node presents, and the CAs that it trusts, in handshakes between nodes.

use std::sync::Arc;

use parking_lot::RwLock;
use rustls::client::ResolvesClientCert;
use rustls::sign::CertifiedKey;
use rustls::{RootCertStore, SignatureScheme};

/// The certificate of a node, and the CAs that it trusts. Each handshake reads them anew, so that
/// the cluster can change its CA while it runs.
pub(crate) struct Credentials {
    certified: RwLock<Arc<CertifiedKey>>,
    roots: RwLock<Arc<RootCertStore>>,
}

impl std::fmt::Debug for Credentials {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Credentials")
    }
}

impl Credentials {
    pub(super) fn new(certified: CertifiedKey, roots: RootCertStore) -> Self {
        Self {
            certified: RwLock::new(Arc::new(certified)),
            roots: RwLock::new(Arc::new(roots)),
        }
    }

    pub(super) fn replace(&self, certified: Arc<CertifiedKey>, roots: RootCertStore) {
        *self.roots.write() = Arc::new(roots);
        *self.certified.write() = certified;
    }

    pub(crate) fn certified(&self) -> Arc<CertifiedKey> {
        self.certified.read().clone()
    }

    pub(crate) fn roots(&self) -> Arc<RootCertStore> {
        self.roots.read().clone()
    }
}

impl ResolvesClientCert for Credentials {
    fn resolve(&self, _: &[&[u8]], _: &[SignatureScheme]) -> Option<Arc<CertifiedKey>> {
        Some(self.certified())
    }

    fn has_certs(&self) -> bool {
        true
    }
}
