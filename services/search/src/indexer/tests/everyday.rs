//! What people search for in eleven languages. The searches are model-labelled, and the TypeScript
//! SDK is tested with the same ones.

use folkmoot_wire::limits::search::CHECKED_FOR_ORDER;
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

/// The hits in a group that has these texts: the candidates that their texts confirm. It takes the
/// candidates from the index in pages.
fn hits<'a>(indexer: &Indexer, slot: u16, texts: &[&'a str], query: &str) -> Vec<&'a str> {
    let (query, groups) = (parse(query), searched(&[slot]));
    let (coverage, mut hits) = (indexer.coverage().unwrap(), Vec::new());
    for is_similar in [false, true] {
        let mut below = None;
        loop {
            let page = (coverage.index).find((&query, is_similar), &groups, |_, _| true, below, 70);
            let page = page.unwrap();
            for position in &page.positions {
                let text = texts[position.seq as usize - 1];
                let document = Document {
                    header: EntryHeader::default(),
                    text: search_form(text),
                    holds: 0,
                };
                let words = query.words_in(&document, position.rank.0, page.best_rank(*position));
                hits.extend(words.map(|_| text));
            }
            below = page.positions.last().copied();
            if below.is_none() {
                break;
            }
        }
    }
    hits
}

#[test]
fn words_that_stand_together_come_first_among_the_newest_messages() {
    let mut texts = vec!["old green tea", "new green tea"];
    texts.resize(CHECKED_FOR_ORDER + 1, "tea is green");
    let node = Node::new();
    node.say(group(1), &texts);
    let indexer = node.start(NEVER);
    until("the index", || {
        indexer.status().messages == texts.len() as u64
    });
    let expected = [&texts[1..], &texts[..1]].concat();
    assert_eq!(hits(&indexer, 1, &texts, "green tea"), expected);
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
    assert_eq!((cases.len(), wrong), (110, Vec::new()));
}
