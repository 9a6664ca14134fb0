//! The refresh tokens with which nodes revalidate a session at its provider. Many providers replace
//! a token at each use, and treat a second use as theft. So a node claims a token before it uses
//! it.

use folkmoot_wire::proto::{AccountSession, ClaimGrant, ProviderGrant, ReturnGrant, SessionsValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, limits};

use super::sessions;
use crate::answer::{Answer, done, refuse};
use crate::state::group::Group;

/// Stores the refresh token of the new session `id`.
pub(super) fn add(group: &mut Group, id: u64, new: ProviderGrant) -> Answer {
    update(group, id, |held, now| {
        held.get_or_insert(ProviderGrant {
            refresh_token: new.refresh_token,
            client: new.client,
            checked_ms: now,
            ..ProviderGrant::default()
        });
    })
}

/// Claims a session's refresh token, so that only one node uses it.
pub(super) fn claim(group: &mut Group, claim: &ClaimGrant) -> Answer {
    let all: SessionsValue = group.row_or_default(RowKey::Sessions)?;
    let now = group.now()?.millis();
    let session = all.sessions.iter().find(|held| held.id == claim.session);
    let is_free = |held: &ProviderGrant| {
        let is_over = held.claimed_ms + limits::GRANT_CLAIM_MS <= now;
        held.turn == claim.turn && (held.claim == 0 || held.claim == claim.claim || is_over)
    };
    if claim.claim == 0 || !session.is_some_and(|held| held.grant.as_ref().is_some_and(is_free)) {
        let detail = "the session has ended, or another node asks its provider";
        return refuse(Code::AlreadyExists, detail);
    }
    update(group, claim.session, |held, now| {
        if let Some(held) = held.as_mut().filter(|held| held.claim != claim.claim) {
            (held.claim, held.claimed_ms) = (claim.claim, now);
        }
    })
}

/// Releases the claim on a refresh token, and stores the new token if there is one.
pub(super) fn give_back(group: &mut Group, back: ReturnGrant) -> Answer {
    update(group, back.session, |held, now| {
        let is_claimed = |held: &&mut ProviderGrant| held.claim != 0 && held.claim == back.claim;
        let Some(held) = held.as_mut().filter(is_claimed) else {
            return;
        };
        (held.claim, held.turn) = (0, held.turn + 1);
        if !back.refresh_token.is_empty() {
            held.refresh_token = back.refresh_token;
        }
        if back.confirmed {
            held.checked_ms = now;
        }
    })
}

/// Applies `change` to the grant of the session `id`, if that session exists. The callback also
/// gets the current time in milliseconds since 1970.
fn update(
    group: &mut Group,
    id: u64,
    change: impl FnOnce(&mut Option<ProviderGrant>, u64),
) -> Answer {
    sessions::update(group, |all, now| {
        if let Some(session) = all.iter_mut().find(|held| held.id == id) {
            change(&mut session.grant, now);
        }
        make_room(all);
    })?;
    done()
}

/// Drops the refresh tokens of the oldest sessions until all fit the size limit. Those sessions
/// last as long as the provider confirms another session.
fn make_room(all: &mut [AccountSession]) {
    let size = |held: &AccountSession| held.grant.as_ref().map_or(0, |g| g.refresh_token.len());
    while all.iter().map(size).sum::<usize>() > limits::GRANTS_BYTES {
        let holders = all.iter_mut().filter(|held| held.grant.is_some());
        if let Some(oldest) = holders.min_by_key(|held| held.created_ms) {
            oldest.grant = None;
        }
    }
}
