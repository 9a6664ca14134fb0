//! Requests and answers about retention and legal holds.
