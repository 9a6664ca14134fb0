//! What people search for in eleven languages. The searches are model-labelled, and the TypeScript
//! SDK is tested with the same ones.

use folkmoot_wire::words::search_form;
use serde::Deserialize;

use super::*;
use crate::document::Document;

/// `query` must find `message` before the decoy, and before all other texts of its language.
#[derive(Deserialize)]
struct Case {
    language: String,
    query: String,
    message: String,
    decoy: String,
}

/// The hits in a group that has these texts: the candidates that their texts confirm.
fn hits<'a>(indexer: &Indexer, slot: u16, texts: &[&'a str], query: &str) -> Vec<&'a str> {
    let query = parse(query);
    let index = &indexer.coverage().unwrap().index;
    let candidates = [false, true].into_iter().flat_map(|is_similar| {
        let found = index.find(
            (&query, is_similar),
            &searched(&[slot]),
            |_, _| true,
            None,
            100,
        );
        found.unwrap()
    });
    let confirmed = candidates.filter_map(|position| {
        let text = texts[position.seq as usize - 1];
        let document = Document {
            header: EntryHeader::default(),
            text: search_form(text),
            holds: 0,
        };
        query.words_in(&document, position.rank.0).map(|_| text)
    });
    confirmed.collect()
}

#[test]
fn everyday_searches_find_their_message_first() {
    let cases = include_str!("../../../../../client-sdk/web/test/everyday_searches.json");
    let mut cases: Vec<Case> = serde_json::from_str(cases).unwrap();
    cases.sort_by(|a, b| a.language.cmp(&b.language));
    let (node, mut languages) = (Node::new(), Vec::new());
    for (slot, some) in (1..).zip(cases.chunk_by(|a, b| a.language == b.language)) {
        // The decoys are newer, so they come first if they match equally well.
        let messages = some.iter().map(|case| case.message.as_str());
        let texts: Vec<&str> = messages
            .chain(some.iter().map(|case| case.decoy.as_str()))
            .collect();
        node.say(group(slot), &texts);
        languages.push((slot, some, texts));
    }
    let indexer = node.start(NEVER);
    until("the index", || {
        indexer.status().messages == 2 * cases.len() as u64
    });
    let mut wrong = Vec::new();
    for (slot, some, texts) in languages {
        for case in some {
            let found = hits(&indexer, slot, &texts, &case.query);
            let place = found.iter().position(|text| *text == case.message);
            if place != Some(0) {
                wrong.push((case.query.as_str(), place));
            }
        }
    }
    // Their decoys have the very same words. `docs/design/search.md` names these limits.
    assert_eq!(wrong, [("note de frais", Some(1)), ("年假", Some(1))]);
}
