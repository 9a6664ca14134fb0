//! Finds the users who lose access to a group by a push, and the seq at which they do.

use std::collections::BTreeMap;

use folkmoot_wire::proto::{
    EntryHeader, GroupValue, Kind, MemberAuthority, MemberStatus, MemberValue, Row, SealedEntry,
    Tombstone, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, UserId, without};

use folkmoot_ports::{refusal, removed_user};

/// The version of a membership, in the order of the member rows: the seq of an entry, and
/// then `quiet`, which counts the rows that were written without an entry.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) struct MemberVersion {
    seq: u64,
    quiet: u64,
}

impl MemberVersion {
    pub(crate) fn of(authority: &MemberAuthority) -> Self {
        Self {
            seq: authority.seq,
            quiet: authority.quiet,
        }
    }

    /// The version of the group's row, which is ordered in the same way as those of member rows.
    pub(super) fn of_group(value: &GroupValue) -> Self {
        Self {
            seq: value.seq,
            quiet: value.quiet,
        }
    }
}

/// The end of a membership.
#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Revocation {
    /// Ends the memberships before this version. A user who came back later stays a member.
    at: MemberVersion,
    /// The reason that the client receives.
    pub(super) code: Code,
}

impl Revocation {
    /// The last seq that the user may see.
    pub(super) fn seq(&self) -> u64 {
        self.at.seq
    }

    /// Whether this revocation is newer than the membership at version `member`, and so ends it.
    pub(super) fn ends(&self, member: MemberVersion) -> bool {
        self.at > member
    }

    pub(super) fn later(self, other: Self) -> Self {
        if other.at > self.at { other } else { self }
    }
}

/// The changes of access in one push.
#[derive(Debug, Default)]
pub(super) struct Revocations {
    /// The revocations for each user, in order.
    pub(super) revoked: BTreeMap<UserId, Vec<Revocation>>,
    /// The first seq that each new member may see, and the version of the row that says so.
    pub(super) visible_from: BTreeMap<UserId, (u64, MemberVersion)>,
    /// The versions of the group's row at which the group admits no watchers.
    pub(super) closed: Vec<MemberVersion>,
}

impl Revocations {
    /// Finds the changes of access in a push. An entry that removes a member counts even if the
    /// push lacks the member's row, because rows may arrive separately. The tombstone of a member
    /// row counts too: the user is no longer a member.
    pub(super) fn of(entries: &[(u64, SealedEntry)], rows: &[Row], deleted: &[Tombstone]) -> Self {
        let mut all = Self::default();
        for row in deleted {
            if let Ok(RowKey::Member(user)) = RowKey::from_slice(&row.key) {
                // One version after the deleted row: that row may still say that its user is
                // a member.
                let quiet = row.quiet.saturating_add(1);
                let at = MemberVersion {
                    seq: row.seq,
                    quiet,
                };
                all.revoke(user, at, Code::NotFound);
            }
        }
        for (seq, entry) in entries {
            // Nearly all entries are messages, which remove nobody.
            if entry.kind() != Kind::Message
                && let Ok(header) = entry.decode_header()
            {
                all.read_entry(*seq, &header);
            }
        }
        let from = entries.first().map_or(0, |(seq, _)| *seq);
        for row in rows {
            if let (Ok(RowKey::Member(user)), Some(row::Value::Member(value))) =
                (RowKey::from_slice(&row.key), &row.value)
            {
                all.read_member(user, value, from);
            }
        }
        all
    }

    /// Adds the points in a push at which the group stops admitting watchers. An entry counts even
    /// if the push lacks the group's row.
    pub(super) fn read_for_watchers(&mut self, entries: &[(u64, SealedEntry)], rows: &[Row]) {
        for (seq, entry) in entries {
            if entry.ends_watching() {
                self.closed.push(MemberVersion {
                    seq: *seq,
                    quiet: 0,
                });
            }
        }
        for row in rows {
            if let Some(row::Value::Group(value)) = &row.value
                && !value.admits_watchers()
            {
                self.closed.push(MemberVersion::of_group(value));
            }
        }
    }

    pub(super) fn is_empty(&self) -> bool {
        self.revoked.is_empty() && self.visible_from.is_empty() && self.closed.is_empty()
    }

    fn read_entry(&mut self, seq: u64, header: &EntryHeader) {
        if let Some((user, code)) = removed_user(header) {
            self.revoke(user, MemberVersion { seq, quiet: 0 }, code);
        }
    }

    /// Records the change of access in a member row. `from` is the first seq of the push, or 0.
    fn read_member(&mut self, user: UserId, value: &MemberValue, from: u64) {
        let authority = value.authority.unwrap_or_default();
        match authority.status() {
            // A user who joined without an entry has no active session in this group yet. A
            // user who has only sent a message sees the same entries as before.
            MemberStatus::Member if authority.quiet > 0 || authority.only_posted(from) => {}
            MemberStatus::Member => {
                let version = MemberVersion::of(&authority);
                self.visible_from
                    .insert(user, (authority.visible_from, version));
            }
            status => self.revoke(user, MemberVersion::of(&authority), refusal(status)),
        }
    }

    fn revoke(&mut self, user: UserId, at: MemberVersion, code: Code) {
        without!(CutAtEdge => { return; });
        let known = self.revoked.entry(user).or_default();
        // Insert after equal versions: an entry is read before its row, and the entry's code takes
        // precedence.
        let place = known.partition_point(|other| other.at <= at);
        known.insert(place, Revocation { at, code });
    }

    /// The first revocation that ends this membership.
    pub(super) fn first(&self, user: &UserId, member: MemberVersion) -> Option<Revocation> {
        let revoked = self.revoked.get(user)?;
        revoked.iter().find(|one| one.ends(member)).copied()
    }

    /// The first revocation for a watcher who was admitted at these versions of their own member
    /// row and of the group's row. The end of an earlier membership does not count.
    pub(super) fn first_for_watcher(
        &self,
        user: &UserId,
        member: MemberVersion,
        group: MemberVersion,
    ) -> Option<Revocation> {
        let own = self.revoked.get(user).into_iter().flatten().copied();
        let bans = own.filter(|one| one.code == Code::Banned && one.ends(member));
        let code = Code::NotFound;
        let closings = self.closed.iter().map(|&at| Revocation { at, code });
        let closings = closings.filter(|one| one.ends(group));
        bans.chain(closings).min_by_key(|one| one.at)
    }

    /// The last revocation of a user.
    pub(super) fn last(&self, user: &UserId) -> Option<Revocation> {
        self.revoked.get(user)?.last().copied()
    }
}
