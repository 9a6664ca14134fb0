//! What all people of an encrypted history share, and what its checks must remember.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::{Debug, Display};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_client::{ClientError, Sent};
use folkmoot_transport::sim::SimNet;
use folkmoot_wire::{Code, GroupId, UserId};
use parking_lot::Mutex;
use tokio::time::{Instant, sleep, timeout};

use super::store::StoredKeys;
use crate::sim::book::PersonId;
use crate::sim::invariants::secrets::MARK;
use crate::sim::oracle::Oracle;
use crate::sim::plan::{Plan, Shape};
use crate::sim::weather::Weather;
use crate::sim::world::World;

/// Without faults, each call ends within this time.
pub const WITHIN: Duration = Duration::from_secs(60);
/// The pause between two attempts.
pub const AGAIN: Duration = Duration::from_secs(1);

/// A message. Its place in [`Notes::said`] is its number.
#[derive(Debug)]
pub struct Said {
    pub group: GroupId,
    pub person: PersonId,
    /// The name of the device.
    pub device: String,
    /// `None`: the device stopped before the answer.
    pub outcome: Option<Result<Sent, Code>>,
}

/// A device in the hands of a thief.
pub struct Stolen {
    pub name: String,
    pub user: UserId,
    pub keys: StoredKeys,
    /// The first message that was written after the SDK had reported the end of the device.
    pub ended_before: Option<usize>,
}

#[derive(Default)]
pub struct Notes {
    pub users: BTreeMap<PersonId, UserId>,
    /// The names of all devices, by their ids.
    pub devices: BTreeMap<u64, String>,
    pub said: Vec<Said>,
    /// The number of the message in each entry that a device has opened.
    pub opened: BTreeMap<(GroupId, u64), usize>,
    pub stolen: BTreeMap<u64, Stolen>,
    /// What members have put aside, because an SDK deletes the keys of a group that its user has lost.
    pub kept: Vec<Stolen>,
    /// Devices whose own keys are lost, and with them all that they could read.
    pub of_lost_keys: BTreeSet<u64>,
    /// Members whom nobody can remove, so that none of their messages may be refused.
    pub permanent: BTreeSet<(GroupId, PersonId)>,
}

pub struct Stage {
    pub seed: u64,
    pub shape: Shape,
    pub net: SimNet,
    pub weather: Arc<Weather>,
    pub oracle: Oracle,
    pub notes: Mutex<Notes>,
}

impl Stage {
    pub fn new(plan: &Plan, world: &World, oracle: &Oracle) -> Self {
        Self {
            seed: plan.seed,
            shape: plan.shape,
            net: world.net.clone(),
            weather: Arc::clone(&world.weather),
            oracle: oracle.clone(),
            notes: Mutex::default(),
        }
    }

    pub fn user(&self, person: PersonId) -> UserId {
        self.notes.lock().users[&person]
    }

    pub fn note(&self, what: impl Display) {
        self.oracle.diary.note(what);
    }

    /// Awaits a call of an SDK, and notes its beginning and its result. It must end in time,
    /// unless the network is cut.
    pub async fn call<T: Debug>(
        &self,
        what: String,
        call: impl Future<Output = Result<T, ClientError>>,
    ) -> anyhow::Result<T> {
        self.note(format!("{what} …"));
        let (mut call, mut left) = (Box::pin(call), WITHIN);
        while !left.is_zero() {
            if let Ok(result) = timeout(AGAIN, &mut call).await {
                self.note(format!("{what}: {result:?}"));
                return result.context(what);
            }
            if self.weather.serves() {
                left -= AGAIN;
            }
        }
        self.oracle.findings.add(format!("{what}: the call hangs"));
        bail!("{what}: no answer")
    }
}

/// Repeats an attempt until it succeeds, or its time is over.
pub async fn insist<T>(mut attempt: impl AsyncFnMut() -> anyhow::Result<T>) -> anyhow::Result<T> {
    let end = Instant::now() + WITHIN;
    loop {
        match attempt().await {
            Err(_) if Instant::now() < end => sleep(AGAIN).await,
            result => return result,
        }
    }
}

pub fn text_of(message: usize) -> String {
    format!("{MARK} {message} {}", "word ".repeat(message % 30))
}

pub fn message_in(text: &str) -> Option<usize> {
    text.strip_prefix(MARK)?
        .split_whitespace()
        .next()?
        .parse()
        .ok()
}
