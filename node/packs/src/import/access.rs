//! Who is in an imported group. A newer archive takes the rights away that the source has taken
//! away, before its messages arrive.

use std::collections::{BTreeMap, BTreeSet};

use folkmoot_wire::proto::{
    self, AddHistory, Append, BanBody, Kind, MemberAuthority, MemberStatus, PastMember, RoleBody,
    SettingsChange, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId};

use super::Import;
use super::log::{Log, by_import, settings};
use super::people::{Resident, nick};
use crate::format::{Group, Member, Role};

/// Members in one command.
const MEMBERS: usize = 250;
/// The change that closes a channel which has become private.
const PRIVATE: &str = "private";
/// The same for one that is public, but not for guests or other teams.
const CLOSED: &str = "closed";

/// The members in the archive, those with the best claim to own the group first.
pub(super) type Members<'a> = [(&'a Member, &'a Resident)];
/// The members in the cluster, with their nicks.
type Present = BTreeMap<UserId, (MemberAuthority, String)>;

pub(super) fn nick_of((member, resident): &(&Member, &Resident)) -> String {
    match member.nick.as_str() {
        "" => resident.nick.clone(),
        own => nick(own),
    }
}

/// An owner sees everything, so a member with a hidden past cannot be one.
pub(super) fn may_own((member, resident): &(&Member, &Resident)) -> bool {
    member.role <= Role::Member && member.hidden_until_ms == 0 && !resident.is_guest
}

/// Only the creation names an owner.
fn role_of(member: &Member) -> proto::Role {
    match member.role {
        Role::Owner | Role::Admin => proto::Role::Admin,
        Role::Member => proto::Role::Member,
        Role::ReadOnly => proto::Role::ReadOnly,
        Role::Banned => proto::Role::None,
    }
}

fn assign(role: proto::Role) -> Append {
    by_import(Kind::Role, &RoleBody { role: role as u32 })
}

pub(super) fn present(import: &Import, group: GroupId) -> Result<Present, Fault> {
    let mut present = Present::new();
    for row in import.services.rows(group, RowKind::Member) {
        if let (RowKey::Member(user), row::Value::Member(value)) = row?
            && let Some(authority) = value.authority
            && authority.status() == MemberStatus::Member
        {
            present.insert(user, (authority, value.self_.unwrap_or_default().nick));
        }
    }
    Ok(present)
}

/// Closes a group of an earlier import, and removes and demotes its members, as the archive says.
/// `false`: the owner has to go but has no successor, so the group must get no messages.
pub(super) fn narrow(
    import: &Import,
    log: &mut Log,
    group: &Group,
    is_open: bool,
    members: &Members,
) -> anyhow::Result<bool> {
    if is_open && !group.open {
        close(import, log, group)?;
    }
    // Of two people who are one user, the higher role counts.
    let listed = members
        .iter()
        .rev()
        .map(|(member, resident)| (resident.user, *member));
    let listed: BTreeMap<UserId, &Member> = listed.collect();
    let left = group.left.iter().filter_map(|id| import.people.user(id));
    let left: BTreeSet<UserId> = left.collect();
    let mut present: Vec<_> = present(import, log.group)?.into_iter().collect();
    present.sort_by_key(|(_, (authority, _))| authority.role() != proto::Role::Owner);
    let mut successor = None;
    for (user, (authority, nick)) in present {
        let removal = match listed.get(&user) {
            Some(member) if member.role == Role::Banned && !log.joined.contains_key(&user) => {
                let ban = BanBody {
                    until_ms: member.banned_until_ms,
                    ..BanBody::default()
                };
                by_import(Kind::Ban, &ban)
            }
            Some(member) => {
                // A role that somebody has assigned here has an entry.
                let is_imported = authority.quiet > 0 && successor != Some(user);
                if is_imported && (role_of(member) as i32) < authority.role {
                    log.moderate(user, assign(role_of(member)))?;
                    import.note(group, &format!("{nick} has a lower role now"));
                }
                continue;
            }
            None if must_leave(import, log, group, (user, &authority), &left) => {
                by_import(Kind::Leave, &())
            }
            None => {
                if !group.open && !group.partly_open {
                    import.note(
                        group,
                        &format!("{nick} stays, but the archive does not list this member"),
                    );
                }
                continue;
            }
        };
        if authority.role() == proto::Role::Owner {
            successor = hand_over(import, log, group, members)?;
            if successor.is_none() {
                let what = format!(
                    "the archive no longer lists its owner {nick}, and nobody can take over: add another owner, and run the import again"
                );
                import.note(group, &what);
                // Everybody can read an open group anyway.
                if group.open {
                    continue;
                }
                return Ok(false);
            }
        }
        log.moderate(user, removal)?;
        import.note(group, &format!("{nick} is removed"));
    }
    Ok(true)
}

fn close(import: &Import, log: &mut Log, group: &Group) -> anyhow::Result<()> {
    if log.is_opened_here {
        import.note(group, "it stays open, because its owner has opened it here");
        return Ok(());
    }
    let change = SettingsChange {
        open: Some(false),
        ..SettingsChange::default()
    };
    let name = if group.partly_open { CLOSED } else { PRIVATE };
    log.change(name, log.latest_ms, settings(change))?;
    import.note(group, "it is closed now");
    Ok(())
}

/// Decides about a member whom the archive does not list.
fn must_leave(
    import: &Import,
    log: &Log,
    group: &Group,
    (user, authority): (UserId, &MemberAuthority),
    left: &BTreeSet<UserId>,
) -> bool {
    let resident = import.people.of_user(user);
    if resident.is_some_and(|resident| resident.is_former) {
        return true;
    }
    match log.joined.get(&user) {
        // Who came while the channel was public has no right to the private one.
        Some(seq) if Some(*seq) < log.seq_of_change(PRIVATE) => true,
        Some(seq) => {
            resident.is_some_and(|resident| resident.is_guest)
                && Some(*seq) < log.seq_of_change(CLOSED)
        }
        None if group.partial_members => left.contains(&user),
        // Retention may have deleted the join of somebody whom the source never had.
        None => log.cut_ms == 0 || authority.quiet > 0 || resident.is_some(),
    }
}

/// Returns the new owner, if there is one.
fn hand_over(
    import: &Import,
    log: &mut Log,
    group: &Group,
    members: &Members,
) -> anyhow::Result<Option<UserId>> {
    for pair @ (_, resident) in members.iter().filter(|pair| may_own(pair)) {
        if !log.has_left(resident.user)? {
            add_members(log, &[*pair], BTreeSet::new())?;
            log.moderate(resident.user, assign(proto::Role::Owner))?;
            import.note(
                group,
                &format!("its new owner is a guess: {}", nick_of(pair)),
            );
            return Ok(Some(resident.user));
        }
    }
    Ok(None)
}

/// Adds the members. The other participants only get the note that their export needs.
pub(super) fn add_members(
    log: &Log,
    members: &Members,
    mut others: BTreeSet<UserId>,
) -> anyhow::Result<()> {
    let hidden = members.iter().map(|(member, _)| member.hidden_until_ms);
    let first_seqs = log.first_seqs_after(hidden.collect());
    let mut past = Vec::new();
    for pair @ (member, resident) in members {
        others.remove(&resident.user);
        let status = match member.role {
            _ if log.has_left(resident.user)? => continue,
            Role::Banned => MemberStatus::Banned,
            _ => MemberStatus::Member,
        };
        past.push(PastMember {
            user: resident.user.to_bytes(),
            nick: nick_of(pair),
            authority: Some(MemberAuthority {
                status: status as i32,
                role: role_of(member) as i32,
                muted_until_ms: member.muted_until_ms,
                banned_until_ms: member.banned_until_ms,
                visible_from: first_seqs
                    .get(&member.hidden_until_ms)
                    .copied()
                    .unwrap_or(1),
                ..MemberAuthority::default()
            }),
        });
    }
    past.extend(others.difference(&log.departed).map(|user| PastMember {
        user: user.to_bytes(),
        ..PastMember::default()
    }));
    for members in past.chunks(MEMBERS) {
        log.propose(AddHistory {
            members: members.to_vec(),
            ..AddHistory::default()
        })?;
    }
    Ok(())
}
