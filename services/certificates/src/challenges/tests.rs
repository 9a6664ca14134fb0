use super::server_name;

#[test]
fn an_authority_asks_for_an_address_by_its_reverse_name() {
    assert_eq!(server_name("chat.test"), "chat.test");
    assert_eq!(server_name("203.0.113.7"), "7.113.0.203.in-addr.arpa");
    let zeros = "0.".repeat(22);
    let expected = format!("f.1.{zeros}8.b.d.0.1.0.0.2.ip6.arpa");
    assert_eq!(server_name("2001:db8::1f"), expected);
}
