//! Creates and finds groups by a key that the application chooses.
//!
//! The directory assigns a group id to the key before the group exists, and marks the key as ready
//! afterwards. So all requests for one key work on the same group, and the next request completes a
//! creation that a crash has interrupted.
//!
//! A deletion does not touch the directory. The next creation finds that the key's group is deleted,
//! and takes the key over from exactly that group, so neither a crash nor a race can free it twice.

use std::sync::Arc;

use axum::Json;
use axum::extract::State;
use axum::http::StatusCode;
use folkmoot_wire::proto::{ClaimGroupKey, SetGroupKey, command};
use folkmoot_wire::watching::check_group_key;
use folkmoot_wire::{Code, GroupId};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, PathParams};
use crate::attempt::Attempt;
use crate::groups::{Group, GroupPlan, NewGroup, new_id};
use crate::{Api, Failure};

/// Maximum number of deleted groups that one request takes a key over from. Beyond it: `busy`.
const TAKEOVERS: usize = 3;

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(find_or_create_group, find_group))
}

/// Create or find the group with your key
///
/// A group key is an identifier that you choose. All requests with the same group key return the
/// same group, even concurrent requests in different regions. After one request has succeeded, the
/// bodies of later requests are ignored. A dissolved group keeps its key. After a group is deleted,
/// this request creates a new, empty group.
#[utoipa::path(
    put, path = "/v1/group-keys/{key}", request_body = NewGroup,
    params(("key" = String, Path, description = "The group key, 1 to 256 bytes long, such as a live stream's id")),
    responses(
        (status = 200, body = Group, description = "The existing group with this key"),
        (status = 201, body = Group, description = "The new group"),
    ),
)]
async fn find_or_create_group(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(key): PathParams<String>,
    Body(new): Body<NewGroup>,
) -> Result<(StatusCode, Json<Group>), Failure> {
    check_group_key(&key)?;
    // Ignore a failed lookup: the claim below waits for a leader, and returns the same group.
    if let Ok(Some(group)) = api.cluster_port.group_by_key(&key).await {
        match api.describe_with_key(group, &key).await {
            // After a restore, the group may be missing although the directory lists it, because
            // the backup of its shard was older. Create it again. The group may also just have been
            // deleted.
            Err(failure) if failure.code == Code::NotFound => {}
            found => return Ok((StatusCode::OK, found?)),
        }
    }
    let plan = api.plan_group(&attempt, new).await?;
    let mut claim = ClaimGroupKey {
        key,
        group: plan.id.to_bytes(),
        ..ClaimGroupKey::default()
    };
    for _ in 0..=TAKEOVERS {
        let held = api.cluster_port.claim_group_key(claim.clone()).await?;
        let group = GroupId::from_slice(&held.user).map_err(|_| Code::Internal)?;
        let created = api.create_with_key(&attempt, group, &claim.key, &plan, held.is_ready);
        let created = created.await;
        if created.is_ok() || !api.stored_value(group).await.is_ok_and(|it| it.deleted) {
            return created;
        }
        // Take a random id: with an Idempotency-Key, the planned one can be the deleted group's.
        let unique = attempt.clone().without_key().unique(&api);
        claim.group = new_id(plan.id.region(), unique).to_bytes();
        claim.replaces = held.user;
    }
    let message = "the groups with this key are being deleted: try again";
    Err(Failure::new(Code::Busy, message))
}

/// Find the group with your key
#[utoipa::path(
    get, path = "/v1/group-keys/{key}",
    params(("key" = String, Path, description = "The group key that you chose when creating the group")),
    responses((status = 200, body = Group, description = "The group")),
)]
async fn find_group(
    State(api): State<Arc<Api>>,
    PathParams(key): PathParams<String>,
) -> Result<Json<Group>, Failure> {
    check_group_key(&key)?;
    match api.cluster_port.group_by_key(&key).await? {
        Some(group) => api.describe_with_key(group, &key).await,
        None => Err(Failure::new(Code::NotFound, "no group has this key")),
    }
}

fn set_key(key: &str) -> command::Op {
    command::Op::SetGroupKey(SetGroupKey { key: key.into() })
}

impl Api {
    /// Creates the group that the directory has assigned to `key`, or completes its creation.
    /// `is_ready` says that the directory knows the group as complete.
    async fn create_with_key(
        &self,
        attempt: &Attempt,
        group: GroupId,
        key: &str,
        plan: &GroupPlan,
        is_ready: bool,
    ) -> Result<(StatusCode, Json<Group>), Failure> {
        // Propose both together, so that the group has its key when hooks get its first event.
        let ops = vec![self.command(attempt, 0, plan.create.clone())?, set_key(key)];
        let results = match self.moderation.must_review(group, &ops) {
            true => self.moderation.propose_many(group, "", ops, false).await,
            false => self.cluster_port.propose_many(group, ops, false).await,
        };
        let status = match results.into_iter().next().ok_or(Code::Internal)? {
            Ok(_) => StatusCode::CREATED,
            Err(fault) if fault.code == Code::AlreadyExists => StatusCode::OK,
            Err(fault) => return Err(fault.into()),
        };
        if !is_ready || status == StatusCode::CREATED {
            self.complete_group(attempt, group, plan.clone()).await?;
            let ready = ClaimGroupKey {
                key: key.to_owned(),
                group: group.to_bytes(),
                is_ready: true,
                ..ClaimGroupKey::default()
            };
            self.cluster_port.claim_group_key(ready).await?;
        }
        Ok((status, self.describe_with_key(group, key).await?))
    }

    /// Describes the group that has `key`. A group that does not store its key yet learns it.
    async fn describe_with_key(&self, group: GroupId, key: &str) -> Result<Json<Group>, Failure> {
        let Json(mut found) = self.describe_group(group).await?;
        if found.key.is_none()
            && let Err(fault) = self.propose(group, set_key(key)).await
        {
            // This fails during a rolling upgrade or an outage. The next request tries again.
            tracing::debug!(%group, %fault, "cannot store the key of a group now");
        }
        found.key = Some(key.to_owned());
        Ok(Json(found))
    }
}
