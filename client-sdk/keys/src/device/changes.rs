//! What a user does to the own keys. Each call returns rows for the node.

use super::{About, Device};
use crate::codec::{add_missing, records};
use crate::error::{Error, Result};
use crate::list::List;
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
    /// along the history that it can read.
    ///
    /// # Errors
    /// `HasKeys`, `MistypedRecoveryKey`.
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
        let mut list = List {
            user,
            identity: identity.verifying_key(),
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
            && let Ok(replaced) = List::verified(user, &rows.signed)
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

    /// Replaces the recovery key, and the history key that the old one opens.
    ///
    /// # Errors
    /// `NoKeys`, `MistypedRecoveryKey`.
    pub fn new_recovery_key(&self, about: &About, recovery_key: &str) -> Result<Created> {
        let mut own = self.own()?.clone();
        let key = RecoveryKey::parse(recovery_key)?;
        let number = own.secrets.recovery.number.saturating_add(1);
        own.secrets.recovery = key.for_devices(own.list.user, &own.list.identity, number);
        own.list.spend_history_key();
        Ok(Created {
            write: self.write(own, about)?,
            recovery_key: key.text(),
        })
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
        own.list.entry(device).ok_or(Error::UnknownDevice)?;
        own.list.end(device);
        if device == self.leaf().device {
            own.list.shorten(device, about.now_ms);
            return own.write(&self.suite);
        }
        self.write(own, about)
    }

    pub(super) fn write(&self, own: Own, about: &About) -> Result<Write> {
        self.maintained(own, about)?.write(&self.suite)
    }
}
