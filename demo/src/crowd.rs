//! `--members N`: a large group. A few members have clients, which send and read messages.
//! The others only join.

mod chatter;
mod joins;

use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};

use anyhow::Context;
use folkmoot_client::{GroupId, UserId};
use folkmoot_wire::{Slot, limits};
use tokio_util::task::AbortOnDropHandle;

use super::cluster::Cluster;
use super::replay::{Dialers, create_group};

/// Name of the group.
pub(super) const NAME: &str = "the square";
/// Home of the group: the first region.
pub(super) const HOME: usize = 0;
/// Number of memberships that are reserved for members with clients and for visitors of the web
/// page, if the group has the largest allowed size.
const RESERVED_MEMBERSHIPS: u32 = 300;

/// The large group and the number of members that have joined.
pub(super) struct Crowd {
    pub(super) group: GroupId,
    /// Number of members that join without a client.
    pub(super) members: u32,
    cluster: Arc<Cluster>,
    dialers: Arc<Dialers>,
    joined: AtomicU64,
}

impl Crowd {
    /// Creates the group.
    pub(super) async fn make(
        cluster: &Arc<Cluster>,
        dialers: &Arc<Dialers>,
        members: u32,
    ) -> anyhow::Result<Arc<Self>> {
        let (group, _) = create_group(cluster, NAME, HOME, limits::MEMBER_CAP_MAX as usize).await?;
        Ok(Arc::new(Self {
            group,
            members: members.min(limits::MEMBER_CAP_MAX - RESERVED_MEMBERSHIPS),
            cluster: Arc::clone(cluster),
            dialers: Arc::clone(dialers),
            joined: AtomicU64::new(0),
        }))
    }

    /// Number of members that have joined.
    pub(super) fn joined(&self) -> u64 {
        self.joined.load(Ordering::Relaxed)
    }

    /// Starts the joins and the chat. The members with clients send these lines again and
    /// again.
    pub(super) fn start(self: &Arc<Self>, lines: Vec<String>) -> CrowdTasks {
        CrowdTasks {
            joins: AbortOnDropHandle::new(tokio::spawn(Arc::clone(self).join_all())),
            chatter: AbortOnDropHandle::new(tokio::spawn(Arc::clone(self).chat(lines))),
        }
    }
}

/// The running joins and the running chat. Dropping this stops both.
pub(super) struct CrowdTasks {
    joins: AbortOnDropHandle<anyhow::Result<()>>,
    chatter: AbortOnDropHandle<anyhow::Result<()>>,
}

impl CrowdTasks {
    /// Waits until all members have joined. Fails if the chat stops before.
    pub(super) async fn all_joined(&mut self) -> anyhow::Result<()> {
        tokio::select! {
            biased;
            joined = &mut self.joins => joined.context("the joins of the large group stopped")?,
            failed = &mut self.chatter => failed.context("the chat in the large group stopped")?,
        }
    }

    /// Waits until the chat fails.
    pub(super) async fn failed(&mut self) -> anyhow::Result<()> {
        (&mut self.chatter)
            .await
            .context("the chat in the large group stopped")?
    }
}

/// The user with this number. The users spread over all slots of the group's region.
fn user(group: GroupId, number: u32) -> UserId {
    let mut unique = [0; 11];
    unique[..4].copy_from_slice(&number.to_be_bytes());
    let mixed = number.wrapping_mul(0x9e37_79b1);
    unique[4..8].copy_from_slice(&mixed.to_be_bytes());
    UserId::new(group.region(), Slot((mixed >> 16) as u16), unique)
}

/// The nick of the user with this number.
fn nick(number: u32) -> String {
    const NAMES: [&str; 20] = [
        "ada", "bo", "cleo", "dan", "eve", "finn", "gus", "hana", "ian", "juno", "kit", "lea",
        "mio", "nils", "ola", "pia", "quin", "rosa", "sam", "tove",
    ];
    let number = number as usize;
    format!("{}{}", NAMES[number % NAMES.len()], number / NAMES.len())
}

#[cfg(test)]
mod tests;
