//! The rules of the chat, one file for each feature.
//!
//! A rule is a function over one [`Group`](crate::state::group::Group). It reads only stored data
//! and the command, and it checks everything before it writes: a refusal undoes nothing. When a
//! rule changes, [`supports`](crate::state::group::Group::supports) chooses between the old and
//! the new one, so that replicas of all builds agree.

pub(crate) mod access;
pub(crate) mod applicants;
pub(crate) mod application;
pub(crate) mod archive;
pub(crate) mod awaited_files;
pub(crate) mod balances;
pub(crate) mod blocks;
pub(crate) mod bots;
pub(crate) mod calls;
pub(crate) mod case_notices;
pub(crate) mod cases;
pub(crate) mod contacts;
pub(crate) mod content_types;
pub(crate) mod create;
pub(crate) mod credentials;
pub(crate) mod cut;
pub(crate) mod deletion;
pub(crate) mod devices;
pub(crate) mod encrypted;
pub(crate) mod encrypted_proposals;
pub(crate) mod erasure;
mod expired_marks;
pub(crate) mod features;
pub(crate) mod freeze;
mod grants;
pub(crate) mod group_key;
pub(crate) mod group_list;
pub(crate) mod history;
pub(crate) mod holds;
mod identities;
pub(crate) mod invites;
pub(crate) mod joins;
mod late_imports;
pub(crate) mod members;
pub(crate) mod messages;
pub(crate) mod migration;
pub(crate) mod names;
pub(crate) mod notes;
pub(crate) mod packets;
pub(crate) mod pairs;
pub(crate) mod person;
pub(crate) mod polls;
pub(crate) mod posting;
pub(crate) mod private;
pub(crate) mod profile;
pub(crate) mod push;
pub(crate) mod reactions;
mod record_cuts;
pub(crate) mod records;
pub(crate) mod rekeys;
pub(crate) mod roles;
pub(crate) mod row_commands;
pub(crate) mod rule_reports;
pub(crate) mod scheduled;
mod sessions;
pub(crate) mod settings;
pub(crate) mod signals;
pub(crate) mod slow;
pub(crate) mod stickers;
pub(crate) mod streamed;
pub(crate) mod sweeps;
pub(crate) mod takedown;
pub(crate) mod threads;
pub(crate) mod timers;
pub(crate) mod tombstones;
