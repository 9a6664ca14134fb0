//! Parses a search query, and decides whether a message matches it.

#[cfg(test)]
mod tests;

use chrono::{NaiveDate, NaiveTime};
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::Search;
use folkmoot_wire::words::search_form;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, text};

use crate::document::Document;
use crate::words::{Piece, pieces};

/// Minimum number of letters for an unfinished word to be searched as a prefix. A shorter prefix
/// would read much of the index.
const PREFIX_MIN: usize = 3;
/// Maximum number of words in a query for which similar words are searched too (fuzzy search).
const SIMILAR_WORDS_MAX: usize = 6;
const DAY_MS: i64 = 86_400_000;

/// A part of a query that must occur in a text.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) enum Part {
    Word(String),
    /// The beginning of a word.
    Prefix(String),
    /// Characters of a script without spaces.
    Run(String),
}

impl Part {
    fn of(piece: Piece<'_>) -> Self {
        match piece {
            Piece::Word(word) => Self::Word(word.to_owned()),
            Piece::Run(run) => Self::Run(run.to_owned()),
        }
    }

    pub(crate) fn text(&self) -> &str {
        match self {
            Self::Word(text) | Self::Prefix(text) | Self::Run(text) => text,
        }
    }

    /// Maximum edit distance between this part and a similar word. It is 0 for a part with digits,
    /// because a number with one wrong digit is a different number.
    pub(crate) fn wrong_letters(&self) -> u8 {
        if matches!(self, Self::Run(_)) || self.text().chars().any(char::is_numeric) {
            return 0;
        }
        match text::length(self.text()) {
            0..5 => 0,
            5..9 => 1,
            _ => 2,
        }
    }

    fn is_in(&self, piece: Piece<'_>) -> bool {
        match (self, piece) {
            (Self::Word(wanted), Piece::Word(word)) => word == wanted.as_str(),
            (Self::Prefix(wanted), Piece::Word(word)) => word.starts_with(wanted.as_str()),
            (Self::Run(wanted), Piece::Run(run)) => run.contains(wanted.as_str()),
            _ => false,
        }
    }

    fn similar_word<'a>(&self, piece: Piece<'a>) -> Option<&'a str> {
        let Piece::Word(word) = piece else {
            return None;
        };
        let most = usize::from(self.wrong_letters());
        (most > 0 && strsim::osa_distance(self.text(), word) <= most).then_some(word)
    }
}

/// The conditions of a search. All of them must hold.
#[derive(Debug, Default, PartialEq, Eq)]
pub(crate) struct Query {
    /// The parts that must occur in the text of a message.
    pub(crate) parts: Vec<Part>,
    /// The parts that must occur in the name under which the sender wrote.
    pub(crate) name: Vec<Part>,
    /// The sender must equal each of these users, so two different ones match nothing.
    pub(crate) senders: Vec<UserId>,
    /// The values of the `in:` filters, in search form. Each must be a part of the group's name, or
    /// the group's id.
    pub(crate) groups: Vec<String>,
    /// Bit masks of kinds of content, such as files or links. A message must have at least one bit
    /// of each mask.
    pub(crate) holds: Vec<u32>,
    pub(crate) mentioned: Option<UserId>,
    /// A message must be older than `before_ms` and newer than `after_ms`. Both are exclusive, in
    /// milliseconds since 1970.
    pub(crate) before_ms: Option<u64>,
    pub(crate) after_ms: Option<u64>,
    /// Whether the query matches nothing, because it has only punctuation or no condition at all.
    pub(crate) finds_nothing: bool,
}

impl Query {
    /// Parses a search request. `me` is the user who searches.
    pub(crate) fn parse(search: &Search, me: Option<UserId>) -> Result<Self, Fault> {
        text::check_length("query", &search.query, limits::search::QUERY_MAX)?;
        let mut query = Self {
            holds: Vec::from_iter(Some(search.holds).filter(|bits| *bits != 0)),
            mentioned: me.filter(|_| search.mentions_me),
            before_ms: Some(search.before_ms).filter(|time| *time > 0),
            after_ms: Some(search.after_ms).filter(|time| *time > 0),
            ..Self::default()
        };
        if !search.sender.is_empty() {
            let sender = UserId::from_slice(&search.sender);
            let invalid = |error| Fault::new(Code::Invalid, format!("sender: {error}"));
            query.senders.push(sender.map_err(invalid)?);
        }
        let offset_ms = i64::from(search.utc_offset_minutes) * 60_000;
        let (mut has_text, mut ends_with_word) = (false, false);
        for token in tokens(&search.query) {
            // A word that only looks like a filter is text, such as "re:hello" or "before:lunch".
            let filter = token.split_once(':');
            ends_with_word = filter
                .and_then(|(name, value)| query.add_filter(name, value, me, offset_ms))
                .is_none();
            if ends_with_word {
                has_text = true;
                query.parts.extend(parts_of(token));
            }
        }
        let is_unfinished = ends_with_word && search.query.ends_with(char::is_alphanumeric);
        if let Some(last) = query.parts.last_mut().filter(|_| is_unfinished)
            && matches!(last, Part::Word(word) if text::length(word) >= PREFIX_MIN)
        {
            *last = Part::Prefix(last.text().to_owned());
        }
        query.finds_nothing = match has_text {
            true => query.parts.is_empty(),
            false => query == Self::default() && search.group.is_empty(),
        };
        Ok(query)
    }

    /// Adds the filter `name:value` to the query. Returns `None` if that is not a valid filter.
    fn add_filter(
        &mut self,
        name: &str,
        value: &str,
        me: Option<UserId>,
        offset_ms: i64,
    ) -> Option<()> {
        let value = search_form(value.trim_matches(is_quote).trim_start_matches(['@', '#']));
        match (name.to_ascii_lowercase().as_str(), value.as_str()) {
            (_, "") => return None,
            ("from", "me") => self.senders.push(me?),
            ("from", sender) => match (sender.parse(), parts_of(sender)) {
                (Ok(user), _) => self.senders.push(user),
                (_, parts) if parts.is_empty() => return None,
                (_, parts) => self.name.extend(parts),
            },
            ("in", group) => self.groups.push(group.to_owned()),
            ("has", "media") => self.holds.push(holds::MEDIA),
            ("has", "file") => self.holds.push(holds::FILE),
            ("has", "link") => self.holds.push(holds::LINK),
            ("has", "poll") => self.holds.push(holds::POLL),
            ("mentions", "me") => self.mentioned = Some(me?),
            ("before", date) => {
                let start = (midnight_ms(date)? - offset_ms).max(0).unsigned_abs();
                self.before_ms = Some(self.before_ms.map_or(start, |other| other.min(start)));
            }
            ("after", date) => {
                let end = midnight_ms(date)? - offset_ms + DAY_MS - 1;
                self.after_ms = self.after_ms.max(Some(end.max(0).unsigned_abs()));
            }
            _ => return None,
        }
        Some(())
    }

    /// Whether a search for similar words can find more.
    pub(crate) fn has_similar(&self) -> bool {
        self.parts.len() <= SIMILAR_WORDS_MAX
            && self.parts.iter().any(|part| part.wrong_letters() > 0)
    }

    /// Whether the filters `in:` allow a group with this name.
    pub(crate) fn allows_group(&self, group: GroupId, name: &str) -> bool {
        let (name, id) = (search_form(name), group.to_string());
        let is_named = |wanted: &String| name.contains(wanted.as_str()) || *wanted == id;
        self.groups.iter().all(is_named)
    }

    /// Returns the words of a message that match the query, or `None` if the message is not a hit.
    /// Checks only the conditions that an edit can affect. With `is_similar`, at least one part
    /// must match through a similar word instead of exactly.
    pub(crate) fn words_in(&self, document: &Document, is_similar: bool) -> Option<Vec<String>> {
        if self.holds.iter().any(|bits| bits & document.holds == 0) {
            return None;
        }
        let text: Vec<Piece<'_>> = pieces(&document.text).collect();
        let (mut words, mut needs_similar) = (Vec::new(), false);
        for part in &self.parts {
            if text.iter().any(|piece| part.is_in(*piece)) {
                words.push(part.text().to_owned());
            } else if is_similar {
                let word = text.iter().find_map(|piece| part.similar_word(*piece))?;
                words.push(word.to_owned());
                needs_similar = true;
            } else {
                return None;
            }
        }
        (needs_similar == is_similar).then_some(words)
    }
}

fn parts_of(text: &str) -> Vec<Part> {
    pieces(&search_form(text)).map(Part::of).collect()
}

/// Whether a character is a double quote. Curly ones count too, because phones substitute them
/// while people type.
fn is_quote(c: char) -> bool {
    matches!(c, '"' | '“' | '”' | '„')
}

/// Divides a query at the spaces that are not between quotes.
fn tokens(query: &str) -> impl Iterator<Item = &str> {
    let mut is_quoted = false;
    let divides = move |c: char| {
        is_quoted ^= is_quote(c);
        c.is_whitespace() && !is_quoted
    };
    query.split(divides).filter(|token| !token.is_empty())
}

/// The start of a day in UTC, in milliseconds since 1970.
fn midnight_ms(date: &str) -> Option<i64> {
    let day = NaiveDate::parse_from_str(date, "%Y-%m-%d").ok()?;
    Some(day.and_time(NaiveTime::MIN).and_utc().timestamp_millis())
}
