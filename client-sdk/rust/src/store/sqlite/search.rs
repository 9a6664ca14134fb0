//! Searches the stored messages.

use std::collections::{HashMap, HashSet};

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::proto::HiddenRange;
use folkmoot_words::{Pattern, Query, Rank};
use rusqlite::params;

use super::database::Database;
use crate::core::messages::Message;
use crate::searchable::rank_of;

/// The search index holds substrings of this many characters (trigrams), so it cannot find shorter
/// texts.
const INDEXED_CHARS: usize = 3;
/// Maximum number of words of a query that are looked up in the index. The rest is checked in the
/// messages themselves.
const PARTS_MAX: usize = 16;

impl Database {
    /// Returns the messages that match best, and of equal ones the newest.
    pub(super) fn search(
        &self,
        query: &Query,
        group: Option<GroupId>,
        limit: usize,
    ) -> rusqlite::Result<Vec<Message>> {
        if query.is_empty() || limit == 0 {
            return Ok(Vec::new());
        }
        let widest = query
            .patterns()
            .iter()
            .rfind(|(rank, _)| *rank <= Rank::Part);
        let has_index = !self.seal.has_key() && !self.has_old_index;
        let condition = widest
            .filter(|_| has_index)
            .and_then(|(_, pattern)| condition(pattern));
        let group = group.map(|group| group.to_bytes().to_vec());
        let mut select = self.db.prepare_cached(match condition {
            Some(_) => {
                "SELECT group_id, seq, entry FROM words JOIN entries ON id = words.rowid
                WHERE words MATCH ?2 AND (?1 IS NULL OR group_id = ?1) ORDER BY time DESC"
            }
            None => {
                "SELECT group_id, seq, entry FROM entries
                WHERE target = 0 AND (?1 IS NULL OR group_id = ?1) ORDER BY time DESC"
            }
        })?;
        let mut rows = match &condition {
            Some(condition) => select.query(params![group, condition])?,
            None => select.query(params![group])?,
        };
        let (hidden, changed) = (self.hidden(), self.changed()?);
        let mut by_rank: [Vec<Message>; Rank::ALL.len()] = Default::default();
        while by_rank[Rank::Exact as usize].len() < limit
            && let Some(row) = rows.next()?
        {
            let Some(entry) = self.read(row)? else {
                continue;
            };
            let ranges = hidden.get(&entry.group.to_bytes());
            if ranges.is_some_and(|ranges| is_hidden(ranges, entry.seq())) {
                continue;
            }
            let place = (entry.group.to_bytes().to_vec(), entry.seq().cast_signed());
            let message = match changed.contains(&place) {
                true => self.message(entry)?,
                false => Message::new(entry),
            };
            if let Some(rank) = rank_of(&message, query)
                && by_rank[rank as usize].len() < limit
            {
                by_rank[rank as usize].push(message);
            }
        }
        Ok(by_rank.into_iter().flatten().take(limit).collect())
    }

    /// Returns the ranges of entries that the user has deleted for themselves, by group.
    fn hidden(&self) -> HashMap<Bytes, Vec<HiddenRange>> {
        let groups = self.own().groups.into_iter();
        let hidden = groups.map(|one| (one.group, one.value.unwrap_or_default().hidden));
        hidden.collect()
    }

    /// Returns the group and the seq of each message that has an edit or a recall.
    fn changed(&self) -> rusqlite::Result<HashSet<(Vec<u8>, i64)>> {
        let sql = "SELECT DISTINCT group_id, target FROM entries WHERE target > 0";
        let mut select = self.db.prepare_cached(sql)?;
        let changed = select.query_map([], |row| Ok((row.get(0)?, row.get(1)?)))?;
        changed.collect()
    }
}

/// Builds an FTS5 query that finds all texts that match `pattern`, and possibly others too. `None`
/// if the index cannot narrow the search.
fn condition(pattern: &Pattern) -> Option<String> {
    // Words contain no quotes.
    let substring =
        |text: &str| (text.chars().count() >= INDEXED_CHARS).then(|| format!("\"{text}\""));
    let (parts, operator): (Vec<String>, _) = match pattern {
        Pattern::All(parts) => (
            parts.iter().filter_map(condition).take(PARTS_MAX).collect(),
            " AND ",
        ),
        Pattern::Any(parts) => (parts.iter().map(condition).collect::<Option<_>>()?, " OR "),
        Pattern::Forms(forms) => {
            let starts = forms
                .beginnings()
                .iter()
                .map(|start| substring(&format!(" {start}")));
            (starts.collect::<Option<_>>()?, " OR ")
        }
        Pattern::Words(text)
        | Pattern::Linked(text)
        | Pattern::Alone(text)
        | Pattern::End(text) => return substring(text),
        Pattern::Similar(..) => return None,
    };
    (!parts.is_empty()).then(|| format!("({})", parts.join(operator)))
}
