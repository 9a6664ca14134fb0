use super::*;

#[test]
fn a_changed_address_is_announced() {
    let at = |quic: &str, name: &str| NodeRecord {
        quic_addr: quic.into(),
        name: name.into(),
        ..NodeRecord::default()
    };
    let held = at("192.0.2.1:7443", "us-1");
    assert_eq!(with_new_addresses(&held, &at("192.0.2.1:7443", "")), None);
    let elsewhere = with_new_addresses(&held, &at("192.0.2.7:7443", ""));
    assert_eq!(elsewhere, Some(at("192.0.2.7:7443", "us-1")));
    let mut named = held.clone();
    named.quic_name = "us.example.org:7443".into();
    assert_eq!(with_new_addresses(&held, &named), Some(named.clone()));
    let mut all = held.clone();
    all.follows_all = true;
    assert_eq!(with_new_addresses(&held, &all), Some(all.clone()));
    assert_eq!(with_new_addresses(&all, &held), Some(held));
}
