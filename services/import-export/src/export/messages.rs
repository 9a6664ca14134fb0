//! Turns entries into the records of an export, and copies their files.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use chrono::DateTime;
use folkmoot_actions::evidence::copy_of;
use folkmoot_actions::streamed::StreamedMessage;
use folkmoot_wire::proto::{
    Attachment, Cipher, Content, EntryHeader, Evidence, Kind, ReactionValue, SealedEntry, Streaming,
};
use folkmoot_wire::{Code, GroupId, ObjectId, UserId};
use futures_util::StreamExt;
use prost::Message as _;

use crate::format::{File, Message, MessageKind, Poll, Response};
use crate::report::Skipped;
use crate::services::{Services, patiently, wait};
use crate::zip_output::ZipOutput;

/// The id of a user; empty for an application.
pub(super) fn user_text(user: &[u8]) -> String {
    let user = UserId::from_slice(user);
    user.map(|user| user.to_string()).unwrap_or_default()
}

fn day(ms: u64) -> String {
    let time = DateTime::from_timestamp_millis(ms.cast_signed()).unwrap_or_default();
    time.format("%Y-%m-%d").to_string()
}

/// The reactions and the vote in a row; `None`: the member has withdrawn all.
pub(super) fn response(user: UserId, value: ReactionValue) -> Option<Response> {
    let present = value
        .reactions
        .into_iter()
        .filter(|reaction| !reaction.removed);
    let emoji: Vec<String> = present.map(|reaction| reaction.emoji).collect();
    (!emoji.is_empty() || !value.choices.is_empty()).then(|| Response {
        person: user.to_string(),
        emoji,
        choices: value.choices,
    })
}

pub(super) struct Exporter<'a, 'z> {
    pub(super) services: &'a Services,
    pub(super) zip: &'a mut ZipOutput<'z>,
    pub(super) skipped: Skipped,
    /// The files that are already in the ZIP. An edit names the files of its message again, and
    /// they are copied only once.
    copied: BTreeMap<ObjectId, File>,
    /// The streamed messages whose records have their latest text.
    streamed: BTreeSet<(GroupId, u64)>,
}

impl<'a, 'z> Exporter<'a, 'z> {
    pub(super) fn new(services: &'a Services, zip: &'a mut ZipOutput<'z>) -> Self {
        Self {
            services,
            zip,
            skipped: Skipped::default(),
            copied: BTreeMap::new(),
            streamed: BTreeSet::new(),
        }
    }

    /// Counts an entry as skipped if the archive has lost its object. Its author is then no longer
    /// known.
    pub(super) fn note_loss(&mut self, group: GroupId, header: &EntryHeader) {
        if header.is_lost() {
            let (reason, time) = ("entry that the archive has lost", day(header.hlc_ms()));
            self.skipped.add(reason, &format!("{group} on {time}"));
        }
    }

    /// Builds the export record of a message or an edit. The caller fills in the ids of messages.
    /// `None` for other entries, and for what was recalled or has expired.
    pub(super) fn message(
        &mut self,
        group: GroupId,
        header: &EntryHeader,
        entry: &SealedEntry,
    ) -> anyhow::Result<Option<Message>> {
        let kind = match header.kind() {
            _ if entry.is_erased() => return Ok(None),
            Kind::Message | Kind::Edit => MessageKind::Message,
            Kind::Action => MessageKind::Action,
            Kind::Notice => MessageKind::Notice,
            _ => return Ok(None),
        };
        let content = Content::decode(entry.body.clone()).ok();
        let Some(content) = content.filter(|_| header.cipher() == Cipher::None) else {
            self.skipped.add("message that the node cannot read", "");
            return Ok(None);
        };
        Ok(Some(Message {
            time_ms: header.time_ms(),
            kind,
            author: user_text(&header.sender),
            name: header.nick.clone(),
            also_in_group: header.also_in_group,
            mentions: header.mentions.iter().map(|user| user_text(user)).collect(),
            ..self.content(group, content)?
        }))
    }

    /// As [`Self::message`], but a streamed message has its latest text, and the edits that wrote it have
    /// no record. If an ordinary edit has followed, all versions stay.
    pub(super) fn shown_message(
        &mut self,
        group: GroupId,
        header: &EntryHeader,
        entry: &SealedEntry,
    ) -> anyhow::Result<Option<Message>> {
        let mut entry = entry.clone();
        match (header.streaming(), header.kind()) {
            (Streaming::None, _) => {}
            (_, Kind::Edit) if self.streamed.contains(&(group, header.target)) => return Ok(None),
            (_, Kind::Message) if !entry.is_erased() => {
                let port = &*self.services.cluster_port;
                let read = || StreamedMessage::read(port, group, header.seq, 0);
                let mut latest = match wait(patiently(read)) {
                    Err(fault) if fault.code == Code::TargetNotFound => return Ok(None),
                    latest => latest?,
                };
                if latest.state != Streaming::None {
                    if latest.content.attachments.is_empty() {
                        let first = Content::decode(entry.body.clone()).unwrap_or_default();
                        latest.content.attachments = first.attachments;
                    }
                    entry.body = latest.content.encode_to_vec().into();
                    self.streamed.insert((group, header.seq));
                }
            }
            _ => {}
        }
        self.message(group, header, &entry)
    }

    /// As [`Self::message`], for a recalled message that a legal hold has kept. Its files are read
    /// from their copies in `record`, the log that stores what holds keep.
    pub(super) fn recalled_message(
        &mut self,
        (record, evidence): (GroupId, &Evidence),
        header: &EntryHeader,
        entry: &SealedEntry,
    ) -> anyhow::Result<Option<Message>> {
        let mut entry = entry.clone();
        if let Ok(mut content) = Content::decode(entry.body.clone()) {
            let files = content.attachments.iter_mut();
            for id in files.flat_map(|file| [&mut file.object, &mut file.thumbnail]) {
                if let Some(copy) = copy_of(evidence, id) {
                    id.clone_from(&copy.object);
                }
            }
            entry.body = content.encode_to_vec().into();
        }
        self.message(record, header, &entry)
    }

    /// Builds an export record that has only this content, and copies its files.
    pub(super) fn content(&mut self, group: GroupId, content: Content) -> anyhow::Result<Message> {
        let files = content
            .attachments
            .iter()
            .map(|file| self.attachment(group, file));
        let files = files.collect::<anyhow::Result<Vec<File>>>()?;
        // Omit the fallback text of files and polls, which an import generates again. Keep that of
        // a red packet: it is all that remains of the packet.
        let is_derived = content.fallback && (!files.is_empty() || content.poll.is_some());
        Ok(Message {
            text: if is_derived {
                String::new()
            } else {
                content.text
            },
            files,
            poll: content.poll.map(|poll| Poll {
                question: poll.question,
                options: poll.options,
                several: poll.several,
                anonymous: poll.anonymous,
                closes_at_ms: poll.closes_at_ms,
                closed: false,
            }),
            forwarded: content.forwarded,
            forwarded_from: content.forwarded_from,
            app_kind: content.kind,
            app_data: content.data,
            ..Message::default()
        })
    }

    fn attachment(&mut self, group: GroupId, attachment: &Attachment) -> anyhow::Result<File> {
        let copy = self.file(group, &attachment.object)?.unwrap_or_default();
        // Nodes make the previews of pictures themselves.
        let cover = match attachment.r#type.starts_with("image/") {
            true => None,
            false => self.file(group, &attachment.thumbnail)?,
        };
        Ok(File {
            name: attachment.name.clone(),
            media_type: attachment.r#type.clone(),
            width: attachment.width,
            height: attachment.height,
            duration_ms: attachment.duration_ms,
            waveform: attachment.waveform.to_vec(),
            cover: cover.unwrap_or_default().path,
            ..copy
        })
    }

    /// Copies a file of a group into the ZIP. Returns `None` if `object` is empty, or if this node
    /// keeps no files.
    pub(super) fn file(&mut self, group: GroupId, object: &Bytes) -> anyhow::Result<Option<File>> {
        let (Ok(id), Some(media)) = (ObjectId::from_slice(object), &self.services.media) else {
            return Ok(None);
        };
        if let Some(copy) = self.copied.get(&id) {
            return Ok(Some(copy.clone()));
        }
        // A node that is gone for ever must not prevent the export of everything else.
        let Ok((about, mut bytes)) = wait(media.download(group, id)) else {
            let missing = "file that is deleted, or whose node does not answer".to_owned();
            self.skipped.add(&missing, &id.to_string());
            return Ok(Some(File {
                missing,
                ..File::default()
            }));
        };
        let path = self.zip.attachment_path(&about.name);
        let output = self.zip.begin(&path, about.size)?;
        while let Some(piece) = wait(bytes.next()) {
            output.write_all(&piece?)?;
        }
        let copy = File {
            name: about.name,
            media_type: about.r#type,
            size: about.size,
            path,
            ..File::default()
        };
        self.copied.insert(id, copy.clone());
        Ok(Some(copy))
    }
}
