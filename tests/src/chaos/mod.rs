//! Chaos tests with real processes: the nodes of a [`layout`], each in its own
//! network, under faults of every kind, while real clients use them.
//!
//! [`enclosure`] creates the namespaces. A [`machine`] consists of a place in the
//! [`lab`], a [`disk`], a [`clock`] and a simulated [`wide`] area network; [`field`]
//! has all machines. [`people`], [`uploads`] and [`acts`] create the load, [`ledger`] and
//! [`listeners`] record it. [`faults`] plans from a seed, [`strike`] injects the
//! faults, [`judge`] checks the result, and [`report`] summarises it.

pub mod acts;
pub mod clock;
pub mod disk;
pub mod enclosure;
pub mod faults;
pub mod field;
pub mod judge;
pub mod lab;
pub mod layout;
pub mod ledger;
pub mod listeners;
pub mod machine;
pub mod options;
pub mod people;
pub mod progress;
pub mod recovery;
pub mod rejoin;
pub mod report;
pub mod rules;
pub mod run;
mod shell;
pub mod strike;
mod table;
pub mod targets;
pub mod upgrade;
pub mod uploads;
pub mod wide;
