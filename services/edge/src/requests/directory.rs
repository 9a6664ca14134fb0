//! Lists the colleagues and the open groups of the team, and adds colleagues to its groups.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_actions::profile::profile_content;
use folkmoot_actions::{kinds, team};
use folkmoot_wire::limits::team::{DIRECTORY_PAGE, DIRECTORY_PAGE_MAX};
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{Directory, DirectoryEntry, GetDirectory};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::words::search_form;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, text};
use futures_util::stream::{self, StreamExt};
use prost::Message;
use tokio::time::{sleep, timeout};

use super::answer::Reply;
use super::arguments::invalid;
use super::blocks::shown_status;
use crate::directory::Item;
use crate::session::Session;

/// Longest topic in a list, in characters.
const TOPIC_MAX: usize = 140;
/// Number of concurrent reads of topics or statuses for a page, and the timeout for reading one
/// topic.
const TOPICS: (usize, Duration) = (16, Duration::from_secs(1));
/// Pauses before further attempts to add a colleague to the groups of the team.
const JOIN_PAUSES: [Duration; 2] = [Duration::from_secs(2), Duration::from_secs(30)];

pub(super) async fn get(session: &Session, request: &GetDirectory) -> Reply {
    if !session.is_in_team() {
        return Err(Fault::new(Code::Forbidden, "this server has no team"));
    }
    text::check_length("search", &request.search, limits::NAME_MAX)?;
    let after = position(&request.page)?;
    let (core, own) = (&session.core, session.own_person().await?);
    let list = core
        .directory
        .list(&*core.cluster_port, request.groups)
        .await?;
    let (placement, search) = (core.cluster_port.placement(), search_form(&request.search));
    let is_wanted = |item: &&Item| {
        search
            .split_whitespace()
            .all(|word| item.key.contains(word))
            && (request.groups || kinds::reaches(placement.state(), &own, Some(&item.kind)))
    };
    let found: Vec<&Item> = list.iter().filter(is_wanted).collect();
    let first =
        found.partition_point(|item| Some((item.key.as_bytes(), &item.entry.id[..])) <= after);
    let limit = match request.limit as usize {
        0 => DIRECTORY_PAGE,
        limit => limit.min(DIRECTORY_PAGE_MAX),
    };
    let entries = found[first..].iter().take(limit);
    let mut entries: Vec<DirectoryEntry> = entries.map(|item| item.entry.clone()).collect();
    if request.groups {
        let reads = stream::iter(entries).map(|entry| with_topic(session, entry));
        entries = reads.buffered(TOPICS.0).collect().await;
    } else {
        let reads = stream::iter(entries).map(|entry| with_shown_status(session, entry));
        entries = reads.buffered(TOPICS.0).collect().await;
    }
    let mut bytes = 0;
    entries.retain(|entry| {
        bytes += entry.encoded_len();
        bytes <= limits::PAGE_BYTES / 2
    });
    let end = first + entries.len();
    let last = found[..end].last().filter(|_| end < found.len());
    let next = last.map(|last| Bytes::from([&last.entry.id[..], last.key.as_bytes()].concat()));
    Ok(Body::Directory(Directory {
        entries,
        next: next.unwrap_or_default(),
        total: found.len() as u32,
    }))
}

/// The search key (name) and the id of the item after which a page begins. A position stays valid
/// when the list changes.
type Position<'a> = (&'a [u8], &'a [u8]);

fn position(page: &[u8]) -> Result<Option<Position<'_>>, Fault> {
    match page.split_at_checked(UserId::LEN) {
        Some((id, key)) => Ok(Some((key, id))),
        None if page.is_empty() => Ok(None),
        None => Err(invalid("page: use the token of the previous reply")),
    }
}

/// Adds the group's shortened topic to its entry, if the profile can be read in time.
async fn with_topic(session: &Session, mut entry: DirectoryEntry) -> DirectoryEntry {
    if let Ok(group) = GroupId::from_slice(&entry.id)
        && let read = session.port().row(group, RowKey::Profile)
        && let Ok(Ok(Some(row))) = timeout(TOPICS.1, read).await
        && let Some(profile) = profile_content(&group, &row)
    {
        text::cut(&profile.topic, TOPIC_MAX).clone_into(&mut entry.topic);
    }
    entry
}

async fn with_shown_status(session: &Session, mut entry: DirectoryEntry) -> DirectoryEntry {
    if let Ok(user) = UserId::from_slice(&entry.id) {
        entry.status = shown_status(session, user, entry.status).await;
    }
    entry
}

/// Adds the user to the groups of the team. If this fails, the next session tries again.
pub(crate) async fn join_team_groups(session: &Session) {
    let (cluster_port, mut pauses) = (session.port(), JOIN_PAUSES.iter());
    while let Err(fault) =
        team::join_groups(cluster_port, session.user, &session.token_nick, &[]).await
    {
        match pauses.next().filter(|_| fault.code.temporary()) {
            Some(pause) => sleep(*pause).await,
            None => {
                let user = session.user;
                return tracing::info!(%user, %fault, "a colleague does not join a group of the team now");
            }
        }
    }
}
