//! Withdraws a person's friend requests. They need a step of their own, because their greetings are
//! not in any log.

use std::ops::RangeInclusive;

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_ports::ClusterPort;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::row::Value;
use folkmoot_wire::proto::{ContactValue, SetContact};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, UserId, limits};

/// Withdraws the requests that the user made within `times` and that nobody has accepted.
pub(super) async fn withdraw(
    port: &dyn ClusterPort,
    user: UserId,
    times: &RangeInclusive<u64>,
) -> Result<(), Fault> {
    let (own, kind, mut after) = (user.self_group(), Some(RowKind::Contact), Bytes::new());
    loop {
        let (rows, next) = port.rows(own, kind, after, limits::PAGE_ROWS).await?;
        for row in rows {
            if let Ok(RowKey::Contact(other)) = RowKey::from_slice(&row.key)
                && let Some(Value::Contact(contact)) = &row.value
                && let Some(asked) = open_request(contact, times)
            {
                let set = SetContact {
                    user: other.to_bytes(),
                    // Use the HLC just after the request, so that any later decision of the person
                    // wins.
                    hlc: asked.next().as_u64(),
                    wants: Some(false),
                    ..SetContact::default()
                };
                port.propose(own, Op::SetContact(set)).await?;
            }
        }
        if next.is_empty() {
            return Ok(());
        }
        after = next;
        tokio::task::yield_now().await;
    }
}

/// The timestamp of the user's friend request, if it was made within `times` and is not accepted.
fn open_request(contact: &ContactValue, times: &RangeInclusive<u64>) -> Option<Hlc> {
    let asked = Hlc::from_u64(contact.mine.as_ref().filter(|mine| mine.wants)?.hlc);
    let is_accepted = contact.theirs.as_ref().is_some_and(|theirs| theirs.wants);
    (!is_accepted && times.contains(&asked.millis())).then_some(asked)
}

#[cfg(test)]
mod tests;
