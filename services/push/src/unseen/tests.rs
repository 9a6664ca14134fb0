use folkmoot_wire::{RegionId, Slot};

use super::*;

fn user(unique: u8) -> UserId {
    UserId::new(RegionId(1), Slot(1), [unique; 11])
}

fn group(unique: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(1), [unique; 11])
}

fn news(seqs: impl IntoIterator<Item = u64>) -> AbsentNews {
    let message = |seq| NewMessage {
        seq,
        text: format!("text {seq}"),
        ..NewMessage::default()
    };
    AbsentNews {
        name: "tea".into(),
        messages: seqs.into_iter().map(message).collect(),
        ..AbsentNews::default()
    }
}

fn texts(unseen: &Unseen, in_group: u8) -> Vec<&str> {
    let messages = unseen.conversations[&group(in_group)].messages.values();
    messages.map(|one| one.text.as_str()).collect()
}

#[test]
fn news_of_several_groups_become_one_notification() {
    let (mut inbox, start) = (Inbox::new(10), Instant::now());
    inbox.tell(user(1), group(1), &news([1, 2]), start);
    inbox.tell(user(1), group(2), &news([7]), start + GATHER / 2);
    inbox.tell(user(2), group(2), &news([7]), start + GATHER / 2);
    assert!(inbox.take(start + GATHER / 2).is_none());
    let (who, unseen) = inbox.take(start + GATHER).expect("news");
    assert_eq!((who, unseen.conversations.len()), (user(1), 2));
    assert_eq!(texts(&unseen, 1), ["", "text 2"]);
    assert!(inbox.take(start + GATHER).is_none());
}

#[test]
fn earlier_messages_count_later() {
    let (mut inbox, start) = (Inbox::new(10), Instant::now());
    inbox.tell(user(1), group(1), &news([1]), start);
    let (_, mut unseen) = inbox.take(start + GATHER).expect("news");
    unseen.notified(BTreeMap::new());
    assert!(!unseen.conversations[&group(1)].has_news());
    // News arrive while the notification is sent.
    inbox.tell(user(1), group(1), &news([2]), start + GATHER);
    inbox.put(user(1), unseen, start + KEEP);
    let (_, unseen) = inbox.take(start + GATHER * 2).expect("news");
    assert_eq!(texts(&unseen, 1), ["", "text 2"]);
    assert!(unseen.conversations[&group(1)].has_news());
    assert!(inbox.take(start + KEEP * 2).is_none());
}

#[test]
fn everything_has_a_limit() {
    let (mut inbox, start) = (Inbox::new(10), Instant::now());
    inbox.tell(user(1), group(1), &news(1..=MESSAGES as u64 + 1), start);
    for other in 2..CONVERSATIONS as u8 + 2 {
        let later = start + Duration::from_millis(other.into());
        inbox.tell(user(1), group(other), &news([1]), later);
    }
    let (_, unseen) = inbox.take(start + GATHER * 2).expect("news");
    assert_eq!(unseen.conversations.len(), CONVERSATIONS);
    assert!(!unseen.conversations.contains_key(&group(1)));
    assert!(unseen.has_room_for(&group(2)) && !unseen.has_room_for(&group(1)));
    inbox.tell(user(1), group(1), &news(1..=MESSAGES as u64 + 1), start);
    let (_, unseen) = inbox.take(start + GATHER).expect("news");
    assert_eq!(texts(&unseen, 1).len(), MESSAGES);
}

#[test]
fn further_messages_do_not_prolong_the_wait_for_a_session() {
    let (mut inbox, start) = (Inbox::new(10), Instant::now());
    let mut unseen = Unseen::default();
    assert!(unseen.waits_for_session(start));
    inbox.put(user(1), unseen, start);
    inbox.tell(user(1), group(1), &news([2]), start + UNATTENDED / 2);
    let (_, mut unseen) = inbox.take(start + UNATTENDED).expect("news");
    assert!(unseen.waits_for_session(start + UNATTENDED - GATHER));
    assert!(!unseen.waits_for_session(start + UNATTENDED));
    unseen.notified(BTreeMap::new());
    assert!(unseen.waits_for_session(start + UNATTENDED * 2), "anew");
}

#[test]
fn an_edit_that_mentions_the_user_notifies_after_a_later_message() {
    let (mut inbox, mut now) = (Inbox::new(10), Instant::now());
    let mut notifies = |news: &AbsentNews| {
        inbox.tell(user(1), group(1), news, now);
        now += GATHER;
        let (_, mut unseen) = inbox.take(now).expect("news");
        let has_news = unseen.conversations[&group(1)].has_news();
        unseen.notified(BTreeMap::new());
        inbox.put(user(1), unseen, now + KEEP);
        has_news
    };
    assert!(notifies(&news([5, 9])));
    assert!(!notifies(&news([5, 9])), "a repetition");
    assert!(!notifies(&news([2, 5, 9])), "with an earlier message");
    for seq in [3, 5] {
        let mut edited = news([seq]);
        edited.messages[0].mentions = vec![user(1).to_bytes()];
        assert!(notifies(&edited), "{seq}");
        assert!(!notifies(&edited), "{seq} again");
    }
}

#[test]
fn a_replaced_user_counts_as_dropped_unless_notified() {
    let (mut inbox, start) = (Inbox::new(1), Instant::now());
    inbox.tell(user(1), group(1), &news([1]), start);
    let (_, mut unseen) = inbox.take(start + GATHER).expect("news");
    unseen.notified(BTreeMap::new());
    inbox.put(user(1), unseen, start + KEEP);
    inbox.tell(user(2), group(1), &news([1]), start);
    assert_eq!(inbox.dropped, 0);
    inbox.tell(user(3), group(1), &news([1]), start);
    assert_eq!(inbox.dropped, 1);
}

#[test]
fn further_news_keep_the_start_of_the_wait_and_have_to_be_stored() {
    let (mut inbox, start) = (Inbox::new(10), Instant::now());
    let at = |time_ms: u64| AbsentNews {
        time_ms,
        ..news([time_ms])
    };
    let stored = Unseen {
        is_stored: true,
        ..Unseen::of(group(1), &at(50), start)
    };
    inbox.put(user(1), stored, start + KEEP);
    let ticket = Arc::new(7);
    inbox.tell(user(1), group(1), &at(70), start);
    inbox.keep_ticket(&user(1), Some(Arc::clone(&ticket)));
    let (_, unseen) = inbox.take(start + GATHER).expect("news");
    assert!(unseen.is_waiting() && !unseen.is_stored);
    assert_eq!(Arc::strong_count(&ticket), 2);
    assert_eq!(unseen.waiting_since_ms, Some(50));
}
