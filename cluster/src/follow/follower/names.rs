//! Tells the upstream the groups whose heads this node and its followers need. Such groups are
//! called "named".

use folkmoot_wire::proto::FollowUpdate;
use folkmoot_wire::{GroupId, limits};
use tokio::sync::mpsc;

use super::FollowTask;
use crate::follow::follow_stream::Subscription;
use crate::replica::change_feed::NameChanges;

impl FollowTask {
    /// Whether this node and its followers need only the heads of named groups, instead of all
    /// heads.
    pub(super) fn may_name(&self) -> bool {
        !self.parts.all_groups && !self.parts.feed.status().borrow().needs_all_heads
    }

    /// Sends all named groups to a new upstream, and returns a receiver for later changes. `None`
    /// if the stream has ended.
    pub(super) async fn send_all_names(
        &mut self,
        upstream: &Subscription,
    ) -> Option<mpsc::Receiver<NameChanges>> {
        let (names, changes) = self.parts.feed.watch_names().await?;
        let moved = self.parts.follower.moved_groups().keys().copied();
        let names = moved.chain(names).map(|group| (group, true));
        self.send_names(upstream, names).then_some(changes)
    }

    /// Tells the upstream which groups are now named (`true`) or no longer named (`false`). Returns
    /// false when the stream has ended.
    pub(super) fn send_names(
        &self,
        upstream: &Subscription,
        changes: impl IntoIterator<Item = (GroupId, bool)>,
    ) -> bool {
        let moved = self.parts.follower.moved_groups();
        let mut changes = changes.into_iter().peekable();
        while self.is_naming && changes.peek().is_some() {
            let mut update = FollowUpdate::default();
            for (group, is_named) in changes.by_ref().take(limits::NAMES_IN_FRAME) {
                if is_named {
                    update.add_heads.push(group.to_bytes());
                } else if !moved.contains_key(&group) {
                    update.remove_heads.push(group.to_bytes());
                }
            }
            if upstream.update(update).is_err() {
                return false;
            }
        }
        true
    }
}
