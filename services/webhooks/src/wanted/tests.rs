use folkmoot_wire::{RegionId, Slot, UserId};

use super::*;

#[test]
fn a_hook_gets_direct_chats_and_records_only_as_it_asks() {
    let user = |number| UserId::new(RegionId(1), Slot(2), [number; 11]);
    let all = [
        GroupId::new(RegionId(1), Slot(2), [3; 11]),
        GroupId::direct(&user(4), &user(5)),
        GroupId::audit_log(RegionId(1)),
    ];
    let gets = |groups: &[GroupId], without_direct_chats| {
        let wanted = Wanted::of(&Hook {
            groups: groups.iter().map(GroupId::to_bytes).collect(),
            without_direct_chats,
            ..Hook::default()
        });
        all.map(|group| wanted.has_group(&group))
    };
    assert_eq!(gets(&[], true), [true, false, false]);
    assert_eq!(gets(&[], false), [true, true, false]);
    assert_eq!(gets(&all[1..], false), [false, true, true]);
}

#[test]
fn a_hook_gets_no_rekeys_and_treats_an_encrypted_chat_as_direct() {
    let user = |number| UserId::new(RegionId(1), Slot(2), [number; 11]);
    let chat = GroupId::encrypted_direct(&user(4), &user(5));
    let gets = |kind: Kind, without_direct_chats| {
        let wanted = Wanted::of(&Hook {
            without_direct_chats,
            ..Hook::default()
        });
        let header = EntryHeader {
            kind: kind as i32,
            ..EntryHeader::default()
        };
        wanted.has(&chat, &header)
    };
    assert!(gets(Kind::Message, false));
    assert!(!gets(Kind::Message, true));
    assert!(!gets(Kind::Rekey, false));
}

#[test]
fn a_hook_gets_only_the_rows_that_it_names_and_only_of_its_groups() {
    let user = |number| UserId::new(RegionId(1), Slot(2), [number; 11]);
    let group = GroupId::new(RegionId(1), Slot(2), [3; 11]);
    let (direct, own) = (GroupId::direct(&user(4), &user(5)), user(4).self_group());
    let gets = |kinds: &[&str], without_direct_chats| {
        let wanted = Wanted::of(&Hook {
            kinds: kinds.iter().map(|kind| (*kind).to_owned()).collect(),
            without_direct_chats,
            ..Hook::default()
        });
        let rows = [
            (group, RowKind::Cursor),
            (direct, RowKind::Cursor),
            (own, RowKind::Cursor),
            (direct, RowKind::Contact),
            (own, RowKind::Contact),
        ];
        rows.map(|(group, kind)| wanted.has_rows(&group, kind))
    };
    assert_eq!(gets(&[], false), [false; 5]);
    assert_eq!(gets(&[READ], true), [true, false, false, false, false]);
    assert_eq!(
        gets(&[READ, BLOCK], false),
        [true, true, false, false, true]
    );
}
