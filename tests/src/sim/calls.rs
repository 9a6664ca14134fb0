//! A history with calls: the real edges and rules, with a stand-in for the forwarder.
//!
//! | file | content |
//! |---|---|
//! | `forwarder` | the seats at each node |
//! | `room` | a conversation, and what its people do in one call |
//! | [`invariants::calls`](super::invariants::calls) | what must hold |

mod forwarder;
mod room;

use std::time::Duration;

use anyhow::{Context, anyhow};
use futures_util::future::join_all;
use tokio::time::sleep;

use self::room::{BAN_AFTER, Room, Round};
use super::draw::Draw;
use super::faults::{Fault, Planned};
use super::invariants::End;
use super::invariants::calls::all_end;
use super::net::REGIONS;
use super::oracle::Oracle;
use super::plan::{GROUPS, Plan};
use super::suffering::Suffering;
use super::world::World;
use super::{moderated, quiet};

pub use forwarder::Forwarders;

/// A cut that outlasts every seat which its home does not confirm.
const LONG_CUT: Duration = Duration::from_mins(6);

/// Runs the history in a new cluster, and checks it.
pub(super) async fn live(
    plan: &Plan,
    world: &mut World,
    oracle: &Oracle,
    forwarders: &Forwarders,
) -> anyhow::Result<()> {
    moderated::wait_for_newest_rules(world).await?;
    let rooms = Room::all(world, oracle, forwarders).await;
    let mut rooms = rooms.context("the conversations")?;
    let groups = rooms.iter().map(|room| room.id).filter(|id| id.is_group());
    let groups: Vec<_> = groups.cycle().take(GROUPS).collect();
    let region = Draw::of(plan.seed, "the long cut").below(REGIONS.len());

    let banned = (region + 1) % REGIONS.len();
    join_all((rooms.iter_mut()).map(|room| room.call(Round::Calm { banned }))).await;
    end_calls(world, oracle, forwarders, &rooms).await;

    // Larger clusters would take too long, and show nothing else.
    if world.machines.len() == REGIONS.len() {
        let cut = [Planned {
            at: BAN_AFTER - Duration::from_secs(1),
            length: LONG_CUT,
            fault: Fault::CutOff { region },
        }];
        oracle.diary.note(format!("the long cut: {}", cut[0]));
        let fault = Suffering::new(world, oracle, &groups, None, None).all(&cut);
        let calls = (rooms.iter_mut()).map(|room| room.call(Round::CutOff { banned: region }));
        let (suffered, _) = tokio::join!(fault, join_all(calls));
        suffered.context("the long cut")?;
        end_calls(world, oracle, forwarders, &rooms).await;
    }

    oracle.diary.note(format!("the faults begin:\n{plan}"));
    let faults = Suffering::new(world, oracle, &groups, None, None).all(&plan.faults);
    let calls = rooms.iter_mut().map(|room| room.live(plan.steps));
    let (suffered, _) = tokio::join!(faults, join_all(calls));
    suffered.context("the faults")?;
    while !world.weather.serves() {
        sleep(Duration::from_secs(1)).await;
    }
    oracle.diary.note("the faults are over");
    end_calls(world, oracle, forwarders, &rooms).await;

    let quiet = quiet::reach(world, &[], &oracle.book).await;
    quiet.map_err(|what| anyhow!(what))?;
    oracle.events.all_arrive(world).await;
    End::new(world, oracle, &[]).check();
    Ok(())
}

async fn end_calls(world: &World, oracle: &Oracle, forwarders: &Forwarders, rooms: &[Room<'_>]) {
    let started = Vec::from_iter(rooms.iter().flat_map(|room| room.started.iter().copied()));
    all_end(world, oracle, forwarders, &started).await;
}
