//! Requests and answers about dry runs.
