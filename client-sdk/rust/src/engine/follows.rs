//! Active groups: activation, fetches and readers.

use std::collections::BTreeMap;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    Activate, Activated, Bump, Contacts, Deactivate, Deliver, GetOpening, Head, History, LogSlice,
    Resume, SealedEntry,
};
use folkmoot_wire::{Code, Fault, GroupId, limits};
use tokio::sync::oneshot;

use super::due::Due;
use super::{Engine, Open};
use crate::core::open_group::OpenGroup;
use crate::core::session::Session;
use crate::core::timeline::{Fetch, Note, Output, Point, Start, Timeline};
use crate::entry::Entry;
use crate::error::{ClientError, Result, fault_of};
use crate::event::Event;
use crate::expiry::Retention;
use crate::feed::Feed;
use crate::open_groups::{OpenGroups, ResponseNews, RowChange};
use crate::store::Record;

/// Interval between activations while a member waits to be let into an encrypted conversation, in
/// case the push is lost.
const ASK_WHILE_WAITING: Duration = Duration::from_secs(5);
/// Number of entries, beyond those in the view, whose reactions and replies an activation asks for.
/// These cover the view's first page, or entries that the view has missed.
const FURTHER_RESPONSES: u64 = 100;

type Waiter = oneshot::Sender<Result<Activated>>;

/// The state of one group that the application has activated.
#[derive(Debug)]
struct ActiveGroup {
    timeline: Timeline,
    /// The channel to the group's reader, if it has one.
    feed: Option<Feed>,
    waiters: Vec<Waiter>,
    activation: Option<Activated>,
    /// Whether an `Activate` or a `Hello` with this group is still unanswered.
    asked: bool,
    /// Whether the response to this group's activation in the `Hello` is still expected. False once
    /// a later `Activate` request has replaced that activation.
    awaits_hello: bool,
    failures: u32,
    not_before: Option<Duration>,
}

impl ActiveGroup {
    /// The seq of the first entry shown, if the reader is a view.
    fn view_from(&self) -> Option<u64> {
        self.feed.as_ref()?.view_from()
    }

    /// Builds the request to activate the group. For a view, it also asks for the "opening": the
    /// profile, reactions and inbox that a screen needs at first.
    fn resume(&mut self, group: GroupId, open_groups: &OpenGroups) -> Resume {
        let mut resume = self.timeline.resume();
        if let Some(first) = self.view_from() {
            let shown = resume.seq.saturating_add(1).saturating_sub(first);
            let responses = shown.saturating_add(FURTHER_RESPONSES);
            let version = open_groups.with(group, |open| open.profile().version.clone());
            resume.opening = Some(GetOpening {
                profile_version: version.unwrap_or_default(),
                responses: responses.min(limits::RESPONSES) as u32,
                inbox: true,
            });
        }
        resume
    }

    /// Detaches the reader, and rewinds the timeline to the last entry that it has taken.
    fn drop_reader(&mut self) {
        let received = self.feed.take().and_then(|feed| feed.received());
        self.timeline.rewind(received);
    }

    fn fetch(&mut self) -> Option<Fetch> {
        if self.feed.as_ref().is_some_and(Feed::stays_at_end) {
            self.timeline.skip_to_newest();
        }
        self.timeline.fetch()
    }
}

/// The active groups.
#[derive(Debug, Default)]
pub(super) struct ActiveGroups {
    groups: BTreeMap<GroupId, ActiveGroup>,
    pub(super) due: Due,
}

impl ActiveGroups {
    /// Whether the application has activated the group, even if the edge has not confirmed it yet.
    pub(super) fn has(&self, group: &GroupId) -> bool {
        self.groups.contains_key(group)
    }

    /// Whether the edge pushes the group in this session.
    pub(super) fn is_active(&self, group: &GroupId) -> bool {
        let follow = self.groups.get(group);
        follow.is_some_and(|follow| follow.timeline.is_active())
    }

    /// Builds the activations of at most `max` groups for a `Hello`, and marks them as requested.
    pub(super) fn resume(&mut self, max: usize, open_groups: &OpenGroups) -> Vec<Resume> {
        let resume = |(group, follow): (&GroupId, &mut ActiveGroup)| {
            follow.asked = true;
            follow.awaits_hello = true;
            follow.resume(*group, open_groups)
        };
        self.groups.iter_mut().take(max).map(resume).collect()
    }

    /// Schedules an activation of each group that the `Welcome` has not activated.
    pub(super) fn greeted(&mut self) {
        for (&group, follow) in &mut self.groups {
            follow.asked = false;
            self.due.now(group);
        }
    }

    pub(super) fn shut(&mut self, reason: &ClientError) {
        for (_, mut follow) in std::mem::take(self).groups {
            for waiter in follow.waiters.drain(..) {
                let _ = waiter.send(Err(reason.clone()));
            }
        }
    }

    /// Activates a group again if the user is waiting to be let in, because that may have happened
    /// now.
    pub(super) fn ask_if_waiting(&mut self, group: GroupId) {
        if let Some(follow) = self.groups.get_mut(&group)
            && follow.timeline.waits()
        {
            follow.not_before = None;
            self.due.now(group);
        }
    }

    fn wait_until(&mut self, group: GroupId, at: Duration) {
        if let Some(follow) = self.groups.get_mut(&group) {
            follow.not_before = Some(at);
            self.due.later(group, at);
        }
    }
}

impl Engine {
    pub(super) fn activate(
        &mut self,
        group: GroupId,
        start: Start,
        feed: Option<Feed>,
        reply: Waiter,
    ) {
        let is_new = !self.follows.groups.contains_key(&group);
        if is_new && self.follows.groups.len() >= limits::ACTIVE_GROUPS_MAX {
            let what = format!("at most {} groups can be active", limits::ACTIVE_GROUPS_MAX);
            let _ = reply.send(Err(Fault::new(Code::Invalid, what).into()));
            return;
        }
        let saved = self.saved_points.get(&group);
        let start = match (start, saved) {
            (Start::Stored, Some(&point)) => Start::After(point),
            (start, _) => start,
        };
        let follow = self
            .follows
            .groups
            .entry(group)
            .or_insert_with(|| ActiveGroup {
                timeline: Timeline::new(group, start),
                feed: None,
                waiters: Vec::new(),
                activation: None,
                asked: false,
                awaits_hello: false,
                failures: 0,
                not_before: None,
            });
        if let Some(feed) = feed {
            follow.drop_reader();
            follow.timeline.grant(feed.take_credit());
            follow.feed = Some(feed);
        }
        match &follow.activation {
            Some(activation) if follow.timeline.is_active() => {
                let _ = reply.send(Ok(activation.clone()));
            }
            _ => follow.waiters.push(reply),
        }
        self.follows.due.now(group);
    }

    /// Activates a group for a view, which continues after `point`.
    pub(super) fn show(&mut self, group: GroupId, point: Point, feed: Feed, reply: Waiter) {
        self.activate(group, Start::After(point), None, reply);
        if let Some(follow) = self.follows.groups.get_mut(&group) {
            follow.timeline.show_after(point);
            follow.timeline.grant(feed.take_credit());
            follow.feed = Some(feed);
            // If the group is not active yet, its activation notifies the view instead. A send
            // error means that the view was dropped.
            if follow.timeline.is_active() {
                let _ = self.shared.responses.send(ResponseNews::Begun(group, None));
            }
        }
    }

    pub(super) fn deactivate(&mut self, group: GroupId, now: Duration) {
        self.save_point(group);
        if self.drop_follow(group, &ClientError::Inactive) && self.greeting.is_some() {
            self.send_mark(group, now);
            self.send_deactivate(vec![group.to_bytes()], now);
        }
    }

    fn send_deactivate(&mut self, groups: Vec<Bytes>, now: Duration) {
        let request = Request::Deactivate(Deactivate { groups });
        self.request(request, Open::Deactivate, now);
    }

    /// Deactivates groups that were closed before the edge activated them.
    /// Otherwise it would keep pushing their entries, and would never send bumps.
    pub(super) fn deactivate_unwanted(&mut self, activated: &[Activated], now: Duration) {
        let is_stray = |one: &&Activated| {
            let group = GroupId::from_slice(&one.group);
            one.error.is_none()
                && group.is_ok_and(|group| !self.follows.groups.contains_key(&group))
        };
        let strays = activated.iter().filter(is_stray);
        let strays: Vec<Bytes> = strays.map(|one| one.group.clone()).collect();
        if !strays.is_empty() {
            self.send_deactivate(strays, now);
        }
    }

    pub(super) fn access_lost(&mut self, group: GroupId, fault: Fault) {
        if fault.code == Code::NotFound
            && let Some(follow) = self.follows.groups.get(&group)
            && let Some(feed) = &follow.feed
        {
            feed.set_not_found();
        }
        self.drop_follow(group, &ClientError::Fault(fault.clone()));
        self.shared.rooms.end_readers(group);
        self.emit(Event::AccessLost { group, fault });
    }

    /// Handles a bump, the edge's notice of new entries in a group that is not active. Only members
    /// get bumps, so a user who was only watching the group has been added, or has joined on
    /// another device.
    pub(super) fn bumped(&mut self, group: GroupId, bump: Bump) {
        if self.shared.rooms.is_watching(group) {
            self.joined(group);
        }
        self.emit(Event::Bump {
            group,
            head: bump.head.unwrap_or_default(),
            unread: bump.unread,
            mentioned: bump.mentioned,
        });
    }

    /// Activates a watched group again, because the user has become a member. An activation that is
    /// under way may still be that of a watcher.
    pub(super) fn joined(&mut self, group: GroupId) {
        if let Some(follow) = self.follows.groups.get_mut(&group)
            && self.shared.rooms.may_watch(group)
            && follow.activation.as_ref().is_none_or(|last| last.watching)
        {
            (follow.asked, follow.awaits_hello) = (false, false);
            follow.timeline.disconnected();
            self.follows.due.now(group);
            self.shared.rooms.set_watching(group, false);
            self.abandon_requests(group);
        }
    }

    /// Forgets an activated group, and fails its waiting callers with `reason`. Returns whether the
    /// group was activated.
    fn drop_follow(&mut self, group: GroupId, reason: &ClientError) -> bool {
        self.abandon_requests(group);
        self.watches.forget(&group);
        self.shared.rooms.deactivated(group);
        self.shared.expiry.set(group, Retention::default());
        self.shared.open_groups.replace(group, |_| None);
        self.follows.due.forget(&group);
        let follow = self.follows.groups.remove(&group);
        let was_there = follow.is_some();
        for waiter in follow.into_iter().flat_map(|follow| follow.waiters) {
            let _ = waiter.send(Err(reason.clone()));
        }
        was_there
    }

    fn abandon_requests(&mut self, group: GroupId) {
        for open in self.session.iter_mut().flat_map(Session::tags_mut) {
            if matches!(open, Open::Activate(id) | Open::Fetch(id) | Open::Watch(id) if *id == group)
            {
                *open = Open::Abandoned;
            }
        }
    }

    /// Handles the answer to a resume point of the Hello: a part of the Welcome,
    /// or a push that follows it. Only the answer to the last request counts,
    /// because each answer without `resumed` restarts the stream.
    pub(super) fn activated_by_hello(&mut self, group: GroupId, answer: &Activated, now: Duration) {
        if let Some(follow) = self.follows.groups.get_mut(&group)
            && std::mem::take(&mut follow.awaits_hello)
        {
            self.activated(group, answer, now);
        }
    }

    pub(super) fn activated(&mut self, group: GroupId, answer: &Activated, now: Duration) {
        if let Some(error) = &answer.error {
            self.activation_failed(group, fault_of(error), now);
            return;
        }
        let Some(identity) = self.identity else {
            return;
        };
        let Some(follow) = self.follows.groups.get_mut(&group) else {
            return;
        };
        follow.asked = false;
        follow.not_before = None;
        follow.activation = Some(answer.clone());
        self.shared.rooms.set_watching(group, answer.watching);
        let open = |before| OpenGroup::new(group, identity.user, answer, before);
        self.shared.open_groups.replace(group, open);
        if follow.view_from().is_some() {
            // A send error means that the view was just dropped.
            let _ = self
                .shared
                .responses
                .send(ResponseNews::begun(group, answer));
        }
        let output = follow.timeline.activated(answer, &identity.cluster);
        for waiter in follow.waiters.drain(..) {
            let _ = waiter.send(Ok(answer.clone()));
        }
        if follow.timeline.waits() {
            self.follows.wait_until(group, now + ASK_WHILE_WAITING);
        }
        self.pass_on(group, output);
        if let Some(seq) = self.marks.seq(group) {
            self.read_to(group, seq, seq);
        }
        // An active group gets no bumps, so report its latest entries here.
        self.report_change(group);
        let floor = answer.head.as_ref().map_or(0, Head::floor_seq);
        let (floor, keep_ms) = (floor.max(answer.expired_seq), answer.keep_ms);
        self.set_retention(group, Retention { floor, keep_ms });
    }

    /// Tells the view of a group and the archive which entries the group still has.
    fn set_retention(&self, group: GroupId, kept: Retention) {
        self.shared.expiry.set(group, kept);
        if let Some(archive) = &self.shared.archive {
            archive.expire(group, kept.floor, kept.keep_ms);
        }
    }

    pub(super) fn activation_failed(&mut self, group: GroupId, fault: Fault, now: Duration) {
        let Some(follow) = self.follows.groups.get_mut(&group) else {
            return;
        };
        if !fault.code.temporary() {
            self.access_lost(group, fault);
            return;
        }
        follow.asked = false;
        self.back_off(group, Duration::from_millis(fault.retry_after_ms), now);
    }

    pub(super) fn follows_disconnected(&mut self) {
        self.follows.due.forget_later();
        for follow in self.follows.groups.values_mut() {
            follow.timeline.disconnected();
            follow.asked = false;
            follow.not_before = None;
        }
    }

    /// Notifies chat lists and streams that an active group has progressed, because such a group
    /// gets no bumps.
    pub(super) fn report_change(&self, group: GroupId) {
        self.shared.row_changed(RowChange::Progress(group));
    }

    /// Notifies [`Rings`](crate::Rings) if one of the entries is a call that mentions this user.
    /// `Rings` then asks a node, so the entries need not be verified.
    fn report_calls(&self, group: GroupId, entries: &[SealedEntry]) {
        let Some(identity) = self
            .identity
            .filter(|_| self.shared.called.receiver_count() > 0)
        else {
            return;
        };
        let user = identity.user.to_bytes();
        let mut headers = entries
            .iter()
            .filter_map(|entry| entry.decode_header().ok());
        if headers.any(|header| header.holds & holds::CALL != 0 && header.mentions.contains(&user))
        {
            // A send error means that the last subscriber was just dropped.
            let _ = self.shared.called.send(group);
        }
    }

    pub(super) fn delivered(&mut self, group: GroupId, deliver: Deliver) {
        self.with_open(group, |open| open.take_entries(&deliver.entries));
        // Report the change even if no reader takes the entries.
        self.report_change(group);
        self.report_calls(group, &deliver.entries);
        if let Some(follow) = self.follows.groups.get_mut(&group) {
            let output = follow.timeline.deliver(deliver);
            self.pass_on(group, output);
        }
    }

    pub(super) fn gap(&mut self, group: GroupId, head: &Head) {
        self.with_open(group, |open| open.gap(head));
        // Row changes may have been lost too.
        self.shared.row_changed(RowChange::Other(group));
        if let Some(follow) = self.follows.groups.get_mut(&group) {
            follow.timeline.gap(head);
            self.follows.due.now(group);
        }
    }

    pub(super) fn fetched(&mut self, group: GroupId, slice: &LogSlice, now: Duration) {
        self.report_calls(group, &slice.entries);
        let Some(follow) = self.follows.groups.get_mut(&group) else {
            return;
        };
        let (output, moved) = follow.timeline.fetched(slice);
        if moved {
            follow.failures = 0;
        } else {
            self.back_off(group, Duration::ZERO, now);
        }
        let kept = self.shared.expiry.of(&group);
        let floor = slice.head.as_ref().map_or(0, Head::floor_seq);
        if floor > kept.floor {
            self.set_retention(group, Retention { floor, ..kept });
        }
        self.pass_on(group, output);
    }

    pub(super) fn fetch_failed(&mut self, group: GroupId, fault: &Fault, now: Duration) {
        if let Some(follow) = self.follows.groups.get_mut(&group) {
            follow.timeline.fetch_failed();
            self.back_off(group, Duration::from_millis(fault.retry_after_ms), now);
        }
    }

    /// Counts a failure, and delays the group's next activation or fetch by at least `asked`.
    fn back_off(&mut self, group: GroupId, asked: Duration, now: Duration) {
        if let Some(follow) = self.follows.groups.get_mut(&group) {
            follow.failures += 1;
            let backoff = self.options.backoff;
            let delay = backoff.delay(follow.failures, asked, &mut *self.rng);
            self.follows.wait_until(group, now + delay);
        }
    }

    /// Handles a reader that made room or was dropped.
    pub(super) fn reader_woke(&mut self, group: GroupId) {
        self.save_point(group);
        let Some(follow) = self.follows.groups.get_mut(&group) else {
            return;
        };
        let Some(feed) = &follow.feed else {
            return;
        };
        if feed.is_closed() {
            follow.drop_reader();
        } else {
            follow.timeline.grant(feed.take_credit());
            self.follows.due.now(group);
        }
    }

    /// Stores the position of the last entry that the group's reader has finished, if it has
    /// changed.
    fn save_point(&mut self, group: GroupId) {
        let follow = self.follows.groups.get(&group);
        let done = follow.and_then(|f| f.feed.as_ref()).and_then(Feed::done);
        if let Some(point) = done
            && self.saved_points.get(&group) != Some(&point)
        {
            self.saved_points.insert(group, point);
            self.output.records.push(Record::Read { group, point });
        }
    }

    /// Stores the read positions of all groups before the client ends.
    pub(crate) fn save_points(&mut self) {
        let groups: Vec<GroupId> = self.follows.groups.keys().copied().collect();
        for group in groups {
            self.save_point(group);
        }
    }

    /// Acts on the timeline's notes about the history, and hands its entries to the group's reader.
    fn pass_on(&mut self, group: GroupId, output: Output) {
        self.follows.due.now(group);
        if !output.entries.is_empty() {
            self.report_change(group);
        }
        if group.is_encrypted() {
            for entry in &output.entries {
                self.note_kind(group, entry.kind());
            }
        }
        for note in output.notes {
            match note {
                Note::Reset => {
                    let point = Point::without_chain(0);
                    if self.saved_points.insert(group, point).is_some() {
                        self.output.records.push(Record::Read { group, point });
                    }
                    // A cluster restored from a backup also has older versions of the user's lists,
                    // so drop the cached ones.
                    if let Some(archive) = &self.shared.archive {
                        archive.forget(group);
                        archive.keep_contacts(Contacts::default());
                    }
                    self.shared.own.read_again();
                    self.forget_mark(group);
                    self.emit(Event::HistoryReset { group });
                }
                Note::Gone { after, to } => self.emit(Event::HistoryGone { group, after, to }),
                Note::Suspect => {
                    if let Some(follow) = self.follows.groups.get_mut(&group) {
                        follow.timeline.disconnected();
                    }
                }
            }
        }
        let Some(follow) = self.follows.groups.get_mut(&group) else {
            return;
        };
        if output.entries.iter().any(Entry::sets_period) {
            // Activate the group again: only that response gives the retention period as capped by
            // the operator's limits.
            follow.timeline.disconnected();
        }
        let Some(feed) = &follow.feed else {
            return;
        };
        if !output.entries.into_iter().all(|entry| feed.push(entry)) {
            follow.drop_reader();
        }
    }

    /// Sends the activations and fetches that are due.
    pub(super) fn pump_follows(&mut self, now: Duration) {
        while let Some(group) = self.follows.due.pop(now) {
            let Some(follow) = self.follows.groups.get_mut(&group) else {
                continue;
            };
            if follow.asked || follow.not_before.is_some_and(|at| at > now) {
                continue;
            }
            if !follow.timeline.is_active() || follow.timeline.waits() {
                follow.asked = true;
                follow.awaits_hello = false;
                let groups = vec![
                    self.shared
                        .rooms
                        .with_watch(follow.resume(group, &self.shared.open_groups)),
                ];
                self.request(
                    Request::Activate(Activate { groups }),
                    Open::Activate(group),
                    now,
                );
            } else if let Some(fetch) = follow.fetch() {
                let history = History {
                    group: group.to_bytes(),
                    after: fetch.after,
                    before: 0,
                    limit: fetch.limit,
                    backward: false,
                };
                self.request(Request::History(history), Open::Fetch(group), now);
            }
        }
    }
}
