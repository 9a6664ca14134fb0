//! Searches the index of this node, for an edge on this node or on another one.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_actions::all_messages;
use folkmoot_ports::{ClusterPort, member_of};
use folkmoot_storage::{Place, Store, StoreError, log};
use folkmoot_wire::proto::{
    GroupValue, IndexHits, Messages, Row, Search, SearchHit, SearchIndex, SearchedGroup,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ShardId, UserId, limits};
use folkmoot_words::Rank;
use prost::Message;
use tokio::sync::Semaphore;

use crate::document::{Document, find_in};
use crate::feed::Coverage;
use crate::index::{Candidates, Searched, SearchedGroups};
use crate::indexer::Indexer;
use crate::nodes::Nodes;
use crate::position::Position;
use crate::query::Query;

/// Number of candidates that the node takes from the index for each hit of a page. Some candidates
/// turn out not to be hits in the log, such as messages that have just expired.
const CANDIDATES_PER_HIT: usize = 4;
/// Number of candidates for a query with several words or an address. The index does not know the
/// order of words, so most of them may not be hits.
const CANDIDATES_FOR_PHRASES: usize = 1_000;
/// Minimum number of candidates that are read from the log together.
const READ_TOGETHER: usize = 10;

/// The number of hits that a request wants in a page.
pub(crate) fn page_size(search: &Search) -> usize {
    match search.limit as usize {
        0 => limits::search::HITS,
        limit => limit.min(limits::search::HITS_MAX),
    }
}

/// Answers search requests from the index of this node.
pub struct LocalSearch {
    indexer: Arc<Indexer>,
    cluster_port: Arc<dyn ClusterPort>,
    nodes: Arc<dyn Nodes>,
    store: Arc<dyn Store>,
    /// Limits the number of concurrent searches of the index.
    permits: Arc<Semaphore>,
}

/// A parsed search request, without the groups to search.
struct Wanted {
    query: Query,
    user: Option<UserId>,
    /// Whether to find the messages that match only through similar words, instead of all others.
    is_similar: bool,
    /// The page cursor: only hits with a lower position are wanted.
    below: Option<Position>,
    limit: usize,
}

impl Wanted {
    /// The number of candidates that the node takes from the index.
    fn candidate_count(&self) -> usize {
        match self.query.words.patterns() {
            [(_, exact), ..] if !exact.is_decided_by_terms() => CANDIDATES_FOR_PHRASES,
            _ => self.limit * CANDIDATES_PER_HIT,
        }
    }
}

impl LocalSearch {
    /// Creates the service that searches the index of `indexer`.
    #[must_use]
    pub fn new(
        indexer: Arc<Indexer>,
        cluster_port: Arc<dyn ClusterPort>,
        nodes: Arc<dyn Nodes>,
        store: Arc<dyn Store>,
    ) -> Self {
        Self {
            indexer,
            cluster_port,
            nodes,
            store,
            permits: Arc::new(Semaphore::new(limits::search::AT_ONCE)),
        }
    }

    /// Answers an encoded `SearchIndex` with encoded `IndexHits`.
    ///
    /// # Errors
    /// `invalid` for a wrong question. A temporary code when the index cannot answer now.
    pub async fn answer(self: Arc<Self>, question: Bytes) -> Result<Bytes, Fault> {
        let question = SearchIndex::decode(question).map_err(|_| Code::Invalid)?;
        let search = question.search.unwrap_or_default();
        let user = match question.user.is_empty() {
            true => None,
            false => Some(UserId::from_slice(&question.user).map_err(|_| Code::Invalid)?),
        };
        let wanted = Arc::new(Wanted {
            query: Query::parse(&search, user)?,
            user,
            is_similar: question.similar,
            below: Position::decode(&search.page)?,
            limit: page_size(&search),
        });
        // The search waits whichever groups are uncommitted, so that the response time does not
        // reveal who writes.
        let coverage = self.indexer.committed_coverage().await;
        let coverage = coverage.ok_or(Code::Unavailable)?;
        let turn = Arc::clone(&self.permits).acquire_owned();
        let turn = tokio::time::timeout(limits::search::NODE_WAIT, turn).await;
        let turn = turn.map_err(|_| Code::Busy)?;
        let (this, shared) = (Arc::clone(&self), Arc::clone(&wanted));
        let found = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            this.candidates(&shared, question.groups, &coverage)
        });
        let (candidates, mut answer) = found.await.map_err(|error| self.damaged(&error))??;
        self.read_hits(&wanted, &candidates, &mut answer).await;
        Ok(answer.encode_to_vec().into())
    }

    /// Makes the indexer check its files after a failed read, and returns the error for the search.
    fn damaged(&self, error: &dyn std::fmt::Display) -> Fault {
        tracing::warn!(%error, "a search cannot read the index: checking its files");
        self.indexer.suspect_damage();
        Fault::new(Code::Unavailable, "the search index is unreadable")
    }

    /// Returns the positions of the candidates that the index finds, and an answer without hits
    /// that lists the groups that this node cannot search completely.
    fn candidates(
        &self,
        wanted: &Wanted,
        groups: Vec<SearchedGroup>,
        coverage: &Coverage,
    ) -> Result<(Candidates, IndexHits), Fault> {
        let mut answer = IndexHits::default();
        let groups = self.searched_groups(wanted, groups, coverage, &mut answer)?;
        if groups.is_empty() {
            return Ok((Candidates::default(), answer));
        }
        let (mut first_seqs, mut failure) = (BTreeMap::new(), None);
        let may_read = |place: &Place, seq: u64| {
            let from = first_seqs.entry(place.group).or_insert_with(|| {
                self.visible_from(wanted, place).unwrap_or_else(|error| {
                    failure = Some(error);
                    None
                })
            });
            from.is_some_and(|from| seq >= from)
        };
        let query = (&wanted.query, wanted.is_similar);
        let count = wanted.candidate_count();
        let found = (coverage.index).find(query, &groups, may_read, wanted.below, count);
        match failure {
            Some(error) => Err(failed(error)),
            None => Ok((found.map_err(|error| self.damaged(&error))?, answer)),
        }
    }

    /// Returns the groups that this node can search, and notes in `answer` which are incomplete,
    /// moved or archived. A user may have thousands of groups, so the store is read only for those
    /// that `answer` may have to mention.
    fn searched_groups(
        &self,
        wanted: &Wanted,
        groups: Vec<SearchedGroup>,
        coverage: &Coverage,
        answer: &mut IndexHits,
    ) -> Result<SearchedGroups, Fault> {
        let (placement, me) = (self.cluster_port.placement(), self.cluster_port.node());
        // The setting stays when an operator turns the archive off.
        let retention = placement.state().retention.as_ref();
        let has_archive = retention.is_some_and(|all| all.archive.is_some());
        // Anybody can name a group in a search, and the response time must not reveal what the
        // group contains.
        let names_groups = groups.len() == 1 || !wanted.query.groups.is_empty();
        let (mut shards, mut found) = (BTreeMap::new(), Vec::new());
        for searched in groups.into_iter().take(limits::search::GROUPS_MAX) {
            let group = GroupId::from_slice(&searched.group).map_err(|_| Code::Invalid)?;
            let shard = *shards.entry(searched.shard).or_insert_with(|| {
                let shard = placement.shard(ShardId(searched.shard));
                shard.filter(|shard| self.nodes.may_answer(shard))
            });
            let Some(shard) = shard else {
                answer.incomplete.push(searched.group);
                continue;
            };
            if self.nodes.has_moved(shard, &group)? {
                answer.moved.push(searched.group);
                continue;
            }
            let place = shard.place(group);
            if !(shard.voters.contains(&me) || self.has_full_replica(&place).map_err(failed)?) {
                answer.incomplete.push(searched.group);
                continue;
            }
            let is_indexed = coverage.has_all_of(&place);
            if names_groups || !is_indexed || (has_archive && !answer.archived) {
                let Some(from) = self.visible_from(wanted, &place).map_err(failed)? else {
                    continue;
                };
                if !is_indexed {
                    answer.incomplete.push(searched.group);
                }
                answer.archived =
                    answer.archived || self.has_archive_from(&place, from).map_err(failed)?;
            }
            let hidden = searched.hidden;
            found.push((group, Searched { place, hidden }));
        }
        Ok(found.into_iter().collect())
    }

    /// Whether any entry with a seq of at least `from` is archived.
    fn has_archive_from(&self, place: &Place, from: u64) -> Result<bool, StoreError> {
        let head = log::read_head(&place.keyspace(&*self.store), &place.group)?;
        Ok(head.is_some_and(|head| head.has_archive() && from <= head.seq_before_stored()))
    }

    /// Whether this node, as a follower, has all entries and rows of the group.
    fn has_full_replica(&self, place: &Place) -> Result<bool, StoreError> {
        let head = log::read_head(&place.keyspace(&*self.store), &place.group)?;
        Ok(head.is_some_and(|head| head.version > 0 && head.start.is_none()))
    }

    /// The first seq that the reader can read. `None`: the user is no member, or the query names
    /// other groups.
    fn visible_from(&self, wanted: &Wanted, place: &Place) -> Result<Option<u64>, StoreError> {
        let (keyspace, mut from) = (place.keyspace(&*self.store), 0);
        if let Some(user) = wanted.user {
            let row = log::read_row(&keyspace, &place.group, &RowKey::Member(user))?;
            let Ok(member) = member_of(row) else {
                return Ok(None);
            };
            from = member.authority.map_or(0, |member| member.visible_from);
        }
        if wanted.query.groups.is_empty() {
            return Ok(Some(from));
        }
        let row = log::read_row(&keyspace, &place.group, &RowKey::Group)?;
        let group: GroupValue = row.and_then(Row::content).unwrap_or_default();
        let is_allowed = wanted.query.allows_group(place.group, &group.name);
        Ok(is_allowed.then_some(from))
    }

    /// Loads the candidates the way a history request does, and adds the hits to `answer` until the
    /// page is full. So even an outdated index shows nothing that was recalled, edited or has
    /// expired.
    async fn read_hits(&self, wanted: &Wanted, candidates: &Candidates, answer: &mut IndexHits) {
        let positions = &candidates.positions;
        let (mut bytes, mut checked, mut listed) = (0, 0, BTreeSet::new());
        'page: for chunk in positions.chunks(wanted.limit.max(READ_TOGETHER)) {
            let messages = self.read_messages(chunk, answer).await;
            for position in chunk {
                if answer.hits.len() == wanted.limit || bytes > limits::PAGE_BYTES {
                    break 'page;
                }
                checked += 1;
                let found = messages.get(&position.group);
                let best = candidates.best_rank(*position);
                if let Some(hit) = found.and_then(|found| hit_of(wanted, position, best, found)) {
                    bytes += hit.encoded_len();
                    answer.hits.push(hit);
                    listed.insert((position.group, position.seq));
                }
            }
            if answer.hits.len() == wanted.limit {
                break;
            }
        }
        // A hit may follow again as a candidate for a later rank, which is no reason for a next page.
        let is_new = |position: &Position| !listed.contains(&(position.group, position.seq));
        if positions[checked..].iter().any(is_new) || positions.len() == wanted.candidate_count() {
            answer.until = Position::encode(positions[..checked].last().copied());
        }
    }

    async fn read_messages(
        &self,
        positions: &[Position],
        answer: &mut IndexHits,
    ) -> BTreeMap<GroupId, Messages> {
        let mut seqs: BTreeMap<GroupId, BTreeSet<u64>> = BTreeMap::new();
        for position in positions {
            // A message may be a candidate for several ranks.
            seqs.entry(position.group).or_default().insert(position.seq);
        }
        let mut messages = BTreeMap::new();
        for (group, seqs) in seqs {
            match all_messages(&*self.cluster_port, group, Vec::from_iter(seqs)).await {
                Ok(found) => drop(messages.insert(group, found)),
                Err(fault) if fault.code == Code::NotFound => {}
                Err(_) => answer.incomplete.push(group.to_bytes()),
            }
        }
        messages
    }
}

fn failed(error: StoreError) -> Fault {
    Fault::new(Code::Unavailable, error.to_string())
}

/// Returns the hit for a candidate, or `None` if the message in the log no longer matches.
fn hit_of(wanted: &Wanted, position: &Position, best: Rank, found: &Messages) -> Option<SearchHit> {
    let (entry, change) = find_in(found, position.seq)?;
    let document = Document::of(entry, change)?;
    // After a repair of the cluster, the log may have another message at this seq.
    if document.header.time_ms() != position.time_ms {
        return None;
    }
    let rank = position.rank.0;
    Some(SearchHit {
        words: wanted.query.words_in(&document, rank, best)?,
        rank: rank as u32,
        group: position.group.to_bytes(),
        entry: Some(entry.clone()),
        change: change.cloned(),
        similar: wanted.is_similar,
    })
}
