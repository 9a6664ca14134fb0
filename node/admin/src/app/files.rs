//! Serves the files of the app and of the console.

use std::path::Path;
use std::sync::{Arc, LazyLock};

use axum::Router;
use axum::http::{HeaderMap, HeaderName, StatusCode, Uri, header};
use axum::response::{IntoResponse, Redirect, Response};
use axum::routing::get;
use bytes::Bytes;
use ring::digest;

use super::policy::POLICY;

const INDEX: &str = "index.html";
/// Number of characters of the content hash that the build puts into the names of immutable files.
const NAME_HASH_LEN: usize = 8;

/// A file of a page.
pub struct File {
    /// The file's path, relative to the page's base path.
    pub name: &'static str,
    /// The uncompressed content.
    pub plain: &'static [u8],
    /// The content compressed with gzip; empty if compression does not help.
    pub gzip: &'static [u8],
}

/// The web pages that are embedded in the binary.
#[derive(Clone, Copy, Default)]
pub struct Pages {
    /// The files of the chat app.
    pub app: &'static [File],
    /// The files of the console.
    pub console: &'static [File],
}

/// Returns the routes that serve the app at `/`. If `folder` (the setting `web_files`) is set, the
/// files come from there instead of `pages`.
pub(super) fn routes(folder: Option<&Path>, pages: Pages) -> Router {
    match folder {
        Some(folder) => from_folder("/", &folder.join("app")),
        None => from_program("/", pages.app),
    }
}

/// Returns the routes that serve the console at `/console/`. If `folder` (the setting `web_files`)
/// is set, the files come from there instead of `pages`.
pub fn console_routes(folder: Option<&Path>, pages: Pages) -> Router {
    let files = match folder {
        Some(folder) => from_folder("/console/", &folder.join("console")),
        None => from_program("/console/", pages.console),
    };
    let redirect = || std::future::ready(Redirect::permanent("/console/"));
    files.route("/console", get(redirect))
}

fn from_program(base: &str, files: &'static [File]) -> Router {
    let mut router = Router::new();
    for file in files {
        // Hashing all files at the start would map megabytes of them into memory.
        let tag = Arc::new(LazyLock::new(|| tag_of(file.plain)));
        let answer = get(move |headers: HeaderMap| {
            let content = (Bytes::from_static(file.plain), file.gzip);
            std::future::ready(file_response(file.name, content, &tag, &headers))
        });
        if file.name == INDEX {
            router = router.route(base, answer.clone());
        }
        router = router.route(&format!("{base}{}", file.name), answer);
    }
    router
}

/// Serves the files in `folder`. Reads each file when it is requested, so that a new build of the
/// page needs no new binary.
fn from_folder(base: &'static str, folder: &Path) -> Router {
    let folder: Arc<Path> = folder.into();
    let answer = get(move |uri: Uri, headers: HeaderMap| {
        let folder = Arc::clone(&folder);
        async move {
            let name = match uri.path().strip_prefix(base) {
                Some("") | None => INDEX,
                Some(name) => name,
            };
            let Some(plain) = read(&folder, name).await else {
                return StatusCode::NOT_FOUND.into_response();
            };
            let tag = tag_of(&plain);
            file_response(name, (plain.into(), &[]), &tag, &headers)
        }
    });
    Router::new()
        .route(base, answer.clone())
        .route(&format!("{base}{{*name}}"), answer)
}

async fn read(folder: &Path, name: &str) -> Option<Vec<u8>> {
    let path = is_plain_path(name).then(|| folder.join(name))?;
    let read = tokio::task::spawn_blocking(move || std::fs::read(path));
    read.await.ok()?.ok()
}

/// Whether a path stays within its folder, and names no hidden file.
fn is_plain_path(name: &str) -> bool {
    let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    name.split('/')
        .all(|part| !part.is_empty() && !part.starts_with('.') && part.bytes().all(is_plain))
}

/// Returns the `ETag` for a file's content.
fn tag_of(content: &[u8]) -> String {
    let digest = digest::digest(&digest::SHA256, content);
    format!("\"{}\"", hex::encode(&digest.as_ref()[..16]))
}

/// Responds with a file, compressed if `gzip` is not empty and the browser accepts it. Responds
/// with status 304 if the browser already has the version with the `ETag` `tag`.
fn file_response(
    name: &str,
    (plain, gzip): (Bytes, &'static [u8]),
    tag: &str,
    request: &HeaderMap,
) -> Response {
    let lifetime = match has_hash(name) {
        true => "public, max-age=31536000, immutable",
        // Browsers keep the file, but ask whether it is still current.
        false => "no-cache",
    };
    let common = [
        (header::ETAG, tag),
        (header::CACHE_CONTROL, lifetime),
        (header::VARY, "accept-encoding"),
        (header::CONTENT_SECURITY_POLICY, POLICY),
        (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
        (header::REFERRER_POLICY, "no-referrer"),
    ];
    if items(request, header::IF_NONE_MATCH).any(|item| item.trim_start_matches("W/") == tag) {
        return (StatusCode::NOT_MODIFIED, common).into_response();
    }
    let kind = (header::CONTENT_TYPE, content_type(name));
    if !gzip.is_empty() && items(request, header::ACCEPT_ENCODING).any(accepts_gzip) {
        let encoding = (header::CONTENT_ENCODING, "gzip");
        return (common, [kind, encoding], gzip).into_response();
    }
    (common, [kind], plain).into_response()
}

/// The comma-separated items of all headers with this name.
fn items(request: &HeaderMap, name: HeaderName) -> impl Iterator<Item = &str> {
    let values = request.get_all(name).into_iter();
    let lists = values.filter_map(|value| value.to_str().ok());
    lists.flat_map(|list| list.split(',')).map(str::trim)
}

/// Whether an item of `Accept-Encoding` names gzip with a weight above zero.
fn accepts_gzip(item: &str) -> bool {
    let (coding, weight) = item.split_once(';').unwrap_or((item, "q=1"));
    let weight = weight.trim().trim_start_matches(['q', 'Q', '=']);
    coding.trim().eq_ignore_ascii_case("gzip")
        && weight.parse::<f32>().is_ok_and(|weight| weight > 0.0)
}

/// Whether the name has a hash of the content, as in `chunk-4YQ7KZ2M.js`.
fn has_hash(name: &str) -> bool {
    let stem = name.split_once('.').map_or(name, |(stem, _)| stem);
    let hash = stem.rsplit_once('-').map_or("", |(_, hash)| hash);
    hash.len() == NAME_HASH_LEN
        && hash
            .bytes()
            .all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
}

/// The media type of a file with this name.
#[must_use]
pub fn content_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map_or("", |(_, extension)| extension) {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
        "wasm" => "application/wasm",
        "css" => "text/css; charset=utf-8",
        "json" | "map" => "application/json",
        "webmanifest" => "application/manifest+json",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "jpg" => "image/jpeg",
        "webp" => "image/webp",
        "ico" => "image/x-icon",
        "woff2" => "font/woff2",
        "txt" => "text/plain; charset=utf-8",
        _ => "application/octet-stream",
    }
}

#[cfg(test)]
mod tests;
