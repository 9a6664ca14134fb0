//! The addresses to which a connection may send. Anybody can forge the source of a datagram, and
//! ICE-lite believes it, so each address first has to answer a check of ours. A *route* is a pair
//! of the client's address and ours. It is *proven* once it has answered.

use std::net::SocketAddr;
use std::sync::Arc;

use ring::hmac;

use crate::batch::Batch;
use crate::demux::{Arrival, ConnectionEndpoint, ReplyPath};
use crate::shared::Shared;
use crate::stun::{self, Draft, Message, Transaction};

/// Maximum number of proven routes of one connection. To use further ones, the client has to join
/// again.
const ROUTES: usize = 32;
/// Maximum number of routes that have not answered our check yet. A further one replaces the
/// oldest.
const CHALLENGES: usize = 16;
/// The priority that ICE requires in each check. This is the value for a peer-reflexive address,
/// which is known only from checks.
const PRIORITY: u32 = (110 << 24) | 0xff_ffff;

#[derive(Debug, Clone)]
struct Route {
    theirs: SocketAddr,
    ours: SocketAddr,
    reply_path: ReplyPath,
}

impl Route {
    fn joins(&self, theirs: SocketAddr, ours: SocketAddr) -> bool {
        (self.theirs, self.ours) == (theirs, ours)
    }
}

/// An ICE check that this node has sent to prove a route, and that is still unanswered.
#[derive(Debug)]
struct Challenge {
    transaction: Transaction,
    route: Route,
    /// The client's last check on this route. It is answered only once the route is proven, so
    /// neither side begins its handshake on a route that would drop it.
    check: Vec<u8>,
}

/// What to do with an incoming STUN message.
#[derive(Debug)]
pub enum Verdict {
    /// The route is proven, so this check of the client can be processed.
    Passes(Vec<u8>),
    /// The client's check is held back until the client has answered a check of ours.
    Waits,
    Dropped,
}

/// The address pairs on which a client has proven that it receives, and the pending checks.
#[derive(Debug)]
pub struct Routes {
    endpoint: Arc<ConnectionEndpoint>,
    shared: Arc<Shared>,
    /// The key that signs our checks, derived from the ICE password in the client's offer.
    client_key: hmac::Key,
    proven: Vec<Route>,
    /// Our unanswered checks, the oldest first.
    challenges: Vec<Challenge>,
}

impl Routes {
    pub fn new(
        endpoint: Arc<ConnectionEndpoint>,
        shared: Arc<Shared>,
        client_password: &str,
    ) -> Self {
        Self {
            endpoint,
            shared,
            client_key: stun::key(client_password.as_bytes()),
            proven: Vec::new(),
            challenges: Vec::new(),
        }
    }

    pub fn is_empty(&self) -> bool {
        self.proven.is_empty()
    }

    /// Whether any proven route leads to this address of the client.
    pub fn has(&self, theirs: SocketAddr) -> bool {
        self.proven.iter().any(|route| route.theirs == theirs)
    }

    /// Whether the route between the client's address `theirs` and our address `ours` is proven.
    pub fn joins(&self, theirs: SocketAddr, ours: SocketAddr) -> bool {
        self.proven.iter().any(|route| route.joins(theirs, ours))
    }

    /// Sends the batch, or drops it if its route is not proven.
    pub fn send(&self, batch: Option<Batch>) {
        if let Some(batch) = batch
            && let Some(route) = self
                .proven
                .iter()
                .find(|route| route.joins(batch.theirs, batch.ours))
        {
            self.shared.send(&route.reply_path, &batch);
        }
    }

    /// Handles a STUN message: an ICE check from the client, or its answer to a check of ours.
    pub fn receive(&mut self, arrival: &Arrival) -> Verdict {
        let Some(message) = Message::parse(&arrival.bytes) else {
            return Verdict::Dropped;
        };
        let route = Route {
            theirs: arrival.from,
            ours: arrival.to,
            reply_path: arrival.reply_path.clone(),
        };
        let verdict = if message.kind() != stun::BINDING {
            self.take_proof(&route, message)
        } else if self.is_proven(&route) {
            self.keep(route)
                .then(|| Verdict::Passes(arrival.bytes.clone()))
        } else {
            self.challenge(route, message, &arrival.bytes)
        };
        verdict.unwrap_or(Verdict::Dropped)
    }

    /// Whether the client is known to receive on this route. A TCP connection is a proof by itself.
    /// An address that another connection has proven since no longer counts.
    fn is_proven(&self, route: &Route) -> bool {
        matches!(route.reply_path, ReplyPath::Relay(_))
            || (self.shared.demux.is_admitted(route.theirs, &self.endpoint)
                && self.joins(route.theirs, route.ours))
    }

    /// Adds the route to the proven ones. Returns false if there is no room.
    fn keep(&mut self, route: Route) -> bool {
        self.proven
            .retain(|known| !known.joins(route.theirs, route.ours));
        let has_room = self.proven.len() < ROUTES;
        self.proven.extend(has_room.then_some(route));
        has_room
    }

    /// Sends a check of our own to prove the route. There is one for each check of the client, of
    /// about the same size, so a forger gains no amplification, and the client's retries make up
    /// for losses.
    fn challenge(&mut self, route: Route, check: Message, bytes: &[u8]) -> Option<Verdict> {
        let (our_name, their_name) = check.text(stun::USERNAME)?.split_once(':')?;
        let earlier = (self.challenges.iter())
            .position(|earlier| earlier.route.joins(route.theirs, route.ours));
        let transaction = match earlier {
            Some(index) => self.challenges.remove(index).transaction,
            None => rand::random(),
        };
        if self.challenges.len() >= CHALLENGES {
            self.end_challenge(0);
        }
        self.shared.demux.expect_answer(transaction, &self.endpoint);
        // The opposite of the client's role, so that it sees no conflict.
        let role = match check.get(stun::ICE_CONTROLLED) {
            Some(_) => stun::ICE_CONTROLLING,
            None => stun::ICE_CONTROLLED,
        };
        let request = Draft::in_transaction(stun::BINDING, transaction)
            .with(
                stun::USERNAME,
                format!("{their_name}:{our_name}").as_bytes(),
            )
            .with(stun::PRIORITY, &PRIORITY.to_be_bytes())
            .with(role, &1_u64.to_be_bytes())
            .signed(&self.client_key)
            .finish();
        self.shared.send(
            &route.reply_path,
            &Batch::of(route.ours, route.theirs, &request),
        );
        self.challenges.push(Challenge {
            transaction,
            route,
            check: bytes.to_vec(),
        });
        Some(Verdict::Waits)
    }

    /// Accepts the route as proven if `answer` matches one of our checks. Only a signed answer
    /// counts, since any STUN server would give an unsigned one.
    fn take_proof(&mut self, route: &Route, answer: Message) -> Option<Verdict> {
        let index = self.challenges.iter().position(|challenge| {
            challenge.transaction == answer.transaction()
                && challenge.route.joins(route.theirs, route.ours)
                && answer.is_signed_with(&self.client_key)
        })?;
        let challenge = self.end_challenge(index);
        self.keep(challenge.route).then(|| {
            self.shared.demux.admit(route.theirs, &self.endpoint);
            Verdict::Passes(challenge.check)
        })
    }

    fn end_challenge(&mut self, index: usize) -> Challenge {
        let challenge = self.challenges.remove(index);
        self.shared.demux.forget_answer(challenge.transaction);
        challenge
    }
}

impl Drop for Routes {
    fn drop(&mut self) {
        for route in &self.proven {
            self.shared.demux.forget(route.theirs, &self.endpoint);
        }
        for challenge in &self.challenges {
            self.shared.demux.forget_answer(challenge.transaction);
        }
    }
}
