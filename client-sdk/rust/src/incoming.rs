//! One stream of the new messages of all groups, for bots and inboxes.
//!
//! The stream activates no group, so it does not count against the limit of active groups, and
//! views can run beside it. It compares each group's head in the user's list with its saved
//! position, fetches what is missing, and wakes up on bumps.

mod message;
mod positions;
mod postponement;
mod schedule;
mod source;
mod streamed_answer;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_wire::{ClientMsgId, GroupId};
use futures_util::FutureExt;
use tokio::sync::broadcast::{self, error::RecvError};
use tokio::task::{JoinError, JoinSet};
use tokio::time::{Instant, sleep, sleep_until};

pub use message::{Answered, IncomingMessage};
pub use positions::{PositionFiles, Positions};
use postponement::{Overdue, Postponement, committed};
use schedule::{Listed, Schedule};
use source::Source;

use crate::client::Client;
use crate::conversations::AT_ONCE;
use crate::core::incoming::{Gap, IncomingStart, Position, Turn};
use crate::core::messages::Message;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::event::{Event, Events};
use crate::group::Group;
use crate::open_groups::RowChange;
use crate::receipt::Sent;

/// Delay before a retry, when the user's list of groups could not be read or lacked a group that
/// has new entries.
const LIST_RETRY: Duration = Duration::from_millis(500);
/// Maximum number of attempts to find a changed group in the user's list, which lags a moment
/// behind a join.
const LIST_ATTEMPTS: u32 = 6;
/// Interval at which the stream reads the user's whole list of groups, so that a lost bump only
/// delays a message.
const LIST_EVERY: Duration = Duration::from_mins(1);

/// Where a stream keeps its positions, and where it begins.
#[derive(Clone)]
#[must_use]
pub struct IncomingOptions {
    positions: Arc<dyn Positions>,
    start: IncomingStart,
}

impl IncomingOptions {
    /// Creates options that save the stream's progress in `positions`. Only one stream at a time
    /// may use the position of a group.
    pub fn new(positions: impl Positions) -> Self {
        Self {
            positions: Arc::new(positions),
            start: IncomingStart::default(),
        }
    }

    /// Sets where the stream begins in a group that has no saved position.
    pub fn start(mut self, start: IncomingStart) -> Self {
        self.start = start;
        self
    }
}

impl fmt::Debug for IncomingOptions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("IncomingOptions")
            .field("start", &self.start)
            .finish_non_exhaustive()
    }
}

/// An item of an [`Incoming`] stream.
#[derive(Debug, Clone)]
pub enum Arrival {
    /// A message of another sender.
    Message(Box<IncomingMessage>),
    /// The log of this group no longer has the saved position. The stream continues.
    Gap(GroupId, Gap),
}

/// Each message of others at least once, and in the order of its group. A message can take a second
/// longer than in a view. Imported and recalled messages are left out. A streamed message comes when
/// it is finished, stopped or interrupted, with its text so far. If its writer continues an interrupted
/// one, that comes again at its next end: see [`Message::streaming`].
///
/// ```no_run
/// # async fn run(client: folkmoot_client::Client) -> folkmoot_client::Result<()> {
/// use folkmoot_client::{Arrival, IncomingOptions, PositionFiles};
///
/// let options = IncomingOptions::new(PositionFiles::new("positions"));
/// let mut incoming = client.incoming(options).await?;
/// loop {
///     if let Arrival::Message(question) = incoming.next().await?
///         && let Err(refusal) = question.answer("One moment, please.").await
///     {
///         eprintln!("{refusal}");
///     }
/// }
/// # }
/// ```
pub struct Incoming {
    source: Source,
    events: Events,
    /// Announces changes of active groups, for which the edge sends no `Event::Bump`.
    active_changes: broadcast::Receiver<RowChange>,
    schedule: Schedule,
    fetches: JoinSet<(GroupId, Result<(Position, Turn)>)>,
    current: Option<CurrentTurn>,
    /// One task for each group that is set aside, which waits for the results of the application's
    /// overdue answers.
    aside: JoinSet<(GroupId, Vec<Sent>)>,
    /// The results of overdue answers, kept until the application has finished the postponed
    /// message.
    late: BTreeMap<GroupId, Vec<Sent>>,
    /// The running request for the user's list of groups, if any. It returns the groups that were
    /// expected, and those that were listed.
    listing: JoinSet<(Vec<GroupId>, Result<Vec<Listed>>)>,
    /// Changed groups that are not in the schedule yet, each with the time of the next lookup and
    /// the attempts left.
    unlisted: BTreeMap<GroupId, (Instant, u32)>,
    list_all_at: Instant,
}

/// The "turn" in progress: one fetched page of a group, whose messages the application is
/// receiving.
struct CurrentTurn {
    group: GroupId,
    gap: Option<Gap>,
    messages: VecDeque<Entry>,
    streamed: BTreeMap<u64, Message>,
    own_ids: Arc<BTreeMap<ClientMsgId, u64>>,
    /// Collects the overdue answers to the message that the application is handling.
    overdue: Option<Overdue>,
    /// The position at which the turn began, or the one that it has saved since.
    saved: Position,
    /// The position after the message that the application is handling.
    given: Position,
    end: Position,
    head: u64,
}

impl fmt::Debug for Incoming {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Incoming")
            .field("groups", &self.schedule.len())
            .finish_non_exhaustive()
    }
}

impl Client {
    /// Opens a stream of the new messages in all of this user's groups, including groups joined
    /// later. Waits for a connection.
    ///
    /// # Errors
    /// When the user is in more than 10,000 groups, the positions fail, or the client has ended.
    pub async fn incoming(&self, options: IncomingOptions) -> Result<Incoming> {
        Incoming::open(self, None, options).await
    }
}

impl Group {
    /// Like [`Client::incoming`], for this group alone.
    ///
    /// # Errors
    /// When the group does not exist for this user, the positions fail, or the client has ended.
    pub async fn incoming(&self, options: IncomingOptions) -> Result<Incoming> {
        Incoming::open(&self.client, Some(self.id), options).await
    }
}

impl Incoming {
    async fn open(
        client: &Client,
        only: Option<GroupId>,
        options: IncomingOptions,
    ) -> Result<Self> {
        let mut incoming = Self {
            source: Source {
                client: client.clone(),
                positions: options.positions,
                start: options.start,
                only,
            },
            // Subscribe before the first request, so that no change is lost.
            events: client.events(),
            active_changes: client.shared().changed.subscribe(),
            schedule: Schedule::default(),
            fetches: JoinSet::new(),
            current: None,
            aside: JoinSet::new(),
            late: BTreeMap::new(),
            listing: JoinSet::new(),
            unlisted: BTreeMap::new(),
            list_all_at: Instant::now() + LIST_EVERY,
        };
        let groups = loop {
            match incoming.source.open().await {
                Err(error) if error.is_transient() => sleep(LIST_RETRY).await,
                groups => break groups?,
            }
        };
        incoming.listed(Vec::new(), Ok(groups))?;
        Ok(incoming)
    }

    /// Saves the position after the previous message, and waits for the next one. Lost connections
    /// only make it wait. If you drop the future, no message is lost.
    ///
    /// # Errors
    /// As [`Client::incoming`] and [`Group::incoming`]. After an error of the positions, you can call
    /// this again.
    pub async fn next(&mut self) -> Result<Arrival> {
        if self.source.client.has_ended() {
            // The answer to the previous message may have failed because the client ended, so do
            // not save that message as finished.
            return Err(self.source.client.ended());
        }
        while let Some(Some(event)) = self.events.next().now_or_never() {
            self.note(event)?;
        }
        loop {
            if let Some(arrival) = self.continue_turn().await? {
                return Ok(arrival);
            }
            let wake_at = self.start_requests(Instant::now());
            tokio::select! {
                // Handle events first, so that a group to which the user has lost access yields no
                // more pages.
                biased;
                event = self.events.next() => {
                    let event = event.ok_or_else(|| self.source.client.ended())?;
                    self.note(event)?;
                }
                change = self.active_changes.recv() => match change {
                    Ok(change) => self.changed(change.group(), None),
                    Err(RecvError::Lagged(_)) => self.list_all_at = Instant::now(),
                    Err(RecvError::Closed) => return Err(self.source.client.ended()),
                },
                Some(task) = self.listing.join_next() => {
                    let (expected, groups) = output(task)?;
                    self.listed(expected, groups)?;
                }
                Some(task) = self.fetches.join_next() => {
                    let (group, turn) = output(task)?;
                    self.fetched(group, turn)?;
                }
                Some(task) = self.aside.join_next() => {
                    let (group, late) = output(task)?;
                    self.late.entry(group).or_default().extend(late);
                    self.late.retain(|group, _| self.schedule.has(*group));
                    self.schedule.resume(group);
                }
                () = sleep_until(wake_at) => {}
            }
        }
    }

    /// Saves the progress of the current turn, and returns its next item. `None` if there is no
    /// turn, or it has ended or was set aside.
    async fn continue_turn(&mut self) -> Result<Option<Arrival>> {
        let Some(turn) = &mut self.current else {
            return Ok(None);
        };
        if let Some(overdue) = turn.overdue.take() {
            let (group, receipts) = (turn.group, overdue.into_receipts());
            if !receipts.is_empty() {
                self.schedule.set_aside(group, turn.saved);
                (self.aside).spawn(async move { (group, committed(receipts).await) });
                self.current = None;
                return Ok(None);
            }
            self.late.remove(&group);
        }
        if !self.schedule.has(turn.group) {
            turn.messages.clear();
            turn.end = turn.given;
        }
        if let Some(gap) = turn.gap.take() {
            return Ok(Some(Arrival::Gap(turn.group, gap)));
        }
        let finished = if turn.messages.is_empty() {
            turn.end
        } else {
            turn.given
        };
        if finished != turn.saved {
            self.source.positions.save(turn.group, finished).await?;
            turn.saved = finished;
        }
        let Some(entry) = turn.messages.pop_front() else {
            (self.schedule).finished(turn.group, turn.end, turn.head, Instant::now());
            self.current = None;
            return Ok(None);
        };
        turn.given = turn.given.after(&entry);
        let streamed = turn.streamed.remove(&entry.seq());
        let late = self.late.get(&turn.group).cloned().unwrap_or_default();
        let (postponement, overdue) = Postponement::new(late);
        // A stream of a single group never postpones a message, because it has no other group to
        // serve.
        turn.overdue = self.source.only.is_none().then_some(overdue);
        Ok(Some(Arrival::Message(Box::new(IncomingMessage {
            group: self.source.client.group(turn.group),
            message: streamed.unwrap_or_else(|| entry.into()),
            own_ids: Arc::clone(&turn.own_ids),
            answers: Arc::default(),
            postponement: Arc::new(postponement),
        }))))
    }

    /// Starts the requests that are due, and returns when the next one will be.
    fn start_requests(&mut self, now: Instant) -> Instant {
        while let Some(fetch) = self.schedule.next_fetch(now) {
            let source = self.source.clone();
            (self.fetches).spawn(async move { (fetch.group, source.fetch(fetch).await) });
        }
        if self.listing.is_empty() {
            self.start_listing(now);
        }
        let fetch_at = self.schedule.wake_at().unwrap_or(now + LIST_EVERY);
        if !self.listing.is_empty() {
            return fetch_at;
        }
        let unlisted = self.unlisted.values().map(|(at, _)| *at);
        unlisted.fold(fetch_at.min(self.list_all_at), Instant::min)
    }

    fn start_listing(&mut self, now: Instant) {
        let source = self.source.clone();
        if self.list_all_at <= now {
            self.list_all_at = now + LIST_EVERY;
            let known = self.schedule.groups().collect();
            (self.listing).spawn(async move { (known, source.list_all().await) });
            return;
        }
        let mut groups = Vec::new();
        self.unlisted.retain(|group, (at, attempts)| {
            if *at <= now && groups.len() < AT_ONCE {
                groups.push(*group);
                (*at, *attempts) = (now + LIST_RETRY, *attempts - 1);
            }
            *attempts > 0
        });
        if !groups.is_empty() {
            (self.listing).spawn(async move { (Vec::new(), source.list(&groups).await) });
        }
    }

    fn note(&mut self, event: Event) -> Result<()> {
        match event {
            Event::Bump { group, head, .. } => self.changed(group, Some(Position::of_head(&head))),
            Event::AccessLost { group, fault } if self.source.only == Some(group) => {
                return Err(fault.into());
            }
            Event::AccessLost { group, .. } => self.schedule.remove(group),
            Event::Connected { .. } | Event::Missed(_) => self.list_all_at = Instant::now(),
            _ => {}
        }
        Ok(())
    }

    fn changed(&mut self, group: GroupId, head: Option<Position>) {
        if self.schedule.has(group) {
            self.schedule.changed(group, head);
        } else if self.source.only.is_none() && group != self.source.client.user().self_group() {
            self.unlisted.insert(group, (Instant::now(), LIST_ATTEMPTS));
        }
    }

    /// Updates the schedule from a response with the user's groups. Removes those of `expected`
    /// that the response lacks.
    fn listed(&mut self, expected: Vec<GroupId>, groups: Result<Vec<Listed>>) -> Result<()> {
        let now = Instant::now();
        let groups = match groups {
            Ok(groups) => groups,
            Err(error) => {
                self.list_all_at = now + LIST_RETRY;
                return if error.is_transient() {
                    Ok(())
                } else {
                    Err(error)
                };
            }
        };
        let mut missing = BTreeSet::from_iter(expected);
        for listed in groups {
            missing.remove(&listed.group);
            self.schedule.add(listed, now);
            if self.unlisted.remove(&listed.group).is_some() {
                // The change that caused the lookup may be newer than this response.
                self.schedule.changed(listed.group, None);
            }
        }
        for group in missing {
            self.schedule.remove(group);
        }
        source::check_group_count(self.schedule.len())
    }

    fn fetched(&mut self, group: GroupId, turn: Result<(Position, Turn)>) -> Result<()> {
        match turn {
            Ok((position, turn)) if self.schedule.has(group) => {
                self.current = Some(CurrentTurn {
                    group,
                    gap: turn.gap,
                    messages: turn.messages.into(),
                    streamed: turn.streamed,
                    own_ids: Arc::new(turn.own_ids),
                    overdue: None,
                    saved: position,
                    given: position,
                    end: turn.end,
                    head: turn.head,
                });
            }
            Ok(_) => self.schedule.failed(group, Instant::now()),
            Err(error) => {
                self.schedule.failed(group, Instant::now());
                if error.is_temporary() {
                    self.schedule.postpone_region_of(group);
                }
                // If the user has lost one group of many, the list will say so.
                let spares_others = error.code().is_some() && self.source.only.is_none();
                if !error.is_transient() && !spares_others {
                    return Err(error);
                }
                tracing::warn!(%group, %error, "cannot read the new messages of a group: trying again");
            }
        }
        Ok(())
    }
}

/// Returns a task's output. If the task panicked in the application's [`Positions`], resumes that
/// panic.
fn output<T>(task: std::result::Result<T, JoinError>) -> Result<T> {
    task.map_err(|error| match error.try_into_panic() {
        Ok(panic) => std::panic::resume_unwind(panic),
        Err(_) => ClientError::Closed,
    })
}
