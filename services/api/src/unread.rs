//! Counts what a user has not read.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use folkmoot_actions::conversations::unread_counts;
use folkmoot_wire::proto::UnreadCount;
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{GroupId, UserId};
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{PageQuery, Params, PathParams, next_page, rows_after};
use crate::path_params::UserPath;
use crate::{Api, Application, Failure, Scope};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(count_unread))
}

/// A page of the groups in which a user has unread messages, mentions or threads.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UnreadList {
    groups: Vec<UnreadGroup>,
    /// The ids of groups that cannot be reached now. These groups may also have unread messages.
    unknown: Vec<String>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct UnreadGroup {
    /// The id of the group.
    id: String,
    /// The group is a direct chat of two users.
    direct: bool,
    /// The number of unread messages, excluding those that were recalled or that the user deleted.
    unread: u64,
    /// The number of unread mentions of the user, and of replies to the user. A mention in a read
    /// message stays unread if an edit added it, or if the user posted without having seen it.
    mentions: u64,
    /// The number of unread messages that mention everybody.
    mentions_of_all: u64,
    /// In a group with `threads_apart`, the number of threads that the user follows and that have
    /// unread replies.
    threads: u64,
}

/// Count the unread messages of a user
///
/// The key also needs the scope `as`, and the scope `direct` to include direct chats. A request
/// examines `limit` groups and returns only those with something unread, so a page can be empty
/// even if more pages follow.
#[utoipa::path(
    get, path = "/v1/users/{user}/unread",
    params(UserPath, PageQuery),
    responses((status = 200, body = UnreadList, description = "A page of groups")),
)]
async fn count_unread(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<UnreadList>, Failure> {
    application.require(Scope::As)?;
    let after = rows_after(query.page.as_deref(), RowKind::Listed)?;
    let user = api.user(&application, &user).await?;
    let (groups, next) = api
        .groups_of(&application, user, after, query.limit()?)
        .await?;
    let (counts, unknown) = api.unread_in(user, &groups).await;
    let describe = |(group, count, threads): (GroupId, UnreadCount, u64)| UnreadGroup {
        id: group.to_string(),
        direct: group.is_direct(),
        unread: count.unread,
        mentions: count.mentions,
        mentions_of_all: count.at_all,
        threads,
    };
    let mut groups: Vec<_> = counts.into_iter().map(describe).collect();
    groups.retain(|it| it.unread + it.mentions + it.mentions_of_all + it.threads > 0);
    Ok(Json(UnreadList {
        groups,
        unknown: unknown.iter().map(GroupId::to_string).collect(),
        next: next_page(&next),
    }))
}

impl Api {
    /// Returns each group with its counts and its number of unread threads, and separately the
    /// groups that cannot be reached.
    pub(crate) async fn unread_in(
        &self,
        user: UserId,
        groups: &[GroupId],
    ) -> (Vec<(GroupId, UnreadCount, u64)>, Vec<GroupId>) {
        let states = self.cluster_port.inboxes(user, groups).await;
        let (mut known, mut unknown) = (Vec::new(), Vec::new());
        for (group, state) in groups.iter().zip(states) {
            match state.filter(|state| state.head.is_some()) {
                Some(state) => known.push((*group, state)),
                None => unknown.push(*group),
            }
        }
        let counts = unread_counts(&*self.cluster_port, user, &mut known).await;
        let counts = (known.into_iter().zip(counts))
            .map(|((group, state), count)| (group, count, state.unread_threads().count() as u64));
        (counts.collect(), unknown)
    }
}
