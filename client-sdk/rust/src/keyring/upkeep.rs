//! The background task that maintains a device's keys: it joins the key trees of the user's
//! conversations, and removes the leaves of revoked devices and former members. It resumes after a
//! restart.

use std::collections::{BTreeMap, BTreeSet};
use std::panic::AssertUnwindSafe;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::{Code, Fault, GroupId, limits};
use futures_util::future::{FutureExt, join_all};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep_until};

use super::rekeys::SyncOptions;
use super::values::{KeyAccess, KeyState};
use super::vault::{CHECKED, name};
use super::{Keyring, SPREAD, is_transient};
use crate::error::Result;
use crate::event::{Event, Events};
use crate::open_groups::RowChange;
use crate::own_state::Own;

/// Maximum number of conversations that a device checks at once.
const AT_ONCE: usize = 4;
/// The retry delay grows by [`SPREAD`] with each failure, at most this many times.
const BACKOFF_STEPS_MAX: u32 = 12;
/// Interval between checks of the user's own keys, because a session can outlast a key package.
const RENEW_EVERY: Duration = Duration::from_hours(24);

/// Conversations whose keys need a check, each with the chain hash at its newest entry if known.
type Unchecked = Vec<(GroupId, Bytes)>;

/// The background task that runs the scheduled key checks, and retries failed ones.
struct Upkeep {
    keyring: Arc<Keyring>,
    own: Arc<Own>,
    /// The generation of the user's own keys with which the drafts were decrypted.
    generation: u64,
    jobs: JoinSet<(GroupId, Result<Unchecked>)>,
    running: BTreeSet<GroupId>,
    heads: BTreeMap<GroupId, Bytes>,
    failures: BTreeMap<GroupId, u32>,
}

impl Keyring {
    pub(crate) fn start_upkeep(self: &Arc<Self>, events: Events, own: Arc<Own>) {
        let upkeep = Upkeep {
            keyring: Arc::clone(self),
            own,
            generation: self.generation(),
            jobs: JoinSet::new(),
            running: BTreeSet::new(),
            heads: BTreeMap::new(),
            failures: BTreeMap::new(),
        };
        tokio::spawn(upkeep.run(events));
    }

    /// Has the background task check a group's keys after this delay, unless a check is due sooner.
    /// The self group stands for the user's own keys.
    pub(super) fn schedule(&self, group: GroupId, after: Duration) {
        let (mut state, at) = (self.state(), Instant::now() + after);
        // Conversations beyond the limit are not scheduled; the next session finds them.
        if state.due.len() < limits::PASSIVE_GROUPS_MAX || !group.is_encrypted() {
            let due = state.due.entry(group).or_insert(at);
            *due = at.min(*due);
        }
        self.work.notify_one();
    }

    /// The value to store as `CHECKED`: the generation of the user's keys, and the chain hash
    /// `head`. While it stays the same, the conversation needs no further check.
    fn mark_of(&self, head: &[u8]) -> Vec<u8> {
        [&self.generation().to_be_bytes()[..], head].concat()
    }

    /// Returns the conversations to check: those whose log or whose user's own keys have changed
    /// since their last check, and those with stored keys that are no longer in the user's list.
    async fn unchecked(&self) -> Result<Unchecked> {
        self.refresh().await?;
        if self.key_state() != KeyState::Ready {
            return Ok(Vec::new());
        }
        self.schedule(self.user()?.self_group(), RENEW_EVERY);
        let (mut unchecked, mut unlisted) = (Vec::new(), self.vault.groups());
        for (group, head) in self.listed().await? {
            unlisted.remove(&group);
            if head.chain.is_empty()
                || self.vault.get(&name(group, CHECKED)) != self.mark_of(&head.chain)
            {
                unchecked.push((group, head.chain));
            }
        }
        unchecked.extend(unlisted.into_iter().map(|group| (group, Bytes::new())));
        Ok(unchecked)
    }

    /// Brings a conversation's keys up to date. Succeeds once only this user's current devices can
    /// read future messages.
    async fn check(&self, group: GroupId, head: &[u8]) -> Result<()> {
        let _lock = self.lock(group).await;
        let (mark, stale_mark) = (self.mark_of(head), self.stale_mark_of(group));
        let mark = match self.sync_locked(group, SyncOptions::default()).await {
            Ok(status) if status.access == KeyAccess::Waiting => Some(Vec::new()),
            Ok(status) if status.access == KeyAccess::Alone => Some(mark),
            Ok(status) => status.access.require_ready().map(|()| Some(mark))?,
            Err(error) => match error.code() {
                Some(Code::Dissolved) => Some(mark),
                Some(Code::NotFound | Code::Banned) => {
                    // Keep the key tree while the user's list has the group. Without it, this
                    // device could not tell who is new in the next tree.
                    let listed = self.listed().await?;
                    listed
                        .iter()
                        .any(|(listed, _)| *listed == group)
                        .then(Vec::new)
                }
                _ => return Err(error),
            },
        };
        let noting = self.vault.change(|_, writes| {
            if let Some(mark) = mark {
                writes.set(name(group, CHECKED), mark);
            } else {
                self.vault.forget(group, writes);
                self.clear_stale_mark(group, stale_mark);
            }
            Ok(())
        });
        noting.await
    }

    /// Checks the keys of all conversations now. The error names the first one that fails.
    pub(crate) async fn check_all(&self) -> Result<()> {
        let unchecked = self.unchecked().await?;
        if self.key_state() != KeyState::Ready {
            KeyAccess::NoKeys.require_ready()?;
        }
        for groups in unchecked.chunks(AT_ONCE) {
            let mut checks = Vec::new();
            for (group, head) in groups {
                checks.push(self.check(*group, head));
            }
            for (result, (group, _)) in join_all(checks).await.into_iter().zip(groups) {
                result.map_err(|error| {
                    let detail = format!(
                        "former devices may still read in {group}, and perhaps elsewhere: {error}"
                    );
                    Fault::new(error.code().unwrap_or(Code::Unavailable), detail)
                })?;
            }
        }
        Ok(())
    }
}

impl Upkeep {
    async fn run(mut self, mut events: Events) {
        let keyring = Arc::clone(&self.keyring);
        loop {
            if std::mem::replace(&mut self.generation, keyring.generation()) != self.generation {
                self.own.read_again();
            }
            let next = self.next_due();
            tokio::select! {
                biased;
                event = events.next() => match event {
                    Some(event) => self.note(&event),
                    None => return,
                },
                Some(job) = self.jobs.join_next() => match job {
                    Ok((group, result)) => self.finished(group, result),
                    Err(error) => keyring.log(&format!("a check has broken off: {error}")),
                },
                () = keyring.work.notified() => {}
                () = sleep_until(next.map_or_else(Instant::now, |(at, _)| at)), if next.is_some() => {
                    if let Some((_, group)) = next {
                        self.start(group);
                    }
                }
            }
        }
    }

    fn note(&self, event: &Event) {
        let keyring = &self.keyring;
        let group = match event {
            Event::Bump { group, .. }
                if group.is_encrypted() && keyring.vault.get(&name(*group, CHECKED)).is_empty() =>
            {
                *group
            }
            // A bump of the self group means that the user's list has changed.
            Event::Bump { group, .. } if group.self_user().is_some() => *group,
            Event::HistoryReset { group } if group.is_encrypted() => *group,
            // One of the missed events may have been a bump that needs a check.
            Event::Missed(_) => match keyring.user() {
                Ok(user) => user.self_group(),
                Err(_) => return,
            },
            _ => return,
        };
        if keyring.key_state() == KeyState::Ready {
            keyring.schedule(group, keyring.random_up_to(SPREAD));
        }
    }

    fn next_due(&self) -> Option<(Instant, GroupId)> {
        let state = self.keyring.state();
        // The user's own keys are exempt from the limit, so that conversations with an unreachable
        // home cannot block them.
        let can_start = |group: &GroupId| {
            state.is_online
                && !self.running.contains(group)
                && (self.jobs.len() < AT_ONCE || !group.is_encrypted())
        };
        let due = state.due.iter().filter(|(group, _)| can_start(group));
        due.map(|(group, at)| (*at, *group)).min()
    }

    fn start(&mut self, group: GroupId) {
        self.keyring.state().due.remove(&group);
        self.running.insert(group);
        let (keyring, head) = (
            Arc::clone(&self.keyring),
            self.heads.remove(&group).unwrap_or_default(),
        );
        let check = async move {
            match group.is_encrypted() {
                true => keyring.check(group, &head).await.map(|()| Vec::new()),
                false => {
                    let unchecked = keyring.unchecked().await;
                    if unchecked.is_ok() {
                        keyring.tie_to_session().await;
                    }
                    unchecked
                }
            }
        };
        self.jobs
            .spawn(catch_panic(check).map(move |result| (group, result)));
    }

    fn finished(&mut self, group: GroupId, result: Result<Unchecked>) {
        self.running.remove(&group);
        let failures = self.failures.remove(&group).unwrap_or(0);
        match result {
            Ok(unchecked) => {
                for (turn, (group, head)) in (0..).zip(unchecked) {
                    self.heads.insert(group, head);
                    self.keyring.schedule(group, Duration::from_millis(turn));
                    // The group's last message may be decryptable now. A send error means that no
                    // list is subscribed.
                    let _ = self.keyring.parts.changed.send(RowChange::Other(group));
                }
            }
            Err(error) if is_transient(&error) => {
                self.failures
                    .insert(group, BACKOFF_STEPS_MAX.min(failures + 1));
                self.keyring
                    .schedule(group, SPREAD * failures + self.keyring.random_up_to(SPREAD));
            }
            Err(error) => self
                .keyring
                .log(&format!("{group} waits for a change: {error}")),
        }
    }
}

/// Turns a panic of a check into a transient error, so that the check is retried.
fn catch_panic(
    check: impl Future<Output = Result<Unchecked>>,
) -> impl Future<Output = Result<Unchecked>> {
    AssertUnwindSafe(check).catch_unwind().map(|caught| {
        caught.unwrap_or_else(|_| Err(Fault::new(Code::Unavailable, "the check panicked").into()))
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn a_check_that_panics_fails_with_a_transient_error() {
        let result = catch_panic(async { panic!("a bug in the check") }).await;
        assert!(is_transient(&result.unwrap_err()));
    }
}
