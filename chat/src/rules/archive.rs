//! Moves old entries into the archive. The leader has already uploaded their object and read it
//! back.

use folkmoot_wire::archive::Part;
use folkmoot_wire::limits::retention::{CUT_ENTRIES, ENTRIES_SINCE_COPY};
use folkmoot_wire::proto::{AddPart, Kind, LinksValue, PartValue, ReplacePart, StalePartValue};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, expiry, safeguard, version};

use super::cut;
use crate::answer::{Answer, ApplyError, done, refuse};
use crate::state::archive::Removed;
use crate::state::group::Group;

const OUTDATED: &str = "the entries have changed since their object was written";

/// Replaces the oldest entries in the store with rows that describe their part of the archive.
pub(crate) fn add_part(group: &mut Group, add: AddPart) -> Answer {
    cut::require_not_moving(group)?;
    let head = group.head()?.ok_or(Code::NotFound)?;
    let (last, changed) = (add.last, group.proposed().as_u64());
    let mut value = PartValue {
        changed,
        ..add.part.unwrap_or_default()
    };
    if !group.supports(version::APPLY_18) {
        // Older replicas do not know these fields.
        (value.recalled, value.mentions) = (Vec::new(), Vec::new());
    }
    let part = Part { last, value };
    if !expiry::can_expire(&group.id())
        || last >= head.seq
        || !(1..=CUT_ENTRIES.min(last)).contains(&(part.value.steps.len() as u64))
        || part.value.targets.len() != add.links.len()
    {
        return refuse(Code::Invalid, "these entries cannot be a part");
    }
    if part.after() != head.seq_before_stored()
        || group.floor_at(last)? != Some(part.end())
        || safeguard!(PartUpToDate, may_have_recall(group, last, add.read_to)?)
    {
        return refuse(Code::Conflict, OUTDATED);
    }
    let (from, to) = (
        RowKey::Reactions(part.after() + 1),
        RowKey::Reactions(last + 1),
    );
    let responses = group.row_keys_between(from, to, CUT_ENTRIES as usize)?;
    cut::require_ended_packets(group, &responses)?;

    group.put(RowKey::Part(last), part.value.clone())?;
    for (target, links) in part.value.targets.iter().zip(add.links) {
        // A cut may have deleted the message during the upload.
        if links.edit > 0 && *target <= head.floor_seq() {
            group.mark_stale(last, *target, Removed::Text)?;
        }
        group.put(
            RowKey::Links(*target, last),
            LinksValue { changed, ..links },
        )?;
    }
    group.delete_entries(last, |head| head.archived = Some(Box::new(part.end())))?;
    done()
}

/// Whether an entry after `read_to` may recall an entry up to `last`. This searches for recalls
/// instead of checking whether their targets are erased: replicas erase at different times, because
/// each groups its writes differently.
fn may_have_recall(group: &mut Group, last: u64, read_to: u64) -> Result<bool, ApplyError> {
    let newest = group.last_seq()?;
    if !(last..=newest).contains(&read_to) || newest - read_to > ENTRIES_SINCE_COPY {
        return Ok(true);
    }
    for seq in read_to + 1..=newest {
        let header = group.header(seq)?.unwrap_or_default();
        if header.kind() == Kind::Recall && header.target <= last {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Points a part of the archive to a new object, which replaces its old one.
pub(crate) fn replace_part(group: &mut Group, replace: ReplacePart) -> Answer {
    cut::require_not_moving(group)?;
    let part = group.part_with(replace.last)?;
    let Some(mut part) = part.filter(|part| part.value.object == replace.old_object) else {
        return refuse(Code::Conflict, OUTDATED);
    };
    // An object that begins after the part's last entry has only blanks: the part was abandoned.
    // Its files get deleted, so the backup must neither report them as missing nor restore them.
    if group.supports(version::APPLY_17) && replace.floor_chain == part.value.chain {
        part.value.files.clear();
        part.value.mentions.clear();
    }
    if let Some(cut) = replace.cut {
        let floor = cut::cut_within(group, &part, cut, replace.floor_chain)?;
        part.begin_after(floor);
    }
    let stale: StalePartValue = group.row_or_default(RowKey::StalePart(part.last))?;
    stale.drop_files(&mut part.value.files);
    // Before version 18, the new part does not note recalls. From then on, it does.
    if group.supports(version::APPLY_18) {
        part.note_recalls(&stale);
    }
    if stale.changed == replace.stale_changed {
        group.delete(RowKey::StalePart(part.last))?;
    }
    let value = PartValue {
        changed: group.timestamp_after(part.value.changed.max(stale.changed)),
        object: replace.object,
        hash: replace.hash,
        size: replace.size,
        ..part.value
    };
    group.put(RowKey::Part(part.last), value)?;
    done()
}

#[cfg(test)]
mod tests;
