//! Verifies certificates: of nodes, of a node by a joining node, and of an edge by its
//! fingerprint.

use std::sync::Arc;

use rustls::client::danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier};
use rustls::crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature};
use rustls::pki_types::{CertificateDer, ServerName, UnixTime};
use rustls::server::WebPkiClientVerifier;
use rustls::server::danger::{ClientCertVerified, ClientCertVerifier};
use rustls::{CertificateError, DigitallySignedStruct, DistinguishedName, Error, SignatureScheme};

use crate::crypto::crypto_provider;
use crate::pki::chain::{roots, signed_by};
use crate::pki::{ClusterId, Credentials, Fingerprint, NodeName, PkiError};

fn not_of_cluster(error: PkiError) -> Error {
    Error::General(error.to_string())
}

fn check_cluster(certificate: &CertificateDer<'_>, expected: ClusterId) -> Result<(), Error> {
    let name = NodeName::of(certificate).map_err(not_of_cluster)?;
    if name.cluster == expected {
        return Ok(());
    }
    Err(not_of_cluster(PkiError::WrongCluster {
        expected,
        got: name.cluster,
    }))
}

/// The servers that a client accepts.
#[derive(Debug)]
pub(super) enum Accepts {
    /// Any node of `cluster` whose certificate a trusted CA has signed. The id of the node is
    /// checked later.
    Node {
        credentials: Arc<Credentials>,
        cluster: ClusterId,
    },
    /// Any node whose chain contains the CA with this fingerprint.
    NodeOfCa(Fingerprint),
    /// Only the certificate with this fingerprint.
    Exactly(Fingerprint),
}

#[derive(Debug)]
pub(super) struct ServerVerifier {
    accepts: Accepts,
    provider: Arc<CryptoProvider>,
}

impl ServerVerifier {
    pub(super) fn new(accepts: Accepts) -> Arc<Self> {
        Arc::new(Self {
            accepts,
            provider: crypto_provider().into(),
        })
    }
}

impl ServerCertVerifier for ServerVerifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        _server_name: &ServerName<'_>,
        _ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, Error> {
        match &self.accepts {
            Accepts::Node {
                credentials,
                cluster,
            } => {
                signed_by(&credentials.roots(), end_entity, now)?;
                check_cluster(end_entity, *cluster)?;
            }
            Accepts::NodeOfCa(fingerprint) => {
                let ca = intermediates
                    .iter()
                    .find(|certificate| Fingerprint::of(certificate) == *fingerprint)
                    .ok_or(CertificateError::UnknownIssuer)?;
                let roots = roots([ca.clone().into_owned()]).map_err(not_of_cluster)?;
                signed_by(&roots, end_entity, now)?;
                NodeName::of(end_entity).map_err(not_of_cluster)?;
            }
            Accepts::Exactly(fingerprint) => {
                if Fingerprint::of(end_entity) != *fingerprint {
                    return Err(CertificateError::ApplicationVerificationFailure.into());
                }
            }
        }
        Ok(ServerCertVerified::assertion())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls12_signature(message, cert, dss, algorithms)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        let algorithms = &self.provider.signature_verification_algorithms;
        verify_tls13_signature(message, cert, dss, algorithms)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        let algorithms = &self.provider.signature_verification_algorithms;
        algorithms.supported_schemes()
    }
}

/// Verifies the certificates of peers that connect to a node. It requests a certificate of the
/// cluster from each peer, but also accepts peers without one. Such a peer is not a node, which is
/// enforced later, once its ALPN protocol is known.
#[derive(Debug)]
pub(super) struct NodeClientVerifier {
    /// The verifier for everything that does not depend on the CA's key, which can change. All CAs
    /// of a cluster have the same subject.
    inner: Arc<dyn ClientCertVerifier>,
    credentials: Arc<Credentials>,
    cluster: ClusterId,
}

impl NodeClientVerifier {
    pub(super) fn new(credentials: Arc<Credentials>, cluster: ClusterId) -> Result<Self, PkiError> {
        let inner = client_verifier(&credentials)?;
        Ok(Self {
            inner,
            credentials,
            cluster,
        })
    }
}

fn client_verifier(credentials: &Credentials) -> Result<Arc<dyn ClientCertVerifier>, PkiError> {
    WebPkiClientVerifier::builder_with_provider(credentials.roots(), crypto_provider().into())
        .allow_unauthenticated()
        .build()
        .map_err(|error| PkiError::Certificate(error.to_string()))
}

impl ClientCertVerifier for NodeClientVerifier {
    fn offer_client_auth(&self) -> bool {
        true
    }

    fn client_auth_mandatory(&self) -> bool {
        false
    }

    fn root_hint_subjects(&self) -> &[DistinguishedName] {
        self.inner.root_hint_subjects()
    }

    fn verify_client_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        now: UnixTime,
    ) -> Result<ClientCertVerified, Error> {
        let verifier = client_verifier(&self.credentials).map_err(not_of_cluster)?;
        let verified = verifier.verify_client_cert(end_entity, intermediates, now)?;
        check_cluster(end_entity, self.cluster)?;
        Ok(verified)
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.inner.verify_tls12_signature(message, cert, dss)
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, Error> {
        self.inner.verify_tls13_signature(message, cert, dss)
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.inner.supported_verify_schemes()
    }
}
