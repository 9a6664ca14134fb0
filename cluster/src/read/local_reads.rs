//! Reads groups from the store of this node, for the edge and for other nodes. A *head* summarizes
//! the state of a group: its last entry, its version and the digest of its rows.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use bytes::Bytes;
use folkmoot_chat::ApplyError;
use folkmoot_ports::{
    FoundMembers, HeadCounters, MembersWanted, ReadState, Readers, ReadersWanted,
};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_replication::reconcile::{self, RowSums, SHAPE};
use folkmoot_storage::keys::slots::has_slot;
use folkmoot_storage::{
    ArchivedUnread, Direction, Keyspace, Place, Read, ReadersOf, Sorted, Store, StoreError, Table,
    archived_unread, find_readers, heads_named, inbox, keys, log, member_counts, members, mentions,
    readers, recalls, value,
};
use folkmoot_wire::proto::find_members::By;
use folkmoot_wire::proto::{
    CountReaders, CursorValue, FetchRows, FindMembers, FindReaders, GroupHead, GroupHeads,
    GroupKeysValue, Head, HomeState, Kind, ListGroupsOnNode, MemberPage, Moved, ReaderCounts,
    ReconcileRows, Row, RowDiff, RowPage, SealedEntry,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use prost::Message;

use crate::read::damaged_logs::DamagedLogs;
use crate::read::entry_cache::EntryCache;
use crate::replica::change_feed::FeedEvent;
use crate::replica::slot_ownership::OwnedSlots;

/// Reads from the store of this node.
pub struct LocalReads {
    pub(crate) store: Arc<dyn Store>,
    sums: Arc<RowSums>,
    pub(super) cluster: [u8; 16],
    pub(super) cache: EntryCache,
    /// The local logs with corrupt entries.
    pub damaged: Arc<DamagedLogs>,
}

impl LocalReads {
    /// Reads from `store`.
    pub fn new(store: Arc<dyn Store>, sums: Arc<RowSums>, cluster: [u8; 16]) -> Self {
        Self {
            store,
            sums,
            cluster,
            cache: EntryCache::default(),
            damaged: Arc::default(),
        }
    }

    /// Forgets the cached entries of groups in which messages were recalled.
    pub(crate) fn forget_recalled(&self, event: FeedEvent<'_>) {
        let FeedEvent::Pushes(pushes) = event else {
            return self.cache.clear();
        };
        for push in pushes {
            let recalls = |entry: &SealedEntry| entry.kind() == Kind::Recall;
            if push.entries.iter().any(recalls)
                && let Ok(group) = GroupId::from_slice(&push.group)
            {
                self.cache.forget(&group);
            }
        }
    }

    /// A counter that increases whenever cached entries are invalidated.
    pub(crate) fn invalidation_count(&self) -> u64 {
        self.cache.invalidation_count()
    }

    /// Forgets the cached entries of a group that no longer receives recalls.
    pub(crate) fn forget(&self, group: &GroupId) {
        self.cache.forget(group);
    }

    /// Returns where to redirect requests if, as far as this node knows, `shard` is not the group's
    /// home; otherwise `None`. `keeps` has the slots of this node's replica, which holds every
    /// group in those slots. Without a replica, a missing group proves nothing.
    ///
    /// # Errors
    /// When the store fails.
    pub fn moved(
        &self,
        shard: &Shard,
        group: &GroupId,
        keeps: Option<OwnedSlots>,
    ) -> Result<Option<Moved>, Fault> {
        let slots = keeps.map_or(shard.slots, |keeps| keeps.slots);
        if !shard.has_slot_of(group) || !has_slot(slots, group) {
            let child = shard.child.map_or(0, |child| child.0);
            return Ok(Some(Moved {
                shard: child,
                epoch: 0,
            }));
        }
        if keeps.is_none_or(|keeps| keeps.moves) {
            let record =
                folkmoot_chat::home_record(&*self.store, shard.id, group).map_err(storage)?;
            if let Some(record) = record {
                return Ok(folkmoot_chat::away(&record));
            }
        }
        let stranger = keeps.is_some()
            && !shard.is_birth_shard_of(group)
            && self.head(&shard.place(*group))?.is_none();
        Ok(stranger.then(Moved::default))
    }

    /// Returns the epoch and phase of the group's home record in `shard`, and the newest seq that
    /// this node has.
    ///
    /// # Errors
    /// When the store fails.
    pub fn home(&self, shard: &Shard, group: &GroupId) -> Result<HomeState, Fault> {
        let home = folkmoot_chat::home_record(&*self.store, shard.id, group).map_err(storage)?;
        let home = home.unwrap_or_default();
        let head = self.head(&shard.place(*group))?;
        Ok(HomeState {
            epoch: home.epoch,
            phase: home.phase,
            held: head.map_or(0, |head| head.seq),
        })
    }

    /// The head of the local replica.
    ///
    /// # Errors
    /// When the store fails.
    pub fn head(&self, place: &Place) -> Result<Option<Head>, Fault> {
        Ok(self.full_head(place)?.map(Head::for_others))
    }

    /// The head of the local replica, including the entry at which the replica starts.
    pub(super) fn full_head(&self, place: &Place) -> Result<Option<Head>, Fault> {
        log::read_head(&place.keyspace(&*self.store), &place.group).map_err(storage)
    }

    /// Whether the replica has every entry that still exists. A missing replica counts as complete.
    ///
    /// # Errors
    /// When the store fails.
    pub fn has_all_entries(&self, place: &Place) -> Result<bool, Fault> {
        let head = self.full_head(place)?;
        Ok(head.is_none_or(|head| head.seq_before_first() == head.seq_before_stored()))
    }

    /// Reads one row.
    ///
    /// # Errors
    /// When the store fails.
    pub fn row(&self, place: &Place, key: &RowKey) -> Result<Option<Row>, Fault> {
        let key = keys::rows::key(&place.group, key);
        let found = place.keyspace(&*self.store).get(Table::Rows, &key);
        let found = found.map_err(storage)?;
        found
            .map(|bytes| value::decode_value(bytes).map_err(storage))
            .transpose()
    }

    /// Reads the row that says who has the keys of an encrypted conversation. Returns `None` if the
    /// row is missing here or cannot be read.
    pub(crate) fn group_keys(&self, place: &Place) -> Option<GroupKeysValue> {
        self.row(place, &RowKey::GroupKeys).ok()??.content()
    }

    /// Reads up to `limit` rows whose key starts with `prefix`, after the key `after`. Also returns
    /// the `after` for the next page, which is empty at the end.
    ///
    /// # Errors
    /// When the store fails.
    pub fn rows(
        &self,
        place: &Place,
        prefix: &[u8],
        after: &[u8],
        limit: u32,
    ) -> Result<(Vec<Row>, Bytes), Fault> {
        let (mut from, to) = keys::rows::prefix_range(&place.group, prefix);
        if !after.is_empty() {
            let mut last = place.group.as_bytes().to_vec();
            last.extend_from_slice(after);
            from = from.max(keys::successor(&last));
        }
        let limit = limit.clamp(1, limits::PAGE_ROWS) as usize;
        let mut pairs = place
            .keyspace(&*self.store)
            .scan(Table::Rows, &from, &to, limit, Direction::Forward)
            .map_err(storage)?;
        let mut bytes = 0;
        let full_at = pairs.iter().position(|(_, value)| {
            bytes += value.len();
            bytes >= limits::PAGE_ROWS_BYTES
        });
        let limit = full_at.map_or(limit, |last| last + 1);
        pairs.truncate(limit);
        let next = match pairs.last() {
            Some((key, _)) if pairs.len() == limit => key.slice(GroupId::LEN..),
            _ => Bytes::new(),
        };
        let rows = pairs
            .into_iter()
            .map(|(_, bytes)| value::decode_value(bytes).map_err(storage))
            .collect::<Result<_, _>>()?;
        Ok((rows, next))
    }

    /// Answers a request of another node for rows.
    ///
    /// # Errors
    /// When the store fails.
    pub fn fetch_rows(&self, place: &Place, fetch: &FetchRows) -> Result<RowPage, Fault> {
        // The head is read first, so the rows are at least as new as the head.
        let head = self.head(place)?;
        let (rows, next) = if fetch.key.is_empty() {
            self.rows(place, &[], &fetch.after_key, fetch.limit)?
        } else {
            let key = RowKey::from_slice(&fetch.key)
                .map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
            (self.row(place, &key)?.into_iter().collect(), Bytes::new())
        };
        Ok(RowPage {
            group: fetch.group.clone(),
            rows,
            next,
            head,
        })
    }

    /// Tells another node in which rows its replica differs from this one.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn reconcile(&self, place: &Place, asked: &ReconcileRows) -> Result<RowDiff, Fault> {
        let failed = |error: ApplyError| {
            tracing::error!(group = %place.group, %error, "cannot compute the checksums of rows");
            Fault::from(Code::Internal)
        };
        // The head is read first, so the rows are at least as new as the head.
        let head = self.head(place)?;
        loop {
            let diff = self.sums.with(place, |sums| {
                if sums.refresh(limits::ROW_SUM_READS)? {
                    return reconcile::answer(sums, &SHAPE, asked, head.clone()).map(Some);
                }
                Ok(None)
            });
            if let Some(diff) = diff.map_err(failed)? {
                return Ok(diff);
            }
            tokio::task::yield_now().await;
        }
    }
}

/// Logs a failure of the store, and returns it as an answer.
#[must_use]
pub fn storage(error: StoreError) -> Fault {
    tracing::error!(%error, "a read failed");
    Fault::new(Code::Internal, "cannot read the store")
}

impl LocalReads {
    /// Lists the heads of the groups that this node has, in the order of the store. Leaves out
    /// groups that are moving to or from their shard. A non-empty `name` restricts the list to
    /// groups with that name.
    ///
    /// # Errors
    /// When the store fails, or when `after` is not from an earlier answer.
    pub fn list(
        &self,
        placement: &Placement,
        list: &ListGroupsOnNode,
        name: &str,
    ) -> Result<GroupHeads, Fault> {
        let limit = list.limit.clamp(1, limits::PAGE_ROWS) as usize;
        let after = match list.after.len() {
            0 => None,
            _ => Some(after(&list.after)?),
        };
        let page = match name {
            "" => log::read_heads(&*self.store, after.as_ref(), limit),
            name => heads_named(&*self.store, name, after.as_ref(), limit),
        };
        let page = page.map_err(storage)?;
        let next = match page.last() {
            Some((last, _)) if page.len() == limit => last.key(),
            _ => Bytes::new(),
        };
        let mut heads = Vec::with_capacity(page.len());
        for (place, head) in page {
            let shard = placement.shard_of_slot(place.region, place.group.slot());
            let home = match shard {
                Some(shard) => self
                    .moved(shard, &place.group, Some(OwnedSlots::all_of(shard.slots)))?
                    .is_none(),
                None => true,
            };
            if home {
                heads.push(GroupHead {
                    group: place.group.to_bytes(),
                    head: Some(head.for_others()),
                    home: None,
                });
            }
        }
        Ok(GroupHeads { heads, next })
    }
}

/// Parses the page token of a list of groups into the last group of the previous page.
fn after(key: &Bytes) -> Result<Place, Fault> {
    match Place::split(key) {
        Ok((place, [])) => Ok(place),
        _ => Err(Fault::new(
            Code::Invalid,
            "`after` is not from an earlier answer",
        )),
    }
}

impl LocalReads {
    /// Reads a page of members.
    ///
    /// # Errors
    /// When the store fails.
    pub fn members(&self, place: &Place, wanted: &MembersWanted) -> Result<FoundMembers, Fault> {
        let limit = wanted.limit.clamp(1, limits::PAGE_ROWS) as usize;
        let (sorted, after) = (&wanted.sorted, &wanted.after);
        let (rows, next) = members(&*self.store, place, sorted, after, limit).map_err(storage)?;
        let by_role = member_counts(&*self.store, place).map_err(storage)?;
        Ok(FoundMembers {
            rows,
            next,
            by_role: by_role.to_vec(),
        })
    }

    /// Answers a request of another node for members.
    ///
    /// # Errors
    /// When the request has no order, or when the store fails.
    pub fn find_members(&self, place: &Place, find: FindMembers) -> Result<MemberPage, Fault> {
        let sorted = match find.by {
            Some(By::Role(role)) => u8::try_from(role)
                .map(Sorted::Role)
                .map_err(|_| Fault::new(Code::Invalid, format!("there is no role {role}")))?,
            Some(By::Nick(prefix)) => Sorted::Nick(prefix),
            Some(By::Banned(_)) => Sorted::Banned,
            None => {
                return Err(Fault::new(
                    Code::Invalid,
                    "the order is missing: by role or by nick",
                ));
            }
        };
        let wanted = MembersWanted {
            sorted,
            after: find.after,
            limit: find.limit,
        };
        Ok(self.members(place, &wanted)?.into())
    }

    /// Counts the members who have read each seq.
    ///
    /// # Errors
    /// `invalid` when there are too many seqs, and when the store fails.
    pub fn readers(&self, place: &Place, seqs: &[u64]) -> Result<Readers, Fault> {
        if seqs.len() > limits::RECEIPTS {
            let detail = format!("at most {} seqs in one request", limits::RECEIPTS);
            return Err(Fault::new(Code::Invalid, detail));
        }
        let by_seq = readers(&*self.store, place, seqs).map_err(storage)?;
        let members = member_counts(&*self.store, place).map_err(storage)?;
        Ok(Readers {
            by_seq,
            members: members.iter().sum(),
        })
    }

    /// Lists the members who have read an entry, or have not.
    ///
    /// # Errors
    /// `invalid` when the page token is forged, and when the store fails.
    pub fn find_readers(
        &self,
        place: &Place,
        wanted: &ReadersWanted,
    ) -> Result<FoundMembers, Fault> {
        let after = match wanted.after.len() {
            0 => None,
            _ => Some(UserId::from_slice(&wanted.after).map_err(|_| {
                Fault::new(Code::Invalid, "page is not a token of an earlier answer")
            })?),
        };
        let limit = wanted.limit.clamp(1, limits::PAGE_ROWS) as usize;
        let found = find_readers(&*self.store, place, wanted.of, after, limit);
        let (rows, next) = found.map_err(storage)?;
        Ok(FoundMembers {
            rows,
            next,
            by_role: Vec::new(),
        })
    }

    /// Answers a request of another node for the number of readers.
    ///
    /// # Errors
    /// As [`LocalReads::readers`].
    pub fn count_readers(
        &self,
        place: &Place,
        asked: &CountReaders,
    ) -> Result<ReaderCounts, Fault> {
        let Readers { by_seq, members } = self.readers(place, &asked.seqs)?;
        Ok(ReaderCounts {
            readers: by_seq,
            members,
        })
    }

    /// Answers a request of another node for a list of readers.
    ///
    /// # Errors
    /// As [`LocalReads::find_readers`].
    pub fn page_of_readers(&self, place: &Place, asked: FindReaders) -> Result<MemberPage, Fault> {
        let wanted = ReadersWanted {
            of: ReadersOf {
                seq: asked.seq,
                unread: asked.unread,
                as_shown: asked.as_shown,
            },
            after: asked.after,
            limit: asked.limit,
        };
        Ok(self.find_readers(place, &wanted)?.into())
    }
}

/// The only part of a cursor's `Row` that is needed here.
#[derive(Clone, PartialEq, prost::Message)]
struct CursorRow {
    #[prost(message, optional, tag = "4")]
    cursor: Option<CursorValue>,
}

impl LocalReads {
    /// Reads the heads of groups of one shard, and how far a user has read in each, in the order of
    /// `groups`. With `with_inbox`, also reads the user's inbox for each group.
    pub fn read_states<H: HeadCounters>(
        &self,
        shard: &Shard,
        user: &UserId,
        groups: &[GroupId],
        with_inbox: bool,
    ) -> Vec<Result<ReadState<H>, Fault>> {
        let keyspace = Keyspace::new(&*self.store as &dyn Read, shard.region);
        // The heads are read first. If the user's cursor advances in the meantime, it may be ahead
        // of the head, but is never outdated relative to it.
        let heads: Vec<Bytes> = groups.iter().map(keys::heads::key).collect();
        let heads = all::<H>(&keyspace, Table::Heads, &heads);
        let cursors = keys::rows::of_groups(groups, &RowKey::Cursor(*user));
        let cursors = all::<CursorRow>(&keyspace, Table::Rows, &cursors);
        let standings = heads.into_iter().zip(cursors).map(|(head, row)| {
            Ok(ReadState {
                head: head?.map(H::for_others),
                cursor: row?.and_then(|row| row.cursor),
                ..ReadState::default()
            })
        });
        let mut standings: Vec<Result<ReadState<H>, Fault>> = standings.collect();
        self.add_recalls(shard, groups, &mut standings);
        if !with_inbox {
            self.count_mentions(shard, user, groups, &mut standings);
        }
        let states = standings.into_iter().zip(groups).map(|(state, group)| {
            let (place, mut state) = (shard.place(*group), state?);
            let archived = self.add_archived(&place, user, &mut state)?;
            match with_inbox {
                true => self.add_inbox(&place, user, state, &archived),
                false => Ok(state),
            }
        });
        states.collect()
    }

    /// Adds the recalls and mentions among the unread entries that are in the archive to `state`.
    /// Returns what it found there, which the inbox needs too.
    fn add_archived<H: HeadCounters>(
        &self,
        place: &Place,
        user: &UserId,
        state: &mut ReadState<H>,
    ) -> Result<ArchivedUnread, Fault> {
        if !state.head.as_ref().is_some_and(H::was_archived) {
            return Ok(ArchivedUnread::default());
        }
        let head = self.full_head(place)?.unwrap_or_default();
        let reader = (user, state.cursor.map_or(0, |cursor| cursor.seq));
        let found = archived_unread(&*self.store, place, head, reader, &mut state.recalls);
        let found = found.map_err(storage)?;
        let mentions = state.mentions + found.mentions.len() as u64;
        state.mentions = mentions
            .min(limits::MENTIONS_KEPT as u64)
            .min(state.unread());
        Ok(found)
    }

    fn add_recalls<H: HeadCounters>(
        &self,
        shard: &Shard,
        groups: &[GroupId],
        standings: &mut [Result<ReadState<H>, Fault>],
    ) {
        let read = |behind: &[_]| recalls(&*self.store, behind);
        let set = |known: &mut ReadState<H>, found| known.recalls = found;
        complete(
            shard,
            groups,
            standings,
            ReadState::may_have_recalls,
            read,
            set,
        );
    }

    fn add_inbox<H: HeadCounters>(
        &self,
        place: &Place,
        user: &UserId,
        mut state: ReadState<H>,
        archived: &ArchivedUnread,
    ) -> Result<ReadState<H>, Fault> {
        let read_to = state.cursor.map_or(0, |cursor| cursor.seq);
        let has_at_all = state.head.as_ref().is_some_and(|head| head.at_all() > 0);
        let found = inbox(&*self.store, place, *user, read_to, has_at_all, archived);
        let found = found.map_err(storage)?;
        let mentions = found.as_ref().map_or(0, |inbox| inbox.unread_mentions);
        state.mentions = u64::from(mentions).min(state.unread());
        state.inbox = found.map(Box::new);
        Ok(state)
    }

    fn count_mentions<H: HeadCounters>(
        &self,
        shard: &Shard,
        user: &UserId,
        groups: &[GroupId],
        standings: &mut [Result<ReadState<H>, Fault>],
    ) {
        let read = |behind: &[_]| mentions(&*self.store, user, behind);
        // Entries that arrived between the two reads do not count as unread yet.
        let set = |known: &mut ReadState<H>, count| known.mentions = known.unread().min(count);
        complete(shard, groups, standings, |_| true, read, set);
    }
}

/// Fills in one more field of each read state that has unread entries and passes `is_wanted`.
/// `read` fetches the values for all their cursors in one batch, and `set` stores each value.
fn complete<H: HeadCounters, T>(
    shard: &Shard,
    groups: &[GroupId],
    standings: &mut [Result<ReadState<H>, Fault>],
    is_wanted: impl Fn(&ReadState<H>) -> bool,
    read: impl FnOnce(&[(Place, u64)]) -> Vec<Result<T, StoreError>>,
    set: impl Fn(&mut ReadState<H>, T),
) {
    let (mut unread, mut behind) = (Vec::new(), Vec::new());
    for (standing, group) in standings.iter_mut().zip(groups) {
        if let Ok(known) = standing
            && known.unread() > 0
            && is_wanted(known)
        {
            let cursor = known.cursor.as_ref().map_or(0, |cursor| cursor.seq);
            behind.push((shard.place(*group), cursor));
            unread.push(standing);
        }
    }
    for (standing, found) in unread.into_iter().zip(read(&behind)) {
        match (&mut *standing, found) {
            (Ok(known), Ok(found)) => set(known, found),
            (_, Err(error)) => *standing = Err(storage(error)),
            (Err(_), Ok(_)) => {}
        }
    }
}

/// Reads and decodes the values of keys.
fn all<M: Message + Default>(
    keyspace: &Keyspace<&dyn Read>,
    table: Table,
    keys: &[Bytes],
) -> Vec<Result<Option<M>, Fault>> {
    let found = keyspace.get_many(table, keys);
    let read = |bytes: Result<Option<Bytes>, StoreError>| {
        bytes.and_then(|bytes| bytes.map(value::decode_value).transpose())
    };
    let values = found.into_iter().map(read);
    values.map(|value| value.map_err(storage)).collect()
}
