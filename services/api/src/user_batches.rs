//! Creates or updates many users in one request.

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, State};
use futures_util::future::join_all;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::answer::ErrorDetails;
use crate::arguments::Body;
use crate::users::{NewUser, User};
use crate::{Api, Application, Failure, KeyLimits};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(sync_users))
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct UserBatch {
    /// The users, each with a different `sub`. The setting `api_batch_users` limits their number
    /// (100 by default).
    #[schema(value_type = Vec<NewUser>)]
    users: Vec<Value>,
}

/// The result of a batch of users.
#[derive(Debug, Default, Serialize, ToSchema)]
pub(crate) struct SyncedUsers {
    /// The successfully stored users, in request order.
    users: Vec<User>,
    /// The users that could not be stored. The list is empty if the whole batch is stored.
    failed: Vec<FailedUser>,
}

/// A user whose creation or update failed.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct FailedUser {
    /// The user's zero-based position in the request.
    index: usize,
    /// The `sub` that you sent for this user, if any.
    sub: Option<String>,
    /// Why the user could not be stored. A temporary error can leave the user partly updated, so
    /// send the user again.
    error: ErrorDetails,
}

/// Create or update many users
///
/// Handles each user as `POST /v1/users` does, and writes only changed fields. If one user cannot
/// be stored, the others still are. The status is 200 either way, so check `failed`.
#[utoipa::path(patch, path = "/v1/users", request_body = UserBatch, responses((status = 200, body = SyncedUsers, description = "The stored users, and the failures")))]
async fn sync_users(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Extension(key_limits): Extension<Arc<KeyLimits>>,
    Body(batch): Body<UserBatch>,
) -> Result<Json<SyncedUsers>, Failure> {
    let most = key_limits.batches().users;
    if batch.users.len() > most {
        let message = format!(
            "users: at most {most} in one request (the setting `api_batch_users`), so none was stored"
        );
        return Err(Failure::invalid(message));
    }
    let sub_of = |user: &Value| user["sub"].as_str().map(str::to_owned);
    let subs: Vec<Option<String>> = batch.users.iter().map(sub_of).collect();
    let (mut seen, mut repeated) = (BTreeSet::new(), BTreeSet::new());
    for sub in subs.iter().flatten() {
        if !seen.insert(sub) {
            repeated.insert(sub.clone());
        }
    }
    let mut syncs = Vec::new();
    for (user, sub) in batch.users.into_iter().zip(&subs) {
        let is_repeated = sub.as_ref().is_some_and(|sub| repeated.contains(sub));
        syncs.push(sync_user(&api, &application, user, is_repeated));
    }
    // The users run concurrently, so that their commands share writes to the disk.
    let results = join_all(syncs).await;
    let mut answer = SyncedUsers::default();
    for (index, (result, sub)) in results.into_iter().zip(subs).enumerate() {
        match result {
            Ok(user) => answer.users.push(user),
            Err(failure) => {
                let error = failure.into();
                answer.failed.push(FailedUser { index, sub, error });
            }
        }
    }
    Ok(Json(answer))
}

/// Stores one user of a batch. `is_repeated` says that another one has the same `sub`.
async fn sync_user(
    api: &Api,
    application: &Application,
    user: Value,
    is_repeated: bool,
) -> Result<User, Failure> {
    if is_repeated {
        let message = "sub: occurs more than once in this batch, so this user was not changed";
        return Err(Failure::invalid(message));
    }
    // Serde would also accept an array of the field values.
    if !user.is_object() {
        return Err(Failure::invalid("a user must be a JSON object"));
    }
    let new = serde_json::from_value::<NewUser>(user);
    let new = new.map_err(|error| Failure::invalid(error.to_string()))?;
    api.create_or_update_user(application, new).await
}
