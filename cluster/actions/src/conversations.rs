//! A user's list of conversations, sorted by the newest message, and the unread total. Clients and
//! the HTTP API get both from here. Nothing is stored for them: each request asks every shard that
//! has conversations of the user for its best ones.

mod counts;
mod details;
mod filter;
mod pages;
mod shards;

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_ports::{ClusterPort, Counts, ReadState};
use folkmoot_wire::proto::{
    ActivityQuery, GroupFilter, ListedValue, MissingGroups, Row, UnreadCount, UnreadTotal, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits};

pub use counts::{hidden_in_groups, unread_counts};
pub use details::{Details, details};
pub use filter::DataFilter;
use pages::Token;

/// The reader of a user's list of conversations: one of the user's clients, or an application.
pub trait Audience: Sync {
    /// Whether the list has this group.
    fn shows(&self, group: &GroupId) -> bool;

    /// Advances the user's cursor in `state`, if a newer one is known than the stored one.
    fn with_newest_cursor(&self, _: &GroupId, state: ReadState<Counts>) -> ReadState<Counts> {
        state
    }
}

/// The conversations of a user that match a filter.
pub struct Conversations<'a> {
    pub cluster_port: &'a dyn ClusterPort,
    pub user: UserId,
    pub audience: &'a dyn Audience,
    pub filter: GroupFilter,
    /// The maximum number of conversations that can be listed. More cause `too_large`.
    pub most: usize,
}

/// A conversation on a page.
pub struct Conversation {
    pub group: GroupId,
    /// Its row in the user's list of groups.
    pub listed: ListedValue,
    /// The time by which it is sorted, in milliseconds since 1970.
    ms: u64,
}

/// A page of conversations, the newest one first.
pub struct Page {
    pub conversations: Vec<Conversation>,
    /// The groups whose home did not answer.
    pub missing: Vec<GroupId>,
    has_more: bool,
    token: Token,
}

impl Page {
    /// The token of the page that follows the first `shown` conversations. Empty if none follows.
    #[must_use]
    pub fn next(&self, shown: usize) -> Bytes {
        if !self.has_more && shown >= self.conversations.len() {
            return Bytes::new();
        }
        let shown = self.conversations.iter().take(shown);
        self.token.after(shown.map(|one| (one.ms, one.group)))
    }
}

impl Conversations<'_> {
    /// Reads up to `limit` conversations. `page` is empty, or comes from [`Page::next`].
    ///
    /// # Errors
    /// `invalid` or `too_large` for a bad filter or token, `too_large` for a user with too many
    /// groups, and when the user's own home does not answer.
    pub async fn page(&self, page: &[u8], limit: u32) -> Result<Page, Fault> {
        DataFilter::of(Some(&self.filter))?;
        let token = Token::parse(page)?;
        let begun_ms = self.cluster_port.wall_ms();
        let mut listed = self.listed().await?;
        if let Some(token) = &token {
            listed.retain(|group, _| !token.has_shown(group));
        }
        let mut groups: Vec<GroupId> = listed.keys().copied().collect();
        let mut missing = Vec::new();
        if let Some(wanted) = self.filter.unread {
            let counts = self.counts(&groups, &mut missing).await;
            let counts = counts.into_iter();
            let matching = counts.filter(|(_, count)| (count.unread > 0) == wanted);
            groups = matching.map(|(group, _)| group).collect();
        }
        let query = ActivityQuery {
            // One more shows whether a page follows.
            limit: limit + 1,
            start: token.as_ref().map(Token::start),
            ..ActivityQuery::default()
        };
        let mut found = self.select(&groups, query, &mut missing).await;
        let has_more = found.len() > limit as usize;
        found.truncate(limit as usize);
        let newest_ms = found.first().map_or(0, |(ms, _)| *ms);
        let conversation = |(ms, group): (u64, GroupId)| Conversation {
            group,
            listed: listed.remove(&group).unwrap_or_default(),
            ms,
        };
        Ok(Page {
            conversations: found.into_iter().map(conversation).collect(),
            missing,
            has_more,
            token: token.unwrap_or_else(|| Token::first(begun_ms, newest_ms)),
        })
    }

    /// Adds up the unread counts.
    ///
    /// # Errors
    /// As [`Conversations::page`].
    pub async fn unread_total(&self) -> Result<UnreadTotal, Fault> {
        DataFilter::of(Some(&self.filter))?;
        let groups: Vec<GroupId> = self.listed().await?.into_keys().collect();
        let mut missing = Vec::new();
        let mut counts = self.counts(&groups, &mut missing).await;
        let filter = &self.filter;
        counts.retain(|_, count| count.unread > 0 && filter.unread != Some(false));
        let settings = [filter.muted, filter.hidden, filter.pinned];
        if settings.iter().any(Option::is_some) || !filter.data.is_empty() {
            let groups: Vec<GroupId> = counts.keys().copied().collect();
            let query = ActivityQuery {
                limit: u32::MAX,
                ..ActivityQuery::default()
            };
            let matching = self.select(&groups, query, &mut missing).await;
            let with_count = |(_, group): (u64, GroupId)| counts.remove_entry(&group);
            let matching = matching.into_iter().filter_map(with_count).collect();
            counts = matching;
        }
        Ok(UnreadTotal {
            unread: counts.values().map(|count| count.unread).sum(),
            mentions: counts.values().map(|count| count.mentions).sum(),
            at_all: counts.values().map(|count| count.at_all).sum(),
            groups: counts.len() as u32,
            missing: missing_groups(self.cluster_port, &missing),
        })
    }

    /// All groups in the user's list that the audience may see, regardless of the filter.
    ///
    /// # Errors
    /// `too_large` for a user with too many groups, and when the user's home does not answer.
    pub async fn listed(&self) -> Result<BTreeMap<GroupId, ListedValue>, Fault> {
        let (mut all, mut after) = (Vec::new(), Bytes::new());
        loop {
            let (page, next) =
                list_page(self.cluster_port, self.user, after, limits::PAGE_ROWS).await?;
            let page = page.into_iter();
            all.extend(page.filter(|(group, value)| value.listed && self.audience.shows(group)));
            if all.len() > self.most {
                let detail = format!(
                    "the user has more than {} conversations, too many to sort or add up: use the unsorted lists, or raise the setting `listed_conversations`",
                    self.most
                );
                return Err(Fault::new(Code::TooLarge, detail));
            }
            if next.is_empty() {
                return Ok(all.into_iter().collect());
            }
            after = next;
        }
    }

    /// Reads the unread counts of `groups`. A group that cannot be read goes into `missing`
    /// instead.
    async fn counts(
        &self,
        groups: &[GroupId],
        missing: &mut Vec<GroupId>,
    ) -> BTreeMap<GroupId, UnreadCount> {
        let mut states = Vec::with_capacity(groups.len());
        for (group, state) in shards::read_states(self.cluster_port, self.user, groups).await {
            match state {
                Some(state) => {
                    states.push((group, self.audience.with_newest_cursor(&group, state)));
                }
                None => missing.push(group),
            }
        }
        let counts = unread_counts(self.cluster_port, self.user, &mut states).await;
        let groups = states.into_iter().map(|(group, _)| group);
        groups.zip(counts).collect()
    }

    /// Finds the groups that match the filter and `query`, each with the time by which it is
    /// sorted, the newest first. Adds the groups that cannot be read to `missing`.
    async fn select(
        &self,
        groups: &[GroupId],
        mut query: ActivityQuery,
        missing: &mut Vec<GroupId>,
    ) -> Vec<(u64, GroupId)> {
        let (cluster_port, user) = (self.cluster_port, self.user);
        query.filter = Some(self.filter.clone());
        let hidden = hidden_in_groups(cluster_port, user, groups).await;
        let found = shards::newest(cluster_port, user, groups, &query, &hidden).await;
        missing.extend(found.missing);
        let newest = found.newest.into_iter();
        newest.map(|(group, it)| (it.ms, group)).collect()
    }
}

/// Reads a page of the user's list of groups, including those recently left. Also returns the key
/// for the next page, which is empty at the end.
///
/// # Errors
/// When the user's home does not answer.
pub async fn list_page(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    after: Bytes,
    limit: u32,
) -> Result<(Vec<(GroupId, ListedValue)>, Bytes), Fault> {
    let page = cluster_port.rows(user.self_group(), Some(RowKind::Listed), after, limit);
    let (rows, next) = match page.await {
        Ok(page) => page,
        // A new user's self group is created shortly after the user.
        Err(fault) if fault.code == Code::NotFound => return Ok((Vec::new(), Bytes::new())),
        Err(fault) => return Err(fault),
    };
    let listed = |row: Row| match (RowKey::from_slice(&row.key), row.value) {
        (Ok(RowKey::Listed(group)), Some(row::Value::Listed(value))) => Some((group, value)),
        _ => None,
    };
    Ok((rows.into_iter().filter_map(listed).collect(), next))
}

/// Summarises the groups whose home did not answer. `None` if there are none.
#[must_use]
pub fn missing_groups(cluster_port: &dyn ClusterPort, groups: &[GroupId]) -> Option<MissingGroups> {
    let placement = cluster_port.placement();
    let regions: BTreeSet<&str> = (groups.iter())
        .filter_map(|group| placement.region_name(cluster_port.home_of(group)?.region))
        .collect();
    (!groups.is_empty()).then(|| MissingGroups {
        count: groups.len() as u32,
        regions: regions.into_iter().map(str::to_owned).collect(),
    })
}
