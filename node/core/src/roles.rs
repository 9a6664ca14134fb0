//! Looks up people's roles in the meta state.

pub use folkmoot_ops::api::rights::{Right, Role};
use folkmoot_wire::UserId;
use folkmoot_wire::proto::MetaState;

/// The role of a person in the meta state.
#[must_use]
pub fn role_of(state: &MetaState, user: UserId) -> Option<Role> {
    let mut records = state.roles.iter();
    let record = records.find(|record| record.user[..] == user.as_bytes()[..])?;
    Role::named(&record.role)
}

/// Whether somebody is an owner.
#[must_use]
pub fn has_owner(state: &MetaState) -> bool {
    let mut records = state.roles.iter();
    records.any(|record| record.role == Role::Owner.name())
}
