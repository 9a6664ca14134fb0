//! Whether a session reads a group as a member, or watches it. A *watcher* reads a group without
//! being a member. A *visitor* is an anonymous watcher.

use std::sync::Arc;

use folkmoot_actions::watching::{Watching, watching};
use folkmoot_ports::member_of;
use folkmoot_wire::proto::{GroupValue, MemberValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId};

use super::Session;
use crate::group_subscriptions::GroupSubscription;

/// Somebody who may read a group.
pub(crate) struct Viewer {
    /// The viewer's member row. `None` for a watcher.
    pub(crate) member: Option<MemberValue>,
    /// The first seq that the viewer may see.
    pub(crate) visible_from: u64,
}

impl Viewer {
    pub(crate) fn is_watcher(&self) -> bool {
        self.member.is_none()
    }

    /// Returns the part of the group's row that this viewer may see.
    pub(crate) fn shown(&self, value: GroupValue) -> GroupValue {
        match self.is_watcher() {
            true => value.for_watchers(),
            false => value,
        }
    }
}

impl Session {
    /// Checks that the session may read the group, as a member or as a watcher. A user is a watcher
    /// only after asking for it, so `not_found` still tells other clients that their user is no
    /// member.
    ///
    /// # Errors
    /// As [`Session::member`]; for a visitor, as [`Session::watching`].
    pub(crate) async fn viewer(&self, group: GroupId) -> Result<Viewer, Fault> {
        let fanout = &self.core.fanout;
        // Read the activation queue before the fan-out, because the activation may finish in
        // between.
        let is_about_to_watch = self.activations.is_about_to_watch()
            && !fanout.is_active_member(&self.recipient, &group);
        let watched_from = fanout.watched_from(&self.recipient, &group);
        let is_visitor = self.recipient.is_visitor;
        if is_visitor || is_about_to_watch || watched_from.is_some() {
            match Box::pin(self.watcher(group, watched_from)).await {
                Ok(Some(watcher)) => return Ok(watcher),
                Err(fault) if is_visitor || fault.code.temporary() => return Err(fault),
                _ => {}
            }
        }
        let member = self.member(group).await?;
        Ok(Viewer {
            visible_from: member.authority.map_or(1, |a| a.visible_from).max(1),
            member: Some(member),
        })
    }

    /// Checks that the session may watch the group. Returns `None` if the user is a member.
    /// `watched_from` is `Some` if the session already has the group active as a watcher: the first
    /// seq that it sees, or 0 until the activation has finished.
    async fn watcher(
        &self,
        group: GroupId,
        watched_from: Option<u64>,
    ) -> Result<Option<Viewer>, Fault> {
        // The activation has checked the token.
        if watched_from.is_none() {
            self.require_in_token(group).await?;
        }
        let found = self.watching(group).await?;
        if found.is_member() {
            return Ok(None);
        }
        let visible_from = match watched_from {
            Some(from) if from > 0 => from,
            _ => found.visible_from(self.head(group).await?.seq),
        };
        Ok(Some(Viewer {
            member: None,
            visible_from,
        }))
    }

    /// Reads the rows that allow this session to watch a group. For a visitor, the caller must have
    /// checked that the token names the group.
    ///
    /// # Errors
    /// As [`watching`].
    pub(crate) async fn watching(&self, group: GroupId) -> Result<Watching, Fault> {
        watching(self.port(), group, self.recipient.known_user()).await
    }

    /// Checks that a visitor's token names the group. Users always pass.
    ///
    /// # Errors
    /// `forbidden` for a visitor whose token does not name the group.
    pub(crate) async fn require_in_token(&self, group: GroupId) -> Result<(), Fault> {
        let Some(visitor) = &self.visitor else {
            return Ok(());
        };
        let find = |key: String| async move { self.core.group_by_key(&key).await };
        visitor.require(group, find).await
    }

    /// Checks that the session may activate the group as a watcher. Returns a subscription that
    /// keeps the node following the group, or `None` if the user is a member.
    pub(crate) async fn admit_watcher(
        &self,
        group: GroupId,
    ) -> Result<Option<Arc<GroupSubscription>>, Fault> {
        self.require_in_token(group).await?;
        let core = &self.core;
        // Check this first, so that outsiders can make the node follow only groups that admit
        // watchers.
        let admits = core.shared_value(group, false).await?.admits_watchers();
        let is_user = !self.recipient.is_visitor;
        if is_user && !admits {
            match self.member(group).await {
                Err(fault) if fault.code == Code::NotFound => {}
                member => return member.map(|_| None),
            }
        } else if is_user && self.may_have_joined(group) && self.has_joined(group).await {
            return Ok(None);
        }
        // The nearest replica may lag, so ask the home before refusing.
        if !admits && !core.shared_value(group, true).await?.admits_watchers() {
            return Err(Code::NotFound.into());
        }
        let followed = core.follow_for_watchers(group).await?;
        let is_member = self.watching(group).await?.is_member();
        Ok((!is_member).then_some(followed))
    }

    /// Lets this watcher download the files of the messages from the seq `from` on, until the
    /// activation ends. Does nothing if no message is hidden, because all files are then allowed.
    pub(crate) fn note_arrival(&self, group: GroupId, from: u64) {
        if let Some(media) = &self.core.options.media
            && from > 1
        {
            let watcher =
                (self.visitor.as_ref()).map_or(*self.user.as_bytes(), |visitor| visitor.id);
            let arrival = media.arrive(group, watcher, from);
            (self.core.fanout).keep_arrival(&self.recipient, &group, arrival);
        }
    }

    /// Whether the nearest replica or the home knows the user as a member. A false "no" only makes
    /// the user a watcher, so no leader has to confirm the answer.
    async fn has_joined(&self, group: GroupId) -> bool {
        let (port, key) = (self.port(), RowKey::Member(self.user));
        let is_member = |row| member_of(row).is_ok();
        port.row(group, key).await.is_ok_and(is_member)
            || port.row_at_home(group, key).await.is_ok_and(is_member)
    }

    /// Whether the user may have just joined, so that the home has to be asked: a new member's row
    /// reaches this node later than the response to the join. A watcher activates its group again
    /// after joining it.
    fn may_have_joined(&self, group: GroupId) -> bool {
        let is_listed = self.recipient.groups.lock().passive.contains(&group);
        is_listed || self.core.fanout.is_active(&self.recipient, &group)
    }
}
