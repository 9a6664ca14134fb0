//! Leads the viewers through the phases, in real time, and verifies their messages after each.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{ReactTo, TakeShare, VoteIn};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, sleep_until, timeout};

use super::mix::{Ask, Script};
use super::report::{Phase, Row};
use super::seat::Seat;
use super::timeline::{FIRST_PAGE, numbered_text};
use super::venue::{EARLY_WRITERS, POLL_OPTIONS, SHARES, Venue, message, subject};
use super::viewer::{Stance, Tally, Viewer};
use crate::machine::{Cores, Memory, Meter};

/// A run fails if a viewer makes it wait for longer.
const WAIT: Duration = Duration::from_mins(10);
const LOOK: Duration = Duration::from_millis(50);
/// Nodes pass read marks on once a second, so their work ends within this pause.
const SETTLE: Duration = Duration::from_millis(1_200);
/// All viewers react, vote or take a share within this time.
const RUSH: Duration = Duration::from_secs(3);
/// Messages just before the node stops, and messages that their senders keep until it is back.
const BEFORE_RESTART: usize = 2;
const DURING_RESTART: usize = 6;
/// Messages during an absence without rewrites, as in the app's own test.
const MISSED: u32 = 3;
/// Viewers that begin to connect before the generator serves the others again.
const WAVE: usize = 100;

/// Flags of the phases.
#[derive(Debug, Clone, Copy, clap::Args)]
pub(super) struct Shape {
    /// Seconds of each chat
    #[arg(long, default_value_t = 10)]
    pub(super) seconds: u32,
    /// How often the announcement is rewritten: before `return`, and in `rewrite`
    #[arg(long, default_value_t = 10)]
    pub(super) rewrites: u32,
    /// Percent of the viewers that read nothing during a chat, and catch up after it
    #[arg(long, default_value_t = 0)]
    pub(super) slow: usize,
    /// At one message a second, hold the next one back until all viewers have their answers. If a
    /// node cannot keep up, viewers otherwise ask once for several messages
    #[arg(long)]
    pub(super) patient: bool,
    /// Whether a chat includes the work that follows its last read marks. That adds idle time,
    /// which cancels out in a difference of two chats, but not in their ratio.
    #[arg(skip)]
    pub(super) settles: bool,
}

/// A node and its viewers.
pub(super) struct Room {
    shape: Shape,
    cores: Cores,
    venue: Venue,
    seats: Vec<Arc<Seat>>,
    tasks: JoinSet<()>,
    /// The first viewers, up to this number, are not slow.
    quick: usize,
    /// The messages of the viewers in each group so far.
    said: usize,
}

impl Room {
    /// The viewers are still away.
    pub(super) fn new(
        shape: Shape,
        cores: Cores,
        venue: Venue,
        viewers: usize,
    ) -> anyhow::Result<Self> {
        // With the founder.
        let members = u32::try_from(viewers / venue.groups.len() + 1)?;
        let script = Arc::new(Script::of(members)?);
        let (mut seats, mut tasks) = (Vec::new(), JoinSet::new());
        for number in 0..viewers {
            let token = venue.token(&subject(number))?;
            let viewer = Viewer::new(
                Arc::clone(&script),
                venue.group_of(number).to_bytes(),
                token,
            );
            let seat = Arc::new(Seat::new(viewer));
            tasks.spawn(Arc::clone(&seat).run(Arc::clone(&venue.dial), venue.addr));
            seats.push(seat);
        }
        Ok(Self {
            shape,
            cores,
            venue,
            seats,
            tasks,
            quick: viewers - viewers * shape.slow / 100,
            said: 0,
        })
    }

    pub(super) async fn close(mut self) -> anyhow::Result<()> {
        self.tasks.shutdown().await;
        self.venue.cluster.stop().await
    }

    /// Measures a phase. The first must be the arrival.
    pub(super) async fn play(&mut self, phase: Phase) -> anyhow::Result<Row> {
        let prepared = timeout(2 * WAIT, self.prepare(phase)).await;
        let seq = prepared.context("the node did not answer the founder")??;
        self.take_tally();
        let (began, said) = (Instant::now(), self.said);
        if phase == Phase::Restart {
            self.restart().await?;
        }
        // After a restart, this is the new process from its start.
        let pids = self.venue.cluster.pids();
        let (meter, metered) = (Meter::start(pids.clone(), self.cores)?, Instant::now());
        match phase {
            Phase::Arrive | Phase::Return | Phase::LateArrive | Phase::Restart => {
                self.come().await?
            }
            Phase::Listen => self.chat(Stance::Listens, 1).await?,
            Phase::Chat | Phase::Announcement => self.chat(Stance::Reads, 1).await?,
            Phase::FastChat => self.chat(Stance::Reads, 20).await?,
            Phase::React | Phase::Vote | Phase::Packet => self.rush(phase, seq).await?,
            Phase::Rewrite => self.rewrite().await?,
        }
        let time = began.elapsed();
        if !phase.is_chat() || self.shape.settles {
            sleep(SETTLE).await;
        }
        let usage = meter.stop()?;
        let metered = metered.elapsed();
        let size = (self.seats.len(), self.said - said);
        let (tally, memory) = (self.take_tally(), Memory::of(&pids)?.server);
        self.verify().await?;
        Ok(Row::new(phase, size, time, metered, usage, tally, memory))
    }

    /// Does what precedes the measurement. Returns the seq of the message to respond to, or 0.
    async fn prepare(&mut self, phase: Phase) -> anyhow::Result<u64> {
        let seq = match phase {
            Phase::React => self.venue.post_text().await?,
            Phase::Vote => self.venue.post_poll().await?,
            Phase::Packet => self.venue.post_packet().await?,
            _ => 0,
        };
        match phase {
            Phase::Arrive => {}
            Phase::Return if self.shape.rewrites == 0 => {
                self.leave().await?;
                self.venue.post_everywhere(MISSED).await?;
            }
            // A page of messages follows the rewrites, so viewers need not read their entries.
            Phase::Return => {
                self.leave().await?;
                self.venue.rewrite_announcement(self.shape.rewrites).await?;
                self.venue.post_everywhere(FIRST_PAGE).await?;
                for seat in &self.seats {
                    seat.viewer.lock().timeline.begin_again();
                }
            }
            Phase::LateArrive => {
                self.leave().await?;
                for seat in &self.seats {
                    seat.viewer.lock().forget();
                }
            }
            _ => {
                self.until(|viewer, now| viewer.timeline.last >= seq && viewer.is_rested(now))
                    .await?;
            }
        }
        sleep(SETTLE).await;
        Ok(seq)
    }

    async fn leave(&mut self) -> anyhow::Result<()> {
        self.tell(Stance::Away);
        self.until(|viewer, _| !viewer.is_active()).await
    }

    async fn rewrite(&mut self) -> anyhow::Result<()> {
        let seq = self.venue.rewrite_announcement(self.shape.rewrites).await?;
        self.until(|viewer, now| viewer.timeline.last >= seq && viewer.is_done(now))
            .await
    }

    async fn restart(&mut self) -> anyhow::Result<()> {
        self.tell(Stance::Waits);
        for _ in 0..BEFORE_RESTART {
            sleep(LOOK).await;
            self.say();
        }
        self.venue.cluster.restart(0).await?;
        for _ in 0..DURING_RESTART {
            self.say();
        }
        Ok(())
    }

    /// All viewers connect at once, as soon as the node is ready.
    async fn come(&mut self) -> anyhow::Result<()> {
        self.venue.cluster.wait_whole().await?;
        // One thread would otherwise open all sockets before it begins a handshake. Devices do not,
        // and a node closes silent sockets beyond a limit.
        for wave in self.seats.chunks(WAVE) {
            for seat in wave {
                seat.change(|viewer| viewer.stance = Stance::Reads);
            }
            // A new task runs after all that are ready.
            tokio::spawn(async {}).await?;
        }
        self.until_done().await
    }

    async fn chat(&mut self, stance: Stance, per_second: u32) -> anyhow::Result<()> {
        self.tell(stance);
        for seat in &self.seats[self.quick..] {
            seat.change(|viewer| viewer.stance = Stance::Deaf);
        }
        let mut due = Instant::now();
        for _ in 0..self.shape.seconds * per_second {
            self.say();
            due += Duration::from_secs(1) / per_second;
            if self.shape.patient && per_second == 1 {
                self.until_done().await?;
                due = due.max(Instant::now());
            }
            sleep_until(due).await;
        }
        self.until_done().await
    }

    /// In each group, the next viewer sends a message. In a large one, it has not written yet.
    fn say(&mut self) {
        let (groups, number) = (&self.venue.groups, self.said);
        for (place, group) in groups.iter().enumerate() {
            let writer = ((EARLY_WRITERS + number) * groups.len() + place) % self.quick;
            self.seats[writer].change(|viewer| {
                let id = viewer.message_id(number);
                let request = message(*group, id, numbered_text(number), None);
                viewer.act(Ask::Send, request, Instant::now());
            });
        }
        self.said += 1;
    }

    /// All viewers respond to the message `seq`, and learn the result.
    async fn rush(&mut self, phase: Phase, seq: u64) -> anyhow::Result<()> {
        let (began, viewers) = (Instant::now(), self.seats.len() as u32);
        for (number, seat) in (0..viewers).zip(&self.seats) {
            let group = self.venue.groups[0].to_bytes();
            let (ask, request) = match phase {
                Phase::React => {
                    let reaction = ReactTo {
                        group,
                        seq,
                        emoji: "👍".to_owned(),
                        remove: false,
                    };
                    (Ask::ReactTo, Request::ReactTo(reaction))
                }
                Phase::Vote => {
                    let vote = VoteIn {
                        group,
                        seq,
                        choices: vec![number % POLL_OPTIONS],
                    };
                    (Ask::VoteIn, Request::VoteIn(vote))
                }
                _ => (Ask::TakeShare, Request::TakeShare(TakeShare { group, seq })),
            };
            seat.change(|viewer| viewer.act(ask, request, began + RUSH * number / viewers));
        }
        let count = match phase {
            Phase::Packet => SHARES,
            _ => viewers,
        };
        let result = (seq, u64::from(count));
        self.until(|viewer, now| viewer.responses == result && viewer.is_done(now))
            .await
    }

    /// Fails unless all viewers have each message once, and in the same order.
    async fn verify(&mut self) -> anyhow::Result<()> {
        self.tell(Stance::Reads);
        self.until_done().await?;
        let groups = self.venue.groups.len();
        for (place, first) in self.seats.iter().enumerate().take(groups) {
            let order = first.viewer.lock().timeline.numbers.clone();
            let mut sorted = order.clone();
            sorted.sort_unstable();
            let is_complete = sorted.into_iter().eq(0..self.said as u32);
            ensure!(is_complete, "the log has a message twice: {order:?}");
            for (number, seat) in self.seats.iter().enumerate().skip(place).step_by(groups) {
                let is_same = seat.viewer.lock().timeline.numbers == order;
                ensure!(is_same, "viewer {number} has other messages than the first");
            }
        }
        Ok(())
    }

    fn tell(&self, stance: Stance) {
        for seat in &self.seats {
            seat.change(|viewer| viewer.stance = stance);
        }
    }

    /// The traffic of all viewers since the last call.
    fn take_tally(&self) -> Tally {
        let mut sum = Tally::default();
        for seat in &self.seats {
            let tally = std::mem::take(&mut seat.viewer.lock().tally);
            sum.bytes_down += tally.bytes_down;
            sum.bytes_up += tally.bytes_up;
            for (ask, count) in tally.requests {
                *sum.requests.entry(ask).or_default() += count;
            }
            for (error, count) in tally.errors {
                *sum.errors.entry(error).or_default() += count;
            }
        }
        sum
    }

    /// Waits until the viewers have all messages and all answers.
    async fn until_done(&mut self) -> anyhow::Result<()> {
        let said = self.said;
        self.until(|viewer, now| viewer.timeline.numbers.len() >= said && viewer.is_done(now))
            .await
    }

    /// Waits until this is true of all viewers that read.
    async fn until(&mut self, is_true: impl Fn(&Viewer, Instant) -> bool) -> anyhow::Result<()> {
        let deadline = Instant::now() + WAIT;
        loop {
            self.venue.cluster.must_run()?;
            let now = Instant::now();
            let late = self.seats.iter().position(|seat| {
                let viewer = seat.viewer.lock();
                let is_late = viewer.stance != Stance::Deaf && !is_true(&viewer, now);
                is_late || seat.problem.get().is_some()
            });
            let Some(number) = late else {
                return Ok(());
            };
            let seat = &self.seats[number];
            if let Some(problem) = seat.problem.get() {
                bail!("viewer {number}: {problem}");
            }
            if now > deadline {
                let viewer = seat.viewer.lock();
                bail!(
                    "viewer {number} is not done after {WAIT:?}: it has {} of {} messages, {} responses, and the errors {:?}",
                    viewer.timeline.numbers.len(),
                    self.said,
                    viewer.responses.1,
                    viewer.tally.errors
                );
            }
            sleep(LOOK).await;
        }
    }
}
