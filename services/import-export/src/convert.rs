//! Converts the archives of other chats into packs, the ZIP format that nodes import. It reads the
//! whole archive before a node gets any of it, so a damaged one changes nothing.

mod draft;
mod fields;
mod map;
mod matrix;
mod mattermost;
mod pack;
mod slack;
mod topic;

use std::io::{BufReader, Read};
use std::path::Path;

use anyhow::Context;
use serde::Deserialize;

use crate::archive::Archive;
use crate::format::{self, Manifest};
use crate::report::Skipped;
pub use draft::{Draft, Guests, Limits, Totals};

/// The program that has written an archive.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Origin {
    Folkmoot,
    Slack,
    Mattermost,
    /// Element's export of rooms.
    Matrix,
}

impl Origin {
    /// If the file at `path` seems to contain messages, returns the folder or file to report as
    /// unread.
    fn message_source(self, path: &str) -> Option<&str> {
        match self {
            Self::Slack => slack::folder_of_day(path),
            Self::Folkmoot => path.strip_suffix("/messages.jsonl"),
            Self::Mattermost => {
                (path.ends_with(".jsonl") && !path.starts_with("data/")).then_some(path)
            }
            Self::Matrix => {
                (path.ends_with(".zip") && !matrix::is_attachment(path)).then_some(path)
            }
        }
    }
}

/// Reads an archive: a ZIP, its unpacked folder, or a single file. The draft keeps its messages in
/// the folder for temporary files.
///
/// # Errors
/// When the archive is of another kind, cut off or invalid. The error names the file in it.
pub fn read(origin: Origin, path: &Path, limits: Limits) -> anyhow::Result<Draft> {
    let read = || {
        let mut archive = Archive::open(path)?;
        let mut draft = Draft::new(limits)?;
        match origin {
            Origin::Folkmoot => pack::read(&mut archive, &mut draft)?,
            Origin::Slack => slack::read(&mut archive, &mut draft)?,
            Origin::Mattermost => mattermost::read(&mut archive, &mut draft)?,
            Origin::Matrix => matrix::read(&archive, &mut draft)?,
        }
        for path in archive.rest() {
            let unpacked = path
                .strip_suffix(".zip")
                .filter(|_| origin == Origin::Matrix);
            if unpacked.is_some_and(|name| !archive.paths(&format!("{name}/")).is_empty()) {
                draft
                    .skipped
                    .add("ZIP archive beside its unpacked folder", path);
                continue;
            }
            draft
                .skipped
                .add("file of the archive that was not read", path);
            draft
                .unread
                .extend(origin.message_source(path).map(str::to_owned));
        }
        if origin != Origin::Folkmoot {
            draft.number_equal_names();
            // A team has no application that would manage a channel without an owner.
            for (group, _) in &mut draft.groups {
                group.guess_owner = true;
            }
        }
        draft.complete(archive);
        anyhow::Ok(draft)
    };
    read().with_context(|| format!("cannot import {}", path.display()))
}

/// Returns what the node has left out of an export. Fails unless the file is a complete export.
///
/// # Errors
/// When the file is no ZIP archive.
pub fn skipped_in_export(path: &Path) -> anyhow::Result<Skipped> {
    let mut archive = Archive::open(path)?;
    if archive.size(format::MANIFEST).is_some() {
        return Ok(Manifest::read(&mut archive)?.skipped);
    }
    archive.read("data.json", skipped_of_person)
}

/// Reads `skipped` from the export of one person, without keeping the messages in memory.
fn skipped_of_person(file: &mut dyn Read) -> anyhow::Result<Skipped> {
    #[derive(Deserialize)]
    struct Data {
        #[serde(default)]
        skipped: Skipped,
    }
    let data: Data = serde_json::from_reader(BufReader::new(file))?;
    Ok(data.skipped)
}

#[cfg(test)]
mod tests;
