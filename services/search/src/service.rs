//! Asks the indexing nodes for the hits of a reader, and merges their answers by rank and time.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use folkmoot_ports::ClusterPort;
use folkmoot_ports::search::{Reader, SearchService};
use folkmoot_wire::proto::{
    HiddenRange, IndexHits, OwnValue, Row, Search, SearchHit, SearchIndex, SearchResults,
    SearchedGroup, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, NodeId, UserId, limits};
use futures_util::future::join_all;
use futures_util::stream::{self, StreamExt};
use prost::Message;
use tokio::time::timeout;

use crate::answer::page_size;
use crate::nodes::Nodes;
use crate::position::{Position, invalid_page};
use crate::query::Query;

/// Maximum number of attempts to search a group. The first node may not respond, or may report that
/// the group has another home.
const ROUNDS: usize = 3;
/// Number of moved groups whose home the edge looks up at the same time.
const LOOKUPS_AT_ONCE: usize = 32;
/// Maximum number of ranges of messages that the user has deleted, in one search, so that a request
/// fits into a frame. With more, the search fails with `too_large`.
const HIDDEN_MAX: usize = 200_000;

/// The groups to search, each with the ranges of messages that the user has deleted in it.
type Groups = BTreeMap<GroupId, Vec<HiddenRange>>;

/// Finds messages in all regions.
pub struct ClusterSearch {
    cluster_port: Arc<dyn ClusterPort>,
    nodes: Arc<dyn Nodes>,
}

impl fmt::Debug for ClusterSearch {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("ClusterSearch").finish_non_exhaustive()
    }
}

/// Where a page begins. The similar hits come after all others.
#[derive(Clone, Copy, Default)]
struct PageStart {
    is_similar: bool,
    below: Option<Position>,
}

impl PageStart {
    fn decode(page: &[u8]) -> Result<Self, Fault> {
        match page.split_first() {
            None => Ok(Self::default()),
            Some((kind @ (0 | 1), position)) => Ok(Self {
                is_similar: *kind == 1,
                below: Position::decode(position)?,
            }),
            Some(_) => Err(invalid_page()),
        }
    }

    fn encode(self) -> Bytes {
        let position = Position::encode(self.below);
        [&[u8::from(self.is_similar)][..], &position[..]]
            .concat()
            .into()
    }
}

/// The state of one search request while it runs.
struct Run<'a> {
    service: &'a ClusterSearch,
    request: Search,
    user: Option<UserId>,
    groups: Groups,
    /// Nodes that did not answer. The request does not wait for them again.
    unresponsive: BTreeSet<NodeId>,
    /// Groups that no node has searched completely.
    incomplete: BTreeSet<GroupId>,
    /// Whether the reader can read archived messages in these groups. No index covers those.
    has_archive: bool,
}

/// The merged hits of several nodes, in their order, and the start of the next page.
struct Gathered {
    hits: Vec<SearchHit>,
    next: Option<PageStart>,
}

#[async_trait]
impl SearchService for ClusterSearch {
    async fn search(&self, reader: Reader, request: Search) -> Result<SearchResults, Fault> {
        let user = match reader {
            Reader::User(user) | Reader::UserInGroups(user) => Some(user),
            Reader::Application => None,
        };
        let query = Query::parse(&request, user)?;
        let (start, limit) = (PageStart::decode(&request.page)?, page_size(&request));
        if start.is_similar && !query.has_similar() {
            return Err(invalid_page());
        }
        if query.finds_nothing {
            return Ok(SearchResults::default());
        }
        let mut groups = self.groups(user, &request.group).await?;
        if matches!(reader, Reader::UserInGroups(_)) {
            groups.retain(|group, _| !group.is_direct());
        }
        let is_first_page = request.page.is_empty();
        let mut run = Run {
            service: self,
            request,
            user,
            groups,
            unresponsive: BTreeSet::new(),
            incomplete: BTreeSet::new(),
            has_archive: false,
        };
        let mut found = run.gather(start).await;
        let has_few =
            found.next.is_none() && found.hits.len() < limits::search::FEW_HITS.min(limit);
        if is_first_page && has_few && query.has_similar() {
            let start = PageStart {
                is_similar: true,
                below: None,
            };
            let similar = run.gather(start).await;
            found.hits.extend(similar.hits);
            found.next = similar.next;
        }
        found.truncate(limit);
        Ok(SearchResults {
            hits: found.hits,
            next: found.next.map(PageStart::encode).unwrap_or_default(),
            incomplete_regions: self.regions_of(&run.incomplete),
            archived: run.has_archive,
        })
    }
}

impl ClusterSearch {
    /// Creates the search service of this node.
    #[must_use]
    pub fn new(cluster_port: Arc<dyn ClusterPort>, nodes: Arc<dyn Nodes>) -> Self {
        Self {
            cluster_port,
            nodes,
        }
    }

    /// Returns the groups to search: the one that the request names, or else those in the user's
    /// list. The indexing nodes check whether the user is a member.
    async fn groups(&self, user: Option<UserId>, named: &[u8]) -> Result<Groups, Fault> {
        let hidden_of = |row: Row| row.content::<OwnValue>().unwrap_or_default().hidden;
        let Some(user) = user.filter(|_| named.is_empty()) else {
            let group = GroupId::from_slice(named);
            let group = group.map_err(|error| Fault::new(Code::Invalid, error.to_string()))?;
            if group.is_encrypted() {
                let detail = "the conversation is encrypted, so only its devices can search it";
                return Err(Fault::new(Code::Forbidden, detail));
            }
            let mut hidden = Vec::new();
            if let Some(user) = user {
                let row = self.cluster_port.row(user.self_group(), RowKey::Own(group));
                hidden = or_empty(row.await)?.map(hidden_of).unwrap_or_default();
            }
            return Ok(Groups::from([(group, hidden)]));
        };
        let mut groups = Groups::new();
        self.each_row(user, RowKind::Listed, |key, row| {
            if let (RowKey::Listed(group), Some(row::Value::Listed(value))) = (key, row.value)
                && value.listed
                && !group.is_encrypted()
                && groups.len() < limits::search::GROUPS_MAX
            {
                groups.insert(group, Vec::new());
            }
        })
        .await?;
        self.each_row(user, RowKind::Own, |key, row| {
            if let RowKey::Own(group) = key
                && let Some(hidden) = groups.get_mut(&group)
            {
                *hidden = hidden_of(row);
            }
        })
        .await?;
        if groups.values().map(Vec::len).sum::<usize>() > HIDDEN_MAX {
            let detail = "you have deleted too many single messages: search in one group";
            return Err(Fault::new(Code::TooLarge, detail));
        }
        Ok(groups)
    }

    /// Visits the rows of one kind in the self group of a user.
    async fn each_row(
        &self,
        user: UserId,
        kind: RowKind,
        mut visit: impl FnMut(RowKey, Row) + Send,
    ) -> Result<(), Fault> {
        let (own, mut after) = (user.self_group(), Bytes::new());
        loop {
            let page = (self.cluster_port).rows(own, Some(kind), after, limits::PAGE_ROWS);
            let (rows, next) = or_empty(page.await)?;
            for row in rows {
                if let Ok(key) = RowKey::from_slice(&row.key) {
                    visit(key, row);
                }
            }
            if next.is_empty() {
                return Ok(());
            }
            after = next;
        }
    }

    fn regions_of(&self, groups: &BTreeSet<GroupId>) -> Vec<String> {
        let placement = self.cluster_port.placement();
        let homes = groups
            .iter()
            .filter_map(|group| self.cluster_port.home_of(group));
        let regions: BTreeSet<_> = homes.map(|home| home.region).collect();
        let names = regions
            .into_iter()
            .filter_map(|region| placement.region_name(region));
        names.map(str::to_owned).collect()
    }

    /// Lets this node learn the new homes of groups.
    async fn follow_moves(&self, groups: Vec<GroupId>) {
        let lookups: Vec<_> = groups
            .into_iter()
            .map(|group| self.cluster_port.home_head(group))
            .collect();
        let all = stream::iter(lookups).buffer_unordered(LOOKUPS_AT_ONCE);
        // A group whose home stays unknown counts as incomplete.
        let _ = timeout(limits::search::NODE_WAIT, all.count()).await;
    }
}

/// Turns `not_found` into an empty result, because a user's self group is created a moment after
/// the user.
fn or_empty<T: Default>(read: Result<T, Fault>) -> Result<T, Fault> {
    match read {
        Err(fault) if fault.code == Code::NotFound => Ok(T::default()),
        read => read,
    }
}

impl Run<'_> {
    /// Asks the indexing nodes for the hits from `start` on, and merges them. Retries a group on
    /// another node, and adds it to `incomplete` if none has searched all of it.
    async fn gather(&mut self, start: PageStart) -> Gathered {
        // The groups that still need an answer, each with the nodes that could search it only in
        // part.
        let mut open: BTreeMap<GroupId, Vec<NodeId>> =
            (self.groups.keys().map(|group| (*group, Vec::new()))).collect();
        let (mut hits, mut until) = (BTreeMap::new(), None);
        for _ in 0..ROUNDS {
            let questions = self.questions(&open);
            let mut calls = Vec::new();
            for (node, groups) in &questions {
                calls.push(self.ask(*node, groups, start));
            }
            let answers = join_all(calls).await;
            let mut moved = Vec::new();
            for ((node, groups), answer) in questions.into_iter().zip(answers) {
                let Some(answer) = answer else {
                    self.unresponsive.insert(node);
                    continue;
                };
                self.has_archive |= answer.archived;
                let incomplete: BTreeSet<Bytes> = answer.incomplete.into_iter().collect();
                let elsewhere: BTreeSet<Bytes> = answer.moved.into_iter().collect();
                for (group, searched) in groups {
                    if elsewhere.contains(&searched.group) {
                        moved.push(group);
                    } else if incomplete.contains(&searched.group) {
                        open.entry(group).or_default().push(node);
                    } else {
                        open.remove(&group);
                    }
                }
                until = until.max(Position::decode(&answer.until).unwrap_or_default());
                for hit in answer.hits {
                    if let Some(position) = Position::of(&hit) {
                        hits.insert(position, hit);
                    }
                }
            }
            self.service.follow_moves(moved).await;
        }
        self.incomplete.extend(open.into_keys());
        // Below `until`, some node has hits that it did not send.
        hits.retain(|position, _| Some(*position) >= until);
        Gathered {
            hits: hits.into_values().rev().collect(),
            next: until.map(|until| PageStart {
                below: Some(until),
                ..start
            }),
        }
    }

    /// Assigns each group in `open` to the nearest indexing node that has not yet failed to search
    /// it.
    fn questions(
        &self,
        open: &BTreeMap<GroupId, Vec<NodeId>>,
    ) -> BTreeMap<NodeId, Vec<(GroupId, SearchedGroup)>> {
        let mut nodes_of = BTreeMap::new();
        let mut questions: BTreeMap<NodeId, Vec<_>> = BTreeMap::new();
        for (group, tried) in open {
            let Some(home) = self.service.cluster_port.home_of(group) else {
                continue;
            };
            let nodes = nodes_of
                .entry(home.id)
                .or_insert_with(|| self.service.nodes.nearest_indexing(&home));
            let is_new =
                |node: &&NodeId| !tried.contains(*node) && !self.unresponsive.contains(*node);
            if let Some(node) = nodes.iter().find(is_new) {
                let searched = SearchedGroup {
                    group: group.to_bytes(),
                    shard: home.id.0,
                    hidden: self.groups.get(group).cloned().unwrap_or_default(),
                };
                questions.entry(*node).or_default().push((*group, searched));
            }
        }
        questions
    }

    /// Asks one node for the hits in these groups. `None` if it gives no valid answer in time.
    async fn ask(
        &self,
        node: NodeId,
        groups: &[(GroupId, SearchedGroup)],
        start: PageStart,
    ) -> Option<IndexHits> {
        let question = SearchIndex {
            search: Some(Search {
                page: Position::encode(start.below),
                ..self.request.clone()
            }),
            user: self.user.map(|user| user.to_bytes()).unwrap_or_default(),
            similar: start.is_similar,
            groups: groups.iter().map(|(_, group)| group.clone()).collect(),
        };
        let call = (self.service.nodes).ask(node, question.encode_to_vec().into());
        let answer = timeout(limits::search::NODE_WAIT, call).await;
        match answer.unwrap_or_else(|_| Err(Code::Deadline.into())) {
            Ok(answer) => IndexHits::decode(answer).ok(),
            Err(fault) => {
                tracing::debug!(%node, %fault, "a node did not answer a search");
                None
            }
        }
    }
}

impl Gathered {
    /// Keeps the hits that fit into a page.
    fn truncate(&mut self, limit: usize) {
        let mut bytes = 0;
        let fitting = self.hits.iter().take(limit).take_while(|hit| {
            bytes += hit.encoded_len();
            bytes <= limits::PAGE_BYTES
        });
        let count = fitting.count().max(1);
        if count < self.hits.len() {
            self.hits.truncate(count);
            self.next = self.hits.last().map(|last| PageStart {
                is_similar: last.similar,
                below: Position::of(last),
            });
        }
    }
}
