//! The login of the admin API: a key in the data folder, which is new at each start. A refusal names
//! the file, so that commands on this machine find it by themselves.

use std::path::PathBuf;
use std::sync::Arc;

use axum::Json;
use axum::extract::{Request, State};
use axum::http::{HeaderMap, Method, StatusCode, header};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use folkmoot_cluster::environment::{Random, SystemRandom};
use folkmoot_ops::{Folder, admin_key};
use folkmoot_wire::Code;
use serde_json::json;

use crate::config::Config;

/// What everybody who reaches the admin API may read, with the paths below.
const OPEN: [&str; 4] = ["status", "nodes", "regions", "shards"];

/// The key that the admin API demands.
pub struct Login {
    /// Comparing hashes takes the same time for every wrong key.
    hash: blake3::Hash,
    file: PathBuf,
}

impl Login {
    /// Creates the key if `admin_login` is on. Call this only while the node has its store open, so
    /// that a second process cannot replace the key of the first.
    ///
    /// # Errors
    /// When the data folder is not writable.
    pub fn of(config: &Config) -> anyhow::Result<Option<Self>> {
        if !config.admin_login()? {
            let admin = config.addr("admin")?;
            if !admin.ip().to_canonical().is_loopback() {
                tracing::warn!(
                    "THE ADMIN API IS OPEN: everybody who reaches {admin} can operate the cluster and sign in as any user. \
                     Set `admin_login` = \"on\", or keep `admin` on loopback and give your monitoring the address `metrics`"
                );
            }
            return Ok(None);
        }
        let mut random = [0; 32];
        SystemRandom.fill(&mut random);
        let key = format!("fma_{}", hex::encode(random));
        let folder = Folder::new(config.text("data"));
        folder.write(admin_key::FILE, key.as_bytes())?;
        Ok(Some(Self {
            hash: blake3::hash(key.as_bytes()),
            file: std::path::absolute(folder.path().join(admin_key::FILE))?,
        }))
    }

    fn is_in(&self, headers: &HeaderMap) -> bool {
        let given = headers.get(header::AUTHORIZATION);
        let given = given.and_then(|header| header.to_str().ok()?.split_once(' '));
        given.is_some_and(|(scheme, key)| {
            scheme.eq_ignore_ascii_case("bearer")
                && blake3::hash(key.trim().as_bytes()) == self.hash
        })
    }
}

/// Refuses a request that needs the key and lacks it.
pub(super) async fn check(
    State(login): State<Arc<Login>>,
    request: Request,
    next: Next,
) -> Response {
    if is_open(request.method(), request.uri().path()) || login.is_in(request.headers()) {
        return next.run(request).await;
    }
    let file = login.file.to_string_lossy();
    let code = Code::TokenMissing;
    let body = json!({
        "error": {
            "code": code as u32,
            "name": code.name(),
            "message": format!(
                "the admin API needs the key in {file} on the node's machine: run the command there, or send the key in the header `Authorization: Bearer KEY`"
            ),
            "temporary": false,
            "retry_after_ms": 0,
        },
        "key_file": file,
    });
    let challenge = [(header::WWW_AUTHENTICATE, "Bearer")];
    (StatusCode::UNAUTHORIZED, challenge, Json(body)).into_response()
}

fn is_open(method: &Method, path: &str) -> bool {
    let subject = path
        .strip_prefix("/v1/")
        .and_then(|path| path.split('/').next());
    matches!(*method, Method::GET | Method::HEAD)
        && subject.is_some_and(|subject| OPEN.contains(&subject))
}
