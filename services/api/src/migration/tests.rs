use serde_json::{Value, json};

use super::parse;

const NOW_MS: u64 = 1_700_000_000_000;

fn good() -> Value {
    json!({ "id": "1", "time_ms": NOW_MS, "text": "Hello", "mention_all": true })
}

#[test]
fn a_bad_message_is_named_by_its_position() {
    assert_eq!(parse(vec![good()], 1, NOW_MS).expect("valid").len(), 1);
    for (bad, why) in [
        (json!({ "id": "2", "time_ms": NOW_MS / 1_000 }), "seconds"),
        (json!({ "id": "2", "time_ms": NOW_MS * 1_000 }), "future"),
        (json!({ "id": "", "time_ms": NOW_MS }), "empty"),
        (json!({ "id": "2" }), "time_ms"),
        (json!({ "id": "2", "time_ms": NOW_MS, "txet": "" }), "txet"),
        (good(), "another message"),
    ] {
        let failure = parse(vec![good(), bad], 2, NOW_MS).expect_err("refused");
        let failure = format!("{failure:?}");
        assert!(failure.contains("messages[1]: "), "{failure}");
        assert!(failure.contains(why), "{failure}");
    }
}

#[test]
fn a_request_has_a_limited_number_of_messages() {
    let failure = parse(vec![good(); 3], 2, NOW_MS).expect_err("refused");
    assert_eq!(failure.code, folkmoot_wire::Code::TooLarge);
}
