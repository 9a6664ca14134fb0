//! `group export` and `user export`: write a group, or the data of a person, into a file.

use std::path::{Path, PathBuf};

use anyhow::{Context, bail};
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use folkmoot_ops::{AdminClient, find_group};
use folkmoot_packs::convert::skipped_in_export;
use serde_json::json;

use super::groups;
use super::output::{json_lines, out, printable};
use super::views::{person, person_path, text};

pub(super) fn with_file(command: Command) -> Command {
    let file = Arg::new("file")
        .required(true)
        .value_parser(value_parser!(PathBuf));
    let reason = Arg::new("reason").long("reason");
    command
        .arg(file.help("The ZIP archive to write"))
        .arg(reason.help("Why you need it, for the audit log"))
}

pub(super) fn group_command() -> Command {
    let about = "Write a group with its members, messages and files into a pack";
    with_file(Command::new("export").about(about).arg(groups::name()))
}

pub(super) fn user_command() -> Command {
    let flag = |name: &'static str, help: &'static str| {
        Arg::new(name)
            .long(name)
            .action(ArgAction::SetTrue)
            .help(help)
    };
    let export = Command::new("export")
        .about("Write the data of a person into a ZIP archive for that person")
        .arg(person())
        .arg(flag(
            "conversations",
            "Add what others wrote and the person can read",
        ))
        .arg(flag("all-groups", "Has no effect").hide(true));
    with_file(export)
}

pub(super) async fn group(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let group = find_group(api, text(args, "group")).await?;
    let query = [("reason", text(args, "reason"))];
    save(api, &format!("/v1/groups/{group}/export"), &query, args).await
}

pub(super) async fn user(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let flag = |name| if args.get_flag(name) { "true" } else { "" };
    let query = [
        ("reason", text(args, "reason")),
        ("conversations", flag("conversations")),
    ];
    save(api, &format!("{}/export", person_path(args)), &query, args).await
}

/// The file gets its name only when it is complete, and only its owner can read it.
pub(super) async fn save(
    api: &AdminClient,
    path: &str,
    query: &[(&str, &str)],
    args: &ArgMatches,
) -> anyhow::Result<()> {
    let file = args.get_one::<PathBuf>("file").context("name the file")?;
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
    api.download(path, query, &mut part).await?;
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
