//! A store in a SQLite file: the outbox, the read positions, and everything that
//! the user has seen.

mod database;
mod expiry;
mod gaps;
mod log;
mod seal;
mod search;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, Sender, channel};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::{Contacts, GroupSummary, OwnStates, Responses};
use tokio::sync::oneshot;
use tracing::warn;

use super::{Archive, KeyStore, LocalStore, Record, Saved, StoreError};
use crate::core::messages::Message;
use crate::entry::Entry;
use crate::mutex::Mutex;
use database::{CONTACTS, Database, OWN, responses_name};

/// The default size of the file above which the oldest entries are deleted.
const MAX_BYTES: u64 = 500 * 1024 * 1024;
const MAX_AGE: Duration = Duration::from_secs(365 * 24 * 3600);

/// Work for the store's thread. Its argument is `None` while the store is closed.
type Job = Box<dyn FnOnce(&mut Option<Database>) + Send>;

/// The settings of a store.
#[derive(Debug, Clone)]
struct Settings {
    path: PathBuf,
    key: Option<[u8; 32]>,
    max_bytes: u64,
    max_age: Duration,
}

/// Keeps the outbox, the read positions and everything that the user has seen in
/// one file. With it, views and searches work without a connection, also after a
/// restart.
///
/// If the file cannot be used, the store works in memory and
/// [`Client::store_problem`](crate::Client::store_problem) has the reason. It
/// moves a damaged file away, and leaves one of a newer version alone. Only one
/// client at a time can use a file.
#[derive(Debug)]
pub struct SqliteStore {
    settings: Settings,
    worker: Arc<StoreWorker>,
}

/// The connection to the thread that owns the database.
#[derive(Debug)]
struct StoreWorker {
    jobs: Sender<Job>,
    /// The latest failure of the store, which [`Archive::problem`] reports.
    problem: Arc<Mutex<Option<StoreError>>>,
}

impl SqliteStore {
    /// A store in the file `path`, which is created if necessary. A file of
    /// [`FileStore`](crate::FileStore) is converted.
    pub fn new(path: impl AsRef<Path>) -> Self {
        let (jobs, waiting) = channel::<Job>();
        let work = move || {
            let mut database: Option<Database> = None;
            loop {
                let wait = database.as_ref().and_then(Database::until_next_expiry);
                match waiting.recv_timeout(wait.unwrap_or(Duration::MAX)) {
                    Ok(job) => job(&mut database),
                    Err(RecvTimeoutError::Timeout) => {
                        database.iter_mut().for_each(Database::delete_expired)
                    }
                    Err(RecvTimeoutError::Disconnected) => return,
                }
            }
        };
        let thread = std::thread::Builder::new().name("folkmoot-store".into());
        if let Err(error) = thread.spawn(work) {
            // Without the thread, every job fails, which its caller notices.
            warn!(%error, "cannot start the thread of the local store");
        }
        Self {
            settings: Settings {
                path: path.as_ref().to_owned(),
                key: None,
                max_bytes: MAX_BYTES,
                max_age: MAX_AGE,
            },
            worker: Arc::new(StoreWorker {
                jobs,
                problem: Arc::default(),
            }),
        }
    }

    /// Encrypts texts, names, keys and unsent messages with this key. An encrypted store has no
    /// search index, so searches read all messages. Always open the file with the same key.
    #[must_use]
    pub fn key(mut self, key: [u8; 32]) -> Self {
        self.settings.key = Some(key);
        self
    }

    /// Sets the size of the file above which the oldest entries are deleted. The
    /// default is 500 MB.
    #[must_use]
    pub fn max_bytes(mut self, bytes: u64) -> Self {
        self.settings.max_bytes = bytes;
        self
    }

    /// Sets the age above which entries are deleted. The default is a year.
    #[must_use]
    pub fn max_age(mut self, age: Duration) -> Self {
        self.settings.max_age = age;
        self
    }

    fn closed(&self) -> StoreError {
        StoreError::Failed {
            path: self.settings.path.display().to_string(),
        }
    }
}

impl Drop for SqliteStore {
    /// Closes the file, so that another client can use it.
    fn drop(&mut self) {
        let (done, wait) = channel();
        self.worker.send(Box::new(move |database| {
            *database = None;
            let _ = done.send(());
        }));
        // An error means that the thread has already ended.
        let _ = wait.recv();
    }
}

#[async_trait]
impl LocalStore for SqliteStore {
    async fn load(&mut self) -> Result<Saved, StoreError> {
        let settings = self.settings.clone();
        let problem = self.worker.problem.clone();
        let load = move |database: &mut Option<Database>| {
            *database = None;
            let (opened, trouble) = Database::open(settings)?;
            if let Some(error) = &trouble {
                warn!(%error, "the local store does not use its file, or lost a part of it");
            }
            *problem.lock() = trouble;
            Ok(database.insert(opened).saved().clone())
        };
        let loaded = self.worker.run(load).await;
        loaded.unwrap_or_else(|| Err(self.closed()))
    }

    async fn append(&mut self, records: Vec<Record>) -> Result<(), StoreError> {
        let problem = self.worker.problem.clone();
        let write = move |database: &mut Database| {
            if let Err(error) = database.write(records) {
                warn!(%error, "the local store cannot write: unsent messages are only in memory");
                *problem.lock() = Some(error);
            }
        };
        let written = self.worker.run_if_open(write).await;
        written.ok_or_else(|| self.closed())
    }

    async fn edges(&mut self) -> Vec<String> {
        self.worker.read(|database| Ok(database.edges())).await
    }

    async fn remember_edges(&mut self, edges: &[String]) {
        let edges = edges.to_vec();
        self.worker
            .post(move |database| database.remember_edges(&edges));
    }

    async fn pause(&mut self) {
        let pause = |database: &mut Database| database.is_paused = true;
        self.worker.run_if_open(pause).await;
    }

    fn resume(&mut self) {
        self.worker.post(|database| database.is_paused = false);
    }

    fn archive(&self) -> Option<Arc<dyn Archive>> {
        Some(self.worker.clone())
    }

    fn keys(&self) -> Option<Arc<dyn KeyStore>> {
        Some(Arc::new(SqliteKeyStore {
            worker: self.worker.clone(),
            closed: self.closed(),
        }))
    }
}

struct SqliteKeyStore {
    worker: Arc<StoreWorker>,
    /// The error to return once the store is closed.
    closed: StoreError,
}

#[async_trait]
impl KeyStore for SqliteKeyStore {
    async fn load(&self) -> Result<BTreeMap<String, Bytes>, StoreError> {
        let read = |database: &mut Database| {
            let keys = database.keys();
            keys.map_err(|error| database.failed("read its keys", &error))
        };
        let read = self.worker.run_if_open(read).await;
        read.unwrap_or_else(|| Err(self.closed.clone()))
    }

    async fn write(&self, changes: Vec<(String, Option<Bytes>)>) -> Result<(), StoreError> {
        let write = move |database: &mut Database| database.write_keys(changes);
        let written = self.worker.run_if_open(write).await;
        written.unwrap_or_else(|| Err(self.closed.clone()))
    }
}

impl StoreWorker {
    /// Runs `work` on the thread of the store, without waiting for it. A closed store skips it.
    fn post(&self, work: impl FnOnce(&mut Database) + Send + 'static) {
        let problem = self.problem.clone();
        self.send(Box::new(move |database| {
            with_file(database, &problem, |database| database.as_mut().map(work));
        }));
    }

    fn send(&self, job: Job) {
        // An error means that the thread did not start. Waiting callers notice.
        let _ = self.jobs.send(job);
    }

    /// Runs `work` on the thread of the store, and returns its result. Returns `None` if the thread
    /// is not running.
    async fn run<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Option<Database>) -> T + Send + 'static,
    ) -> Option<T> {
        let (reply, answer) = oneshot::channel();
        let problem = self.problem.clone();
        self.send(Box::new(move |database| {
            // The caller may have stopped waiting.
            let _ = reply.send(with_file(database, &problem, work));
        }));
        answer.await.ok()
    }

    /// Like `run`, but `work` gets the open database. Also returns `None` if the store is closed.
    async fn run_if_open<T: Send + 'static>(
        &self,
        work: impl FnOnce(&mut Database) -> T + Send + 'static,
    ) -> Option<T> {
        let work = |database: &mut Option<Database>| database.as_mut().map(work);
        self.run(work).await.flatten()
    }

    /// Runs a query on the thread of the store. Returns `T::default()` if the query fails or the
    /// store is closed.
    async fn read<T: Default + Send + 'static>(
        &self,
        work: impl FnOnce(&Database) -> rusqlite::Result<T> + Send + 'static,
    ) -> T {
        let read = |database: &mut Database| {
            let answer = work(&*database);
            answer
                .inspect_err(|error| warn!(%error, "the local store cannot read"))
                .ok()
        };
        self.run_if_open(read).await.flatten().unwrap_or_default()
    }
}

#[async_trait]
impl Archive for StoreWorker {
    fn keep(&self, entries: Vec<Entry>) {
        let problem = self.problem.clone();
        self.post(move |database| {
            if let Err(error) = database.keep(&entries) {
                let error = database.failed("write to it", &error);
                // Entries arrive often, so only the first error is logged.
                if problem.lock().is_none() {
                    warn!(%error, "the local store cannot keep messages");
                }
                *problem.lock() = Some(error);
            }
        });
    }

    fn forget(&self, group: GroupId) {
        self.post(move |database| {
            if let Err(error) = database.forget_history(&group) {
                warn!(%error, "the local store cannot delete a replaced history");
            }
        });
    }

    fn expire(&self, group: GroupId, floor: u64, keep_ms: u64) {
        self.post(move |database| {
            if let Err(error) = database.set_retention(&group, floor, keep_ms) {
                warn!(%error, "the local store cannot delete expired messages");
            }
        });
    }

    async fn unchecked(&self, group: GroupId, limit: usize) -> Vec<u64> {
        self.read(move |database| database.unchecked(&group, limit))
            .await
    }

    fn checked(&self, group: GroupId, seqs: Vec<u64>, recalled: Vec<Entry>) {
        self.post(move |database| {
            if let Err(error) = database.checked(&group, &seqs, &recalled) {
                warn!(%error, "the local store cannot delete recalled texts");
            }
        });
    }

    async fn page(&self, group: GroupId, before: Option<u64>, limit: usize) -> Vec<Entry> {
        self.read(move |database| database.page(group, before, limit))
            .await
    }

    async fn search(&self, text: &str, group: Option<GroupId>, limit: usize) -> Vec<Message> {
        let query = folkmoot_words::Query::parse(&folkmoot_wire::words::search_form(text));
        self.read(move |database| database.search(&query, group, limit))
            .await
    }

    fn keep_groups(&self, groups: Vec<GroupSummary>) {
        self.post(move |database| {
            database.schedule_preview_expiry(&groups);
            database.keep_groups(groups);
        });
    }

    async fn groups(&self) -> Vec<GroupSummary> {
        self.read(|database| Ok(database.groups())).await
    }

    fn keep_draft(&self, group: GroupId, text: Option<String>) {
        self.post(move |database| database.keep_draft(group, text));
    }

    async fn drafts(&self) -> Vec<(GroupId, String)> {
        self.read(Database::drafts).await
    }

    async fn keep_note_edits(&self, key: u64, edits: Option<Bytes>) {
        let problem = self.problem.clone();
        let write = move |database: &mut Database| {
            if let Err(error) = database.keep_note_edits(key, edits) {
                warn!(%error, "the local store cannot write: edits of a note are only in memory");
                *problem.lock() = Some(database.failed("write to it", &error));
            }
        };
        self.run_if_open(write).await;
    }

    async fn note_edits(&self) -> BTreeMap<u64, Bytes> {
        self.read(Database::note_edits).await
    }

    fn keep_own(&self, own: OwnStates) {
        self.post(move |database| database.cache(OWN, &own));
    }

    async fn own(&self) -> OwnStates {
        self.read(|database| Ok(database.own())).await
    }

    fn keep_responses(&self, group: GroupId, newest: Responses) {
        self.post(move |database| database.cache(&responses_name(group), &newest));
    }

    async fn responses(&self, group: GroupId) -> Responses {
        self.read(move |database| Ok(database.cached(&responses_name(group))))
            .await
    }

    fn keep_contacts(&self, contacts: Contacts) {
        self.post(move |database| database.cache(CONTACTS, &contacts));
    }

    async fn contacts(&self) -> Contacts {
        self.read(|database| Ok(database.cached(CONTACTS))).await
    }

    fn problem(&self) -> Option<StoreError> {
        self.problem.lock().clone()
    }
}

/// Runs `work`, after deleting expired messages. While the store is paused, opens the file before
/// `work` and closes it afterwards.
fn with_file<T>(
    database: &mut Option<Database>,
    problem: &Mutex<Option<StoreError>>,
    work: impl FnOnce(&mut Option<Database>) -> T,
) -> T {
    if let Some(Err(error)) = database.as_mut().map(Database::reopen) {
        *problem.lock() = Some(error);
    }
    database.iter_mut().for_each(Database::delete_expired);
    let result = work(database);
    if let Some(Err(error)) = database.as_mut().map(Database::close_if_paused) {
        warn!(%error, "the local store cannot close its file for the pause");
    }
    result
}
