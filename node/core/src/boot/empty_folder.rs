//! Decides whether `start` may create a cluster. With the configuration of one node among several,
//! an empty folder is probably a mistake: a forgotten `init`, or a disk that is lost or not mounted.

use anyhow::bail;
use folkmoot_ops::Kind;

use crate::config::{Config, ConfigError};

/// Keys that show that others expect a cluster at this node, perhaps through a proxy.
const PUBLIC: [&str; 3] = ["advertise", "advertise_gossip", "certificate"];
/// Keys that give a node an address of its own, beside the `url` that all nodes share.
const OWN_ADDRESS: [&str; 2] = ["advertise", "advertise_gossip"];

/// The cluster that a new node without `join` creates. Fails if only `init` may create one.
pub(super) fn kind_of_cluster(config: &Config) -> anyhow::Result<Kind> {
    let why = if config.url()?.is_some() {
        let Some(key) = OWN_ADDRESS.iter().find(|key| config.is_chosen(key)) else {
            return Ok(Kind::Cluster);
        };
        format!("With `{key}`, `folkmoot start` creates no cluster: it could be a second one")
    } else {
        let Some(reason) = obstacle(config)? else {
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

/// What a development cluster cannot do with this configuration; `None`: the node may create one.
fn obstacle(config: &Config) -> Result<Option<String>, ConfigError> {
    if let Some(key) = PUBLIC.iter().find(|key| config.optional(key).is_some()) {
        return Ok(Some(format!("cannot begin with `{key}`")));
    }
    let may_listen =
        config.text("development") == "anywhere" || config.addr("listen")?.ip().is_loopback();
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
