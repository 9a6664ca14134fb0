//! Checks what clients show at the end: messages with their latest text, without recalled texts,
//! and with the reactions, votes and replies that the home has.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use folkmoot_client::{GroupId, Message, View};
use folkmoot_storage::{Read, log};
use folkmoot_wire::hiding::is_hidden;
use folkmoot_wire::proto::{
    Content, EntryHeader, HiddenRange, Kind, ReactionCount, SealedEntry, row,
};
use folkmoot_wire::row::RowKey;
use futures_util::future::join_all;
use prost::Message as _;
use tokio::time::timeout;

use super::book::Book;
use super::person::Person;
use super::quiet::{self, Home, home_disk};
use super::world::World;

/// A view has received everything when nothing changes for this long.
const STILL: Duration = Duration::from_secs(1);
/// Messages on an older page.
const PAGE: u32 = 20;

/// What users see of a message.
#[derive(Debug, Default, PartialEq, Eq)]
struct Shown {
    text: Option<String>,
    recalled: bool,
    reactions: BTreeMap<String, u64>,
    votes: Option<Vec<u64>>,
    /// What members took out of the red packet, in cents.
    taken: Option<u64>,
    replies: u64,
}

/// A difference between a person's view of a group and the home of the group.
pub async fn wrong(
    world: &World,
    people: &[Person],
    book: &Book,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    let deleted = quiet::deleted(world);
    let deleted_by = |person: &Person| {
        let user = book.pages().users.get(&person.id).copied();
        let group = person.groups.first().copied();
        let place = user.zip(group);
        let deleted = place.and_then(|place| deleted.get(&place));
        deleted.cloned().unwrap_or_default()
    };
    // All at once, because the simulated cluster costs time even when it is quiet.
    let found = people
        .iter()
        .map(|person| look(world, person, homes, deleted_by(person)));
    let found = join_all(found);
    found.await.into_iter().flatten().next()
}

async fn look(
    world: &World,
    person: &Person,
    homes: &BTreeMap<GroupId, Home>,
    deleted: Vec<HiddenRange>,
) -> Option<String> {
    let id = person.groups.first()?;
    let (group, home) = (person.group(*id)?, homes.get(id)?);
    // A group has one reader at a time.
    person.stop_reading_group(id);
    // The person may have been removed.
    let mut view = group.view().await.ok()?;
    while let Ok(true) = view.load_older(PAGE).await {}
    while let Ok(Some(_)) = timeout(STILL, view.next()).await {}
    let placement = quiet::placement(world)?;
    let disk = home_disk(world, placement.shard(home.shard)?)?;
    let mut wanted = at_home(world, disk, home);
    wanted.retain(|seq, _| !is_hidden(&deleted, *seq));
    let wrong = differs(&view, &wanted)?;
    Some(format!("person {} sees in {id}: {wrong}", person.id))
}

fn differs(view: &View, home: &BTreeMap<u64, Shown>) -> Option<String> {
    let first = view.messages().next()?.seq();
    let seen: BTreeMap<u64, Shown> = view
        .messages()
        .filter(|message| is_message(message.entry.kind()))
        .map(|message| (message.seq(), shown(message)))
        .collect();
    let wanted = home.range(first..);
    if let Some(seq) = seen.keys().find(|seq| !home.contains_key(seq)) {
        return Some(format!("message {seq}, which the person has deleted"));
    }
    let wrong = wanted.filter(|(seq, message)| seen.get(seq) != Some(message));
    let (seq, message) = wrong.into_iter().next()?;
    Some(format!(
        "message {seq} is {:?} instead of {message:?}",
        seen.get(seq)
    ))
}

fn shown(message: &Message) -> Shown {
    let reactions = message.reactions.iter();
    Shown {
        text: message.text.clone(),
        recalled: message.recalled,
        reactions: reactions
            .map(|one| (one.emoji.clone(), one.count))
            .collect(),
        votes: message
            .poll
            .as_ref()
            .map(|poll| poll.options.iter().map(|option| option.votes).collect()),
        taken: message.packet.as_ref().map(|packet| packet.taken_cents),
        replies: message.replies,
    }
}

fn is_message(kind: Kind) -> bool {
    matches!(kind, Kind::Message | Kind::Action)
}

/// The messages of a group according to its log and rows.
fn at_home(world: &World, disk: &dyn Read, home: &Home) -> BTreeMap<u64, Shown> {
    let entries = quiet::whole_log(world, disk, &home.place).into_iter();
    let entries = entries.filter_map(|(_, sealed)| Some((sealed.decode_header().ok()?, sealed)));
    let entries: Vec<(EntryHeader, SealedEntry)> = entries.collect();
    let recalls = entries
        .iter()
        .filter(|(header, _)| header.kind() == Kind::Recall);
    let recalled: BTreeSet<u64> = recalls.map(|(header, _)| header.target).collect();
    let text = |sealed: &SealedEntry| {
        let content = Content::decode(sealed.body.clone()).unwrap_or_default();
        (!content.fallback).then_some(content.text)
    };
    let mut messages: BTreeMap<u64, Shown> = BTreeMap::new();
    for (header, sealed) in &entries {
        if is_message(header.kind()) {
            let is_recalled = recalled.contains(&header.seq);
            let (reactions, votes, taken) = responses(disk, home, header.seq);
            let message = Shown {
                text: text(sealed).filter(|_| !is_recalled),
                recalled: is_recalled,
                reactions,
                votes,
                taken: taken.filter(|_| !is_recalled),
                replies: 0,
            };
            messages.insert(header.seq, message);
            if header.thread < header.seq
                && !is_recalled
                && let Some(root) = messages.get_mut(&header.thread)
            {
                root.replies += 1;
            }
        }
        if header.kind() == Kind::Edit
            && !recalled.contains(&header.target)
            && let Some(message) = messages.get_mut(&header.target)
        {
            message.text = text(sealed);
        }
    }
    messages
}

/// The reactions to a message, the votes in its poll, and the money taken out of its red packet.
fn responses(
    disk: &dyn Read,
    home: &Home,
    seq: u64,
) -> (BTreeMap<String, u64>, Option<Vec<u64>>, Option<u64>) {
    let keyspace = home.place.keyspace(disk);
    let row = log::read_row(&keyspace, &home.place.group, &RowKey::Reactions(seq));
    let Some(row::Value::Reactions(all)) = row.ok().flatten().and_then(|row| row.value) else {
        return (BTreeMap::new(), None, None);
    };
    let count = |count: ReactionCount| (count.emoji, count.count);
    let counts = all.counts.into_iter().map(count).collect();
    let taken = all.packet.map(|packet| packet.taken_cents);
    (counts, all.poll.map(|poll| poll.votes), taken)
}
