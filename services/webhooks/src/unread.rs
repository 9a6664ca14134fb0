//! The event `unread`: a message is still unread after the time that the hook has set. A message
//! *waits* for a member while it is unread, still exists, and should notify them.
//!
//! This consumer runs behind the log by that time, so its stored position is all the state that a
//! new leader needs. A message makes the event only if it is the oldest one that waits for the
//! member. Later messages therefore make none until the member has read.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use folkmoot_actions::access::{Credential, judge, with_mark};
use folkmoot_outgoing::cloud_event as wrap;
use folkmoot_ports::LogRange;
use folkmoot_ports::events::{Consumer, Event, NotTaken, shown_seq};
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::hooks::UNREAD;
use folkmoot_wire::proto::{
    ContactValue, CursorValue, EntryHeader, LogSlice, NotifyAbout, OwnValue, PersonValue,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::future::join_all;
use serde_json::json;

use crate::event_json::Outgoing;
use crate::group::{Group, Member};
use crate::reads;
use crate::sender::Sender;

/// Number of entries that the search for an older unread message reads at once. It usually ends at
/// the first one.
const PAGE: u32 = 16;

/// The consumer that finds a hook's unread messages.
pub(crate) struct Unread {
    pub hook: Arc<Sender>,
    /// How long a message is unread before it makes an event, in milliseconds.
    pub after_ms: u64,
}

/// A member with unread messages, and what decides whether a message waits for them.
struct Reader<'a> {
    hook: &'a Sender,
    group: GroupId,
    member: &'a Member,
    /// The seq up to which the member has read.
    read: u64,
    own: OwnValue,
}

/// Whether this entry should notify the member, judging only by the member's row in the group.
fn concerns(member: &Member, header: &EntryHeader) -> bool {
    let user = member.user.to_bytes();
    let own = member.row.self_.as_ref();
    let needs_mention = own.is_some_and(|own| own.notify() == NotifyAbout::Mentions);
    let is_mentioned =
        header.mentions_all || header.mentions.contains(&user) || header.answers == user;
    // Imported messages are not countable.
    header.countable
        && header.sender != user
        && member.sees(shown_seq(header))
        && !member.is_muted()
        && (is_mentioned || !needs_mention)
}

impl Reader<'_> {
    /// The message with this header, if it waits for the member: it is unread and still there, and
    /// the member has neither muted it nor blocked its sender.
    async fn waiting(&self, header: &EntryHeader) -> Result<Option<Event>, Fault> {
        let (cluster_port, seq) = (&*self.hook.cluster_port, shown_seq(header));
        let has_expired = (1..=cluster_port.wall_ms()).contains(&header.expires_at_ms);
        if seq <= self.read
            || has_expired
            || !concerns(self.member, header)
            // This covers the messages from before the mute, also after it has ended.
            || header.hlc_ms() < self.own.muted_until_ms
            || is_hidden(&self.own.hidden, seq)
        {
            return Ok(None);
        }
        if let Ok(sender) = UserId::from_slice(&header.sender) {
            let (own, key) = (self.member.user.self_group(), RowKey::Contact(sender));
            let contact: ContactValue = reads::row(cluster_port, own, key).await?;
            if contact.blocked {
                return Ok(None);
            }
        }
        reads::message(cluster_port, self.group, seq).await
    }

    /// Whether a message before the entry `before` waits for the member, and so has made the event.
    /// Messages from before the hook existed have not.
    async fn has_older(&self, mut before: u64) -> Result<bool, Fault> {
        while before > self.read + 1 {
            let range = LogRange {
                limit: PAGE,
                backward: true,
                ..LogRange::between(self.read, before)
            };
            let page = self.hook.cluster_port.log(self.group, range).await?;
            let page = LogSlice::from(page);
            let end = before;
            for entry in page.entries.iter().rev() {
                let Ok(header) = entry.decode_header() else {
                    continue;
                };
                if header.hlc_ms() < self.hook.wanted.since_ms {
                    return Ok(false);
                }
                if !entry.is_erased() && self.waiting(&header).await?.is_some() {
                    return Ok(true);
                }
                before = header.seq;
            }
            if before >= end {
                break;
            }
        }
        Ok(false)
    }

    /// The event for `message`, unless the user has no access or has read everything meanwhile.
    async fn event(&self, group: &Group, message: &Event) -> Result<Option<Outgoing>, Fault> {
        let (cluster_port, id, user) = (&*self.hook.cluster_port, self.group, self.member.user);
        let person: PersonValue =
            reads::row(cluster_port, user.self_group(), RowKey::Person).await?;
        let person = with_mark(cluster_port.placement().state(), user, person);
        if judge(Credential::Standing, &person, cluster_port.wall_ms()).is_err() {
            return Ok(None);
        }
        let state = cluster_port.read_states(user, &[id]).await.pop().flatten();
        let state = state.ok_or_else(|| Fault::from(Code::Unavailable))?;
        let count = state
            .unread()
            .saturating_sub(state.unread_among(&self.own.hidden));
        if count == 0 {
            return Ok(None);
        }
        let mut shown = self.hook.subs.cloud_event(message).await;
        let shown = shown["data"].take();
        let mut data = json!({
            "group": id.to_string(),
            "kind": UNREAD,
            "group_name": group.value.name,
            "user": user.to_string(),
            "sub": (!person.sub.is_empty()).then_some(&person.sub),
            "user_name": person.name,
            "unread": count,
            "message": shown,
        });
        group.describe(&mut data);
        // The cursor names the event, so that it keeps its id if its message is recalled.
        let id = format!("{id}-unread-{user}-{}", self.read);
        let json = wrap(&id, UNREAD, data);
        Ok(Some((id, json)))
    }
}

impl Unread {
    /// The event that one of these messages makes for a member, with the index of that message.
    async fn event_for(
        &self,
        id: GroupId,
        group: &Group,
        member: &Member,
        messages: &[Event],
    ) -> Result<Option<(usize, Outgoing)>, Fault> {
        let (hook, user) = (&*self.hook, member.user);
        let cluster_port = &*hook.cluster_port;
        let cursor: CursorValue = reads::row(cluster_port, id, RowKey::Cursor(user)).await?;
        // Most members have read, and their homes need not be asked.
        let is_unread =
            |header: &EntryHeader| shown_seq(header) > cursor.seq && concerns(member, header);
        if !messages.iter().any(|message| is_unread(&message.header)) {
            return Ok(None);
        }
        let own: OwnValue = reads::row(cluster_port, user.self_group(), RowKey::Own(id)).await?;
        let reader = Reader {
            hook,
            group: id,
            member,
            read: cursor.seq,
            own,
        };
        // A streamed message has its event at its end, so it can follow newer messages.
        let mut by_seq: Vec<usize> = (0..messages.len()).collect();
        by_seq.sort_by_key(|at| shown_seq(&messages[*at].header));
        for at in by_seq {
            let Some(message) = reader.waiting(&messages[at].header).await? else {
                continue;
            };
            if reader.has_older(message.header.seq).await? {
                break;
            }
            let event = reader.event(group, &message).await?;
            return Ok(event.map(|event| (at, event)));
        }
        Ok(None)
    }
}

#[async_trait]
impl Consumer for Unread {
    fn since_ms(&self) -> u64 {
        self.hook.wanted.since_ms
    }

    fn wants(&self, group: &GroupId, header: &EntryHeader) -> bool {
        header.countable && self.hook.wanted.has_group(group)
    }

    fn wait_for(&self, event: &Event) -> Duration {
        let due_ms = event.time_ms() + self.after_ms;
        Duration::from_millis(due_ms.saturating_sub(self.hook.cluster_port.wall_ms()))
    }

    async fn take(&self, messages: &[Event]) -> Result<(), NotTaken> {
        let Some(id) = messages.first().map(|message| message.group) else {
            return Ok(());
        };
        let group = self.hook.group(id).await?;
        if group.value.dissolved {
            return Ok(());
        }
        let mut searches = Vec::new();
        for member in group.members.as_deref().unwrap_or_default() {
            searches.push(self.event_for(id, &group, member, messages));
        }
        let mut events = Vec::new();
        for found in join_all(searches).await {
            events.extend(found?);
        }
        events.sort_by_key(|(at, _)| *at);
        for (taken, event) in events {
            let sent = self.hook.send(&id, vec![event]).await;
            sent.map_err(|NotTaken { why, .. }| NotTaken { taken, why })?;
        }
        Ok(())
    }
}
