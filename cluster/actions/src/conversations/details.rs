//! What a list of conversations shows of each group: its newest message, its current name, its
//! other members and the user's settings.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::{ClusterPort, LogRange, is_member, member, member_at_home, member_in};
use folkmoot_wire::expiry::Period;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::paging::{Pager, can_be_last_message};
use folkmoot_wire::proto::{
    Activity, ActivityQuery, Cipher, Content, EntryHeader, GroupValue, HiddenRange, Kind,
    LastMessage, LogSlice, MemberAuthority, MemberSelf, MemberValue, SealedEntry,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId, limits};
use futures_util::future::{join, join3};
use futures_util::stream::{self, StreamExt};
use prost::Message;

use super::counts::hidden_in_each;
use super::shards;
use crate::evidence::one_message;
use crate::profile::profile_content;
use crate::watching::group_of;

/// Maximum length of the last message's text, in bytes. Lists show one line.
const TEXT_MAX: usize = 200;
/// Maximum number of groups that are read at the same time.
const AT_ONCE: usize = 16;

/// What the list shows of one group.
pub struct Details {
    pub value: GroupValue,
    /// The name in the group's profile, if it has one.
    pub name: Option<String>,
    /// The user's rights.
    pub authority: MemberAuthority,
    /// The user's settings.
    pub own: MemberSelf,
    /// The other members with their nicks, if the group is small.
    pub others: BTreeMap<UserId, String>,
    /// Like `GroupSummary.active_ms`.
    pub active_ms: u64,
    pub last: Option<LastMessage>,
    /// The whole log entry of the last message. `None` if `last` is only a placeholder for an
    /// expired message.
    pub entry: Option<SealedEntry>,
    /// The latest edit or the recall of `entry`.
    pub change: Option<SealedEntry>,
}

/// The last message, its entry, and its latest edit or its recall.
type Last = (LastMessage, SealedEntry, Option<SealedEntry>);

/// Reads the details of `groups`, in the same order. `None` if the user is no member, or if the
/// group's home does not answer. A group is small with up to `named_members` members.
pub async fn details(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    groups: &[GroupId],
    named_members: u32,
) -> Vec<Option<Details>> {
    let hidden = hidden_in_each(cluster_port, user, groups).await;
    let query = ActivityQuery {
        limit: u32::MAX,
        ..ActivityQuery::default()
    };
    let found = shards::newest(cluster_port, user, groups, &query, &hidden).await;
    let activities: BTreeMap<GroupId, Activity> = found.newest.into_iter().collect();
    let mut reads = Vec::new();
    for group in groups {
        let reader = Reader {
            cluster_port,
            user,
            group: *group,
            named_members,
            hidden: hidden.get(group).map(Vec::as_slice).unwrap_or_default(),
        };
        reads.push(reader.details(activities.get(group).copied().unwrap_or_default()));
    }
    stream::iter(reads).buffered(AT_ONCE).collect().await
}

/// Reads one group as one user sees it.
struct Reader<'a> {
    cluster_port: &'a dyn ClusterPort,
    user: UserId,
    group: GroupId,
    named_members: u32,
    /// The entries that the user has deleted.
    hidden: &'a [HiddenRange],
}

impl Reader<'_> {
    async fn details(self, activity: Activity) -> Option<Details> {
        let (cluster_port, group) = (self.cluster_port, self.group);
        let value = cluster_port.row(group, RowKey::Group);
        let (member, value, name) = join3(self.member(), value, self.name()).await;
        let (member, value) = (member.ok()?, group_of(value.ok()?)?);
        let authority = member.authority.unwrap_or_default();
        let visible_from = authority.visible_from.max(1);
        let (newest, others) = join(self.newest_entries(&authority), self.others(&value)).await;
        let newest = newest.unwrap_or_default();
        let entries: Vec<&SealedEntry> = newest.entries.iter().collect();
        let head = newest.head.clone().unwrap_or_default();
        let period = Period::of(
            &group,
            &value,
            &head,
            &cluster_port.placement().retention_limits(),
        );
        let now_ms = cluster_port.wall_ms();
        let mut last = last_message(entries.iter().rev().copied(), self.hidden, &period, now_ms);
        let follows = |last: &Last| last.0.said_ms > 0 && (1..last.0.seq).contains(&activity.seq);
        let expired = expired_message(&entries, newest.gone, &period);
        let first_read = entries.first().and_then(|entry| entry.decode_header().ok());
        let is_before_read = first_read.is_some_and(|first| (1..first.seq).contains(&activity.seq));
        if last
            .as_ref()
            .map_or(is_before_read && expired.is_none(), follows)
        {
            // An import has put older messages behind the newest one, or many events follow it.
            let wanted = one_message(group, activity.seq);
            if let Ok(found) = cluster_port.messages(group, wanted, visible_from).await {
                let live = found.changes.iter().chain(&found.entries);
                last = last_message(live, self.hidden, &period, now_ms).or(last);
            }
        }
        let (last, entry, change) = match last {
            Some((last, entry, change)) => (Some(last), Some(entry), change),
            None => (expired, None, None),
        };
        Some(Details {
            value,
            name,
            authority,
            own: member.self_.unwrap_or_default(),
            others: others.unwrap_or_default(),
            active_ms: activity.ms,
            last,
            entry,
            change,
        })
    }

    async fn member(&self) -> Result<MemberValue, Fault> {
        let found = member(self.cluster_port, self.group, self.user).await?;
        // The home may have let the user in a moment before the row arrives here.
        match found.authority.is_some_and(|it| it.waits_for_keys()) {
            true => member_at_home(self.cluster_port, self.group, self.user).await,
            false => Ok(found),
        }
    }

    /// The name in the group's profile. A direct group has none.
    async fn name(&self) -> Option<String> {
        if self.group.is_direct() {
            return None;
        }
        let row = self.cluster_port.row(self.group, RowKey::Profile).await;
        let name = profile_content(&self.group, &row.ok()??)?.name;
        (!name.is_empty()).then_some(name)
    }

    /// The other members of a small group. In a direct group, the other user, even if they have left.
    async fn others(&self, value: &GroupValue) -> Result<BTreeMap<UserId, String>, Fault> {
        if value.member_count > self.named_members {
            return Ok(BTreeMap::new());
        }
        let (group, kind) = (self.group, Some(RowKind::Member));
        // Former members have rows too.
        let rows = (self.cluster_port).rows(group, kind, Bytes::new(), limits::PAGE_ROWS);
        let (rows, _) = rows.await?;
        let others = (rows.into_iter().filter_map(member_in)).filter(|(user, member)| {
            *user != self.user && (group.is_direct() || is_member(member))
        });
        let others = others.take(self.named_members as usize);
        let others = others.map(|(user, member)| (user, member.self_.unwrap_or_default().nick));
        Ok(others.collect())
    }

    /// Reads the newest entries of the log, back to the newest message that a list can show. Joins,
    /// edits and replies can follow that message.
    async fn newest_entries(&self, authority: &MemberAuthority) -> Result<LogSlice, Fault> {
        let (mut pager, mut newest) = (Pager::newest(), LogSlice::default());
        if authority.waits_for_keys() {
            return Ok(newest);
        }
        let mut range = LogRange {
            backward: true,
            reader: Some(self.user),
            ..LogRange::between(authority.visible_from.saturating_sub(1), 0)
        };
        while let Some(limit) = pager.next_fetch() {
            range.limit = limit;
            let mut page = LogSlice::from(self.cluster_port.log(self.group, range).await?);
            let headers = (page.entries.iter()).filter_map(|entry| entry.decode_header().ok());
            let messages = headers.filter(can_be_last_message).count();
            pager.fetched(page.entries.len(), messages);
            range.before = page.covers.map_or(0, |covers| covers.from);
            page.entries.append(&mut newest.entries);
            newest = LogSlice {
                head: newest.head.or(page.head),
                ..page
            };
            if newest.gone || range.before <= range.after + 1 {
                break;
            }
            // Stop at the archive. Otherwise each member's list of groups would read the bucket, and
            // wait for it.
            let head = newest.head.as_ref();
            if head.is_some_and(|head| head.is_archived(range.before - 1)) {
                break;
            }
        }
        Ok(newest)
    }
}

/// Finds the newest message that the user has not deleted and that has not expired, with its latest
/// edit. `newest` yields the newest entry first.
fn last_message<'a>(
    newest: impl Iterator<Item = &'a SealedEntry>,
    hidden: &[HiddenRange],
    period: &Period,
    now_ms: u64,
) -> Option<Last> {
    // The newest edit of each message with its text, or its recall without one.
    let mut changed: BTreeMap<u64, (Option<String>, &SealedEntry)> = BTreeMap::new();
    for entry in newest {
        let header = entry.decode_header().ok()?;
        let erase_at_ms = entry.erase_at_ms().into_iter();
        let erase_at_ms = erase_at_ms.chain(period.text_expires_at(&header)).min();
        match header.kind() {
            Kind::Recall => {
                changed.insert(header.target, (None, entry));
            }
            Kind::Edit => {
                let text = text(&header, entry);
                changed.entry(header.target).or_insert((Some(text), entry));
            }
            _ if is_hidden(hidden, header.seq) || erase_at_ms.is_some_and(|ms| ms <= now_ms) => {}
            _ if can_be_last_message(&header) => {
                let (edited, change) = changed.remove(&header.seq).unzip();
                let recalled = entry.is_erased() || edited == Some(None);
                // Include both the encrypted message and its edit, or neither: without its edit,
                // the message would show an earlier text.
                let fits =
                    |entry: &SealedEntry| entry.encoded_len() <= limits::keys::LAST_MESSAGE_MAX;
                let has_entries =
                    header.key > 0 && !recalled && fits(entry) && change.is_none_or(fits);
                let text = edited.flatten().unwrap_or_else(|| text(&header, entry));
                let last = LastMessage {
                    seq: header.seq,
                    hlc: header.hlc,
                    kind: header.kind,
                    sender: header.sender,
                    nick: header.nick,
                    text: if recalled { String::new() } else { text },
                    recalled,
                    erase_at_ms: erase_at_ms.unwrap_or(0),
                    entry: has_entries.then(|| entry.clone()),
                    change: change.filter(|_| has_entries).cloned(),
                    said_ms: header.said_ms,
                };
                return Some((last, entry.clone(), change.cloned()));
            }
            _ => {}
        }
    }
    None
}

/// Returns a placeholder for a last message that has expired or was removed, so that the client
/// drops its cached text. `is_cut` says that the log before `entries` was deleted. `None` if
/// nothing shows that there was such a message.
fn expired_message(entries: &[&SealedEntry], is_cut: bool, period: &Period) -> Option<LastMessage> {
    let has_expired = |entry: &&&SealedEntry| {
        entry.is_erased() && (period.is_limited() || entry.erase_at_ms().is_some())
    };
    let expired = entries.iter().rev().find(has_expired);
    let header = expired.or(entries.last().filter(|_| is_cut || is_swept(entries)))?;
    let header = header.decode_header().ok()?;
    // The group must not rise to the top of the list because a recall has replaced the message.
    let earlier_ms = match header.kind() {
        Kind::Recall => period.keep_ms(),
        _ => 0,
    };
    let sent_ms = Hlc::from_u64(header.hlc)
        .millis()
        .saturating_sub(earlier_ms);
    Some(LastMessage {
        seq: header.seq,
        hlc: Hlc::from_parts(sent_ms, 0).as_u64(),
        kind: Kind::Message as i32,
        recalled: true,
        erase_at_ms: 1,
        ..LastMessage::default()
    })
}

/// Whether the search for a last message gave up among the recall entries of a sweep (the redaction
/// of all messages of a person).
fn is_swept(entries: &[&SealedEntry]) -> bool {
    let mut headers = entries.iter().filter_map(|one| one.decode_header().ok());
    entries.len() >= limits::PAGE_ENTRIES as usize
        && headers.any(|header| header.kind() == Kind::Recall && header.sender.is_empty())
}

/// Returns the first [`TEXT_MAX`] bytes of an entry's text. Empty if the entry is erased or
/// encrypted.
fn text(header: &EntryHeader, entry: &SealedEntry) -> String {
    if entry.is_erased() || header.cipher() != Cipher::None {
        return String::new();
    }
    let content = Content::decode(entry.body.clone());
    let mut text = content.unwrap_or_default().text;
    text.truncate(text.floor_char_boundary(TEXT_MAX));
    text
}
