//! Decides whether a user may connect. The edges of the user read the result in the user's row.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{PersonValue, SetAccess};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::version;

use super::{create, credentials, push, sessions};
use crate::answer::{Answer, done};
use crate::state::group::Group;

/// Disables or enables the user of this self group, or ends the user's sessions.
pub(crate) fn set(group: &mut Group, set: SetAccess) -> Answer {
    if set.disabled != Some(false) && group.is_erased()? {
        return done();
    }
    // Before version 17, a missing self group stays missing. From then on, a change after a loss
    // creates it.
    if set.after_loss
        && group.supports(version::APPLY_17)
        && let Some(user) = group.id().self_user()
    {
        create::create_self(group, user)?;
    }
    group.require_self_group()?;
    let before: PersonValue = group.row_or_default(RowKey::Person)?;
    // Enabling counts too, because an earlier release may have disabled the user.
    let ends_all = set.disabled == Some(!before.disabled) && group.supports(version::APPLY_16);
    // Before version 15, devices outlast a sign-out. From then on, a sign-out removes them, and
    // from version 16 on so does disabling.
    if ends_all || (set.end_sessions && group.supports(version::APPLY_15)) {
        push::remove_devices(group)?;
    }
    // A link that was made for a disabled person is their way back. An earlier release has kept the
    // links from before, and has noted no time.
    if ends_all && (!before.disabled || before.disabled_ms == 0) {
        credentials::end_link(group)?;
    }
    // Only accounts have such sessions. Those of a disabled person must not return with the person.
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
    // It must win over the current value, which an edge may have stamped ahead of the log.
    let lowest = Hlc::from_u64(before.hlc).next();
    person.hlc = match set.disabled.is_some() || set.end_sessions {
        true => now.max(lowest).as_u64(),
        // The `sub` alone must not win over a new name that is on its way.
        false => lowest.as_u64(),
    };
    group.put(RowKey::Person, person)?;
    done()
}

#[cfg(test)]
mod tests;
