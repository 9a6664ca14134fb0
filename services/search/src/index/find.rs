//! Finds the newest messages that may match a query.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::ops::Bound;

use folkmoot_storage::Place;
use folkmoot_wire::GroupId;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::proto::HiddenRange;
use tantivy::query::{
    AllQuery, BooleanQuery, EnableScoring, FuzzyTermQuery, Occur, Query as IndexQuery, RangeQuery,
    TermSetQuery, intersect_scorers,
};
use tantivy::schema::Field;
use tantivy::{DocId, DocSet, TERMINATED, Term};

use super::{GROUP, Index, SEQ, TIME, holds_tags, mention_tag, sender_tag, term_query};
use crate::position::Position;
use crate::query::{Part, Query};
use crate::words::pairs;

/// Maximum number of terms that are looked up in the index for one text. The node checks the rest
/// of a longer query in the messages themselves.
const TERMS_MAX: usize = 32;
/// Maximum number of matches that a search buffers in order to visit them in reverse.
const MATCHES_AT_ONCE: usize = 65_536;
/// Looking up the group of one match costs about as much as adding this many groups to the query.
/// This ratio decides whether a search filters by group inside the index, or match by match.
const GROUPS_PER_MATCH: usize = 8;

type Condition = Box<dyn IndexQuery>;

/// One of the groups to search.
#[derive(Debug)]
pub(crate) struct Searched {
    pub(crate) place: Place,
    /// The ranges of messages that the reader has deleted for themselves.
    pub(crate) hidden: Vec<HiddenRange>,
}

pub(crate) type SearchedGroups = BTreeMap<GroupId, Searched>;

impl Index {
    /// Returns the `count` highest matching positions below `below`, highest first. With
    /// `is_similar`, finds only messages that match through similar words and not exactly.
    /// `may_read` filters the messages before they count towards `count`.
    pub(crate) fn find(
        &self,
        (query, is_similar): (&Query, bool),
        groups: &SearchedGroups,
        mut may_read: impl FnMut(&Place, u64) -> bool,
        below: Option<Position>,
        count: usize,
    ) -> tantivy::Result<Vec<Position>> {
        let searcher = self.reader.searcher();
        let unscored = || EnableScoring::disabled_from_searcher(&searcher);
        let matching = self.conditions(query, is_similar).weight(unscored())?;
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

    fn conditions(&self, query: &Query, is_similar: bool) -> BooleanQuery {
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
        all.extend(all_of(fields.name, &query.name));
        let exact = all_of(fields.words, &query.parts);
        let mut excluded = None;
        if is_similar {
            all.extend(query.parts.iter().map(|part| similar(fields.words, part)));
            let exact: Condition = Box::new(BooleanQuery::intersection(exact));
            excluded = Some((Occur::MustNot, exact));
        } else {
            all.extend(exact);
        }
        if all.is_empty() {
            all.push(Box::new(AllQuery));
        }
        let required = all.into_iter().map(|condition| (Occur::Must, condition));
        BooleanQuery::new(required.chain(excluded).collect())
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

/// The conditions for a text that has all of these parts.
fn all_of(field: Field, parts: &[Part]) -> Vec<Condition> {
    let term = |text: &str| Term::from_field_text(field, text);
    let exactly = |text: &str| -> Condition { Box::new(term_query(term(text))) };
    let beginning = |text: &str| -> Condition {
        let end = term(&format!("{text}{}", char::MAX));
        let range = RangeQuery::new(Bound::Included(term(text)), Bound::Excluded(end));
        Box::new(range)
    };
    let conditions = parts.iter().flat_map(|part| match part {
        Part::Word(word) => vec![exactly(word)],
        Part::Prefix(prefix) => vec![beginning(prefix)],
        Part::Run(run) => match run.chars().count() {
            1 => vec![beginning(run)],
            length => pairs(run).take(length - 1).map(exactly).collect(),
        },
    });
    conditions.take(TERMS_MAX).collect()
}

/// The condition for a text that has this part or a similar word.
fn similar(field: Field, part: &Part) -> Condition {
    let exact = BooleanQuery::intersection(all_of(field, std::slice::from_ref(part)));
    let mut any: Vec<Condition> = vec![Box::new(exact)];
    if part.wrong_letters() > 0 {
        let term = Term::from_field_text(field, part.text());
        any.push(Box::new(FuzzyTermQuery::new(
            term,
            part.wrong_letters(),
            true,
        )));
    }
    Box::new(BooleanQuery::union(any))
}
