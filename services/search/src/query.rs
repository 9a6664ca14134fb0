//! Parses the filters of a search query, and decides whether a message matches it.

#[cfg(test)]
mod tests;

use chrono::{NaiveDate, NaiveTime};
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::Search;
use folkmoot_wire::words::search_form;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, text};
use folkmoot_words::{Pattern, Rank, is_quote, tokens};

use crate::document::Document;

const DAY_MS: i64 = 86_400_000;

/// The conditions of a search. All of them must hold.
#[derive(Debug, Default, PartialEq)]
pub(crate) struct Query {
    /// The words that must occur in the text of a message.
    pub(crate) words: folkmoot_words::Query,
    /// The words that must occur in the name under which the sender wrote.
    pub(crate) name: Vec<Pattern>,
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
        let typed = search_form(&search.query);
        let mut words = Vec::new();
        for token in tokens(&typed) {
            // A word that only looks like a filter is text, such as "re:hello" or "before:lunch".
            let filter = token.split_once(':');
            let added =
                filter.and_then(|(name, value)| query.add_filter(name, value, me, offset_ms));
            if added.is_none() {
                words.push(token);
            }
        }
        query.words = folkmoot_words::Query::parse(&words.join(" "));
        query.finds_nothing = match words.is_empty() {
            false => query.words.is_empty(),
            true => query == Self::default() && search.group.is_empty(),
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
        match (
            name,
            value.trim_matches(is_quote).trim_start_matches(['@', '#']),
        ) {
            (_, "") => return None,
            ("from", "me") => self.senders.push(me?),
            ("from", sender) => match (sender.parse(), name_patterns(sender)) {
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
        self.words.has_rank(Rank::Similar)
    }

    /// Whether the filters `in:` allow a group with this name.
    pub(crate) fn allows_group(&self, group: GroupId, name: &str) -> bool {
        let (name, id) = (search_form(name), group.to_string());
        let is_named = |wanted: &String| name.contains(wanted.as_str()) || *wanted == id;
        self.groups.iter().all(is_named)
    }

    /// Returns the words of a message that match the query, or `None` unless the message is a hit
    /// of exactly `rank`, a level of how closely it matches. A text that matches better than `best`
    /// has the rank `best`. Checks only the conditions that an edit can affect.
    pub(crate) fn words_in(
        &self,
        document: &Document,
        rank: Rank,
        best: Rank,
    ) -> Option<Vec<String>> {
        if self.holds.iter().any(|bits| bits & document.holds == 0) {
            return None;
        }
        let (reached, words) = self.words.find(&document.text, rank)?;
        (reached.max(best) == rank).then(|| words.into_iter().map(str::to_owned).collect())
    }
}

/// The patterns for the words of a name, which may stand in any order.
fn name_patterns(name: &str) -> Vec<Pattern> {
    name.split_whitespace()
        .filter_map(Pattern::phrase)
        .collect()
}

/// The start of a day in UTC, in milliseconds since 1970.
fn midnight_ms(date: &str) -> Option<i64> {
    let day = NaiveDate::parse_from_str(date, "%Y-%m-%d").ok()?;
    Some(day.and_time(NaiveTime::MIN).and_utc().timestamp_millis())
}
