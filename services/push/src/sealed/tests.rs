use folkmoot_wire::proto::NewMessage;
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::templates::tests::{built_in, longest};
use crate::unseen::CONVERSATIONS;

const AT_MS: u64 = 1_800_000_000_000;

fn vectors() -> (PushTarget, Vec<Value>) {
    let vectors = include_str!("../../../../client-sdk/web/test/push_vectors.json");
    let vectors: Value = serde_json::from_str(vectors).expect("JSON");
    let target = PushTarget {
        key: bytes(vectors["key"].as_str().expect("a key")).into(),
        ..PushTarget::default()
    };
    (target, vectors["opens"].as_array().expect("cases").clone())
}

fn bytes(base64: &str) -> Vec<u8> {
    BASE64_STANDARD.decode(base64).expect("base64")
}

fn sealer(target: &PushTarget) -> Sealer<'_> {
    Sealer {
        target,
        wording: built_in(&target.language),
        now_ms: AT_MS,
    }
}

fn sealed(payload: Option<Payload>) -> String {
    match payload {
        Some(Payload::Sealed { sealed, .. } | Payload::Clear { sealed, .. }) => sealed,
        other => panic!("not sealed: {other:?}"),
    }
}

fn decrypt(target: &PushTarget, sealed: &str) -> ([u8; NONCE_LEN], Vec<u8>) {
    let mut bytes = bytes(sealed);
    let (nonce, encrypted) = bytes.split_first_chunk_mut().expect("a nonce");
    let key = LessSafeKey::new(UnboundKey::new(&AES_256_GCM, &target.key).expect("a key"));
    let unique = Nonce::assume_unique_for_key(*nonce);
    let content = key.open_in_place(unique, Aad::from(SEALED_FORMAT), encrypted);
    (*nonce, content.expect("this key").to_vec())
}

fn content(target: &PushTarget, payload: Option<Payload>) -> Value {
    let (_, content) = decrypt(target, &sealed(payload));
    assert_eq!(content.len() % PADDING, 0);
    serde_json::from_slice(&content).expect("JSON")
}

fn tea() -> GroupId {
    "g001h4d5bfd5hqtxvhddjqyyb".parse().expect("an id")
}

fn conversation(name: &str, nick: &str, text: &str) -> Conversation {
    let sender: UserId = "u000g00g35d9qq8ybycdm6twk".parse().expect("an id");
    let newest = NewMessage {
        sender: sender.to_bytes(),
        nick: nick.into(),
        text: text.into(),
        ..NewMessage::default()
    };
    Conversation {
        name: name.into(),
        messages: [(6, NewMessage::default()), (7, newest)].into(),
        ..Conversation::default()
    }
}

#[test]
fn nodes_seal_as_the_vectors_say() {
    let (target, cases) = vectors();
    for case in &cases {
        let expected = case["sealed"].as_str().expect("a text");
        let (nonce, content) = decrypt(&target, expected);
        assert_eq!(
            encrypt(&target.key, nonce, content).as_deref(),
            Ok(expected)
        );
    }
    let sealer = sealer(&target);
    let unseen = conversation("Tea", "Ann", "茶 is ready 🍵");
    let message = sealer.conversation(tea(), &unseen, Some(5));
    assert_eq!(content(&target, message), cases[0]["content"]);
    let clear = || sealer.clear(&[tea()], true, 0);
    assert_eq!(content(&target, clear()), cases[2]["content"]);
    assert_ne!(clear(), clear(), "each push has its own nonce");
}

#[test]
fn a_device_has_its_own_tags_and_can_hide_texts() {
    let (first, _) = vectors();
    let second = PushTarget {
        key: vec![9; 32].into(),
        language: "zh".into(),
        hide_text: true,
        ..PushTarget::default()
    };
    assert_ne!(sealer(&first).tag(&tea()), sealer(&second).tag(&tea()));
    let unseen = conversation("", "Ann", "secret");
    let content = content(&second, sealer(&second).conversation(tea(), &unseen, None));
    assert_eq!([&content["title"], &content["body"]], ["Ann", "新消息"]);
}

#[test]
fn the_largest_notifications_fit_into_a_push() {
    // APNs and FCM take 4,096 bytes, with the fields around the sealed text. One of them is the
    // placeholder, which can have 400 bytes in JSON.
    const ROOM: usize = 3_300;
    let (target, _) = vectors();
    let sealer = Sealer {
        wording: longest("\""),
        ..sealer(&target)
    };
    let group = |number| GroupId::new(RegionId(1), Slot(1), [number; 11]);
    let groups: Vec<GroupId> = (0..CONVERSATIONS as u8).map(group).collect();
    for letter in ["\"", "\u{1}", "\n"] {
        let name = letter.repeat(1_000);
        let unseen = conversation(&name, &name, &letter.repeat(crate::members::TEXT_MAX));
        let all = groups.iter().map(|group| (*group, unseen.clone()));
        for payload in [
            sealer.conversation(tea(), &unseen, Some(u64::MAX)),
            sealer.summary(&all.collect(), Some(u64::MAX)),
            sealer.clear(&groups, true, u64::MAX),
        ] {
            let size = sealed(payload).len();
            assert!(size <= ROOM, "{size} bytes with {letter:?}");
        }
    }
}
