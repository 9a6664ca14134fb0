//! The user directory, which maps `(realm, subject)` to a user id. One shard keeps each directory
//! slot. The first request for a user proposes the id, and all later requests get the same id.
//!
//! In separate realms, the directory also maps push tokens to their owners, and the keys that an
//! application gives its groups to those groups.

use bytes::Bytes;
use folkmoot_storage::{Table, keys, value};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    ClaimGroupKey, ClaimPushToken, CreateSelf, ForgetSubjects, ResolveUser, Resolved, StoredUser,
    Swept, outcome,
};
use folkmoot_wire::watching::check_group_key;
use folkmoot_wire::{Code, Fault, GroupId, UserId, limits, version};

use crate::answer::{Answer, TOO_NEW, answer, invalid, refuse};
use crate::state::State;

/// Maximum length of the realm and of the subject, in bytes.
const NAME_MAX: usize = 512;
/// The realm whose subjects are the hashes of tokens for push notifications. No issuer has a name
/// with this control character.
pub const PUSH_TOKEN_REALM: &str = "\0push tokens";
/// The realm whose subjects are the keys of groups.
pub const GROUP_KEY_REALM: &str = "\0group keys";

/// The slot of a user in the directory, and the key within the slot.
#[must_use]
pub fn directory_place(realm: &str, subject: &str) -> (u16, [u8; 16]) {
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 directory");
    hasher.update(&(realm.len() as u32).to_be_bytes());
    hasher.update(realm.as_bytes());
    hasher.update(subject.as_bytes());
    let hash = hasher.finalize();
    let bytes = hash.as_bytes();
    let slot = u32::from(u16::from_be_bytes([bytes[16], bytes[17]])) % limits::DIRECTORY_SLOTS;
    let mut key = [0; 16];
    key.copy_from_slice(&bytes[..16]);
    (slot as u16, key)
}

/// Checks that a token issued at `token_ms` may create a user. Otherwise the open client of an
/// erased user would reconnect, and bring their `sub` back.
///
/// # Errors
/// `token_expired` if the token is older than the erasure in `found`.
pub fn check_token_age(found: &StoredUser, token_ms: Option<u64>) -> Result<(), Fault> {
    if token_ms.is_some_and(|ms| ms < found.erased_ms) {
        let detail = "this token may be that of an erased user: a new user needs a later `iat`";
        return Err(Fault::new(Code::TokenExpired, detail));
    }
    Ok(())
}

fn place_of_subject(resolve: &ResolveUser) -> Result<(u16, [u8; 16]), Fault> {
    if resolve.subject.is_empty() {
        return Err(Fault::new(Code::Invalid, "the subject is empty"));
    }
    if resolve.realm.len() > NAME_MAX || resolve.subject.len() > NAME_MAX {
        let detail = format!("the realm and the subject can each have at most {NAME_MAX} bytes");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    Ok(directory_place(&resolve.realm, &resolve.subject))
}

fn place_of_group_key(claim: &ClaimGroupKey) -> Result<(u16, [u8; 16]), Fault> {
    check_group_key(&claim.key)?;
    Ok(directory_place(GROUP_KEY_REALM, &claim.key))
}

/// Replaces the subject or the group key in a command for the directory with its hash, so that the
/// name reaches no journal and no backup of the directory's region. Needs apply version 18.
///
/// # Errors
/// The refusal that the directory would give to the name.
pub fn hash_name(op: &mut Op) -> Result<(), Fault> {
    match op {
        Op::ResolveUser(resolve) => {
            let (slot, hash) = place_of_subject(resolve)?;
            resolve.hashed_name = keys::users::key(slot, &hash);
            resolve.realm.clear();
            resolve.subject.clear();
        }
        Op::ClaimGroupKey(claim) => {
            let (slot, hash) = place_of_group_key(claim)?;
            claim.hashed_name = keys::users::key(slot, &hash);
            claim.key.clear();
        }
        _ => {}
    }
    Ok(())
}

/// Parses a name that [`hash_name`] has hashed into its directory slot and its key in that slot.
/// Before apply version 18, refuses with `unavailable`, and the proposer retries: the shard's
/// leader raises the shard's version soon after the cluster's.
fn hashed_place(state: &State, hashed_name: &[u8]) -> Result<(u16, [u8; 16]), Fault> {
    if !state.supports(version::APPLY_18) {
        return Err(Fault::new(Code::Unavailable, TOO_NEW));
    }
    let place = keys::users::parse(hashed_name).ok();
    let place = place.filter(|(slot, _)| u32::from(*slot) < limits::DIRECTORY_SLOTS);
    place.ok_or_else(|| Fault::new(Code::Invalid, "the hashed name is no key of the directory"))
}

/// Answers with the id of a user. A new user gets the proposed one, and a self group.
pub(crate) fn resolve_user(state: &mut State, resolve: ResolveUser) -> Answer {
    let (slot, hash) = match resolve.hashed_name.is_empty() {
        true => place_of_subject(&resolve)?,
        false => hashed_place(state, &resolve.hashed_name)?,
    };
    let candidate = UserId::from_slice(&resolve.candidate).map_err(invalid)?;
    let key = keys::users::key(slot, &hash);
    if let Some(bytes) = state.view.get(Table::Users, &key)? {
        let held: StoredUser = value::decode_value(bytes)?;
        return resolved(held.user, false);
    }
    if let Some(bytes) = state
        .view
        .get(Table::Users, &keys::users::erasure(slot, &hash))?
    {
        check_token_age(&value::decode_value(bytes)?, resolve.token_ms)?;
    }
    let user = candidate.to_bytes();
    let record = StoredUser {
        user: user.clone(),
        ..StoredUser::default()
    };
    state
        .view
        .put(Table::Users, key, value::encode_value(&record));
    let create = Effect::CreateSelf(CreateSelf { user });
    state.send_effect(candidate.self_group(), create);
    resolved(record.user, true)
}

/// Claims a push token, and answers with its resulting owner. The owner changes only if the claim
/// names the former owner, so that no claimed token stays among another user's devices.
pub(crate) fn claim_push_token(state: &mut State, claim: ClaimPushToken) -> Answer {
    let user = UserId::from_slice(&claim.user).map_err(invalid)?.to_bytes();
    let (slot, hash) = directory_place(PUSH_TOKEN_REALM, &claim.token_hash);
    let key = keys::users::key(slot, &hash);
    if let Some(bytes) = state.view.get(Table::Users, &key)? {
        let owner: StoredUser = value::decode_value(bytes)?;
        if owner.user != claim.former {
            return resolved(owner.user, false);
        }
    }
    let record = StoredUser {
        user,
        ..StoredUser::default()
    };
    state
        .view
        .put(Table::Users, key, value::encode_value(&record));
    resolved(record.user, false)
}

/// Claims a key for a group, and answers with the group that the key now maps to. The first claim
/// wins, until a claim replaces its group.
pub(crate) fn claim_group_key(state: &mut State, claim: ClaimGroupKey) -> Answer {
    let (slot, hash) = match claim.hashed_name.is_empty() {
        true => place_of_group_key(&claim)?,
        false => hashed_place(state, &claim.hashed_name)?,
    };
    let group = GroupId::from_slice(&claim.group)
        .map_err(invalid)?
        .to_bytes();
    let key = keys::users::key(slot, &hash);
    let mut record: StoredUser = match state.view.get(Table::Users, &key)? {
        Some(bytes) => value::decode_value(bytes)?,
        None => StoredUser::default(),
    };
    // Before version 18, a group keeps its key. From then on, a claim can replace that group.
    if state.supports(version::APPLY_18) && record.user == claim.replaces {
        record = StoredUser::default();
    }
    let minted = record.user.is_empty();
    if minted || record.user == group {
        record.user = group;
        record.is_ready |= claim.is_ready;
        state
            .view
            .put(Table::Users, key, value::encode_value(&record));
    }
    answer(outcome::Result::Resolved(Resolved {
        user: record.user,
        minted,
        is_ready: record.is_ready,
    }))
}

/// Scans one page of the directory, and deletes the entries of an erased user. There is no index of
/// them: the user's rows lack the realm, and former tokens and providers.
pub(crate) fn forget_subjects(state: &mut State, forget: ForgetSubjects) -> Answer {
    if forget.meta_version < state.applied.cut_fence {
        return refuse(Code::Busy, "the holds have changed");
    }
    UserId::from_slice(&forget.user).map_err(invalid)?;
    let (first, to) = keys::users::range(forget.first_slot as u16, forget.last_slot as u16);
    let (from, most) = (first.max(forget.from), limits::erasure::SUBJECTS);
    let mut page = state
        .view
        .directory_page((&from, &to), most + 1)?
        .into_iter();
    for (key, stored) in page.by_ref().take(most) {
        if value::decode_value::<StoredUser>(stored)?.user == forget.user {
            let (slot, hash) = keys::users::parse(&key)?;
            let near = keys::users::erasure(slot, &hash);
            let held = state
                .view
                .get(Table::Users, &near)?
                .map(value::decode_value);
            let mut erasure: StoredUser = held.transpose()?.unwrap_or_default();
            erasure.erased_ms = erasure.erased_ms.max(forget.now_ms);
            state
                .view
                .put(Table::Users, near, value::encode_value(&erasure));
            state.view.delete(Table::Users, key);
        }
    }
    answer(outcome::Result::Swept(Swept {
        next: page.next().map(|(key, _)| key).unwrap_or_default(),
        ..Swept::default()
    }))
}

/// Answers with a user's id. `minted` means that this command has created the user.
fn resolved(user: Bytes, minted: bool) -> Answer {
    answer(outcome::Result::Resolved(Resolved {
        user,
        minted,
        is_ready: false,
    }))
}

#[cfg(test)]
mod tests;
