//! Pages that members write together. Each note is one row, and a write makes no entry.

mod versions;

use folkmoot_crdt::note::{self, Accepted, History, Note, NoteError};
use folkmoot_wire::proto::{
    EditNote, GroupFeature, NoteMoment, NoteValue, NoteWriter, RemoveNote, RestartNote, WriteNote,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, UserId, limits, version};

use super::holds::{self, HeldItems};
use super::{features, posting};
use crate::answer::{Answer, ApplyError, Checked, done, invalid, refuse};
use crate::state::group::Group;
use crate::state::order::Age;

/// Adds changes to a note, or creates it.
pub(crate) fn edit(group: &mut Group, edit: EditNote) -> Answer {
    let user = UserId::from_slice(&edit.user).map_err(invalid)?;
    let write = edit.write.unwrap_or_default();
    group.active_member(user)?;
    let key = RowKey::Note(write.id);
    let held = group.row::<NoteValue>(key)?;
    let is_new = held.is_none();
    let mut value = held.unwrap_or_else(|| NoteValue {
        generation: 1,
        creator: edit.user.clone(),
        ..NoteValue::default()
    });
    if value.deleted || (is_new && write.generation > 0) {
        return refuse(Code::TargetNotFound, "the note was deleted");
    }
    // Detect a retry before all other checks: after a refusal, the client would repeat the edit in
    // a new change.
    if value.writes.contains(&write.write) {
        return done();
    }
    posting::require_writer(group, user)?;
    features::require(group, GroupFeature::Notes)?;
    let now_ms = group.now()?.millis();
    check_fits(&value, &write, now_ms)?;
    let accepted = note::accept(
        &value.changes,
        &write.changes,
        value.generation,
        limits::NOTE,
    );
    let accepted = accepted.map_err(refusal)?;
    if is_new {
        make_room(group)?;
    }
    // Before version 16, a note has no earlier versions. From then on, the home keeps them.
    if group.supports(version::APPLY_16) {
        let moment = moment(group)?;
        if !value.has_writes() {
            value.first_write = Some(moment);
        }
        let stored = versions::keep(group, write.id, &accepted, moment)?;
        charge_rate_limit(&mut value, stored, now_ms);
    }
    let writer = NoteWriter {
        user: edit.user,
        caret: write.caret.clone(),
        at_ms: now_ms,
    };
    remember(&mut value, &write, writer);
    take(&mut value, &write, accepted, now_ms);
    group.put(key, value)?;
    done()
}

/// Drops a note's edit history if it has writes that the member may not see, because they precede
/// the member's visible history. Such restarts need no rate limit: a write lies between any two.
pub(crate) fn restart(group: &mut Group, restart: RestartNote) -> Answer {
    let user = UserId::from_slice(&restart.user).map_err(invalid)?;
    let member = group.active_member(user)?;
    let key = RowKey::Note(restart.id);
    let mut value: NoteValue = group.row_or_default(key)?;
    if member.authority.sees_changes(&value) {
        return done();
    }
    let text = Note::load(&value.changes).map_err(refusal)?.text();
    let first = note::restart(value.generation, &text).map_err(refusal)?;
    begin_generation(&mut value, first);
    // Clear the times of the last writes, or the push of this row would show their writers as
    // writing again.
    for writer in &mut value.writers {
        writer.at_ms = 0;
    }
    value.change += 1;
    group.put(key, value)?;
    done()
}

/// Returns the current point in the group's history: after all joins so far, and not after the next
/// one.
fn moment(group: &mut Group) -> Checked<NoteMoment> {
    let value = group.shared_value()?.ok_or(Code::NotFound)?;
    let Age { seq, quiet } = group.next_age(&value)?;
    Ok(NoteMoment { seq, quiet })
}

/// Replaces the note's edit history with the single change `first`.
fn begin_generation(value: &mut NoteValue, first: Vec<u8>) {
    value.generation += 1;
    value.changes = vec![first.into()];
    value.first_write = None;
    for writer in &mut value.writers {
        writer.caret.clear();
    }
}

/// Charges `weight`, a number of bytes and operations, to the note's rate limit.
fn charge_rate_limit(value: &mut NoteValue, weight: usize, now_ms: u64) {
    let cost_ms = weight as u64 / limits::NOTE_WEIGHT_PER_MS;
    value.busy_until_ms = value.busy_until_ms.max(now_ms) + cost_ms;
}

/// Runs the checks that do not need to load the document, so that many concurrent writers cost
/// little.
fn check_fits(value: &NoteValue, write: &WriteNote, now_ms: u64) -> Result<(), Fault> {
    if write.write == 0 || write.changes.is_empty() {
        return Err(invalid("a write needs a number and changes"));
    }
    if write.caret.len() > limits::NOTE_CARET_MAX {
        let detail = format!("caret: at most {} bytes", limits::NOTE_CARET_MAX);
        return Err(Fault::new(Code::TooLarge, detail));
    }
    if write.generation.max(1) != value.generation {
        let detail = "the note has a new generation: read it and repeat the edit there";
        return Err(Fault::new(Code::Conflict, detail));
    }
    let ahead_ms = value.busy_until_ms.saturating_sub(now_ms);
    if ahead_ms > limits::NOTE_BURST_MS {
        let fault = Fault::new(Code::Busy, "many members write into this note: try again");
        return Err(fault.retry_after(ahead_ms));
    }
    Ok(())
}

/// Records the write's number, to detect retries, and makes `writer` the note's latest writer.
fn remember(value: &mut NoteValue, write: &WriteNote, writer: NoteWriter) {
    value.writes.retain(|known| *known != write.previous);
    value.writes.insert(0, write.write);
    value.writes.truncate(limits::NOTE_DEVICES);
    value.writers.retain(|known| known.user != writer.user);
    value.writers.insert(0, writer);
    value.writers.truncate(limits::NOTE_WRITERS);
}

/// Applies an accepted write to the note's row: its history, title, preview and rate limit.
fn take(value: &mut NoteValue, write: &WriteNote, accepted: Accepted, now_ms: u64) {
    match accepted.history {
        History::Grows(new) => {
            let new = new.iter().filter_map(|at| write.changes.get(*at));
            value.changes.extend(new.cloned());
        }
        History::Restarts(first) => begin_generation(value, first),
    }
    let lines = accepted.text.lines().map(str::trim_ascii);
    let mut lines = lines.filter(|line| !line.is_empty());
    let cut = |text: &str| text.chars().take(limits::NOTE_TITLE).collect();
    value.title = cut(lines.next().unwrap_or_default());
    value.preview = cut(&lines.take(10).collect::<Vec<_>>().join("\n"));
    charge_rate_limit(value, accepted.weight, now_ms);
    value.busy_until_ms += limits::NOTE_WRITE_MS;
    value.changed_ms = now_ms;
    value.change += 1;
}

/// Refuses a new note if the group has the maximum number. If it also keeps that many rows of
/// deleted notes, removes the oldest one.
fn make_room(group: &mut Group) -> Checked<()> {
    let (mut present, mut deleted) = (0, Vec::new());
    for key in group.row_keys(&[RowKind::Note as u8], 3 * limits::NOTES)? {
        let value: NoteValue = group.row_or_default(key)?;
        match value.deleted {
            true => deleted.push((value.changed_ms, key)),
            false => present += 1,
        }
    }
    if present >= limits::NOTES {
        let detail = format!("a group can have {} notes: delete one", limits::NOTES);
        return refuse(Code::TooLarge, detail);
    }
    if let Some((_, oldest)) = deleted.iter().min()
        && deleted.len() >= limits::NOTES
    {
        if group.is_leaving()? {
            let fault = Fault::new(Code::Busy, "the group is moving: try again");
            return Err(fault.retry_after(limits::BUSY_RETRY_MS).into());
        }
        group.delete(*oldest)?;
        if let RowKey::Note(id) = *oldest {
            group.delete(RowKey::NoteVersions(id))?;
        }
    }
    Ok(())
}

/// Deletes a note for a member.
pub(crate) fn remove(group: &mut Group, remove: RemoveNote) -> Answer {
    let user = UserId::from_slice(&remove.user).map_err(invalid)?;
    let removes_all = posting::require_remover(group, user)?;
    let key = RowKey::Note(remove.id);
    let Some(value) = group.row::<NoteValue>(key)?.filter(|value| !value.deleted) else {
        return done();
    };
    if value.creator != remove.user && !removes_all {
        let detail = "only its creator and admins can delete a note";
        return refuse(Code::Forbidden, detail);
    }
    if HeldItems::of(group, remove.hold_check.as_ref())?.has_note(&value) {
        return holds::refuse_deletion();
    }
    delete(group, remove.id, &value)?;
    done()
}

/// Deletes the notes for which `should_delete(id, row)` is true, unless they are under a hold.
pub(super) fn delete_where(
    group: &mut Group,
    held: &HeldItems,
    should_delete: impl Fn(u64, &NoteValue) -> bool,
) -> Result<(), ApplyError> {
    for key in group.row_keys(&[RowKind::Note as u8], 3 * limits::NOTES)? {
        let value: NoteValue = group.row_or_default(key)?;
        if let RowKey::Note(id) = key
            && !value.deleted
            && !held.has_note(&value)
            && should_delete(id, &value)
        {
            delete(group, id, &value)?;
        }
    }
    Ok(())
}

/// Deletes the text and the versions of a note. Its row stays, so that open editors learn of it.
fn delete(group: &mut Group, id: u64, value: &NoteValue) -> Result<(), ApplyError> {
    let deleted = NoteValue {
        change: value.change + 1,
        deleted: true,
        changed_ms: group.now()?.millis(),
        ..NoteValue::default()
    };
    group.put(RowKey::Note(id), deleted)?;
    versions::erase(group, id)
}

fn refusal(error: NoteError) -> Fault {
    let code = match error {
        NoteError::TooLong { .. } | NoteError::TooManyChanges(_) => Code::TooLarge,
        NoteError::Malformed(_) => Code::Invalid,
        NoteError::Conflict(_) => Code::Conflict,
    };
    Fault::new(code, error.to_string())
}

#[cfg(test)]
mod tests;
