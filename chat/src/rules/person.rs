//! What other users see of a user: a row in the user's self group.

use folkmoot_wire::proto::{PersonValue, SetPerson};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits};

use crate::answer::{Answer, done, refuse};
use crate::state::group::Group;

/// Changes the user of this self group. What the user has chosen wins over what a token says.
pub(crate) fn set(group: &mut Group, set: SetPerson) -> Answer {
    let Some(person) = set.person else {
        return refuse(Code::Invalid, "the person is missing");
    };
    let unit = group.text_unit();
    if unit.length(&person.name) > limits::NICK_MAX {
        let detail = format!("a name can have at most {} {unit}", limits::NICK_MAX);
        return refuse(Code::TooLarge, detail);
    }
    group.check_timestamp(person.hlc, "name")?;
    group.require_self_group()?;
    let before: PersonValue = group.row_or_default(RowKey::Person)?;
    if set.by_token && before.chosen {
        return done();
    }
    // Only `SetAccess` changes these fields.
    let person = PersonValue {
        disabled: before.disabled,
        signed_out_ms: before.signed_out_ms,
        sub: before.sub,
        ..person
    };
    group.merge(RowKey::Person, person)?;
    done()
}

#[cfg(test)]
mod tests;
