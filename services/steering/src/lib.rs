//! Chooses the edges that a client should use: the nearest ones that have room. The DNS server
//! and `GET /v1/edges` give these edges to clients.
//!
//! No module does I/O or reads a clock.

mod choice;
mod directory;
mod load;
mod location;
mod network;
mod round_trips;

pub use choice::{Choice, Distances, Edge, Reason, choose};
pub use directory::{Chosen, Directory, Host, Steering};
pub use load::{Load, LoadError};
pub use location::{Database, DatabaseError, Location, LocationError};
pub use network::Network;
pub use round_trips::{Median, RoundTrips};
