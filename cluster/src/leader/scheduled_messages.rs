//! Posts a scheduled message whose time has come, at the current home of its group.

use std::time::Duration;

use folkmoot_wire::proto::{Command, SendScheduled, command, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::timeout;

use crate::read::read_router::ReadRouter;
use crate::write::outcome::judged;
use crate::write::router::Router;

/// How long a message waits for the home of its author. Then the group alone decides.
const AUTHOR_DEADLINE: Duration = Duration::from_secs(3);

pub(super) async fn send(
    router: &Router,
    read_router: &ReadRouter,
    group: &[u8],
    task: &SendScheduled,
) -> Result<(), Fault> {
    let (Ok(group), Ok(user)) = (GroupId::from_slice(group), UserId::from_slice(&task.user)) else {
        return Err(Fault::new(Code::Internal, "the task is damaged"));
    };
    let send = SendScheduled {
        disabled: is_disabled(read_router, user).await,
        ..task.clone()
    };
    let command = Command {
        group: group.to_bytes(),
        op: Some(command::Op::SendScheduled(send)),
    };
    let (_, outcomes) = router.propose_of(&group, &[command]).await?;
    outcomes.into_iter().try_for_each(|o| judged(o).map(drop))
}

/// Only the home of a user knows this, and the rules of a group cannot ask it.
async fn is_disabled(read_router: &ReadRouter, user: UserId) -> bool {
    let own = user.self_group();
    let row = read_router.with_home_of(&own, |shard| async move {
        read_router.ask_row(&shard, &own, &RowKey::Person).await
    });
    let Ok(Ok(Some(row))) = timeout(AUTHOR_DEADLINE, row).await else {
        return false;
    };
    matches!(row.value, Some(row::Value::Person(person)) if person.disabled)
}
