//! The processor time for viewers that do what the app does, for `folkmoot-bench costs`.

use std::path::Path;

use anyhow::Context;
use serde::{Deserialize, Serialize};

use super::phases::{Room, Shape};
use super::report::Phase;
use super::venue::Venue;
use crate::crowd::gathered;
use crate::machine::Cores;
use crate::peer;
use crate::run::Clean;

/// Processor time of a voter and of the viewers' edge, in microseconds.
#[derive(Debug, Clone, Copy, Default, Serialize, Deserialize)]
pub(crate) struct Viewing {
    /// At one message a second, with its requests and its share of the commit.
    pub(crate) delivery: f64,
    /// What such a delivery costs more than one to a listener. It includes one read mark.
    pub(crate) requests: f64,
    /// The app starts, connects, and opens the group.
    pub(crate) arrival: f64,
    /// It returns after a lost connection.
    pub(crate) reconnect: f64,
}

/// Measures `groups` groups with `each` viewers, on a new cluster in `folder`. Each chat takes
/// `seconds`.
pub(crate) async fn measure(
    product: &peer::Folkmoot,
    folder: &Path,
    cores: Cores,
    (groups, each): (usize, usize),
    seconds: u32,
) -> anyhow::Result<Viewing> {
    std::fs::create_dir(folder)?;
    let _clean = Clean(folder);
    let product = product.clone().with_shards(1).with_voters(1);
    let setup = peer::Setup {
        replicas: 2,
        ..peer::Setup::of_one(folder.to_owned(), cores.server)
    };
    let shape = Shape {
        seconds,
        rewrites: 0,
        slow: 0,
        patient: true,
        settles: true,
    };
    let viewers = groups * each;
    let venue = gathered(Venue::open(&product, &setup, viewers, groups)).await?;
    let mut room = Room::new(shape, cores, venue, viewers)?;
    let arrival = micros(&mut room, Phase::Arrive).await?;
    let listening = micros(&mut room, Phase::Listen).await?;
    let delivery = micros(&mut room, Phase::Chat).await?;
    let reconnect = micros(&mut room, Phase::Return).await?;
    room.close().await?;
    Ok(Viewing {
        delivery,
        requests: (delivery - listening).max(0.0),
        arrival,
        reconnect,
    })
}

async fn micros(room: &mut Room, phase: Phase) -> anyhow::Result<f64> {
    let row = room.play(phase).await.with_context(|| phase.name())?;
    Ok(row.node_micros)
}
