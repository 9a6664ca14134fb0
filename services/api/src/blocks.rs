//! Reads and sets whom a user blocks.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use folkmoot_wire::proto::{ContactValue, Row, SetContact, command};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{PageQuery, Params, PathParams, next_page, rows_after};
use crate::path_params::UserPath;
use crate::{Api, Application, Failure};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(list_blocks))
        .routes(routes!(block_user, unblock_user))
}

/// A blocked user.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BlockedUser {
    /// The id of the user.
    id: String,
    /// The id of the user in your application.
    sub: Option<String>,
}

/// A page of blocked users.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BlockList {
    blocks: Vec<BlockedUser>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

/// List whom a user blocks
///
/// A page can be short or empty even if more pages follow.
#[utoipa::path(
    get, path = "/v1/users/{user}/blocks",
    params(UserPath, PageQuery),
    responses((status = 200, body = BlockList, description = "A page of blocked users")),
)]
async fn list_blocks(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<BlockList>, Failure> {
    let limit = query.limit()?;
    let after = rows_after(query.page.as_deref(), RowKind::Contact)?;
    let own = api.user(&application, &user).await?.self_group();
    let page = api
        .cluster_port
        .rows(own, Some(RowKind::Contact), after, limit);
    let (rows, next) = page.await?;
    let users: Vec<UserId> = rows.into_iter().filter_map(blocked_user).collect();
    let ids = users.iter().map(UserId::to_bytes).collect();
    let subs = api.subs(ids).await;
    let blocks = users.into_iter().map(|user| BlockedUser {
        id: user.to_string(),
        sub: subs.of(user.as_bytes()),
    });
    Ok(Json(BlockList {
        blocks: blocks.collect(),
        next: next_page(&next),
    }))
}

/// Block somebody for a user
///
/// The user can set the same block in an SDK. Shortly after the request, `other` cannot write in
/// the pair's direct chat or in their other conversations of two (closed groups with only these two
/// members). If the two are friends, the block ends their friendship.
#[utoipa::path(
    put, path = "/v1/users/{user}/blocks/{other}",
    params(
        ("user" = String, Path, description = "The user who blocks: an id, or `sub:` followed by a `sub`"),
        ("other" = String, Path, description = "The blocked user: an id, or `sub:` followed by a `sub`"),
    ),
    responses((status = 204, description = "The block is set")),
)]
async fn block_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((user, other)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    api.set_block(&application, &user, &other, true).await
}

/// End a user's block of somebody
///
/// This does not end a mute that a moderator has set.
#[utoipa::path(
    delete, path = "/v1/users/{user}/blocks/{other}",
    params(
        ("user" = String, Path, description = "The user who blocks: an id, or `sub:` followed by a `sub`"),
        ("other" = String, Path, description = "The blocked user: an id, or `sub:` followed by a `sub`"),
    ),
    responses((status = 204, description = "The block is removed")),
)]
async fn unblock_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((user, other)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    api.set_block(&application, &user, &other, false).await
}

/// Returns the user of a contact's row, if they are blocked.
fn blocked_user(row: Row) -> Option<UserId> {
    let Ok(RowKey::Contact(user)) = RowKey::from_slice(&row.key) else {
        return None;
    };
    row.content::<ContactValue>()?.blocked.then_some(user)
}

impl Api {
    async fn set_block(
        &self,
        application: &Application,
        user: &str,
        other: &str,
        is_blocked: bool,
    ) -> Result<StatusCode, Failure> {
        let user = self.user(application, user).await?;
        let other = self.user(application, other).await?;
        if user == other {
            return Err(Failure::invalid("other: users cannot block themselves"));
        }
        // A repetition would get a new timestamp, and so cause another event.
        if self.stored_block(user, other).await?.is_some() == is_blocked {
            return Ok(StatusCode::NO_CONTENT);
        }
        // The end of a friendship carries the name to the other user.
        let name = self.person(user).await?.name;
        let set = command::Op::SetContact(SetContact {
            user: other.to_bytes(),
            hlc: self.cluster_port.stamp()?.as_u64(),
            name,
            blocked: Some(is_blocked),
            ..SetContact::default()
        });
        self.propose(user.self_group(), set).await?;
        Ok(StatusCode::NO_CONTENT)
    }

    /// Copies the blocks between the two `members` of a new group into it. Otherwise a message that
    /// follows the creation at once could overtake them. Does nothing for other numbers of members.
    pub(crate) async fn copy_blocks(
        &self,
        group: GroupId,
        members: &[UserId],
    ) -> Result<(), Fault> {
        let &[one, other] = members else {
            return Ok(());
        };
        tokio::try_join!(
            self.copy_block(group, one, other),
            self.copy_block(group, other, one),
        )
        .map(drop)
    }

    /// Reads what `by` stores about `user`, if that is a block.
    async fn stored_block(&self, by: UserId, user: UserId) -> Result<Option<ContactValue>, Fault> {
        let row = self
            .cluster_port
            .row_at_home(by.self_group(), RowKey::Contact(user));
        let contact = row.await?.and_then(Row::content::<ContactValue>);
        Ok(contact.filter(|contact| contact.blocked))
    }

    async fn copy_block(&self, group: GroupId, by: UserId, user: UserId) -> Result<(), Fault> {
        let Some(contact) = self.stored_block(by, user).await? else {
            return Ok(());
        };
        let copy = command::Op::CopyBlock(contact.block_effect(by, user));
        match self.propose(group, copy).await {
            // During an upgrade, the block arrives as soon as all nodes know conversations of two.
            Err(fault) if fault.code == Code::UnknownRequest => Ok(()),
            answer => answer.map(drop),
        }
    }
}
