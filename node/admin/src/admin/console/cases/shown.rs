//! Cases and their evidence as the admin API shows them.

use std::collections::BTreeMap;

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use folkmoot_actions::evidence::copy_of;
use folkmoot_crdt::hlc::Hlc;
use folkmoot_moderation::cases::found::{Case, Subject};
use folkmoot_ops::api::cases::{
    AuthorAnswer, CaseAttachment, CaseAuthor, CaseComment, CaseEvidence, CaseFacts, CaseFile,
    CaseGroup, CaseHistory, CaseItem, CaseKind, CaseMessage, CaseProfile, CaseSummary, Decision,
    EarlierCase, Verdict,
};
use folkmoot_ops::api::people::PersonName;
use folkmoot_wire::proto::{
    Attachment, CaseDecision, CaseVerdict, Content, Evidence, ReportReason, SealedEntry,
};
use folkmoot_wire::{GroupId, ObjectId, UserId, stickers};
use prost::Message;

use crate::admin::console::lookup::Lookup;

type Names = BTreeMap<UserId, String>;

pub(super) fn decision(stored: CaseDecision) -> Decision {
    match stored {
        CaseDecision::Dismiss => Decision::Dismiss,
        CaseDecision::Remove => Decision::Remove,
        CaseDecision::Mute => Decision::Mute,
        CaseDecision::Ban => Decision::Ban,
        CaseDecision::Disable => Decision::Disable,
        CaseDecision::RemoveAll => Decision::RemoveAll,
        CaseDecision::Freeze => Decision::Freeze,
        CaseDecision::Dissolve => Decision::Dissolve,
        CaseDecision::Lift => Decision::Lift,
        // Only the notices to reporters say `Acted`.
        CaseDecision::Acted | CaseDecision::Unspecified => Decision::Unspecified,
    }
}

fn reason_name(reason: i32) -> String {
    let reason = ReportReason::try_from(reason).unwrap_or(ReportReason::Other);
    reason
        .as_str_name()
        .trim_start_matches("REPORT_REASON_")
        .to_lowercase()
}

/// Returns a case's row in the moderators' queue. It contains no message texts, because the audit
/// log does not record who lists the queue.
pub(super) fn summary(lookup: &Lookup<'_>, case: &Case) -> CaseSummary {
    let (Subject { group, seq }, newest) = (case.subject, case.newest());
    let mut reasons: BTreeMap<String, u64> = BTreeMap::new();
    for (reason, count) in case.values().flat_map(|value| (0..).zip(&value.by_reason)) {
        if *count > 0 {
            *reasons.entry(reason_name(reason)).or_default() += u64::from(*count);
        }
    }
    let is_person = group.self_user().is_some();
    let kind = match (seq, is_person) {
        (0, true) => CaseKind::Person,
        (0, false) => CaseKind::Group,
        _ => CaseKind::Message,
    };
    let place = CaseGroup {
        id: group.to_string(),
        name: newest.name.clone(),
        direct: group.is_direct(),
    };
    let regions = case
        .parts
        .iter()
        .map(|(record, _)| lookup.region_name(record.region()).to_owned());
    let facts = CaseFacts {
        id: case.subject.to_string(),
        kind,
        group: (!is_person).then_some(place),
        seq,
        open: case.values().any(|value| value.open),
        opened_ms: case
            .values()
            .map(|value| value.copied_ms)
            .min()
            .unwrap_or(0),
        reports: reasons.values().sum(),
        reasons,
        answered: case.values().any(|value| !value.answer.is_empty()),
        decision: case
            .verdicts()
            .last()
            .map(|verdict| decision(verdict.decision())),
        regions: regions.collect(),
        version: case.version(),
    };
    let author = CaseAuthor {
        id: case.author().map(|user| user.to_string()),
        name: newest.author_name.clone(),
    };
    CaseSummary { facts, author }
}

/// Collects what reporters, moderators and the author have said about a case. `of_author` lists the
/// author's cases, and may include `case` itself.
pub(super) fn history(case: &Case, of_author: &[Case], names: &Names) -> CaseHistory {
    let comments = case
        .values()
        .flat_map(|value| &value.reports)
        .map(|report| {
            let reporter = UserId::from_slice(&report.reporter).ok();
            CaseComment {
                reporter: reporter.map(|user| PersonName {
                    id: user.to_string(),
                    name: names.get(&user).cloned(),
                }),
                reason: reason_name(report.reason),
                text: report.text.clone(),
                at_ms: report.at_ms,
            }
        });
    let answered = case.values().find(|value| !value.answer.is_empty());
    let decisions = case.verdicts().into_iter().map(|one| verdict(one, names));
    let others = of_author
        .iter()
        .filter(|other| other.subject != case.subject);
    let earlier = others.filter_map(|other| {
        // Dismissing the author's answer leaves the earlier measure in force, so show that measure.
        let verdicts = other.verdicts();
        let measure = verdicts
            .iter()
            .rfind(|one| one.decision() != CaseDecision::Dismiss);
        let verdict = verdict(measure.or(verdicts.last())?, names);
        Some(EarlierCase {
            id: other.subject.to_string(),
            name: other.newest().name.clone(),
            verdict,
        })
    });
    CaseHistory {
        comments: comments.collect(),
        answer: answered.map(|value| AuthorAnswer {
            text: value.answer.clone(),
            at_ms: value.answered_ms,
        }),
        decisions: decisions.collect(),
        earlier: earlier.collect(),
    }
}

fn verdict(verdict: &CaseVerdict, names: &Names) -> Verdict {
    let by = verdict.by.parse::<UserId>().ok();
    Verdict {
        decision: decision(verdict.decision()),
        reason: verdict.text.clone(),
        by: verdict.by.clone(),
        by_name: by.and_then(|user| names.get(&user)).cloned(),
        at_ms: Hlc::from_u64(verdict.id).millis(),
        until_ms: (verdict.until_ms > 0).then_some(verdict.until_ms),
    }
}

/// Merges all copies of a case's evidence into one view. `copies` must be ordered oldest first.
pub(super) fn evidence(subject: Subject, copies: &[(GroupId, Evidence)]) -> CaseEvidence {
    let all = || copies.iter().map(|(_, evidence)| evidence);
    let file = |one: &Attachment| {
        let id = ObjectId::from_slice(&one.object).ok();
        CaseFile {
            name: one.name.clone(),
            r#type: one.r#type.clone(),
            size: one.size,
            path: id.map(|id| format!("/cases/{subject}/files/{id}")),
            copied: all().any(|evidence| copy_of(evidence, &one.object).is_some()),
        }
    };
    let profile = all().rev().find_map(|evidence| evidence.profile.as_ref());
    let profile = profile.map(|profile| {
        let picture = Attachment {
            object: profile.picture.clone(),
            name: "picture".into(),
            r#type: "image/*".into(),
            ..Attachment::default()
        };
        let picture = (!picture.object.is_empty()).then(|| file(&picture));
        CaseProfile {
            name: profile.name.clone(),
            text: profile.text.clone(),
            picture,
        }
    });
    let mut items = Vec::new();
    for item in all().flat_map(|evidence| &evidence.items) {
        let picture = item.sticker.as_ref().map(stickers::attachment);
        let item = CaseItem {
            text: item.text.clone(),
            picture: picture.as_ref().map(file),
        };
        if !items.contains(&item) {
            items.push(item);
        }
    }
    // Any reporter may lie, so keep the quotes of all reporters.
    let (mut quotes, mut proofs) = (Vec::new(), Vec::new());
    for evidence in all() {
        if !evidence.quote.is_empty() && !quotes.contains(&evidence.quote.as_str()) {
            quotes.push(evidence.quote.as_str());
        }
        let proof = BASE64_STANDARD.encode(&evidence.proof);
        if !proof.is_empty() && !proofs.contains(&proof) {
            proofs.push(proof);
        }
    }
    CaseEvidence {
        versions: to_messages(all().flat_map(|evidence| &evidence.versions), &file),
        context: to_messages(all().flat_map(|evidence| &evidence.context), &file),
        quote: (!quotes.is_empty()).then(|| quotes.join("\n\n")),
        proofs,
        profile,
        items,
    }
}

/// Converts entries to messages, ordered by seq. Of several copies of an entry, uses the first that
/// is not erased.
fn to_messages<'a>(
    entries: impl Iterator<Item = &'a SealedEntry>,
    file: &dyn Fn(&Attachment) -> CaseFile,
) -> Vec<CaseMessage> {
    let mut by_seq = BTreeMap::new();
    for entry in entries {
        let header = entry.decode_header().unwrap_or_default();
        // The sender controls `cipher`, so ignore it and show any body that decodes, except where
        // members would see a different text.
        let content = Content::decode(entry.body.clone())
            .ok()
            .filter(|_| header.key == 0)
            .unwrap_or_default();
        let mut files = Vec::new();
        for one in &content.attachments {
            files.push(CaseAttachment {
                file: file(one),
                preview: preview_path(one, file),
            });
        }
        let line = CaseMessage {
            seq: header.seq,
            at_ms: header.time_ms(),
            sender: UserId::from_slice(&header.sender)
                .ok()
                .map(|user| user.to_string()),
            name: header.nick,
            text: content.text.clone(),
            deleted: entry.is_erased(),
            encrypted: header.cipher != 0,
            files,
            extras: extra_texts(content),
        };
        if by_seq
            .get(&header.seq)
            .is_none_or(|known: &CaseMessage| known.deleted)
        {
            by_seq.insert(header.seq, line);
        }
    }
    by_seq.into_values().collect()
}

/// Returns the path of an attachment's thumbnail. The sender chooses the thumbnail, so it may show
/// something other than the file.
fn preview_path(one: &Attachment, file: &dyn Fn(&Attachment) -> CaseFile) -> Option<String> {
    let preview = Attachment {
        object: one.thumbnail.clone(),
        ..Attachment::default()
    };
    file(&preview).path
}

/// Returns the texts of a message other than its `text` field, such as poll options and link
/// previews.
fn extra_texts(content: Content) -> Vec<String> {
    let (poll, link) = (
        content.poll.unwrap_or_default(),
        content.preview.unwrap_or_default(),
    );
    let mut texts = vec![poll.question];
    texts.extend(poll.options);
    texts.extend(content.packet.map(|packet| packet.greeting));
    texts.extend([
        link.url,
        link.title,
        link.description,
        content.forwarded_from,
        content.data,
    ]);
    // The sender controls `fallback`, so leave out only those texts that `text` really repeats.
    let repeated = if content.fallback {
        content.text.as_str()
    } else {
        ""
    };
    texts.retain(|text| !repeated.contains(text.as_str()));
    texts
}

#[cfg(test)]
mod tests;
