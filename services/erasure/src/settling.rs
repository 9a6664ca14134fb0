//! Removes the data of a region from this node once a jurisdiction forbids it here, and confirms
//! that in the meta shard. The meta shard keeps the list of work, so a node that was down or is
//! restarted simply begins again. This removal is called *settling* the region. *Abroad* means
//! outside the region's jurisdiction.
//!
//! The node also marks each such region in its own store. Without the mark, it purges itself even
//! if the meta shard does not ask: it has joined during the settling, or has an old data folder.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use folkmoot_replication::placement::Placement;
use folkmoot_storage::{Batch, Table, keys};
use folkmoot_wire::proto::{ConfirmSettled, meta_command::Op};
use folkmoot_wire::{Code, Fault, RegionId};
use parking_lot::Mutex;
use tokio::time::sleep;

use crate::host::Host;
use crate::local::{retry, store_fault};
use crate::raft_logs::RaftLogs;
use crate::records_abroad;

/// The longest pause after a failed step. A short `purge_every` shortens it.
const RETRY_MAX: Duration = Duration::from_mins(1);
/// Interval between checks whether the store has given a region up.
const CHECK_EVERY: Duration = Duration::from_millis(500);

/// The tables whose keys begin with a region, without those that a full purge rewrites as a whole.
const TABLES: [Table; 7] = [
    Table::Log,
    Table::Heads,
    Table::Dedup,
    Table::Inbox,
    Table::Mentions,
    Table::Related,
    Table::Gone,
];

/// The key in table Node that exists once no file of this node has data of the region, and no Raft
/// log can bring any.
fn mark_key(region: RegionId) -> Vec<u8> {
    format!("settled/{}", region.0).into_bytes()
}

/// This node's part in the settling of regions.
pub struct Settling {
    node: Arc<Host>,
    pub(crate) logs: RaftLogs,
    detail: Mutex<String>,
}

impl Settling {
    pub(crate) fn new(node: Arc<Host>) -> Self {
        let (logs, detail) = (RaftLogs::new(Arc::clone(&node)), Mutex::default());
        Self { node, logs, detail }
    }

    /// What this node does or waits for while it has a region to settle, as a text for operators.
    #[must_use]
    pub fn detail(&self) -> String {
        self.detail.lock().clone()
    }

    /// The regions that this node may not store, and of which its files have no remains.
    #[must_use]
    pub fn clean_regions(&self) -> Vec<RegionId> {
        let cluster = &self.node.cluster;
        let placement = cluster.view.placement();
        let forbidden = placement.forbidden_regions(cluster.me());
        forbidden.filter(|region| self.is_marked(*region)).collect()
    }

    fn is_marked(&self, region: RegionId) -> bool {
        let mark = self.node.cluster.store.get(Table::Node, &mark_key(region));
        matches!(mark, Ok(Some(_)))
    }

    /// The regions that count as settled although this node has not marked them.
    fn missed_regions(&self, placement: &Placement) -> Vec<RegionId> {
        let forbidden = placement.forbidden_regions(self.node.cluster.me());
        let settled = forbidden.filter(|region| !placement.is_settling(*region));
        settled.filter(|region| !self.is_marked(*region)).collect()
    }

    /// Settles each region that needs it. Runs until it is dropped.
    pub(crate) async fn run(&self) {
        let (view, me) = (&self.node.cluster.view, self.node.cluster.me());
        let mut changes = view.watch();
        if self.node.is_first_start {
            // A settling that began before this node joined cannot end without its answer, so a
            // region that has settled by now has never reached the new store.
            let settled = self.missed_regions(&view.placement());
            self.mark(&settled).await;
        }
        loop {
            let placement = view.placement();
            let (at_home, regions): (Vec<RegionId>, Vec<RegionId>) = placement
                .regions_to_settle(me)
                .partition(|region| placement.may_store(me, *region));
            if !at_home.is_empty() {
                // No node abroad is left to do this.
                self.purge_and_confirm(&at_home, false).await;
                continue;
            }
            let is_asked = !regions.is_empty();
            let regions = match is_asked {
                true => regions,
                false => self.missed_regions(&placement),
            };
            if regions.is_empty() {
                "it purges itself when the other nodes have settled"
                    .clone_into(&mut self.detail.lock());
                match changes.changed().await {
                    Ok(()) => continue,
                    Err(_) => return,
                }
            }
            // This node's own region may join the jurisdiction, and the data then stays.
            let is_abroad = |region: &RegionId| !view.placement().may_store(me, *region);
            let permitted =
                async { while regions.iter().all(is_abroad) && changes.changed().await.is_ok() {} };
            tokio::select! {
                () = self.settle(&regions, is_asked) => {}
                () = permitted => {}
            }
        }
    }

    /// Removes the data of these regions from this node: waits until its replicas and services have
    /// deleted the data, and then purges the remains from its files, once for all regions.
    /// `is_asked` says whether the meta shard waits for this node. If not, the other nodes have
    /// already purged their Raft logs.
    async fn settle(&self, regions: &[RegionId], is_asked: bool) {
        let memory = &self.node.cluster.memory;
        self.begin("its replicas move to nodes at home");
        while !regions.iter().all(|region| memory.keeps(*region)) {
            sleep(CHECK_EVERY).await;
        }
        if is_asked {
            self.purge_and_confirm(regions, true).await;
        } else {
            // This deletes this node's files of the records that have moved.
            self.move_records(regions).await;
            self.purge_this_node(regions).await;
            self.mark(regions).await;
        }
        tracing::info!(?regions, "this node has removed what may not rest here");
    }

    async fn purge_and_confirm(&self, regions: &[RegionId], is_abroad: bool) {
        self.move_records(regions).await;
        loop {
            if is_abroad {
                self.purge_this_node(regions).await;
            }
            let all_purged = || self.logs.require_all_purged();
            self.repeat("all nodes purge their Raft logs", all_purged)
                .await;
            // A node that learned of the jurisdiction late may have filed another report abroad.
            if !self.move_records(regions).await {
                break;
            }
        }
        if is_abroad {
            self.mark(regions).await;
        }
        for region in regions {
            self.repeat("it confirms", || self.confirm(*region)).await;
        }
    }

    async fn mark(&self, regions: &[RegionId]) {
        if !regions.is_empty() {
            let step = || std::future::ready(self.write_marks(regions));
            self.repeat("it records that it has no remains", step).await;
        }
    }

    fn write_marks(&self, regions: &[RegionId]) -> Result<(), Fault> {
        let (store, mut batch) = (&self.node.cluster.store, Batch::new());
        for region in regions {
            batch.put(Table::Node, mark_key(*region), vec![1_u8]);
        }
        store.write(batch).map_err(store_fault)?;
        store.sync().map_err(store_fault)
    }

    /// Moves these regions' reports and copies for legal holds home, and retries until that
    /// succeeds. Returns whether any evidence was erased abroad.
    async fn move_records(&self, regions: &[RegionId]) -> bool {
        let has_erased = AtomicBool::new(false);
        let step = || records_abroad::move_home(&self.node, regions, &has_erased);
        self.repeat("reports and copies for legal holds move home", step)
            .await;
        has_erased.load(Ordering::Relaxed)
    }

    async fn purge_this_node(&self, regions: &[RegionId]) {
        let (cluster, services) = (&self.node.cluster, &self.node.services);
        self.repeat("it hands its files over", || services.delete_files_abroad())
            .await;
        self.repeat("it rewrites its store", || self.rewrite(regions))
            .await;
        // This also waits until the homes have all tentative messages of this node.
        self.repeat("it purges its store", || cluster.purges.purge_store())
            .await;
        self.repeat("it purges its search index", || services.purge_search())
            .await;
    }

    fn begin(&self, step: &str) {
        tracing::info!(step, "removing data that belongs to another jurisdiction");
        step.clone_into(&mut self.detail.lock());
    }

    /// Repeats a step until it succeeds.
    async fn repeat<F: Future<Output = Result<(), Fault>>>(
        &self,
        what: &str,
        step: impl Fn() -> F,
    ) {
        self.begin(what);
        let longest = RETRY_MAX.min(self.node.cluster.purges.ask_every());
        retry("a jurisdiction", &self.detail, longest, step).await;
    }

    /// Rewrites the files that have keys of these regions.
    async fn rewrite(&self, regions: &[RegionId]) -> Result<(), Fault> {
        let store = Arc::clone(&self.node.cluster.store);
        let ranges: Vec<_> = regions.iter().copied().map(keys::region_range).collect();
        let rewrite =
            move || (TABLES.into_iter()).try_for_each(|table| store.rewrite(table, &ranges));
        let rewritten = tokio::task::spawn_blocking(rewrite).await;
        let rewritten = rewritten.map_err(|_| Code::Unavailable)?;
        rewritten.map_err(store_fault)
    }

    /// Confirms to the meta shard that this node has settled `region`. Then waits until this node's
    /// placement has the confirmation, because the node would otherwise purge again.
    async fn confirm(&self, region: RegionId) -> Result<(), Fault> {
        let cluster = &self.node.cluster;
        let settled = ConfirmSettled {
            node: cluster.me().0,
            region: region.0.into(),
        };
        let outcome = cluster.change_meta(Op::ConfirmSettled(settled)).await?;
        cluster.view.wait_for_version(outcome.version).await;
        Ok(())
    }
}
