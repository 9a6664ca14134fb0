//! Finds the files that an entry refers to.
//!
//! This also runs when commands are applied, so all versions must decode each body in the same way.
//! The Protobuf messages here therefore have only the fields with ids, and must never gain another.

use std::ops::RangeInclusive;

use prost::Message;

use crate::ObjectId;
use crate::limits::MEDIA_UNUSED;
use crate::limits::reports::DAY_MS;
use crate::proto::{EntryHeader, Kind};

/// How far the clocks of an upload, of its entry and of a reader may differ.
const CLOCK_MARGIN_MS: u64 = DAY_MS / 24;

#[derive(Message)]
struct AttachmentIds {
    #[prost(bytes = "vec", tag = "1")]
    object: Vec<u8>,
    #[prost(bytes = "vec", tag = "10")]
    thumbnail: Vec<u8>,
}

#[derive(Message)]
struct ContentIds {
    #[prost(message, repeated, tag = "3")]
    attachments: Vec<AttachmentIds>,
}

#[derive(Message)]
struct SettingsIds {
    #[prost(message, optional, tag = "10")]
    picture: Option<AttachmentIds>,
}

#[derive(Message)]
struct ProfileIds {
    #[prost(message, optional, tag = "2")]
    settings: Option<SettingsIds>,
}

/// The ids of all files that an entry with this header and body names. It ignores the bits in
/// `EntryHeader.holds`, which are missing in evidence, and in entries from before all nodes knew
/// them.
#[must_use]
pub fn named_by(header: &EntryHeader, body: &[u8]) -> Vec<ObjectId> {
    let attachments = match header.kind() {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit if header.cipher == 0 => {
            ContentIds::decode(body).unwrap_or_default().attachments
        }
        Kind::Message | Kind::Action | Kind::Edit => {
            let ids = header.files.iter();
            return ids.filter_map(|id| ObjectId::from_slice(id).ok()).collect();
        }
        Kind::Profile => {
            let settings = ProfileIds::decode(body).unwrap_or_default().settings;
            Vec::from_iter(settings.and_then(|settings| settings.picture))
        }
        _ => return Vec::new(),
    };
    let ids = (attachments.iter()).flat_map(|one| [&one.object, &one.thumbnail]);
    ids.filter_map(|id| ObjectId::from_slice(id).ok()).collect()
}

/// The number of days since 1970, as used in the key of a `SentFile` row.
#[must_use]
pub fn day_of(ms: u64) -> u64 {
    ms / DAY_MS
}

/// The days on which an entry can have named a file since its upload at `made_ms`.
#[must_use]
pub fn days_since(made_ms: u64, now_ms: u64) -> RangeInclusive<u64> {
    let (first, last) = (made_ms.min(now_ms), now_ms + CLOCK_MARGIN_MS);
    day_of(first.saturating_sub(CLOCK_MARGIN_MS))..=day_of(last)
}

/// The first day whose `SentFile` rows are still needed. A file older than [`MEDIA_UNUSED`] needs
/// no such row, because it has expired unless something refers to it.
#[must_use]
pub fn oldest_needed_day(now_ms: u64) -> u64 {
    day_of(now_ms.saturating_sub(MEDIA_UNUSED.as_millis() as u64 + 2 * CLOCK_MARGIN_MS))
}
