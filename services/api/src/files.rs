//! Uploads and downloads the files of messages, and the pictures of users.

use std::sync::Arc;

use axum::Json;
use axum::body::Body;
use axum::extract::{Extension, Request, State};
use axum::http::{HeaderName, StatusCode, header};
use axum::response::{IntoResponse, Response};
use bytes::Bytes;
use folkmoot_ports::MediaService;
use folkmoot_ports::media::{NewFile, picture_id};
use folkmoot_wire::proto::{Attachment, SetDetails};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits};
use futures_util::stream::{StreamExt, TryStreamExt};
use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Params, PathParams};
use crate::fields::file_text;
use crate::path_params::{GroupPath, UserPath};
use crate::{Api, Application, Failure};

pub(crate) fn read_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(download_file))
}

pub(crate) fn post_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(upload_file))
}

pub(crate) fn picture_routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(download_picture, set_picture, remove_picture))
}

/// The bytes of a file.
#[derive(ToSchema)]
#[schema(value_type = String, format = Binary)]
#[expect(dead_code, reason = "only the document uses it")]
pub(crate) struct FileContent(Vec<u8>);

/// A file of a group.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct File {
    /// The id of the file.
    id: String,
    /// The media type detected from the file's content, such as `image/jpeg`.
    #[serde(rename = "type")]
    media_type: String,
    name: String,
    /// The size of the file, in bytes.
    size: u64,
    /// The width of a picture or video, in pixels.
    width: Option<u32>,
    /// The height of a picture or video, in pixels.
    height: Option<u32>,
    /// The duration of a video or sound, in milliseconds.
    duration_ms: Option<u32>,
    /// The id of the file's preview, which is a smaller picture.
    thumbnail: Option<String>,
}

impl From<Attachment> for File {
    fn from(file: Attachment) -> Self {
        let known = |number: u32| (number > 0).then_some(number);
        Self {
            id: file_text(&file.object).unwrap_or_default(),
            media_type: file.r#type,
            name: file.name,
            size: file.size,
            width: known(file.width),
            height: known(file.height),
            duration_ms: known(file.duration_ms),
            thumbnail: file_text(&file.thumbnail),
        }
    }
}

#[derive(Debug, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub(crate) struct FileName {
    /// The name of the file, such as `invoice.pdf`.
    name: String,
}

/// Upload a file
///
/// Send the file as the body, with `Content-Length`. The node detects the media type from the
/// content, and removes the metadata of pictures and videos. The node deletes the file unless a
/// message lists its id in `files` within a day.
#[utoipa::path(
    post, path = "/v1/groups/{group}/files",
    request_body(content = FileContent, content_type = "application/octet-stream"),
    params(GroupPath, FileName),
    responses((status = 201, body = File, description = "The file")),
)]
async fn upload_file(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(group): PathParams<String>,
    Params(query): Params<FileName>,
    request: Request,
) -> Result<(StatusCode, Json<File>), Failure> {
    let file = new_file(query.name, request)?;
    let group = api.chat_to_write(&application, &group).await?;
    api.writable_group(group).await?;
    let stored = api.media()?.store(group, file).await?;
    Ok((StatusCode::CREATED, Json(stored.into())))
}

/// Download a file
#[utoipa::path(
    get, path = "/v1/groups/{group}/files/{file}",
    params(
        GroupPath,
        ("file" = String, Path, description = "The value of a file's `id` or `thumbnail` field"),
    ),
    responses((status = 200, body = FileContent, content_type = "application/octet-stream", description = "The file")),
)]
async fn download_file(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams((group, file)): PathParams<(String, String)>,
) -> Result<Response, Failure> {
    let group = api.chat(&application, &group).await?;
    // A deleted group can still store its picture and its stickers.
    api.group_value(group).await?;
    let response = api.download(group, file_id(&file)?).await?;
    tracing::info!(key = application.name, %group, file, "an application reads a file of a group");
    Ok(response)
}

/// Download the picture of a user
#[utoipa::path(
    get, path = "/v1/users/{user}/picture",
    params(UserPath),
    responses((status = 200, body = FileContent, content_type = "application/octet-stream", description = "The picture")),
)]
async fn download_picture(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
) -> Result<Response, Failure> {
    let user = api.user(&application, &user).await?;
    let picture = ObjectId::from_slice(&api.person(user).await?.picture);
    let picture = picture.map_err(|_| Failure::new(Code::NotFound, "the user has no picture"))?;
    api.download(user.self_group(), picture).await
}

/// Set the picture of a user
///
/// Send the picture as the body, with `Content-Length`. The node scales a large picture down to 640
/// pixels on its longest side. The user can change the picture too.
#[utoipa::path(
    put, path = "/v1/users/{user}/picture",
    request_body(content = FileContent, content_type = "application/octet-stream"),
    params(UserPath),
    responses((status = 204, description = "The picture is set")),
)]
async fn set_picture(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
    request: Request,
) -> Result<StatusCode, Failure> {
    let file = new_file("picture".into(), request)?;
    let user = api.user(&application, &user).await?;
    let stored = api.media()?.store(user.self_group(), file).await?;
    let (own, new) = (user.self_group(), picture_id(&stored)?);
    let held = api.person(user).await?.picture;
    if !api.is_same_file(own, &held, &new).await {
        api.set_details(user, with_picture(new)).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

/// Remove the picture of a user
#[utoipa::path(
    delete, path = "/v1/users/{user}/picture",
    params(UserPath),
    responses((status = 204, description = "The user has no picture")),
)]
async fn remove_picture(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    PathParams(user): PathParams<String>,
) -> Result<StatusCode, Failure> {
    let user = api.user(&application, &user).await?;
    let held = api.person(user).await?;
    let is_removed = held.picture.is_empty() && held.picture_hlc > 0;
    if !is_removed {
        api.set_details(user, with_picture(Bytes::new())).await?;
    }
    Ok(StatusCode::NO_CONTENT)
}

fn with_picture(picture: Bytes) -> SetDetails {
    SetDetails {
        picture: Some(picture),
        ..SetDetails::default()
    }
}

fn file_id(text: &str) -> Result<ObjectId, Failure> {
    text.parse::<ObjectId>()
        .map_err(|error| Failure::invalid(error.to_string()))
}

pub(crate) fn new_file(name: String, request: Request) -> Result<NewFile, Failure> {
    let (parts, body) = request.into_parts();
    let text = |name: HeaderName| parts.headers.get(name)?.to_str().ok();
    let size = text(header::CONTENT_LENGTH).and_then(|size| size.parse().ok());
    let size = size.ok_or_else(|| Failure::invalid("Content-Length: an upload needs it"))?;
    let is_form =
        |value: &str| value.starts_with("multipart/form-data") && value.contains("boundary=");
    if text(header::CONTENT_TYPE).is_some_and(|value| is_form(&value.to_ascii_lowercase())) {
        return Err(Failure::invalid(
            "the body is a form: send only the bytes of the file, as `curl --data-binary @FILE` does",
        ));
    }
    let media_type = text(header::CONTENT_TYPE).and_then(|value| value.split(';').next());
    // curl sends this type unless its user names another one.
    let media_type = media_type.filter(|value| *value != "application/x-www-form-urlencoded");
    let broken = |error: axum::Error| Fault::new(Code::Invalid, error.to_string());
    Ok(NewFile {
        name,
        media_type: media_type.unwrap_or_default().trim().to_owned(),
        size,
        bytes: body.into_data_stream().map_err(broken).boxed(),
    })
}

impl Api {
    pub(crate) fn media(&self) -> Result<&dyn MediaService, Failure> {
        let media = self.media.as_deref();
        media.ok_or_else(|| Failure::invalid("this node keeps no files"))
    }

    /// Whether two files of a group can be read and have the same bytes.
    pub(crate) async fn is_same_file(&self, group: GroupId, held: &[u8], new: &[u8]) -> bool {
        let held = self.file_hash(group, held).await;
        held.is_some() && held == self.file_hash(group, new).await
    }

    async fn file_hash(&self, group: GroupId, file: &[u8]) -> Option<blake3::Hash> {
        let (media, file) = (self.media.as_deref()?, ObjectId::from_slice(file).ok()?);
        let (_, mut bytes) = media.download(group, file).await.ok()?;
        let mut hasher = blake3::Hasher::new();
        while let Some(piece) = bytes.next().await {
            hasher.update(&piece.ok()?);
        }
        Some(hasher.finalize())
    }

    /// The attachments for the files that a new message names.
    pub(crate) async fn attachments(
        &self,
        group: GroupId,
        ids: &[String],
    ) -> Result<Vec<Attachment>, Failure> {
        if ids.len() > limits::ATTACHMENTS_MAX {
            let message = format!("files: at most {}", limits::ATTACHMENTS_MAX);
            return Err(Failure::new(Code::TooLarge, message));
        }
        let mut attachments = Vec::with_capacity(ids.len());
        for id in ids {
            attachments.push(self.media()?.describe(group, file_id(id)?).await?);
        }
        if !attachments.is_empty() {
            self.media()?.check(group, &attachments).await?;
        }
        Ok(attachments)
    }

    pub(crate) async fn download(
        &self,
        group: GroupId,
        file: ObjectId,
    ) -> Result<Response, Failure> {
        // Check with `describe` first, because `download` also returns the files of expired
        // messages, for exports.
        self.media()?.describe(group, file).await?;
        let (about, bytes) = self.media()?.download(group, file).await?;
        let size = about.size.to_string();
        // Users choose the content, so no browser may render it, even if a server forwards this
        // response.
        let headers = [
            (header::CONTENT_TYPE, "application/octet-stream"),
            (header::CONTENT_DISPOSITION, "attachment"),
            (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
            (header::CONTENT_LENGTH, size.as_str()),
        ];
        Ok((headers, Body::from_stream(bytes)).into_response())
    }
}
