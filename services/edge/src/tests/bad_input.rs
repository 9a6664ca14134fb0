//! Invalid input: each kind gets its error code, and the session continues if possible.

use std::assert_matches;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use folkmoot_transport::TransportError;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    Activate, ClientFrame, DigestRows, GetCursors, GetGroup, GetMembers, GetProfile, Hello,
    History, Kind, MarkRead, Ping, Resume, UpdateProfile, UpdateSelf,
};
use folkmoot_wire::{Code, GroupId, RegionId, Slot, UserId, limits};
use prost::Message;

use super::client::{Client, error, hello, text};
use super::world::{EPOCH_MS, SECRET, World};
use crate::{Grant, SigningKey, issue};

#[tokio::test(start_paused = true)]
async fn malformed_frames_end_the_session_with_a_reason() {
    let world = World::new();
    for garbage in [&b"\xff\xff\xff\xff"[..], b"\x0a\xff", b"\x08"] {
        let mut ann = Client::connect(&world, "ann").await;
        ann.raw(Bytes::from_static(garbage)).await;
        assert_eq!(ann.closing().await, Code::MalformedFrame);
        let mut stranger = Client::silent(&world, true);
        stranger.raw(Bytes::from_static(garbage)).await;
        assert_eq!(stranger.closing().await, Code::MalformedFrame);
    }
}

#[tokio::test(start_paused = true)]
async fn truncated_and_oversized_frames_end_the_session_with_a_reason() {
    let world = World::new();
    let cases = [
        (TransportError::Truncated, Code::MalformedFrame),
        (
            TransportError::FrameTooLarge {
                len: 1 << 30,
                max: limits::CLIENT_FRAME_MAX,
            },
            Code::FrameTooLarge,
        ),
    ];
    for (seen, code) in cases {
        let mut ann = Client::connect(&world, "ann").await;
        ann.end.tx.send(Err(seen.clone())).await.unwrap();
        assert_eq!(ann.closing().await, code);
        let mut stranger = Client::silent(&world, true);
        stranger.end.tx.send(Err(seen)).await.unwrap();
        assert_eq!(stranger.closing().await, code);
    }
}

#[tokio::test(start_paused = true)]
async fn an_unknown_request_gets_an_error_and_the_session_continues() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    // Field 200 with length 1. No version of the protocol has this field.
    let mut frame = ClientFrame {
        id: 77,
        request: None,
    }
    .encode_to_vec();
    frame.extend_from_slice(&[0xc2, 0x0c, 0x01, 0x00]);
    ann.raw(frame.into()).await;
    let (code, _) = error(ann.answer(77).await);
    assert_eq!(code, Code::UnknownRequest);
    assert_matches!(ann.call(Request::Ping(Ping {})).await, Body::Pong(_));
    let (code, _) = error(ann.call(Request::Hello(hello("ann"))).await);
    assert_eq!(code, Code::Invalid);
}

#[tokio::test(start_paused = true)]
async fn the_first_frame_has_to_be_hello() {
    let world = World::new();
    let mut stranger = Client::silent(&world, true);
    stranger.ask(Request::Ping(Ping {})).await;
    assert_eq!(stranger.closing().await, Code::HelloExpected);
}

#[tokio::test(start_paused = true)]
async fn a_request_without_an_id_or_with_an_open_one_ends_the_session() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let frame = |id| {
        let request = Some(Request::Ping(Ping {}));
        Bytes::from(ClientFrame { id, request }.encode_to_vec())
    };
    ann.raw(frame(0)).await;
    assert_eq!(ann.closing().await, Code::MalformedFrame);
    let mut bob = Client::connect(&world, "bob").await;
    let group = bob.create("tea", |_| {}).await;
    *world.latency.lock() = std::time::Duration::from_secs(1);
    let send = bob.entry(group, Kind::Message, text("slow"));
    let id = bob.ask(Request::Send(send)).await;
    bob.raw(frame(id)).await;
    assert_eq!(bob.closing().await, Code::DuplicateRequest);
}

#[tokio::test(start_paused = true)]
async fn each_invalid_token_or_version_gets_its_code() {
    let world = World::new();
    let grant = Grant {
        subject: "ann",
        issuer: "app",
        audience: "folkmoot",
        expires_ms: EPOCH_MS + 3_600_000,
        issued_ms: None,
        not_before_ms: None,
        nick: None,
    };
    let sign = |grant: &Grant| issue(&SigningKey::Hs256(SECRET.to_vec()), "k", grant).unwrap();
    let with = |token: String| Hello {
        token,
        ..hello("ann")
    };
    let claims = sign(&grant).split('.').nth(1).unwrap().to_owned();
    let cases = [
        (with(String::new()), Code::TokenMissing),
        (with("a.b.c".into()), Code::TokenMalformed),
        // {"alg":"none"}
        (
            with(format!("eyJhbGciOiJub25lIn0.{claims}.")),
            Code::TokenSignature,
        ),
        (
            with(sign(&Grant {
                expires_ms: EPOCH_MS - 60_000,
                ..grant.clone()
            })),
            Code::TokenExpired,
        ),
        (
            with(sign(&Grant {
                audience: "elsewhere",
                ..grant.clone()
            })),
            Code::TokenAudience,
        ),
        (
            with(sign(&Grant {
                issuer: "stranger",
                ..grant.clone()
            })),
            Code::TokenIssuer,
        ),
        (
            Hello {
                version_min: 7,
                version_max: 9,
                ..hello("ann")
            },
            Code::UnsupportedVersion,
        ),
    ];
    for (hello, code) in cases {
        let mut stranger = Client::silent(&world, true);
        stranger.ask(Request::Hello(hello)).await;
        assert_eq!(stranger.closing().await, code);
    }
    assert_eq!(world.edge().stats().refused_tokens, 6);
}

/// Sends heartbeats until the session is closed. Returns their number and the reason.
async fn stay(client: &mut Client) -> (u32, u32) {
    let mut beats = 0;
    loop {
        beats += 1;
        client.ask(Request::Ping(Ping {})).await;
        tokio::time::sleep(limits::HEARTBEAT).await;
        match client.frame().await.unwrap().body.unwrap() {
            Body::Pong(_) => {}
            Body::Closing(closing) => return (beats, closing.code),
            other => panic!("unexpected: {other:?}"),
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_session_ends_when_its_token_expires() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let (beats, code) = stay(&mut ann).await;
    assert_eq!(code, Code::TokenExpired as u32);
    assert!(beats > 10, "it ended too early, after {beats} heartbeats");
}

#[tokio::test(start_paused = true)]
async fn a_token_expires_while_the_machine_sleeps() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    world.slept_ms.store(24 * 3_600_000, Ordering::SeqCst);
    let (beats, code) = stay(&mut ann).await;
    assert_eq!(code, Code::TokenExpired as u32);
    assert!(beats < 5, "it ended after {beats} heartbeats");
}

#[tokio::test(start_paused = true)]
async fn invalid_utf8_and_large_content_are_refused() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let bad_text = Bytes::from_static(b"\x0a\x02\xc3\x28");
    for kind in [
        Kind::Message,
        Kind::Action,
        Kind::Notice,
        Kind::Edit,
        Kind::Join,
        Kind::Rename,
    ] {
        let send = ann.entry(group, kind, bad_text.clone());
        let (code, _) = error(ann.call(Request::Send(send)).await);
        assert_eq!(code, Code::NotUtf8, "{kind:?}");
    }
    let not_content = ann.entry(group, Kind::Message, Bytes::from_static(b"\xff"));
    let (code, _) = error(ann.call(Request::Send(not_content)).await);
    assert_eq!(code, Code::Invalid);
    // The first field is a number. The error names the protocol's type.
    for (kind, field) in [
        (Kind::Message, "Content.text"),
        (Kind::Join, "JoinBody.nick"),
        (Kind::Rename, "RenameBody.from"),
    ] {
        let send = ann.entry(group, kind, Bytes::from_static(b"\x08\x01"));
        let (code, refusal) = error(ann.call(Request::Send(send)).await);
        assert_eq!(code, Code::Invalid);
        assert!(refusal.message.contains(field), "{}", refusal.message);
    }
    // Two text fields: some decoders use the first, and others the last.
    let twice = Bytes::from_static(b"\x0a\x02\xc3\x28\x0a\x02hi");
    let twice = ann.entry(group, Kind::Message, twice);
    let (code, _) = error(ann.call(Request::Send(twice)).await);
    assert_eq!(code, Code::Invalid);
    let large = ann.entry(group, Kind::Message, text(&"x".repeat(limits::BODY_MAX)));
    let (code, _) = error(ann.call(Request::Send(large)).await);
    assert_eq!(code, Code::TooLarge);
    let mut crowd = ann.entry(group, Kind::Message, text("all of you"));
    crowd.mentions = vec![ann.user(); limits::MENTIONS_MAX + 1];
    let (code, _) = error(ann.call(Request::Send(crowd)).await);
    assert_eq!(code, Code::TooLarge);
    for kind in [Kind::Unspecified, Kind::Create, Kind::Listed] {
        let send = ann.entry(group, kind, Bytes::new());
        let (code, _) = error(ann.call(Request::Send(send)).await);
        assert_eq!(code, Code::Invalid, "{kind:?}");
    }
    let mut short = ann.entry(group, Kind::Message, text("hi"));
    short.client_msg_id = Bytes::from_static(b"short");
    let (code, _) = error(ann.call(Request::Send(short)).await);
    assert_eq!(code, Code::Invalid);
    // No refused request became an entry.
    assert_eq!(ann.say(group, "fine").await, 2);
}

/// Ranges with the smallest and the largest numbers.
#[tokio::test(start_paused = true)]
async fn extreme_ranges_get_a_reply() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let ends = [0, 1, u64::MAX - 1, u64::MAX];
    for after in ends {
        for before in ends {
            for backward in [false, true] {
                let history = History {
                    group: group.to_bytes(),
                    after,
                    before,
                    limit: u32::MAX,
                    backward,
                };
                let answer = ann.call(Request::History(history)).await;
                assert_matches!(answer, Body::Log(_) | Body::Error(_));
            }
        }
    }
    assert_eq!(ann.say(group, "fine").await, 2);
}

/// All requests that name a group.
fn about(group: GroupId, client: &mut Client) -> Vec<Request> {
    let bytes = group.to_bytes();
    vec![
        Request::Send(client.entry(group, Kind::Message, text("hi"))),
        Request::History(History {
            group: bytes.clone(),
            ..History::default()
        }),
        Request::MarkRead(MarkRead {
            group: bytes.clone(),
            seq: 1,
            mentions_to: None,
        }),
        Request::GetCursors(GetCursors {
            group: bytes.clone(),
            users: vec![],
        }),
        Request::GetMembers(GetMembers {
            group: bytes.clone(),
            ..GetMembers::default()
        }),
        Request::GetGroup(GetGroup {
            group: bytes.clone(),
        }),
        Request::GetProfile(GetProfile {
            group: bytes.clone(),
        }),
        Request::DigestRows(DigestRows {
            group: bytes.clone(),
        }),
        Request::UpdateProfile(UpdateProfile {
            group: bytes.clone(),
            client_msg_id: client.new_id(),
            changes: vec![],
        }),
        Request::UpdateSelf(UpdateSelf {
            group: bytes.clone(),
            self_: Some(folkmoot_wire::proto::MemberSelf::default()),
        }),
        Request::Activate(Activate {
            groups: vec![Resume {
                group: bytes,
                ..Resume::default()
            }],
        }),
    ]
}

#[tokio::test(start_paused = true)]
async fn an_outsider_cannot_tell_whether_a_group_exists() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let mut eve = Client::connect(&world, "eve").await;
    let group = ann.create("closed", |c| c.open = false).await;
    ann.say(group, "secret").await;
    let nowhere = GroupId::new(RegionId(1), Slot(9), [9; 11]);
    let unplaced = GroupId::new(RegionId(99), Slot(9), [9; 11]);
    let mut answers = Vec::new();
    for asked in [group, nowhere, unplaced] {
        let mut of_one = Vec::new();
        for request in about(asked, &mut eve) {
            let body = match eve.call(request).await {
                Body::Activated(activated) => Body::Error(activated.error.unwrap()),
                body => body,
            };
            let (code, detail) = error(body);
            assert_eq!(code, Code::NotFound);
            of_one.push(detail);
        }
        answers.push(of_one);
    }
    assert_eq!(answers[0], answers[1]);
    assert_eq!(answers[0], answers[2]);
    assert!(
        world.wanted.lock().get(&group).is_none(),
        "an outsider made the node follow"
    );
}

#[tokio::test(start_paused = true)]
async fn a_repeated_message_id_creates_no_second_entry() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let send = ann.entry(group, Kind::Message, text("once"));
    let first = ann.send(send.clone()).await;
    let again = ann.send(send.clone()).await;
    assert!(!first.duplicate && again.duplicate);
    assert_eq!(
        (first.seq, first.hlc, first.id),
        (again.seq, again.hlc, again.id)
    );
    let other = folkmoot_wire::proto::Send {
        body: text("twice"),
        ..send
    };
    let (code, _) = error(ann.call(Request::Send(other)).await);
    assert_eq!(code, Code::Conflict);
    assert_eq!(ann.say(group, "next").await, first.seq + 1);
}

#[tokio::test(start_paused = true)]
async fn users_of_unknown_regions_cannot_be_added() {
    let world = World::new();
    let mut ann = Client::connect(&world, "ann").await;
    let group = ann.create("tea", |_| {}).await;
    let mut add = ann.entry(group, Kind::Join, Bytes::new());
    add.subject = UserId::new(RegionId(99), Slot(9), [9; 11]).to_bytes();
    let (code, _) = error(ann.call(Request::Send(add)).await);
    assert_eq!(code, Code::NotFound);
    assert_eq!(ann.say(group, "fine").await, 2);
}
