//! No message has two answers, although word lists come and go between its attempts: it is either in
//! the log, where each answer said, or it was refused and is not.

use std::collections::{BTreeMap, BTreeSet};

use bytes::Bytes;
use folkmoot_wire::GroupId;
use folkmoot_wire::proto::server_frame::Body;
use parking_lot::Mutex;

use super::End;
use crate::sim::sometimes::State;

/// The word that the operator sometimes refuses, and what its sender then hears.
pub const WORD: &str = "casino";
pub const REFUSAL: &str = "no gambling";

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Answer {
    Committed(u64),
    Refused,
}

/// The final answers to each message, by its group and `client_msg_id`.
#[derive(Default)]
pub struct Answers(Mutex<BTreeMap<(GroupId, Bytes), BTreeSet<Answer>>>);

impl Answers {
    /// Notes the answer to one attempt.
    pub fn note(&self, group: GroupId, id: Bytes, body: &Body) {
        let answer = match body {
            Body::Sent(sent) if !sent.accepted => Answer::Committed(sent.seq),
            Body::Error(error) if error.message.contains(REFUSAL) => Answer::Refused,
            _ => return,
        };
        self.0.lock().entry((group, id)).or_default().insert(answer);
    }

    /// Compares the answers with the logs.
    pub fn check(&self, end: &End<'_>) {
        let findings = end.findings.under("answers");
        for ((group, id), answers) in &*self.0.lock() {
            let mut headers = end.logs.get(group).into_iter().flat_map(|log| &log.headers);
            let entry = headers.find(|header| header.client_msg_id == id);
            let in_log = entry.map_or(Answer::Refused, |header| Answer::Committed(header.seq));
            findings.check(answers.iter().eq([&in_log]), || {
                format!("a message got {answers:?}, and the log of {group} says {in_log:?}")
            });
            if in_log == Answer::Refused {
                end.sometimes.saw(State::WordRefused);
            }
        }
    }
}
