//! Builds the commands that several services propose, so that all services validate them in the
//! same way.
//!
//! The caller adds the sender, the ids and the salt to each [`Append`].

use folkmoot_wire::proto::{Append, CreateBody, GroupKind, Kind, SetAccess, command};
use folkmoot_wire::text::{check_length, clean_name};
use folkmoot_wire::{Code, Fault, UserId, limits};

/// The requested settings of a new ordinary group.
#[derive(Debug, Clone, Copy, Default)]
pub struct NewGroup<'a> {
    /// May be empty, unless the caller uses [`require_name`].
    pub name: &'a str,
    /// The nick of the owner.
    pub nick: &'a str,
    /// The largest number of members. 0: the default.
    pub member_cap: u32,
    /// New members do not see earlier messages.
    pub history_from_join: bool,
    /// Every user can join.
    pub open: bool,
    /// Replies in a thread count as unread only for the users who follow that thread.
    pub threads_apart: bool,
    /// Whether the group belongs to a team. This implies `threads_apart`, and lets members add
    /// others and pin messages.
    pub in_team: bool,
}

/// Checks that a group's name is not empty. Operators must name their groups; applications,
/// clients and imports need not.
///
/// # Errors
/// `invalid` if nothing remains of the name once it is cleaned.
pub fn require_name(name: &str) -> Result<(), Fault> {
    match clean_name(name).is_empty() {
        true => Err(Fault::new(Code::Invalid, "name: must not be empty")),
        false => Ok(()),
    }
}

/// The first entry of an ordinary group, with its name and nick cleaned.
///
/// # Errors
/// `too_large` for a name or nick beyond its limit, `invalid` for such a `member_cap`.
pub fn create_group(new: NewGroup) -> Result<Append, Fault> {
    let (name, nick) = (clean_name(new.name), clean_name(new.nick));
    check_length("name", &name, limits::NAME_MAX)?;
    check_length("nick", &nick, limits::NICK_MAX)?;
    if new.member_cap > limits::MEMBER_CAP_MAX {
        let detail = format!("member_cap: at most {}", limits::MEMBER_CAP_MAX);
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(create(&CreateBody {
        kind: GroupKind::Group as i32,
        name,
        member_cap: new.member_cap,
        history_from_join: new.history_from_join,
        nick,
        open: new.open,
        threads_apart: new.threads_apart || new.in_team,
        members_pin: new.in_team,
        members_add: new.in_team,
    }))
}

/// The first entry of the direct group of the sender and `peer`.
#[must_use]
pub fn create_direct(peer: UserId, threads_apart: bool) -> Append {
    let body = CreateBody {
        threads_apart,
        kind: GroupKind::Direct as i32,
        ..CreateBody::default()
    };
    Append {
        subject: peer.to_bytes(),
        ..create(&body)
    }
}

fn create(body: &CreateBody) -> Append {
    Append::with_body(Kind::Create as i32, body)
}

/// The entry that dissolves a group.
#[must_use]
pub fn dissolve() -> Append {
    Append {
        kind: Kind::Dissolve as i32,
        ..Append::default()
    }
}

/// Builds the command for a user's self group that stores their `sub` (the application's id for the
/// user). The command does not replace an existing `sub`.
///
/// # Errors
/// `invalid` if `sub` is empty or too long.
pub fn set_sub(sub: &str) -> Result<command::Op, Fault> {
    check_sub(sub)?;
    Ok(command::Op::SetAccess(SetAccess {
        sub: sub.to_owned(),
        ..SetAccess::default()
    }))
}

/// Checks the id that an application has for a user.
///
/// # Errors
/// `invalid` if it is empty or too long.
pub fn check_sub(sub: &str) -> Result<(), Fault> {
    if (1..=limits::SUBJECT_MAX).contains(&sub.len()) {
        return Ok(());
    }
    let detail = format!("sub: must have 1 to {} bytes", limits::SUBJECT_MAX);
    Err(Fault::new(Code::Invalid, detail))
}

#[cfg(test)]
mod tests;
