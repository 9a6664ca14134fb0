//! Recognizes twins: posts of one author in one millisecond, from a source without ids. They are
//! numbered in the order of the archive, and the next archive can have another order.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::bail;
use folkmoot_wire::limits::packs::GROUP_MESSAGES;

use super::Import;
use super::content::ContentFingerprint;
use super::log::Log;
use crate::format::{Message, key_of, numbered_id};
use crate::json;

struct Twin {
    id: String,
    fingerprint: ContentFingerprint,
    is_edited: bool,
}

/// Returns the twins in the file at `path` whose id in the log differs from their id in the pack,
/// as a map from the id in the pack to the id in the log.
pub(super) fn moved(
    import: &Import,
    log: &Log,
    path: &str,
) -> anyhow::Result<BTreeMap<String, String>> {
    let mut moved = BTreeMap::new();
    if log.imported_ms == 0 || import.pack.size(path).is_none() {
        return Ok(moved);
    }
    let in_log = |id: &str| log.fingerprint(key_of(id));
    let mut settle = |posts: BTreeMap<String, Vec<Twin>>| {
        for (stem, twins) in posts {
            let mut taken = BTreeSet::new();
            for (id, twin) in match_ids(&stem, &twins, in_log).into_iter().zip(twins) {
                if !taken.insert(id.clone()) {
                    import.skip("post with the time and author of a recalled one", &stem);
                }
                let stored =
                    in_log(&id).filter(|fingerprint| *fingerprint != ContentFingerprint::default());
                if !twin.is_edited
                    && stored.is_some_and(|fingerprint| fingerprint.text != twin.fingerprint.text)
                {
                    import.skip(
                        "other text with the time and author of an imported post",
                        &stem,
                    );
                }
                if id != twin.id {
                    moved.insert(twin.id, id);
                }
            }
        }
    };
    let (mut posts, mut time_ms, mut count) = (BTreeMap::new(), 0, 0);
    import.pack.read(path, |file| {
        json::each_line(file, |message: Message| {
            let Some(numbered) = message
                .numbered
                .as_ref()
                .filter(|_| message.edits.is_empty())
            else {
                return Ok(());
            };
            count += 1;
            if count > GROUP_MESSAGES {
                bail!("the group has more than {GROUP_MESSAGES} messages");
            }
            if std::mem::replace(&mut time_ms, message.time_ms) != message.time_ms {
                settle(std::mem::take(&mut posts));
            }
            let twins: &mut Vec<Twin> = posts.entry(numbered.stem.clone()).or_default();
            twins.push(Twin {
                fingerprint: ContentFingerprint::of(&message),
                is_edited: numbered.edited,
                id: message.id,
            });
            Ok(())
        })
    })?;
    settle(posts);
    Ok(moved)
}

/// Returns for each twin the id that it has in the log, or will get there. `in_log` returns the
/// fingerprint of the logged message with a given id.
fn match_ids(
    stem: &str,
    twins: &[Twin],
    in_log: impl Fn(&str) -> Option<ContentFingerprint>,
) -> Vec<String> {
    let own: BTreeSet<&String> = twins.iter().map(|twin| &twin.id).collect();
    let numbered = || (1..).map(|number| numbered_id(stem, number));
    let known = |id: String| in_log(&id).map(|fingerprint| (id, fingerprint));
    // Posts that were left out leave gaps in the numbers.
    let near = numbered()
        .take(twins.len())
        .chain(own.iter().map(|id| (*id).clone()));
    let mut free: BTreeMap<String, ContentFingerprint> = near.filter_map(known).collect();
    free.extend(numbered().skip(twins.len()).map_while(known));
    let mut ids: Vec<Option<String>> = vec![None; twins.len()];
    let by_text: [Rule; 2] = [
        |twin, fingerprint| twin.fingerprint == *fingerprint,
        |twin, fingerprint| twin.fingerprint.text == fingerprint.text,
    ];
    assign(by_text, twins, &mut free, &mut ids);
    // The text of a recalled post is unknown. Any unmatched twin could be that post, so none of
    // them may be imported.
    let mut recalled = free
        .iter()
        .filter(|(_, fingerprint)| **fingerprint == ContentFingerprint::default());
    if let Some((last, _)) = recalled.clone().next_back() {
        for id in ids.iter_mut().filter(|id| id.is_none()) {
            *id = Some(recalled.next().map_or(last, |(id, _)| id).clone());
        }
    }
    // Guess the rest: the post was edited in the source, or another version of the importer
    // converted its text differently.
    let by_guess: [Rule; 2] = [|twin, _| twin.is_edited, |_, _| true];
    assign(by_guess, twins, &mut free, &mut ids);
    let mut kept: BTreeSet<&String> = own.clone();
    for (twin, id) in twins.iter().zip(&mut ids) {
        if id.is_none() && in_log(&twin.id).is_none() {
            *id = Some(twin.id.clone());
        } else {
            kept.remove(&twin.id);
        }
    }
    let mut new = numbered().filter(|id| in_log(id).is_none() && !kept.contains(id));
    ids.into_iter()
        .filter_map(|id| id.or_else(|| new.next()))
        .collect()
}

/// Tests whether a twin can be the logged post with this fingerprint.
type Rule = fn(&Twin, &ContentFingerprint) -> bool;

/// Gives each twin without an id one of the `free` ids that a rule accepts, preferably its own.
fn assign(
    rules: [Rule; 2],
    twins: &[Twin],
    free: &mut BTreeMap<String, ContentFingerprint>,
    ids: &mut [Option<String>],
) {
    for (fits, may_move) in rules
        .into_iter()
        .flat_map(|rule| [(rule, false), (rule, true)])
    {
        for (twin, id) in twins.iter().zip(&mut *ids).filter(|(_, id)| id.is_none()) {
            let found = match may_move {
                true => free.iter().find(|(_, fingerprint)| fits(twin, fingerprint)),
                false => free
                    .get_key_value(&twin.id)
                    .filter(|(_, fingerprint)| fits(twin, fingerprint)),
            };
            *id = found.map(|(id, _)| id.clone());
            if let Some(id) = id {
                free.remove(id);
            }
        }
    }
}

/// Replaces the ids in a message (its own, its thread's and its edit target's) by those in the log.
pub(super) fn rename(message: &mut Message, ids: &BTreeMap<String, String>) {
    if let Some(target) = ids.get(&message.edits) {
        message.id = message.id.replacen(&message.edits, target, 1);
    }
    for id in [&mut message.id, &mut message.thread, &mut message.edits] {
        if let Some(new) = ids.get(id) {
            id.clone_from(new);
        }
    }
}

#[cfg(test)]
mod tests;
