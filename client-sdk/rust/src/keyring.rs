//! The encryption keys of a client. `folkmoot-keys` makes the decisions; this module does the
//! storing and sending.
//!
//! Each call that locks or writes runs in its own task, so that no caller can cancel it halfway.
//! Locks are taken in this order: a group, the self group, the vault.

mod devices;
mod reading;
mod rekeys;
mod requests;
mod shown;
mod upkeep;
pub(crate) mod values;
mod vault;
mod writing;

use std::collections::{BTreeMap, BTreeSet, VecDeque};
use std::fmt;
use std::sync::{Arc, MutexGuard};
use std::time::Duration;

use base64::Engine;
use base64::engine::general_purpose::STANDARD;
use bytes::Bytes;
use folkmoot_keys::{Device, Error as KeysError, Id, Key};
use folkmoot_wire::proto::{EncryptionMode, Send as SendRequest};
use folkmoot_wire::{Code, DeviceId, Fault, GroupId, UserId, limits, text};
use rand::RngExt;
use rand::rngs::StdRng;
use tokio::sync::{Notify, OwnedMutexGuard, Semaphore, broadcast, mpsc, watch};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use crate::commands::Command;
use crate::core::outbox::LocalId;
use crate::core::reactions::ResponseKeys;
use crate::core::versions::Version;
use crate::entry::Entry;
use crate::error::{ClientError, Result};
use crate::expiry::Expiry;
use crate::keys::{KeyNews, Keys, Patience, Showing};
use crate::mutex::Mutex;
use crate::open_groups::RowChange;
use crate::store::{Archive, Identity, KeyStore};
use crate::unreadable::Unreadable;
pub(crate) use rekeys::SyncOptions;
use shown::Shown;
use vault::Vault;

/// Maximum number of concurrent calls for keys. Key checks before sending a message have a separate
/// limit of the same size. The remaining calls stay free for the application.
const CALLS: usize = 16;
/// Maximum number of key events that a client remembers.
const EVENTS: usize = 200;
/// How long a reader or a writer waits for a response that it can do without.
const SHORT_WAIT: Duration = Duration::from_secs(3);
/// After a wait has timed out at `SHORT_WAIT`, waits for the same thing are skipped for this long.
const SKIP_WAITS_FOR: Duration = Duration::from_secs(10);
/// The reduced timeout for a key check before sending, which applies for `SKIP_WAITS_FOR` after
/// such a check has timed out. The check is not skipped, because the group's home may be back.
const WRITER_WAIT: Duration = Duration::from_millis(700);
/// Interval at which a device that waits for its keys asks for them, because it can miss the node's
/// push.
pub(crate) const ASK_FOR_KEYS_EVERY: Duration = Duration::from_secs(5);
/// Maximum random delay before a device checks a group's changed keys, so that the devices do not
/// all act at once.
const SPREAD: Duration = Duration::from_secs(5);

/// The parts of the client that the keyring uses.
pub(crate) struct Parts {
    /// The name of this device.
    pub(crate) name: String,
    pub(crate) device: DeviceId,
    /// Sends commands to the client. It is weak, so that it does not keep the client alive.
    pub(crate) commands: mpsc::WeakSender<Command>,
    /// Used only to read the cluster's time. The device's clock is never used.
    pub(crate) expiry: Arc<Expiry>,
    /// Announces groups whose row in the list of conversations is outdated.
    pub(crate) changed: broadcast::Sender<RowChange>,
}

/// Holds this device's keys, keeps them current, and encrypts and decrypts with them.
pub(crate) struct Keyring {
    parts: Parts,
    vault: Vault,
    rng: Mutex<StdRng>,
    state: Mutex<State>,
    calls: Semaphore,
    /// Limits the concurrent key checks before sending, separately from `calls`.
    send_checks: Semaphore,
    /// Wakes the background task that maintains the keys.
    work: Notify,
}

/// Identifies a wait with a short timeout; see `Keyring::briefly`.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Wait {
    OwnKeys,
    Reading(GroupId),
    Writing(GroupId),
}

#[derive(Default)]
struct State {
    user: Option<UserId>,
    mode: EncryptionMode,
    is_online: bool,
    /// Whether the nodes store keys for this user, even invalid ones.
    has_rows: bool,
    /// Whether the nodes know which sign-in session of the account this device uses.
    is_tied: bool,
    /// The groups whose keys may be outdated and must be read again before the next message, each
    /// with the number of the notification that said so. Here and in the following fields, the self
    /// group stands for the user's own keys.
    stale_marks: BTreeMap<GroupId, u64>,
    /// Counts the notifications, to number the values in `stale_marks`.
    news: u64,
    /// When the background task next checks each group.
    due: BTreeMap<GroupId, Instant>,
    locks: BTreeMap<GroupId, Arc<tokio::sync::Mutex<()>>>,
    /// The waits that have timed out recently, and until when `Keyring::briefly` cuts them short.
    given_up_until: BTreeMap<Wait, Instant>,
    /// The unreadable entries that were already reported to the nodes.
    reported: BTreeSet<(GroupId, u64)>,
    events: VecDeque<String>,
    shown: Shown,
}

impl fmt::Debug for Keyring {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_struct("Keyring").finish_non_exhaustive()
    }
}

impl Keyring {
    pub(crate) async fn load(
        parts: Parts,
        store: Option<Arc<dyn KeyStore>>,
        archive: Option<Arc<dyn Archive>>,
        identity: Option<Identity>,
        mut rng: StdRng,
    ) -> Result<Arc<Self>> {
        let store = store.ok_or_else(|| ClientError::Config("this local store cannot keep keys: use a `SqliteStore` for encrypted conversations".into()))?;
        let vault = Vault::load(store, rng.random()).await?;
        match (vault.device(), archive) {
            (Ok(device), _) if device.leaf().device != parts.device.0 => {
                let what = "the local store has the keys of another device: leave `device` out, or use another store";
                return Err(ClientError::Config(what.into()));
            }
            // Drop the cached contacts: while the device had no keyring, the edges left out
            // invitations to encrypted groups.
            (Err(_), Some(archive)) => {
                archive.keep_contacts(folkmoot_wire::proto::Contacts::default())
            }
            _ => {}
        }
        let keyring = Self {
            parts,
            vault,
            rng: Mutex::from(rng),
            state: Mutex::default(),
            calls: Semaphore::new(CALLS),
            send_checks: Semaphore::new(CALLS),
            work: Notify::new(),
        };
        if let Some(identity) = identity {
            keyring.belongs_to(identity.user);
        }
        Ok(Arc::new(keyring))
    }

    /// Sets the user of this keyring, and creates this device's key state if the vault has none.
    fn belongs_to(&self, user: UserId) {
        self.state().user = Some(user);
        let (user, device) = (*user.as_bytes(), self.parts.device.0);
        let new = || Device::new(user, device, self.rng.lock().random());
        self.vault.begin(new);
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.state.lock()
    }

    /// The user's id. It is always known by the time that the application has a client.
    fn user(&self) -> Result<UserId> {
        self.state().user.ok_or(ClientError::Closed)
    }

    pub(crate) fn mode(&self) -> EncryptionMode {
        self.state().mode
    }

    pub(crate) fn is_online(&self) -> bool {
        self.state().is_online
    }

    pub(crate) fn events(&self) -> Vec<String> {
        self.state().events.iter().cloned().collect()
    }

    /// Records a key event for bug reports. The text must contain no key and no user content.
    fn log(&self, event: &str) {
        tracing::debug!(event, "keys");
        let line = format!("{} {event}", self.parts.expiry.now_ms());
        let mut state = self.state();
        if state.events.len() == EVENTS {
            state.events.pop_front();
        }
        state.events.push_back(line);
    }

    async fn lock(&self, group: GroupId) -> OwnedMutexGuard<()> {
        let lock = {
            let mut state = self.state();
            state.locks.retain(|_, lock| Arc::strong_count(lock) > 1);
            Arc::clone(state.locks.entry(group).or_default())
        };
        lock.lock_owned().await
    }

    fn random_up_to(&self, time: Duration) -> Duration {
        time.mul_f64(self.rng.lock().random())
    }

    fn mark_keys_stale(&self, group: GroupId) {
        let mut state = self.state();
        state.news += 1;
        let news = state.news;
        state.stale_marks.insert(group, news);
    }

    /// The number of the last notification that made the group's keys outdated. `None` if they
    /// count as current.
    fn stale_mark_of(&self, group: GroupId) -> Option<u64> {
        self.state().stale_marks.get(&group).copied()
    }

    /// Marks a group's keys as current, unless a notification newer than `stale_mark` has arrived.
    fn clear_stale_mark(&self, group: GroupId, stale_mark: Option<u64>) {
        let mut state = self.state();
        if state.stale_marks.get(&group).copied() == stale_mark {
            state.stale_marks.remove(&group);
        }
    }

    fn has_given_up(&self, wait: Wait) -> bool {
        let (mut state, now) = (self.state(), Instant::now());
        state.given_up_until.retain(|_, until| *until > now);
        state.given_up_until.contains_key(&wait)
    }

    /// Runs `work` with a short timeout. Returns `None` if it times out, or is skipped because the
    /// same wait timed out a moment ago.
    async fn briefly<T>(&self, wait: Wait, work: impl Future<Output = T>) -> Option<T> {
        if self.has_given_up(wait) {
            return match wait {
                Wait::Writing(_) => timeout(WRITER_WAIT, work).await.ok(),
                Wait::OwnKeys | Wait::Reading(_) => None,
            };
        }
        let done = timeout(SHORT_WAIT, work).await.ok();
        if done.is_none() {
            self.state()
                .given_up_until
                .insert(wait, Instant::now() + SKIP_WAITS_FOR);
        }
        done
    }

    /// Returns the key and the `client_msg_id` of a message that was decrypted.
    fn key_of(&self, message: &Entry) -> Option<(Key, Id)> {
        message.signed_with()?;
        let key = self.vault.key(message.group, message.header.key)?;
        Some((key, *message.client_msg_id()?.as_bytes()))
    }
}

/// Runs `work` to completion in its own task, even if the caller stops waiting.
pub(crate) async fn run_uncancellable<T: Send + 'static>(
    work: impl Future<Output = Result<T>> + Send + 'static,
) -> Result<T> {
    tokio::spawn(work).await.unwrap_or(Err(ClientError::Closed))
}

impl From<KeysError> for ClientError {
    fn from(error: KeysError) -> Self {
        let code = match error {
            KeysError::NoKeys | KeysError::WrongRecoveryKey | KeysError::OtherUser => {
                Code::Forbidden
            }
            KeysError::HasKeys => Code::AlreadyExists,
            KeysError::RefreshFirst | KeysError::NotReady => Code::Busy,
            KeysError::TooManyDevices | KeysError::TooLong => Code::TooLarge,
            KeysError::UnknownDevice => Code::TargetNotFound,
            KeysError::OtherNumber => Code::Conflict,
            _ => Code::Invalid,
        };
        Fault::new(code, error.to_string()).into()
    }
}

/// Whether a retry may succeed without any action by the user.
fn is_transient(error: &ClientError) -> bool {
    error.is_transient() || matches!(error, ClientError::Store(_))
}

fn ids(users: &[Bytes]) -> Vec<Id> {
    users
        .iter()
        .filter_map(|user| Id::try_from(&user[..]).ok())
        .collect()
}

fn users(ids: &[impl AsRef<[u8]>]) -> Vec<UserId> {
    ids.iter()
        .filter_map(|id| UserId::from_slice(id.as_ref()).ok())
        .collect()
}

impl ResponseKeys for Keyring {
    fn open_reaction(&self, message: &Entry, encrypted: &str) -> Option<String> {
        let (key, id) = self.key_of(message)?;
        let emoji = folkmoot_keys::open_reaction(&key, id, encrypted).ok()?;
        text::check_reaction(&emoji).is_ok().then_some(emoji)
    }

    fn poll_order(&self, message: &Entry) -> Vec<u32> {
        let poll = message.content().and_then(|content| content.poll);
        let (Some(poll), Some((key, id))) = (poll, self.key_of(message)) else {
            return Vec::new();
        };
        let options = poll.options.len().min(*limits::POLL_OPTIONS.end());
        let mut order: Vec<u32> = (0..).take(options).collect();
        order.sort_by_cached_key(|option| {
            folkmoot_keys::seal_reaction(&key, id, &format!("option {option}")).ok()
        });
        order
    }
}

impl Keys for Keyring {
    fn note(&self, news: KeyNews) {
        match news {
            KeyNews::Connected(user, mode) => {
                self.belongs_to(user);
                let mut state = self.state();
                (state.mode, state.is_online) = (mode, true);
                state.given_up_until.clear();
                drop(state);
                self.note(KeyNews::Changed(user.self_group()));
            }
            KeyNews::Disconnected => self.state().is_online = false,
            KeyNews::Changed(group) if group.is_encrypted() => {
                self.mark_keys_stale(group);
                // The push shows that the home is reachable again.
                self.state().given_up_until.remove(&Wait::Writing(group));
                self.schedule(group, self.random_up_to(SPREAD));
                self.vault.announce();
            }
            KeyNews::Changed(group) => {
                self.mark_keys_stale(group);
                self.schedule(group, Duration::ZERO);
                self.vault.announce();
            }
            KeyNews::Ended(group) => {
                self.mark_keys_stale(group);
                self.schedule(group, self.random_up_to(SPREAD));
            }
        }
    }

    fn changes(&self) -> watch::Receiver<()> {
        self.vault.changes()
    }

    fn open_at_once(&self, entry: &mut Entry) {
        self.try_to_open(entry, false);
    }

    fn open(self: Arc<Self>, entries: Vec<Entry>, patience: Patience) -> JoinHandle<Vec<Entry>> {
        tokio::spawn(self.open_with(entries, patience))
    }

    fn encrypt(self: Arc<Self>, local: LocalId, group: GroupId, send: SendRequest) {
        tokio::spawn(self.encrypt_for_outbox(local, group, send));
    }

    fn note_shown(&self, showing: Showing<'_>) {
        self.state().shown.note(showing);
    }

    fn shown(&self, group: GroupId, seq: u64) -> Option<Vec<Version>> {
        self.state().shown.get(group, seq)
    }

    fn has_key_of(&self, entry: &Entry) -> bool {
        let device = self.vault.device();
        device.is_ok_and(|device| self.decrypt(&device, entry).is_ok())
    }

    fn proof(&self, entry: &Entry) -> Option<Bytes> {
        let device = self.vault.device().ok()?;
        let proof = self.decrypt(&device, entry).ok()?.proof;
        (proof.len() <= limits::keys::PROOF_MAX).then(|| proof.into())
    }

    fn encrypt_reaction(&self, message: &Entry, emoji: &str) -> Result<String> {
        let (key, id) = self.key_of(message).ok_or(Unreadable::NoKeys)?;
        Ok(folkmoot_keys::seal_reaction(&key, id, emoji)?)
    }

    fn encrypt_draft(&self, group: GroupId, text: &str) -> Result<String> {
        // While the user's own keys may be outdated, a device that was just revoked may know the
        // history key that this one would use.
        if self.stale_mark_of(self.user()?.self_group()).is_some() {
            return Err(KeysError::RefreshFirst.into());
        }
        let encrypted = self
            .vault
            .device()?
            .seal_draft(*group.as_bytes(), text.as_bytes())?;
        Ok(STANDARD.encode(encrypted))
    }

    fn open_draft(&self, group: GroupId, encrypted: &str) -> Option<String> {
        let (device, encrypted) = (self.vault.device().ok()?, STANDARD.decode(encrypted).ok()?);
        String::from_utf8(device.open_draft(*group.as_bytes(), &encrypted).ok()?).ok()
    }

    fn encrypt_piece(&self, key: &Key, index: u64, is_last: bool, plain: &[u8]) -> Result<Vec<u8>> {
        Ok(folkmoot_keys::seal_piece(key, index, is_last, plain)?)
    }

    fn open_piece(
        &self,
        key: &Key,
        index: u64,
        is_last: bool,
        encrypted: &[u8],
    ) -> Option<Vec<u8>> {
        folkmoot_keys::open_piece(key, index, is_last, encrypted).ok()
    }
}
