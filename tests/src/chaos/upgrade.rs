//! A rolling restart with another binary.
//!
//! Without a second build, this is a copy in which the version string is replaced by
//! one of the same length; `--version` must report it. Where the compiler stored the
//! version in instructions, as for the node's status, the old version remains.

use std::collections::BTreeSet;
use std::fs;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::{Context, bail};
use folkmoot_wire::version::APPLY;
use serde_json::Value;
use tokio::time::{Instant, sleep};

use super::field::{Field, PATIENCE};
use super::machine::Machine;
use super::rejoin;

/// The version of this build.
const VERSION: &str = env!("CARGO_PKG_VERSION");
const LOOK: Duration = Duration::from_millis(250);

/// Restarts all nodes, each after the one before it serves again.
///
/// # Errors
/// If a node does not stop or start as it should, or the shards keep older rules after an upgrade.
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
    if field.upgrades {
        wait_for_apply_version(field).await?;
        notes.push(format!("apply version {APPLY}"));
    }
    Ok(notes.join("; "))
}

/// Waits until all replicas of all shards follow the rules of this build.
async fn wait_for_apply_version(field: &Field) -> anyhow::Result<()> {
    let end = Instant::now() + PATIENCE;
    loop {
        let checked = check_nodes(field).await;
        if checked.is_ok() || Instant::now() >= end {
            return checked
                .with_context(|| format!("the cluster has not reached apply version {APPLY}"));
        }
        sleep(LOOK).await;
    }
}

async fn check_nodes(field: &Field) -> anyhow::Result<()> {
    let mut answers = Vec::new();
    for machine in &field.machines {
        let api = machine.place()?.api;
        answers.push((machine.name(), api.get("/v1/shards").await?));
    }
    check_apply_versions(&answers)
}

/// `answers`: the name of each node, and its list of the shards.
fn check_apply_versions(answers: &[(&str, Value)]) -> anyhow::Result<()> {
    let (mut listed, mut raised) = (BTreeSet::new(), BTreeSet::new());
    for (name, answer) in answers {
        for shard in answer["shards"].as_array().context("no list of shards")? {
            let id = shard["shard"].as_u64().context("a shard has no number")?;
            listed.insert(id);
            // This node has no replica.
            if shard["applied"] == 0 {
                continue;
            }
            let version = &shard["apply_version"];
            if version.as_u64() < Some(u64::from(APPLY)) {
                bail!("shard {id} has version {version} on {name}");
            }
            raised.insert(id);
        }
    }
    if let Some(id) = listed.difference(&raised).next() {
        bail!("no node has a replica of shard {id}");
    }
    Ok(())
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
    use serde_json::json;

    use super::*;

    #[test]
    fn each_replica_must_have_the_new_apply_version() {
        let node = |applied: u64, version: u32| {
            let shard = json!({ "shard": 1, "applied": applied, "apply_version": version });
            ("eu-1", json!({ "shards": [shard] }))
        };
        assert!(check_apply_versions(&[node(9, APPLY), node(0, 0)]).is_ok());
        assert!(check_apply_versions(&[node(9, APPLY), node(8, APPLY - 1)]).is_err());
        assert!(check_apply_versions(&[node(0, 0)]).is_err());
    }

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
