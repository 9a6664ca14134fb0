//! Files abuse reports. All reports about one message, group or person form a *case*. Each region
//! keeps its cases in a *record*, a group without members. A node files in the record of its own
//! region, so that a region that is cut off can still accept reports. A node that may not store the
//! reported group files in the record of that group's home region.

pub mod awaited_files;
mod items;

use bytes::Bytes;
use folkmoot_chat::{check_room, needs_evidence};
use folkmoot_ports::{ClusterPort, MediaService};
use folkmoot_wire::limits::reports::{
    EDIT_PAGES, EDITS_BYTES, EVIDENCE_FILES, EVIDENCE_WAIT, REPORT_TEXT_MAX,
};
use folkmoot_wire::proto::{
    CaseCountValue, CaseId, CaseReport, CaseValue, Evidence, FileReport, GroupValue, Kind,
    ReportReason, ReportedProfile, RuleReport, SealedEntry, StoredDue, command, outcome, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, Fault, GroupId, ObjectId, RegionId, UserId, limits, text};
use prost::Message;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout, timeout_at};

use crate::evidence::{self, is_message, one_message, original_files, seq_of};
use crate::profile::content_of;
use crate::rows::missing_as_none;

pub use folkmoot_chat::OPEN_PLACES;

/// A report. The caller has checked that the reporter may see the group.
#[derive(Debug, Clone)]
pub struct NewReport {
    /// The reported group, or the group of the reported message. For a report about a person, their
    /// self group.
    pub group: GroupId,
    /// The seq of the reported message, or of an edit of it. 0 if the report is about the group or
    /// the person.
    pub seq: u64,
    pub report: CaseReport,
    /// The first entry that the reporter may see.
    pub visible_from: u64,
    /// Whether the evidence also includes the messages around the reported one, or the last
    /// messages of a reported group.
    pub with_context: bool,
    /// The text as the reporter saw it.
    pub quote: String,
    /// For an encrypted message: the content that the reporter's device has decrypted, with the
    /// sender's signature.
    pub proof: Bytes,
    /// The entry `seq` as a word list or the moderation webhook saw it. The group may no longer
    /// have it.
    pub judged: Option<SealedEntry>,
}

/// The ids of the records that store reports, one for each region whose record has a known home.
#[must_use]
pub fn records(port: &dyn ClusterPort) -> Vec<GroupId> {
    let placement = port.placement();
    let regions = placement.state().regions.iter();
    let records = regions.map(|region| GroupId::reports(RegionId(region.id as u16)));
    records
        .filter(|record| port.home_of(record).is_some())
        .collect()
}

/// The record in which this node files a report with content of this group.
///
/// # Errors
/// `unavailable` while this node does not know its region.
pub fn record_for(port: &dyn ClusterPort, group: GroupId) -> Result<GroupId, Fault> {
    let region = match port.may_store_group(&group) {
        true => port.placement().region_id(&port.region()),
        false => Some(port.home_region(&group)),
    };
    Ok(GroupId::reports(region.ok_or(Code::Unavailable)?))
}

/// The record that keeps a rule's report about a person until it becomes a case. The report quotes
/// what the person wrote in `group`, or else in their profile. If this node may store neither the
/// group nor the person, the group decides.
///
/// # Errors
/// As [`record_for`].
pub fn record_for_text(
    port: &dyn ClusterPort,
    author: UserId,
    group: Option<GroupId>,
) -> Result<GroupId, Fault> {
    let forbidden = group.filter(|group| !port.may_store_group(group));
    record_for(port, forbidden.unwrap_or(author.self_group()))
}

async fn row_of_record(
    port: &dyn ClusterPort,
    record: GroupId,
    key: RowKey,
) -> Result<Option<row::Value>, Fault> {
    // The record does not exist until its first report.
    let row = missing_as_none(port.row_at_home(record, key).await)?;
    Ok(row.and_then(|row| row.value))
}

/// The case about the message `seq` of a group in one record.
///
/// # Errors
/// When the record does not answer.
pub async fn read(
    port: &dyn ClusterPort,
    record: GroupId,
    group: GroupId,
    seq: u64,
) -> Result<Option<CaseValue>, Fault> {
    let case = row_of_record(port, record, RowKey::Case(group, seq)).await?;
    Ok(case.and_then(row::Value::content))
}

/// The number of open cases in one record.
///
/// # Errors
/// When the record does not answer.
pub async fn count_open(port: &dyn ClusterPort, record: GroupId) -> Result<u32, Fault> {
    let count = row_of_record(port, record, RowKey::CaseCount).await?;
    let count = count.and_then(row::Value::content::<CaseCountValue>);
    Ok(count.map_or(0, |count| count.open))
}

/// Files the report of a word list or of the moderation webhook, which `task` has stored.
///
/// # Errors
/// As [`file()`].
pub async fn report_by_rule(
    port: &dyn ClusterPort,
    media: Option<&dyn MediaService>,
    task: &StoredDue,
    report: &RuleReport,
) -> Result<(), Fault> {
    let about = if task.seq > 0 {
        &task.group
    } else {
        &report.about
    };
    let group = GroupId::from_slice(about).map_err(|_| Code::Invalid)?;
    let new = NewReport {
        group,
        seq: task.seq,
        report: CaseReport {
            reason: ReportReason::Rule as i32,
            text: text::cut(&report.text, REPORT_TEXT_MAX).to_owned(),
            ..CaseReport::default()
        },
        visible_from: 1,
        // No context in a direct chat: no participant has chosen to show more of it.
        with_context: group.is_group(),
        quote: String::new(),
        proof: Bytes::new(),
        judged: task.entry.clone(),
    };
    file(port, media, new, &Mutex::new(())).await.map(drop)
}

/// Files a report, and copies the evidence if its case lacks it. Reports that share the lock
/// `copying` copy one after the other, so that a message which many people report is copied only
/// once. Returns the seq of the case: for an edit, that of its message.
///
/// # Errors
/// `target_not_found` for a message that the reporter cannot see, `invalid` for their own, `busy` if
/// the queue is full; or when the group or the record does not answer.
pub async fn file(
    port: &dyn ClusterPort,
    media: Option<&dyn MediaService>,
    new: NewReport,
    copying: &Mutex<()>,
) -> Result<u64, Fault> {
    let group = new.group;
    let mut filing = Filing {
        port,
        op: FileReport::default(),
        evidence: Evidence::default(),
        new,
    };
    filing.read_subject().await?;
    // Choose only now, because the read may have found that the group has another home.
    let record = record_for(port, group)?;
    let mut turn = None;
    if filing.lacks_evidence(record).await? {
        // After this timeout, copy without the lock: a second copy is better than a report that
        // waits behind slow ones.
        let waited = timeout_at(Instant::now() + EVIDENCE_WAIT, copying.lock()).await;
        if filing.lacks_evidence(record).await? {
            turn = waited.ok();
            filing.complete_evidence().await;
        }
    }
    let outcome = port
        .propose(record, command::Op::FileReport(filing.op))
        .await?;
    drop(turn);
    // From here on, the record notes that the files are awaited, so copying them in the media store
    // may take its time.
    if let (Some(media), Some(outcome::Result::Committed(_))) = (media, &outcome.result) {
        let seq = filing.new.seq;
        let files = original_files(&filing.evidence);
        let copies = awaited_files::copy(port, media, record, (group, seq), files);
        let _ = timeout(EVIDENCE_WAIT, copies).await;
    }
    Ok(filing.new.seq)
}

/// A report that is being filed: the request, and the command and the evidence built from it.
struct Filing<'a> {
    port: &'a dyn ClusterPort,
    new: NewReport,
    op: FileReport,
    evidence: Evidence,
}

impl Filing<'_> {
    async fn row(&self, key: RowKey) -> Result<Option<row::Value>, Fault> {
        let row = self.port.row(self.new.group, key).await?;
        Ok(row.and_then(|row| row.value))
    }

    /// Reads the reported person, group or message, and fills in the command and the first
    /// evidence. Fails if the reporter is its author or owner.
    async fn read_subject(&mut self) -> Result<(), Fault> {
        let group = self.new.group;
        let value = match self.row(RowKey::Group).await? {
            Some(row::Value::Group(value)) => value,
            _ if self.new.judged.is_some() => GroupValue::default(),
            _ => return Err(Code::NotFound.into()),
        };
        if group.is_group() {
            self.op.name.clone_from(&value.name);
        }
        match (self.new.seq, group.self_user()) {
            (0, Some(user)) => {
                self.op.author = user.to_bytes();
                self.read_person().await?;
            }
            (0, None) => self.read_group(value).await?,
            _ => self.read_message().await?,
        }
        if !self.op.author.is_empty() && self.op.author == self.new.report.reporter {
            let detail = "you cannot report yourself, or what is your own";
            return Err(Fault::new(Code::Invalid, detail));
        }
        self.evidence.group = group.to_bytes();
        self.op.report = Some(self.new.report.clone());
        self.op.id = Some(CaseId {
            group: group.to_bytes(),
            seq: self.new.seq,
        });
        Ok(())
    }

    async fn read_person(&mut self) -> Result<(), Fault> {
        if let Some(row::Value::Person(person)) = self.row(RowKey::Person).await? {
            self.op.author_name.clone_from(&person.name);
            self.evidence.profile = Some(ReportedProfile {
                name: person.name,
                text: person.status,
                picture: person.picture,
            });
        }
        Ok(())
    }

    /// Sets the author's name in the report to their nick in the group, if they have a member row.
    async fn read_nick(&mut self, author: &[u8]) -> Result<(), Fault> {
        if let Ok(author) = UserId::from_slice(author)
            && let Some(row::Value::Member(member)) = self.row(RowKey::Member(author)).await?
        {
            self.op.author_name = member.self_.unwrap_or_default().nick;
        }
        Ok(())
    }

    async fn read_group(&mut self, value: GroupValue) -> Result<(), Fault> {
        self.read_nick(&value.owner).await?;
        let mut texts = String::new();
        if self.new.with_context
            && let Some(row::Value::Profile(document)) = self.row(RowKey::Profile).await?
            && let Some(profile) = content_of(&document)
        {
            texts = format!("{}\n\n{}", profile.topic, profile.announcement);
        }
        self.op.author = value.owner;
        self.evidence.profile = Some(ReportedProfile {
            name: value.name,
            text: text::cut(texts.trim(), limits::reports::QUOTE_MAX).to_owned(),
            picture: value.picture,
        });
        Ok(())
    }

    /// Makes the reported message and its latest edit the evidence. If the report names an edit,
    /// changes `new.seq` to the message that was edited.
    async fn read_message(&mut self) -> Result<(), Fault> {
        let (port, group, visible_from) = (self.port, self.new.group, self.new.visible_from);
        let read = |seq| port.messages(group, one_message(group, seq), visible_from);
        let mut found = read(self.new.seq).await?;
        let judged = self.new.judged.clone();
        let named = judged.as_ref().or(found.entries.first());
        if let Some(edited) = named.and_then(SealedEntry::edited_message) {
            self.new.seq = edited;
            found = read(edited).await?;
        }
        let mut versions = Vec::from_iter(found.entries.pop().filter(is_message));
        if versions.iter().any(|message| !message.is_erased()) {
            let edit = found.changes.pop();
            versions.extend(edit.filter(|change| change.kind() == Kind::Edit));
        }
        if let Some(judged) = judged {
            self.op.judged = seq_of(&judged);
            versions.retain(|version| seq_of(version) != seq_of(&judged));
            versions.push(judged);
            versions.sort_by_key(seq_of);
        }
        let (Some(first), Some(shown)) = (versions.first(), versions.last()) else {
            return Err(Code::TargetNotFound.into());
        };
        let header = first.decode_header().map_err(|_| Code::TargetNotFound)?;
        if shown.is_erased() || shown.decode_header().is_ok_and(|header| header.cipher != 0) {
            self.evidence.quote.clone_from(&self.new.quote);
            if group.is_encrypted() {
                self.evidence.proof.clone_from(&self.new.proof);
            }
        }
        self.op.author = Bytes::copy_from_slice(header.author());
        self.op.author_name = header.nick;
        self.op.edit = shown.edited_message().map_or(0, |_| seq_of(shown));
        self.evidence.versions = versions;
        self.read_nick(&header.webhook_by).await
    }

    /// Whether the case still needs evidence. Fails if the report would open a case while the queue
    /// of open cases is full, so that nothing is copied in vain.
    async fn lacks_evidence(&self, record: GroupId) -> Result<bool, Fault> {
        let case = read(self.port, record, self.new.group, self.new.seq).await?;
        let case = case.unwrap_or_default();
        let lacks = needs_evidence(&case, &self.op, self.port.wall_ms());
        if lacks && !case.open {
            check_room(count_open(self.port, record).await?, &self.new.report)?;
        }
        Ok(lacks)
    }

    /// Adds earlier edits, shown items and neighbouring messages to the evidence, as far as they
    /// can be read within `EVIDENCE_WAIT`, and stores the evidence in the command.
    async fn complete_evidence(&mut self) {
        let deadline = Instant::now() + EVIDENCE_WAIT;
        let needed = self.evidence.versions.clone();
        if let Ok(Ok(edits)) = timeout_at(deadline - EVIDENCE_WAIT / 2, self.earlier_edits()).await
        {
            self.evidence.versions.extend(edits);
            self.evidence.versions.sort_by_key(seq_of);
            self.evidence
                .versions
                .dedup_by_key(|version| seq_of(version));
        }
        while original_files(&self.evidence).len() > EVIDENCE_FILES {
            let versions = &mut self.evidence.versions;
            let optional = versions
                .iter()
                .position(|version| !needed.contains(version));
            // If only needed versions remain (the message, a judged edit and a later edit), drop
            // the oldest: the message.
            versions.remove(optional.unwrap_or(0));
        }
        let items = items::shown_by(self.port, self.new.group, &self.evidence);
        if let Ok(Ok(items)) = timeout_at(deadline, items).await {
            self.evidence.items = items;
        }
        let context = timeout_at(deadline, self.context()).await;
        self.evidence.context = context.ok().and_then(Result::ok).unwrap_or_default();
        let files = original_files(&self.evidence);
        self.op.files = files.iter().map(ObjectId::to_bytes).collect();
        let texts = self
            .evidence
            .versions
            .iter()
            .filter(|version| !version.is_erased());
        self.op.texts = texts.map(seq_of).collect();
        self.op.evidence = self.evidence.encode_to_vec().into();
    }

    /// Reads the messages around the reported one. Empty if the report does not ask for them, or
    /// the group is encrypted.
    async fn context(&self) -> Result<Vec<SealedEntry>, Fault> {
        let new = &self.new;
        let message = self.evidence.versions.first();
        let header = message.and_then(|message| message.decode_header().ok());
        let answered = header.map_or([0; 2], |header| [header.thread, header.reply_to]);
        // Nobody could read the neighbours of an encrypted message.
        match new.with_context && !new.group.is_encrypted() {
            true => {
                evidence::context(self.port, new.group, new.seq, answered, new.visible_from).await
            }
            false => Ok(Vec::new()),
        }
    }

    /// Reads the edits before the latest one, because an author may have added an insult in one
    /// edit and removed it in the next.
    async fn earlier_edits(&self) -> Result<Vec<SealedEntry>, Fault> {
        let (group, seq, latest) = (self.new.group, self.new.seq, self.op.edit);
        let (mut kept, mut after, mut room) = (Vec::new(), seq, EDITS_BYTES);
        for _ in 0..EDIT_PAGES {
            if after + 1 >= latest {
                break;
            }
            let (edits, end) =
                evidence::page_of_edits(self.port, group, seq, after, latest).await?;
            after = end;
            for edit in edits {
                if let Some(rest) = room.checked_sub(edit.encoded_len()) {
                    room = rest;
                    kept.push(edit);
                }
            }
        }
        Ok(kept)
    }
}
