//! Requests and answers about roles.
