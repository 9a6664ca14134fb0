//! The word lists, ready to judge texts.

use std::collections::{BTreeMap, BTreeSet};

use aho_corasick::BuildError;
use folkmoot_wire::error::Reason;
use folkmoot_wire::limits::words::WORD_MAX;
use folkmoot_wire::{Code, Fault, GroupId};

use crate::markup::as_shown;
use crate::matcher::{Matcher, Pattern, accented_form, compared_form, is_in_word};
use crate::settings::{Action, WordList};

/// A match of a word list in a text.
#[derive(Debug)]
pub struct Match<'a> {
    pub list: &'a WordList,
    /// The entry that matched, as it is written in the list.
    pub word: &'a str,
}

impl Match<'_> {
    /// What the sender reads if the list refuses the text.
    pub(crate) fn refusal(&self) -> String {
        match self.list.message.trim() {
            "" => Reason::REFUSED_WORD.with(self.word.trim_matches('*')),
            message => message.to_owned(),
        }
    }
}

struct CompiledList {
    list: WordList,
    groups: BTreeSet<GroupId>,
    exceptions: Matcher<()>,
    /// The exceptions to use for a text whose markup has been removed.
    shown_exceptions: Matcher<()>,
}

/// All word lists, compiled for matching.
pub struct Words {
    lists: Vec<CompiledList>,
    /// Finds the entries of all lists. Each tag is the index of a list, and the index of the entry
    /// among its `words` followed by its `parts`.
    matcher: Matcher<(usize, usize)>,
}

impl Words {
    /// Prepares the lists.
    ///
    /// # Errors
    /// `too_large` for lists far beyond the limits.
    pub fn new(lists: Vec<WordList>) -> Result<Self, Fault> {
        let too_large = |error: BuildError| Fault::new(Code::TooLarge, error.to_string());
        let patterns = lists.iter().enumerate().flat_map(|(place, list)| {
            let entries = list.words.iter().chain(&list.parts).enumerate();
            entries.map(move |(at, entry)| {
                Pattern::new(&compared_form(entry), at < list.words.len(), (place, at))
            })
        });
        let matcher = Matcher::new(patterns).map_err(too_large)?;
        let lists: Result<_, _> = lists.into_iter().map(CompiledList::new).collect();
        Ok(Self {
            lists: lists.map_err(too_large)?,
            matcher,
        })
    }

    /// The list with this name.
    pub(crate) fn list(&self, name: &str) -> Option<&WordList> {
        let mut lists = self.lists.iter().map(|compiled| &compiled.list);
        lists.find(|list| list.name == name)
    }

    /// Whether any list applies in this group.
    pub(crate) fn cover(&self, group: GroupId) -> bool {
        self.lists.iter().any(|list| list.covers(Some(group)))
    }

    /// One match of each list that finds something in the text. Without a group, only the lists
    /// for all groups count.
    #[must_use]
    pub fn find(&self, group: Option<GroupId>, text: &str) -> Vec<Match<'_>> {
        let mut matches = self.find_literally(group, text, |list| &list.exceptions);
        if let Some(shown) = as_shown(text) {
            let mut more = self.find_literally(group, &shown, |list| &list.shown_exceptions);
            more.retain(|new| {
                !matches
                    .iter()
                    .any(|known| std::ptr::eq(known.list, new.list))
            });
            matches.append(&mut more);
        }
        matches
    }

    /// Returns how many bytes of an unfinished text can be shown. If a list that refuses applies in
    /// the group, that excludes the last word, which may still become a forbidden or an innocent
    /// one. Returns 0 while more text may still turn a match into an exception.
    ///
    /// # Errors
    /// The match of a list that refuses, if no further text can undo it.
    pub(crate) fn passed_bytes(&self, group: GroupId, text: &str) -> Result<usize, Match<'_>> {
        let refuses = |list: &WordList| list.action == Action::Refuse;
        if !(self.lists.iter()).any(|one| refuses(&one.list) && one.covers(Some(group))) {
            return Ok(text.len());
        }
        let refusal = |end: usize| {
            let mut found = self.find(Some(group), &text[..end]).into_iter();
            found.find(|one| refuses(one.list))
        };
        let end = text.trim_end_matches(is_in_word).len();
        let Some(found) = refusal(end) else {
            return Ok(end);
        };
        let before_any_entry = text.char_indices().rev().nth(WORD_MAX).map(|(at, _)| at);
        let before_last_word = text.rfind(char::is_whitespace);
        let settled = before_last_word.filter(|_| found.list.exceptions.is_empty());
        refusal(settled.max(before_any_entry).unwrap_or(0)).map_or(Ok(0), Err)
    }

    fn find_literally(
        &self,
        group: Option<GroupId>,
        text: &str,
        exceptions: fn(&CompiledList) -> &Matcher<()>,
    ) -> Vec<Match<'_>> {
        let mut matches = Vec::new();
        for (place, entry) in self.first_entries(text) {
            let compiled = &self.lists[place];
            let list = &compiled.list;
            let entry = if !compiled.covers(group) {
                None
            } else if list.exceptions.is_empty() {
                Some(entry)
            } else {
                self.first_entries(&without_exceptions(exceptions(compiled), text))
                    .remove(&place)
            };
            let word = entry.and_then(|entry| list.words.iter().chain(&list.parts).nth(entry));
            matches.extend(word.map(|word| Match { list, word }));
        }
        matches
    }

    /// Maps the index of each list that matches the text to the index of the first entry found.
    fn first_entries(&self, text: &str) -> BTreeMap<usize, usize> {
        let mut first = BTreeMap::new();
        let note = |(list, entry), _| {
            first.entry(list).or_insert(entry);
        };
        self.matcher.find(&compared_form(text), note);
        first
    }
}

/// Returns an exception without its inner markup. Texts are also searched without markup, and there
/// `spam_filter` must still be an exception. Punctuation at the ends stays: it can be a wildcard,
/// or the only difference from a word of the list.
fn shown_exception(entry: &str) -> Option<String> {
    let inner = entry.trim_matches(|letter: char| letter.is_ascii_punctuation());
    Some(entry.replacen(inner, &as_shown(inner)?, 1))
}

impl CompiledList {
    fn new(list: WordList) -> Result<Self, BuildError> {
        let pattern = |entry: &str| Pattern::new(&accented_form(entry), true, ());
        let written = list.exceptions.iter().map(String::as_str);
        let shown = written.clone().filter_map(shown_exception);
        let shown = shown.map(|entry| pattern(&entry));
        Ok(Self {
            exceptions: Matcher::new(written.clone().map(pattern))?,
            shown_exceptions: Matcher::new(written.map(pattern).chain(shown))?,
            groups: list
                .groups
                .iter()
                .filter_map(|id| id.parse().ok())
                .collect(),
            list,
        })
    }

    fn covers(&self, group: Option<GroupId>) -> bool {
        self.list.groups.is_empty() || group.is_some_and(|group| self.groups.contains(&group))
    }
}

/// Normalizes the text, and masks the exceptions in it so that no entry can match there.
fn without_exceptions(exceptions: &Matcher<()>, text: &str) -> String {
    let form = accented_form(text);
    let mut is_excepted = vec![false; form.len()];
    exceptions.find(&form, |(), place| is_excepted[place].fill(true));
    let keep = |(at, letter): (usize, char)| match is_excepted[at] {
        true => char::REPLACEMENT_CHARACTER,
        false => letter,
    };
    form.char_indices().map(keep).collect()
}

#[cfg(test)]
mod tests;
