//! Converts the rows of notes (documents that members write together) for clients.

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{GetNote, NoteState, NoteValue, Notes, Row, row, server_frame};
use folkmoot_wire::row::RowKey;

use super::window::Gathered;
use crate::frames::push;

/// Converts a note's row for clients, with only the document changes that `reader` lacks, or with
/// none if there is no reader. `None` if the row is not a note.
pub(crate) fn note_state(row: &Row, reader: Option<&GetNote>) -> Option<NoteState> {
    let Some(row::Value::Note(value)) = &row.value else {
        return None;
    };
    let Ok(RowKey::Note(id)) = RowKey::from_slice(&row.key) else {
        return None;
    };
    let skipped = match reader {
        None => value.changes.len(),
        Some(reader) if reader.generation != value.generation => 0,
        Some(reader) => value.changes.len().min(reader.known as usize),
    };
    let value = NoteValue {
        change: value.change,
        generation: value.generation,
        changes: value.changes[skipped..].to_vec(),
        title: value.title.clone(),
        preview: value.preview.clone(),
        creator: value.creator.clone(),
        deleted: value.deleted,
        changed_ms: value.changed_ms,
        writers: value.writers.clone(),
        ..NoteValue::default()
    };
    Some(NoteState {
        id,
        value: Some(value),
        skipped: skipped as u32,
        versions: Vec::new(),
    })
}

/// The frame that announces changed notes; `None` if no note has changed. It omits the document
/// changes, which a client requests only while it has the note open.
pub(super) fn notes_changed(group: &GroupId, gathered: &Gathered) -> Option<Bytes> {
    let rows = gathered.rows.values();
    let notes: Vec<NoteState> = rows.filter_map(|row| note_state(row, None)).collect();
    let values = notes.iter().filter_map(|note| note.value.as_ref());
    let now_ms = values.map(|value| value.changed_ms).max()?;
    Some(push(server_frame::Body::NotesChanged(Notes {
        group: group.to_bytes(),
        notes,
        now_ms,
    })))
}
