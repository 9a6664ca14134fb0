//! Encrypted conversations.

use folkmoot_client::proto::EncryptionMode;
use folkmoot_client::{
    Client, DeviceId, Encryption, Group, KeyAccess, KeyChange, KeyChangeKind, KeyDevice, KeyState,
    KeyStatus, NewGroup, SafetyNumber, UserId,
};
use futures_util::stream::try_unfold;

use crate::datum::Time;
use crate::failure::{Failure, Result};
use crate::feed::{Stream, persist};
use crate::lines::{Arguments, Owner, lines};
use crate::records::{records, words};
use crate::shared::Shared;

lines! { shared;
    on encryption: Encryption, needs Turn {
        /// Whether this device has the keys of its user. All calls about keys need the option `encryption`.
        key_state() -> KeyState = encryption.state().await?;
        /// The same, and then each later state.
        watch_key_state() -> Stream<KeyState> =
            watched(encryption, |encryption| async move { encryption.state().await });
        /// Which new conversations the operator wants encrypted.
        encryption_mode() -> EncryptionMode = {
            shared.connected().await?;
            encryption.mode()
        };
        /// Makes the first keys of this user. Returns the recovery key, which the user must save.
        set_up_keys() -> String = encryption.set_up().await?;
        /// Gives this device the keys. Case, spaces, and O for 0 do not matter.
        recover_keys(recovery_key: String) = encryption.recover(&recovery_key).await?;
        /// A key for `new_recovery_key` or `new_keys`. Let the user save it first, and keep the old one
        /// until that call has succeeded. After an error, repeat the call with the same key.
        draw_recovery_key() -> String = encryption.draw_recovery_key()?;
        /// Replaces the recovery key with one from `draw_recovery_key`.
        new_recovery_key(recovery_key: String) = encryption.new_recovery_key(&recovery_key).await?;
        /// The same for all keys of this user. Other devices need a new link. Unless this device has
        /// the old keys, earlier messages stay unreadable.
        new_keys(recovery_key: String) = encryption.new_keys(&recovery_key).await?;
        /// After new keys: returns once the old ones open no later message in any conversation.
        finish_rekeys() = encryption.finish_rekeys().await?;
        /// On a new device: the text for a QR code, which a device with keys approves.
        request_device_link() -> String = encryption.request_link().await?;
        /// The name that the device of a link has given itself.
        read_device_link(link: String) -> String = encryption.read_link(&link)?;
        /// Lets the device of a link read everything. Always ask the user first.
        approve_device_link(link: String) = encryption.approve_link(&link).await?;
        /// The devices of this user that have the keys.
        key_devices() -> Vec<KeyDevice> = encryption.devices().await?;
        /// The same, and then each later list.
        watch_key_devices() -> Stream<Vec<KeyDevice>> =
            watched(encryption, |encryption| async move { encryption.devices().await });
        /// Clears `is_new` of a device.
        mark_device_seen(device: String) = encryption.mark_device_seen(device_id(&device)?).await?;
        /// Takes the keys from a device, and returns once it can read no later message. Call it for
        /// this device before the user signs out.
        end_device(device: String) = encryption.end_device(device_id(&device)?).await?;
        /// Whether a user can take part in encrypted conversations.
        has_keys(user: UserId) -> bool = encryption.has_keys(user).await?;
        /// The number to compare with a contact.
        safety_number(user: UserId) -> SafetyNumber = encryption.safety_number(user).await?;
        /// Accepts the keys of the `digits` that the user has seen, and notes whether they were compared.
        set_compared(user: UserId, digits: String, compared: bool = true) =
            encryption.set_compared(user, &digits, compared).await?;
        /// Creates an encrypted group for up to 200 members.
        create_encrypted_group(name: String, #[swift = "isOpen"] open: bool = false, region: String = "") -> Group =
            encryption.create_group(NewGroup { name, open, region, ..NewGroup::default() }).await?;
        /// The encrypted conversation with one other user.
        open_encrypted_direct(#[swift = "with"] user: UserId) -> Group = encryption.open_direct(user).await?;
    }

    on encryption: Encryption, needs Client {
        /// Whether this device has made a recovery key that the user may not have. Offer a new one.
        is_recovery_key_unsaved() -> bool = encryption.is_recovery_key_unsaved();
        /// Notes that the user has saved the recovery key.
        mark_recovery_key_saved() = encryption.mark_recovery_key_saved().await?;
        /// What has happened to keys lately, without keys or texts, for a report of a problem.
        key_events() -> Vec<String> = encryption.key_events();
    }

    on group: Group, needs Turn {
        /// In an encrypted conversation: whether this device can write, who waits, and what has changed.
        key_status() -> KeyStatus = {
            let encryption = encryption_of(&shared)?;
            encryption.status(group.id()).await?
        };
        /// The same, and then each later state.
        watch_key_status() -> Stream<KeyStatus> = {
            // Only an active group reports its changes.
            let open = shared.feeds.open_group(&group).await?;
            watched(encryption_of(&shared)?, move |encryption| {
                let (_open, group) = (&open, group.id());
                async move { encryption.status(group).await }
            })
        };
        /// Lets waiting members read from now on. Ask the user first.
        let_in(users: Vec<UserId>) = {
            let encryption = encryption_of(&shared)?;
            encryption.let_in(group.id(), &users).await?
        };
        /// For admins: makes wholly new keys if the conversation is `stuck`. Nobody loses a message.
        restart_keys() = {
            let encryption = encryption_of(&shared)?;
            encryption.restart(group.id()).await?
        };
    }
}

words! {
    KeyState { NoKeys = "no_keys", Locked = "locked", Ended = "ended", Ready = "ready" }
    EncryptionMode { Off = "off", Offer = "offer", Direct = "direct" }
    KeyAccess {
        Ready = "ready", NoKeys = "no_keys", Waiting = "waiting", Unconfirmed = "unconfirmed",
        Stuck = "stuck", Alone = "alone",
    }
    KeyChangeKind {
        Joined = "joined", Left = "left", NewDevice = "new_device", NewKeys = "new_keys", Intruder = "intruder",
    }
}

records! {
    /// A device of this user that has the keys.
    KeyDevice(it: KeyDevice) {
        id: String = format!("{:016x}", it.id.0),
        name: String,
        is_this: bool,
        /// The user has not seen it here yet. Tell them.
        is_new: bool,
        /// A device in use renews this every 30 days.
        renewed_at: Time = Time(it.renewed_ms),
    }
    SafetyNumber(it: SafetyNumber) {
        digits: String,
        is_compared: bool = it.compared,
        /// The compared contact has other keys. Nothing is sent until `set_compared`.
        has_changed: bool = it.changed,
    }
    KeyStatus(it: KeyStatus) {
        access: KeyAccess,
        /// The users for whom this device encrypts. Show them: the list of members comes from a node.
        readers: Vec<UserId>,
        /// The members who read nothing until somebody lets them in.
        waiting: Vec<UserId>,
        /// The contacts whose new keys this user must confirm.
        unconfirmed: Vec<UserId>,
        /// Show them as lines: no node can hide them.
        changes: Vec<KeyChange>,
    }
    /// A change of who can read a conversation.
    KeyChange(it: KeyChange) {
        kind: KeyChangeKind,
        user: UserId,
        /// The seq after which it appears.
        behind: u64,
    }
}

impl Owner for Encryption {
    const CLASS: &'static str = Client::CLASS;

    fn take(shared: &Shared, _: &mut Arguments) -> Result<Self> {
        encryption_of(shared)
    }
}

fn encryption_of(shared: &Shared) -> Result<Encryption> {
    Ok(shared
        .session
        .running_client()
        .ok_or_else(Failure::closed)?
        .encryption()?)
}

fn device_id(text: &str) -> Result<DeviceId> {
    let id = u64::from_str_radix(text, 16).map(DeviceId);
    id.map_err(|_| Failure::invalid("device: must be the `id` of a `KeyDevice`"))
}

/// What `fetch` gives now, and after each change of keys.
fn watched<T, Fetching>(
    encryption: Encryption,
    fetch: impl Fn(Encryption) -> Fetching + Send + Sync + 'static,
) -> Stream<T>
where
    T: Send + 'static,
    Fetching: Future<Output = folkmoot_client::Result<T>> + Send + 'static,
{
    let first = (encryption.updates(), encryption, fetch, false);
    Stream::of_states(try_unfold(
        first,
        |(mut key_updates, encryption, fetch, waits)| async move {
            if waits {
                key_updates.next().await.ok_or_else(Failure::closed)?;
            }
            let value = persist(|| fetch(encryption.clone())).await?;
            Ok(Some((value, (key_updates, encryption, fetch, true))))
        },
    ))
}
