//! The events that come from rows instead of entries: reads, reactions, blocks and changed users.
//!
//! Such an event describes the row as it is at the delivery, and its id comes from the row's
//! content. So a new leader needs no record of the changes: it sends the rows of the groups that
//! have changed since the stored position, and repetitions have the ids that they had before.

use folkmoot_outgoing::cloud_event as wrap;
use folkmoot_ports::events::NotTaken;
use folkmoot_wire::entry::hlc_millis;
use folkmoot_wire::hooks::{BLOCK, REACTION, READ, USER};
use folkmoot_wire::proto::row::Value as Content;
use folkmoot_wire::proto::{
    ContactValue, CursorValue, EntryHeader, GroupValue, PersonValue, ReactionValue, Row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, ObjectId, UserId};
use serde_json::{Value, json};

use crate::event_json::{Outgoing, json_object};
use crate::group::Group;
use crate::reads;
use crate::sender::Sender;

/// How much older than its commit the timestamp of a reaction or a block can be, in milliseconds.
/// An edge gives up on a command much sooner.
const COMMIT_DELAY_MS: u64 = 5 * 60 * 1_000;

/// Whether a row may have an event from `oldest_ms` on. Cursors and users do not say when they have
/// changed.
fn may_be_new(row: &Row, oldest_ms: u64) -> bool {
    match &row.value {
        Some(Content::Reaction(own)) => own
            .reactions
            .iter()
            .any(|it| hlc_millis(it.hlc) >= oldest_ms),
        Some(Content::Contact(contact)) => hlc_millis(contact.blocked_hlc) >= oldest_ms,
        _ => true,
    }
}

/// Whether an import or a migration may have added the entry with this `header`, which is `None` if
/// retention has deleted the entry.
fn may_be_imported(header: Option<&EntryHeader>, group: &GroupValue) -> bool {
    header.map_or(group.imported_messages > 0, |header| header.said_ms > 0)
}

/// Wraps `data` in a CloudEvent of this kind, and names the kind in `data` too.
fn event(id: String, kind: &str, mut data: Value) -> Outgoing {
    data["kind"] = kind.into();
    let json = wrap(&id, kind, data);
    (id, json)
}

impl Sender {
    /// Returns the earliest timestamp that a row which was committed at `since_ms` or later can
    /// contain, but no time before the hook's start. Both are in milliseconds since 1970.
    fn oldest_ms(&self, since_ms: u64) -> u64 {
        let oldest_ms = since_ms.saturating_sub(COMMIT_DELAY_MS);
        oldest_ms.max(self.wanted.since_ms)
    }

    /// The keys of a group's rows that may have an event since `since_ms`.
    pub(crate) async fn search_rows(
        &self,
        id: GroupId,
        since_ms: u64,
    ) -> Result<Vec<RowKey>, Fault> {
        let (cluster_port, oldest_ms) = (&*self.cluster_port, self.oldest_ms(since_ms));
        let value: GroupValue = reads::row(cluster_port, id, RowKey::Group).await?;
        let mut keys = Vec::new();
        for &kind in &self.wanted.rows {
            if self.wanted.has_rows(&id, kind) && value.member_count <= self.wanted.small_group {
                let new_key = move |row: Row| {
                    let key = RowKey::from_slice(&row.key).ok();
                    key.filter(|_| may_be_new(&row, oldest_ms))
                };
                let found = reads::rows(cluster_port, id, kind, usize::MAX, new_key).await?;
                keys.extend(found);
            }
        }
        Ok(keys)
    }

    /// Sends the events of these rows. Returns whether there were any.
    pub(crate) async fn send_rows(
        &self,
        id: GroupId,
        keys: &[RowKey],
        since_ms: u64,
    ) -> Result<bool, NotTaken> {
        if keys.is_empty() {
            return Ok(false);
        }
        let group = self.group(id).await?;
        if group.value.deleted || (group.members.is_none() && id.self_user().is_none()) {
            return Ok(false);
        }
        let (oldest_ms, mut has_sent) = (self.oldest_ms(since_ms), false);
        for (taken, key) in keys.iter().enumerate() {
            let built = self.row_event(id, &group, *key, oldest_ms).await;
            if let Some(event) = built.map_err(|why| NotTaken { taken, why })? {
                let sent = self.send(&id, vec![event]).await;
                sent.map_err(|NotTaken { why, .. }| NotTaken { taken, why })?;
                has_sent = true;
            }
        }
        Ok(has_sent)
    }

    async fn row_event(
        &self,
        id: GroupId,
        group: &Group,
        key: RowKey,
        oldest_ms: u64,
    ) -> Result<Option<Outgoing>, Fault> {
        let row = reads::or_empty(self.cluster_port.row_at_home(id, key).await)?;
        let row = row.filter(|row| may_be_new(row, oldest_ms));
        let Some(content) = row.and_then(|row| row.value) else {
            return Ok(None);
        };
        Ok(match (key, content, id.self_user()) {
            (RowKey::Cursor(user), Content::Cursor(cursor), _) => {
                let Some(event) = read(id, group, user, cursor) else {
                    return Ok(None);
                };
                // An import or a migration moves the cursors past its messages, and must notify
                // nobody.
                let last = reads::header(&*self.cluster_port, id, cursor.seq).await?;
                (!may_be_imported(last.as_ref(), &group.value)).then_some(event)
            }
            (RowKey::Reaction(seq, user), Content::Reaction(own), _) => {
                self.reaction(id, group, (seq, user), &own).await?
            }
            (RowKey::Contact(other), Content::Contact(contact), Some(user)) => {
                Some(self.block(user, other, &contact).await)
            }
            (RowKey::Person, Content::Person(person), Some(user)) => Some(changed(user, &person)),
            _ => None,
        })
    }

    /// The event for the reactions of `user` to the message `seq`, unless the message is gone.
    async fn reaction(
        &self,
        id: GroupId,
        group: &Group,
        (seq, user): (u64, UserId),
        own: &ReactionValue,
    ) -> Result<Option<Outgoing>, Fault> {
        let message = reads::message(&*self.cluster_port, id, seq).await?;
        let (Some(message), Some(last)) = (message, own.reactions.last()) else {
            return Ok(None);
        };
        let sub = self.subs.stored_sub(user).await;
        let mut data = json!({
            "group": id.to_string(),
            "seq": seq,
            "user": user.to_string(),
            "sub": sub,
            "time_ms": hlc_millis(last.hlc),
            "removed": last.removed,
        });
        if id.is_encrypted() {
            data["encrypted"] = true.into();
        } else {
            let present = own.reactions.iter().filter(|one| !one.removed);
            data["emojis"] = present.map(|one| one.emoji.as_str()).collect();
            data["emoji"] = last.emoji.as_str().into();
        }
        if let Ok(author) = UserId::from_slice(&message.header.sender) {
            let sub = self.subs.stored_sub(author).await;
            data["subject"] = author.to_string().into();
            data["subject_sub"] = sub.into();
        }
        group.address(&mut data, Some(user), seq);
        // Each change of a reaction has a new timestamp. `change` would also count votes.
        let stamps = own.reactions.iter().map(|one| one.hlc);
        let version = stamps.fold(0, u64::wrapping_add);
        let id = format!("{id}-reaction-{seq}-{user}-{version:x}");
        Ok(Some(event(id, REACTION, data)))
    }

    async fn block(&self, user: UserId, other: UserId, contact: &ContactValue) -> Outgoing {
        let sub = self.subs.stored_sub(user).await;
        let other_sub = self.subs.stored_sub(other).await;
        let data = json!({
            "user": user.to_string(),
            "sub": sub,
            "subject": other.to_string(),
            "subject_sub": other_sub,
            "blocked": contact.blocked,
            "time_ms": hlc_millis(contact.blocked_hlc),
        });
        let id = format!("{user}-block-{other}-{:x}", contact.blocked_hlc);
        event(id, BLOCK, data)
    }
}

/// The event for a member's read cursor. There is none if the member hides read receipts, or has
/// read no message since joining.
fn read(id: GroupId, group: &Group, user: UserId, cursor: CursorValue) -> Option<Outgoing> {
    let member = group.member(user)?;
    let joined_at = member.row.authority.unwrap_or_default().cursor_base;
    if cursor.hidden > 0 || cursor.count == 0 || cursor.seq <= joined_at {
        return None;
    }
    let seq = cursor.seq;
    let mut data = json!({
        "group": id.to_string(),
        "seq": seq,
        "user": user.to_string(),
        "sub": member.sub,
    });
    group.address(&mut data, Some(user), seq);
    Some(event(format!("{id}-read-{user}-{seq}"), READ, data))
}

/// The event for a new or changed user. For an erased user, it has no profile, even while the row
/// still has one. It names the `sub`, by which a server stops issuing tokens.
fn changed(user: UserId, person: &PersonValue) -> Outgoing {
    let blank = PersonValue::default();
    let profile = if person.erased_ms > 0 { &blank } else { person };
    let picture = ObjectId::from_slice(&profile.picture).ok();
    let data = json!({
        "user": user.to_string(),
        "sub": (!person.sub.is_empty()).then_some(&person.sub),
        "user_name": profile.name,
        "status": profile.status,
        "picture": picture.map(|id| id.to_string()),
        "data": json_object(&profile.data),
        "disabled": person.disabled,
        "erased": person.erased_ms > 0,
    });
    event(format!("{user}-user-{:x}", person.hlc), USER, data)
}

#[cfg(test)]
mod tests;
