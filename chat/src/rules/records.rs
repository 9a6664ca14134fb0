//! Records: logs without members, such as the audit log of a region. Only nodes write into them.
//!
//! A record has no group row, so the other rules and all readers treat it as a group that does not
//! exist. It begins with its first entry.

use bytes::Bytes;
use folkmoot_wire::Code;
use folkmoot_wire::limits::reports::EVIDENCE_MAX;
use folkmoot_wire::proto::{Append, EntryHeader, KeepEvidence, Kind};

use crate::answer::{Answer, Checked, done, refuse};
use crate::state::group::Group;
use crate::state::request::{Request, Source, Writer};
use crate::state::sequence::committed;

/// Appends a node's notice to a record, unless an earlier attempt has done so.
pub(crate) fn append(group: &mut Group, append: Append) -> Answer {
    if !group.id().is_record() || append.kind() != Kind::Notice || !append.sender.is_empty() {
        return refuse(
            Code::Invalid,
            "the command must be a notice without a sender, for a record",
        );
    }
    let source = Source::Application {
        earlier: None,
        writer: Writer::default(),
    };
    let request = Request::check(append, None, &source)?;
    if let Some(outcome) = group.deduplicate(&request)? {
        return Ok(outcome);
    }
    committed(&group.commit(&request, "")?)
}

/// Appends the command's evidence to a record.
pub(crate) fn keep(record: &mut Group, keep: KeepEvidence) -> Answer {
    committed(&append_evidence(record, keep.evidence)?)
}

/// Appends evidence to a record, as a notice. It may exceed the size limit of a message, because it
/// contains messages.
pub(super) fn append_evidence(record: &mut Group, body: Bytes) -> Checked<EntryHeader> {
    if !record.id().keeps_evidence() {
        return refuse(Code::Invalid, "this is no record for evidence");
    }
    if body.len() > EVIDENCE_MAX {
        let detail = format!("evidence can have at most {EVIDENCE_MAX} bytes");
        return refuse(Code::TooLarge, detail);
    }
    let header = EntryHeader {
        kind: Kind::Notice as i32,
        ..EntryHeader::default()
    };
    Ok(record.commit_system(header, body)?)
}

/// Erases the evidence in these entries by recalling them. Skips the seqs that have no notice.
pub(super) fn erase(record: &mut Group, seqs: Vec<u64>) -> Answer {
    let floor = record.head()?.unwrap_or_default().floor_seq();
    for target in seqs.into_iter().filter(|seq| *seq > floor) {
        if (record.header(target)?).is_some_and(|copy| copy.kind() == Kind::Notice) {
            let recall = EntryHeader {
                kind: Kind::Recall as i32,
                target,
                ..EntryHeader::default()
            };
            record.commit_system(recall, Bytes::new())?;
        }
    }
    done()
}

#[cfg(test)]
mod tests;
