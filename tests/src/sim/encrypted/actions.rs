//! What people do in their encrypted conversations during the faults.

use std::time::Duration;

use anyhow::Context;
use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Role;
use futures_util::future::try_join_all;
use tokio::time::{Instant, sleep, timeout};

use super::device::Device;
use super::stage::{Stage, insist, text_of};
use super::store::state_of;
use super::user::User;
use crate::sim::book::PersonId;
use crate::sim::draw::Draw;
use crate::sim::invariants::secrets::{EMOJI, MARK};
use crate::sim::net::REGIONS;
use crate::sim::plan::ENCRYPTING_PEOPLE;
use crate::sim::sometimes::State;

/// No step begins later than this.
const BUSY: Duration = Duration::from_secs(60);

/// A conversation.
pub struct Room {
    pub id: GroupId,
    /// The owner and an admin, or both sides of a direct chat. They never leave.
    hosts: [PersonId; 2],
}

impl Room {
    /// Creates a group in each region, and a direct chat. Some people link a second device.
    pub async fn all(stage: &Stage, users: &mut [User]) -> anyhow::Result<Vec<Self>> {
        try_join_all(users.iter_mut().step_by(2).map(User::link)).await?;
        let users = &*users;
        let groups = (0..REGIONS.len()).map(|home| Self::group(users, home));
        let mut rooms = try_join_all(groups).await?;
        let device = users[0].first();
        let open = async { Ok(device.keys.open_direct(users[5].id).await?.id()) };
        let id = device.call("opens a chat with p5", open).await?;
        rooms.push(Self { id, hosts: [0, 5] });
        let hosts = rooms
            .iter()
            .flat_map(|room| room.hosts.map(|host| (room.id, host)));
        stage.notes.lock().permanent.extend(hosts);
        Ok(rooms)
    }

    async fn group(users: &[User], home: usize) -> anyhow::Result<Self> {
        let [owner, admin, one, other] = [0, 1, 2, 3].map(|n| (2 * home + n) % users.len());
        let device = users[owner].first();
        let id = device.create(home, &[admin, one, other]).await?;
        let handle = device.client.group(id);
        let promote = handle.set_role(users[admin].id, Role::Admin);
        device
            .append(format!("promotes p{admin} in {id}"), promote)
            .await?;
        Ok(Self {
            id,
            hosts: [owner, admin],
        })
    }
}

/// Takes the steps of one person. Each may fail: the diary has the reason.
pub async fn live(user: &mut User, rooms: &[Room], steps: usize) {
    user.stage.notes.lock().kept.push(user.first().copy());
    let is_open = |room: &&Room| room.id.is_group() || room.hosts.contains(&user.person);
    let rooms: Vec<&Room> = rooms.iter().filter(is_open).collect();
    let end = Instant::now() + BUSY;
    for _ in (0..steps).take_while(|_| Instant::now() < end) {
        sleep(user.draw.between(50, 1_100)).await;
        let room = rooms[user.draw.below(rooms.len())];
        let _ = Box::pin(step(user, room)).await;
    }
}

async fn step(user: &mut User, room: &Room) -> anyhow::Result<()> {
    let at = user.draw.below(user.devices.len());
    match user.draw.below(24) {
        0 if user.draw.one_in(2) => user.link().await,
        0 => user.recover().await,
        1 if user.devices.len() > 1 => {
            user.lose(at);
            user.end_lost().await
        }
        2 => spoil_store(user, at, room.id).await,
        3..=5 => {
            user.devices[at].watch(room.id);
            Ok(())
        }
        6 | 7 => {
            // The device crashes in the middle of its work.
            let lasts = user.draw.between(0, 900);
            let action = act(&user.stage, &user.devices[at], room, &mut user.draw);
            let _ = tokio::join!(timeout(lasts, action), sleep(lasts));
            user.reboot(at, |_| {}).await
        }
        _ => {
            let hardware = &mut user.devices[at].hardware;
            hardware
                .backup
                .get_or_insert_with(|| hardware.store.copy_of_keys());
            act(&user.stage, &user.devices[at], room, &mut user.draw).await
        }
    }
}

/// A device starts with an old copy of its keys, or with noise as the state of a conversation.
async fn spoil_store(user: &mut User, at: usize, group: GroupId) -> anyhow::Result<()> {
    let (oracle, restores) = (user.stage.oracle.clone(), user.draw.one_in(2));
    user.reboot(at, |hardware| {
        let (name, mut keys) = (&hardware.name, hardware.store.keys.lock());
        if let Some(backup) = hardware.backup.take_if(|_| restores) {
            oracle
                .diary
                .note(format!("{name} gets an old copy of its keys"));
            oracle.sometimes.saw(State::KeysRestored);
            *keys = backup;
        } else if let Some(state) = keys.get_mut(&state_of(group)) {
            oracle
                .diary
                .note(format!("{name} gets noise as its state of {group}"));
            *state = Bytes::from_static(b"noise");
        }
    })
    .await
}

async fn act(stage: &Stage, device: &Device, room: &Room, draw: &mut Draw) -> anyhow::Result<()> {
    let (group, is_host) = (room.id, room.hosts.contains(&device.hardware.person));
    match draw.below(16) {
        0..=7 if is_host && group.is_group() => change_members(stage, device, room, draw).await,
        0 if !is_host => device.leave(group).await.map(drop),
        8 if is_host && draw.one_in(2) => device.restart_tree(group).await,
        9 => device.let_in(group).await,
        10 | 11 => amend(stage, device, group, draw).await,
        _ => {
            for _ in 0..=draw.below(3) {
                tokio::spawn(device.submit(group).await?);
            }
            Ok(())
        }
    }
}

async fn change_members(
    stage: &Stage,
    device: &Device,
    room: &Room,
    draw: &mut Draw,
) -> anyhow::Result<()> {
    let guests = (0..ENCRYPTING_PEOPLE).filter(|person| !room.hosts.contains(person));
    let person = *draw.pick(&Vec::from_iter(guests)).context("a guest")?;
    let (group, handle, user) = (room.id, device.client.group(room.id), stage.user(person));
    let what = |verb: &str| format!("{verb} p{person} in {group}");
    match draw.below(7) {
        0 | 1 => device.append(what("removes"), handle.remove(user)).await?,
        2 => {
            device.append(what("bans"), handle.ban(user)).await?;
            device.append(what("unbans"), handle.unban(user)).await?
        }
        3 => device.add_waiting(group, person).await?,
        _ => device.add(group, person).await?,
    };
    Ok(())
}

/// Edits the person's last message, reacts to it, recalls it, or keeps a draft.
async fn amend(
    stage: &Stage,
    device: &Device,
    group: GroupId,
    draw: &mut Draw,
) -> anyhow::Result<()> {
    let last = stage
        .notes
        .lock()
        .said
        .iter()
        .enumerate()
        .rev()
        .find_map(|(message, said)| {
            let is_own = (said.group, said.person) == (group, device.hardware.person);
            is_own.then_some((message, said.outcome?.ok()?.seq))
        });
    let (message, seq) = last.context("no message yet")?;
    let handle = device.client.group(group);
    let what = |verb: &str| format!("{verb} {seq} of {group}");
    match draw.below(6) {
        0 | 1 => {
            let edit = handle.edit(seq, text_of(message) + "edited");
            device.append(what("edits"), edit).await.map(drop)
        }
        2 | 3 => {
            device
                .call(what("reacts to"), handle.react(seq, EMOJI, true))
                .await
        }
        4 => device
            .append(what("recalls"), handle.recall(seq))
            .await
            .map(drop),
        _ => {
            handle.set_draft(MARK);
            Ok(())
        }
    }
}

/// After the faults, each owner lets in all who wait.
pub async fn let_all_in(user: &User, rooms: &[Room]) {
    for room in rooms.iter().filter(|room| room.hosts[0] == user.person) {
        if let Err(error) = insist(async || user.first().let_in(room.id).await).await {
            user.stage
                .oracle
                .findings
                .add(format!("after the faults: {error:#}"));
        }
    }
}
