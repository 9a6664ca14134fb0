//! What the members of a group may do. Edges apply the same rules while the home of the group is
//! unreachable.

use folkmoot_wire::proto::{
    EntryHeader, GroupKind, GroupRules, GroupValue, Kind, Role, SettingsChange,
};
use folkmoot_wire::text::Unit;
use folkmoot_wire::{Code, Fault, MessageId, limits};

use super::ChatMachine;
use super::authority::{Actor, Checked};
use super::sequence::Request;
use super::slow::said_ms;

/// Whether a member with this role may post. `answers`: in a thread whose first message the member
/// can see, and for which [`begins_thread`] holds.
#[must_use]
pub fn may_post(group: &GroupValue, role: i32, answers: bool) -> bool {
    role >= Role::Admin as i32 || answers || !rules(group).admins_post
}

/// Whether members can answer to this entry in a thread.
#[must_use]
pub fn begins_thread(entry: &EntryHeader) -> bool {
    matches!(entry.kind(), Kind::Message | Kind::Action) && entry.thread == 0
}

/// Checks whether a member with this role may change these settings.
///
/// # Errors
/// If not.
pub fn may_set(group: &GroupValue, role: i32, change: &SettingsChange) -> Result<(), Fault> {
    let pins = SettingsChange {
        pin: change.pin,
        unpin: change.unpin,
        ..SettingsChange::default()
    };
    let least = match group.kind() {
        GroupKind::Group if needs_home(change) => Role::Owner,
        GroupKind::Group => Role::Admin,
        _ if *change == pins => Role::Member,
        _ => {
            let detail = "only ordinary groups have these settings";
            return Err(Fault::new(Code::Forbidden, detail));
        }
    };
    match role >= least as i32 {
        true => Ok(()),
        false if least == Role::Owner => {
            let detail = "only the owner decides who may join and post, and how many members fit";
            Err(Fault::new(Code::Forbidden, detail))
        }
        false => Err(Fault::new(Code::Forbidden, "only admins change settings")),
    }
}

/// Whether the change decides who may do what, and therefore must wait for the home of the group.
#[must_use]
pub fn needs_home(change: &SettingsChange) -> bool {
    change.open.is_some() || change.member_cap.is_some() || change.rules.is_some()
}

pub(super) fn rules(group: &GroupValue) -> GroupRules {
    group.rules.unwrap_or_default()
}

impl ChatMachine {
    /// What the limits of names and short texts count.
    pub(super) fn text_unit(&self) -> Unit {
        Unit::of(self.apply_version())
    }

    /// Refuses a message of a member in a group where only admins post, unless it answers in a
    /// thread.
    pub(super) fn check_post(&mut self, request: &Request, actor: &Actor) -> Checked<()> {
        let role = actor.sender.rank();
        if may_post(&actor.group, role, false) {
            return Ok(Ok(()));
        }
        let root = request.append.thread;
        let answers = match root {
            0 => false,
            // Otherwise a member could post by answering to nothing.
            _ => matches!(
                self.target(&request.group, &request.sender, root)?,
                Ok(message) if begins_thread(&message)
            ),
        };
        Ok(match may_post(&actor.group, role, answers) {
            true => Ok(()),
            false => Err(Fault::new(
                Code::Forbidden,
                "only admins post in this group: answer in a thread",
            )),
        })
    }

    /// Whether a member may add other users.
    pub(super) fn may_add(group: &GroupValue, role: i32) -> bool {
        let least = match rules(group).members_add {
            true => Role::Member,
            false => Role::Admin,
        };
        role >= least as i32
    }

    /// Refuses the edit or recall of a member's own message after the time that the rules allow.
    pub(super) fn too_late(
        request: &Request,
        actor: &Actor,
        message: &EntryHeader,
    ) -> Option<Fault> {
        let rules = rules(&actor.group);
        let (within_ms, what) = match request.kind {
            Kind::Edit => (rules.edit_within_ms, "edit"),
            _ => (rules.recall_within_ms, "recall"),
        };
        if within_ms == 0 || actor.sender.rank() >= Role::Admin as i32 {
            return None;
        }
        let sent = MessageId::from_slice(&message.id).map_or(0, |id| id.hlc.millis());
        let age = said_ms(request).saturating_sub(sent);
        (age > within_ms.saturating_add(limits::CHANGE_GRACE_MS)).then(|| {
            let minutes = within_ms / 60_000;
            let detail = format!("members can {what} their messages for {minutes} minutes");
            Fault::new(Code::Forbidden, detail)
        })
    }
}
