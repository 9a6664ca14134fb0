//! What a member may see of the past of a note. The home and the edges must agree on it.

use crate::proto::{MemberAuthority, NoteMoment, NoteValue};

impl NoteValue {
    /// Whether the current generation has changes by members, beyond the initial text that the home
    /// wrote.
    #[must_use]
    pub fn has_writes(&self) -> bool {
        self.changes.len() > usize::from(self.generation > 1)
    }
}

impl MemberAuthority {
    /// Whether the member may see the text that the write at `moment` deleted. A write without a
    /// moment counts as older than all joins.
    #[must_use]
    pub fn sees_write(&self, moment: Option<NoteMoment>) -> bool {
        let NoteMoment { seq, quiet } = moment.unwrap_or_default();
        // A join without an entry lies before the member's first visible entry.
        self.visible_from <= seq.max(1) || (self.seq, self.quiet) < (seq, quiet)
    }

    /// Whether the member may get the changes of a note, which contain its deleted text.
    #[must_use]
    pub fn sees_changes(&self, note: &NoteValue) -> bool {
        !note.has_writes() || self.sees_write(note.first_write)
    }
}
