//! What new members get of the past of a note.

use std::assert_matches;

use folkmoot_crdt::note::Note;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{CreateGroup, GetNote, NoteState, NoteValue, WriteNote};
use folkmoot_wire::{GroupId, limits};
use prost::Message;

use super::client::Client;
use super::responses::chatting;

const SECRET: &str = "the door opens with 4711";
const PLAN: &str = "Plan for the rooms";

async fn read(client: &mut Client, group: GroupId) -> NoteState {
    let request = GetNote {
        group: group.to_bytes(),
        id: 7,
        versions: true,
        ..GetNote::default()
    };
    match client.call(Request::GetNote(request)).await {
        Body::Notes(mut answer) => answer.notes.remove(0),
        other => panic!("no note: {other:?}"),
    }
}

/// Replaces the whole text. The texts of a test differ in their lengths.
pub(super) async fn write(client: &mut Client, group: GroupId, held: NoteValue, text: &str) {
    let mut note = Note::load(&held.changes).unwrap();
    let change = note.splice(&text.len().to_be_bytes(), (0, note.text().len()), text);
    let request = WriteNote {
        group: group.to_bytes(),
        id: 7,
        generation: held.generation,
        changes: vec![change.unwrap().unwrap().into()],
        write: text.len() as u64,
        ..WriteNote::default()
    };
    let answer = client.call(Request::WriteNote(request)).await;
    assert_matches!(answer, Body::Ok(_));
}

fn versions(note: &NoteState) -> Vec<&str> {
    note.versions.iter().map(|version| &*version.text).collect()
}

/// Ann deletes a secret; then Bob joins and writes. Returns the note as he gets it in the end, and
/// whether any answer to him had the secret.
async fn after_a_late_join(settings: fn(&mut CreateGroup)) -> (NoteState, bool) {
    let (_world, mut ann, mut bob, ..) = chatting().await;
    let group = ann.create("plans", settings).await;
    write(&mut ann, group, NoteValue::default(), SECRET).await;
    let held = read(&mut ann, group).await.value.unwrap();
    write(&mut ann, group, held, PLAN).await;
    bob.join(group, "bob").await;

    let first = read(&mut bob, group).await;
    write(&mut bob, group, first.value.clone().unwrap(), "Oops").await;
    let last = read(&mut bob, group).await;
    assert_eq!(versions(&read(&mut ann, group).await), [PLAN, SECRET]);
    let answers = [first.encode_to_vec(), last.encode_to_vec()].concat();
    (last, String::from_utf8_lossy(&answers).contains(SECRET))
}

#[tokio::test(start_paused = true)]
async fn a_group_that_hides_its_history_hides_what_was_deleted_before_a_join() {
    let small: fn(&mut CreateGroup) = |new| new.history_from_join = true;
    let large: fn(&mut CreateGroup) = |new| {
        new.history_from_join = true;
        new.member_cap = limits::LARGE_GROUP + 1;
    };
    for settings in [small, large] {
        let (note, saw_secret) = after_a_late_join(settings).await;
        assert_eq!((versions(&note), saw_secret), (vec![PLAN], false));
        assert_eq!(note.value.unwrap().generation, 2);
    }
}

#[tokio::test(start_paused = true)]
async fn other_groups_show_new_members_all_versions() {
    let (note, saw_secret) = after_a_late_join(|_| {}).await;
    assert_eq!((versions(&note), saw_secret), (vec![PLAN, SECRET], true));
    assert_eq!(note.value.unwrap().generation, 1);
}
