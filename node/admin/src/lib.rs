//! What a node answers over HTTP.
//!
//! [`http`] serves the clients' port, with the chat app of [`app`]. [`admin`] is the API of the commands
//! and the console; the other modules gather what it reports.

pub mod access;
pub mod admin;
pub mod api_keys;
pub mod app;
pub mod development_key;
mod doctor;
mod expired_report;
mod findings;
pub mod health;
pub mod http;
mod local_only;
pub mod metrics;
pub mod report;
mod routing;
mod survey;
mod words;

#[cfg(test)]
#[path = "../../../scripts/reference/page.rs"]
mod reference_page;
