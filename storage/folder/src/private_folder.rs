//! Keeps the other users of a machine out of a folder. A umask would do that too, but would also
//! affect backups, which are encrypted and which another user may have to copy.

use std::fs::{self, DirBuilder, Permissions};
use std::io;
use std::os::unix::fs::{DirBuilderExt, PermissionsExt};
use std::path::Path;

/// Creates a folder that only its owner may enter. If it exists and everybody can read it,
/// restricts its permissions.
///
/// # Errors
/// When the folder cannot be created. A folder whose permissions cannot be changed, such as the
/// root of a volume, stays as it is.
pub fn create(path: &Path) -> io::Result<()> {
    path.parent().map_or(Ok(()), fs::create_dir_all)?;
    DirBuilder::new().recursive(true).mode(0o700).create(path)?;
    if let Some(mode) = restricted_mode(fs::metadata(path)?.permissions().mode() & 0o7777) {
        let _ = fs::set_permissions(path, Permissions::from_mode(mode));
    }
    Ok(())
}

/// Returns `mode` without the permissions of others. Also removes those of the group, unless the
/// group may write. Returns `None` if the mode should stay, because an operator seems to have
/// chosen it: others have either no permissions or write permission.
fn restricted_mode(mode: u32) -> Option<u32> {
    let is_chosen = mode & 0o007 == 0 || mode & 0o002 != 0;
    let taken = if mode & 0o020 == 0 { 0o077 } else { 0o007 };
    (!is_chosen).then_some(mode & !taken)
}

#[cfg(test)]
mod tests;
