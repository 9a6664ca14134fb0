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

    /// Refuses such a user. A region that was cut off hands their commands over days later.
    pub(crate) fn refuse_forgotten(&mut self, user: UserId) -> Checked<()> {
        match self.has_forgotten(user)? {
            true => refuse(Code::Forbidden, "this person is erased"),
            false => Ok(()),
        }
    }

    /// Lets the erasure of `author` find a text to which their list of groups does not lead: in this
    /// group, or in the row of another `holder` about it.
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
