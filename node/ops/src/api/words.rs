//! Requests and answers about word lists and the check.
