//! Gives an application the data of one of its users.

use std::sync::Arc;

use axum::body::Body;
use axum::extract::{Extension, State};
use axum::http::header;
use axum::response::{IntoResponse, Response};
use folkmoot_ports::media::FileBytes;
use folkmoot_wire::{Fault, UserId};
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::PathParams;
use crate::files::FileContent;
use crate::path_params::UserPath;
use crate::{Api, Application, Failure, Scope};

/// Exports the data of users. The route needs it as a request extension, in an `Arc`.
pub trait PersonExports: Send + Sync + 'static {
    /// A ZIP archive with the data of a user.
    ///
    /// # Errors
    /// `busy` while too many exports run.
    fn zip_of(&self, user: UserId) -> Result<FileBytes, Fault>;
}

/// Builds the response that makes a browser save a ZIP archive as `name.zip`.
#[must_use]
pub fn zip_response(name: &str, bytes: FileBytes) -> Response {
    let disposition = format!("attachment; filename=\"{name}.zip\"");
    let headers = [
        (header::CONTENT_TYPE, "application/zip"),
        (header::CONTENT_DISPOSITION, disposition.as_str()),
        (header::CACHE_CONTROL, "no-store"),
    ];
    (headers, Body::from_stream(bytes)).into_response()
}

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new().routes(routes!(export_user))
}

/// Download the data of a user
///
/// Returns a ZIP archive of `index.html`, `data.json` and files. It contains the user's profile,
/// contacts and messages, including messages in direct chats and in groups that they have left. The
/// key also needs the scopes `read` and `direct`.
#[utoipa::path(
    get, path = "/v1/users/{user}/export",
    params(UserPath),
    responses((status = 200, body = FileContent, content_type = "application/zip", description = "The archive")),
)]
async fn export_user(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Extension(exports): Extension<Arc<dyn PersonExports>>,
    PathParams(user): PathParams<String>,
) -> Result<Response, Failure> {
    application.require(Scope::Read)?;
    application.require(Scope::Direct)?;
    let user = api.user(&application, &user).await?;
    Ok(zip_response(&user.to_string(), exports.zip_of(user)?))
}
