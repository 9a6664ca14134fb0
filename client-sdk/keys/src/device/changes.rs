//! What a user does to the own keys. Each call returns rows for the node.

use super::{About, Device};
use crate::codec::{add_missing, records};
use crate::error::{Error, Result};
use crate::list::{Entry, List};
use crate::own::{Own, Rows, Secrets, Write};
use crate::recovery::RecoveryKey;

records! {
    pub struct Created {
        pub write: Write,
        /// It works once the node has accepted `write`. No device keeps it.
        pub recovery_key: String,
    }
}

impl std::fmt::Debug for Created {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Created").finish_non_exhaustive()
    }
}

impl Device {
    /// A recovery key that opens nothing yet. The user saves it before it replaces another one: the
    /// node's answer to that may be lost, and this device too.
    #[must_use]
    pub fn draw_recovery_key(&self) -> String {
        RecoveryKey::draw(&self.suite.0).text()
    }

    /// Makes the user's keys. With `replace`, new ones that no other device has; this device brings
    /// along the history that it can read. Then call [`Self::finish_key_change`].
    ///
    /// # Errors
    /// `HasKeys`, `MistypedRecoveryKey`, `UsedRecoveryKey`.
    pub fn create_keys(
        &mut self,
        rows: &Rows,
        about: &About,
        replace: bool,
        recovery_key: &str,
    ) -> Result<Created> {
        if !replace && (!rows.signed.is_empty() || self.stored.own.is_some()) {
            return Err(Error::HasKeys);
        }
        let user = self.leaf().user;
        let identity = self.suite.0.secret();
        let recovery_key = RecoveryKey::parse(recovery_key)?;
        let replaced = List::verified(user, &rows.signed).ok();
        let recovery_marks = self.marks_with(&recovery_key, replaced.as_ref())?;
        if replace {
            self.stored.unfinished = Some(recovery_key.mark(user));
        }
        // The earlier attempt has made these keys. Trees would not take a third identity key, which
        // theirs has not signed.
        if let Ok(own) = self.own()
            && own.secrets.recovery == recovery_key.for_devices(user, &own.list.identity, 1)
        {
            return Ok(Created {
                write: self.write(own.clone(), about)?,
                recovery_key: recovery_key.text(),
            });
        }
        let mut list = List {
            user,
            identity: identity.verifying_key(),
            recovery_marks,
            ..List::default()
        };
        if self.stored.own.is_some() {
            self.stored.successor = Some((self.suite.0.secret(), self.suite.0.secret()));
        }
        let device = self.successor().unwrap_or_else(|| self.clone());
        list.devices.push(device.entry_for(&list.identity));
        let mut secrets = Secrets {
            identity,
            former_identities: Vec::new(),
            history_keys: Vec::new(),
            recovery: recovery_key.for_devices(user, &list.identity, 1),
            labels: Vec::new(),
        };
        if let Some(known) = self.stored.own.clone() {
            // Far from the end of the numbers, to which a thief could have counted.
            list.spent = known.list.history.number % (u32::MAX / 2);
            list.succeed(&known.secrets.identity);
            list.former_identities = known.list.former_identities;
            list.former_identities.push(known.list.identity);
            secrets.history_keys = known.secrets.history_keys;
            secrets.former_identities = known.secrets.former_identities;
            secrets.former_identities.push(known.secrets.identity);
        }
        // Only the node knows the keys that the user has lost.
        if self.own().is_err()
            && let Some(replaced) = replaced
        {
            let former = replaced
                .former_identities
                .into_iter()
                .chain([replaced.identity]);
            add_missing(&mut list.former_identities, former);
        }
        Ok(Created {
            write: device.write(Own { list, secrets }, about)?,
            recovery_key: recovery_key.text(),
        })
    }

    /// Replaces the recovery key, and the history key that the old one opens. Then call
    /// [`Self::finish_key_change`].
    ///
    /// # Errors
    /// `NoKeys`, `MistypedRecoveryKey`, `UsedRecoveryKey`.
    pub fn new_recovery_key(&mut self, about: &About, recovery_key: &str) -> Result<Created> {
        let mut own = self.own()?.clone();
        let key = RecoveryKey::parse(recovery_key)?;
        own.list.recovery_marks = self.marks_with(&key, None)?;
        self.stored.unfinished = Some(key.mark(own.list.user));
        let number = own.secrets.recovery.number.saturating_add(1);
        own.secrets.recovery = key.for_devices(own.list.user, &own.list.identity, number);
        own.list.spend_history_key();
        Ok(Created {
            write: self.write(own, about)?,
            recovery_key: key.text(),
        })
    }

    /// Notes that the user has heard of the success of a change. Until then, this device may repeat
    /// it with the same recovery key.
    pub fn finish_key_change(&mut self) {
        self.stored.unfinished = None;
    }

    /// The marks of all recovery keys of the user, with that of a new one.
    fn marks_with(&self, key: &RecoveryKey, on_node: Option<&List>) -> Result<Vec<u64>> {
        let user = self.leaf().user;
        let known = self.stored.own.as_ref().map(|own| &own.list);
        let mut marks = Vec::new();
        for list in known.into_iter().chain(on_node) {
            add_missing(&mut marks, list.recovery_marks.iter().copied());
        }
        let (mark, public) = (key.mark(user), key.decryption_key(user).encryption_key());
        let is_repeated = self.stored.unfinished == Some(mark)
            && (self.own()).is_ok_and(|own| own.secrets.recovery.encryption_key == public);
        if marks.contains(&mark) && !is_repeated {
            return Err(Error::UsedRecoveryKey);
        }
        add_missing(&mut marks, [mark]);
        Ok(marks)
    }

    /// Adds this device with the recovery key. In a full list it ends an overdue or the last device:
    /// all of them may be lost.
    ///
    /// # Errors
    /// `MistypedRecoveryKey`, `WrongRecoveryKey`, `Invalid`.
    pub fn recover(&mut self, rows: &Rows, typed: &str, about: &About) -> Result<Write> {
        let key = RecoveryKey::parse(typed)?;
        if rows.signed.is_empty() {
            return Err(Error::WrongRecoveryKey);
        }
        let list = List::verified(self.leaf().user, &rows.signed)?;
        let mut own = Own::open(
            &self.suite,
            &list,
            &rows.own_keys,
            &key.decryption_key(list.user),
        )?
        .filter(|own| own.secrets.recovery.approval == key.approval(&list.identity))
        .ok_or(Error::WrongRecoveryKey)?;
        if list.ended.contains(&self.device_key()) {
            self.stored.root = self.suite.0.secret();
        }
        own.list.add(self.entry_for(&list.identity));
        self.write(own, about)
    }

    /// Takes the keys from a device. If it is this one, the next device to see the rows makes the
    /// new history key, which this one must not know.
    ///
    /// # Errors
    /// `NoKeys`, `UnknownDevice`.
    pub fn end_device(&self, device: u64, about: &About) -> Result<Write> {
        let mut own = self.own()?.clone();
        let entry = own.list.entry(device).ok_or(Error::UnknownDevice)?.clone();
        own.list.end(device);
        if device == self.leaf().device {
            own.list.shorten(device, about.now_ms);
            // Nobody has the secrets of this package: it only carries the history key into a tree.
            let package = self.mls(&own).package(self.suite.0.secret())?;
            own.list.signed_out = Some(Entry { package, ..entry });
            return own.write(&self.suite);
        }
        self.write(own, about)
    }

    pub(super) fn write(&self, own: Own, about: &About) -> Result<Write> {
        self.maintained(own, about)?.write(&self.suite)
    }
}
