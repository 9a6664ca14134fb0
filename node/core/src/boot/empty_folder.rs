//! Decides whether `start` may create a cluster. With the configuration of one node among several,
//! an empty folder is probably a mistake: a forgotten `init`, or a disk that is lost or not mounted.
//!
//! A team's only server cannot tell its first start from a start without its disk. It creates a
//! cluster, but serves no users until an operator confirms that the cluster is meant to be new.
//! Otherwise it would sign everybody out, and accept messages that vanish when the disk returns.

use anyhow::{Context, bail};
use folkmoot_ops::{Folder, Kind};

use super::Running;
use crate::config::{Config, ConfigError};
use crate::roles::has_owner;

/// The name of the marker file that is in the data folder until an operator confirms the new
/// cluster.
pub(super) const UNCONFIRMED: &str = "unconfirmed";

/// What an operator is told about a cluster that is not confirmed.
pub const AWAITS_OWNER: &str = "this node has started with an empty data folder, and serves no users yet. \
     If the server had data before, stop it, and mount its disk or restore a backup. \
     If it is new, run `folkmoot owner`";

/// Keys that show that others expect a cluster at this node, perhaps through a proxy.
const PUBLIC: [&str; 3] = ["advertise", "advertise_gossip", "certificate"];
/// Keys with which the users of an application could sign in to an empty cluster.
const TOKEN_KEYS: [&str; 4] = [
    "jwt_secret",
    "jwt_public_key",
    "jwt_public_key_file",
    "jwt_public_key_url",
];
/// Keys that give a node an address of its own, beside the `url` that all nodes share.
const OWN_ADDRESS: [&str; 2] = ["advertise", "advertise_gossip"];

/// The kind of cluster that a new node without `join` creates. Fails if only `init` may create one.
pub(super) fn kind_of_cluster(config: &Config) -> anyhow::Result<Kind> {
    let why = if config.url()?.is_some() {
        let Some(key) = OWN_ADDRESS.iter().find(|key| config.is_chosen(key)) else {
            return Ok(Kind::Cluster);
        };
        format!("With `{key}`, `folkmoot start` creates no cluster: it could be a second one")
    } else {
        let Some(reason) = why_forbidden(config)? else {
            return Ok(Kind::Development);
        };
        format!("Without either, `folkmoot start` creates a development cluster, which {reason}")
    };
    bail!(
        "{} does not belong to a node yet. If it did, mount its disk or restore it from a backup. \
         Otherwise create a cluster with `folkmoot init`, or join one with `folkmoot start --join ADDR --token TOKEN`. {why}",
        config.text("data")
    )
}

/// Whether the cluster in this folder still needs the confirmation of an operator.
pub(super) fn is_unconfirmed(folder: &Folder) -> bool {
    folder.path().join(UNCONFIRMED).exists()
}

impl Running {
    /// Whether this node serves no users because nobody has confirmed its new cluster. The first
    /// owner confirms it too.
    #[must_use]
    pub fn awaits_owner(&self) -> bool {
        if self.node.is_unconfirmed()
            && has_owner(self.node.cluster.view.placement().state())
            && let Err(error) = self.confirm_new_cluster()
        {
            tracing::error!("{error:#}");
        }
        self.node.is_unconfirmed()
    }

    /// Begins to serve users, if this node has waited for that.
    ///
    /// # Errors
    /// When the data folder is not writable.
    pub fn confirm_new_cluster(&self) -> anyhow::Result<()> {
        if !self.node.is_unconfirmed() {
            return Ok(());
        }
        let path = self.folder.path();
        let removed = match std::fs::remove_file(path.join(UNCONFIRMED)) {
            // Another request was faster.
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(()),
            removed => removed.and_then(|()| std::fs::File::open(path)?.sync_all()),
        };
        removed
            .context("cannot confirm the new cluster: check that the data folder is writable")?;
        self.node.admit_clients();
        Ok(())
    }
}

/// Why this configuration forbids a development cluster; `None` if the node may create one.
fn why_forbidden(config: &Config) -> Result<Option<String>, ConfigError> {
    if let Some(key) = PUBLIC.iter().find(|key| config.optional(key).is_some()) {
        return Ok(Some(format!("cannot begin with `{key}`")));
    }
    if config.is_for_production {
        let needed = "needs `development = \"loopback\"` in the configuration file";
        return Ok(Some(needed.to_owned()));
    }
    if config.addr("listen")?.ip().is_loopback() {
        return Ok(None);
    }
    if let Some(key) = TOKEN_KEYS.iter().find(|key| config.optional(key).is_some()) {
        return Ok(Some(format!("can only listen on loopback with `{key}`")));
    }
    let may_listen = config.text("development") == "anywhere";
    Ok((!may_listen).then(|| "can only listen on loopback".to_owned()))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Layers;

    fn is_refused(flags: &[(&'static str, &str)]) -> bool {
        let flags = flags.iter().map(|(key, text)| (*key, (*text).to_owned()));
        let layers = Layers {
            flags: flags.collect(),
            ..Layers::default()
        };
        kind_of_cluster(&Config::load(layers).unwrap()).is_err()
    }

    #[test]
    fn with_url_only_a_node_without_its_own_address_creates_a_cluster() {
        let url = ("url", "https://chat.example.org");
        assert!(!is_refused(&[url]));
        assert!(!is_refused(&[url, ("listen", "0.0.0.0:1")]));
        assert!(!is_refused(&[
            url,
            ("certificate", "a"),
            ("certificate_key", "b")
        ]));
        assert!(is_refused(&[url, ("advertise", "us.example.org:443")]));
        assert!(is_refused(&[url, ("advertise_gossip", "us.example.org:1")]));
    }

    #[test]
    fn a_configuration_file_has_to_ask_for_a_development_cluster() {
        let folder = tempfile::tempdir().unwrap();
        let kind = |toml: &str| {
            let file = folder.path().join("folkmoot.toml");
            std::fs::write(&file, toml).unwrap();
            let layers = Layers {
                file: Some(file),
                // The command of the container has this flag.
                flags: vec![("development", "anywhere".to_owned())],
                ..Layers::default()
            };
            kind_of_cluster(&Config::load(layers).unwrap()).ok()
        };
        let packaged = include_str!("../../../../deploy/debian/folkmoot.toml");
        assert_eq!(kind(packaged), None);
        assert_eq!(kind("development = 'loopback'"), Some(Kind::Development));
        let team = "url = 'https://chat.example.org'";
        assert_eq!(kind(team), Some(Kind::Cluster));
    }

    #[test]
    fn a_container_that_admits_the_users_of_an_application_creates_no_development_cluster() {
        let (everywhere, anywhere) = (("listen", "0.0.0.0:1"), ("development", "anywhere"));
        for tokens in [
            (
                "jwt_secret",
                "the secret with which a shop signs its tokens",
            ),
            ("jwt_public_key_url", "https://shop.example.org/keys"),
        ] {
            let (issuer, audience) = (("issuer", "shop"), ("audience", "chat"));
            assert!(!is_refused(&[tokens, issuer, audience]));
            assert!(is_refused(&[
                tokens, issuer, audience, everywhere, anywhere
            ]));
        }
    }

    #[test]
    fn the_configuration_of_a_real_node_creates_no_development_cluster() {
        let (everywhere, anywhere) = (("listen", "0.0.0.0:1"), ("development", "anywhere"));
        let advertise = ("advertise", "chat.example.org:443");
        assert!(!is_refused(&[]));
        assert!(!is_refused(&[everywhere, anywhere]));
        assert!(is_refused(&[everywhere]));
        assert!(is_refused(&[advertise]));
        assert!(is_refused(&[advertise, anywhere]));
        assert!(is_refused(&[
            ("certificate", "a"),
            ("certificate_key", "b")
        ]));
    }
}
