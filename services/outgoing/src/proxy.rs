//! The proxy that the environment names in `HTTPS_PROXY`, `HTTP_PROXY`, `ALL_PROXY` and `NO_PROXY`.

use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use hyper_util::client::proxy::matcher::Matcher;
use reqwest::{Client, Url};
use tokio::net::lookup_host;
use tokio::time::timeout;

use crate::networks::Networks;

/// Timeout for the DNS lookup. Where a proxy is the only way out, the name server may never answer
/// for a public name.
const LOOKUP_WAIT: Duration = Duration::from_secs(2);

#[derive(Debug, Clone)]
pub(crate) struct Proxy {
    /// Tells which URLs `client` sends through the proxy. It would call all others directly,
    /// without any check of the address.
    pub(crate) rules: Arc<Matcher>,
    pub(crate) client: Client,
}

impl Proxy {
    /// Whether a call to `url` goes through the proxy. It never does if the host resolves to a
    /// non-public address here: that address is then checked as it is without a proxy.
    pub(crate) async fn takes(&self, url: &Url, networks: &Networks) -> bool {
        let uri = url.as_str().parse().ok();
        if uri.and_then(|uri| self.rules.intercept(&uri)).is_none() {
            return false;
        }
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let port = url.port_or_known_default().unwrap_or_default();
        let found = timeout(LOOKUP_WAIT, lookup_host((host, port))).await;
        let mut targets = found.into_iter().flatten().flatten();
        targets.all(|target: SocketAddr| networks.is_outside(target))
    }
}
