//! Reads the heads of many groups, and how far a user has read in each, or their newest messages.
//! Each shard without a local replica gets one request.

use folkmoot_ports::{HeadCounters, ReadPort, ReadState};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{
    Activity, ActivityQuery, FetchStandings, Standing, node_reply, node_request,
};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt};

use crate::cluster_port::NodePort;
use crate::read::local_reads::LocalReads;
use crate::view::IndexedGroups;

/// Maximum number of concurrent requests.
const AT_ONCE: usize = 32;

/// The user who asks for read states.
#[derive(Clone, Copy)]
pub(crate) struct Asker {
    pub(crate) user: UserId,
    /// Whether each state also includes the user's inbox of threads.
    pub(crate) with_inbox: bool,
}

/// The user who asks which groups have the newest messages.
pub(crate) struct ActivityAsker {
    pub(crate) user: UserId,
    pub(crate) query: ActivityQuery,
}

/// A question that has an answer `A` for each group.
pub(crate) trait Question<A> {
    /// The request to another node, without its shard and groups.
    fn request(&self) -> FetchStandings;

    /// Extracts the answer for one group from the reply of another node.
    fn answer_in(&self, standing: Standing) -> Option<A>;

    /// Reads the answers from the local replicas.
    fn read(&self, reads: &LocalReads, shard: &Shard, groups: &[GroupId]) -> Vec<Result<A, Fault>>;
}

impl<H: HeadCounters> Question<ReadState<H>> for Asker {
    fn request(&self) -> FetchStandings {
        FetchStandings {
            user: self.user.to_bytes(),
            inbox: self.with_inbox,
            ..FetchStandings::default()
        }
    }

    fn answer_in(&self, standing: Standing) -> Option<ReadState<H>> {
        Some(ReadState {
            head: standing.head.map(H::from),
            cursor: standing.cursor,
            mentions: standing.mentions,
            recalls: standing.recalls.unwrap_or_default(),
            inbox: standing.inbox.map(Box::new),
        })
    }

    fn read(
        &self,
        reads: &LocalReads,
        shard: &Shard,
        groups: &[GroupId],
    ) -> Vec<Result<ReadState<H>, Fault>> {
        reads.read_states(shard, &self.user, groups, self.with_inbox)
    }
}

impl Question<Activity> for ActivityAsker {
    fn request(&self) -> FetchStandings {
        FetchStandings {
            user: self.user.to_bytes(),
            activity: Some(Box::new(self.query.clone())),
            ..FetchStandings::default()
        }
    }

    fn answer_in(&self, standing: Standing) -> Option<Activity> {
        standing.activity
    }

    fn read(
        &self,
        reads: &LocalReads,
        shard: &Shard,
        groups: &[GroupId],
    ) -> Vec<Result<Activity, Fault>> {
        match reads.activities(shard, self.user, groups, &self.query) {
            Ok(found) => found.into_iter().map(Ok).collect(),
            Err(fault) => vec![Err(fault); groups.len()],
        }
    }
}

/// The answers that were found, each with the group's position in the request.
type Found<A> = Vec<(usize, A)>;

/// The maximum number of groups in one request to a shard.
pub(crate) fn groups_per_request(with_inbox: bool) -> usize {
    match with_inbox {
        true => limits::threads::INBOX_GROUPS,
        false => limits::STANDINGS,
    }
}

impl NodePort {
    /// The answers for `groups`, in the same order. `None` for a group that could not be read.
    pub(crate) async fn read_states_of<A: Clone, Q: Question<A>>(
        &self,
        asker: &Q,
        groups: &[GroupId],
    ) -> Vec<Option<A>> {
        let shards = self.view.homes_of(groups);
        let size = groups_per_request(asker.request().inbox);
        let parts = shards.iter().flat_map(|(shard, asked)| {
            let parts = asked.chunks(size);
            parts.map(move |asked| self.read_from_shard::<A, Q>(shard, asker, asked))
        });
        let parts: Vec<_> = parts.collect();
        let mut known = vec![None; groups.len()];
        let mut answers = stream::iter(parts).buffer_unordered(AT_ONCE);
        while let Some((found, moved)) = answers.next().await {
            for (at, standing) in found {
                known[at] = Some(standing);
            }
            let one =
                |(at, group)| async move { (at, self.read_one::<A, Q>(asker, group).await.ok()) };
            let mut ones = stream::iter(moved.into_iter().map(one)).buffer_unordered(AT_ONCE);
            while let Some((at, standing)) = ones.next().await {
                known[at] = standing;
            }
        }
        known
    }

    /// Reads the states of groups from one shard. Also returns the groups that have moved to
    /// another home.
    async fn read_from_shard<A, Q: Question<A>>(
        &self,
        shard: &Shard,
        asker: &Q,
        asked: &[(usize, GroupId)],
    ) -> (Found<A>, IndexedGroups) {
        let (mut known, mut moved) = (Found::new(), IndexedGroups::new());
        // A voter has the complete state of every group, so there is no need to check each replica.
        if self.read_router.may_answer_for_all(shard.id) {
            self.read(shard, asker, asked, (&mut known, &mut moved));
            return (known, moved);
        }
        let (here, elsewhere) = Self::partition(asked, &mut moved, |group| {
            // Mentions are counted from the entries, so the replica needs all of them.
            Ok(self.read_router.is_up_to_date(shard, group)?
                && self.read_router.has_all_entries(shard, group)?)
        });
        self.read(shard, asker, &here, (&mut known, &mut moved));
        if elsewhere.is_empty() {
            return (known, moved);
        }
        match self.ask_home(shard, asker.request(), &elsewhere).await {
            Ok(standings) => {
                for ((at, group), standing) in elsewhere.into_iter().zip(standings) {
                    match standing.moved {
                        true => moved.push((at, group)),
                        false => known.extend(asker.answer_in(standing).map(|it| (at, it))),
                    }
                }
            }
            Err(_) => {
                // While the home is unreachable, an old replica is better than no answer.
                let (held, _) = Self::partition(&elsewhere, &mut moved, |group| {
                    self.read_router.has_usable_copy(shard, group)
                });
                self.read(shard, asker, &held, (&mut known, &mut moved));
            }
        }
        (known, moved)
    }

    /// Splits `asked` into the groups for which `is` holds, and the others. Groups that have moved
    /// go into `moved`, and those with other errors are dropped.
    fn partition(
        asked: &[(usize, GroupId)],
        moved: &mut IndexedGroups,
        is: impl Fn(&GroupId) -> Result<bool, Fault>,
    ) -> (IndexedGroups, IndexedGroups) {
        let (mut those, mut others) = (IndexedGroups::new(), IndexedGroups::new());
        for (at, group) in asked {
            match is(group) {
                Ok(true) => those.push((*at, *group)),
                Ok(false) => others.push((*at, *group)),
                Err(fault) if fault.code == Code::Moved => moved.push((*at, *group)),
                Err(_) => {}
            }
        }
        (those, others)
    }

    /// Reads the states of `asked` from the local replicas into `known`, and collects the groups
    /// that have moved in `moved`.
    fn read<A, Q: Question<A>>(
        &self,
        shard: &Shard,
        asker: &Q,
        asked: &[(usize, GroupId)],
        (known, moved): (&mut Found<A>, &mut IndexedGroups),
    ) {
        let read_router = &self.read_router;
        let groups: Vec<GroupId> = asked.iter().map(|(_, group)| *group).collect();
        let standings = read_router.read_many_locally(shard, &groups, |groups| {
            asker.read(&read_router.reads, shard, groups)
        });
        for ((at, group), standing) in asked.iter().zip(standings) {
            match standing {
                Ok(standing) => known.push((*at, standing)),
                Err(fault) if fault.code == Code::Moved => moved.push((*at, *group)),
                Err(_) => {}
            }
        }
    }

    async fn ask_home(
        &self,
        shard: &Shard,
        request: FetchStandings,
        groups: &[(usize, GroupId)],
    ) -> Result<Vec<Standing>, Fault> {
        let request = node_request::Request::FetchStandings(FetchStandings {
            shard: shard.id.0,
            as_voter: true,
            groups: groups.iter().map(|(_, group)| group.to_bytes()).collect(),
            ..request
        });
        match self.read_router.ask_shard(shard, request).await? {
            node_reply::Reply::Standings(answer) if answer.standings.len() == groups.len() => {
                Ok(answer.standings)
            }
            _ => Err(Code::Internal.into()),
        }
    }

    /// Reads the state of one group, wherever its home is.
    async fn read_one<A, Q: Question<A>>(&self, asker: &Q, group: GroupId) -> Result<A, Fault> {
        // The request for a single group also finds its new home.
        self.head(group).await?;
        let shard = self.view.home_of(&group).ok_or(Code::NotFound)?;
        let (known, _) = self
            .read_from_shard::<A, Q>(&shard, asker, &[(0, group)])
            .await;
        let (_, standing) = known.into_iter().next().ok_or(Code::Unavailable)?;
        Ok(standing)
    }
}
