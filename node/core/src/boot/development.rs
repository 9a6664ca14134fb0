//! Decides whether a new node may create a development cluster. With the configuration of a real
//! node, an empty folder is probably a mistake: a forgotten `init`, or a disk that is not mounted.

use crate::config::{Config, ConfigError};

/// Keys that show that others expect a cluster at this node, perhaps through a proxy.
const PUBLIC: [&str; 3] = ["advertise", "advertise_gossip", "certificate"];

/// What a development cluster cannot do with this configuration; `None`: the node may create one.
pub(super) fn obstacle(config: &Config) -> Result<Option<String>, ConfigError> {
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

    #[test]
    fn the_configuration_of_a_real_node_creates_no_development_cluster() {
        let is_refused = |flags: &[(&'static str, &str)]| {
            let flags = flags.iter().map(|(key, text)| (*key, (*text).to_owned()));
            let layers = Layers {
                flags: flags.collect(),
                ..Layers::default()
            };
            obstacle(&Config::load(layers).unwrap()).unwrap().is_some()
        };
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
