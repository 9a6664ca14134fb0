//! The purge after an erasure, which rewrites whole tables. Names and drafts are in rows that get
//! overwritten, and tracking each such write would add a cost to every message.

use std::sync::Arc;
use std::time::Duration;

use folkmoot_consensus::Sequencer;
use folkmoot_storage::{StoreError, Table, keys};
use folkmoot_wire::Fault;
use tokio::time::sleep;

use super::catch_up::{self, not_yet, store_fault};
use super::{TextPurge, purge_raft_log};

/// The tables that can contain personal data, besides those that every purge rewrites.
const TABLES: [Table; 5] = [
    Table::Rows,
    Table::Index,
    Table::Users,
    Table::Outbox,
    Table::Shards,
];
/// Grace period in which the other voters and the backup can fetch the commands that this node is
/// about to purge.
const GRACE: Duration = Duration::from_mins(2);

impl TextPurge {
    /// Brings all replicas up to date, purges their Raft logs, and rewrites all tables with
    /// personal data. This carries out [`Purges::purge_store`](crate::purges::Purges::purge_store).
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
            let rewrite = move || store.rewrite(table, &[keys::whole_table()]);
            self.blocking.on_store(rewrite).await?;
        }
        // The purges below also clear the list of recalls that were applied in the meantime. Record
        // the current Raft index, so that the next purge still removes their commands.
        for replica in self.shared.local_replicas.all() {
            self.record_applied_index(&replica)?;
        }
        // Run these purges last: each rewrite also drops the keys of earlier rewrites from
        // RocksDB's manifest.
        self.purge_entries().await?;
        self.purge_ranges().await.map(drop)
    }
}
