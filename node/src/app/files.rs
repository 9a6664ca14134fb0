//! The files of the app, which are a part of this program.

use std::sync::Arc;

use axum::Router;
use axum::http::{HeaderMap, StatusCode, header};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use ring::digest;

use super::policy::POLICY;

const INDEX: &str = "index.html";
/// The build puts a hash of this length into the names of files that never change.
const HASH: usize = 8;

struct File {
    /// Its path below `/`.
    name: &'static str,
    plain: &'static [u8],
    /// Empty if compression does not help.
    gzip: &'static [u8],
}

const FILES: &[File] = include!(concat!(env!("OUT_DIR"), "/app_files.rs"));

pub(super) fn routes() -> Router {
    let mut router = Router::new();
    for file in FILES {
        let digest = digest::digest(&digest::SHA256, file.plain);
        let tag: Arc<str> = format!("\"{}\"", hex::encode(&digest.as_ref()[..16])).into();
        let answer =
            get(move |headers: HeaderMap| std::future::ready(answer(file, &tag, &headers)));
        if file.name == INDEX {
            router = router.route("/", answer.clone());
        }
        router = router.route(&format!("/{}", file.name), answer);
    }
    router
}

fn answer(file: &File, tag: &str, request: &HeaderMap) -> Response {
    let asks = |name, text: &str| {
        let values = request.get_all(name).iter();
        let mut items = values.filter_map(|value| value.to_str().ok());
        items.any(|items| items.split(',').any(|item| item.trim().starts_with(text)))
    };
    let lifetime = match has_hash(file.name) {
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
    if asks(header::IF_NONE_MATCH, tag) || asks(header::IF_NONE_MATCH, &format!("W/{tag}")) {
        return (StatusCode::NOT_MODIFIED, common).into_response();
    }
    let kind = (header::CONTENT_TYPE, content_type(file.name));
    if !file.gzip.is_empty() && asks(header::ACCEPT_ENCODING, "gzip") {
        let encoding = (header::CONTENT_ENCODING, "gzip");
        return (common, [kind, encoding], file.gzip).into_response();
    }
    (common, [kind], file.plain).into_response()
}

/// Whether the name has a hash of the content, as in `chunk-4YQ7KZ2M.js`.
fn has_hash(name: &str) -> bool {
    let stem = name.split_once('.').map_or(name, |(stem, _)| stem);
    let hash = stem.rsplit_once('-').map_or("", |(_, hash)| hash);
    hash.len() == HASH
        && hash
            .bytes()
            .all(|byte| byte.is_ascii_uppercase() || byte.is_ascii_digit())
}

fn content_type(name: &str) -> &'static str {
    match name.rsplit_once('.').map_or("", |(_, extension)| extension) {
        "html" => "text/html; charset=utf-8",
        "js" | "mjs" => "text/javascript; charset=utf-8",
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
mod tests {
    use super::*;

    #[test]
    fn only_names_with_a_hash_are_kept_for_long() {
        for name in [
            "chunk-4YQ7KZ2M.js",
            "pictures/a-b-ABCDEFGH.png",
            "a-22222222.js.map",
        ] {
            assert!(has_hash(name), "{name}");
        }
        for name in [
            "index.html",
            "sw.js",
            "a-chapters.js",
            "4YQ7KZ2M.js",
            "a-4YQ7KZ2.js",
        ] {
            assert!(!has_hash(name), "{name}");
        }
    }

    #[test]
    fn a_kept_page_may_reach_nodes_that_join_later() {
        let page = answer(&FILES[0], "tag", &HeaderMap::new());
        let policy = page.headers()[header::CONTENT_SECURITY_POLICY]
            .to_str()
            .unwrap();
        let rules: Vec<&str> = policy.split("; ").collect();
        for rule in [
            "connect-src 'self' blob: https: wss:",
            "media-src 'self' blob: https:",
            "script-src 'self'",
        ] {
            assert!(rules.contains(&rule), "{policy}");
        }
    }

    #[test]
    fn the_type_of_every_file_is_known() {
        assert!(FILES.iter().any(|file| file.name == INDEX));
        for file in FILES {
            let kind = content_type(file.name);
            assert_ne!(kind, "application/octet-stream", "{}", file.name);
        }
    }
}
