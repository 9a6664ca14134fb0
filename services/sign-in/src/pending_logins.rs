//! The computers ("laptops") on which `folkmoot login` waits for a person to confirm its code. A
//! laptop repeats its request, so any node may know it, and a restart loses nothing.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::questions;
use folkmoot_wire::proto::ApiKey;
use folkmoot_wire::{Code, Fault, UserId, id_text};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};

const TOPIC: &str = "laptop";
/// A node forgets a laptop that has not asked for this long, in milliseconds.
const SILENCE_MS: u64 = 60_000;
/// How long a code is valid, in milliseconds.
const CODE_MS: u64 = 600_000;
/// Maximum number of laptops that wait at a node. `PER_ADDRESS_MAX` is the maximum for one IP
/// address. The node refuses further ones.
const PENDING_MAX: usize = 10_000;
const PER_ADDRESS_MAX: usize = 10;
const CODE_LEN: usize = 10;
/// How long the key of a laptop lasts, in milliseconds.
const KEY_MS: u64 = 30 * 24 * 3_600_000;
/// Maximum number of laptops with a key per person. A further one replaces the oldest.
const LAPTOPS_MAX: usize = 5;
/// Maximum length of a laptop's name, in characters.
const DEVICE_NAME_MAX: usize = 64;

/// A computer that asks for an API key with `folkmoot login`.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Laptop {
    /// The hash of the secret that the laptop has made itself.
    pub hash: [u8; 32],
    /// The name that the laptop gives itself.
    pub device: String,
    pub address: Option<IpAddr>,
    /// When the laptop made the request, in milliseconds since 1970. A stored laptop keeps the time
    /// of its first request, from which its code expires.
    pub asked_ms: u64,
}

impl Laptop {
    /// Shortens the name `device`, and drops its control characters.
    pub fn new(hash: [u8; 32], device: &str, address: Option<IpAddr>, asked_ms: u64) -> Self {
        let device = device.chars().filter(|c| !c.is_control());
        Self {
            hash,
            device: device.take(DEVICE_NAME_MAX).collect(),
            address,
            asked_ms,
        }
    }

    /// The API key that this laptop gets if `user` confirms its code. The key has no role of its
    /// own. If the person's role comes from a group at a provider, `role_ends_ms` is the end of
    /// their sign-in, and the key expires then.
    pub fn api_key(&self, user: UserId, now_ms: u64, role_ends_ms: Option<u64>) -> ApiKey {
        ApiKey {
            hash: Bytes::copy_from_slice(&self.hash),
            name: format!("laptop-{}", code_of(&self.hash)),
            created_ms: now_ms,
            expires_ms: role_ends_ms.unwrap_or(now_ms + KEY_MS),
            user: user.to_bytes(),
            ..ApiKey::default()
        }
    }
}

/// The person's oldest keys among `keys`, which must be revoked to make room for the laptop's
/// `key`. Fails if another person has confirmed the laptop's code.
pub fn replaced_keys<'a>(keys: &'a [ApiKey], key: &ApiKey) -> Result<Vec<&'a ApiKey>, Fault> {
    let is_taken = |old: &ApiKey| old.hash == key.hash && old.user != key.user;
    if keys.iter().any(is_taken) {
        let detail = "somebody else has confirmed this code";
        return Err(Fault::new(Code::AlreadyExists, detail));
    }
    let is_other = |old: &&ApiKey| old.user == key.user && old.hash != key.hash;
    let newest_first = keys.iter().rev().filter(is_other);
    Ok(newest_first.skip(LAPTOPS_MAX - 1).collect())
}

/// The laptops by their codes, each with the time of its last request.
#[derive(Debug, Default)]
pub struct PendingLogins(Mutex<BTreeMap<String, (Laptop, u64)>>);

/// Derives the confirmation code from the hash of a laptop's secret, so that nobody can ask with
/// the code of another laptop.
pub fn code_of(hash: &[u8; 32]) -> String {
    let derived = blake3::derive_key("folkmoot v1 login code", hash);
    id_text::encode(&derived).chars().take(CODE_LEN).collect()
}

/// Normalises a code that a person has typed: drops separators, lowers the case, and replaces
/// letters that look like digits.
pub fn normalised(typed: &str) -> String {
    let characters = typed.chars().filter(char::is_ascii_alphanumeric);
    let character = |c: char| match c.to_ascii_lowercase() {
        'o' => '0',
        'i' | 'l' => '1',
        c => c,
    };
    characters.take(2 * CODE_LEN).map(character).collect()
}

/// Formats a code for display: in upper case, with a hyphen in the middle.
pub fn shown(code: &str) -> String {
    let (first, second) = code.split_at(code.len() / 2);
    format!("{first}-{second}").to_uppercase()
}

impl PendingLogins {
    /// Creates an empty list, and from now on answers other nodes' lookups in it.
    pub fn served(cluster: &Cluster) -> Arc<Self> {
        let pending = Arc::new(Self::default());
        let shared = Arc::clone(&pending);
        questions::serve(cluster, TOPIC, move |(code, now_ms): (String, u64)| {
            std::future::ready(Ok(shared.get(&code, now_ms)))
        });
        pending
    }

    /// Adds a laptop, or notes that a known one is still waiting. Fails if its code has expired, or
    /// if too many laptops wait.
    pub fn add(&self, laptop: Laptop) -> Result<(), Fault> {
        let (code, now_ms) = (code_of(&laptop.hash), laptop.asked_ms);
        let mut pending = self.0.lock();
        if let Some((known, last_ms)) = pending.get_mut(&code) {
            *last_ms = now_ms;
            let is_valid = known.hash == laptop.hash && known.asked_ms + CODE_MS > now_ms;
            let detail =
                "nobody has confirmed the code within 10 minutes: run `folkmoot login` again";
            return is_valid.ok_or_else(|| Fault::new(Code::Invalid, detail));
        }
        pending.retain(|_, (_, last_ms)| *last_ms + SILENCE_MS > now_ms);
        let neighbours = pending.values();
        let neighbours = neighbours.filter(|(other, _)| other.address == laptop.address);
        if pending.len() >= PENDING_MAX || neighbours.count() >= PER_ADDRESS_MAX {
            let detail = "too many laptops wait for a confirmation: try again in a minute";
            return Err(Fault::new(Code::TooManyRequests, detail).retry_after(SILENCE_MS));
        }
        pending.insert(code, (laptop, now_ms));
        Ok(())
    }

    /// Finds a laptop here or at another node.
    pub async fn find(&self, cluster: &Cluster, code: &str) -> Option<Laptop> {
        let now_ms = cluster.wall_ms();
        if let Some(laptop) = self.get(code, now_ms) {
            return Some(laptop);
        }
        let question = (code.to_owned(), now_ms);
        let answers = questions::ask_all::<Option<Laptop>>(cluster, TOPIC, &question).await;
        answers.into_values().flatten().flatten().next()
    }

    fn get(&self, code: &str, now_ms: u64) -> Option<Laptop> {
        let pending = self.0.lock();
        let (laptop, last_ms) = pending.get(code)?;
        let waits = laptop.asked_ms + CODE_MS > now_ms && last_ms + SILENCE_MS > now_ms;
        waits.then(|| laptop.clone())
    }
}

#[cfg(test)]
mod tests;
