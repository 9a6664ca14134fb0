//! A history with encrypted conversations. The devices run the real SDK with the real MLS.
//!
//! | file | content |
//! |---|---|
//! | `stage` | what all people share, and what the checks must remember |
//! | `store`, `device`, `user` | a person with one device in each of up to three regions |
//! | `scenes` | before the faults: one situation for each rule of the home |
//! | `actions` | during the faults: what people do at random |
//! | `logs` | the order of the keys, and who may read which entry |
//! | `readers` | each device of a member opens all that the member sees, and nothing stands twice |
//! | `thief` | no device opens anything else, not even with the disk of a node |

mod actions;
mod device;
mod logs;
mod readers;
mod scenes;
mod stage;
mod store;
mod thief;
mod user;

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, anyhow};
use futures_util::future::{join_all, try_join_all};
use tokio::time::sleep;

use self::actions::Room;
use self::stage::Stage;
use self::user::User;
use super::invariants::End;
use super::oracle::Oracle;
use super::plan::{ENCRYPTING_PEOPLE, GROUPS, Plan};
use super::suffering::Suffering;
use super::world::World;
use super::{moderated, quiet};

/// Runs the history in a new cluster, and checks it.
pub(super) async fn live(plan: &Plan, world: &mut World, oracle: &Oracle) -> anyhow::Result<()> {
    moderated::wait_for_newest_rules(world).await?;
    let stage = Arc::new(Stage::new(plan, world, oracle));
    let users = (0..ENCRYPTING_PEOPLE).map(|person| User::new(&stage, person));
    let mut users = try_join_all(users).await.context("the first keys")?;
    scenes::play(&stage, world, &mut users).await;
    // After an error, the checks still say what the devices and the logs have.
    if let Err(error) = suffer(plan, world, &stage, &mut users).await {
        oracle.findings.add(format!("{error:#}"));
    }
    oracle.events.all_arrive(world).await;
    let mut end = End::new(world, oracle, &[]);
    end.check();
    let logs = logs::read(&stage, &end);
    readers::check(&stage, &logs, &mut users).await;
    thief::check(&stage, &logs, &users);
    if let Some(secrets) = &oracle.secrets {
        secrets.check_searches();
    }
    let notes = stage.notes.lock();
    let acked = notes
        .said
        .iter()
        .filter(|said| matches!(said.outcome, Some(Ok(_))));
    *oracle.other_acts.lock() = (notes.said.len(), acked.count());
    Ok(())
}

async fn suffer(
    plan: &Plan,
    world: &mut World,
    stage: &Stage,
    users: &mut [User],
) -> anyhow::Result<()> {
    let oracle = &stage.oracle;
    let rooms = Room::all(stage, users).await.context("the conversations")?;
    let groups = rooms.iter().map(|room| room.id).filter(|id| id.is_group());
    let groups: Vec<_> = groups.cycle().take(GROUPS).collect();
    oracle.diary.note(format!("the faults begin:\n{plan}"));
    let faults = Suffering::new(world, oracle, &groups, None, None).all(&plan.faults);
    let busy = users
        .iter_mut()
        .map(|user| actions::live(user, &rooms, plan.steps));
    let (suffered, _) = tokio::join!(faults, join_all(busy));
    suffered.context("the faults")?;
    while !world.weather.serves() {
        sleep(Duration::from_secs(1)).await;
    }
    oracle.diary.note("the faults are over");
    join_all(users.iter_mut().map(User::finish)).await;
    rest(world, oracle).await?;
    join_all(users.iter().map(|user| actions::let_all_in(user, &rooms))).await;
    rest(world, oracle).await?;
    let homes = quiet::homes(world).into_iter().collect();
    let mut last_words = Vec::new();
    for user in users.iter() {
        for room in &rooms {
            if quiet::sees_from(world, Some(user.id), &room.id, &homes).is_some() {
                last_words.extend(user.devices.iter().map(|device| device.say(room.id)));
            }
        }
    }
    let results = join_all(last_words).await;
    rest(world, oracle).await?;
    let failed = results.into_iter().find_map(Result::err);
    failed
        .map_or(Ok(()), Err)
        .context("after the faults, a member cannot write")
}

/// Waits until all copies agree and no log grows: devices must not rekey for ever.
async fn rest(world: &World, oracle: &Oracle) -> anyhow::Result<()> {
    let quiet = quiet::reach(world, &[], &oracle.book);
    let reached = tokio::time::timeout(Duration::from_secs(100), quiet).await;
    reached
        .context("the logs keep growing")?
        .map_err(|what| anyhow!(what))
}
