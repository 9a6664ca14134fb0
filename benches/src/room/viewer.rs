//! A light client that answers the frames of the node as the web app does. It does no I/O.

mod requests;
#[cfg(test)]
mod tests;

use std::collections::{BTreeMap, VecDeque};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{bail, ensure};
use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Activated, Error, Opening, Responses, Welcome};
use folkmoot_wire::{ClientMsgId, UserId, limits};
use tokio::time::Instant;

use super::agenda::Agenda;
use super::mix::{Ask, Counts, Script};
use super::timeline::{Frame, Timeline};
use super::writers::Writers;

// The timers of the app and of the TypeScript SDK.
const READ_AFTER: Duration = Duration::from_millis(400);
const FACES_WAIT: Duration = Duration::from_secs(2);
const LIST_PAUSE: Duration = Duration::from_secs(1);
const BACKOFF: Duration = Duration::from_millis(250);
const BACKOFF_MAX: Duration = Duration::from_secs(10);
const RETRY_AFTER_MAX: Duration = Duration::from_mins(1);
/// After a session of this length, the pauses between connections begin anew.
const SETTLED: Duration = Duration::from_secs(5);

/// What the phase wants of a viewer.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Stance {
    /// It has no connection.
    #[default]
    Away,
    Reads,
    /// It answers a message with nothing.
    Listens,
    /// It takes no frame from its connection.
    Deaf,
    /// It reads, but does not replace a lost connection.
    Waits,
}

impl Stance {
    pub(super) fn connects(self) -> bool {
        !matches!(self, Self::Away | Self::Waits)
    }
}

/// The traffic of a viewer. Bytes are those of frames, without WebSocket and TLS.
#[derive(Default)]
pub(super) struct Tally {
    pub(super) bytes_down: usize,
    pub(super) bytes_up: usize,
    /// Without heartbeats.
    pub(super) requests: Counts,
    pub(super) errors: BTreeMap<String, usize>,
}

/// What ends with a connection.
#[derive(Default)]
struct Session {
    agenda: Agenda,
    welcomed_at: Option<Instant>,
    is_active: bool,
    has_list: bool,
    /// The seq in the open read mark.
    marking: u64,
    /// How long the node wants the viewer to stay away.
    retry_after: Duration,
}

/// A member with the group open.
pub(super) struct Viewer {
    script: Arc<Script>,
    group: Bytes,
    token: String,
    pub(super) stance: Stance,
    pub(super) tally: Tally,
    pub(super) timeline: Timeline,
    /// The seq of the newest message with reactions, votes or taken shares, and their number.
    pub(super) responses: (u64, u64),
    writers: Writers,
    session: Session,
    /// What the user has done and the node has not answered, the oldest first.
    actions: VecDeque<(Ask, Request)>,
    user: Option<UserId>,
    stamp: u64,
    changed_since: Bytes,
    profile_version: Bytes,
    read: u64,
    has_arrived: bool,
    /// Refused requests since the last good answer.
    failures: u32,
    /// Lost connections since the last settled session.
    attempts: u32,
}

/// Counts a failure. Returns the pause before another attempt.
fn back_off(failures: &mut u32) -> Duration {
    let longest = (BACKOFF * 2_u32.pow((*failures).min(6))).min(BACKOFF_MAX);
    *failures += 1;
    longest.mul_f64(rand::random())
}

impl Viewer {
    pub(super) fn new(script: Arc<Script>, group: Bytes, token: String) -> Self {
        Self {
            script,
            group,
            token,
            stance: Stance::default(),
            tally: Tally::default(),
            timeline: Timeline::default(),
            responses: (0, 0),
            writers: Writers::default(),
            session: Session::default(),
            actions: VecDeque::new(),
            user: None,
            stamp: 0,
            changed_since: Bytes::new(),
            profile_version: Bytes::new(),
            read: 0,
            has_arrived: false,
            failures: 0,
            attempts: 0,
        }
    }

    /// Forgets the group, as on a new device. The numbers of its messages stay.
    pub(super) fn forget(&mut self) {
        self.timeline.begin_again();
        self.writers = Writers::default();
        (self.changed_since, self.profile_version) = (Bytes::new(), Bytes::new());
        self.has_arrived = false;
    }

    pub(super) fn is_welcomed(&self) -> bool {
        self.session.welcomed_at.is_some()
    }

    pub(super) fn is_active(&self) -> bool {
        self.session.is_active
    }

    /// Whether it has all entries that it knows of, and all answers.
    pub(super) fn is_done(&self, now: Instant) -> bool {
        self.is_active() && !self.timeline.lacks() && self.session.agenda.is_done(now)
    }

    /// Whether the viewer has all known entries and all answers, and can send a read mark at once.
    pub(super) fn is_rested(&self, now: Instant) -> bool {
        self.is_done(now) && !self.session.agenda.is_paused(Ask::MarkRead, now)
    }

    /// The time of its next request.
    pub(super) fn due(&self) -> Option<Instant> {
        self.session.agenda.due()
    }

    pub(super) fn message_id(&self, number: usize) -> Bytes {
        ClientMsgId::new(Hlc::from_u64(self.stamp), number as u64).to_bytes()
    }

    /// Sends a request of the user at this time, and in further sessions until it has an answer.
    pub(super) fn act(&mut self, ask: Ask, request: Request, at: Instant) {
        self.actions.push_back((ask, request));
        if self.is_active() && self.actions.len() == 1 {
            self.plan(ask, at);
        }
    }

    pub(super) fn connected(&mut self, now: Instant) {
        self.plan(Ask::Hello, now);
    }

    /// Ends the session. Returns the pause before the next one.
    pub(super) fn disconnected(&mut self, why: &str, now: Instant) -> Duration {
        let session = std::mem::take(&mut self.session);
        if session.welcomed_at.is_some_and(|at| now >= at + SETTLED) {
            self.attempts = 0;
        }
        if !self.stance.connects() {
            return Duration::ZERO;
        }
        self.count_error(format!("connection {why}"));
        session.retry_after.min(RETRY_AFTER_MAX) + back_off(&mut self.attempts)
    }

    fn count_error(&mut self, what: String) {
        *self.tally.errors.entry(what).or_default() += 1;
    }

    /// Whether `Hello` asks for the answer to this request. Otherwise the script has the request.
    fn is_in_hello(&self, ask: Ask) -> bool {
        !self.script.requests(self.has_arrived).contains(&ask)
    }

    fn plan(&mut self, ask: Ask, at: Instant) {
        self.session.agenda.plan(ask, at);
    }

    /// Handles a frame. Fails if the node violates the protocol or returns a permanent error.
    pub(super) fn take(&mut self, frame: &Arc<Frame>, now: Instant) -> anyhow::Result<()> {
        self.tally.bytes_down += frame.size;
        let ask = self.session.agenda.end(frame.id);
        if let Body::Error(error) = &frame.body {
            return self.refused(ask, error, now);
        }
        if let Some(ask) = ask {
            self.answered(ask, now);
        }
        match &frame.body {
            Body::Welcome(welcome) => self.welcomed(welcome, now)?,
            Body::Activated(activated) => self.activated(activated, now)?,
            Body::Deliver(_) | Body::Log(_) => self.take_entries(frame, now)?,
            Body::Gap(gap) if gap.group == self.group => {
                let head = gap.head.as_ref().map_or(0, |head| head.seq);
                self.timeline.newest = self.timeline.newest.max(head);
                self.follow(now);
            }
            Body::Marked(marked) => {
                let pause = Duration::from_millis(marked.pause_ms.into());
                self.session.agenda.pause(Ask::MarkRead, now + pause);
            }
            Body::People(people) | Body::Faces(people) => {
                self.writers.add_names(&people.people);
                // In a small group, the script has these requests.
                if self.writers.nameless.is_empty() && !self.script.is_small {
                    self.session.agenda.cancel(Ask::GetDetails);
                }
            }
            Body::Members(page) if self.script.is_small => self.writers.add_members(&page.members),
            Body::Responses(all) | Body::ResponsesChanged(all) => self.count(all),
            Body::ProfileChanged(profile) => self.profile_version = profile.version.clone(),
            Body::Closing(closing) => {
                self.session.retry_after = Duration::from_millis(closing.retry_after_ms);
            }
            _ => {}
        }
        Ok(())
    }

    fn refused(&mut self, ask: Option<Ask>, error: &Error, now: Instant) -> anyhow::Result<()> {
        // An error without a request is about the session, and a new one may succeed.
        let may_retry = error.temporary || ask.is_none();
        let ask = ask.unwrap_or(Ask::Hello);
        let retry_after = Duration::from_millis(error.retry_after_ms);
        self.count_error(format!("{ask:?} {}", error.name));
        let pause = back_off(&mut self.failures);
        match ask {
            // The node closes the connection.
            Ask::Hello if may_retry => self.session.retry_after = retry_after,
            _ if may_retry => self.plan(ask, now + retry_after.max(pause)),
            // Nodes refuse it in large groups.
            Ask::GetCursors => {}
            _ => bail!("{ask:?} was refused: {} ({})", error.name, error.message),
        }
        Ok(())
    }

    fn answered(&mut self, ask: Ask, now: Instant) {
        self.failures = 0;
        match ask {
            Ask::Ping => self.plan(ask, now + limits::HEARTBEAT),
            Ask::MarkRead => self.read = self.session.marking,
            Ask::ListGroups => {
                self.session.has_list = true;
                self.session.agenda.pause(ask, now + LIST_PAUSE);
            }
            Ask::Send | Ask::ReactTo | Ask::VoteIn | Ask::TakeShare => {
                self.actions.pop_front();
                self.plan_action(now);
            }
            _ => {}
        }
    }

    fn plan_action(&mut self, now: Instant) {
        if let Some(ask) = self.actions.front().map(|(ask, _)| *ask) {
            self.plan(ask, now);
        }
    }

    /// Sends the single requests for the parts of an answer that are missing.
    fn ask_for(&mut self, parts: &[(Ask, bool)], now: Instant) {
        for (ask, _) in parts.iter().filter(|(_, is_missing)| *is_missing) {
            self.plan(*ask, now);
        }
    }

    fn welcomed(&mut self, welcome: &Welcome, now: Instant) -> anyhow::Result<()> {
        self.user = Some(UserId::from_slice(&welcome.user)?);
        self.stamp = welcome.stamp;
        self.session.welcomed_at = Some(now);
        if let Some(changed) = &welcome.changed {
            self.changed_since = changed.changed_since.clone();
        }
        // Otherwise the heartbeats of all viewers would fall into one phase.
        self.plan(Ask::Ping, now + limits::HEARTBEAT.mul_f64(rand::random()));
        let part = |ask: Ask, is_missing: bool| (ask, is_missing && self.is_in_hello(ask));
        let parts = [
            part(Ask::GetOwn, welcome.own.is_none()),
            part(Ask::GetOwnKeys, welcome.keys.is_none()),
            part(Ask::GetContacts, welcome.contacts.is_none()),
            (Ask::GetDetails, welcome.me.is_none()),
        ];
        self.ask_for(&parts, now);
        match welcome.active.first() {
            Some(activated) => self.activated(activated, now)?,
            None => self.plan(Ask::Activate, now),
        }
        Ok(())
    }

    fn activated(&mut self, activated: &Activated, now: Instant) -> anyhow::Result<()> {
        if let Some(error) = &activated.error {
            return self.refused(Some(Ask::Activate), error, now);
        }
        ensure!(
            activated.resumed || self.timeline.last == 0,
            "the node has lost entries that it has delivered"
        );
        self.timeline.activated(activated.live_from);
        if let Some(cursor) = &activated.cursor {
            self.read = self.read.max(cursor.seq);
        }
        if !self.session.is_active {
            let scripted = self.script.requests(self.has_arrived).iter();
            for ask in scripted.filter(|ask| **ask != Ask::Activate) {
                self.session.agenda.add(*ask, now);
            }
            self.opened(activated.opening.as_deref(), now);
            self.plan_action(now);
        }
        (self.session.is_active, self.has_arrived) = (true, true);
        self.follow(now);
        Ok(())
    }

    fn opened(&mut self, opening: Option<&Opening>, now: Instant) {
        if let Some(profile) = opening.and_then(|it| it.profile.as_ref()) {
            self.profile_version = profile.version.clone();
        }
        if let Some(all) = opening.and_then(|it| it.responses.as_ref()) {
            self.count(all);
        }
        let lacks_responses = opening.is_none_or(|it| it.responses_from == 0);
        let parts = [
            (Ask::GetGroup, opening.is_none()),
            (Ask::GetSettings, opening.is_none()),
            (Ask::GetMembers, opening.is_none()),
            (Ask::GetResponses, lacks_responses),
            (Ask::GetInbox, opening.is_none_or(|it| it.inbox.is_none())),
            (Ask::GetScheduled, opening.is_none_or(|it| it.has_scheduled)),
        ];
        self.ask_for(&parts, now);
    }

    fn take_entries(&mut self, frame: &Arc<Frame>, now: Instant) -> anyhow::Result<()> {
        let before = self.timeline.last;
        self.timeline.take(frame, &mut self.writers)?;
        self.follow(now);
        let is_reading = self.stance != Stance::Listens;
        if is_reading && self.script.is_small && self.timeline.last > before {
            self.plan(Ask::ListGroups, now);
        }
        Ok(())
    }

    /// Plans what the app sends after news of the log.
    fn follow(&mut self, now: Instant) {
        if self.timeline.lacks() {
            self.plan(Ask::History, now);
        }
        if self.stance == Stance::Listens {
            return;
        }
        if self.timeline.last > self.read {
            self.plan(Ask::MarkRead, now + READ_AFTER);
        }
        if !self.writers.nameless.is_empty() {
            self.plan(Ask::GetDetails, now + FACES_WAIT);
        }
    }

    /// Nobody takes a response back, so the highest number is the latest.
    fn count(&mut self, responses: &Responses) {
        for message in &responses.messages {
            let Some(all) = &message.reactions else {
                continue;
            };
            let reactions: u64 = all.counts.iter().map(|one| one.count).sum();
            let votes = all.poll.as_ref().map_or(0, |poll| poll.voters);
            let shares = all.packet.as_ref().map_or(0, |packet| packet.taken);
            let counted = (message.seq, reactions + votes + u64::from(shares));
            self.responses = self.responses.max(counted);
        }
    }
}
