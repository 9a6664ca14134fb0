use folkmoot_wire::{RegionId, Slot};

use super::*;
use crate::notification::Notification;

#[test]
fn only_a_device_that_still_shows_the_text_gets_a_push() {
    let user = UserId::new(RegionId(1), Slot(1), [1; 11]);
    let group = GroupId::new(RegionId(1), Slot(1), [2; 11]);
    let showing = |quotes| {
        Payload::Plain(Notification {
            group: Some(group),
            quotes,
            ..Notification::default()
        })
    };
    let (mut texts, start) = (Texts::default(), Instant::now());
    for (device, quotes) in [(1, Some(5)), (1, None), (2, Some(6)), (3, Some(5))] {
        texts.sent(user, device, &showing(quotes), start);
    }
    texts.recalled(user, group, &[5], start);
    // This one was on its way.
    texts.sent(user, 4, &showing(Some(5)), start);
    let now = start + SETTLE;
    let due = texts.due(now);
    assert_eq!(Vec::from_iter(due.iter().map(|(at, _)| at.1)), [3, 4]);
    assert_eq!(texts.due(now), []);

    texts.sent(user, 3, &showing(Some(7)), now);
    let failure = next_failure(&Sent::Later(None), None, now, 7).expect("another attempt");
    for (place, text) in &due {
        texts.try_again(place, text, failure);
    }
    let due = texts.due(failure.again);
    assert_eq!(Vec::from_iter(due.iter().map(|(at, _)| at.1)), [4]);
    texts.due(now + KEEP + GRACE);
    assert!(texts.shown.is_empty());
}
