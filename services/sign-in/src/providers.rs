//! Keeps sessions, roles and the team's groups in step with what OpenID Connect providers say about
//! their people, and completes the revocations that an outage has delayed. A *recheck* asks the
//! provider, with a refresh token, whether a person may stay signed in.

use std::collections::{BTreeMap, BTreeSet};
use std::future::ready;
use std::sync::Arc;
use std::time::Duration;

use folkmoot_actions::access::{mark_sessions_ended, mark_signed_out, sign_out_at_home};
use folkmoot_actions::{provider_people, team};
use folkmoot_audit::{AuditLog, Entry, Way};
use folkmoot_cluster::{Cluster, Opaque, questions};
use folkmoot_ports::{ClockPort, PlacementPort, restored};
use folkmoot_replication::meta::{role_record, upgraded_ms};
use folkmoot_replication::placement::Shard;
use folkmoot_storage::keys;
use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{
    ClaimRole, EndSessions, Provider, RoleRecord, ScanGroups, meta_command::Op,
};
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits, providers};
use futures_util::{StreamExt, stream};
use parking_lot::Mutex;
use serde_json::json;
use tokio::task::JoinSet;
use tokio::time::{sleep, sleep_until, timeout};

use crate::oidc::{Groups, Logout, Oidc, OidcError};
use crate::{Refusal, Revocation, Round, SignIn, round_ms};

/// Interval between checks of the settings and of the shards that this node leads.
const POLL_EVERY: Duration = Duration::from_secs(1);
/// Maximum number of people of one shard about whom a node asks a provider concurrently.
const AT_ONCE: usize = 4;
/// How long a change of a role waits to arrive in this node's replica of the meta state.
const REPLICA_WAIT: Duration = Duration::from_secs(2);
/// How long a sign-in may take from storing a role to storing its session, in milliseconds.
const SIGN_IN_MS: u64 = 10_000;
/// Pause before each attempt to complete a queued revocation.
const REVOCATION_PAUSE: Duration = Duration::from_secs(5);
/// The topic of a request that names a provider. A node responds with the time at which that
/// provider last confirmed a person to it, in milliseconds since 1970.
const LAST_CONFIRMATION: &str = "last confirmation by a provider";

/// One node's service for rechecks, logouts, roles and team groups of the people who sign in at
/// providers.
pub struct Providers {
    pub cluster: Opaque<Arc<Cluster>>,
    pub sign_in: Arc<SignIn>,
    pub oidc: Arc<Oidc>,
    pub audit: Arc<AuditLog>,
}

/// The shards in which a logout has already ended its sessions. A retry can skip them, because an
/// account never changes its slot.
#[derive(Default)]
struct Searched(Mutex<BTreeSet<ShardId>>);

impl Searched {
    /// Runs `search`, unless it has succeeded for this shard before.
    async fn once(
        &self,
        shard: ShardId,
        search: impl Future<Output = Result<(), Fault>>,
    ) -> Result<(), Fault> {
        let is_done = self.0.lock().contains(&shard);
        if !is_done {
            search.await?;
            self.0.lock().insert(shard);
        }
        Ok(())
    }
}

fn parse_user(user: &str) -> Result<UserId, Fault> {
    user.parse().map_err(|_| Fault::from(Code::Invalid))
}

fn last_confirmation_ms(oidc: &Oidc, provider: &str) -> u64 {
    let mut all = oidc.log.last_calls().into_iter();
    let found = all.find(|(name, _)| name == provider);
    found.map_or(0, |(_, calls)| calls.success_ms)
}

impl Providers {
    /// Removes a person from each group of the team whose provider group is not in `groups`.
    /// Returns whether they were removed from any. After a failure, the next sign-in or recheck
    /// tries again.
    pub async fn leave_team_groups(&self, user: UserId, groups: &[String]) -> bool {
        let port = &*self.cluster.cluster_port;
        let left = team::leave_groups(port, user, groups).await;
        left.unwrap_or_else(|fault| {
            tracing::warn!(%fault, %user, "a person stays in a group of the team although they have left its group at the provider");
            false
        })
    }

    /// Adds a person to each group of the team whose provider group is in `groups`. After a
    /// failure, the next sign-in or recheck tries again.
    pub async fn join_team_groups(&self, user: UserId, groups: &[String]) {
        let port = &*self.cluster.cluster_port;
        if let Err(fault) = team::join_groups(port, user, "", groups).await {
            tracing::info!(%fault, %user, "a colleague joins a group of the team only later");
        }
    }

    /// Retries the revocation until it succeeds or fails permanently.
    pub async fn complete(self: Arc<Self>, revocation: Revocation) {
        let (what, searched) = (revocation.what(), Searched::default());
        loop {
            sleep(REVOCATION_PAUSE).await;
            match self.attempt(&revocation, &searched).await {
                Err(fault) if fault.code.temporary() => continue,
                Err(fault) => {
                    tracing::error!(%fault, what, "this access stays: sign the person out everywhere");
                }
                Ok(()) => tracing::info!(what, "ended access after an outage"),
            }
            return;
        }
    }

    /// Makes one attempt to carry out a revocation.
    async fn attempt(
        self: &Arc<Self>,
        revocation: &Revocation,
        searched: &Searched,
    ) -> Result<(), Fault> {
        let (port, sign_in) = (&*self.cluster.cluster_port, &self.sign_in);
        match revocation {
            // Changes only the account. The mark on the user's role in the meta shard is a separate
            // revocation.
            Revocation::Sessions { user, ids } => {
                let (user, ids) = (parse_user(user)?, ids.clone());
                sign_in
                    .change(user, Change::EndSessions(EndSessions { ids }))
                    .await
            }
            // The mark in the meta shard is retried separately. Otherwise, during an outage of that
            // shard, each retry would end the user's new sessions.
            Revocation::Everywhere { user } => {
                let user = parse_user(user)?;
                sign_out_at_home(port, user).await?;
                sign_in.mark_all_ended(user).await;
                Ok(())
            }
            Revocation::Cookie {
                user,
                hash,
                with_consoles,
            } => {
                let user = parse_user(user)?;
                sign_in.end_by_cookie(user, hash, *with_consoles).await
            }
            Revocation::SessionMarks { user, ids } => {
                mark_sessions_ended(port, parse_user(user)?, ids).await
            }
            Revocation::SignOutMark { user } => mark_signed_out(port, parse_user(user)?).await,
            Revocation::Role {
                user,
                provider,
                groups,
            } => {
                let user = parse_user(user)?;
                // These groups may be outdated by now, so they give no role.
                match self.has_lost_a_group(user, provider, groups) {
                    true => self.claim_role(user, provider, Vec::new()).await,
                    false => Ok(()),
                }
            }
            Revocation::Refused {
                provider,
                subject,
                sub,
                has_left,
            } => self.revoke_refused(provider, subject, sub, *has_left).await,
            Revocation::Logout { provider, logout } => {
                let placement = port.placement();
                match providers::named(placement.state(), provider) {
                    Some(provider) => self.end_for_logout(provider, logout, searched).await,
                    // The provider was removed, which has ended its sessions.
                    None => Ok(()),
                }
            }
        }
    }

    /// Stores those groups of a person that have a role. Before apply version 16, this does
    /// nothing.
    ///
    /// # Errors
    /// When the groups have changed, and the meta shard has no leader or no room. If the person has
    /// lost a group, their role then ends as soon as the meta shard has a leader.
    pub async fn store_groups(
        self: &Arc<Self>,
        user: UserId,
        provider: &str,
        groups: Vec<String>,
    ) -> Result<(), Fault> {
        let stored = self.claim_role(user, provider, groups.clone()).await;
        if stored.as_ref().is_err_and(|fault| fault.code.temporary())
            && self.has_lost_a_group(user, provider, &groups)
        {
            let revocation = Revocation::Role {
                user: user.to_string(),
                provider: provider.to_owned(),
                groups,
            };
            self.sign_in.revocations.keep(revocation).await;
        }
        stored
    }

    /// Stores in the meta shard the groups from which a person gets their role, and adds an audit
    /// entry. Does nothing if the groups are unchanged.
    async fn claim_role(
        &self,
        user: UserId,
        provider: &str,
        groups: Vec<String>,
    ) -> Result<(), Fault> {
        let port = &self.cluster.cluster_port;
        let record = || role_record(port.placement().state(), &user.to_bytes()).cloned();
        let before = record().unwrap_or_default();
        let held = before.claimed.filter(|held| held.provider == provider);
        if held.map(|held| held.groups).unwrap_or_default() == groups {
            return Ok(());
        }
        let claim = ClaimRole {
            user: user.to_bytes(),
            provider: provider.to_owned(),
            groups: groups.clone(),
        };
        let outcome = port.change_cluster(Op::ClaimRole(claim)).await?;
        let copied = port.placement_newer_than(outcome.version.saturating_sub(1));
        // The change is committed even if this node's replica takes longer to get it.
        let _ = timeout(REPLICA_WAIT, copied).await;
        let mut entry = Entry::new(Way::App, "role.claim").target(user.to_string());
        entry.old = json!({ "role": before.role });
        let role = record().unwrap_or_default().role;
        entry.new = json!({ "role": role, "provider": provider, "groups": groups });
        self.record(entry).await;
        Ok(())
    }

    /// Whether the stored role of a person rests on a provider group that is not in `groups`.
    #[must_use]
    pub fn has_lost_a_group(&self, user: UserId, provider: &str, groups: &[String]) -> bool {
        let placement = self.cluster.view.placement();
        let record = role_record(placement.state(), &user.to_bytes());
        let claimed = record.and_then(|record| record.claimed.as_ref());
        let claimed = claimed.filter(|held| held.provider == provider);
        claimed.is_some_and(|held| held.groups.iter().any(|group| !groups.contains(group)))
    }

    /// Adds an entry to the audit log. A failure is only logged, because the action has already
    /// happened.
    pub async fn record(&self, entry: Entry) {
        let action = entry.action.clone();
        if let Err(fault) = self.audit.record(entry).await {
            tracing::warn!(%fault, action, "the audit log lacks an entry");
        }
    }

    /// Returns the result of a sign-in unchanged. If the settings keep the person out, first
    /// revokes what they have from the provider; during an outage, that revocation is queued.
    ///
    /// # Errors
    /// The error in `result`.
    pub async fn revoke_if_refused<T>(
        self: &Arc<Self>,
        result: Result<T, Refusal>,
    ) -> Result<T, Refusal> {
        if let Err(Refusal::Provider(OidcError::Outside(outsider))) = &result {
            let revocation = Revocation::Refused {
                provider: outsider.provider.clone(),
                subject: outsider.person.subject.clone(),
                sub: outsider.person.sub.clone(),
                has_left: outsider.has_left(),
            };
            let searched = Searched::default();
            let ended = self.attempt(&revocation, &searched).await;
            if ended.is_err() {
                self.sign_in.revocations.keep(revocation).await;
            }
        }
        result
    }

    /// Revokes the access of a person whose sign-in was refused. Their role always ends, because it
    /// needs proof of its group. Their sessions and team groups end only with `has_left`, that is,
    /// if the provider has listed their groups.
    async fn revoke_refused(
        self: &Arc<Self>,
        name: &str,
        subject: &str,
        sub: &str,
        has_left: bool,
    ) -> Result<(), Fault> {
        let port = &*self.cluster.cluster_port;
        let Some(provider) = providers::named(port.placement().state(), name).cloned() else {
            return Ok(());
        };
        let realm = providers::realm(&provider);
        let mut found = provider_people::find(port, realm, subject).await?;
        if found.is_none() && !provider.subs_realm.is_empty() {
            found = provider_people::find(port, &provider.subs_realm, sub).await?;
        }
        let Some(user) = found else {
            return Ok(());
        };
        // A failure to remove the role must not keep the sessions from ending.
        let stored = self.store_groups(user, name, Vec::new()).await;
        if has_left {
            let ended = self.sign_in.end_sessions_at(user, &provider).await?;
            self.record_ended("provider.refuse", user, name, ended)
                .await;
            self.leave_team_groups(user, &[]).await;
        }
        match stored {
            // The removal of the role has its own retry, which does not end later sessions.
            Err(fault) if fault.code.temporary() => Ok(()),
            stored => stored,
        }
    }

    /// Adds an audit entry that says how many sessions have ended, unless none has.
    async fn record_ended(&self, action: &str, user: UserId, provider: &str, sessions: usize) {
        if sessions > 0 {
            let mut entry = Entry::new(Way::App, action).target(user.to_string());
            entry.new = json!({ "provider": provider, "sessions_ended": sessions });
            self.record(entry).await;
        }
    }

    /// Ends the sessions that the logout token of a provider names.
    ///
    /// # Errors
    /// [`Refusal::Provider`], or when a shard that may have such a session is unreachable.
    pub async fn log_out(self: &Arc<Self>, name: &str, logout_token: &str) -> Result<(), Refusal> {
        let (provider, logout) = self
            .sign_in
            .read_logout(&self.oidc, name, logout_token)
            .await?;
        let searched = Searched::default();
        let ended = self.end_for_logout(&provider, &logout, &searched).await;
        // Queues the logout, because few providers repeat one.
        if ended.as_ref().is_err_and(|fault| fault.code.temporary()) {
            let provider = name.to_owned();
            let revocation = Revocation::Logout { provider, logout };
            self.sign_in.revocations.keep(revocation).await;
        }
        Ok(ended?)
    }

    async fn end_for_logout(
        &self,
        provider: &Provider,
        logout: &Logout,
        searched: &Searched,
    ) -> Result<(), Fault> {
        let (port, sign_in) = (&self.cluster.cluster_port, &self.sign_in);
        if let Some(subject) = &logout.subject {
            let found = provider_people::find(&**port, providers::realm(provider), subject);
            if let Some(user) = found.await? {
                return sign_in.end_for_logout(user, provider, logout).await;
            }
        }
        // An account that has not signed in since the subject claim changed can be found only by
        // its session.
        let is_unknown = logout.subject.is_some() && provider.subs_realm.is_empty();
        if is_unknown || logout.session.is_empty() {
            return Ok(());
        }
        // Scans all shards, because session ids are not indexed. A shard that fails must not keep
        // the sessions in the others from ending.
        let (placement, mut result) = (port.placement(), Ok(()));
        for shard in placement.shards().filter(|shard| !shard.unborn) {
            let ended = async {
                for user in self
                    .users_with_session(shard, &provider.name, &logout.session)
                    .await?
                {
                    sign_in.end_for_logout(user, provider, logout).await?;
                }
                Ok::<(), Fault>(())
            };
            result = result.and(searched.once(shard.id, ended).await);
        }
        result
    }

    /// The users of a shard who have a session from a provider. `session` is the hash of the
    /// provider's id of that session; empty: any.
    async fn users_with_session(
        &self,
        shard: &Shard,
        provider: &str,
        session: &str,
    ) -> Result<Vec<UserId>, Fault> {
        let (mut from, end) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
        let mut users = Vec::new();
        while from < end {
            // A local scan never suspends, so this yields to let the node's other tasks run.
            tokio::task::yield_now().await;
            let scan = ScanGroups {
                shard: shard.id.0,
                from,
                users: true,
                limit: limits::PAGE_ROWS,
                provider: provider.to_owned(),
                provider_session: session.to_owned(),
                ..ScanGroups::default()
            };
            let found = self.cluster.cluster_port.scan_shard(shard, scan);
            let found = found.await?;
            let groups = found.groups.iter();
            users
                .extend(groups.filter_map(|own| GroupId::from_slice(&own.group).ok()?.self_user()));
            from = found.next;
        }
        Ok(users)
    }

    /// Asks the providers again about the people in the shards that this node leads. Runs until the
    /// caller drops the future. Each round reads the sessions again, so the task keeps no state across
    /// moves, splits, restores or changes of settings.
    pub async fn recheck(self: Arc<Self>) {
        let cluster = &self.cluster;
        self.sign_in.revoke_tokens_with(Arc::clone(&self.oidc));
        let oidc = Arc::clone(&self.oidc);
        questions::serve(cluster, LAST_CONFIRMATION, move |provider: String| {
            ready(Ok(last_confirmation_ms(&oidc, &provider)))
        });
        let mut rounds = JoinSet::new();
        // For each provider and shard: the task of the last round, and when it began.
        let mut last = BTreeMap::<(String, ShardId), (tokio::task::AbortHandle, u64)>::new();
        loop {
            sleep_until(cluster.cluster_port.next_beat(POLL_EVERY)).await;
            while rounds.try_join_next().is_some() {}
            let (placement, now_ms) = (cluster.view.placement(), cluster.wall_ms());
            let state = placement.state();
            last.retain(|(name, shard), _| {
                providers::named(state, name).is_some() && cluster.leads(*shard)
            });
            // A trial restore would use up the tokens of the cluster that still runs.
            if restored::is_paused(state) {
                continue;
            }
            for provider in state
                .providers
                .iter()
                .filter(|held| providers::recheck_seconds(held) > 0)
            {
                let shards = placement.shards();
                for shard in shards.filter(|shard| !shard.unborn && cluster.leads(shard.id)) {
                    let key = (provider.name.clone(), shard.id);
                    let is_due = last.get(&key).is_none_or(|(task, began_ms)| {
                        task.is_finished() && now_ms.abs_diff(*began_ms) >= round_ms(provider)
                    });
                    if is_due {
                        let round = Arc::clone(&self).round(provider.name.clone(), shard.clone());
                        last.insert(key, (rounds.spawn(round), now_ms));
                    }
                }
            }
        }
    }

    /// Runs one round of rechecks for the provider `name`: of all people in `shard` who have a
    /// session or a role from it.
    async fn round(self: Arc<Self>, name: String, shard: Shard) {
        let mut users = match self.users_with_session(&shard, &name, "").await {
            Ok(users) => users,
            Err(fault) => {
                tracing::warn!(%fault, shard = shard.id.0, "cannot list the people to ask a provider about");
                return;
            }
        };
        users.extend(self.with_role(&shard, &name));
        users.sort_unstable();
        users.dedup();
        let (this, name) = (&self, name.as_str());
        let round = Round {
            upgraded_ms: upgraded_ms(self.cluster.view.placement().state()).unwrap_or(0),
            confirmed_ms: self.confirmed_ms(name).await,
        };
        let each = stream::iter(users).for_each_concurrent(AT_ONCE, |user| async move {
            if let Err(fault) = this.recheck_person(name, user, round).await {
                tracing::warn!(%fault, %user, "cannot ask a provider about a person: trying again later");
            }
        });
        each.await;
    }

    /// When the provider last confirmed anybody at any node, or 0 if this node has no unconfirmed
    /// person. All nodes are asked, because that person may be the only one in this node's shards.
    async fn confirmed_ms(&self, provider: &str) -> u64 {
        let cluster = &self.cluster;
        let unconfirmed = self.oidc.unconfirmed.people(cluster.wall_ms());
        if !unconfirmed.contains_key(provider) {
            return 0;
        }
        let answers = questions::ask_all::<u64>(cluster, LAST_CONFIRMATION, &provider).await;
        answers.into_values().flatten().max().unwrap_or(0)
    }

    /// The people of a shard who have a role from a provider. They may have signed out.
    fn with_role(&self, shard: &Shard, provider: &str) -> Vec<UserId> {
        let port = &self.cluster.cluster_port;
        let placement = port.placement();
        let records = placement.state().roles.iter();
        let now_ms = self.cluster.wall_ms();
        let records = records.filter(|record| has_settled_role(record, provider, now_ms));
        let users = records.filter_map(|record| UserId::from_slice(&record.user).ok());
        let is_here = |user: &UserId| {
            (port.home_of(&user.self_group())).is_some_and(|home| home.id == shard.id)
        };
        users.filter(is_here).collect()
    }

    async fn recheck_person(
        self: &Arc<Self>,
        name: &str,
        user: UserId,
        round: Round,
    ) -> Result<(), Fault> {
        // The settings may change during a long round.
        let placement = self.cluster.view.placement();
        let provider = providers::named(placement.state(), name);
        let Some(provider) = provider.filter(|held| providers::recheck_seconds(held) > 0) else {
            return Ok(());
        };
        let found = self
            .sign_in
            .recheck(&self.oidc, provider, user, round)
            .await?;
        self.record_ended("provider.recheck", user, name, found.ended)
            .await;
        let stored = match found.groups {
            Some(groups) => self.store_groups(user, name, groups).await,
            None => Ok(()),
        };
        if let Some(all) = &found.all_groups
            && let Some(groups) = self.oidc.omissions.believe(name, all)
        {
            if self.leave_team_groups(user, groups).await && *all == Groups::Missing {
                self.oidc.omissions.note_removal(name);
            }
            if !groups.is_empty() {
                self.join_team_groups(user, groups).await;
            }
        }
        stored
    }
}

/// Whether a person has a role from this provider, and the sign-in that gave it has had time to
/// finish. A sign-in stores the role before the session, and a recheck ends the role of a person
/// without a session.
fn has_settled_role(record: &RoleRecord, provider: &str, now_ms: u64) -> bool {
    (record.claimed.as_ref()).is_some_and(|claimed| claimed.provider == provider)
        && now_ms.abs_diff(record.since_ms) >= SIGN_IN_MS
}

#[cfg(test)]
mod tests;
