//! What a list of conversations shows of each group: its newest message, its current name and
//! the user's settings.

use std::collections::BTreeMap;

use bytes::Bytes;
use folkmoot_actions::profile::profile_content;
use folkmoot_actions::watching::group_of;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::member_in;
use folkmoot_wire::expiry::Period;
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::paging::Pager;
use folkmoot_wire::proto::{
    Cipher, Content, EntryHeader, GroupSummary, GroupValue, HiddenRange, History, Kind,
    LastMessage, LogSlice, MemberSelf, Role, SealedEntry,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId, limits};
use futures_util::stream::{self, StreamExt};
use prost::Message;

use super::cursors::note_delivery;
use super::history::history;
use super::people::names;
use super::private::hidden_in;
use crate::session::Session;

/// Maximum length of the last message's text, in bytes. Lists show one line.
const TEXT_MAX: usize = 200;
/// Maximum number of groups that are read at the same time.
const AT_ONCE: usize = 16;

/// Adds the newest messages, current names and the user's settings, as far as they are
/// available.
pub(super) async fn add_last_messages(session: &Session, groups: &mut [GroupSummary]) {
    let asked: Vec<Bytes> = groups.iter().map(|summary| summary.group.clone()).collect();
    let reads: Vec<_> = asked
        .into_iter()
        .map(|group| read(session, group))
        .collect();
    let found: Vec<_> = stream::iter(reads).buffered(AT_ONCE).collect().await;
    // An import can bring a chat with oneself. It has no peer, and shows the user's own name.
    let own_chat = GroupId::direct(&session.user, &session.user).to_bytes();
    let has_own_chat = groups.iter().any(|summary| summary.group == own_chat);
    let peers = found.iter().filter_map(|details| details.peer);
    let peers = peers.chain(has_own_chat.then_some(session.user)).collect();
    let names = names(session, peers).await;
    for (summary, details) in groups.iter_mut().zip(found) {
        if let (Some(last), Ok(group)) = (&details.last, GroupId::from_slice(&summary.group))
            && summary.unread > 0
        {
            note_delivery(session, group, details.members, last);
        }
        summary.last = details.last;
        summary.waits = details.waits;
        if details.waits {
            (summary.unread, summary.at_all, summary.mentions) = (0, 0, 0);
        }
        summary.applicants = details.applicants;
        let own = details.own;
        (summary.muted, summary.pinned, summary.hidden) = (own.muted, own.pinned, own.hidden);
        (summary.notify, summary.members) = (own.notify, details.members);
        let name = match details.peer {
            Some(peer) => {
                summary.peer = peer.to_bytes();
                names.get(&peer).cloned()
            }
            None if summary.group == own_chat => names.get(&session.user).cloned(),
            None => {
                (summary.picture, summary.data) = (details.picture, details.data);
                details.name
            }
        };
        if let Some(name) = name {
            summary.name = name;
        }
    }
}

/// Drops the full entries of last messages, from the end, until `groups` fit into one response. The
/// client can fetch those entries by their seqs.
pub(super) fn drop_entries_beyond_page(groups: &mut [GroupSummary]) {
    let mut bytes: usize = groups.iter().map(Message::encoded_len).sum();
    for last in groups
        .iter_mut()
        .rev()
        .filter_map(|summary| summary.last.as_mut())
    {
        if bytes <= limits::PAGE_BYTES {
            return;
        }
        let dropped = [last.entry.take(), last.change.take()];
        bytes -= dropped
            .iter()
            .flatten()
            .map(Message::encoded_len)
            .sum::<usize>();
    }
}

/// What the list shows of one group.
#[derive(Default)]
struct Details {
    last: Option<LastMessage>,
    own: MemberSelf,
    members: u32,
    /// The current name of the group. `None` for a direct group.
    name: Option<String>,
    picture: Bytes,
    data: String,
    /// Number of users who have asked to join. 0 unless the user is an admin.
    applicants: u32,
    /// The other member of a direct group.
    peer: Option<UserId>,
    /// Whether the user still waits for a member to give them the keys of the encrypted
    /// conversation.
    waits: bool,
}

async fn read(session: &Session, group: Bytes) -> Details {
    let Ok(id) = GroupId::from_slice(&group) else {
        return Details::default();
    };
    let is_direct = id.is_direct();
    // Ignore errors: if the home is unreachable, the client keeps the details that it has.
    let (newest, hidden, member, name, value, peer) = tokio::join!(
        newest_entries(session, group),
        hidden_in(session, id),
        session.member(id),
        async {
            if is_direct {
                None
            } else {
                name(session, id).await
            }
        },
        group_value(session, id),
        async {
            if is_direct {
                peer(session, id).await
            } else {
                None
            }
        },
    );
    let newest = newest.unwrap_or_default();
    let entries: Vec<&SealedEntry> = newest.entries.iter().collect();
    let member = member.unwrap_or_default();
    let authority = member.authority.unwrap_or_default();
    let value = value.unwrap_or_default();
    let period = session.period(id, &value, &newest.head.clone().unwrap_or_default());
    let now_ms = session.core.cluster_port.wall_ms();
    let last = last_message(entries.iter().rev().copied(), &hidden, &period, now_ms);
    Details {
        last: last.or_else(|| expired_message(&entries, newest.gone, &period)),
        own: member.self_.unwrap_or_default(),
        members: value.member_count,
        name,
        picture: value.picture,
        data: value.data,
        applicants: match authority.role >= Role::Admin as i32 {
            true => value.applicants,
            false => 0,
        },
        peer,
        waits: authority.waits_for_keys(),
    }
}

/// The end of the log, back to the newest message that a list can show. Joins, edits and replies can
/// follow it.
async fn newest_entries(session: &Session, group: Bytes) -> Result<LogSlice, Fault> {
    let (mut pager, mut newest) = (Pager::newest(), LogSlice::default());
    let mut wanted = History {
        group,
        backward: true,
        ..History::default()
    };
    while let Some(limit) = pager.next_fetch() {
        wanted.limit = limit;
        // `history` checks what the user may see.
        let mut page = LogSlice::from(history(session, &wanted).await?);
        let headers = page
            .entries
            .iter()
            .filter_map(|entry| entry.decode_header().ok());
        pager.fetched(page.entries.len(), headers.filter(is_shown).count());
        wanted.before = page.covers.map_or(0, |covers| covers.from);
        page.entries.append(&mut newest.entries);
        newest = LogSlice {
            head: newest.head.or(page.head),
            ..page
        };
        if newest.gone || wanted.before <= 1 {
            break;
        }
        // Stop at the archive. Otherwise each member's list of groups would read the bucket, and
        // wait for it.
        let head = newest.head.as_ref();
        if head.is_some_and(|head| head.is_archived(wanted.before - 1)) {
            break;
        }
    }
    Ok(newest)
}

/// Whether an entry can be shown as the last message. A reply can too, if it counts as unread in
/// the group and not only in its thread.
fn is_shown(header: &EntryHeader) -> bool {
    matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice) && !header.in_thread
}

async fn group_value(session: &Session, group: GroupId) -> Option<GroupValue> {
    let row = session.core.cluster_port.row(group, RowKey::Group).await;
    group_of(row.ok()?)
}

/// The name in the profile of a group, if it has one.
async fn name(session: &Session, group: GroupId) -> Option<String> {
    let row = session
        .core
        .cluster_port
        .row(group, RowKey::Profile)
        .await
        .ok()??;
    Some(profile_content(&group, &row)?.name).filter(|name| !name.is_empty())
}

/// The other member of a direct group.
async fn peer(session: &Session, group: GroupId) -> Option<UserId> {
    let members = Some(RowKind::Member);
    let rows = session
        .core
        .cluster_port
        .rows(group, members, Bytes::new(), 2);
    let (rows, _) = rows.await.ok()?;
    let mut users = rows.into_iter().filter_map(member_in).map(|(user, _)| user);
    users.find(|user| *user != session.user)
}

/// Finds the newest message that the user has not deleted and that has not expired, with its latest
/// edit. `newest` yields the newest entry first.
fn last_message<'a>(
    newest: impl Iterator<Item = &'a SealedEntry>,
    hidden: &[HiddenRange],
    period: &Period,
    now_ms: u64,
) -> Option<LastMessage> {
    // The newest edit of each message. `None`: it was recalled.
    let mut changed: BTreeMap<u64, Option<(String, &SealedEntry)>> = BTreeMap::new();
    for entry in newest {
        let header = entry.decode_header().ok()?;
        let erase_at_ms = entry.erase_at_ms().into_iter();
        let erase_at_ms = erase_at_ms.chain(period.text_expires_at(&header)).min();
        match header.kind() {
            Kind::Recall => {
                changed.insert(header.target, None);
            }
            Kind::Edit => {
                let text = text(&header, entry);
                changed.entry(header.target).or_insert(Some((text, entry)));
            }
            _ if is_hidden(hidden, header.seq) || erase_at_ms.is_some_and(|ms| ms <= now_ms) => {}
            _ if is_shown(&header) => {
                let recalled = entry.is_erased() || changed.get(&header.seq) == Some(&None);
                let (edited, edit) = changed.remove(&header.seq).flatten().unzip();
                // Include both the encrypted message and its edit, or neither: without its edit,
                // the message would show an earlier text.
                let fits =
                    |entry: &SealedEntry| entry.encoded_len() <= limits::keys::LAST_MESSAGE_MAX;
                let has_entries =
                    header.key > 0 && !recalled && fits(entry) && edit.is_none_or(fits);
                let text = edited.unwrap_or_else(|| text(&header, entry));
                return Some(LastMessage {
                    seq: header.seq,
                    hlc: header.hlc,
                    kind: header.kind,
                    sender: header.sender,
                    nick: header.nick,
                    text: if recalled { String::new() } else { text },
                    recalled,
                    erase_at_ms: erase_at_ms.unwrap_or(0),
                    entry: has_entries.then(|| entry.clone()),
                    change: edit.filter(|_| has_entries).cloned(),
                });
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
    let mut text = match Content::decode(entry.body.clone()) {
        Ok(content) => content.text,
        Err(_) => String::new(),
    };
    text.truncate(text.floor_char_boundary(TEXT_MAX));
    text
}
