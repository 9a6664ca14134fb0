//! What a search can find in a message.

use folkmoot_wire::content::holds;
use folkmoot_wire::proto::{Cipher, Content, EntryHeader, Kind, Messages, SealedEntry, Streaming};
use folkmoot_wire::words::search_form;
use prost::Message;

/// The searchable content of a message, with its latest edit applied.
#[derive(Debug)]
pub(crate) struct Document {
    pub(crate) header: EntryHeader,
    /// The search form of its text, the names of its files, its poll and its greeting.
    pub(crate) text: String,
    /// What the message contains, as bits of [`folkmoot_wire::entry::holds`]. Unlike the bits in
    /// `header`, these reflect edits.
    pub(crate) holds: u32,
}

impl Document {
    /// Builds the document of a message. `change` is the message's latest edit, or its recall.
    /// Returns `None` if the entry is not a message, is still being written, or has no text that a
    /// node can read.
    pub(crate) fn of(entry: &SealedEntry, change: Option<&SealedEntry>) -> Option<Self> {
        let (header, mut content) = read(entry)?;
        if !matches!(header.kind(), Kind::Message | Kind::Action | Kind::Notice) {
            return None;
        }
        let mut state = header.streaming();
        if let Some(change) = change {
            let (latest, edit) = read(change).filter(|(header, _)| header.kind() == Kind::Edit)?;
            state = latest.streaming();
            (content.text, content.fallback) = (edit.text, edit.fallback);
            // An edit without files of its own keeps those of the message.
            if !edit.attachments.is_empty() {
                content.attachments = edit.attachments;
            }
        }
        if state == Streaming::Writing {
            return None;
        }
        let mut parts = Vec::new();
        // The text of a call is not indexed, because no person wrote it.
        if !content.fallback && header.holds & folkmoot_wire::entry::holds::CALL == 0 {
            parts.push(content.text.as_str());
        }
        parts.extend(content.attachments.iter().map(|file| file.name.as_str()));
        if let Some(poll) = &content.poll {
            parts.push(&poll.question);
            parts.extend(poll.options.iter().map(String::as_str));
        }
        parts.extend(content.packet.iter().map(|packet| packet.greeting.as_str()));
        Some(Self {
            text: search_form(&parts.join("\n")),
            holds: holds(&content) | (header.holds & folkmoot_wire::entry::holds::PACKET),
            header,
        })
    }
}

/// Decodes an entry. `None` if it is erased, encrypted or malformed.
fn read(entry: &SealedEntry) -> Option<(EntryHeader, Content)> {
    let header = entry.decode_header().ok()?;
    if entry.is_erased() || header.cipher != Cipher::None as i32 {
        return None;
    }
    Some((header, Content::decode(entry.body.clone()).ok()?))
}

/// The message with this seq, and its latest change.
pub(crate) fn find_in(found: &Messages, seq: u64) -> Option<(&SealedEntry, Option<&SealedEntry>)> {
    let header = |entry: &SealedEntry| entry.decode_header().unwrap_or_default();
    let at = found
        .entries
        .binary_search_by_key(&seq, |entry| header(entry).seq);
    let change = found.changes.iter().find(|by| header(by).target == seq);
    Some((found.entries.get(at.ok()?)?, change))
}

#[cfg(test)]
mod tests;
