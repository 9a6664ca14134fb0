use std::assert_matches;

use bytes::Bytes;
use folkmoot_crdt::digest::RowSetDigest;
use folkmoot_crdt::profile::Profile;
use proptest::prelude::{any, prop_assert, prop_assert_eq, proptest};
use proptest::sample::select;
use proptest::strategy::{Just, Strategy};
use prost::Message;

use super::{
    RowError, RowKey, fingerprint, fingerprint_input, is_tombstone, may_be_tombstone, merge,
};
use crate::id::IdError;
use crate::proto::row::Value;
use crate::proto::{
    AccountSession, AccountValue, ApplicantValue, BotsValue, ContactHalf, ContactValue,
    CredentialsValue, CursorValue, GroupValue, Head, Invite, InvitesValue, ListedValue,
    MemberAuthority, MemberSelf, MemberValue, OwnValue, PacketValue, PaymentValue, PersonValue,
    PollValue, PushDevice, PushValue, Reaction, ReactionCount, ReactionValue, ReactionsValue, Row,
    SessionsValue,
};
use crate::proto::{NoteValue, ScheduledValue, Sticker, StickersValue};
use crate::{GroupId, RegionId, Slot, UserId};

fn user(unique: u8) -> UserId {
    UserId::new(RegionId(1), Slot(2), [unique; 11])
}

fn keys() -> Vec<RowKey> {
    vec![
        RowKey::Group,
        RowKey::Profile,
        RowKey::Member(user(1)),
        RowKey::Cursor(user(1)),
        RowKey::Listed(user(1).self_group()),
        RowKey::Person,
        RowKey::Contact(user(1)),
        RowKey::Own(user(1).self_group()),
        RowKey::Reactions(7),
        RowKey::Reaction(7, user(1)),
        RowKey::Account,
        RowKey::Payment([7; 16]),
        RowKey::Invites,
        RowKey::Applicant(user(1)),
        RowKey::Push,
        RowKey::Bots,
        RowKey::Credentials,
        RowKey::Sessions,
        RowKey::Timer(9, 7),
        RowKey::LateImport(9, 7),
        RowKey::SourceId(7),
        RowKey::Delivered(user(1)),
        RowKey::Note(7),
        RowKey::Stickers,
        RowKey::Scheduled(user(1)),
        RowKey::NoteVersions(7),
        RowKey::Departure(user(1).self_group()),
        RowKey::Pair(user(2), user(1).self_group()),
        RowKey::GroupKeys,
        RowKey::KeyCopies(7),
        RowKey::Devices,
        RowKey::OwnKeys,
        RowKey::KeyTree,
        RowKey::Case(user(1).self_group(), 7),
        RowKey::CasePlace(0, 7),
        RowKey::AuthorCases(user(1)),
        RowKey::CaseCount,
        RowKey::AwaitedFile(crate::ObjectId::new(crate::NodeId(1), [7; 16])),
        RowKey::SentFile(9, crate::ObjectId::new(crate::NodeId(1), [7; 16])),
        RowKey::Sweep,
        RowKey::Forgotten(user(1)),
        RowKey::Trace(user(1).self_group(), user(2)),
        RowKey::Part(7),
        RowKey::Links(0, 7),
        RowKey::StalePart(7),
        RowKey::Followed(user(1)),
        RowKey::Followers(7),
        RowKey::MentionsOfAll,
    ]
}

/// A profile with some of a few changes. The same mask always gives the same profile.
fn profile(mask: u8) -> Bytes {
    let mut all = Profile::new();
    for bit in 0..3u8 {
        if mask & (1 << bit) != 0 {
            let mut one = Profile::new();
            let changes = one
                .edit(&[bit], |e| {
                    e.pin(u64::from(bit))?;
                    e.set_name(&format!("name {bit}"))
                })
                .unwrap();
            all.apply(&changes, 10_000).unwrap();
        }
    }
    Bytes::from(all.save())
}

/// Values that match the kind of `key`. Small value ranges often produce equal seqs with
/// different content.
fn value(key: RowKey) -> impl Strategy<Value = Value> {
    (
        0u64..3,
        0u64..3,
        0i32..4,
        "[ab]{0,2}",
        any::<[bool; 4]>(),
        0u8..8,
        0u64..2,
    )
        .prop_map(
            move |(seq, other, number, name, flags, mask, quiet)| match key {
                RowKey::Group => Value::Group(GroupValue {
                    seq,
                    kind: number,
                    dissolved: flags[0],
                    name,
                    member_count: other as u32,
                    quiet,
                    ..Default::default()
                }),
                RowKey::Profile => Value::Profile(profile(mask)),
                RowKey::Member(_) => Value::Member(MemberValue {
                    authority: flags[3].then_some(MemberAuthority {
                        seq,
                        status: number,
                        role: number,
                        muted_until_ms: other,
                        blocked_until_ms: u64::from(mask),
                        visible_from: 0,
                        quiet,
                        cursor_base: other,
                        posted_ms: other / 2,
                        changed_seq: other / 3,
                        only_added: flags[1],
                        banned_until_ms: other / 4,
                        banned_as_member: flags[2],
                        added_by_team: flags[0].then_some(flags[1]),
                        removed_by_team: flags[2],
                        left_by_deletion: flags[1],
                        removed_from_call: other / 5,
                    }),
                    self_: flags[2].then_some(MemberSelf {
                        hlc: other,
                        node: mask.into(),
                        nick: name,
                        muted: flags[0],
                        pinned: flags[1],
                        hidden: false,
                        notify: number,
                    }),
                }),
                RowKey::Cursor(_) => Value::Cursor(CursorValue {
                    seq,
                    count: other,
                    at_all: mask.into(),
                    hidden: quiet,
                }),
                RowKey::Delivered(_) => Value::Delivered(crate::proto::DeliveredValue { seq }),
                RowKey::Listed(_) => Value::Listed(ListedValue {
                    source_seq: seq,
                    listed: flags[0],
                    name,
                    source_quiet: quiet,
                    joined_seq: seq / 2,
                    has_nick: flags[0],
                    peer: Bytes::new(),
                }),
                RowKey::Pair(..) => Value::Pair(crate::proto::PairValue {
                    source_seq: seq,
                    source_quiet: quiet,
                }),
                RowKey::Departure(_) => {
                    Value::Departure(crate::proto::DepartureValue { left_ms: seq, name })
                }
                RowKey::Person => Value::Person(PersonValue {
                    hlc: seq,
                    node: mask.into(),
                    name,
                    chosen: flags[0],
                    unlisted: flags[1],
                    friends_only: flags[2],
                    disabled: flags[0] && flags[1],
                    signed_out_ms: other,
                    disabled_ms: other,
                    sub: other.to_string(),
                    picture: other.to_be_bytes().to_vec().into(),
                    picture_hlc: other,
                    status: seq.to_string(),
                    status_hlc: seq,
                    hides_receipts: flags[3],
                    receipts_hlc: other,
                    data: mask.to_string(),
                    data_hlc: other,
                    kind: mask.to_string(),
                    until_ms: other,
                    kind_hlc: other,
                    quiet_time: flags[1].then(Default::default),
                    quiet_hlc: seq,
                    erased_ms: other,
                    former_names: vec![other.to_string()],
                    renamed_ms: other,
                }),
                RowKey::Contact(_) => Value::Contact(ContactValue {
                    changed: seq,
                    mine: flags[0].then(|| ContactHalf {
                        hlc: other,
                        wants: flags[1],
                        ..ContactHalf::default()
                    }),
                    remark: name,
                    blocked: flags[2],
                    ..ContactValue::default()
                }),
                RowKey::Own(_) => Value::Own(OwnValue {
                    changed: seq,
                    draft: name,
                    drafted: other,
                    ..OwnValue::default()
                }),
                RowKey::Reactions(_) => Value::Reactions(ReactionsValue {
                    change: seq,
                    counts: vec![ReactionCount {
                        emoji: name,
                        count: other,
                    }],
                    closed: flags[0],
                    replaced_by: other,
                    call: flags[3].then_some(crate::proto::CallValue {
                        ended_ms: other,
                        ..Default::default()
                    }),
                    poll: flags[1].then_some(PollValue {
                        voters: other,
                        ..PollValue::default()
                    }),
                    packet: flags[2].then_some(PacketValue {
                        taken_cents: other,
                        ..PacketValue::default()
                    }),
                }),
                RowKey::Reaction(..) => Value::Reaction(ReactionValue {
                    change: seq,
                    reactions: vec![Reaction {
                        emoji: name,
                        hlc: other,
                        removed: flags[0],
                    }],
                    choices: vec![u32::from(mask)],
                    voted_hlc: other,
                    share_cents: other,
                    share_at_ms: other,
                    ring_answer: number,
                    ring_device: other,
                }),
                RowKey::Account => Value::Account(AccountValue {
                    change: seq,
                    cents: other,
                    holds: Vec::new(),
                }),
                RowKey::Payment(_) => Value::Payment(PaymentValue {
                    cents: other,
                    at_ms: seq,
                }),
                RowKey::Invites => Value::Invites(InvitesValue {
                    change: seq,
                    invites: vec![Invite {
                        until_ms: other,
                        approval: flags[0],
                        ..Invite::default()
                    }],
                }),
                RowKey::Applicant(_) => Value::Applicant(ApplicantValue {
                    seq,
                    quiet,
                    waits: flags[0],
                    name,
                    ..ApplicantValue::default()
                }),
                RowKey::Push => Value::Push(PushValue {
                    changed: seq,
                    waiting_since_ms: other,
                    devices: vec![PushDevice {
                        device: other,
                        ..PushDevice::default()
                    }],
                }),
                RowKey::Note(_) => Value::Note(NoteValue {
                    change: seq,
                    title: name,
                    ..NoteValue::default()
                }),
                RowKey::NoteVersions(_) => Value::NoteVersions(crate::proto::NoteVersionsValue {
                    change: seq,
                    versions: vec![crate::proto::NoteVersion {
                        text: name,
                        ..Default::default()
                    }],
                }),
                RowKey::Stickers => Value::Stickers(StickersValue {
                    change: seq,
                    stickers: vec![Sticker {
                        name,
                        ..Sticker::default()
                    }],
                }),
                RowKey::Scheduled(_) => Value::Scheduled(ScheduledValue {
                    change: seq,
                    messages: Vec::new(),
                    finished: vec![other],
                }),
                RowKey::Followed(_) => Value::Followed(crate::proto::FollowedValue {
                    changed: seq,
                    threads: vec![crate::proto::FollowedThread {
                        root: other,
                        off: flags[0],
                        ..Default::default()
                    }],
                    ..Default::default()
                }),
                RowKey::Case(..) => Value::Case(crate::proto::CaseValue {
                    changed: seq,
                    copies: vec![other],
                    ..Default::default()
                }),
                RowKey::CasePlace(..) => Value::CasePlace(crate::proto::CasePlaceValue {
                    changed: seq,
                    id: (other > 0).then(Default::default),
                }),
                RowKey::AuthorCases(_) => Value::AuthorCases(crate::proto::AuthorCasesValue {
                    changed: seq,
                    cases: vec![crate::proto::CaseId::default(); other as usize],
                }),
                RowKey::AwaitedFile(_) => Value::AwaitedFile(crate::proto::AwaitedFileValue {
                    changed: seq,
                    seqs: vec![other],
                    ..Default::default()
                }),
                RowKey::SentFile(..) => Value::SentFile(crate::proto::SentFileValue { seq }),
                RowKey::CaseCount => Value::CaseCount(crate::proto::CaseCountValue {
                    changed: seq,
                    open: mask.into(),
                }),
                RowKey::Followers(_) => Value::Followers(crate::proto::FollowersValue {
                    changed: seq,
                    users: vec![user(mask).to_bytes()],
                    last_reply: other,
                }),
                RowKey::MentionsOfAll => Value::MentionsOfAll(crate::proto::MentionsOfAllValue {
                    changed: seq,
                    seqs: vec![other],
                }),
                RowKey::Bots => Value::Bots(BotsValue {
                    change: seq,
                    webhooks: Vec::new(),
                    bots: vec![name],
                }),
                RowKey::Credentials => Value::Credentials(CredentialsValue {
                    change: seq,
                    name,
                    ..CredentialsValue::default()
                }),
                RowKey::Sweep => Value::Sweep(crate::proto::SweepValue {
                    change: seq,
                    run: other,
                    ..Default::default()
                }),
                RowKey::Forgotten(_) => Value::Forgotten(crate::proto::ForgottenValue {}),
                RowKey::Trace(..) => Value::Trace(crate::proto::TraceValue {}),
                RowKey::GroupKeys => Value::GroupKeys(crate::proto::GroupKeysValue {
                    change: seq,
                    number: other,
                    ..Default::default()
                }),
                RowKey::KeyCopies(_) => Value::KeyCopies(crate::proto::KeyCopiesValue {
                    seq,
                    oldest: other,
                    ..Default::default()
                }),
                RowKey::Devices => Value::Devices(crate::proto::DevicesValue {
                    change: seq,
                    signed: name.into(),
                    ..Default::default()
                }),
                RowKey::OwnKeys => Value::OwnKeys(crate::proto::OwnKeysValue {
                    change: seq,
                    own_keys: name.into(),
                }),
                RowKey::KeyTree => Value::KeyTree(crate::proto::KeyTreeValue {
                    number: seq,
                    tree: name.into(),
                    ..Default::default()
                }),
                RowKey::Timer(..) => Value::Timer(crate::proto::TimerValue {}),
                RowKey::Part(_) => Value::Part(crate::proto::PartValue::default()),
                RowKey::Links(..) => Value::Links(crate::proto::LinksValue::default()),
                RowKey::StalePart(_) => Value::StalePart(crate::proto::StalePartValue::default()),
                RowKey::LateImport(..) => Value::LateImport(crate::proto::LateImportValue {}),
                RowKey::SourceId(_) => Value::SourceId(crate::proto::SourceIdValue {
                    seq,
                    ..Default::default()
                }),
                RowKey::Sessions => Value::Sessions(SessionsValue {
                    change: seq,
                    sessions: vec![AccountSession {
                        id: other,
                        ..AccountSession::default()
                    }],
                    ..SessionsValue::default()
                }),
            },
        )
}

fn rows<const N: usize>() -> impl Strategy<Value = [Row; N]> {
    select(keys()).prop_flat_map(|key| {
        (Just(key), proptest::collection::vec(value(key), N)).prop_map(|(key, values)| {
            let rows: Vec<Row> = values
                .into_iter()
                .map(|value| Row {
                    key: key.to_bytes(),
                    value: Some(value),
                })
                .collect();
            rows.try_into().unwrap_or_else(|_| unreachable!())
        })
    })
}

proptest! {
    #[test]
    fn merge_is_commutative_associative_idempotent([a, b, c] in rows::<3>()) {
        let join = |a: &Row, b: &Row| merge(a, b).unwrap();
        let print = |row: &Row| fingerprint_input(row).unwrap();
        prop_assert_eq!(print(&join(&a, &b)), print(&join(&b, &a)));
        prop_assert_eq!(
            print(&join(&join(&a, &b), &c)),
            print(&join(&a, &join(&b, &c)))
        );
        prop_assert_eq!(print(&join(&a, &a)), print(&a));
        prop_assert_eq!(print(&join(&join(&a, &b), &b)), print(&join(&a, &b)));
        if !matches!(a.value, Some(Value::Profile(_))) {
            prop_assert_eq!(join(&a, &b), join(&b, &a));
        }
    }

    #[test]
    fn replicas_that_merge_the_same_rows_have_one_digest(
        (rows, order) in rows::<4>().prop_flat_map(|rows| (Just(rows), Just([0, 1, 2, 3]).prop_shuffle())),
    ) {
        let key = [7; 32];
        // Each replica updates its digest with every merge.
        let replica = |order: [usize; 4]| {
            let mut row: Option<Row> = None;
            let mut digest = RowSetDigest::default();
            for i in order {
                let next = row.as_ref().map_or_else(|| rows[i].clone(), |old| merge(old, &rows[i]).unwrap());
                let old = row.as_ref().map(|old| fingerprint(&key, old).unwrap());
                digest.replace(old.as_ref(), &fingerprint(&key, &next).unwrap());
                row = Some(next);
            }
            digest
        };
        prop_assert_eq!(replica(order), replica([0, 1, 2, 3]));
        prop_assert_eq!(replica(order).count, 1);
    }

    #[test]
    fn the_fingerprint_does_not_depend_on_the_encoding([row] in rows::<1>()) {
        let again = Row::decode(&row.encode_to_vec()[..]).unwrap();
        prop_assert_eq!(fingerprint_input(&again), fingerprint_input(&row));
        // Missing parts of a member have their default values.
        if let Some(Value::Member(member)) = &row.value {
            let full = MemberValue {
                authority: Some(member.authority.unwrap_or_default()),
                self_: Some(member.self_.clone().unwrap_or_default()),
            };
            let full = Row { value: Some(Value::Member(full)), ..row.clone() };
            prop_assert_eq!(fingerprint_input(&full), fingerprint_input(&row));
        }
    }

    #[test]
    fn different_values_have_different_fingerprints([a, b] in rows::<2>()) {
        let same = fingerprint_input(&a) == fingerprint_input(&b);
        if a == b {
            prop_assert!(same);
        } else if !matches!(a.value, Some(Value::Profile(_) | Value::Member(_))) {
            prop_assert!(!same);
        }
    }

    #[test]
    fn a_value_of_another_kind_is_rejected([row] in rows::<1>(), key in select(keys())) {
        let key_fits = row.key == key.to_bytes();
        let row = Row { key: key.to_bytes(), ..row };
        prop_assert_eq!(fingerprint_input(&row).is_ok(), key_fits);
        prop_assert_eq!(merge(&row, &row).is_ok(), key_fits);
        if !key_fits {
            prop_assert_eq!(merge(&row, &row), Err(RowError::Kind(key.kind())));
        }
    }

    /// The store finds tombstones only among the kinds that may be some.
    #[test]
    fn every_tombstone_has_a_kind_that_may_be_one([row] in rows::<1>()) {
        let kind = RowKey::from_slice(&row.key).unwrap().kind();
        prop_assert!(may_be_tombstone(kind) || !is_tombstone(&row));
    }

    #[test]
    fn row_keys_survive_a_round_trip_and_sort_by_kind(unique in any::<[u8; 2]>()) {
        let mut keys: Vec<RowKey> = keys();
        keys.extend(unique.map(|u| RowKey::Member(user(u))));
        keys.extend(unique.map(|u| RowKey::Listed(GroupId::new(RegionId(9), Slot(9), [u; 11]))));
        for a in &keys {
            let bytes = a.to_bytes();
            prop_assert_eq!(RowKey::from_slice(&bytes), Ok(*a));
            prop_assert_eq!(bytes[0], a.kind() as u8);
            prop_assert!(RowKey::from_slice(&[&bytes[..], &[0]].concat()).is_err());
            prop_assert!(RowKey::from_slice(&bytes[..bytes.len() - 1]).is_err());
            for b in &keys {
                prop_assert_eq!(a.cmp(b), a.to_bytes().cmp(&b.to_bytes()));
            }
        }
    }
}

/// The other tests see only the kinds in [`keys`], so this one also checks that it has them all.
#[test]
fn the_stored_form_of_keys_stays() {
    let other = user(2).to_bytes();
    let (user, group) = (user(1).to_bytes(), user(1).self_group().to_bytes());
    let seq = [0, 0, 0, 0, 0, 0, 0, 7];
    let stored: [&[&[u8]]; _] = [
        &[&[1]],
        &[&[2]],
        &[&[3], &user],
        &[&[4], &user],
        &[&[5], &group],
        &[&[6]],
        &[&[7], &user],
        &[&[8], &group],
        &[&[9], &seq],
        &[&[10], &seq, &user],
        &[&[11]],
        &[&[12], &[7; 16]],
        &[&[13]],
        &[&[14], &user],
        &[&[15]],
        &[&[16]],
        &[&[17]],
        &[&[18]],
        &[&[21], &9_u64.to_be_bytes(), &seq],
        &[&[22], &9_u64.to_be_bytes(), &seq],
        &[&[23], &seq],
        &[&[30], &user],
        &[&[40], &seq],
        &[&[41]],
        &[&[42], &user],
        &[&[43], &seq],
        &[&[50], &group],
        &[&[52], &other, &group],
        &[&[60]],
        &[&[61], &seq],
        &[&[62]],
        &[&[63]],
        &[&[64]],
        &[&[70], &group, &seq],
        &[&[71], &[0; 8], &seq],
        &[&[72], &user],
        &[&[73]],
        &[&[74], &[0, 0, 0, 1], &[7; 16]],
        &[&[75], &9_u64.to_be_bytes(), &[0, 0, 0, 1], &[7; 16]],
        &[&[76]],
        &[&[77], &user],
        &[&[78], &group, &other],
        &[&[80], &seq],
        &[&[81], &[0; 8], &seq],
        &[&[82], &seq],
        &[&[90], &user],
        &[&[91], &seq],
        &[&[92]],
    ];
    let written: Vec<Bytes> = keys().iter().map(RowKey::to_bytes).collect();
    assert_eq!(written, stored.map(|parts| parts.concat()));
    let is_kind = |kind: &u8| !matches!(RowKey::from_slice(&[*kind]), Err(IdError::Class { .. }));
    assert_eq!((0..=u8::MAX).filter(is_kind).count(), stored.len());
}

#[test]
fn the_parts_of_a_member_merge_from_different_rows() {
    let row = |seq, hlc, nick: &str| Row {
        key: RowKey::Member(user(1)).to_bytes(),
        value: Some(Value::Member(MemberValue {
            authority: Some(MemberAuthority {
                seq,
                status: 1,
                role: 2,
                ..Default::default()
            }),
            self_: Some(MemberSelf {
                hlc,
                nick: nick.into(),
                ..Default::default()
            }),
        })),
    };
    assert_eq!(
        merge(&row(5, 1, "old"), &row(3, 2, "new")),
        Ok(row(5, 2, "new"))
    );
}

#[test]
fn a_cursor_never_moves_back() {
    let row = |seq, count| Row {
        key: RowKey::Cursor(user(1)).to_bytes(),
        value: Some(Value::Cursor(CursorValue {
            seq,
            count,
            ..Default::default()
        })),
    };
    assert_eq!(merge(&row(5, 1), &row(3, 2)), Ok(row(5, 1)));
    assert_eq!(merge(&row(3, 2), &row(5, 1)), Ok(row(5, 1)));
}

#[test]
fn errors_name_the_cause() {
    let cursor = Row {
        key: RowKey::Cursor(user(1)).to_bytes(),
        value: Some(Value::Cursor(CursorValue::default())),
    };
    let other = Row {
        key: RowKey::Cursor(user(2)).to_bytes(),
        ..cursor.clone()
    };
    assert_eq!(merge(&cursor, &other), Err(RowError::Keys));
    let empty = Row {
        value: None,
        ..cursor.clone()
    };
    assert_matches!(merge(&cursor, &empty), Err(RowError::NoValue(_)));
    let unkeyed = Row {
        key: Bytes::new(),
        ..cursor
    };
    assert_matches!(fingerprint_input(&unkeyed), Err(RowError::Key(_)));
    let member = Row {
        key: RowKey::Member(user(1)).to_bytes(),
        value: Some(Value::Member(MemberValue {
            authority: Some(MemberAuthority {
                role: 99,
                ..Default::default()
            }),
            self_: None,
        })),
    };
    assert_eq!(
        fingerprint_input(&member),
        Err(RowError::Number {
            field: "role",
            number: 99
        })
    );
    let broken = Row {
        key: RowKey::Profile.to_bytes(),
        value: Some(Value::Profile("not a document".into())),
    };
    assert_matches!(merge(&broken, &broken), Err(RowError::Profile(_)));
}

#[test]
fn a_head_contains_the_digest_of_its_rows() {
    let digest = RowSetDigest {
        sum: [3; 32],
        count: 4,
    };
    let head = Head {
        rows_digest: Bytes::copy_from_slice(&digest.sum),
        rows_count: 4,
        ..Default::default()
    };
    assert_eq!(RowSetDigest::try_from(&head), Ok(digest));
    assert_eq!(
        RowSetDigest::try_from(&Head::default()),
        Ok(RowSetDigest::default())
    );
    let short = Head {
        rows_digest: "short".into(),
        ..head
    };
    assert_eq!(
        RowSetDigest::try_from(&short),
        Err(RowError::DigestLength(5))
    );
}
