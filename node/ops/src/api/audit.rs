//! Requests and answers about the audit log.
