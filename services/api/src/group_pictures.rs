//! Sets, removes and downloads the pictures of groups.

use std::sync::Arc;

use axum::extract::{Extension, Request, State};
use axum::http::StatusCode;
use axum::response::Response;
use folkmoot_ports::media::picture_id;
use folkmoot_wire::proto::{Attachment, SettingsChange};
use folkmoot_wire::{Code, GroupId, ObjectId};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::PathParams;
use crate::attempt::Attempt;
use crate::files::{FileContent, new_file};
use crate::path_params::GroupPath;
use crate::{Api, Application, Failure};

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(
        download_group_picture,
        set_group_picture,
        remove_group_picture
    ))
}

/// Download the picture of a group
#[utoipa::path(
    get, path = "/v1/groups/{group}/picture",
    params(GroupPath),
    responses((status = 200, body = FileContent, content_type = "application/octet-stream", description = "The picture")),
)]
async fn download_group_picture(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
) -> Result<Response, Failure> {
    let group = api.chat(&application, &group).await?;
    let picture = ObjectId::from_slice(&api.group_value(group).await?.picture);
    let picture = picture.map_err(|_| Failure::new(Code::NotFound, "the group has no picture"))?;
    api.download(group, picture).await
}

/// Set the picture of a group
///
/// Send the picture as the body, with `Content-Length`. Members get a large picture scaled down to
/// 640 pixels on its longest side. The group's admins can change the picture too. An encrypted
/// group refuses this request.
#[utoipa::path(
    put, path = "/v1/groups/{group}/picture",
    request_body(content = FileContent, content_type = "application/octet-stream"),
    params(GroupPath),
    responses((status = 204, description = "The picture is set")),
)]
async fn set_group_picture(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
    request: Request,
) -> Result<StatusCode, Failure> {
    let file = new_file("picture".into(), request)?;
    let group = api.chat_to_write(&attempt.application, &group).await?;
    api.writable_group(group).await?;
    let stored = api.media()?.store(group, file).await?;
    let new = picture_id(&stored)?;
    // Read the group again, because an upload takes time.
    let held = api.group_value(group).await?.picture;
    if api.is_same_file(group, &held, &new).await {
        return Ok(StatusCode::NO_CONTENT);
    }
    // A repeated upload can get another id, which would conflict with the first attempt.
    change_picture(&api, &attempt.without_key(), group, stored).await
}

/// Remove the picture of a group
#[utoipa::path(
    delete, path = "/v1/groups/{group}/picture",
    params(GroupPath),
    responses((status = 204, description = "The group has no picture")),
)]
async fn remove_group_picture(
    State(api): State<Arc<Api>>,
    attempt: Attempt,
    PathParams(group): PathParams<String>,
) -> Result<StatusCode, Failure> {
    let group = api.chat(&attempt.application, &group).await?;
    if api.group_value(group).await?.picture.is_empty() {
        return Ok(StatusCode::NO_CONTENT);
    }
    change_picture(&api, &attempt, group, Attachment::default()).await
}

async fn change_picture(
    api: &Api,
    attempt: &Attempt,
    group: GroupId,
    picture: Attachment,
) -> Result<StatusCode, Failure> {
    let change = SettingsChange {
        picture: Some(picture),
        ..SettingsChange::default()
    };
    api.set_settings(attempt, 0, group, change).await?;
    Ok(StatusCode::NO_CONTENT)
}
