//! A moderator takes a dissolved group away from its members. Its log stays for holds and retention,
//! but no user can read it, or its files.

use folkmoot_wire::Code;
use folkmoot_wire::limits::erasure::REMOVED_MEMBERS;
use folkmoot_wire::proto::{MemberStatus, Swept, TakeDown};
use folkmoot_wire::row::RowKey;

use super::erasure::swept;
use super::{content_types, members, settings};
use crate::answer::{Answer, refuse};
use crate::state::group::Group;

/// Removes the next batch of members. The proposer repeats the command until the answer has no
/// `next`.
pub(crate) fn take_down(group: &mut Group, step: TakeDown) -> Answer {
    let mut value = group.value()?.ok_or(Code::NotFound)?;
    if !value.dissolved {
        return refuse(Code::Invalid, "the group is not dissolved");
    }
    // Clear the name first, because removed members keep it in their lists of groups.
    content_types::clear_value(group, &mut value)?;
    settings::clear_texts(group)?;
    let from = RowKey::from_slice(&step.from).unwrap_or(RowKey::Group);
    let keys = group.row_keys_between(from, RowKey::Person, REMOVED_MEMBERS + 1)?;
    for key in keys.iter().take(REMOVED_MEMBERS) {
        let RowKey::Member(user) = *key else {
            continue;
        };
        let member = group.member(user)?;
        if member.is_member() {
            let value = group.value()?.unwrap_or_default();
            let age = group.next_age(&value)?;
            members::depart(group, user, &member, age, MemberStatus::Left)?;
        }
    }
    let next = keys.get(REMOVED_MEMBERS);
    let next = next.filter(|key| matches!(key, RowKey::Member(_)));
    swept(Swept {
        next: next.map(RowKey::to_bytes).unwrap_or_default(),
        ..Swept::default()
    })
}
