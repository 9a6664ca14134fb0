//! Starts imports and exports, and limits how many run at the same time. A *pack* is the ZIP
//! archive of people, groups and messages that imports read and exports write.

use std::collections::{BTreeMap, BTreeSet};
use std::io::{self, BufWriter, Write};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_api::PersonExports;
use folkmoot_ports::media::FileBytes;
use folkmoot_wire::limits::packs::{EXPORTS_AT_ONCE, OWN_EXPORTS_HOURLY, PATIENCE};
use folkmoot_wire::proto::{GroupValue, RetentionHold, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::stream::{self, StreamExt};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::io::AsyncWriteExt;
use tokio::sync::{Semaphore, mpsc};
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use utoipa::ToSchema;

use crate::export::{self, PersonOptions};
use crate::import::{self, Progress};
use crate::report::Report;
use crate::services::{Services, wait};
use crate::zip_output::ZipOutput;

const TOO_MANY_EXPORTS: &str = "too many exports run: try again later";
const HOUR_MS: u64 = 3_600_000;
/// Size of the chunks in which a download is streamed, in bytes.
const PIECE: usize = 64 * 1024;

/// The imports and exports of a node.
pub struct Packs {
    services: Arc<Services>,
    imports: Arc<Semaphore>,
    progress: Arc<Mutex<Progress>>,
    exports: Arc<Semaphore>,
    /// The current hour since 1970, and how many exports each user has begun in it.
    own_exports: Mutex<(u64, BTreeMap<UserId, u32>)>,
    /// The users who are currently downloading their own data.
    downloading: Arc<Mutex<BTreeSet<UserId>>>,
}

/// A guard that removes a user from [`Packs::downloading`] when it is dropped.
struct Downloading(UserId, Arc<Mutex<BTreeSet<UserId>>>);

impl Drop for Downloading {
    fn drop(&mut self) {
        self.1.lock().remove(&self.0);
    }
}

/// The limits for imports, and the progress of the running import.
#[derive(Debug, Serialize, Deserialize, ToSchema)]
#[schema(as = ImportProgress)]
pub struct ImportStatus {
    /// Maximum size of a file that the node accepts, in bytes.
    pub largest_file: u64,
    /// Retention deletes messages older than this time, in milliseconds since 1970. 0 means that it
    /// deletes nothing.
    pub kept_since_ms: u64,
    pub is_running: bool,
    /// Number of groups that the running import has read. `messages` is the number of messages that
    /// it has read.
    pub groups: u64,
    pub messages: u64,
}

impl Packs {
    #[must_use]
    pub fn new(services: Services) -> Self {
        Self {
            services: Arc::new(services),
            imports: Arc::new(Semaphore::new(1)),
            progress: Arc::default(),
            exports: Arc::new(Semaphore::new(EXPORTS_AT_ONCE)),
            own_exports: Mutex::default(),
            downloading: Arc::default(),
        }
    }

    #[must_use]
    pub fn import_status(&self) -> ImportStatus {
        let progress = *self.progress.lock();
        ImportStatus {
            largest_file: self.services.largest_file,
            kept_since_ms: import::kept_since_ms(&self.services, 0),
            is_running: self.imports.available_permits() == 0,
            groups: progress.groups,
            messages: progress.messages,
        }
    }

    /// Imports a pack. With `is_trial`, it is a dry run that only maps the people of the pack to
    /// users.
    ///
    /// # Errors
    /// `busy` while another import runs; when the pack is invalid, or a shard does not answer.
    /// What the import has added until then stays, and another run adds the rest.
    pub async fn import(&self, pack: FileBytes, is_trial: bool) -> Result<Report, Fault> {
        let turn = Arc::clone(&self.imports).try_acquire_owned();
        let turn = turn.map_err(|_| Fault::new(Code::Busy, "this node runs another import"))?;
        let (services, progress) = (Arc::clone(&self.services), Arc::clone(&self.progress));
        *progress.lock() = Progress::default();
        let pack = self.receive(pack).await.map_err(fault_of)?;
        let imported = spawn_blocking(move || {
            let _turn = turn;
            import::run(&services, pack, is_trial, &progress)
        });
        imported
            .await
            .map_err(|_| Code::Internal)?
            .map_err(fault_of)
    }

    async fn receive(&self, mut pack: FileBytes) -> anyhow::Result<std::fs::File> {
        let mut file = tokio::fs::File::from_std(self.services.temporary_file()?);
        let late = |_| Fault::new(Code::Invalid, "the pack did not arrive in time");
        while let Some(piece) = timeout(PATIENCE, pack.next()).await.map_err(late)? {
            file.write_all(&piece?).await?;
        }
        file.flush().await?;
        Ok(file.into_std().await)
    }

    /// Exports a group as a pack. The caller checks who may read it.
    ///
    /// # Errors
    /// `not_found`, or `busy` while too many exports run. A later failure ends the stream with an error.
    pub async fn export_group(&self, group: GroupId) -> Result<FileBytes, Fault> {
        let value = self.services.read_row(group, RowKey::Group).await?;
        let value: Option<GroupValue> = value.and_then(row::Value::content);
        if value.is_none_or(|value| value.deleted) || group.self_user().is_some() {
            return Err(Fault::new(Code::NotFound, "there is no such group"));
        }
        self.download(move |services, zip| export::group(services, zip, group))
    }

    /// Exports all that a legal hold covers as a pack. The caller checks who may read it.
    ///
    /// # Errors
    /// `busy` while too many exports run. A later failure ends the stream with an error.
    pub fn export_hold(&self, hold: RetentionHold) -> Result<FileBytes, Fault> {
        self.download(move |services, zip| export::hold(services, zip, &hold))
    }

    /// Exports the data of a person. The caller checks that the user exists, and who may read it.
    ///
    /// # Errors
    /// `busy` while too many exports run. A later failure ends the stream with an error.
    pub fn export_person(&self, user: UserId, options: PersonOptions) -> Result<FileBytes, Fault> {
        self.download(move |services, zip| export::person(services, zip, user, options))
    }

    /// Exports a user's own data at their request. A slow download occupies one of the few export
    /// permits, so each user may run only one, and one permit is reserved for operators and
    /// applications.
    ///
    /// # Errors
    /// `busy` or `too_many_requests`. A later failure ends the stream with an error.
    pub fn export_own(&self, user: UserId) -> Result<FileBytes, Fault> {
        let mut users = self.downloading.lock();
        if users.len() + 1 >= EXPORTS_AT_ONCE || !users.insert(user) {
            return Err(Fault::new(Code::Busy, TOO_MANY_EXPORTS));
        }
        drop(users);
        let downloading = Downloading(user, Arc::clone(&self.downloading));
        self.count_own_export(user)?;
        self.download(move |services, zip| {
            let _downloading = downloading;
            export::person(services, zip, user, PersonOptions::default())
        })
    }

    fn count_own_export(&self, user: UserId) -> Result<(), Fault> {
        let now_ms = self.services.cluster_port.wall_ms();
        let (hour, counts) = &mut *self.own_exports.lock();
        if std::mem::replace(hour, now_ms / HOUR_MS) != now_ms / HOUR_MS {
            counts.clear();
        }
        let count = counts.entry(user).or_default();
        if *count >= OWN_EXPORTS_HOURLY {
            let detail =
                format!("you can download your data {OWN_EXPORTS_HOURLY} times in an hour");
            return Err(
                Fault::new(Code::TooManyRequests, detail).retry_after(HOUR_MS - now_ms % HOUR_MS)
            );
        }
        *count += 1;
        Ok(())
    }

    fn download(
        &self,
        write: impl FnOnce(&Services, &mut ZipOutput) -> anyhow::Result<()> + Send + 'static,
    ) -> Result<FileBytes, Fault> {
        let turn = Arc::clone(&self.exports).try_acquire_owned();
        let turn = turn.map_err(|_| Fault::new(Code::Busy, TOO_MANY_EXPORTS))?;
        let services = Arc::clone(&self.services);
        let (sender, mut receiver) = mpsc::channel(2);
        let written = spawn_blocking(move || {
            let _turn = turn;
            let mut output = BufWriter::with_capacity(PIECE, Pieces(Some(sender)));
            let mut zip = ZipOutput::new(&mut output);
            let written = write(&services, &mut zip).and_then(|()| zip.finish());
            written.inspect_err(|error| tracing::warn!("an export has failed: {error:#}"))
        });
        let pieces = stream::poll_fn(move |context| receiver.poll_recv(context)).map(Ok);
        // End with an error, which aborts the connection. Otherwise the client would take a
        // truncated download for a complete one.
        let failure = stream::once(written).filter_map(|written| {
            let failed = !matches!(written, Ok(Ok(())));
            std::future::ready(failed.then(|| Err(Fault::from(Code::Unavailable))))
        });
        Ok(pieces.chain(failure).boxed())
    }
}

impl PersonExports for Packs {
    fn zip_of(&self, user: UserId) -> Result<FileBytes, Fault> {
        self.export_person(user, PersonOptions::default())
    }
}

/// Passes written bytes to the reader of a download. Holds `None` once the reader is gone.
struct Pieces(Option<mpsc::Sender<Bytes>>);

impl Write for Pieces {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let piece = Bytes::copy_from_slice(bytes);
        let sender = self.0.take();
        self.0 = sender.filter(|sender| wait(sender.send_timeout(piece, PATIENCE)).is_ok());
        match self.0 {
            Some(_) => Ok(bytes.len()),
            None => Err(io::Error::other("the reader has stopped")),
        }
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fn fault_of(error: anyhow::Error) -> Fault {
    let code = error.downcast_ref::<Fault>().map(|fault| fault.code);
    let code = code.filter(|code| code.temporary());
    Fault::new(code.unwrap_or(Code::Invalid), format!("{error:#}"))
}
