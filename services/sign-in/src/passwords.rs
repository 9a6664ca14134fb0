//! Hashes passwords with Argon2id, a few at a time.

mod common;

use std::sync::Arc;
use std::time::Duration;

use argon2::{Algorithm, Argon2, Params, Version};
use base64::Engine;
use base64::engine::general_purpose::STANDARD_NO_PAD;
use folkmoot_wire::{Code, Fault, limits, text};
use icu_normalizer::ComposingNormalizerBorrowed;
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::names::sign_in_name;
use crate::refusal::Refusal;

/// The memory cost of one hash, in KiB. `PASSES` is the number of passes over that memory.
const MEMORY_KIB: u32 = 19 * 1024;
const PASSES: u32 = 2;
/// The maximum memory, in KiB, and the maximum number of passes that a stored hash may ask for.
const COST_MAX: (u32, u32) = (256 * 1024, 16);
/// The beginning of every hash. Its parameters follow, so that a later build can choose others.
const PREFIX: &str = "$argon2id$v=19$";
pub(crate) const SALT_LEN: usize = 16;
const HASH_LEN: usize = 32;
/// Maximum number of hashes that a node computes at the same time.
const AT_ONCE: usize = 4;
/// How long a request waits for a permit to compute a hash before it fails with `busy`.
const PERMIT_WAIT: Duration = Duration::from_secs(5);

/// Computes the hashes of one node.
pub(crate) struct Hasher(Arc<Semaphore>);

impl Hasher {
    pub(crate) fn new() -> Self {
        Self(Arc::new(Semaphore::new(AT_ONCE)))
    }

    /// The hash of a password in the PHC format.
    pub(crate) async fn hash(&self, password: &str, salt: [u8; SALT_LEN]) -> Result<String, Fault> {
        let hash = self.compute(password, HashParams::current(salt)).await?;
        let (salt, hash) = (STANDARD_NO_PAD.encode(salt), STANDARD_NO_PAD.encode(hash));
        Ok(format!(
            "{PREFIX}m={MEMORY_KIB},t={PASSES},p=1${salt}${hash}"
        ))
    }

    async fn compute(&self, password: &str, recipe: HashParams) -> Result<Vec<u8>, Fault> {
        let turn = timeout(PERMIT_WAIT, Arc::clone(&self.0).acquire_owned()).await;
        let Ok(Ok(turn)) = turn else {
            let busy = Fault::new(Code::Busy, "too many people sign in now: try again");
            return Err(busy.retry_after(limits::BUSY_RETRY_MS));
        };
        // Keyboards differ in how they compose the same letter.
        let normalizer = ComposingNormalizerBorrowed::new_nfkc();
        let password = normalizer.normalize(password).into_owned();
        let work = tokio::task::spawn_blocking(move || {
            // The task continues even if the client disconnects, so it holds the permit itself.
            let _turn = turn;
            recipe.compute(&password)
        });
        let failed = || Fault::new(Code::Internal, "cannot hash the password");
        work.await.ok().flatten().ok_or_else(failed)
    }

    /// Whether the password matches this hash. An empty hash takes just as long, so that the timing
    /// does not reveal which names exist.
    pub(crate) async fn verify(&self, password: &str, hash: &str) -> Result<bool, Fault> {
        let (recipe, expected) = match hash {
            "" => (HashParams::current([0; SALT_LEN]), Vec::new()),
            hash => HashParams::parse(hash).ok_or_else(|| {
                let detail = "this node cannot read the hash of the password: upgrade it, or make a password link";
                Fault::new(Code::Internal, detail)
            })?,
        };
        let computed = self.compute(password, recipe).await?;
        // These hashes are compared in constant time.
        Ok(blake3::hash(&computed) == blake3::hash(&expected))
    }
}

/// The Argon2 parameters and the salt of a hash.
struct HashParams {
    memory_kib: u32,
    passes: u32,
    lanes: u32,
    salt: Vec<u8>,
    length: usize,
}

impl HashParams {
    /// The parameters that this build uses for new hashes.
    fn current(salt: [u8; SALT_LEN]) -> Self {
        Self {
            memory_kib: MEMORY_KIB,
            passes: PASSES,
            lanes: 1,
            salt: salt.to_vec(),
            length: HASH_LEN,
        }
    }

    /// Reads the PHC format. Also returns the hash itself.
    fn parse(text: &str) -> Option<(Self, Vec<u8>)> {
        let (costs, rest) = text.strip_prefix(PREFIX)?.split_once('$')?;
        let (salt, hash) = rest.split_once('$')?;
        let hash = STANDARD_NO_PAD.decode(hash).ok()?;
        let mut costs = costs.split(',');
        let mut cost = |name: &str| costs.next()?.strip_prefix(name)?.parse::<u32>().ok();
        let recipe = Self {
            memory_kib: cost("m=")?,
            passes: cost("t=")?,
            lanes: cost("p=")?,
            salt: STANDARD_NO_PAD.decode(salt).ok()?,
            length: hash.len(),
        };
        let is_bounded = recipe.memory_kib <= COST_MAX.0
            && recipe.passes <= COST_MAX.1
            && recipe.lanes <= recipe.memory_kib;
        (is_bounded && costs.next().is_none()).then_some((recipe, hash))
    }

    fn compute(&self, password: &str) -> Option<Vec<u8>> {
        let params =
            Params::new(self.memory_kib, self.passes, self.lanes, Some(self.length)).ok()?;
        let argon2 = Argon2::new(Algorithm::Argon2id, Version::V0x13, params);
        let mut hash = vec![0; self.length];
        argon2
            .hash_password_into(password.as_bytes(), &self.salt, &mut hash)
            .ok()?;
        Some(hash)
    }
}

/// Checks a new password of the account with this sign-in name.
pub(crate) fn check_new(password: &str, name: &str) -> Result<(), Refusal> {
    let (least, most) = (limits::PASSWORD_MIN, limits::PASSWORD_MAX);
    let why = if !(least..=most).contains(&text::length(password)) {
        format!("a password must have {least} to {most} characters")
    } else if sign_in_name(password) == name {
        "the password must not be the name".to_owned()
    } else if common::is_common(&sign_in_name(password), name) {
        "this password is among the first that others guess: take several unrelated words"
            .to_owned()
    } else {
        return Ok(());
    };
    Err(Refusal::BadPassword(why))
}

#[cfg(test)]
mod tests;
