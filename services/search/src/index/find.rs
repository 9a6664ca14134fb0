//! Finds the newest messages that may match a query.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BinaryHeap};
use std::ops::Bound;

use folkmoot_wire::GroupId;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::proto::HiddenRange;
use tantivy::query::{
    BooleanQuery, EnableScoring, FuzzyTermQuery, Occur, Query as IndexQuery, RangeQuery,
    TermSetQuery,
};
use tantivy::schema::Field;
use tantivy::{DocSet, TERMINATED, Term};

use super::{GROUP, Index, SEQ, TIME, holds_tags, mention_tag, sender_tag, term_query};
use crate::position::Position;
use crate::query::{Part, Query};
use crate::words::pairs;

/// Number of terms with which the index looks for a text. The node checks the rest of a longer
/// query in the messages themselves.
const TERMS_MAX: usize = 32;

type Condition = Box<dyn IndexQuery>;

/// The part of a group that a reader can read.
#[derive(Debug, Default)]
pub(crate) struct Visible {
    /// The first seq.
    pub(crate) from: u64,
    pub(crate) hidden: Vec<HiddenRange>,
}

pub(crate) type VisibleGroups = BTreeMap<GroupId, Visible>;

impl Index {
    /// The highest `count` positions below `below`, the highest one first. Rights count during the
    /// search, so that what the reader cannot read takes no place in the result.
    pub(crate) fn find(
        &self,
        query: &Query,
        is_similar: bool,
        groups: &VisibleGroups,
        below: Option<Position>,
        count: usize,
    ) -> tantivy::Result<Vec<Position>> {
        let searcher = self.reader.searcher();
        let conditions = self.conditions(query, is_similar, groups);
        let weight = conditions.weight(EnableScoring::disabled_from_searcher(&searcher))?;
        let mut newest: BinaryHeap<Reverse<Position>> = BinaryHeap::new();
        for segment in searcher.segment_readers() {
            let columns = segment.fast_fields();
            let (Some(ids), Some(seqs), Some(times)) = (
                columns.bytes(GROUP)?,
                columns.column_opt::<u64>(SEQ)?,
                columns.column_opt::<u64>(TIME)?,
            ) else {
                continue;
            };
            // A segment has its own numbers for groups.
            let mut numbered: BTreeMap<u64, Option<GroupId>> = BTreeMap::new();
            let mut documents = weight.scorer(segment, 1.0)?;
            while documents.doc() != TERMINATED {
                let doc = documents.doc();
                documents.advance();
                let Some(time_ms) = times.first(doc).filter(|_| !segment.is_deleted(doc)) else {
                    continue;
                };
                let oldest = newest.peek().filter(|_| newest.len() >= count);
                if oldest.is_some_and(|Reverse(oldest)| time_ms < oldest.time_ms)
                    || query.before_ms.is_some_and(|before| time_ms >= before)
                    || query.after_ms.is_some_and(|after| time_ms <= after)
                {
                    continue;
                }
                let (Some(number), Some(seq)) = (ids.ords().first(doc), seqs.first(doc)) else {
                    continue;
                };
                let group = match numbered.get(&number) {
                    Some(group) => *group,
                    None => {
                        let mut id = Vec::new();
                        ids.ord_to_bytes(number, &mut id)?;
                        *numbered
                            .entry(number)
                            .or_insert(GroupId::from_slice(&id).ok())
                    }
                };
                let Some((group, visible)) = group.and_then(|id| groups.get_key_value(&id)) else {
                    continue;
                };
                let position = Position {
                    time_ms,
                    group: *group,
                    seq,
                };
                if seq >= visible.from
                    && !is_hidden(&visible.hidden, seq)
                    && below.is_none_or(|below| position < below)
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

    fn conditions(&self, query: &Query, is_similar: bool, groups: &VisibleGroups) -> BooleanQuery {
        let fields = self.fields;
        let tag = |tag: String| Term::from_field_text(fields.tags, &tag);
        let groups = groups.keys().map(|group| fields.group_term(*group));
        let mut all: Vec<Condition> = vec![Box::new(TermSetQuery::new(groups))];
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
        let required = all.into_iter().map(|condition| (Occur::Must, condition));
        BooleanQuery::new(required.chain(excluded).collect())
    }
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
