//! Decides what the *kind* of a user (a named set of rights, such as member or guest) allows. Edges
//! check this at each use of a right; requests of applications and operators are not checked.

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{ALL_KINDS, BUILT_IN_KINDS};
pub use folkmoot_replication::meta::{APPLICANT, GUEST, MEMBER, UserRight};
use folkmoot_wire::limits::team::KIND_NAME_MAX;
use folkmoot_wire::proto::{MetaState, PersonValue, Rights, SetKind, UserKind, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, text};

use crate::access::person_of;
use crate::rows::missing_as_none;

/// Whether kinds are in use in this cluster. If not, every user with access may do everything, and
/// no row needs to be read to check a right.
#[must_use]
pub fn are_in_use(state: &MetaState) -> bool {
    state.kinds.is_some() || state.team.is_some()
}

/// The name of a user's kind.
#[must_use]
pub fn kind_of<'a>(state: &'a MetaState, person: &'a PersonValue) -> &'a str {
    let default = state.kinds.as_ref().map_or("", |kinds| &kinds.default);
    let mut names = [person.kind.as_str(), default].into_iter();
    names.find(|name| !name.is_empty()).unwrap_or(MEMBER)
}

fn configured<'a>(state: &'a MetaState, name: &str) -> Option<&'a UserKind> {
    let mut all = state.kinds.iter().flat_map(|kinds| &kinds.kinds);
    all.find(|kind| kind.name == name)
}

/// Returns the rights of the kind with this name. A kind that was removed allows nothing.
#[must_use]
pub fn describe(state: &MetaState, name: &str) -> UserKind {
    let mut kind = configured(state, name).cloned().unwrap_or_default();
    if kind.name.is_empty() && name == MEMBER {
        kind.may = UserRight::ALL.map(|right| right.name().to_owned()).into();
        kind.reach = vec![ALL_KINDS.to_owned()];
    }
    kind.name = name.to_owned();
    kind
}

/// The names of all kinds, the built-in ones first.
#[must_use]
pub fn names(state: &MetaState) -> Vec<&str> {
    let all = state.kinds.iter().flat_map(|kinds| &kinds.kinds);
    let own = all.map(|kind| kind.name.as_str());
    let own = own.filter(|name| !BUILT_IN_KINDS.contains(name));
    BUILT_IN_KINDS.into_iter().chain(own).collect()
}

/// The kind and the rights of a user, as they are sent to the user's clients.
#[must_use]
pub fn rights(state: &MetaState, person: &PersonValue) -> Rights {
    let UserKind { name, reach, may } = describe(state, kind_of(state, person));
    Rights {
        kind: name,
        may,
        reach,
        until_ms: person.until_ms,
    }
}

/// Whether a user has a right.
#[must_use]
pub fn may(state: &MetaState, person: &PersonValue, right: UserRight) -> bool {
    let name = kind_of(state, person);
    match configured(state, name) {
        Some(kind) => kind.may.iter().any(|held| held == right.name()),
        None => name == MEMBER,
    }
}

/// Whether a user can find, write to, add and befriend users of the kind `other`. With `None`:
/// users of every kind.
#[must_use]
pub fn reaches(state: &MetaState, person: &PersonValue, other: Option<&str>) -> bool {
    let name = kind_of(state, person);
    let covers = |held: &String| held == ALL_KINDS || Some(held.as_str()) == other;
    match configured(state, name) {
        Some(kind) => kind.reach.iter().any(covers),
        None => name == MEMBER,
    }
}

/// Reads a user's `Person` row from the nearest replica. Returns the default value for a new user,
/// who has no row yet.
///
/// # Errors
/// When no replica answers. The caller must not assume the default kind then.
pub async fn person(cluster_port: &dyn ClusterPort, user: UserId) -> Result<PersonValue, Fault> {
    let own = user.self_group();
    let mut row = missing_as_none(cluster_port.row(own, RowKey::Person).await)?;
    if row.is_none() && are_in_use(cluster_port.placement().state()) {
        // This replica may be behind, and the user may be a new guest.
        row = missing_as_none(cluster_port.row_at_home(own, RowKey::Person).await)?;
    }
    Ok(person_of(row))
}

/// Checks that users can be given this kind, or an expiry time for their access. An empty `kind`
/// means the default kind.
///
/// # Errors
/// `invalid` if the kind does not exist, or no user can have one.
pub fn check(state: &MetaState, kind: &str) -> Result<(), Fault> {
    if !are_in_use(state) {
        let detail =
            "users have no kinds here: run `folkmoot team set` or `folkmoot kind set` first";
        return Err(Fault::new(Code::Invalid, detail));
    }
    let names = names(state);
    if !kind.is_empty() && !names.contains(&kind) {
        let (kind, names) = (text::cut(kind, KIND_NAME_MAX), names.join(", "));
        let detail = format!("kind: {kind:?} is not one of {names}");
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(())
}

/// Builds the command that gives an accepted applicant the account that their link promises: its
/// kind, and its expiry time unless that is 0.
///
/// # Errors
/// As [`change`].
pub fn admit(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    kind: String,
    until_ms: u64,
) -> Result<command::Op, Fault> {
    change(
        cluster_port,
        user,
        Some(kind),
        (until_ms > 0).then_some(until_ms),
    )
}

/// Builds the command for a user's self group that changes their kind, or the time at which their
/// access expires. An argument that is `None` leaves its value unchanged.
///
/// # Errors
/// As [`check`], and `invalid` for an expiry time for a person with a role. Making somebody a
/// member without expiry works even if kinds are not in use: it admits a person who has returned
/// after an erasure.
pub fn change(
    cluster_port: &dyn ClusterPort,
    user: UserId,
    kind: Option<String>,
    until_ms: Option<u64>,
) -> Result<command::Op, Fault> {
    let placement = cluster_port.placement();
    if !matches!((kind.as_deref(), until_ms), (Some("" | MEMBER), Some(0))) {
        check(placement.state(), kind.as_deref().unwrap_or_default())?;
    }
    // The meta shard, which protects the last owner from losing access, would not learn of this
    // expiry time.
    let mut roles = placement.state().roles.iter();
    if until_ms.is_some_and(|ms| ms > 0) && roles.any(|held| held.user == user.to_bytes()) {
        let detail = "a person with a role cannot have an end: remove the role first";
        return Err(Fault::new(Code::Invalid, detail));
    }
    Ok(command::Op::SetKind(SetKind {
        hlc: cluster_port.stamp()?.as_u64(),
        kind,
        until_ms,
    }))
}
