//! Finds the objects that the bucket has lost, and gives them up: the part then gets a new object
//! with blank entries, so that readers, exports and erasures get past it.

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

/// Objects that a check loads at the same time.
const AT_ONCE: usize = 8;
/// How long an export waits to learn whether an object is lost.
const WAIT: Duration = Duration::from_secs(30);

/// Reads every object that a row names. With `accepts_loss`, gives up the missing and damaged ones,
/// but the first check that misses the marker only warns. Returns the number of objects, and those
/// that it has given up.
///
/// # Errors
/// `conflict` names the loss. Others when the bucket or a shard does not answer, which is no loss.
/// A repetition continues.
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
        // Also with the marker, which an outdated copy of the bucket has too.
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
            bucket.note_doubt();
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

/// The first part that ends behind the seq `after`, if the bucket answers that it has lost its object.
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

/// Returns false if the part no longer has this object.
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
        // The object has nothing up to the end of the part, so the row forgets its files.
        floor_chain: part.value.chain,
        ..ReplacePart::default()
    };
    port.propose(group, Op::ReplacePart(replace)).await?;
    tracing::warn!(%group, last, "an operator has accepted the loss of archived messages");
    Ok(true)
}

/// The chain after `seq`, with which a part begins. Clients compare it with the entry before.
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
