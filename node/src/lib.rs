//! The `folkmoot` program.
//!
//! [`boot`] starts a node from its data folder and its configuration ([`config`]). [`node`] connects the
//! cluster, the edge and the QUIC listeners; [`http`] and [`admin`] are the other listeners.
//! [`app`] is the chat app that a node serves. [`cli`] has the commands.

pub mod access;
pub mod address_secrets;
pub mod admin;
mod api_keys;
pub mod app;
pub mod audit;
mod backups;
mod ballast;
pub mod boot;
pub mod cli;
pub mod config;
mod disk_reserve;
mod disk_usage;
mod doctor;
pub mod edge_directory;
mod expired_report;
pub mod health;
pub mod http;
mod join_secret;
mod machine_load;
mod meta_version;
pub mod metrics;
pub mod node;
pub mod processor;
mod questions;
mod report;
pub mod roles;
pub mod search;
mod shared_round_trips;
pub mod survival;
mod traces;
