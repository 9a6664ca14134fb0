//! Carries out a moderator's decision, and only then records it in the case. After a failure the
//! case stays open, and each step is safe to repeat.

use std::time::Duration;

use folkmoot_actions::access::{self, Change};
use folkmoot_actions::erasure;
use folkmoot_actions::evidence::one_message;
use folkmoot_cluster::Cluster;
use folkmoot_cluster::lookup::GroupLookup;
use folkmoot_ports::media::files_of_message;
use folkmoot_ports::{ClockPort, ClusterPort, MediaService};
use folkmoot_wire::limits::reports::{DAY_MS, REPORT_TEXT_MAX};
use folkmoot_wire::limits::retention::KEEP_MS;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    Append, BanBody, CaseDecision as Decision, CaseId, CaseVerdict, DecideCase, Freeze, Kind,
    MemberAuthority, MemberStatus, MemberValue, MuteBody, RecallAll, SealedEntry, outcome,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::check_length;
use folkmoot_wire::{Code, Fault, UserId, expiry};
use futures_util::future::join_all;
use prost::Message;
use tokio::time::timeout;

use super::found::{Case, Current, Subject};
use super::moderator::Moderator;
use super::queue::{self, Places};
use super::removals;

/// Timeout for closing an author's other cases when a sweep, the removal of all their messages,
/// begins.
const OTHER_CASES_WAIT: Duration = Duration::from_secs(10);

/// A decision to carry out, as the moderator has sent it.
#[derive(Debug, Clone)]
pub struct DecisionRequest {
    /// The name of the decision, such as `mute`.
    pub decision: String,
    /// The explanation that the author gets.
    pub reason: Option<String>,
    /// How long a mute or a ban lasts, or how far `remove_all` goes back.
    pub seconds: Option<u64>,
    /// With `remove_all`: also disables the author.
    pub disable: bool,
    /// With `remove_all`: also dissolves the groups that the author owns.
    pub dissolve: bool,
    /// Also deletes the note, sticker and emoji that the message shows.
    pub items: bool,
    /// The version of the case that the moderator has seen.
    pub version: Option<u64>,
}

/// The decisions of this case that `lift` would end.
fn in_force(case: &Case) -> Vec<&CaseVerdict> {
    let latest = case.verdicts().into_iter().rev();
    let since_lift = latest.take_while(|verdict| verdict.decision() != Decision::Lift);
    let lasts = |verdict: &&CaseVerdict| {
        verdict.disables
            || matches!(
                verdict.decision(),
                Decision::Mute | Decision::Ban | Decision::Freeze
            )
    };
    since_lift.filter(lasts).collect()
}

/// The decisions that a moderator can make in this case. Without `may_act_on_author`, it leaves out
/// those that act on the author, such as a mute or a ban.
pub fn allowed(case: &Case, current: &Current, may_act_on_author: bool) -> Vec<Decision> {
    let Subject { group, seq } = case.subject;
    let (is_message, in_group) = (seq > 0, group.is_group());
    let is_erased = current
        .author
        .as_ref()
        .is_some_and(|person| person.erased_ms > 0);
    let place = current.group.as_ref();
    let is_live = in_group && place.is_none_or(|place| !place.dissolved);
    let is_owner = place.is_some_and(|place| place.owner == case.newest().author);
    let acts_on_author = may_act_on_author && !is_erased;
    let on_member = is_message && is_live && !is_owner && acts_on_author;
    let lasting = in_force(case);
    let lifts_all = acts_on_author || lasting.iter().all(|one| one.decision() == Decision::Freeze);
    let all = [
        (Decision::Dismiss, true),
        (
            Decision::Remove,
            is_message || (group.self_user().is_some() && acts_on_author),
        ),
        (Decision::Mute, on_member && !current.has_left),
        (Decision::Ban, on_member),
        (Decision::Disable, acts_on_author),
        (Decision::RemoveAll, acts_on_author),
        (Decision::Freeze, is_live && !is_message),
        (Decision::Dissolve, in_group && !is_message),
        (Decision::Lift, !lasting.is_empty() && lifts_all),
    ];
    all.into_iter()
        .filter_map(|(decision, is_allowed)| is_allowed.then_some(decision))
        .collect()
}

fn decision_name(decision: Decision) -> String {
    decision
        .as_str_name()
        .trim_start_matches("CASE_DECISION_")
        .to_lowercase()
}

/// Validates a request. Returns its decision, and its `seconds` in milliseconds.
fn check(wanted: &DecisionRequest, allowed: &[Decision]) -> Result<(Decision, Option<u64>), Fault> {
    let invalid = |detail: &str| Err(Fault::new(Code::Invalid, detail));
    let names: Vec<String> = allowed.iter().copied().map(decision_name).collect();
    let Some(position) = names.iter().position(|name| *name == wanted.decision) else {
        return invalid(&format!(
            "decision: in this case you can choose {}",
            names.join(", ")
        ));
    };
    let decision = allowed[position];
    check_length(
        "reason",
        wanted.reason.as_deref().unwrap_or_default(),
        REPORT_TEXT_MAX,
    )?;
    let ms = wanted.seconds.map(|seconds| seconds.saturating_mul(1_000));
    if let Some(ms) = ms {
        if !matches!(
            decision,
            Decision::Mute | Decision::Ban | Decision::RemoveAll
        ) {
            return invalid("seconds: is for mute, ban and remove_all");
        }
        expiry::check_length("seconds: the time", ms.max(1))?;
    }
    if wanted.disable && decision != Decision::RemoveAll {
        return invalid("disable: is for remove_all");
    }
    if wanted.dissolve && decision != Decision::RemoveAll {
        return invalid("dissolve: is for remove_all");
    }
    if wanted.items && matches!(decision, Decision::Dismiss | Decision::Lift) {
        return invalid("items: is for decisions that remove the message");
    }
    Ok((decision, ms))
}

/// Carries out a decision and records it. Returns the decision, and whether the case stays open
/// because it has changed meanwhile.
pub async fn decide(
    lookup: &GroupLookup<'_>,
    media: Option<&dyn MediaService>,
    moderator: &Moderator,
    case: &Case,
    may_act_on_author: bool,
    wanted: DecisionRequest,
) -> Result<(Decision, bool), Fault> {
    if wanted.version.is_some_and(|seen| seen < case.version()) {
        let detail = "the case has a newer decision, answer or copy: look at it again";
        return Err(Fault::new(Code::Conflict, detail));
    }
    let current = case.current(lookup).await;
    let (decision, ms) = check(&wanted, &allowed(case, &current, may_act_on_author))?;
    let now_ms = lookup.cluster.wall_ms();
    let enforcer = Enforcer {
        media,
        lookup,
        moderator,
        case,
    };
    let until_ms = match decision {
        Decision::Mute => {
            Box::pin(enforcer.sanction_end_ms(decision, now_ms + ms.unwrap_or(DAY_MS))).await?
        }
        Decision::Ban => {
            Box::pin(enforcer.sanction_end_ms(decision, ms.map_or(0, |ms| now_ms + ms))).await?
        }
        _ => 0,
    };
    let verdict = CaseVerdict {
        id: lookup.cluster.cluster_port.stamp()?.as_u64(),
        decision: decision as i32,
        text: wanted.reason.unwrap_or_default().trim().to_owned(),
        by: moderator.name.clone(),
        until_ms,
        disables: decision == Decision::Disable || wanted.disable,
    };
    let since_ms = ms.map_or(0, |ms| now_ms.saturating_sub(ms));
    Box::pin(enforcer.take(&verdict, since_ms)).await?;
    if wanted.items {
        Box::pin(removals::remove_items(lookup, case)).await?;
    }
    if wanted.dissolve {
        Box::pin(removals::dissolve_groups(lookup, enforcer.author()?)).await?;
    }
    if decision == Decision::RemoveAll {
        // Close the author's other cases first, so that they do not push this one out of the
        // author's history.
        let swept = Swept {
            author: enforcer.author()?,
            since_ms,
            except: Some(case.subject),
        };
        swept
            .close_cases(lookup.cluster, media, moderator, &verdict)
            .await;
    }
    let open = record_verdict(lookup, case, &verdict, true).await?;
    Ok((decision, open))
}

/// Closes the cases about the messages that `author` has sent since `since_ms`. Call this for a
/// sweep (the removal of all those messages) that was started outside a case.
pub async fn close_swept_cases(
    cluster: &Cluster,
    media: Option<&dyn MediaService>,
    moderator: &Moderator,
    author: UserId,
    since_ms: u64,
) -> Result<(), Fault> {
    let verdict = CaseVerdict {
        id: cluster.cluster_port.stamp()?.as_u64(),
        by: moderator.name.clone(),
        ..CaseVerdict::default()
    };
    let swept = Swept {
        author,
        since_ms,
        except: None,
    };
    swept.close_cases(cluster, media, moderator, &verdict).await;
    Ok(())
}

/// The messages that a sweep removes.
struct Swept {
    author: UserId,
    since_ms: u64,
    /// The case in which the sweep was decided. It is closed separately.
    except: Option<Subject>,
}

impl Swept {
    /// Closes the cases about these messages. A case stays in the queue if closing it fails, or if
    /// it has an answer from the author, which somebody has to read.
    async fn close_cases(
        &self,
        cluster: &Cluster,
        media: Option<&dyn MediaService>,
        moderator: &Moderator,
        verdict: &CaseVerdict,
    ) {
        let removal = CaseVerdict {
            decision: Decision::Remove as i32,
            disables: false,
            ..verdict.clone()
        };
        let lookup = &GroupLookup::new(cluster);
        let closing = Box::pin(async {
            let mut next = Some(Places::new());
            while let Some(places) = next {
                let page = queue::read(lookup, moderator, places).await?;
                let mut closings = Vec::new();
                for case in &page.cases {
                    if !self.closes(case) {
                        continue;
                    }
                    let enforcer = Enforcer {
                        media,
                        lookup,
                        moderator,
                        case,
                    };
                    closings.push(enforcer.close_swept(&removal, self.since_ms));
                }
                for fault in join_all(closings).await.into_iter().filter_map(Result::err) {
                    tracing::warn!(%fault, "a case of a swept author stays open");
                }
                next = page.next;
            }
            Ok::<(), Fault>(())
        });
        if !matches!(timeout(OTHER_CASES_WAIT, closing).await, Ok(Ok(()))) {
            tracing::warn!("cases of a swept author may stay open");
        }
    }

    fn closes(&self, case: &Case) -> bool {
        case.author() == Some(self.author)
            && Some(case.subject) != self.except
            && case.subject.seq > 0
            && case.values().all(|value| value.answer.is_empty())
    }
}

/// Records the decision in each region that has the case, and with `tells_author` notifies the
/// author. Returns whether the case stays open because it has changed meanwhile.
async fn record_verdict(
    lookup: &GroupLookup<'_>,
    case: &Case,
    verdict: &CaseVerdict,
    tells_author: bool,
) -> Result<bool, Fault> {
    // Always notify the author through the same region, so that the author can answer only once.
    let teller = case
        .values()
        .position(|value| value.may_answer || !value.answer.is_empty());
    let mut is_open = false;
    for (position, (record, value)) in case.parts.iter().enumerate() {
        let op = Op::DecideCase(DecideCase {
            id: Some(CaseId {
                group: case.subject.group.to_bytes(),
                seq: case.subject.seq,
            }),
            verdict: Some(verdict.clone()),
            news_ms: value.news_ms,
            tells_author: tells_author && position == teller.unwrap_or(0),
        });
        if let Err(fault) = lookup.change(*record, op).await {
            let region = lookup.region_name(record.region());
            let detail = format!(
                "the decision is carried out, but region {region} has not closed the case: decide it again"
            );
            return Err(Fault::new(fault.code, detail));
        }
        let after = case.subject.read(lookup, *record).await.ok().flatten();
        is_open |= after.is_some_and(|after| after.open && after.news_ms > value.news_ms);
    }
    Ok(is_open)
}

/// Carries out a moderator's decisions in one case.
pub(super) struct Enforcer<'a> {
    pub media: Option<&'a dyn MediaService>,
    pub lookup: &'a GroupLookup<'a>,
    moderator: &'a Moderator,
    pub case: &'a Case,
}

impl Enforcer<'_> {
    pub fn port(&self) -> &dyn ClusterPort {
        &*self.lookup.cluster.cluster_port
    }

    pub fn author(&self) -> Result<UserId, Fault> {
        self.case
            .author()
            .ok_or_else(|| Fault::new(Code::Invalid, "no person has written this"))
    }

    /// Carries out the verdict. `since_ms` is the time from which `remove_all` removes messages.
    async fn take(&self, verdict: &CaseVerdict, since_ms: u64) -> Result<(), Fault> {
        let Subject { group, seq } = self.case.subject;
        if verdict.disables {
            self.set_disabled(true).await?;
        }
        // Leave the reason out: all members could read it in these entries, and the moderator wrote
        // it for the author.
        let (until_ms, reason) = (verdict.until_ms, String::new());
        match verdict.decision() {
            Decision::Mute => {
                self.append_sanction(Kind::Mute, MuteBody { until_ms, reason })
                    .await?;
            }
            Decision::Ban => {
                self.append_sanction(Kind::Ban, BanBody { until_ms, reason })
                    .await?;
            }
            Decision::RemoveAll => {
                erasure::begin_sweep(self.port(), self.author()?, since_ms).await?;
                if verdict.disables {
                    let cleared = Box::pin(self.clear_picture_and_status());
                    let detail = "the author is disabled and the sweep has begun, but picture or status may still be there: decide it again";
                    cleared
                        .await
                        .map_err(|fault| Fault::new(fault.code, detail))?;
                }
            }
            Decision::Remove if seq == 0 => Box::pin(self.clear_profile()).await?,
            Decision::Remove | Decision::Disable => {}
            Decision::Freeze => self.set_frozen(true).await?,
            Decision::Dissolve => removals::take_down(self.lookup, group).await?,
            Decision::Lift => return self.lift().await,
            Decision::Dismiss | Decision::Acted | Decision::Unspecified => return Ok(()),
        }
        if seq == 0 {
            return Ok(());
        }
        match self.remove_message().await {
            Err(fault) if verdict.decision() != Decision::Remove => {
                let detail =
                    format!("the measure is in force, but the message is still there ({fault})");
                Err(Fault::new(fault.code, detail))
            }
            removed => removed,
        }
    }

    async fn lift(&self) -> Result<(), Fault> {
        for verdict in in_force(self.case) {
            let lifted = match verdict.decision() {
                Decision::Mute => self.end_mute().await,
                Decision::Ban => self.append_sanction(Kind::Unban, ()).await,
                Decision::Freeze => self.set_frozen(false).await,
                _ => self.set_disabled(false).await,
            };
            ignoring_codes(&[Code::Dissolved], lifted)?;
        }
        Ok(())
    }

    /// The author's rights in the group of the case.
    async fn authority(&self) -> Result<MemberAuthority, Fault> {
        let (group, key) = (self.case.subject.group, RowKey::Member(self.author()?));
        // Fail if there is no leader, because a stale replica of the row would then answer.
        let head = self.port().confirmed_head(group);
        self.lookup.in_group(group, head).await?;
        let read = self.port().row_at_home(group, key);
        let found = self.lookup.in_group(group, read).await?;
        let member: Option<MemberValue> = found.and_then(|row| row.content());
        Ok(member.unwrap_or_default().authority.unwrap_or_default())
    }

    /// Returns the time at which a new mute or ban ends; 0 means never. It never shortens the
    /// current one, which another case or an admin may have decided.
    async fn sanction_end_ms(&self, decision: Decision, wanted_ms: u64) -> Result<u64, Fault> {
        let authority = self.authority().await?;
        let present_ms = match decision {
            Decision::Mute => authority.muted_until_ms,
            _ if authority.status() != MemberStatus::Banned => return Ok(wanted_ms),
            _ if authority.banned_until_ms == 0 || wanted_ms == 0 => return Ok(0),
            _ => authority.banned_until_ms,
        };
        // Cap the current end, because an admin's program can set one too far away for any
        // calendar.
        let latest_ms = self.port().wall_ms() + KEEP_MS.end();
        Ok(present_ms.min(latest_ms).max(wanted_ms))
    }

    async fn end_mute(&self) -> Result<(), Fault> {
        match self.append_sanction(Kind::Mute, MuteBody::default()).await {
            Err(fault) if fault.code == Code::Invalid => {}
            ended => return ended,
        }
        if self.authority().await?.muted_until_ms > self.port().wall_ms() {
            let detail = "the mute stays: it cannot end while the author is banned from the group, or owns it";
            return Err(Fault::new(Code::Invalid, detail));
        }
        Ok(())
    }

    /// Appends an operator's entry about the author, such as a mute or a ban, to the case's group.
    async fn append_sanction(&self, kind: Kind, body: impl Message) -> Result<(), Fault> {
        let append = Append {
            subject: self.author()?.to_bytes(),
            ..Append::with_body(kind as i32, &body)
        };
        match self
            .lookup
            .append_as_operator(self.case.subject.group, append)
            .await
        {
            Err(fault) if fault.code == Code::Forbidden => {
                let detail = "the author owns this group: give it another owner first, or disable the author";
                Err(Fault::new(Code::Invalid, detail))
            }
            done => done,
        }
    }

    async fn set_disabled(&self, disabled: bool) -> Result<(), Fault> {
        let wanted = Change::to_disabled(disabled);
        access::change(self.port(), self.author()?, wanted, self.moderator.by).await?;
        Ok(())
    }

    async fn set_frozen(&self, frozen: bool) -> Result<(), Fault> {
        let hlc = self.port().stamp()?.as_u64();
        let op = Op::Freeze(Freeze { frozen, hlc });
        self.lookup.change(self.case.subject.group, op).await
    }

    /// Removes the case's message and closes the case, if the sweep covers the message. Does not
    /// wait for the sweep to remove it, because the reporters are told at once that it is gone.
    async fn close_swept(self, removal: &CaseVerdict, since_ms: u64) -> Result<(), Fault> {
        let copies = self.case.evidence(self.lookup).await?;
        let is_swept = (copies.iter().flat_map(|(_, copy)| &copy.versions))
            .filter_map(|version| version.decode_header().ok())
            .any(|header| header.time_ms() >= since_ms);
        if is_swept {
            Box::pin(self.remove_message()).await?;
            record_verdict(self.lookup, self.case, removal, false).await?;
        }
        Ok(())
    }

    async fn remove_message(&self) -> Result<(), Fault> {
        let Subject { group, seq } = self.case.subject;
        let read = self.port().stored_messages(group, one_message(group, seq));
        let stored = self.lookup.in_group(group, read).await?.entries;
        if stored.iter().any(SealedEntry::is_erased) {
            return Ok(());
        }
        let files = files_of_message(self.port(), group, seq).await;
        let recall = Append {
            kind: Kind::Recall as i32,
            target: seq,
            ..Append::default()
        };
        match (
            self.lookup.append_as_operator(group, recall).await,
            self.case.author(),
        ) {
            // The message has expired.
            (recalled, _) if stored.is_empty() => {
                ignoring_codes(&[Code::Dissolved, Code::TargetNotFound], recalled)?;
            }
            // An ordinary recall works neither in a dissolved group nor on a notice.
            (Err(fault), Some(author))
                if matches!(fault.code, Code::Dissolved | Code::TargetNotFound) =>
            {
                let op = Op::RecallAll(RecallAll {
                    user: author.to_bytes(),
                    seqs: vec![seq],
                    ..RecallAll::default()
                });
                let outcome = self.port().propose(group, op).await?;
                if matches!(outcome.result, Some(outcome::Result::Swept(swept)) if !swept.waiting.is_empty())
                {
                    let detail = "nobody can recall a red packet that still contains money";
                    return Err(Fault::new(Code::Forbidden, detail));
                }
            }
            (recalled, _) => recalled?,
        }
        if let (Some(media), Some((seqs, files))) = (self.media, files) {
            media.recalled(seqs, files);
        }
        Ok(())
    }
}

/// Treats errors with these codes as success, because they mean that nothing is left to do.
fn ignoring_codes(codes: &[Code], result: Result<(), Fault>) -> Result<(), Fault> {
    match result {
        Err(fault) if codes.contains(&fault.code) => Ok(()),
        result => result,
    }
}
