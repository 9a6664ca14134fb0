//! Exports what a legal hold covers: its groups with their expired messages, and each recalled
//! message at its position in the log. Recalled messages come from the copies that holds keep in
//! separate logs, called records.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, ensure};
use folkmoot_actions::holds::{self, HeldCopy};
use folkmoot_wire::proto::{EntryHeader, RetentionHold, SealedEntry};
use folkmoot_wire::{GroupId, expiry};

use super::group::{Entries, Pack, Visit};
use crate::services::{Expired, Lost, Services, patiently, wait};
use crate::zip_output::ZipOutput;

pub(crate) fn write(
    services: &Services,
    zip: &mut ZipOutput,
    hold: &RetentionHold,
) -> anyhow::Result<()> {
    let mut held = Held {
        services,
        hold,
        groups: groups(services, hold)?,
        copies: BTreeMap::new(),
        read_to: BTreeMap::new(),
    };
    held.read_new_copies()?;
    let mut all = held.groups.clone();
    all.extend(held.copies.keys().map(|(group, _)| *group));
    let mut pack = Pack::new(services, zip);
    for group in all {
        match services.group(group)? {
            Some(mut value) => {
                if let Some(user) = group.self_user() {
                    value.name = format!("Only for {user}");
                }
                pack.add(group, value, &mut held)?;
            }
            None => pack.skip("group that does not exist", &group.to_string()),
        }
    }
    let placement = services.cluster_port.placement();
    let mut holds = placement
        .state()
        .retention
        .iter()
        .flat_map(|all| &all.holds);
    ensure!(
        holds.any(|now| now.name == hold.name && now.since_ms == hold.since_ms),
        "the hold has ended during its export"
    );
    pack.finish()
}

fn groups(services: &Services, hold: &RetentionHold) -> anyhow::Result<BTreeSet<GroupId>> {
    let port = &*services.cluster_port;
    let (people, mut groups) = (Vec::from_iter(hold.people()), BTreeSet::new());
    // Do this before any user's list of groups is read: a join leaves its group's outbox once the
    // list has it.
    if hold.is_for_all() || !people.is_empty() {
        groups = wait(patiently(|| port.confirmed_groups(&people)))?;
    }
    groups.extend(wait(patiently(|| holds::groups_of_hold(port, hold)))?);
    if hold.is_for_all() {
        services.each_group(false, |group| {
            groups.insert(group);
            Ok(())
        })?;
        // Direct chats can be found only through the lists of their members.
        services.each_group(true, |own| {
            let user = own.self_user().context("this is no self group")?;
            let listed = wait(patiently(|| holds::groups_of_person(port, user)))?;
            groups.extend(listed.current.into_iter().chain(listed.left));
            Ok(())
        })?;
    }
    Ok(groups)
}

struct Held<'a> {
    services: &'a Services,
    hold: &'a RetentionHold,
    groups: BTreeSet<GroupId>,
    /// Maps the group and seq of an original entry to the record and seq of its held copy.
    copies: BTreeMap<(GroupId, u64), (GroupId, u64)>,
    /// For each record, the seq up to which its entries have been read into `copies`.
    read_to: BTreeMap<GroupId, u64>,
}

impl Held<'_> {
    fn covers(&self, group: GroupId, header: &EntryHeader) -> bool {
        self.groups.contains(&group)
            || self.hold.names(&group)
            || self.hold.users.contains(&header.sender)
    }

    fn read_new_copies(&mut self) -> anyhow::Result<()> {
        let port = &*self.services.cluster_port;
        for record in holds::records(&port.placement()) {
            let head = wait(patiently(|| port.confirmed_head(record)))?.unwrap_or_default();
            let mut after = self.read_to.get(&record).copied().unwrap_or_default();
            while after < head.seq {
                let (copies, end) =
                    wait(patiently(|| holds::copies(port, record, after, head.seq)))?;
                for copy in copies {
                    if self.covers(copy.group, &copy.header) {
                        // Keep the first copy: a later one can lack a file that the recall has
                        // deleted meanwhile.
                        let place = self.copies.entry((copy.group, copy.header.seq));
                        place.or_insert((record, copy.record_seq));
                    }
                }
                after = end;
            }
            self.read_to.insert(record, after);
        }
        Ok(())
    }

    fn read_copy(&self, record: GroupId, seq: u64) -> anyhow::Result<HeldCopy> {
        let port = &*self.services.cluster_port;
        let (mut copies, _) = wait(patiently(|| holds::copies(port, record, seq - 1, seq)))?;
        copies.pop().context("a copy was erased during the export")
    }

    /// Whether `entry` is an erased message or edit for which `copies` has no copy.
    fn lacks_copy(&self, group: GroupId, entry: &SealedEntry) -> bool {
        entry.is_erased()
            && entry.decode_header().is_ok_and(|header| {
                expiry::message_of(&header).is_some()
                    && !self.copies.contains_key(&(group, header.seq))
            })
    }
}

impl Entries for Held<'_> {
    const IS_FOR_HOLD: bool = true;

    fn each(&mut self, group: GroupId, visit: &mut Visit<'_>) -> anyhow::Result<()> {
        let (services, mut next) = (self.services, 0);
        services.each_page(group, 0, Expired::Shown, Lost::Replaced, |page| {
            // The message may have been recalled since the export began.
            if page.iter().any(|entry| self.lacks_copy(group, entry)) {
                self.read_new_copies()?;
            }
            for &entry in page {
                let header = entry.decode_header()?;
                // Visit the copies up to this entry. Those before the log's first entry are copies
                // of deleted entries.
                let end = header.seq + u64::from(entry.is_erased());
                for (_, (record, seq)) in self.copies.range((group, next.min(end))..(group, end)) {
                    let copy = self.read_copy(*record, *seq)?;
                    visit(
                        &copy.header,
                        &copy.original,
                        Some((*record, &copy.evidence)),
                    )?;
                }
                if self.covers(group, &header) || header.is_lost() {
                    visit(&header, entry, None)?;
                }
                next = header.seq + 1;
            }
            Ok(())
        })?;
        Ok(())
    }
}
