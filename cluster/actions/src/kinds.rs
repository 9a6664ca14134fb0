//! What the kind of a user allows. Edges ask at each use; applications and operators do not ask.

use folkmoot_ports::ClusterPort;
use folkmoot_replication::meta::{ALL_KINDS, BUILT_IN_KINDS};
pub use folkmoot_replication::meta::{APPLICANT, GUEST, MEMBER, UserRight};
use folkmoot_wire::limits::team::KIND_NAME_MAX;
use folkmoot_wire::proto::{MetaState, PersonValue, Rights, SetKind, UserKind, command};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, UserId, text};

use crate::access::person_of;

/// Whether any user with access can have a kind. If not, everybody may do everything, and nobody
/// needs to read a row for that.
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

/// What a kind allows. One that was removed allows nothing.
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

/// What a client learns of its user.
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

/// Whether a user can find, write to, add and befriend those of a kind. `None`: those of every kind.
#[must_use]
pub fn reaches(state: &MetaState, person: &PersonValue, other: Option<&str>) -> bool {
    let name = kind_of(state, person);
    let covers = |held: &String| held == ALL_KINDS || Some(held.as_str()) == other;
    match configured(state, name) {
        Some(kind) => kind.reach.iter().any(covers),
        None => name == MEMBER,
    }
}

/// The row of a user, from the nearest copy. A new user has none yet.
///
/// # Errors
/// When no copy answers: that does not say that the user has the default kind.
pub async fn person(cluster_port: &dyn ClusterPort, user: UserId) -> Result<PersonValue, Fault> {
    let found = |answer| match answer {
        Err(Fault {
            code: Code::NotFound,
            ..
        }) => Ok(None),
        answer => answer,
    };
    let own = user.self_group();
    let mut row = found(cluster_port.row(own, RowKey::Person).await)?;
    if row.is_none() && are_in_use(cluster_port.placement().state()) {
        // This copy may be behind, and the user a new guest.
        row = found(cluster_port.row_at_home(own, RowKey::Person).await)?;
    }
    Ok(person_of(row))
}

/// Checks a kind and an end that somebody wants to give to users. An empty kind is the default one.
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

/// The command for a user's self group that changes their kind or their end. `None` stays as it is.
///
/// # Errors
/// As [`check`], and `invalid` for an end of a person with a role. Making a member without an end
/// needs no kinds: it admits a person who has returned after an erasure.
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
    // The marks on a role know no end, and the last owner must not lose their access by waiting.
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
