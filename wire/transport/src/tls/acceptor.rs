//! The TLS layer of an HTTPS server.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use axum_server::accept::Accept;
use futures_util::future::{BoxFuture, FutureExt};
use rustls::ServerConfig;
use rustls::server::{ClientHello, ResolvesServerCert};
use rustls::sign::CertifiedKey;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::{EdgeCertificate, TlsStream, https_server};
use crate::pki::PkiError;

/// The ALPN protocol that a certificate authority requests when it validates a domain name (RFC
/// 8737).
const ALPN_ACME: &[u8] = b"acme-tls/1";

/// Performs the TLS handshake of incoming connections.
#[derive(Debug, Clone)]
pub struct TlsAcceptor {
    config: Arc<ServerConfig>,
    within: Duration,
}

impl TlsAcceptor {
    /// Creates an acceptor with this certificate. A handshake that takes longer than
    /// `within` is cancelled.
    ///
    /// # Errors
    /// If the certificate is unusable.
    pub fn new(edge: &EdgeCertificate, within: Duration) -> Result<Self, PkiError> {
        let config = Arc::new(https_server(edge)?);
        Ok(Self { config, within })
    }

    /// Lets `challenges` choose the certificate when a certificate authority validates a domain
    /// name (ACME).
    #[must_use]
    pub fn with_challenges(mut self, challenges: Arc<dyn ResolvesServerCert>) -> Self {
        let config = Arc::make_mut(&mut self.config);
        config.alpn_protocols.push(ALPN_ACME.to_vec());
        config.cert_resolver = Arc::new(ClientsAndAuthorities {
            clients: Arc::clone(&config.cert_resolver),
            challenges,
        });
        self
    }
}

#[derive(Debug)]
struct ClientsAndAuthorities {
    clients: Arc<dyn ResolvesServerCert>,
    challenges: Arc<dyn ResolvesServerCert>,
}

impl ResolvesServerCert for ClientsAndAuthorities {
    fn resolve(&self, hello: ClientHello<'_>) -> Option<Arc<CertifiedKey>> {
        if hello.alpn().is_some_and(|asked| asked.eq([ALPN_ACME])) {
            self.challenges.resolve(hello)
        } else {
            self.clients.resolve(hello)
        }
    }
}

impl<S: Send + 'static> Accept<TcpStream, S> for TlsAcceptor {
    type Stream = TlsStream;
    type Service = S;
    type Future = BoxFuture<'static, io::Result<(TlsStream, S)>>;

    fn accept(&self, tcp: TcpStream, service: S) -> Self::Future {
        let Self { config, within } = self.clone();
        async move {
            let stream = timeout(within, TlsStream::accept(tcp, config)).await??;
            Ok((stream, service))
        }
        .boxed()
    }
}
