//! A rolling restart with another binary.
//!
//! Without a second build, this is a copy in which the version string is replaced by
//! one of the same length; `--version` must report it. Where the compiler stored the
//! version in instructions, as for the node's status, the old version remains.

use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;

use anyhow::{Context, bail};

use super::field::{Field, PATIENCE};
use super::machine::Machine;
use super::rejoin;

/// The version of this build.
const VERSION: &str = env!("CARGO_PKG_VERSION");

/// Restarts all nodes, each after the one before it serves again.
///
/// # Errors
/// If a node does not stop or start as it should.
pub async fn roll(field: &Field) -> anyhow::Result<String> {
    let now = field.binary();
    let next = field.change_binary();
    let mut notes = vec![format!("{} to {}", version(&now)?, version(&next)?)];
    for machine in &field.machines {
        match restart(machine, &next).await {
            // The node has only now read the bytes that an earlier fault changed.
            Err(_) if machine.gave_up() => notes.extend(rejoin::late(field).await?),
            restarted => restarted?,
        }
    }
    Ok(notes.join("; "))
}

async fn restart(machine: &Machine, next: &Path) -> anyhow::Result<()> {
    let status = machine.stop().await?;
    if !status.success() {
        bail!(
            "{} ended with {status}: {}",
            machine.name(),
            machine.last_words()
        );
    }
    machine.start(next, &[])?;
    machine.becomes_ready(PATIENCE).await?;
    let runs = machine.runs()?;
    if runs != next.canonicalize()? {
        bail!("{} runs {}", machine.name(), runs.display());
    }
    Ok(())
}

/// The version that a binary reports.
///
/// # Errors
/// If it does not run.
pub fn version(binary: &Path) -> anyhow::Result<String> {
    let output = Command::new(binary).arg("--version").output();
    let output = output.with_context(|| binary.display().to_string())?;
    let text = String::from_utf8_lossy(&output.stdout);
    let version = text.split_whitespace().last().context("no version")?;
    Ok(version.to_owned())
}

/// Creates a copy that reports another version.
///
/// # Errors
/// If the copy still reports the old one.
pub fn changed_copy(binary: &Path, to: PathBuf) -> anyhow::Result<PathBuf> {
    let other = another(VERSION)?;
    let mut bytes = fs::read(binary).with_context(|| binary.display().to_string())?;
    replace(&mut bytes, VERSION.as_bytes(), other.as_bytes());
    fs::write(&to, bytes)?;
    fs::set_permissions(&to, fs::Permissions::from_mode(0o755))?;
    let says = version(&to)?;
    if says != other {
        bail!("the changed copy says that it is {says}: name a second build with --next");
    }
    Ok(to)
}

/// Another version of the same length.
fn another(version: &str) -> anyhow::Result<String> {
    let (rest, last) = version.split_at(version.len() - 1);
    let digit: u32 = last
        .parse()
        .context("the version does not end in a digit")?;
    Ok(format!("{rest}{}", (digit + 1) % 10))
}

/// Replaces `from` wherever it is. The linker packs texts without a gap, so what
/// is next to the version can be a digit or a dot of another text.
fn replace(bytes: &mut [u8], from: &[u8], to: &[u8]) {
    let mut at = 0;
    while let Some(found) = memchr::memmem::find(&bytes[at..], from) {
        let start = at + found;
        at = start + from.len();
        bytes[start..at].copy_from_slice(to);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_version_is_replaced_whatever_is_next_to_it() {
        let mut bytes = *b"dns10.1.0127.0.0.1 end.0.1.0";
        replace(&mut bytes, b"0.1.0", b"0.1.1");
        assert_eq!(&bytes, b"dns10.1.1127.0.0.1 end.0.1.1");
    }

    #[test]
    fn another_version_has_the_same_length() {
        assert_eq!(another("0.1.0").expect("a version"), "0.1.1");
        assert_eq!(another("0.1.9").expect("a version"), "0.1.0");
        assert!(another("0.1.x").is_err());
    }
}
