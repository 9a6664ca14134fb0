//! `folkmoot-bench`: measures Folkmoot beside other systems on the same machine and in
//! the same run.
//!
//! | module | measures |
//! |---|---|
//! | [`all`] | every figure that has a target |
//! | [`path`] | commits and deliveries |
//! | [`failover`], [`split`] | pauses when a leader dies or a shard is split |
//! | [`fanout`], [`idle`] | many listeners, many busy groups, idle connections |
//! | [`room`] | a large group whose viewers do what the app does, or only watch and tap hearts |
//! | [`counts`], [`cursors`], [`members`] | unread counts, read marks, large groups |
//! | [`groups`] | the memory of nodes beside very many groups |
//! | [`expiry`] | commits while gigabytes of messages expire |
//! | [`download`] | a large file from another region |
//! | [`upload`] | what the replicas of a file cost |
//! | [`calls`] | the forwarder of calls, and commits beside it |
//! | [`push`] | notifications to a large group |
//! | [`storm`] | a real channel at high speed, over several regions |
//! | [`local_store`] | the local store of a client |
//! | [`costs`] | the processor time of each part of a message, and of a sign-in |
//! | [`search_index`] | the size and the speed of the search index |
//! | [`scale`] | simulated clusters that are too large for one machine |
//!
//! [`crowd`] is the port for servers with many connections, [`peer`] the port for
//! servers that store messages. [`load`] generates load, [`machine`] measures its cost,
//! and [`child`] runs a measurement as a separate process.

mod all;
mod calls;
mod child;
mod cli;
mod costs;
mod counts;
mod crowd;
mod cursors;
mod download;
mod expiry;
mod failover;
mod fanout;
mod flags;
mod groups;
mod idle;
mod load;
mod local_store;
mod machine;
mod members;
mod path;
mod peer;
mod plot;
mod process;
mod progress;
mod push;
mod room;
mod run;
mod scale;
mod search_index;
mod split;
mod stats;
mod storm;
mod table;
mod upload;

/// As in the node. It uses huge pages, without which a large crowd is slower than its server.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> std::process::ExitCode {
    cli::main()
}
