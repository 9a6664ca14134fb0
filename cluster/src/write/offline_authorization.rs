//! Decides which messages this region accepts while the home is unreachable.
//!
//! The decision is based on the local replica, which may be outdated, and on the messages accepted
//! so far. Only the home can refuse a message for good, so a sender without permission gets an
//! error that allows a retry. An accepted message is *tentative* until the group's *home*, the
//! shard that commits its changes, has answered it.

use folkmoot_chat::{check_encrypted, may_post, may_set, must_wait};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::tentative::{PendingMembership, Tentative};
use folkmoot_wire::proto::{
    FetchMessages, GetMessages, GroupKeysValue, GroupValue, Kind, MemberAuthority, MemberStatus,
    MemberValue, Role, Row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault};

use crate::write::store_and_forward::StoreAndForward;

impl StoreAndForward {
    /// Checks whether this region may accept a message as tentative. `before` has the earlier
    /// messages of the same call.
    pub(crate) fn check(
        &self,
        message: &Tentative,
        before: &[Tentative],
        wall_ms: u64,
    ) -> Result<(), Fault> {
        let kind = message.append.kind();
        let authority = match kind == Kind::Join || self.has_rows(message)? {
            true => self.member(message)?.and_then(|member| member.authority),
            false => None,
        };
        let authority = authority.unwrap_or_default();
        let pending = self.pending_membership(message, before);
        let may = match kind {
            // A change of settings has no kind of its own.
            Kind::Unspecified => {
                let group = self.group(message)?.unwrap_or_default();
                let change = message.settings().unwrap_or_default();
                is_member(&authority, pending.as_ref())
                    && may_set(&group, authority.role, &change).is_ok()
            }
            // Only the home knows whom the group admits.
            Kind::Join => authority.status() != MemberStatus::Banned,
            Kind::Leave | Kind::Rename => is_member(&authority, pending.as_ref()),
            Kind::Profile => {
                is_member(&authority, pending.as_ref()) && authority.role >= Role::Admin as i32
            }
            _ => {
                may_speak(message, &authority, pending.as_ref(), wall_ms)
                    && !self.must_wait(message, before, &authority)?
            }
        };
        let may = may && self.fits_keys(message)?;
        let is_frozen = self.group(message)?.is_some_and(|group| group.frozen);
        match may && (!is_frozen || matches!(kind, Kind::Leave | Kind::Recall)) {
            true => Ok(()),
            false => Err(Code::Unavailable.into()),
        }
    }

    /// Whether an encrypted conversation would accept the message, as far as this region knows. The
    /// region shows tentative messages at once, so a message encrypted with a key that a former
    /// member has must not pass.
    fn fits_keys(&self, message: &Tentative) -> Result<bool, Fault> {
        let append = &message.append;
        if !message.group.is_encrypted()
            || matches!(append.kind(), Kind::Join | Kind::Leave | Kind::Rename)
        {
            return Ok(true);
        }
        let row = self.row(message, &RowKey::GroupKeys)?;
        let Some(keys) = row.and_then(Row::content::<GroupKeysValue>) else {
            return Ok(false);
        };
        // Refuse a retry that was encrypted anew: this node would keep the earlier version, whose
        // key the home refuses.
        let known = self.known.lock();
        let kept = known.get(message.group, message.attempt());
        Ok(message.speaks()
            && check_encrypted(&keys, append).is_ok()
            && kept.is_none_or(|kept| kept.append.encrypted == append.encrypted))
    }

    fn group(&self, message: &Tentative) -> Result<Option<GroupValue>, Fault> {
        Ok(self.row(message, &RowKey::Group)?.and_then(Row::content))
    }

    /// Whether slow mode or the rules of the group forbid the message. A message that was already
    /// accepted passes slow mode.
    fn must_wait(
        &self,
        message: &Tentative,
        before: &[Tentative],
        authority: &MemberAuthority,
    ) -> Result<bool, Fault> {
        let Some(group) = self.group(message)? else {
            return Ok(false);
        };
        if message.speaks()
            && !may_post(&group, authority.role, false)
            && (message.append.also_in_group || !self.replies_to_thread(message, authority)?)
        {
            return Ok(true);
        }
        if group.slow_ms == 0 || !message.speaks() {
            return Ok(false);
        }
        let known = self.known.lock();
        if known.get(message.group, message.attempt()).is_some() {
            return Ok(false);
        }
        let now = before.iter().filter(|t| t.speaks()).map(|t| t.id().hlc);
        let spoke = now.chain(known.spoke(&message.group, &message.attempt().user));
        let spoke = spoke.map(Hlc::millis).max().unwrap_or_default();
        let who = MemberAuthority {
            posted_ms: authority.posted_ms.max(spoke),
            ..*authority
        };
        Ok(must_wait(&group, &who, message.id().hlc.millis()).is_some())
    }

    /// Whether the message replies to a thread whose first message is in the local replica and is
    /// visible to the sender.
    fn replies_to_thread(
        &self,
        message: &Tentative,
        authority: &MemberAuthority,
    ) -> Result<bool, Fault> {
        let fetch = FetchMessages {
            wanted: Some(GetMessages {
                seqs: vec![message.append.thread],
                ..GetMessages::default()
            }),
            visible_from: authority.visible_from,
            ..FetchMessages::default()
        };
        let place = self.parts.read_router.view.place_of(&message.group);
        let found = self.parts.read_router.reads.messages(&place, &fetch)?;
        let root = found.entries.first().map(|entry| entry.decode_header());
        Ok(matches!(root, Some(Ok(root)) if root.can_begin_thread()))
    }

    /// The sender's latest tentative join or leave: among the earlier messages of this call
    /// (`before`), or else among the messages accepted so far.
    fn pending_membership(
        &self,
        message: &Tentative,
        before: &[Tentative],
    ) -> Option<PendingMembership> {
        // All messages of one call come from the same device.
        let now = before
            .iter()
            .filter_map(Tentative::pending_membership)
            .last();
        now.or_else(|| {
            self.known
                .lock()
                .pending_membership(&message.group, &message.attempt())
        })
    }

    /// The member row of the sender in the local replica.
    pub(crate) fn member(&self, message: &Tentative) -> Result<Option<MemberValue>, Fault> {
        let row = self.row(message, &RowKey::Member(message.attempt().user))?;
        Ok(row.and_then(Row::content))
    }

    /// Whether the local replica has the rows of the message's group. Without them it may not know
    /// that a user was removed.
    fn has_rows(&self, message: &Tentative) -> Result<bool, Fault> {
        let place = self.parts.read_router.view.place_of(&message.group);
        let head = self.parts.read_router.reads.head(&place)?;
        Ok(head.is_some_and(|head| head.version > 0))
    }

    fn row(&self, message: &Tentative, key: &RowKey) -> Result<Option<Row>, Fault> {
        let place = self.parts.read_router.view.place_of(&message.group);
        self.parts.read_router.reads.row(&place, key)
    }
}

/// Whether the user counts as a member. A tentative join or leave (`pending`) overrides the local
/// row, because it is newer.
fn is_member(authority: &MemberAuthority, pending: Option<&PendingMembership>) -> bool {
    match pending {
        Some(PendingMembership::Joining { .. }) => authority.status() != MemberStatus::Banned,
        Some(PendingMembership::Leaving) => false,
        None => authority.status() == MemberStatus::Member,
    }
}

/// Whether the sender is a member who may write and is not muted. Notices and mentions of everybody
/// need an admin.
fn may_speak(
    message: &Tentative,
    authority: &MemberAuthority,
    pending: Option<&PendingMembership>,
    wall_ms: u64,
) -> bool {
    let role = match pending {
        // The home gives a new member this role.
        Some(PendingMembership::Joining { .. }) if authority.role() != Role::ReadOnly => {
            authority.role.max(Role::Member as i32)
        }
        _ => authority.role,
    };
    is_member(authority, pending)
        && role >= Role::Member as i32
        && authority.silenced_until_ms() <= wall_ms
        && (role >= Role::Admin as i32
            || (!message.append.mentions_all && message.append.kind() != Kind::Notice))
}
