use folkmoot_crdt::note::{History, Limits, accept};
use folkmoot_wire::Code;
use folkmoot_wire::proto::{NoteState, NoteValue, WriteNote};

use super::NoteDraft;

/// A new generation begins after every few writes.
const LIMITS: Limits = Limits {
    text: 500,
    write: 2_000,
    history: 600,
};

/// Returns whether the note has the write.
fn write(home: &mut NoteValue, write: &WriteNote) -> bool {
    if home.writes.contains(&write.write) {
        return true;
    }
    home.generation = home.generation.max(1);
    if write.generation.max(1) != home.generation {
        return false;
    }
    let accepted = accept(&home.changes, &write.changes, home.generation, LIMITS);
    match accepted.expect("fits").history {
        History::Grows(_) => home.changes.extend(write.changes.clone()),
        History::Restarts(first) => {
            home.generation += 1;
            home.changes = vec![first.into()];
        }
    }
    home.writes.push(write.write);
    true
}

fn sync(draft: &mut NoteDraft, home: &mut NoteValue) {
    loop {
        match draft.next_write().unwrap() {
            Some(next) if write(home, &next) => draft.accepted().unwrap(),
            Some(_) => draft.refused(Code::Conflict),
            None => {
                draft.read(&NoteState::default(), home).unwrap();
                if draft.is_saved() {
                    return;
                }
            }
        }
    }
}

fn replace(draft: &mut NoteDraft, from: &str, to: &str) {
    let text = draft.text().replacen(from, to, 1);
    (draft.edit(|note, actor| note.set_text(actor, &text))).unwrap();
}

#[test]
fn edits_survive_a_lost_answer_a_restart_and_many_generations_exactly_once() {
    let mut home = NoteValue::default();
    let (mut ann, mut bob) = (NoteDraft::new(1 << 32), NoteDraft::new(2 << 32));
    replace(&mut ann, "", "milk\nsalt\nrice\n");
    sync(&mut ann, &mut home);
    sync(&mut bob, &mut home);

    replace(&mut bob, "milk", "oat milk");
    assert!(write(&mut home, &bob.next_write().unwrap().unwrap()));
    replace(&mut bob, "salt\n", "茶\n");
    // Bob's application ends and starts again.
    let mut bob = NoteDraft::from_stored(bob.to_stored()).unwrap();
    assert_eq!(bob.text(), "oat milk\n茶\nrice\n");
    for _ in 0..20 {
        replace(&mut ann, "rice", "rice!");
        sync(&mut ann, &mut home);
    }
    assert!(home.generation > 2, "{}", home.generation);

    sync(&mut bob, &mut home);
    sync(&mut ann, &mut home);
    let expected = format!("oat milk\n茶\nrice{}\n", "!".repeat(20));
    assert_eq!((ann.text(), bob.text()), (expected.clone(), expected));
}
