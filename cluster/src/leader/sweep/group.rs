//! Sweeps one group: removes a person's content from it, from the newest entry back. A *sweep*
//! recalls (deletes for everybody) a person's messages. An *erasure* also removes their other data.

use std::ops::RangeInclusive;

use bytes::Bytes;
use folkmoot_actions::access::{Credential, judge, person_of, with_mark};
use folkmoot_chat::is_swept;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::media::files_of;
use folkmoot_ports::{
    ClockPort, LogRange, MembersWanted, PlacementPort, ReadPort, Sorted, WritePort, member_of,
};
use folkmoot_wire::holds::KEEPS_ITEMS;
use folkmoot_wire::limits::erasure::RECALLS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    EntryHeader, ForgetUser, Head, Kind, Outcome, RecallAll, Role, SealedEntry, SweepProgress,
    Swept, SweptTimes, outcome,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use parking_lot::Mutex;

use super::places::GroupWork;
use super::{Sweeper, archive};

/// Number of the oldest members of each role that are considered as the next owner. It is large
/// because, in an old group, many of them are disabled.
const HEIR_CANDIDATES: usize = 1_000;

/// What a sweep removes.
pub(super) struct Scope<'a> {
    pub(super) node: &'a Sweeper,
    pub(super) user: UserId,
    /// Whether the sweep erases the person. Otherwise it only recalls their messages and items.
    pub(super) erases: bool,
    /// The erasure keeps the messages from before this time, in milliseconds since 1970, and only
    /// removes their nicks. 0: it keeps none.
    pub(super) keeps_before_ms: u64,
    /// The time range of the messages to remove, in milliseconds since 1970.
    pub(super) times: RangeInclusive<u64>,
    /// The time range of the notes, stickers and similar items to remove. `None` if no moderator
    /// has asked for a sweep.
    pub(super) items: Option<SweptTimes>,
    pub(super) progress: Mutex<SweepProgress>,
}

/// Returns the version of the meta shard's state. Fails if a legal hold in that state covers the
/// user by name.
pub(super) fn version_without_hold(node: &Sweeper, user: UserId) -> Result<u64, Fault> {
    let placement = node.shared.view.placement();
    let state = placement.state();
    match state
        .retention
        .as_ref()
        .is_some_and(|all| all.holds_user(&user))
    {
        true => Err(Fault::new(Code::Busy, "a hold names this person")),
        false => Ok(state.version),
    }
}

/// Extracts the result of a sweep command from its outcome.
pub(super) fn swept(outcome: Outcome) -> Result<Swept, Fault> {
    match outcome.result {
        Some(outcome::Result::Swept(swept)) => Ok(swept),
        _ => Err(Code::Internal.into()),
    }
}

impl Scope<'_> {
    /// The version of the meta state to put into the next command, or 0 if this is not an erasure.
    /// Fails once a legal hold stops the erasure.
    pub(super) fn meta_version(&self) -> Result<u64, Fault> {
        match self.erases {
            true => version_without_hold(self.node, self.user),
            false => Ok(0),
        }
    }

    /// Sweeps a group as far as is possible now. After an error, `place` says where to continue.
    pub(super) async fn sweep(&self, group: GroupId, place: &mut GroupWork) -> Result<(), Fault> {
        place.waits_for_archive = self.erases && group.self_user().is_none();
        let mut open = Vec::new();
        for seqs in place.packets.chunks(RECALLS) {
            open.extend(self.recall(group, seqs.to_vec()).await?);
        }
        place.packets = open;
        while place.unread != Some(0) {
            // The semaphore is never closed.
            let _turn = self.node.steps.acquire().await;
            place.unread = Some(match place.unread {
                None => match self.enter(group, place).await {
                    // A hold keeps the items. This is not a failure: the next pass calls `enter`
                    // again.
                    Err(fault) if fault.detail == KEEPS_ITEMS => {
                        place.waits_for_archive = false;
                        return Ok(());
                    }
                    last => last?,
                },
                Some(last) => self.sweep_page(group, last, &mut place.packets).await?,
            });
            // A local read never suspends, so yield to the node's other tasks.
            tokio::task::yield_now().await;
        }
        if place.waits_for_archive {
            place.waits_for_archive = archive::must_wait(self.node, group).await?;
        }
        Ok(())
    }

    /// Begins the sweep of a group: removes the person's items, and in an erasure makes the group
    /// forget the person. Returns the seq of the last entry that can be theirs.
    async fn enter(&self, group: GroupId, place: &GroupWork) -> Result<u64, Fault> {
        // Sweep the items first, so that no scheduled message is posted after the head that is read
        // below.
        self.sweep_items(group).await?;
        if self.erases && self.forget(group, place, None).await?.needs_heir {
            let heir = self.heir(group).await?.map(|heir| heir.to_bytes());
            let heir = Some(heir.unwrap_or_default());
            if self.forget(group, place, heir).await?.needs_heir {
                return Err(Fault::new(Code::Busy, "the next owner has just left"));
            }
        }
        if group.self_user().is_some_and(|other| other != self.user) {
            return Ok(0);
        }
        let head = self.node.port.confirmed_head(group).await?;
        Ok(head.map_or(0, |head| head.seq))
    }

    /// Removes what the person has made outside the log.
    async fn sweep_items(&self, group: GroupId) -> Result<(), Fault> {
        if self.items.is_none() || group.self_user().is_some() {
            return Ok(());
        }
        let sweep = Op::RecallAll(RecallAll {
            user: self.user.to_bytes(),
            items: self.items,
            ..RecallAll::default()
        });
        match self.node.port.propose(group, sweep).await {
            Err(fault) if fault.code == Code::NotFound => Ok(()),
            outcome => outcome.map(drop),
        }
    }

    /// Removes the person from the rows of a group. `heir` is the next owner: `None` if none has
    /// been chosen yet, and empty if nobody can take over.
    async fn forget(
        &self,
        group: GroupId,
        place: &GroupWork,
        heir: Option<Bytes>,
    ) -> Result<Swept, Fault> {
        let forget = Op::ForgetUser(ForgetUser {
            user: self.user.to_bytes(),
            meta_version: self.meta_version()?,
            if_present: !place.is_certain,
            heir,
            notices_in: place.notices_in.clone(),
            hold_check: None,
        });
        swept(self.node.port.propose(group, forget).await?)
    }

    /// Chooses the next owner: the longest-serving admin, or else member, whose access does not
    /// expire.
    async fn heir(&self, group: GroupId) -> Result<Option<UserId>, Fault> {
        let mut unknown = None;
        for role in [Role::Admin, Role::Member] {
            for user in self.oldest_members(group, role).await? {
                let row = match self.node.port.row(user.self_group(), RowKey::Person).await {
                    Err(fault) if fault.code == Code::NotFound => continue,
                    row => row?,
                };
                // An admin can add an id that nobody has. Users of early releases lack the row too.
                if row.is_none() {
                    unknown.get_or_insert(user);
                    continue;
                }
                let person = with_mark(self.node.port.placement().state(), user, person_of(row));
                if judge(Credential::Standing, &person, u64::MAX).is_ok() {
                    return Ok(Some(user));
                }
            }
        }
        Ok(unknown)
    }

    /// The members who have had `role` for the longest time. Muted members come last.
    async fn oldest_members(&self, group: GroupId, role: Role) -> Result<Vec<UserId>, Fault> {
        let mut wanted = MembersWanted {
            sorted: Sorted::Role(role as u8),
            after: Bytes::new(),
            limit: limits::PAGE_ROWS,
        };
        let (mut oldest, now_ms) = (Vec::new(), self.node.port.wall_ms());
        loop {
            let page = self.node.port.members(group, &wanted).await?;
            for row in page.rows {
                if let Ok(RowKey::Member(user)) = RowKey::from_slice(&row.key)
                    && let Some(held) = member_of(Some(row))
                        .ok()
                        .and_then(|member| member.authority)
                {
                    let since = if held.changed_seq > 0 {
                        held.changed_seq
                    } else {
                        held.seq
                    };
                    oldest.push((held.muted_until_ms > now_ms, since, held.quiet, user));
                }
            }
            oldest.sort_unstable();
            oldest.truncate(HEIR_CANDIDATES);
            if page.next.is_empty() {
                return Ok(oldest.into_iter().map(|(.., user)| user).collect());
            }
            wanted.after = page.next;
            tokio::task::yield_now().await;
        }
    }

    /// Sweeps the page that ends with the entry `last`, and adds to `packets` the seqs of the red
    /// packets that cannot be recalled yet. Returns the last seq of the next older page, or 0 if
    /// the sweep of the log is done.
    async fn sweep_page(
        &self,
        group: GroupId,
        last: u64,
        packets: &mut Vec<u64>,
    ) -> Result<u64, Fault> {
        let range = LogRange {
            backward: true,
            ..LogRange::between(0, last + 1)
        };
        let page = self.node.port.stored_log(group, range).await?;
        let floor = page.slice.head.as_ref().map_or(0, Head::floor_seq);
        let entries: Vec<&SealedEntry> = page.entries().collect();
        let behind = || Fault::new(Code::Busy, "this copy of the log is behind its home");
        let (mut unread, mut found) = (last, Vec::new());
        for entry in entries.into_iter().rev() {
            let header = entry.decode_header().ok();
            let header = header
                .filter(|header| header.seq == unread)
                .ok_or_else(behind)?;
            if Hlc::from_u64(header.hlc).millis() < *self.times.start() {
                unread = 0;
                break;
            }
            unread = unread.saturating_sub(1);
            if self.covers(group, &header, entry) {
                found.push((header, entry));
            }
        }
        if unread == last && last > floor {
            return Err(behind());
        }
        let mut open = Vec::new();
        for part in found.chunks(RECALLS) {
            let (mut seqs, mut files) = (Vec::new(), Vec::new());
            for (header, entry) in part.iter().filter(|(header, _)| !self.may_keep(header)) {
                seqs.push(header.seq);
                seqs.extend((header.kind() == Kind::Edit).then_some(header.target));
                files.extend(files_of(entry));
            }
            let named = part.iter().map(|(header, _)| header.seq).collect();
            open.extend(self.recall(group, named).await?);
            seqs.retain(|seq| !open.contains(seq));
            self.node.release_files(seqs, files);
        }
        packets.extend(open);
        Ok(if unread <= floor { 0 } else { unread })
    }

    /// Whether the sweep covers an entry: it is the person's, lies in the time range, and still has
    /// content to remove.
    fn covers(&self, group: GroupId, header: &EntryHeader, entry: &SealedEntry) -> bool {
        let has_content = !entry.body.is_empty() || (self.erases && !header.nick.is_empty());
        let creates_self = header.kind() == Kind::Create && group.self_user().is_some();
        let is_done = header.anonymous && self.may_keep(header);
        has_content
            && !creates_self
            && !is_done
            && self.times.contains(&header.time_ms())
            && is_swept(header, self.user.as_bytes(), self.erases)
    }

    /// Whether an entry is from the time whose messages the erasure keeps.
    fn may_keep(&self, header: &EntryHeader) -> bool {
        header.time_ms() < self.keeps_before_ms
    }

    /// Recalls the entries `seqs`. Returns the seqs of the red packets that cannot be recalled yet.
    async fn recall(&self, group: GroupId, seqs: Vec<u64>) -> Result<Vec<u64>, Fault> {
        let recall = RecallAll {
            user: self.user.to_bytes(),
            seqs,
            forgets: self.erases,
            meta_version: self.meta_version()?,
            keeps_before_ms: self.keeps_before_ms,
            ..RecallAll::default()
        };
        let recall = match self.keeps_before_ms {
            0 => Op::RecallAll(recall),
            _ => Op::RecallAllKeepingMessages(recall),
        };
        let swept = swept(self.node.port.propose(group, recall).await?)?;
        self.progress.lock().recalled += u64::from(swept.recalled);
        Ok(swept.waiting)
    }
}
