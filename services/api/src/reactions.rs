//! Shows the reactions to a message, and the votes in its poll.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use bytes::Bytes;
use folkmoot_wire::proto::{Poll, PollValue, ReactionValue, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId, limits};
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{PageQuery, Params, PathParams, parse_page};
use crate::entries::content_of;
use crate::path_params::{GroupPath, MessagePath};
use crate::{Api, Application, Failure};

/// Maximum number of pages of rows that one request scans. The rows of anonymous voters, which are
/// skipped, can fill any number of pages.
const SEARCHED_PAGES: usize = 40;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(list_reactions))
}

/// The totals of a message's reactions and votes, and a page of the users who reacted or voted.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct ReactionList {
    /// The count for each emoji, ordered by the emoji's first use.
    reactions: Vec<ReactionTotal>,
    poll: Option<PollResult>,
    /// Up to 100 users who have reacted, or have voted in a poll that is not anonymous.
    users: Vec<ReactingUser>,
    /// The list `users` may be incomplete, because the node examined 20,000 users without filling a
    /// page and stopped. The totals are complete.
    incomplete: bool,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ReactionTotal {
    emoji: String,
    count: u64,
}

/// The poll of a message.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct PollResult {
    question: String,
    options: Vec<String>,
    /// The number of votes for each option.
    votes: Vec<u64>,
    /// The number of users who have voted.
    voters: u64,
    /// A user can choose several options.
    several: bool,
    /// The poll hides who voted and what they chose.
    anonymous: bool,
    /// Nobody can vote any longer.
    closed: bool,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct ReactingUser {
    /// The id of the user.
    id: String,
    /// The id of the user in your application.
    sub: Option<String>,
    emoji: Vec<String>,
    /// The zero-based indexes of the poll options that the user chose. The list is empty in an
    /// anonymous poll.
    choices: Vec<u32>,
}

/// List the reactions and votes of a message
///
/// A recalled message has no reactions. In an encrypted conversation, each `emoji` is an empty
/// string.
#[utoipa::path(
    get, path = "/v1/groups/{group}/messages/{seq}/reactions",
    params(GroupPath, MessagePath, PageQuery),
    responses((status = 200, body = ReactionList, description = "The totals, and a page of users")),
)]
async fn list_reactions(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, seq)): PathParams<(String, u64)>,
    Params(query): Params<PageQuery>,
) -> Result<Json<ReactionList>, Failure> {
    let after = parse_page::<UserId>(query.page.as_deref())?;
    let limit = query.limit()? as usize;
    let group = api.chat_to_read(&application, &group).await?;
    let message = api.visible_entry(group, seq).await?;
    let row = api.cluster_port.row_at_home(group, RowKey::Reactions(seq));
    let totals = match row.await?.and_then(|row| row.value) {
        Some(row::Value::Reactions(totals)) if !totals.closed && !message.is_recalled() => totals,
        // Stop here, because the rows of individual users can outlast a recall.
        _ => return Ok(Json(ReactionList::default())),
    };
    let poll = totals.poll.map(|value| {
        let asked = content_of(&message.header, &message.sealed).poll;
        poll_result(asked.unwrap_or_default(), value, api.cluster_port.wall_ms())
    });
    let with_votes = poll.as_ref().is_some_and(|poll| !poll.anonymous);
    let (mut users, incomplete) = match with_votes || !totals.counts.is_empty() {
        true => {
            api.reacting_users(group, seq, after, limit, with_votes)
                .await?
        }
        false => (Vec::new(), false),
    };
    // The cursor is always a listed user: the key of an arbitrary row could reveal an anonymous
    // voter.
    let next = (users.len() > limit).then(|| users[limit - 1].0.to_string());
    users.truncate(limit);
    let ids = users.iter().map(|(user, _)| user.to_bytes()).collect();
    let subs = api.subs(ids).await;
    let readable = |emoji: String| {
        if group.is_encrypted() {
            String::new()
        } else {
            emoji
        }
    };
    let users = users.into_iter().map(|(user, own)| ReactingUser {
        id: user.to_string(),
        sub: subs.of(user.as_bytes()),
        emoji: own
            .reactions
            .into_iter()
            .map(|one| readable(one.emoji))
            .collect(),
        choices: own.choices,
    });
    let reactions = totals.counts.into_iter().map(|total| ReactionTotal {
        emoji: readable(total.emoji),
        count: total.count,
    });
    Ok(Json(ReactionList {
        reactions: reactions.collect(),
        poll,
        users: users.collect(),
        incomplete,
        next,
    }))
}

fn poll_result(asked: Poll, value: PollValue, now_ms: u64) -> PollResult {
    let rules = value.rules.unwrap_or_default();
    PollResult {
        question: asked.question,
        options: asked.options,
        votes: value.votes,
        voters: value.voters,
        several: rules.several,
        anonymous: rules.anonymous,
        closed: value.closed || (1..=now_ms).contains(&rules.closes_at_ms),
    }
}

impl Api {
    /// Reads the users who reacted or voted, until it has more than `limit` or all of them. Their
    /// rows keep only the reactions and votes that may be shown. Also returns whether it stopped
    /// early, at `SEARCHED_PAGES`.
    async fn reacting_users(
        &self,
        group: GroupId,
        seq: u64,
        after: Option<UserId>,
        limit: usize,
        with_votes: bool,
    ) -> Result<(Vec<(UserId, ReactionValue)>, bool), Fault> {
        let mut after = match after {
            Some(user) => RowKey::Reaction(seq, user).to_bytes(),
            // Start at the message's key prefix, without a user, which sorts before its first
            // reaction.
            None => Bytes::from([&[RowKind::Reaction as u8][..], &seq.to_be_bytes()].concat()),
        };
        let mut users = Vec::new();
        for _ in 0..SEARCHED_PAGES {
            let page =
                self.cluster_port
                    .rows(group, Some(RowKind::Reaction), after, limits::PAGE_ROWS);
            let (rows, next) = page.await?;
            after = next;
            for row in rows {
                let user = match RowKey::from_slice(&row.key) {
                    Ok(RowKey::Reaction(message, user)) if message == seq => user,
                    _ => return Ok((users, false)),
                };
                let Some(row::Value::Reaction(mut own)) = row.value else {
                    continue;
                };
                own.reactions.retain(|reaction| !reaction.removed);
                if !with_votes {
                    own.choices.clear();
                }
                if !own.reactions.is_empty() || !own.choices.is_empty() {
                    users.push((user, own));
                }
            }
            if after.is_empty() || users.len() > limit {
                return Ok((users, false));
            }
        }
        Ok((users, true))
    }
}
