//! Makes the preview of a link: reads the beginning of the page, and shrinks its picture.
//!
//! Users choose these URLs. So the address check of `folkmoot-outgoing` applies to every request:
//! for the page, for each redirect, and for the picture.

mod page;
mod picture;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_outgoing::reqwest::header::{ACCEPT, CONTENT_TYPE, LOCATION, USER_AGENT};
use folkmoot_outgoing::reqwest::{self, Method, Url};
use folkmoot_outgoing::{Answer, CallError, Caller, Networks, Reach};
use folkmoot_ports::previews::PreviewService;
use folkmoot_wire::limits::{self, previews};
use folkmoot_wire::proto::LinkPreview;
use folkmoot_wire::{Code, Fault};
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;
use tokio::time::timeout;

/// The `User-Agent` of requests. Many sites show their description only to programs that call
/// themselves bots.
const AGENT: &str = "Mozilla/5.0 (compatible; FolkmootBot/1.0; link preview)";

/// The service that makes link previews on one node.
#[derive(Debug)]
pub struct Previews {
    caller: Caller,
    running: Semaphore,
    /// One page or picture is decoded at a time: this bounds the memory, and leaves the other cores
    /// to messages.
    decoding: Arc<Semaphore>,
}

impl Previews {
    /// Creates the service. It may call public addresses, and those in `networks`.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn new(networks: Networks) -> Result<Self, reqwest::Error> {
        Ok(Self {
            caller: Caller::new(Reach::Public(networks), previews::WAIT)?,
            running: Semaphore::new(previews::AT_ONCE),
            decoding: Arc::new(Semaphore::new(1)),
        })
    }

    /// Fetches `url`, following redirects. Returns the final URL and its successful response.
    async fn get(&self, mut url: Url, accept: &str) -> Result<(Url, Answer), CallError> {
        let failed = |why: &str| CallError::Http(why.to_owned());
        for _ in 0..=previews::REDIRECTS {
            // A node never signs in to a site on behalf of its users.
            if !url.username().is_empty() || url.password().is_some() {
                return Err(failed("the address contains a user name"));
            }
            let request = self.caller.request(Method::GET, url.clone());
            let request = request.header(USER_AGENT, AGENT).header(ACCEPT, accept);
            let answer = self.caller.send(request).await?;
            let status = answer.status();
            if status.is_success() {
                return Ok((url, answer));
            }
            let next = answer
                .headers()
                .get(LOCATION)
                .filter(|_| status.is_redirection());
            let next =
                next.and_then(|next| url.join(&String::from_utf8_lossy(next.as_bytes())).ok());
            url = next.ok_or_else(|| failed(&format!("the server answered {status}")))?;
        }
        Err(failed("too many redirects"))
    }

    /// Like [`Previews::get`], but with a timeout for all redirects together. Logs the error of a
    /// failed request.
    async fn get_in_time(&self, url: Url, accept: &str) -> Option<(Url, Answer)> {
        let answer = timeout(previews::WAIT, self.get(url, accept)).await.ok()?;
        answer
            .inspect_err(|error| tracing::debug!(%error, "cannot read a page for a link preview"))
            .ok()
    }

    /// Runs `work` on a blocking thread, one at a time. `None` if it panics.
    async fn decode<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let turn = Arc::clone(&self.decoding).acquire_owned().await.ok()?;
        // The blocking thread holds the permit, because it keeps running even if the session ends.
        let work = spawn_blocking(move || {
            let _turn = turn;
            work()
        });
        work.await.ok()
    }

    /// Fetches a link and builds its preview. `None` if that fails, or if the link leads to neither
    /// a usable picture nor an HTML page with a title.
    async fn read(&self, link: &str) -> Option<LinkPreview> {
        let (url, answer) = self
            .get_in_time(link.parse().ok()?, "text/html, image/*;q=0.8")
            .await?;
        let content_type = answer.headers().get(CONTENT_TYPE)?.to_str().ok()?;
        let content_type = content_type.to_ascii_lowercase();
        let mut preview = LinkPreview {
            url: link.to_owned(),
            ..LinkPreview::default()
        };
        if content_type.starts_with("image/") {
            preview.picture = self.shrink(answer).await?;
            return Some(preview);
        }
        if !content_type.starts_with("text/html") && !content_type.starts_with("application/xhtml")
        {
            return None;
        }
        let bytes = answer.beginning(previews::PAGE_BYTES).await;
        let page = self
            .decode(move || page::read(&bytes, &content_type))
            .await??;
        (preview.title, preview.description) = (page.title, page.description);
        if let Some(address) = page.picture.and_then(|address| url.join(&address).ok()) {
            let picture = async {
                let (_, answer) = self
                    .get_in_time(address, "image/jpeg, image/png, image/webp")
                    .await?;
                self.shrink(answer).await
            };
            let picture = timeout(previews::WAIT, picture).await;
            preview.picture = picture.ok().flatten().unwrap_or_default();
        }
        Some(preview)
    }

    async fn shrink(&self, answer: Answer) -> Option<Bytes> {
        let bytes = answer.whole_body(previews::SOURCE_BYTES).await.ok()?;
        self.decode(move || picture::shrink(&bytes)).await?
    }
}

#[async_trait]
impl PreviewService for Previews {
    async fn preview(&self, url: &str) -> Result<Option<LinkPreview>, Fault> {
        let busy = |_| Fault::from(Code::Busy).retry_after(limits::BUSY_RETRY_MS);
        let _running = self.running.try_acquire().map_err(busy)?;
        // Stay within the 15 seconds after which clients give up a request.
        let preview = timeout(previews::WAIT * 2, self.read(url)).await;
        Ok(preview.ok().flatten())
    }
}
