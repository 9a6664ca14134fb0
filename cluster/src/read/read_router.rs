//! Decides where to read a group: in the local replica, if it is up to date, or at the home. A
//! group's *home* is the shard that commits its changes, and its *head* summarizes its state.

use std::collections::HashMap;
use std::sync::Arc;

use folkmoot_replication::placement::Shard;
use folkmoot_storage::{MemoryRegions, Place};
use folkmoot_wire::proto::{FetchHead, FetchRows, Head, HomePhase, Row, node_reply, node_request};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, NodeId, ShardId, limits};
use parking_lot::Mutex;
use tokio::sync::watch;
use tokio::time::{sleep, timeout};

use crate::follow::followers::Followers;
use crate::peers::rpc_client::{Class, RpcClient};
use crate::read::authority_lease::AuthorityLeases;
use crate::read::local_reads::LocalReads;
use crate::read::staleness::StalenessBound;
use crate::replica::change_feed::ChangeFeeds;
use crate::replica::local_replica::LocalReplicas;
use crate::replica::meta_shard::unknown_home;
use crate::replica::slot_ownership::OwnedSlots;
use crate::view::ClusterView;

/// Reads groups from the local replica or from the home.
pub struct ReadRouter {
    pub peers: Arc<RpcClient>,
    pub view: Arc<ClusterView>,
    pub local_replicas: Arc<LocalReplicas>,
    pub feeds: Arc<ChangeFeeds>,
    pub followers: Arc<Followers>,
    pub reads: Arc<LocalReads>,
    pub leases: Arc<AuthorityLeases>,
    pub memory: Arc<MemoryRegions>,
    /// The blocks that are being fetched from the home, by group and block number. Dropping the
    /// sender wakes all who wait for a block.
    pub history_fetches: Mutex<HashMap<(GroupId, u64), watch::Receiver<()>>>,
}

impl ReadRouter {
    /// Sends `request` to the group's home if necessary. Returns `None` when the caller should read
    /// the local replica instead: it is up to date, or the home is unreachable and an old replica
    /// is better than no answer.
    ///
    /// # Errors
    /// When no node that has the group can be reached.
    pub async fn from_home(
        &self,
        shard: &Shard,
        group: &GroupId,
        request: node_request::Request,
    ) -> Result<Option<node_reply::Reply>, Fault> {
        // The read itself finds out whether the group has moved.
        if self.is_up_to_date(shard, group)? {
            return Ok(None);
        }
        let here = self.local_head(shard, group)?;
        let held = has_rows(here.as_ref());
        // A non-voting replica on this node may be ahead of a voter, and has already published its
        // rows. Reject older answers: a session that read older rows, or compared an older head,
        // would never get the missing changes.
        let replica = self.local_replicas.kept(shard.id).and(here.as_ref());
        let enough = |reply: &node_reply::Reply| {
            let there = match reply {
                node_reply::Reply::Rows(page) => &page.head,
                node_reply::Reply::Head(answer) => &answer.head,
                _ => return true,
            };
            let version = there.as_ref().map_or(0, |head| head.version);
            replica.is_none_or(|here| version >= here.version)
        };
        let reply = self.ask_until(shard, request, enough).await;
        match reply.and_then(|reply| self.check_moved(shard, group, reply)) {
            Ok(reply) => Ok(Some(reply)),
            Err(fault) if fault.code == Code::Moved => Err(fault),
            // The lease may have ended while this node waited for the home.
            Err(fault) if held && fault.code.temporary() => {
                self.leases.check(shard.id).map(|()| None)
            }
            Err(fault) => Err(fault),
        }
    }

    /// Whether this node is the leader of the home, with a valid lease.
    #[must_use]
    pub fn leads_home(&self, shard: &Shard) -> bool {
        let leads = self.local_replicas.leader(shard.id) == Some(self.peers.me());
        leads && self.leases.check(shard.id).is_ok()
    }

    /// Reads the local replica.
    ///
    /// # Errors
    /// The error of `read`, or `moved` when the group has another home.
    pub fn read_locally<T>(
        &self,
        shard: &Shard,
        group: &GroupId,
        read: impl FnOnce(&Place) -> Result<T, Fault>,
    ) -> Result<T, Fault> {
        let read = read(&shard.place(*group));
        // Check for a move after the read: if this shard is still the home now, it also was during
        // the read.
        self.unless_moved(shard, group, self.owned_slots(shard.id), read)
    }

    /// Reads the local replicas of many groups together.
    pub(crate) fn read_many_locally<T>(
        &self,
        shard: &Shard,
        groups: &[GroupId],
        read: impl FnOnce(&[GroupId]) -> Vec<Result<T, Fault>>,
    ) -> Vec<Result<T, Fault>> {
        let read = read(groups);
        // One check of the slots after all reads is enough.
        let keeps = self.owned_slots(shard.id);
        let read = groups.iter().zip(read);
        read.map(|(group, read)| self.unless_moved(shard, group, keeps, read))
            .collect()
    }

    /// Returns the result of a read, unless the group has another home.
    fn unless_moved<T>(
        &self,
        shard: &Shard,
        group: &GroupId,
        keeps: Option<OwnedSlots>,
        read: Result<T, Fault>,
    ) -> Result<T, Fault> {
        match self.reads.moved(shard, group, keeps)? {
            Some(moved) => Err(self.view.moved_during_read(group, shard.id, moved)),
            None => read,
        }
    }

    /// Returns the minimum state that another node's answer about a member must have, based on the
    /// local replica. A stale replica that is no longer followed sets no bound.
    ///
    /// # Errors
    /// When the store fails, or `moved` when the group has another home.
    pub(crate) fn staleness_bound(
        &self,
        shard: &Shard,
        group: &GroupId,
        key: &RowKey,
    ) -> Result<StalenessBound, Fault> {
        if !self.votes(shard.id) && !self.follows(shard.id, group) {
            return Ok(StalenessBound::default());
        }
        self.read_locally(shard, group, |place| {
            let (head, row) = (self.reads.head(place)?, self.reads.row(place, key)?);
            Ok(StalenessBound::of(head.as_ref(), row.as_ref()))
        })
    }

    /// Whether the local replica may answer for every group of the shard, including all
    /// entries.
    pub(crate) fn may_answer_for_all(&self, shard: ShardId) -> bool {
        self.votes(shard) && self.leases.check(shard).is_ok()
    }

    /// Whether the local replica may answer instead of the home.
    ///
    /// # Errors
    /// When the store fails, or `moved` when the group has another home.
    pub fn is_up_to_date(&self, shard: &Shard, group: &GroupId) -> Result<bool, Fault> {
        if self.leases.check(shard.id).is_err() {
            return Ok(false);
        }
        if self.votes(shard.id) {
            return Ok(true);
        }
        let here = self.local_head(shard, group)?;
        Ok(self.may_answer(shard.id, group, here.as_ref()))
    }

    /// Whether the local replica has every entry that its home stores.
    ///
    /// # Errors
    /// When the store fails, or `moved` when the group has another home.
    pub fn has_all_entries(&self, shard: &Shard, group: &GroupId) -> Result<bool, Fault> {
        self.read_locally(shard, group, |place| self.reads.has_all_entries(place))
    }

    /// Whether there is a local replica, however old, and the lease of its home is still valid.
    ///
    /// # Errors
    /// When the store fails, or `moved` when the group has another home.
    pub fn has_usable_copy(&self, shard: &Shard, group: &GroupId) -> Result<bool, Fault> {
        let here = self.local_head(shard, group)?;
        Ok(has_rows(here.as_ref()) && self.leases.check(shard.id).is_ok())
    }

    pub(crate) fn local_head(&self, shard: &Shard, group: &GroupId) -> Result<Option<Head>, Fault> {
        self.read_locally(shard, group, |place| self.reads.head(place))
    }

    /// Returns the local head, without a request to another node, if this node has a complete
    /// replica of the group and keeps it up to date.
    pub(crate) fn followed_head(&self, shard: &Shard, group: &GroupId) -> Option<Head> {
        if !self.votes(shard.id) && !self.follows(shard.id, group) {
            return None;
        }
        let head = self.reads.head(&shard.place(*group)).ok()?;
        head.filter(|head| has_rows(Some(head)))
    }

    /// Whether this node is a voter with a complete replica. A replica that is still learning,
    /// or that was removed from the voters, does not count.
    pub(crate) fn votes(&self, shard: ShardId) -> bool {
        let placement = self.view.placement();
        let placed = placement.shard(shard);
        placed.is_some_and(|placed| placed.voters.contains(&self.peers.me()))
            && self.local_replicas.kept(shard).is_some()
    }

    /// The slots of the local replica, if this node is a voter.
    fn owned_slots(&self, shard: ShardId) -> Option<OwnedSlots> {
        self.local_replicas
            .kept(shard)
            .filter(|_| self.votes(shard))
    }

    /// Whether this node follows the group in full: it replicates the entries and rows, not only
    /// the head.
    fn follows(&self, shard: ShardId, group: &GroupId) -> bool {
        let follower = self.followers.get(shard);
        follower.is_some_and(|follower| follower.wants(group))
    }

    /// Whether this node follows the group in full, and has caught up. An old replica that is no
    /// longer followed does not count.
    fn may_answer(&self, shard: ShardId, group: &GroupId, here: Option<&Head>) -> bool {
        let Some(here) = here.filter(|head| has_rows(Some(head))) else {
            return false;
        };
        let follower = self.followers.get(shard);
        follower.is_some_and(|follower| follower.may_answer(group, here.version))
    }

    /// Waits until the local replica has the entry `seq`, so that a client finds an entry that it
    /// already knows. A timeout is not an error. Does not wait for groups that this node does not
    /// follow, because they are read at their home.
    ///
    /// # Errors
    /// When the store fails.
    pub async fn wait_for_seq(
        &self,
        shard: &Shard,
        group: &GroupId,
        seq: u64,
    ) -> Result<(), Fault> {
        if !self.votes(shard.id) && !self.follows(shard.id, group) {
            return Ok(());
        }
        self.wait_for(shard, group, |head| head.seq >= seq).await
    }

    /// As [`ReadRouter::wait_for_seq`], but also waits for the rows that the entry changed: a
    /// replica may receive entries before rows.
    ///
    /// # Errors
    /// When the store fails, or when the home does not answer.
    pub async fn wait_for_effect(
        &self,
        shard: &Shard,
        group: &GroupId,
        seq: u64,
    ) -> Result<(), Fault> {
        self.wait_for_seq(shard, group, seq).await?;
        if self.votes(shard.id) || !self.follows(shard.id, group) {
            return Ok(());
        }
        match self.home_head(shard, *group).await? {
            Some(there) => {
                let held = self
                    .local_head(shard, group)?
                    .map_or(0, |head| head.version);
                let follower = self.followers.get(shard.id);
                if follower.is_some_and(|f| f.delay_reads_until(group, held, there.version)) {
                    return Ok(()); // the home is asked until then
                }
                let far = |here: &Head| here.version >= there.version;
                self.wait_for(shard, group, far).await
            }
            None => Ok(()),
        }
    }

    /// Waits until the local head satisfies the condition `far`. Also returns `Ok` if the condition
    /// is still false after [`limits::RPC_DEADLINE`], or if the shard has no change feed on this
    /// node.
    async fn wait_for(
        &self,
        shard: &Shard,
        group: &GroupId,
        far: impl Fn(&Head) -> bool,
    ) -> Result<(), Fault> {
        let Some(feed) = self.feeds.get(shard.id) else {
            return Ok(());
        };
        let mut status = feed.status();
        let reached = async {
            loop {
                status.mark_unchanged();
                if self.local_head(shard, group)?.as_ref().is_some_and(&far)
                    || status.changed().await.is_err()
                {
                    return Ok::<(), Fault>(());
                }
            }
        };
        timeout(limits::RPC_DEADLINE, reached)
            .await
            .unwrap_or(Ok(()))
    }
}

/// Builds the request that asks a voter of `shard` for the head of a group.
pub(crate) fn head_request(shard: &Shard, group: &GroupId) -> node_request::Request {
    node_request::Request::FetchHead(FetchHead {
        group: group.to_bytes(),
        shard: shard.id.0,
        as_voter: true,
    })
}

fn row_request(shard: &Shard, group: &GroupId, key: &RowKey) -> node_request::Request {
    node_request::Request::FetchRows(FetchRows {
        group: group.to_bytes(),
        key: key.to_bytes(),
        shard: shard.id.0,
        as_voter: true,
        ..FetchRows::default()
    })
}

/// Whether the replica with this head has its rows too. A new replica gets its entries first, and
/// its rows later.
fn has_rows(head: Option<&Head>) -> bool {
    head.is_some_and(|head| head.version > 0)
}

impl ReadRouter {
    /// The head of a group from the leader of its home, or from another voter.
    ///
    /// # Errors
    /// When none of them can be reached.
    pub async fn home_head(&self, shard: &Shard, group: GroupId) -> Result<Option<Head>, Fault> {
        if self.local_replicas.leader(shard.id) == Some(self.peers.me()) {
            return self.local_head(shard, &group);
        }
        let request = head_request(shard, &group);
        match self.ask(shard, &group, request).await {
            Ok(node_reply::Reply::Head(there)) => Ok(there.head),
            Ok(_) => Err(Code::Internal.into()),
            Err(fault) if fault.code == Code::Moved => Err(fault),
            // This node may be the only other voter.
            Err(_) if self.votes(shard.id) => self.local_head(shard, &group),
            Err(fault) => Err(fault),
        }
    }

    /// Reads the head of a group from `voter`, a voter of its home, without a fallback to other
    /// nodes.
    ///
    /// # Errors
    /// When the voter does not answer, and while another shard may be the home already.
    pub async fn head_at_voter(
        &self,
        voter: NodeId,
        shard: &Shard,
        group: GroupId,
    ) -> Result<Option<Head>, Fault> {
        let (head, home) = if voter == self.peers.me() {
            if !self.votes(shard.id) {
                return Err(Code::Unavailable.into());
            }
            let head = self.local_head(shard, &group)?;
            (head, self.reads.home(shard, &group)?)
        } else {
            let request = head_request(shard, &group);
            let peers = &self.peers;
            let reply = peers.call_living(voter, Class::Bulk, request, limits::RPC_DEADLINE);
            match self.check_moved(shard, &group, reply.await?)? {
                node_reply::Reply::Head(there) => (there.head, there.home.unwrap_or_default()),
                _ => return Err(Code::Internal.into()),
            }
        };
        match home.phase() {
            // A group that has never moved has no record of its home.
            HomePhase::Unknown | HomePhase::Here | HomePhase::Leaving => Ok(head),
            _ => Err(Fault::new(
                Code::Unavailable,
                "the group is moving to another home",
            )),
        }
    }

    /// Asks the leader of the home, then the other voters.
    ///
    /// # Errors
    /// When no voter answers, or `moved`.
    pub async fn ask(
        &self,
        shard: &Shard,
        group: &GroupId,
        request: node_request::Request,
    ) -> Result<node_reply::Reply, Fault> {
        self.check_moved(shard, group, self.ask_shard(shard, request).await?)
    }

    /// Reads a row from the group's home: locally if this node leads it, otherwise from another
    /// voter.
    pub(crate) async fn home_row(
        &self,
        shard: &Shard,
        group: &GroupId,
        key: &RowKey,
    ) -> Result<Option<Row>, Fault> {
        match self.leads_home(shard) {
            true => self.read_locally(shard, group, |place| self.reads.row(place, key)),
            false => self.ask_row(shard, group, key).await,
        }
    }

    /// Asks the other voters for a row. Accepts only an answer that is at least as new as the local
    /// replica.
    ///
    /// # Errors
    /// `unavailable` when all voters that answer are behind. Otherwise as [`ReadRouter::ask`].
    pub async fn ask_row(
        &self,
        shard: &Shard,
        group: &GroupId,
        key: &RowKey,
    ) -> Result<Option<Row>, Fault> {
        let known = self.staleness_bound(shard, group, key)?;
        let request = row_request(shard, group, key);
        let enough = |reply: &node_reply::Reply| match reply {
            node_reply::Reply::Rows(page) => known.is_met_by(page),
            _ => true,
        };
        let reply = self.ask_until(shard, request, enough).await?;
        self.row_in(shard, group, reply)
    }

    /// Reads a row from `voter`, a voter of the group's home, without a fallback to other nodes.
    pub(crate) async fn row_at_voter(
        &self,
        voter: NodeId,
        shard: &Shard,
        group: &GroupId,
        key: &RowKey,
    ) -> Result<Option<Row>, Fault> {
        if voter == self.peers.me() {
            return self.read_locally(shard, group, |place| self.reads.row(place, key));
        }
        let (peers, request) = (&self.peers, row_request(shard, group, key));
        let reply = peers.call_living(voter, Class::Bulk, request, limits::RPC_DEADLINE);
        self.row_in(shard, group, reply.await?)
    }

    fn row_in(
        &self,
        shard: &Shard,
        group: &GroupId,
        reply: node_reply::Reply,
    ) -> Result<Option<Row>, Fault> {
        match self.check_moved(shard, group, reply)? {
            node_reply::Reply::Rows(page) => Ok(page.rows.into_iter().next()),
            _ => Err(Code::Internal.into()),
        }
    }

    fn check_moved(
        &self,
        shard: &Shard,
        group: &GroupId,
        reply: node_reply::Reply,
    ) -> Result<node_reply::Reply, Fault> {
        match reply {
            node_reply::Reply::Moved(moved) => {
                Err(self.view.moved_during_read(group, shard.id, moved))
            }
            reply => Ok(reply),
        }
    }

    /// Sends a request to the leader of a shard, then to the other voters. It does not handle a
    /// `Moved` reply, so it suits requests about several groups.
    ///
    /// # Errors
    /// When no voter answers.
    pub async fn ask_shard(
        &self,
        shard: &Shard,
        request: node_request::Request,
    ) -> Result<node_reply::Reply, Fault> {
        self.ask_until(shard, request, |_| true).await
    }

    /// Asks one voter after the other until an answer is new enough.
    async fn ask_until(
        &self,
        shard: &Shard,
        request: node_request::Request,
        enough: impl Fn(&node_reply::Reply) -> bool,
    ) -> Result<node_reply::Reply, Fault> {
        let mut nodes = self.view.voters_leader_first(shard);
        // Connecting to a dead node takes seconds, and a local replica may be good enough.
        nodes.retain(|node| *node != self.peers.me() && self.view.alive(*node));
        let mut last = Fault::from(Code::Unavailable);
        for node in nodes {
            match self
                .peers
                .call_living(node, Class::Bulk, request.clone(), limits::RPC_DEADLINE)
                .await
            {
                Ok(reply) if enough(&reply) => return Ok(reply),
                Ok(_) => last = Fault::new(Code::Unavailable, "the voter that answered is behind"),
                Err(fault) if fault.code.temporary() => last = fault,
                Err(fault) => return Err(fault),
            }
        }
        Err(last)
    }
}

impl ReadRouter {
    /// Starts to replicate the entries and rows of a group to this node. Returns when the local
    /// replica has all entries that the home had. The rows of a large group take longer: until they
    /// arrive, the home answers reads.
    ///
    /// # Errors
    /// When the group does not exist, or when neither its home nor a replica is available. `busy`
    /// when the replica would have to be in memory, and that is full.
    pub async fn start_following(&self, shard: &Shard, group: GroupId) -> Result<(), Fault> {
        self.check_memory(shard, &group)?;
        let before = self.followers.want(shard.id, group);
        self.follow(shard, group, before).await
    }

    /// Refuses a new replica of a group from another jurisdiction while the memory for such groups
    /// is full. A user's self group is always accepted, because the user's sessions learn from it
    /// that the user was disabled.
    fn check_memory(&self, shard: &Shard, group: &GroupId) -> Result<(), Fault> {
        let is_full = self.memory.keeps(shard.region) && self.memory.is_full();
        if !is_full || group.self_user().is_some() || self.local_head(shard, group)?.is_some() {
            return Ok(());
        }
        let detail = "this node has no memory left for more groups from another jurisdiction. Try again later, or ask the operator to raise `memory_abroad_mb`";
        Err(Fault::new(Code::Busy, detail).retry_after(limits::abroad::RETRY_MS))
    }

    /// Runs `work` with the home shard of a group, and retries with the new home if the group has
    /// moved.
    pub(crate) async fn with_home_of<T, W>(
        &self,
        group: &GroupId,
        work: impl Fn(Shard) -> W + Send,
    ) -> Result<T, Fault>
    where
        W: Future<Output = Result<T, Fault>> + Send,
    {
        for hop in 0..limits::HOME_HOPS {
            if hop > 1 {
                // The group is moving right now: other nodes learn the new home with a delay.
                sleep(limits::HOME_HOP_PAUSE).await;
            }
            let Some(shard) = self.view.home_of(group) else {
                return Err(Box::pin(unknown_home(&self.peers, &self.view, group)).await);
            };
            match work(shard).await {
                Err(fault) if fault.code == Code::Moved => {}
                done => return done,
            }
        }
        let moving = Fault::new(Code::Unavailable, "the group is moving to another home");
        Err(moving.retry_after(limits::BUSY_RETRY_MS))
    }

    /// Follows a moved group at its new home, if sessions still need it.
    ///
    /// # Errors
    /// As [`ReadRouter::start_following`].
    pub async fn follow_again(&self, group: GroupId) -> Result<(), Fault> {
        self.with_home_of(&group, |shard| async move {
            self.want_from(&shard, group).await
        })
        .await
    }

    async fn want_from(&self, shard: &Shard, group: GroupId) -> Result<(), Fault> {
        let Some(before) = self.followers.switch(shard.id, group) else {
            return Ok(());
        };
        let followed = self.follow(shard, group, Some(before)).await;
        if self.followers.wanted_of(&group) != Some(shard.id)
            && let Some(follower) = self.followers.get(shard.id)
        {
            follower.unwant(group);
        }
        followed
    }

    /// Follows a group at `shard`, and stops following it at `before`, its previous shard. If the
    /// local replica may not answer reads yet, waits a limited time for the entries that the home
    /// has now. While the home is unreachable, an old replica may answer instead.
    async fn follow(
        &self,
        shard: &Shard,
        group: GroupId,
        before: Option<ShardId>,
    ) -> Result<(), Fault> {
        if let Some(before) = before.filter(|before| *before != shard.id)
            && let Some(follower) = self.followers.get(before)
        {
            follower.unwant(group);
        }
        if self.votes(shard.id) {
            return self.local_head(shard, &group).map(drop);
        }
        if let Some(follower) = self.followers.get(shard.id) {
            follower.want(group).await;
        }
        let here = self.local_head(shard, &group)?;
        if self.may_answer(shard.id, &group, here.as_ref()) {
            return Ok(());
        }
        match self.home_head(shard, group).await {
            Ok(None) => Err(Code::NotFound.into()),
            Ok(Some(there)) => {
                self.allow_reads_from(shard.id, &group, there.version);
                let far = |here: &Head| here.seq >= there.seq;
                self.wait_for(shard, &group, far).await
            }
            Err(fault) if fault.code == Code::Moved => Err(fault),
            Err(fault) => match here.filter(|head| has_rows(Some(head))) {
                // While the home is unreachable, an old replica is better than no answer.
                Some(here) if fault.code.temporary() => {
                    self.leases.check(shard.id)?;
                    self.allow_reads_from(shard.id, &group, here.version);
                    Ok(())
                }
                _ => Err(fault),
            },
        }
    }

    /// Waits until a replica that this node follows has the entries that the home has now, and has
    /// deleted the same expired ones. A timeout of that wait is not an error.
    ///
    /// # Errors
    /// When the home does not answer.
    pub(crate) async fn wait_for_home(&self, shard: &Shard, group: GroupId) -> Result<(), Fault> {
        match self.home_head(shard, group).await? {
            Some(there) => {
                let far =
                    |here: &Head| here.seq >= there.seq && here.floor_seq() >= there.floor_seq();
                self.wait_for(shard, &group, far).await
            }
            None => Ok(()),
        }
    }

    /// Allows the local replica to answer reads from this version on.
    fn allow_reads_from(&self, shard: ShardId, group: &GroupId, version: u64) {
        if let Some(follower) = self.followers.get(shard) {
            follower.allow_reads_from(group, version);
        }
    }

    /// Stops replicating the entries and rows of a group to this node.
    pub fn stop_following(&self, group: GroupId) {
        self.reads.forget(&group);
        if let Some(shard) = self.followers.unwant(&group)
            && let Some(follower) = self.followers.get(shard)
        {
            follower.unwant(group);
        }
    }
}
