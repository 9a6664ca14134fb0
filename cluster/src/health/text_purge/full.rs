//! The purge after an erasure. Names and drafts are in rows that get overwritten, and a note for each
//! such write would cost every message. So this purge rewrites the tables with rows as a whole.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_consensus::Sequencer;
use folkmoot_storage::{StoreError, Table};
use folkmoot_wire::Fault;
use tokio::time::sleep;

use super::catch_up::{self, not_yet, store_fault};
use super::{TextPurge, purge_raft_log, whole_table};

/// The tables that can have something of a person, besides those that each purge rewrites.
const TABLES: [Table; 5] = [
    Table::Rows,
    Table::Index,
    Table::Users,
    Table::Outbox,
    Table::Shards,
];
/// Time in which the other voters and the backup get the commands that this node is about to purge.
const GRACE: Duration = Duration::from_mins(2);

impl TextPurge {
    /// Answers [`Purges::purge_store`](crate::purges::Purges::purge_store).
    pub(super) async fn purge_fully(&self) -> Result<(), Fault> {
        catch_up::with_all_shards(&self.shared).await?;
        let mut logs = Vec::new();
        for replica in self.shared.local_replicas.all() {
            logs.push((replica.raft.status().last_applied, replica));
        }
        sleep(GRACE.min(self.every / 2)).await;
        for (applied, replica) in logs {
            if !purge_raft_log(&replica, applied).await {
                let shard = replica.id;
                return Err(not_yet(format!(
                    "a voter or the backup still needs the commands of shard {shard}"
                )));
            }
        }
        let rewritten = self.rewrite_all().await;
        rewritten.map_err(|error| store_fault(&error))
    }

    async fn rewrite_all(&self) -> Result<(), StoreError> {
        for table in TABLES {
            let store = Arc::clone(&self.shared.store);
            let rewrite = move || store.rewrite(table, &[whole_table()]);
            self.blocking.on_store(rewrite).await?;
        }
        // The notes of later recalls go now, so the next purge must know of their commands.
        for replica in self.shared.local_replicas.all() {
            self.note_commands(&replica)?;
        }
        // These come last: each rewrite also drops the keys of earlier ones from RocksDB's manifest.
        self.purge_entries().await?;
        self.purge_ranges().await.map(drop)
    }
}
