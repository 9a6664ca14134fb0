use super::*;

fn admits(by_name: &ByName, headers: &[(&'static str, &str)]) -> bool {
    let mut all = HeaderMap::new();
    for (name, value) in [("host", "localhost:7080")].iter().chain(headers) {
        all.insert(*name, value.as_bytes().try_into().expect("a value"));
    }
    by_name.admits(&all)
}

#[test]
fn a_request_from_loopback_needs_the_key_of_the_link() {
    let by_name = ByName::Loopback { key: "abc".into() };
    assert!(admits(&by_name, &[("authorization", "Bearer abc")]));
    assert!(!admits(&by_name, &[]));
    for wrong in ["", "Bearer ", "Bearer ab", "Bearer abcd", "abc"] {
        assert!(!admits(&by_name, &[("authorization", wrong)]), "{wrong}");
    }
    let link = by_name.link(SocketAddr::from((Ipv4Addr::LOCALHOST, 1)));
    let link = link.expect("a link");
    assert!(
        link.starts_with("http://localhost:1/#key=abc&name="),
        "{link}"
    );
}

#[test]
fn pages_of_other_websites_get_no_token() {
    for by_name in [ByName::Loopback { key: "abc".into() }, ByName::Anywhere] {
        let from = |origin| {
            admits(
                &by_name,
                &[("authorization", "Bearer abc"), ("origin", origin)],
            )
        };
        assert!(from("http://localhost:7080"));
        for foreign in ["http://evil.example", "null", "http://localhost:1", "é"] {
            assert!(!from(foreign), "{foreign}");
        }
    }
}

#[test]
fn names_are_checked() {
    for name in ["ann", "Ann Lee", "李雷", "שלום", &"a".repeat(64)] {
        assert_eq!(check(name), Ok(()), "{name}");
    }
    for name in [
        "",
        " ",
        "ann ",
        "a\nb",
        "a\u{202e}b",
        "a\u{0}",
        &"a".repeat(65),
    ] {
        assert!(check(name).is_err(), "{name:?}");
    }
}

#[test]
fn a_name_in_an_address_is_escaped() {
    assert_eq!(escaped("ann-1"), "ann-1");
    assert_eq!(escaped("Ann Lee&x#é"), "Ann%20Lee%26x%23%C3%A9");
}
