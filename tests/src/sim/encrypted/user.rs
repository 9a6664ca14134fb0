//! A person who gets, loses and ends devices.

use std::sync::Arc;

use anyhow::{Context, ensure};
use folkmoot_wire::{Code, DeviceId, UserId};
use tokio::time::sleep;

use super::device::{Device, Hardware};
use super::stage::{Stage, insist};
use super::store::Store;
use crate::sim::book::PersonId;
use crate::sim::draw::Draw;
use crate::sim::net::REGIONS;

pub struct User {
    pub stage: Arc<Stage>,
    pub person: PersonId,
    pub id: UserId,
    pub draw: Draw,
    /// The running devices with keys: at least one, and at most one in each region.
    pub devices: Vec<Device>,
    recovery_key: String,
    devices_ever: usize,
    /// Devices that are still to be ended.
    lost: Vec<DeviceId>,
}

impl User {
    /// A person with one device and new keys.
    pub async fn new(stage: &Arc<Stage>, person: PersonId) -> anyhow::Result<Self> {
        let mut draw = Draw::of(stage.seed, &format!("user {person}"));
        let hardware = hardware(person, 0, person % REGIONS.len());
        let device = Device::start(stage, hardware, &mut draw).await?;
        let recovery_key = device.call("makes keys", device.keys.set_up()).await?;
        let id = device.client.user();
        stage.notes.lock().users.insert(person, id);
        Ok(Self {
            stage: Arc::clone(stage),
            person,
            id,
            draw,
            devices: vec![device],
            recovery_key,
            devices_ever: 1,
            lost: Vec::new(),
        })
    }

    pub fn first(&self) -> &Device {
        &self.devices[0]
    }

    async fn device_without_keys(&mut self) -> anyhow::Result<Device> {
        let is_free = |region: &usize| {
            self.devices
                .iter()
                .all(|device| device.hardware.region != *region)
        };
        let free: Vec<usize> = (0..REGIONS.len()).filter(is_free).collect();
        let region = *self.draw.pick(&free).context("each region has a device")?;
        let hardware = hardware(self.person, self.devices_ever, region);
        self.devices_ever += 1;
        Device::start(&self.stage, hardware, &mut self.draw).await
    }

    /// Adds a device with the recovery key.
    pub async fn recover(&mut self) -> anyhow::Result<()> {
        let device = self.device_without_keys().await?;
        let typed = self.recovery_key.to_lowercase();
        let result = device.call("recovers", device.keys.recover(&typed)).await;
        self.keep(device, result)
    }

    /// Adds a device with the help of the first one.
    pub async fn link(&mut self) -> anyhow::Result<()> {
        let new = self.device_without_keys().await?;
        let old = self.first();
        let linked = async {
            let link = new.call("shows a link", new.keys.request_link()).await?;
            old.call("approves it", old.keys.approve_link(&link))
                .await?;
            new.call("waits for keys", new.keys.wait_until_ready())
                .await
        };
        let result = linked.await;
        self.keep(new, result)
    }

    fn keep(&mut self, device: Device, got_keys: anyhow::Result<()>) -> anyhow::Result<()> {
        match got_keys {
            Ok(()) => self.devices.push(device),
            // It may stay in the list, as a device that never comes back.
            Err(_) => drop(device.crash(&mut self.draw)),
        }
        got_keys
    }

    /// A thief takes the device at this place of the list.
    pub fn lose(&mut self, at: usize) {
        let device = self.devices.remove(at);
        let id = device.client.device();
        let stolen = device.copy();
        device.crash(&mut self.draw);
        self.stage.notes.lock().stolen.insert(id.0, stolen);
        self.lost.push(id);
    }

    /// Ends the lost devices.
    pub async fn end_lost(&mut self) -> anyhow::Result<()> {
        while let Some(&id) = self.lost.last() {
            let what = format!("ends {}", self.stage.notes.lock().devices[&id.0]);
            let end = async {
                match self.first().keys.end_device(id).await {
                    // Another device began this, or one that has an old copy of its store now.
                    Err(error) if error.code() == Some(Code::TargetNotFound) => Ok(false),
                    result => result.map(|()| true),
                }
            };
            if self.first().call(what, end).await? {
                self.has_ended(id);
            }
            self.lost.pop();
        }
        Ok(())
    }

    fn has_ended(&self, id: DeviceId) {
        let notes = &mut *self.stage.notes.lock();
        if let Some(stolen) = notes.stolen.get_mut(&id.0) {
            stolen.ended_before = Some(notes.said.len());
        }
    }

    /// The person loses their only device and the recovery key, and makes new keys on another one.
    pub async fn begin_anew(&mut self) -> anyhow::Result<()> {
        let new = self.device_without_keys().await?;
        let old = self.first().client.device();
        self.devices.push(new);
        self.lose(0);
        self.lost.clear();
        self.stage.notes.lock().of_lost_keys.insert(old.0);
        let new = self.first();
        let recovery_key = new.keys.draw_recovery_key()?;
        new.call("makes new keys", new.keys.new_keys(&recovery_key))
            .await?;
        new.call("gives up the leaves", new.keys.finish_rekeys())
            .await?;
        self.recovery_key = recovery_key;
        self.has_ended(old);
        Ok(())
    }

    /// A device crashes, and starts again. `meanwhile` may change its store.
    pub async fn reboot(
        &mut self,
        at: usize,
        meanwhile: impl FnOnce(&mut Hardware),
    ) -> anyhow::Result<()> {
        let mut hardware = self.devices.remove(at).crash(&mut self.draw);
        meanwhile(&mut hardware);
        sleep(self.draw.between(100, 3_000)).await;
        let device = Device::start(&self.stage, hardware, &mut self.draw).await?;
        self.devices.insert(at, device);
        Ok(())
    }

    /// After the faults: ends the lost devices, and waits until each outbox is empty.
    pub async fn finish(&mut self) {
        let finished = insist(async || {
            self.end_lost().await?;
            for Hardware { name, store, .. } in self.devices.iter().map(|device| &device.hardware) {
                let count = store.local.unsettled();
                ensure!(count == 0, "{name} has {count} messages without an outcome");
            }
            Ok(())
        });
        if let Err(error) = finished.await {
            self.stage
                .oracle
                .findings
                .add(format!("after the faults: {error:#}"));
        }
    }
}

fn hardware(person: PersonId, number: usize, region: usize) -> Hardware {
    Hardware {
        name: format!("p{person}.{number}"),
        person,
        region,
        store: Store::default(),
        backup: None,
    }
}
