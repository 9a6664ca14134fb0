use folkmoot_wire::proto::NewMessage;
use folkmoot_wire::{RegionId, Slot};
use tokio::time::{Duration, Instant};

use super::*;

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

fn described(unseen: &[Conversation], language: &str, hides: bool) -> (String, String, bool) {
    let unseen = unseen.iter().cloned().zip(1..);
    let unseen = unseen.map(|(one, number)| (group(number), one)).collect();
    let made = describe(&unseen, language, hides).expect("messages");
    (made.title, made.body, made.group.is_some())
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
fn only_the_text_of_a_message_loses_its_marks() {
    let body = |quotes| {
        let notification = Notification {
            body: "*Tea*".into(),
            quotes,
            ..Notification::default()
        };
        notification.without_marks().body
    };
    assert_eq!(body(Some(1)), "Tea");
    assert_eq!(body(None), "*Tea*");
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
    assert_eq!(describe(&BTreeMap::new(), "en", false), None);
}
