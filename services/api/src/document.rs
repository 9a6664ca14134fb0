//! The description of the API: an OpenAPI document, and a page that shows it.

mod page;
#[cfg(test)]
mod tests;

use std::sync::{Arc, LazyLock};

use axum::Router;
use axum::http::header;
use axum::response::Html;
use axum::routing::get;
use serde_json::{Value, json};
use utoipa::OpenApi;
use utoipa::openapi::SecurityRequirement;
use utoipa_axum::router::OpenApiRouter;

use crate::answer::ErrorAnswer;
use crate::{Api, Scope};

/// The errors that every operation can return.
const ERRORS: &[(&str, &str)] = &[
    (
        "400",
        "A part of the request is missing or has an invalid value.",
    ),
    ("401", "The API key is missing, unknown or revoked."),
    (
        "403",
        "The API key lacks a required scope, or the acting user lacks the permission.",
    ),
    ("404", "The user, the group or the message does not exist."),
    (
        "409",
        "The request conflicts with the current state, or it reuses an `Idempotency-Key` with different content or a different `as`.",
    ),
    ("413", "The request is too large."),
    (
        "429",
        "The API key has exceeded the rate limit `api_requests_per_second`. Wait for the time in `Retry-After`.",
    ),
    (
        "503",
        "The node cannot answer at the moment: repeat the request after the time in `Retry-After`.",
    ),
];

#[derive(OpenApi)]
#[openapi(
    info(
        title = "Folkmoot API for application servers",
        version = "1",
        description = "Create a key with `folkmoot key create --name shop --scope users`, and send \
                       it with each request as `Authorization: Bearer fmk_…`. To identify a user, \
                       pass their Folkmoot id, or `sub:` followed by their `sub`, such as \
                       `sub:alice`. A `sub` is the user's id in your application and in their \
                       tokens. A home region is the region that stores a user or a group. Answers \
                       contain the `sub` beside each user id, or `null` while the user's home \
                       region is unreachable. Each message or event has a sequence number in its \
                       group, `seq`. To recall a message is to delete it for everybody. The scope \
                       `messages` includes the scopes `read`, `post`, `as` and `direct`. A key \
                       needs `as` to act as a user, and `direct` for the messages of direct chats.",
        license(name = "Apache-2.0", identifier = "Apache-2.0"),
    ),
    components(schemas(ErrorAnswer))
)]
struct Description;

/// Creates a router with an OpenAPI document that has no operations yet.
pub(crate) fn new() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::with_openapi(Description::openapi())
}

/// Documents that all operations need this scope.
pub(crate) fn add_scope(document: &mut utoipa::openapi::OpenApi, scope: Scope) {
    for path in document.paths.paths.values_mut() {
        let all = [
            &mut path.get,
            &mut path.put,
            &mut path.post,
            &mut path.delete,
            &mut path.patch,
        ];
        for operation in all.into_iter().flatten() {
            operation.security = Some(vec![SecurityRequirement::new("key", [scope.name()])]);
        }
    }
}

/// Returns the document as JSON, with the security scheme and the error responses that all
/// operations share.
pub(crate) fn complete(document: &utoipa::openapi::OpenApi) -> Value {
    let mut document = serde_json::to_value(document).unwrap_or_default();
    document["components"]["securitySchemes"] = json!({
        "key": { "type": "http", "scheme": "bearer", "description": "A key from `folkmoot key create`" }
    });
    let paths = document["paths"].as_object_mut();
    let paths = paths.into_iter().flat_map(|paths| paths.values_mut());
    for operation in paths
        .filter_map(Value::as_object_mut)
        .flat_map(|path| path.values_mut())
    {
        for (status, description) in ERRORS {
            operation["responses"][status] = json!({
                "description": description,
                "content": { "application/json": { "schema": { "$ref": "#/components/schemas/ErrorAnswer" } } },
            });
        }
    }
    document
}

/// Serves the document and the page. Renders them at the first request, which few nodes ever get.
pub(crate) fn routes(document: utoipa::openapi::OpenApi) -> Router {
    let document = Arc::new(LazyLock::new(move || complete(&document)));
    let (for_page, for_text) = (Arc::clone(&document), document);
    let page = Arc::new(LazyLock::new(move || page::render(&for_page)));
    let text = Arc::new(LazyLock::new(move || for_text.to_string()));
    let json = [(header::CONTENT_TYPE, "application/json")];
    Router::new()
        .route(
            "/v1/openapi.json",
            get(move || async move { (json, String::clone(&text)) }),
        )
        .route(
            "/v1/docs",
            get(move || async move { Html(String::clone(&page)) }),
        )
}
