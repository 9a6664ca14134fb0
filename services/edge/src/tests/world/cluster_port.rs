//! Implements the cluster of the edge with the store of a [`World`].

use std::sync::Arc;
use std::sync::atomic::Ordering;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_actions::conversations::DataFilter;
use folkmoot_actions::people::faces;
use folkmoot_chat::{GROUP_KEY_REALM, directory_place};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::presence::{Answer, PresenceUpdate};
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{
    Direction, Place, Table, activities, find_readers, inbox, keys, log, member_counts, members,
    mentions, messages, readers, recalls, threads, value,
};
use folkmoot_wire::id::Class;
use folkmoot_wire::page::LogPage;
use folkmoot_wire::proto::{
    Activity, ActivityQuery, CallReply, CallRequest, ClaimGroupKey, Command, Covers, CursorBatch,
    GetMessages, Head, LogSlice, Messages, Outcome, ResolveUser, Resolved, Row, ScannedGroup,
    ScannedGroups, SealedEntry, StoredUser, Threads, Visit, Visited, command, outcome, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, RegionId, ShardId, Slot, UserId, entry};

use super::super::fixtures::EPOCH_MS;
use super::{CLUSTER, World};
use folkmoot_ports::{
    ClockPort, ClusterPort, DirectoryPort, EdgePort, FollowPort, FoundMembers, GroupsWanted,
    LogRange, MembersWanted, PeerPort, PlacementPort, Progress, ReadPort, ReadState, Readers,
    ReadersWanted, WritePort,
};

impl ClusterPort for World {}

impl ClockPort for World {
    fn stamp(&self) -> Result<Hlc, Fault> {
        if self.no_stamp.load(Ordering::SeqCst) {
            return Err(Code::StorageFailed.into());
        }
        let now = Hlc::from_parts(self.wall_ms(), 0).as_u64();
        self.stamps.fetch_max(now, Ordering::SeqCst);
        Ok(Hlc::from_u64(self.stamps.fetch_add(1, Ordering::SeqCst)))
    }

    fn wall_ms(&self) -> u64 {
        let awake_ms = self.start.elapsed().as_millis() as u64;
        EPOCH_MS + awake_ms + self.slept_ms.load(Ordering::SeqCst)
    }

    fn random(&self, out: &mut [u8]) {
        let count = self.random.fetch_add(1, Ordering::SeqCst).to_be_bytes();
        blake3::Hasher::new()
            .update(&count)
            .finalize_xof()
            .fill(out);
    }
}

impl PlacementPort for World {
    fn node(&self) -> NodeId {
        NodeId(1)
    }

    fn region(&self) -> String {
        "here".into()
    }

    fn cluster(&self) -> String {
        "03".repeat(16)
    }

    fn home_of(&self, group: &GroupId) -> Option<Shard> {
        self.placement.lock().birth_shard(group).cloned()
    }

    fn placement(&self) -> Arc<Placement> {
        Arc::clone(&self.placement.lock())
    }
}

#[async_trait]
impl WritePort for World {
    async fn propose_many(
        &self,
        group: GroupId,
        ops: Vec<command::Op>,
        _tentative: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        self.calls.lock().push(ops.len());
        self.wait().await;
        if let Some(fault) = self.fail.lock().take() {
            return vec![Err(fault); ops.len()];
        }
        let mut new_face = None;
        if let Some(user) = group.self_user()
            && faces::would_change(self, user, &ops).await
        {
            new_face = Some(user);
        }
        let command = |op| Command {
            group: group.to_bytes(),
            op: Some(op),
        };
        let outcomes = self.apply(ops.into_iter().map(command).collect());
        if let Some(user) = new_face
            && let Some(change) = faces::read_change(self, user).await
        {
            self.edge().face_changed(&change);
        }
        outcomes.into_iter().map(Ok).collect()
    }

    fn tentative(&self, group: &GroupId) -> Vec<SealedEntry> {
        self.tentative
            .lock()
            .get(group)
            .cloned()
            .unwrap_or_default()
    }

    fn move_cursor(&self, group: GroupId, user: UserId, progress: Progress) -> bool {
        if self.fail.lock().take().is_some() {
            return false;
        }
        let op = command::Op::Cursors(CursorBatch {
            changes: vec![progress.change_of(user)],
        });
        self.apply(vec![Command {
            group: group.to_bytes(),
            op: Some(op),
        }]);
        true
    }
}

#[async_trait]
impl DirectoryPort for World {
    fn known_user(&self, _: &str, subject: &str) -> Option<UserId> {
        self.users.lock().get(subject).copied()
    }

    async fn resolve_user(&self, realm: &str, subject: &str) -> Result<UserId, Fault> {
        self.wait().await;
        let mut unique = [0; 11];
        self.random(&mut unique);
        let candidate = UserId::new(RegionId(1), Slot(7), unique);
        let resolve = Command {
            group: Bytes::new(),
            op: Some(command::Op::ResolveUser(ResolveUser {
                realm: realm.to_owned(),
                subject: subject.to_owned(),
                candidate: candidate.to_bytes(),
                ..ResolveUser::default()
            })),
        };
        match self.apply(vec![resolve]).pop().unwrap().result {
            Some(outcome::Result::Resolved(resolved)) => {
                let user = UserId::from_slice(&resolved.user).unwrap();
                self.users.lock().insert(subject.to_owned(), user);
                Ok(user)
            }
            _ => Err(Code::Internal.into()),
        }
    }

    async fn scan_groups(&self, wanted: &GroupsWanted) -> Result<ScannedGroups, Fault> {
        let mut groups = Vec::new();
        for (Place { group, .. }, _) in log::read_heads(&*self.store, None, usize::MAX).unwrap() {
            let value = |key| log::read_row(&*self.store, &group, &key).unwrap()?.value;
            let mut found = ScannedGroup {
                group: group.to_bytes(),
                ..ScannedGroup::default()
            };
            match (group.class(), value(RowKey::Group), value(RowKey::Person)) {
                (Class::Group, Some(row::Value::Group(value)), _) if !wanted.users => {
                    found.value = Some(value);
                }
                (Class::SelfGroup, _, Some(row::Value::Person(person))) if wanted.users => {
                    found.person = Some(person);
                }
                _ => continue,
            }
            groups.push(found);
        }
        let next = Bytes::new();
        Ok(ScannedGroups { groups, next })
    }

    async fn find_user(&self, _: &str, subject: &str) -> Result<Option<UserId>, Fault> {
        Ok(self.users.lock().get(subject).copied())
    }

    async fn group_by_key(&self, key: &str) -> Result<Option<GroupId>, Fault> {
        let (slot, hash) = directory_place(GROUP_KEY_REALM, key);
        let held = self.store.get(Table::Users, &keys::users::key(slot, &hash));
        let held = held
            .unwrap()
            .map(|bytes| value::decode_value::<StoredUser>(bytes).unwrap());
        let held = held.filter(|held| held.is_ready);
        Ok(held.map(|held| GroupId::from_slice(&held.user).unwrap()))
    }

    async fn claim_group_key(&self, claim: ClaimGroupKey) -> Result<Resolved, Fault> {
        let claim = Command {
            group: Bytes::new(),
            op: Some(command::Op::ClaimGroupKey(claim)),
        };
        match self.apply(vec![claim]).pop().unwrap().result {
            Some(outcome::Result::Resolved(resolved)) => Ok(resolved),
            _ => Err(Code::Internal.into()),
        }
    }
}

#[async_trait]
impl ReadPort for World {
    async fn head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        let old = self.head_here.lock().clone();
        let head = old.or_else(|| self.head_of(&group));
        self.wait().await;
        Ok(head)
    }

    async fn home_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        Ok(self.head_of(&group))
    }

    async fn confirmed_head(&self, group: GroupId) -> Result<Option<Head>, Fault> {
        let unreachable = self.homes_unreachable.lock().clone();
        unreachable.map_or_else(|| Ok(self.head_of(&group)), Err)
    }

    async fn read_states(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>> {
        let mut standings = Vec::new();
        for group in groups {
            let head = self.head_of(group);
            let Ok(row) = self.row(*group, RowKey::Cursor(user)).await else {
                standings.push(None);
                continue;
            };
            let cursor = match row.and_then(|row| row.value) {
                Some(row::Value::Cursor(cursor)) => Some(cursor),
                _ => None,
            };
            let read = cursor.as_ref().map_or(0, |cursor| cursor.seq);
            let place = Place::of_origin(*group);
            let counted = mentions(&*self.store, &user, &[(place, read)]);
            standings.push(Some(ReadState {
                head,
                cursor,
                mentions: *counted[0].as_ref().unwrap(),
                recalls: recalls(&*self.store, &[(place, read)]).remove(0).unwrap(),
                inbox: None,
            }));
        }
        self.wait().await;
        standings
    }

    async fn inboxes(&self, user: UserId, groups: &[GroupId]) -> Vec<Option<ReadState>> {
        let mut states = self.read_states(user, groups).await;
        for (state, group) in states.iter_mut().flatten().zip(groups) {
            let read = state.cursor.as_ref().map_or(0, |cursor| cursor.seq);
            let archived = folkmoot_storage::ArchivedUnread::default();
            let found = inbox(
                &*self.store,
                &Place::of_origin(*group),
                user,
                read,
                state.head.as_ref().is_some_and(|head| head.at_all > 0),
                &archived,
            )
            .unwrap();
            state.mentions = found
                .as_ref()
                .map_or(0, |inbox| inbox.unread_mentions.into());
            state.inbox = found.map(Box::new);
        }
        states
    }

    async fn activities(
        &self,
        user: UserId,
        groups: &[GroupId],
        query: &ActivityQuery,
    ) -> Vec<Option<Activity>> {
        let wanted = DataFilter::of(query.filter.as_ref()).unwrap();
        let accepts = |_: &GroupId, data: &str| wanted.matches(data);
        let found = activities(&*self.store, user, groups, query, &accepts).unwrap();
        let silent = self.silent_groups.lock().clone();
        let found = groups.iter().zip(found);
        found
            .map(|(group, activity)| (!silent.contains(group)).then_some(activity))
            .collect()
    }

    async fn row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        if self.silent_groups.lock().contains(&group) {
            return Err(Code::Unavailable.into());
        }
        if self.wanted.lock().get(&group).copied().unwrap_or(0) == 0 {
            self.count_home_read(group, key);
        }
        let is_not_here =
            self.only_at_home.lock().contains(&key) || self.only_at_leader.lock().contains(&key);
        let here = self.row_here.lock().clone();
        let row = match here {
            _ if is_not_here => None,
            Some((of, row)) if of == key => Some(row),
            _ => self.stored_row(group, key),
        };
        let mut takes = *self.row_latency.lock();
        if matches!(key, RowKey::Contact(_)) {
            takes = self.contact_latency.lock().unwrap_or(takes);
        }
        if key == RowKey::Person {
            self.person_reads.lock().push(group);
            takes += *self.person_latency.lock();
        }
        if !takes.is_zero() {
            tokio::time::sleep(takes).await;
        }
        Ok(row)
    }

    async fn row_at_home(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        self.count_home_read(group, key);
        match self.silent_at_home.lock().contains(&key) {
            true => Err(Code::Unavailable.into()),
            false if self.only_at_leader.lock().contains(&key) => Ok(None),
            false => Ok(self.stored_row(group, key)),
        }
    }

    async fn confirmed_row(&self, group: GroupId, key: RowKey) -> Result<Option<Row>, Fault> {
        self.confirmed_rows.fetch_add(1, Ordering::SeqCst);
        self.confirmed_head(group).await?;
        match self.silent_at_home.lock().contains(&key) {
            true => Err(Code::Unavailable.into()),
            false => Ok(self.stored_row(group, key)),
        }
    }

    async fn rows(
        &self,
        group: GroupId,
        kind: Option<RowKind>,
        after: Bytes,
        limit: u32,
    ) -> Result<(Vec<Row>, Bytes), Fault> {
        if self.refuses_rows.load(Ordering::Relaxed) {
            return Err(Code::Unavailable.into());
        }
        let (mut from, to) = match kind {
            Some(kind) => keys::rows::kind_range(&group, kind),
            None => keys::rows::group_range(&group),
        };
        if !after.is_empty() {
            let last = [group.as_bytes(), &after[..]].concat();
            from = from.max(keys::successor(&last));
        }
        let (limit, way) = (limit as usize, Direction::Forward);
        let scan = self.store.scan(Table::Rows, &from, &to, limit, way);
        let decoded = scan.unwrap().into_iter();
        let mut rows: Vec<Row> = decoded
            .map(|(_, bytes)| value::decode_value(bytes).unwrap())
            .collect();
        let full = rows.len() == limit;
        let next = rows.last().filter(|_| full).map(|row| row.key.clone());
        let not_here = self.only_at_home.lock();
        rows.retain(|row| not_here.iter().all(|key| key.to_bytes() != row.key));
        Ok((rows, next.unwrap_or_default()))
    }

    async fn members(&self, group: GroupId, wanted: &MembersWanted) -> Result<FoundMembers, Fault> {
        let (place, limit) = (Place::of_origin(group), wanted.limit as usize);
        let found = members(&*self.store, &place, &wanted.sorted, &wanted.after, limit);
        let (rows, next) = found.unwrap();
        let by_role = member_counts(&*self.store, &place).unwrap().to_vec();
        Ok(FoundMembers {
            rows,
            next,
            by_role,
        })
    }

    async fn readers(&self, group: GroupId, seqs: &[u64]) -> Result<Readers, Fault> {
        let place = Place::of_origin(group);
        let members = member_counts(&*self.store, &place).unwrap();
        Ok(Readers {
            by_seq: readers(&*self.store, &place, seqs).unwrap(),
            members: members.iter().sum(),
        })
    }

    async fn find_readers(
        &self,
        group: GroupId,
        wanted: &ReadersWanted,
    ) -> Result<FoundMembers, Fault> {
        let after = UserId::from_slice(&wanted.after).ok();
        let (place, limit) = (Place::of_origin(group), wanted.limit as usize);
        let (rows, next) = find_readers(&*self.store, &place, wanted.of, after, limit).unwrap();
        Ok(FoundMembers {
            rows,
            next,
            by_role: Vec::new(),
        })
    }

    async fn messages(
        &self,
        group: GroupId,
        wanted: GetMessages,
        visible_from: u64,
    ) -> Result<Messages, Fault> {
        let place = Place::of_origin(group);
        Ok(messages(&*self.store, &place, &wanted, visible_from).unwrap())
    }

    async fn threads(&self, group: GroupId, from: u64, to: u64) -> Result<Threads, Fault> {
        let place = Place::of_origin(group);
        Ok(Threads {
            threads: threads(&*self.store, &place, from, to).unwrap(),
            counted_to: self.head_of(&group).map_or(0, |head| head.seq),
        })
    }

    async fn log(&self, group: GroupId, range: LogRange) -> Result<LogPage, Fault> {
        self.log_reads.fetch_add(1, Ordering::SeqCst);
        let head = self.head_of(&group).ok_or(Code::NotFound)?;
        let LogRange {
            after,
            before,
            max_bytes,
            backward,
            ..
        } = range;
        if after > head.seq {
            return Err(Code::NotHere.into());
        }
        // This world has no bucket.
        if !backward && head.is_archived(after + 1) {
            return Err(Code::Unavailable.into());
        }
        let limit = range.limit as usize;
        let read = if backward {
            log::read_entries_back(&*self.store, &group, after, before, limit, max_bytes)
        } else {
            log::read_entries(&*self.store, &group, after, before, limit, max_bytes)
        };
        let entries = read.unwrap();
        let from = entries
            .first()
            .map_or(after.saturating_add(1), |(seq, _)| *seq);
        let to = entries.last().map_or(after, |(seq, _)| *seq);
        let chain_before = match from {
            1 => Bytes::copy_from_slice(&entry::genesis(&CLUSTER, &group)),
            from => {
                let before = log::read_entry(&*self.store, &group, from - 1).unwrap();
                before.map(|entry| entry.chain).unwrap_or_default()
            }
        };
        Ok(LogPage::from(LogSlice {
            group: group.to_bytes(),
            covers: Some(Covers { from, to }),
            chain_before,
            entries: entries.into_iter().map(|(_, entry)| entry).collect(),
            head: Some(head),
            gone: false,
        }))
    }
}

#[async_trait]
impl FollowPort for World {
    fn has_lease(&self, _: &GroupId) -> bool {
        !self.refuses_rows.load(Ordering::Relaxed)
    }

    async fn want(&self, group: GroupId) -> Result<(), Fault> {
        *self.wanted.lock().entry(group).or_default() += 1;
        Ok(())
    }

    fn unwant(&self, group: GroupId) {
        *self.wanted.lock().entry(group).or_default() -= 1;
    }
}

#[async_trait]
impl PeerPort for World {
    async fn presence(
        &self,
        _shard: ShardId,
        news: &PresenceUpdate,
    ) -> Result<(NodeId, Answer), Fault> {
        if let Some(fault) = self.homes_unreachable.lock().clone() {
            return Err(fault);
        }
        let (answer, pushes) = {
            let (mut home, now) = (self.home.lock(), self.start.elapsed());
            (home.hear(NodeId(1), news, now), home.due(now))
        };
        for push in pushes {
            self.edge().presence(&push.states);
        }
        Ok((NodeId(1), answer))
    }

    async fn call(&self, forwarder: NodeId, request: CallRequest) -> Result<CallReply, Fault> {
        let calls = self.edge().calls().filter(|_| forwarder == self.node());
        calls.ok_or(Code::Unavailable)?.answer(request).await
    }

    async fn visit(&self, visit: Visit) -> Result<Visited, Fault> {
        if let Some(fault) = self.homes_unreachable.lock().clone() {
            return Err(fault);
        }
        self.meetings.lock().visit(visit, self.start.elapsed())
    }
}

impl World {
    fn count_home_read(&self, group: GroupId, key: RowKey) {
        if matches!(key, RowKey::Group | RowKey::Member(_)) {
            *self.home_reads.lock().entry(group).or_default() += 1;
        }
    }

    fn stored_row(&self, group: GroupId, key: RowKey) -> Option<Row> {
        if self.not_yet_at_home.lock().contains(&key) {
            return None;
        }
        let key = keys::rows::key(&group, &key);
        let bytes = self.store.get(Table::Rows, &key).unwrap();
        bytes.map(|bytes| value::decode_value(bytes).unwrap())
    }
}
