//! The command line.

use std::ffi::OsString;
use std::process::ExitCode;

use clap::{Parser, Subcommand};

use crate::crowd::{FloorOptions, serve_floor};
use crate::fanout::growth::{self, Many};
use crate::{
    all, calls, costs, counts, cursors, download, expiry, failover, fanout, groups, idle,
    local_store, members, path, process, push, room, scale, search_index, split, storm, upload,
};

/// Measures Folkmoot, and other systems on the same machine
#[derive(Debug, Parser)]
#[command(name = "folkmoot-bench", version)]
struct Arguments {
    #[command(subcommand)]
    what: What,
}

#[derive(Debug, Subcommand)]
enum What {
    /// Measure every figure that has a target, in one run
    All(all::Options),
    /// Measure the path of a message: the delays until commit and delivery, and the
    /// highest committed rate; beside JetStream and Redis Streams
    Path(path::Options),
    /// Kill the leader of a group under load: measure the pause, and count lost and
    /// duplicated messages; beside JetStream
    Failover(failover::Options),
    /// Split a shard under load: measure the pause of its groups, and count lost and
    /// duplicated messages
    Split(split::Options),
    /// Measure the cost of sending one user's messages to many listeners; beside Redis,
    /// NATS and Bun, and beside bare loops that write the same bytes
    Fanout(fanout::Options),
    /// Measure the cost of a delivery to 100,000 listeners in one group; beside 1,000
    Listeners(growth::Options),
    /// Measure the cost of a message while 100,000 groups are busy; beside 1,000
    BusyGroups(growth::Options),
    /// Measure a large group whose viewers do what the app does: their arrival, the chat, and a
    /// restart of the node; beside viewers that only listen. Or visitors who watch it, and tap hearts
    Room(room::Options),
    /// Measure how long the unread counts of a thousand groups take
    Counts(counts::Options),
    /// Measure read marks: how many an edge accepts, and what it sends to the group's
    /// home
    Cursors(cursors::Options),
    /// Measure a group of up to a million members: joins per second, member lists, disk
    /// space
    Members(members::Options),
    /// Create a hundred thousand groups on one node, and measure the memory of all nodes
    Groups(groups::Options),
    /// Measure how long commits take while gigabytes of messages expire at once
    Expiry(expiry::Options),
    /// Measure a call: the cost of a forwarded packet, the wait for the first picture, and the
    /// delay of commits while calls send all that they may
    Calls(calls::Options),
    /// Measure one message to a large group whose members get push notifications
    Push(push::Options),
    /// Replay days of a real channel, a thousand times as fast, to thousands of
    /// listeners in three regions, and check that all receive one order
    Storm(storm::Options),
    /// Measure the memory of idle connections; beside the same systems
    Connections(idle::Options),
    /// Read a large file through a node in another region, for the first time and from
    /// its cache; beside the speed of the link between the regions
    Download(download::Options),
    /// Upload files to a lone node and to three nodes, which each keep a replica
    Upload(upload::Options),
    /// Measure how long a user waits for conversations and a timeline from
    /// the client's local store
    LocalStore(local_store::Options),
    /// Measure the processor time of each part of a message and of a sign-in, for
    /// `scale --plan`
    Costs(costs::Options),
    /// Measure how large the search index of IRC logs is, and how fast one core builds it
    SearchIndex(search_index::Options),
    /// Simulate clusters of up to a thousand nodes and a group of a million members
    /// with the product's own code: costs and limits
    Scale(scale::Options),
    /// Become the bare loop that the other systems are compared with
    #[command(hide = true)]
    AsFloor(FloorOptions),
    /// Pin this process to a core and become a server that ends with its parent
    #[command(hide = true)]
    AsServer {
        #[arg(long)]
        core: Option<usize>,
        #[arg(long)]
        parent: u32,
        #[arg(last = true, required = true)]
        command: Vec<OsString>,
    },
}

/// Runs the command of this process.
pub(crate) fn main() -> ExitCode {
    folkmoot_outgoing::install_crypto_provider();
    let done = match Arguments::parse().what {
        What::All(options) => all::run(&options),
        What::Path(options) => path::run(options),
        What::Failover(options) => failover::run(&options),
        What::Split(options) => split::run(&options),
        What::Fanout(options) => fanout::run(&options),
        What::Listeners(options) => growth::run(Many::Listeners, &options),
        What::BusyGroups(options) => growth::run(Many::Groups, &options),
        What::Room(options) => room::run(&options),
        What::Counts(options) => counts::run(&options),
        What::Cursors(options) => cursors::run(&options),
        What::Members(options) => members::run(&options),
        What::Groups(options) => groups::run(&options),
        What::Expiry(options) => expiry::run(&options),
        What::Calls(options) => calls::run(&options),
        What::Push(options) => push::run(&options),
        What::Storm(options) => storm::run(&options),
        What::Connections(options) => idle::run(&options),
        What::Download(options) => download::run(&options),
        What::Upload(options) => upload::run(&options),
        What::AsFloor(options) => serve_floor(&options),
        What::LocalStore(options) => local_store::run(&options),
        What::Costs(options) => costs::run(&options),
        What::SearchIndex(options) => search_index::run(&options),
        What::Scale(options) => scale::run(&options),
        What::AsServer {
            core,
            parent,
            command,
        } => Err(process::become_server(core, parent, &command)),
    };
    match done {
        Ok(()) => ExitCode::SUCCESS,
        Err(error) => {
            eprintln!("folkmoot-bench: {error:#}");
            ExitCode::FAILURE
        }
    }
}
