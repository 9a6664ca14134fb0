//! Groups and people as files: export, and import from other chats.
//!
//! A *pack* is a ZIP archive with people, groups and their messages. The command on the operator's
//! machine [converts](convert) every archive into a pack, so a node reads only this format.
//! Imports and exports block, and each runs on a thread of its own.

mod archive;
pub mod convert;
mod export;
mod format;
mod import;
mod json;
mod packs;
mod report;
mod services;
mod zip_output;

pub use export::PersonOptions;
pub use packs::{ImportStatus, Packs};
pub use report::{GroupReport, PersonReport, Report, Skipped};
pub use services::Services;
