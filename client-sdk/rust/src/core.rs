//! The protocol of the SDK, without I/O or a clock. Functions receive events
//! and the time, and return actions, so tests can try every order of events.

pub mod backoff;
pub(crate) mod call_summary;
pub(crate) mod encrypted_send;
pub(crate) mod guard;
pub(crate) mod incoming;
pub mod messages;
pub(crate) mod note_draft;
pub(crate) mod open_group;
pub mod outbox;
pub(crate) mod own;
pub(crate) mod packets;
pub(crate) mod polls;
pub(crate) mod reactions;
pub(crate) mod responses;
pub mod session;
pub(crate) mod stream_texts;
pub mod streams;
pub mod timeline;
pub(crate) mod versions;
pub(crate) mod view_pager;
