//! Gives the blocking code of imports and exports access to the rest of the node.

use std::fs::File;
use std::io::BufWriter;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use anyhow::Context;
use bytes::Bytes;
use folkmoot_actions::access::{self, By, Change};
use folkmoot_outgoing::Caller;
use folkmoot_ports::{ClusterPort, GroupsWanted, LogRange, MediaService};
use folkmoot_sign_in::SignIn;
use folkmoot_wire::archive::Part;
use folkmoot_wire::limits::packs::PATIENCE;
use folkmoot_wire::proto::{EntryHeader, GroupValue, SealedEntry, command, row};
use folkmoot_wire::row::{RowKey, RowKind, RowValue};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::future::BoxFuture;
use tokio::runtime::Handle;
use tokio::time::{Instant, sleep};

use crate::format::{EXPORTED, key_of};

const PAUSE: Duration = Duration::from_millis(200);

type LostPart = Box<dyn Fn(GroupId, u64) -> BoxFuture<'static, Option<Part>> + Send + Sync>;

/// The parts of a node that imports and exports use.
pub struct Services {
    pub cluster_port: Arc<dyn ClusterPort>,
    pub media: Option<Arc<dyn MediaService>>,
    /// Takes a group and a seq, and finds the first archived part of the log that ends after that
    /// seq. Returns the part only if its object in the bucket is missing or damaged.
    pub lost_part: LostPart,
    pub sign_in: Arc<SignIn>,
    /// Downloads the files that an archive names.
    pub caller: Caller,
    /// The issuer of the application's tokens.
    pub realm: String,
    /// The folder for temporary files, which have no name and vanish when the process exits.
    pub folder: PathBuf,
    /// Maximum size of a file that the node accepts, in bytes.
    pub largest_file: u64,
}

/// Whether a reader gets the messages that have expired and are still stored.
#[derive(Clone, Copy)]
pub(crate) enum Expired {
    Hidden,
    Shown,
}

/// What a reader of a log does when an archived part is missing from the bucket, and no operator
/// has accepted the loss.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Lost {
    /// Continues with the placeholders of [`Part::lost_entries`].
    Replaced,
    /// Fails. The part may come back, and an import must not have added its messages a second time.
    Fails,
}

/// Retries a call while it fails with a temporary error, for at most `PATIENCE`.
pub(crate) async fn patiently<T, F>(call: impl Fn() -> F) -> Result<T, Fault>
where
    F: Future<Output = Result<T, Fault>>,
{
    let end = Instant::now() + PATIENCE;
    loop {
        match call().await {
            Err(fault) if fault.code.temporary() && Instant::now() < end => sleep(PAUSE).await,
            result => return result,
        }
    }
}

/// Blocks until a future completes. Call this only on a thread of `spawn_blocking`.
pub(crate) fn wait<T>(future: impl Future<Output = T>) -> T {
    Handle::current().block_on(future)
}

/// Returns the key by which an import recognises this entry in a log: see [`key_of`].
pub(crate) fn key_of_entry(header: &EntryHeader) -> u64 {
    match header.client_msg_id.last_chunk() {
        Some(key) if header.said_ms > 0 => u64::from_be_bytes(*key),
        _ => key_of(&format!("entry {:x}", header.id)),
    }
}

impl Services {
    /// Disables a person who has left the source.
    pub(crate) async fn disable(&self, user: UserId) -> Result<(), Fault> {
        let cluster_port = &*self.cluster_port;
        patiently(|| access::change(cluster_port, user, Change::Disable, By::Application)).await
    }

    /// The name of this cluster as the source of the packs that it exports. A restored cluster
    /// keeps it.
    pub(crate) fn source(&self) -> String {
        format!("{EXPORTED}{}", self.cluster_port.cluster())
    }

    /// How long the operator lets groups keep messages, in milliseconds; 0: for ever.
    pub(crate) fn keep_ms(&self) -> u64 {
        self.cluster_port.placement().retention_limits().keep_ms
    }

    pub(crate) fn temporary_file(&self) -> anyhow::Result<File> {
        tempfile::tempfile_in(&self.folder).context("cannot create a file in the data folder")
    }

    pub(crate) fn spool(&self) -> anyhow::Result<BufWriter<File>> {
        self.temporary_file().map(BufWriter::new)
    }

    pub(crate) async fn read_row(
        &self,
        group: GroupId,
        key: RowKey,
    ) -> Result<Option<row::Value>, Fault> {
        match patiently(|| self.cluster_port.row_at_home(group, key)).await {
            Err(fault) if fault.code == Code::NotFound => Ok(None),
            read => Ok(read?.and_then(|row| row.value)),
        }
    }

    pub(crate) fn row(&self, group: GroupId, key: RowKey) -> Result<Option<row::Value>, Fault> {
        wait(self.read_row(group, key))
    }

    /// The content of a row. A missing row has the default content.
    pub(crate) fn content<V: RowValue + Default>(
        &self,
        group: GroupId,
        key: RowKey,
    ) -> Result<V, Fault> {
        let row = self.row(group, key)?;
        Ok(row.and_then(row::Value::content).unwrap_or_default())
    }

    pub(crate) fn group(&self, group: GroupId) -> Result<Option<GroupValue>, Fault> {
        Ok(self
            .row(group, RowKey::Group)?
            .and_then(row::Value::content))
    }

    /// Proposes a command for a group, and blocks until it is committed.
    pub(crate) fn propose(&self, group: GroupId, op: &command::Op) -> Result<(), Fault> {
        wait(patiently(|| self.cluster_port.propose(group, op.clone()))).map(drop)
    }

    /// The rows of one kind, in the order of their keys.
    pub(crate) fn rows(&self, group: GroupId, kind: RowKind) -> Rows<'_> {
        Rows {
            services: self,
            group,
            kind,
            page: Vec::new().into_iter(),
            next: Some(Bytes::new()),
        }
    }

    /// Passes all ordinary groups of the cluster to `each`; with `users`, all self groups instead.
    pub(crate) fn each_group(
        &self,
        users: bool,
        mut each: impl FnMut(GroupId) -> anyhow::Result<()>,
    ) -> anyhow::Result<()> {
        let mut wanted = GroupsWanted::first_page(users);
        loop {
            let page = wait(patiently(|| self.cluster_port.scan_groups(&wanted)))?;
            for found in page.groups {
                each(GroupId::from_slice(&found.group)?)?;
            }
            if page.next.is_empty() {
                return Ok(());
            }
            wanted.from = page.next;
        }
    }

    /// Calls `each` for the entries after the seq `after`, except expired ones. Returns the seq of
    /// the newest entry at the time of the call.
    pub(crate) fn each_entry(
        &self,
        group: GroupId,
        after: u64,
        lost: Lost,
        mut each: impl FnMut(&EntryHeader, &SealedEntry) -> anyhow::Result<()>,
    ) -> anyhow::Result<u64> {
        self.each_page(group, after, Expired::Hidden, lost, |page| {
            page.iter()
                .try_for_each(|entry| each(&entry.decode_header()?, entry))
        })
    }

    /// Like `each_entry`, but passes a page of entries at a time, and can include expired ones.
    pub(crate) fn each_page(
        &self,
        group: GroupId,
        mut after: u64,
        expired: Expired,
        lost: Lost,
        mut each: impl FnMut(&[&SealedEntry]) -> anyhow::Result<()>,
    ) -> anyhow::Result<u64> {
        let head = wait(patiently(|| self.cluster_port.confirmed_head(group)))?;
        let last = head.map_or(0, |head| head.seq);
        while after < last {
            let range = LogRange::between(after, last + 1);
            let read = || async move {
                let page = match expired {
                    Expired::Hidden => self.cluster_port.log(group, range).await?,
                    Expired::Shown => self.cluster_port.stored_log(group, range).await?,
                };
                match page.slice.covers.map(|covers| covers.to) {
                    Some(end) if end > range.after => Ok((page, end)),
                    _ => Err(Fault::new(
                        Code::Unavailable,
                        "this copy of the log is behind the home",
                    )),
                }
            };
            let first = wait(read());
            if first.is_err()
                && lost == Lost::Replaced
                && let Some(part) = wait((self.lost_part)(group, after))
            {
                let passed = after.saturating_sub(part.after()) as usize;
                each(&Vec::from_iter(part.lost_entries().iter().skip(passed)))?;
                after = part.last;
                continue;
            }
            let (page, end) = match first {
                Ok(first) => first,
                Err(_) => wait(patiently(read))?,
            };
            each(&Vec::from_iter(page.entries()))?;
            after = end;
        }
        Ok(last)
    }
}

/// Reads rows page by page.
pub(crate) struct Rows<'a> {
    services: &'a Services,
    group: GroupId,
    kind: RowKind,
    page: std::vec::IntoIter<(RowKey, row::Value)>,
    /// The cursor for the next page; `None` after the last page.
    next: Option<Bytes>,
}

impl Iterator for Rows<'_> {
    type Item = Result<(RowKey, row::Value), Fault>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(row) = self.page.next() {
                return Some(Ok(row));
            }
            let after = self.next.take()?;
            let (port, group, kind) = (&self.services.cluster_port, self.group, self.kind);
            let read = || port.rows(group, Some(kind), after.clone(), limits::PAGE_ROWS);
            let (rows, next) = match wait(patiently(read)) {
                Ok(page) => page,
                Err(fault) => return Some(Err(fault)),
            };
            let rows = rows.into_iter();
            let rows =
                rows.filter_map(|row| Some((RowKey::from_slice(&row.key).ok()?, row.value?)));
            self.page = rows.collect::<Vec<_>>().into_iter();
            self.next = (!next.is_empty()).then_some(next);
        }
    }
}
