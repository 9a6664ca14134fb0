//! The object through which the Kotlin, Swift and Python layers call the Rust SDK.

use std::panic::AssertUnwindSafe;
use std::sync::{Arc, Mutex, PoisonError};

use folkmoot_client::Code;
use futures_util::FutureExt;
use tokio::runtime::{Builder, Handle};
use tokio_util::sync::CancellationToken;

use crate::calls;
use crate::failure::{BridgeError, Failure, Result};
use crate::options::Settings;
use crate::readers::Readers;
use crate::requests::{Answer, News, Request, Topic};
use crate::session::Session;
use crate::shared::Shared;

/// Runs all clients of the process, on one thread. Calls then begin in their order, which the
/// scheduler for several threads does not keep. And a reader cannot subscribe to a feed in the
/// moment in which the feed ends.
fn runtime() -> std::io::Result<Handle> {
    /// The runtime and the id of its process, because a forked child lacks its parent's threads.
    static RUNNING: Mutex<Option<(u32, Handle)>> = Mutex::new(None);
    let mut running = RUNNING.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some((process, handle)) = &*running
        && *process == std::process::id()
    {
        return Ok(handle.clone());
    }
    let runtime = Builder::new_current_thread().enable_all().build()?;
    let handle = runtime.handle().clone();
    let thread = std::thread::Builder::new().name("folkmoot".into());
    thread.spawn(move || runtime.block_on(std::future::pending::<()>()))?;
    *running = Some((std::process::id(), handle.clone()));
    Ok(handle)
}

/// The client of one user. Only [`Bridge::next_news`] blocks.
#[derive(uniffi::Object)]
pub struct Bridge {
    process: u32,
    runtime: Handle,
    shared: Arc<Shared>,
    readers: Readers,
    /// Cancelled when the client is closed.
    ended: CancellationToken,
}

#[uniffi::export]
impl Bridge {
    /// Starts a client. It connects in the background.
    ///
    /// # Errors
    /// When the settings are invalid, or the folder cannot be created.
    #[uniffi::constructor]
    pub fn new(settings: Settings) -> std::result::Result<Self, BridgeError> {
        let runtime = runtime().map_err(|error| {
            Failure::new(
                Code::Internal.name(),
                format!("cannot start a thread: {error}"),
            )
        })?;
        settings.prepare()?;
        let session = Arc::new(Session::new(settings));
        let bridge = Self {
            process: std::process::id(),
            runtime: runtime.clone(),
            shared: Arc::new(Shared::new(session.clone())),
            readers: Readers::default(),
            ended: CancellationToken::new(),
        };
        let ended = bridge.ended.clone();
        runtime.spawn(async move {
            // Even after a panic, the layer must not wait forever.
            let _ = AssertUnwindSafe(session.run()).catch_unwind().await;
            // The calls that the client's end has woken answer first. Otherwise the layer would
            // report `closed` for a red packet that may have been paid.
            tokio::task::yield_now().await;
            session.erase_if_wanted();
            ended.cancel();
            session.mailbox.end();
        });
        Ok(bridge)
    }

    /// Starts a call. Its answer arrives with the number `call`, which the layer chooses.
    ///
    /// # Errors
    /// When the client is closed, or too many calls are open.
    pub fn call(&self, call: u64, request: Request) -> std::result::Result<(), BridgeError> {
        self.start(call, calls::answer(self.shared.clone(), request))
    }

    /// Opens a reader with the number `reader`, which the layer chooses.
    ///
    /// # Errors
    /// When too many readers are open.
    pub fn open_reader(&self, reader: u64, topic: Topic) -> std::result::Result<(), BridgeError> {
        Ok(self.readers.open(&self.shared, reader, topic)?)
    }

    /// Starts a call that waits for the next value of a reader.
    ///
    /// # Errors
    /// As [`Bridge::call`].
    pub fn read(&self, call: u64, reader: u64) -> std::result::Result<(), BridgeError> {
        self.start(call, self.readers.read(reader))
    }

    /// Closes a reader. A call that reads it fails.
    pub fn close_reader(&self, reader: u64) {
        self.readers.close(reader);
    }

    /// Blocks until the client has events, and returns all of them. Empty: the client is closed and
    /// has released its files; calls without an answer will get none.
    #[must_use]
    pub fn next_news(&self) -> Vec<News> {
        self.shared.session.mailbox.take()
    }

    /// Answers [`News::TokenWanted`].
    pub fn give_token(&self, token: String) {
        self.shared.session.mailbox.give_token(&Ok(token));
    }

    /// Answers [`News::TokenWanted`] without a token. The client asks again later.
    pub fn deny_token(&self, reason: String) {
        self.shared.session.mailbox.give_token(&Err(reason));
    }

    /// Sets whether the app is in the foreground. If not, the client connects only for its calls.
    pub fn set_in_front(&self, is_in_front: bool) {
        self.shared.session.set_in_front(is_in_front);
    }

    /// Lets the client check its connection, or connect, at once.
    pub fn network_changed(&self) {
        if let Some(client) = self.shared.session.running_client() {
            self.runtime
                .spawn(async move { client.network_changed().await });
        }
    }

    /// Sends what waits, for up to 10 seconds, and closes the client. With `erases_files`, then
    /// deletes all files of this user.
    pub fn shut_down(&self, erases_files: bool) {
        let session = self.shared.session.clone();
        // As a task, so that earlier calls begin first.
        self.runtime
            .spawn(async move { session.close(erases_files) });
    }
}

impl Bridge {
    fn start(
        &self,
        call: u64,
        work: impl Future<Output = Result<Answer>> + Send + 'static,
    ) -> std::result::Result<(), BridgeError> {
        let mailbox = self.shared.session.mailbox.clone();
        mailbox.begin_call()?;
        let ended = self.ended.clone();
        self.runtime.spawn(async move {
            let work = AssertUnwindSafe(work).catch_unwind();
            let Some(outcome) = ended.run_until_cancelled(work).await else {
                return;
            };
            let outcome = outcome.unwrap_or_else(|_| Err(Failure::bug("the call panicked")));
            mailbox.answer(
                call,
                outcome.unwrap_or_else(|failure| Answer::Failed { failure }),
            );
        });
        Ok(())
    }
}

impl Drop for Bridge {
    fn drop(&mut self) {
        if self.process == std::process::id() {
            self.shut_down(false);
        }
    }
}
