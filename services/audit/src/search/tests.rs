use super::super::Way;
use super::*;

/// Entries as their action's time and their result, the oldest first.
fn source(entries: &[(u64, Outcome)], earlier: Option<u64>) -> Source {
    let entry = |&(time_ms, result): &(u64, Outcome)| Entry {
        id: time_ms.to_string(),
        time_ms,
        result,
        ..Entry::new(Way::Machine, "node.drain")
    };
    let entries: Vec<_> = (11..).zip(entries.iter().map(entry)).collect();
    Source {
        entries: entries.into_iter().rev().collect(),
        earlier,
        ..Source::default()
    }
}

#[test]
fn an_action_appears_once_and_a_crash_leaves_its_result_unknown() {
    use Outcome::{Ok, Refused, Unknown};
    let eu = [(2, Unknown), (2, Ok), (4, Unknown), (5, Unknown)];
    let sources = BTreeMap::from([
        (BACKLOG, source(&[(5, Refused)], None)),
        (1, source(&eu, Some(11))),
        (2, source(&[(1, Ok), (3, Ok)], None)),
    ]);
    let page = merge(sources, &AuditFilter::default(), "");
    let listed = page.entries.iter();
    let listed: Vec<_> = listed.map(|a| (a.entry.time_ms, a.entry.result)).collect();
    // The first region may have an action between the last two.
    assert_eq!(listed, [(5, Refused), (4, Unknown), (3, Ok), (2, Ok)]);
    let places = parse_places(&page.next).unwrap();
    assert_eq!(places, BTreeMap::from([(1, 11), (2, 12)]));
    assert!(parse_places("1-0").is_err());
}
