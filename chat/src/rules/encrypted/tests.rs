use bytes::Bytes;
use folkmoot_wire::entry::{APPEND_EXPIRING, APPEND_SETTINGS};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{
    AddHistory, AddScheduled, ChangeBots, CreateBody, CutLog, EditNote, ForApplication, ForgetUser,
    GroupKind, KeyCopy, Leaf, ProfileBody, React, Reaction, RecallAll, RekeyBody, SetContact,
    SetOwn, SetSticker, Tell, WriteNote, cut_log,
};
use folkmoot_wire::{RegionId, Slot, limits, version};
use prost::Message;

use super::*;
use crate::rules::contacts::tests::deliver;
use crate::testing::{Got, Home, check_laws, got, group, open_body, user};

pub(crate) const FORBIDDEN: Got = Got::No(Code::Forbidden);
pub(crate) const INVALID: Got = Got::No(Code::Invalid);
pub(crate) const OLD_KEY: Got = Got::No(Code::OldKey);
pub(crate) const REKEY_FIRST: Got = Got::No(Code::RekeyFirst);

/// An encrypted conversation. Users are numbers, and a leaf is a user and a device.
pub(crate) struct Chat {
    pub(crate) home: Home,
    pub(crate) id: GroupId,
}

fn encrypted_id() -> GroupId {
    GroupId::new_encrypted(RegionId(1), Slot(9), [9; 11])
}

fn check_of(key: u64) -> u64 {
    key + 1_000
}

#[track_caller]
pub(crate) fn seq(got: Got) -> u64 {
    match got {
        Got::Seq(seq) => seq,
        other => panic!("no new entry: {other:?}"),
    }
}

impl Chat {
    /// An open group of user 1 with the members 2 and 3, before its first key.
    pub(crate) fn without_keys() -> Self {
        let (mut home, id) = (Home::at(version::APPLY_12), encrypted_id());
        home.raise(version::APPLY_16);
        home.open_group(id, user(1), &[user(2), user(3)]);
        Self { home, id }
    }

    /// Like `without_keys`, but after entry 4, which gives key 1 to device 1 of each member.
    pub(crate) fn of_three() -> Self {
        let mut chat = Self::without_keys();
        assert_eq!(chat.rekey(1, &[(1, 1), (2, 1), (3, 1)], &[]), Got::Seq(4));
        chat
    }

    /// The chat of the users 1 and 2 at this home, with key 1.
    pub(crate) fn direct(mut home: Home) -> Self {
        let id = GroupId::encrypted_direct(&user(1), &user(2));
        let body = CreateBody {
            kind: GroupKind::Direct as i32,
            ..CreateBody::default()
        };
        home.raise(version::APPLY_16);
        seq(home.act(id, Kind::Create, user(1), user(2), &body));
        let mut chat = Self { home, id };
        seq(chat.rekey(1, &[(1, 1), (2, 1)], &[]));
        chat
    }

    pub(crate) fn keys(&self) -> GroupKeysValue {
        match self.home.row(self.id, RowKey::GroupKeys) {
            Some(Value::GroupKeys(keys)) => keys,
            other => panic!("no keys: {other:?}"),
        }
    }

    pub(crate) fn has_copy(&self, who: u8, key: u64) -> bool {
        let row = self.home.row(self.id, RowKey::KeyCopies(key));
        matches!(row, Some(Value::KeyCopies(row)) if row.copy_for(key, &user(who)).is_some())
    }

    /// The next rekey after `alter`. It offers copies to the users 1 to 40.
    pub(crate) fn prepare(
        &mut self,
        by: u8,
        added: &[(u8, u64)],
        removed: &[(u8, u64)],
        alter: impl FnOnce(&mut RekeyBody, &mut EncryptedParts),
    ) -> Append {
        let leaf = |&(who, device): &(u8, u64)| Leaf {
            user: user(who).to_bytes(),
            device,
        };
        let keys = self.keys();
        let mut body = RekeyBody {
            number: keys.number + 1,
            added: added.iter().map(leaf).collect(),
            removed: removed.iter().map(leaf).collect(),
            check: check_of(keys.number + 1),
            previous_check: keys.check,
            ..RekeyBody::default()
        };
        let copy = |who| KeyCopy {
            user: user(who).to_bytes(),
            history: 1,
            copy: vec![who; 80].into(),
        };
        let mut parts = EncryptedParts {
            info: "info".into(),
            tree: "tree".into(),
            copies: (1..=40).map(copy).collect(),
            ..EncryptedParts::default()
        };
        alter(&mut body, &mut parts);
        Append {
            body: body.encode_to_vec().into(),
            encrypted: Some(Box::new(parts)),
            sender_name: "Ann".to_owned(),
            ..self.home.fresh(user(by), Kind::Rekey)
        }
    }

    pub(crate) fn rekey(&mut self, by: u8, added: &[(u8, u64)], removed: &[(u8, u64)]) -> Got {
        let rekey = self.prepare(by, added, removed, |_, _| {});
        self.send(rekey)
    }

    pub(crate) fn message(&mut self, by: u8, key: u64) -> Append {
        let parts = EncryptedParts {
            key,
            key_check: check_of(key),
            ..EncryptedParts::default()
        };
        Append {
            cipher: Cipher::Mls as i32,
            body: format!("a box of key {key}").into(),
            encrypted: Some(Box::new(parts)),
            ..self.home.fresh(user(by), Kind::Message)
        }
    }

    pub(crate) fn say(&mut self, by: u8, key: u64) -> Got {
        let message = self.message(by, key);
        self.send(message)
    }

    pub(crate) fn send(&mut self, append: Append) -> Got {
        self.home.one(self.id, append)
    }

    pub(crate) fn act(&mut self, kind: Kind, by: u8, subject: u8) -> Got {
        self.home.act(self.id, kind, user(by), user(subject), &())
    }

    pub(crate) fn run(&mut self, op: Op) -> Got {
        got(&self.home.quiet(Some(self.id), op))
    }

    fn set(&mut self, change: SettingsChange) -> Got {
        let append = Append {
            kind: change.append_kind(),
            body: ProfileBody {
                settings: Some(change),
                changes: Vec::new(),
            }
            .encode_to_vec()
            .into(),
            ..self.home.fresh(user(1), Kind::Profile)
        };
        self.send(append)
    }

    fn header(&self, seq: u64) -> folkmoot_wire::proto::EntryHeader {
        let entry = folkmoot_storage::log::read_entry(&*self.home.store, &self.id, seq);
        entry.unwrap().unwrap().decode_header().unwrap()
    }
}

#[test]
fn nothing_readable_enters() {
    let mut chat = Chat::of_three();
    let message = seq(chat.say(1, 1));
    for kind in [Kind::Message, Kind::Action, Kind::Notice, Kind::Edit] {
        assert_eq!(chat.home.on(chat.id, kind, user(1), message), FORBIDDEN);
        assert_eq!(
            chat.home.on(chat.id, kind, user(9), message),
            Got::No(Code::NotFound)
        );
    }
    assert_eq!(chat.act(Kind::Profile, 1, 1), FORBIDDEN);
    assert_eq!(
        chat.set(SettingsChange {
            topic: Some("tea".to_owned()),
            ..SettingsChange::default()
        }),
        FORBIDDEN
    );
    let owner = || user(1).to_bytes();
    let for_application = |append| {
        Op::ForApplication(ForApplication {
            append: Some(append),
            ..ForApplication::default()
        })
    };
    for op in [
        for_application(chat.message(1, 1)),
        for_application(chat.prepare(1, &[], &[], |_, _| {})),
        Op::EditNote(EditNote {
            user: owner(),
            write: Some(WriteNote::default()),
        }),
        Op::SetSticker(SetSticker {
            user: owner(),
            ..SetSticker::default()
        }),
        Op::AddScheduled(AddScheduled {
            user: owner(),
            message: None,
        }),
        Op::Tell(Tell {
            user: user(2).to_bytes(),
            sender: owner(),
            ..Tell::default()
        }),
        Op::ChangeBots(ChangeBots::default()),
        Op::AddHistory(AddHistory::default()),
    ] {
        assert_eq!(chat.run(op.clone()), FORBIDDEN, "{op:?}");
    }
    chat.home.raise(version::APPLY_18);
    let migrate = Op::MigrateMessages(folkmoot_wire::proto::MigrateMessages::default());
    assert_eq!(chat.run(migrate), FORBIDDEN);
    assert_eq!(chat.home.head(chat.id).seq, message);
}

#[test]
fn timers_edits_pins_reactions_and_recalls_work() {
    let mut chat = Chat::of_three();
    let timed = Append {
        kind: Kind::Message as i32 | APPEND_EXPIRING,
        keep_ms: 60_000,
        ..chat.message(2, 1)
    };
    let target = seq(chat.send(timed));
    let header = chat.header(target);
    assert_eq!(
        (header.key, header.erase_at_ms - header.hlc_ms()),
        (1, 60_000)
    );
    seq(chat.rekey(1, &[(1, 2)], &[(1, 1)]));
    for (key, expected) in [(1, OLD_KEY), (2, Got::Seq(7))] {
        let edit = Append {
            kind: Kind::Edit as i32,
            target,
            ..chat.message(2, key)
        };
        assert_eq!(chat.send(edit), expected);
    }
    seq(chat.set(SettingsChange {
        pin: target,
        ..SettingsChange::default()
    }));
    for (more, expected) in [(0, Got::Done), (1, INVALID)] {
        let emoji = "A".repeat(limits::keys::REACTION_MAX + more);
        let reaction = Some(Reaction {
            emoji,
            hlc: 1,
            removed: false,
        });
        assert_eq!(
            chat.run(Op::React(React {
                user: user(3).to_bytes(),
                seq: target,
                reaction
            })),
            expected
        );
    }
    // A recall needs no key.
    seq(chat.act(Kind::Leave, 3, 3));
    seq(chat.home.on(chat.id, Kind::Recall, user(2), target));
    check_laws(&*chat.home.store);
}

#[test]
fn a_key_from_before_a_restored_backup_is_refused() {
    let mut chat = Chat::of_three();
    assert_eq!(chat.say(1, 2), OLD_KEY);
    seq(chat.rekey(1, &[(1, 2)], &[]));
    for key in [1, 2] {
        let mut message = chat.message(1, key);
        message.encrypted.as_mut().unwrap().key_check += 7;
        assert_eq!(chat.send(message), OLD_KEY);
        seq(chat.say(1, key));
    }
}

#[test]
fn a_message_that_is_encrypted_again_stands_once() {
    let mut chat = Chat::of_three();
    let (earlier, first) = (chat.message(1, 1), chat.message(1, 1));
    let before_ban = seq(chat.send(earlier.clone()));
    seq(chat.act(Kind::Ban, 1, 3));
    assert_eq!(chat.send(earlier), Got::Again(before_ban));
    assert_eq!(chat.send(first.clone()), REKEY_FIRST);
    seq(chat.rekey(2, &[], &[(3, 1)]));
    assert_eq!(chat.send(first.clone()), OLD_KEY);
    let second = Append {
        client_msg_id: first.client_msg_id.clone(),
        ..chat.message(1, 2)
    };
    let entry = seq(chat.send(second));
    // A region that was cut off hands the first form over.
    assert_eq!(chat.send(first), Got::Again(entry));
}

#[test]
fn a_group_stays_small_and_hides_its_past() {
    let mut chat = Chat::of_three();
    let value = chat.home.group_value(chat.id);
    assert_eq!((value.member_cap, value.history_from_join), (MEMBERS, true));
    let member_cap = MEMBERS + 1;
    assert_eq!(
        chat.set(SettingsChange {
            member_cap: Some(member_cap),
            ..SettingsChange::default()
        }),
        INVALID
    );
    let other = GroupId::new_encrypted(RegionId(1), Slot(8), [8; 11]);
    assert_eq!(
        chat.home.create(
            other,
            user(1),
            CreateBody {
                member_cap,
                ..open_body()
            }
        ),
        INVALID
    );
}

#[test]
fn a_cut_keeps_the_copies_of_each_key_that_a_remaining_message_can_use() {
    let mut chat = Chat::of_three();
    seq(chat.set(SettingsChange {
        keep_ms: Some(1_000),
        ..SettingsChange::default()
    }));
    let second = seq(chat.rekey(1, &[(1, 2)], &[]));
    let late = seq(chat.say(2, 1));
    let third = seq(chat.rekey(1, &[], &[(1, 1)]));
    seq(chat.say(2, 3));
    chat.home.ms += 5_000;
    for (floor, first_kept) in [(2, 1), (second, 1), (late, 3), (third, 3)] {
        let cut = CutLog {
            step: Some(cut_log::Step::Floor(floor)),
            ..CutLog::default()
        };
        assert_eq!(chat.run(Op::CutLog(cut)), Got::Done);
        for key in 1..=3 {
            assert_eq!(
                chat.has_copy(2, key),
                key >= first_kept,
                "key {key}, floor {floor}"
            );
        }
    }
    seq(chat.say(2, 3));
    check_laws(&*chat.home.store);
}

#[test]
fn a_block_reaches_the_encrypted_chat_also_from_before_it() {
    let block = |home: &mut Home, blocked, hlc| {
        let set = SetContact {
            user: user(1).to_bytes(),
            blocked: Some(blocked),
            hlc,
            ..SetContact::default()
        };
        assert_eq!(
            got(&home.quiet(Some(user(2).self_group()), Op::SetContact(set))),
            Got::Done
        );
        deliver(home, None);
    };
    let mut home = Chat::without_keys().home;
    deliver(&mut home, None);
    block(&mut home, true, 1);
    let mut chat = Chat::direct(home);
    deliver(&mut chat.home, None);
    assert_eq!(chat.say(1, 1), Got::No(Code::Muted));
    block(&mut chat.home, false, 2);
    seq(chat.say(1, 1));
    block(&mut chat.home, true, 3);
    assert_eq!(chat.say(1, 1), Got::No(Code::Muted));
}

#[test]
fn an_erasure_ends_the_leaves_and_spares_the_rekeys() {
    let mut chat = Chat::of_three();
    let seqs = vec![seq(chat.rekey(2, &[(2, 2)], &[])), seq(chat.say(2, 2))];
    let rekey = chat.header(seqs[0]);
    assert_eq!(
        (rekey.nick.as_str(), rekey.key, rekey.countable),
        ("", 2, false)
    );
    let forget = ForgetUser {
        user: user(2).to_bytes(),
        ..ForgetUser::default()
    };
    assert_eq!(chat.run(Op::ForgetUser(forget)), Got::Done);
    let before = chat.home.head(chat.id).seq;
    let recall = RecallAll {
        user: user(2).to_bytes(),
        seqs: seqs.clone(),
        forgets: true,
        ..RecallAll::default()
    };
    assert_eq!(chat.run(Op::RecallAll(recall)), Got::Done);
    assert_eq!(chat.home.head(chat.id).seq, before + 1);
    assert_eq!(chat.header(before + 1).target, seqs[1]);
    assert_eq!(chat.say(1, 2), REKEY_FIRST);
}

#[test]
fn an_erasure_can_keep_an_encrypted_message_with_its_key() {
    let mut chat = Chat::of_three();
    chat.home.raise(version::APPLY_18);
    chat.home.maintain_indexes();
    let message = seq(chat.say(2, 1));
    let recall = RecallAll {
        user: user(2).to_bytes(),
        seqs: vec![message],
        forgets: true,
        keeps_before_ms: u64::MAX,
        ..RecallAll::default()
    };
    let mut expected = chat.header(message);
    assert_eq!(chat.run(Op::RecallAllKeepingMessages(recall)), Got::Done);
    (expected.nick, expected.anonymous) = (String::new(), true);
    assert_eq!(chat.header(message), expected);
    let entry = folkmoot_storage::log::read_entry(&*chat.home.store, &chat.id, message);
    assert_eq!(entry.unwrap().unwrap().body, "a box of key 1");
}

/// The voters of an older build know none of this, and all voters must write the same.
#[test]
fn a_shard_with_older_rules_answers_like_an_older_build() {
    let mut chat = Chat {
        home: Home::at(version::APPLY_12),
        id: group(1),
    };
    chat.home.raise(version::APPLY_16 - 1);
    chat.home.open_group(chat.id, user(1), &[]);
    deliver(&mut chat.home, None);
    assert_eq!(
        chat.home.create(encrypted_id(), user(1), open_body()),
        INVALID
    );
    let draft = SetOwn {
        group: encrypted_id().to_bytes(),
        draft: Some("A".repeat(limits::keys::DRAFT_MAX)),
        ..SetOwn::default()
    };
    let save =
        |home: &mut Home| got(&home.quiet(Some(user(1).self_group()), Op::SetOwn(draft.clone())));
    assert_eq!(save(&mut chat.home), INVALID);
    // The refusal of an unknown kind leaves no record of its id.
    let message = chat.message(1, 7);
    assert_eq!(
        chat.send(Append {
            kind: Kind::Rekey as i32,
            ..message.clone()
        }),
        INVALID
    );
    let entry = seq(chat.send(message));
    assert_eq!(chat.header(entry).key, 0);
    // Settings whose picture has a number in the field `key`.
    let settings = Append {
        kind: APPEND_SETTINGS,
        body: Bytes::from_static(&[0x12, 5, 0x52, 3, 0xa0, 0x0b, 1]),
        ..chat.home.fresh(user(1), Kind::Profile)
    };
    assert_eq!(chat.send(settings), Got::Done);

    chat.home.raise(version::APPLY_16);
    assert_eq!(save(&mut chat.home), Got::Done);
    assert_eq!(chat.act(Kind::Rekey, 1, 1), FORBIDDEN);
}

#[test]
fn an_encrypted_group_cannot_be_watched() {
    let mut chat = Chat::of_three();
    chat.home.raise(version::APPLY_17);
    let change = SettingsChange {
        watchable: Some(true),
        ..SettingsChange::default()
    };
    assert_eq!(chat.set(change), FORBIDDEN);
}
