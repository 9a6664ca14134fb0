//! Admits new nodes, shares the key of the CA, and announces the address of this node.

pub(crate) mod address_announcer;
mod ca_key;
pub(crate) mod join_client;
pub(crate) mod join_server;
mod new_regions;

pub use crate::environment::{Names, Numeric};
pub use join_client::{JoinToken, ask};
pub use join_server::{Authority, CERTIFICATE_LIFE, Joining};
