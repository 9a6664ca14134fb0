//! Compares the user's rows with what this device knows.

use super::{About, Device, Standing};
use crate::codec::records;
use crate::error::Result;
use crate::list::{List, RENEW_MS};
use crate::own::{Label, Own, Rows, Write};

records! {
    #[derive(Debug)]
    pub struct Refreshed {
        pub standing: Standing,
        /// The rows need a repair, or this device a new key package.
        pub write: Option<Write>,
        /// Devices that this one did not know. The user must hear of them.
        pub new_devices: Vec<u64>,
    }
}

enum Found {
    Readable(Own),
    /// The rows are from before this device had its keys; this is what they should have had.
    Outdated(Own),
    Nothing(Standing),
}

impl Device {
    /// Reads the user's rows: at each start, when they change, and after each accepted [`Write`],
    /// which takes effect on this device only here.
    ///
    /// # Errors
    /// `Invalid`.
    pub fn refresh(&mut self, rows: &Rows, about: &About) -> Result<Refreshed> {
        if let Some(successor) = self.successor()
            && matches!(successor.find(rows)?, Found::Readable(_))
        {
            *self = successor;
        }
        let (mut own, on_node) = match self.find(rows)? {
            Found::Readable(own) => (own.clone(), Some(own)),
            Found::Outdated(own) => (own, None),
            Found::Nothing(standing) => {
                self.lose_keys(standing);
                return Ok(Refreshed {
                    standing: self.stored.standing,
                    write: None,
                    new_devices: Vec::new(),
                });
            }
        };
        let mut new_devices = Vec::new();
        if let Some(known) = &self.stored.own {
            own.remember(known);
            let unknown = own
                .list
                .devices
                .iter()
                .filter(|entry| known.list.with_key(&entry.device_key).is_none());
            new_devices.extend(unknown.map(|entry| entry.device));
            new_devices.retain(|device| *device != self.leaf().device);
        }
        let wanted = self.maintained(own.clone(), about)?;
        let write = (on_node.as_ref() != Some(&wanted))
            .then(|| wanted.write(&self.suite))
            .transpose()?;
        if self.own().map(|known| known.list.identity) != Ok(own.list.identity) {
            self.stored.link_secret = self.suite.0.secret();
        }
        self.stored.own = Some(own);
        self.stored.standing = Standing::Ready;
        Ok(Refreshed {
            standing: Standing::Ready,
            write,
            new_devices,
        })
    }

    fn find(&self, rows: &Rows) -> Result<Found> {
        let known = self.stored.own.as_ref();
        if rows.signed.is_empty() {
            return Ok(known
                .cloned()
                .map_or(Found::Nothing(Standing::NoKeys), Found::Outdated));
        }
        let list = List::verified(self.leaf().user, &rows.signed)?;
        let same = known.filter(|known| known.list.identity == list.identity);
        let device_key = self.device_key();
        if list.ended.contains(&device_key) && (same.is_some() || known.is_none()) {
            return Ok(Found::Nothing(Standing::Ended));
        }
        let approval = self.entry_for(&list.identity).approval;
        if list
            .with_key(&device_key)
            .is_some_and(|entry| same.is_some() || entry.approval == approval)
            && let Some(own) =
                Own::open(&self.suite, &list, &rows.own_keys, &self.decryption_key())?
        {
            return Ok(Found::Readable(own));
        }
        Ok(match known {
            Some(known) if known.list.former_identities.contains(&list.identity) => {
                Found::Outdated(known.clone())
            }
            // With an unknown history key, writing the rows would destroy that key.
            Some(known)
                if same.is_some()
                    && known.knows(&list.history)
                    && list
                        .entry(self.leaf().device)
                        .is_none_or(|entry| known.list.ended.contains(&entry.device_key)) =>
            {
                let mut secrets = known.secrets.clone();
                while secrets
                    .history_keys
                    .pop_if(|key| key.encryption_key() != list.history.key)
                    .is_some()
                {}
                Found::Outdated(Own { list, secrets })
            }
            _ => Found::Nothing(Standing::Locked),
        })
    }

    fn lose_keys(&mut self, standing: Standing) {
        if standing == Standing::Ended {
            self.stored.own = None;
            self.stored.successor = None;
            self.stored.root = self.suite.0.secret();
        }
        if (self.stored.standing, standing) != (Standing::Ended, Standing::Locked) {
            self.stored.standing = standing;
        }
    }

    /// What each write of a device that stays includes.
    pub(super) fn maintained(&self, mut own: Own, about: &About) -> Result<Own> {
        let device = self.leaf().device;
        own.list.shorten(device, about.now_ms);
        own.list.signed_out = None;
        own.replace_spent_history_key(&self.suite.0)?;
        own.set_label(Label::new(device, &about.name, about.session));
        let mls = self.mls(&own);
        let mut devices = std::mem::take(&mut own.list.devices);
        if let Some(entry) = devices.iter_mut().find(|entry| entry.device == device) {
            if entry.renewed_ms.abs_diff(about.now_ms) > RENEW_MS {
                entry.renewed_ms = about.now_ms;
            }
            entry.package = mls.package(self.package_seed(&own.list, entry))?;
        }
        own.list.devices = devices;
        Ok(own)
    }
}
