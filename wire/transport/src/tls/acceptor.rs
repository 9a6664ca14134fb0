//! The TLS layer of an HTTPS server.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use axum_server::accept::Accept;
use futures_util::future::{BoxFuture, FutureExt};
use rustls::ServerConfig;
use tokio::net::TcpStream;
use tokio::time::timeout;

use super::{EdgeCertificate, TlsStream, https_server};
use crate::pki::PkiError;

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
