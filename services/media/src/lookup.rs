//! Finds the record and the bytes of a file: on this node or in the bucket, or else on another
//! node. A *record* is a file's metadata. A node is *abroad* if it is outside the jurisdiction of
//! the file's group.

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_wire::proto::{
    DescribeObject, MediaRequest, ReadObject, StoredObject, media_reply, media_request,
};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ObjectId};
use futures_util::stream::{FuturesUnordered, StreamExt};
use moka::future::Cache;
use tokio::time::Instant;

use crate::Media;
use crate::checksums;
use crate::objects::{FRESH, RECORDS, STALE, missing};

pub(crate) type Reply = Result<media_reply::What, Fault>;

/// Another node that has a file, with the record that it has reported.
#[derive(Clone)]
pub(crate) struct Location {
    pub(crate) node: NodeId,
    /// The file's record on that node. It has no attachment if the node has deleted the file.
    pub(crate) record: Arc<StoredObject>,
    asked_at: Instant,
}

pub(crate) type Locations = Cache<ObjectId, Location>;

pub(crate) fn locations() -> Locations {
    let locations = Cache::builder().max_capacity(RECORDS);
    locations.time_to_live(STALE).build()
}

/// The error for a reply of the wrong kind from another node.
pub(crate) fn unexpected<T>(_: media_reply::What) -> Result<T, Fault> {
    Err(Fault::new(Code::Internal, "unexpected answer about a file"))
}

pub(crate) fn group_of(record: &StoredObject) -> Option<GroupId> {
    GroupId::from_slice(&record.group).ok()
}

fn out_of_reach() -> Fault {
    let detail = "the nodes that have this file cannot be reached now";
    Fault::new(Code::Unavailable, detail)
}

impl Media {
    /// Sends a request to another node. Does not wait for one that is known to be down.
    pub(crate) async fn ask(
        &self,
        node: NodeId,
        file: Option<&ObjectId>,
        what: media_request::What,
    ) -> Reply {
        if !self.cluster_port.is_alive(node) {
            return Err(Fault::new(
                Code::Unavailable,
                format!("node {node} is down"),
            ));
        }
        let request = MediaRequest {
            object: file.map(ObjectId::to_bytes).unwrap_or_default(),
            what: Some(what),
        };
        self.cluster_port.media(node, request).await
    }

    pub(crate) async fn ask_owner(&self, file: &ObjectId, what: media_request::What) -> Reply {
        self.ask(self.owner(file), Some(file), what).await
    }

    /// Has a node in the group's jurisdiction create a file, and tries the next one after a temporary
    /// failure. The request is about `file`, or else about a new id whose owner is that node. Returns
    /// that id and the answer.
    pub(crate) async fn ask_in_jurisdiction(
        &self,
        group: GroupId,
        file: Option<ObjectId>,
        what: media_request::What,
    ) -> Result<(ObjectId, media_reply::What), Fault> {
        let detail = "no node in the jurisdiction of this conversation can be reached now";
        let mut last = Fault::new(Code::Unavailable, detail);
        for node in self.possible_owners(group) {
            if !self.cluster_port.is_alive(node) {
                continue;
            }
            let file = file.unwrap_or_else(|| self.new_id_for(node));
            match self.ask(node, Some(&file), what.clone()).await {
                Err(fault) if fault.code.temporary() => last = fault,
                reply => return Ok((file, reply?)),
            }
        }
        Err(last)
    }

    /// Returns the record of a file, which may be out of date. Passing `group` reduces the number
    /// of nodes to ask.
    pub(crate) async fn record(
        &self,
        file: &ObjectId,
        group: Option<GroupId>,
    ) -> Result<Arc<StoredObject>, Fault> {
        if let Some(known) = self.records.known(file).await {
            return Ok(known);
        }
        let earlier = self.locations.get(file).await;
        if let Some(fresh) = earlier.as_ref().filter(|it| it.asked_at.elapsed() < FRESH) {
            return Ok(Arc::clone(&fresh.record));
        }
        let is_shared = self.records.objects.is_shared();
        if is_shared
            && !self.is_owner(file)
            && let Some(record) = self.withdrawal_at_owner(file, group).await
        {
            return Ok(record);
        }
        let fault = match self.record_here(file).await {
            Err(fault) if !is_shared || fault.code == Code::NotFound => fault,
            found => return found,
        };
        if self.records.was_deleted(file).await {
            return Err(missing());
        }
        let group = group.or_else(|| group_of(&earlier.as_ref()?.record));
        match self.locate(file, group).await {
            Ok(found) if found.record.attachment.is_some() => {
                self.locations.insert(*file, found.clone()).await;
                Ok(found.record)
            }
            Err(silence) if silence.code.temporary() => earlier.map(|it| it.record).ok_or(silence),
            _ => {
                self.locations.invalidate(file).await;
                Err(fault)
            }
        }
    }

    /// Reads a file's record from the bucket or from this node's folder, without asking other
    /// nodes.
    pub(crate) async fn record_here(&self, file: &ObjectId) -> Result<Arc<StoredObject>, Fault> {
        match (self.records.read(file).await, &self.before_bucket) {
            (Err(fault), Some(folder)) => folder.read(file).await.or(Err(fault)),
            (found, _) => found,
        }
    }

    /// Finds another node that has a file. `not_found` means that all nodes that should have it
    /// have answered that they do not.
    pub(crate) async fn locate(
        &self,
        file: &ObjectId,
        group: Option<GroupId>,
    ) -> Result<Location, Fault> {
        let (likely, others) = self.possible_holders(file, group);
        let mut fault = missing();
        for nodes in [&likely, &others] {
            let mut answers = FuturesUnordered::new();
            for &node in nodes {
                answers.push(async move { (node, self.describe_at(node, file).await) });
            }
            while let Some((node, answer)) = answers.next().await {
                match answer {
                    Ok(record) => {
                        let asked_at = Instant::now();
                        return Ok(Location {
                            node,
                            record,
                            asked_at,
                        });
                    }
                    Err(silence) if silence.code.temporary() && likely.contains(&node) => {
                        fault = out_of_reach();
                    }
                    Err(_) => {}
                }
            }
        }
        Err(fault)
    }

    /// Asks `node` for its record of the file.
    pub(crate) async fn describe_at(
        &self,
        node: NodeId,
        file: &ObjectId,
    ) -> Result<Arc<StoredObject>, Fault> {
        let what = media_request::What::Describe(DescribeObject {});
        match self.ask(node, Some(file), what).await? {
            media_reply::What::Object(record) => Ok(Arc::new(record)),
            other => unexpected(other),
        }
    }

    /// Reads a part of a file from an intact replica. Caches it, unless this node's folder has it
    /// or this node is abroad.
    pub(crate) async fn part(&self, file: ObjectId, number: u64) -> Result<Bytes, Fault> {
        let is_shared = self.records.objects.is_shared();
        if !is_shared && let Ok(bytes) = self.records.part(&file, number).await {
            return Ok(bytes);
        }
        let fetch = || async {
            let record = self.record(&file, None).await?;
            let source = self.locations.get(&file).await.map(|found| found.node);
            let bytes = self.fetch_part(&file, &record, number, source).await?;
            let permit = group_of(&record).and_then(|group| self.permit(group).ok());
            Ok::<_, Fault>((bytes, permit))
        };
        self.parts.get((file, number), fetch).await
    }

    /// Reads a part of a file from the bucket or this node's folder, without asking other nodes.
    pub(crate) async fn part_here(&self, file: &ObjectId, number: u64) -> Result<Bytes, Fault> {
        match (self.records.part(file, number).await, &self.before_bucket) {
            (Err(fault), Some(folder)) => folder.part(file, number).await.or(Err(fault)),
            (found, _) => found,
        }
    }

    /// Reads a part of a file from this node, else from `source`, else from any other node.
    /// `not_found` means that none has the part intact.
    pub(crate) async fn fetch_part(
        &self,
        file: &ObjectId,
        record: &StoredObject,
        number: u64,
        source: Option<NodeId>,
    ) -> Result<Bytes, Fault> {
        match self.part_here(file, number).await {
            Err(fault) if fault.code == Code::NotFound || !self.records.objects.is_shared() => {}
            found => return found,
        }
        let wanted = checksums::range(record, number)?;
        let what = media_request::What::Read(ReadObject {
            from: wanted.start,
            length: u32::try_from(wanted.end - wanted.start).unwrap_or(u32::MAX),
        });
        let (likely, others) = self.possible_holders(file, group_of(record));
        let rest = likely.iter().chain(&others).copied();
        let rest: Vec<NodeId> = rest.filter(|node| Some(*node) != source).collect();
        let mut fault = missing();
        for node in source.into_iter().chain(rest) {
            match self.ask(node, Some(file), what.clone()).await {
                Ok(media_reply::What::Bytes(bytes)) if checksums::fits(record, number, &bytes) => {
                    return Ok(bytes);
                }
                Err(silence) if silence.code.temporary() && !others.contains(&node) => {
                    fault = out_of_reach();
                }
                _ => {}
            }
        }
        Err(fault)
    }
}
