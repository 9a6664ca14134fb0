//! Requests and answers about groups, their logs, and imports.
