//! Posts a scheduled message whose time has come, at the current home of its group.

use std::time::Duration;

use folkmoot_actions::access::{Credential, judge, person_of, with_mark};
use folkmoot_wire::proto::{Command, MetaState, Row, SendScheduled, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use tokio::time::timeout;

use crate::read::read_router::ReadRouter;
use crate::shared::Shared;
use crate::write::outcome::judged;

/// How long one attempt waits for the home of the author.
const AUTHOR_DEADLINE: Duration = Duration::from_secs(3);

pub(super) async fn send(shared: &Shared, group: &[u8], task: &SendScheduled) -> Result<(), Fault> {
    let (Ok(group), Ok(user)) = (GroupId::from_slice(group), UserId::from_slice(&task.user)) else {
        return Err(Fault::new(Code::Internal, "the task is damaged"));
    };
    let now_ms = shared.stamps.wall_ms();
    let author = person(&shared.read_router, user).await;
    let placement = shared.view.placement();
    let send = SendScheduled {
        disabled: has_ended(placement.state(), user, (task.made_ms, now_ms), author)?,
        ..task.clone()
    };
    let command = Command::for_group(&group, command::Op::SendScheduled(send));
    let (_, outcomes) = shared.router.propose_of(&group, &[command]).await?;
    outcomes.into_iter().try_for_each(|o| judged(o).map(drop))
}

/// Reads a user's `Person` row at their home. Only the home has this row, and the rules of a group
/// cannot request it during apply.
async fn person(read_router: &ReadRouter, user: UserId) -> Result<Option<Row>, Fault> {
    let own = user.self_group();
    let row = read_router.with_home_of(&own, |shard| async move {
        read_router.home_row(&shard, &own, &RowKey::Person).await
    });
    let silent = |_| Fault::new(Code::Unavailable, "the home of its author does not answer");
    timeout(AUTHOR_DEADLINE, row).await.map_err(silent)?
}

/// Whether the author has lost the access with which they scheduled the message. `answer` is the
/// result of reading their `Person` row. Fails if that read has failed, so that the task is
/// retried.
fn has_ended(
    state: &MetaState,
    user: UserId,
    (made_ms, now_ms): (u64, u64),
    answer: Result<Option<Row>, Fault>,
) -> Result<bool, Fault> {
    // The group checks the rights of the author when it posts.
    let message = Credential::Made {
        made_ms,
        could_make_now: true,
    };
    Ok(judge(message, &with_mark(state, user, person_of(answer?)), now_ms).is_err())
}

#[cfg(test)]
mod tests;
