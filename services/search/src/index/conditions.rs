//! Translates the patterns of a query into queries of the index.

use std::collections::BTreeSet;
use std::ops::Bound;

use folkmoot_words::{Forms, Lookup, Pattern};
use tantivy::query::{
    AllQuery, BooleanQuery, FuzzyTermQuery, Query, RangeQuery, TermQuery, TermSetQuery,
};
use tantivy::schema::{Field, IndexRecordOption};
use tantivy::{Searcher, Term};

/// Maximum number of parts of a pattern that are looked up in the index. The node checks the rest
/// in the messages themselves.
const PARTS_MAX: usize = 32;

pub(super) type Condition = Box<dyn Query>;

/// Makes the conditions of one search for one field.
pub(super) struct Conditions<'a> {
    searcher: &'a Searcher,
    field: Field,
    /// The forms that were looked up, each with its terms in the index.
    known: Vec<(&'a Forms, Vec<Term>)>,
}

impl<'a> Conditions<'a> {
    pub(super) fn new(searcher: &'a Searcher, field: Field) -> Self {
        Self {
            searcher,
            field,
            known: Vec::new(),
        }
    }

    /// The condition for at least the texts that match a pattern.
    pub(super) fn of(&mut self, pattern: &'a Pattern) -> tantivy::Result<Condition> {
        Ok(match pattern {
            Pattern::All(parts) => {
                let all = parts.iter().take(PARTS_MAX).map(|part| self.of(part));
                all_of(all.collect::<tantivy::Result<_>>()?)
            }
            Pattern::Any(parts) => {
                let any = parts.iter().map(|part| self.of(part));
                Box::new(BooleanQuery::union(any.collect::<tantivy::Result<_>>()?))
            }
            Pattern::Words(_) | Pattern::Linked(_) | Pattern::Alone(_) | Pattern::End(_) => {
                let lookups = pattern.lookups().into_iter().take(PARTS_MAX);
                all_of(lookups.map(|lookup| self.of_lookup(&lookup)).collect())
            }
            Pattern::Forms(forms) => Box::new(TermSetQuery::new(self.terms_of(forms)?)),
            Pattern::Similar(word, wrong_letters) => {
                Box::new(FuzzyTermQuery::new(self.term(word), *wrong_letters, true))
            }
        })
    }

    fn of_lookup(&self, lookup: &Lookup) -> Condition {
        match lookup {
            Lookup::Term(term) => {
                Box::new(TermQuery::new(self.term(term), IndexRecordOption::Basic))
            }
            Lookup::Beginning(start) => Box::new(RangeQuery::new(
                Bound::Included(self.term(start)),
                Bound::Excluded(self.term(&after_all(start))),
            )),
        }
    }

    /// The terms of the index that are among these forms.
    fn terms_of(&mut self, forms: &'a Forms) -> tantivy::Result<Vec<Term>> {
        if let Some((_, terms)) = self.known.iter().find(|(known, _)| *known == forms) {
            return Ok(terms.clone());
        }
        let mut words = BTreeSet::new();
        for segment in self.searcher.segment_readers() {
            let inverted = segment.inverted_index(self.field)?;
            for start in forms.beginnings() {
                let range = inverted.terms().range().ge(start).lt(after_all(start));
                let mut terms = range.into_stream()?;
                while terms.advance() {
                    words.insert(String::from_utf8_lossy(terms.key()).into_owned());
                }
            }
        }
        let words = words.iter().filter(|word| forms.contains(word));
        let terms: Vec<Term> = words.map(|word| self.term(word)).collect();
        self.known.push((forms, terms.clone()));
        Ok(terms)
    }

    fn term(&self, text: &str) -> Term {
        Term::from_field_text(self.field, text)
    }
}

/// The condition that all of these hold. Every document meets an empty list.
pub(super) fn all_of(conditions: Vec<Condition>) -> Condition {
    match conditions.is_empty() {
        true => Box::new(AllQuery),
        false => Box::new(BooleanQuery::intersection(conditions)),
    }
}

/// A text that sorts after all terms that begin with `start`.
fn after_all(start: &str) -> String {
    format!("{start}{}", char::MAX)
}
