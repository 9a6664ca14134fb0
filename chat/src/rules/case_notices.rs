//! Tells authors and reporters what moderators have decided. These private notices belong to the
//! user's self group, and not to the group of the message: so they also reach a banned user.

use bytes::Bytes;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::limits::reports::CASE_KEEP_MS;
use folkmoot_wire::proto::outbox_delivery::Effect;
use folkmoot_wire::proto::{
    CaseDecision, CaseId, CaseNotice, CaseValue, CaseVerdict, MarkNotice, OwnValue, PrivateNotice,
    ToldEffect,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{UserId, limits};

use crate::answer::{Answer, ApplyError, done};
use crate::state::group::Group;

pub(super) fn notify_author(
    record: &mut Group,
    id: &CaseId,
    case: &CaseValue,
    verdict: &CaseVerdict,
) {
    let reasons = (0..).zip(&case.by_reason);
    let about = CaseNotice {
        is_author: true,
        decision: verdict.decision,
        reason: reasons
            .max_by_key(|(_, count)| **count)
            .map_or(0, |(reason, _)| reason),
        until_ms: verdict.until_ms,
        may_answer: case.may_answer,
        ..about(id, case)
    };
    notify(record, &case.author, verdict, about);
}

/// Whether the latest measure in this case, such as a ban, still stands. It does not if it was
/// lifted, or if both new evidence and a dismissal came after it.
pub(super) fn is_acted_on(case: &CaseValue) -> bool {
    let mut verdicts = case.verdicts.iter().rev().enumerate();
    let measure = verdicts.find(|(_, verdict)| verdict.decision() != CaseDecision::Dismiss);
    measure.is_some_and(|(later, verdict)| {
        let is_recent = later == 0 || Hlc::from_u64(verdict.id).millis() >= case.copied_ms;
        is_recent && verdict.decision() != CaseDecision::Lift
    })
}

/// Notifies the reporters who were not yet told of a decision. They learn neither the measure nor
/// its reason.
pub(super) fn notify_reporters(record: &mut Group, id: &CaseId, case: &mut CaseValue) {
    let Some(verdict) = case.verdicts.last() else {
        return;
    };
    let mut about = about(id, case);
    about.set_decision(match is_acted_on(case) {
        true => CaseDecision::Acted,
        false => CaseDecision::Dismiss,
    });
    for reporter in case.reporters.iter().skip(case.told as usize) {
        notify(record, reporter, verdict, about.clone());
    }
    case.told = case.reporters.len() as u32;
}

/// Builds the fields that all notices about this case share.
fn about(id: &CaseId, case: &CaseValue) -> CaseNotice {
    CaseNotice {
        group: id.group.clone(),
        seq: id.seq,
        name: case.name.clone(),
        ..CaseNotice::default()
    }
}

/// Sends `user` a private notice of a verdict. Only the author gets the moderator's text.
fn notify(record: &mut Group, user: &[u8], verdict: &CaseVerdict, about: CaseNotice) {
    let Ok(user) = UserId::from_slice(user) else {
        return;
    };
    // The notice's id is equal in all regions, so a user who has reported in two regions gets one
    // notice.
    let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 case notice");
    hasher.update(&about.group).update(&about.seq.to_be_bytes());
    hasher.update(&verdict.id.to_be_bytes());
    let at_ms = record.proposed().millis();
    let text = if about.is_author {
        verdict.text.as_str()
    } else {
        ""
    };
    let notice = PrivateNotice {
        id: Bytes::copy_from_slice(&hasher.finalize().as_bytes()[..16]),
        text: text.to_owned(),
        at_ms,
        until_ms: at_ms + CASE_KEEP_MS,
        about: Some(about),
        ..PrivateNotice::default()
    };
    let effect = ToldEffect {
        group: user.self_group().to_bytes(),
        notice: Some(notice),
    };
    record.send_effect(user.self_group(), Effect::Told(effect));
}

/// Stores a notice for the user of this self group. It replaces an earlier notice about the same
/// case.
pub(super) fn receive(group: &mut Group, notice: &PrivateNotice) -> Result<(), ApplyError> {
    let mut own: OwnValue = group.row_or_default(RowKey::Own(group.id()))?;
    if own.notices.iter().any(|held| held.id == notice.id) {
        return Ok(());
    }
    let case_of = |notice: &PrivateNotice| {
        let about = notice.about.as_ref()?;
        Some((about.group.clone(), about.seq, about.is_author))
    };
    let now_ms = group.proposed().millis();
    own.notices
        .retain(|held| held.until_ms > now_ms && case_of(held) != case_of(notice));
    if own.notices.len() >= limits::NOTICES {
        // Answers to the user's own reports must not push out a decision against the user.
        let weight = |position: &usize| {
            let about = own.notices[*position].about.as_ref();
            about.map(|about| (about.may_answer, !about.seen, about.is_author))
        };
        let lightest = (0..own.notices.len()).min_by_key(weight);
        own.notices.remove(lightest.unwrap_or(0));
    }
    own.notices.push(notice.clone());
    store(group, own)
}

/// Records that the user of this self group has seen a notice, or has answered the notice.
pub(crate) fn mark(group: &mut Group, mark: MarkNotice) -> Answer {
    let MarkNotice { id, answered } = mark;
    group.require_self_group()?;
    let mut own: OwnValue = group.row_or_default(RowKey::Own(group.id()))?;
    let notice = own.notices.iter_mut().find(|notice| notice.id == id);
    if let Some(about) = notice.and_then(|notice| notice.about.as_mut()) {
        about.seen = true;
        about.may_answer &= !answered;
        store(group, own)?;
    }
    done()
}

fn store(group: &mut Group, mut own: OwnValue) -> Result<(), ApplyError> {
    own.changed = group.timestamp_after(own.changed);
    group.put(RowKey::Own(group.id()), own)
}
