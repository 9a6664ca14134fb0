//! Backups of a cluster, and their restore.
