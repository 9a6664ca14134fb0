//! The routes under `/v1/media` and `/v1/cached`. Uploads follow the protocol tus 1.0
//! (<https://tus.io>).

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Extension, Path, Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header};
use axum::middleware::{Next, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::{get, post};
use axum::{Json, Router};
use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use folkmoot_wire::proto::{MemberValue, Role, StoredObject, StoredUpload, UploadState};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, UserId, limits};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::time::Instant;

use crate::Media;
use crate::answer::{Refusal, refuse, with_json_error};
use crate::downloads::{download, download_for_cdn};
use crate::finish::{clean_name, is_encrypted};
use crate::objects::missing;
use crate::uploads;

/// Maximum number of files that one request can copy: those of a message, with their previews.
const COPIES_MAX: usize = 2 * limits::ATTACHMENTS_MAX;

const TUS_VERSION: &str = "1.0.0";
const TUS_EXTENSIONS: &str = "creation,expiration,termination";
/// The content type of the requests that carry an upload's data.
const PIECE_TYPE: &str = "application/offset+octet-stream";
const METHODS: &str = "GET, HEAD, POST, PATCH, DELETE, OPTIONS";
const REQUEST_HEADERS: &str = "authorization, content-type, range, tus-resumable, upload-length, \
                               upload-metadata, upload-offset, x-http-method-override, x-requested-with";
const ANSWER_HEADERS: &str = "location, upload-offset, upload-length, upload-expires, tus-version, \
                              tus-resumable, tus-max-size, tus-extension, content-range, content-length, \
                              content-disposition, accept-ranges, retry-after";
/// The response header that tells clients that there is a CDN, so that it is worth asking for a
/// video's URL there.
const HAS_CDN: &str = "folkmoot-cdn";

fn named(name: &'static str) -> HeaderName {
    HeaderName::from_static(name)
}

type Answer = Result<Response, Refusal>;

/// Prepares a response for the CDN: keeps errors out of its cache, and adds CORS headers. These do
/// not depend on the request, because all readers get the same cached response.
async fn for_shared_cache(mut response: Response) -> Response {
    let has_file = matches!(
        response.status(),
        StatusCode::OK | StatusCode::PARTIAL_CONTENT | StatusCode::NOT_MODIFIED
    );
    let headers = response.headers_mut();
    if !has_file {
        headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    }
    for (name, value) in [
        (header::ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
        (header::ACCESS_CONTROL_ALLOW_HEADERS, "range"),
        (header::ACCESS_CONTROL_EXPOSE_HEADERS, "*"),
        (header::ACCESS_CONTROL_MAX_AGE, "86400"),
    ] {
        headers.insert(name, HeaderValue::from_static(value));
    }
    response
}

impl Media {
    /// The route from which the CDN fetches files, with its prefix. It needs no signed-in user.
    /// Empty if there is no CDN.
    pub fn cdn_routes(self: &Arc<Self>) -> Router {
        if self.cdn.is_none() {
            return Router::new();
        }
        let methods = get(download_for_cdn).options(|| async { StatusCode::NO_CONTENT });
        Router::new()
            .route("/v1/cached/{*address}", methods)
            .route_layer(map_response(for_shared_cache))
            .with_state(Arc::clone(self))
    }

    /// The routes, without their prefix. Each request needs the [`UserId`] as a request extension,
    /// and a download needs the `TokenHolder`.
    pub fn routes(self: &Arc<Self>) -> Router {
        Router::new()
            .route(
                "/uploads/{file}",
                post(post_to_upload).head(state).patch(append).delete(end),
            )
            .route("/{group}", post(create))
            .route("/{group}/copies", post(copy))
            .route("/{group}/{file}", get(download))
            .fallback(|| async { Refusal(Fault::new(Code::NotFound, "there is no such path")) })
            .with_state(Arc::clone(self))
    }

    /// Middleware that answers `OPTIONS`, and adds the headers of tus and CORS. Pages of any origin
    /// may use the service, because a token in each request identifies the user. Put it around
    /// [`Media::routes`] and the authentication.
    pub async fn any_origin(
        State(media): State<Arc<Self>>,
        request: Request,
        next: Next,
    ) -> Response {
        // Clients that do not use tus send no version.
        let version = request.headers().get("tus-resumable");
        let is_unknown_version = version.is_some_and(|version| version != TUS_VERSION);
        let mut response = match *request.method() {
            Method::OPTIONS => StatusCode::NO_CONTENT.into_response(),
            _ if is_unknown_version => {
                let fault = invalid(format!("`Tus-Resumable` must be {TUS_VERSION}"));
                refuse(StatusCode::PRECONDITION_FAILED, &fault)
            }
            _ => with_json_error(next.run(request).await).await,
        };
        let headers = response.headers_mut();
        for (name, value) in [
            (header::ACCESS_CONTROL_ALLOW_ORIGIN, "*"),
            (header::ACCESS_CONTROL_ALLOW_METHODS, METHODS),
            (header::ACCESS_CONTROL_ALLOW_HEADERS, REQUEST_HEADERS),
            (header::ACCESS_CONTROL_EXPOSE_HEADERS, ANSWER_HEADERS),
            (header::ACCESS_CONTROL_MAX_AGE, "86400"),
            (named("tus-resumable"), TUS_VERSION),
            (named("tus-version"), TUS_VERSION),
            (named("tus-extension"), TUS_EXTENSIONS),
        ] {
            headers.insert(name, HeaderValue::from_static(value));
        }
        headers.insert(named("tus-max-size"), HeaderValue::from(media.largest));
        if media.cdn.is_some() {
            headers.insert(named(HAS_CDN), HeaderValue::from_static("1"));
            let name = HeaderValue::from_static(HAS_CDN);
            headers.append(header::ACCESS_CONTROL_EXPOSE_HEADERS, name);
        }
        response
    }
}

fn invalid(detail: impl Into<String>) -> Fault {
    Fault::new(Code::Invalid, detail)
}

fn number(headers: &HeaderMap, name: &'static str) -> Result<u64, Fault> {
    let text = headers.get(name).and_then(|value| value.to_str().ok());
    let number = text.and_then(|text| text.parse().ok());
    number.ok_or_else(|| invalid(format!("{name}: a whole number is missing")))
}

/// Returns the decoded value for `key` in the header `Upload-Metadata`; empty if there is none.
fn metadata(headers: &HeaderMap, key: &str) -> String {
    let all = headers
        .get("upload-metadata")
        .and_then(|value| value.to_str().ok());
    let value = all.unwrap_or_default().split(',').find_map(|pair| {
        let (name, value) = pair.trim().split_once(' ')?;
        let bytes = STANDARD.decode(value.trim()).ok()?;
        (name == key).then(|| String::from_utf8_lossy(&bytes).into_owned())
    });
    value.unwrap_or_default()
}

/// Checks that the member may post in the group.
fn check_poster(member: &MemberValue) -> Result<(), Fault> {
    let role = member.authority.as_ref().map(|authority| authority.role());
    match role {
        Some(Role::Member | Role::Admin | Role::Owner) => Ok(()),
        _ => Err(Code::Forbidden.into()),
    }
}

/// Begins an upload into a group, and answers with its URL in `Location`.
pub(crate) async fn create(
    State(media): State<Arc<Media>>,
    Extension(user): Extension<UserId>,
    Path(group): Path<String>,
    headers: HeaderMap,
) -> Answer {
    let group: GroupId = group.parse().map_err(|_| missing())?;
    let member = folkmoot_ports::member(&*media.cluster_port, group, user).await?;
    check_poster(&member)?;
    let size = number(&headers, "upload-length")?;
    media.check_size(size)?;
    let mut record = StoredUpload {
        group: group.to_bytes(),
        user: user.to_bytes(),
        head: media.head_of(group).await?,
        size,
        name: clean_name(&metadata(&headers, "filename")),
        r#type: metadata(&headers, "filetype"),
    };
    if is_encrypted(&record) {
        (record.name, record.r#type) = (clean_name(""), String::new());
    }
    media.quota.take(user, size, Instant::now())?;
    let begun = media.begin_upload(group, record).await;
    let (file, state) = begun.inspect_err(|_| media.quota.give_back(user, size))?;
    let location = format!("/v1/media/uploads/{file}");
    let mut response = progress(StatusCode::CREATED, &state);
    if let Ok(location) = HeaderValue::from_str(&location) {
        response.headers_mut().insert(header::LOCATION, location);
    }
    Ok(response)
}

fn upload_id(file: &str) -> Result<ObjectId, Fault> {
    file.parse().map_err(|_| uploads::missing())
}

/// Builds a response with the tus headers for an upload's offset, length and expiry.
fn progress(status: StatusCode, state: &UploadState) -> Response {
    let mut response = status.into_response();
    let headers = response.headers_mut();
    headers.insert(named("upload-offset"), HeaderValue::from(state.offset));
    headers.insert(named("upload-length"), HeaderValue::from(state.size));
    headers.insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    let expires = std::time::UNIX_EPOCH + std::time::Duration::from_millis(state.expires_ms);
    if let Ok(expires) = HeaderValue::from_str(&httpdate::fmt_http_date(expires)) {
        headers.insert(named("upload-expires"), expires);
    }
    response
}

/// Handles POST on an upload: finishes it, unless `X-HTTP-Method-Override` names another method,
/// for clients that can only send POST.
async fn post_to_upload(
    media: State<Arc<Media>>,
    user: Extension<UserId>,
    file: Path<String>,
    headers: HeaderMap,
    body: Body,
) -> Answer {
    let method = headers.get("x-http-method-override");
    let method = method.map(|method| method.as_bytes().to_ascii_uppercase());
    match method.as_deref() {
        None | Some(b"POST") => Ok(finish(media, user, file).await?.into_response()),
        Some(b"HEAD") => state(media, user, file).await,
        Some(b"PATCH") => append(media, user, file, headers, body).await,
        Some(b"DELETE") => end(media, user, file).await,
        Some(_) => Err(invalid("`X-HTTP-Method-Override` must be HEAD, PATCH or DELETE").into()),
    }
}

/// Handles HEAD on an upload: reports how many bytes have arrived.
async fn state(
    State(media): State<Arc<Media>>,
    Extension(user): Extension<UserId>,
    Path(file): Path<String>,
) -> Answer {
    let state = media.state_at_owner(upload_id(&file)?, user).await?;
    Ok(progress(StatusCode::OK, &state))
}

/// Whether the request has the content type of tus, or none: clients that do not use tus may omit
/// it.
fn has_piece_type(headers: &HeaderMap) -> bool {
    headers.get(header::CONTENT_TYPE).is_none_or(|kind| {
        let kind = kind.to_str().unwrap_or_default().split(';').next();
        kind.is_some_and(|kind| kind.trim().eq_ignore_ascii_case(PIECE_TYPE))
    })
}

async fn append(
    State(media): State<Arc<Media>>,
    Extension(user): Extension<UserId>,
    Path(file): Path<String>,
    headers: HeaderMap,
    body: Body,
) -> Answer {
    let file = upload_id(&file)?;
    if !has_piece_type(&headers) {
        let fault = invalid(format!("`Content-Type` must be {PIECE_TYPE}"));
        return Ok(refuse(StatusCode::UNSUPPORTED_MEDIA_TYPE, &fault));
    }
    let offset = number(&headers, "upload-offset")?;
    // Run it in its own task, so that the data that has arrived is written even if the client
    // disconnects.
    let data = body.into_data_stream();
    let work = async move { media.append_at_owner(file, user, offset, data).await };
    let state = tokio::spawn(work).await;
    let state = state.unwrap_or_else(|_| Err(Code::Internal.into()))?;
    Ok(progress(StatusCode::NO_CONTENT, &state))
}

/// Handles DELETE on an upload: cancels it, and deletes its data.
async fn end(
    State(media): State<Arc<Media>>,
    Extension(user): Extension<UserId>,
    Path(file): Path<String>,
) -> Answer {
    media.end_at_owner(upload_id(&file)?, user).await?;
    Ok(StatusCode::NO_CONTENT.into_response())
}

async fn finish(
    State(media): State<Arc<Media>>,
    Extension(user): Extension<UserId>,
    Path(file): Path<String>,
) -> Result<Json<Value>, Refusal> {
    let file = upload_id(&file)?;
    let record = media.finish_at_owner(file, user).await?;
    Ok(Json(describe(file, record)))
}

/// Describes a file in JSON, as the attachment that a message needs to name it.
fn describe(file: ObjectId, record: StoredObject) -> Value {
    let one = record.attachment.unwrap_or_default();
    let mut about = json!({
        "object": file.to_string(),
        "type": one.r#type,
        "name": one.name,
        "size": one.size,
    });
    if one.width > 0 {
        about["width"] = one.width.into();
        about["height"] = one.height.into();
        about["thumbhash"] = STANDARD.encode(&one.thumbhash).into();
    }
    if let Ok(thumbnail) = ObjectId::from_slice(&one.thumbnail) {
        about["thumbnail"] = thumbnail.to_string().into();
    }
    about
}

/// The body of a request to copy files into a group.
#[derive(Deserialize)]
pub(crate) struct Copies {
    /// The group from which the files are copied.
    from: String,
    objects: Vec<String>,
}

/// Copies files for a message that is forwarded. Returns the ids of the copies.
pub(crate) async fn copy(
    State(media): State<Arc<Media>>,
    Extension(user): Extension<UserId>,
    Path(group): Path<String>,
    Json(wanted): Json<Copies>,
) -> Result<Json<Vec<String>>, Refusal> {
    let to: GroupId = group.parse().map_err(|_| missing())?;
    let from: GroupId = wanted.from.parse().map_err(|_| missing())?;
    check_poster(&folkmoot_ports::member(&*media.cluster_port, to, user).await?)?;
    let reader = (Some(user), media.check_member(from, user).await?);
    if from.is_encrypted() != to.is_encrypted() {
        let detail = "only one of the conversations is encrypted: upload the files again";
        return Err(invalid(detail).into());
    }
    if wanted.objects.len() > COPIES_MAX {
        return Err(invalid(format!("objects: at most {COPIES_MAX}")).into());
    }
    let mut copies = Vec::with_capacity(wanted.objects.len());
    for file in &wanted.objects {
        let file: ObjectId = file.parse().map_err(|_| missing())?;
        let record = media.record_in(from, &file).await?;
        if !media.is_in_history(from, file, &record, reader).await? {
            return Err(missing().into());
        }
        let size = record.attachment.as_ref().map_or(0, |file| file.size);
        media.quota.take(user, size, Instant::now())?;
        let copy = media.copy(file, &record, to, user).await;
        let copy = copy.inspect_err(|_| media.quota.give_back(user, size))?;
        copies.push(copy.to_string());
    }
    Ok(Json(copies))
}
