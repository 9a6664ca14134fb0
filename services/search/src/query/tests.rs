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

fn words(text: &str) -> folkmoot_words::Query {
    folkmoot_words::Query::parse(text)
}

#[test]
fn filters_stand_between_the_words() {
    let query = "Tea from:“Ann Lée” in:#Lounge has:link from:me mentions:me before:1970-01-03 after:1970-01-01 ceremo";
    let expected = Query {
        words: words("tea ceremo"),
        name: name_patterns("ann lee"),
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
    let text = "before:lunch has:cat in: 10:30 \"from:me\"";
    assert_eq!(parse(text).unwrap().words, words(text));
}

#[test]
fn a_node_finds_the_same_as_the_sdks() {
    let vectors = include_str!("../../../../client-sdk/web/test/search_vectors.json");
    let vectors: Vec<serde_json::Value> = serde_json::from_str(vectors).unwrap();
    for vector in vectors {
        let query = parse(vector["query"].as_str().unwrap()).unwrap();
        let text = search_form(vector["text"].as_str().unwrap());
        let found = query.words.find(&text, Rank::Part);
        assert_eq!(vector["found"], found.is_some(), "{vector}");
        if let Some((rank, words)) = found {
            assert_eq!(vector["rank"], rank as u32, "{vector}");
            assert_eq!(vector["words"], serde_json::json!(words), "{vector}");
        }
    }
}

#[test]
fn a_query_without_a_condition_finds_nothing_and_a_huge_one_is_refused() {
    for query in ["", "  ", "?!", "?! has:link", "\"\"", &"-".repeat(1_000)] {
        assert!(parse(query).unwrap().finds_nothing, "{query}");
    }
    for query in ["has:link", "🎉", "a"] {
        assert!(!parse(query).unwrap().finds_nothing, "{query}");
    }
    let refusal = parse(&"word ".repeat(1_000)).unwrap_err();
    assert_eq!(refusal.code, Code::TooLarge);
}
