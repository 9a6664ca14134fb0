//! One situation for each rule of the home, which chance would seldom bring about. There are no
//! faults yet, so each call must succeed.

use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::{Append, Content, Kind, Role, command};
use folkmoot_wire::{ClientMsgId, GroupId, MessageId};
use prost::Message;
use tokio::time::sleep;

use super::device::Device;
use super::stage::Stage;
use super::user::User;
use crate::sim::expiring::propose;
use crate::sim::world::World;

/// An SDK asks for the current key before it writes. By this time, the home has answered.
const ANSWERED: Duration = Duration::from_millis(400);

/// Plays all scenes. The checks at the end of the history judge their logs.
pub async fn play(stage: &Stage, world: &World, users: &mut [User]) {
    let home = stage.seed as usize;
    let (first, second) = users.split_at_mut(3);
    let one_half = async {
        [
            comes_and_goes(world, first, home)
                .await
                .context("a member comes and goes"),
            stolen_at_once(first, home + 1)
                .await
                .context("a new device is stolen"),
        ]
    };
    let other_half = async {
        [
            nobody_has_keys(second, home + 2)
                .await
                .context("the last reader leaves"),
            all_keys_lost(second, home)
                .await
                .context("a member loses all keys"),
        ]
    };
    let (one_half, other_half) = tokio::join!(one_half, other_half);
    let race = add_at_once(users, home + 1)
        .await
        .context("two add at once");
    let results = one_half.into_iter().chain(other_half).chain([race]);
    for error in results.filter_map(Result::err) {
        stage.oracle.findings.add(format!("{error:#}"));
    }
}

/// The writer gets that answer only after a change, so only the home can stop a message with the old
/// key. The change must take less time than an SDK needs to give up a silent edge.
async fn write_unaware(
    writer: &Device,
    group: GroupId,
    change: impl Future<Output = anyhow::Result<()>>,
) -> anyhow::Result<()> {
    writer.say(group).await?;
    let unaware = writer.deaf(async {
        let outcome = writer.submit(group).await?;
        sleep(ANSWERED).await;
        change.await?;
        anyhow::Ok(outcome)
    });
    let outcome = unaware.await?;
    writer
        .append(format!("hears of {group} again"), outcome)
        .await
        .map(drop)
}

async fn comes_and_goes(world: &World, users: &[User], home: usize) -> anyhow::Result<()> {
    let (owner, writer, guest) = (users[0].first(), users[1].first(), &users[2]);
    let group = owner.create(home, &[users[1].person]).await?;
    owner.add_waiting(group, guest.person).await?;
    write_unaware(writer, group, owner.let_in(group)).await?;
    guest.first().say(group).await?;
    guest.stage.notes.lock().kept.push(guest.first().copy());
    // The application bans, and no device rekeys.
    let (_, node) = world.nodes().next().context("a node")?;
    let port = &*node.cluster.cluster_port;
    let ban = Append {
        kind: Kind::Ban as i32,
        subject: guest.id.to_bytes(),
        ..Append::default()
    };
    let ban = async { anyhow::Ok(propose(port, group, ban).await?) };
    owner.deaf(write_unaware(writer, group, ban)).await?;
    owner.say(group).await?;
    write_in_clear(port, group, &users[0]).await
}

/// Proposes what an edge would refuse.
async fn write_in_clear(port: &dyn ClusterPort, group: GroupId, user: &User) -> anyhow::Result<()> {
    let (hlc, node) = (port.stamp()?, port.node());
    let content = Content {
        text: "not encrypted".into(),
        ..Content::default()
    };
    let append = Append {
        id: MessageId { hlc, node }.to_bytes(),
        sender: user.id.to_bytes(),
        device: 1,
        client_msg_id: ClientMsgId::new(hlc, 1).to_bytes(),
        kind: Kind::Message as i32,
        salt: vec![1; 16].into(),
        body: content.encode_to_vec().into(),
        ..Append::default()
    };
    let answer = port.propose(group, command::Op::Append(append)).await;
    user.stage
        .note(format!("a text in clear for {group}: {answer:?}"));
    Ok(())
}

/// The device has no leaf yet, so only the new history key shuts it out.
async fn stolen_at_once(users: &mut [User], home: usize) -> anyhow::Result<()> {
    let [victim, writer, ..] = users else {
        bail!("too few people");
    };
    let group = victim.first().create(home, &[writer.person]).await?;
    victim.recover().await?;
    let stolen = victim.devices[1].client.device();
    victim.lose(1);
    write_unaware(writer.first(), group, victim.end_lost()).await?;
    // That message was queued before the end, but left its device afterwards.
    let notes = &mut *victim.stage.notes.lock();
    let stolen = notes.stolen.get_mut(&stolen.0).context("a stolen device")?;
    stolen.ended_before = notes.said.iter().rposition(|said| said.group == group);
    Ok(())
}

async fn nobody_has_keys(users: &[User], home: usize) -> anyhow::Result<()> {
    let (owner, heir, member) = (users[0].first(), &users[1], &users[2]);
    let group = owner.create(home, &[]).await?;
    owner.add_waiting(group, heir.person).await?;
    owner.add_waiting(group, member.person).await?;
    let handle = owner.client.group(group);
    let hand_over = handle.set_role(heir.id, Role::Owner);
    owner
        .append(format!("hands {group} over"), hand_over)
        .await?;
    // The heir's device would restart too, and always may.
    let restart = heir.first().deaf(async {
        owner.leave(group).await?;
        member.first().restart_tree(group).await
    });
    restart.await?;
    member.first().let_in(group).await?;
    member.first().say(group).await.map(drop)
}

async fn all_keys_lost(users: &mut [User], home: usize) -> anyhow::Result<()> {
    let [victim, owner, ..] = users else {
        bail!("too few people");
    };
    let group = owner.first().create(home, &[victim.person]).await?;
    victim.first().say(group).await?;
    owner.first().say(group).await?;
    victim.begin_anew().await?;
    owner.first().say(group).await?;
    owner.first().let_in(group).await?;
    owner.first().say(group).await?;
    victim.first().say(group).await.map(drop)
}

async fn add_at_once(users: &[User], home: usize) -> anyhow::Result<()> {
    let (one, other) = (users[1].first(), users[4].first());
    let group = one.create(home, &[4]).await?;
    let handle = one.client.group(group);
    let promote = handle.set_role(users[4].id, Role::Admin);
    one.append(format!("promotes p4 in {group}"), promote)
        .await?;
    other.say(group).await?;
    // Both are in one region, and so are their guests: the rekeys reach the home together.
    tokio::try_join!(one.add(group, 2), other.add(group, 5))?;
    tokio::try_join!(users[2].first().say(group), users[5].first().say(group))?;
    Ok(())
}
