//! The requests of a stream.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{GroupSummary, Groups, Kind, ListGroups, Streaming};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use tokio::time::timeout;

use super::positions::Positions;
use super::schedule::{Fetch, Listed};
use crate::client::Client;
use crate::core::incoming::{IncomingStart, Position, Reader, Turn};
use crate::core::messages::Message;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::group::{Group, Range};
use crate::keys::{Patience, Showing};
use crate::responses::by_seqs;
use crate::unreadable::Unreadable;

/// Maximum number of entries that one turn of a group fetches.
const TURN: u32 = 50;
/// Timeout for the first attempt to fetch a group's page. A slower group frees its slot for others,
/// and is retried later without this timeout.
const FIRST_ATTEMPT: Duration = Duration::from_secs(3);

/// Where a stream gets its groups, their pages and its saved positions from.
#[derive(Clone)]
pub(super) struct Source {
    pub(super) client: Client,
    pub(super) positions: Arc<dyn Positions>,
    pub(super) start: IncomingStart,
    /// The group of a stream that has only one.
    pub(super) only: Option<GroupId>,
}

impl Source {
    /// Runs a call once the client has a session and a permit is free. The permits leave room for
    /// the application's own calls.
    async fn call<T>(&self, call: impl Future<Output = T>) -> T {
        self.client.files().wait_for_edge().await;
        let _permit = self.client.stream_calls().acquire().await;
        call.await
    }

    /// All groups of the stream.
    pub(super) async fn list_all(&self) -> Result<Vec<Listed>> {
        if let Some(group) = self.only {
            let listed = self.list(&[group]).await?;
            if listed.is_empty() {
                self.call(self.client.group(group).info()).await?;
                let detail = "the user's list does not have the group yet";
                return Err(Fault::new(Code::Unavailable, detail).into());
            }
            return Ok(listed);
        }
        let groups = self.call(self.client.list_groups()).await?;
        Ok(groups.iter().filter_map(listed).collect())
    }

    /// Looks up these groups in the user's list, and returns those that are in it.
    pub(super) async fn list(&self, groups: &[GroupId]) -> Result<Vec<Listed>> {
        let request = Request::ListGroups(ListGroups {
            groups: groups.iter().map(GroupId::to_bytes).collect(),
            ..ListGroups::default()
        });
        let answer: Groups = self.call(self.client.request(request)).await?;
        let listed = answer.groups.iter().filter_map(listed);
        Ok(listed.filter(|one| groups.contains(&one.group)).collect())
    }

    /// Lists the groups. At the very first start with `IncomingStart::Now`, also saves each group's
    /// head as its position.
    pub(super) async fn open(&self) -> Result<Vec<Listed>> {
        let groups = self.list_all().await?;
        check_group_count(groups.len())?;
        // A position in the self group says that the stream of all groups has started before.
        let marker = self.only.unwrap_or(self.client.user().self_group());
        if self.start != IncomingStart::Now || self.positions.load(marker).await?.is_some() {
            return Ok(groups);
        }
        // A group whose home is unreachable has no known head, so it starts at the current time.
        let now = Position {
            hlc: Hlc::from_parts(self.client.expiry().now_ms(), 0).as_u64(),
            ..Position::default()
        };
        for one in &groups {
            if self.positions.load(one.group).await?.is_none() {
                self.positions
                    .save(one.group, one.head.unwrap_or(now))
                    .await?;
            }
        }
        if self.only.is_none() {
            self.positions.save(marker, Position::default()).await?;
        }
        Ok(groups)
    }

    /// Fetches the next turn of a group. Returns the position at which the turn starts, and the
    /// turn.
    pub(super) async fn fetch(&self, fetch: Fetch) -> Result<(Position, Turn)> {
        let reader = Reader {
            group: fetch.group,
            user: self.client.user(),
            start: self.start,
            joined: fetch.joined,
        };
        let position = match fetch.position {
            Some(position) => position,
            None => self.first_position(&reader).await?,
        };
        let position = position.at_least(reader.lowest_seq());
        if fetch.head.is_some_and(|head| position.is_at(&head)) {
            let nothing = Turn {
                end: position,
                ..Turn::default()
            };
            return Ok((position, nothing));
        }
        let range = Range {
            after: position.seq,
            limit: TURN,
            ..Range::default()
        };
        let group = self.client.group(fetch.group);
        let page = self.call(async {
            match fetch.is_doubtful {
                true => group.history(range).await,
                false => (timeout(FIRST_ATTEMPT, group.history(range)).await)
                    .unwrap_or_else(|_| Err(Fault::from(Code::Deadline).into())),
            }
        });
        let page = page.await?;
        let mut turn = reader
            .turn(position, &page)
            .map_err(ClientError::Protocol)?;
        turn.messages = group.open(turn.messages, Patience::Brief).await?;
        turn.messages
            .retain(|entry| entry.unreadable() != Some(Unreadable::NotEncrypted));
        // The stream yields a message only once, so retry later if one may still become
        // decryptable.
        let mut reasons = turn.messages.iter().filter_map(Entry::unreadable);
        if let Some(reason) = reasons.find(|reason| reason.is_transient()) {
            return Err(Fault::new(Code::Unavailable, reason.to_string()).into());
        }
        group.note_shown(turn.messages.iter().map(Showing::InStream));
        self.find_streamed(&group, &mut turn).await?;
        Ok((position, turn))
    }

    /// Looks up the streamed messages that the edits in a turn have ended. Leaves out recalled
    /// messages, and those that were cut off before their first piece.
    async fn find_streamed(&self, group: &Group, turn: &mut Turn) -> Result<()> {
        for entry in std::mem::take(&mut turn.messages) {
            if entry.kind() == Kind::Edit {
                let found = group.look_up_unopened(by_seqs(vec![entry.header.target]));
                let mut found = self.call(found).await?;
                let Some(mut message) = found.entries.pop().map(Message::new) else {
                    continue;
                };
                let placeholder = message.text.clone();
                message.change(&entry);
                let has_content = message.streaming == Streaming::Finished
                    || message.text != placeholder
                    || !message.attachments.is_empty();
                let has_recall = found.changes.iter().any(|by| by.kind() == Kind::Recall);
                if message.recalled || has_recall || !has_content {
                    continue;
                }
                turn.streamed.insert(entry.seq(), message);
            }
            turn.messages.push(entry);
        }
        Ok(())
    }

    async fn first_position(&self, reader: &Reader) -> Result<Position> {
        let saved = self.positions.load(reader.group).await?;
        if saved.is_some() || reader.joined.is_some() || self.start == IncomingStart::History {
            return Ok(saved.unwrap_or_default());
        }
        // The node cannot tell where the user joined, so estimate it from the read cursor and the
        // membership's seq. Both can move, so save the position now.
        let info = self.call(self.client.group(reader.group).info()).await?;
        let membership = info.me.and_then(|member| member.authority);
        let position = Position::default()
            .at_least(info.cursor.map_or(0, |cursor| cursor.seq))
            .at_least(membership.map_or(0, |membership| membership.seq));
        self.positions.save(reader.group, position).await?;
        Ok(position)
    }
}

/// Fails if the user is in more groups than an edge reports new entries for.
pub(super) fn check_group_count(groups: usize) -> Result<()> {
    if groups <= limits::PASSIVE_GROUPS_MAX {
        return Ok(());
    }
    let detail = format!(
        "the user is in {groups} groups, and a stream follows at most {}: leave some, or receive the messages with a hook",
        limits::PASSIVE_GROUPS_MAX
    );
    Err(Fault::new(Code::TooLarge, detail).into())
}

fn listed(summary: &GroupSummary) -> Option<Listed> {
    Some(Listed {
        group: GroupId::from_slice(&summary.group).ok()?,
        joined: summary.joined,
        head: summary.head.as_ref().map(Position::of_head),
    })
}
