use std::net::SocketAddr;

use super::add_addresses_for_chromium;

#[test]
fn chromium_gets_an_address_for_the_relay_only_if_it_ignores_all_others() {
    for (given, added) in [
        ("10.1.2.3:443", "10.1.2.3:65535"),
        ("100.64.0.1:443", "100.64.0.1:65535"),
        ("[fd00::1]:443", "[fd00::1]:65535"),
        ("203.0.113.1:444", "203.0.113.1:65535"),
        ("203.0.113.1:443", ""),
        ("10.1.2.3:7443", ""),
        ("10.1.2.3:443 203.0.113.1:443", ""),
    ] {
        let parse = |text: &str| -> Vec<SocketAddr> {
            let words = text.split_whitespace();
            words.map(|word| word.parse().unwrap()).collect()
        };
        let mut addresses = parse(given);
        add_addresses_for_chromium(&mut addresses);
        assert_eq!(addresses, [parse(given), parse(added)].concat());
    }
}
