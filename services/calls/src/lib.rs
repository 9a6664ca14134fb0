//! The forwarder of calls: receives each person's sound and picture once, and sends them on
//! without decoding. docs/design/calls.md explains it.

mod api;
mod batch;
mod budget;
mod call;
mod clock;
mod connection;
mod crypto;
mod demux;
mod egress;
mod forwarder;
mod inbox;
mod layers;
mod link;
mod load;
mod media;
mod offer;
mod peer;
mod places;
mod relay;
mod seat;
mod shared;
#[cfg(any(test, feature = "testing"))]
#[path = "../tests/simple_client/mod.rs"]
pub mod simple_client;
mod speakers;
mod srtp;
mod stream;
mod stun;
mod threads;
mod traffic;
mod users;

pub use api::{CallId, Joining, Options, Rights, Roster, Stats};
pub use forwarder::Forwarder;
