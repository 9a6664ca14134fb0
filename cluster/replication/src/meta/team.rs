//! Validates and stores the settings of the team, and the rights of each kind of user.

use folkmoot_wire::limits::team::{KIND_NAME_MAX, KINDS, TEAM_GROUPS};
use folkmoot_wire::proto::{MetaState, Team, UserKinds};
use folkmoot_wire::{Code, Fault, GroupId, limits, text, version};

use super::checks::{check_supported, invalid};

/// The kind of user that has all rights, unless the settings say otherwise.
pub const MEMBER: &str = "member";
/// The kind of user that may do nothing beyond taking part in their groups.
pub const GUEST: &str = "guest";
/// Like [`GUEST`], but for an account whose request to join no admin has accepted yet.
pub const APPLICANT: &str = "applicant";
/// The kinds that exist without a setting.
pub const BUILT_IN_KINDS: [&str; 3] = [MEMBER, GUEST, APPLICANT];
/// The value in a kind's `reach` list that stands for every kind.
pub const ALL_KINDS: &str = "*";
/// The value in `Team.off` that turns off red packets.
pub const PACKETS: &str = "packets";
/// The value in `Team.off` that turns off the groups that people create face to face.
pub const NEARBY: &str = "nearby";

/// A right that can be granted to a kind of user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UserRight {
    /// May create groups.
    Create,
    /// May join groups without a personal invitation.
    Join,
    /// May invite and add others.
    Invite,
    /// May choose their own name and nicks.
    Rename,
    /// Counts as a colleague in the team.
    Directory,
}

impl UserRight {
    /// All rights.
    pub const ALL: [Self; 5] = [
        Self::Create,
        Self::Join,
        Self::Invite,
        Self::Rename,
        Self::Directory,
    ];

    /// The name of this right in a kind's `may` list.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            Self::Create => "create",
            Self::Join => "join",
            Self::Invite => "invite",
            Self::Rename => "rename",
            Self::Directory => "directory",
        }
    }
}

/// Requires that each name is one of `known`, and occurs once.
fn check_names(field: &str, names: &[String], known: &[&str]) -> Result<(), Fault> {
    for (at, name) in names.iter().enumerate() {
        if !known.contains(&name.as_str()) {
            let name = text::Unit::Characters.beginning(name, KIND_NAME_MAX);
            let known = known.join(", ");
            return Err(invalid(format!("{field}: {name:?} is not one of {known}")));
        }
        if names[..at].contains(name) {
            return Err(invalid(format!("{field}: {name:?} occurs twice")));
        }
    }
    Ok(())
}

/// Validates and replaces the settings of the team.
pub(super) fn set_team(state: &mut MetaState, team: Team) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    text::check_length("name", &team.name, limits::NAME_MAX)?;
    check_names("off", &team.off, &[PACKETS, NEARBY])?;
    if team.groups.len() > TEAM_GROUPS {
        let detail = format!("colleagues can join {TEAM_GROUPS} groups by themselves: remove one");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    for held in &team.groups {
        GroupId::from_slice(&held.group).map_err(|error| invalid(error.to_string()))?;
        text::check_length("provider_group", &held.provider_group, limits::NAME_MAX)?;
    }
    state.team = Some(team);
    Ok(0)
}

/// Validates and replaces all kinds of users.
pub(super) fn set_kinds(state: &mut MetaState, all: UserKinds) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    if all.kinds.len() > KINDS {
        let detail = format!("a cluster can have {KINDS} kinds of users");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let mut names = Vec::from(BUILT_IN_KINDS);
    for (at, kind) in all.kinds.iter().enumerate() {
        let is_plain = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || "-_".contains(c);
        if !(1..=KIND_NAME_MAX).contains(&kind.name.len()) || !kind.name.chars().all(is_plain) {
            return Err(invalid(format!(
                "the name of a kind has 1 to {KIND_NAME_MAX} lowercase letters, digits, - or _"
            )));
        }
        if all.kinds[..at].iter().any(|other| other.name == kind.name) {
            return Err(invalid(format!("the kind {} occurs twice", kind.name)));
        }
        if !BUILT_IN_KINDS.contains(&kind.name.as_str()) {
            names.push(&kind.name);
        }
    }
    if !all.default.is_empty() {
        check_names("default", std::slice::from_ref(&all.default), &names)?;
    }
    names.push(ALL_KINDS);
    for kind in &all.kinds {
        check_names(&format!("reach of {}", kind.name), &kind.reach, &names)?;
        check_names("may", &kind.may, &UserRight::ALL.map(UserRight::name))?;
    }
    state.kinds = Some(all);
    Ok(0)
}

#[cfg(test)]
mod tests;
