//! The limit of open files. Each connected client counts as one.

use anyhow::Context;
use rustix::process::{Resource, getrlimit, setrlimit};

/// Raises the limit for this process and its children as far as the system allows.
///
/// # Errors
/// When the system refuses the new limit.
pub fn raise() -> anyhow::Result<()> {
    let mut limit = getrlimit(Resource::Nofile);
    limit.current = limit.maximum;
    setrlimit(Resource::Nofile, limit).context("raising the limit of open files")
}
