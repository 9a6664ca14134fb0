use std::assert_matches;

use automerge::transaction::Transactable;
use automerge::{ObjType, ROOT, ScalarValue};
use proptest::prelude::{ProptestConfig, any, proptest};

use super::{History, Limits, Note, NoteError, accept};

const LIMITS: Limits = Limits {
    text: 200,
    write: 600,
    history: 800,
};

fn first(text: &str) -> (Note, Vec<u8>) {
    let mut note = Note::default();
    let change = note.set_text(b"ann", text).unwrap().unwrap();
    (note, change)
}

#[test]
fn concurrent_edits_merge_in_any_order_and_count_once() {
    let (note, start) = first("milk\n🍞\n");
    let edit = |actor: &[u8], text| note.clone().set_text(actor, text).unwrap().unwrap();
    let (ann, bob) = (edit(b"a", "oat milk\n🍞\n"), edit(b"b", "milk\n🍞\n茶\n"));
    for (held, written) in [(&ann, &bob), (&bob, &ann)] {
        let held = [start.clone(), held.clone()];
        let accepted = accept(&held, &[held[1].clone(), written.clone()], 1, LIMITS).unwrap();
        assert_eq!(accepted.text, "oat milk\n🍞\n茶\n");
        assert_eq!(accepted.before, Note::load(&held).unwrap().text());
        assert_eq!(accepted.history, History::Grows(vec![1]));
    }
}

#[test]
fn a_full_history_restarts_with_the_same_text_and_bytes_everywhere() {
    let (mut note, start) = first("");
    let mut held = vec![start];
    for _ in 0..20 {
        let written = [note.splice(b"ann", (0, 0), "é").unwrap().unwrap()];
        let accepted = accept(&held, &written, 1, LIMITS).unwrap();
        if let History::Restarts(change) = &accepted.history {
            assert_eq!(Note::load(&[change]).unwrap().text(), note.text());
            assert_eq!(accept(&held, &written, 1, LIMITS).unwrap(), accepted);
            return;
        }
        held.extend(written);
    }
    panic!("the history grew beyond its limit");
}

#[test]
fn hostile_changes_are_refused() {
    let (note, start) = first("milk");
    let held = [start];
    let judge = |change: Vec<u8>| accept(&held, &[change], 1, LIMITS).unwrap_err();
    let edit = |actor: &[u8], text: &str| note.clone().set_text(actor, text).unwrap().unwrap();

    assert_matches!(judge(b"hello".to_vec()), NoteError::Malformed(_));
    let long = judge(edit(b"b", &"x".repeat(300)));
    assert_eq!(long, NoteError::TooLong { got: 300, max: 200 });
    let huge = judge(edit(b"b", &"x".repeat(700)));
    assert_eq!(huge, NoteError::TooManyChanges(600));

    let mut ahead = note.clone();
    ahead.set_text(b"b", "milk and").unwrap();
    let orphan = ahead.set_text(b"b", "milk and tea").unwrap().unwrap();
    assert_matches!(judge(orphan), NoteError::Conflict(_));
    let same_author_and_number = first("tea").1;
    let refusal = judge(same_author_and_number);
    assert_matches!(refusal, NoteError::Conflict(_), "{refusal}");
    let second_text = Note::default().set_text(b"b", "tea").unwrap().unwrap();
    assert_matches!(judge(second_text), NoteError::Malformed(_));

    let with_list = |values: usize| {
        let mut doc = note.doc.fork();
        let mut tx = doc.transaction();
        let list = tx.put_object(ROOT, "other", ObjType::List).unwrap();
        tx.splice(&list, 0, 0, vec![ScalarValue::Null; values])
            .unwrap();
        tx.commit();
        doc.get_last_local_change().unwrap().raw_bytes().to_vec()
    };
    assert_matches!(judge(with_list(1)), NoteError::Malformed(_));
    // A few bytes of a run-length encoded column stand for all these values.
    let many = with_list(601);
    assert!(many.len() < 200);
    assert_eq!(judge(many), NoteError::TooManyChanges(600));
}

proptest! {
    #![proptest_config(ProptestConfig::with_cases(128))]
    #[test]
    fn a_damaged_change_is_refused_or_leaves_a_note_that_loads(at: usize, byte in any::<u8>()) {
        let (mut note, start) = first("milk");
        let mut change = note.set_text(b"bob", "oat milk").unwrap().unwrap();
        let at = 8 + at % (change.len() - 8);
        change[at] = byte;
        let checksum = ring::digest::digest(&ring::digest::SHA256, &change[8..]);
        change[4..8].copy_from_slice(&checksum.as_ref()[..4]);
        let all = [start, change];
        if let Ok(accepted) = accept(&all[..1], &all[1..], 1, LIMITS) {
            assert_eq!(Note::load(&all).unwrap().text(), accepted.text);
        }
    }
}
