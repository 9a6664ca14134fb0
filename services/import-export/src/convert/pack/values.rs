//! Checks the times and the data in a pack that somebody's own program has written.

use anyhow::ensure;
use folkmoot_wire::app_data::check_size;
use folkmoot_wire::limits;

use super::forms::Object;
use crate::format::{Group, Member, Message, Poll};

/// A day in 1973 as milliseconds, and one in the year 5138 as seconds.
const EARLIEST_MS: u64 = 100_000_000_000;

/// Checks the time of something that has happened. 0 means that it is unknown.
fn check_past(field: &str, ms: u64) -> anyhow::Result<()> {
    ensure!(
        ms == 0 || ms >= EARLIEST_MS,
        "{field}: {ms} is before 1974, and looks like seconds: write milliseconds since 1970"
    );
    ensure!(
        ms < EARLIEST_MS * 1_000,
        "{field}: {ms} is after the year 5000, and looks like microseconds: write milliseconds \
         since 1970"
    );
    Ok(())
}

/// Checks the time at which something ends. A very small or large one can mean "already" or
/// "never".
pub(super) fn check_deadline(field: &str, ms: u64) -> anyhow::Result<()> {
    match (EARLIEST_MS / 1_000..EARLIEST_MS).contains(&ms) {
        true => check_past(field, ms),
        false => Ok(()),
    }
}

fn check_data(data: &str, max: usize) -> anyhow::Result<()> {
    check_size("data", data, max)?;
    ensure!(
        data.is_empty() || serde_json::from_str::<Object>(data).is_ok(),
        "data: must be a JSON object"
    );
    Ok(())
}

pub(super) fn check_group(group: &Group) -> anyhow::Result<()> {
    check_past("created_ms", group.created_ms)?;
    check_data(&group.data, limits::ROW_DATA_MAX)
}

pub(super) fn check_member(member: &Member) -> anyhow::Result<()> {
    ensure!(!member.person.is_empty(), "person: a member needs one");
    check_deadline("muted_until_ms", member.muted_until_ms)?;
    check_deadline("banned_until_ms", member.banned_until_ms)?;
    check_deadline("hidden_until_ms", member.hidden_until_ms)
}

pub(super) fn check_message(message: &Message) -> anyhow::Result<()> {
    ensure!(!message.id.is_empty(), "id: a message needs one");
    ensure!(message.time_ms > 0, "time_ms: a message needs one");
    check_past("time_ms", message.time_ms)?;
    if let Some(poll) = &message.poll {
        check_deadline("closes_at_ms", poll.closes_at_ms)?;
    }
    check_size("kind", &message.app_kind, limits::CONTENT_KIND_MAX)?;
    check_data(&message.app_data, limits::MESSAGE_DATA_MAX)
}

/// Whether a node would count these choices as a vote. No choice at all fits any message.
pub(super) fn fits_poll(choices: &[u32], poll: Option<&Poll>) -> bool {
    choices.iter().all(|choice| {
        poll.is_some_and(|poll| {
            (*choice as usize) < poll.options.len() && (poll.several || *choice == choices[0])
        })
    })
}
