//! Requests and answers about keys and join tokens.
