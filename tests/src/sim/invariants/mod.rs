//! The invariants, one file each. Some are checked while the history runs, most at its
//! end.

pub mod answers;
pub mod appenders;
pub mod archive;
pub mod backup;
pub mod bounds;
pub mod calls;
pub mod cases;
pub mod clocks;
pub mod committed;
pub mod contacts;
pub mod cursors;
pub mod erased;
pub mod events;
pub mod holds;
pub mod index;
pub mod joins;
pub mod leases;
pub mod links;
pub mod members;
pub mod money;
pub mod names;
pub mod once;
pub mod order;
pub mod outsiders;
pub mod own;
pub mod profiles;
pub mod purges;
pub mod residency;
pub mod retention;
pub mod rows;
pub mod secrets;
pub mod sequence;
pub mod sessions;
pub mod signals;
pub mod slow;
pub mod timelines;

use std::collections::BTreeMap;

use folkmoot_client::{GroupId, UserId};
use folkmoot_storage::Place;
use folkmoot_wire::proto::{EntryHeader, Head, MemberStatus, SealedEntry};

use super::book::{Book, MessageNo};
use super::findings::Findings;
use super::oracle::Oracle;
use super::quiet::{self, Home};
use super::sometimes::Sometimes;
use super::workload::Made;
use super::world::World;

/// The log of a group, from the store of its home and from the bucket.
pub struct Log {
    /// The place of the log in the home's store.
    pub place: Place,
    pub head: Head,
    pub entries: Vec<SealedEntry>,
    pub headers: Vec<EntryHeader>,
    messages: Vec<Option<MessageNo>>,
    /// The users in its rows.
    pub members: BTreeMap<UserId, MemberStatus>,
    /// The number of members, according to the group's own row.
    pub member_count: u32,
}

impl Log {
    /// The number of the message in an entry, if it is a message of the simulation.
    #[must_use]
    pub fn message(&self, at: usize) -> Option<MessageNo> {
        *self.messages.get(at)?
    }
}

/// A history that has ended.
pub struct End<'a> {
    pub world: &'a World,
    pub book: &'a Book,
    pub groups: &'a [Made],
    pub logs: BTreeMap<GroupId, Log>,
    pub findings: Findings,
    pub sometimes: &'a Sometimes,
}

impl<'a> End<'a> {
    /// Reads the data of the homes.
    #[must_use]
    pub fn new(world: &'a World, oracle: &'a Oracle, groups: &'a [Made]) -> Self {
        let mut logs = BTreeMap::new();
        let placement = quiet::placement(world).unwrap_or_default();
        for (group, Home { shard, place, head }) in quiet::homes(world) {
            let disk = placement.shard(shard);
            let Some(disk) = disk.and_then(|shard| quiet::home_disk(world, shard)) else {
                continue;
            };
            let entries: Vec<SealedEntry> = quiet::whole_log(world, disk, &place)
                .into_iter()
                .map(|(_, entry)| entry)
                .collect();
            let headers: Vec<EntryHeader> = entries
                .iter()
                .map(|entry| entry.decode_header().unwrap_or_default())
                .collect();
            let messages = headers.iter().map(|header| oracle.texts.message(header));
            let log = Log {
                place,
                head,
                entries,
                messages: messages.collect(),
                headers,
                members: quiet::members(disk, &place),
                member_count: quiet::member_count(disk, &place),
            };
            if logs.insert(group, log).is_some() {
                let finding = format!("{group} is at home in two shards");
                oracle.findings.under("sequence").add(finding);
            }
        }
        Self {
            world,
            book: &oracle.book,
            groups,
            logs,
            findings: oracle.findings.clone(),
            sometimes: &oracle.sometimes,
        }
    }

    /// Runs all checks.
    pub fn check(&mut self) {
        let all = self.findings.clone();
        for (name, check) in CHECKS {
            self.findings = all.under(name);
            check(self);
        }
    }
}

type Check = fn(&End<'_>);

/// The checks at the end of a history.
const CHECKS: &[(&str, Check)] = &[
    ("sequence", sequence::check),
    ("clocks", clocks::check),
    ("committed", committed::check),
    ("order", order::check),
    ("members", members::check),
    ("joins", joins::check),
    ("once", once::check),
    ("timelines", timelines::check),
    ("cursors", cursors::check),
    ("rows", rows::check),
    ("index", index::check),
    ("outsiders", outsiders::check),
    ("slow", slow::check),
    ("money", money::check),
    ("names", names::check),
    ("profiles", profiles::check),
    ("contacts", contacts::check),
    ("links", links::check),
    ("own", own::check),
];
