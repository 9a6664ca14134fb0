//! Calls to other nodes: direct or through a tunnel, compressed between regions.

pub mod compression;
pub mod dialer;
pub mod gossip_link;
pub mod moved_nodes;
pub mod name_resolver;
pub mod older_nodes;
pub mod path;
pub mod rpc_client;
pub mod tunnel;
pub mod tunnel_server;
pub mod tunnel_stats;
