//! Mutes and bans users in groups.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use axum::http::StatusCode;
use folkmoot_ports::{MembersWanted, Sorted, member_in};
use folkmoot_wire::proto::{Append, Kind, MemberStatus, MemberValue, MuteBody, Row};
use folkmoot_wire::row::RowKind;
use folkmoot_wire::{UserId, bans};
use serde::{Deserialize, Serialize};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, PageQuery, Params, PathParams, next_page, rows_after};
use crate::attempt::Attempt;
use crate::path_params::{GroupPath, UserPath};
use crate::{Api, Application, Failure};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(mute_member, unmute_member))
        .routes(routes!(list_bans))
        .routes(routes!(ban_user, unban_user))
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Mute {
    /// For how many seconds the member cannot post.
    #[schema(value_type = u64, minimum = 1)]
    seconds: u32,
}

/// Mute a member
#[utoipa::path(
    put, path = "/v1/groups/{group}/members/{user}/mute", request_body = Mute,
    params(GroupPath, UserPath),
    responses((status = 204, description = "The member is muted")),
)]
async fn mute_member(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, user)): PathParams<(String, String)>,
    Body(mute): Body<Mute>,
) -> Result<StatusCode, Failure> {
    if mute.seconds == 0 {
        return Err(Failure::invalid("seconds: must be at least 1"));
    }
    let until_ms = api.cluster_port.wall_ms() + u64::from(mute.seconds) * 1_000;
    let append = mute_until(until_ms);
    api.append_about(&attempt, &group, &user, append).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Let a muted member post again
#[utoipa::path(
    delete, path = "/v1/groups/{group}/members/{user}/mute",
    params(GroupPath, UserPath),
    responses((status = 204, description = "The member is not muted")),
)]
async fn unmute_member(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, user)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let append = mute_until(0);
    api.append_about(&attempt, &group, &user, append).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Builds the entry that mutes a member until this time. 0 ends the mute.
fn mute_until(until_ms: u64) -> Append {
    let reason = String::new();
    Append::with_body(Kind::Mute as i32, &MuteBody { until_ms, reason })
}

/// A page of banned users.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BanList {
    bans: Vec<BannedUser>,
    /// Pass this as `page` to get the next page. It is `null` on the last page.
    next: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BannedUser {
    /// The id of the user.
    id: String,
    /// The id of the user in your application.
    sub: Option<String>,
    /// The name that the user last had in this group. It may be empty.
    name: String,
    /// When the ban ends, in milliseconds since 1970. It is `null` for a permanent ban.
    until_ms: Option<u64>,
}

/// List the banned users of a group
///
/// A page can be empty even if more pages follow.
#[utoipa::path(
    get, path = "/v1/groups/{group}/bans",
    params(GroupPath, PageQuery),
    responses((status = 200, body = BanList, description = "A page of bans")),
)]
async fn list_bans(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
    Params(query): Params<PageQuery>,
) -> Result<Json<BanList>, Failure> {
    let after = rows_after(query.page.as_deref(), RowKind::Member)?;
    let group = api.chat(&application, &group).await?;
    api.group_value(group).await?;
    let wanted = MembersWanted {
        sorted: Sorted::Banned,
        after,
        limit: query.limit()?,
    };
    let page = api.cluster_port.members(group, &wanted).await?;
    let (rows, now_ms) = (page.rows.into_iter(), api.cluster_port.wall_ms());
    let found: Vec<_> = rows.filter_map(|row| banned(row, now_ms)).collect();
    let users = found.iter().map(|(user, _)| user.to_bytes()).collect();
    let subs = api.subs(users).await;
    let bans = found.into_iter().map(|(user, value)| BannedUser {
        id: user.to_string(),
        sub: subs.of(user.as_bytes()),
        name: value.self_.unwrap_or_default().nick,
        until_ms: value
            .authority
            .map(|ban| ban.banned_until_ms)
            .filter(|ms| *ms > 0),
    });
    Ok(Json(BanList {
        bans: bans.collect(),
        next: next_page(&page.next),
    }))
}

fn banned(row: Row, now_ms: u64) -> Option<(UserId, MemberValue)> {
    let (user, value) = member_in(row)?;
    let status = bans::status_at(value.authority.as_ref()?, now_ms);
    (status == MemberStatus::Banned).then_some((user, value))
}

/// Ban a user from a group
///
/// The user is removed from the group and cannot rejoin it.
#[utoipa::path(
    put, path = "/v1/groups/{group}/bans/{user}",
    params(GroupPath, UserPath),
    responses((status = 204, description = "The user is banned")),
)]
async fn ban_user(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, user)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let append = Append::with_body(Kind::Ban as i32, &());
    api.append_about(&attempt, &group, &user, append).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Let a banned user return to a group
#[utoipa::path(
    delete, path = "/v1/groups/{group}/bans/{user}",
    params(GroupPath, UserPath),
    responses((status = 204, description = "The user is not banned")),
)]
async fn unban_user(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams((group, user)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let append = Append::with_body(Kind::Unban as i32, &());
    api.append_about(&attempt, &group, &user, append).await?;
    Ok(StatusCode::NO_CONTENT)
}
