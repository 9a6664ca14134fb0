use folkmoot_wire::proto::{NewMessage, WebPush};
use folkmoot_wire::{RegionId, Slot};
use tokio::time::{Duration, Instant};

use super::*;
use crate::members::TEXT_MAX;
use crate::templates::tests::{built_in, longest, wording};

fn group(unique: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [unique; 11])
}

/// A conversation with this number of messages from Ann.
fn conversation(name: &str, count: u64, at: Instant) -> Conversation {
    let message = |seq| NewMessage {
        seq,
        nick: "Ann".into(),
        text: format!("text {seq}"),
        ..NewMessage::default()
    };
    Conversation {
        name: name.into(),
        messages: (1..=count).map(|seq| (seq, message(seq))).collect(),
        at: Some(at),
        notified: 0,
    }
}

fn notification(unseen: &[Conversation], target: &PushTarget, wording: &Wording) -> Notification {
    let unseen = unseen.iter().cloned().zip(1..);
    let unseen = unseen.map(|(one, number)| (group(number), one)).collect();
    describe(&unseen, target, wording).expect("messages")
}

fn described(unseen: &[Conversation], language: &str, hides: bool) -> (String, String, bool) {
    let target = PushTarget {
        hide_text: hides,
        ..PushTarget::default()
    };
    let made = notification(unseen, &target, &built_in(language));
    (made.title, made.body, made.group.is_some())
}

/// A conversation with one message.
fn said(name: &str, nick: &str, text: &str) -> Conversation {
    let message = NewMessage {
        seq: u64::MAX,
        nick: nick.into(),
        text: text.into(),
        thread: u64::MAX,
        in_thread: true,
        ..NewMessage::default()
    };
    Conversation {
        name: name.into(),
        messages: [(message.seq, message)].into(),
        ..Conversation::default()
    }
}

/// The title and the body for a device in a cluster with German templates.
fn in_german(conversation: Conversation, target: &PushTarget) -> [String; 2] {
    let all = json!({ "de": {
        "new_message": "Neue Nachricht",
        "direct_title": "Post von {sender}",
        "group_title": "{group}, von {sender}",
        "message_body": "{sender}: {text}",
    } });
    let made = notification(&[conversation], target, &wording(&all, "de"));
    [made.title, made.body]
}

fn is(title: &str, body: &str, opens: bool) -> (String, String, bool) {
    (title.into(), body.into(), opens)
}

#[test]
fn one_message_shows_its_text() {
    let now = Instant::now();
    let direct = [conversation("", 1, now)];
    assert_eq!(described(&direct, "en", false), is("Ann", "text 1", true));
    assert_eq!(
        described(&direct, "en", true),
        is("Ann", "New message", true)
    );
    assert_eq!(described(&direct, "zh-CN", true), is("Ann", "新消息", true));
    let tea = [conversation("Tea", 1, now)];
    assert_eq!(described(&tea, "", false), is("Ann · Tea", "text 1", true));
}

#[test]
fn only_the_text_of_a_message_loses_its_marks_and_only_on_phones() {
    let body = |service| {
        let target = PushTarget {
            service: Some(service),
            ..PushTarget::default()
        };
        let [_, body] = in_german(said("", "*Ann*", "# *Tea*"), &target);
        body
    };
    assert_eq!(body(Service::Fcm("token".into())), "*Ann*: Tea");
    assert_eq!(body(Service::Web(WebPush::default())), "*Ann*: # *Tea*");
}

#[test]
fn the_text_of_users_stays_text_in_a_template() {
    let tricky = said("{sender}", "{text}", "{group} }{ $1 %s");
    assert_eq!(
        in_german(tricky, &PushTarget::default()),
        ["{sender}, von {text}", "{text}: {group} }{ $1 %s"]
    );
}

#[test]
fn a_template_shows_neither_a_hidden_text_nor_a_gap_for_a_missing_name() {
    let mut target = PushTarget::default();
    assert_eq!(
        in_german(said("", "", "Hi"), &target),
        ["Neue Nachricht", "Hi"]
    );
    assert_eq!(in_german(said("Tea", "", "Hi"), &target), ["Tea", "Hi"]);
    target.hide_text = true;
    assert_eq!(
        in_german(said("", "Ann", "Hi"), &target),
        ["Post von Ann", "Neue Nachricht"]
    );
}

#[test]
fn both_counts_of_a_summary_have_their_own_plural_form() {
    let all = json!({ "ru": {
        "messages": {
            "one": "{count} сообщение", "few": "{count} сообщения",
            "many": "{count} сообщений", "other": "{count} сообщения",
        },
        "conversations": {
            "one": "{count} чате", "few": "{count} чатах",
            "many": "{count} чатах", "other": "{count} чата",
        },
        "summary_title": "{messages} в {conversations}",
    } });
    let title = |conversations, each| {
        let unseen = vec![conversation("Tea", each, Instant::now()); conversations];
        notification(&unseen, &PushTarget::default(), &wording(&all, "ru")).title
    };
    assert_eq!(title(21, 2), "42 сообщения в 21 чате");
    assert_eq!(title(3, 7), "21 сообщение в 3 чатах");
}

#[test]
fn the_longest_templates_fit_into_a_push_without_a_key() {
    // APNs takes 4,096 bytes. It gets the texts a second time in `aps`, which has 60 more bytes.
    const ROOM: usize = 4_000;
    let wording = longest("\"");
    let ring = Ringing {
        seq: u64::MAX,
        camera: false,
        left_ms: u32::MAX,
    };
    for letter in ["\"", "\u{1}", "茶"] {
        let name = letter.repeat(1_000);
        let one = said(&name, &name, &letter.repeat(TEXT_MAX / letter.len()));
        let target = PushTarget::default();
        for made in [
            notification(&vec![one.clone(); 3], &target, &wording),
            notification(&[one], &target, &wording),
            describe_ring(group(1), &name, &name, ring, &wording),
        ] {
            let size = json!([made.to_json(), made.title, made.body])
                .to_string()
                .len();
            assert!(size <= ROOM, "{size} bytes with {letter:?}");
        }
    }
}

#[test]
fn several_messages_are_counted() {
    let now = Instant::now();
    let tea = conversation("Tea", 3, now);
    let one = [tea.clone()];
    assert_eq!(
        described(&one, "en", false),
        is("Tea", "3 new messages", true)
    );
    let full = [conversation("", MESSAGES as u64, now)];
    assert_eq!(
        described(&full, "en", false),
        is("Ann", "99+ new messages", true)
    );
    let two = [tea, conversation("", 2, now + Duration::from_secs(1))];
    let title = "5 new messages in 2 conversations";
    assert_eq!(described(&two, "en", false), is(title, "Ann, Tea", false));
    assert_eq!(
        described(&two, "zh", false),
        is("2 个会话中有 5 条新消息", "Ann、Tea", false)
    );
    let nothing = describe(&BTreeMap::new(), &PushTarget::default(), &built_in("en"));
    assert_eq!(nothing, None);
}
