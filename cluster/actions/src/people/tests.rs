use folkmoot_wire::proto::ProviderIdentity;
use folkmoot_wire::{RegionId, Slot};

use super::*;

fn user(number: u8) -> UserId {
    UserId::new(RegionId(1), Slot(2), [number; 11])
}

#[test]
fn each_form_of_a_name_is_read() {
    let id = user(3).to_string();
    for (text, name) in [
        (id.as_str(), PersonName::Id(user(3))),
        ("ann", PersonName::Plain("ann")),
        ("shop:ann", PersonName::Plain("shop:ann")),
        ("account:sub:ann", PersonName::Account("sub:ann")),
        ("sub:account:ann", PersonName::Sub("account:ann")),
        ("mail:a@b.example", PersonName::Mail("a@b.example")),
        (
            "provider:work:a:1",
            PersonName::Provider {
                name: "work",
                sub: "a:1",
            },
        ),
    ] {
        assert_eq!(PersonName::parse(text), Ok(name));
    }
    let long = "a".repeat(limits::SUBJECT_MAX + 1);
    for text in [
        "",
        "sub:",
        "account:",
        "mail:",
        "provider:work",
        "provider:work:",
        &long,
    ] {
        assert_eq!(
            PersonName::parse(text).unwrap_err().code,
            Code::Invalid,
            "{text}"
        );
    }
}

#[test]
fn only_a_whole_address_or_user_name_fits() {
    let account = CredentialsValue {
        email: "bob@home.example".into(),
        identities: vec![ProviderIdentity {
            name: "Bob Example".into(),
            user_name: "bob-1".into(),
            email: "Bob@work.example".into(),
            ..ProviderIdentity::default()
        }],
        ..CredentialsValue::default()
    };
    let fits = |text| PersonName::parse(text).unwrap().fits(&account);
    for text in ["mail:BOB@home.example", "mail:bob@work.example", "Bob-1"] {
        assert!(fits(text), "{text}");
    }
    for text in [
        "mail:bob@work",
        "mail:bob-1",
        "bob",
        "Bob Example",
        "bob@work.example",
    ] {
        assert!(!fits(text), "{text}");
    }
    assert!(!PersonName::Mail(" ").fits(&CredentialsValue::default()));
}

#[test]
fn several_people_are_an_error_that_lists_them() {
    assert_eq!(only_one(BTreeSet::new()), Ok(None));
    assert_eq!(only_one([user(1)].into()), Ok(Some(user(1))));
    let detail = only_one([user(1), user(2)].into()).unwrap_err().detail;
    assert!(
        detail.ends_with(&format!("{}, {}", user(1), user(2))),
        "{detail}"
    );
}

#[test]
fn a_search_ignores_the_case_that_keeps_two_sign_in_names_apart() {
    for (name, other) in [
        ("İlker", "ilker"),
        ("Yılmaz", "YILMAZ"),
        ("Strauß", "STRAUSS"),
        ("STRAUẞ", "strauss"),
    ] {
        assert_eq!(search_form(name), search_form(other));
        assert_ne!(sign_in_name(name), sign_in_name(other));
    }
    assert!(search_form("Κωστας").contains(&search_form("ΚΩΣ")));
    assert_ne!(search_form("Müller"), search_form("Muller"));
}
