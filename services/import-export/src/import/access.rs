//! Adds the members of an imported group, and revokes the rights that a later archive no longer
//! gives. No archive proves that it is the newest and complete, so only the operator decides to
//! revoke them.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use folkmoot_wire::proto::{
    self, AddHistory, Append, BanBody, GroupValue, Kind, MemberAuthority, MemberStatus, PastMember,
    RoleBody, SettingsChange, row,
};
use folkmoot_wire::row::{RowKey, RowKind};
use folkmoot_wire::{Fault, GroupId, UserId};

use super::Import;
use super::log::{Log, by_import, settings};
use super::people::{MappedUser, nick};
use crate::format::{Group, Member, Role};

/// Maximum number of members in one command.
const MEMBERS: usize = 250;
/// The name of the change that closes a channel which has become private.
const PRIVATE: &str = "private";
/// The name of the change that closes a channel which is public in the source, but not for guests
/// or other teams.
const CLOSED: &str = "closed";

/// The members in the archive, those with the best claim to own the group first.
pub(super) type Members<'a> = [(&'a Member, &'a MappedUser)];
/// The members in the cluster, with their nicks.
pub(super) type Present = BTreeMap<UserId, (MemberAuthority, String)>;

pub(super) fn nick_of((member, resident): &(&Member, &MappedUser)) -> String {
    match member.nick.as_str() {
        "" => resident.nick.clone(),
        own => nick(own),
    }
}

/// Whether a member can be the group's owner. An owner sees everything, so a member from whom past
/// messages are hidden cannot be one.
pub(super) fn may_own(group: &Group, (member, resident): &(&Member, &MappedUser)) -> bool {
    let lowest = match group.guess_owner {
        true => Role::Member,
        false => Role::Owner,
    };
    member.role <= lowest && member.hidden_until_ms == 0 && !resident.is_guest
}

/// Maps a member's role in the archive to the protocol's. An owner becomes an admin, because only
/// the group's creation names the owner.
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

/// One action that takes a right away: it closes the group, or removes, bans or demotes a member.
pub(super) enum Step {
    Close,
    Member {
        user: UserId,
        nick: String,
        is_owner: bool,
        loss: Loss,
    },
}

pub(super) enum Loss {
    Membership,
    Ban { until_ms: u64 },
    Role(proto::Role),
}

impl fmt::Display for Step {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self::Member {
            nick,
            is_owner,
            loss,
            ..
        } = self
        else {
            return f.write_str("close it");
        };
        let verb = match loss {
            Loss::Membership => "remove",
            Loss::Ban { .. } => "ban",
            Loss::Role(_) => "demote",
        };
        let title = if *is_owner { "the owner " } else { "" };
        write!(f, "{verb} {title}{nick}")
    }
}

fn closing_change(group: &Group) -> &'static str {
    if group.partly_open { CLOSED } else { PRIVATE }
}

/// Compares a previously imported group with the archive, and returns the steps that revoke what
/// the archive no longer gives. The step for the owner is the last, because it can fail.
pub(super) fn steps(
    import: &Import,
    log: &Log,
    group: &Group,
    value: &GroupValue,
    members: &Members,
) -> anyhow::Result<Vec<Step>> {
    let closes = value.open && !group.open && !group.unknown_open && !log.is_opened_here;
    let mut steps = Vec::from_iter(closes.then_some(Step::Close));
    let is_before = |seq: u64, closing: &str| {
        (closes && closing == closing_change(group)) || Some(seq) < log.seq_of_change(closing)
    };
    // If two people of the archive map to one user, the higher role counts.
    let listed = members
        .iter()
        .rev()
        .map(|(member, resident)| (resident.user, *member));
    let listed: BTreeMap<UserId, &Member> = listed.collect();
    let left = group.left.iter().filter_map(|id| import.people.user(id));
    let left: BTreeSet<UserId> = left.collect();
    let must_leave = |user: UserId, authority: &MemberAuthority| {
        let resident = import.people.of_user(user);
        let is_guest = resident.is_some_and(|resident| resident.is_guest);
        match log.joined.get(&user) {
            Some(_) if group.partial_members => false,
            // Somebody who joined while the group was open has no right to stay once it is closed.
            Some(seq) => is_before(*seq, PRIVATE) || (is_guest && is_before(*seq, CLOSED)),
            None if resident.is_some_and(|resident| resident.is_former) => true,
            None if group.partial_members => left.contains(&user),
            // Retention may have deleted the join of somebody whom the source never had.
            None => log.cut_ms == 0 || authority.quiet > 0 || resident.is_some(),
        }
    };
    // A member who was absent between two exports must not get the messages of that time.
    let gaps = listed.values().map(|member| member.hidden_until_ms);
    let first_seqs = log.first_seqs_after(gaps.filter(|ms| *ms > log.imported_ms).collect());
    let was_away = |member: &Member, authority: &MemberAuthority| {
        let first = first_seqs.get(&member.hidden_until_ms);
        first.is_some_and(|first| authority.visible_from < *first)
    };
    for (user, (authority, nick)) in present(import, log.group)? {
        // A role that was assigned in this cluster has an entry, and does not follow the archive.
        let follows_archive = authority.quiet > 0 && !group.unknown_roles;
        let loss = match listed.get(&user) {
            Some(member) if member.role == Role::Banned && !log.joined.contains_key(&user) => {
                Loss::Ban {
                    until_ms: member.banned_until_ms,
                }
            }
            Some(member) if was_away(member, &authority) && !log.joined.contains_key(&user) => {
                Loss::Membership
            }
            Some(member) if follows_archive && (role_of(member) as i32) < authority.role => {
                Loss::Role(role_of(member))
            }
            None if must_leave(user, &authority) => Loss::Membership,
            _ => continue,
        };
        let is_owner = authority.role() == proto::Role::Owner;
        steps.push(Step::Member {
            user,
            nick,
            is_owner,
            loss,
        });
    }
    steps.sort_by_key(|step| matches!(step, Step::Member { is_owner: true, .. }));
    Ok(steps)
}

/// Carries out the [`steps`]. Returns false if the owner of a private group cannot be replaced, in
/// which case the group must get no messages.
pub(super) fn revoke(
    import: &Import,
    log: &mut Log,
    group: &Group,
    value: &GroupValue,
    members: &Members,
) -> anyhow::Result<bool> {
    for step in steps(import, log, group, value, members)? {
        match &step {
            Step::Close => {
                let change = SettingsChange {
                    open: Some(false),
                    ..SettingsChange::default()
                };
                log.change(closing_change(group), log.latest_ms, settings(change))?;
            }
            Step::Member {
                user,
                is_owner,
                loss,
                ..
            } => {
                if *is_owner && !hand_over(import, log, group, members)? {
                    import.note(group, &format!("cannot {step}: nobody can take over"));
                    return Ok(group.open || group.partly_open);
                }
                let append = match *loss {
                    Loss::Membership => by_import(Kind::Leave, &()),
                    Loss::Ban { until_ms } => by_import(
                        Kind::Ban,
                        &BanBody {
                            until_ms,
                            ..BanBody::default()
                        },
                    ),
                    Loss::Role(role) => assign(role),
                };
                log.moderate(*user, append)?;
            }
        }
        import.note(group, &format!("done: {step}"));
    }
    Ok(true)
}

/// Makes the first eligible member the group's owner. Returns false if there is none.
fn hand_over(
    import: &Import,
    log: &mut Log,
    group: &Group,
    members: &Members,
) -> anyhow::Result<bool> {
    for pair @ (_, resident) in members.iter().filter(|pair| may_own(group, pair)) {
        if !log.has_left(resident.user)? {
            add_members(log, &[*pair], BTreeSet::new())?;
            log.moderate(resident.user, assign(proto::Role::Owner))?;
            import.note(
                group,
                &format!("its new owner is a guess: {}", nick_of(pair)),
            );
            return Ok(true);
        }
    }
    Ok(false)
}

/// Reports where a group remains different from the archive.
pub(super) fn note_differences(
    import: &Import,
    log: &Log,
    group: &Group,
    present: &Present,
    members: &Members,
) {
    let mut others = present.clone();
    for pair @ (member, resident) in members {
        let what = match others.remove(&resident.user) {
            Some((held, _)) if resident.is_guest && held.role() == proto::Role::Owner => {
                "is a guest, and owns it"
            }
            None if member.role != Role::Banned && log.departed.contains(&resident.user) => {
                "has left or was removed here, and is not added again"
            }
            _ => continue,
        };
        import.note(group, &format!("{} {what}", nick_of(pair)));
    }
    if group.open || group.unknown_open {
        return;
    }
    if log.is_opened_here {
        import.note(group, "it stays open, because its owner has opened it here");
    }
    for (_, nick) in others.values() {
        import.note(
            group,
            &format!("{nick} stays, but is no member in the archive"),
        );
    }
}

/// Adds the members, except those who have left the group in this cluster. `others` are people who
/// wrote or reacted: those who are not members get only the row that their personal export needs to
/// find the group.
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
