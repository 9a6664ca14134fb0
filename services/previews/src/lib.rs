//! Makes the preview of a link: reads the beginning of the page, and shrinks its picture.
//!
//! Users choose these addresses. Every call therefore passes the guard of `folkmoot-outgoing`: that
//! for the page, each redirect, and that for the picture.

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

/// Many sites show their description only to programs that call themselves bots.
const AGENT: &str = "Mozilla/5.0 (compatible; FolkmootBot/1.0; link preview)";

/// The previews of one node.
#[derive(Debug)]
pub struct Previews {
    caller: Caller,
    running: Semaphore,
    /// One page or picture is decoded at a time: this bounds the memory, and leaves the other cores
    /// to messages.
    decoding: Arc<Semaphore>,
}

impl Previews {
    /// Calls public addresses, and those in `networks`.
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

    /// Follows redirects up to a successful answer. Returns it with its address.
    async fn get(&self, mut url: Url, accept: &str) -> Result<(Url, Answer), CallError> {
        let failed = |why: &str| CallError::Http(why.to_owned());
        for _ in 0..=previews::REDIRECTS {
            // A node signs in nowhere for its users.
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

    /// As [`Previews::get`], within the time for one page. Logs why there is no answer.
    async fn get_in_time(&self, url: Url, accept: &str) -> Option<(Url, Answer)> {
        let answer = timeout(previews::WAIT, self.get(url, accept)).await.ok()?;
        answer
            .inspect_err(|error| tracing::debug!(%error, "cannot read a page for a link preview"))
            .ok()
    }

    async fn decode<T: Send + 'static>(
        &self,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let turn = Arc::clone(&self.decoding).acquire_owned().await.ok()?;
        // The thread keeps the turn, because it continues when the session ends.
        let work = spawn_blocking(move || {
            let _turn = turn;
            work()
        });
        work.await.ok()
    }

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
        // Clients give up a request after 15 seconds.
        let preview = timeout(previews::WAIT * 2, self.read(url)).await;
        Ok(preview.ok().flatten())
    }
}
