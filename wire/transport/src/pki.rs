//! The certificate authority (CA) of the cluster. It signs only nodes: a certificate
//! binds a key to a cluster, a node's number and its region.

mod ca;
pub(crate) mod chain;
mod credentials;
mod identity;
mod name;
#[cfg(test)]
mod tests;

pub use ca::{ClusterCa, NODE_CERTIFICATE_LIFE, edge_subject};
pub(crate) use ca::{ends, self_signed};
pub(crate) use credentials::Credentials;
pub use identity::{NodeIdentity, NodeKey};
pub use name::{ClusterId, Fingerprint, NodeName};

/// Why a key or certificate is unusable. Never contains key material.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum PkiError {
    /// A PEM text or file does not contain the expected item.
    #[error("no usable {what} in this PEM: {reason}")]
    Pem {
        /// The expected item.
        what: &'static str,
        /// The cause.
        reason: String,
    },
    /// A certificate signing request is invalid or has a wrong signature.
    #[error("the certificate signing request is invalid: {0}")]
    Request(String),
    /// A certificate that cannot be read.
    #[error("the certificate cannot be read: {0}")]
    Certificate(String),
    /// A certificate does not contain exactly one name of a node.
    #[error("the certificate does not name a node of a cluster: {0}")]
    Name(String),
    /// The certificate belongs to another cluster.
    #[error("the certificate belongs to cluster {got}, but this is cluster {expected}")]
    WrongCluster {
        /// This cluster.
        expected: ClusterId,
        /// The cluster of the certificate.
        got: ClusterId,
    },
    /// The CA did not sign the certificate, or the certificate is not valid at this time.
    #[error(
        "the certificate was not signed by this cluster's CA, or is not valid at this time: {0}"
    )]
    Untrusted(String),
    /// Key and certificate do not belong together.
    #[error("the key does not belong to the certificate")]
    KeyMismatch,
    /// A key or certificate could not be created.
    #[error("cannot create a key or certificate: {0}")]
    Make(String),
}

impl PkiError {
    /// The error for a PEM text that has no usable `what`.
    pub(crate) fn pem(what: &'static str, reason: impl ToString) -> Self {
        let reason = reason.to_string();
        Self::Pem { what, reason }
    }
}

/// Converts an error from creating a key, a certificate or a TLS configuration.
pub(crate) fn cannot_create(error: impl ToString) -> PkiError {
    PkiError::Make(error.to_string())
}
