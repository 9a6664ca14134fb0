//! Erases users.

use std::sync::Arc;

use axum::Json;
use axum::extract::{Extension, RawQuery, State};
use folkmoot_actions::access::By;
use folkmoot_actions::erasure;
use folkmoot_wire::proto::SweepValue;
use folkmoot_wire::{Code, Fault, UserId};
use serde::Serialize;
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::PathParams;
use crate::path_params::UserPath;
use crate::{Api, Application, Failure};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(erase_user))
        .routes(routes!(anonymize_user))
        .routes(routes!(get_erasure))
}

/// The progress of a user's erasure.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Erasure {
    /// The id of the user. Use this id in later requests, because the erasure frees the `sub` for a
    /// new user.
    user: String,
    /// The state of the erasure: `running`, `waiting` (blocked, for example by a legal hold) or
    /// `done`.
    state: String,
    /// All nodes have purged the user's deleted data from their disks.
    certified: bool,
}

impl Erasure {
    fn new(user: UserId, sweep: &SweepValue) -> Json<Self> {
        let state = match erasure::stage(sweep) {
            erasure::Stage::Running => "running",
            erasure::Stage::Waiting => "waiting",
            erasure::Stage::Done => "done",
        };
        Json(Self {
            user: user.to_string(),
            state: state.to_owned(),
            certified: sweep.certificate > 0,
        })
    }
}

/// Erase a user
///
/// Revokes the user's access immediately, and then deletes the user's messages, name and `sub`.
/// This cannot be undone. Stop issuing tokens first: a later token with the same `sub` creates a
/// new user.
#[utoipa::path(
    delete, path = "/v1/users/{user}",
    params(UserPath),
    responses((status = 200, body = Erasure, description = "The erasure has begun")),
)]
async fn erase_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    RawQuery(query): RawQuery,
) -> Result<Json<Erasure>, Failure> {
    // Ignoring a parameter such as `keep_messages` would delete what the caller wants to keep.
    if query.is_some_and(|query| !query.is_empty()) {
        let message = "an erasure has no parameters: to keep the user's messages, \
                       send POST /v1/users/USER/anonymize";
        return Err(Failure::invalid(message));
    }
    begin(&api, &application, &user, false).await
}

/// Erase a user, but keep their messages
///
/// Like `DELETE /v1/users/{user}`, but the user's messages and files stay for the other members,
/// without the user's name. A later `DELETE` with the user's id removes those messages and files.
#[utoipa::path(
    post, path = "/v1/users/{user}/anonymize",
    params(UserPath),
    responses((status = 200, body = Erasure, description = "The erasure has begun")),
)]
async fn anonymize_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
) -> Result<Json<Erasure>, Failure> {
    begin(&api, &application, &user, true).await
}

/// Starts the erasure of a user. With `keeps_messages`, their messages stay without a name.
async fn begin(
    api: &Api,
    application: &Application,
    user: &str,
    keeps_messages: bool,
) -> Result<Json<Erasure>, Failure> {
    let (named, port) = (api.user(application, user).await?, &*api.cluster_port);
    // Bypass the cache: it may name an earlier, erased user with this `sub`. Erasing that user
    // again would succeed, and leave the current one untouched.
    let present = match user.strip_prefix("sub:") {
        Some(sub) => port.find_user_uncached(&application.realm, sub).await?,
        None => None,
    };
    let user = present.unwrap_or(named);
    erasure::erase(port, user, By::Application, keeps_messages).await?;
    Ok(Erasure::new(user, &erasure::just_begun(port, user).await))
}

/// Show how far the erasure of a user is
#[utoipa::path(
    get, path = "/v1/users/{user}/erasure",
    params(("user" = String, Path, description = "The id of the user")),
    responses((status = 200, body = Erasure, description = "The erasure's progress")),
)]
async fn get_erasure(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
) -> Result<Json<Erasure>, Failure> {
    let user = api.user(&application, &user).await?;
    match erasure::progress(&*api.cluster_port, user).await? {
        Some(sweep) if sweep.erases => Ok(Erasure::new(user, &sweep)),
        _ => Err(Fault::new(Code::NotFound, "this user is not erased").into()),
    }
}
