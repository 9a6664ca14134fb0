//! What the calls of one client share.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_client::{Client, Code, Fault};
use tokio::sync::{Mutex, Semaphore, SemaphorePermit};

use crate::failure::{Failure, Result};
use crate::feeds::Feeds;
use crate::incoming::IncomingReaders;
use crate::presence::Watchers;
use crate::rows::Phase;
use crate::session::Session;

/// Maximum number of network calls at once; others wait. The Rust SDK allows 96, and readers need
/// some.
const CALLS_AT_ONCE: usize = 32;
/// Searches that ask the server at once. Further ones search only the device: they must not wait for
/// a turn, which calls keep while there is no connection.
const SEARCHES_AT_ONCE: usize = 8;
/// How long a call can wait for its turn, or for the first session of a new user.
const START_WAIT: Duration = Duration::from_secs(30);

pub(crate) struct Shared {
    pub(crate) session: Arc<Session>,
    pub(crate) feeds: Feeds,
    pub(crate) incoming: IncomingReaders,
    pub(crate) presence: Arc<Watchers>,
    /// Serializes changes of preferences, because each reads all of them and writes them back.
    pub(crate) preferences_order: Mutex<()>,
    pub(crate) searches: Semaphore,
    turns: Semaphore,
}

impl Shared {
    pub(crate) fn new(session: Arc<Session>) -> Self {
        Self {
            feeds: Feeds::new(session.clone()),
            incoming: IncomingReaders::new(session.settings.user_folder()),
            presence: Arc::default(),
            preferences_order: Mutex::default(),
            searches: Semaphore::new(SEARCHES_AT_ONCE),
            turns: Semaphore::new(CALLS_AT_ONCE),
            session,
        }
    }

    pub(crate) async fn client(&self) -> Result<Client> {
        self.in_time(self.session.client()).await
    }

    pub(crate) async fn turn(&self) -> Result<SemaphorePermit<'_>> {
        let turn = async {
            self.session.client().await?;
            self.turns.acquire().await.map_err(|_| Failure::closed())
        };
        self.in_time(turn).await
    }

    /// Runs `wait` with a timeout. If the client has no session by then, the error says why.
    pub(crate) async fn in_time<T>(&self, wait: impl Future<Output = Result<T>>) -> Result<T> {
        let outcome = tokio::time::timeout(START_WAIT, wait).await;
        outcome.unwrap_or_else(|_| {
            let reason = self.session.status.borrow().failure.clone();
            let detail = "the call could not begin in time, so it has changed nothing";
            Err(reason.unwrap_or_else(|| Fault::new(Code::Unavailable, detail).into()))
        })
    }

    pub(crate) async fn connected(&self) -> Result<()> {
        let mut status = self.session.status.subscribe();
        let settled = async {
            let now = status.wait_for(|now| matches!(now.phase, Phase::Online | Phase::Refused));
            let failure = now.await.map_err(|_| Failure::closed())?.failure.clone();
            failure.map_or(Ok(()), Err)
        };
        self.in_time(settled).await
    }

    /// Runs work that is of no use later. If the client is offline, drops it and returns `Ok`.
    pub(crate) async fn unless_offline(
        &self,
        work: impl Future<Output = Result<()>>,
    ) -> Result<()> {
        let mut status = self.session.status.subscribe();
        let offline = async { drop(status.wait_for(|now| now.phase == Phase::Waiting).await) };
        tokio::select! {
            biased;
            () = offline => Ok(()),
            outcome = self.in_time(work) => outcome,
        }
    }
}
