//! The Rust SDK as a library for Kotlin, Swift and Python.
//!
//! Applications do not use this crate. Each language has a thin layer over the
//! bindings that UniFFI generates from it. Most of each layer is generated too,
//! from the calls in `table.rs`.
//!
//! No `async` function and no callback crosses the border: there, a damaged
//! buffer aborts the process instead of raising an exception. The layer gives
//! each call a number and starts it with [`Bridge::call`]. One thread of the
//! layer waits in [`Bridge::next_news`] for the answers. If the application
//! cancels a call, the layer only forgets the number: a message is still sent.
//!
//! A stream of the application is a reader, which the layer reads with one call
//! after the other. Each answer has the changes since the last one, so a slow
//! screen skips states instead of queueing them.

mod bridge;
mod calls;
mod conversations;
mod datum;
mod failure;
mod feed;
mod feeds;
mod file_ids;
mod incoming;
mod lines;
mod mailbox;
mod options;
mod presence;
mod push;
mod readers;
mod records;
mod requests;
mod rows;
mod sending;
mod session;
mod shared;
mod source;
mod table;
mod timeline;
mod types;

pub use bridge::Bridge;

uniffi::setup_scaffolding!();
