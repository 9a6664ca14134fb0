//! A user's encrypted own keys, and the list of the devices that have them: two rows in the user's
//! self group, which change together. Only devices can sign these rows, so ending a session leaves
//! them unchanged.

use std::collections::BTreeSet;

use folkmoot_wire::Code;
use folkmoot_wire::limits::keys::{DEVICES, DEVICES_MAX, OWN_KEYS_MAX};
use folkmoot_wire::proto::{ChangeDevices, DevicesValue, OwnKeysValue};
use folkmoot_wire::row::RowKey;
use prost::Message;

use super::sessions;
use crate::answer::{Answer, Checked, done, refuse};
use crate::state::group::Group;

/// Replaces the rows of devices and of own keys, unless another device has changed them since this
/// one read them.
pub(crate) fn change(group: &mut Group, change: ChangeDevices) -> Answer {
    let set = change.set.unwrap_or_default();
    let mut after = set.devices.unwrap_or_default();
    check_form(&after, &set.own_keys)?;
    group.require_self_group()?;
    if change.session != 0 && !sessions::exists(group, change.session)? {
        return refuse(Code::TokenExpired, "the session has ended");
    }
    let before: DevicesValue = group.row_or_default(RowKey::Devices)?;
    let held: OwnKeysValue = group.row_or_default(RowKey::OwnKeys)?;
    let now_ms = group.now()?.millis();
    after.change = before.change;
    for device in &mut after.devices {
        let known = (before.devices.iter()).find(|known| known.device == device.device);
        device.session = known.map_or(device.session, |known| known.session);
        device.written_ms = known.map_or(now_ms, |known| known.written_ms);
    }
    let is_repeated = after == before && set.own_keys == held.own_keys;
    if !is_repeated {
        check_successor(&before, &after, set.replaces)?;
    }
    match (after.devices.iter_mut()).find(|own| own.device == change.device) {
        Some(own) if !is_repeated || own.session != change.session => {
            (own.session, own.written_ms) = (change.session, now_ms);
        }
        _ if is_repeated => return done(),
        _ => {}
    }
    after.change += 1;
    let own_keys = OwnKeysValue {
        change: after.change,
        own_keys: set.own_keys,
    };
    group.put(RowKey::Devices, after)?;
    group.put(RowKey::OwnKeys, own_keys)?;
    done()
}

fn check_form(value: &DevicesValue, own_keys: &[u8]) -> Checked<()> {
    if value.signed.is_empty() || own_keys.is_empty() {
        return refuse(Code::Invalid, "`signed` or `own_keys` is missing");
    }
    if value.devices.len() > DEVICES {
        let detail = format!("at most {DEVICES} devices can have keys: remove one");
        return refuse(Code::TooLarge, detail);
    }
    if value.encoded_len() > DEVICES_MAX || own_keys.len() > OWN_KEYS_MAX {
        let detail = format!("devices can have {DEVICES_MAX} bytes, and own keys {OWN_KEYS_MAX}");
        return refuse(Code::TooLarge, detail);
    }
    let ids: BTreeSet<u64> = value.devices.iter().map(|held| held.device).collect();
    if ids.len() < value.devices.len() {
        return refuse(Code::Invalid, "the list has a device twice");
    }
    Ok(())
}

/// Checks that the list `after` may replace `before`. `replaces` is the change number of the list
/// that the device has read.
fn check_successor(before: &DevicesValue, after: &DevicesValue, replaces: u64) -> Checked<()> {
    if replaces != before.change {
        let detail = "another device has changed the keys meanwhile: read them again";
        return refuse(Code::Conflict, detail);
    }
    // The history key's number need not rise: a device that signs out cannot create a key that is
    // unknown to itself.
    let keeps_identity =
        !after.identity_key.is_empty() && after.identity_key == before.identity_key;
    if keeps_identity && after.history < before.history {
        let detail = "a removed device has this history key: make a new one";
        return refuse(Code::Invalid, detail);
    }
    Ok(())
}

#[cfg(test)]
mod tests;
