//! Reads rows, members and entries from the local replica or from the home.

use bytes::Bytes;
use folkmoot_ports::{
    FoundMembers, LogRange, MembersWanted, Readers, ReadersWanted, Sorted, is_member,
};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::find_members::By;
use folkmoot_wire::proto::{
    CountReaders, ExpiryCheck, FetchLog, FetchRows, FindMembers, FindReaders, Row, node_reply,
    node_request,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId};

use crate::cluster_port::{NodePort, RowsWanted};

/// Whether a fault means that the home is unreachable and the group has not moved. A local replica
/// may then answer instead.
pub(super) fn is_unreachable(fault: &Fault) -> bool {
    fault.code.temporary() && fault.code != Code::Moved
}

/// Reads a page of all member rows if the home has refused to list bans, and otherwise returns
/// `fault`. A node of release 58b039a has no index of bans. The callers pick the bans from the rows.
async fn fall_back_to_rows<F: Future<Output = Result<(Vec<Row>, Bytes), Fault>>>(
    wanted: &MembersWanted,
    fault: Fault,
    read: impl FnOnce(RowsWanted) -> F,
) -> Result<FoundMembers, Fault> {
    if fault.code != Code::Invalid || wanted.sorted != Sorted::Banned {
        return Err(fault);
    }
    let all = RowsWanted {
        kind: Some(RowKind::Member),
        after: wanted.after.clone(),
        limit: wanted.limit,
    };
    let (rows, next) = read(all).await?;
    Ok(FoundMembers {
        rows,
        next,
        by_role: Vec::new(),
    })
}

impl NodePort {
    /// Reads one row from the nearest replica. Never returns an older row than the local one.
    pub(crate) async fn row_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        key: RowKey,
    ) -> Result<Option<Row>, Fault> {
        let read_router = &self.read_router;
        let here =
            || read_router.read_locally(shard, group, |place| read_router.reads.row(place, &key));
        if read_router.is_up_to_date(shard, group)? {
            return here();
        }
        match read_router.ask_row(shard, group, &key).await {
            Err(fault)
                if is_unreachable(&fault) && read_router.has_usable_copy(shard, group)? =>
            {
                here()
            }
            answer => answer,
        }
    }

    /// Reads a page of a group's rows. Also returns the key after which the next page starts, which
    /// is empty after the last page.
    pub(crate) async fn rows_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        wanted: &RowsWanted,
    ) -> Result<(Vec<Row>, Bytes), Fault> {
        let prefix: Vec<u8> = wanted.kind.map(|kind| kind as u8).into_iter().collect();
        // The store sorts rows by kind, so the rows of a kind start after the byte of the kind.
        let after_key = if wanted.after.is_empty() {
            Bytes::from(prefix.clone())
        } else {
            wanted.after.clone()
        };
        let request = node_request::Request::FetchRows(FetchRows {
            group: group.to_bytes(),
            after_key,
            limit: wanted.limit,
            shard: shard.id.0,
            as_voter: true,
            ..FetchRows::default()
        });
        let read_router = &self.read_router;
        let page = match read_router.from_home(shard, group, request).await? {
            None => {
                return read_router.read_locally(shard, group, |place| {
                    let (after, limit) = (&wanted.after, wanted.limit);
                    read_router.reads.rows(place, &prefix, after, limit)
                });
            }
            Some(node_reply::Reply::Rows(page)) => page,
            Some(_) => return Err(Code::Internal.into()),
        };
        let count = page.rows.len();
        let of_kind = page.rows.into_iter();
        let rows: Vec<Row> = of_kind.filter(|row| row.key.starts_with(&prefix)).collect();
        let next = if rows.len() == count {
            page.next
        } else {
            Bytes::new()
        };
        Ok((rows, next))
    }

    pub(crate) async fn members_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        wanted: &MembersWanted,
    ) -> Result<FoundMembers, Fault> {
        let request = node_request::Request::FindMembers(FindMembers {
            group: group.to_bytes(),
            shard: shard.id.0,
            as_voter: true,
            by: Some(match &wanted.sorted {
                Sorted::Role(role) => By::Role((*role).into()),
                Sorted::Nick(prefix) => By::Nick(prefix.clone()),
                Sorted::Banned => By::Banned(true),
            }),
            after: wanted.after.clone(),
            limit: wanted.limit,
        });
        let read_router = &self.read_router;
        let reply = match read_router.from_home(shard, group, request).await {
            Ok(reply) => reply,
            Err(fault) => {
                let read = |all: RowsWanted| async move { self.rows_of(shard, group, &all).await };
                return fall_back_to_rows(wanted, fault, read).await;
            }
        };
        match reply {
            None => read_router.read_locally(shard, group, |place| {
                read_router.reads.members(place, wanted)
            }),
            Some(node_reply::Reply::Members(page)) => Ok(page.into()),
            Some(_) => Err(Code::Internal.into()),
        }
    }

    /// Reads a page of a group's log, locally or from other nodes. With `expiry`, hides the entries
    /// that have expired.
    pub(crate) async fn log_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        range: LogRange,
        expiry: Option<ExpiryCheck>,
    ) -> Result<LogPage, Fault> {
        let request = node_request::Request::FetchLog(FetchLog {
            group: group.to_bytes(),
            after: range.after,
            before: range.before,
            limit: range.limit,
            max_bytes: range.max_bytes as u32,
            backward: range.backward,
            reader: range.reader.map_or_else(Bytes::new, |user| user.to_bytes()),
            shard: shard.id.0,
            as_voter: true,
            late: false,
            with_archive: true,
            expiry,
        });
        let read_router = &self.read_router;
        let answer = match read_router.from_home(shard, group, request.clone()).await? {
            None => match self.local_log(shard, group, range, expiry.as_ref()).await {
                Err(fault) if self.should_ask_others(shard, group, &range, &fault).await? => {
                    // Prefer to fetch a whole block of older entries, unless a single entry is
                    // requested. Watchers have no `reader`, but page backward.
                    if fault.code == Code::NotHere
                        && (range.reader.is_some()
                            || (range.backward && range.limit > 1 && expiry.is_some()))
                        && !self.has_period(shard, group, expiry)?
                        && let Some(page) = read_router.older(shard, group, &range).await
                    {
                        return Ok(page);
                    }
                    match read_router.ask(shard, group, request).await {
                        Err(other) if is_unreachable(&other) => return Err(fault),
                        answer => answer?,
                    }
                }
                here => return here,
            },
            Some(answer) => answer,
        };
        match answer {
            node_reply::Reply::Log(slice) => Ok(slice.into()),
            _ => Err(Code::Internal.into()),
        }
    }

    async fn local_log(
        &self,
        shard: &Shard,
        group: &GroupId,
        range: LogRange,
        expiry: Option<&ExpiryCheck>,
    ) -> Result<LogPage, Fault> {
        let (read_router, reads) = (&self.read_router, &self.read_router.reads);
        let read = |archived: &mut _| {
            read_router.read_locally(shard, group, |place| match read_router.votes(shard.id) {
                true => reads.whole_log(place, &range, expiry, archived),
                false => reads.unexpired_log(place, range, expiry),
            })
        };
        self.archive.read(*group, read).await
    }

    /// Whether a retention period hides entries of the group. Only a replica that has the entries
    /// can tell which ones.
    fn has_period(
        &self,
        shard: &Shard,
        group: &GroupId,
        expiry: Option<ExpiryCheck>,
    ) -> Result<bool, Fault> {
        let reads = &self.read_router.reads;
        expiry.map_or(Ok(false), |check| {
            reads.has_period(&shard.place(*group), &check)
        })
    }

    /// The current time and retention limits, with which a read hides expired entries.
    pub(super) fn expiry_check(&self) -> ExpiryCheck {
        ExpiryCheck {
            now_ms: self.stamps.wall_ms(),
            limits: Some(self.view.placement().retention_limits()),
        }
    }

    /// Whether to ask other nodes after a local read has failed with `fault`. They may have entries
    /// that this disk has lost, and the home may know a new member whom the local replica does not
    /// know yet.
    async fn should_ask_others(
        &self,
        shard: &Shard,
        group: &GroupId,
        range: &LogRange,
        fault: &Fault,
    ) -> Result<bool, Fault> {
        match (fault.code, range.reader) {
            (Code::NotHere, _) => Ok(true),
            (Code::NotFound | Code::Banned, Some(reader)) => {
                let key = RowKey::Member(reader);
                let row = self.read_router.home_row(shard, group, &key).await?;
                let member = row.and_then(Row::content);
                Ok(member.is_some_and(|member| is_member(&member)))
            }
            _ => Ok(false),
        }
    }

    /// Counts the members who have read each of the entries `seqs`.
    pub(crate) async fn readers_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        seqs: &[u64],
    ) -> Result<Readers, Fault> {
        let request = node_request::Request::CountReaders(CountReaders {
            group: group.to_bytes(),
            shard: shard.id.0,
            as_voter: true,
            seqs: seqs.to_vec(),
        });
        let read_router = &self.read_router;
        match read_router.from_home(shard, group, request).await? {
            None => read_router
                .read_locally(shard, group, |place| read_router.reads.readers(place, seqs)),
            Some(node_reply::Reply::ReaderCounts(counts)) if counts.readers.len() == seqs.len() => {
                Ok(Readers {
                    by_seq: counts.readers,
                    members: counts.members,
                })
            }
            Some(_) => Err(Code::Internal.into()),
        }
    }

    pub(crate) async fn find_readers_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        wanted: &ReadersWanted,
    ) -> Result<FoundMembers, Fault> {
        let request = node_request::Request::FindReaders(FindReaders {
            group: group.to_bytes(),
            shard: shard.id.0,
            as_voter: true,
            seq: wanted.of.seq,
            unread: wanted.of.unread,
            as_shown: wanted.of.as_shown,
            after: wanted.after.clone(),
            limit: wanted.limit,
        });
        let read_router = &self.read_router;
        match read_router.from_home(shard, group, request).await? {
            None => read_router.read_locally(shard, group, |place| {
                read_router.reads.find_readers(place, wanted)
            }),
            Some(node_reply::Reply::Members(page)) => Ok(page.into()),
            Some(_) => Err(Code::Internal.into()),
        }
    }
}

#[cfg(test)]
mod tests;
