//! What the commands of a session do to uploaded files.

use folkmoot_ports::media::{files, files_of_message};
use folkmoot_wire::proto::Attachment;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};
use futures_util::future::try_join_all;

use super::Session;

/// What a command does to uploaded files.
pub(crate) enum FileUse {
    None,
    /// The new entry names the files of these attachments.
    Names(Vec<Attachment>),
    /// The new entry is encrypted, and its header names these files.
    Encrypted(Vec<ObjectId>),
    /// The command recalls the message with this seq.
    Recalls(u64),
}

/// The files that a command attaches to an entry or detaches by a recall, for the media service.
pub(crate) enum FileChanges {
    Named(Vec<ObjectId>),
    /// The seqs of the versions of the recalled message that have files, and these files.
    Recalled(Vec<u64>, Vec<ObjectId>),
}

impl Session {
    /// Checks the files of a message before it is proposed. For a recall, finds the files of the
    /// message, because nobody can read them afterwards. Returns what to pass to
    /// [`Session::report_files`] after the commit, or `None` if there is nothing to report.
    pub(crate) async fn prepare_files(
        &self,
        group: GroupId,
        wanted: &FileUse,
    ) -> Result<Option<FileChanges>, Fault> {
        match (wanted, &self.core.options.media) {
            (FileUse::Names(attachments), Some(media)) => {
                let named = files(attachments);
                media.check_sender(group, self.user, &named).await?;
                media.check(group, attachments).await?;
                Ok(Some(FileChanges::Named(named)))
            }
            (FileUse::Encrypted(files), Some(media)) => {
                let reads: Vec<_> = files
                    .iter()
                    .map(|file| media.describe(group, *file))
                    .collect();
                let uploads = try_join_all(reads).await.map_err(not_uploaded)?;
                media.check_sender(group, self.user, files).await?;
                media.check(group, &uploads).await?;
                Ok(Some(FileChanges::Named(files.clone())))
            }
            (FileUse::Names(_) | FileUse::Encrypted(_), None) => Err(Fault::new(
                Code::Invalid,
                "attachments: this node keeps no files",
            )),
            // If this fails, the media service's hourly scan finds the files.
            (FileUse::Recalls(seq), Some(_)) => {
                let found = files_of_message(self.port(), group, *seq).await;
                Ok(found.map(|(seqs, files)| FileChanges::Recalled(seqs, files)))
            }
            _ => Ok(None),
        }
    }

    /// Tells the media service which files the committed entry `seq` has named or recalled.
    pub(crate) fn report_files(&self, seq: u64, changes: FileChanges) {
        match (&self.core.options.media, changes) {
            (Some(media), FileChanges::Named(files)) => media.named(seq, files),
            (Some(media), FileChanges::Recalled(seqs, files)) => media.recalled(seqs, files),
            (None, _) => {}
        }
    }
}

/// Turns `not_found` for a file into `invalid`. A client would take `not_found` to mean that it has
/// lost access to the group.
fn not_uploaded(fault: Fault) -> Fault {
    match fault.code {
        Code::NotFound => Fault::new(
            Code::Invalid,
            "files: one was not uploaded to this group, or was deleted",
        ),
        _ => fault,
    }
}
