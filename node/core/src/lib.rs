//! A running node, without its HTTP servers and its commands.
//!
//! [`boot`] starts a node from its data folder and its configuration ([`config`]). [`node`] connects the
//! cluster, the edge and the QUIC listeners; the simulator runs it too.

mod auto_split;
mod ballast;
pub mod boot;
pub mod bucket_watch;
pub mod config;
pub mod disk_reserve;
pub mod disk_usage;
pub mod edge_directory;
pub mod file_budget;
#[cfg(target_os = "linux")]
pub mod huge_pages;
mod join_secret;
mod machine_load;
mod machine_memory;
pub mod node;
pub mod roles;
mod shared_round_trips;
pub mod survival;

#[cfg(test)]
#[path = "../../../scripts/reference/page.rs"]
mod reference_page;
