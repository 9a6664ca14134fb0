//! Saves snapshots (*states*) of the shards, and the cluster's keys and configuration (the *kit*):
//! once a week, and when the backup has lost them.

use std::collections::BTreeMap;

use anyhow::Context;
use folkmoot_ports::restored::setting;
use folkmoot_wire::{NodeId, ShardId};
use tokio::sync::watch;

use super::{Backups, Round, Task};
use crate::calendar::monday_of;
use crate::cleanup::note_lost_shard;
use crate::kit::Kit;
use crate::names::Series;
use crate::repository::Repository;
use crate::shard_writer::ListedPages;

/// Interval between checks that the backup lists all that a restore needs, in milliseconds. A list
/// request costs as much as a write.
const VERIFY_EVERY_MS: u64 = 3_600_000;

impl Backups {
    pub(super) async fn save_states(&self, series: Series, mut rounds: watch::Receiver<Round>) {
        let mut answered = self.requests.borrow().with_state;
        let (mut kit_week, mut compared, mut verified_ms) = (None, 0, 0);
        let (mut known_ca, mut noted_weeks) = (None, BTreeMap::new());
        while rounds.changed().await.is_ok() {
            let round = rounds.borrow_and_update().clone();
            let is_asked = round.requests.with_state > answered;
            answered = round.requests.with_state;
            let mut result = Ok(());
            if let Some(repository) = &round.repository {
                let now_ms = self.now_ms();
                if round.requests.comparing > compared || verified_ms + VERIFY_EVERY_MS <= now_ms {
                    (compared, verified_ms) = (round.requests.comparing, now_ms);
                    for writer in self.writers() {
                        writer.verify_again();
                    }
                    if !matches!(Kit::exists(repository).await, Ok(true)) {
                        kit_week = None;
                    }
                }
                // A restore must not bring back a CA that was replaced.
                let ca = self.folder.read("ca.crt").ok();
                if ca != known_ca {
                    (known_ca, kit_week) = (ca, None);
                }
                if is_asked || kit_week != Some(monday_of(now_ms)) {
                    let saved = self.save_kit(repository).await.context("the kit");
                    kit_week = matches!(saved, Ok(true)).then_some(monday_of(now_ms));
                    result = saved.map(drop);
                }
                if is_asked {
                    noted_weeks.clear();
                }
                let noted = self.note_lost_shards(repository, series, &mut noted_weeks);
                result = result.and(noted.await.context("the shards that were given up"));
                result = result.and(self.save_each_state(repository, is_asked).await);
            }
            self.finish(Task::States, round.requests, result);
        }
    }

    /// On the leader of the meta shard, records each given-up shard in the backup once a week.
    /// `noted_weeks` has the last week in which each shard was recorded.
    async fn note_lost_shards(
        &self,
        repository: &Repository,
        series: Series,
        noted_weeks: &mut BTreeMap<u32, u64>,
    ) -> anyhow::Result<()> {
        if !self.node.cluster.leads(ShardId::META) {
            return Ok(());
        }
        let placement = self.node.cluster.view.placement();
        let now_ms = self.now_ms();
        for lost in &placement.state().given_up {
            if noted_weeks.get(&lost.id) != Some(&monday_of(now_ms)) {
                note_lost_shard(repository, series, ShardId(lost.id), now_ms).await?;
                noted_weeks.insert(lost.id, monday_of(now_ms));
            }
        }
        Ok(())
    }

    /// Verifies the backup of each shard that this node leads, and saves the states that are due.
    /// With `is_asked`, also saves a new state of each shard that is already restorable.
    async fn save_each_state(&self, repository: &Repository, is_asked: bool) -> anyhow::Result<()> {
        let (cluster, mut result) = (&self.node.cluster, Ok(()));
        let mut pages = ListedPages::default();
        for writer in self.writers() {
            let what = format!("the state of shard {}", writer.shard);
            let verified = writer.verify(repository, &mut pages, self.now_ms()).await;
            result = result.and(verified.context(what.clone()));
            if writer.take_loss() {
                // The next round looks for the kit and the files.
                self.requests.send_modify(|all| all.comparing += 1);
            }
            if (is_asked && writer.is_restorable()) || writer.needs_state(self.now_ms()) {
                let (placement, clock) = (cluster.view.placement(), || self.now_ms());
                let saved = writer.save_state(repository, &cluster.store, &placement, clock);
                result = result.and(saved.await.context(what));
            }
        }
        result
    }

    /// Saves the [`Kit`] with the cluster's keys and configuration, and returns true. Returns false
    /// if that is the task of another node, which reports its own failures.
    async fn save_kit(&self, repository: &Repository) -> anyhow::Result<bool> {
        let cluster = &self.node.cluster;
        let (placement, me) = (cluster.view.placement(), cluster.me());
        let holders = placement.ca_holders();
        let mut others = holders.clone();
        others.retain(|node| *node != me && cluster.view.alive(*node));
        let Some(ca) = self.folder.ca()? else {
            anyhow::ensure!(
                !others.is_empty() || Kit::exists(repository).await?,
                "no restore is possible without the key of the CA, and no live node has it: start one that has ca.key"
            );
            return Ok(false);
        };
        let is_before = |node: &NodeId| *node < me;
        // Do not replace an existing kit just because an earlier node is down: that would change
        // the region and the configuration that a restore gives.
        if others.iter().any(is_before)
            || (holders.iter().any(is_before) && Kit::exists(repository).await?)
        {
            return Ok(false);
        }
        let mut identity = self.folder.identity()?;
        // Only the founder has the secret in its identity file.
        if identity.jwt_secret.is_empty() {
            identity.jwt_secret = setting(placement.state(), "jwt_secret").to_owned();
        }
        let kit = Kit {
            identity: serde_json::to_string(&identity)?,
            ca_certificate: ca.certificate_pem().to_owned(),
            ca_key: ca.key_pem().as_str().to_owned(),
            node_key: self.folder.read("node.key")?,
            configuration: self.configuration.clone(),
        };
        kit.save(repository, self.now_ms()).await?;
        Ok(true)
    }
}
