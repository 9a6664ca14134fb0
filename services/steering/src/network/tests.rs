use super::*;

#[test]
fn a_network_has_no_trace_of_the_rest_of_an_address() {
    for (address, network, bits) in [
        ("198.51.100.77", "198.51.100.0", 24),
        ("::ffff:198.51.100.77", "198.51.100.0", 24),
        ("2001:db8:7:1:2:3:4:5", "2001:db8:7::", 48),
        ("::1", "::", 48),
        ("0.0.0.1", "0.0.0.0", 24),
    ] {
        let found = Network::of(address.parse().unwrap());
        assert_eq!(found.address(), network.parse::<IpAddr>().unwrap());
        assert_eq!(found.prefix_length(), bits);
        assert_eq!(Network::from_number(found.number()), Some(found));
    }
    assert_eq!(Network::from_number(1 << 24), None);
    assert_eq!(Network::from_number(1 << 48 | V6), None);
}
