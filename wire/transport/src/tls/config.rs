//! Creates the TLS configuration of each kind of connection.

use std::sync::Arc;

use folkmoot_wire::version::{ALPN_CLIENT, ALPN_JOIN, ALPN_NODE, ALPN_WEB};
use rustls::client::Resumption;
use rustls::crypto::CryptoProvider;
use rustls::server::{ClientHello, NoServerSessionStorage, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use rustls::{ClientConfig, RootCertStore, ServerConfig};

use super::tickets::issue_tickets;
use super::verify::{Accepts, NodeClientVerifier, ServerVerifier};
use super::{EdgeCertificate, Trust};
use crate::crypto::crypto_provider;
use crate::pki::chain::roots;
use crate::pki::{Credentials, Fingerprint, NodeIdentity, PkiError, cannot_create};

impl ResolvesServerCert for EdgeCertificate {
    fn resolve(&self, _: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        Some(self.certified())
    }
}

/// Presents the edge's certificate to clients and the node's certificate to nodes.
#[derive(Debug)]
struct ByAlpn {
    edge: Option<EdgeCertificate>,
    node: Option<Arc<Credentials>>,
}

impl ResolvesServerCert for ByAlpn {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        // The order of preference is that of `alpn_protocols` below.
        let client = hello
            .alpn()?
            .any(|protocol| protocol == ALPN_CLIENT || protocol == ALPN_WEB);
        match &self.edge {
            Some(edge) if client => Some(edge.certified()),
            _ => self.node.as_deref().map(Credentials::certified),
        }
    }
}

/// Creates the server configuration for the QUIC port, which serves clients, nodes and joining
/// nodes. Without `edge`, it also serves for TCP connections between nodes. `tickets` is the
/// maximum number of TLS tickets that an edge stores.
pub(crate) fn quic_server(
    edge: Option<&EdgeCertificate>,
    identity: Option<&NodeIdentity>,
    tickets: usize,
) -> Result<ServerConfig, PkiError> {
    let builder = ServerConfig::builder_with_provider(crypto_provider().into())
        .with_protocol_versions(&[&rustls::version::TLS13])
        .map_err(cannot_create)?;
    let builder = match identity {
        Some(identity) => builder.with_client_cert_verifier(Arc::new(NodeClientVerifier::new(
            identity.credentials(),
            identity.cluster(),
        )?)),
        None => builder.with_no_client_auth(),
    };
    let mut config = builder.with_cert_resolver(Arc::new(ByAlpn {
        edge: edge.cloned(),
        node: identity.map(NodeIdentity::credentials),
    }));
    if edge.is_some() {
        config.alpn_protocols.push(ALPN_CLIENT.to_vec());
        config.alpn_protocols.push(ALPN_WEB.to_vec());
    }
    if identity.is_some() {
        config.alpn_protocols.push(ALPN_NODE.to_vec());
        config.alpn_protocols.push(ALPN_JOIN.to_vec());
    }
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    if edge.is_some() {
        issue_tickets(&mut config, tickets);
    }
    Ok(config)
}

/// Creates the server configuration for HTTPS, which serves the API, the web app and WebSocket on
/// the same port number as QUIC.
///
/// # Errors
/// If TLS rejects the configuration.
pub fn https_server(edge: &EdgeCertificate) -> Result<ServerConfig, PkiError> {
    let mut config = ServerConfig::builder_with_provider(crypto_provider().into())
        .with_safe_default_protocol_versions()
        .map_err(cannot_create)?
        .with_no_client_auth()
        .with_cert_resolver(Arc::new(edge.clone()));
    // HTTP/2 is not offered, because its connections could stay open without requests for an
    // unlimited time. `stun.turn` carries voice and video calls (RFC 7443).
    config.alpn_protocols = vec![b"http/1.1".to_vec(), b"stun.turn".to_vec()];
    Ok(config)
}

fn verifying(provider: CryptoProvider, accepts: Accepts) -> Result<ClientConfigBuilder, PkiError> {
    Ok(ClientConfig::builder_with_provider(provider.into())
        .with_safe_default_protocol_versions()
        .map_err(cannot_create)?
        .dangerous()
        .with_custom_certificate_verifier(ServerVerifier::new(accepts)))
}

/// A client configuration whose verification of servers is set, and which still needs its own
/// certificate or none.
type ClientConfigBuilder = rustls::ConfigBuilder<ClientConfig, rustls::client::WantsClientCert>;

fn trusting(trust: &Trust) -> Result<ClientConfigBuilder, PkiError> {
    let roots = match trust {
        Trust::Pinned(fingerprint) => {
            return verifying(crypto_provider(), Accepts::Exactly(*fingerprint));
        }
        Trust::Ca(certificates) => roots(certificates.iter().cloned())?,
        Trust::Public => public_roots(),
    };
    Ok(
        ClientConfig::builder_with_provider(crypto_provider().into())
            .with_safe_default_protocol_versions()
            .map_err(cannot_create)?
            .with_root_certificates(roots),
    )
}

/// The roots of the system, or Mozilla's if the system has none (as in small containers).
fn public_roots() -> RootCertStore {
    let mut roots = RootCertStore::empty();
    let system = rustls_native_certs::load_native_certs();
    let (added, _) = roots.add_parsable_certificates(system.certs);
    if added == 0 {
        roots.extend(webpki_roots::TLS_SERVER_ROOTS.iter().cloned());
    }
    roots
}

/// Makes a client offer only the protocol `alpn`, and disables session resumption.
fn finish(mut config: ClientConfig, alpn: &[u8]) -> ClientConfig {
    config.alpn_protocols = vec![alpn.to_vec()];
    config.resumption = Resumption::disabled();
    config
}

/// Creates the configuration for a native client that connects over QUIC.
pub(crate) fn quic_client(trust: &Trust) -> Result<ClientConfig, PkiError> {
    Ok(finish(trusting(trust)?.with_no_client_auth(), ALPN_CLIENT))
}

/// Creates the configuration for a client that connects over HTTPS or WebSocket.
///
/// # Errors
/// If a trusted certificate cannot be read.
pub fn web_client(trust: &Trust) -> Result<ClientConfig, PkiError> {
    Ok(finish(trusting(trust)?.with_no_client_auth(), b"http/1.1"))
}

/// Creates the configuration for a node that connects to other nodes over QUIC.
pub(crate) fn node_client(identity: &NodeIdentity) -> Result<ClientConfig, PkiError> {
    node_client_with(crypto_provider(), identity)
}

/// Creates the configuration for a node that connects to other nodes over TCP. It omits the
/// post-quantum key exchange, because the other node recognizes a node by a `ClientHello` that fits
/// into one packet.
pub(crate) fn node_tcp_client(identity: &NodeIdentity) -> Result<ClientConfig, PkiError> {
    let mut provider = crypto_provider();
    (provider.kx_groups).retain(|group| !group.name().post_quantum_secure());
    node_client_with(provider, identity)
}

fn node_client_with(
    provider: CryptoProvider,
    identity: &NodeIdentity,
) -> Result<ClientConfig, PkiError> {
    let accepts = Accepts::Node {
        credentials: identity.credentials(),
        cluster: identity.cluster(),
    };
    let config = verifying(provider, accepts)?.with_client_cert_resolver(identity.credentials());
    Ok(finish(config, ALPN_NODE))
}

/// Creates the configuration for a joining node, which has no certificate yet.
pub(crate) fn join_client(ca: Fingerprint) -> Result<ClientConfig, PkiError> {
    let config = verifying(crypto_provider(), Accepts::NodeOfCa(ca))?.with_no_client_auth();
    Ok(finish(config, ALPN_JOIN))
}
