//! `folkmoot-bench`: measures Folkmoot beside other systems on the same machine and in
//! the same run.
//!
//! | module | measures |
//! |---|---|
//! | [`all`] | every figure that has a target |
//! | [`compare`] | all systems, over many sizes and rates |
//! | [`floor`] | the minimum cost, with bare loops |
//! | [`path`] | commits and deliveries |
//! | [`failover`], [`split`] | pauses when a leader dies or a shard is split |
//! | [`fanout`], [`herd`], [`idle`] | many listeners, many clients that catch up, idle connections |
//! | [`counts`], [`cursors`], [`members`] | unread counts, read marks, large groups |
//! | [`upload`], [`download`] | a large file over a connection that breaks, and from another region |
//! | [`storm`] | a real channel at high speed, over several regions |
//! | [`parts`] | single parts of a node |
//! | [`scale`] | simulated clusters that are too large for one machine |
//!
//! [`crowd`] is the port for servers with many connections, [`peer`] the port for
//! servers that store messages. [`load`] generates load, [`machine`] measures its cost,
//! and [`child`] runs a measurement as a separate process.

mod all;
mod child;
mod cli;
mod compare;
mod counts;
mod crowd;
mod cursors;
mod download;
mod failover;
mod fanout;
mod flags;
mod floor;
mod herd;
mod idle;
mod load;
mod machine;
mod members;
mod parts;
mod path;
mod peer;
mod plot;
mod process;
mod progress;
mod push;
mod run;
mod scale;
mod split;
mod stats;
mod storm;
mod table;
mod upload;

fn main() -> std::process::ExitCode {
    cli::main()
}
