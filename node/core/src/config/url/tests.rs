use crate::config::{Config, ConfigError, Layers};

fn load(flags: &[(&'static str, &str)]) -> Result<Config, ConfigError> {
    let flags = flags.iter().map(|(key, text)| (*key, (*text).to_owned()));
    Config::load(Layers {
        flags: flags.collect(),
        ..Layers::default()
    })
}

#[test]
fn the_url_implies_the_addresses_that_are_not_set() {
    let addresses = |flags: &[(&'static str, &str)]| {
        let config = load(flags).expect("a valid configuration");
        let keys = ["listen", "gossip", "advertise", "local_http"];
        keys.map(|key| config.text(key).to_owned()).join(" ")
    };
    let url = ("url", "https://chat.example.org");
    assert_eq!(
        addresses(&[url]),
        "0.0.0.0:443 0.0.0.0:7444 chat.example.org:443 127.0.0.1:7080"
    );
    assert_eq!(
        addresses(&[("url", "https://[2001:db8::7]:8443"), ("advertise", "a:1")]),
        "[::]:8443 [::]:7444 a:1 127.0.0.1:7080"
    );
    assert_eq!(
        addresses(&[url, ("listen", "127.0.0.1:1")]),
        "127.0.0.1:1 127.0.0.1:7444  127.0.0.1:7080"
    );
    assert_eq!(
        addresses(&[("url", "http://localhost:2")]),
        "127.0.0.1:7443 127.0.0.1:7444  127.0.0.1:2"
    );
    assert!(load(&[url, ("sign_in_by_name", "loopback")]).is_err());
    assert!(load(&[("url", "http://chat.example.org")]).is_err());
}
