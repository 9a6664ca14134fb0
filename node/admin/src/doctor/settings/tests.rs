use folkmoot_node_core::config::Layers;

use super::*;

#[test]
fn calls_at_loopback_are_a_fault_only_with_a_public_url() {
    let is_fault = |url: &str, advertised: &str| {
        let layers = Layers {
            flags: vec![("url", url.to_owned())],
            ..Layers::default()
        };
        has_only_local_calls(&Config::load(layers).unwrap(), advertised.parse().unwrap())
    };
    assert!(is_fault("https://chat.example.org", "127.0.0.1:7443"));
    assert!(!is_fault("https://chat.example.org", "203.0.113.7:7443"));
    assert!(!is_fault("http://localhost:7080", "127.0.0.1:7443"));
}
