//! Decides whether a user may connect. The edges of the user read the result in the user's row.
//!
//! A self group is the private group that stores one user's own data.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{PersonValue, SetAccess};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::version;

use super::{create, credentials, push, sessions};
use crate::answer::{Answer, done};
use crate::state::group::Group;

/// Disables or enables the user of this self group, or ends the user's sessions. Can also record
/// the user's id in the application (`sub`), and recreate a self group that was lost.
pub(crate) fn set(group: &mut Group, set: SetAccess) -> Answer {
    if set.disabled != Some(false) && group.is_erased()? {
        return done();
    }
    // Before version 17, a missing self group stays missing. From then on, a command with
    // `after_loss` creates it.
    if set.after_loss
        && group.supports(version::APPLY_17)
        && let Some(user) = group.id().self_user()
    {
        create::create_self(group, user)?;
    }
    group.require_self_group()?;
    let before: PersonValue = group.row_or_default(RowKey::Person)?;
    // Enabling also revokes everything, because an earlier release may have disabled the user
    // without doing so.
    let ends_all = set.disabled == Some(!before.disabled) && group.supports(version::APPLY_16);
    // Before version 15, devices outlast a sign-out. From then on, a sign-out removes them, and
    // from version 16 on so does disabling.
    if ends_all || (set.end_sessions && group.supports(version::APPLY_15)) {
        push::remove_devices(group)?;
    }
    // Keep a password link that was made while the person was disabled: it lets them return. An
    // earlier release kept older links too, and left `disabled_ms` at 0.
    if ends_all && (!before.disabled || before.disabled_ms == 0) {
        credentials::end_link(group)?;
    }
    // Only accounts have stored sessions. They end on disabling too, so that enabling does not
    // revive them.
    if set.end_sessions || set.disabled == Some(true) {
        sessions::end_all(group)?;
    }
    let now = group.now()?;
    let mut person = before.clone();
    if let Some(disabled) = set.disabled {
        person.disabled = disabled;
    }
    if ends_all {
        person.disabled_ms = now.millis();
    }
    if set.end_sessions {
        person.signed_out_ms = now.millis();
    }
    // Before version 15, the row lacks the user's id in the application. From then on, the row
    // keeps it.
    if group.supports(version::APPLY_15) && before.sub.is_empty() {
        person.sub = set.sub;
    }
    if person == before {
        return done();
    }
    // The new timestamp must win over the current one, which an edge may have set ahead of the
    // log's clock.
    let lowest = Hlc::from_u64(before.hlc).next();
    person.hlc = match set.disabled.is_some() || set.end_sessions {
        true => now.max(lowest).as_u64(),
        // A change of only `sub` must not win over a change of the name that is still in transit.
        false => lowest.as_u64(),
    };
    group.put(RowKey::Person, person)?;
    done()
}

#[cfg(test)]
mod tests;
