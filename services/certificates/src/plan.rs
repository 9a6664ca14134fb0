//! Which certificate a node orders, where, and when.

use std::net::IpAddr;
use std::ops::Range;
use std::time::Duration;

use folkmoot_outgoing::is_public;
use reqwest::Url;

use crate::options::Options;

/// The only port at which public authorities check a name.
const HTTPS_PORT: u16 = 443;
/// Domains that are reserved, or that only exist in private networks, with all names below them.
const NOT_PUBLIC: [&str; 19] = [
    "alt",
    "arpa",
    "corp",
    "example",
    "example.com",
    "example.net",
    "example.org",
    "home",
    "internal",
    "intranet",
    "invalid",
    "lan",
    "local",
    "localdomain",
    "localhost",
    "onion",
    "private",
    "svc",
    "test",
];
/// A certificate whose lifetime is shorter than this is renewed after half of that lifetime.
const SHORT_LIFE: Duration = Duration::from_secs(10 * 24 * 3600);
const HOUR: Duration = Duration::from_secs(3600);
const DAY: Duration = Duration::from_secs(24 * 3600);
/// The pause after a failed order. It doubles with each further failure: Let's Encrypt allows five
/// failed checks in an hour, and blocks a name that keeps failing more than once a day.
const FIRST_PAUSE: Duration = Duration::from_secs(120);

/// What the configuration says about ordering a certificate.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Decision {
    /// There is no `url` with TLS, the operator has a certificate, or `acme` is off.
    NotWanted,
    /// Let's Encrypt would refuse the order, for this reason.
    Impossible(String),
    Order(Plan),
}

/// The certificate that a node orders.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Plan {
    /// The address of the authority's ACME directory.
    pub(super) directory: String,
    /// The host of `url`, followed by the hosts of the console and of this node, if they are
    /// different.
    pub(super) names: Vec<String>,
}

/// The host and the port of `url`, if browsers use TLS there.
pub(super) fn url_host(options: &Options) -> Option<(String, u16)> {
    let (host, port) = options.url.as_ref()?;
    Some((plain_host(host), *port))
}

/// Normalizes a host to the form in which certificates name it.
fn plain_host(host: &str) -> String {
    host.trim_matches(['[', ']', '.']).to_ascii_lowercase()
}

/// Decides which certificate, if any, to order for a node that advertises `own_host` and
/// `own_port`.
pub(super) fn decide(options: &Options, own_host: &str, own_port: u16) -> Decision {
    let directory = options.acme.as_str();
    let is_wanted = directory != "off" && options.certificate.is_none();
    let Some((host, port)) = url_host(options).filter(|_| is_wanted) else {
        return Decision::NotWanted;
    };
    let is_public_authority = is_lets_encrypt(directory);
    if is_public_authority && !is_public_name(&host) {
        return Decision::Impossible(format!("{host} is not a public name or address"));
    }
    if is_public_authority && port != HTTPS_PORT {
        return Decision::Impossible(format!(
            "Let's Encrypt checks only port {HTTPS_PORT}, and `url` has port {port}"
        ));
    }
    let own_host = (own_port == port).then(|| plain_host(own_host));
    let mut names = vec![host];
    for name in options.console.iter().cloned().chain(own_host) {
        let is_checkable = if is_public_authority {
            is_public_name(&name)
        } else {
            name.parse::<IpAddr>().is_err()
        };
        if is_checkable && !names.contains(&name) {
            names.push(name);
        }
    }
    Decision::Order(Plan {
        directory: directory.to_owned(),
        names,
    })
}

fn is_lets_encrypt(directory: &str) -> bool {
    let url = directory.parse::<Url>().ok();
    let host = url.as_ref().and_then(Url::host_str);
    host.is_some_and(|host| is_within(&plain_host(host), "letsencrypt.org"))
}

fn is_public_name(host: &str) -> bool {
    match host.parse() {
        Ok(address) => is_public(address),
        Err(_) => host.contains('.') && !NOT_PUBLIC.iter().any(|domain| is_within(host, domain)),
    }
}

fn is_within(host: &str, domain: &str) -> bool {
    let below = host.strip_suffix(domain);
    below.is_some_and(|below| below.is_empty() || below.ends_with('.'))
}

/// When a certificate is valid, as times since 1970.
#[derive(Debug, Clone, Copy)]
pub(super) struct Validity {
    pub(super) begins: Duration,
    pub(super) ends: Duration,
}

impl Validity {
    /// How long before its expiry the certificate is usually renewed.
    fn margin(self) -> Duration {
        let life = self.ends.saturating_sub(self.begins);
        life / if life < SHORT_LIFE { 2 } else { 3 }
    }

    /// When to renew: at the time that the authority has `suggested`, or else at the usual one, but
    /// no later than [`Self::last_days`].
    pub(super) fn renewal(self, suggested: Option<Duration>) -> Duration {
        let usual = self.ends.saturating_sub(self.margin());
        suggested.unwrap_or(usual).min(self.last_days())
    }

    /// The time from which this certificate is so close to expiry that a new one is better, even
    /// with fewer names.
    pub(super) fn last_days(self) -> Duration {
        self.ends.saturating_sub(self.margin() / 3)
    }
}

/// Picks a time in the renewal window that an authority suggests; `None` if the window is empty.
/// `share` spreads certificates over the window. It must be constant for one certificate: a new
/// random value at each check would favour early times.
pub(super) fn time_in(window: Range<Duration>, share: u8) -> Option<Duration> {
    (!window.is_empty())
        .then(|| window.start + (window.end - window.start) / 256 * u32::from(share))
}

/// The pause after `failures` failed orders in a row. `left` is the remaining lifetime of the
/// node's current certificate, and `demanded` is the authority's `Retry-After`.
pub(super) fn pause(failures: u32, left: Option<Duration>, demanded: Option<Duration>) -> Duration {
    let grown = FIRST_PAUSE.saturating_mul(2_u32.saturating_pow(failures.saturating_sub(1)));
    // Leave time for several attempts before the certificate expires.
    let longest = left.map_or(DAY, |left| (left / 4).clamp(HOUR, DAY));
    let demanded = demanded.unwrap_or_default().min(7 * DAY);
    grown.min(longest).max(demanded)
}

#[cfg(test)]
mod tests;
