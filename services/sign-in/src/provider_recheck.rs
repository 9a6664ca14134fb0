//! Ends the sessions of people whom their provider no longer knows. While a provider fails for
//! everybody, sessions last for at least a week after their last confirmation.

use std::time::Duration;

use folkmoot_wire::proto::change_sign_in::Change;
use folkmoot_wire::proto::{AccountSession, ClaimGrant, Provider, ProviderGrant, ReturnGrant};
use folkmoot_wire::{Code, Fault, UserId, limits, providers};
use tokio::time::sleep;

use crate::oidc::{Groups, Oidc, OidcError, Standing, client_of};
use crate::provider_identities::{identity_at, is_named_owner};
use crate::state::{SignIn, Source};

/// Pauses between the attempts to store a new refresh token, in seconds. Losing the token signs the
/// person out.
const RETURN_PAUSES: [u64; 5] = [1, 2, 5, 10, 20];
/// How long a person stays signed in without a confirmation by their provider, in milliseconds.
/// Applies if the provider fails for everybody, or if it gives no refresh token and no owner has
/// set it up for rechecks.
const UNCHECKED_MS: u64 = 7 * 24 * 3600 * 1000;

/// The result of asking a provider again about one person.
#[derive(Debug, Default)]
pub struct Recheck {
    /// Number of sessions that have ended.
    pub ended: usize,
    /// The groups with a role that the person has now; `None`: nothing new is known.
    pub groups: Option<Vec<String>>,
    /// What the provider has said about all groups of the person; `None`: it has not answered.
    pub all_groups: Option<Groups>,
}

/// The inputs that all rechecks of one round share. Times are in milliseconds since 1970.
#[derive(Debug, Clone, Copy)]
pub struct Round {
    /// When an upgrade turned rechecks on by default.
    pub upgraded_ms: u64,
    /// When the provider last confirmed anybody, at any node.
    pub confirmed_ms: u64,
}

/// The combined answers of a provider for all refresh tokens of one person.
#[derive(Default)]
struct Answers {
    /// The provider has recently confirmed a session, or another node is asking it.
    is_confirmed: bool,
    /// The provider has refused the person or one of their tokens.
    is_refused: bool,
    /// A request to the provider has failed in a way that says nothing about the person.
    has_failed: bool,
    /// The sessions that the provider has ended.
    ended: Vec<u64>,
    /// The person's groups that have a role, as in [`Recheck::groups`]; `None`: nothing new is
    /// known.
    groups: Option<Vec<String>>,
    all_groups: Option<Groups>,
}

/// The interval at which a node must call [`SignIn::recheck`] for everybody, in milliseconds. A
/// session is due after two such rounds, which leaves one more for a failed attempt.
#[must_use]
pub fn round_ms(provider: &Provider) -> u64 {
    u64::from(providers::recheck_seconds(provider)) * 1000 / 4
}

/// When the provider last vouched for the person of a session, in milliseconds since 1970.
pub(crate) fn checked_ms(session: &AccountSession) -> u64 {
    let checked_ms = session.grant.as_ref().map_or(0, |grant| grant.checked_ms);
    checked_ms.max(session.created_ms)
}

/// Whether the provider last vouched for the session at least two rounds ago.
fn is_due(session: &AccountSession, provider: &Provider, now_ms: u64) -> bool {
    checked_ms(session) + 2 * round_ms(provider) <= now_ms
}

/// For a person without a working refresh token, returns the sessions that end, and whether the
/// role from their groups ends too, because the loss of a group could no longer be noticed.
/// `is_refused` says that the provider has just refused the person or their last token.
/// `upgraded_ms` is when an upgrade turned rechecks on by default.
fn sessions_to_end(
    sessions: &[AccountSession],
    provider: &Provider,
    is_refused: bool,
    upgraded_ms: u64,
    now_ms: u64,
) -> (Vec<u64>, bool) {
    let is_over = |since_ms: u64| since_ms + UNCHECKED_MS <= now_ms;
    // The upgrade itself signs nobody out, and leaves the owners time to choose.
    if provider.recheck_by_default && !is_refused && !is_over(upgraded_ms) {
        return (Vec::new(), false);
    }
    let ends = |held: &&AccountSession| match provider.recheck_by_default {
        true => is_refused || is_over(checked_ms(held)),
        false => is_refused || is_due(held, provider, now_ms),
    };
    let ended: Vec<u64> = sessions.iter().filter(ends).map(|held| held.id).collect();
    let ends_role = ended.len() == sessions.len();
    (ended, ends_role)
}

/// Whether a provider has confirmed none of these sessions for too long, whatever the reason.
fn is_overdue(sessions: &[AccountSession], provider: &Provider, now_ms: u64) -> bool {
    let limit_ms = UNCHECKED_MS.max(4 * round_ms(provider));
    sessions
        .iter()
        .all(|held| checked_ms(held) + limit_ms <= now_ms)
}

/// The grant with a session's refresh token, if the session is still running and the token belongs
/// to the provider's current issuer and client.
fn usable_grant<'a>(
    session: &'a AccountSession,
    provider: &Provider,
    now_ms: u64,
) -> Option<&'a ProviderGrant> {
    let is_running = session.until_ms == 0 || session.until_ms > now_ms;
    let is_running = is_running && session.created_ms + limits::ACCOUNT_SESSION_MS > now_ms;
    let grant = session.grant.as_ref();
    grant.filter(|grant| is_running && grant.client == client_of(provider))
}

impl SignIn {
    /// The sessions of a user that depend on a provider: those that began there and, once the
    /// account has that provider, those that began with a password or a passkey.
    pub(crate) async fn sessions_at(
        &self,
        user: UserId,
        provider: &Provider,
    ) -> Result<Vec<AccountSession>, Fault> {
        let account = self.account(user, Source::Home).await?;
        let decides = identity_at(&account.credentials, provider).is_some()
            && !is_named_owner(self.cluster_port.placement().state(), user);
        let mut all = account.sessions.sessions;
        all.retain(|held| match held.provider.as_str() {
            "" => decides,
            name => name == provider.name && held.created_ms >= provider.since_ms,
        });
        Ok(all)
    }

    /// Ends all sessions of a user that depend on a provider. Returns their number.
    ///
    /// # Errors
    /// When the home of the user is unreachable.
    pub async fn end_sessions_at(&self, user: UserId, provider: &Provider) -> Result<usize, Fault> {
        let sessions = self.sessions_at(user, provider).await?;
        if !sessions.is_empty() {
            let ids = sessions.iter().map(|held| held.id).collect();
            self.end_sessions(user, ids).await?;
        }
        Ok(sessions.len())
    }

    /// Asks a provider again about those sessions of a user that are due.
    ///
    /// # Errors
    /// When the home of the user is unreachable. Errors of the provider are in [`Oidc::log`].
    pub async fn recheck(
        &self,
        oidc: &Oidc,
        provider: &Provider,
        user: UserId,
        round: Round,
    ) -> Result<Recheck, Fault> {
        let now_ms = self.cluster_port.wall_ms();
        let sessions = self.sessions_at(user, provider).await?;
        let answers = self.ask_all(oidc, provider, user, &sessions).await?;
        let (mut ended, mut groups) = (answers.ended, answers.groups);
        let is_in_doubt = answers.has_failed && !answers.is_confirmed;
        let may_stay = if is_in_doubt {
            let (person, expires_ms) = ((&*provider.name, user), now_ms + 4 * round_ms(provider));
            let fails_alone =
                (oidc.unconfirmed).note_failure(person, round.confirmed_ms, now_ms, expires_ms);
            !fails_alone && !is_overdue(&sessions, provider, now_ms)
        } else {
            answers.is_confirmed
        };
        // Sessions without a working token, such as those of laptops, last while one with a token does.
        if !may_stay {
            let is_refused = answers.is_refused || is_in_doubt;
            let (all, ends_role) =
                sessions_to_end(&sessions, provider, is_refused, round.upgraded_ms, now_ms);
            (ended, groups) = (all, ends_role.then(Vec::new));
        }
        let count = ended.len();
        if count > 0 {
            self.end_sessions(user, ended).await?;
        }
        if !(is_in_doubt && may_stay) {
            oidc.unconfirmed.forget(&provider.name, user);
        }
        Ok(Recheck {
            ended: count,
            groups,
            all_groups: answers.all_groups,
        })
    }

    /// Asks the provider with the refresh token of each session that is due, and combines the
    /// answers. A session with a usable token that is not due counts as confirmed.
    async fn ask_all(
        &self,
        oidc: &Oidc,
        provider: &Provider,
        user: UserId,
        sessions: &[AccountSession],
    ) -> Result<Answers, Fault> {
        let (now_ms, mut answers) = (self.cluster_port.wall_ms(), Answers::default());
        for session in sessions {
            let Some(grant) = usable_grant(session, provider, now_ms) else {
                continue;
            };
            let standing = match is_due(session, provider, now_ms) {
                true => self.ask(oidc, provider, (user, session.id), grant).await?,
                false => None,
            };
            match standing {
                None => answers.is_confirmed = true,
                Some(Ok(Standing::Confirmed(all))) => {
                    let with_role = provider.roles.iter().map(|role| &role.group);
                    let known = all.known().unwrap_or_default();
                    let own = with_role.filter(|group| known.contains(group));
                    answers.groups = Some(own.cloned().collect());
                    (answers.is_confirmed, answers.all_groups) = (true, Some(all));
                }
                Some(Ok(Standing::TokenEnded)) => {
                    answers.is_refused = true;
                    answers.ended.push(session.id);
                }
                Some(Ok(Standing::TokenRefused)) => answers.is_refused = true,
                Some(Ok(Standing::NotAllowed(all))) => {
                    // Somebody who may not sign in keeps no group, whichever the provider lists.
                    let all = match all {
                        Groups::Listed(_) => Groups::Listed(Vec::new()),
                        unlisted => unlisted,
                    };
                    return Ok(Answers {
                        is_refused: true,
                        all_groups: Some(all),
                        ..Answers::default()
                    });
                }
                Some(Err(_)) => answers.has_failed = true,
            }
        }
        Ok(answers)
    }

    /// Claims the refresh token of a session, asks the provider with it, and stores the new token.
    /// Returns `None` if another node has claimed the token.
    async fn ask(
        &self,
        oidc: &Oidc,
        provider: &Provider,
        (user, session): (UserId, u64),
        grant: &ProviderGrant,
    ) -> Result<Option<Result<Standing, OidcError>>, Fault> {
        let (claim, turn) = (u64::from_be_bytes(self.random()).max(1), grant.turn);
        let wish = Change::ClaimGrant(ClaimGrant {
            session,
            turn,
            claim,
        });
        match self.change(user, wish).await {
            Err(fault) if fault.code == Code::AlreadyExists => return Ok(None),
            claimed => claimed?,
        }
        let now_ms = self.cluster_port.wall_ms();
        let answer = oidc.recheck(provider, &grant.refresh_token, now_ms).await;
        let standing = answer.standing;
        let back = Change::ReturnGrant(ReturnGrant {
            session,
            claim,
            refresh_token: answer.refresh_token.unwrap_or_default(),
            confirmed: matches!(standing, Ok(Standing::Confirmed(_))),
        });
        let mut pauses = RETURN_PAUSES.into_iter();
        loop {
            match (self.change(user, back.clone()).await, pauses.next()) {
                (Err(fault), Some(seconds)) if fault.code.temporary() => {
                    sleep(Duration::from_secs(seconds)).await;
                }
                (returned, _) => return returned.map(|()| Some(standing)),
            }
        }
    }
}

#[cfg(test)]
mod tests;
