//! Reads messages and threads, from the local replica if it has all entries of the group, and
//! otherwise from the group's home shard.

use folkmoot_replication::placement::Shard;
use folkmoot_storage::Place;
use folkmoot_wire::proto::{
    ExpiryCheck, FetchMessages, FetchThreads, GetMessages, Head, Messages, Threads, node_reply,
    node_request,
};
use folkmoot_wire::{Code, Fault, GroupId};

use crate::cluster_port::NodePort;
use crate::cluster_port::catch_up::{catch_up, highest_seq_in};
use crate::cluster_port::reads::is_unreachable;
use crate::read::archived_entries::ArchivedEntries;

impl NodePort {
    /// Reads messages, wherever the home of the group is.
    pub(super) async fn find_messages(
        &self,
        group: GroupId,
        wanted: GetMessages,
        visible_from: u64,
        expiry: Option<ExpiryCheck>,
    ) -> Result<Messages, Fault> {
        let wanted = &GetMessages {
            group: group.to_bytes(),
            ..wanted
        };
        self.read_router
            .with_home_of(&group, |shard| async move {
                let fetch = FetchMessages {
                    shard: shard.id.0,
                    as_voter: true,
                    wanted: Some(wanted.clone()),
                    visible_from,
                    expiry,
                };
                let last = highest_seq_in(wanted).max(self.recent_changes.newest(group));
                self.catch_up_to(&shard, group, last).await?;
                self.messages_of(&shard, &group, fetch).await
            })
            .await
    }

    /// Waits for the entry `seq`, if the local replica will answer and lacks it.
    async fn catch_up_to(&self, shard: &Shard, group: GroupId, seq: u64) -> Result<(), Fault> {
        let (read_router, id) = (&*self.read_router, &group);
        if !read_router.is_up_to_date(shard, id)? {
            return Ok(());
        }
        let seq_of = |head: Option<Head>| head.map_or(0, |head| head.seq);
        let here = move || read_router.local_head(shard, id).map(seq_of);
        let at_home = async move { read_router.home_head(shard, group).await.map(seq_of) };
        let wait = move |seq| read_router.wait_for_seq(shard, id, seq);
        catch_up(seq, here, at_home, wait).await
    }

    async fn messages_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        fetch: FetchMessages,
    ) -> Result<Messages, Fault> {
        let request = node_request::Request::FetchMessages(fetch.clone());
        let reads = &self.read_router.reads;
        let read = |place: &Place, archived: &mut _| match self.read_router.votes(shard.id) {
            true => reads.all_messages(place, &fetch, archived),
            false => reads.messages(place, &fetch),
        };
        match self.with_all_entries(shard, group, request, read).await? {
            Ok(found) => Ok(found),
            Err(node_reply::Reply::Messages(found)) => Ok(found),
            Err(_) => Err(Code::Internal.into()),
        }
    }

    pub(crate) async fn threads_of(
        &self,
        shard: &Shard,
        group: &GroupId,
        fetch: FetchThreads,
    ) -> Result<Threads, Fault> {
        let request = node_request::Request::FetchThreads(fetch.clone());
        let reads = &self.read_router.reads;
        let read = |place: &Place, _: &mut _| reads.threads(place, &fetch);
        match self.with_all_entries(shard, group, request, read).await? {
            Ok(found) => Ok(found),
            Err(node_reply::Reply::Threads(found)) => Ok(found),
            Err(_) => Err(Code::Internal.into()),
        }
    }

    /// Reads the local replica if it is up to date and has all entries. Otherwise returns the reply
    /// of the home as an `Err`.
    async fn with_all_entries<T>(
        &self,
        shard: &Shard,
        group: &GroupId,
        request: node_request::Request,
        read: impl Fn(&Place, &mut ArchivedEntries) -> Result<T, Fault>,
    ) -> Result<Result<T, node_reply::Reply>, Fault> {
        let read_router = &self.read_router;
        let here = |archived: &mut _| {
            read_router.read_locally(shard, group, |place| read(place, archived))
        };
        if read_router.is_up_to_date(shard, group)? && read_router.has_all_entries(shard, group)? {
            match self.archive.read(*group, &here).await {
                Err(fault) if fault.code == Code::NotHere => {}
                result => return result.map(Ok),
            }
        }
        match read_router.ask(shard, group, request).await {
            Ok(reply) => Ok(Err(reply)),
            // While the home is unreachable, an old replica is better than no answer.
            Err(fault)
                if is_unreachable(&fault) && read_router.has_usable_copy(shard, group)? =>
            {
                match here(&mut ArchivedEntries::default()) {
                    Err(local) if local.code == Code::NotHere => Err(fault),
                    result => result.map(Ok),
                }
            }
            Err(fault) => Err(fault),
        }
    }
}
