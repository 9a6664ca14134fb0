//! Client of a node's admin API.

use std::io::Write;
use std::net::{IpAddr, SocketAddr};
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_transport::{Trust, tls};
use reqwest::Url;
use reqwest::header::{CONTENT_LENGTH, CONTENT_TYPE};
use reqwest::redirect::Policy;
use serde::Serialize;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::admin_key;

/// How long to wait for a connection to another machine.
const CONNECT_WAIT: Duration = Duration::from_secs(10);
/// Maximum size of a body that is sent without first finding out whether the node demands its key.
/// A node closes the connection when it refuses a request, so a larger body could cause a
/// connection error instead of the refusal.
const UNKEYED_BODY_MAX: usize = 4 * 1024;

/// A client of a node's admin API.
#[derive(Clone)]
pub struct AdminClient {
    /// The part of each URL before `/v1`.
    base: String,
    /// The address of the admin port; `None` if requests go to the port for chat clients.
    addr: Option<SocketAddr>,
    key: Option<String>,
    /// See [`AdminClient::sharing_files`].
    shares_files: bool,
    http: reqwest::Client,
    /// Commands that use this client print JSON instead of tables.
    pub json: bool,
}

/// An answer of a node.
pub struct Reply<T> {
    /// The parsed response.
    pub body: T,
    /// The raw response, including fields that this release does not know. `--json` prints it.
    pub json: Value,
}

impl<T: DeserializeOwned> Reply<T> {
    /// Reads the answer to a request for `path`.
    ///
    /// # Errors
    /// When the answer has another form.
    pub fn of(path: &str, json: Value) -> anyhow::Result<Self> {
        let body = T::deserialize(&json).with_context(|| {
            format!("this program cannot read the answer of {path}: use the node's release of it")
        })?;
        Ok(Self { body, json })
    }
}

impl AdminClient {
    /// A client of the node whose admin port is `addr`.
    ///
    /// # Errors
    /// When the HTTP client cannot be created.
    pub fn at(addr: SocketAddr, json: bool) -> anyhow::Result<Self> {
        // Plain HTTP: loading the system's certificates would take longer than most commands.
        let http = reqwest::Client::builder().no_proxy().tls_certs_only([]);
        Ok(Self {
            base: format!("http://{addr}"),
            addr: Some(addr),
            key: None,
            shares_files: false,
            http: http.build()?,
            json,
        })
    }

    /// A client of the node that serves clients at `address`: a URL, or a host with an optional port.
    ///
    /// # Errors
    /// When the address is invalid, or would show the key to the network.
    pub fn remote(address: &str, trust: &Trust, json: bool) -> anyhow::Result<Self> {
        let url = match address.contains("://") {
            true => address.parse::<Url>(),
            false => format!("https://{address}").parse(),
        };
        let url =
            url.with_context(|| format!("{address} is not an address such as chat.example.org"))?;
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']);
        let is_local = host == "localhost" || host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback());
        if url.scheme() != "https" && !(url.scheme() == "http" && is_local) {
            bail!("{address} must begin with https://, because requests contain a key");
        }
        let http = reqwest::Client::builder()
            .tls_backend_preconfigured(tls::web_client(trust)?)
            .redirect(Policy::none())
            .connect_timeout(CONNECT_WAIT);
        let http = if is_local { http.no_proxy() } else { http };
        Ok(Self {
            base: format!("{}/admin", url.origin().ascii_serialization()),
            addr: None,
            key: None,
            shares_files: false,
            http: http.build()?,
            json,
        })
    }

    /// Sends this key with each request.
    #[must_use]
    pub fn with_key(self, secret: String) -> Self {
        let key = Some(secret);
        Self { key, ..self }
    }

    /// Makes the client look for the node's key on this machine, whatever the node's address is.
    /// For a node that the caller has started in another network namespace.
    #[must_use]
    pub fn sharing_files(mut self) -> Self {
        self.shares_files = true;
        self
    }

    /// The address of a [`remote`](Self::remote) client, such as `https://chat.example.org`.
    #[must_use]
    pub fn origin(&self) -> Option<&str> {
        self.base.strip_suffix("/admin")
    }

    /// Sends a `GET` request. Empty parameters of the query are left out.
    ///
    /// # Errors
    /// As [`AdminClient::get`] and [`Reply::of`].
    pub async fn read<T: DeserializeOwned>(
        &self,
        path: &str,
        query: &[(&str, &str)],
    ) -> anyhow::Result<Reply<T>> {
        Reply::of(path, self.get_with(path, query).await?)
    }

    /// Sends a `POST` request. `&()` is a request without fields.
    ///
    /// # Errors
    /// As [`AdminClient::read`].
    pub async fn submit<T: DeserializeOwned>(
        &self,
        path: &str,
        request: &(impl Serialize + Sync),
    ) -> anyhow::Result<Reply<T>> {
        let body = match serde_json::to_value(request)? {
            Value::Null => Value::Object(serde_json::Map::new()),
            fields => fields,
        };
        Reply::of(path, self.post(path, &body).await?)
    }

    /// Sends a `GET` request and returns the JSON response.
    ///
    /// # Errors
    /// When no node answers, or when the node refuses the request.
    pub async fn get(&self, path: &str) -> anyhow::Result<Value> {
        self.get_with(path, &[]).await
    }

    /// Like [`AdminClient::get`], but adds parameters to the query. Empty ones are left out.
    ///
    /// # Errors
    /// As [`AdminClient::get`].
    pub async fn get_with(&self, path: &str, query: &[(&str, &str)]) -> anyhow::Result<Value> {
        self.answer(self.http.get(self.url(path, query)?)).await
    }

    /// Sends a `POST` request with a JSON body and returns the JSON response.
    ///
    /// # Errors
    /// As [`AdminClient::get`].
    pub async fn post(&self, path: &str, body: &Value) -> anyhow::Result<Value> {
        let body = body.to_string();
        let is_large = body.len() > UNKEYED_BODY_MAX;
        let request = self.http.post(format!("{}{path}", self.base));
        let request = request.header(CONTENT_TYPE, "application/json").body(body);
        match is_large {
            true => self.keyed().await?.answer(request).await,
            false => self.answer(request).await,
        }
    }

    /// Sends a `POST` request whose body is a file, and returns the JSON response.
    ///
    /// # Errors
    /// As [`AdminClient::get`].
    pub async fn upload(&self, path: &str, file: std::fs::File) -> anyhow::Result<Value> {
        let request = self.http.post(format!("{}{path}", self.base));
        let request = request.header(CONTENT_LENGTH, file.metadata()?.len());
        let request = request.body(tokio::fs::File::from_std(file));
        self.keyed().await?.answer(request).await
    }

    /// Sends a `GET` request, and writes the response into a file.
    ///
    /// # Errors
    /// As [`AdminClient::get`], or when the response breaks off.
    pub async fn download(
        &self,
        path: &str,
        query: &[(&str, &str)],
        file: &mut impl Write,
    ) -> anyhow::Result<()> {
        let mut request = self.http.get(self.url(path, query)?);
        if let Some(secret) = self.keyed().await?.key {
            request = request.bearer_auth(secret);
        }
        let mut response = request.send().await?;
        if !response.status().is_success() {
            bail!("{}", reason(&response.json().await.unwrap_or_default()));
        }
        let broken = "the node has not finished the file: its log says why";
        while let Some(piece) = response.chunk().await.context(broken)? {
            file.write_all(&piece)?;
        }
        Ok(())
    }

    /// Returns a clone of this client with the key that the node demands, for requests that cannot
    /// be retried.
    async fn keyed(&self) -> anyhow::Result<Self> {
        if self.key.is_some() {
            return Ok(self.clone());
        }
        let request = self.http.get(format!("{}/v1/session", self.base));
        let key = self.machine_key(&self.send(request).await?.1)?;
        Ok(Self {
            key,
            ..self.clone()
        })
    }

    /// The key in the file that a refusal names, if the node runs on this machine.
    fn machine_key(&self, refusal: &Value) -> anyhow::Result<Option<String>> {
        let addr = self
            .addr
            .filter(|addr| self.shares_files || is_on_this_machine(*addr));
        let file = addr.zip(refusal["key_file"].as_str());
        file.map(|(addr, file)| admin_key::read(Path::new(file), addr))
            .transpose()
    }

    fn url(&self, path: &str, query: &[(&str, &str)]) -> anyhow::Result<Url> {
        let mut url: Url = format!("{}{path}", self.base).parse()?;
        for (name, value) in query.iter().filter(|(_, value)| !value.is_empty()) {
            url.query_pairs_mut().append_pair(name, value);
        }
        Ok(url)
    }

    /// Sends a request. Repeats it with the key if a node on this machine demands one.
    async fn answer(&self, request: reqwest::RequestBuilder) -> anyhow::Result<Value> {
        let (request, again) = match &self.key {
            Some(secret) => (request.bearer_auth(secret), None),
            None => {
                let again = request.try_clone();
                (request, again)
            }
        };
        let (mut failed, mut body) = self.send(request).await?;
        if failed
            && let Some(again) = again
            && let Some(key) = self.machine_key(&body)?
        {
            (failed, body) = self.send(again.bearer_auth(key)).await?;
        }
        if failed {
            bail!("{}", reason(&body));
        }
        Ok(body)
    }

    /// Returns whether the node refused the request, and the response.
    async fn send(&self, request: reqwest::RequestBuilder) -> anyhow::Result<(bool, Value)> {
        let place = match self.addr {
            Some(addr) => addr.to_string(),
            None => self.origin().unwrap_or_default().to_owned(),
        };
        let response = request.send().await.map_err(|error| match self.addr {
            Some(_) => anyhow::anyhow!(
                "no node answers at {place} ({error}). Start one with `folkmoot start`, or give the address of another node's admin API with --at-admin"
            ),
            None => {
                let cause = anyhow::Error::from(error).root_cause().to_string();
                let advice = match cause.contains("certificate") {
                    true => ". If the node has signed its certificate itself, add --fingerprint with the `certificate` that `folkmoot status` shows on its machine",
                    false => "",
                };
                anyhow::anyhow!("no node answers at {place} ({cause}){advice}")
            }
        })?;
        let failed = !response.status().is_success();
        let body: Value = response.json().await.with_context(|| {
            format!("the response is not JSON: {place} may not be an admin API")
        })?;
        Ok((failed, body))
    }
}

fn reason(refusal: &Value) -> &str {
    let message = refusal["error"]["message"].as_str();
    message.unwrap_or("the node refused the request without a reason")
}

/// Whether `addr` belongs to this machine, so that a key sent to it would not leave the machine.
/// The test is a bind, which works only for local addresses.
fn is_on_this_machine(addr: SocketAddr) -> bool {
    std::net::UdpSocket::bind((addr.ip(), 0)).is_ok()
}

#[cfg(test)]
mod tests;
