//! Requests and answers about the state of a node, and findings.
