use super::*;

#[test]
fn only_listed_proxies_name_the_client() {
    let client = |proxies: &str, peer: &str, forwarded: &str| {
        let headers = HeaderMap::from_iter([(FORWARDED_FOR, forwarded.parse().unwrap())]);
        let client = behind_proxies(&proxies.parse().unwrap(), peer.parse().unwrap(), &headers);
        client.map_or_else(String::new, |client| client.to_string())
    };
    assert_eq!(client("", "192.0.2.1", "192.0.2.2"), "192.0.2.1");
    assert_eq!(client("", "::ffff:127.0.0.1", "192.0.2.2"), "");
    let proxies = "127.0.0.1,10.0.0.0/8";
    let forwarded = "192.0.2.9, 192.0.2.2:4711, 10.0.0.1";
    assert_eq!(client(proxies, "127.0.0.1", forwarded), "192.0.2.2");
    assert_eq!(client(proxies, "10.0.0.1", "nonsense"), "");
}
