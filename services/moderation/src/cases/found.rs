//! Reads a case from all regions that have it. A *case* collects the reports and decisions about
//! one message, group or user. Each region keeps its part in a *record*, a log that only nodes
//! write.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::fmt;

use folkmoot_actions::evidence::{evidence_of, one_message};
use folkmoot_actions::{all_messages, cases};
use folkmoot_cluster::lookup::GroupLookup;
use folkmoot_ports::{ClusterPort, member_of};
use folkmoot_wire::limits::reports::CASE_HISTORY;
use folkmoot_wire::proto::{
    CaseId, CaseValue, CaseVerdict, Evidence, GroupValue, PersonValue, SealedEntry, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use futures_util::future::join_all;

use super::moderator::Moderator;

/// What a case is about. If `seq` is not 0, a message. Otherwise the group itself, or the user if
/// it is a self group.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Subject {
    pub group: GroupId,
    pub seq: u64,
}

impl Subject {
    pub(super) fn of(id: &CaseId) -> Option<Self> {
        let group = GroupId::from_slice(&id.group).ok()?;
        Some(Self { group, seq: id.seq })
    }

    /// Reads this case's row from one region's record of reports; `None` if that region has none.
    pub(super) async fn read(
        self,
        lookup: &GroupLookup<'_>,
        record: GroupId,
    ) -> Result<Option<CaseValue>, Fault> {
        let read = cases::read(&*lookup.cluster.cluster_port, record, self.group, self.seq);
        lookup.in_group(record, read).await
    }
}

impl fmt::Display for Subject {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}/{}", self.group, self.seq)
    }
}

/// The reports and decisions about one subject, merged from all regions.
pub struct Case {
    pub subject: Subject,
    /// The case's row in each region that has it, with the id of that region's record of reports.
    /// Never empty.
    pub parts: Vec<(GroupId, CaseValue)>,
}

/// The author and the group of a case as they are now. `None`: unknown.
pub struct Current {
    pub author: Option<PersonValue>,
    pub group: Option<GroupValue>,
    /// The author of the message is known to be no member of its group.
    pub has_left: bool,
    /// The message is known to be recalled, or to have expired.
    pub is_deleted: bool,
}

/// Turns a temporary failure, from a region that does not answer, into `None`. The [`GroupLookup`]
/// lists that region in `unreached`.
pub(super) fn unless_unreachable<T>(read: Result<T, Fault>) -> Result<Option<T>, Fault> {
    match read {
        Err(fault) if fault.code.temporary() => Ok(None),
        read => read.map(Some),
    }
}

/// Adds one region's row to the case with this subject in `cases`, or adds a new case.
pub(super) fn join(cases: &mut Vec<Case>, subject: Subject, record: GroupId, value: CaseValue) {
    match cases.iter_mut().find(|case| case.subject == subject) {
        Some(case) => case.parts.push((record, value)),
        None => cases.push(Case {
            subject,
            parts: vec![(record, value)],
        }),
    }
}

impl Case {
    /// Reads the case that `group` and `seq` from a URL name, if the moderator may see it.
    pub async fn find(
        lookup: &GroupLookup<'_>,
        moderator: &Moderator,
        group: &str,
        seq: &str,
    ) -> Result<Self, Fault> {
        let mut missing = Fault::new(Code::NotFound, "there is no such case");
        let (Ok(group), Ok(seq)) = (group.parse(), seq.parse()) else {
            return Err(missing);
        };
        let (subject, mut reads, mut parts) = (Subject { group, seq }, Vec::new(), Vec::new());
        for record in cases::records(&*lookup.cluster.cluster_port) {
            reads.push(async move { (record, subject.read(lookup, record).await) });
        }
        for (record, read) in join_all(reads).await {
            match read {
                Ok(value) => parts.extend(value.map(|value| (record, value))),
                Err(fault) if fault.code.temporary() => missing = fault,
                Err(fault) => return Err(fault),
            }
        }
        let case = Self { subject, parts };
        let is_visible = !case.parts.is_empty() && case.is_for(moderator);
        is_visible.then_some(case).ok_or(missing)
    }

    /// Whether the moderator may see this case.
    pub fn is_for(&self, moderator: &Moderator) -> bool {
        moderator.may_see(self.newest())
    }

    pub async fn current(&self, lookup: &GroupLookup<'_>) -> Current {
        let author = async { person(lookup, self.author()?).await };
        let Subject { group, seq } = self.subject;
        let port: &dyn ClusterPort = &*lookup.cluster.cluster_port;
        // Check that the replica has reached the message. Otherwise the message would look deleted,
        // and its author gone.
        let reaches_message = || async move {
            let head = (seq > 0).then(|| lookup.in_group(group, port.head(group)))?;
            head.await.ok()?.filter(|head| head.seq >= seq)
        };
        let has_left = async {
            reaches_message().await?;
            let key = RowKey::Member(self.author()?);
            let row = lookup.in_group(group, port.row(group, key)).await.ok()?;
            Some(member_of(row).is_err())
        };
        let is_deleted = async {
            reaches_message().await?;
            let read = port.messages(group, one_message(group, seq), 0);
            let found = lookup.in_group(group, read).await.ok()?;
            Some(found.entries.iter().all(SealedEntry::is_erased))
        };
        let (author, group, has_left, is_deleted) = tokio::join!(
            Box::pin(author),
            Box::pin(lookup.group(group)),
            Box::pin(has_left),
            Box::pin(is_deleted)
        );
        Current {
            author,
            group: group.ok(),
            has_left: has_left == Some(true),
            is_deleted: is_deleted == Some(true),
        }
    }

    pub fn values(&self) -> impl Iterator<Item = &CaseValue> {
        self.parts.iter().map(|(_, value)| value)
    }

    /// The row with the newest evidence.
    pub fn newest(&self) -> &CaseValue {
        let newest = self.values().max_by_key(|value| value.copied_ms);
        newest.unwrap_or(&self.parts[0].1)
    }

    pub fn author(&self) -> Option<UserId> {
        UserId::from_slice(&self.newest().author).ok()
    }

    /// The version of the case. It increases with each new copy of evidence, answer of the author
    /// and decision, but not with further reports.
    pub fn version(&self) -> u64 {
        self.values().map(|value| value.news_ms).max().unwrap_or(0)
    }

    /// The decisions, the oldest first.
    pub fn verdicts(&self) -> Vec<&CaseVerdict> {
        let all = self.values().flat_map(|value| &value.verdicts);
        let by_id: BTreeMap<u64, &CaseVerdict> = all.map(|verdict| (verdict.id, verdict)).collect();
        by_id.into_values().collect()
    }

    /// The people whose reports the case shows.
    pub fn reporters(&self) -> impl Iterator<Item = UserId> {
        let reports = self.values().flat_map(|value| &value.reports);
        reports.filter_map(|report| UserId::from_slice(&report.reporter).ok())
    }

    /// The copies of the reported content, oldest first, each with the record that stores it.
    pub async fn evidence(
        &self,
        lookup: &GroupLookup<'_>,
    ) -> Result<Vec<(GroupId, Evidence)>, Fault> {
        let mut all = Vec::new();
        for (record, value) in &self.parts {
            let read = all_messages(&*lookup.cluster.cluster_port, *record, value.copies.clone());
            for entry in lookup.in_group(*record, read).await?.entries {
                let hlc = entry.decode_header().unwrap_or_default().hlc;
                all.extend(evidence_of(&entry).map(|evidence| (hlc, (*record, evidence))));
            }
        }
        all.sort_by_key(|(hlc, _)| *hlc);
        Ok(all.into_iter().map(|(_, copy)| copy).collect())
    }
}

/// The author's most recent decided cases, newest first.
pub async fn of_author(lookup: &GroupLookup<'_>, author: UserId) -> Vec<Case> {
    let (mut lists, mut reads, mut found) = (Vec::new(), Vec::new(), Vec::new());
    for record in cases::records(&*lookup.cluster.cluster_port) {
        lists.push(async move {
            (
                record,
                lookup.row(record, RowKey::AuthorCases(author)).await,
            )
        });
    }
    for (record, list) in join_all(lists).await {
        if let Ok(Some(row::Value::AuthorCases(list))) = list {
            for subject in list.cases.iter().filter_map(Subject::of) {
                reads.push(async move { (subject, record, subject.read(lookup, record).await) });
            }
        }
    }
    for (subject, record, read) in join_all(reads).await {
        if let Ok(Some(value)) = read {
            join(&mut found, subject, record, value);
        }
    }
    found.sort_by_key(|case| Reverse(case.version()));
    found.truncate(CASE_HISTORY);
    found
}

/// The current names of these people. Leaves out those whose home does not answer.
pub async fn names(lookup: &GroupLookup<'_>, people: BTreeSet<UserId>) -> BTreeMap<UserId, String> {
    let mut reads = Vec::new();
    for user in people {
        reads.push(async move { Some((user, person(lookup, user).await?.name)) });
    }
    let names = join_all(reads).await.into_iter().flatten();
    names.filter(|(_, name)| !name.is_empty()).collect()
}

/// Reads a user's profile; `None` if it is missing, or the user's home does not answer.
async fn person(lookup: &GroupLookup<'_>, user: UserId) -> Option<PersonValue> {
    let row = lookup.row(user.self_group(), RowKey::Person).await;
    row.ok()??.content()
}
