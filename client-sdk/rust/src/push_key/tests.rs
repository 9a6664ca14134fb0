use serde_json::Value;

use super::*;

fn vectors() -> (PushKey, Value) {
    let vectors = include_str!("../../../web/test/push_vectors.json");
    let vectors: Value = serde_json::from_str(vectors).expect("JSON");
    let key = BASE64_STANDARD.decode(vectors["key"].as_str().expect("a key"));
    let key = key.expect("base64").try_into().expect("32 bytes");
    (PushKey::from_bytes(key), vectors)
}

#[test]
fn a_sealed_push_opens_as_the_vectors_say() {
    let (key, vectors) = vectors();
    let open = |case: &Value| key.open(case["sealed"].as_str().expect("a text"));
    let opened = [0, 1, 2].map(|at| open(&vectors["opens"][at]));
    let [
        Some(OpenedPush::Message(message)),
        Some(OpenedPush::Message(summary)),
        Some(OpenedPush::Clear(clearing)),
    ] = opened
    else {
        panic!("{opened:?}");
    };
    assert_eq!(clearing.tags, [message.tag.clone(), summary.tag]);
    assert_eq!((clearing.badge, summary.badge), (0, None));
    assert_eq!((summary.group, summary.conversations), (None, 6));
    let expected = PushNotification {
        call: None,
        tag: message.tag.clone(),
        title: "Ann · Tea".into(),
        body: "茶 is ready 🍵".into(),
        group: Some("g001h4d5bfd5hqtxvhddjqyyb".parse().expect("an id")),
        seq: Some(7),
        sender: Some("u000g00g35d9qq8ybycdm6twk".parse().expect("an id")),
        messages: 2,
        conversations: 1,
        badge: Some(5),
        at_ms: 1_800_000_000_000,
    };
    assert_eq!(message, expected);
    for case in vectors["refuses"].as_array().expect("cases") {
        assert_eq!(open(case), None, "{}", case["name"]);
    }
}

#[test]
fn keys_differ_and_stay_out_of_logs() {
    let key = PushKey::generate();
    assert_ne!(key.as_bytes(), PushKey::generate().as_bytes());
    let device = crate::PushDevice::fcm("phone").key(&key);
    assert_eq!(
        format!("{key:?} {device:?}"),
        "PushKey(hidden) PushDevice(PushTarget(hidden))"
    );
}
