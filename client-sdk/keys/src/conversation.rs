//! The keys of one conversation on one device. Only writing needs them: readers have the copies.

mod next;
mod rekey;

use std::fmt;

use crate::codec::{Id, Key, add_missing, keep_last, pack, records, unpack};
use crate::credential::Leaf;
use crate::crypto::{hash, key_check};
use crate::device::Device;
use crate::error::{Error, Result};
use crate::mls::{Applied, Epoch, Member};
use crate::sealing::{Header, Sealed};
use crate::steps::{Change, ChangeKind, Commit};

/// Readers that a conversation remembers. Beyond it, the earliest is forgotten.
const KNOWN_READERS: usize = 2_000;

records! {
    #[derive(Copy)]
    pub struct GroupKey {
        pub number: u64,
        pub key: Key,
        pub check: u64,
    }

    /// An own rekey that the home may have accepted.
    struct Pending {
        commit_hash: Key,
        epoch: Epoch,
        /// The users whose leaves it adds, or the members in a tree that this device has not followed.
        added: Vec<Id>,
    }

    /// Store it after each call that changes it, before sending anything.
    #[derive(Default)]
    pub struct Conversation {
        group: Id,
        /// The last one that this device was part of.
        epoch: Option<Epoch>,
        /// The rekey after `epoch` cannot be applied.
        cut_off: bool,
        pending: Option<Pending>,
        /// The number and the welcome of the last rekey that was seen and not applied.
        unapplied: (u64, Vec<u8>),
        /// Users and identity keys in the tree that no member has let in.
        intruders: Vec<(Id, Key)>,
        /// The users who did not fit into this device's last rekey.
        invited: Vec<Id>,
        /// The users whose lists of devices were not read since their leaves were added. Whoever
        /// added them may have used a list with a device that was ended in the meantime.
        unchecked: Vec<Id>,
        known_readers: Vec<Id>,
        /// The generation of the own keys for which `epoch` has passed all checks.
        checked: Option<u64>,
    }
}

impl fmt::Debug for GroupKey {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("GroupKey")
            .field("number", &self.number)
            .finish_non_exhaustive()
    }
}

impl fmt::Debug for Conversation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Conversation")
            .field("number", &self.number())
            .finish_non_exhaustive()
    }
}

impl Conversation {
    #[must_use]
    pub fn new(group: Id) -> Self {
        Self {
            group,
            ..Self::default()
        }
    }

    /// # Errors
    /// `Damaged`: take a new one, which enters the tree again.
    pub fn load(saved: &[u8]) -> Result<Self> {
        unpack(saved).ok_or(Error::Damaged)
    }

    /// The bytes contain secret keys.
    #[must_use]
    pub fn save(&self) -> Vec<u8> {
        pack(self)
    }

    /// The number of [`Self::key`], or 0.
    #[must_use]
    pub fn number(&self) -> u64 {
        self.epoch.as_ref().map_or(0, |epoch| epoch.number)
    }

    /// The last key that this device has from MLS.
    #[must_use]
    pub fn key(&self) -> Option<GroupKey> {
        let Epoch { number, key, .. } = self.epoch.as_ref()?;
        Some(GroupKey {
            number: *number,
            key: key.0,
            check: key_check(&key.0),
        })
    }

    /// The devices that share that key.
    #[must_use]
    pub fn readers(&self) -> Vec<Leaf> {
        leaves(self.members())
    }

    /// The users whom this device has seen in a tree as members. A node can make a copy of a
    /// key of its own, so the messages of anybody else may be from the node.
    #[must_use]
    pub fn known_readers(&self) -> &[Id] {
        &self.known_readers
    }

    /// Takes a rekey from the log, in any order. [`Self::next`] handles one that does not apply.
    pub fn follow(&mut self, device: &Device, rekey: &Commit) -> Vec<Change> {
        let is_own = |pending: &mut Pending| {
            pending.epoch.number == rekey.number
                && pending.commit_hash == hash("commit", &rekey.commit)
        };
        if let Some(pending) = self.pending.take_if(is_own) {
            return self.advance(pending.epoch, pending.added);
        }
        if rekey.number <= self.number() {
            return Vec::new();
        }
        self.checked = None;
        if let Some(epoch) = self
            .epoch
            .as_ref()
            .filter(|epoch| epoch.number == rekey.number - 1)
        {
            let own = device.own().ok().filter(|_| !rekey.restart);
            let applied =
                own.and_then(|own| device.mls(own).apply(self.group, epoch, &rekey.commit).ok());
            if let Some(Applied {
                epoch: next,
                author,
                added,
            }) = applied
            {
                let known: Vec<_> = owners(&epoch.members).collect();
                if !known.contains(&author.owner()) || self.intruders.contains(&author.owner()) {
                    add_missing(
                        &mut self.intruders,
                        owners(&next.members).filter(|owner| !known.contains(owner)),
                    );
                }
                return self.advance(next, added);
            }
            self.cut_off = true;
        }
        self.unapplied = (rekey.number, rekey.welcome.clone());
        Vec::new()
    }

    /// Signs and encrypts a message. `keep_ms` is its timer, or 0.
    ///
    /// # Errors
    /// `NotReady`: call [`Self::next`]. `NoKeys`, `TooLong`. `Invalid`: the header names another
    /// conversation or sender.
    pub fn seal(
        &self,
        device: &Device,
        header: &Header,
        content: &[u8],
        keep_ms: u64,
    ) -> Result<Sealed> {
        let user = device.own()?.list.user;
        if (header.group, header.sender) != (self.group, user) {
            return Err(Error::Invalid);
        }
        let is_ready = self.checked == Some(device.generation())
            && owners(self.members())
                .all(|owner| owner.0 == user || device.contacts().trust(owner));
        let epoch = self
            .epoch
            .as_ref()
            .filter(|_| is_ready)
            .ok_or(Error::NotReady)?;
        device.seal(epoch.number, &epoch.key.0, header, content, keep_ms)
    }

    fn members(&self) -> &[Member] {
        self.epoch.as_ref().map_or(&[], |epoch| &epoch.members)
    }

    fn advance(&mut self, next: Epoch, added: Vec<Id>) -> Vec<Change> {
        self.intruders
            .retain(|intruder| owners(&next.members).any(|owner| owner == *intruder));
        let changes = if self.epoch.is_some() {
            self.changes(&next.members)
        } else {
            Vec::new()
        };
        self.invited.retain(|user| !has_user(&next.members, *user));
        let admitted = owners(&next.members)
            .filter(|owner| added.contains(&owner.0) && !self.intruders.contains(owner));
        self.know(admitted.map(|owner| owner.0).collect());
        add_missing(&mut self.unchecked, added);
        self.unchecked.retain(|user| has_user(&next.members, *user));
        self.epoch = Some(next);
        self.cut_off = false;
        self.pending = None;
        self.unapplied = (0, Vec::new());
        self.checked = None;
        changes
    }

    fn know(&mut self, readers: Vec<Id>) {
        add_missing(&mut self.known_readers, readers);
        keep_last(&mut self.known_readers, KNOWN_READERS);
    }

    fn changes(&self, after: &[Member]) -> Vec<Change> {
        let before = self.members();
        let came = after.iter().filter_map(|member| {
            let (user, identity) = member.credential.owner();
            let earlier = || {
                before
                    .iter()
                    .filter(|old| old.credential.owner() == (user, identity))
            };
            let kind = if earlier().any(|old| old.device_key == member.device_key) {
                return None;
            } else if self.intruders.contains(&(user, identity)) {
                ChangeKind::Intruder
            } else if earlier().next().is_some() {
                ChangeKind::NewDevice
            } else if has_user(before, user) {
                ChangeKind::NewKeys
            } else {
                ChangeKind::Joined
            };
            Some(Change { kind, user })
        });
        let went = owners(before)
            .filter(|(user, _)| !has_user(after, *user))
            .map(|(user, _)| Change {
                kind: ChangeKind::Left,
                user,
            });
        let mut changes = Vec::new();
        add_missing(&mut changes, came.chain(went));
        changes
    }
}

fn leaves(members: &[Member]) -> Vec<Leaf> {
    members
        .iter()
        .map(|member| member.credential.leaf)
        .collect()
}

fn owners(members: &[Member]) -> impl Iterator<Item = (Id, Key)> {
    members.iter().map(|member| member.credential.owner())
}

fn users(members: &[Member]) -> Vec<Id> {
    owners(members).map(|owner| owner.0).collect()
}

fn has_user(members: &[Member], user: Id) -> bool {
    owners(members).any(|owner| owner.0 == user)
}
