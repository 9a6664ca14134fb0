//! One member: a client that follows its script, and listens to its open groups.

use std::rc::Rc;
use std::time::Duration;

use anyhow::{Context, ensure};
use folkmoot_client::{Entry, Search, SendOptions, UserId};
use folkmoot_wire::proto;
use futures_util::FutureExt;
use futures_util::future::LocalBoxFuture;
use futures_util::stream::{FuturesUnordered, LocalBoxStream, SelectAll, StreamExt};
use tokio::sync::Semaphore;
use tokio::time::{Instant, sleep};

use super::log::{Committed, Received};
use super::script::{Kind, Operation, Position, Script, open_groups};
use crate::peer::User;

/// Interval between two searches for the last message.
const SEARCH_EVERY: Duration = Duration::from_millis(500);

/// Reactions and read marks under way. The SDK refuses more than 96 open calls.
const CALLS: usize = 80;

/// An operation, and the seq of its entry if it writes one.
type Answer = (Operation, anyhow::Result<Option<u64>>);

pub(super) struct Member {
    user: User,
    others: Vec<UserId>,
    window: usize,
    calls: Rc<Semaphore>,
    script: Script,
    open: Vec<usize>,
    /// The entries of all open groups, with the number of their group.
    entries: SelectAll<LocalBoxStream<'static, (usize, Entry)>>,
    committed: Committed,
    received: Received,
}

impl Member {
    /// The member with this number among all users, with its groups open.
    pub(super) async fn open(users: &[User], number: usize, window: usize) -> anyhow::Result<Self> {
        let user = users[number].clone();
        let open = open_groups(number, users.len(), user.groups.len());
        let mut entries = SelectAll::new();
        for &group in &open {
            let start = folkmoot_client::Start::Recent(0);
            let of_group = user.groups[group].entries_from(start).await?;
            entries.push(of_group.map(move |entry| (group, entry)).boxed_local());
        }
        let all = users.iter().map(|other| other.client.user());
        Ok(Self {
            others: all.filter(|other| *other != user.client.user()).collect(),
            script: Script::new(number, user.groups.len(), window),
            user,
            window,
            calls: Rc::new(Semaphore::new(CALLS)),
            open,
            entries,
            committed: Committed::default(),
            received: Received::default(),
        })
    }

    pub(super) fn committed(&self) -> &Committed {
        &self.committed
    }

    /// Keeps the window full until `end`, and waits for all answers. Returns the number of
    /// messages.
    pub(super) async fn send_until(&mut self, end: Instant) -> anyhow::Result<u64> {
        let mut outstanding = FuturesUnordered::new();
        let mut messages = 0;
        let mut over = std::pin::pin!(tokio::time::sleep_until(end));
        loop {
            let is_sending = Instant::now() < end;
            while is_sending && outstanding.len() < self.window {
                match self.script.next() {
                    Some(operation) => outstanding.push(self.begin(operation)),
                    None => break,
                }
            }
            if !is_sending && outstanding.is_empty() {
                return Ok(messages);
            }
            tokio::select! {
                biased;
                entry = self.entries.next() => self.receive(entry)?,
                Some((operation, answer)) = outstanding.next() => {
                    let seq = answer.with_context(|| format!("{operation:?} was refused"))?;
                    self.note_answer(operation, seq)?;
                    messages += u64::from(operation.kind.is_message());
                }
                () = &mut over, if is_sending => {}
            }
        }
    }

    fn begin(&mut self, operation: Operation) -> LocalBoxFuture<'static, Answer> {
        let group = self.user.groups[operation.at.group].clone();
        let seq = operation.at.seq;
        let (emoji, entry) = (self.script.emoji(), self.entry(operation));
        let calls = Rc::clone(&self.calls);
        let answer = async move {
            if let Some(entry) = entry {
                return Ok(Some(group.send_with(entry).await?.seq));
            }
            let _call = calls.acquire().await?;
            match operation.kind {
                Kind::Reaction => group.react(seq, emoji, true).await?,
                _ => group.mark_read(seq).await?,
            }
            Ok(None)
        };
        answer.map(move |answer| (operation, answer)).boxed_local()
    }

    /// The entry that an operation writes.
    fn entry(&mut self, operation: Operation) -> Option<SendOptions> {
        let mut entry = SendOptions::default();
        let seq = operation.at.seq;
        match operation.kind {
            Kind::Reaction | Kind::ReadMark => return None,
            Kind::Plain => {}
            Kind::Mention => entry.mentions.extend(self.script.one_of(&self.others)),
            Kind::Reply => entry.reply_to = seq,
            Kind::ThreadReply => entry.thread = seq,
            Kind::Edit => (entry.kind, entry.target) = (proto::Kind::Edit, seq),
        }
        entry.text = self.script.text();
        Some(entry)
    }

    fn note_answer(&mut self, operation: Operation, seq: Option<u64>) -> anyhow::Result<()> {
        let Some(seq) = seq else {
            return Ok(());
        };
        ensure!(seq > 0, "{operation:?} wrote no entry");
        let group = operation.at.group;
        self.committed.add(group, seq);
        if operation.kind.is_message() {
            self.script.note_sent(Position { group, seq });
        }
        Ok(())
    }

    fn receive(&mut self, entry: Option<(usize, Entry)>) -> anyhow::Result<()> {
        let (group, entry) = entry.context("a listener has stopped")?;
        let seq = entry.seq();
        self.received.add(group, seq)?;
        let is_own = entry.sender() == Some(self.user.client.user());
        if entry.kind() == proto::Kind::Message && entry.header.thread == 0 && !is_own {
            self.script.note_received(Position { group, seq });
        }
        Ok(())
    }

    /// Sends one more message, and waits until search finds it.
    pub(super) async fn wait_for_index(&mut self) -> anyhow::Result<()> {
        let number = *self.open.first().context("no open group")?;
        let group = &self.user.groups[number];
        let seq = group.send("finished").await?.seq;
        self.committed.add(number, seq);
        let search = Search {
            group: Some(group.id()),
            ..Search::new("finished")
        };
        loop {
            sleep(SEARCH_EVERY).await;
            let hits = self.user.client.search_server(search.clone()).await?.hits;
            if hits.iter().any(|hit| hit.message.entry.seq() == seq) {
                return Ok(());
            }
        }
    }

    /// Waits until all committed entries of the open groups have arrived.
    pub(super) async fn receive_all(&mut self, committed: &Committed) -> anyhow::Result<()> {
        for group in self.open.clone() {
            while !self.received.has_all(group, committed)? {
                let entry = self.entries.next().await;
                self.receive(entry)?;
            }
        }
        Ok(())
    }
}
