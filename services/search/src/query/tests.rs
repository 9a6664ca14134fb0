use folkmoot_wire::{RegionId, Slot};

use super::*;

fn me() -> UserId {
    UserId::new(RegionId(1), Slot(1), [1; 11])
}

fn parse(query: &str) -> Result<Query, Fault> {
    let search = Search {
        query: query.to_owned(),
        utc_offset_minutes: 60,
        ..Search::default()
    };
    Query::parse(&search, Some(me()))
}

fn word(text: &str) -> Part {
    Part::Word(text.to_owned())
}

#[test]
fn filters_stand_between_the_words() {
    let query = "Tea from:“Ann Lée” in:#Lounge has:link from:me mentions:me before:1970-01-03 after:1970-01-01 ceremo";
    let expected = Query {
        parts: vec![word("tea"), Part::Prefix("ceremo".into())],
        name: vec![word("ann"), word("lee")],
        senders: vec![me()],
        groups: vec!["lounge".into()],
        holds: vec![holds::LINK],
        mentioned: Some(me()),
        before_ms: Some(47 * 3_600_000),
        after_ms: Some(23 * 3_600_000 - 1),
        finds_nothing: false,
    };
    assert_eq!(parse(query).unwrap(), expected);
}

#[test]
fn what_only_looks_like_a_filter_is_text() {
    let parts = parse("before:lunch has:cat in: 10:30 ").unwrap().parts;
    let expected = ["before", "lunch", "has", "cat", "in", "10", "30"];
    assert_eq!(parts, expected.map(word));
}

#[test]
fn only_the_last_word_of_three_letters_is_unfinished() {
    assert_eq!(parse("a").unwrap().parts, [word("a")]);
    assert_eq!(parse("tea ").unwrap().parts, [word("tea")]);
    assert_eq!(parse("tea has:link").unwrap().parts, [word("tea")]);
    assert_eq!(parse("tea").unwrap().parts, [Part::Prefix("tea".into())]);
}

#[test]
fn a_query_without_a_condition_finds_nothing_and_a_huge_one_is_refused() {
    for query in ["", "  ", "?!", "?! has:link"] {
        assert!(parse(query).unwrap().finds_nothing, "{query}");
    }
    for query in ["has:link", "🎉", "a"] {
        assert!(!parse(query).unwrap().finds_nothing, "{query}");
    }
    let refusal = parse(&"word ".repeat(1_000)).unwrap_err();
    assert_eq!(refusal.code, Code::TooLarge);
}
