//! Manages the user's own keys and devices, and the keys of contacts.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_keys::{About, Device, Error as KeysError, Id, Rows, Standing, Write};
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, DevicesValue, GetOwnKeys, OwnKeys, SetDevices};
use folkmoot_wire::{Code, DeviceId, Fault, UserId};
use tokio::time::sleep;

use super::Keyring;
use super::requests::no_devices_yet;
use super::values::{KeyDevice, KeyState, SafetyNumber};
use super::vault::{DAMAGED, Writes};
use crate::error::{ClientError, Result};

/// Maximum number of attempts to write the user's keys while other devices write them too. After a
/// new history key, all ten devices renew their key packages.
const ATTEMPTS: usize = 12;
/// Maximum random delay before a retry, after another device has written the keys first.
const PAUSE: Duration = Duration::from_millis(200);
/// The names of two stored lists of devices: `NEW` has those that the user has not seen on this
/// device, and `ENDED` those that this device has revoked.
const NEW: &str = "new devices";
const ENDED: &str = "ended devices";
/// Maximum size in bytes of the stored lists `NEW` and `ENDED`.
const LIST_BYTES: usize = 32 * 8;

/// The name of a stored flag, which is set while the user may not have saved the recovery key that
/// this device made.
const UNSAVED: &str = "unsaved recovery key";

fn rows_of(own: &OwnKeys) -> Rows {
    let signed = own.devices.as_ref().map(|devices| devices.signed.to_vec());
    Rows {
        signed: signed.unwrap_or_default(),
        own_keys: own.own_keys.to_vec(),
    }
}

/// The error after all `ATTEMPTS` have lost against the writes of other devices.
fn too_many_conflicts() -> ClientError {
    Fault::new(
        Code::Busy,
        "other devices keep changing the keys of this user",
    )
    .into()
}

impl Keyring {
    /// This device's name and the current time, which `folkmoot-keys` needs for each change.
    fn about(&self) -> About {
        About {
            name: self.parts.name.clone(),
            session: 0,
            now_ms: self.parts.expiry.now_ms(),
        }
    }

    /// The state of the user's keys as this device last knew it. Sends no request.
    pub(crate) fn key_state(&self) -> KeyState {
        match self.vault.device().map(|device| device.status().standing) {
            Ok(Standing::Ready) => KeyState::Ready,
            Ok(Standing::Locked) => KeyState::Locked,
            Ok(Standing::Ended) => KeyState::Ended,
            Ok(Standing::NoKeys) if self.state().has_rows => KeyState::Locked,
            Ok(Standing::NoKeys) | Err(_) => KeyState::NoKeys,
        }
    }

    /// A number that changes when a device is revoked or the user's keys are replaced.
    pub(super) fn generation(&self) -> u64 {
        self.vault
            .device()
            .map_or(0, |device| device.status().generation)
    }

    fn is_listed(&self, list: &str, device: u64) -> bool {
        self.vault
            .get(list)
            .chunks(8)
            .any(|id| id == device.to_be_bytes())
    }

    fn add_to_list(&self, list: &str, devices: &[u64], writes: &mut Writes) {
        let mut ids = self.vault.get(list).to_vec();
        ids.extend(devices.iter().flat_map(|device| device.to_be_bytes()));
        writes.set(
            list.to_owned(),
            ids.split_off(ids.len().saturating_sub(LIST_BYTES)),
        );
    }

    /// Reads the rows with the user's keys and devices from the nodes, and repairs them if
    /// necessary.
    pub(crate) async fn refresh(&self) -> Result<Rows> {
        let _lock = self.lock(self.user()?.self_group()).await;
        Ok(rows_of(&self.refresh_locked().await?))
    }

    async fn refresh_locked(&self) -> Result<OwnKeys> {
        let group = self.user()?.self_group();
        for _ in 0..ATTEMPTS {
            let stale_mark = self.stale_mark_of(group);
            let own = self.ask_for_own(Request::GetOwnKeys(GetOwnKeys {})).await?;
            let Some(repair) = self.take_rows(&rows_of(&own)).await? else {
                self.clear_stale_mark(group, stale_mark);
                return Ok(own);
            };
            self.write_rows(&own, &repair).await?;
        }
        Err(too_many_conflicts())
    }

    /// Ties this device to the current sign-in session by writing the user's key rows back
    /// unchanged. This happens once for each client, because the user may have signed in again.
    /// After a failure, the next check of the rows retries it.
    pub(super) async fn tie_to_session(&self) {
        if self.key_state() != KeyState::Ready || self.state().is_tied {
            return;
        }
        if let Ok(OwnKeys {
            devices: Some(devices),
            own_keys,
        }) = self.ask_for_own(Request::GetOwnKeys(GetOwnKeys {})).await
        {
            let same = SetDevices {
                replaces: devices.change,
                devices: Some(devices),
                own_keys,
            };
            let is_tied = self.ask_for_own(Request::SetDevices(same)).await.is_ok();
            self.state().is_tied = is_tied;
        }
    }

    /// Sends a request whose response is the user's own key rows.
    async fn ask_for_own(&self, request: Request) -> Result<OwnKeys> {
        self.request(request).await
    }

    /// Applies the user's key rows to this device. Returns the write that repairs them, if they
    /// need one.
    async fn take_rows(&self, rows: &Rows) -> Result<Option<Write>> {
        let before = (self.key_state(), self.generation());
        self.state().has_rows = !rows.signed.is_empty();
        let taking = self.vault.change(|device, writes| {
            let refreshed = match device.refresh(rows, &self.about()) {
                // Any session of the user can write invalid rows. A device with keys repairs them;
                // a device without keys must still be able to create new ones.
                Err(KeysError::Invalid) => {
                    self.log("the rows of the own keys are invalid");
                    if before.0 != KeyState::Ready {
                        return Ok(None);
                    }
                    // The first byte names the format.
                    if rows.signed.first() != device.save().first() {
                        let detail = "the keys of this user are damaged, or from a newer version: \
                            update this app, or make new keys";
                        return Err(Fault::new(Code::Invalid, detail).into());
                    }
                    device.refresh(&Rows::default(), &self.about())?
                }
                refreshed => refreshed?,
            };
            self.add_to_list(NEW, &refreshed.new_devices, writes);
            if refreshed.standing == Standing::Ended {
                writes.set(DAMAGED.to_owned(), Vec::new());
                for group in self.vault.groups() {
                    self.vault.forget(group, writes);
                }
            }
            Ok(refreshed.write)
        });
        let repair = taking.await?;
        if before != (self.key_state(), self.generation()) {
            self.log(&format!("other own keys: {:?}", self.key_state()));
            self.schedule(self.user()?.self_group(), Duration::ZERO);
        }
        Ok(repair)
    }

    /// Replaces the key rows `before` at the nodes. Returns false if another device changed them
    /// first.
    async fn write_rows(&self, before: &OwnKeys, write: &Write) -> Result<bool> {
        let listed = |&device: &u64| proto::KeyDevice {
            device,
            ..proto::KeyDevice::default()
        };
        let request = Request::SetDevices(SetDevices {
            replaces: before.devices.as_ref().map_or(0, |devices| devices.change),
            devices: Some(DevicesValue {
                identity_key: Bytes::copy_from_slice(&write.identity_key),
                history: write.history,
                signed: write.rows.signed.clone().into(),
                devices: write.devices.iter().map(listed).collect(),
                ..DevicesValue::default()
            }),
            own_keys: write.rows.own_keys.clone().into(),
        });
        let written = self.ask_for_own(request).await.map(drop);
        self.log(&format!(
            "wrote {} devices, history key {}: {written:?}",
            write.devices.len(),
            write.history
        ));
        match written {
            Ok(()) => self.take_rows(&write.rows).await.map(|_| true),
            Err(error) if error.code() == Some(Code::Conflict) => {
                sleep(self.random_up_to(PAUSE)).await;
                Ok(false)
            }
            Err(error) => Err(error),
        }
    }

    /// Applies `change` to the user's current key rows and writes the result, with retries after
    /// conflicts.
    pub(crate) async fn change_own(
        &self,
        change: impl Fn(&mut Device, &Rows, &About) -> Result<Write>,
    ) -> Result<()> {
        self.write_own(false, |device, rows, about, _| {
            Ok((change(device, rows, about)?, ()))
        })
        .await
    }

    pub(crate) fn draw_recovery_key(&self) -> Result<String> {
        Ok(self.vault.device()?.draw_recovery_key())
    }

    /// Creates the user's first keys, and returns the recovery key.
    pub(crate) async fn set_up(&self) -> Result<String> {
        let key = self.draw_recovery_key()?;
        let creating = self.write_own(false, |device, rows, about, writes| {
            let created = device.create_keys(rows, about, false, &key)?;
            // Set the flag before the request, because its response may be lost or the app may
            // stop.
            writes.set(UNSAVED.to_owned(), vec![1]);
            Ok((created.write, created.recovery_key))
        });
        creating.await
    }

    pub(crate) async fn new_keys(&self, key: &str) -> Result<()> {
        self.write_own(true, |device, rows, about, _| {
            Ok((device.create_keys(rows, about, true, key)?.write, ()))
        })
        .await?;
        self.finish_key_change().await
    }

    pub(crate) async fn new_recovery_key(&self, key: &str) -> Result<()> {
        self.change_own(|device, _, about| Ok(device.new_recovery_key(about, key)?.write))
            .await?;
        self.finish_key_change().await
    }

    /// Completes a change of keys, and marks the recovery key as saved: the user had to save it
    /// before the change.
    async fn finish_key_change(&self) -> Result<()> {
        let finishing = self.vault.change(|device, writes| {
            device.finish_key_change();
            writes.set(UNSAVED.to_owned(), Vec::new());
            Ok(())
        });
        finishing.await
    }

    pub(crate) fn is_recovery_key_unsaved(&self) -> bool {
        self.key_state() == KeyState::Ready && !self.vault.get(UNSAVED).is_empty()
    }

    pub(crate) async fn mark_recovery_key_saved(&self) -> Result<()> {
        let marking = self.vault.change(|_, writes| {
            writes.set(UNSAVED.to_owned(), Vec::new());
            Ok(())
        });
        marking.await
    }

    /// Like `change_own`, but `change` can also store values and return a result. With
    /// `replaces_all`, it runs even if the current rows are invalid.
    async fn write_own<T>(
        &self,
        replaces_all: bool,
        change: impl Fn(&mut Device, &Rows, &About, &mut Writes) -> Result<(Write, T)>,
    ) -> Result<T> {
        let _lock = self.lock(self.user()?.self_group()).await;
        for _ in 0..ATTEMPTS {
            let own = match self.refresh_locked().await {
                Err(error) if replaces_all && error.code() == Some(Code::Invalid) => {
                    self.ask_for_own(Request::GetOwnKeys(GetOwnKeys {})).await?
                }
                own => own?,
            };
            let (rows, about) = (rows_of(&own), self.about());
            let (write, result) = self
                .vault
                .change(|device, writes| change(device, &rows, &about, writes))
                .await?;
            if self.write_rows(&own, &write).await? {
                return Ok(result);
            }
        }
        Err(too_many_conflicts())
    }

    pub(crate) async fn request_link(&self) -> Result<String> {
        self.refresh().await?;
        self.vault
            .change(|device, _| Ok(device.link_request(&self.about())?))
            .await
    }

    pub(crate) fn devices(&self) -> Result<Vec<KeyDevice>> {
        let devices = self.vault.device()?.status().devices.into_iter();
        let devices = devices.map(|own| KeyDevice {
            id: DeviceId(own.device),
            is_this: own.device == self.parts.device.0,
            is_new: own.device != self.parts.device.0 && self.is_listed(NEW, own.device),
            name: own.name,
            renewed_ms: own.renewed_ms,
        });
        Ok(devices.collect())
    }

    pub(crate) async fn mark_device_seen(&self, device: DeviceId) -> Result<()> {
        let marking = self.vault.change(|_, writes| {
            let new = self.vault.get(NEW);
            let others = new.chunks(8).filter(|id| *id != device.0.to_be_bytes());
            writes.set(NEW.to_owned(), others.flatten().copied().collect());
            Ok(())
        });
        marking.await
    }

    /// Removes a device from the user's list of devices. Repeating the call succeeds too.
    pub(crate) async fn revoke_device(&self, id: DeviceId) -> Result<()> {
        self.refresh().await?;
        if id == self.parts.device && self.devices()?.len() == 1 && self.is_recovery_key_unsaved() {
            let detail = "this is the last device with keys, and the recovery key is not marked as saved: all messages would be lost";
            return Err(Fault::new(Code::Forbidden, detail).into());
        }
        if self.devices()?.iter().any(|device| device.id == id) {
            let noting = self.vault.change(|_, writes| {
                self.add_to_list(ENDED, &[id.0], writes);
                Ok(())
            });
            noting.await?;
        } else if id == self.parts.device && self.key_state() == KeyState::Ended {
            return Ok(());
        }
        match self
            .change_own(|device, _, about| Ok(device.end_device(id.0, about)?))
            .await
        {
            Err(error)
                if error.code() == Some(Code::TargetNotFound) && self.is_listed(ENDED, id.0) =>
            {
                Ok(())
            }
            result => result,
        }
    }

    /// Fetches and records the keys of these users. Returns each user whose home answered, and
    /// whether that user has keys and so can be let in.
    pub(super) async fn fetch_user_keys(&self, users: &[Id]) -> Result<Vec<(Id, bool)>> {
        let lists = self.lists(users).await?;
        let seeing = self.vault.change(|device, _| {
            let mut seen = Vec::new();
            for list in &lists {
                let found = device.see_devices(list.user, &list.signed);
                seen.push((list.user, found.is_ok_and(|found| found.has_keys)));
            }
            Ok(seen)
        });
        seeing.await
    }

    pub(crate) async fn has_keys(&self, user: UserId) -> Result<bool> {
        let seen = self.fetch_user_keys(&[*user.as_bytes()]).await?;
        seen.first()
            .map(|(_, has_keys)| *has_keys)
            .ok_or_else(no_devices_yet)
    }

    /// Returns the safety number for a contact. Offline, it uses the keys that this device already
    /// knows.
    pub(crate) async fn safety_number(&self, user: UserId) -> Result<SafetyNumber> {
        let known = || self.vault.device().ok()?.contact(*user.as_bytes());
        if self.is_online() || known().is_none() {
            self.has_keys(user).await?;
        }
        let detail = "a safety number needs keys on this device, and another user who has keys";
        let contact = known().ok_or_else(|| Fault::new(Code::Forbidden, detail))?;
        Ok(SafetyNumber {
            digits: contact.safety_number,
            compared: contact.compared,
            changed: contact.changed,
        })
    }

    pub(crate) async fn set_compared(
        &self,
        user: UserId,
        digits: &str,
        compared: bool,
    ) -> Result<()> {
        self.vault
            .change(|device, _| Ok(device.confirm(*user.as_bytes(), digits, compared)?))
            .await?;
        // Rekeys may have waited for this.
        self.schedule(self.user()?.self_group(), Duration::ZERO);
        Ok(())
    }
}
