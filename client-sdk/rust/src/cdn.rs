//! Reads parts of files from a CDN. The CDN gets no credentials, and nothing that it sends is
//! trusted.

use std::sync::OnceLock;
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use bytes::Bytes;
use folkmoot_transport::{Trust, tls};
use reqwest::header::RANGE;
use reqwest::redirect::Policy;
use ring::digest::{SHA256, digest};
use tokio::time::{Instant, timeout};

use crate::mutex::Mutex;

/// How long the CDN may take for one part.
const PART_WAIT: Duration = Duration::from_secs(10);
/// How long files come from the edge after the CDN has failed.
const PAUSE: Duration = Duration::from_secs(300);

pub(crate) struct Cdn {
    trust: Trust,
    http: OnceLock<Option<reqwest::Client>>,
    failed_at: Mutex<Option<Instant>>,
}

impl Cdn {
    /// Creates a CDN reader. `trust` is the client's trust in edges. A pinned certificate cannot be
    /// that of a CDN, so the public authorities replace it.
    pub(crate) fn new(trust: Option<&Trust>) -> Self {
        Self {
            trust: match trust {
                Some(own @ Trust::Ca(_)) => own.clone(),
                _ => Trust::Public,
            },
            http: OnceLock::new(),
            failed_at: Mutex::default(),
        }
    }

    /// Whether the CDN has had no failure within the last `PAUSE`.
    pub(crate) fn is_usable(&self) -> bool {
        let failed_at = *self.failed_at.lock();
        failed_at.is_none_or(|at| at.elapsed() >= PAUSE)
    }

    /// Downloads `length` bytes at the offset `from`. Unless they arrive in time and have this
    /// SHA-256 hash (in base64url), returns `None` and marks the CDN as unusable for `PAUSE`.
    pub(crate) async fn part(
        &self,
        url: &str,
        from: u64,
        length: u64,
        hash: &str,
    ) -> Option<Bytes> {
        let bytes = timeout(PART_WAIT, self.fetch(url, from, length)).await;
        if let Ok(Some(bytes)) = bytes
            && URL_SAFE_NO_PAD.encode(digest(&SHA256, &bytes)) == hash
        {
            return Some(bytes.into());
        }
        // Do not log the URL: anybody could read the file with it.
        tracing::warn!("the CDN did not send the right bytes in time: reading from the edge");
        *self.failed_at.lock() = Some(Instant::now());
        None
    }

    async fn fetch(&self, url: &str, from: u64, length: u64) -> Option<Vec<u8>> {
        let range = format!("bytes={from}-{}", from + length.checked_sub(1)?);
        let request = self.http()?.get(url).header(RANGE, range);
        let mut response = request.send().await.ok()?.error_for_status().ok()?;
        let mut bytes = Vec::new();
        while let Some(chunk) = response.chunk().await.ok()? {
            bytes.extend_from_slice(&chunk);
            if bytes.len() as u64 > length {
                return None;
            }
        }
        Some(bytes)
    }

    fn http(&self) -> Option<&reqwest::Client> {
        let build = || {
            let tls = tls::web_client(&self.trust).ok()?;
            let builder = reqwest::Client::builder().tls_backend_preconfigured(tls);
            builder.redirect(Policy::none()).build().ok()
        };
        self.http.get_or_init(build).as_ref()
    }
}
