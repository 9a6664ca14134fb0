//! The request handlers, by subject. [`table`] leads from each request to its handler.

pub(crate) mod activation;
mod answer;
mod applicants;
mod arguments;
mod bans;
mod blocks;
mod bots;
mod calls;
mod changed_since;
mod commands;
mod contacts;
pub(crate) mod cost;
mod create;
pub(crate) mod cursors;
mod digest;
pub(crate) mod directory;
pub(crate) mod edges;
mod encrypted;
mod files;
pub(crate) mod groups;
mod heartbeat;
mod history;
mod invites;
mod keys;
mod last_messages;
mod meetings;
mod members;
mod messages;
mod notes;
pub(crate) mod opening;
mod packets;
pub(crate) mod people;
mod polls;
pub(crate) mod presence;
mod previews;
mod private;
mod profile;
mod push;
mod receipts;
mod reports;
mod responses;
mod scheduled;
mod screening;
mod send;
mod settings;
mod signals;
mod stickers;
mod streamed;
pub(crate) mod table;
mod threads;
mod watching;

use folkmoot_wire::proto::{Ok as Done, Outcome, outcome, server_frame};
use folkmoot_wire::{Code, Fault};

/// The answer to a request that changes rows and makes no entry.
pub(crate) fn ok_or_refusal(outcome: Outcome) -> Result<server_frame::Body, Fault> {
    match outcome.result {
        Some(outcome::Result::Rejected(rejected)) => {
            let code = Code::from_u32(rejected.code).unwrap_or(Code::Internal);
            let fault = Fault::new(code, rejected.detail);
            Err(fault.retry_after(rejected.retry_after_ms))
        }
        _ => Ok(server_frame::Body::Ok(Done {})),
    }
}
