//! Keeps track of the cluster's moderation rules, and applies them to commands. The rules are word
//! lists and *the check*, a webhook of the application that judges messages.

use std::collections::BTreeMap;
use std::fmt;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};

use arc_swap::ArcSwapOption;
use async_trait::async_trait;
use folkmoot_actions::cases;
use folkmoot_outgoing::{Networks, reqwest};
use folkmoot_ports::call_log::LastCalls;
use folkmoot_ports::moderation::{ModerationService, Screened, may_call_check};
use folkmoot_ports::{ClusterPort, restored};
use folkmoot_wire::error::Reason;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{Append, Cipher, Content, Kind, Outcome, Refuse, RuleReport};
use folkmoot_wire::{Code, Fault, GroupId, UserId};
use parking_lot::Mutex;

use crate::check::{Checker, Question};
use crate::reports;
use crate::settings::{self, Action, Check, Settings};
use crate::texts::{self, has_content, judged_append};
use crate::verdict::Verdict;
use crate::words::{Match, Words};

/// How long a client waits before it retries a message that cannot be judged now, in milliseconds.
const RETRY_MS: u64 = 2_000;

struct Rules {
    words: Words,
    check: Option<Check>,
    new_user_ms: u64,
}

/// The moderation metrics of one node since its start.
#[derive(Debug, Default)]
pub struct Figures {
    /// Number of messages and other texts that each word list has matched, by the list's name.
    pub matches: BTreeMap<String, u64>,
    /// Number of messages for which the check gave no valid answer.
    pub unanswered: u64,
    /// The outcome of the latest calls to the check.
    pub last_calls: Option<LastCalls>,
}

/// The word lists and the check of one node.
pub struct Moderation {
    cluster_port: Arc<dyn ClusterPort>,
    is_on: AtomicBool,
    /// Whether this node failed to read the newest rules, and still uses older ones.
    is_outdated: AtomicBool,
    rules: ArcSwapOption<Rules>,
    /// The setting from which the rules were made.
    source: Mutex<String>,
    matches: Mutex<BTreeMap<String, u64>>,
    checker: OnceLock<Checker>,
}

impl fmt::Debug for Moderation {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Moderation")
    }
}

impl Moderation {
    /// Creates the service with the rules that the node knows now.
    #[must_use]
    pub fn open(cluster_port: Arc<dyn ClusterPort>) -> Arc<Self> {
        let moderation = Self {
            cluster_port,
            is_on: AtomicBool::new(false),
            is_outdated: AtomicBool::new(false),
            rules: ArcSwapOption::empty(),
            source: Mutex::default(),
            matches: Mutex::default(),
            checker: OnceLock::new(),
        };
        moderation.refresh();
        Arc::new(moderation)
    }

    /// Enables calls to the check, at a public address or one in `networks`. Until this is called,
    /// messages that need the check must wait.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn allow_calls(&self, networks: Networks) -> Result<(), reqwest::Error> {
        let checker = Checker::new(networks)?;
        self.checker.get_or_init(|| checker);
        Ok(())
    }

    /// Keeps the rules up to date, for ever.
    pub async fn follow(self: Arc<Self>) {
        loop {
            self.cluster_port.placement_newer_than(self.refresh()).await;
        }
    }

    /// Reloads the rules from this node's state of the cluster. Returns the version of that state.
    pub fn refresh(&self) -> u64 {
        let mut source = self.source.lock();
        let placement = self.cluster_port.placement();
        let state = placement.state();
        let setting = restored::setting(state, settings::KEY);
        if *source != setting {
            setting.clone_into(&mut source);
            let taken = Settings::of(state).and_then(|settings| self.take(settings));
            self.is_outdated.store(taken.is_err(), Ordering::Release);
            if let Err(fault) = taken {
                tracing::error!(%fault, "this node keeps its former word lists and check: upgrade it");
            }
        }
        state.version
    }

    /// Compiles the settings, and makes them this node's rules.
    fn take(&self, settings: Settings) -> Result<(), Fault> {
        let (lists, check) = (settings.lists, settings.check);
        let is_on = !lists.is_empty() || check.is_some() || settings.new_user_hours > 0;
        self.matches
            .lock()
            .retain(|name, _| lists.iter().any(|list| list.name == *name));
        let rules = Rules {
            words: Words::new(lists)?,
            check,
            new_user_ms: u64::from(settings.new_user_hours) * 3_600_000,
        };
        self.rules.store(is_on.then(|| Arc::new(rules)));
        self.is_on.store(is_on, Ordering::Release);
        if let Some(checker) = self.checker.get() {
            checker.end_pause();
        }
        Ok(())
    }

    #[must_use]
    pub fn figures(&self) -> Figures {
        let mut figures = Figures {
            matches: self.matches.lock().clone(),
            ..Figures::default()
        };
        let has_check = (self.rules.load().as_ref()).is_some_and(|rules| rules.check.is_some());
        if let Some(checker) = self.checker.get() {
            figures.unanswered = checker.unanswered.load(Ordering::Relaxed);
            figures.last_calls = checker
                .calls
                .range(..)
                .pop()
                .filter(|_| has_check)
                .map(|((), calls)| calls);
        }
        figures
    }

    /// Validates the URL of a moderation webhook.
    ///
    /// # Errors
    /// `invalid` if this node would not call it.
    pub fn check_url(&self, url: &str) -> Result<(), Fault> {
        let checked = self.checker.get().ok_or_else(busy)?.caller.check(url);
        checked
            .map(drop)
            .map_err(|why| Fault::new(Code::Invalid, format!("url: {why}")))
    }

    /// Sends the check a sample message, in an event of the type `folkmoot.test`.
    ///
    /// # Errors
    /// A text that says why there is no valid answer.
    pub async fn test(&self, check: &Check) -> Result<(), String> {
        let now_ms = self.cluster_port.wall_ms();
        may_call_check(self.cluster_port.placement().state(), now_ms)
            .map_err(|fault| fault.detail)?;
        let checker = self.checker.get().ok_or("the node is still starting")?;
        let content = Content {
            text: "This is a test.".to_owned(),
            ..Content::default()
        };
        let message = Append::with_body(Kind::Message as i32, &content);
        let id = &self.question_id();
        let question = Question {
            id,
            now_ms,
            group: None,
            sub: "",
            messages: &[&message],
        };
        checker.call(check, question).await.map(drop)
    }

    /// Judges the name of an account that does not exist yet.
    ///
    /// # Errors
    /// `invalid`, with the message of the list.
    pub fn check_name(&self, name: &str) -> Result<(), Fault> {
        let refuses = |found: &Match| found.list.action == Action::Refuse;
        // Count only refusals here. Other matches are counted once the account exists.
        if let Some(rules) = self.rules.load_full()
            && rules.words.find(None, name).iter().any(refuses)
            && let Verdict::Refuse(why) = self.by_words(&rules, None, &[name])
        {
            return Err(Fault::new(Code::Invalid, Reason::INVALID_NAME.with(why)));
        }
        Ok(())
    }

    /// Reports the name of a new account if a word list asks for that. Call this before the account
    /// is created.
    ///
    /// # Errors
    /// `busy` if the report is not stored.
    pub async fn report_name(&self, user: UserId, name: &str) -> Result<(), Fault> {
        self.admit_texts(user, None, &[name]).await
    }

    fn meta_version(&self) -> u64 {
        self.cluster_port.placement().state().version
    }

    fn question_id(&self) -> String {
        let mut id = [0; 16];
        self.cluster_port.random(&mut id);
        hex::encode(id)
    }

    /// Judges texts by the word lists: counts a match for each list that finds something, and
    /// returns the strictest verdict.
    fn by_words(
        &self,
        rules: &Rules,
        group: Option<GroupId>,
        texts: &[impl AsRef<str>],
    ) -> Verdict {
        let found = texts
            .iter()
            .flat_map(|text| rules.words.find(group, text.as_ref()));
        let found: BTreeMap<&str, Match> = found.map(|one| (one.list.name.as_str(), one)).collect();
        let mut verdict = Verdict::Allow;
        for (name, one) in found {
            *self.matches.lock().entry(name.to_owned()).or_default() += 1;
            verdict = verdict.and(match one.list.action {
                Action::Count => Verdict::Allow,
                Action::Report => {
                    Verdict::report(Some(name), format!("word list {name}: {}", one.word))
                }
                Action::Refuse => Verdict::Refuse(one.refusal()),
            });
        }
        verdict
    }

    /// Returns a verdict for each of the `appends`. `None` among them stands for a command to which
    /// no rule applies.
    async fn review(&self, group: GroupId, sub: &str, appends: &[Option<&Append>]) -> Vec<Verdict> {
        let mut verdicts = vec![Verdict::Allow; appends.len()];
        let Some(rules) = self.rules.load_full().filter(|rules| rules.cover(group)) else {
            return verdicts;
        };
        let (mut messages, mut undecided) = (Vec::new(), Vec::new());
        for (append, verdict) in appends.iter().zip(&mut verdicts) {
            let Some(append) = append.filter(|append| !is_exempt(group, append)) else {
                continue;
            };
            *verdict = match is_encrypted(append) {
                true => Verdict::Refuse(
                    "this server checks messages, so they cannot be encrypted".to_owned(),
                ),
                false => self.by_words(&rules, Some(group), &texts::of(append)),
            };
            if has_content(append) && !matches!(verdict, Verdict::Refuse(_)) {
                messages.push(append);
                undecided.push(verdict);
            }
        }
        if let Some(check) = &rules.check {
            let answers = self.by_check(check, group, sub, &messages).await;
            for (verdict, answer) in undecided.into_iter().zip(answers) {
                *verdict = answer.and(verdict.clone());
            }
        }
        verdicts
    }

    async fn by_check(
        &self,
        check: &Check,
        group: GroupId,
        sub: &str,
        messages: &[&Append],
    ) -> Vec<Verdict> {
        let Some(checker) = self.checker.get() else {
            return vec![Verdict::Wait; messages.len()];
        };
        let (id, now_ms) = (&self.question_id(), self.cluster_port.wall_ms());
        if let Err(fault) = may_call_check(self.cluster_port.placement().state(), now_ms) {
            checker.calls.note((), now_ms, Some(&fault.detail));
            return checker.without_answer(check, messages.len());
        }
        checker
            .judge(
                check,
                Question {
                    id,
                    now_ms,
                    group: Some(group),
                    sub,
                    messages,
                },
            )
            .await
    }

    /// Acts on the verdict for texts that create no entry now: stores a report, or returns the
    /// refusal.
    async fn admit(
        &self,
        verdict: Verdict,
        author: UserId,
        group: Option<GroupId>,
        texts: impl FnOnce() -> String,
    ) -> Result<(), Fault> {
        match verdict {
            Verdict::Allow => Ok(()),
            Verdict::Report(reasons) => {
                let port = &*self.cluster_port;
                let report = reports::of_reasons(&reasons, self.meta_version());
                let op = reports::about_person(report, author, &texts());
                let record = cases::record_for_text(port, author, group)?;
                let stored = port.propose(record, op).await;
                stored.map(drop).map_err(|_| busy())
            }
            Verdict::Wait => Err(busy()),
            Verdict::Refuse(why) => Err(Fault::new(Code::Forbidden, why)),
        }
    }
}

impl Rules {
    /// Whether any rule applies in this group. Self groups are exempt, because nobody else reads
    /// them.
    fn cover(&self, group: GroupId) -> bool {
        group.self_user().is_none() && (self.check.is_some() || self.words.cover(group))
    }

    /// Whether the append needs a review: a word list matches it, the check must judge it, or it is
    /// encrypted and not exempt (see [`is_exempt`]).
    fn need_review(&self, group: GroupId, append: &Append) -> bool {
        if is_exempt(group, append) {
            return false;
        }
        let has_match = |text: &String| !self.words.find(Some(group), text).is_empty();
        is_encrypted(append)
            || (self.check.is_some() && has_content(append))
            || texts::of(append).iter().any(has_match)
    }
}

#[async_trait]
impl ModerationService for Moderation {
    fn is_on(&self) -> bool {
        self.is_on.load(Ordering::Acquire)
    }

    fn new_user_ms(&self) -> u64 {
        self.rules
            .load()
            .as_ref()
            .map_or(0, |rules| rules.new_user_ms)
    }

    fn has_dropped_rules_of(&self, report: &RuleReport) -> bool {
        self.refresh() >= report.meta_version
            && !self.is_outdated.load(Ordering::Acquire)
            && self.rules.load().as_ref().is_some_and(|rules| {
                reports::is_withdrawn(report, |name| {
                    rules.words.list(name).map(|list| list.action)
                })
            })
    }

    fn admit_anonymous(&self, group: GroupId, text: &str) -> Result<(), Fault> {
        let Some(rules) = self.rules.load_full() else {
            return Ok(());
        };
        let why = match self.by_words(&rules, Some(group), &[text]) {
            Verdict::Allow => return Ok(()),
            Verdict::Refuse(why) => why,
            Verdict::Report(_) | Verdict::Wait => Reason::REFUSED_MESSAGE.detail.to_owned(),
        };
        Err(Fault::new(Code::Forbidden, why))
    }

    fn must_review(&self, group: GroupId, ops: &[Op]) -> bool {
        self.is_on()
            && self.rules.load().as_ref().is_some_and(|rules| {
                let mut appends = ops.iter().filter_map(judged_append);
                rules.cover(group) && appends.any(|append| rules.need_review(group, append))
            })
    }

    async fn propose_many(
        &self,
        group: GroupId,
        sub: &str,
        ops: Vec<Op>,
        tentative: bool,
    ) -> Vec<Result<Outcome, Fault>> {
        let appends: Vec<_> = ops.iter().map(judged_append).collect();
        let verdicts = self.review(group, sub, &appends).await;
        let count = ops.len();
        // Allow tentative delivery only if all is allowed: only the home can refuse for good or
        // store a report.
        let tentative = tentative && verdicts.iter().all(|verdict| *verdict == Verdict::Allow);
        let mut proposed = Vec::with_capacity(count);
        for (op, verdict) in ops.into_iter().zip(verdicts) {
            match (verdict, judged_append(&op)) {
                (Verdict::Wait, _) => break,
                (Verdict::Refuse(detail), Some(append)) => {
                    proposed.push(refusal(&op, append, detail));
                }
                (Verdict::Report(reasons), Some(_)) => {
                    let report = reports::of_reasons(&reasons, self.meta_version());
                    proposed.push(reports::with_command(report, group, op));
                }
                (Verdict::Allow, _) | (_, None) => proposed.push(op),
            }
        }
        let mut results = match proposed.is_empty() {
            true => Vec::new(),
            false => {
                self.cluster_port
                    .propose_many(group, proposed, tentative)
                    .await
            }
        };
        results.resize_with(count, || Err(busy()));
        results
    }

    async fn admit_scheduled(
        &self,
        group: GroupId,
        sub: &str,
        message: &Append,
    ) -> Result<(), Fault> {
        let verdict = self.review(group, sub, &[Some(message)]).await.pop();
        let verdict = verdict.unwrap_or(Verdict::Wait);
        let author = UserId::from_slice(&message.sender).map_err(|_| Code::Internal)?;
        let written = || texts::of(message).join(" ");
        self.admit(verdict, author, Some(group), written).await
    }

    async fn admit_texts(
        &self,
        author: UserId,
        group: Option<GroupId>,
        texts: &[&str],
    ) -> Result<(), Fault> {
        let Some(rules) = self.rules.load_full() else {
            return Ok(());
        };
        let verdict = self.by_words(&rules, group, texts);
        self.admit(verdict, author, group, || texts.join(" ")).await
    }

    fn screen_unfinished(&self, group: GroupId, text: &str) -> Result<Screened, Fault> {
        let Some(rules) = self.rules.load_full().filter(|rules| rules.cover(group)) else {
            return Ok(Screened::whole(text));
        };
        let passed = rules.words.passed_bytes(group, text);
        let passed = passed.map_err(|found| Fault::new(Code::Forbidden, found.refusal()))?;
        Ok(Screened {
            passed,
            needs_check: rules.check.is_some(),
        })
    }
}

fn is_encrypted(append: &Append) -> bool {
    append.cipher != Cipher::None as i32
}

/// Whether this is an encrypted message in an encrypted conversation. No rule can judge those, and
/// none may block them all. The names in such a conversation are judged as usual.
fn is_exempt(group: GroupId, append: &Append) -> bool {
    group.is_encrypted() && is_encrypted(append) && has_content(append)
}

fn busy() -> Fault {
    Fault::new(Code::Busy, Reason::UNCHECKED.detail).retry_after(RETRY_MS)
}

/// Builds the `Refuse` command that is proposed in place of a refused one. It contains none of the
/// refused texts.
fn refusal(op: &Op, append: &Append, detail: String) -> Op {
    let mut refuse = Refuse {
        sender: append.sender.clone(),
        device: append.device,
        client_msg_id: append.client_msg_id.clone(),
        detail,
        ..Refuse::default()
    };
    if let Op::ForApplication(post) = op {
        refuse.earlier_id = post.earlier_id.clone();
    }
    Op::Refuse(refuse)
}

#[cfg(test)]
mod tests;
