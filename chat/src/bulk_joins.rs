//! Joins into large groups. They change rows but make no entry, so that members
//! do not receive every single join of a large crowd.

use folkmoot_wire::limits;
use folkmoot_wire::proto::{CursorValue, GroupValue, MemberAuthority, MemberStatus};

use super::authority::MemberState;
use super::group::{Age, Stamp, named};
use super::sequence::Request;
use super::{Answer, ChatMachine, Step, done};

impl ChatMachine {
    pub(super) fn allows_bulk_joins(&self, group: &GroupValue) -> bool {
        group.member_cap > limits::LARGE_GROUP
    }

    /// Makes the subject a member. The caller has checked that the subject may
    /// join.
    pub(super) fn bulk_join(
        &mut self,
        step: &Step,
        request: &Request,
        group: GroupValue,
        before: &MemberState,
        nick: String,
    ) -> Answer {
        let (id, user) = (request.group, request.subject());
        let head = self.view.head(&id)?.unwrap_or_default();
        let age = Age::behind(head.seq, &group);
        let authority = MemberAuthority {
            seq: age.seq,
            quiet: age.quiet,
            status: MemberStatus::Member as i32,
            role: self.role_on_joining(before) as i32,
            visible_from: match group.history_from_join {
                true => head.seq + 1,
                false => 1,
            },
            muted_until_ms: before.authority.muted_until_ms,
            cursor_base: head.seq,
            posted_ms: before.authority.posted_ms,
            changed_seq: 0,
            only_added: self.is_only_added(request, user) && !self.has_asked(&id, user)?,
        };
        let stamp = Stamp {
            hlc: self.log_time(request)?,
            node: step.at.leader.0,
        };
        let own = named(stamp, &before.own, nick);
        self.put_member(id, user, authority, own)?;
        let group = self.admitted(request, age, group)?;
        self.put_group_value(
            id,
            GroupValue {
                seq: age.seq,
                quiet: age.quiet,
                member_count: group.member_count + 1,
                ..group
            },
        )?;
        // Earlier messages are not unread.
        let cursor = CursorValue {
            seq: head.seq,
            count: head.count,
            at_all: head.at_all,
        };
        self.put_cursor(id, user, cursor)?;
        self.update_group_list(id, user, age, true)?;
        done()
    }
}

impl Age {
    /// The age of the next change without an entry, in a group whose last entry
    /// is `seq`.
    pub(super) fn behind(seq: u64, group: &GroupValue) -> Self {
        // An entry that changes no member does not change the group's row.
        let before = if group.seq == seq { group.quiet } else { 0 };
        Self {
            seq,
            quiet: before.saturating_add(1),
        }
    }
}
