//! Finds what a reported message shows without containing it: a shared note (a document that
//! members edit together), stickers and custom emoji.

use folkmoot_crdt::note::Note;
use folkmoot_ports::ReadPort;
use folkmoot_wire::content_types::ContentType;
use folkmoot_wire::limits::reports::EVIDENCE_FILES;
use folkmoot_wire::proto::{Content, Evidence, ReportedItem, Sticker, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Fault, GroupId, stickers};
use prost::Message;
use serde_json::Value;

use crate::evidence::original_files;

/// `Content.kind` of the message that announces a note.
const NOTE_KIND: &str = "folkmoot.note";

/// Returns the notes, stickers and emoji that the message versions in `evidence` show. Includes
/// only as many pictures as still fit into `EVIDENCE_FILES`.
pub(super) async fn shown_by(
    port: &dyn ReadPort,
    group: GroupId,
    evidence: &Evidence,
) -> Result<Vec<ReportedItem>, Fault> {
    if evidence.versions.is_empty() || group.is_encrypted() {
        return Ok(Vec::new());
    }
    let versions = evidence.versions.iter();
    let contents: Vec<Content> = versions
        .filter_map(|version| Content::decode(version.body.clone()).ok())
        .collect();
    let mut pictures = stickers::of_row(port.row(group, RowKey::Stickers).await?).stickers;
    pictures.retain(|sticker| contents.iter().any(|content| shows(content, sticker)));
    pictures.truncate(EVIDENCE_FILES.saturating_sub(original_files(evidence).len()));
    let mut items = Vec::new();
    for content_type in ContentType::ALL {
        match content_type {
            // The case has these as entries, and as the profile of a reported group.
            ContentType::Message | ContentType::WebhookPost | ContentType::GroupProfile => {}
            // Only its author sees a scheduled message before it is sent.
            ContentType::Scheduled => {}
            ContentType::Note => {
                if let Some(id) = contents.iter().find_map(note_id) {
                    items.extend(note(port, group, id).await?);
                }
            }
            ContentType::Sticker | ContentType::Emoji => {
                let of_kind =
                    pictures.extract_if(.., |one| ContentType::of_sticker(one) == *content_type);
                items.extend(of_kind.map(|sticker| ReportedItem {
                    sticker: Some(sticker),
                    ..ReportedItem::default()
                }));
            }
        }
    }
    Ok(items)
}

/// Whether a message uses this sticker: by its `:name:` if it is an emoji, or as an attachment.
fn shows(content: &Content, sticker: &Sticker) -> bool {
    (sticker.emoji && content.text.contains(&format!(":{}:", sticker.name)))
        || (content.attachments.iter()).any(|file| file.object == sticker.object)
}

fn note_id(content: &Content) -> Option<u64> {
    if content.kind != NOTE_KIND {
        return None;
    }
    let data: Value = serde_json::from_str(&content.data).ok()?;
    u64::from_str_radix(data["note"].as_str()?, 16).ok()
}

/// Reads the current text of a note, which all members see. `None`: the note is deleted or missing.
async fn note(port: &dyn ReadPort, group: GroupId, id: u64) -> Result<Option<ReportedItem>, Fault> {
    let row = port.row(group, RowKey::Note(id)).await?;
    Ok(match row.and_then(|row| row.value) {
        Some(row::Value::Note(value)) if !value.deleted => Some(ReportedItem {
            sticker: None,
            note: id,
            text: Note::load(&value.changes).map_or(value.preview, |note| note.text()),
        }),
        _ => None,
    })
}
