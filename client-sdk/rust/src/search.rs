//! Finds messages, in the local store and on the server.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, SearchHit};
use folkmoot_wire::words::search_form;
use folkmoot_wire::{GroupId, UserId, limits, text};
use folkmoot_words::{Query, Rank};

use crate::client::Client;
use crate::commands::Command;
use crate::core::messages::Message;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::group::Group;
use crate::keys::Showing;
use crate::searchable::rank_of;

/// How long [`Client::search_all`] waits for the server, because the connection may have been lost
/// unnoticed.
const SERVER_WAIT: Duration = Duration::from_secs(5);

/// What to find on the server. All conditions must hold.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Search {
    /// At most 1,000 characters: words, "phrases", and the filters `from:NAME`, `in:NAME`, `has:media`,
    /// `has:file`, `has:link`, `has:poll`, `before:2026-01-31`, `after:2026-01-31` and
    /// `mentions:me`. Dates are in UTC. Without words, the filters list messages.
    pub query: String,
    /// The group to search. `None`: all groups of this user.
    pub group: Option<GroupId>,
    /// The sender whose messages to find. `None`: anybody.
    pub sender: Option<UserId>,
    /// Maximum number of hits in a page, at most 100. 0 selects the default of 50.
    pub limit: u32,
    /// [`SearchPage::next`] of the previous page.
    pub page: Option<Bytes>,
}

impl Search {
    /// The first page of this query, in all groups.
    #[must_use]
    pub fn new(query: impl Into<String>) -> Self {
        Self {
            query: query.into(),
            ..Self::default()
        }
    }
}

/// A message that the server has found.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct Hit {
    /// The message, without reactions. `entry.group` is its group.
    pub message: Message,
    /// Whether this is a fuzzy hit: a word of the message differs from the query by a letter or
    /// two. Fuzzy hits follow the others, and appear only if there are fewer than 10 of those.
    pub similar: bool,
    /// The words that matched, in lower case and without accents.
    pub words: Vec<String>,
    /// 0: the message has the words as they were typed. 1: these words, but apart. 2: a word with a
    /// short ending. 3: another form. 4: a part of a longer word. 5: a similar word.
    pub rank: u32,
}

/// One page of hits. Those with the very words come first, then other forms of the words, then parts
/// of longer words. Each kind begins with the newest.
#[derive(Debug, Clone, PartialEq)]
#[non_exhaustive]
pub struct SearchPage {
    /// The hits. There may be fewer than the limit even if more pages follow.
    pub hits: Vec<Hit>,
    /// Selects the next page. `None`: this is the last one.
    pub next: Option<Bytes>,
    /// Messages of groups with a home in these regions may be missing.
    pub incomplete_regions: Vec<String>,
    /// Whether the searched groups have old messages in the archive, which search does not cover.
    pub archived: bool,
}

impl Client {
    /// The messages with these words in the local store: what the user has seen. It finds what the
    /// server finds, in the order of a [`SearchPage`], but knows no filters and no typos.
    pub async fn search(&self, text: &str, limit: usize) -> Vec<Message> {
        self.search_store_in(text, None, limit).await
    }

    /// Like [`Client::search`], but also merges in up to 100 hits from the server while there is a
    /// connection.
    pub async fn search_all(&self, text: &str, limit: usize) -> Vec<Message> {
        self.search_in(text, None, limit).await
    }

    /// Finds a page of messages on the server, also those that this device never had. The server
    /// finds a new message after a few seconds.
    ///
    /// # Errors
    /// When the query is too long, or no edge answered in time.
    pub async fn search_server(&self, search: Search) -> Result<SearchPage> {
        text::check_length("query", &search.query, limits::search::QUERY_MAX)?;
        let request = Request::Search(proto::Search {
            query: search.query,
            group: search.group.map(|id| id.to_bytes()).unwrap_or_default(),
            sender: search.sender.map(|id| id.to_bytes()).unwrap_or_default(),
            page: search.page.unwrap_or_default(),
            limit: search.limit,
            ..proto::Search::default()
        });
        let found: proto::SearchResults = self.request(request).await?;
        let hits: Option<Vec<Hit>> = found.hits.into_iter().map(hit_of).collect();
        Ok(SearchPage {
            hits: hits.ok_or_else(|| ClientError::Protocol("an unreadable hit".into()))?,
            next: Some(found.next).filter(|next| !next.is_empty()),
            incomplete_regions: found.incomplete_regions,
            archived: found.archived,
        })
    }

    async fn search_store_in(
        &self,
        text: &str,
        group: Option<GroupId>,
        limit: usize,
    ) -> Vec<Message> {
        let Some(archive) = self.archive() else {
            return Vec::new();
        };
        let found = archive.search(text, group, limit).await;
        for message in &found {
            (self.group(message.entry.group)).note_shown([Showing::LookedUp(message)]);
        }
        found
    }

    /// Searches the local store and, if there is a session, the server. Returns the merged hits
    /// without the fuzzy ones. Without `group`, searches all groups.
    async fn search_in(&self, text: &str, group: Option<GroupId>, limit: usize) -> Vec<Message> {
        let found = self.search_store_in(text, group, limit).await;
        if text.trim().is_empty() || limit == 0 || !self.has_session().await {
            return found;
        }
        let search = Search {
            group,
            limit: limit.min(limits::search::HITS_MAX) as u32,
            ..Search::new(text)
        };
        let Ok(Ok(page)) = tokio::time::timeout(SERVER_WAIT, self.search_server(search)).await
        else {
            return found;
        };
        let query = Query::parse(&search_form(text));
        let local = found.into_iter().map(|message| {
            let rank = rank_of(&message, &query).unwrap_or(Rank::Part);
            (rank as u32, message)
        });
        let remote = page.hits.into_iter().filter(|hit| !hit.similar);
        // The server's hits come first, so that deduplication keeps them: they have the latest edits.
        let mut all: Vec<_> = remote
            .map(|hit| (hit.rank, hit.message))
            .chain(local)
            .collect();
        let mut seen = BTreeSet::new();
        all.retain(|(_, message)| seen.insert((message.entry.group, message.seq())));
        all.sort_by_key(|(rank, message)| {
            let entry = &message.entry;
            (
                *rank,
                Reverse((entry.header.time_ms(), entry.group, entry.seq())),
            )
        });
        all.into_iter()
            .take(limit)
            .map(|(_, message)| message)
            .collect()
    }

    async fn has_session(&self) -> bool {
        self.ask(|reply| Command::HasSession { reply }).await == Ok(true)
    }
}

impl Group {
    /// The messages of this group with these words. See [`Client::search`].
    pub async fn search(&self, text: &str, limit: usize) -> Vec<Message> {
        self.client
            .search_store_in(text, Some(self.id), limit)
            .await
    }

    /// Like [`Group::search`], but also merges in hits from the server. See [`Client::search_all`].
    pub async fn search_all(&self, text: &str, limit: usize) -> Vec<Message> {
        self.client.search_in(text, Some(self.id), limit).await
    }
}

fn hit_of(hit: SearchHit) -> Option<Hit> {
    let group = GroupId::from_slice(&hit.group).ok()?;
    let mut message = Message::new(Entry::unproven(group, &hit.entry?).ok()?);
    if let Some(change) = &hit.change {
        message.change(&Entry::unproven(group, change).ok()?);
    }
    Some(Hit {
        message,
        similar: hit.similar,
        words: hit.words,
        rank: hit.rank,
    })
}
