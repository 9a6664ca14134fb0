//! Finds the messages that may match a query, in the order of hits. Hits are ordered by *rank*,
//! which says how closely the text matches, and then by time.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};

use folkmoot_storage::Place;
use folkmoot_wire::GroupId;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::limits::search::CHECKED_FOR_ORDER;
use folkmoot_wire::proto::HiddenRange;
use folkmoot_words::Rank;
use tantivy::query::{
    BooleanQuery, EnableScoring, Occur, Query as _, TermSetQuery, intersect_scorers,
};
use tantivy::{DocId, DocSet, Searcher, TERMINATED, Term};

use super::conditions::{Condition, Conditions, all_of};
use super::{GROUP, Index, SEQ, TIME, holds_tags, mention_tag, sender_tag, term_query};
use crate::position::Position;
use crate::query::Query;

/// Maximum number of matches that a search buffers in order to visit them in reverse.
const MATCHES_AT_ONCE: usize = 65_536;
/// Looking up the group of one match costs about as much as adding this many groups to the query.
/// This ratio decides whether a search filters by group inside the index, or match by match.
const GROUPS_PER_MATCH: usize = 8;

/// One of the groups to search.
#[derive(Debug)]
pub(crate) struct Searched {
    pub(crate) place: Place,
    /// The ranges of messages that the reader has deleted for themselves.
    pub(crate) hidden: Vec<HiddenRange>,
}

pub(crate) type SearchedGroups = BTreeMap<GroupId, Searched>;

/// The messages that may match a query.
#[derive(Debug, Default)]
pub(crate) struct Candidates {
    /// The positions of the candidates, the highest first.
    pub(crate) positions: Vec<Position>,
    /// The last candidate for [`Rank::Exact`], if the search stopped collecting that rank at the
    /// limit [`CHECKED_FOR_ORDER`].
    last_exact: Option<Position>,
}

impl Candidates {
    /// The best rank that the message at this position can have, whatever its text is.
    pub(crate) fn best_rank(&self, position: Position) -> Rank {
        let rank = Reverse(Rank::Exact);
        let as_exact = Position { rank, ..position };
        match self.last_exact {
            Some(last) if as_exact < last => Rank::Apart,
            _ => Rank::Exact,
        }
    }
}

/// The condition, the cursor and the number of hits for searching one rank.
struct OneRank {
    rank: Rank,
    condition: BooleanQuery,
    below: Option<Position>,
    count: usize,
}

impl Index {
    /// Returns the `count` highest matching positions below `below`, highest first. With
    /// `is_similar`, finds only the rank of similar words, and otherwise all other ranks. A message
    /// may occur in several ranks, if only its text can show to which one it belongs.
    /// `may_read` filters the messages before they count towards `count`.
    pub(crate) fn find(
        &self,
        (query, is_similar): (&Query, bool),
        groups: &SearchedGroups,
        mut may_read: impl FnMut(&Place, u64) -> bool,
        below: Option<Position>,
        count: usize,
    ) -> tantivy::Result<Candidates> {
        let searcher = self.reader.searcher();
        let mut words = Conditions::new(&searcher, self.fields.words);
        let (patterns, mut found) = (query.words.patterns(), Vec::new());
        let mut last_exact = None;
        for (index, (rank, pattern)) in patterns.iter().enumerate() {
            // Only the texts show whether words stand together. Without a bound, common words that
            // never do would yield many empty pages. The next rank must know where this one ended.
            let is_bounded = *rank == Rank::Exact && query.words.has_rank(Rank::Apart);
            let needed_until = if is_bounded { Rank::Apart } else { *rank };
            let is_past = below.is_some_and(|below| needed_until < below.rank.0);
            if is_past || (*rank == Rank::Similar) != is_similar || found.len() == count {
                continue;
            }
            let mut clauses = vec![
                (Occur::Must, self.filters(&searcher, query)?),
                (Occur::Must, words.of(pattern)?),
            ];
            let mut better = patterns[..index].iter().map(|(_, pattern)| pattern);
            if let Some(better) = better.rfind(|better| better.is_decided_by_terms()) {
                clauses.push((Occur::MustNot, words.of(better)?));
            }
            let wanted = OneRank {
                rank: *rank,
                condition: BooleanQuery::new(clauses),
                below: below.filter(|below| below.rank.0 == *rank && !is_bounded),
                count: match is_bounded {
                    true => CHECKED_FOR_ORDER,
                    false => count - found.len(),
                },
            };
            let mut newest = self.find_newest(&searcher, query, &wanted, groups, &mut may_read)?;
            if is_bounded {
                last_exact = newest.get(CHECKED_FOR_ORDER - 1).copied();
                newest.retain(|position| below.is_none_or(|below| *position < below));
                newest.truncate(count);
            }
            found.extend(newest);
        }
        Ok(Candidates {
            positions: found,
            last_exact,
        })
    }

    /// Returns the highest positions of one rank, highest first.
    fn find_newest(
        &self,
        searcher: &Searcher,
        query: &Query,
        wanted: &OneRank,
        groups: &SearchedGroups,
        may_read: &mut impl FnMut(&Place, u64) -> bool,
    ) -> tantivy::Result<Vec<Position>> {
        let (below, count) = (wanted.below, wanted.count);
        let unscored = || EnableScoring::disabled_from_searcher(searcher);
        let matching = wanted.condition.weight(unscored())?;
        let mut in_groups = None;
        let mut segments = Vec::new();
        for segment in searcher.segment_readers() {
            let times = segment.fast_fields().column_opt::<u64>(TIME)?;
            segments.extend(times.map(|times| (segment, times)));
        }
        segments.sort_by_key(|(_, times)| Reverse(times.max_value()));
        let mut newest: BinaryHeap<Reverse<Position>> = BinaryHeap::new();
        let is_too_old = |newest: &BinaryHeap<Reverse<Position>>, time_ms: u64| {
            let oldest = newest.peek().filter(|_| newest.len() >= count);
            oldest.is_some_and(|Reverse(oldest)| time_ms < oldest.time_ms)
                || query.after_ms.is_some_and(|after| time_ms <= after)
        };
        for (segment, times) in segments {
            if is_too_old(&newest, times.max_value()) {
                break;
            }
            let columns = segment.fast_fields();
            let (Some(ids), Some(seqs)) = (columns.bytes(GROUP)?, columns.column_opt::<u64>(SEQ)?)
            else {
                continue;
            };
            let mut documents = matching.scorer(segment, 1.0)?;
            if documents.size_hint() as usize * GROUPS_PER_MATCH > groups.len() {
                let weight = match in_groups.take() {
                    Some(weight) => weight,
                    None => {
                        let terms = groups.keys().map(|group| self.fields.group_term(*group));
                        TermSetQuery::new(terms).weight(unscored())?
                    }
                };
                let both = vec![documents, weight.scorer(segment, 1.0)?];
                documents = intersect_scorers(both, segment.max_doc());
                in_groups = Some(weight);
            }
            // Caches the group for each ordinal, because every segment numbers its groups
            // differently.
            let mut numbered: BTreeMap<u64, Option<&Searched>> = BTreeMap::new();
            for doc in latest_first(&mut *documents) {
                let Some(time_ms) = times.first(doc).filter(|_| !segment.is_deleted(doc)) else {
                    continue;
                };
                if is_too_old(&newest, time_ms)
                    || query.before_ms.is_some_and(|before| time_ms >= before)
                    || below.is_some_and(|below| time_ms > below.time_ms)
                {
                    continue;
                }
                let (Some(number), Some(seq)) = (ids.ords().first(doc), seqs.first(doc)) else {
                    continue;
                };
                let searched = match numbered.get(&number) {
                    Some(searched) => *searched,
                    None => {
                        let mut id = Vec::new();
                        ids.ord_to_bytes(number, &mut id)?;
                        let group = GroupId::from_slice(&id).ok();
                        let searched = group.and_then(|group| groups.get(&group));
                        *numbered.entry(number).or_insert(searched)
                    }
                };
                let Some(Searched { place, hidden }) = searched else {
                    continue;
                };
                let position = Position {
                    rank: Reverse(wanted.rank),
                    time_ms,
                    group: place.group,
                    seq,
                };
                if !is_hidden(hidden, seq)
                    && below.is_none_or(|below| position < below)
                    && may_read(place, seq)
                {
                    newest.push(Reverse(position));
                    if newest.len() > count {
                        newest.pop();
                    }
                }
            }
        }
        let sorted = newest.into_sorted_vec().into_iter();
        Ok(sorted.map(|Reverse(position)| position).collect())
    }

    /// The condition for the filters of a query.
    fn filters(&self, searcher: &Searcher, query: &Query) -> tantivy::Result<Condition> {
        let fields = self.fields;
        let tag = |tag: String| Term::from_field_text(fields.tags, &tag);
        let mut all: Vec<Condition> = Vec::new();
        let senders = query.senders.iter().copied().map(sender_tag);
        for user in senders.chain(query.mentioned.map(mention_tag)) {
            all.push(Box::new(term_query(tag(user))));
        }
        for bits in &query.holds {
            all.push(Box::new(TermSetQuery::new(holds_tags(*bits).map(tag))));
        }
        for word in &query.name {
            all.push(Conditions::new(searcher, fields.name).of(word)?);
        }
        Ok(all_of(all))
    }
}

/// Iterates over the documents in batches, each batch in reverse. Later documents are mostly newer,
/// so the result fills at once, and their time alone rules out the rest of the batch.
fn latest_first(documents: &mut (impl DocSet + ?Sized)) -> impl Iterator<Item = DocId> {
    let portions = std::iter::from_fn(move || {
        let mut portion = Vec::new();
        while documents.doc() != TERMINATED && portion.len() < MATCHES_AT_ONCE {
            portion.push(documents.doc());
            documents.advance();
        }
        (!portion.is_empty()).then_some(portion)
    });
    portions.flat_map(|portion| portion.into_iter().rev())
}
