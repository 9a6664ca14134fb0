//! Reactions to messages and votes in their polls, and the threads that begin with them.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{
    GetReactors, GetResponses, MessageResponses, React, ReactTo, Reaction, ReactionsValue, Reactor,
    Reactors, Responses, Row, command, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::text::check_reaction;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::FutureExt;
use futures_util::stream::{self, StreamExt, TryStreamExt};
use ring::aead::NONCE_LEN;

use super::answer::Reply;
use super::arguments::{group_id, invalid, user_id};
use super::{encrypted, stickers};
use crate::fanout::{message_reactions, own_reactions};
use crate::page_tokens::PageTokenKey;
use crate::session::Session;

/// Number of the user's own rows that are read at the same time.
const AT_ONCE: usize = 16;

pub(super) async fn react(session: &Session, request: ReactTo) -> Reply {
    let group = group_id(&request.group)?;
    let emoji = request.emoji;
    // A removal needs no valid emoji: earlier releases accepted any word, and members can still
    // remove such reactions.
    if group.is_encrypted() {
        session.require_support(group)?;
        encrypted::check_reaction(&emoji)?;
    } else if (!request.remove || emoji.len() > limits::EMOJI_MAX)
        && !stickers::is_emoji(session, group, &emoji).await?
    {
        check_reaction(&emoji)?;
    }
    let op = command::Op::React(React {
        user: session.user.to_bytes(),
        seq: request.seq,
        reaction: Some(Reaction {
            emoji,
            hlc: session.port().stamp()?.as_u64(),
            removed: request.remove,
        }),
    });
    session.change(group, op).await
}

/// Returns the reactions, votes and reply counts of the messages in the requested range that the
/// user may see.
pub(super) async fn responses(
    session: &Session,
    request: &GetResponses,
) -> Result<Responses, Fault> {
    let group = group_id(&request.group)?;
    let (core, viewer) = (&session.core, session.viewer(group).await?);
    let from = viewer.visible_from.max(request.from);
    if request.to.saturating_sub(request.from) >= limits::RESPONSES {
        let detail = format!(
            "to: at most {} messages after `from`",
            limits::RESPONSES - 1
        );
        return Err(invalid(detail));
    }
    let mut answer = Responses {
        group: group.to_bytes(),
        ..Responses::default()
    };
    if from <= request.to {
        let threads = match viewer.is_watcher() {
            true => core.shared_threads(group, from, request.to).boxed(),
            false => core.cluster_port.threads(group, from, request.to),
        };
        let reactions = reactions(session, group, from, request.to);
        let (threads, mut messages) = tokio::try_join!(threads, reactions)?;
        for thread in threads.threads {
            let message = messages.entry(thread.seq).or_default();
            (message.replies, message.last_reply) = (thread.replies, thread.last);
            message.repliers = thread.repliers;
        }
        answer.counted_to = threads.counted_to;
        answer.messages = messages
            .into_iter()
            .map(|(seq, message)| MessageResponses { seq, ..message })
            .collect();
    }
    Ok(answer)
}

/// Returns the reactions to the messages `from` to `to`: the totals, and the user's own.
async fn reactions(
    session: &Session,
    group: GroupId,
    from: u64,
    to: u64,
) -> Result<BTreeMap<u64, MessageResponses>, Fault> {
    let cluster_port = session.port();
    let kind = Some(RowKind::Reactions);
    let mut after = RowKey::Reactions(from - 1).to_bytes();
    let mut messages = BTreeMap::new();
    while !after.is_empty() {
        let (rows, next) = cluster_port
            .rows(group, kind, after, limits::PAGE_ROWS)
            .await?;
        after = next;
        for row in rows {
            match message_reactions(&row) {
                Some(message) if message.seq <= to => drop(messages.insert(message.seq, message)),
                Some(_) => after = Bytes::new(),
                None => {}
            }
        }
    }
    let own = messages.keys().copied().collect::<Vec<_>>().into_iter();
    let own = own.map(|seq| cluster_port.row(group, RowKey::Reaction(seq, session.user)));
    let own: Vec<Option<Row>> = stream::iter(own).buffered(AT_ONCE).try_collect().await?;
    for (message, row) in messages.values_mut().zip(own) {
        message.own = row.as_ref().and_then(own_reactions);
    }
    Ok(messages)
}

/// Returns a page of the users who have reacted to a message, voted in its poll or taken a share of
/// its red packet. Votes in an anonymous poll are left out.
pub(super) async fn get_reactors(session: &Session, request: &GetReactors) -> Reply {
    let group = group_id(&request.group)?;
    if request.seq < session.visible_from(group).await? {
        return Err(invalid("seq: you cannot see this message"));
    }
    let Some(all) = totals(session, group, request.seq).await? else {
        // Return nobody: the rows with members' reactions can outlast their message, and only the
        // totals say whether votes are secret.
        return Ok(Body::Reactors(Reactors {
            group: group.to_bytes(),
            ..Reactors::default()
        }));
    };
    let rules = all.poll.and_then(|poll| poll.rules);
    let is_anonymous = rules.is_some_and(|rules| rules.anonymous);
    // The key before the first reaction to this message has no user.
    let mut after = vec![RowKind::Reaction as u8];
    after.extend_from_slice(&request.seq.to_be_bytes());
    if !request.page.is_empty() {
        // Only the page tokens of anonymous polls are encrypted. The others stay plain, so that
        // they also work at nodes of earlier releases.
        let user = match is_anonymous {
            true => page_token_key(session)?.open(group, request.seq, &request.page)?,
            false => user_id(&request.page)?,
        };
        after.extend_from_slice(user.as_bytes());
    }
    let kind = Some(RowKind::Reaction);
    let cluster_port = session.port();
    let page = cluster_port.rows(group, kind, after.into(), limits::PAGE_ROWS);
    let (rows, more) = page.await?;
    let of_message = |row: &Row| match RowKey::from_slice(&row.key) {
        Ok(RowKey::Reaction(seq, user)) if seq == request.seq => Some(user),
        _ => None,
    };
    let shows_votes = request.emoji.is_empty() && !is_anonymous;
    let last = rows.last().filter(|_| !more.is_empty());
    let next = match last.and_then(of_message) {
        Some(last) if is_anonymous => {
            let mut nonce = [0; NONCE_LEN];
            cluster_port.random(&mut nonce);
            page_token_key(session)?.seal(group, request.seq, last, nonce)?
        }
        Some(last) => last.to_bytes(),
        None => Bytes::new(),
    };
    let reactor = |row: &Row| {
        let user: UserId = of_message(row)?;
        let Some(row::Value::Reaction(own)) = &row.value else {
            return None;
        };
        let wanted =
            |r: &&Reaction| !r.removed && (request.emoji.is_empty() || r.emoji == request.emoji);
        let emoji: Vec<String> = own
            .reactions
            .iter()
            .filter(wanted)
            .map(|r| r.emoji.clone())
            .collect();
        let choices = match shows_votes {
            true => own.choices.clone(),
            false => Vec::new(),
        };
        let share_cents = match request.emoji.is_empty() {
            true => own.share_cents,
            false => 0,
        };
        (!emoji.is_empty() || !choices.is_empty() || share_cents > 0).then(|| Reactor {
            user: user.to_bytes(),
            emoji,
            choices,
            share_cents,
            share_at_ms: own.share_at_ms,
        })
    };
    Ok(Body::Reactors(Reactors {
        group: group.to_bytes(),
        reactors: rows.iter().filter_map(reactor).collect(),
        next,
    }))
}

fn page_token_key(session: &Session) -> Result<&PageTokenKey, Fault> {
    let key = session.core.options.page_token_key.as_ref();
    key.ok_or_else(|| Fault::new(Code::Internal, "this node has no key for page tokens"))
}

/// The reactions to a message and its poll, as all members see them. `None` if the message has
/// none, or was recalled or deleted.
async fn totals(
    session: &Session,
    group: GroupId,
    seq: u64,
) -> Result<Option<ReactionsValue>, Fault> {
    let row = session.port().row(group, RowKey::Reactions(seq));
    let totals = row.await?.and_then(Row::content::<ReactionsValue>);
    Ok(totals.filter(|totals| !totals.closed))
}
