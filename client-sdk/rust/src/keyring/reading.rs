//! Decrypts entries, and fetches what that needs: copies of the group's keys, and the keys of
//! senders.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use folkmoot_keys::{Device, Error as KeysError, Header, Id, Opened, Sealed, Signer, key_check};
use folkmoot_wire::GroupId;
use folkmoot_wire::limits::keys::COPIES_PAGE;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{
    Content, EncryptedBody, OwnKeyCopy, ReportUnreadable, UnreadableReason,
};
use prost::Message;
use tokio::time::{sleep, timeout};

use super::rekeys::SyncOptions;
use super::requests::no_devices_yet;
use super::values::KeyState;
use super::vault::{KNOWN_READERS, name};
use super::{ASK_FOR_KEYS_EVERY, Keyring, Wait, ids, is_transient, run_uncancellable};
use crate::entry::Entry;
use crate::error::Result;
use crate::keys::Patience;
use crate::unreadable::{SignedWith, Unreadable, cipher_of};

/// Delay before a reader that waits for a missing key asks again.
const RETRY: Duration = Duration::from_secs(2);
/// Maximum number of unreadable entries that one client reports.
const REPORTED_MAX: usize = 10_000;

/// What this device lacks in order to decrypt an entry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Missing {
    Key,
    /// This device has a key with the entry's key number, but it is the wrong one. A cluster
    /// restored from a backup assigns numbers again.
    OtherKey,
    /// The keys of this sender, or the version of the group's key tree that lists them as a reader.
    Sender(Id),
}

/// Records in the entry's header why it cannot be decrypted.
fn mark(entry: &mut Entry, reason: Unreadable) {
    entry.header.cipher = cipher_of(Err(reason));
}

impl Keyring {
    /// Decrypts an entry. Fails with `NotReady` if this device lacks the key.
    pub(super) fn decrypt(
        &self,
        device: &Device,
        entry: &Entry,
    ) -> std::result::Result<Opened, KeysError> {
        let id = |bytes: &[u8]| Id::try_from(bytes).map_err(|_| KeysError::Invalid);
        let received = &entry.header;
        let header = Header {
            group: *entry.group.as_bytes(),
            sender: id(&received.sender)?,
            device: received.device,
            client_msg_id: id(&received.client_msg_id)?,
            kind: received.kind.cast_unsigned(),
            target: received.target,
            thread: received.thread,
            reply_to: received.reply_to,
            mentions: ids(&received.mentions),
            mentions_all: received.mentions_all,
            files: received.files.iter().map(|file| file.to_vec()).collect(),
        };
        let body = EncryptedBody::decode(entry.body.clone()).map_err(|_| KeysError::Invalid)?;
        let sealed = Sealed {
            number: received.key,
            check: 0,
            salt: body.salt.to_vec(),
            sealed: body.r#box.to_vec(),
        };
        let key = self
            .vault
            .key(entry.group, received.key)
            .ok_or(KeysError::NotReady)?;
        device.open(&key, &header, &sealed)
    }

    /// Decrypts an entry in place with the keys that this device has. Returns what is missing, if a
    /// node could supply it. `has_asked_for_sender` says that the sender's keys were just fetched,
    /// so that they no longer count as missing.
    pub(super) fn try_to_open(
        &self,
        entry: &mut Entry,
        has_asked_for_sender: bool,
    ) -> Option<Missing> {
        let before = entry
            .unreadable()
            .filter(|reason| *reason != Unreadable::NotEncrypted)?;
        let device = self.vault.device().ok()?;
        let sender = Id::try_from(&entry.header.sender[..]).unwrap_or_default();
        // The sender may have had no keys when this device last asked.
        let is_unknown = |opened: &Opened| {
            opened.signer == Signer::Unconfirmed && device.contact(sender).is_none()
        };
        let user = self.user().ok()?;
        let is_third = entry.group.is_direct()
            && entry
                .sender()
                .is_none_or(|sender| sender != user && !entry.group.is_direct_of(&user, &sender));
        let is_non_reader = !self.is_known_reader(entry.group, sender);
        let result = match self.decrypt(&device, entry) {
            _ if is_third => Err(Unreadable::Forged),
            Ok(opened) if !has_asked_for_sender && (is_non_reader || is_unknown(&opened)) => {
                Ok(Missing::Sender(sender))
            }
            Ok(opened) if Content::decode(&opened.content[..]).is_ok() => {
                show(entry, opened, is_non_reader);
                return None;
            }
            Err(KeysError::NotReady) => Ok(Missing::Key),
            Err(KeysError::WrongKey) => Ok(Missing::OtherKey),
            Err(KeysError::UnknownSigner) if !has_asked_for_sender => Ok(Missing::Sender(sender)),
            Err(KeysError::UnknownSigner | KeysError::Forged) => Err(Unreadable::Forged),
            _ => Err(Unreadable::Damaged),
        };
        match result {
            Err(reason) => mark(entry, reason),
            Ok(_) if self.key_state() != KeyState::Ready => mark(entry, Unreadable::NoKeys),
            Ok(lack) => {
                if before == Unreadable::NoKeys {
                    mark(entry, Unreadable::KeyPending);
                }
                return Some(lack);
            }
        }
        None
    }

    /// Whether this device knows `user` as a reader of the group. The check is needed because a
    /// node can hand out a key of its own, and write with it from any account that it controls. In
    /// a direct chat, the group's id names both readers.
    fn is_known_reader(&self, group: GroupId, user: Id) -> bool {
        let known = self.vault.get(&name(group, KNOWN_READERS));
        group.is_direct()
            || self.user().is_ok_and(|own| *own.as_bytes() == user)
            || known.chunks(size_of::<Id>()).any(|reader| reader == user)
    }

    /// Brings the group's key tree up to date if one of these users may be a new reader.
    async fn refresh_readers(&self, group: GroupId, users: &[Id]) -> Result<()> {
        let are_known = || users.iter().all(|user| self.is_known_reader(group, *user));
        if are_known() {
            return Ok(());
        }
        match self.sync_keys(group, SyncOptions::default()).await {
            Err(error) if (is_transient(&error) || error.code().is_none()) && !are_known() => {
                Err(error)
            }
            _ => Ok(()),
        }
    }

    /// Tries to decrypt each entry in place. Returns the indexes of the entries that lack
    /// something, with what each lacks.
    fn try_all(&self, entries: &mut [Entry]) -> Vec<(usize, Missing)> {
        let entries = entries.iter_mut().enumerate();
        entries
            .filter_map(|(at, entry)| Some((at, self.try_to_open(entry, false)?)))
            .collect()
    }

    /// Decrypts entries of one group. With `Patience::Endless`, if an entry may become readable
    /// later, also waits up to `ASK_FOR_KEYS_EVERY` for the keys to change, so that the caller can
    /// retry.
    pub(super) async fn open_with(
        self: Arc<Self>,
        entries: Vec<Entry>,
        patience: Patience,
    ) -> Vec<Entry> {
        let mut changes = self.vault.changes();
        let entries = Arc::clone(&self).attempt(entries, patience).await;
        let mut reasons = entries.iter().filter_map(Entry::unreadable);
        if patience == Patience::Endless
            && reasons.any(Unreadable::is_transient)
            && timeout(ASK_FOR_KEYS_EVERY, changes.changed())
                .await
                .is_err()
        {
            self.schedule_refresh();
        }
        entries
    }

    /// Has the background task read the user's own keys now.
    fn schedule_refresh(&self) {
        if let Ok(user) = self.user() {
            self.schedule(user.self_group(), Duration::ZERO);
        }
    }

    /// Decrypts entries of one group, and fetches missing keys for as long as `patience` allows.
    async fn attempt(self: Arc<Self>, mut entries: Vec<Entry>, patience: Patience) -> Vec<Entry> {
        if self.try_all(&mut entries).is_empty() {
            self.report(&entries);
            return entries;
        }
        let group = entries[0].group;
        if patience != Patience::Brief {
            return self.open_with_nodes(group, entries, patience).await;
        }
        if self.is_online() {
            let asking = Arc::clone(&self).open_with_nodes(group, entries.clone(), patience);
            let asking = run_uncancellable(async move { Ok(asking.await) });
            if let Some(Ok(opened)) = self.briefly(Wait::Reading(group), asking).await {
                return opened;
            }
            self.try_all(&mut entries);
        }
        entries
    }

    async fn open_with_nodes(
        self: Arc<Self>,
        group: GroupId,
        mut entries: Vec<Entry>,
        patience: Patience,
    ) -> Vec<Entry> {
        while let Err(error) = Box::pin(self.fetch_and_open(group, &mut entries)).await {
            self.log(&format!("{group}: cannot open yet: {error}"));
            if patience != Patience::Endless
                || !is_transient(&error)
                || self.parts.commands.upgrade().is_none()
            {
                return entries;
            }
            sleep(RETRY).await;
        }
        self.state().given_up_until.remove(&Wait::Reading(group));
        self.report(&entries);
        entries
    }

    async fn fetch_and_open(&self, group: GroupId, entries: &mut [Entry]) -> Result<()> {
        let mut numbers = BTreeSet::new();
        for (at, lack) in self.try_all(entries) {
            if !matches!(lack, Missing::Sender(_)) {
                numbers.insert(entries[at].header.key);
            }
        }
        let unopened = self.fetch_keys(group, &numbers).await?;
        let mut senders: BTreeMap<Id, Vec<usize>> = BTreeMap::new();
        for (at, lack) in self.try_all(entries) {
            let (number, entry) = (entries[at].header.key, &mut entries[at]);
            match lack {
                Missing::Sender(sender) => senders.entry(sender).or_default().push(at),
                _ if unopened.contains(&number) && self.vault.has_key_before(group, number) => {
                    mark(entry, Unreadable::BadKey)
                }
                Missing::Key => mark(entry, Unreadable::BeforeKeys),
                Missing::OtherKey => mark(entry, Unreadable::Damaged),
            }
        }
        let wanted: Vec<Id> = senders.keys().copied().collect();
        if wanted.contains(self.user()?.as_bytes()) {
            self.refresh().await?;
        }
        self.refresh_readers(group, &wanted).await?;
        for (sender, _) in self.fetch_user_keys(&wanted).await? {
            for at in senders.remove(&sender).unwrap_or_default() {
                self.try_to_open(&mut entries[at], true);
            }
        }
        if senders.is_empty() {
            Ok(())
        } else {
            Err(no_devices_yet())
        }
    }

    /// Fetches this user's encrypted copies of the keys with these numbers, and stores the keys.
    /// Returns the numbers of the copies that cannot be decrypted.
    async fn fetch_keys(&self, group: GroupId, numbers: &BTreeSet<u64>) -> Result<Vec<u64>> {
        let (mut copies, mut asked_to) = (Vec::new(), 0);
        for &from in numbers {
            if from > asked_to {
                let end = from.saturating_add(u64::from(COPIES_PAGE) - 1);
                asked_to = numbers.range(..=end).next_back().copied().unwrap_or(from);
                copies.extend(self.copies(group, from, asked_to).await?);
            }
        }
        let (history, known) = (
            self.vault.device()?.status().history,
            self.vault.conversation(group).number(),
        );
        if copies
            .last()
            .is_some_and(|copy| copy.number > known && copy.history < history)
        {
            // Check the group's keys, because somebody may have rekeyed with a device list that
            // includes a device that has since been revoked.
            self.schedule(group, Duration::ZERO);
        }
        copies.retain(|copy| numbers.contains(&copy.number));
        self.open_copies(group, &mut copies).await?;
        if !copies.is_empty() {
            // Another device may have made a new history key.
            self.refresh().await?;
            self.open_copies(group, &mut copies).await?;
        }
        let unopened: Vec<u64> = copies.iter().map(|copy| copy.number).collect();
        if let Some(&last) = unopened.last()
            && (1..last).contains(&self.vault.conversation(group).number())
        {
            // The rekey entries in the log provide these keys too.
            if let Err(error) = self.sync_keys(group, SyncOptions::default()).await
                && is_transient(&error)
            {
                return Err(error);
            }
        }
        Ok(unopened)
    }

    /// Decrypts these copies and stores their keys. Only the copies that cannot be decrypted remain
    /// in `copies`.
    async fn open_copies(&self, group: GroupId, copies: &mut Vec<OwnKeyCopy>) -> Result<()> {
        let opening = self.vault.change(|device, writes| {
            copies.retain(|copy| {
                match device.open_copy(*group.as_bytes(), copy.number, &copy.copy) {
                    Ok(key) if key_check(&key) == copy.check => {
                        writes.set_key(group, copy.number, &key);
                        false
                    }
                    _ => true,
                }
            });
            Ok(())
        });
        opening.await
    }

    /// Reports to the nodes how many messages this device should be able to decrypt but cannot.
    fn report(self: &Arc<Self>, entries: &[Entry]) {
        let mut counts: BTreeMap<i32, u32> = BTreeMap::new();
        for entry in entries {
            let reason = match entry.unreadable() {
                Some(Unreadable::BadKey) => UnreadableReason::NoKey,
                Some(Unreadable::Damaged | Unreadable::NotEncrypted) => UnreadableReason::Damaged,
                Some(Unreadable::Forged) => UnreadableReason::Signature,
                _ => continue,
            };
            let (group, seq) = (entry.group, entry.seq());
            let mut state = self.state();
            if state.reported.len() < REPORTED_MAX && state.reported.insert((group, seq)) {
                drop(state);
                self.log(&format!(
                    "{group} key {}: entry {seq} is unreadable: {reason:?}",
                    entry.header.key
                ));
                *counts.entry(reason.into()).or_default() += 1;
            }
        }
        for (reason, count) in counts {
            let (keyring, request) = (
                Arc::clone(self),
                Request::ReportUnreadable(ReportUnreadable { reason, count }),
            );
            tokio::spawn(async move { keyring.call(request).await.is_ok() });
        }
    }
}

/// Replaces the entry's body with the decrypted content, and records which keys signed it.
/// `is_non_reader` means that the sender is not a known reader of the conversation.
fn show(entry: &mut Entry, opened: Opened, is_non_reader: bool) {
    entry.header.cipher = cipher_of(Ok(match opened.signer {
        _ if is_non_reader => SignedWith::NonReader,
        Signer::Current => SignedWith::Current,
        Signer::Former => SignedWith::Former,
        Signer::Unconfirmed => SignedWith::Unconfirmed,
    }));
    if opened.keep_ms > 0 {
        entry.header.erase_at_ms = entry.hlc().millis().saturating_add(opened.keep_ms);
    }
    entry.body = opened.content.into();
}
