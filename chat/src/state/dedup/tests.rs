//! One `(user, device, client_msg_id)` makes at most one entry.

use std::assert_matches;

use bytes::Bytes;
use folkmoot_storage::{Batch, Direction, Read, Store, Table, keys, value};
use folkmoot_wire::proto::{Append, CreateBody, JoinBody, Kind, MuteBody, StoredDedup};
use folkmoot_wire::{Code, limits, version};
use prost::Message;

use crate::testing::{
    Got, Home, append, at, check_laws, command, dump, got, group, open_body, payload, user,
};

fn chatting() -> Home {
    let mut home = Home::at(version::APPLY_12);
    home.open_group(group(1), user(1), &[user(2)]);
    home
}

#[test]
fn the_same_id_gets_the_same_answer() {
    let mut home = chatting();
    let first = home.fresh(user(2), Kind::Message);
    let made = home.run(vec![command(group(1), first.clone())]);
    for _ in 0..5 {
        home.say(group(1), user(1));
    }
    // A retry has another message id and another salt, but is the same message.
    let retry = Append {
        id: home.fresh(user(2), Kind::Message).id,
        salt: Bytes::from_static(&[6; 16]),
        ..first.clone()
    };
    let again = home.run(vec![command(group(1), retry)]);
    let committed = |outcomes: &[folkmoot_wire::proto::Outcome]| match &outcomes[0].result {
        Some(folkmoot_wire::proto::outcome::Result::Committed(c)) => c.clone(),
        other => panic!("{other:?}"),
    };
    let (made, again) = (committed(&made), committed(&again));
    assert!(again.duplicate && !made.duplicate);
    assert_eq!(
        (made.seq, made.hlc, &made.id),
        (again.seq, again.hlc, &again.id)
    );
    assert_eq!(home.head(group(1)).seq, 8);
}

#[test]
fn a_retry_matches_the_hash_of_each_apply_version() {
    let mut home = chatting();
    let fast = version::APPLY_16;
    // From other implementations of BLAKE3 and XXH3.
    let hashes = [
        (fast - 1, 0xf319_c62b_264f_423d_b18e_695a_41e9_6a5e_u128),
        (fast, 0x5304_7921_3cdb_9341_e43f_b52e_e553_2a8d),
    ];
    let sent = hashes.map(|(version, hash)| {
        home.raise(version);
        let message = Append {
            body: "hello".repeat(60).into(),
            ..home.fresh(user(2), Kind::Message)
        };
        home.one(group(1), message.clone());
        let (from, to) = keys::dedup::group_range(&group(1));
        let last = home
            .store
            .scan(Table::Dedup, &from, &to, 1, Direction::Backward);
        let record: StoredDedup = value::decode_value(last.unwrap().remove(0).1).unwrap();
        assert_eq!(record.content_hash[..], hash.to_be_bytes(), "{version}");
        message
    });
    for (seq, mut message) in (3..).zip(sent) {
        assert_eq!(home.one(group(1), message.clone()), Got::Again(seq));
        message.body.truncate(299);
        assert_eq!(home.one(group(1), message), Got::No(Code::Conflict));
    }
}

#[test]
fn another_content_under_the_same_id_is_a_conflict() {
    let mut home = chatting();
    home.say(group(1), user(1));
    let first = home.fresh(user(2), Kind::Message);
    assert_eq!(home.one(group(1), first.clone()), Got::Seq(4));
    let others = [
        Append {
            body: Bytes::from_static(b"other"),
            ..first.clone()
        },
        Append {
            kind: Kind::Action as i32,
            ..first.clone()
        },
        Append {
            reply_to: 3,
            ..first.clone()
        },
        Append {
            thread: 3,
            ..first.clone()
        },
        Append {
            target: 3,
            ..first.clone()
        },
        Append {
            expires_at_ms: 1,
            ..first.clone()
        },
        Append {
            mentions: vec![user(1).to_bytes()],
            ..first.clone()
        },
        Append {
            subject: user(1).to_bytes(),
            ..first.clone()
        },
        Append {
            cipher: 1,
            ..first.clone()
        },
    ];
    for (n, other) in others.into_iter().enumerate() {
        assert_eq!(
            home.one(group(1), other),
            Got::No(Code::Conflict),
            "case {n}"
        );
    }
    // The same id from another user or device is another message.
    let device = Append {
        device: 2,
        ..first.clone()
    };
    assert_eq!(home.one(group(1), device), Got::Seq(5));
    let sender = Append {
        sender: user(1).to_bytes(),
        ..first
    };
    assert_eq!(home.one(group(1), sender), Got::Seq(6));
}

#[test]
fn retries_are_detected_before_the_store_has_the_record() {
    let mut home = chatting();
    let message = home.fresh(user(2), Kind::Message);
    let twice = vec![
        command(group(1), message.clone()),
        command(group(1), message.clone()),
    ];
    let mut all = Batch::new();
    let mut answers = Vec::new();
    for n in 1..=3 {
        let mut batch = Batch::new();
        let bytes = payload(home.ms + n, twice.clone());
        let (outcomes, _) = home
            .apply
            .apply(at(home.index + n), &bytes, &mut batch)
            .expect("applies");
        all.extend(batch);
        answers.extend(outcomes.iter().map(got));
    }
    assert_eq!(answers[0], Got::Seq(3));
    assert_eq!(answers[1..], [Got::Again(3); 5]);
    home.store.write(all).expect("writes");
    home.apply.settled();
    home.index += 3;
    assert_eq!(home.one(group(1), message), Got::Again(3));
    check_laws(&*home.store);
}

#[test]
fn ids_expire_by_the_time_of_the_log() {
    let mut home = chatting();
    let message = home.fresh(user(2), Kind::Message);
    assert_eq!(home.one(group(1), message.clone()), Got::Seq(3));
    // Only the time of the log counts, so a retry is still known after a long
    // silence.
    home.ms += limits::DEDUP_WINDOW_MS + 60_000;
    assert_eq!(home.one(group(1), message.clone()), Got::Again(3));
    assert_matches!(home.say(group(1), user(1)), Got::Seq(4));
    assert_eq!(home.one(group(1), message), Got::No(Code::Expired));
    assert_eq!(home.head(group(1)).seq, 4);
}

#[test]
fn ids_with_a_future_timestamp_are_refused_until_that_time() {
    let mut home = chatting();
    let near = append(
        user(2),
        Kind::Message,
        home.ms + limits::HLC_DRIFT_MS,
        1_000,
    );
    assert_eq!(home.one(group(1), near), Got::Seq(3));
    let far = append(user(2), Kind::Message, home.ms + 60_000, 1_001);
    assert_eq!(home.one(group(1), far.clone()), Got::No(Code::ClockDrift));
    let farthest = append(user(2), Kind::Message, u64::MAX, 1_002);
    assert_eq!(home.one(group(1), farthest), Got::No(Code::ClockDrift));
    // The clock of the edge was wrong. The client can still send the message
    // later.
    home.ms += 60_000;
    assert_eq!(home.one(group(1), far), Got::Seq(4));
}

#[test]
fn a_creation_is_deduplicated_too() {
    let mut home = Home::at(version::APPLY_12);
    let body = CreateBody { ..open_body() };
    let create = Append {
        body: prost::Message::encode_to_vec(&body).into(),
        ..home.fresh(user(1), Kind::Create)
    };
    assert_eq!(home.one(group(1), create.clone()), Got::Seq(1));
    assert_eq!(home.one(group(1), create), Got::Again(1));
}

/// Records older than the window are deleted together. Newer ones stay.
#[test]
fn expired_records_are_deleted() {
    let mut home = chatting();
    let say = |home: &mut Home| {
        let commands: Vec<_> = (0..512)
            .map(|_| command(group(1), home.fresh(user(1), Kind::Message)))
            .collect();
        home.run(commands);
    };
    say(&mut home);
    let old_ms = home.ms;
    home.ms += limits::DEDUP_WINDOW_MS + 60_000;
    say(&mut home);
    say(&mut home);
    let (from, to) = keys::dedup::group_range(&group(1));
    let records = home
        .store
        .scan(Table::Dedup, &from, &to, usize::MAX, Direction::Forward)
        .expect("scans");
    assert!(
        records.len() >= 1_024 && records.len() < 1_100,
        "{}",
        records.len()
    );
    let (stale, to) = keys::dedup::stamped_before(&group(1), old_ms << 16);
    assert!(
        home.store
            .scan(Table::Dedup, &stale, &to, 1, Direction::Forward)
            .expect("scans")
            .is_empty()
    );
    assert_eq!(dump(&*home.store), dump(&*home.store.snapshot()));
    check_laws(&*home.store);
}

/// An attempt can arrive after its sender has left the group.
#[test]
fn a_refusal_is_final() {
    let mut home = chatting();
    home.act(group(1), Kind::Leave, user(1), user(2), &());
    let refused = home.fresh(user(2), Kind::Message);
    assert_eq!(home.one(group(1), refused.clone()), Got::No(Code::NotFound));
    assert_matches!(home.join(group(1), user(2)), Got::Seq(_));
    assert_eq!(home.one(group(1), refused.clone()), Got::No(Code::NotFound));
    let other = Append {
        body: Bytes::from_static(b"other"),
        ..refused
    };
    assert_eq!(home.one(group(1), other.clone()), Got::No(Code::Conflict));
    home.raise(folkmoot_wire::version::APPLY_16);
    assert_eq!(home.one(group(1), other), Got::No(Code::NotFound));
    // The same applies to a command that changed nothing.
    let join = Append {
        body: JoinBody::default().encode_to_vec().into(),
        ..home.fresh(user(2), Kind::Join)
    };
    assert_eq!(home.one(group(1), join.clone()), Got::Done);
    home.act(group(1), Kind::Leave, user(1), user(2), &());
    assert_eq!(home.one(group(1), join), Got::Done);
    assert_eq!(home.say(group(1), user(2)), Got::No(Code::NotFound));
}

/// Another attempt can arrive when the mute is over.
#[test]
fn a_message_refused_because_of_a_mute_is_never_committed() {
    let mut home = chatting();
    let mute = |home: &mut Home, until_ms| {
        let body = MuteBody {
            until_ms,
            reason: String::new(),
        };
        home.act(group(1), Kind::Mute, user(1), user(2), &body)
    };
    mute(&mut home, u64::MAX / 2);
    let message = home.fresh(user(2), Kind::Message);
    assert_eq!(home.one(group(1), message.clone()), Got::No(Code::Muted));
    mute(&mut home, 0);
    assert_eq!(home.one(group(1), message), Got::No(Code::Muted));
    let another = home.fresh(user(2), Kind::Message);
    assert_matches!(home.one(group(1), another), Got::Seq(_));
}

/// Otherwise an outsider could fill the disk.
#[test]
fn answers_to_outsiders_are_not_stored() {
    let mut home = Home::at(version::APPLY_12);
    let body = CreateBody {
        open: false,
        ..open_body()
    };
    assert_eq!(home.create(group(1), user(1), body), Got::Seq(1));
    let kept = |home: &Home| {
        let end = keys::TABLE_END;
        let all = home
            .store
            .scan(Table::Dedup, &[], end, 1_000, Direction::Forward);
        all.unwrap().len()
    };
    let before = kept(&home);
    for kind in [Kind::Message, Kind::Join, Kind::Leave, Kind::Ban] {
        let knock = home.fresh(user(9), kind);
        assert_matches!(home.one(group(1), knock), Got::No(_), "{kind:?}");
    }
    assert_eq!(kept(&home), before);
}
