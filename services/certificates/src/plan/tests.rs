//! These tests only decide. They order nothing.

use std::assert_matches;

use super::*;

const LETS_ENCRYPT: &str = "https://acme-v02.api.letsencrypt.org/directory";

fn options(url: &str, acme: &str) -> Options {
    let url: Url = url.parse().expect("a URL");
    let host = url.host_str().map(str::to_owned);
    Options {
        url: host.zip(url.port_or_known_default()),
        acme: acme.to_owned(),
        ..Options::default()
    }
}

fn names(decision: Decision) -> Vec<String> {
    match decision {
        Decision::Order(plan) => plan.names,
        other => panic!("{other:?}"),
    }
}

#[test]
fn lets_encrypt_is_never_asked_for_what_it_cannot_check() {
    let staging = "https://acme-staging-v02.api.letsencrypt.org/directory";
    for host in [
        "localhost",
        "LOCALHOST.",
        "chat.localhost",
        "server",
        "chat.test",
        "chat.example",
        "chat.example.org",
        "example.com",
        "chat.home.arpa",
        "printer.local",
        "chat.internal",
        "127.0.0.1",
        "10.1.2.3",
        "192.168.1.1",
        "100.64.0.1",
        "203.0.113.7",
        "[::1]",
        "[fd00::1]",
        "[::ffff:10.0.0.1]",
        "chat.folkmoot.org:7443",
    ] {
        let url = format!("https://{host}");
        for acme in [LETS_ENCRYPT, staging] {
            let decision = decide(&options(&url, acme), "n1.folkmoot.org", 443);
            assert_matches!(decision, Decision::Impossible(_), "{host}");
        }
    }
}

#[test]
fn nothing_is_ordered_without_an_address_or_against_the_operator() {
    let url = "https://chat.folkmoot.org";
    let without_url = Options {
        url: None,
        ..options(url, LETS_ENCRYPT)
    };
    let with_files = Options {
        certificate: Some("a.crt".into()),
        certificate_key: Some("a.key".into()),
        ..options(url, LETS_ENCRYPT)
    };
    for options in [without_url, options(url, "off"), with_files] {
        assert_eq!(
            decide(&options, "n1.folkmoot.org", 443),
            Decision::NotWanted
        );
    }
}

#[test]
fn the_own_host_is_added_if_the_authority_can_check_it() {
    let public = options("https://chat.latest.org", LETS_ENCRYPT);
    let both = names(decide(&public, "N1.latest.org", 443));
    assert_eq!(both, ["chat.latest.org", "n1.latest.org"]);
    for (host, port) in [
        ("n1.latest.org", 7443),
        ("10.0.0.1", 443),
        ("chat.latest.org", 443),
    ] {
        assert_eq!(names(decide(&public, host, port)), ["chat.latest.org"]);
    }
    let private = Options {
        console: Some("console.test".into()),
        ..options("https://chat.test:7443", "https://ca.test/directory")
    };
    let all = names(decide(&private, "n1.test", 7443));
    assert_eq!(all, ["chat.test", "console.test", "n1.test"]);
}

#[test]
fn short_certificates_are_renewed_earlier() {
    let valid = |begins: u32, ends: u32| Validity {
        begins: begins * DAY,
        ends: ends * DAY,
    };
    assert_eq!(valid(100, 190).renewal(None), 160 * DAY);
    assert_eq!(valid(100, 106).renewal(None), 103 * DAY);
}

#[test]
fn the_authority_chooses_the_time_of_the_renewal_unless_it_is_too_late() {
    let validity = Validity {
        begins: Duration::ZERO,
        ends: 90 * DAY,
    };
    let renewal = |start: u32, end: u32| validity.renewal(time_in(start * DAY..end * DAY, 128));
    assert_eq!(renewal(2, 4), 3 * DAY);
    assert_eq!(renewal(64, 66), 65 * DAY);
    assert_eq!(renewal(95, 99), 80 * DAY);
    assert_eq!(renewal(4, 2), 60 * DAY);
}

#[test]
fn pauses_grow_to_a_day_and_obey_the_authority() {
    let minutes = |failures| pause(failures, None, None).as_secs() / 60;
    assert_eq!(
        [1, 2, 6, 11, u32::MAX].map(minutes),
        [2, 4, 64, 1_440, 1_440]
    );
    assert_eq!(pause(20, Some(DAY), None), 6 * HOUR);
    assert_eq!(pause(1, Some(DAY), Some(34 * HOUR)), 34 * HOUR);
    assert_eq!(pause(1, None, Some(Duration::MAX)), 7 * DAY);
}
