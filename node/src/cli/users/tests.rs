use serde_json::json;

use super::{PEOPLE, Person, ownership};

#[test]
fn a_disabling_names_the_groups_that_may_need_an_owner() {
    let line = |role: Option<&str>, dissolved: bool| {
        let group = json!({
            "id": "g1", "name": "Tea", "role": role, "dissolved": dissolved,
            "direct": false, "encrypted": false, "frozen": false, "home": "eu",
        });
        ownership(&serde_json::from_value(group).unwrap())
    };
    assert!(line(Some("owner"), false).unwrap().contains("own Tea (g1)"));
    assert!(line(None, false).unwrap().contains("may own g1"));
    assert_eq!(line(Some("owner"), true), None);
    assert_eq!(line(Some("admin"), false), None);
}

#[test]
fn a_list_shows_when_the_access_of_a_guest_ends() {
    let end = |until_ms: Option<u64>| {
        let guest = json!({
            "id": "u1", "name": "Ann", "until_ms": until_ms, "has_account": false,
            "identities": [], "disabled": false, "erased": false, "region": "eu",
        });
        let guest: Person = serde_json::from_value(guest).unwrap();
        let column = PEOPLE.iter().find(|(title, _)| *title == "access ends");
        (column.unwrap().1)(&guest)
    };
    assert_eq!(end(Some(86_400_000)), "1970-01-02T00:00:00Z");
    assert_eq!(end(None), "");
}
