//! People follow threads. At the end, the unread replies of each are those in the log after its
//! position, and who marks the newest reply of every thread has nothing unread.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_client::{Group, GroupId, Settings};
use folkmoot_wire::limits::threads::UNREAD_REPLIES;
use folkmoot_wire::proto::{EntryHeader, Kind, ThreadState};
use futures_util::future::join_all;

use super::book::MessageNo;
use super::person::Person;
use super::quiet::{self, Home, home_disk};
use super::sometimes::State;
use super::world::World;

/// After some messages, lets threads count apart, which only owners can do, or decides about a thread
/// that may not exist. This draws no random number, so plans do not change.
pub fn take_part(group: Group, message: MessageNo) {
    let root = u64::from(message % 15) * 2;
    tokio::spawn(async move {
        let _ = match message % 11 {
            0 | 5 => group.set(Settings::new().threads_apart()).await,
            1 => group.follow_thread(root, !message.is_multiple_of(3)).await,
            2 => group.mark_thread_read(root, root + 10).await,
            _ => Ok(()),
        };
    });
}

/// A person with a wrong count, or with unread replies. Marks those, so a later call finds none.
pub async fn wrong(
    world: &World,
    people: &[Person],
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    let found = join_all(people.iter().map(|person| read_all(world, person, homes)));
    let mut found = people.iter().zip(found.await);
    found.find_map(|(person, wrong)| Some(format!("person {}: {}", person.id, wrong?)))
}

async fn read_all(
    world: &World,
    person: &Person,
    homes: &BTreeMap<GroupId, Home>,
) -> Option<String> {
    let (client, groups) = (person.client()?, Vec::from_iter(person.groups.clone()));
    let inbox = match client.inbox(&groups).await {
        Ok(inbox) if inbox.unknown.is_empty() => inbox,
        other => return Some(format!("the inbox is {other:?}")),
    };
    let mut unread = None;
    for (group, inbox) in inbox.groups {
        let home = homes.get(&group)?;
        let log = headers(world, home)?;
        let archived = log.partition_point(|header| home.head.is_archived(header.seq));
        let mut shown = log[archived..].to_vec();
        shown.retain(|header| {
            header.kind() == Kind::Recall
                || !quiet::is_from_blocked(world, (client.user(), &group), header, homes)
        });
        for thread in inbox.threads.iter().filter(|thread| !thread.off) {
            let wanted = unread_replies(&log, thread);
            // Archived replies, and those of blocked users, need not count.
            let least = unread_replies(&shown, thread);
            if !(least..=wanted).contains(&(thread.unread as usize)) {
                return Some(format!("{thread:?} of {group} has {wanted} unread replies"));
            }
            if thread.unread > 0 {
                person.sometimes.saw(State::UnreadReply);
                let handle = client.group(group);
                let marked = handle.mark_thread_read(thread.root, thread.last).await;
                unread = Some(format!("{thread:?} of {group} is unread; mark: {marked:?}"));
            }
        }
    }
    unread
}

fn headers(world: &World, home: &Home) -> Option<Vec<EntryHeader>> {
    let placement = quiet::placement(world)?;
    let disk = home_disk(world, placement.shard(home.shard)?)?;
    let entries = quiet::whole_log(world, disk, &home.place).into_iter();
    entries
        .map(|(_, entry)| entry.decode_header().ok())
        .collect()
}

fn unread_replies(log: &[EntryHeader], thread: &ThreadState) -> usize {
    let recalls = log.iter().filter(|header| header.kind() == Kind::Recall);
    let recalled: BTreeSet<u64> = recalls.map(|header| header.target).collect();
    let is_unread = |header: &&EntryHeader| {
        header.thread == thread.root && header.seq > thread.read && !recalled.contains(&header.seq)
    };
    log.iter().filter(is_unread).take(UNREAD_REPLIES).count()
}
