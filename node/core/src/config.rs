//! The configuration. It has five layers, and later layers win: defaults, the values that the
//! cluster shares, TOML file, environment variables that begin with `FOLKMOOT_`, flags. A key has
//! the same name in all layers.
//! An unknown key is an error that suggests the most similar known key.

mod environment;
mod error;
mod keys;
mod message_limits;
mod paths;
mod portable;
#[cfg(test)]
mod reference;
mod role;
pub mod shared;
mod syntax;
#[cfg(test)]
mod tests;
mod url;

use std::collections::BTreeMap;
use std::ffi::OsString;
use std::fmt;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::time::Duration;

use folkmoot_dns::Zone;
use folkmoot_ops::Kind;
use folkmoot_outgoing::Networks;
use folkmoot_steering::Location;
use folkmoot_transport::pki::NodeName;
use folkmoot_wire::limits::QUIC_SOCKETS_MAX;
use folkmoot_wire::limits::conversations::NAMED_MEMBERS_MAX;
use folkmoot_wire::proto::SurvivalGoal;

use crate::survival;
use folkmoot_edge::{DailyLimits, UserLimits, WindowOptions};

pub use error::ConfigError;
pub use keys::{KEYS, Key};
pub use paths::expand_home;

/// Maximum length of the name of a site, in bytes.
const SITE_MAX: usize = 64;

/// Largest value of `window_ms`.
const WINDOW_MS_MAX: u32 = 1_000;
/// Longest value of `app_title`, in characters.
const APP_TITLE_MAX: usize = 64;
/// Keys for which an empty text does not mean the default. With the default, a script that lacks a
/// variable would use another folder or region, and users would become other users.
const KEPT_EMPTY: [&str; 4] = ["data", "region", "issuer", "audience"];

/// A value and the layer that set it.
#[derive(Debug, Clone, PartialEq, Eq)]
struct Value {
    text: String,
    origin: String,
}

/// A complete configuration.
#[derive(Clone)]
pub struct Config {
    values: BTreeMap<&'static str, Value>,
    notes: Vec<String>,
    /// Whether there is a TOML file that does not set `development`.
    pub(crate) is_for_production: bool,
}

impl fmt::Debug for Config {
    /// Hides secrets.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let mut map = f.debug_map();
        for key in KEYS {
            if let Some(value) = self.values.get(key.name) {
                let shown = if key.secret { "(secret)" } else { &value.text };
                map.entry(&key.name, &shown);
            }
        }
        map.finish()
    }
}

/// The layers above the defaults, lowest first.
#[derive(Debug, Clone, Default)]
pub struct Layers {
    /// A TOML file.
    pub file: Option<PathBuf>,
    /// Environment variables. [`Config::load`] ignores names without `FOLKMOOT_`.
    pub environment: Vec<(OsString, OsString)>,
    /// Flags, by configuration key.
    pub flags: Vec<(&'static str, String)>,
}

impl Config {
    /// Combines the layers and checks all values.
    ///
    /// # Errors
    /// For unknown keys, unreadable files and invalid values.
    pub fn load(layers: Layers) -> Result<Self, ConfigError> {
        let mut config = Self::unchecked(layers)?;
        config.apply_url()?;
        config.check()?;
        Ok(config)
    }

    /// Combines the layers without checking the values, for a partial configuration.
    ///
    /// # Errors
    /// For unknown keys and unreadable files.
    pub fn unchecked(layers: Layers) -> Result<Self, ConfigError> {
        let mut config = Self {
            values: BTreeMap::new(),
            notes: Vec::new(),
            is_for_production: false,
        };
        for key in KEYS.iter().filter(|key| !key.default.is_empty()) {
            config.set(key, key.default.to_owned(), "default".to_owned());
        }
        if let Some(path) = &layers.file {
            config.file(path)?;
            config.is_for_production = !config.is_set("development");
        }
        for (name, text) in environment::entries(layers.environment, &mut config.notes)? {
            config.entry(&name, text, environment::origin(&name), expand_home)?;
        }
        for (name, text) in layers.flags {
            let origin = format!("--{}", name.replace('_', "-"));
            config.entry(name, text, origin, expand_home)?;
        }
        Ok(config)
    }

    fn file(&mut self, path: &Path) -> Result<(), ConfigError> {
        let origin = path.display().to_string();
        let text = read(path)?;
        let folder = path.parent().unwrap_or(Path::new(""));
        let table: toml::Table =
            text.parse()
                .map_err(|error: toml::de::Error| ConfigError::File {
                    path: origin.clone(),
                    reason: syntax::describe(&text, &error),
                })?;
        for (name, value) in table {
            let text = match value {
                toml::Value::String(text) => text,
                toml::Value::Array(items) => items
                    .iter()
                    .map(|item| {
                        item.as_str()
                            .map_or_else(|| item.to_string(), str::to_owned)
                    })
                    .collect::<Vec<_>>()
                    .join(","),
                other => other.to_string(),
            };
            let path = |text: &str| paths::in_file(text, folder);
            self.entry(&name, text, origin.clone(), path)?;
        }
        Ok(())
    }

    /// Sets a key. `path` converts a value that is a path.
    fn entry(
        &mut self,
        name: &str,
        text: String,
        origin: String,
        path: impl Fn(&str) -> PathBuf,
    ) -> Result<(), ConfigError> {
        if let Some(key) = KEYS.iter().find(|key| key.name == name) {
            let text = match key.path && !text.is_empty() {
                // Only a home folder that is not UTF-8 loses characters here.
                true => path(&text).to_string_lossy().into_owned(),
                false => text,
            };
            self.set(key, text, origin);
            return Ok(());
        }
        let by_file = name
            .strip_suffix("_file")
            .and_then(|name| KEYS.iter().find(|key| key.secret && key.name == name));
        if let Some(key) = by_file {
            let value = read(&path(&text))?.trim().to_owned();
            self.set(key, value, origin);
            return Ok(());
        }
        Err(ConfigError::Unknown {
            origin,
            key: name.to_owned(),
            nearest: nearest(name),
        })
    }

    fn set(&mut self, key: &'static Key, text: String, origin: String) {
        let (text, origin) = match text.is_empty() && !KEPT_EMPTY.contains(&key.name) {
            true => (key.default.to_owned(), "default".to_owned()),
            false => (text, origin),
        };
        self.values.insert(key.name, Value { text, origin });
    }

    fn check(&self) -> Result<(), ConfigError> {
        for name in ["listen", "gossip", "admin"] {
            self.addr(name)?;
        }
        for name in ["advertise", "advertise_gossip"] {
            if !self.optional(name).is_none_or(is_host_port) {
                return Err(
                    self.invalid(name, "a host and a port, for example chat.example.org:7443")
                );
            }
        }
        for (name, expected) in [("data", "the path of a folder"), ("region", "a name")] {
            if self.text(name).is_empty() {
                return Err(self.invalid(name, expected));
            }
        }
        self.optional_addr("dns")?;
        self.optional_addr("metrics")?;
        self.admin_login(Kind::Cluster)?;
        self.reserve()?;
        self.quic_sockets()?;
        self.check_role()?;
        self.local_http()?;
        self.app()?;
        self.accounts()?;
        self.location()?;
        self.zone()?;
        self.networks("outgoing_networks")?;
        self.networks("push_networks")?;
        self.networks("preview_networks")?;
        self.needs("dns_acme_alias", "dns_zone")?;
        self.needs("dns", "dns_zone")?;
        self.needs("dns_zone", "dns")?;
        self.one_of("s3_credentials", &["key", "role"])?;
        if self.text("s3_credentials") == "key" {
            self.needs("s3_bucket", "s3_key_id")?;
        }
        self.needs("s3_key_id", "s3_secret")?;
        self.needs("s3_secret", "s3_bucket")?;
        self.needs("certificate", "certificate_key")?;
        self.needs("certificate_key", "certificate")?;
        self.needs("acme_eab_kid", "acme_eab_key")?;
        self.needs("acme_eab_key", "acme_eab_kid")?;
        let acme = self.text("acme");
        if acme != "off" && !(acme.starts_with("https://") && reqwest::Url::parse(acme).is_ok()) {
            return Err(self.invalid("acme", "`off`, or an address that begins with https://"));
        }
        self.joins()?;
        self.one_of("follow", &["active", "full"])?;
        self.one_of("development", &["loopback", "anywhere"])?;
        self.one_of("log_format", &["text", "json"])?;
        self.one_of("swim", &["wan", "lan"])?;
        if self
            .optional("site")
            .is_some_and(|site| site.len() > SITE_MAX)
        {
            return Err(self.invalid("site", "at most 64 bytes"));
        }
        self.above_zero("memory_abroad_mb")?;
        self.survive()?;
        self.number("shards")?;
        self.number("replace_after")?;
        self.number("authority_lease")?;
        self.number("purge_every")?;
        self.one_of("search", &["on", "off"])?;
        self.above_zero("traces_one_in")?;
        self.one_of("follow_people", &["on", "off"])?;
        self.one_of("encryption", &["offer", "direct", "off"])?;
        self.one_of("find_users", &["on", "off"])?;
        self.one_of("link_previews", &["on", "off"])?;
        self.one_of("calls", &["on", "off"])?;
        self.above_zero("calls_mbit")?;
        self.calls_addresses()?;
        self.calls_relay()?;
        self.number("opening_balance")?;
        self.one_of("s3_checksums", &["on", "off"])?;
        self.one_of("s3_addressing", &["path", "host"])?;
        for name in ["media_file_mb", "media_daily_mb", "media_cache_mb"] {
            self.above_zero(name)?;
        }
        self.check_media_url()?;
        self.push()?;
        self.user_limits()?;
        self.api_rate()?;
        self.batch_limits()?;
        self.listed_conversations()?;
        self.stream_limits()?;
        self.push_templates_bytes()?;
        self.window()?;
        self.named_members()?;
        Ok(())
    }

    /// Checks that `media_url` uses HTTPS. Plain HTTP is allowed only on this machine.
    fn check_media_url(&self) -> Result<(), ConfigError> {
        let is_cdn = |text: &str| {
            let Ok(url) = text.parse::<reqwest::Url>() else {
                return false;
            };
            let is_local = matches!(url.host_str(), Some("localhost" | "127.0.0.1" | "[::1]"));
            (text.starts_with("https://") || (is_local && text.starts_with("http://")))
                && !text.contains(['@', '?', '#', ' '])
        };
        if !self.optional("media_url").is_none_or(is_cdn) {
            let wanted = "an address that begins with https://, without a user or a query";
            return Err(self.invalid("media_url", wanted));
        }
        Ok(())
    }

    /// What the operator should know about this configuration, for the log.
    #[must_use]
    pub fn notes(&self) -> &[String] {
        &self.notes
    }

    /// The value of a key; empty if it has none.
    #[must_use]
    pub fn text(&self, name: &str) -> &str {
        self.values.get(name).map_or("", |value| &value.text)
    }

    /// The value of a key, if it has one.
    #[must_use]
    pub fn optional(&self, name: &str) -> Option<&str> {
        Some(self.text(name)).filter(|text| !text.is_empty())
    }

    /// Whether a key that is `on` or `off` is on.
    #[must_use]
    pub fn is_on(&self, name: &str) -> bool {
        self.text(name) == "on"
    }

    /// Whether a layer above the defaults set this key.
    #[must_use]
    pub fn is_set(&self, name: &str) -> bool {
        self.values
            .get(name)
            .is_some_and(|value| value.origin != "default")
    }

    /// The value of a key as a socket address.
    ///
    /// # Errors
    /// When the value is not a socket address.
    pub fn addr(&self, name: &'static str) -> Result<SocketAddr, ConfigError> {
        self.parsed(name, "an IP address and a port, for example 127.0.0.1:7443")
    }

    /// The value of a key as a socket address, if it has a value.
    pub(crate) fn optional_addr(
        &self,
        key: &'static str,
    ) -> Result<Option<SocketAddr>, ConfigError> {
        self.optional(key).map(|_| self.addr(key)).transpose()
    }

    /// The loopback address for HTTP without TLS, unless it is off.
    ///
    /// # Errors
    /// When the value is another address, or none.
    pub fn local_http(&self) -> Result<Option<SocketAddr>, ConfigError> {
        match self.text("local_http") {
            "off" => Ok(None),
            text => match text.parse::<SocketAddr>() {
                Ok(addr) if addr.ip().is_loopback() => Ok(Some(addr)),
                _ => Err(self.invalid(
                    "local_http",
                    "a loopback address and a port, for example 127.0.0.1:7080, or `off`",
                )),
            },
        }
    }

    /// The region of a new node.
    ///
    /// # Errors
    /// When a certificate cannot contain the name.
    pub fn new_region(&self) -> Result<&str, ConfigError> {
        match self.text("region") {
            region if NodeName::is_region(region) => Ok(region),
            _ => Err(self.invalid(
                "region",
                "1 to 64 of the ASCII characters a-z A-Z 0-9 - _ .",
            )),
        }
    }

    /// Whether the admin API demands a key in a cluster of this kind. By default it does, except on
    /// loopback in a development cluster without accounts. Setting `jwt_secret` also turns the
    /// login on, because the tokens that the API signs are valid in every cluster with that secret.
    ///
    /// # Errors
    /// When the value is unknown, or turns the login off for other machines.
    pub fn admin_login(&self, kind: Kind) -> Result<bool, ConfigError> {
        let is_local = self.addr("admin")?.ip().to_canonical().is_loopback();
        match self.text("admin_login") {
            "" => {
                let has_users = self
                    .optional("url")
                    .or(self.optional("jwt_secret"))
                    .is_some();
                Ok(kind != Kind::Development || !is_local || has_users)
            }
            "on" => Ok(true),
            "off" if !is_local => Err(self.invalid(
                "admin_login",
                "`on`, because `admin` is not a loopback address",
            )),
            "off" => Ok(false),
            _ => Err(self.invalid("admin_login", "`on` or `off`")),
        }
    }

    /// The configured amount of disk space to keep free, in bytes.
    ///
    /// # Errors
    /// When the value is not a whole number.
    pub fn reserve(&self) -> Result<Option<u64>, ConfigError> {
        let bytes = |_| Ok(u64::from(self.number("reserve_mb")?) * 1_000_000);
        self.optional("reserve_mb").map(bytes).transpose()
    }

    /// The number of UDP sockets for QUIC.
    ///
    /// # Errors
    /// When the value is not a whole number from 1 to [`QUIC_SOCKETS_MAX`].
    pub fn quic_sockets(&self) -> Result<usize, ConfigError> {
        if self.optional("quic_sockets").is_none() {
            let cores = std::thread::available_parallelism().map_or(1, usize::from);
            return Ok((cores / 8).clamp(1, QUIC_SOCKETS_MAX));
        }
        self.in_range("quic_sockets", 1, QUIC_SOCKETS_MAX)
    }

    /// Checks the keys of the chat app.
    fn app(&self) -> Result<(), ConfigError> {
        self.one_of("app", &["on", "off"])?;
        let is_host = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-');
        let console = self.text("console");
        let is_name = console.contains('.') && console.chars().all(is_host);
        if !is_name && !matches!(console, "on" | "off") {
            return Err(self.invalid("console", "`on`, `off` or a host name without a port"));
        }
        let title = self.text("app_title");
        let is_short = title.chars().count() <= APP_TITLE_MAX;
        if !is_short || title.chars().any(char::is_control) {
            return Err(self.invalid("app_title", "a text of at most 64 characters"));
        }
        let is_page = |text: &str| {
            let url = text.parse::<reqwest::Url>();
            url.is_ok_and(|url| matches!(url.scheme(), "https" | "http"))
        };
        if !self.optional("login_url").is_none_or(is_page) {
            return Err(self.invalid("login_url", "an address that begins with https://"));
        }
        self.one_of("sign_in_by_name", &["", "off", "loopback", "anywhere"])
    }

    /// Checks the keys of push notifications.
    fn push(&self) -> Result<(), ConfigError> {
        self.needs("apns_key", "apns_key_id")?;
        self.needs("apns_key_id", "apns_team")?;
        self.needs("apns_team", "apns_app")?;
        self.needs("apns_app", "apns_key")?;
        self.needs("push_url", "push_secret")?;
        self.needs("push_secret", "push_url")?;
        let is_contact = |text: &str| text.starts_with("mailto:") || text.starts_with("https:");
        match self.optional("push_contact").is_none_or(is_contact) {
            true => Ok(()),
            false => Err(self.invalid(
                "push_contact",
                "an address such as mailto:admin@example.org",
            )),
        }
    }

    /// Where this node is, if the operator says so.
    ///
    /// # Errors
    /// When the value is not a place on Earth.
    pub fn location(&self) -> Result<Option<Location>, ConfigError> {
        let expected = "a latitude and a longitude, for example 50.11,8.68";
        self.parsed_if_set("location", expected)
    }

    /// The zone for which this node answers DNS queries.
    ///
    /// # Errors
    /// When the value is not a domain name.
    pub fn zone(&self) -> Result<Option<Zone>, ConfigError> {
        let expected = "a domain name, for example chat.example.org";
        let Some(zone) = self.parsed_if_set::<Zone>("dns_zone", expected)? else {
            return Ok(None);
        };
        let zone = zone.with_console(self.console_host().as_deref());
        let Some(alias) = self.optional("dns_acme_alias") else {
            return Ok(Some(zone));
        };
        zone.with_acme_alias(alias).map(Some).map_err(|_| {
            self.invalid(
                "dns_acme_alias",
                "a domain name outside `dns_zone`, for example acme.example.org",
            )
        })
    }

    /// The networks that `key` lists, which outgoing requests may reach besides public addresses.
    ///
    /// # Errors
    /// When the value is not a list of networks.
    pub fn networks(&self, key: &'static str) -> Result<Networks, ConfigError> {
        let expected = "networks separated by commas, for example 10.1.0.0/16,10.2.0.7";
        self.parsed(key, expected)
    }

    /// The addresses in `calls_address`.
    ///
    /// # Errors
    /// When one of them is no address of a machine with a port.
    pub fn calls_addresses(&self) -> Result<Vec<SocketAddr>, ConfigError> {
        let texts = self.text("calls_address").split(',').map(str::trim);
        let addresses = texts.filter(|text| !text.is_empty()).map(|text| {
            let address = text.parse::<SocketAddr>().ok();
            address.filter(|address| !address.ip().is_unspecified() && address.port() > 0)
        });
        addresses.collect::<Option<_>>().ok_or_else(|| {
            let expected = "IP addresses with ports, for example 203.0.113.7:443,[2001:db8::7]:443";
            self.invalid("calls_address", expected)
        })
    }

    /// The `host:port` in `calls_relay`.
    ///
    /// # Errors
    /// When it has another form.
    pub fn calls_relay(&self) -> Result<Option<&str>, ConfigError> {
        match self.optional("calls_relay") {
            Some(text) if !is_host_port(text) => {
                let expected = "a host with a port, for example eu-1.example.org:443";
                Err(self.invalid("calls_relay", expected))
            }
            relay => Ok(relay),
        }
    }

    /// The nodes to join through, each as `host:port`.
    ///
    /// # Errors
    /// When one of them has another form.
    pub fn joins(&self) -> Result<Vec<String>, ConfigError> {
        let texts = self.text("join").split(',').map(str::trim);
        let joins = Vec::from_iter(texts.filter(|text| !text.is_empty()).map(str::to_owned));
        match joins.iter().all(|text| is_host_port(text)) {
            true => Ok(joins),
            false => Err(self.invalid("join", "a list of hosts with ports")),
        }
    }

    /// The value of a key as a whole number.
    ///
    /// # Errors
    /// When the value is not a whole number.
    pub fn number(&self, name: &'static str) -> Result<u32, ConfigError> {
        self.parsed(name, "a whole number")
    }

    /// The region's survival goal, and the number of voters of each of its shards. A number of 0
    /// means automatic: one voter, or three once the region has three nodes.
    ///
    /// # Errors
    /// When `survival_goal` or `voters` is invalid.
    pub fn survive(&self) -> Result<(SurvivalGoal, u32), ConfigError> {
        let voters = match self.text("voters") {
            "" => 0,
            "1" => 1,
            "3" => 3,
            _ => return Err(self.invalid("voters", "1 or 3")),
        };
        let goal = match self.text("survival_goal") {
            "" if voters > 0 => SurvivalGoal::Node,
            "" => SurvivalGoal::Topology,
            name => survival::named(name)
                .ok_or_else(|| self.invalid("survival_goal", survival::EXPECTED))?,
        };
        Ok((goal, voters))
    }

    /// The limits of each user on this node.
    ///
    /// # Errors
    /// When a limit is not a number above 0.
    pub fn user_limits(&self) -> Result<UserLimits, ConfigError> {
        Ok(UserLimits {
            sends: (
                self.above_zero("sends_per_second")?,
                self.above_zero("sends_burst")?,
            ),
            work: Duration::from_millis(self.above_zero("work_ms")?.into()),
            sessions: self.above_zero("user_sessions")? as usize,
            daily: DailyLimits {
                bytes: u64::from(self.above_zero("messages_daily_mb")?) * 1_000_000,
                groups: self.above_zero("groups_daily")?,
                adds: self.above_zero("adds_daily")?,
                added: self.above_zero("added_daily")?,
                lookups: self.above_zero("lookups_daily")?,
            },
        })
    }

    /// The requests that each API key may send to this node in a second.
    ///
    /// # Errors
    /// When the limit is not a number above 0.
    pub fn api_rate(&self) -> Result<u32, ConfigError> {
        self.above_zero("api_requests_per_second")
    }

    /// The number of members up to which the list of conversations names those of a group.
    ///
    /// # Errors
    /// When it is too low for a direct chat, or too high for a page.
    pub fn named_members(&self) -> Result<u32, ConfigError> {
        match self.number("named_members")? {
            members @ 2..=NAMED_MEMBERS_MAX => Ok(members),
            _ => Err(self.invalid("named_members", "a whole number from 2 to 100")),
        }
    }

    /// How long new entries of a group wait to be sent together.
    ///
    /// # Errors
    /// When the time is longer than a second, or when another limit is 0.
    pub fn window(&self) -> Result<WindowOptions, ConfigError> {
        let time = self.number("window_ms")?;
        if time > WINDOW_MS_MAX {
            return Err(self.invalid("window_ms", "a whole number from 0 to 1000"));
        }
        Ok(WindowOptions {
            time: Duration::from_millis(time.into()),
            entries: self.above_zero("window_entries")? as usize,
            bytes: self.above_zero("window_bytes")? as usize,
            ..WindowOptions::default()
        })
    }

    /// Parses the value of the key `name`. `expected` describes the valid values, for the error.
    fn parsed<T: FromStr>(&self, name: &'static str, expected: &str) -> Result<T, ConfigError> {
        let parsed = self.text(name).parse();
        parsed.map_err(|_| self.invalid(name, expected))
    }

    /// Like [`Config::parsed`], but returns `None` if the key has no value.
    fn parsed_if_set<T: FromStr>(
        &self,
        name: &'static str,
        expected: &str,
    ) -> Result<Option<T>, ConfigError> {
        let parsed = self.optional(name).map(|_| self.parsed(name, expected));
        parsed.transpose()
    }

    /// The value of the key `name` as a whole number from `min` to `max`.
    fn in_range<T>(&self, name: &'static str, min: T, max: T) -> Result<T, ConfigError>
    where
        T: FromStr + PartialOrd + fmt::Display,
    {
        match self.text(name).parse::<T>() {
            Ok(number) if min <= number && number <= max => Ok(number),
            _ => Err(self.invalid(name, &format!("a whole number from {min} to {max}"))),
        }
    }

    fn above_zero(&self, name: &'static str) -> Result<u32, ConfigError> {
        match self.number(name)? {
            0 => Err(self.invalid(name, "a whole number above 0")),
            number => Ok(number),
        }
    }

    /// Fails unless the key `name` has one of the `allowed` values.
    fn one_of(&self, name: &'static str, allowed: &[&str]) -> Result<(), ConfigError> {
        if allowed.contains(&self.text(name)) {
            return Ok(());
        }
        let named = allowed.iter().filter(|value| !value.is_empty());
        let mut quoted: Vec<String> = named.map(|value| format!("`{value}`")).collect();
        let last = quoted.pop().unwrap_or_default();
        Err(self.invalid(name, &format!("{} or {last}", quoted.join(", "))))
    }

    /// Fails if the key `name` is set without the key `other`.
    fn needs(&self, name: &'static str, other: &'static str) -> Result<(), ConfigError> {
        match self.values.get(name) {
            Some(value) if !value.text.is_empty() && self.text(other).is_empty() => {
                Err(ConfigError::Alone {
                    origin: value.origin.clone(),
                    key: name,
                    other,
                })
            }
            _ => Ok(()),
        }
    }

    fn invalid(&self, name: &'static str, expected: &str) -> ConfigError {
        let value = self.values.get(name);
        ConfigError::Value {
            origin: value.map_or_else(String::new, |value| value.origin.clone()),
            key: name,
            value: value.map_or_else(String::new, |value| value.text.clone()),
            expected: expected.to_owned(),
        }
    }
}

/// Whether the text is a host name or an IP address, then `:` and a port. An IPv6 address
/// needs brackets.
fn is_host_port(text: &str) -> bool {
    text.parse::<SocketAddr>().is_ok()
        || text.rsplit_once(':').is_some_and(|(host, port)| {
            let letters = |c: char| c.is_ascii_alphanumeric() || matches!(c, '.' | '-' | '_');
            !host.is_empty() && host.chars().all(letters) && port.parse::<u16>().is_ok()
        })
}

fn read(path: &Path) -> Result<String, ConfigError> {
    std::fs::read_to_string(path).map_err(|error| ConfigError::File {
        path: path.display().to_string(),
        reason: error.to_string(),
    })
}

/// The known key that is most similar to `name`, if any is similar.
fn nearest(name: &str) -> Option<&'static str> {
    KEYS.iter()
        .map(|key| (strsim::jaro_winkler(name, key.name), key.name))
        .filter(|(likeness, _)| *likeness > 0.7)
        .max_by(|a, b| a.0.total_cmp(&b.0))
        .map(|(_, name)| name)
}
