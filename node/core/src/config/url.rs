//! The key `url`, the addresses that follow from it, and the other keys of accounts.

use folkmoot_sign_in::PublicUrl;

use super::{Config, ConfigError, Value};

/// The origin label of the values that are derived from `url`.
pub(super) const IMPLIED: &str = "`url`";

impl Config {
    /// The address at which people open the app, if this node has accounts.
    ///
    /// # Errors
    /// When the value is not such an address.
    pub fn url(&self) -> Result<Option<PublicUrl>, ConfigError> {
        let expected = "https:// and a host without a path, for example https://chat.example.org (http:// only for localhost)";
        self.parsed_if_set("url", expected)
    }

    /// The console's own host name, in lower case, if it has one.
    #[must_use]
    pub fn console_host(&self) -> Option<String> {
        let host = self.optional("console");
        let host = host.filter(|host| !matches!(*host, "on" | "off"));
        host.map(str::to_lowercase)
    }

    /// Whether the operator has set this key explicitly. A value derived from `url` does not count.
    pub(crate) fn is_chosen(&self, name: &str) -> bool {
        let value = self.values.get(name).filter(|_| self.is_set(name));
        value.is_some_and(|value| value.origin != IMPLIED && !value.text.is_empty())
    }

    /// Derives from `url` each address that the operator has not set.
    pub(super) fn apply_url(&mut self) -> Result<(), ConfigError> {
        let Some(url) = self.url()? else {
            return Ok(());
        };
        let (host, port) = (url.host(), url.port());
        let is_ipv6 = host.contains(':');
        let at = match host {
            _ if is_ipv6 => format!("[{host}]:{port}"),
            "localhost" => format!("127.0.0.1:{port}"),
            _ => format!("{host}:{port}"),
        };
        let everywhere = if is_ipv6 { "[::]" } else { "0.0.0.0" };
        let implied = if !url.is_https() {
            vec![("local_http", at)]
        } else if self.is_set("listen") {
            // Derive nothing, because `url` may be the address of a proxy.
            Vec::new()
        } else if url.is_loopback() {
            vec![("listen", at)]
        } else {
            let gossip = self.addr("gossip")?.port();
            vec![
                ("listen", format!("{everywhere}:{port}")),
                ("gossip", format!("{everywhere}:{gossip}")),
                ("advertise", at),
            ]
        };
        for (key, text) in implied {
            if !self.is_set(key) {
                let origin = IMPLIED.to_owned();
                self.values.insert(key, Value { text, origin });
            }
        }
        Ok(())
    }

    /// Checks the keys for accounts, other than `url`.
    pub(super) fn accounts(&self) -> Result<(), ConfigError> {
        self.networks("proxies")?;
        self.one_of("invite_accounts", &["operators", "admins"])?;
        if self.optional("url").is_none() {
            return Ok(());
        }
        // Refuse even `loopback`: behind a proxy on this machine, every client comes from loopback.
        match self.text("sign_in_by_name") {
            "" | "off" => Ok(()),
            _ => Err(self.invalid("sign_in_by_name", "`off`, because `url` is set")),
        }
    }
}

#[cfg(test)]
mod tests;
