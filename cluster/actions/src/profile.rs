//! Provides the content of a group's profile to code that only reads it. Loading the document takes
//! up to a tenth of a second, so a process caches each version.

use std::sync::LazyLock;

use bytes::Bytes;
use folkmoot_crdt::profile::{Header, Profile, StoredProfile};
use folkmoot_wire::proto::{GroupProfile, Row, row};
use folkmoot_wire::text::clean_name;
use folkmoot_wire::{GroupId, limits};
use prost::Message;

use crate::memo::Memo;

static CONTENTS: LazyLock<Memo> = LazyLock::new(|| Memo::new(limits::room::PROFILE_CACHE_BYTES));
static DOCUMENTS: LazyLock<Memo> = LazyLock::new(|| Memo::new(limits::room::PROFILE_CACHE_BYTES));

/// The content of the profile document, if the row has a valid one.
#[must_use]
pub fn profile_content(group: &GroupId, row: &Row) -> Option<GroupProfile> {
    let Some(row::Value::Profile(document)) = &row.value else {
        return None;
    };
    Some(GroupProfile {
        group: group.to_bytes(),
        ..content_of(document)?
    })
}

/// Like [`profile_content`], but takes the row's bytes and leaves the group's id empty.
pub(crate) fn content_of(row: &[u8]) -> Option<GroupProfile> {
    let stored = StoredProfile::parse(row).ok()?;
    let document = stored.as_ref().map_or(row, StoredProfile::document);
    let mut content = GroupProfile::decode(CONTENTS.get(document, &|| load(document))?).ok()?;
    if let Some(stored) = &stored {
        let Header { name, topic, pins } = stored.header().clone();
        (content.name, content.topic) = (clean_name(&name), topic);
        (content.pins, content.version) = (pins, stored.version().into());
    }
    // Pins that were set on both sides of a network partition can together exceed the limit.
    let older = content.pins.len().saturating_sub(limits::PINS);
    content.pins.drain(..older);
    Some(content)
}

/// The automerge document of a row, with the current header, for clients that read it themselves.
/// `None`: the row is damaged.
#[must_use]
pub fn profile_document(row: &Bytes) -> Option<Bytes> {
    match StoredProfile::parse(row).ok()? {
        None => Some(row.clone()),
        Some(stored) if !stored.has_newer_header() => {
            Some(Bytes::copy_from_slice(stored.document()))
        }
        Some(_) => DOCUMENTS.get(row, &|| {
            Some(Profile::load(row, limits::PROFILE_MAX).ok()?.save().into())
        }),
    }
}

/// Loads an automerge document, and returns its content as an encoded `GroupProfile`. `None`: the
/// document is invalid.
fn load(document: &[u8]) -> Option<Bytes> {
    let profile = Profile::load(document, limits::PROFILE_MAX).ok()?;
    let content = GroupProfile {
        group: Bytes::new(),
        name: clean_name(&profile.name()),
        topic: profile.topic(),
        announcement: profile.announcement(),
        pins: profile.pins(),
        version: profile.fingerprint_input().into(),
    };
    Some(content.encode_to_vec().into())
}

#[cfg(test)]
mod tests;
