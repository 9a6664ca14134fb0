//! A session that has a group active: which entry it gets next, and whether it still has
//! access.
//!
//! An entry or a row tells the edge that a user has lost access. If the edge has missed
//! entries, it may have missed this one too. It therefore suspends the session: the session
//! gets nothing until the edge has checked its access ([`super::suspension`]).
//!
//! A push may be older than the member row that the edge has read. A revocation from before
//! the user came back does not count.

use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::watching::Watching;
use folkmoot_ports::media::Arrival;
use folkmoot_wire::keys::WAITING;
use folkmoot_wire::proto::{GroupValue, Head, Kind, MemberAuthority, Row, row};
use folkmoot_wire::{Code, GroupId, without};

use super::encode::{
    ChangedReactions, deliveries, profile_changed, public_rows, row_for_watchers, rows_changed,
    rows_for, without_receipts,
};
use super::notes::notes_changed;
use super::revocations::{MemberVersion, Revocation, Revocations};
use super::senders::SenderFaces;
use super::window::Gathered;
use crate::frames::keys_changed;
use crate::group_subscriptions::GroupSubscription;
use crate::outbound::Pushed;
use crate::outbound::recipient::Recipient;

/// The state of a group, as read for a member or a watcher (a reader who is not a member).
#[derive(Debug, Clone, Default)]
pub(crate) struct GroupInfo {
    /// The head, read after the session was registered.
    pub(crate) head: Head,
    /// The first seq that the member may see.
    pub(crate) visible_from: u64,
    pub(crate) member_version: MemberVersion,
    /// The group's own row.
    pub(crate) value: GroupValue,
    /// Whether somebody else has added the member, and the member has not written anything yet.
    pub(crate) only_added: bool,
    /// The version of the group's row. Set only for a watcher.
    pub(crate) group_version: MemberVersion,
}

impl GroupInfo {
    pub(crate) fn of_member(head: Head, authority: &MemberAuthority, value: GroupValue) -> Self {
        Self {
            head,
            visible_from: authority.visible_from.max(1),
            member_version: MemberVersion::of(authority),
            value,
            only_added: authority.only_added,
            group_version: MemberVersion::default(),
        }
    }

    pub(crate) fn of_watcher(head: Head, visible_from: u64, found: &Watching) -> Self {
        Self {
            head,
            visible_from,
            member_version: MemberVersion::of(&found.authority),
            value: found.group.clone(),
            only_added: false,
            group_version: MemberVersion::of_group(&found.group),
        }
    }
}

/// A session that has the group active.
pub(super) struct Subscriber {
    pub(super) recipient: Arc<Recipient>,
    /// The number of viewers that the client knows.
    pub(super) sent_viewers: Option<u64>,
    /// Whether the viewer count leaves this session out, because it would reveal a hidden presence.
    pub(super) is_hidden: bool,
    /// The subscription that makes this node receive the group's entries.
    pub(super) subscription: GroupSubscription,
    pub(super) visible_from: u64,
    /// Lets a watcher who cannot see earlier messages download the files of later messages.
    pub(super) arrival: Option<Arrival>,
    /// The version of the last pushed row that has set `visible_from`.
    pushed_version: MemberVersion,
    member_version: MemberVersion,
    /// Only for a watcher: the version of the group's row under which it was admitted.
    group_version: Option<MemberVersion>,
    state: State,
}

enum State {
    /// The session is registered but not live yet. `revoked` is its last revocation in the pushes
    /// since it was registered.
    Joining {
        skipped: Skipped,
        revoked: Option<Revocation>,
    },
    /// The session gets every entry from `next` on.
    Live { next: u64 },
    /// The edge has missed entries, and the session gets nothing until its access was
    /// checked. `checking`: a check has begun since the last missed entry.
    Suspended { skipped: Skipped, checking: bool },
}

impl State {
    fn suspended(skipped: Skipped) -> Self {
        Self::Suspended {
            skipped,
            checking: false,
        }
    }
}

/// The entries that were published while a session was not live.
#[derive(Default, Clone, Copy)]
struct Skipped {
    /// The seq of the first skipped entry, or 0 if there is none.
    first: u64,
    last: u64,
    /// Whether some entries between `first` and `last` were never published here.
    hole: bool,
}

impl Skipped {
    /// Creates a value which says that entries with unknown seqs may have been missed.
    fn with_a_hole() -> Self {
        Self {
            first: 1,
            last: 0,
            hole: true,
        }
    }

    fn add(&mut self, from: u64, to: u64) {
        match self.first {
            0 => (self.first, self.last) = (from, to),
            _ => {
                self.hole |= from > self.last + 1;
                self.last = self.last.max(to);
            }
        }
    }

    /// Whether the skipped entries, if any, follow the seq `head` without a hole.
    fn continues(&self, head: u64) -> bool {
        self.first == 0 || (self.first <= head + 1 && !self.hole)
    }
}

/// Changed rows, together with the frames that encode them.
type EncodedRows = (Vec<Row>, Vec<Bytes>);

/// Caches the frames of one flush, so that each is encoded once for all sessions that get it.
#[derive(Default)]
pub(super) struct FrameCache {
    faces: Option<SenderFaces>,
    deliveries: Option<Vec<Bytes>>,
    /// The changed rows, indexed first by whether they are for a watcher, and then by whether they
    /// omit the profile document.
    rows: [[Option<EncodedRows>; 2]; 2],
    reactions: Option<ChangedReactions>,
    /// The frame for a changed profile, once it is computed. `Some(None)` means that the profile
    /// has not changed.
    profile: Option<Option<Bytes>>,
    /// The frame for changed notes, once it is computed. `Some(None)` means that no note has
    /// changed.
    notes: Option<Option<Bytes>>,
}

impl FrameCache {
    pub(super) fn new(faces: Option<SenderFaces>) -> Self {
        Self {
            faces,
            ..Self::default()
        }
    }

    /// The frame with the senders' faces (names and pictures) for a session that may see the
    /// entries `from` to `to`.
    fn faces_for(&self, recipient: &Recipient, from: u64, to: u64) -> Option<Bytes> {
        let faces = self.faces.as_ref().filter(|_| recipient.faces)?;
        faces.frame_for(from, to)
    }
}

impl Subscriber {
    pub(super) fn joining(
        recipient: Arc<Recipient>,
        subscription: GroupSubscription,
        is_watcher: bool,
    ) -> Self {
        Self {
            recipient,
            sent_viewers: None,
            is_hidden: true,
            subscription,
            visible_from: 0,
            arrival: None,
            pushed_version: MemberVersion::default(),
            member_version: MemberVersion::default(),
            group_version: is_watcher.then(MemberVersion::default),
            state: State::Joining {
                skipped: Skipped::default(),
                revoked: None,
            },
        }
    }

    pub(super) fn is_watcher(&self) -> bool {
        self.group_version.is_some()
    }

    pub(super) fn is_live(&self) -> bool {
        matches!(self.state, State::Live { .. })
    }

    /// The entries that the user may see, and that the client has or can fetch.
    pub(super) fn delivered_seqs(&self) -> Range<u64> {
        match self.state {
            State::Live { next } => self.visible_from..next,
            _ => 0..0,
        }
    }

    /// Whether the user still waits for a member to give them the keys of the encrypted group.
    pub(super) fn waits_for_keys(&self) -> bool {
        self.visible_from == WAITING
    }

    pub(super) fn is_suspended(&self) -> bool {
        matches!(self.state, State::Suspended { .. })
    }

    /// Makes the session live, or suspends it if the edge has missed entries. The session
    /// gets the entries after the returned seq.
    ///
    /// # Errors
    /// If the user has lost access since the session was registered.
    pub(super) fn go_live(&mut self, info: &GroupInfo) -> Result<u64, Code> {
        let skipped = match self.state {
            State::Joining {
                revoked: Some(revoked),
                ..
            } if revoked.ends(info.member_version) => return Err(revoked.code),
            State::Joining { skipped, .. } | State::Suspended { skipped, .. } => skipped,
            State::Live { next } => return Ok(next - 1),
        };
        self.is_hidden &= info.only_added;
        let live_from = skipped.last.max(info.head.seq);
        without!(LiveOverlap => {
            self.state = State::Live { next: live_from + 1 };
            return Ok(info.head.seq);
        });
        self.visible_from = match self.visible_from.max(info.visible_from) {
            // `visible_from` never decreases, except from `WAITING`. In that case the newer row
            // decides.
            WAITING if self.pushed_version > info.member_version => self.visible_from,
            WAITING => info.visible_from,
            later => later,
        };
        self.member_version = self.member_version.max(info.member_version);
        self.group_version = self.group_version.map(|held| held.max(info.group_version));
        self.state = match skipped.continues(info.head.seq) {
            true => State::Live {
                next: live_from + 1,
            },
            false => State::suspended(Skipped::default()),
        };
        Ok(live_from)
    }

    /// Suspends a live session that still needs entries up to `head`, because these do not
    /// arrive. Returns whether its access has to be checked.
    pub(super) fn stop_waiting(&mut self, head: u64) -> bool {
        match self.state {
            State::Live { next } if next <= head => self.suspend(),
            _ => false,
        }
    }

    /// Records that the edge may have missed entries. Returns whether the access of the
    /// session has to be checked; a joining session checks it anyway.
    pub(super) fn suspend(&mut self) -> bool {
        match &mut self.state {
            State::Joining { skipped, .. } => {
                *skipped = Skipped::with_a_hole();
                false
            }
            _ => {
                self.state = State::suspended(Skipped::default());
                true
            }
        }
    }

    /// Records that a check begins. Returns whether the session needs one.
    pub(super) fn begin_check(&mut self) -> bool {
        match &mut self.state {
            State::Suspended { checking, .. } => {
                *checking = true;
                true
            }
            _ => false,
        }
    }

    /// Whether a check has begun since the session was last suspended. The result of an
    /// earlier check does not count.
    pub(super) fn is_checking(&self) -> bool {
        matches!(self.state, State::Suspended { checking: true, .. })
    }

    /// Makes the session live again after a successful check, and tells the client which
    /// entries it has missed: those up to the head that the check has read, or up to `known`
    /// if newer entries were published meanwhile.
    pub(super) fn resume(&mut self, group: GroupId, info: &GroupInfo, known: &Head) {
        if self.is_checking()
            && let Ok(live_from) = self.go_live(info)
            && self.is_live()
        {
            let read = live_from <= info.head.seq;
            let head = if read { &info.head } else { known };
            self.recipient.outbound.gap(group, head);
            if group.is_encrypted() {
                self.recipient
                    .outbound
                    .push_optional(&group, keys_changed(&group));
            }
        }
    }

    /// The revocation that ends this session's access as a member or a watcher, if there is one.
    pub(super) fn revocation(&self, revocations: &Revocations) -> Option<Revocation> {
        let (user, member) = (&self.recipient.user, self.member_version);
        match self.group_version {
            Some(group) => revocations.first_for_watcher(user, member, group),
            None => revocations.first(user, member),
        }
    }

    /// Ends the session's access because of `first`, the earliest of `revocations` that applies to
    /// it. Returns whether to remove the session: a joining one gets the error when it goes live.
    pub(super) fn revoke(
        &mut self,
        group: GroupId,
        first: Revocation,
        revocations: &Revocations,
    ) -> bool {
        if self.is_watcher() && matches!(self.state, State::Joining { .. }) {
            // The push may be older than the rows that the activation is reading. A check after
            // that read decides.
            self.suspend();
            return false;
        }
        if let State::Joining { revoked, .. } = &mut self.state {
            let both = [*revoked, revocations.last(&self.recipient.user)];
            *revoked = both.into_iter().flatten().reduce(Revocation::later);
            return false;
        }
        self.recipient.outbound.lose(group, first.code);
        true
    }

    /// Queues the entries for this session, preceded by the faces (names and pictures) of their
    /// senders. Returns the number of queued frames with entries.
    pub(super) fn push_entries(
        &mut self,
        group: &GroupId,
        gathered: &Gathered,
        revocations: &Revocations,
        shared: &mut FrameCache,
    ) -> u64 {
        // A late push of the user's join must not make the user wait for keys again.
        if let Some(&(from, version)) = revocations.visible_from.get(&self.recipient.user)
            && !self.is_watcher()
            && (version >= self.member_version || !group.is_encrypted())
        {
            (self.visible_from, self.pushed_version) = (from, version);
        }
        // This rekey may let the user in, although the push does not show it.
        if matches!(self.visible_from, 0 | WAITING)
            && group.is_encrypted()
            && gathered
                .entries
                .iter()
                .any(|entry| entry.kind() == Kind::Rekey)
        {
            self.suspend();
        }
        if gathered.from == 0 {
            if self.is_live()
                && let Some(late) = shared.faces_for(&self.recipient, self.visible_from, u64::MAX)
            {
                self.recipient.outbound.push_optional(group, late);
            }
            return 0;
        }
        let revocation = self.revocation(revocations);
        let next = match &mut self.state {
            State::Joining { skipped, .. } | State::Suspended { skipped, .. } => {
                skipped.add(gathered.from, gathered.to);
                return 0;
            }
            State::Live { next } => next,
        };
        if *next < gathered.from {
            let mut skipped = Skipped::default();
            skipped.add(gathered.from, gathered.to);
            self.state = State::suspended(skipped);
            return 0;
        }
        // A removed member still gets the entry that removes it.
        let end = revocation.map_or(gathered.to, |revoked| gathered.to.min(revoked.seq()));
        if *next > end {
            return 0;
        }
        let whole = *next == gathered.from
            && end == gathered.to
            && gathered.is_visible_from(self.visible_from);
        let mut faces = shared.faces_for(&self.recipient, self.visible_from, end);
        let own;
        let frames = if whole {
            shared
                .deliveries
                .get_or_insert_with(|| deliveries(group, gathered, gathered.from, gathered.to, 0))
        } else {
            own = deliveries(group, gathered, *next, end, self.visible_from);
            &own
        };
        *next = end + 1;
        let mut queued = 0;
        for frame in frames {
            let (recipient, head) = (&self.recipient, &gathered.head);
            let pushed = match faces.take() {
                Some(faces) => recipient.push_with_faces(*group, head, faces, frame.clone()),
                None => recipient.outbound.push(*group, head, frame.clone()),
            };
            match pushed {
                Pushed::Queued => queued += 1,
                Pushed::Collapsed => {
                    // The gap covers everything up to this head.
                    *next = gathered.head.seq.max(end) + 1;
                    break;
                }
            }
        }
        queued
    }

    /// Queues the changed rows for this session. `small` says whether the group is small enough for
    /// members to get each other's cursors.
    pub(super) fn push_rows(
        &mut self,
        group: &GroupId,
        gathered: &Gathered,
        small: bool,
        shared: &mut FrameCache,
    ) {
        let is_watcher = self.is_watcher();
        let State::Live { next } = &mut self.state else {
            return;
        };
        if gathered.rows.is_empty() {
            return;
        }
        // The profile document includes its history, and is up to four times as large as the
        // announcement in it. Sessions with both these features get only its content. Other
        // sessions get the row, which programs for older SDKs may read.
        let is_short = self.recipient.chat && self.recipient.faces;
        let rows = &mut shared.rows[usize::from(is_watcher)][usize::from(is_short)];
        let (public, frames) = rows.get_or_insert_with(|| {
            let mut public = public_rows(gathered, small);
            public.retain(|one| !(is_short && matches!(one.value, Some(row::Value::Profile(_)))));
            if is_watcher {
                public = public.into_iter().filter_map(row_for_watchers).collect();
            }
            let frames = rows_changed(group, &public);
            (public, frames)
        });
        let user = &self.recipient.user;
        let mut own = rows_for(public, gathered, user);
        if !self.recipient.has_receipts() {
            own = Some(without_receipts(own.as_ref().unwrap_or(public), user));
        }
        let own = own.map(|rows| rows_changed(group, &rows));
        for frame in own.as_ref().unwrap_or(frames) {
            let outbound = &self.recipient.outbound;
            let pushed = outbound.push(*group, &gathered.head, frame.clone());
            if pushed == Pushed::Collapsed {
                *next = (*next).max(gathered.head.seq + 1);
                break;
            }
        }
    }

    /// Queues a frame that the client must not miss. A session whose queue is full gets a gap
    /// instead.
    pub(super) fn push_or_gap(&mut self, group: GroupId, head: &Head, frame: Bytes) {
        if let State::Live { next } = &mut self.state
            && self.recipient.outbound.push(group, head, frame) == Pushed::Collapsed
        {
            *next = (*next).max(head.seq + 1);
        }
    }

    /// Queues the changed profile for this session.
    pub(super) fn push_profile(
        &mut self,
        group: &GroupId,
        gathered: &Gathered,
        shared: &mut FrameCache,
    ) {
        let frame = shared
            .profile
            .get_or_insert_with(|| profile_changed(group, gathered));
        if let Some(frame) = frame {
            self.push_or_gap(*group, &gathered.head, frame.clone());
        }
    }

    /// Queues the changed notes. A session whose queue is full gets them when the client next
    /// requests them.
    pub(super) fn push_notes(
        &mut self,
        group: &GroupId,
        gathered: &Gathered,
        shared: &mut FrameCache,
    ) {
        let frame = (shared.notes).get_or_insert_with(|| notes_changed(group, gathered));
        if let Some(frame) = frame
            && self.is_live()
            && !self.is_watcher()
        {
            self.recipient.outbound.push_optional(group, frame.clone());
        }
    }

    /// Queues the changed reactions for this session. A session whose queue is full gets them when
    /// the client next requests them.
    pub(super) fn push_reactions(
        &mut self,
        group: &GroupId,
        gathered: &Gathered,
        shared: &mut FrameCache,
    ) {
        if !self.is_live() || gathered.rows.is_empty() {
            return;
        }
        let reactions = shared
            .reactions
            .get_or_insert_with(|| ChangedReactions::of(group, gathered));
        for frame in reactions.frames_for(group, &self.recipient.user, self.visible_from) {
            self.recipient.outbound.push_optional(group, frame);
        }
    }
}
