//! Resolves an issuer and a subject to a user: from the cache, from a claim in the token, or from
//! the directory. Only a new user requires a commit.

use std::time::Duration;

use folkmoot_actions::erasure;
use folkmoot_actions::people::ACCOUNT_REALM;
use folkmoot_chat::{check_token_age, directory_place, hash_name};
use folkmoot_ports::{DirectoryPort, UserCreation};
use folkmoot_replication::meta::{id_in_lost_directory, new_user_id};
use folkmoot_replication::placement::Placement;
use folkmoot_wire::proto::{
    Command, LookUpUser, ResolveUser, command, node_reply, node_request, outcome,
};
use folkmoot_wire::{Code, Fault, Slot, UserId};
use tokio::time::timeout;

use crate::cluster_port::NodePort;

/// Timeout of a look-up in the directory. After it, the node sends a proposal instead, which finds
/// a new leader and gives the same answer.
const LOOK_UP_WAIT: Duration = Duration::from_secs(1);
/// Length of the proof in a claim, in bytes.
const PROOF_LEN: usize = 16;

impl NodePort {
    /// The user of `(realm, subject)`, who is created if there is none.
    pub(super) async fn find_or_create_user(
        &self,
        realm: &str,
        subject: &str,
        UserCreation { token_ms, region }: UserCreation<'_>,
    ) -> Result<UserId, Fault> {
        // Every session starts here and will need HLC timestamps, so wait until they are available.
        self.stamps.begun().await;
        let user = match timeout(LOOK_UP_WAIT, self.look_up_user(realm, subject, token_ms)).await {
            Ok(Ok(Some(user))) => user,
            // A proposal would be refused too, but would write the subject into the journal.
            Ok(Err(fault)) if fault.code == Code::TokenExpired => return Err(fault),
            found => {
                // A wrong region only counts for a user who is certainly new.
                let is_new = matches!(found, Ok(Ok(None)));
                let refusal = |fault| match is_new {
                    true => fault,
                    false => Fault::from(Code::Unavailable),
                };
                let candidate = self.new_id(realm, subject, region).map_err(refusal)?;
                self.propose_user(realm, subject, candidate, token_ms)
                    .await?
            }
        };
        self.users
            .insert((realm.to_owned(), subject.to_owned()), user);
        Ok(user)
    }

    /// Finds an existing user. A cached user may have been erased, so this checks with their home,
    /// and failing that with the directory. If neither answers, it returns the cached user.
    pub(super) async fn find_named_user(
        &self,
        realm: &str,
        subject: &str,
    ) -> Result<Option<UserId>, Fault> {
        let Some(user) = self.known_user(realm, subject) else {
            return self.ask_directory(realm, subject, None).await;
        };
        let found = match erasure::check_cached(self, user).await {
            Some(false) => Some(user),
            Some(true) => self.ask_directory(realm, subject, None).await?,
            None => match timeout(LOOK_UP_WAIT, self.ask_directory(realm, subject, None)).await {
                Ok(Ok(found)) => found,
                _ => Some(user),
            },
        };
        if found != Some(user) {
            self.users
                .invalidate(&(realm.to_owned(), subject.to_owned()));
        }
        Ok(found)
    }

    async fn look_up_user(
        &self,
        realm: &str,
        subject: &str,
        token_ms: Option<u64>,
    ) -> Result<Option<UserId>, Fault> {
        if let Some(user) = self.known_user(realm, subject) {
            if !erasure::is_outdated(self, user).await {
                return Ok(Some(user));
            }
            self.users
                .invalidate(&(realm.to_owned(), subject.to_owned()));
        }
        self.ask_directory(realm, subject, token_ms).await
    }

    /// Looks a user up in the directory, without the cache. Fails with `token_expired` if
    /// `token_ms` is before an erasure that the directory records.
    pub(super) async fn ask_directory(
        &self,
        realm: &str,
        subject: &str,
        token_ms: Option<u64>,
    ) -> Result<Option<UserId>, Fault> {
        let placement = self.view.placement();
        let shard = placement.directory_shard(realm, subject).cloned();
        let shard = shard.ok_or(Code::Unavailable)?;
        let look_up = LookUpUser {
            shard: shard.id.0,
            realm: realm.to_owned(),
            subject: subject.to_owned(),
        };
        let found = match self.read_router.may_answer_for_all(shard.id) {
            true => self.read_router.reads.user(&look_up)?,
            false => {
                let request = node_request::Request::LookUpUser(look_up);
                match self.read_router.ask_shard(&shard, request).await? {
                    node_reply::Reply::User(found) => found,
                    _ => return Err(Code::Internal.into()),
                }
            }
        };
        check_token_age(&found, token_ms)?;
        Ok(UserId::from_slice(&found.user).ok())
    }

    /// Generates an id for a new user. The user's home is the `chosen` region or else this node's,
    /// unless a restore may have lost their entry in the directory.
    fn new_id(&self, realm: &str, subject: &str, chosen: Option<&str>) -> Result<UserId, Fault> {
        let placement = self.view.placement();
        let home = match chosen {
            Some(name) => placement.home_for_users(name)?,
            None => placement
                .region_id(&self.region)
                .ok_or(Code::UnknownRegion)?,
        };
        let mut random = [0; 13];
        self.random.fill(&mut random);
        let [high, low, unique @ ..] = random;
        let slot = Slot(u16::from_be_bytes([high, low]));
        // Accounts are excluded: their name proves nobody's identity, and a lost id could never get
        // an account.
        let lost = placement
            .directory_shard(realm, subject)
            .filter(|_| realm != ACCOUNT_REALM)
            .and_then(|shard| id_in_lost_directory(placement.state(), shard.id, slot, unique));
        // Users never move, so nobody is created elsewhere than promised.
        let is_promised = chosen.is_some() || placement.jurisdiction(home).is_some();
        if is_promised && lost.is_some_and(|user| user.region() != home) {
            let detail = "a restore has lost a part of the user directory: this user can be created after `folkmoot region admit`";
            return Err(Fault::new(Code::Unavailable, detail));
        }
        Ok(lost.unwrap_or_else(|| new_user_id(placement.state(), home, slot, unique)))
    }

    /// Registers `candidate` as the user of `(realm, subject)`, unless the directory already has
    /// one. Returns the user that the directory has afterwards.
    pub(super) async fn propose_user(
        &self,
        realm: &str,
        subject: &str,
        candidate: UserId,
        token_ms: Option<u64>,
    ) -> Result<UserId, Fault> {
        let placement = self.view.placement();
        let shard = placement
            .directory_shard(realm, subject)
            .ok_or_else(|| Fault::new(Code::Unavailable, "the directory has no shard yet"))?;
        let resolve = command::Op::ResolveUser(ResolveUser {
            realm: realm.to_owned(),
            subject: subject.to_owned(),
            candidate: candidate.to_bytes(),
            token_ms,
            ..ResolveUser::default()
        });
        let command = directory_command(&placement, resolve)?;
        match self.router.propose_one(shard, command).await?.result {
            Some(outcome::Result::Resolved(resolved)) => UserId::from_slice(&resolved.user)
                .map_err(|error| Fault::new(Code::Internal, error.to_string())),
            _ => Err(Code::Internal.into()),
        }
    }

    /// Builds a claim: the user's id, and a proof that the directory has this id for the subject.
    /// With the id alone, an application could sign in as the account of an owner. The proof covers
    /// the generation of the directory's shard, because a restored directory may lack the user.
    pub(super) fn claim_for(&self, realm: &str, subject: &str, user: UserId) -> Option<String> {
        let generation = self
            .view
            .placement()
            .directory_shard(realm, subject)?
            .generation;
        let mut proof = blake3::Hasher::new_keyed(&self.claim_key);
        proof.update(&directory_place(realm, subject).1);
        proof.update(&user.to_bytes());
        proof.update(&generation.to_be_bytes());
        let proof = hex::encode(&proof.finalize().as_bytes()[..PROOF_LEN]);
        Some(format!("{user}.{proof}"))
    }

    /// Verifies a claim from [`Self::claim_for`], and caches and returns its user. `None` if the
    /// claim is invalid.
    pub(super) async fn check_claim(
        &self,
        realm: &str,
        subject: &str,
        claim: &str,
    ) -> Option<UserId> {
        let user = claim.split_once('.')?.0.parse().ok()?;
        let expected = self.claim_for(realm, subject, user)?;
        // Hashes are compared in constant time.
        if blake3::hash(expected.as_bytes()) != blake3::hash(claim.as_bytes()) {
            return None;
        }
        self.stamps.begun().await;
        self.users
            .insert((realm.to_owned(), subject.to_owned()), user);
        Some(user)
    }
}

/// Builds a command for the directory, which serves all regions. So once any of them has a
/// jurisdiction, the command has only the hash of its name.
pub(super) fn directory_command(
    placement: &Placement,
    mut op: command::Op,
) -> Result<Command, Fault> {
    if !placement.jurisdictions().is_empty() {
        hash_name(&mut op)?;
    }
    Ok(Command::for_shard(op))
}

#[cfg(test)]
mod tests;
