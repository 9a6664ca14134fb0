//! A cluster of three regions in one thread and virtual time: the real node above its
//! ports, the real Rust SDK, and simulated networks, disks and clocks. One seed always
//! gives the same history.
//!
//! | file | content |
//! |---|---|
//! | [`plan`] | the plan of a seed: the cluster's shape, its people, the faults |
//! | [`draw`] | random numbers from a seed, one stream per purpose |
//! | [`net`], [`weather`], [`disk`], [`clock`] | the ports |
//! | [`machine`], [`world`] | nodes that are founded, joined, crashed and started |
//! | [`person`], [`workload`], [`moderation`], [`raw`] | clients, and their actions |
//! | [`expiring`], [`moderated`] | operators with limits, holds, word lists and erasures |
//! | `audience` | members, watchers and outsiders who send signals |
//! | `encrypted`, [`diary`] | the people and checks of the histories with encrypted conversations |
//! | [`calls`] | the people and forwarders of the histories with calls |
//! | [`bucket`], [`archiving`] | the bucket, the writers and the readers of the histories with an archive |
//! | [`faults`], [`schedule`], [`suffering`], [`lies`] | the faults, their times, and their effects |
//! | [`oracle`] | the observers; among them [`book`]: requests and answers, [`talk`]: network traffic |
//! | [`quiet`] | waits for the end of everything under way |
//! | [`sometimes`] | counts whether each fault and state occurred |
//! | [`invariants`] | the invariants, one file each |
//! | [`trace`] | a hash of every delivery and every write |
//! | [`run`], [`report`], [`failure`] | one history, many histories, and their reports |
//!
//! Two runs of a seed must not differ, so nothing in here may use a clock except
//! tokio's, randomness except [`draw`]'s, or a map without an order.

pub mod archiving;
mod audience;
pub mod book;
pub mod bucket;
pub mod calls;
pub mod clock;
mod counted;
pub mod diary;
pub mod disk;
pub mod draw;
mod encrypted;
pub mod expiring;
pub mod failure;
pub mod faults;
pub mod findings;
mod friends;
pub mod invariants;
pub mod lanes;
pub mod lies;
pub mod links;
pub mod local;
pub mod machine;
pub mod moderated;
pub mod moderation;
#[cfg(folkmoot_mutants)]
pub mod mutants;
pub mod net;
pub mod operator;
mod oracle;
mod own;
pub mod person;
pub mod plan;
pub mod present;
pub mod quiet;
pub mod raw;
pub mod reader;
pub mod report;
pub mod run;
pub mod schedule;
pub mod shown;
pub mod sometimes;
pub mod suffering;
pub mod talk;
pub mod texts;
mod threads;
pub mod topics;
pub mod trace;
pub mod weather;
pub mod workload;
pub mod world;
