//! Whether a user is a member of a group, and the error if not.

use folkmoot_chat::departure;
use folkmoot_wire::proto::{EntryHeader, MemberStatus, MemberValue, Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};

use crate::ReadPort;

/// The error for a user with this status, who is not a member.
#[must_use]
pub fn refusal(status: MemberStatus) -> Code {
    match status {
        MemberStatus::Banned => Code::Banned,
        MemberStatus::None | MemberStatus::Left | MemberStatus::Member => Code::NotFound,
    }
}

/// Whether the row belongs to a current member.
#[must_use]
pub fn is_member(value: &MemberValue) -> bool {
    let authority = value.authority.as_ref();
    authority.is_some_and(|a| a.status() == MemberStatus::Member)
}

/// The member row of a user.
///
/// # Errors
/// If the user is not a member. The error does not reveal whether the group exists.
pub async fn member(
    cluster_port: &dyn ReadPort,
    group: GroupId,
    user: UserId,
) -> Result<MemberValue, Fault> {
    let local = cluster_port.row(group, RowKey::Member(user)).await?;
    // The home may have accepted a new member a moment before the row arrives here.
    match member_of(local) {
        Ok(member) => Ok(member),
        Err(_) => member_at_home(cluster_port, group, user).await,
    }
}

/// The member row of a user at the home of the group.
///
/// # Errors
/// As [`member`]. Clients take a refusal as final, so it is based only on the answer of a confirmed
/// leader: after a leader has failed, the other voters may not have applied the last join that it
/// acknowledged.
pub async fn member_at_home(
    cluster_port: &dyn ReadPort,
    group: GroupId,
    user: UserId,
) -> Result<MemberValue, Fault> {
    let key = RowKey::Member(user);
    match member_of(cluster_port.row_at_home(group, key).await?) {
        Ok(member) => Ok(member),
        Err(_) => Ok(member_of(cluster_port.confirmed_row(group, key).await?)?),
    }
}

/// The value of a row if it belongs to a current member, or the error for this user.
///
/// # Errors
/// If the user is not a member.
pub fn member_of(row: Option<Row>) -> Result<MemberValue, Code> {
    let value: MemberValue = row.and_then(Row::content).ok_or(Code::NotFound)?;
    if is_member(&value) {
        return Ok(value);
    }
    let authority = value.authority.as_ref();
    Err(refusal(
        authority.map_or(MemberStatus::None, |a| a.status()),
    ))
}

/// The user whom an entry removes from its group, and the error that this user gets from then
/// on.
#[must_use]
pub fn removed_user(header: &EntryHeader) -> Option<(UserId, Code)> {
    departure(header).map(|(user, status)| (user, refusal(status)))
}

/// The user and the value of a member's row, whatever their status. `None`: it is another row.
#[must_use]
pub fn member_in(row: Row) -> Option<(UserId, MemberValue)> {
    match (RowKey::from_slice(&row.key), row.value) {
        (Ok(RowKey::Member(user)), Some(row::Value::Member(member))) => Some((user, member)),
        _ => None,
    }
}
