//! Calls *the check*: a webhook on the application's server that judges messages before they are
//! delivered.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use folkmoot_outgoing::{ANSWER_MAX, Caller, Networks, Reach, SigningKey, cloud_event, reqwest};
use folkmoot_ports::call_log::CallLog;
use folkmoot_wire::error::Reason;
use folkmoot_wire::limits::{self, words};
use folkmoot_wire::proto::{Append, Content, Kind};
use folkmoot_wire::{GroupId, UserId, text};
use futures_util::future::join_all;
use parking_lot::Mutex;
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::Semaphore;
use tokio::time::{Instant, timeout};

use crate::settings::{Check, OnFailure};
use crate::texts;
use crate::verdict::Verdict;

/// One request to the check, with messages of one sender in one group.
#[derive(Clone, Copy)]
pub(crate) struct Question<'a> {
    /// The id of the request, which is unique.
    pub(crate) id: &'a str,
    pub(crate) now_ms: u64,
    /// `None` for a test call that an operator has asked for.
    pub(crate) group: Option<GroupId>,
    /// The application's own id for the sender; empty if there is none.
    pub(crate) sub: &'a str,
    pub(crate) messages: &'a [&'a Append],
}

#[derive(Deserialize)]
struct Answer {
    results: Vec<Decision>,
}

#[derive(Deserialize)]
struct Decision {
    action: CheckAction,
    text: Option<String>,
}

#[derive(Deserialize)]
#[serde(rename_all = "lowercase")]
enum CheckAction {
    Allow,
    Report,
    Refuse,
}

enum Failure {
    /// The server was not reached, or did not respond in time. This counts towards a pause.
    NoResponse(String),
    /// The server responded, but not as it should. This does not count towards a pause of the
    /// check, because a message can cause it, and one sender could then turn the check off for all.
    Unusable(String),
}

/// The state of the circuit breaker: the number of consecutive calls without a response, and the
/// end of the resulting pause.
#[derive(Default)]
struct CircuitBreaker {
    failed_calls: u32,
    paused_until: Option<Instant>,
}

/// Makes this node's calls to the check.
pub(crate) struct Checker {
    pub(crate) caller: Caller,
    pub(crate) calls: CallLog<()>,
    /// Number of messages for which the check gave no valid answer.
    pub(crate) unanswered: AtomicU64,
    /// Limits the number of concurrent calls.
    permits: Semaphore,
    breaker: Mutex<CircuitBreaker>,
}

impl Checker {
    pub(crate) fn new(networks: Networks) -> Result<Self, reqwest::Error> {
        // Twice the longest deadline, so that the timeout in `call` fires first and is reported as
        // such.
        let wait = Duration::from_millis(words::CHECK_DEADLINES_MS.end() * 2);
        Ok(Self {
            caller: Caller::new(Reach::Public(networks), wait)?,
            calls: CallLog::default(),
            unanswered: AtomicU64::new(0),
            permits: Semaphore::new(words::CHECKS_AT_ONCE),
            breaker: Mutex::default(),
        })
    }

    pub(crate) fn end_pause(&self) {
        *self.breaker.lock() = CircuitBreaker::default();
    }

    /// Returns a verdict for each message. The calls run concurrently, so all end within one
    /// deadline.
    pub(crate) async fn judge(&self, check: &Check, question: Question<'_>) -> Vec<Verdict> {
        let (mut calls, mut rest) = (Vec::new(), question.messages);
        while !rest.is_empty() {
            let (messages, later) = rest.split_at(batch_len(rest));
            let id = format!("{}-{}", question.id, calls.len());
            calls.push(async move {
                self.judge_some(
                    check,
                    Question {
                        id: &id,
                        messages,
                        ..question
                    },
                )
                .await
            });
            rest = later;
        }
        join_all(calls).await.concat()
    }

    async fn judge_some(&self, check: &Check, question: Question<'_>) -> Vec<Verdict> {
        let count = question.messages.len();
        let paused_until = self.breaker.lock().paused_until;
        if paused_until.is_some_and(|end| Instant::now() < end) {
            return self.without_answer(check, count);
        }
        // If too many calls are running, the sender must retry: a flood must not be a way around
        // the check.
        let Ok(_place) = self.permits.try_acquire() else {
            return vec![Verdict::Wait; count];
        };
        let verdicts = self.call(check, question).await;
        verdicts.unwrap_or_else(|_| self.without_answer(check, count))
    }

    /// Counts `count` messages as unanswered, and returns the verdicts that `on_failure` gives
    /// them.
    pub(crate) fn without_answer(&self, check: &Check, count: usize) -> Vec<Verdict> {
        self.unanswered.fetch_add(count as u64, Ordering::Relaxed);
        match check.on_failure {
            OnFailure::Deliver => vec![Verdict::Allow; count],
            OnFailure::Refuse => vec![Verdict::Wait; count],
        }
    }

    /// Makes one call, even while the check is paused. The error is a text for the operator.
    pub(crate) async fn call(
        &self,
        check: &Check,
        question: Question<'_>,
    ) -> Result<Vec<Verdict>, String> {
        let deadline = Duration::from_millis(check.deadline_ms);
        let late = |_| {
            Err(Failure::NoResponse(format!(
                "no answer within {} ms",
                check.deadline_ms
            )))
        };
        let answer = timeout(deadline, self.post(check, question))
            .await
            .unwrap_or_else(late);
        if matches!(answer, Err(Failure::NoResponse(_))) {
            let mut breaker = self.breaker.lock();
            breaker.failed_calls = breaker.failed_calls.saturating_add(1);
            if breaker.failed_calls >= words::CHECK_FAILURES {
                breaker.paused_until = Some(Instant::now() + words::CHECK_PAUSE);
            }
        } else {
            self.end_pause();
        }
        let answer = answer.map_err(|(Failure::NoResponse(why) | Failure::Unusable(why))| why);
        self.calls.note(
            (),
            question.now_ms,
            answer.as_ref().err().map(String::as_str),
        );
        answer
    }

    async fn post(&self, check: &Check, question: Question<'_>) -> Result<Vec<Verdict>, Failure> {
        let silent = |why: &dyn ToString| Failure::NoResponse(why.to_string());
        let url = self.caller.check(&check.url).map_err(|why| silent(&why))?;
        let key = SigningKey::parse(&check.secret).map_err(|why| silent(&why))?;
        let answer = self
            .caller
            .signed(&url, &key, question.id, event(question))
            .await;
        let answer = answer.map_err(|why| silent(&why))?;
        if !answer.status().is_success() {
            return Err(Failure::Unusable(format!(
                "the answer has the status {}",
                answer.status()
            )));
        }
        let body = answer
            .whole_body(ANSWER_MAX)
            .await
            .map_err(|why| why.to_string());
        body.and_then(|body| verdicts(&body, question.messages.len()))
            .map_err(Failure::Unusable)
    }
}

/// How many of these messages go into the next call: at least one.
fn batch_len(messages: &[&Append]) -> usize {
    let mut bytes = 0;
    let first = messages
        .iter()
        .take(words::CHECK_MESSAGES)
        .take_while(|message| {
            bytes += message.body.len();
            bytes <= words::CHECK_BYTES
        });
    first.count().max(1)
}

fn event(question: Question<'_>) -> String {
    let first = question.messages.first();
    let user = first.and_then(|message| UserId::from_slice(&message.sender).ok());
    let messages: Vec<Value> = question
        .messages
        .iter()
        .copied()
        .map(message_json)
        .collect();
    let data = json!({
        "group": question.group.map(|group| group.to_string()),
        "user": user.map(|user| user.to_string()),
        "sub": (!question.sub.is_empty()).then_some(question.sub),
        "user_name": first.map(|message| &message.sender_name),
        "messages": messages,
    });
    let name = question.group.map_or("test", |_| "check");
    cloud_event(question.id, name, data).to_string()
}

fn message_json(message: &Append) -> Value {
    let content: Content = texts::body(message);
    let files = content.attachments.iter();
    let files =
        files.map(|file| json!({ "name": file.name, "type": file.r#type, "size": file.size }));
    let mut json = json!({
        "id": hex::encode(&message.client_msg_id),
        "text": content.text,
        "texts": texts::of(message),
        "edits": (texts::kind_of(message) == Kind::Edit).then_some(message.target),
        "thread": (message.thread > 0).then_some(message.thread),
        "files": files.collect::<Vec<_>>(),
        "content_kind": (!content.kind.is_empty()).then_some(&content.kind),
        "data": serde_json::from_str::<Value>(&content.data).ok(),
    });
    if let Some(state) = message.streaming().name() {
        json["streaming"] = state.into();
    }
    json
}

fn verdicts(body: &[u8], messages: usize) -> Result<Vec<Verdict>, String> {
    // Use a fixed text, because the parser's error could quote a message.
    let wrong = r#"the answer is not like {"results": [{"action": "allow"}]}"#;
    let Answer { results } = serde_json::from_slice(body).map_err(|_| wrong)?;
    if results.len() != messages {
        return Err(format!(
            "the answer has {} results instead of {messages}",
            results.len()
        ));
    }
    let verdict = |decision: Decision| {
        let given = text::clean_name(&decision.text.unwrap_or_default());
        match (decision.action, text::cut(&given, limits::REASON_MAX)) {
            (CheckAction::Allow, _) => Verdict::Allow,
            (CheckAction::Report, "") => Verdict::report(None, "the check".to_owned()),
            (CheckAction::Report, why) => Verdict::report(None, format!("the check: {why}")),
            (CheckAction::Refuse, "") => Verdict::Refuse(Reason::REFUSED_MESSAGE.detail.to_owned()),
            (CheckAction::Refuse, why) => Verdict::Refuse(why.to_owned()),
        }
    };
    Ok(results.into_iter().map(verdict).collect())
}

#[cfg(test)]
mod tests;
