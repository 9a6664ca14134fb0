//! Reads what a legal hold covers: its groups, and the copies of recalled messages.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_ports::ReadPort;
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{
    EntryHeader, Evidence, Retention, RetentionHold, Row, SealedEntry, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::evidence::{self, evidence_of, unreadable};
use crate::rows::for_each_row;

/// The groups of a person, according to the list in their self group.
#[derive(Debug, Default)]
pub struct GroupsOfPerson {
    pub current: BTreeSet<GroupId>,
    /// The groups that the person has left. They may have joined some of them again.
    pub left: BTreeSet<GroupId>,
}

/// Reads the list of a person's groups.
///
/// # Errors
/// When the home of the person does not answer.
pub async fn groups_of_person(
    cluster_port: &dyn ReadPort,
    user: UserId,
) -> Result<GroupsOfPerson, Fault> {
    let (own, mut groups) = (user.self_group(), GroupsOfPerson::default());
    // Confirm that the home is reachable. Otherwise a stale replica would answer.
    if cluster_port.confirmed_head(own).await?.is_none() {
        return Ok(groups);
    }
    for kind in [RowKind::Listed, RowKind::Departure] {
        let add = |row: Row| {
            if let Ok(RowKey::Listed(group) | RowKey::Departure(group)) =
                RowKey::from_slice(&row.key)
            {
                match row.value {
                    Some(row::Value::Listed(value)) if value.listed => groups.current.insert(group),
                    _ => groups.left.insert(group),
                };
            }
        };
        for_each_row(cluster_port, own, kind, add).await?;
    }
    Ok(groups)
}

/// The groups that the people of a hold have left, for [`RetentionHold::left_groups`].
///
/// # Errors
/// As [`groups_of_person`].
pub async fn left_groups(
    cluster_port: &dyn ReadPort,
    hold: &RetentionHold,
) -> Result<Vec<Bytes>, Fault> {
    let mut left = BTreeSet::new();
    for user in Vec::from_iter(hold.people()) {
        left.extend(groups_of_person(cluster_port, user).await?.left);
    }
    Ok(left.into_iter().map(|group| group.to_bytes()).collect())
}

/// The groups that a hold names, and the groups of the people that it names. Empty for a hold on
/// all groups.
///
/// # Errors
/// As [`groups_of_person`].
pub async fn groups_of_hold(
    cluster_port: &dyn ReadPort,
    hold: &RetentionHold,
) -> Result<BTreeSet<GroupId>, Fault> {
    let mut groups = BTreeSet::new();
    for id in hold.groups.iter().chain(&hold.left_groups) {
        groups.extend(GroupId::from_slice(id));
    }
    for user in Vec::from_iter(hold.people()) {
        let GroupsOfPerson { current, left } = groups_of_person(cluster_port, user).await?;
        groups.extend(current.into_iter().chain(left).chain([user.self_group()]));
    }
    Ok(groups)
}

/// The ids of the records (logs without members) that store the copies of recalled messages under a
/// legal hold, one for each region.
#[must_use]
pub fn records(placement: &Placement) -> BTreeSet<GroupId> {
    let regions = placement.shards().map(|shard| shard.region);
    regions.map(GroupId::held_copies).collect()
}

/// One version of a recalled message: the message itself, or an edit.
#[derive(Debug, Clone)]
pub struct HeldCopy {
    /// The seq of this copy's entry in the record.
    pub record_seq: u64,
    /// The group of the original.
    pub group: GroupId,
    /// The header of the original.
    pub header: EntryHeader,
    pub original: SealedEntry,
    /// Lists the copies of the message's files.
    pub evidence: Evidence,
}

impl HeldCopy {
    fn of(record_seq: u64, entry: &SealedEntry) -> Option<Self> {
        let mut evidence = evidence_of(entry)?;
        let original = evidence.versions.pop()?;
        Some(Self {
            record_seq,
            group: GroupId::from_slice(&evidence.group).ok()?,
            header: original.decode_header().ok()?,
            original,
            evidence,
        })
    }
}

/// Reads a page of the entries `after + 1..=last` of a record. Returns its copies, and the seq at
/// which it ends. A message can have several copies.
///
/// # Errors
/// When no node that has the entries answers, or a copy is damaged.
pub async fn copies(
    cluster_port: &dyn ReadPort,
    record: GroupId,
    after: u64,
    last: u64,
) -> Result<(Vec<HeldCopy>, u64), Fault> {
    let (entries, end) = evidence::page(cluster_port, record, after, last).await?;
    let mut found = Vec::new();
    for (seq, entry) in entries {
        found.push(HeldCopy::of(seq, &entry).ok_or_else(|| unreadable(record, seq))?);
    }
    Ok((found, end))
}

/// Decides which copies of recalled messages the legal holds cover.
#[derive(Debug, Default)]
pub struct Coverage {
    pub retention: Retention,
    /// The groups that are known so far to be covered: a cache of the results of
    /// [`groups_of_hold`].
    listed: BTreeSet<GroupId>,
}

impl Coverage {
    /// Creates the coverage of the holds in these retention settings.
    #[must_use]
    pub fn new(retention: Retention) -> Self {
        Self {
            retention,
            listed: BTreeSet::new(),
        }
    }

    /// Returns the copies that no hold covers.
    ///
    /// # Errors
    /// When the home of a group or of a held person does not answer.
    pub async fn uncovered(
        &mut self,
        port: &dyn ReadPort,
        copies: Vec<HeldCopy>,
    ) -> Result<Vec<HeldCopy>, Fault> {
        let (mut uncovered, mut groups) = (Vec::new(), BTreeMap::new());
        for copy in copies {
            let holds = &self.retention.holds;
            if holds
                .iter()
                .any(|hold| hold.names(&copy.group) || hold.users.contains(&copy.header.sender))
            {
                continue;
            }
            let is_held = match groups.entry(copy.group) {
                Entry::Occupied(known) => *known.get(),
                Entry::Vacant(new) => *new.insert(self.has_held_person(port, copy.group).await?),
            };
            if !is_held {
                uncovered.push(copy);
            }
        }
        Ok(uncovered)
    }

    /// Whether a person under a hold is or was a member of the group.
    async fn has_held_person(
        &mut self,
        port: &dyn ReadPort,
        group: GroupId,
    ) -> Result<bool, Fault> {
        let people: BTreeSet<_> = self.retention.held_people().collect();
        if people.is_empty() {
            return Ok(false);
        }
        if self.listed.contains(&group) {
            return Ok(true);
        }
        // A person's list of groups and a group's member rows can each lag behind, so check both.
        for hold in &self.retention.holds {
            self.listed.extend(groups_of_hold(port, hold).await?);
        }
        if self.listed.contains(&group) {
            return Ok(true);
        }
        port.confirmed_head(group).await?;
        for user in people {
            if port
                .row_at_home(group, RowKey::Member(user))
                .await?
                .is_some()
            {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
