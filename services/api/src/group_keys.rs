//! Creates and finds groups by a key that the application chooses.
//!
//! The directory assigns a group id to the key before the group exists, and marks the key as ready
//! afterwards. So all requests for one key work on the same group, and the next request completes a
//! creation that a crash has interrupted.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use folkmoot_wire::proto::ClaimGroupKey;
use folkmoot_wire::watching::check_group_key;
use folkmoot_wire::{Code, Fault, GroupId};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, Place};
use crate::attempt::Attempt;
use crate::groups::{Group, NewGroup};
use crate::{Api, Failure};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(find_or_create_group, find_group))
}

/// Create or find the group with your key
///
/// All requests with one key get the same group, also at the same moment in different regions. The
/// body changes nothing once a request has succeeded. The key stays with its group for good, also
/// after that is dissolved.
#[utoipa::path(
    put, path = "/v1/group-keys/{key}", request_body = NewGroup,
    params(("key" = String, Path, description = "Your name for the group, such as the id of a stream: 1 to 256 bytes")),
    responses(
        (status = 200, body = Group, description = "The group that had the key already"),
        (status = 201, body = Group, description = "The new group"),
    ),
)]
async fn find_or_create_group(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    Place(key): Place<String>,
    Body(new): Body<NewGroup>,
) -> Result<(StatusCode, Json<Group>), Failure> {
    check_group_key(&key)?;
    // Ignore a failed lookup: the claim below waits for a leader, and returns the same group.
    if let Ok(Some(group)) = api.cluster_port.group_by_key(&key).await {
        match api.describe_group(group).await {
            // After a restore, the group may be missing although the directory lists it, because
            // the backup of its shard was older. Create it again.
            Err(failure) if failure.code == Code::NotFound => {}
            found => return Ok((StatusCode::OK, found?)),
        }
    }
    let plan = api.plan_group(&attempt, new).await?;
    let (group, is_ready) = api.claim(&key, plan.id, false).await?;
    let status = match api.act(&attempt, group, plan.create.clone()).await {
        Ok(_) => StatusCode::CREATED,
        Err(fault) if fault.code == Code::AlreadyExists => StatusCode::OK,
        Err(fault) => return Err(fault.into()),
    };
    if !is_ready || status == StatusCode::CREATED {
        api.fill_group(&attempt, group, plan).await?;
        api.claim(&key, group, true).await?;
    }
    Ok((status, api.describe_group(group).await?))
}

/// Find the group with your key
#[utoipa::path(
    get, path = "/v1/group-keys/{key}",
    params(("key" = String, Path, description = "The key with which you have created the group")),
    responses((status = 200, body = Group, description = "The group")),
)]
async fn find_group(
    State(api): State<Arc<Api>>,
    Place(key): Place<String>,
) -> Result<Json<Group>, Failure> {
    check_group_key(&key)?;
    match api.cluster_port.group_by_key(&key).await? {
        Some(group) => api.describe_group(group).await,
        None => Err(Failure::new(Code::NotFound, "no group has this key")),
    }
}

impl Api {
    /// Claims `key` for `group`. Returns the group that holds the key afterwards, which may be
    /// another one, and whether that group is ready.
    async fn claim(
        &self,
        key: &str,
        group: GroupId,
        is_ready: bool,
    ) -> Result<(GroupId, bool), Fault> {
        let claim = ClaimGroupKey {
            key: key.to_owned(),
            group: group.to_bytes(),
            is_ready,
        };
        let held = self.cluster_port.claim_group_key(claim).await?;
        let group = GroupId::from_slice(&held.user).map_err(|_| Code::Internal)?;
        Ok((group, held.is_ready))
    }
}
