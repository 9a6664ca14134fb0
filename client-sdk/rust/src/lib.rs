//! The Rust SDK of Folkmoot.
//!
//! ```no_run
//! # async fn run() -> folkmoot_client::Result<()> {
//! use folkmoot_client::Client;
//!
//! let client = Client::builder()
//!     .cluster("chat.example.org")
//!     .token("...")
//!     .connect()
//!     .await?;
//! let group = client.group("g000000000000000000000000".parse().expect("an id"));
//! group.send("hello").await?;
//! let mut view = group.view().await?;
//! loop {
//!     for message in view.messages() {
//!         println!("{}: {}", message.nick(), message.text.as_deref().unwrap_or("…"));
//!     }
//!     if view.next().await.is_none() {
//!         break;
//!     }
//! }
//! # Ok(()) }
//! ```
//!
//! The client keeps a session over QUIC or WebSocket and replaces it when it
//! ends. It sends each message until the message is committed, and each one
//! gets into the log at most once. With a [`FileStore`] this also holds when
//! the application restarts. With a `SqliteStore` (feature `sqlite`), everything
//! that the user has seen can also be read and searched without a connection.
//!
//! An application that shows a conversation reads a [`View`]: the messages as
//! users see them, with edits and recalls applied. A bot reads [`Client::incoming`]: the new
//! messages of all its groups. [`Group::entries`] is the log itself: every entry exactly once and in
//! order. The chain proves each entry.
//!
//! Inside, [`core`] has the protocol without I/O, an engine combines its parts,
//! and one task per client does the I/O.

mod answer;
mod app_data;
mod badge;
mod bots;
mod builder;
mod calls;
mod cdn;
mod client;
mod commands;
mod contacts;
mod conversation_query;
mod conversations;
pub mod core;
mod deleted_groups;
mod directory;
mod driver;
#[cfg(feature = "encryption")]
mod encryption;
mod engine;
mod entry;
mod error;
mod event;
mod expiry;
mod faces;
mod feed;
mod file_requests;
mod files;
mod group;
mod history;
mod incoming;
mod invites;
#[cfg(feature = "encryption")]
mod keyring;
mod keys;
mod lifecycle;
mod meetings;
mod message;
mod moderation;
mod moderator_notices;
mod mutex;
mod note_claims;
mod notes;
mod open_groups;
mod opening;
mod own;
mod own_state;
mod packets;
mod pages;
mod people;
mod polls;
mod post;
mod presence;
mod previews;
mod push;
mod push_key;
mod readers;
mod receipt;
mod reports;
mod responses;
mod rings;
mod rooms;
mod scheduled;
mod search;
mod searchable;
mod settings;
mod shared;
mod signals;
mod stickers;
mod store;
mod stream_writer;
#[cfg(test)]
mod tests;
mod threads;
mod token;
mod unreadable;
mod unsent;
mod view;
mod watching;

pub use app_data::AppData;
pub use badge::badge;
pub use bots::{SlashCommand, Webhook};
pub use builder::ClientBuilder;
pub use calls::{decode_from_forwarder, encode_for_forwarder};
pub use client::Client;
pub use contacts::{Contact, Contacts, GroupInvitation, Relation};
pub use conversation_query::{
    ConversationFilter, ConversationPage, ConversationQuery, MissingConversations, UnreadTotal,
};
pub use conversations::{Conversation, Conversations, OtherMember};
pub use core::backoff::Backoff;
pub use core::call_summary::CallSummary;
pub use core::incoming::{Gap, IncomingStart, Position};
pub use core::messages::{Change, Message};
pub use core::packets::RedPacket;
pub use core::polls::{Poll, PollOption};
pub use core::reactions::Reaction;
pub use core::timeline::{Point, Start};
#[cfg(feature = "encryption")]
pub use encryption::{Encryption, KeyUpdates};
pub use entry::Entry;
pub use error::{ClientError, Result};
pub use event::{Event, Events, Presence, TentativeEntry};
pub use faces::{Face, FaceChanges};
pub use feed::Entries;
pub use files::{Download, Upload};
pub use group::{Group, NewGroup, Range};
pub use history::MessagePage;
pub use incoming::{
    Answered, Arrival, Incoming, IncomingMessage, IncomingOptions, PositionFiles, Positions,
};
pub use invites::{Applicant, Invitation, JoinRefusal, Joined, Link, NewLink, Preview};
#[cfg(feature = "encryption")]
pub use keyring::values::{
    KeyAccess, KeyChange, KeyChangeKind, KeyDevice, KeyState, KeyStatus, SafetyNumber,
};
pub use meetings::{Attendee, Meeting, Place};
pub use message::SendOptions;
pub use moderator_notices::{ModeratorNotice, ModeratorNotices};
pub use notes::{Note, NoteSummary, NoteVersion};
pub use own_state::Notice;
pub use packets::Packet;
pub use people::{Card, Details, People};
pub use polls::NewPoll;
pub use post::Post;
pub use push::PushDevice;
pub use push_key::{OpenedPush, PushClearing, PushKey, PushNotification, PushedCall};
pub use receipt::{Receipt, Sent};
pub use reports::Report;
pub use responses::Replies;
pub use rings::{Ring, Rings};
pub use scheduled::Scheduled;
pub use search::{Hit, Search, SearchPage};
pub use settings::{GroupSettings, Rules, Settings};
pub use signals::{SignalBatch, SignalValue, Signals};
#[cfg(feature = "sqlite")]
pub use store::SqliteStore;
pub use store::{
    Archive, Claim, FileStore, Identity, KeyStore, LocalStore, MemoryStore, Record, Saved,
    SavedMessage, StoreError, Subject,
};
pub use stream_writer::StreamWriter;
pub use threads::Inbox;
pub use token::{TokenError, TokenProvider};
pub use unreadable::{SignedWith, Unreadable};
pub use unsent::Unsent;
pub use view::View;

pub use folkmoot_transport::{Carrier, Dial, Fingerprint, TransportError, Trust};
pub use folkmoot_wire::limits::PHONE_KEEP_ALIVE;
pub use folkmoot_wire::proto::Streaming;
pub use folkmoot_wire::{
    ClientMsgId, Code, DeviceId, Fault, GroupId, MessageId, NodeId, UserId, proto,
};
