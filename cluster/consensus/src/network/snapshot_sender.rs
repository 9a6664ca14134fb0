//! Sends a snapshot: first its manifest, then the chunks that the receiver lacks.

use std::io;
use std::sync::Arc;
use std::sync::atomic::Ordering;

use bytes::Bytes;
use folkmoot_storage::Read;
use openraft::errors::{NetworkError, RPCError, StreamingError, Unreachable};
use openraft::network::RPCTypes;
use openraft::raft::SnapshotResponse;

use crate::applier::{Snapshot, SnapshotData};
use crate::codec::damaged;
use crate::network::PeerClient;
use crate::port::{Range, StateOrigin};
use crate::snapshot::chunker::{Chunk, ChunkSizes, Chunker};
use crate::snapshot::delta::ChunkTally;
use crate::snapshot::manifest::{
    Description, Header, ManifestPart, Missing, PART_CHUNKS, encode_chunks,
};
use crate::snapshot::pages::{self, to_wire};
use crate::types::{SnapshotMeta, Types, Vote};
use crate::wire::{Kind, encode};

type Failed = StreamingError<Types>;
type Response = SnapshotResponse<Types>;

fn failed(error: io::Error) -> Failed {
    NetworkError::new(&error).into()
}

/// An error after which the engine waits before the next attempt.
fn backoff_error(why: &str) -> Failed {
    RPCError::from(Unreachable::from_string(why)).into()
}

/// The progress of a transfer.
struct OutgoingTransfer {
    step: Header,
    view: Arc<dyn Read>,
    /// All chunks that the manifest has listed so far.
    all: ChunkTally,
    /// The chunks that the receiver lacked, and that were read for sending.
    transferred: ChunkTally,
}

impl PeerClient {
    pub(crate) async fn send_snapshot(
        &self,
        vote: Vote,
        snapshot: Snapshot,
    ) -> Result<Response, Failed> {
        let SnapshotData::View { view, mut ranges } = snapshot.snapshot else {
            return Err(failed(damaged("a replica can send only its own state")));
        };
        ranges.retain(|(_, from, to)| from < to);
        let (shard, to) = (self.network.shard, self.to);
        let upto = snapshot.meta.last_log_id.map_or(0, |last| last.index);
        tracing::info!(
            %shard, %to, upto,
            "sending a snapshot: a node lacks entries that are purged from the log"
        );
        let mut sending = OutgoingTransfer {
            step: Header {
                vote,
                transfer: self.network.transfers.fetch_add(1, Ordering::Relaxed),
                number: 0,
            },
            view,
            all: ChunkTally::default(),
            transferred: ChunkTally::default(),
        };
        let sent = self.transfer(&mut sending, &ranges, snapshot.meta).await;
        let (transferred, all) = (sending.transferred, sending.all);
        match &sent {
            Ok(answer) if answer.vote == vote => {
                self.network.counters.lock().sent += 1;
                tracing::info!(
                    %shard, %to, chunks = transferred.chunks, of_chunks = all.chunks,
                    bytes = transferred.bytes, of_bytes = all.bytes,
                    "the node has installed the snapshot"
                );
            }
            Ok(_) => {
                tracing::info!(%shard, %to, "stopped sending a snapshot: another node has become the leader")
            }
            Err(error) => {
                tracing::warn!(%shard, %to, %error, "could not send a snapshot: trying again");
            }
        }
        sent
    }

    /// Runs the whole transfer: sends each part of the manifest and the chunks of it that the
    /// receiver lacks, and then asks the receiver to install the snapshot.
    async fn transfer(
        &self,
        sending: &mut OutgoingTransfer,
        ranges: &[Range],
        meta: SnapshotMeta,
    ) -> Result<Response, Failed> {
        let sizes = ChunkSizes::of(self.network.part_bytes);
        let mut chunker = Chunker::new(Arc::clone(&sending.view), ranges.to_vec(), sizes);
        let mut begin = Some(Description {
            meta,
            ranges: to_wire(ranges),
        });
        loop {
            let chunks = next_manifest_chunks(&mut chunker).await.map_err(failed)?;
            if chunks.is_empty() && begin.is_none() {
                break;
            }
            let part = ManifestPart {
                step: sending.step.clone(),
                begin: begin.take(),
                chunks: chunks.iter().map(Into::into).collect(),
            };
            let missing = self.send_manifest_part(&part).await?;
            sending.step.number += 1;
            for chunk in &chunks {
                sending.all.add(chunk.digest.bytes);
            }
            self.send_chunks(sending, &chunks, &missing).await?;
        }
        let install = encode(&sending.step);
        let deadline = self.network.install_deadline;
        let answer = self
            .ask(Kind::Install, RPCTypes::InstallSnapshot, install, deadline)
            .await?;
        Ok(answer)
    }

    /// Sends one part of the manifest, and returns which of its chunks the receiver lacks.
    async fn send_manifest_part(&self, part: &ManifestPart) -> Result<Missing, Failed> {
        let bytes = encode(part).map_err(failed)?;
        self.network.counters.lock().bytes_sent += bytes.len() as u64;
        let (action, deadline) = (RPCTypes::InstallSnapshot, self.network.call_deadline);
        Ok(self
            .ask(Kind::Manifest, action, Ok(bytes), deadline)
            .await?)
    }

    async fn send_chunks(
        &self,
        sending: &mut OutgoingTransfer,
        chunks: &[Chunk],
        missing: &Missing,
    ) -> Result<(), Failed> {
        let (mut pages, mut bytes) = (Vec::new(), 0);
        for (number, chunk) in chunks.iter().enumerate() {
            if missing.has(number) {
                let page = self.page(&sending.view, chunk)?;
                bytes += page.len();
                sending.transferred.add(page.len() as u64);
                pages.push((number as u32, page));
            }
            let full = bytes >= self.network.part_bytes;
            if full || (number + 1 == chunks.len() && !pages.is_empty()) {
                self.send_chunk_batch(&mut sending.step, &std::mem::take(&mut pages))
                    .await?;
                bytes = 0;
            }
        }
        Ok(())
    }

    /// Reads a chunk, after verifying it: corrupt state must not leave this node.
    fn page(&self, view: &Arc<dyn Read>, chunk: &Chunk) -> Result<Bytes, Failed> {
        let sound = self
            .network
            .inspector
            .inspect(&**view, &chunk.range, StateOrigin::Own);
        if let Err(error) = sound {
            self.network.counters.lock().refused += 1;
            tracing::error!(
                shard = %self.network.shard, to = %self.to, %error,
                "a snapshot chunk failed verification on this node: not sending the snapshot. Check the disk and memory of this machine"
            );
            return Err(backoff_error(&error.to_string()));
        }
        pages::read(&**view, &chunk.range).map_err(failed)
    }

    /// Sends `chunks` in one message. Each chunk is paired with its index in the current part of
    /// the manifest. Once the receiver has answered, increments the message number in `step`.
    async fn send_chunk_batch(
        &self,
        step: &mut Header,
        chunks: &[(u32, Bytes)],
    ) -> Result<(), Failed> {
        let message = encode_chunks(step, chunks);
        let len = message.as_ref().map_or(0, Bytes::len);
        self.network.counters.lock().bytes_sent += len as u64;
        let (action, deadline) = (RPCTypes::InstallSnapshot, self.network.call_deadline);
        let () = self.ask(Kind::Chunks, action, message, deadline).await?;
        step.number += 1;
        Ok(())
    }
}

/// Takes the chunks for the next part of the manifest. Empty after the last chunk.
async fn next_manifest_chunks(chunker: &mut Chunker) -> io::Result<Vec<Chunk>> {
    let mut chunks = Vec::new();
    while chunks.len() < PART_CHUNKS
        && let Some(chunk) = chunker.next()?
    {
        chunks.push(chunk);
        // A chunk may require many reads; let other tasks use this thread too.
        tokio::task::yield_now().await;
    }
    Ok(chunks)
}
