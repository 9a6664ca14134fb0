use super::*;

#[test]
fn neighbours_make_one_run_and_the_oldest_run_makes_room() {
    let mut runs = Vec::new();
    for count in (4..=10_000).chain([2, 3, 7]) {
        add(&mut runs, count, count);
    }
    assert_eq!((runs.len(), runs[0].before, runs[0].last), (1, 1, 10_000));
    for count in (20_000..).step_by(2).take(limits::RECALL_RUNS) {
        add(&mut runs, count, count);
    }
    assert_eq!((runs.len(), runs[0].last), (limits::RECALL_RUNS, 20_000));
}

#[test]
fn a_recalled_message_of_an_earlier_release_keeps_counting() {
    for hlc_in_event_id in [false, true] {
        let message = MentionHeader {
            seq: 9,
            count: 3,
            countable: true,
            hlc_in_event_id,
            ..MentionHeader::default()
        };
        let mut recalls = Recalls::default();
        add_message(&mut recalls, &message);
        assert_eq!(recalls.messages.len(), usize::from(hlc_in_event_id));
    }
}
