//! The devices of a user that receive push notifications. They are a row in the user's self group.

use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::proto::{ChangePush, PushDevice, PushTarget, PushValue, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, GroupId, limits, version};
use prost::Message;

use super::group::mismatch;
use super::{Answer, ApplyError, ChatMachine, Step, done, refuse};

impl ChatMachine {
    /// Changes how a device of the user of this self group receives push notifications.
    pub(super) fn change_push(
        &mut self,
        step: &Step,
        group: GroupId,
        mut change: ChangePush,
    ) -> Answer {
        if self.apply_version() < version::APPLY_CHAT {
            let detail = "not all nodes support push notifications yet";
            return refuse(Code::UnknownRequest, detail);
        }
        if group.self_user().is_none() {
            return refuse(Code::Invalid, "push notifications belong to a user");
        }
        let size = change.target.as_ref().map_or(0, PushTarget::encoded_len);
        if size > limits::PUSH_TARGET_MAX {
            let most = limits::PUSH_TARGET_MAX;
            return refuse(
                Code::TooLarge,
                format!("target: {size} bytes, at most {most}"),
            );
        }
        // The self group is created a moment after its user.
        if self.group_value(&group)?.is_none() {
            return refuse(Code::NotFound, "");
        }
        change.claimed &= self.apply_version() >= version::APPLY_PUSH_OWNERS;
        self.update_devices(step, group, |before| changed(before, change))?;
        done()
    }

    /// Removes all devices of the user of this self group, because the user's sessions have ended.
    pub(super) fn end_push(&mut self, step: &Step, group: GroupId) -> Result<(), ApplyError> {
        if self.apply_version() < version::APPLY_SIGN_OUT_ENDS_PUSH {
            return Ok(());
        }
        self.update_devices(step, group, |_| Vec::new())
    }

    fn update_devices(
        &mut self,
        step: &Step,
        group: GroupId,
        update: impl FnOnce(&[PushDevice]) -> Vec<PushDevice>,
    ) -> Result<(), ApplyError> {
        let before = self.push(&group)?;
        let devices = update(&before.devices);
        if devices != before.devices {
            // The clock of a new home may be behind that of the former one.
            let after = Hlc::from_u64(before.changed).next();
            let value = PushValue {
                changed: step.proposed.max(after).as_u64(),
                devices,
            };
            self.put_value(group, RowKey::Push, row::Value::Push(value))?;
        }
        Ok(())
    }

    fn push(&mut self, group: &GroupId) -> Result<PushValue, ApplyError> {
        match self
            .view
            .row(group, RowKey::Push)?
            .and_then(|row| row.value)
        {
            None => Ok(PushValue::default()),
            Some(row::Value::Push(value)) => Ok(value),
            Some(_) => Err(mismatch(group, "push")),
        }
    }
}

fn changed(before: &[PushDevice], change: ChangePush) -> Vec<PushDevice> {
    let mut devices = before.to_vec();
    let device = change.device;
    let Some(target) = change.target else {
        devices.retain(|one| one.device != device);
        return devices;
    };
    let has_target =
        |one: &PushDevice| one.device == device && one.target.as_ref() == Some(&target);
    if change.ended {
        devices.retain(|one| !has_target(one));
        return devices;
    }
    if let Some(known) = devices.iter_mut().find(|known| has_target(known)) {
        known.claimed = change.claimed;
        return devices;
    }
    // A browser that has forgotten its device would get each notification twice.
    let is_same = |one: &PushDevice| {
        let service = one.target.as_ref().map(|known| &known.service);
        service == Some(&target.service)
    };
    devices.retain(|one| one.device != device && !is_same(one));
    devices.push(PushDevice {
        device,
        target: Some(target),
        claimed: change.claimed,
    });
    if devices.len() > limits::PUSH_DEVICES {
        devices.remove(0);
    }
    devices
}
