//! No profile is ever full: each group accepts a new topic.

use folkmoot_crdt::profile::{Profile, ProfileError};
use folkmoot_storage::log;
use folkmoot_wire::limits::{PROFILE_HISTORY, PROFILE_MAX};
use folkmoot_wire::proto::row;
use folkmoot_wire::row::RowKey;

use super::End;
use crate::sim::sometimes::State;
use crate::sim::topics::topic;

/// Longer than the rest of a document that is full.
const LONG: usize = 16_000;

pub(super) fn check(end: &End<'_>) {
    for (group, home) in &end.logs {
        for machine in &end.world.machines {
            let row = log::read_row(
                &home.place.keyspace(machine.copies()),
                group,
                &RowKey::Profile,
            );
            let Some(row::Value::Profile(document)) = row.ok().flatten().and_then(|row| row.value)
            else {
                continue;
            };
            match accepts(&document) {
                Ok(()) if !is_renewed(&document) => {}
                Ok(()) => end.sometimes.saw(State::NewProfile),
                Err(error) => end.findings.add(format!("{group}: {error}")),
            }
        }
    }
}

/// Whether the document has replaced a full one. A document is not compressed, so it contains the
/// author of that replacement: this name, followed by the generation in eight bytes.
fn is_renewed(document: &[u8]) -> bool {
    const AUTHOR: &[u8] = b"folkmoot\0\0\0\0";
    document.windows(AUTHOR.len()).any(|part| part == AUTHOR)
}

/// Changes the topic.
fn accepts(document: &[u8]) -> Result<(), ProfileError> {
    let profile = Profile::load(document, PROFILE_MAX)?;
    let mut next = profile.clone();
    next.edit(b"the last one", |edit| edit.set_topic(&topic(0, LONG)))?;
    next.settle(&profile, PROFILE_HISTORY, PROFILE_MAX)?;
    Ok(())
}
