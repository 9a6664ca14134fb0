//! The address at which people open the app.

use std::net::IpAddr;
use std::str::FromStr;

use folkmoot_outgoing::reqwest::Url;

/// The URL at which people open the app: the setting `url` in the configuration.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PublicUrl {
    origin: String,
    host: String,
    port: u16,
    is_https: bool,
}

/// A text that cannot be a [`PublicUrl`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the address must begin with https://, and have no path")]
pub struct InvalidUrl;

impl PublicUrl {
    /// Scheme, host and port, as browsers send them in the header `Origin`.
    #[must_use]
    pub fn origin(&self) -> &str {
        &self.origin
    }

    /// Returns the origin that has this URL's scheme and port, with `domain` as its host.
    #[must_use]
    pub fn origin_at(&self, domain: &str) -> String {
        match (self.is_https, self.port) {
            (true, 443) => format!("https://{domain}"),
            (true, port) => format!("https://{domain}:{port}"),
            (false, 80) => format!("http://{domain}"),
            (false, port) => format!("http://{domain}:{port}"),
        }
    }

    /// A domain, or an IP address without brackets.
    #[must_use]
    pub fn host(&self) -> &str {
        &self.host
    }

    #[must_use]
    pub fn port(&self) -> u16 {
        self.port
    }

    #[must_use]
    pub fn is_https(&self) -> bool {
        self.is_https
    }

    /// Whether the address works only on this machine.
    #[must_use]
    pub fn is_loopback(&self) -> bool {
        self.host == "localhost" || self.host.parse().is_ok_and(|ip: IpAddr| ip.is_loopback())
    }
}

impl FromStr for PublicUrl {
    type Err = InvalidUrl;

    /// Accepts `http` only for a loopback host, because passwords are sent to this URL.
    fn from_str(text: &str) -> Result<Self, InvalidUrl> {
        let url = Url::parse(text).map_err(|_| InvalidUrl)?;
        let host = url.host_str().ok_or(InvalidUrl)?;
        let parsed = Self {
            origin: url.origin().ascii_serialization(),
            host: host.trim_matches(['[', ']']).to_owned(),
            port: url.port_or_known_default().ok_or(InvalidUrl)?,
            is_https: url.scheme() == "https",
        };
        let is_safe = parsed.is_https || (url.scheme() == "http" && parsed.is_loopback());
        let is_only_origin = url.as_str().strip_suffix('/') == Some(parsed.origin());
        let is_valid = is_safe && is_only_origin && parsed.port != 0;
        is_valid.then_some(parsed).ok_or(InvalidUrl)
    }
}

#[cfg(test)]
mod tests;
