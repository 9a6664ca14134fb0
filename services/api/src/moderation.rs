//! Mutes and bans users in groups.

use std::sync::Arc;

use axum::extract::State;
use axum::http::StatusCode;
use folkmoot_wire::proto::{Kind, MuteBody};
use serde::Deserialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, Place};
use crate::attempt::Attempt;
use crate::groups::group_id;
use crate::{Api, Failure};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(mute_member, unmute_member))
        .routes(routes!(ban_user, unban_user))
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct Mute {
    /// How long the member cannot post.
    #[schema(value_type = u64, minimum = 1)]
    seconds: u32,
}

/// Mute a member
#[utoipa::path(
    put, path = "/v1/groups/{group}/members/{user}/mute", request_body = Mute,
    params(
        ("group" = String, Path, description = "The id of the group"),
        ("user" = String, Path, description = "The id of the user, or `sub:` and the `sub` of its tokens"),
    ),
    responses((status = 204, description = "The member is muted")),
)]
async fn mute_member(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Place((group, user)): Place<(String, String)>,
    Body(mute): Body<Mute>,
) -> Result<StatusCode, Failure> {
    if mute.seconds == 0 {
        return Err(Failure::invalid("seconds: must be at least 1"));
    }
    let until_ms = api.cluster_port.wall_ms() + u64::from(mute.seconds) * 1_000;
    mute_until(&api, &attempt, &group, &user, until_ms).await
}

/// Let a muted member post again
#[utoipa::path(
    delete, path = "/v1/groups/{group}/members/{user}/mute",
    params(
        ("group" = String, Path, description = "The id of the group"),
        ("user" = String, Path, description = "The id of the user, or `sub:` and the `sub` of its tokens"),
    ),
    responses((status = 204, description = "The member is not muted")),
)]
async fn unmute_member(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Place((group, user)): Place<(String, String)>,
) -> Result<StatusCode, Failure> {
    mute_until(&api, &attempt, &group, &user, 0).await
}

async fn mute_until(
    api: &Api,
    attempt: &Attempt,
    group: &str,
    user: &str,
    until_ms: u64,
) -> Result<StatusCode, Failure> {
    let group = group_id(group)?;
    let user = api.user(&attempt.application, user).await?;
    let body = MuteBody {
        until_ms,
        reason: String::new(),
    };
    api.decide(attempt, group, Kind::Mute, user, &body).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Ban a user from a group
///
/// The user is removed and cannot return.
#[utoipa::path(
    put, path = "/v1/groups/{group}/bans/{user}",
    params(
        ("group" = String, Path, description = "The id of the group"),
        ("user" = String, Path, description = "The id of the user, or `sub:` and the `sub` of its tokens"),
    ),
    responses((status = 204, description = "The user is banned")),
)]
async fn ban_user(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Place((group, user)): Place<(String, String)>,
) -> Result<StatusCode, Failure> {
    let group = group_id(&group)?;
    let user = api.user(&attempt.application, &user).await?;
    api.decide(&attempt, group, Kind::Ban, user, &()).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// Let a banned user return to a group
#[utoipa::path(
    delete, path = "/v1/groups/{group}/bans/{user}",
    params(
        ("group" = String, Path, description = "The id of the group"),
        ("user" = String, Path, description = "The id of the user, or `sub:` and the `sub` of its tokens"),
    ),
    responses((status = 204, description = "The user is not banned")),
)]
async fn unban_user(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Place((group, user)): Place<(String, String)>,
) -> Result<StatusCode, Failure> {
    let group = group_id(&group)?;
    let user = api.user(&attempt.application, &user).await?;
    api.decide(&attempt, group, Kind::Unban, user, &()).await?;
    Ok(StatusCode::NO_CONTENT)
}
