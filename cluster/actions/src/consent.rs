//! What a user allows another one: to write to them, to add them to groups, and to ring them.

use folkmoot_ports::ReadPort;
use folkmoot_wire::proto::{ContactHalf, ContactValue, Row, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, UserId};

use crate::rows::missing_as_none;

/// What a user allows another user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Consent {
    /// The other user is blocked, or is not a friend while the user accepts only friends.
    Refused,
    /// The other user may write to the user, and add them to groups, within the daily limits.
    Stranger,
    /// The other user may write to the user, and add them to groups, without limits.
    Friend,
}

/// Whether both users want to be friends.
#[must_use]
pub fn is_friend(value: &ContactValue) -> bool {
    let wants = |half: Option<&ContactHalf>| half.is_some_and(|half| half.wants);
    wants(value.mine.as_ref()) && wants(value.theirs.as_ref())
}

/// Reads the contact row about `user` from the self group `own`.
///
/// # Errors
/// When no replica of the self group can be reached.
pub async fn contact_in(
    cluster_port: &dyn ReadPort,
    own: GroupId,
    user: UserId,
) -> Result<Option<ContactValue>, Fault> {
    // The self group is created a moment after its user.
    let row = missing_as_none(cluster_port.row(own, RowKey::Contact(user)).await)?;
    Ok(row.and_then(Row::content))
}

/// What `user` allows `from`.
///
/// # Errors
/// When no replica of the user's settings can be reached.
pub async fn consent_of(
    cluster_port: &dyn ReadPort,
    user: UserId,
    from: UserId,
) -> Result<Consent, Fault> {
    let own = user.self_group();
    let (contact, person) = tokio::join!(
        contact_in(cluster_port, own, from),
        cluster_port.row(own, RowKey::Person),
    );
    let contact = contact?.unwrap_or_default();
    let person = missing_as_none(person)?.and_then(|row| row.value);
    let friends_only = matches!(person, Some(row::Value::Person(one)) if one.friends_only);
    Ok(match is_friend(&contact) {
        _ if contact.blocked => Consent::Refused,
        true => Consent::Friend,
        false if friends_only => Consent::Refused,
        false => Consent::Stranger,
    })
}
