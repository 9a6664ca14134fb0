use std::time::Duration;

use folkmoot_wire::proto::{NewMessage, PushTarget};
use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::sealed::COMMON_TAG;
use crate::templates::tests::built_in;

/// Conversation n got its message n seconds after the start. Returns these seconds for each
/// notification, and whether it is a summary.
fn notifications(count: u8, notified: u8, missed: Option<u64>) -> Vec<(u64, bool)> {
    let start = Instant::now();
    let after = |seconds| start + Duration::from_secs(seconds);
    let conversation = |number: u8| {
        let conversation = Conversation {
            messages: [(1, NewMessage::default())].into(),
            at: Some(after(number.into())),
            notified: (number <= notified).into(),
            ..Conversation::default()
        };
        let group = GroupId::new(RegionId(1), Slot(1), [u8::MAX - number; 11]);
        (group, conversation)
    };
    let target = PushTarget {
        key: vec![1; 32].into(),
        ..PushTarget::default()
    };
    let sealer = Sealer {
        target: &target,
        wording: built_in("en"),
        now_ms: 0,
    };
    let unseen = (1..=count).map(conversation).collect();
    let describe = |(at, payload): (Option<Instant>, Payload)| {
        let is_summary = matches!(payload, Payload::Sealed { tag, .. } if tag == COMMON_TAG);
        ((at.expect("a time") - start).as_secs(), is_summary)
    };
    let payloads = missing_payloads(&sealer, &unseen, missed.map(after), None);
    payloads.into_iter().map(describe).collect()
}

#[test]
fn up_to_five_conversations_get_their_own_notifications() {
    let separate = [2, 3, 4, 5, 6].map(|seconds| (seconds, false));
    assert_eq!(notifications(6, 1, None), separate);
    assert_eq!(notifications(6, 0, None), [(1, true)]);
    assert_eq!(notifications(6, 6, None), []);
}

#[test]
fn another_attempt_repeats_only_what_the_phone_has_missed() {
    assert_eq!(notifications(3, 3, Some(2)), [(2, false), (3, false)]);
    assert_eq!(notifications(8, 7, Some(3)), [(3, true)]);
}
