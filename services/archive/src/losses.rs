//! Finds the objects that the bucket has lost, and lets an operator give them up. The part then
//! gets a new object with blank entries, so that readers, exports and erasures can get past it. A
//! *part* is an archived range of a group's log. The *marker* is the object that identifies the
//! right bucket.

use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_backup::archive::{Missing, NamedPart, WAYS_BACK};
use folkmoot_cluster::Cluster;
use folkmoot_cluster::read::part_object;
use folkmoot_ports::archive::{ArchiveBucket, PartName, setting_of};
use folkmoot_ports::restored::check_live;
use folkmoot_ports::{ClockPort, ClusterPort, ReadPort, WritePort};
use folkmoot_wire::archive::Part;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{LogSlice, ReplacePart};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, entry};
use futures_util::future::join_all;
use tokio::time::timeout;

use super::bucket::Bucket;
use super::parts::{groups_of, parts_of};
use super::same_bucket::{self, no_bucket};
use super::usage::part_of;
use super::watch;

/// Maximum number of objects that a check loads concurrently.
const AT_ONCE: usize = 8;
/// How long an export waits to learn whether an object is lost.
const WAIT: Duration = Duration::from_secs(30);

/// Reads every object that a row names. With `accepts_loss`, gives up the missing and damaged ones;
/// but if the bucket lacks the marker, the first check only warns. Returns the number of objects
/// read, and the objects that were given up.
///
/// # Errors
///
/// `conflict`, which describes the loss. Other errors when the bucket or a shard does not respond,
/// which does not count as a loss. A retry continues the work.
pub async fn check(
    cluster: &Cluster,
    bucket: Option<&Bucket>,
    accepts_loss: bool,
) -> Result<(u64, Missing), Fault> {
    let placement = cluster.view.placement();
    let Some(setting) = setting_of(placement.state()) else {
        return Ok((0, Missing::default()));
    };
    let bucket = bucket.ok_or_else(no_bucket)?;
    let lacks_marker = !bucket.has_marker(setting.marker).await?;
    if accepts_loss {
        check_live(placement.state())?;
    }
    let gives_up = accepts_loss && bucket.may_give_up(setting.marker).await?;
    if gives_up {
        // Do this even if the bucket has the marker, because an outdated copy of the bucket has it
        // too.
        same_bucket::adopt(cluster, bucket, setting.marker).await?;
    }
    let (shards, mut groups) = (Vec::from_iter(placement.shards()), BTreeSet::new());
    for shard in shards {
        groups.extend(groups_of(cluster, shard).await?);
    }
    let (mut objects, mut missing) = (0, Missing::default());
    for group in groups {
        for parts in parts_of(cluster, group).await?.chunks(AT_ONCE) {
            let mut reads = Vec::new();
            for part in parts {
                reads.push(bucket.verified(part));
            }
            for (part, read) in parts.iter().zip(join_all(reads).await) {
                objects += 1;
                if read?.is_none() && (!gives_up || give_up(cluster, bucket, part).await?) {
                    missing.add(part);
                }
            }
        }
    }
    watch::compare_everywhere(cluster).await;
    if !gives_up && (missing.objects > 0 || lacks_marker) {
        if lacks_marker {
            bucket.note_warning();
        }
        let what = match missing.objects {
            0 => "the marker of the archive, and so takes no new objects".to_owned(),
            _ if lacks_marker => format!(
                "the marker of the archive, so it may be the wrong bucket. It also lacks {missing}"
            ),
            _ => missing.to_string(),
        };
        let again = if accepts_loss { " again" } else { "" };
        let detail = format!("the bucket lacks {what}. {WAYS_BACK}{again}");
        return Err(Fault::new(Code::Conflict, detail));
    }
    Ok((objects, missing))
}

/// Returns the first part that ends after the seq `after`, but only if the bucket confirms that its
/// object is missing or damaged.
pub async fn lost_part(
    port: &dyn ClusterPort,
    bucket: &Bucket,
    group: GroupId,
    after: u64,
) -> Option<Part> {
    let rows = port.rows(
        group,
        Some(RowKind::Part),
        RowKey::Part(after).to_bytes(),
        1,
    );
    let row = rows.await.ok()?.0.into_iter().next()?;
    let part = part_of(row.clone())?;
    let named = NamedPart::of(group, &RowKey::Part(part.last), row)?;
    let read = timeout(WAIT, bucket.verified(&named)).await;
    matches!(read, Ok(Ok(None))).then_some(part)
}

async fn part_at(cluster: &Cluster, group: GroupId, last: u64) -> Result<Option<Part>, Fault> {
    let row = cluster.cluster_port.row_at_home(group, RowKey::Part(last));
    Ok(row.await?.and_then(part_of))
}

/// Replaces the lost object of a part with one that has blank entries. Returns false if the part no
/// longer refers to the lost object.
async fn give_up(cluster: &Cluster, bucket: &Bucket, lost: &NamedPart) -> Result<bool, Fault> {
    let (port, group, last) = (&*cluster.cluster_port, lost.name.group, lost.name.last);
    let part = part_at(cluster, group, last).await?;
    let Some(part) = part.filter(|part| part.value.object == lost.name.object) else {
        return Ok(false);
    };
    let slice = LogSlice {
        group: group.to_bytes(),
        chain_before: chain_at(cluster, group, part.after()).await?,
        entries: part.lost_entries(),
        ..LogSlice::default()
    };
    let bytes = part_object::encode(&slice).ok_or(Code::Internal)?;
    let mut id = [0; 16];
    port.random(&mut id);
    let name = PartName {
        group,
        last,
        object: Bytes::copy_from_slice(&id),
    };
    let size = bytes.len() as u32;
    bucket.put(&name, bytes.clone()).await?;
    if bucket.get(&name, size).await? != bytes {
        let detail = "the bucket alters its objects: nothing more was given up";
        return Err(Fault::new(Code::Unavailable, detail));
    }
    let replace = ReplacePart {
        last,
        old_object: part.value.object,
        object: name.object,
        hash: Bytes::copy_from_slice(blake3::hash(&bytes).as_bytes()),
        size,
        // The new object has no content up to the end of the part, so this makes the row forget the
        // part's files.
        floor_chain: part.value.chain,
        ..ReplacePart::default()
    };
    port.propose(group, Op::ReplacePart(replace)).await?;
    tracing::warn!(%group, last, "an operator has accepted the loss of archived messages");
    Ok(true)
}

/// Returns the chain hash after the entry `seq`, from which the next part continues. Clients
/// compare it with that of the preceding entry.
async fn chain_at(cluster: &Cluster, group: GroupId, seq: u64) -> Result<Bytes, Fault> {
    if seq == 0 {
        let placement = cluster.view.placement();
        let id = <[u8; 16]>::try_from(&placement.state().cluster[..]);
        let genesis = entry::genesis(&id.map_err(|_| Code::Internal)?, &group);
        return Ok(Bytes::copy_from_slice(&genesis));
    }
    if let Some(before) = part_at(cluster, group, seq).await? {
        return Ok(before.value.chain);
    }
    let head = cluster.cluster_port.confirmed_head(group).await?;
    let floor = head.and_then(|head| head.floor);
    let floor = floor.filter(|floor| floor.seq == seq);
    let changed = || Fault::new(Code::Busy, "the group is being cut: repeat the command");
    Ok(floor.ok_or_else(changed)?.chain)
}
