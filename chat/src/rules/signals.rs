//! Who may send signals. Voters never apply a signal, so the edge checks this against its nearest
//! replica of the rows.
//!
//! A signal is a short-lived value or count that is sent to a group's viewers and never stored.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{GroupValue, MemberAuthority, MemberSelf, MemberStatus};
use folkmoot_wire::{Code, Fault, bans, limits};

use super::posting;
use crate::state::permissions::MemberState;

/// Checks that a viewer may send a signal: a value if `is_value`, otherwise a count. A viewer who
/// is no member (a watcher) may send only counts, and only if they could post after joining. In a
/// group of over [`limits::SMALL_GROUP`] members, only admins may send values, unless the group has
/// `members_send_values`. A user whom the other person of a direct group or of a conversation of
/// two has blocked counts as muted there.
///
/// # Errors
/// `forbidden` for a value from a viewer who may send only counts. Also the refusals that a message
/// would get, except for slow mode: the viewer is banned, muted or may not post, or the group is
/// dissolved or frozen.
pub fn may_signal(
    group: &GroupValue,
    authority: MemberAuthority,
    is_value: bool,
    now_ms: u64,
) -> Result<(), Fault> {
    if bans::status_at(&authority, now_ms) == MemberStatus::Banned {
        return Err(Code::Banned.into());
    }
    if group.dissolved {
        return Err(Code::Dissolved.into());
    }
    let own = MemberSelf::default();
    let sender = MemberState { authority, own };
    let role = match sender.is_member() {
        true => sender.rank(),
        false => sender.role_on_joining() as i32,
    };
    posting::check_writer(group, role)?;
    sender.require_unmuted(Hlc::from_parts(now_ms, 0))?;
    if is_value && !sender.is_member() {
        let detail = "watchers send only counts: join the group to send values";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    let most = limits::SMALL_GROUP;
    if is_value && group.member_count > most && !group.members_send_values && !sender.is_admin() {
        let detail = format!(
            "members send only counts in a group of over {most}: an admin can allow values"
        );
        return Err(Fault::new(Code::Forbidden, detail));
    }
    Ok(())
}

#[cfg(test)]
mod tests;
