//! An acknowledged command is in the log once, where the answer said; a permanently
//! refused one is not; one without an answer is there at most once.

use std::collections::BTreeMap;

use folkmoot_client::{Code, UserId};
use folkmoot_wire::entry::holds;
use folkmoot_wire::proto::Kind;

use super::End;
use super::members::{self, Standing};
use crate::sim::book::{Act, MessageNo, Outcome, PersonId, has_poll};

type Users = BTreeMap<PersonId, UserId>;

pub(super) fn check(end: &End<'_>) {
    let mut found: BTreeMap<MessageNo, Vec<(folkmoot_client::GroupId, u64)>> = BTreeMap::new();
    for (group, log) in &end.logs {
        for at in 0..log.entries.len() {
            if let Some(message) = log.message(at) {
                found
                    .entry(message)
                    .or_default()
                    .push((*group, at as u64 + 1));
            }
        }
    }
    let pages = end.book.pages();
    let users = &pages.users;
    for act in &pages.acts {
        let places = act.message.and_then(|message| found.get(&message));
        let places = places.map_or(&[][..], Vec::as_slice);
        if let Err(wrong) = judge(end, users, act, places) {
            let (who, group, message) = (act.who, act.group, act.message);
            end.findings.add(format!(
                "{:?} {message:?} of person {who} in {group}, {:?}: {wrong}",
                act.kind, act.outcome
            ));
        }
    }
}

fn judge(
    end: &End<'_>,
    users: &Users,
    act: &Act,
    places: &[(folkmoot_client::GroupId, u64)],
) -> Result<(), String> {
    match act.outcome {
        Outcome::Unknown if places.len() > 1 => Err(format!("it is at {places:?}")),
        // Of a raw device's repetitions, one may be refused and another not.
        Outcome::Refused(_) if !places.is_empty() && !act.raw => {
            Err(format!("it is at {places:?}"))
        }
        Outcome::Refused(code) => fair(end, users, act, code),
        Outcome::Unknown => Ok(()),
        Outcome::Acked(sent) if act.message.is_some() => match places {
            [(group, seq)] if (*group, *seq) == (act.group, sent.seq) => Ok(()),
            other => Err(format!("it is at {other:?}")),
        },
        // The command changed nothing.
        Outcome::Acked(sent) if sent.seq == 0 => Ok(()),
        Outcome::Acked(sent) => {
            let log = end.logs.get(&act.group);
            let header = log.and_then(|log| log.headers.get(sent.seq as usize - 1));
            match header {
                Some(header)
                    if header.kind == act.kind as i32
                        && header.client_msg_id[..] == sent.client_msg_id.as_bytes()[..] =>
                {
                    Ok(())
                }
                other => Err(format!("the log has {other:?}")),
            }
        }
    }
}

/// Whether the home may have asked the sender to wait.
fn was_slow(end: &End<'_>, act: &Act) -> bool {
    let headers = end.logs.get(&act.group).map(|log| &log.headers);
    let mut headers = headers.into_iter().flatten();
    matches!(act.kind, Kind::Message | Kind::Action) && headers.any(|h| h.kind() == Kind::Slow)
}

fn has_fixed(end: &End<'_>, act: &Act) -> bool {
    let headers = end.logs.get(&act.group).map(|log| &log.headers);
    let mut headers = headers.into_iter().flatten();
    headers.any(|header| header.holds & (holds::POLL | holds::PACKET) != 0)
}

fn has_recall(end: &End<'_>, act: &Act) -> bool {
    let headers = end.logs.get(&act.group).map(|log| &log.headers);
    headers
        .into_iter()
        .flatten()
        .any(|header| header.kind() == Kind::Recall)
}

/// An archived message takes an edit only while the bucket answers.
fn may_be_archived(end: &End<'_>, act: &Act) -> bool {
    let log = end.logs.get(&act.group);
    act.kind == Kind::Edit && log.is_some_and(|log| log.head.has_archive())
}

/// A permanent refusal needs a reason that the log shows.
fn fair(end: &End<'_>, users: &Users, act: &Act, code: Code) -> Result<(), String> {
    let user = users.get(&act.who).copied();
    let ever = |standing: Standing| {
        let headers = end.logs.get(&act.group).map(|log| &log.headers);
        headers.into_iter().flatten().any(|header| {
            members::subject(header) == user && members::change(header) == Some(standing)
        })
    };
    let over_others = matches!(act.kind, Kind::Ban | Kind::Unban | Kind::Mute | Kind::Leave);
    let fair = match code {
        Code::NotFound => !act.member || ever(Standing::Left) || ever(Standing::Banned),
        // A user who is added by somebody else may have been banned.
        Code::Banned => act.kind == Kind::Join || ever(Standing::Banned),
        // Messages from before a departure may be invisible now.
        // A recalled message cannot be edited.
        Code::TargetNotFound => {
            ever(Standing::Left)
                || ever(Standing::Banned)
                || has_recall(end, act)
                || may_be_archived(end, act)
        }
        Code::Conflict => act.raw,
        // Nobody edits a poll or a red packet, or recalls one that contains money.
        Code::Forbidden => {
            act.kind == Kind::Join
                || ever(Standing::Left)
                || (matches!(act.kind, Kind::Edit | Kind::Recall) && has_fixed(end, act))
        }
        // A shard that still follows older rules knows neither slow mode nor polls, and there a
        // profile can be full. Later, changes of an old document must be repeated.
        Code::Invalid => {
            over_others
                || matches!(act.kind, Kind::Slow | Kind::Profile)
                || act.message.is_some_and(has_poll)
        }
        Code::SlowMode => was_slow(end, act),
        _ => false,
    };
    match fair {
        true => Ok(()),
        false => Err("the log shows no reason".into()),
    }
}
