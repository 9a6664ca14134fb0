//! The keys of encrypted conversations, for all SDKs: see `docs/design/encryption.md`.
//!
//! This crate decides; an SDK stores and sends. [`Device::refresh`] keeps the user's own keys in
//! order, and [`Conversation::next`] those of a conversation. Nothing here does I/O, reads a clock
//! or draws random numbers, so one seed gives one result.

#[cfg(any(test, target_arch = "wasm32"))]
mod calls;
mod codec;
mod contacts;
mod conversation;
mod copies;
mod credential;
mod crypto;
mod device;
mod error;
mod list;
mod mls;
mod own;
mod recovery;
mod sealing;
mod steps;
mod suite;
#[cfg(test)]
mod tests;

pub use codec::{Id, Key};
pub use contacts::Signer;
pub use conversation::{Conversation, GroupKey};
pub use copies::KeyCopy;
pub use credential::Leaf;
pub use crypto::key_check;
pub use device::{
    About, Contact, Created, Device, Link, OwnDevice, Refreshed, Seen, Standing, Status, read_link,
};
pub use error::Error;
pub use own::{Rows, Write};
pub use sealing::{
    Header, Opened, PIECE, PIECE_OVERHEAD, Sealed, open_piece, open_reaction, seal_piece,
    seal_reaction,
};
pub use steps::{Change, ChangeKind, Commit, Listed, Next, Rekey, Step, View};
