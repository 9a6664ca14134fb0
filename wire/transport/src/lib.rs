//! Connections that carry frames, over QUIC, WebSocket or a simulated network. Code of
//! nodes and SDKs is the same for all three.
//!
//! - [`port`]: the traits ([`Connection`], [`Listener`], [`Dial`], ...);
//! - [`quic`]: one UDP port for clients, nodes and joining nodes, distinguished by ALPN;
//!   busy streams within a region move to TCP;
//! - [`ws`]: WebSocket, with one stream per connection;
//! - `sim`, a feature for tests: a deterministic network with virtual time;
//! - [`pki`], [`tls`]: the cluster's certificate authority, and which certificates are
//!   trusted;
//! - [`origin`]: limits the number of new connections from one address;
//! - [`counters`]: traffic by kind of peer and remote region.

pub mod counters;
mod crypto;
mod deframe;
pub mod error;
pub mod origin;
pub mod pki;
pub mod port;
pub mod quic;
#[cfg(feature = "sim")]
#[path = "../tests/sim/mod.rs"]
pub mod sim;
pub mod tls;
pub mod ws;

pub use counters::Counters;
pub use crypto::crypto_provider;
pub use error::{Result, TransportError};
pub use origin::Origins;
pub use pki::{ClusterCa, ClusterId, Fingerprint, NodeIdentity, NodeKey, PkiError};
pub use port::{
    Carrier, Connection, ConnectionStats, Dial, FrameLimits, FrameRecv, FrameSend, FramedStream,
    Listener, PeerKind, finish_and_close,
};
pub use quic::{NodeAcceptor, NodeTcp, OtherDatagrams, QuicConfig, QuicEndpoint, QuicOptions};
pub use tls::{EdgeCertificate, Trust};
pub use ws::{WsDialer, WsOptions};
