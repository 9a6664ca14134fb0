//! Deletes old evidence together with its cases. The operator's retention limits do not apply to
//! either.
//!
//! The evidence is in a region's record of reports, a log without members. A cut deletes expired
//! entries from the start of a log.

use bytes::Bytes;
use folkmoot_wire::Code;
use folkmoot_wire::expiry::Period;
use folkmoot_wire::limits::retention::CUT_ENTRIES;
use folkmoot_wire::proto::cut_log::Step;
use folkmoot_wire::proto::{EntryHeader, Kind};

use super::cases;
use crate::answer::{Answer, done, refuse};
use crate::state::group::Group;

/// Applies one step of a cut to the record of reports.
pub(super) fn cut(record: &mut Group, step: Option<Step>) -> Answer {
    let head = record.head()?.ok_or(Code::NotFound)?;
    let Some(Step::Floor(seq) | Step::Newest(seq)) = step else {
        return refuse(Code::Invalid, "a record has no such step");
    };
    let count = seq.saturating_sub(head.floor_seq());
    if count == 0 {
        return done();
    }
    let period = Period::of_reports();
    let (last, now_ms) = (record.header(seq)?, record.proposed().millis());
    if count > CUT_ENTRIES || !last.is_some_and(|last| period.has_expired(&last, now_ms)) {
        return refuse(Code::Invalid, "the new floor is too high");
    }
    if seq == head.seq {
        // The newest entry is never deleted, so append a recall, which has no text, to become the
        // newest.
        let recall = EntryHeader {
            kind: Kind::Recall as i32,
            target: seq,
            ..EntryHeader::default()
        };
        record.commit_system(recall, Bytes::new())?;
        return done();
    }
    cases::forget_up_to(record, seq, count as usize)?;
    record.raise_floor(seq)?;
    done()
}
