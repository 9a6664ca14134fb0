//! Client of a node's admin API.

use std::net::SocketAddr;
use std::path::Path;

use anyhow::{Context, bail};
use serde_json::Value;

use crate::admin_key;

/// A client of a node's admin API.
#[derive(Clone)]
pub struct AdminClient {
    base: String,
    addr: SocketAddr,
    http: reqwest::Client,
    /// Commands that use this client print JSON instead of tables.
    pub json: bool,
}

impl AdminClient {
    /// A client of the node whose admin API listens on `addr`.
    ///
    /// # Errors
    /// When the HTTP client cannot be created.
    pub fn at(addr: SocketAddr, json: bool) -> anyhow::Result<Self> {
        Ok(Self {
            base: format!("http://{addr}"),
            addr,
            http: reqwest::Client::builder().no_proxy().build()?,
            json,
        })
    }

    /// Sends a `GET` request and returns the JSON response.
    ///
    /// # Errors
    /// When no node answers, or when the node refuses the request.
    pub async fn get(&self, path: &str) -> anyhow::Result<Value> {
        self.answer(self.http.get(format!("{}{path}", self.base)))
            .await
    }

    /// Sends a `POST` request with a JSON body and returns the JSON response.
    ///
    /// # Errors
    /// As [`AdminClient::get`].
    pub async fn post(&self, path: &str, body: &Value) -> anyhow::Result<Value> {
        self.answer(self.http.post(format!("{}{path}", self.base)).json(body))
            .await
    }

    /// Sends a request. Repeats it with the key if a node on this machine demands one.
    async fn answer(&self, request: reqwest::RequestBuilder) -> anyhow::Result<Value> {
        let again = request.try_clone();
        let (mut failed, mut body) = self.send(request).await?;
        if failed
            && self.is_on_this_machine()
            && let (Some(again), Some(file)) = (again, body["key_file"].as_str())
        {
            let key = admin_key::read(Path::new(file), self.addr)?;
            (failed, body) = self.send(again.bearer_auth(key)).await?;
        }
        if failed {
            bail!(
                "{}",
                body["error"]["message"]
                    .as_str()
                    .unwrap_or("the node refused the request without a reason")
            );
        }
        Ok(body)
    }

    /// Whether the key would stay on this machine. A program can bind only addresses of its own.
    fn is_on_this_machine(&self) -> bool {
        std::net::UdpSocket::bind((self.addr.ip(), 0)).is_ok()
    }

    /// Returns whether the node refused the request, and the response.
    async fn send(&self, request: reqwest::RequestBuilder) -> anyhow::Result<(bool, Value)> {
        let response = request.send().await.map_err(|error| {
            anyhow::anyhow!(
                "no node answers at {} ({error}). Start one with `folkmoot start`, or give the address of another node's admin API with --at-admin",
                self.addr
            )
        })?;
        let failed = !response.status().is_success();
        let body: Value = response.json().await.with_context(|| {
            format!(
                "the response is not JSON: {} may not be an admin API",
                self.addr
            )
        })?;
        Ok((failed, body))
    }
}
