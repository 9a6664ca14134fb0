//! What the commands of a session do to uploaded files.

use folkmoot_ports::media::{files, files_of};
use folkmoot_wire::proto::{Attachment, GetMessages};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId};

use super::Session;

/// What a command does to uploaded files.
pub(crate) enum FileUse {
    None,
    /// The new entry names the files of these attachments.
    Names(Vec<Attachment>),
    /// The command recalls the message with this seq.
    Recalls(u64),
}

/// Files that a command has named or recalled, for the media service.
pub(crate) enum FileNews {
    Named(Vec<ObjectId>),
    Recalled(Vec<u64>, Vec<ObjectId>),
}

impl Session {
    /// Checks the files of a message before it is proposed. For a recall, finds the files of the
    /// message, because nobody can read them afterwards.
    pub(crate) async fn prepare_files(
        &self,
        group: GroupId,
        wanted: &FileUse,
    ) -> Result<Option<FileNews>, Fault> {
        match (wanted, &self.core.options.media) {
            (FileUse::Names(attachments), Some(media)) => {
                media.check(group, attachments).await?;
                Ok(Some(FileNews::Named(files(attachments))))
            }
            (FileUse::Names(_), None) => Err(Fault::new(
                Code::Invalid,
                "attachments: this node keeps no files",
            )),
            // If this fails, the daily search finds the files.
            (FileUse::Recalls(seq), Some(_)) => Ok(self.files_of(group, *seq).await),
            _ => Ok(None),
        }
    }

    /// The files of a message and of its latest edit.
    async fn files_of(&self, group: GroupId, seq: u64) -> Option<FileNews> {
        let wanted = GetMessages {
            group: group.to_bytes(),
            seqs: vec![seq],
            ..GetMessages::default()
        };
        let found = self
            .core
            .cluster_port
            .messages(group, wanted, 0)
            .await
            .ok()?;
        let all = found.entries.iter().chain(&found.changes);
        let named =
            all.filter_map(|entry| Some((entry.decode_header().ok()?.seq, files_of(entry))));
        let with_files = named.filter(|(_, files)| !files.is_empty());
        let (seqs, files): (Vec<u64>, Vec<Vec<ObjectId>>) = with_files.unzip();
        (!seqs.is_empty()).then(|| FileNews::Recalled(seqs, files.concat()))
    }

    /// Tells the media service what the committed entry `seq` has done.
    pub(crate) fn report_files(&self, seq: u64, news: FileNews) {
        match (&self.core.options.media, news) {
            (Some(media), FileNews::Named(files)) => media.named(seq, files),
            (Some(media), FileNews::Recalled(seqs, files)) => media.recalled(seqs, files),
            (None, _) => {}
        }
    }
}
