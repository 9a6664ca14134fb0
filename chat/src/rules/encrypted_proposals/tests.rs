use folkmoot_wire::entry::APPEND_EXPIRING;
use folkmoot_wire::proto::{ForApplication, SettingsChange, Tell};

use super::*;
use crate::rules::encrypted::tests::{Chat, OLD_KEY, REKEY_FIRST, seq};
use crate::testing::Got;

#[test]
fn an_emptied_message_gets_the_same_answer() {
    let mut chat = Chat::of_three();
    let emptied = |keys: &GroupKeysValue, append: &Append| {
        let mut append = append.clone();
        empty_if_key_has_ended(keys, &mut append);
        append
    };
    let (early, late, first_keys) = (chat.message(1, 1), chat.message(1, 1), chat.keys());
    assert_eq!(emptied(&first_keys, &early), early);
    let entry = seq(chat.send(early.clone()));
    seq(chat.act(Kind::Ban, 1, 3));
    for refusal in [REKEY_FIRST, OLD_KEY] {
        let [early, late] = [&early, &late].map(|append| emptied(&chat.keys(), append));
        assert_eq!(late.body[..], [0]);
        assert_eq!(
            (chat.send(early), chat.send(late)),
            (Got::Again(entry), refusal)
        );
        if !chat.keys().leaving.is_empty() {
            seq(chat.rekey(2, &[], &[(3, 1)]));
        }
    }
    let next = chat.message(1, 2);
    assert_eq!(emptied(&first_keys, &next), next);
}

#[test]
fn only_commands_without_a_readable_text_pass() {
    let by_application = |kind, body: Vec<u8>| {
        Op::ForApplication(ForApplication {
            append: Some(Append {
                kind,
                body: body.into(),
                ..Append::default()
            }),
            ..ForApplication::default()
        })
    };
    let settings = |topic: &str| {
        let change = SettingsChange {
            name: Some("tea".into()),
            topic: Some(topic.into()),
            ..SettingsChange::default()
        };
        let body = ProfileBody {
            settings: Some(change),
            ..ProfileBody::default()
        };
        by_application(APPEND_SETTINGS | APPEND_EXPIRING, body.encode_to_vec())
    };
    for op in [
        settings("secret"),
        by_application(Kind::Message as i32 | APPEND_EXPIRING, Vec::new()),
        by_application(APPEND_POLL, Vec::new()),
        by_application(APPEND_CALL, Vec::new()),
        Op::Tell(Tell::default()),
    ] {
        assert_eq!(refuse_plain(&op).unwrap_err().code, Code::Forbidden);
    }
    let message = Chat::of_three().message(1, 1);
    let call = Append {
        kind: APPEND_CALL,
        ..message.clone()
    };
    for op in [settings(""), Op::Append(message), Op::Append(call)] {
        assert_eq!(refuse_plain(&op), Ok(()));
    }
}
