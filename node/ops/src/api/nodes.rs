//! Requests and answers about nodes, regions, shards and the CA.
