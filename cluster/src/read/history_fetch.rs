//! Fetches entries that are older than the local replica from the group's home. Concurrent requests
//! for the same block share one fetch.

use std::sync::Arc;

use folkmoot_ports::LogRange;
use folkmoot_replication::placement::Shard;
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{FetchLog, LogSlice, node_reply, node_request};
use folkmoot_wire::{GroupId, limits};
use futures_util::future::join_all;
use prost::Message;
use tokio::sync::watch;

use crate::read::entry_cache::MissingBlock;
use crate::read::read_router::ReadRouter;

impl ReadRouter {
    /// Reads a page that is older than the local replica, at least in part, by fetching its blocks
    /// into the cache. Returns `None` if that fails, or a block is too large for the cache.
    pub async fn older(
        self: &Arc<Self>,
        shard: &Shard,
        group: &GroupId,
        range: &LogRange,
    ) -> Option<LogPage> {
        let missing = self.read_locally(shard, group, |place| self.reads.missing(place, range));
        let mut pieces = missing.ok()?;
        if range.backward {
            pieces.reverse();
        }
        let mut pieces = pieces.into_iter();
        // The first block may already fill the page.
        if let Some(piece) = pieces.next() {
            self.await_block(shard, group, piece).await;
            let page = self.read_locally(shard, group, |place| self.reads.older(place, range));
            if let Ok(page) = page {
                return Some(page);
            }
        }
        join_all(pieces.map(|piece| self.await_block(shard, group, piece))).await;
        let page = self.read_locally(shard, group, |place| self.reads.older(place, range));
        page.ok()
    }

    /// Fetches a block, or waits for another task that is fetching it.
    async fn await_block(self: &Arc<Self>, shard: &Shard, group: &GroupId, piece: MissingBlock) {
        let key = (*group, piece.number);
        let mut fetched = {
            let mut history_fetches = self.history_fetches.lock();
            let begin = || {
                let (done, fetched) = watch::channel(());
                let (read_router, shard) = (Arc::clone(self), shard.clone());
                // A separate task, because others may still wait when the first caller gives
                // up.
                tokio::spawn(async move {
                    read_router.fetch_block(&shard, &key.0, &piece).await;
                    read_router.history_fetches.lock().remove(&key);
                    drop(done);
                });
                fetched
            };
            history_fetches.entry(key).or_insert_with(begin).clone()
        };
        // This ends when the sender is dropped.
        let _ = fetched.changed().await;
    }

    /// Fetches a block page by page, because its entries may be large.
    async fn fetch_block(&self, shard: &Shard, group: &GroupId, piece: &MissingBlock) {
        let invalidation_count = self.reads.invalidation_count();
        let mut all = LogSlice::default();
        let (mut after, mut bytes) = (piece.after, 0);
        while after + 1 < piece.before {
            let Some(slice) = self.fetch_page(shard, group, (after, piece.before)).await else {
                return;
            };
            after += slice.entries.len() as u64;
            bytes += slice.encoded_len();
            if all.chain_before.is_empty() {
                all.chain_before = slice.chain_before;
            }
            all.entries.extend(slice.entries);
            if bytes > limits::PIECE_BYTES {
                // The block is too large for the cache: each caller fetches its entries
                // directly.
                all.entries.clear();
                break;
            }
        }
        if !self.reads.learn(&shard.place(*group), piece, &all) {
            tracing::debug!(%group, after = piece.after, "the entries fetched for a block fail verification");
        }
        if self.reads.invalidation_count() != invalidation_count {
            // The home may have sent entries that were recalled since.
            self.reads.forget(group);
        }
    }

    /// Fetches one page of the entries between `after` and `before`. Returns `None` when no node
    /// can answer.
    async fn fetch_page(
        &self,
        shard: &Shard,
        group: &GroupId,
        (after, before): (u64, u64),
    ) -> Option<LogSlice> {
        let request = node_request::Request::FetchLog(FetchLog {
            group: group.to_bytes(),
            after,
            before,
            limit: limits::PAGE_ENTRIES,
            max_bytes: limits::PAGE_BYTES as u32,
            shard: shard.id.0,
            as_voter: true,
            with_archive: true,
            ..FetchLog::default()
        });
        match self.ask(shard, group, request).await {
            Ok(node_reply::Reply::Log(slice)) => Some(slice).filter(|s| !s.entries.is_empty()),
            _ => None,
        }
    }
}
