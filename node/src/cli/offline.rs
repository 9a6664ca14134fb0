//! `node verify` and `node repair`: check and repair the data folder of a stopped node.

use std::collections::BTreeSet;

use anyhow::{Context, bail, ensure};
use clap::Subcommand;
use folkmoot_node_core::config::expand_home;
use folkmoot_replication::placement::Placement;
use folkmoot_storage::{Journal, Read, RocksOptions, RocksStore, Store, StoreError};
use folkmoot_wire::{NodeId, ShardId};
use serde_json::json;

use super::output::{end_progress, json_lines, note, out, progress, shell_word};
use super::table::{self, Column, text};
use folkmoot_cluster::replica::meta_shard::MetaShard;
use folkmoot_ops::inspect::{Found, Inspected};
use folkmoot_ops::repair::{
    Places, Repair, losses, losses_of_all, losses_of_journal, release, replace_all, trust,
};
use folkmoot_ops::{Folder, Identity};

const FOUND: &[Column<Found>] = &[
    ("shard", |row| text(&row.shard)),
    ("region", |row| text(&row.region)),
    ("votes", |row| text(&row.votes)),
    ("groups", |row| text(&row.groups)),
    ("entries", |row| text(&row.entries)),
    ("rows", |row| text(&row.rows)),
    ("Raft log entries", |row| text(&row.raft_entries)),
    ("damaged", |row| text(&row.wrong)),
];

#[derive(Subcommand)]
pub(super) enum Action {
    /// Check the data folder of a stopped node
    #[command(
        long_about = "Check the whole data folder of a stopped node: the checksums, the hash chain \
        and the state of each group, and the log of each replica. The command changes nothing. If \
        it finds damage, it fails and prints the command for the repair."
    )]
    #[group(skip)]
    Verify {
        /// Data folder of the stopped node
        #[arg(long, value_name = "DIR")]
        data: String,
    },
    /// Replace the damaged parts in the data folder of a stopped node
    #[command(
        long_about = "Replace the damaged parts in the data folder of a stopped node. The command \
        copies all intact data into a new store, and keeps the old store next to it. At its next \
        start, the node fetches the rest from the other nodes. The repair needs free disk space as \
        large as the store."
    )]
    #[group(skip)]
    Repair {
        /// Data folder of the stopped node
        #[arg(long, value_name = "DIR")]
        data: String,
        /// Drop damaged data even if no other node has a copy. Also let the node vote even if its
        /// folder is older than the last state that other nodes saw
        #[arg(long)]
        accept_loss: bool,
    },
}

/// The data folder of a stopped node.
struct Stopped {
    folder: Folder,
    identity: Identity,
}

impl Stopped {
    fn of(data: &str) -> anyhow::Result<Self> {
        let data = expand_home(data);
        let folder = Folder::new(&data);
        if !folder.exists()? {
            bail!("{} contains no node", data.display());
        }
        folder.check_access()?;
        let identity = folder.identity()?;
        Ok(Self { folder, identity })
    }

    /// Opens the store. The inner error is damage, which a repair can fix.
    fn open(&self) -> anyhow::Result<Result<RocksStore, String>> {
        self.unless_damaged(RocksStore::open_read_only(self.folder.store()))
    }

    fn unless_damaged<T>(
        &self,
        opened: Result<T, StoreError>,
    ) -> anyhow::Result<Result<T, String>> {
        match opened {
            Ok(opened) => Ok(Ok(opened)),
            Err(StoreError::Corrupt { detail } | StoreError::Io { detail, .. }) => Ok(Err(detail)),
            Err(error) => Err(error).with_context(|| self.folder.path().display().to_string()),
        }
    }

    /// The placement of the shards, as last known to this node.
    fn placement(&self, store: &RocksStore) -> anyhow::Result<Placement> {
        let meta = match MetaShard::stored(store) {
            Ok(Some(meta)) => meta,
            Ok(None) | Err(_) => self.folder.first_meta()?.unwrap_or_default(),
        };
        Ok(Placement::new(meta.into()))
    }

    fn inspect(
        &self,
        store: &RocksStore,
        journal: Option<&Journal>,
        placement: &Placement,
    ) -> anyhow::Result<Vec<Found>> {
        let inspected = Inspected {
            store,
            journal: journal.map_or(store as &dyn Read, |journal| journal),
            me: NodeId(self.identity.node),
            cluster: self.identity.cluster_bytes()?,
            placement,
        };
        let mut done = 0;
        let found = inspected.all(&mut |found, of| {
            done += 1;
            progress(&format!(
                "shard {}, {done} of {of}: {} groups, {} entries",
                found.shard, found.groups, found.entries
            ));
        });
        end_progress();
        Ok(found)
    }

    /// Handles the repair of a folder that is not damaged. If the node had stopped because another
    /// process used its node id, lets it start again. With `accept`, lets an outdated folder vote
    /// without asking the other nodes.
    fn settle(&self, json: bool, accept: bool, placement: &Placement) -> anyhow::Result<()> {
        let store = RocksStore::open(self.folder.store(), &RocksOptions::default())?;
        let was_replaced = release(&store)?;
        let was_older = accept && trust(&store, placement)?;
        store.close()?;
        let what = match (was_older, was_replaced) {
            (true, _) => {
                "the node will vote with the data in its folder, even if it had newer data before"
            }
            (false, true) => "the folder is not damaged, and the node may start again",
            (false, false) => "the folder is not damaged, and was not changed",
        };
        report(json, what, &[], None)
    }

    fn repair_with(&self) -> String {
        let data = shell_word(self.folder.path());
        format!("folkmoot node repair --data {data}")
    }
}

pub(super) fn run(json: bool, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Verify { data } => verify(json, &Stopped::of(&data)?),
        Action::Repair { data, accept_loss } => repair(json, &Stopped::of(&data)?, accept_loss),
    }
}

fn verify(json: bool, stopped: &Stopped) -> anyhow::Result<()> {
    let opened = match stopped.open()? {
        Ok(store) => stopped
            .unless_damaged(store.read_journal())?
            .map(|journal| (store, journal)),
        Err(why) => Err(why),
    };
    let (store, journal) = match opened {
        Ok(opened) => opened,
        Err(why) => {
            if json {
                json_lines(
                    &json!({ "opens": false, "why": why, "repair": stopped.repair_with() }),
                )?;
            }
            bail!(
                "cannot open the store ({why}). Repair it with `{}`",
                stopped.repair_with()
            );
        }
    };
    let found = stopped.inspect(&store, journal.as_ref(), &stopped.placement(&store)?)?;
    let wrong: Vec<&Found> = found.iter().filter(|found| found.wrong > 0).collect();
    if json {
        let repair = (!wrong.is_empty()).then(|| stopped.repair_with());
        json_lines(&json!({ "opens": true, "shards": found, "repair": repair }))?;
    } else {
        table::print(FOUND, &found)?;
        for found in &wrong {
            for problem in &found.problems {
                out!("shard {}: {problem}", found.shard)?;
            }
        }
    }
    if wrong.is_empty() {
        return Ok(());
    }
    let shards: Vec<String> = wrong.iter().map(|found| found.shard.to_string()).collect();
    bail!(
        "shard {} in this folder is damaged. Repair it with `{}`",
        shards.join(", "),
        stopped.repair_with()
    )
}

fn repair(json: bool, stopped: &Stopped, accept: bool) -> anyhow::Result<()> {
    stopped.folder.check_owner()?;
    let places = Places::of(&stopped.folder)?;
    let mut shards = Vec::new();
    match stopped.open()? {
        Err(why) => {
            let first = stopped.folder.first_meta()?;
            refuse_unaccepted_losses(&losses_of_all(&stopped.identity, first.as_ref()), accept)?;
            ensure!(
                !stopped.identity.founder,
                "this node has created the cluster, and would create it again with an empty store. If the other nodes work without it, let a new node join and decommission this one. Otherwise restore a backup"
            );
            note!("cannot open the store ({why}): replacing the whole store");
            replace_all(&places)?;
        }
        Ok(store) => {
            let placement = stopped.placement(&store)?;
            let opened = stopped.unless_damaged(store.read_journal())?;
            let journal = opened.as_ref().ok().and_then(Option::as_ref);
            let found = stopped.inspect(&store, journal, &placement)?;
            let damaged: BTreeSet<ShardId> = found
                .iter()
                .filter(|found| found.wrong > 0)
                .map(|found| ShardId(found.shard))
                .collect();
            if damaged.is_empty() && opened.is_ok() {
                drop(store);
                return stopped.settle(json, accept, &placement);
            }
            let mut lost = losses(&found);
            if let Err(why) = &opened {
                note!("cannot open the journal ({why}): leaving out the Raft logs of all shards");
                lost.extend(losses_of_journal(&found));
            }
            refuse_unaccepted_losses(&lost, accept)?;
            let meta = found
                .iter()
                .find(|found| ShardId(found.shard) == ShardId::META);
            ensure!(
                !meta.is_some_and(|meta| meta.wrong > 0 && meta.alone),
                "this folder has the only copy of the meta shard, which cannot be created again: restore a backup of the folder. Until then, the other nodes continue with the last state that they know"
            );
            shards = damaged.iter().map(|shard| shard.0).collect();
            let repair = Repair {
                old: &store,
                journal,
                is_journal_lost: opened.is_err(),
                me: NodeId(stopped.identity.node),
                placement: &placement,
                damaged: &damaged,
            };
            repair.run(&places, &mut |n| progress(&format!("{n} records copied")))?;
            end_progress();
        }
    }
    let aside = places.aside.display().to_string();
    report(
        json,
        "Start the node. It fetches the missing data from the other nodes, and votes again when it has caught up",
        &shards,
        Some(aside),
    )
}

fn refuse_unaccepted_losses(losses: &[String], accept: bool) -> anyhow::Result<()> {
    if losses.is_empty() || accept {
        return Ok(());
    }
    bail!(
        "this would lose data for ever: {}. Restore a backup of the folder if there is one, or repeat the command with --accept-loss",
        losses.join("; ")
    )
}

fn report(json: bool, what: &str, shards: &[u32], aside: Option<String>) -> anyhow::Result<()> {
    if json {
        return json_lines(&json!({ "done": what, "shards": shards, "aside": aside }));
    }
    if let Some(aside) = aside {
        out!("The old store is in {aside}. Delete it when the node works again")?;
    }
    out!("{what}")?;
    Ok(())
}
