use std::assert_matches;

use bytes::Bytes;
use folkmoot_crdt::note::Note;
use folkmoot_storage::log;
use folkmoot_wire::content_types::ContentType;
use folkmoot_wire::limits::erasure::REMOVED_MEMBERS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    AddScheduled, Append, CreateBody, EditNote, FenceCuts, ForApplication, ForgetUser, GroupKind,
    HoldCheck, Invite, Kind, RecallAll, RemoveItems, RemoveNote, ScheduledMessage, SetInvite,
    SetSticker, Sticker, SweptTimes, TakeDown, WriteNote, outcome, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, UserId, version};

use crate::testing::{Got, Home, START_MS, check_laws, got, group, user};

const LATER_MS: u64 = START_MS + 3_600_000;

fn ann() -> UserId {
    user(1)
}

/// Ann owns a group with one other member.
fn home(apply_version: u32) -> Home {
    let mut home = Home::at(apply_version);
    home.open_group(group(1), ann(), &[user(2)]);
    home
}

fn run(home: &mut Home, id: GroupId, op: Op) -> Got {
    let outcome = home.quiet(Some(id), op);
    check_laws(&*home.store);
    got(&outcome)
}

fn write_note(home: &Home, id: GroupId, by: UserId) -> Op {
    let changes = match home.row(id, RowKey::Note(7)) {
        Some(row::Value::Note(note)) => note.changes,
        _ => Vec::new(),
    };
    let mut note = Note::load(&changes).unwrap();
    let change = note.splice(&home.index.to_be_bytes(), (0, 0), "spam");
    Op::EditNote(EditNote {
        user: by.to_bytes(),
        write: Some(WriteNote {
            id: 7,
            generation: u64::from(!changes.is_empty()),
            changes: vec![change.unwrap().unwrap().into()],
            write: home.index,
            ..WriteNote::default()
        }),
    })
}

fn set_sticker(by: UserId, emoji: bool, removed: bool) -> Op {
    Op::SetSticker(SetSticker {
        user: by.to_bytes(),
        sticker: Some(Sticker {
            name: "spam".into(),
            object: Bytes::from_static(b"picture"),
            emoji,
            ..Sticker::default()
        }),
        removed,
        hold_check: None,
    })
}

/// Ann makes one thing. A message gets the seq 3.
fn make(home: &mut Home, id: GroupId, content_type: ContentType) {
    let op = match content_type {
        ContentType::Message => Op::Append(home.fresh(ann(), Kind::Message)),
        ContentType::WebhookPost => Op::ForApplication(ForApplication {
            append: Some(Append {
                sender: Bytes::new(),
                ..home.fresh(ann(), Kind::Message)
            }),
            webhook_name: "build".into(),
            webhook_by: ann().to_bytes(),
            ..ForApplication::default()
        }),
        ContentType::Scheduled => Op::AddScheduled(AddScheduled {
            user: ann().to_bytes(),
            message: Some(ScheduledMessage {
                id: 1,
                at_ms: LATER_MS,
                ..ScheduledMessage::default()
            }),
        }),
        ContentType::Note => write_note(home, id, ann()),
        ContentType::Sticker | ContentType::Emoji => {
            set_sticker(ann(), content_type == ContentType::Emoji, false)
        }
        ContentType::GroupProfile => Op::SetInvite(SetInvite {
            user: ann().to_bytes(),
            invite: Some(Invite {
                user: user(3).to_bytes(),
                until_ms: LATER_MS,
                ..Invite::default()
            }),
            ..SetInvite::default()
        }),
    };
    run(home, id, op);
    assert!(is_there(home, id, content_type), "{content_type:?}");
}

fn is_there(home: &Home, id: GroupId, content_type: ContentType) -> bool {
    let key = match content_type {
        ContentType::Message | ContentType::WebhookPost => {
            let entry = log::read_entry(&*home.store, &id, 3).unwrap();
            return entry.is_some() && home.head(id).seq == 3;
        }
        ContentType::Scheduled => RowKey::Scheduled(ann()),
        ContentType::Note => RowKey::Note(7),
        ContentType::Sticker | ContentType::Emoji => RowKey::Stickers,
        ContentType::GroupProfile => RowKey::Invites,
    };
    match home.row(id, key) {
        Some(row::Value::Scheduled(value)) => !value.messages.is_empty(),
        Some(row::Value::Note(value)) => !value.deleted,
        Some(row::Value::Stickers(value)) => !value.stickers.is_empty(),
        Some(row::Value::Invites(value)) => !value.invites.is_empty(),
        _ => false,
    }
}

fn sweep(home: &mut Home, of: UserId, since_ms: u64, is_held: bool) {
    let op = Op::RecallAll(RecallAll {
        user: of.to_bytes(),
        seqs: vec![3],
        items: Some(SweptTimes {
            since_ms,
            until_ms: u64::MAX,
        }),
        hold_check: Some(HoldCheck {
            whole_group: is_held,
            ..HoldCheck::default()
        }),
        ..RecallAll::default()
    });
    assert_eq!(run(home, group(1), op), Got::Done);
}

#[test]
fn a_sweep_removes_each_kind_of_its_user_from_its_apply_version_on() {
    for apply_version in [version::APPLY_16, version::APPLY_17] {
        for &content_type in ContentType::ALL {
            let mut home = home(apply_version);
            make(&mut home, group(1), content_type);
            sweep(&mut home, user(2), 0, false);
            assert!(is_there(&home, group(1), content_type), "{content_type:?}");
            sweep(&mut home, ann(), 0, false);
            let stays = apply_version < version::APPLY_17 && content_type != ContentType::Message;
            assert_eq!(
                is_there(&home, group(1), content_type),
                stays,
                "{content_type:?}"
            );
        }
    }
}

#[test]
fn a_sweep_spares_what_is_older_held_or_shared_and_a_moderator_removes_it() {
    let mut home = home(version::APPLY_17);
    let kinds = [ContentType::Note, ContentType::Emoji];
    let left = |home: &Home| kinds.map(|content_type| is_there(home, group(1), content_type));
    for content_type in kinds {
        make(&mut home, group(1), content_type);
    }
    sweep(&mut home, ann(), LATER_MS, false);
    sweep(&mut home, ann(), 0, true);
    assert_eq!(left(&home), [true, true]);

    let shared = write_note(&home, group(1), user(2));
    assert_eq!(run(&mut home, group(1), shared), Got::Done);
    sweep(&mut home, ann(), 0, false);
    assert_eq!(left(&home), [true, false]);

    make(&mut home, group(1), ContentType::Emoji);
    // A hold of the group, of a member, and of a stranger.
    for (whole_group, held, stays) in [(true, 9, true), (false, 2, true), (false, 9, false)] {
        let remove = Op::RemoveItems(RemoveItems {
            notes: vec![7],
            stickers: vec![Bytes::from_static(b"picture")],
            hold_check: Some(HoldCheck {
                whole_group,
                users: vec![user(held).to_bytes()],
                ..HoldCheck::default()
            }),
        });
        assert_eq!(run(&mut home, group(1), remove), Got::Done);
        assert_eq!(left(&home), [stays, stays]);
    }
}

#[test]
fn a_hold_keeps_the_items_of_an_author_whose_member_row_is_gone() {
    let mut home = home(version::APPLY_17);
    let (id, author) = (group(1), user(2));
    for op in [
        write_note(&home, id, author),
        set_sticker(author, false, false),
    ] {
        assert_eq!(run(&mut home, id, op), Got::Done);
    }
    let leave = home.fresh(author, Kind::Leave);
    assert_matches!(home.one(id, leave), Got::Seq(_));
    let collect = home.collectable(id);
    home.run(vec![collect]);
    assert!(home.row(id, RowKey::Member(author)).is_none());
    let hold_check = Some(HoldCheck {
        users: vec![author.to_bytes()],
        ..HoldCheck::default()
    });
    let sweep = Op::RecallAll(RecallAll {
        user: author.to_bytes(),
        items: Some(SweptTimes {
            since_ms: 0,
            until_ms: u64::MAX,
        }),
        hold_check: hold_check.clone(),
        ..RecallAll::default()
    });
    let remove = Op::RemoveItems(RemoveItems {
        notes: vec![7],
        stickers: vec![Bytes::from_static(b"picture")],
        hold_check,
    });
    for op in [sweep, remove] {
        assert_eq!(run(&mut home, id, op), Got::Done);
        assert!(
            is_there(&home, id, ContentType::Note) && is_there(&home, id, ContentType::Sticker)
        );
    }
}

#[test]
fn either_side_of_a_direct_chat_deletes_also_after_an_erasure() {
    let (mut home, id) = (home(version::APPLY_17), GroupId::direct(&ann(), &user(2)));
    let body = CreateBody {
        kind: GroupKind::Direct as i32,
        ..CreateBody::default()
    };
    let created = home.act(id, Kind::Create, ann(), user(2), &body);
    assert_eq!(created, Got::Seq(1));
    make(&mut home, id, ContentType::Note);
    make(&mut home, id, ContentType::Sticker);
    let forget = Op::ForgetUser(ForgetUser {
        user: ann().to_bytes(),
        ..ForgetUser::default()
    });
    assert_eq!(run(&mut home, id, forget), Got::Done);
    let remove_note = Op::RemoveNote(RemoveNote {
        user: user(2).to_bytes(),
        id: 7,
        hold_check: None,
    });
    for (content_type, op) in [
        (ContentType::Note, remove_note),
        (ContentType::Sticker, set_sticker(user(2), false, true)),
    ] {
        assert_eq!(run(&mut home, id, op), Got::Done);
        assert!(!is_there(&home, id, content_type), "{content_type:?}");
    }
}

fn holding(whole_group: bool, person: u8, meta_version: u64) -> HoldCheck {
    HoldCheck {
        meta_version,
        whole_group,
        users: vec![user(person).to_bytes()],
        ..HoldCheck::default()
    }
}

fn delete(
    home: &mut Home,
    id: GroupId,
    by: UserId,
    content_type: ContentType,
    check: HoldCheck,
) -> Got {
    let op = match content_type {
        ContentType::Note => Op::RemoveNote(RemoveNote {
            user: by.to_bytes(),
            id: 7,
            hold_check: Some(check),
        }),
        _ => Op::SetSticker(SetSticker {
            user: by.to_bytes(),
            sticker: Some(Sticker {
                name: "spam".into(),
                ..Sticker::default()
            }),
            removed: true,
            hold_check: Some(check),
        }),
    };
    run(home, id, op)
}

#[test]
fn members_delete_nothing_that_is_held() {
    let direct = GroupId::direct(&ann(), &user(2));
    for (id, by) in [(group(1), ann()), (direct, user(2))] {
        let mut home = home(version::APPLY_17);
        let body = CreateBody {
            kind: GroupKind::Direct as i32,
            ..CreateBody::default()
        };
        let created = home.act(direct, Kind::Create, ann(), user(2), &body);
        assert_eq!(created, Got::Seq(1));
        home.quiet(None, Op::FenceCuts(FenceCuts { meta_version: 5 }));
        for content_type in [ContentType::Note, ContentType::Sticker] {
            make(&mut home, id, content_type);
            // A hold of the group, of each member, and one that the proposer may not know.
            for (check, code) in [
                (holding(true, 9, 5), Code::Forbidden),
                (holding(false, 1, 5), Code::Forbidden),
                (holding(false, 2, 5), Code::Forbidden),
                (holding(false, 9, 4), Code::Busy),
            ] {
                assert_eq!(
                    delete(&mut home, id, by, content_type, check),
                    Got::No(code)
                );
                assert!(is_there(&home, id, content_type), "{content_type:?}");
            }
            let of_stranger = holding(false, 9, 5);
            assert_eq!(
                delete(&mut home, id, by, content_type, of_stranger),
                Got::Done
            );
            assert!(!is_there(&home, id, content_type), "{content_type:?}");
        }
    }
}

#[test]
fn an_earlier_apply_version_ignores_the_holds_of_items() {
    let mut home = home(version::APPLY_16);
    for content_type in [ContentType::Note, ContentType::Sticker] {
        make(&mut home, group(1), content_type);
        let check = holding(true, 9, 0);
        assert_eq!(
            delete(&mut home, group(1), ann(), content_type, check),
            Got::Done
        );
        assert!(!is_there(&home, group(1), content_type), "{content_type:?}");
    }
}

#[test]
fn an_erasure_empties_a_personal_group_only_after_its_hold() {
    for content_type in [ContentType::Note, ContentType::Sticker] {
        let (mut home, id) = (home(version::APPLY_17), group(2));
        let body = CreateBody {
            kind: GroupKind::Group as i32,
            name: "Saved".into(),
            member_cap: 1,
            ..CreateBody::default()
        };
        assert_eq!(home.act(id, Kind::Create, ann(), ann(), &body), Got::Seq(1));
        make(&mut home, id, content_type);
        for (is_held, answer) in [(true, Got::No(Code::Forbidden)), (false, Got::Done)] {
            let forget = Op::ForgetUser(ForgetUser {
                user: ann().to_bytes(),
                hold_check: Some(holding(is_held, 9, 0)),
                ..ForgetUser::default()
            });
            assert_eq!(run(&mut home, id, forget), answer);
            assert_eq!(
                is_there(&home, id, content_type),
                is_held,
                "{content_type:?}"
            );
        }
    }
}

#[test]
fn a_takedown_removes_the_name_and_all_members_in_steps() {
    let mut home = home(version::APPLY_17);
    for number in 0..REMOVED_MEMBERS {
        home.join(group(1), user(3 + number as u8));
    }
    let early = run(&mut home, group(1), Op::TakeDown(TakeDown::default()));
    assert_eq!(early, Got::No(Code::Invalid));
    let dissolved = home.on(group(1), Kind::Dissolve, ann(), 0);
    assert_matches!(dissolved, Got::Seq(_));

    let mut from = Bytes::new();
    for is_last in [false, true] {
        let step = Op::TakeDown(TakeDown { from });
        let Some(outcome::Result::Swept(swept)) = home.quiet(Some(group(1)), step).result else {
            panic!("refused");
        };
        from = swept.next;
        assert_eq!(from.is_empty(), is_last);
    }
    let value = home.group_value(group(1));
    assert_eq!((value.name.as_str(), value.member_count), ("", 0));
    check_laws(&*home.store);
}
