//! `group export` and `user export`: write a group, or the data of a person, into a file.

use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use clap::Args;
use folkmoot_ops::AdminClient;
use folkmoot_packs::convert::skipped_in_export;
use serde_json::json;

use super::output::{json_lines, out, printable};
use super::views::{PERSON_HELP, person_path};

// The flags that all exports have.
#[derive(Args)]
#[group(skip)]
pub(super) struct Output {
    /// The ZIP archive to write
    #[arg(value_name = None)]
    file: PathBuf,
    /// Reason for the export, for the audit log
    #[arg(long, value_name = None)]
    reason: Option<String>,
}

/// Write the data of a person into a ZIP archive for that person
#[derive(Args)]
#[group(skip)]
pub(super) struct UserFlags {
    #[arg(value_name = None, help = PERSON_HELP)]
    person: String,
    /// Include other people's messages that the person can read
    #[arg(long)]
    conversations: bool,
    /// Has no effect
    #[arg(long = "all-groups", hide = true)]
    _all_groups: bool,
    #[command(flatten)]
    output: Output,
}

pub(super) async fn user(api: &AdminClient, flags: UserFlags) -> anyhow::Result<()> {
    let path = format!("{}/export", person_path(&flags.person));
    let conversations = if flags.conversations { "true" } else { "" };
    save(
        api,
        &path,
        &[("conversations", conversations)],
        &flags.output,
    )
    .await
}

/// Downloads an export into the output file. The file gets its name only when it is complete, and
/// only its owner can read it.
pub(super) async fn save(
    api: &AdminClient,
    path: &str,
    query: &[(&str, &str)],
    output: &Output,
) -> anyhow::Result<()> {
    let file = &output.file;
    if file.exists() {
        bail!(
            "{} exists: remove it, or choose another name",
            file.display()
        );
    }
    let folder = file
        .parent()
        .filter(|folder| !folder.as_os_str().is_empty());
    let cannot_write = || format!("cannot write {}", file.display());
    let mut part = tempfile::NamedTempFile::new_in(folder.unwrap_or(Path::new(".")))
        .with_context(cannot_write)?;
    let reason = [("reason", output.reason.as_deref().unwrap_or_default())];
    let query = [reason.as_slice(), query].concat();
    api.download(path, &query, &mut part).await?;
    let skipped = skipped_in_export(part.path())?;
    part.as_file().sync_all()?;
    part.persist(file).with_context(cannot_write)?;
    if api.json {
        return json_lines(&json!({ "file": file.to_string_lossy(), "skipped": skipped }));
    }
    out!("wrote {}", file.display())?;
    let mut lines = skipped.lines().into_iter();
    lines.try_for_each(|line| out!("left out: {}", printable(&line)))
}
