//! Waits for the end of a history: the faults are over, everything under way arrives,
//! and all copies agree.

use std::collections::BTreeMap;
use std::time::Duration;

use folkmoot_chat::{HomeRecord, SWEEPS_MS, away_groups, dues, home_records, moved_groups};
use folkmoot_client::{GroupId, UserId};
use folkmoot_node_core::node::Node;
use folkmoot_replication::placement::{Placement, Shard};
use folkmoot_storage::{Keyspace, Place, Read, Table, keys, log, value};
use folkmoot_wire::ShardId;
use folkmoot_wire::proto::{
    EntryHeader, Head, HiddenRange, HomePhase, MemberAuthority, MemberStatus, Row, SealedEntry,
    StoredApplied, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use tokio::time::{Instant, sleep};

use super::book::Book;
use super::counted;
use super::invariants::retention::Purpose;
use super::machine::Machine;
use super::person::Person;
use super::present;
use super::shown;
use super::threads;
use super::world::World;

/// After the faults, everything works again within this time: enough to notice a dead
/// connection, dial again, and follow again.
const WITHIN: Duration = Duration::from_secs(90);
/// People renew the list of watched members at this interval.
const NAMES: Duration = Duration::from_secs(10);
/// The history ends when nothing has changed for this long.
const STILL: Duration = Duration::from_secs(3);

/// Waits until everything is quiet and all copies agree.
///
/// # Errors
/// With the differences.
pub async fn reach(world: &World, people: &[Person], book: &Book) -> Result<(), String> {
    let end = Instant::now() + WITHIN;
    let mut still_since = None;
    let mut heads = BTreeMap::new();
    let mut named: Option<Instant> = None;
    loop {
        if named.is_none_or(|named| named.elapsed() >= NAMES) {
            present::watch(people, book).await;
            named = Some(Instant::now());
        }
        let now: BTreeMap<_, _> = homes(world).into_iter().collect();
        let moved = now != heads;
        heads = now;
        match unsettled(world, people, book, &heads) {
            None if !moved => {
                let since = *still_since.get_or_insert_with(Instant::now);
                if since.elapsed() >= STILL {
                    let mut wrong = threads::wrong(world, people, &heads).await;
                    if wrong.is_none() {
                        wrong = counted::wrong(world, people, book, &heads).await;
                    }
                    if wrong.is_none() {
                        wrong = shown::wrong(world, people, book, &heads).await;
                    }
                    match wrong {
                        None => return Ok(()),
                        Some(what) if Instant::now() > end => {
                            return Err(format!("{WITHIN:?} after the faults: {what}"));
                        }
                        Some(_) => {}
                    }
                }
            }
            None => still_since = None,
            Some(what) => {
                still_since = None;
                if Instant::now() > end {
                    return Err(format!("{WITHIN:?} after the faults: {what}"));
                }
            }
        }
        sleep(Duration::from_millis(500)).await;
    }
}

/// Rows of this kind in the private groups of all users, as the homes of the groups store them.
#[must_use]
pub fn rows_of_users(world: &World, kind: RowKind) -> Vec<(UserId, RowKey, row::Value)> {
    let mut all = Vec::new();
    let placement = placement(world).unwrap_or_default();
    for (group, home) in homes(world) {
        let disk = placement
            .shard(home.shard)
            .and_then(|shard| home_disk(world, shard));
        let (Some(user), Some(disk)) = (group.self_user(), disk) else {
            continue;
        };
        let keyspace = home.place.keyspace(disk);
        let rows = log::read_rows_of(&keyspace, &group, kind, &[], usize::MAX);
        for (key, row) in rows.unwrap_or_default() {
            all.extend(row.value.map(|value| (user, key, value)));
        }
    }
    all
}

/// The entries that each user has deleted, by group.
#[must_use]
pub fn deleted(world: &World) -> BTreeMap<(UserId, GroupId), Vec<HiddenRange>> {
    let rows = rows_of_users(world, RowKind::Own).into_iter();
    let deleted = |(user, key, value)| match (key, value) {
        (RowKey::Own(group), row::Value::Own(own)) => Some(((user, group), own.hidden)),
        _ => None,
    };
    rows.filter_map(deleted).collect()
}

/// What is still under way.
fn unsettled(
    world: &World,
    people: &[Person],
    book: &Book,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    for person in people {
        if !person.is_settled() {
            return Some(format!(
                "person {} has messages without an outcome",
                person.id
            ));
        }
    }
    moving(world)
        .or_else(|| lied(world))
        .or_else(|| on_the_way(world))
        .or_else(|| unpaid(world))
        .or_else(|| unread(world, people, book, homes))
        .or_else(|| behind(world, people, book, homes))
        .or_else(|| {
            present::unseen(people, book, |user, viewer, group| {
                let member = member(world, user, group, homes)?;
                Some(!member.only_added && !has_blocked(world, user.zip(viewer), homes))
            })
        })
}

/// A value that a disk changed and no node has repaired.
fn lied(world: &World) -> Option<String> {
    let mut stands = world.lies.iter().filter(|lie| lie.stands(world));
    stands.next().map(ToString::to_string)
}

/// A shard with a change of voters under way.
fn moving(world: &World) -> Option<String> {
    let placement = placement(world)?;
    if let Some(shard) = placement.shards().find(|shard| shard.splitting) {
        return Some(format!("shard {} is being split", shard.id));
    }
    let shard = placement
        .all_shards()
        .find(|shard| !shard.next.is_empty())?;
    let (id, from, to) = (shard.id.0, &shard.voters, &shard.next);
    Some(format!("shard {id} changes from {from:?} to {to:?}"))
}

/// A group whose move is not finished, or that its old home has not deleted.
fn on_the_way(world: &World) -> Option<String> {
    let placement = placement(world)?;
    placement.shards().find_map(|shard| {
        let disk = home_disk(world, shard)?;
        let records = home_records(disk, shard.id, None, usize::MAX).unwrap_or_default();
        let is_at_rest = |record: &HomeRecord| match record.home.phase() {
            HomePhase::Here => true,
            HomePhase::Gone | HomePhase::Cancelled => !record.home.held,
            _ => false,
        };
        let record = records.into_iter().find(|record| !is_at_rest(record))?;
        let (group, home) = (record.group, record.home);
        Some(format!("shard {} says of {group}: {home:?}", shard.id))
    })
}

/// A payment for a red packet, or a red packet that has not ended.
fn unpaid(world: &World) -> Option<String> {
    let placement = placement(world)?;
    placement.shards().find_map(|shard| {
        let disk = home_disk(world, shard)?;
        // An erasure keeps its task under a hold, and until its certificate.
        let due = dues(disk, shard.id, (0, SWEEPS_MS - 1), 1).ok()?.pop()?;
        Some(format!("shard {} still has the task {due:?}", shard.id))
    })
}

/// Groups that have moved to another home, once for each shard that knows it.
pub fn rehomed(world: &World) -> Vec<GroupId> {
    let placement = placement(world).unwrap_or_default();
    let mut all = Vec::new();
    for shard in placement.shards() {
        if let Some(disk) = home_disk(world, shard) {
            let moved = moved_groups(disk, shard.id).unwrap_or_default();
            all.extend(moved.into_keys());
        }
    }
    all
}

/// Entries that a person has not read.
fn unread(
    world: &World,
    people: &[Person],
    book: &Book,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    let pages = book.pages();
    for person in people {
        let user = pages.users.get(&person.id).copied();
        let groups = person.groups.iter();
        for group in groups {
            let Some(from) = sees_from(world, user, group, homes) else {
                continue;
            };
            let last = pages.readings.get(&(person.id, *group));
            let last = last.map_or(0, |reading| reading.last);
            let head = homes.get(group).map_or(0, |home| home.head.seq);
            // A person who joined after the last entry, without an entry of their own,
            // has nothing to read.
            if last != head && from <= head {
                let edge = pages.edges.get(&person.id);
                return Some(format!(
                    "person {} at {edge:?} read {group} up to {last} of {head}",
                    person.id
                ));
            }
        }
    }
    None
}

/// Data that a node lacks.
fn behind(
    world: &World,
    people: &[Person],
    book: &Book,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    for (machine, node) in world.nodes() {
        for (group, home) in homes {
            let (head, keyspace) = (&home.head, home.place.keyspace(machine.copies()));
            let here = match log::read_head(&keyspace, group) {
                Ok(here) => here.map(Head::for_others),
                Err(error) => return Some(error.to_string()),
            };
            let must = must_hold(world, (machine, node), group, people, book, homes);
            if must && here.as_ref() != Some(head) {
                let at = here.map(|head| (head.seq, head.version));
                return Some(format!(
                    "machine {} has {group} at {at:?}, its home at {:?}",
                    machine.index,
                    (head.seq, head.version)
                ));
            }
        }
    }
    None
}

/// Whether a node must have all of a group: it votes on it, follows everything, or has
/// a client with the group open.
fn must_hold(
    world: &World,
    (machine, node): (&Machine, &Node),
    group: &GroupId,
    people: &[Person],
    book: &Book,
    homes: &BTreeMap<GroupId, Home>,
) -> bool {
    let placement = node.cluster.view.placement();
    let shard = homes
        .get(group)
        .and_then(|home| placement.shard(home.shard));
    let may_store = |shard: &Shard| placement.may_store(node.cluster.me(), shard.region);
    let follows_all = world.follows_all() && shard.is_none_or(may_store);
    let votes = shard.is_some_and(|shard| shard.voters.contains(&node.cluster.me()));
    follows_all || votes || {
        let pages = book.pages();
        let here = |person: &&Person| pages.edges.get(&person.id) == Some(&machine.ip);
        let looks = |person: &Person| {
            let user = pages.users.get(&person.id).copied();
            person.groups.contains(group) && sees_from(world, user, group, homes).is_some()
        };
        people.iter().filter(here).any(looks)
    }
}

/// The home of a group.
#[derive(Debug, Clone, PartialEq)]
pub struct Home {
    pub shard: ShardId,
    pub place: Place,
    pub head: Head,
}

/// The homes of the groups that keep their whole logs.
#[must_use]
pub fn homes(world: &World) -> Vec<(GroupId, Home)> {
    let mut homes = all_homes(world);
    homes.retain(|(group, _)| Purpose::of(group).is_none() && !group.is_record());
    homes
}

/// The home of every group, according to the voter that has applied most. A group with
/// two homes is in the list twice.
#[must_use]
pub fn all_homes(world: &World) -> Vec<(GroupId, Home)> {
    let placement = placement(world).unwrap_or_default();
    let mut homes = Vec::new();
    for shard in placement.shards() {
        let Some(disk) = home_disk(world, shard) else {
            continue;
        };
        let away = away_groups(disk, shard.id).unwrap_or_default();
        let held = held(disk, shard).into_iter();
        homes.extend(
            held.filter(|(group, _)| !away.contains(group))
                .map(|(group, head)| {
                    let (shard, place) = (shard.id, shard.place(group));
                    (group, Home { shard, place, head })
                }),
        );
    }
    homes
}

/// The home of every group, each with the disk of its shard's voter that has applied most.
#[must_use]
pub fn home_disks(world: &World) -> Vec<(Home, &dyn Read)> {
    let placement = placement(world).unwrap_or_default();
    let with_disk = |(_, home): (GroupId, Home)| {
        let disk = home_disk(world, placement.shard(home.shard)?)?;
        Some((home, disk))
    };
    all_homes(world).into_iter().filter_map(with_disk).collect()
}

/// Groups that a disk stores for a shard.
pub(super) fn held(disk: &dyn Read, shard: &Shard) -> Vec<(GroupId, Head)> {
    let (from, to) = keys::slots::range(shard.region, shard.slots.0, shard.slots.1);
    let keyspace = Keyspace::new(disk, shard.region);
    log::heads_in(&keyspace, &from, &to, usize::MAX).unwrap_or_default()
}

/// All entries of a group on a disk, in order.
#[must_use]
pub fn entries(disk: &dyn Read, place: &Place) -> Vec<(u64, SealedEntry)> {
    let keyspace = place.keyspace(disk);
    log::read_entries(&keyspace, &place.group, 0, 0, usize::MAX, usize::MAX).unwrap_or_default()
}

/// All entries of a group: first the archived ones as readers may get them, then those on a voter's
/// disk. An archive that cannot be read is skipped, because the check of the parts reports it.
#[must_use]
pub fn whole_log(world: &World, disk: &dyn Read, place: &Place) -> Vec<(u64, SealedEntry)> {
    let archived = world
        .bucket
        .as_ref()
        .and_then(|bucket| bucket.archived(disk, place).ok());
    let archived = archived
        .into_iter()
        .flatten()
        .map(|it| (it.seq, it.current));
    archived.chain(entries(disk, place)).collect()
}

/// The users in a group's rows on a disk.
#[must_use]
pub fn members(disk: &dyn Read, place: &Place) -> BTreeMap<UserId, MemberStatus> {
    let keyspace = place.keyspace(disk);
    let rows = log::read_rows_of(&keyspace, &place.group, RowKind::Member, &[], usize::MAX);
    let member = |(key, row): (RowKey, Row)| match (key, row.value?) {
        (RowKey::Member(user), row::Value::Member(member)) => {
            Some((user, member.authority.unwrap_or_default().status()))
        }
        _ => None,
    };
    let rows = rows.unwrap_or_default().into_iter();
    rows.filter_map(member).collect()
}

/// The number of members, according to the group's own row on a disk.
#[must_use]
pub fn member_count(disk: &dyn Read, place: &Place) -> u32 {
    let row = log::read_row(&place.keyspace(disk), &place.group, &RowKey::Group);
    match row.ok().flatten().and_then(|row| row.value) {
        Some(row::Value::Group(value)) => value.member_count,
        _ => 0,
    }
}

/// The disk of the voter that has applied most.
#[must_use]
pub fn home_disk<'a>(world: &'a World, shard: &Shard) -> Option<&'a dyn Read> {
    let voters = world.machines.iter().filter(|machine| {
        let id = machine.id();
        id.is_some_and(|id| shard.voters.contains(&id))
    });
    let applied = |machine: &&Machine| {
        let key = keys::shards::key(shard.id);
        let bytes = machine.disk.get(Table::Shards, &key).ok().flatten();
        let applied = bytes.and_then(|bytes| value::decode_value::<StoredApplied>(bytes).ok());
        applied.map_or(0, |applied| applied.index)
    };
    // The first one, if several are equal.
    let most = voters.rev().max_by_key(applied)?;
    Some(&*most.disk)
}

/// The first entry that a person may see, according to the group's home; `None`: is not
/// a member.
pub(super) fn sees_from(
    world: &World,
    user: Option<UserId>,
    group: &GroupId,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<u64> {
    member(world, user, group, homes).map(|member| member.visible_from)
}

/// The member row of a person at the group's home; `None`: is not a member.
fn member(
    world: &World,
    user: Option<UserId>,
    group: &GroupId,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<MemberAuthority> {
    let row::Value::Member(member) = home_row(world, group, &RowKey::Member(user?), homes)? else {
        return None;
    };
    let authority = member.authority?;
    (authority.status() == MemberStatus::Member).then_some(authority)
}

/// Whether the first of two users has blocked the second.
fn has_blocked(
    world: &World,
    users: Option<(UserId, UserId)>,
    homes: &BTreeMap<GroupId, Home>,
) -> bool {
    users.is_some_and(|(user, other)| {
        let row = home_row(world, &user.self_group(), &RowKey::Contact(other), homes);
        matches!(row, Some(row::Value::Contact(contact)) if contact.blocked)
    })
}

/// Whether a user has blocked the sender of an entry. A direct group hides nothing.
pub(super) fn is_from_blocked(
    world: &World,
    (user, group): (UserId, &GroupId),
    header: &EntryHeader,
    homes: &BTreeMap<GroupId, Home>,
) -> bool {
    let sender = UserId::from_slice(&header.sender).ok();
    !group.is_direct() && has_blocked(world, Some(user).zip(sender), homes)
}

fn home_row(
    world: &World,
    group: &GroupId,
    key: &RowKey,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<row::Value> {
    let (placement, home) = (placement(world).unwrap_or_default(), homes.get(group)?);
    let disk = home_disk(world, placement.shard(home.shard)?)?;
    let row = log::read_row(&home.place.keyspace(disk), group, key);
    row.ok().flatten()?.value
}

/// The state that the cluster agreed on.
#[must_use]
pub fn placement(world: &World) -> Option<std::sync::Arc<Placement>> {
    let (_, node) = world.nodes().next()?;
    Some(node.cluster.view.placement())
}
