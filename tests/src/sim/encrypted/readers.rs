//! Each device of a member opens every message since `visible_from`: in a view that was open during
//! the faults, and in a new one. No message stands twice, and those of one device keep their order.

use std::collections::BTreeMap;

use anyhow::{Context, ensure};
use folkmoot_client::{Message, Unreadable};
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::Kind;
use futures_util::future::join_all;
use tokio::time::timeout;

use super::device::{Device, Shown, shown_in};
use super::logs::{KeyLog, Text, describe};
use super::stage::{Stage, WITHIN, insist};
use super::user::User;

pub async fn check(stage: &Stage, logs: &BTreeMap<GroupId, KeyLog>, users: &mut [User]) {
    let devices = users.iter_mut().flat_map(|user| &mut user.devices);
    join_all(devices.map(|device| check_device(stage, logs, device))).await;
    if let Err(error) = check_places(stage) {
        stage.oracle.findings.under("once").add(error.to_string());
    }
}

async fn check_device(stage: &Stage, logs: &BTreeMap<GroupId, KeyLog>, device: &mut Device) {
    let user = device.client.user();
    for (&group, log) in logs {
        let Some(&from) = log.visible_from.get(&user) else {
            continue;
        };
        let is_due = |text: &&Text| {
            text.header.kind() == Kind::Message
                && text.header.seq >= from
                && !text.lost_by.contains(&user)
        };
        let due: Vec<&Text> = log.texts.iter().filter(is_due).collect();
        if let Err(error) = read(stage, device, group, &due).await {
            let name = &device.hardware.name;
            let what = format!("{name} sees {group} from {from}: {error:#}");
            return stage.oracle.findings.under("readable").add(what);
        }
    }
}

async fn read(
    stage: &Stage,
    device: &mut Device,
    group: GroupId,
    due: &[&Text],
) -> anyhow::Result<()> {
    let Some(last) = due.last() else {
        return Ok(());
    };
    if let Some(screen) = device.screens.remove(&group) {
        let is_complete = insist(async || {
            let shown = screen.shown.lock();
            // It has loaded no older pages.
            let first = shown.keys().next().unwrap_or(&last.header.seq);
            let older = due.partition_point(|text| text.header.seq < *first);
            compare(stage, group, &shown, &due[older..])
        });
        is_complete.await.context("its open view")?;
    }
    let handle = device.client.group(group);
    let load = Box::pin(async {
        let mut view = handle.view().await?;
        while view.load_older(0).await? {}
        let is_pending = |message: &Message| message.unreadable == Some(Unreadable::KeyPending);
        while view.messages().any(is_pending) {
            view.next().await.context("the view has ended")?;
        }
        anyhow::Ok(shown_in(&view))
    });
    let shown = timeout(WITHIN, load)
        .await
        .context("a new view waits for pages or keys")??;
    compare(stage, group, &shown, due).context("a new view")
}

fn compare(stage: &Stage, group: GroupId, shown: &Shown, due: &[&Text]) -> anyhow::Result<()> {
    let mut notes = stage.notes.lock();
    let mut wrong = Vec::new();
    for Text { header, .. } in due.iter().copied() {
        let instead = match shown.get(&header.seq) {
            Some(Ok(message)) => match *notes.opened.entry((group, header.seq)).or_insert(*message)
            {
                same if same == *message => continue,
                other => format!("message {message}, and {other} on another device"),
            },
            Some(Err(why)) => format!("unreadable: {why}"),
            None => "missing".into(),
        };
        wrong.push(format!("{} is {instead}", describe(&notes, header)));
    }
    let count = wrong.len();
    wrong.truncate(3);
    ensure!(
        count == 0,
        "{count} of {} are wrong: {}",
        due.len(),
        wrong.join("; ")
    );
    Ok(())
}

fn check_places(stage: &Stage) -> anyhow::Result<()> {
    let notes = stage.notes.lock();
    let mut latest = BTreeMap::new();
    for (&(group, seq), &message) in &notes.opened {
        let said = notes
            .said
            .get(message)
            .context("a text that nobody wrote")?;
        let fits = said
            .outcome
            .is_none_or(|outcome| outcome.is_ok_and(|sent| sent.seq == seq));
        ensure!(
            fits && said.group == group,
            "message {message} is entry {seq} of {group}: {said:?}"
        );
        if let Some((earlier, at)) = latest.insert((group, &said.device), (message, seq)) {
            ensure!(
                earlier < message,
                "{group} has message {earlier} of {} at {at}, and message {message} at {seq}",
                said.device
            );
        }
    }
    Ok(())
}
