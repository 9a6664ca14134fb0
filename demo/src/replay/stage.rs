//! The running replay of one group.

use std::collections::HashMap;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::Context;
use folkmoot_client::proto::{Content, Kind};
use folkmoot_client::{ClientError, SendOptions, Sent};
use prost::Message;
use tokio::sync::{SetOnce, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::speaker::Speaker;
use super::{Observers, Performance, Replay};
use crate::script::Act;

/// How many steps before its first message a speaker connects.
const STEPS_AHEAD: usize = 48;
/// How long before its first message a speaker connects, with [`super::Pace::Timed`].
pub const TIME_AHEAD: Duration = Duration::from_secs(5);
/// Largest number of refused messages in the report.
const REFUSED_MAX: usize = 1_000;

/// A group, its speakers, and the progress of the replay.
pub(super) struct Stage {
    pub(super) replay: Arc<Replay>,
    pub(super) group: Arc<Performance>,
    pub(super) number: usize,
    pub(super) speakers: Vec<Arc<Speaker>>,
    /// The client of the bridge user, which sends the notices.
    pub(super) bridge: folkmoot_client::Client,
    /// The current step, with [`super::Pace::LineByLine`].
    at: watch::Sender<usize>,
}

/// Computes when a line is due.
#[derive(Debug, Clone, Copy)]
struct Clock {
    begin: Instant,
    speed: f64,
}

impl Clock {
    fn at(&self, time: Duration) -> Instant {
        self.begin + time.div_f64(self.speed)
    }
}

impl Stage {
    pub(super) fn new(replay: &Arc<Replay>, observers: &Observers, number: usize) -> Self {
        let group = Arc::clone(&replay.groups[number]);
        // Number the speakers of all groups, so that the transports alternate.
        let before: usize = replay.groups[..number]
            .iter()
            .map(|g| g.script.users.len())
            .sum();
        let speakers = (0..group.script.users.len())
            .map(|user| Arc::new(Speaker::new(replay, &group, user, before + user)))
            .collect();
        Self {
            replay: Arc::clone(replay),
            bridge: observers.client(group.home),
            number,
            group,
            speakers,
            at: watch::Sender::new(0),
        }
    }

    /// Performs each step after the previous one is committed.
    pub(super) async fn line_by_line(self: Arc<Self>) -> anyhow::Result<()> {
        let spans = self.group.script.spans();
        let ahead = tokio::spawn(Arc::clone(&self).connect_ahead(spans.clone()));
        for at in 0..self.group.script.steps.len() {
            self.at.send_replace(at);
            self.perform(at, None).await?;
            if let Some(user) = self.group.script.steps[at].user
                && spans[user].1 == at
            {
                let speaker = Arc::clone(&self.speakers[user]);
                tokio::spawn(async move { speaker.close().await });
            }
        }
        ahead.abort();
        Ok(())
    }

    /// Connects the clients of speakers whose first message comes soon.
    async fn connect_ahead(self: Arc<Self>, spans: Vec<(usize, usize)>) {
        let mut first: Vec<(usize, usize)> = spans
            .iter()
            .enumerate()
            .map(|(user, span)| (span.0, user))
            .collect();
        first.sort_unstable();
        let mut at = self.at.subscribe();
        for (step, user) in first {
            if at.wait_for(|at| at + STEPS_AHEAD >= step).await.is_err() {
                return;
            }
            let speaker = Arc::clone(&self.speakers[user]);
            // Ignore errors: the first message tries again and reports them.
            tokio::spawn(async move { drop(speaker.client().await) });
        }
    }

    /// Lets all speakers send at the same time, each its own lines in order. A speaker waits
    /// for another one only to take over its nick. With `speed`, it also waits until a line is
    /// due.
    pub(super) async fn all_at_once(self: Arc<Self>, speed: Option<f64>) -> anyhow::Result<()> {
        let mut lines: Vec<Vec<usize>> = vec![Vec::new(); self.speakers.len()];
        let mut notices = Vec::new();
        for (at, step) in self.group.script.steps.iter().enumerate() {
            match step.user {
                Some(user) => lines[user].push(at),
                None => notices.push(at),
            }
        }
        // Leave time to connect the first speakers.
        let begin = Instant::now() + TIME_AHEAD;
        let clock = speed.map(|speed| Clock { begin, speed });
        let nicks = Arc::new(Nicks::new(self.group.script.nick_from()));
        let mut speaking = JoinSet::new();
        let stage = Arc::clone(&self);
        speaking.spawn(async move {
            for at in notices {
                let due = stage.wait_until_due(clock, at).await;
                stage.perform(at, due).await?;
            }
            anyhow::Ok(())
        });
        for (user, lines) in lines.into_iter().enumerate() {
            let (stage, nicks) = (Arc::clone(&self), Arc::clone(&nicks));
            match clock {
                None => speaking.spawn(stage.speak(user, lines, nicks)),
                Some(clock) => speaking.spawn(stage.speak_on_time(user, lines, nicks, clock)),
            };
        }
        while let Some(ended) = speaking.join_next().await {
            ended.context("a speaker stopped early")??;
        }
        Ok(())
    }

    /// Performs the steps of one speaker. Only a limited number of speakers send at the same
    /// time.
    async fn speak(
        self: Arc<Self>,
        user: usize,
        lines: Vec<usize>,
        nicks: Arc<Nicks>,
    ) -> anyhow::Result<()> {
        let mut turn = self.replay.speaking.acquire().await?;
        for at in lines {
            if let Some(before) = nicks.waits_for(at) {
                // The other speaker may need this permit.
                drop(turn);
                before.wait().await;
                turn = self.replay.speaking.acquire().await?;
            }
            self.perform(at, None).await?;
            nicks.done(at);
        }
        self.speakers[user].close().await;
        drop(turn);
        Ok(())
    }

    /// Performs the steps of one speaker when they are due. Its client connects shortly before
    /// the first one.
    async fn speak_on_time(
        self: Arc<Self>,
        user: usize,
        lines: Vec<usize>,
        nicks: Arc<Nicks>,
        clock: Clock,
    ) -> anyhow::Result<()> {
        if let Some(first) = lines.first() {
            sleep_until(clock.at(self.group.due[*first]) - TIME_AHEAD).await;
            // Ignore errors: the first message tries again and reports them.
            drop(self.speakers[user].client().await);
        }
        for at in lines {
            let due = self.wait_until_due(Some(clock), at).await;
            if let Some(before) = nicks.waits_for(at) {
                before.wait().await;
            }
            self.perform(at, due).await?;
            nicks.done(at);
        }
        self.speakers[user].close().await;
        Ok(())
    }

    /// Waits until a step is due, and returns that time. Without a clock, returns at once.
    async fn wait_until_due(&self, clock: Option<Clock>, at: usize) -> Option<Instant> {
        let due = clock?.at(self.group.due[at]);
        sleep_until(due).await;
        Some(due)
    }

    /// Performs one step and waits until it is committed. The measured time starts at `due`,
    /// or with the request if `due` is `None`.
    async fn perform(&self, at: usize, due: Option<Instant>) -> anyhow::Result<()> {
        let step = &self.group.script.steps[at];
        let speaker = step.user.map(|user| &self.speakers[user]);
        let client = match speaker {
            Some(speaker) => speaker.client().await?,
            None => self.bridge.clone(),
        };
        let from = speaker.map_or(self.group.home, |speaker| speaker.region);
        let group = client.group(self.group.id);
        let message = match &step.act {
            Act::Join | Act::Leave | Act::Rename { .. } => None,
            Act::Message { text, mention } => {
                let mut message = message(Kind::Message, text);
                if let Some(user) = mention {
                    message.mentions.push(self.speakers[*user].id().await?);
                }
                Some(message)
            }
            Act::Action { text } => Some(message(Kind::Action, text)),
            Act::Notice { text } => Some(message(Kind::Notice, text)),
        };
        let start = due.unwrap_or_else(Instant::now);
        let sent = match (&step.act, message) {
            (_, Some(message)) => group.send_with(message).await,
            (Act::Leave, None) => group.leave().await,
            (Act::Rename { to }, None) => group.rename(step.nick.as_str(), to.as_str()).await,
            (_, None) => group.join(step.nick.as_str()).await,
        };
        self.record_outcome(at, from, start, sent)
    }

    fn record_outcome(
        &self,
        at: usize,
        from: usize,
        start: Instant,
        sent: Result<Sent, ClientError>,
    ) -> anyhow::Result<()> {
        let name = &self.group.name;
        let step = &self.group.script.steps[at];
        let refused = match sent {
            Ok(sent) if sent.seq > 0 => {
                let home = self.group.home;
                self.replay
                    .delays
                    .committed(self.number, sent.seq, from, home, start);
                None
            }
            Ok(_) if !self.group.script.is_entry(step) => None,
            Ok(_) => Some("the request changed nothing".to_owned()),
            Err(ClientError::Closed) => {
                return Err(ClientError::Closed).context(format!("{name}: step {at}"));
            }
            Err(error) => Some(error.to_string()),
        };
        self.group.done.fetch_add(1, Ordering::Relaxed);
        if let Some(why) = refused {
            let mut refusals = self.replay.refused.lock();
            if refusals.len() < REFUSED_MAX {
                let kind = step.kind().as_str_name();
                refusals.push(format!(
                    "{name}: step {at}, {kind} by {}, failed: {why}",
                    step.nick
                ));
            }
        }
        Ok(())
    }
}

/// Builds the message for a line of the log. Nodes refuse new messages that are blank, so a blank
/// line is marked as forwarded.
fn message(kind: Kind, text: &str) -> SendOptions {
    let content = Content {
        text: text.to_owned(),
        forwarded: text.trim().is_empty().into(),
        ..Content::default()
    };
    SendOptions::of(kind, content.encode_to_vec())
}

/// Keeps the order of steps in which different users use the same nick. See
/// [`crate::script::Script::nick_from`].
struct Nicks {
    /// For each step, the step for which it waits.
    from: Vec<Option<usize>>,
    /// The steps for which others wait. Each cell is set when its step is done.
    awaited: HashMap<usize, SetOnce<()>>,
}

impl Nicks {
    fn new(from: Vec<Option<usize>>) -> Self {
        let awaited = from.iter().flatten();
        Self {
            awaited: awaited.map(|at| (*at, SetOnce::new())).collect(),
            from,
        }
    }

    fn waits_for(&self, at: usize) -> Option<&SetOnce<()>> {
        self.awaited.get(&self.from[at]?)
    }

    fn done(&self, at: usize) {
        if let Some(done) = self.awaited.get(&at) {
            // This cannot fail, because each step is done only once.
            let _ = done.set(());
        }
    }
}
