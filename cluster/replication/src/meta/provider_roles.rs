//! The roles that people get from their groups at an identity provider. A person's role record
//! keeps these groups, so a change of the provider's settings changes the roles at once.

use folkmoot_wire::proto::{ClaimRole, ClaimedRole, MetaState, RoleRecord};
use folkmoot_wire::{Code, Fault, providers, version};

use super::checks::{check_supported, invalid};
use super::creator_roles::end_owner;
use super::creators::{OWNER, role_of_person};
use super::setting_creators;

/// The roles, with the most rights first.
const RANKS: [&str; 4] = ["owner", "operator", "moderator", "auditor"];
/// Once this many people have a role, no further person gets one from a provider's group. Owners
/// can still give some more.
const CLAIMED_MAX: usize = 400;

/// Records a person's groups at a provider, and recomputes the roles.
pub(super) fn claim(state: &mut MetaState, now: u64, claim: ClaimRole) -> Result<u32, Fault> {
    check_supported(state, version::APPLY_16)?;
    if claim.user.is_empty() {
        return Err(invalid("the command names no user"));
    }
    let known = state.roles.iter().position(|held| held.user == claim.user);
    let held = known.and_then(|index| state.roles[index].claimed.as_ref());
    let is_source = held.is_some_and(|held| held.provider == claim.provider);
    // One provider cannot take away what another has given.
    if claim.groups.is_empty() && !is_source {
        return Ok(0);
    }
    let was_owner = role_of_person(state, &claim.user) == OWNER;
    if known.is_none() && state.roles.len() >= CLAIMED_MAX {
        let detail = format!("{CLAIMED_MAX} people have a role: a group gives no further one");
        return Err(Fault::new(Code::TooLarge, detail));
    }
    let index = known.unwrap_or_else(|| {
        state.roles.push(RoleRecord {
            user: claim.user.clone(),
            ..RoleRecord::default()
        });
        state.roles.len() - 1
    });
    let record = &mut state.roles[index];
    record.claimed = Some(ClaimedRole {
        provider: claim.provider.clone(),
        groups: claim.groups,
        given: providers::given_role(record).to_owned(),
    });
    let would_pause = setting_creators::provider_depends_on(state, &claim.provider, &claim.user);
    settle(state, now);
    if is_source && would_pause && was_owner && role_of_person(state, &claim.user) != OWNER {
        setting_creators::release_provider(state, &claim.provider);
    }
    Ok(0)
}

/// Forgets the groups that people have at a provider, because the provider's ids no longer stand
/// for the same people.
pub(super) fn forget(state: &mut MetaState, provider: &str) {
    let all = (state.roles.iter_mut()).filter_map(|held| held.claimed.as_mut());
    for claimed in all.filter(|claimed| claimed.provider == provider) {
        claimed.groups.clear();
    }
}

/// Recomputes each person's role as the highest of the role that an owner gave them and the roles
/// of their groups at a provider.
pub(super) fn settle(state: &mut MetaState, now: u64) {
    let mut records = std::mem::take(&mut state.roles);
    for record in &mut records {
        let Some(mut claimed) = record.claimed.take() else {
            continue;
        };
        let provider = providers::named(state, &claimed.provider);
        let offered = provider.map_or(&[][..], |provider| &provider.roles[..]);
        let role_of = |group: &String| offered.iter().find(|role| role.group == *group);
        claimed.groups.retain(|group| role_of(group).is_some());
        let has = |rank: &&str| {
            let mut roles = claimed.groups.iter().filter_map(role_of);
            claimed.given == *rank || roles.any(|held| held.role == *rank)
        };
        let role = RANKS.into_iter().find(has).unwrap_or_default();
        if role != record.role {
            // Revoke the same credentials as when an owner changes a role.
            if record.role == RANKS[0] {
                end_owner(state, now, &record.user);
            }
            state.api_keys.retain(|key| key.user != record.user);
            (record.role, record.since_ms) = (role.to_owned(), now);
        }
        record.claimed = (!claimed.groups.is_empty()).then_some(claimed);
    }
    records.retain(|record| !record.role.is_empty());
    state.roles = records;
}
