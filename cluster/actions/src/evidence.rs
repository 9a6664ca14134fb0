//! Copies messages and their files into a *record*: a log without members, into which only nodes
//! write. The copies stay there even if the originals are recalled (deleted for everybody).

use std::collections::BTreeSet;

use folkmoot_ports::media::{files, files_of};
use folkmoot_ports::{ClusterPort, LogRange, MediaService, ReadPort};
use folkmoot_wire::limits::reports::{CONTEXT_ENTRIES, CONTEXT_TEXT_MAX};
use folkmoot_wire::limits::retention::DROPPED_COPIES;
use folkmoot_wire::proto::{
    Attachment, Content, Evidence, GetMessages, Head, KeepEvidence, Kind, Outcome, SealedEntry,
    command, outcome,
};
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, limits, text};
use prost::Message;

use crate::all_messages;

/// Decodes the evidence (the copy of a message) in an entry of a record. `None`: the entry has no
/// evidence.
#[must_use]
pub fn evidence_of(entry: &SealedEntry) -> Option<Evidence> {
    let evidence = Evidence::decode(entry.body.clone()).ok()?;
    (!evidence.group.is_empty()).then_some(evidence)
}

/// Reads one page of a record after the seq `after` and up to `last`. Returns its notices that are
/// not erased, each with its seq, and the last seq of the page.
///
/// # Errors
/// When the record does not answer, or an entry is missing.
pub async fn page(
    port: &dyn ReadPort,
    record: GroupId,
    after: u64,
    last: u64,
) -> Result<(Vec<(u64, SealedEntry)>, u64), Fault> {
    let range = LogRange {
        limit: DROPPED_COPIES,
        ..LogRange::between(after, last + 1)
    };
    let page = port.stored_log(record, range).await?;
    let floor = page.slice.head.as_ref().map_or(0, Head::floor_seq);
    let (mut found, mut end) = (Vec::new(), after.max(floor));
    for entry in page.entries() {
        end += 1;
        if seq_of(entry) != end {
            return Err(unreadable(record, end));
        }
        if entry.kind() == Kind::Notice && !entry.is_erased() {
            found.push((end, entry.clone()));
        }
    }
    match end > after {
        true => Ok((found, end)),
        false => Err(unreadable(record, after + 1)),
    }
}

pub(crate) fn unreadable(record: GroupId, seq: u64) -> Fault {
    let detail = format!("cannot read entry {seq} of {record}");
    Fault::new(Code::Unavailable, detail)
}

/// Finds the copy of the file whose id is `original`. The copy belongs to the record.
#[must_use]
pub fn copy_of<'a>(evidence: &'a Evidence, original: &[u8]) -> Option<&'a Attachment> {
    let position = evidence
        .originals
        .iter()
        .position(|id| id[..] == *original)?;
    evidence.attachments.get(position)
}

/// Copies a stored message and all its edits into a record, each with its files and in an entry of
/// its own. Of a message that is erased or missing, it copies nothing.
///
/// # Errors
/// When the log, the owner of a file or the record does not answer.
pub async fn keep(
    port: &dyn ClusterPort,
    media: Option<&dyn MediaService>,
    record: GroupId,
    group: GroupId,
    seq: u64,
) -> Result<(), Fault> {
    let head = port.confirmed_head(group).await?.unwrap_or_default();
    if seq <= head.floor_seq() || seq > head.seq {
        return Ok(());
    }
    // Also ask for the newest entry: a replica that has it knows the latest edit.
    let mut wanted = one_message(group, seq);
    wanted.seqs.push(head.seq);
    let mut found = port.stored_messages(group, wanted).await?;
    let has = |wanted| found.entries.iter().any(|entry| seq_of(entry) == wanted);
    if !has(seq) || !has(head.seq) {
        return Err(behind_home());
    }
    found.entries.truncate(1);
    let latest = found
        .changes
        .iter()
        .find(|change| change.edited_message() == Some(seq));
    let (end, mut after) = (latest.map_or(0, seq_of), seq);
    let mut versions = found.entries;
    loop {
        for version in versions {
            if !version.is_erased() {
                keep_version(port, media, record, group, version).await?;
            }
        }
        if after >= end {
            return Ok(());
        }
        (versions, after) = page_of_edits(port, group, seq, after, end + 1).await?;
    }
}

fn behind_home() -> Fault {
    Fault::new(Code::Unavailable, "this copy of the log is behind the home")
}

async fn keep_version(
    port: &dyn ClusterPort,
    media: Option<&dyn MediaService>,
    record: GroupId,
    group: GroupId,
    version: SealedEntry,
) -> Result<(), Fault> {
    let mut evidence = Evidence {
        group: group.to_bytes(),
        versions: vec![version],
        ..Evidence::default()
    };
    if let Some(media) = media {
        for file in original_files(&evidence) {
            match media.copy_into(group, file, record).await {
                Err(fault) if fault.code == Code::NotFound => {}
                copy => add_copy(&mut evidence, file, copy?),
            }
        }
    }
    let op = command::Op::KeepEvidence(KeepEvidence {
        evidence: evidence.encode_to_vec().into(),
    });
    name_copies(media, &evidence, &port.propose(record, op).await?);
    Ok(())
}

/// Builds the request for one message and its latest change.
#[must_use]
pub fn one_message(group: GroupId, seq: u64) -> GetMessages {
    GetMessages {
        group: group.to_bytes(),
        seqs: vec![seq],
        ..GetMessages::default()
    }
}

pub(crate) fn seq_of(entry: &SealedEntry) -> u64 {
    entry.decode_header().map_or(0, |header| header.seq)
}

pub(crate) fn is_message(entry: &SealedEntry) -> bool {
    matches!(entry.kind(), Kind::Message | Kind::Action | Kind::Notice)
}

/// Reads one page of the log between the seqs `after` and `before`. Returns the edits of the
/// message `seq` in that page, and the page's last seq. The log must be scanned, because only the
/// latest edit is indexed.
pub(crate) async fn page_of_edits(
    port: &dyn ClusterPort,
    group: GroupId,
    seq: u64,
    after: u64,
    before: u64,
) -> Result<(Vec<SealedEntry>, u64), Fault> {
    let range = LogRange::between(after, before);
    let page = port.stored_log(group, range).await?;
    let floor = page.slice.head.as_ref().map_or(0, Head::floor_seq);
    let end = page.entries().last().map_or(floor, seq_of);
    if end <= after {
        return Err(behind_home());
    }
    let edits = page
        .entries()
        .filter(|entry| entry.edited_message() == Some(seq));
    Ok((edits.cloned().collect(), end))
}

/// The ids of the files that the evidence refers to, without the files of neighbouring messages.
#[must_use]
pub fn original_files(evidence: &Evidence) -> BTreeSet<ObjectId> {
    let stickers = evidence.items.iter().flat_map(|item| &item.sticker);
    let pictures = (evidence.profile.iter().map(|profile| &profile.picture))
        .chain(stickers.map(|sticker| &sticker.object))
        .filter_map(|picture| ObjectId::from_slice(picture).ok());
    evidence
        .versions
        .iter()
        .flat_map(files_of)
        .chain(pictures)
        .collect()
}

/// Records in the evidence that `copy` is the copy of the file `original`. Stores only the id,
/// because hooks see these attachments, and the message has the other details.
pub(crate) fn add_copy(evidence: &mut Evidence, original: ObjectId, copy: ObjectId) {
    evidence.originals.push(original.to_bytes());
    evidence.attachments.push(Attachment {
        object: copy.to_bytes(),
        ..Attachment::default()
    });
}

/// Tells the nodes that own the copied files which entry refers to them. A copy that no entry
/// refers to is deleted after a day.
pub(crate) fn name_copies(
    media: Option<&dyn MediaService>,
    evidence: &Evidence,
    outcome: &Outcome,
) {
    if let (Some(media), Some(outcome::Result::Committed(entry))) = (media, &outcome.result) {
        media.named(entry.seq, files(&evidence.attachments));
    }
}

/// Returns the messages around the entry `seq`, as members see them now, or the last messages of
/// the group if `seq` is 0. `answered` has the seqs of the entry's thread root and of the message
/// that it quotes, each 0 if there is none.
pub(crate) async fn context(
    port: &dyn ClusterPort,
    group: GroupId,
    seq: u64,
    answered: [u64; 2],
    visible_from: u64,
) -> Result<Vec<SealedEntry>, Fault> {
    let newest = port.head(group).await?.unwrap_or_default().seq.max(seq);
    let middle = match seq {
        0 => newest.saturating_sub(CONTEXT_ENTRIES),
        seq => seq,
    };
    let first = middle.saturating_sub(CONTEXT_ENTRIES).max(visible_from);
    let around = (first..=newest.min(middle + CONTEXT_ENTRIES)).filter(|other| *other != seq);
    let earlier = answered
        .into_iter()
        .filter(|other| (visible_from.max(1)..first).contains(other));
    let seqs: BTreeSet<u64> = earlier.chain(around).collect();
    let found = all_messages(port, group, seqs.into_iter().collect()).await?;
    let shown = |message: &SealedEntry| {
        let mut changes = found.changes.iter();
        let edit = changes.find(|change| change.edited_message() == Some(seq_of(message)));
        let content = Content::decode(edit.unwrap_or(message).body.clone());
        match message.is_erased() {
            true => message.clone(),
            false => SealedEntry {
                header: message.header.clone(),
                body: shortened(content.unwrap_or_default())
                    .encode_to_vec()
                    .into(),
                ..SealedEntry::default()
            },
        }
    };
    Ok(found
        .entries
        .iter()
        .filter(|entry| is_message(entry))
        .map(shown)
        .collect())
}

/// Reduces a message to the beginning of its text, and the names and sizes of its files.
fn shortened(content: Content) -> Content {
    let name_only = |file: Attachment| Attachment {
        name: text::cut(&file.name, limits::NICK_MAX).to_owned(),
        size: file.size,
        ..Attachment::default()
    };
    let files = content
        .attachments
        .into_iter()
        .take(limits::ATTACHMENTS_MAX);
    Content {
        text: text::cut(&content.text, CONTEXT_TEXT_MAX).to_owned(),
        attachments: files.map(name_only).collect(),
        ..Content::default()
    }
}
