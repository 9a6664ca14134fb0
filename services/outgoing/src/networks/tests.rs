use super::*;

#[test]
fn only_machines_on_the_internet_are_public() {
    for ip in [
        "1.1.1.1",
        "100.63.255.255",
        "100.128.0.1",
        "172.32.0.1",
        "198.20.0.1",
        "223.255.255.255",
        "2606:4700::1111",
        "::ffff:1.1.1.1",
        "64:ff9b::101:101",
        "2002:101:101::1",
    ] {
        assert!(is_public(ip.parse().unwrap()), "{ip}");
    }
    for ip in [
        "0.0.0.0",
        "0.1.2.3",
        "10.1.2.3",
        "100.64.0.1",
        "127.0.0.1",
        "127.9.9.9",
        "169.254.1.1",
        "172.16.0.1",
        "192.0.0.8",
        "192.0.2.1",
        "192.168.1.1",
        "198.18.0.1",
        "224.0.0.1",
        "240.0.0.1",
        "255.255.255.255",
        "::",
        "::1",
        "::7f00:1",
        "::ffff:127.0.0.1",
        "::ffff:10.0.0.1",
        "64:ff9b::a00:1",
        "64:ff9b:1::1",
        "100::1",
        "2001::1",
        "2001:db8::1",
        "2002:7f00:1::1",
        "3fff::1",
        "fc00::1",
        "fd12:3456::1",
        "fe80::1",
        "ff02::1",
    ] {
        assert!(!is_public(ip.parse().unwrap()), "{ip}");
    }
}

#[test]
fn named_networks_are_allowed_too() {
    let networks: Networks = "10.1.0.0/16, fd00::/8,127.0.0.1".parse().unwrap();
    for (ip, allowed) in [
        ("10.1.255.1", true),
        ("10.2.0.1", false),
        ("::ffff:10.1.0.1", true),
        ("fdff::1", true),
        ("fc00::1", false),
        ("127.0.0.1", true),
        ("127.0.0.2", false),
        ("1.1.1.1", true),
    ] {
        assert_eq!(networks.allow(ip.parse().unwrap()), allowed, "{ip}");
    }
    let all: Networks = "0.0.0.0/0,::/0".parse().unwrap();
    assert!(all.allow("127.0.0.1".parse().unwrap()) && all.allow("::1".parse().unwrap()));
    assert_eq!("".parse(), Ok(Networks::default()));
    for wrong in [
        "10.0.0.0/33",
        "10.0.0.0/",
        "10.0.0",
        "lan",
        "::/129",
        "1.1.1.1/-1",
    ] {
        assert!(wrong.parse::<Networks>().is_err(), "{wrong}");
    }
}

#[test]
fn no_network_opens_the_sockets_of_this_node() {
    let own = ["127.0.0.1:7001", "0.0.0.0:7002", "198.51.100.1:7003"];
    let all: Networks = "0.0.0.0/0,::/0".parse().unwrap();
    let networks = all.without(own.map(|own| own.parse().unwrap()));
    for (host, port, is_own) in [
        ("127.0.0.1", 7001, true),
        ("[::ffff:127.0.0.1]", 7001, true),
        ("0.0.0.0", 7001, true),
        ("127.0.0.1", 7002, true),
        ("198.51.100.1", 7003, true),
        ("127.0.0.2", 7001, false),
        ("198.51.100.2", 7002, false),
        ("127.0.0.1", 7003, false),
        ("127.0.0.1", 7004, false),
    ] {
        let checked = networks.check_host(host, port);
        let is_refused = matches!(checked, Err(CallError::OwnSocket(_)));
        assert_eq!(is_refused, is_own, "{host}:{port}");
    }
}
