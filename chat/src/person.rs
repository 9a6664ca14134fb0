//! What other users see of a user: a row in the user's self group.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{Append, GroupKind, Row, SetPerson, row};
use folkmoot_wire::row::{self as row_key, RowKey};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, GroupId, limits, version};

use super::{Answer, ChatMachine, Step, done, refuse};

/// The name of a sender with this nick in the group. Members of direct groups have no nick.
#[must_use]
pub fn sender_name<'a>(append: &'a Append, nick: &'a str, unit: Unit) -> &'a str {
    match nick.is_empty() && unit.length(&append.sender_name) <= limits::NICK_MAX {
        true => &append.sender_name,
        false => nick,
    }
}

impl ChatMachine {
    pub(super) fn set_person(&mut self, step: &Step, group: GroupId, set: SetPerson) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            return refuse(
                Code::UnknownRequest,
                "not all nodes support names of users yet",
            );
        }
        let Some(mut person) = set.person else {
            return refuse(Code::Invalid, "the person is missing");
        };
        let unit = self.text_unit();
        if unit.length(&person.name) > limits::NICK_MAX {
            let detail = format!("a name can have at most {} {unit}", limits::NICK_MAX);
            return refuse(Code::TooLarge, detail);
        }
        // No later change could replace a name with a timestamp far in the future.
        if Hlc::from_u64(person.hlc).millis() > step.proposed.millis() + limits::HLC_DRIFT_MS {
            return refuse(
                Code::ClockDrift,
                "the timestamp of the name is in the future",
            );
        }
        match self.group_value(&group)? {
            Some(value) if value.kind() == GroupKind::Self_ => {}
            // The self group is created a moment after its user.
            _ => return refuse(Code::NotFound, ""),
        }
        let key = RowKey::Person;
        let held = self.view.row(&group, key)?;
        let before = self.person(&group)?.unwrap_or_default();
        if set.by_token && before.chosen {
            return done();
        }
        if self.supports_applications() {
            person.disabled = before.disabled;
            person.signed_out_ms = before.signed_out_ms;
        }
        person.sub = before.sub;
        let written = Row {
            key: key.to_bytes(),
            value: Some(row::Value::Person(person)),
        };
        let merged = match held {
            None => Ok(written),
            Some(held) => row_key::merge(&held, &written),
        };
        match merged {
            Ok(row) => self.view.put_row(group, key, row, false)?,
            Err(error) => return refuse(Code::Invalid, error.to_string()),
        }
        done()
    }
}
