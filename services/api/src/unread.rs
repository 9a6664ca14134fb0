//! Counts what a user has not read.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use folkmoot_ports::ReadState;
use folkmoot_wire::proto::row;
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId};
use futures_util::stream::{self, StreamExt, TryStreamExt};
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{PageQuery, Params, Place, next_page, rows_after};
use crate::{Api, Application, Failure, Scope};

/// Number of the user's rows that are read at the same time.
const AT_ONCE: usize = 16;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(count_unread))
}

/// A page of the groups in which a user has something to read.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UnreadList {
    groups: Vec<UnreadGroup>,
    /// The ids of groups that cannot be reached now. They may have unread messages too.
    unknown: Vec<String>,
    /// `page` for the next request. `null`: these were the last groups.
    next: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UnreadGroup {
    /// The id of the group.
    id: String,
    /// The group is a direct chat of two users.
    direct: bool,
    /// The number of unread messages, without recalled ones and those that the user has deleted.
    unread: u64,
    /// How many unread messages mention the user.
    mentions: u64,
    /// How many unread messages mention all members.
    mentions_of_all: u64,
    /// The number of followed threads with unread replies, in a group with `threads_apart`.
    threads: u64,
}

/// Count the unread messages of a user
///
/// The key also needs the scope `as`, and sees direct chats only with `direct`. A request examines
/// `limit` groups, so a page can be empty although more follow.
#[utoipa::path(
    get, path = "/v1/users/{user}/unread",
    params(
        ("user" = String, Path, description = "The id of the user, or `sub:` and the `sub` of its tokens"),
        PageQuery,
    ),
    responses((status = 200, body = UnreadList, description = "A page of groups")),
)]
async fn count_unread(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Place(user): Place<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<UnreadList>, Failure> {
    application.require(Scope::As)?;
    let after = rows_after(query.page.as_deref(), RowKind::Listed)?;
    let user = api.user(&application, &user).await?;
    let (groups, next) = api
        .groups_of(&application, user, after, query.limit()?)
        .await?;
    let states = api.cluster_port.inboxes(user, &groups).await;
    let (mut counts, mut unknown) = (Vec::new(), Vec::new());
    for (group, state) in groups.into_iter().zip(states) {
        match state.filter(|state| state.head.is_some()) {
            Some(state) => counts.push(api.unread_in(group, user, state)),
            None => unknown.push(group.to_string()),
        }
    }
    let mut groups: Vec<_> = stream::iter(counts).buffered(AT_ONCE).try_collect().await?;
    groups.retain(|group| group.unread > 0 || group.threads > 0);
    Ok(Json(UnreadList {
        groups,
        unknown,
        next: next_page(&next),
    }))
}

impl Api {
    async fn unread_in(
        &self,
        group: GroupId,
        user: UserId,
        state: ReadState,
    ) -> Result<UnreadGroup, Fault> {
        let mut unread = state.unread();
        if unread > 0 {
            let own = self.cluster_port.row(user.self_group(), RowKey::Own(group));
            if let Some(row::Value::Own(own)) = own.await?.and_then(|row| row.value) {
                unread = unread.saturating_sub(state.unread_among(&own.hidden));
            }
        }
        Ok(UnreadGroup {
            id: group.to_string(),
            direct: group.is_direct(),
            unread,
            mentions: state.mentions.min(unread),
            mentions_of_all: state.unread_at_all().min(unread),
            threads: state.unread_threads().count() as u64,
        })
    }
}
