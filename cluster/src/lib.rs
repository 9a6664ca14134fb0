//! Works with the other nodes: consensus, replication, routing, placement.

pub mod answerers;
pub mod auto_split;
mod cluster;
pub mod cluster_port;
pub mod deps;
pub mod environment;
mod face_changes;
pub mod follow;
pub mod health;
pub mod join;
pub mod leader;
pub mod lookup;
pub mod meetings;
mod opaque;
pub mod peers;
pub mod presence;
pub mod purges;
pub mod questions;
pub mod read;
mod reconciler;
pub mod replica;
mod resubscriber;
pub mod server;
mod shared;
pub mod signals;
mod view;
pub mod write;

pub use cluster::{Cluster, Figures};
pub use opaque::Opaque;
