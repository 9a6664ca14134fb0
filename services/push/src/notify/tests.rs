use super::*;

#[test]
fn the_pauses_grow_and_end_after_a_day() {
    let start = Instant::now();
    let (mut now, mut failure, mut attempts) = (start, None, 0);
    while let Some(next) = next_failure(&Sent::Later(None), failure, now, u64::MAX) {
        assert!(next.again > now && next.again <= now + PAUSE.1);
        (now, failure, attempts) = (next.again, Some(next), attempts + 1);
    }
    assert!(now <= start + GIVE_UP && now > start + GIVE_UP - PAUSE.1 * 2);
    assert!((30..60).contains(&attempts), "{attempts}");
}

#[test]
fn a_service_decides_about_the_pause() {
    let now = Instant::now();
    let wait = Duration::from_mins(10);
    let failure = next_failure(&Sent::Later(Some(wait)), None, now, 0).expect("later");
    assert_eq!(failure.again, now + wait);
    let other = next_failure(&Sent::Later(Some(wait)), None, now, 7).expect("later");
    assert!(other.again > failure.again, "not all devices at once");
    let never = Sent::Later(Some(Duration::MAX));
    assert_eq!(next_failure(&never, None, now, 7), None);
    assert_eq!(next_failure(&Sent::Done, Some(failure), now, 7), None);
    assert_eq!(next_failure(&Sent::Ended, None, now, 7), None);
}

#[test]
fn a_reply_is_read_in_its_thread_and_not_by_the_cursor() {
    use folkmoot_wire::proto::{CursorValue, GroupInbox, ThreadState};
    let state = |cursor, read, off| ReadState {
        cursor: Some(CursorValue {
            seq: cursor,
            ..CursorValue::default()
        }),
        inbox: Some(Box::new(GroupInbox {
            threads: vec![ThreadState {
                root: 4,
                read,
                off,
                last: 9,
                ..ThreadState::default()
            }],
            ..GroupInbox::default()
        })),
        ..ReadState::default()
    };
    let reply = |in_thread| NewMessage {
        seq: 9,
        thread: 4,
        in_thread,
        ..NewMessage::default()
    };
    assert!(!is_read(&reply(true), &state(20, 8, false)));
    assert!(is_read(&reply(true), &state(1, 9, false)));
    assert!(is_read(&reply(true), &state(1, 8, true)));
    assert!(is_read(&reply(false), &state(20, 8, false)));
    assert!(!is_read(&reply(false), &state(1, 8, true)));
}
