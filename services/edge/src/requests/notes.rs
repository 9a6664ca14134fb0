//! Notes: documents that the members of a group write together. The edge passes their changes on
//! without decoding them.

use bytes::Bytes;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    DeleteNote, EditNote, GetNote, GetNotes, MemberAuthority, NoteState, NoteVersion,
    NoteVersionsValue, Notes, RemoveNote, RestartNote, Row, WriteNote, command, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, limits};

use super::answer::Reply;
use super::arguments::group_id;
use crate::fanout::note_state;
use crate::session::Session;

pub(super) async fn list(session: &Session, request: &GetNotes) -> Reply {
    let group = group_id(&request.group)?;
    session.member(group).await?;
    let (cluster_port, kind) = (session.port(), Some(RowKind::Note));
    let page = cluster_port.rows(group, kind, Bytes::new(), limits::PAGE_ROWS);
    let (rows, _) = page.await?;
    let notes = rows.iter().filter_map(|row| note_state(row, None));
    Ok(answer(session, group, notes.collect()))
}

pub(super) async fn get(session: &Session, request: &GetNote) -> Reply {
    let group = group_id(&request.group)?;
    let member = session.member(group).await?.authority.unwrap_or_default();
    let (cluster_port, key) = (session.port(), RowKey::Note(request.id));
    let mut row = match cluster_port.row(group, key).await? {
        Some(row) => Some(row),
        // The home may have created it a moment ago.
        None => cluster_port.row_at_home(group, key).await?,
    };
    if is_hidden(row.as_ref(), &member) {
        restart(session, group, request.id).await?;
        row = cluster_port.row_at_home(group, key).await?;
        if is_hidden(row.as_ref(), &member) {
            let fault = Fault::new(
                Code::Busy,
                "the note is not ready for a new member: try again",
            );
            return Err(fault.retry_after(limits::BUSY_RETRY_MS));
        }
    }
    let note = row.and_then(|row| note_state(&row, Some(request)));
    let mut note = note.ok_or_else(|| Fault::new(Code::TargetNotFound, "there is no such note"))?;
    if request.versions {
        note.versions = versions(session, group, request.id).await?;
        note.versions
            .retain(|version| member.sees_write(version.replaced));
    }
    Ok(answer(session, group, vec![note]))
}

/// Whether the note's history may contain deleted text that this member must not see.
fn is_hidden(row: Option<&Row>, member: &MemberAuthority) -> bool {
    let value = row.and_then(|row| row.value.as_ref());
    matches!(value, Some(row::Value::Note(note)) if !member.sees_changes(note))
}

/// Asks the home to drop the note's history that the user may not see.
async fn restart(session: &Session, group: GroupId, id: u64) -> Result<(), Fault> {
    let user = session.user.to_bytes();
    let op = command::Op::RestartNote(RestartNote { user, id });
    session.change(group, op).await.map(drop)
}

async fn versions(session: &Session, group: GroupId, id: u64) -> Result<Vec<NoteVersion>, Fault> {
    let row = session.port().row(group, RowKey::NoteVersions(id));
    let value: NoteVersionsValue = row.await?.and_then(Row::content).unwrap_or_default();
    Ok(value.versions)
}

fn answer(session: &Session, group: GroupId, notes: Vec<NoteState>) -> Body {
    Body::Notes(Notes {
        group: group.to_bytes(),
        notes,
        now_ms: session.port().wall_ms(),
    })
}

pub(super) async fn write(session: &Session, request: WriteNote) -> Reply {
    let group = group_id(&request.group)?;
    let max = limits::NOTE.write;
    // An empty change takes bytes in the log too, so it counts as 2.
    let sizes = request.changes.iter().map(|change| change.len().max(2));
    if sizes.sum::<usize>() > max || request.caret.len() > limits::NOTE_CARET_MAX {
        let detail = format!("a write can have {max} bytes: shorten the note");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let op = command::Op::EditNote(EditNote {
        user: session.user.to_bytes(),
        write: Some(request),
    });
    session.change(group, op).await
}

pub(super) async fn delete(session: &Session, request: &DeleteNote) -> Reply {
    let group = group_id(&request.group)?;
    let op = command::Op::RemoveNote(RemoveNote {
        user: session.user.to_bytes(),
        id: request.id,
        hold_check: None,
    });
    session.change(group, op).await
}
