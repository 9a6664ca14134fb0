//! Detects clusters that were started from copies of the same data folders. They have the same id,
//! and would destroy each other's files and backup. So each *run* of a node (from a start to the
//! next stop) renews an object in the file storage and in the backup, and removes only the objects
//! of runs that its data folder remembers. Two objects for one node reveal a copy.
//!
//! An object is named `NODE-RUN`, and contains the number of its renewals. If that is higher than
//! the folder remembers, the run continued after the folder was copied.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_cluster::Cluster;
use folkmoot_data_folder::Folder;
use folkmoot_object_store::{Listed, ObjectError, Objects};
use folkmoot_ports::ClockPort;
use folkmoot_wire::NodeId;
use futures_util::TryStreamExt;
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::task::spawn_blocking;

use crate::calendar::DAY_MS;

/// The folder for the objects of runs, in the file storage and in the backup.
pub const FOLDER: &str = "runs";
/// The file in the data folder with its last runs.
pub const FILE: &str = "runs.json";
/// Maximum number of runs in `FILE`. It keeps several, because a storage that is failing can miss
/// several starts.
const RUNS_KEPT: usize = 32;

#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
struct Run {
    id: u64,
    renewals: u64,
}

/// The folder, in the file storage or in the backup, in which runs keep their objects.
pub(crate) struct Place<'a> {
    pub objects: &'a Objects,
    pub folder: String,
    /// A run counts as ended if its object has not been renewed for this long.
    pub silence: Duration,
    pub now_ms: u64,
}

/// The objects that reveal copies: those of every node that has more than one run in a place. The
/// object of this run is left out.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Copies {
    /// The objects of nodes that have two or more active runs.
    pub running: Vec<Listed>,
    /// The objects of runs that have ended, as when a folder was put back from a snapshot.
    pub stopped: Vec<Listed>,
}

/// This run of the node, and the earlier ones of its data folder.
pub struct Runs {
    folder: Folder,
    node: NodeId,
    id: u64,
    earlier: Vec<Run>,
    /// The number of renewals that is saved in the data folder, or 0 if this run is not saved there
    /// yet.
    saved: Mutex<u64>,
}

impl Runs {
    /// Begins a run of this node.
    pub fn of(cluster: &Cluster, folder: &Folder) -> Arc<Self> {
        let mut id = [0; 8];
        cluster.cluster_port.random(&mut id);
        Self::begin(folder.clone(), cluster.me(), u64::from_le_bytes(id))
    }

    fn begin(folder: Folder, node: NodeId, id: u64) -> Arc<Self> {
        let json = folder.read(FILE).unwrap_or_default();
        let mut earlier: Vec<Run> = serde_json::from_str(&json).unwrap_or_default();
        earlier.truncate(RUNS_KEPT - 1);
        Arc::new(Self {
            folder,
            node,
            id,
            earlier,
            saved: Mutex::new(0),
        })
    }

    /// Renews the object of this run, and looks for copies. Only a failure to read the place is an
    /// error: where writes fail, it must still be possible to free space.
    pub(crate) async fn renew(self: &Arc<Self>, place: &Place<'_>) -> Result<Copies, ObjectError> {
        let (mut others, earlier) = self.list(place).await?;
        // Write this run's object only if the earlier ones are deleted and the run is saved in the
        // data folder. Otherwise it would look like a copy.
        let mut is_clear = true;
        for object in earlier {
            is_clear &= place.objects.delete(&object.name).await.is_ok();
        }
        let (runs, own) = (Arc::clone(self), self.name(&place.folder, self.id));
        let renewals = spawn_blocking(move || runs.save()).await.unwrap_or(0);
        let is_written =
            is_clear && renewals > 0 && place.objects.put(&own, renewals.to_string()).await.is_ok();
        others.retain(|object| object.name != own);
        let copies = self.copies_in(&others, place.now_ms, place.silence);
        if copies == Copies::default() {
            // Delete objects that are more than a day old, because temporary nodes come and go.
            others.retain(|object| object.changed_ms + DAY_MS < place.now_ms);
            for object in others {
                let _ = place.objects.delete(&object.name).await;
            }
        } else if is_written {
            // List again, and use the new object's timestamp as the current time by the storage's
            // own clock.
            (others, _) = self.list(place).await?;
            let written = others.iter().position(|object| object.name == own);
            let now_ms = written.map_or(place.now_ms, |at| others.remove(at).changed_ms);
            return Ok(self.copies_in(&others, now_ms, place.silence));
        }
        Ok(copies)
    }

    /// Looks for copies, and changes nothing.
    pub(crate) async fn detect(&self, place: &Place<'_>) -> Result<Copies, ObjectError> {
        let (mut others, _) = self.list(place).await?;
        others.retain(|object| object.name != self.name(&place.folder, self.id));
        Ok(self.copies_in(&others, place.now_ms, place.silence))
    }

    /// Lists the objects in a place. The second list has those of this data folder's earlier runs,
    /// and the first list has all others.
    async fn list(&self, place: &Place<'_>) -> Result<(Vec<Listed>, Vec<Listed>), ObjectError> {
        let listed: Vec<Listed> = place.objects.list(&place.folder).try_collect().await?;
        let (mut others, mut earlier) = (Vec::new(), Vec::new());
        for object in listed {
            match self.is_earlier(place, &object.name).await? {
                true => earlier.push(object),
                false => others.push(object),
            }
        }
        Ok((others, earlier))
    }

    fn name(&self, folder: &str, run: u64) -> String {
        format!("{folder}/{}-{run:016x}", self.node.0)
    }

    /// Whether the object belongs to an earlier run of this data folder, and was not renewed more
    /// often than the folder remembers.
    async fn is_earlier(&self, place: &Place<'_>, name: &str) -> Result<bool, ObjectError> {
        let mut runs = self.earlier.iter();
        let Some(run) = runs.find(|run| self.name(&place.folder, run.id) == name) else {
            return Ok(false);
        };
        let content = match place.objects.get(name).await {
            Err(ObjectError::NotFound) => return Ok(true),
            content => content?,
        };
        let renewals = String::from_utf8_lossy(&content).parse::<u64>();
        Ok(renewals.is_ok_and(|renewals| renewals <= run.renewals))
    }

    /// Saves one more renewal in the data folder, and returns the saved number. If the write fails,
    /// as on a full disk, that is the old number.
    fn save(&self) -> u64 {
        let mut saved = self.saved.lock();
        let own = Run {
            id: self.id,
            renewals: *saved + 1,
        };
        let json = serde_json::to_vec(&[&[own], &self.earlier[..]].concat());
        if json.is_ok_and(|json| self.folder.write(FILE, &json).is_ok()) {
            *saved = own.renewals;
        }
        *saved
    }

    fn copies_in(&self, others: &[Listed], now_ms: u64, silence: Duration) -> Copies {
        let has_ended = |object: &Listed| {
            Duration::from_millis(now_ms.saturating_sub(object.changed_ms)) >= silence
        };
        let mut nodes: BTreeMap<u32, Vec<Listed>> = BTreeMap::new();
        for object in others {
            if let Some(node) = node_of(&object.name) {
                nodes.entry(node).or_default().push(object.clone());
            }
        }
        let mut copies = Copies::default();
        for (node, objects) in nodes {
            // This run counts even if it could not write.
            let own_runs = usize::from(node == self.node.0);
            if objects.len() + own_runs > 1 {
                let (stopped, running): (Vec<_>, Vec<_>) = objects.into_iter().partition(has_ended);
                copies.stopped.extend(stopped);
                if running.len() + own_runs > 1 {
                    copies.running.extend(running);
                }
            }
        }
        copies
    }
}

fn node_of(name: &str) -> Option<u32> {
    name.rsplit('/').next()?.split_once('-')?.0.parse().ok()
}
