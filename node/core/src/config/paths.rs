//! Paths in the configuration and on the command line.

use std::path::{Path, PathBuf};

/// Replaces `~` at the beginning by the home folder. The shell does this in `--data ~/x`, but not
/// in `--data=~/x`, and nothing does it in files and container settings.
#[must_use]
pub fn expand_home(text: &str) -> PathBuf {
    let rest = match text {
        "~" => Some(""),
        _ => text.strip_prefix("~/"),
    };
    let home = std::env::home_dir().filter(|home| !home.as_os_str().is_empty());
    match (rest, home) {
        (Some(rest), Some(home)) if !exists_literally(text) => home.join(rest),
        _ => PathBuf::from(text),
    }
}

/// The path that a configuration file in `folder` names. A relative path begins at this folder, so
/// that it does not depend on the working folder.
pub(super) fn in_file(text: &str, folder: &Path) -> PathBuf {
    let path = expand_home(text);
    let from_folder = folder.join(&path);
    if path.is_relative() && exists_literally(text) && !from_folder.exists() {
        return path;
    }
    from_folder
}

/// Whether this path exists, taken literally from the working folder. Such a path is preferred, so
/// that a node that was started there keeps its data.
fn exists_literally(text: &str) -> bool {
    Path::new(text).exists()
}
