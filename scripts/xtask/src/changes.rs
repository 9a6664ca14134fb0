//! Which files of a checkout have changed.

use std::path::Path;
use std::process::Command;

use anyhow::{Context, Result, bail};

/// The files that changed since the checkout left `base`, also uncommitted, untracked and deleted
/// ones. A renamed file has both its paths.
///
/// # Errors
/// When git is missing, or knows no common history with `base`.
pub fn since(root: &Path, base: &str) -> Result<Vec<String>> {
    let fork = git(root, &["merge-base", "--end-of-options", base, "HEAD"])?;
    let tracked = git(
        root,
        &[
            "diff",
            "-z",
            "--name-only",
            "--no-renames",
            fork.trim(),
            "--",
        ],
    )?;
    let untracked = git(root, &["ls-files", "-z", "--others", "--exclude-standard"])?;
    let paths = tracked + &untracked;
    Ok(paths.split_terminator('\0').map(str::to_owned).collect())
}

fn git(root: &Path, args: &[&str]) -> Result<String> {
    let mut git = Command::new("git");
    // In a hook of git, these would replace `root`.
    for name in ["GIT_DIR", "GIT_WORK_TREE", "GIT_INDEX_FILE"] {
        git.env_remove(name);
    }
    let output = git.current_dir(root).args(args).output();
    let output = output.context("git does not start")?;
    if !output.status.success() {
        let error = String::from_utf8_lossy(&output.stderr);
        bail!("{}", error.lines().next().unwrap_or("no common history"));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

#[cfg(test)]
mod tests {
    use std::fs;

    use super::*;

    #[test]
    fn every_kind_of_change_is_found() {
        let folder = tempfile::tempdir().unwrap();
        let root = folder.path();
        let run = |line: &str| git(root, &Vec::from_iter(line.split(' '))).unwrap();
        let commit = "-c user.name=test -c user.email= -c commit.gpgsign=false commit -am test";
        run("init --initial-branch main");
        for name in ["same", "edited", "deleted", "old"] {
            fs::write(root.join(name), name).unwrap();
        }
        run("add .");
        run(commit);
        run("switch --create feature");
        run("mv old renamed");
        run(commit);
        fs::remove_file(root.join("deleted")).unwrap();
        fs::write(root.join("edited"), "more").unwrap();
        fs::write(root.join("a nëw one"), "").unwrap();
        assert_eq!(
            since(root, "main").unwrap(),
            ["deleted", "edited", "old", "renamed", "a nëw one"]
        );

        run("branch --delete main");
        assert!(since(root, "main").is_err());
    }
}
