//! Decides whether a user may connect. The edges of the user read the result in the user's row.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{GroupKind, PersonValue, SetAccess, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, version};

use super::group::mismatch;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

impl ChatMachine {
    pub(super) fn supports_applications(&self) -> bool {
        self.apply_version() >= version::APPLY_CHAT
    }

    pub(super) fn set_access(&mut self, step: &Step, group: GroupId, set: SetAccess) -> Answer {
        if !self.supports_applications() {
            let detail = "not all nodes support disabled users yet: try again after the upgrade";
            return refuse(Code::UnknownRequest, detail);
        }
        match self.group_value(&group)? {
            Some(value) if value.kind() == GroupKind::Self_ => {}
            // The self group is created a moment after its user.
            _ => return refuse(Code::NotFound, ""),
        }
        if set.end_sessions {
            self.end_push(step, group)?;
        }
        let before = self.person(&group)?.unwrap_or_default();
        let now = self.now(step, &group)?;
        let stores_sub = self.apply_version() >= version::APPLY_SUBS && before.sub.is_empty();
        let after = PersonValue {
            disabled: set.disabled.unwrap_or(before.disabled),
            signed_out_ms: match set.end_sessions {
                true => now.millis(),
                false => before.signed_out_ms,
            },
            sub: match stores_sub {
                true => set.sub,
                false => before.sub.clone(),
            },
            ..before.clone()
        };
        if after == before {
            return done();
        }
        // It must win over the current value, which an edge may have stamped ahead of the log.
        let lowest = Hlc::from_u64(before.hlc).next();
        let person = PersonValue {
            hlc: match set.disabled.is_some() || set.end_sessions {
                true => now.max(lowest).as_u64(),
                // The `sub` alone must not win over a new name that is on its way.
                false => lowest.as_u64(),
            },
            ..after
        };
        self.put_value(group, RowKey::Person, row::Value::Person(person))?;
        done()
    }

    pub(super) fn person(&mut self, group: &GroupId) -> Result<Option<PersonValue>, ApplyError> {
        let row = self.view.row(group, RowKey::Person)?;
        match row.and_then(|row| row.value) {
            None => Ok(None),
            Some(row::Value::Person(value)) => Ok(Some(value)),
            Some(_) => Err(mismatch(group, "person")),
        }
    }
}
