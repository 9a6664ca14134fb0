//! Reads the heads of many groups, and how far a user has read in each. Each shard without a local
//! replica gets one request.

use folkmoot_ports::{HeadCounters, ReadPort, ReadState};
use folkmoot_replication::placement::Shard;
use folkmoot_wire::proto::{self, FetchStandings, node_reply, node_request};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt};

use crate::cluster_port::NodePort;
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

/// The states that were found, each with the group's position in the request.
type Found<H> = Vec<(usize, ReadState<H>)>;

/// The maximum number of groups in one request to a shard.
pub(crate) fn at_once(with_inbox: bool) -> usize {
    match with_inbox {
        true => limits::threads::INBOX_GROUPS,
        false => limits::STANDINGS,
    }
}

impl NodePort {
    /// The read states of `groups`, in the same order. `None` for a group that could not be read.
    pub(crate) async fn read_states_of<H: HeadCounters>(
        &self,
        asker: Asker,
        groups: &[GroupId],
    ) -> Vec<Option<ReadState<H>>> {
        let shards = self.view.homes_of(groups);
        let parts = shards.iter().flat_map(|(shard, asked)| {
            let parts = asked.chunks(at_once(asker.with_inbox));
            parts.map(move |asked| self.of_shard::<H>(shard, asker, asked))
        });
        let parts: Vec<_> = parts.collect();
        let mut known = vec![None; groups.len()];
        let mut answers = stream::iter(parts).buffer_unordered(AT_ONCE);
        while let Some((found, moved)) = answers.next().await {
            for (at, standing) in found {
                known[at] = Some(standing);
            }
            let one =
                |(at, group)| async move { (at, self.read_one::<H>(asker, group).await.ok()) };
            let mut ones = stream::iter(moved.into_iter().map(one)).buffer_unordered(AT_ONCE);
            while let Some((at, standing)) = ones.next().await {
                known[at] = standing;
            }
        }
        known
    }

    /// Reads the states of groups from one shard. Also returns the groups that have moved to
    /// another home.
    async fn of_shard<H: HeadCounters>(
        &self,
        shard: &Shard,
        asker: Asker,
        asked: &[(usize, GroupId)],
    ) -> (Found<H>, IndexedGroups) {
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
        match self.ask_home(shard, asker, &elsewhere).await {
            Ok(standings) => {
                for ((at, group), standing) in elsewhere.into_iter().zip(standings) {
                    match standing.moved {
                        true => moved.push((at, group)),
                        false => known.push((
                            at,
                            ReadState {
                                head: standing.head.map(H::from),
                                cursor: standing.cursor,
                                mentions: standing.mentions,
                                recalls: standing.recalls.unwrap_or_default(),
                                inbox: standing.inbox.map(Box::new),
                            },
                        )),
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
    fn read<H: HeadCounters>(
        &self,
        shard: &Shard,
        asker: Asker,
        asked: &[(usize, GroupId)],
        (known, moved): (&mut Found<H>, &mut IndexedGroups),
    ) {
        let read_router = &self.read_router;
        let groups: Vec<GroupId> = asked.iter().map(|(_, group)| *group).collect();
        let standings = read_router.read_many_locally(shard, &groups, |groups| {
            read_router
                .reads
                .read_states(shard, &asker.user, groups, asker.with_inbox)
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
        asker: Asker,
        groups: &[(usize, GroupId)],
    ) -> Result<Vec<proto::Standing>, Fault> {
        let request = node_request::Request::FetchStandings(FetchStandings {
            shard: shard.id.0,
            as_voter: true,
            user: asker.user.to_bytes(),
            inbox: asker.with_inbox,
            groups: groups.iter().map(|(_, group)| group.to_bytes()).collect(),
        });
        match self.read_router.ask_shard(shard, request).await? {
            node_reply::Reply::Standings(answer) if answer.standings.len() == groups.len() => {
                Ok(answer.standings)
            }
            _ => Err(Code::Internal.into()),
        }
    }

    /// Reads the state of one group, wherever its home is.
    async fn read_one<H: HeadCounters>(
        &self,
        asker: Asker,
        group: GroupId,
    ) -> Result<ReadState<H>, Fault> {
        // The request for a single group also finds its new home.
        self.head(group).await?;
        let shard = self.view.home_of(&group).ok_or(Code::NotFound)?;
        let (known, _) = self.of_shard::<H>(&shard, asker, &[(0, group)]).await;
        let (_, standing) = known.into_iter().next().ok_or(Code::Unavailable)?;
        Ok(standing)
    }
}
