use super::*;

#[test]
fn small_changes_wait() {
    let load = |sessions, is_draining| Load {
        sessions,
        sessions_max: 100,
        is_draining,
        ..Load::default()
    };
    assert!(!is_news(load(10, false), load(10, false), 99));
    assert!(!is_news(load(10, false), load(14, false), 0));
    assert!(is_news(
        load(10, false),
        load(14, false),
        UPDATES_BEFORE_REPUBLISH
    ));
    assert!(is_news(load(10, false), load(15, false), 0));
    assert!(is_news(load(10, false), load(10, true), 0));
}

#[test]
fn clients_get_the_name_of_the_certificate() {
    let record = |quic_name: &str| NodeRecord {
        quic_addr: "192.0.2.1:7443".into(),
        quic_name: quic_name.into(),
        ..NodeRecord::default()
    };
    let addresses = ["192.0.2.1:7443".parse().unwrap()];
    let named = host(&record("eu.example.org:443"), &addresses, true);
    assert_eq!((named.name.as_str(), named.port), ("eu.example.org", 443));
    let unnamed = host(&record(""), &addresses, true);
    assert_eq!((unnamed.name.as_str(), unnamed.port), ("192.0.2.1", 7_443));
}
