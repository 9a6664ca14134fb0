//! The devices of a user that receive push notifications. They are a row in the user's self group.

use folkmoot_wire::proto::{ChangePush, PushDevice, PushTarget, PushValue, SessionsValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits, version};
use prost::Message;

use crate::answer::{Answer, ApplyError, done, refuse};
use crate::state::group::Group;

/// Changes how a device of the user of this self group receives push notifications.
pub(crate) fn change(group: &mut Group, mut change: ChangePush) -> Answer {
    if let Some(target) = &mut change.target {
        // Drop the token for calls, because older replicas would lose it.
        target.call.clear();
    }
    change_devices(group, change, changed)
}

/// Like [`change`], for a target with a token for calls. If the push service no longer accepts that
/// token, only the token is removed, and the device stays.
pub(crate) fn change_with_call(group: &mut Group, change: ChangePush) -> Answer {
    change_devices(group, change, changed_with_call)
}

/// Checks a command and applies it. `changed` computes the new list of devices from the old one.
fn change_devices(
    group: &mut Group,
    mut change: ChangePush,
    changed: fn(&[PushDevice], ChangePush) -> Vec<PushDevice>,
) -> Answer {
    if group.id().self_user().is_none() {
        return refuse(Code::Invalid, "push notifications belong to a user");
    }
    let size = change.target.as_ref().map_or(0, PushTarget::encoded_len);
    if size > limits::PUSH_TARGET_MAX {
        let most = limits::PUSH_TARGET_MAX;
        let detail = format!("target: {size} bytes, at most {most}");
        return refuse(Code::TooLarge, detail);
    }
    group.require_self_group()?;
    // Before version 18, the start of a wait is ignored. From then on, it is stored.
    if let Some(since_ms) = change.waiting_since_ms
        && group.supports(version::APPLY_18)
    {
        return set_waiting(group, since_ms);
    }
    // Before version 15, the claim of a token is ignored. From then on, a token has one owner.
    change.claimed &= group.supports(version::APPLY_15);
    if !group.supports(version::APPLY_18) {
        // An older replica would drop this field.
        change.creator = None;
    }
    if change.ended && change.creator.is_some() {
        update_devices(group, |before| with_creator(before, &change))?;
        return done();
    }
    if change.session != 0 {
        let all: SessionsValue = group.row_or_default(RowKey::Sessions)?;
        if all.sessions.iter().all(|held| held.id != change.session) {
            return refuse(Code::TokenExpired, "the session has ended");
        }
    }
    update_devices(group, |before| changed(before, change))?;
    done()
}

/// Records that notifications about messages from `since_ms` on may still be pending; 0 means none.
fn set_waiting(group: &mut Group, since_ms: u64) -> Answer {
    let mut value: PushValue = group.row_or_default(RowKey::Push)?;
    if !value.devices.is_empty() && since_ms != value.waiting_since_ms {
        (value.changed, value.waiting_since_ms) = (group.timestamp_after(value.changed), since_ms);
        group.put(RowKey::Push, value)?;
    }
    done()
}

/// Removes all devices of the user of this self group, because the user's sessions have ended.
pub(super) fn remove_devices(group: &mut Group) -> Result<(), ApplyError> {
    update_devices(group, |_| Vec::new())
}

/// Removes the devices that belong to these sessions of an account.
pub(super) fn remove_devices_of(group: &mut Group, sessions: &[u64]) -> Result<(), ApplyError> {
    let stays = |held: &&PushDevice| !sessions.contains(&held.session);
    update_devices(group, |before| {
        before.iter().filter(stays).cloned().collect()
    })
}

fn update_devices(
    group: &mut Group,
    update: impl FnOnce(&[PushDevice]) -> Vec<PushDevice>,
) -> Result<(), ApplyError> {
    let before: PushValue = group.row_or_default(RowKey::Push)?;
    let devices = update(&before.devices);
    if devices == before.devices {
        return Ok(());
    }
    let value = PushValue {
        changed: group.timestamp_after(before.changed),
        waiting_since_ms: match devices.is_empty() {
            true => 0,
            false => before.waiting_since_ms,
        },
        devices,
    };
    group.put(RowKey::Push, value)
}

/// Returns the devices in `before`, with `change.creator` as the creator of each device that has
/// neither a creator nor a session.
fn with_creator(before: &[PushDevice], change: &ChangePush) -> Vec<PushDevice> {
    let mut devices = before.to_vec();
    for held in &mut devices {
        if held.session == 0 && held.creator.is_none() {
            held.creator.clone_from(&change.creator);
        }
    }
    devices
}

/// Like [`changed`], but first takes the token for calls away from other devices. With
/// `change.ended`, only removes that token, from all devices.
fn changed_with_call(before: &[PushDevice], change: ChangePush) -> Vec<PushDevice> {
    let mut devices = before.to_vec();
    let token = change.target.as_ref().map_or("", |target| &target.call);
    for held in &mut devices {
        // A phone that has lost its device id and registers again must not get two pushes for one
        // call.
        let loses_it = change.ended || held.device != change.device;
        if let Some(target) = &mut held.target
            && loses_it
            && target.call.eq_ignore_ascii_case(token)
        {
            target.call.clear();
        }
    }
    match change.ended {
        true => devices,
        false => changed(&devices, change),
    }
}

/// Returns the devices after `change`. It registers a device, or removes it if the change has no
/// target or the push service no longer accepts the target (`ended`).
fn changed(before: &[PushDevice], change: ChangePush) -> Vec<PushDevice> {
    let mut devices = before.to_vec();
    let device = change.device;
    let Some(target) = change.target else {
        devices.retain(|held| held.device != device);
        return devices;
    };
    let has_target =
        |held: &PushDevice| held.device == device && held.target.as_ref() == Some(&target);
    if change.ended {
        let without_call = |known: &PushTarget| PushTarget {
            call: String::new(),
            ..known.clone()
        };
        devices.retain(|held| {
            held.device != device
                || held.target.as_ref().map(without_call).as_ref() != Some(&target)
        });
        return devices;
    }
    if let Some(known) = devices.iter_mut().find(|known| has_target(known)) {
        known.claimed = change.claimed;
        known.session = change.session;
        known.creator = change.creator;
        return devices;
    }
    // Remove other devices with this target: a browser that has lost its device id would get each
    // notification twice.
    let is_same = |held: &PushDevice| {
        let service = held.target.as_ref().map(|known| &known.service);
        service == Some(&target.service)
    };
    devices.retain(|held| held.device != device && !is_same(held));
    devices.push(PushDevice {
        device,
        target: Some(target),
        claimed: change.claimed,
        session: change.session,
        creator: change.creator,
    });
    if devices.len() > limits::PUSH_DEVICES {
        devices.remove(0);
    }
    devices
}

#[cfg(test)]
mod tests;
