//! The routes behind the pages of the console. Each responds within seconds, even in a region that
//! is cut off, and lists in `unreached` what is missing from its response.

pub(super) mod cases;
pub(super) mod connections;
pub(super) mod groups;
mod lookup;
pub(super) mod map;
mod notifications;
pub(super) mod now;
pub(super) mod people;
pub(super) mod person_access;
mod plans;
pub(super) mod previews;
mod search;
pub(super) mod storage;
pub(super) mod sweeps;
pub(super) mod team;
pub(super) mod words;
