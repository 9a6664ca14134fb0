use super::*;

fn ask(after: u64, before: u64, backward: bool) -> History {
    History {
        after,
        before,
        backward,
        limit: 1_000_000,
        ..History::default()
    }
}

#[test]
fn requests_begin_at_visible_from() {
    assert_eq!(range(&ask(0, 0, false), 7).unwrap().after, 6);
    assert_eq!(range(&ask(9, 0, false), 7).unwrap().after, 9);
    assert!(range(&ask(0, 7, false), 7).is_none());
    assert!(range(&ask(0, 8, false), 7).is_some());
}

#[test]
fn pages_have_a_limit_and_before_alone_means_backward() {
    let range = range(&ask(0, 100, false), 1).unwrap();
    assert!(range.backward);
    assert_eq!(range.limit, limits::PAGE_ENTRIES);
}
