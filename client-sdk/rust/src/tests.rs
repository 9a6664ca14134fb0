//! The cases that all SDKs share, in `client-sdk/web/test/view_vectors.json`.
//! That file explains its format. `cancel`, `creations`, `late_answers` and `room` have cases for
//! this SDK alone.

mod cancel;
mod creations;
mod fields;
mod late_answers;
pub(crate) mod log;
mod room;
mod rules;
mod session;
mod view;

use std::panic::catch_unwind;

use fields::Fields;

const VECTORS: &str = include_str!("../../web/test/view_vectors.json");

type Runner = fn(Fields);

const RUNNERS: &[(&str, Runner)] = &[
    ("messages", view::run),
    ("reactions", view::run),
    ("polls", view::run),
    ("packets", view::run),
    ("threads", view::run),
    ("hidden", view::run),
    ("outbox", session::run),
    ("gaps", session::run),
    ("pages", rules::run_pages),
    ("conversations", rules::run_conversations),
    ("unread", rules::run_unread),
    ("drafts", rules::run_drafts),
    ("words", rules::run_words),
];

#[test]
fn the_sdk_decides_as_the_vectors_say() {
    let mut sections = Fields::new(serde_json::from_str(VECTORS).expect("JSON"));
    sections.take("about");
    let mut failed = Vec::new();
    for (name, run) in RUNNERS {
        let mut section = sections.object(name).expect("a section for each runner");
        section.take("about");
        let cases = section.objects("cases");
        assert!(!cases.is_empty(), "{name} has no cases");
        for mut case in cases {
            let title = format!("{name}: {}", case.text("name"));
            if catch_unwind(|| run(case)).is_err() {
                println!("in {title}");
                failed.push(title);
            }
        }
    }
    assert!(failed.is_empty(), "these cases failed: {failed:#?}");
}
