//! The address of a NATS or Kafka server, and the permission to connect to it.

use std::fmt::Display;
use std::time::Duration;

use folkmoot_outgoing::Networks;
use folkmoot_outgoing::reqwest::Url;
use folkmoot_wire::{Code, Fault};
use percent_encoding::percent_decode_str;
use tokio::time::timeout;

/// How long a webhook or a broker may take to accept a connection, and to take events.
pub(crate) const ANSWER_WAIT: Duration = Duration::from_secs(10);

/// The credentials before the host in a server's URL.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Login {
    /// `USER:PASSWORD@`
    Password(String, String),
    /// `TOKEN@`, which only NATS knows.
    Token(String),
}

/// The SASL mechanism with which a password logs in to Kafka.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Mechanism {
    Plain,
    ScramSha256,
    ScramSha512,
}

impl Mechanism {
    /// Reads `?mechanism=`. `None`: the URL names an unknown one.
    fn of(url: &Url) -> Option<Self> {
        let named = url.query_pairs().find(|(key, _)| key == "mechanism");
        match named.map(|(_, name)| name.to_lowercase()).as_deref() {
            None | Some("plain") => Some(Self::Plain),
            Some("scram-sha-256") => Some(Self::ScramSha256),
            Some("scram-sha-512") => Some(Self::ScramSha512),
            Some(_) => None,
        }
    }
}

/// A server, and the subject or topic that gets the events.
#[derive(Debug)]
pub(crate) struct Server {
    /// Host and port.
    pub(crate) address: String,
    pub(crate) is_encrypted: bool,
    pub(crate) login: Option<Login>,
    pub(crate) mechanism: Mechanism,
    /// The subject or topic.
    pub(crate) name: String,
    networks: Networks,
}

impl Server {
    /// Reads `nats://HOST/SUBJECT` or `kafka://HOST/TOPIC`.
    pub(crate) fn parse(url: &Url, default_port: u16, networks: &Networks) -> Result<Self, Fault> {
        let name = url.path().trim_start_matches('/');
        let is_part = |part: &str| {
            let is_in_name = |c: char| c.is_ascii_alphanumeric() || matches!(c, '_' | '-');
            !part.is_empty() && part.chars().all(is_in_name)
        };
        let host = url.host_str().unwrap_or_default();
        if host.is_empty() || !name.split('.').all(is_part) {
            return Err(invalid(
                "the address must be nats://HOST/SUBJECT or kafka://HOST/TOPIC. The name can have letters, digits, `.`, `_` and `-`",
            ));
        }
        let port = url.port().unwrap_or(default_port);
        networks.check_host(host, port).map_err(invalid)?;
        let decode = |text| percent_decode_str(text).decode_utf8_lossy().into_owned();
        let login = match (url.username(), url.password()) {
            ("", None) => None,
            (token, None) => Some(Login::Token(decode(token))),
            (user, Some(password)) => Some(Login::Password(decode(user), decode(password))),
        };
        let mechanism = Mechanism::of(url).ok_or_else(|| {
            invalid("`mechanism` must be `plain`, `scram-sha-256` or `scram-sha-512`")
        })?;
        Ok(Self {
            address: format!("{host}:{port}"),
            is_encrypted: url.scheme().ends_with("+tls"),
            login,
            mechanism,
            name: name.to_owned(),
            networks: networks.clone(),
        })
    }

    /// Checks that this node may connect to the server. Other servers of its cluster, to which it
    /// may redirect, are not checked.
    pub(crate) async fn check(&self) -> Result<(), Fault> {
        let checked = self.networks.check_address(&self.address).await;
        checked.map_err(unavailable)
    }
}

/// Refuses a Kafka URL with `TOKEN@`, which would connect without logging in. This is only for new
/// hooks: a stored one may work with a broker that needs no login.
pub(crate) fn check_login(url: &Url) -> Result<(), Fault> {
    let has_token = !url.username().is_empty() && url.password().is_none();
    if has_token && matches!(url.scheme(), "kafka" | "kafka+tls") {
        let detail = "Kafka accepts no token: put USER:PASSWORD@ before the host";
        return Err(invalid(detail));
    }
    Ok(())
}

pub(crate) fn invalid(why: impl Display) -> Fault {
    Fault::new(Code::Invalid, why.to_string())
}

pub(crate) fn unavailable(why: impl Display) -> Fault {
    Fault::new(Code::Unavailable, why.to_string())
}

/// Waits for a response of the server, with the timeout `ANSWER_WAIT`.
pub(crate) async fn in_time<T>(answer: impl Future<Output = Result<T, Fault>>) -> Result<T, Fault> {
    let answer = timeout(ANSWER_WAIT, answer).await;
    answer.unwrap_or_else(|_| Err(unavailable("it did not answer in time")))
}

#[cfg(test)]
mod tests;
