//! TLS tickets, with which a returning client sends its `Hello` before the server answers.
//!
//! A ticket refers to a secret in the memory of one edge, which deletes the secret at its first
//! use. Nobody can therefore replay early data (RFC 8446, section 8.1).

use std::collections::HashMap;
use std::sync::Arc;

use folkmoot_wire::version::ALPN_CLIENT;
use parking_lot::Mutex;
use rustls::client::Resumption;
use rustls::server::StoresServerSessions;
use rustls::{ClientConfig, ServerConfig};

/// Maximum size of a stored TLS session, in bytes. A session needs about 90 bytes plus the server
/// name. A session with a certificate does not fit, so a ticket never authenticates its holder as a
/// node.
const SESSION_BYTES: usize = 256;
/// Maximum number of tickets that a client keeps: eight for each of eight server names.
const CLIENT_TICKETS: usize = 64;

/// Makes an edge give each native client a ticket, and accept early data with it. Beyond `max`
/// tickets, the older half is evicted, and those clients need a full handshake.
pub(super) fn issue_tickets(config: &mut ServerConfig, max: usize) {
    config.session_storage = Arc::new(Tickets::new(max));
    config.send_tls13_tickets = 1;
    // QUIC allows only this value to enable early data. Its flow control limits the amount.
    config.max_early_data_size = u32::MAX;
}

/// Makes a client keep tickets in memory, and send early data with them.
pub(crate) fn use_tickets(config: &mut ClientConfig) {
    config.resumption = Resumption::in_memory_sessions(CLIENT_TICKETS);
    config.enable_early_data = true;
}

/// Stores the TLS sessions of an edge by their tickets. It replaces the cache of rustls, which
/// searches all of its keys at each removal.
struct Tickets {
    max: usize,
    generations: Mutex<Generations>,
}

#[derive(Default)]
struct Generations {
    newer: HashMap<Vec<u8>, Vec<u8>>,
    older: HashMap<Vec<u8>, Vec<u8>>,
}

impl Tickets {
    fn new(max: usize) -> Self {
        Self {
            max,
            generations: Mutex::default(),
        }
    }
}

impl std::fmt::Debug for Tickets {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Tickets")
    }
}

impl StoresServerSessions for Tickets {
    fn put(&self, ticket: Vec<u8>, mut session: Vec<u8>) -> bool {
        // Store only the sessions of native clients. rustls passes just the encoded session, so
        // search it for the name of their ALPN protocol.
        let mut parts = session.windows(ALPN_CLIENT.len());
        if session.len() > SESSION_BYTES || !parts.any(|part| part == ALPN_CLIENT) {
            return false;
        }
        session.shrink_to_fit();
        let mut generations = self.generations.lock();
        if generations.newer.len() >= self.max / 2 {
            generations.older = std::mem::take(&mut generations.newer);
        }
        generations.newer.insert(ticket, session);
        true
    }

    /// Always returns `None`, because only TLS 1.2 reads a session without removing it.
    fn get(&self, _: &[u8]) -> Option<Vec<u8>> {
        None
    }

    fn take(&self, ticket: &[u8]) -> Option<Vec<u8>> {
        let mut generations = self.generations.lock();
        let newer = generations.newer.remove(ticket);
        newer.or_else(|| generations.older.remove(ticket))
    }

    fn can_cache(&self) -> bool {
        true
    }
}

#[cfg(test)]
mod tests;
