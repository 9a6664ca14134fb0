//! One TLS configuration that all HTTP clients share. A node has dozens of them, and otherwise each
//! would load its own copy of the system's certificates.

use std::sync::{Arc, OnceLock};

pub use folkmoot_transport::crypto_provider;
use reqwest::{Client, ClientBuilder};
use rustls::ClientConfig;
use rustls_platform_verifier::BuilderVerifierExt;

/// Makes [`crypto_provider`] the default of this process, unless it has one. Libraries that
/// configure TLS themselves, such as reqwest, fail without a default.
pub fn install_crypto_provider() {
    let _ = crypto_provider().install_default();
}

/// A builder of clients that trust what the system trusts.
pub(crate) fn builder() -> ClientBuilder {
    static SHARED: OnceLock<Option<ClientConfig>> = OnceLock::new();
    match SHARED.get_or_init(|| configuration().ok()) {
        Some(shared) => Client::builder().tls_backend_preconfigured(shared.clone()),
        // The default builder fails for the same reason, and reports the error.
        None => Client::builder(),
    }
}

fn configuration() -> Result<ClientConfig, rustls::Error> {
    let mut config = ClientConfig::builder_with_provider(Arc::new(crypto_provider()))
        .with_safe_default_protocol_versions()?
        .with_platform_verifier()?
        .with_no_client_auth();
    config.alpn_protocols = vec![b"h2".to_vec(), b"http/1.1".to_vec()];
    Ok(config)
}
