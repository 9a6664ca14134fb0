//! What all rules need to know about erased users.

use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{PersonValue, TraceEffect};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, version};

use super::group::Group;
use crate::answer::{ApplyError, Checked, refuse};

impl Group<'_> {
    /// Whether the user of this self group is erased, or is being erased.
    pub(crate) fn is_erased(&mut self) -> Result<bool, ApplyError> {
        let person: PersonValue = self.row_or_default(RowKey::Person)?;
        Ok(person.erased_ms > 0)
    }

    /// Whether the erasure of a user has reached this group.
    pub(crate) fn has_forgotten(&mut self, user: UserId) -> Result<bool, ApplyError> {
        Ok(self.raw_row(RowKey::Forgotten(user))?.is_some())
    }

    /// Refuses a user whose erasure has reached this group. A region that was cut off can still
    /// hand over their commands days later.
    pub(crate) fn refuse_forgotten(&mut self, user: UserId) -> Checked<()> {
        match self.has_forgotten(user)? {
            true => refuse(Code::Forbidden, "this person is erased"),
            false => Ok(()),
        }
    }

    /// Sends `author` a trace: a pointer to their text in a place that their list of groups does
    /// not show, so that their erasure finds it. The text is in this group, or in another
    /// `holder`'s row about this group.
    pub(crate) fn send_trace(&mut self, author: UserId, holder: UserId) {
        // Before version 16, no trace is sent. From then on, one is.
        if self.supports(version::APPLY_16) {
            let trace = TraceEffect {
                group: self.id.to_bytes(),
                user: holder.to_bytes(),
            };
            self.send_effect(author.self_group(), Effect::Trace(trace));
        }
    }
}
