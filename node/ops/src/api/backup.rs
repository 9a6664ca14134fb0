//! Requests and answers about backups and the archive.
