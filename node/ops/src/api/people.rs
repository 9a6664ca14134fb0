//! Requests and answers about people, their sweeps and their erasure.
