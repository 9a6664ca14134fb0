//! The requests and responses of the admin API. The handlers, the commands, the OpenAPI document,
//! the reference and the console's types all come from these.
//!
//! Commands also talk to nodes of the last release, so a field which that release lacks is an
//! `Option`. A type's name is also its name in the OpenAPI document, so it must be unique across
//! these modules.

pub mod backup;
pub mod cases;
pub mod common;
pub mod connections;
pub mod groups;
pub mod keys;
pub mod nodes;
pub mod overviews;
pub mod people;
pub mod plans;
pub mod providers;
pub mod push_templates;
pub mod residency;
pub mod retention;
pub mod rights;
pub mod roles;
pub mod session;
pub mod shared_config;
pub mod status;
pub mod team;
pub mod words;

pub use folkmoot_audit::api as audit;
