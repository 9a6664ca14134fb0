//! The stream of committed entries, for services of this node and for other systems.
//!
//! The leader of a shard gives the entries of its groups to each [`Consumer`]: in order for
//! each group, and at least once. After a change of the leader, the new one continues at the last
//! stored position and repeats the entries since then. A shard without consumers does no work
//! for this.
//!
//! A consumer whose id has [`ROWS_BIT`](folkmoot_wire::hooks::ROWS_BIT) gets the keys of changed
//! rows instead of entries, also at least once.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_replication::meta::creators::Credential;
use folkmoot_wire::proto::{Content, EntryHeader, Kind, MetaState, SealedEntry, Streaming};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId};
use prost::Message;
use tokio::sync::watch;
use tokio::time::Instant;

/// Checks that the hook (an outgoing webhook) with this id may get events. An unknown id passes.
///
/// # Errors
/// `forbidden` while it is paused.
pub fn check_hook(state: &MetaState, id: ConsumerId, now_ms: u64) -> Result<(), Fault> {
    let mut hooks = state.hooks.iter().flat_map(|all| &all.hooks);
    let hook = hooks.find(|hook| hook.id == id);
    hook.map_or(Ok(()), |hook| Credential::Hook(hook).check(state, now_ms))
}

/// A committed entry of a group, as consumers receive it. There are no events for the self groups
/// of users, nor for commands that make no entry, such as reactions and joins into large groups.
///
/// A streamed message has one event, at the edit that first ends it. That event has the header of
/// the message, but with the seq, the time and the state of the edit, and with the seq of the
/// message in `target`.
#[derive(Debug, Clone, PartialEq)]
pub struct Event {
    pub group: GroupId,
    /// Contains seq, kind, sender, mentions and what a message holds.
    pub header: EntryHeader,
    /// The content, which depends on the kind. Empty if the message was recalled since.
    pub body: Bytes,
}

impl Event {
    /// The event of an entry, if it has one. `read` gives another entry of the group.
    ///
    /// # Errors
    /// Those of `read`.
    pub fn of<E>(
        group: GroupId,
        entry: SealedEntry,
        read: impl FnOnce(u64) -> Result<Option<SealedEntry>, E>,
    ) -> Result<Option<Self>, E> {
        // Imported entries (those with `said_ms`) have no event: nobody must be notified, and no
        // bot must answer.
        let is_news = |it: &EntryHeader| it.said_ms == 0 && it.streaming() != Streaming::Writing;
        let Some(header) = entry.decode_header().ok().filter(is_news) else {
            return Ok(None);
        };
        let mut event = Self {
            group,
            header,
            body: entry.body,
        };
        if event.header.streaming().is_end()
            && !event.header.follows_interruption
            && let Some(message) = read(event.header.target)?
        {
            event.stand_for(&message);
        }
        Ok(Some(event))
    }

    /// Turns the event of the edit that ends a streamed message into the event of `message` itself.
    fn stand_for(&mut self, message: &SealedEntry) {
        let Ok(mut header) = message.decode_header() else {
            return;
        };
        let edit = &self.header;
        (header.target, header.seq, header.hlc) = (edit.target, edit.seq, edit.hlc);
        header.streaming = edit.streaming;
        let mentions = &mut header.mentions;
        mentions.retain(|user| !edit.mentions.contains(user));
        mentions.retain(|user| !edit.removed_mentions.contains(user));
        mentions.extend_from_slice(&edit.mentions);
        header.mentions_all &= !edit.removes_mention_of_all;
        self.header = header;
        let edited = std::mem::replace(&mut self.body, message.body.clone());
        self.replace_body(edited);
    }

    /// Gives a message the body of its edit. An edit without files keeps those of the message.
    pub fn replace_body(&mut self, edited: Bytes) {
        let original = std::mem::replace(&mut self.body, edited);
        let content = |body: &Bytes| Content::decode(body.clone()).unwrap_or_default();
        let mut current = content(&self.body);
        if !self.body.is_empty() && current.attachments.is_empty() {
            current.attachments = content(&original).attachments;
            self.body = current.encode_to_vec().into();
        }
    }

    /// Identifies the entry in the cluster. A repetition has the same id. The seq alone is not
    /// enough: after a restore, a new entry gets the seq of a lost one.
    #[must_use]
    pub fn id(&self) -> String {
        let (group, EntryHeader { seq, hlc, .. }) = (self.group, &self.header);
        match self.header.hlc_in_event_id {
            true => format!("{group}-{seq}-{hlc:x}"),
            false => format!("{group}-{seq}"),
        }
    }

    /// The time of the entry in milliseconds since 1970.
    #[must_use]
    pub fn time_ms(&self) -> u64 {
        Hlc::from_u64(self.header.hlc).millis()
    }
}

/// The seq by which members know the entry of an event with this header: for a streamed message,
/// the seq of the message and not of the edit that ended it.
#[must_use]
pub fn shown_seq(header: &EntryHeader) -> u64 {
    match header.kind() == Kind::Message && header.streaming().is_end() {
        true => header.target,
        false => header.seq,
    }
}

/// Why a consumer did not take all events.
#[derive(Debug, Clone, thiserror::Error)]
#[error("took {taken} events, then failed: {why}")]
pub struct NotTaken {
    /// Number of events that the consumer took, counted from the first one.
    pub taken: usize,
    pub why: Fault,
}

impl From<Fault> for NotTaken {
    fn from(why: Fault) -> Self {
        Self { taken: 0, why }
    }
}

/// Receives committed entries on every node that leads a shard.
#[async_trait]
pub trait Consumer: Send + Sync + 'static {
    /// The time, in milliseconds since 1970, before which the consumer needs no entries. Used only
    /// until the shard has stored a position for the consumer, which takes a few seconds.
    fn since_ms(&self) -> u64;

    /// Whether the consumer needs this entry. Must be quick, and must not depend on anything that
    /// changes.
    fn wants(&self, group: &GroupId, header: &EntryHeader) -> bool;

    /// Takes events of one group, in order, and at least one. Several groups can call at the same
    /// time. The next events of the group follow after this returns.
    ///
    /// # Errors
    /// The stream repeats the events that the consumer did not take, after a growing pause. Other
    /// groups do not wait for them.
    async fn take(&self, events: &[Event]) -> Result<(), NotTaken>;

    /// How much longer the stream must hold back this event, and with it the later ones of its
    /// group. The consumer's position waits too, so the next leader finds the event again.
    fn wait_for(&self, _event: &Event) -> Duration {
        Duration::ZERO
    }

    /// Whether a consumer of rows needs the changes of this row. As [`Consumer::wants`].
    fn wants_row(&self, _group: &GroupId, _key: &RowKey) -> bool {
        false
    }

    /// Finds the wanted rows of a group that may have changed since `since_ms`, in milliseconds
    /// since 1970. Called when the stream knows only that the group has changed, as after a change
    /// of the leader.
    ///
    /// # Errors
    /// The stream repeats the call after a growing pause.
    async fn find_rows(&self, _group: &GroupId, _since_ms: u64) -> Result<Vec<RowKey>, Fault> {
        Ok(Vec::new())
    }

    /// Takes the keys of a group's rows that may have changed since `since_ms`. Returns whether any
    /// of them made an event.
    ///
    /// # Errors
    /// As [`Consumer::take`].
    async fn take_rows(
        &self,
        _group: &GroupId,
        _keys: &[RowKey],
        _since_ms: u64,
    ) -> Result<bool, NotTaken> {
        Ok(false)
    }

    /// When the consumer took the oldest events that it still has only in memory. No shard stores a
    /// position after them, so the next leader delivers them again.
    fn unfinished_since(&self) -> Option<Instant> {
        None
    }

    /// Called when the entries of a group up to this seq were deleted before the consumer took
    /// them.
    ///
    /// # Errors
    /// The stream repeats the call after a growing pause.
    async fn lost(&self, _group: &GroupId, _up_to: u64) -> Result<(), Fault> {
        Ok(())
    }
}

/// Identifies a consumer. The shards store a position for each id, so an id is never used again.
pub type ConsumerId = u32;

/// The id of the consumer that sends push notifications. All other ids belong to the operator's
/// hooks.
pub const PUSH: ConsumerId = 0;

type All = BTreeMap<ConsumerId, Arc<dyn Consumer>>;

/// The consumers of this node. Every node must have the same ones, because every node can
/// become a leader.
pub struct Consumers(watch::Sender<Arc<All>>);

impl Default for Consumers {
    fn default() -> Self {
        Self(watch::Sender::new(Arc::default()))
    }
}

impl Consumers {
    /// Adds a consumer, or replaces the one with this id.
    pub fn add(&self, id: ConsumerId, consumer: Arc<dyn Consumer>) {
        self.0.send_modify(|all| {
            Arc::make_mut(all).insert(id, consumer);
        });
    }

    /// Removes a consumer.
    pub fn remove(&self, id: ConsumerId) {
        self.0
            .send_if_modified(|all| Arc::make_mut(all).remove(&id).is_some());
    }

    /// Watches the consumers.
    #[must_use]
    pub fn watch(&self) -> watch::Receiver<Arc<All>> {
        self.0.subscribe()
    }
}

#[cfg(test)]
mod tests;
