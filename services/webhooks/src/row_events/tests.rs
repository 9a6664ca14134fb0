use folkmoot_wire::proto::{MemberAuthority, MemberSelf, MemberValue};
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::group::Member;

fn user(number: u8) -> UserId {
    UserId::new(RegionId(1), Slot(2), [number; 11])
}

/// A member who has joined at the entry 2, and sees the entries from `visible_from` on.
fn member(number: u8, visible_from: u64, muted: bool) -> Member {
    let authority = MemberAuthority {
        visible_from,
        cursor_base: 2,
        ..MemberAuthority::default()
    };
    let own = MemberSelf {
        muted,
        ..MemberSelf::default()
    };
    Member {
        user: user(number),
        sub: Some(format!("sub-{number}")),
        row: MemberValue {
            authority: Some(authority),
            self_: Some(own),
        },
    }
}

#[test]
fn a_read_names_the_group_and_its_other_members_unless_the_receipt_is_hidden() {
    let id = GroupId::new(RegionId(1), Slot(2), [9; 11]);
    let group = Group {
        value: GroupValue {
            key: "listing-7".to_owned(),
            data: r#"{"price":5}"#.to_owned(),
            ..GroupValue::default()
        },
        members: Some(vec![
            member(1, 0, false),
            member(2, 0, true),
            member(3, 6, false),
        ]),
    };
    let cursor = |seq, hidden| CursorValue {
        seq,
        count: 1,
        at_all: 0,
        hidden,
    };
    let (event_id, json) = read(id, &group, user(1), cursor(5, 0)).expect("an event");
    assert_eq!(event_id, format!("{id}-read-{}-5", user(1)));
    assert_eq!(json["type"], "folkmoot.read");
    let data = &json["data"];
    assert_eq!([&data["sub"], &data["group_key"]], ["sub-1", "listing-7"]);
    assert_eq!(data["group_data"], json!({ "price": 5 }));
    let recipient = json!({ "user": user(2).to_string(), "sub": "sub-2", "muted": true });
    assert_eq!(data["recipients"], json!([recipient]));

    assert_eq!(read(id, &group, user(1), cursor(5, 1)), None, "hidden");
    assert_eq!(read(id, &group, user(1), cursor(2, 0)), None, "the join");
    assert_eq!(read(id, &group, user(4), cursor(5, 0)), None, "no member");
}

#[test]
fn a_contact_without_a_recent_block_makes_no_event() {
    let row = |blocked_hlc| Row {
        key: RowKey::Contact(user(1)).to_bytes(),
        value: Some(Content::Contact(ContactValue {
            blocked_hlc,
            ..ContactValue::default()
        })),
    };
    let stamp = 1 << 60;
    assert!(may_be_new(&row(stamp), hlc_millis(stamp)));
    assert!(!may_be_new(&row(stamp), hlc_millis(stamp) + 1));
    assert!(!may_be_new(&row(0), 1));
}

#[test]
fn the_event_of_an_erased_user_has_the_sub_but_no_profile() {
    let person = PersonValue {
        sub: "ann".to_owned(),
        name: "Zerlina".to_owned(),
        status: "Zerlina is away".to_owned(),
        data: r#"{"shop":"Zerlina"}"#.to_owned(),
        erased_ms: 1,
        ..PersonValue::default()
    };
    let (_, json) = changed(user(1), &person);
    assert_eq!(json["data"]["sub"], "ann");
    assert_eq!(json["data"]["erased"], true);
    assert!(!json.to_string().contains("Zerlina"), "{json}");
}

#[test]
fn a_cursor_at_a_migrated_message_is_no_read_even_after_the_message_is_deleted() {
    let header = |said_ms| EntryHeader {
        said_ms,
        ..EntryHeader::default()
    };
    let migrated = GroupValue {
        imported_messages: 1,
        ..GroupValue::default()
    };
    assert!(may_be_imported(Some(&header(5)), &migrated));
    assert!(may_be_imported(None, &migrated));
    assert!(!may_be_imported(Some(&header(0)), &migrated));
    assert!(!may_be_imported(None, &GroupValue::default()));
}
