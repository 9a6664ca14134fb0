//! Routes *signals*, the short-lived events of a group (counts, values and pieces of streamed
//! text), which are never stored. Also counts a group's *viewers*: the sessions that have it
//! active.
//!
//! Each group has a *hub*: a node of its home region, which every node [calculates](choose_hub) by
//! itself. Four times a second, each node sends what its senders have signalled to the hubs, and
//! each hub sends what it has received to the nodes with viewers, [one copy](next_hops) to each
//! other region. Every step merges the signals of a group, and takes all groups in one request.
//!
//! A signal goes to one hub, which sends it once to each node, and no node repeats a request. Nodes
//! that disagree about the hub therefore lose signals, but never count one twice.
//!
//! [`Exchange`] has all state, and does no I/O. The edge runs it, and reaches other nodes through
//! [`SignalPort`](folkmoot_ports::signals::SignalPort).

mod buffer;
mod exchange;
mod routes;
#[cfg(test)]
mod tests;
mod texts;
mod viewers;

pub use exchange::{Due, Exchange};
pub use routes::{choose_hub, next_hops};
