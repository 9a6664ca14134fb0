//! Brings the keys of a conversation up to date: takes the steps that `Conversation::next` names.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_keys::{
    Change, ChangeKind, Commit, Conversation, Id, Leaf, Listed, Next, Rekey, Step, View,
};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, GiveUpLeaves, GroupKeysValue, RekeyBody};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::sleep;

use super::requests::no_devices_yet;
use super::values::{KeyAccess, KeyChange, KeyChangeKind, KeyState, KeyStatus};
use super::vault::{CHANGES, KNOWN_READERS, READERS, STATE, Writes, name};
use super::{Keyring, ids, users};
use crate::error::Result;

/// Limits for one attempt: `STEPS` is the maximum number of steps, and `REKEYS` the maximum number
/// of accepted rekeys among them.
const STEPS: usize = 100;
const REKEYS: usize = 12;
/// Maximum number of attempts to read a conversation while its list of members lags behind its
/// keys.
const READS: u32 = 8;
/// The step by which a retry delay grows: with each repeated read of the keys and members, and, as
/// the maximum of a random delay, with each race lost against another device.
const PAUSE: Duration = Duration::from_millis(100);
/// Maximum number of changes of the readers that are stored for a conversation.
const CHANGES_KEPT: usize = 500;
/// Maximum size in bytes of a conversation's stored list of known readers. Beyond it, the earliest
/// are forgotten.
const KNOWN_READERS_BYTES: usize = 2_000 * size_of::<Id>();

/// What a sync of a conversation's keys does besides updating them: let members in, or restart the
/// keys.
#[derive(Debug, Default)]
pub(crate) struct SyncOptions {
    pub(crate) let_in: Vec<UserId>,
    pub(crate) restart: bool,
}

/// The state of one attempt to bring a conversation's keys up to date.
struct Run<'a> {
    keyring: &'a Keyring,
    group: GroupId,
    user: UserId,
    view: View,
    /// The home's description of the keys, from which `view` was built.
    keys: GroupKeysValue,
    /// The key number after which the log's rekeys were last read for this view.
    followed: Option<u64>,
    /// The number of rekeys that the home has accepted in this attempt.
    accepted: usize,
    lost_races: u32,
}

impl Keyring {
    /// Brings a conversation's keys up to date so that this device can write, as far as it can
    /// without help from others.
    pub(crate) async fn sync_keys(
        &self,
        group: GroupId,
        options: SyncOptions,
    ) -> Result<KeyStatus> {
        let _lock = self.lock(group).await;
        self.sync_locked(group, options).await
    }

    pub(super) async fn sync_locked(
        &self,
        group: GroupId,
        options: SyncOptions,
    ) -> Result<KeyStatus> {
        if !group.is_encrypted() {
            return Err(Fault::new(Code::Invalid, "this conversation is not encrypted").into());
        }
        if self.key_state() != KeyState::Ready {
            self.refresh().await?;
        }
        let stale_mark = self.stale_mark_of(group);
        let view = View {
            direct: group.is_direct(),
            let_in: options.let_in.iter().map(|user| *user.as_bytes()).collect(),
            restart: options.restart,
            ..View::default()
        };
        let mut run = Run {
            keyring: self,
            group,
            user: self.user()?,
            view,
            keys: GroupKeysValue::default(),
            followed: None,
            accepted: 0,
            lost_races: 0,
        };
        let status = Box::pin(run.take_steps()).await;
        match &status {
            Ok(status) if status.access == KeyAccess::Ready => {
                self.clear_stale_mark(group, stale_mark)
            }
            Ok(status) => self.log(&format!(
                "{group} key {}: {:?}",
                run.keys.number, status.access
            )),
            Err(error) => self.log(&format!("{group} key {}: {error}", run.keys.number)),
        }
        status
    }

    fn key_changes(&self, group: GroupId) -> Vec<KeyChange> {
        let stored = self.vault.get(&name(group, CHANGES));
        stored
            .chunks(KeyChange::BYTES)
            .filter_map(KeyChange::from_bytes)
            .collect()
    }
}

impl Run<'_> {
    async fn take_steps(&mut self) -> Result<KeyStatus> {
        self.read(false).await?;
        for _ in 0..STEPS {
            if self.keyring.key_state() != KeyState::Ready {
                return Ok(self.status(KeyAccess::NoKeys, &[]));
            }
            let next = self.next().await?;
            match next.step {
                Step::NeedRekeys(after) => self.follow(after).await?,
                Step::NeedTree => self.read(true).await?,
                Step::NeedDevices(wanted) => self.read_lists(wanted).await?,
                Step::Send(_) if self.accepted == REKEYS => break,
                Step::Send(rekey) => self.send(rekey).await?,
                Step::Waiting if self.keys.has_leaf(self.user.as_bytes()) => {
                    self.give_up_leaves().await?
                }
                Step::Waiting => return Ok(self.status(KeyAccess::Waiting, &[])),
                Step::Confirm(changed) => return Ok(self.status(KeyAccess::Unconfirmed, &changed)),
                Step::Stuck => return Ok(self.status(KeyAccess::Stuck, &[])),
                Step::Alone => return Ok(self.status(KeyAccess::Alone, &[])),
                Step::Ready => {
                    self.check_let_in(&next.no_room)?;
                    return Ok(self.status(KeyAccess::Ready, &[]));
                }
            }
        }
        Err(Fault::new(Code::Busy, "the keys of this conversation keep changing").into())
    }

    fn log(&self, what: &str) {
        self.keyring
            .log(&format!("{} key {}: {what}", self.group, self.keys.number));
    }

    fn status(&self, access: KeyAccess, unconfirmed: &[Id]) -> KeyStatus {
        let readers = readers_of(&self.keyring.vault.conversation(self.group));
        KeyStatus {
            access,
            readers: users(&readers),
            waiting: users(&self.keys.waiting),
            unconfirmed: users(unconfirmed),
            changes: self.keyring.key_changes(self.group),
        }
    }

    /// Fails, with the reason, if a user who was to be let in still has no leaf in the key tree.
    fn check_let_in(&self, no_room: &[Id]) -> Result<()> {
        let mut wanted = users(&self.view.let_in).into_iter();
        let Some(user) = wanted.find(|user| !self.keys.has_leaf(user.as_bytes())) else {
            return Ok(());
        };
        let (code, why) = if no_room.contains(user.as_bytes()) {
            (
                Code::GroupFull,
                "the conversation has no room for further devices",
            )
        } else if self.view.members.contains(user.as_bytes()) {
            (Code::Forbidden, "they have no device with keys")
        } else {
            (Code::TargetNotFound, "they are no member")
        };
        Err(Fault::new(code, format!("{user} was not let in: {why}")).into())
    }

    /// Reads the conversation's keys and members from its home into `view`. With `with_tree`, also
    /// downloads the key tree.
    async fn read(&mut self, with_tree: bool) -> Result<()> {
        for attempt in 1..=READS {
            let answer = self.keyring.group_keys(self.group, with_tree).await?;
            self.keys = answer.value.unwrap_or_default();
            let Some(members) = self.members().await? else {
                sleep(PAUSE * attempt).await;
                continue;
            };
            let number = self.keys.number;
            let copy = self.keyring.copies(self.group, number, number).await?.pop();
            let (view, tree) = (&mut self.view, answer.tree.unwrap_or_default());
            if view.number != number {
                (view.skip_log, self.followed) = (false, None);
                // The new rekey may come from a device that the cached device lists lack.
                view.lists.clear();
            }
            (view.number, view.members) = (number, members);
            (view.leaves, view.leaving) = (leaves_of(&self.keys), ids(&self.keys.leaving));
            (view.info, view.tree) = (tree.info.to_vec(), tree.tree.to_vec());
            view.check = self.keys.check;
            view.copy = copy.unwrap_or_default().copy.to_vec();
            view.now_ms = self.keyring.parts.expiry.now_ms();
            return Ok(());
        }
        Err(Fault::new(
            Code::Unavailable,
            "somebody has keys who is not in the list of members",
        )
        .into())
    }

    /// Returns the members who have keys or wait for them. `None` if a reader is missing from the
    /// member list that applications show. That list may only be lagging, so the reader is neither
    /// removed from the key tree nor sent a message.
    async fn members(&self) -> Result<Option<Vec<Id>>> {
        let mut members: Vec<Id> = leaves_of(&self.keys).iter().map(|leaf| leaf.user).collect();
        members.dedup();
        members.retain(|user| !self.keys.is_leaving(user));
        if !self.view.direct {
            let shown = self.keyring.members(self.group).await?;
            if !members.iter().all(|user| shown.contains(user)) {
                return Ok(None);
            }
        }
        members.extend(ids(&self.keys.waiting));
        if self.view.direct {
            let belongs =
                |user: UserId| user == self.user || self.group.is_direct_of(&self.user, &user);
            members.retain(|user| UserId::from_slice(user).is_ok_and(belongs));
        }
        Ok(Some(members))
    }

    /// Fetches the signed device lists of these users into `view`.
    async fn read_lists(&mut self, mut wanted: Vec<Id>) -> Result<()> {
        self.log(&format!("reads the devices of {} users", wanted.len()));
        let user = *self.user.as_bytes();
        if wanted.contains(&user) {
            let signed = self.keyring.refresh().await?.signed;
            self.view.lists.push(Listed { user, signed });
            wanted.retain(|other| *other != user);
        }
        let lists = self.keyring.lists(&wanted).await?;
        if lists.len() < wanted.len() {
            return Err(no_devices_yet());
        }
        self.view.lists.extend(lists);
        Ok(())
    }

    /// Decides the next step, and stores the state that it depends on before returning it.
    async fn next(&self) -> Result<Next> {
        let vault = &self.keyring.vault;
        let deciding = vault.change(|device, writes| {
            let mut conversation = vault.conversation(self.group);
            let known = conversation.key();
            let next = conversation.next(device, &self.view)?;
            // An unchanged key may date from before a restore from a backup, and must not overwrite
            // a key obtained from a copy.
            if conversation.key() != known || matches!(next.step, Step::Ready) {
                self.keep_key(&conversation, writes);
            }
            self.keep(
                &conversation,
                shown_changes(&next.changes, self.keys.seq),
                writes,
            );
            Ok(next)
        });
        deciding.await
    }

    /// Fetches the rekeys after the key number `after` from the log, and applies them. If it is
    /// called again with the same number, it gives up on the log and sets `view.skip_log`.
    async fn follow(&mut self, after: u64) -> Result<()> {
        if self.followed.replace(after) == Some(after) {
            self.log(&format!("cannot follow the log after key {after}"));
            self.view.skip_log = true;
            return Ok(());
        }
        let copies = self
            .keyring
            .copies(self.group, after + 1, self.view.number)
            .await?;
        let seqs = copies.iter().map(|copy| copy.seq).collect();
        let rekeys = self.keyring.rekeys(self.group, seqs).await?;
        self.log(&format!(
            "follows {} rekeys after key {after}",
            rekeys.len()
        ));
        let vault = &self.keyring.vault;
        let following = vault.change(|device, writes| {
            let (mut conversation, mut changes) = (vault.conversation(self.group), Vec::new());
            for (seq, rekey) in rekeys {
                let commit = Commit {
                    number: rekey.number,
                    commit: rekey.commit.to_vec(),
                    welcome: rekey.welcome.to_vec(),
                    restart: rekey.restart,
                };
                changes.extend(shown_changes(&conversation.follow(device, &commit), seq));
                if conversation.number() == commit.number {
                    self.keep_key(&conversation, writes);
                }
            }
            self.keep(&conversation, changes, writes);
            Ok(())
        });
        following.await
    }

    fn keep_key(&self, conversation: &Conversation, writes: &mut Writes) {
        if let Some(key) = conversation.key() {
            writes.set_key(self.group, key.number, &key.key);
        }
    }

    fn keep_known_readers(&self, conversation: &Conversation, writes: &mut Writes) {
        let name = name(self.group, KNOWN_READERS);
        let mut known = self.keyring.vault.get(&name).to_vec();
        for reader in conversation.known_readers() {
            if !known.chunks(size_of::<Id>()).any(|known| known == reader) {
                known.extend(reader);
            }
        }
        if !known.is_empty() {
            writes.set(
                name,
                known.split_off(known.len().saturating_sub(KNOWN_READERS_BYTES)),
            );
        }
    }

    /// Stores the conversation's state and its readers, and adds `changes` and any new readers to
    /// the stored history of changes.
    fn keep(&self, conversation: &Conversation, mut changes: Vec<KeyChange>, writes: &mut Writes) {
        writes.set(name(self.group, STATE), conversation.save());
        self.keep_known_readers(conversation, writes);
        let (readers, before) = (
            readers_of(conversation),
            self.keyring.vault.get(&name(self.group, READERS)),
        );
        for user in users(&readers) {
            let is_known = before.is_empty()
                || before
                    .chunks(size_of::<Id>())
                    .any(|known| known == user.as_bytes());
            if !is_known && changes.iter().all(|change| change.user != user) {
                changes.push(KeyChange {
                    kind: KeyChangeKind::Joined,
                    user,
                    behind: self.keys.seq,
                });
            }
        }
        if !readers.is_empty() {
            writes.set(name(self.group, READERS), readers.concat());
        }
        let mut all = self.keyring.key_changes(self.group);
        changes.retain(|change| !all.contains(change));
        all.append(&mut changes);
        while all.len() > CHANGES_KEPT {
            // Drop minor changes first, so that many new devices cannot push the record of a new
            // reader out.
            let is_minor = |change: &KeyChange| {
                matches!(change.kind, KeyChangeKind::NewDevice | KeyChangeKind::Left)
            };
            all.remove(
                all[..CHANGES_KEPT / 2]
                    .iter()
                    .position(is_minor)
                    .unwrap_or(0),
            );
        }
        writes.set(
            name(self.group, CHANGES),
            all.into_iter().flat_map(KeyChange::to_bytes).collect(),
        );
    }

    async fn send(&mut self, rekey: Rekey) -> Result<()> {
        let what = format!(
            "rekeys (adds {}, removes {}, restart: {})",
            rekey.added.len(),
            rekey.removed.len(),
            rekey.restart
        );
        let request = Request::Rekey(request_of(self.group, rekey, self.keys.check));
        if self.race(&what, request).await? {
            self.accepted += 1;
            self.view.restart = false;
        }
        self.read(false).await
    }

    /// Gives up this user's leaves in the key tree, which hold only keys that the user has lost.
    /// Other members then see that the user waits to be let in.
    async fn give_up_leaves(&mut self) -> Result<()> {
        let request = GiveUpLeaves {
            group: self.group.to_bytes(),
            number: self.keys.number,
        };
        self.race("gives up its leaves", Request::GiveUpLeaves(request))
            .await?;
        self.read(false).await
    }

    /// Sends a request that competes with other devices. Returns false, after a random delay, if
    /// another device was first.
    async fn race(&mut self, what: &str, request: Request) -> Result<bool> {
        let answer = self.keyring.call(request).await.map(drop);
        self.log(&format!("{what}: {answer:?}"));
        match answer {
            Err(error) if error.code() == Some(Code::Conflict) => {
                self.lost_races += 1;
                self.view.lists.clear();
                sleep(self.keyring.random_up_to(PAUSE * self.lost_races)).await;
                Ok(false)
            }
            answer => answer.map(|()| true),
        }
    }
}

fn readers_of(conversation: &Conversation) -> Vec<Id> {
    let mut readers: Vec<Id> = conversation
        .readers()
        .iter()
        .map(|leaf| leaf.user)
        .collect();
    readers.sort_unstable();
    readers.dedup();
    readers
}

fn leaves_of(keys: &GroupKeysValue) -> Vec<Leaf> {
    let mut leaves = Vec::new();
    for holder in &keys.holders {
        if let Ok(user) = Id::try_from(&holder.user[..]) {
            leaves.extend(holder.devices.iter().map(|&device| Leaf { user, device }));
        }
    }
    leaves
}

/// Converts changes of the readers into those that applications show after the entry `behind`.
fn shown_changes(changes: &[Change], behind: u64) -> Vec<KeyChange> {
    let line = |change: &Change| {
        let kind = match change.kind {
            ChangeKind::Joined => KeyChangeKind::Joined,
            ChangeKind::Left => KeyChangeKind::Left,
            ChangeKind::NewDevice => KeyChangeKind::NewDevice,
            ChangeKind::NewKeys => KeyChangeKind::NewKeys,
            ChangeKind::Intruder => KeyChangeKind::Intruder,
        };
        Some(KeyChange {
            kind,
            user: UserId::from_slice(&change.user).ok()?,
            behind,
        })
    };
    changes.iter().filter_map(line).collect()
}

fn request_of(group: GroupId, rekey: Rekey, previous_check: u64) -> proto::Rekey {
    let leaf = |leaf: &Leaf| proto::Leaf {
        user: Bytes::copy_from_slice(&leaf.user),
        device: leaf.device,
    };
    let copies = rekey.copies.into_iter().map(|copy| proto::KeyCopy {
        user: Bytes::copy_from_slice(&copy.user),
        history: copy.history,
        copy: copy.copy.into(),
    });
    proto::Rekey {
        group: group.to_bytes(),
        client_msg_id: Bytes::new(),
        body: Some(RekeyBody {
            number: rekey.number,
            commit: rekey.commit.into(),
            welcome: rekey.welcome.into(),
            added: rekey.added.iter().map(leaf).collect(),
            removed: rekey.removed.iter().map(leaf).collect(),
            new_history_key: rekey.new_history_key,
            restart: rekey.restart,
            check: rekey.check,
            previous_check,
        }),
        info: rekey.info.into(),
        tree: rekey.tree.into(),
        copies: copies.collect(),
    }
}
