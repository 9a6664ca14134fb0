//! What other users see of a user: a row in the user's self group.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{PersonValue, QuietTime, SetDetails, SetKind, SetPerson, SetQuietTime};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, ObjectId, app_data, limits, text};

use super::names;
use crate::answer::{Answer, done, invalid, refuse};
use crate::state::group::Group;

/// Sets the name and the privacy settings of this self group's user. A name that the user has
/// chosen wins over one from a token.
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
    // The remaining fields belong to other commands.
    let person = PersonValue {
        hlc: person.hlc,
        node: person.node,
        name: person.name,
        chosen: person.chosen,
        unlisted: person.unlisted,
        friends_only: person.friends_only,
        ..before.clone()
    };
    names::merge_person(group, &before, person)?;
    done()
}

/// Changes picture, status, receipts or data of the user of this self group. The latest change of
/// each wins.
pub(crate) fn set_details(group: &mut Group, set: SetDetails) -> Answer {
    if let Some(picture) = set.picture.as_ref().filter(|id| !id.is_empty()) {
        ObjectId::from_slice(picture).map_err(invalid)?;
    }
    text::check_length("status", set.status(), limits::STATUS_MAX)?;
    app_data::check_size("data", set.data(), limits::ROW_DATA_MAX)?;
    update(group, set.hlc, |person| change_details(person, set))
}

fn change_details(person: &mut PersonValue, set: SetDetails) {
    if let Some(picture) = set.picture.filter(|_| set.hlc > person.picture_hlc) {
        (person.picture, person.picture_hlc) = (picture, set.hlc);
    }
    if let Some(status) = set.status.filter(|_| set.hlc > person.status_hlc) {
        (person.status, person.status_hlc) = (status, set.hlc);
    }
    if let Some(hides) = set.hides_receipts.filter(|_| set.hlc > person.receipts_hlc) {
        (person.hides_receipts, person.receipts_hlc) = (hides, set.hlc);
    }
    if let Some(data) = set.data.filter(|_| set.hlc > person.data_hlc) {
        (person.data, person.data_hlc) = (data, set.hlc);
    }
}

/// Changes the kind or the expiry time of this self group's user. The caller has checked the kind.
pub(crate) fn set_kind(group: &mut Group, set: SetKind) -> Answer {
    update(group, set.hlc, |person| {
        if set.hlc > person.kind_hlc {
            if let Some(kind) = set.kind {
                person.kind = kind;
            }
            person.until_ms = set.until_ms.unwrap_or(person.until_ms);
            person.kind_hlc = set.hlc;
        }
    })
}

/// Changes when the user of this self group wants no notifications. The edge has checked the form.
pub(crate) fn set_quiet_time(group: &mut Group, set: SetQuietTime) -> Answer {
    update(group, set.hlc, |person| {
        if set.hlc > person.quiet_hlc {
            person.quiet_time = set.quiet_time.filter(|time| *time != QuietTime::default());
            person.quiet_hlc = set.hlc;
        }
    })
}

/// Applies `change` to fields of the person that have their own timestamps. `hlc` is the timestamp
/// of this change.
fn update(group: &mut Group, hlc: u64, change: impl FnOnce(&mut PersonValue)) -> Answer {
    group.check_timestamp(hlc, "change")?;
    group.require_self_group()?;
    let before: PersonValue = group.row_or_default(RowKey::Person)?;
    let mut person = before.clone();
    change(&mut person);
    if person == before {
        return done();
    }
    // The row must win over its current value, but not over a change of the name that is still in
    // transit.
    person.hlc = Hlc::from_u64(before.hlc).next().as_u64();
    group.put(RowKey::Person, person)?;
    done()
}

#[cfg(test)]
mod tests;
