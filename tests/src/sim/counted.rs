//! Checks the unread counts: how many entries follow a user's cursor at the home, and
//! how many of these mention everybody or the user.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_client::{GroupId, UserId};
use folkmoot_storage::{Place, Read, log};
use folkmoot_wire::proto::{EntryHeader, HiddenRange, Kind, SealedEntry, row};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{hiding, limits};

use super::book::Book;
use super::person::Person;
use super::quiet::{self, Home, home_disk};
use super::sometimes::State;
use super::world::World;

/// Unread entries, those that mention everybody, and those that mention the user.
type Counts = (u64, u64, u64);
type ByGroup = BTreeMap<GroupId, Counts>;

/// A person whose unread counts differ from the data of the homes.
pub async fn wrong(
    world: &World,
    people: &[Person],
    book: &Book,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    for person in people {
        let user = book.pages().users.get(&person.id).copied();
        let (Some(user), Some(client)) = (user, person.client()) else {
            continue;
        };
        let told = match client.unread().await {
            Ok(told) => told,
            Err(error) => {
                return Some(format!(
                    "person {} received no unread counts: {error}",
                    person.id
                ));
            }
        };
        let unknown = told.unknown.len();
        let counts = told.groups.into_iter().filter_map(|count| {
            let group = GroupId::from_slice(&count.group).ok()?;
            Some((group, (count.unread, count.at_all, count.mentions)))
        });
        let told: ByGroup = counts.collect();
        if told.values().any(|counts| counts.2 > 0) {
            person.sometimes.saw(State::Mentioned);
        }
        let whole = wanted(world, user, homes, true);
        let wanted = wanted(world, user, homes, false);
        let is_right = told == wanted || (whole != wanted && is_between(&told, &wanted, &whole));
        if unknown > 0 || !is_right {
            return Some(format!(
                "person {} received the unread counts {told:?} and {unknown} unknown groups instead of {wanted:?}",
                person.id
            ));
        }
    }
    None
}

/// Mentions and recalls of archived messages need not count, so each number has two bounds.
fn is_between(told: &ByGroup, stored: &ByGroup, whole: &ByGroup) -> bool {
    let fits = |count: u64, a: u64, b: u64| (a.min(b)..=a.max(b)).contains(&count);
    told.keys().chain(stored.keys()).all(|group| {
        let [told, a, b] =
            [told, stored, whole].map(|all| all.get(group).copied().unwrap_or_default());
        fits(told.0, a.0, b.0) && fits(told.1, a.1, b.1) && fits(told.2, a.2, b.2)
    })
}

fn wanted(
    world: &World,
    user: UserId,
    homes: &BTreeMap<GroupId, Home>,
    with_archive: bool,
) -> ByGroup {
    let disk_of = |group: &GroupId| {
        let home = homes.get(group)?;
        let placement = quiet::placement(world)?;
        Some((home, home_disk(world, placement.shard(home.shard)?)?))
    };
    let (own, deleted) = (user.self_group(), quiet::deleted(world));
    let Some((list, disk)) = disk_of(&own) else {
        return BTreeMap::new();
    };
    let rows = log::read_rows_of(
        &list.place.keyspace(disk),
        &own,
        RowKind::Listed,
        &[],
        usize::MAX,
    );
    let listed = rows.unwrap_or_default().into_iter();
    let listed = listed.filter_map(|(key, row)| match (key, row.value) {
        (RowKey::Listed(group), Some(row::Value::Listed(value))) if value.listed => Some(group),
        _ => None,
    });
    listed
        .filter_map(|group| {
            let (home, disk) = disk_of(&group)?;
            let hidden = deleted.get(&(user, group)).map_or(&[][..], Vec::as_slice);
            let entries = match with_archive {
                true => quiet::whole_log(world, disk, &home.place),
                false => quiet::entries(disk, &home.place),
            };
            let is_blocked =
                |header: &EntryHeader| quiet::is_from_blocked(world, (user, &group), header, homes);
            let counts = counts(disk, home, &entries, user, hidden, is_blocked)?;
            Some((group, counts)).filter(|(_, counts)| counts.0 > 0)
        })
        .collect()
}

fn counts(
    disk: &dyn Read,
    home: &Home,
    entries: &[(u64, SealedEntry)],
    user: UserId,
    hidden: &[HiddenRange],
    is_blocked: impl Fn(&EntryHeader) -> bool,
) -> Option<Counts> {
    let Place { group, .. } = home.place;
    let row = log::read_row(&home.place.keyspace(disk), &group, &RowKey::Cursor(user));
    let cursor = match row.ok()?.and_then(|row| row.value) {
        Some(row::Value::Cursor(cursor)) => cursor,
        _ => Default::default(),
    };
    let headers = entries.iter();
    let headers = headers.filter_map(|(_, sealed)| sealed.decode_header().ok());
    let headers: Vec<EntryHeader> = headers.collect();
    let recalls = headers.iter().filter(|h| h.kind() == Kind::Recall);
    let recalled: BTreeSet<u64> = recalls.map(|header| header.target).collect();
    let named =
        |header: &&EntryHeader| header.countable && header.named().any(|id| *id == user.to_bytes());
    let named = headers.iter().rev().filter(named);
    let stand = |header: &&EntryHeader| header.seq > cursor.seq && !recalled.contains(&header.seq);
    let mentions = named.take(limits::MENTIONS_KEPT).filter(stand);
    let uncounted = headers
        .iter()
        .filter(|header| header.seq > cursor.seq && recalled.contains(&header.seq))
        .filter(|header| header.hlc_in_event_id);
    let counted =
        |header: &&EntryHeader| header.countable && !hiding::is_hidden(hidden, header.seq);
    let deleted =
        hiding::unread(hidden, cursor.count) + uncounted.clone().filter(counted).count() as u64;
    let unread = home.head.count.saturating_sub(cursor.count + deleted);
    let recalled_to_all = uncounted.filter(|header| header.mentions_all).count() as u64;
    let at_all = home
        .head
        .at_all
        .saturating_sub(cursor.at_all + recalled_to_all);
    let mentions = mentions
        .take(unread as usize)
        .filter(|header| !is_blocked(header));
    Some((unread, at_all.min(unread), mentions.count() as u64))
}
