//! Finds messages by their words. The index finds, and the log answers: the index stores no text,
//! and a node reads each hit as it reads history. `docs/design/search.md` explains the design.
//!
//! A module uses only the modules below it in this list:
//!
//! - `node_search`: starts the search on a node, and connects it to the cluster
//! - `service`: asks the indexing nodes for a reader, and merges their hits
//! - `answer`: searches the index of this node for another one
//! - `nodes`: which nodes index a shard
//! - `indexer`: the thread that keeps the index of this node, rebuilds it, and replaces a damaged one
//! - `feed`: brings an index up to date with the store
//! - `index`: the files of an index
//! - `query`: what a user searches for
//! - `document`, `position`: what the index has of a message

mod answer;
mod document;
mod feed;
mod index;
mod indexer;
mod node_search;
mod nodes;
mod position;
mod query;
mod service;

pub use answer::LocalSearch;
pub use feed::Area;
pub use indexer::{Changes, IndexOptions, IndexState, IndexStatus, Indexer};
pub use node_search::{INDEX, IndexRequest, NodeSearch, SearchOptions};
pub use nodes::{Nodes, indexing_nodes};
pub use service::ClusterSearch;
