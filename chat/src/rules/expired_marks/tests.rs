//! No cut runs between the changes in these tests, as under a hold.

use std::assert_matches;

use folkmoot_storage::log;
use folkmoot_wire::expiry::Period;
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    AddHistory, Append, CutLog, HoldCheck, Kind, PastEntry, ProfileBody, RecallAll,
    RetentionLimits, SettingsChange, row,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{Code, version};
use prost::Message;

use crate::cut_plan::{Plan, Planner};
use crate::testing::{Got, Home, START_MS, check_laws, got, group, open_body, user};

const HOUR_MS: u64 = 3_600_000;

/// One group of user 1, and the limits of the operator.
struct Chat {
    home: Home,
    limits: RetentionLimits,
}

impl Chat {
    fn without_group(apply_version: u32) -> Self {
        let home = Home::at(apply_version);
        let limits = RetentionLimits::default();
        Self { home, limits }
    }

    fn new() -> Self {
        let mut chat = Self::without_group(version::APPLY_18);
        chat.home.open_group(group(1), user(1), &[]);
        chat
    }

    /// Sends a message, and lets this many hours pass.
    fn say(&mut self, hours: u64) -> u64 {
        self.home.say(group(1), user(1));
        self.home.ms += hours * HOUR_MS;
        self.home.head(group(1)).seq
    }

    fn keep(&mut self, hours: u64, messages: u64) {
        let settings = SettingsChange {
            keep_ms: Some(hours * HOUR_MS),
            keep_messages: Some(messages),
            ..SettingsChange::default()
        };
        let body = ProfileBody {
            settings: Some(settings.clone()),
            ..ProfileBody::default()
        };
        let check = HoldCheck {
            limits: Some(self.limits),
            ..HoldCheck::default()
        };
        let append = Append {
            kind: settings.append_kind(),
            body: body.encode_to_vec().into(),
            hold_check: Some(Box::new(check)),
            ..self.home.fresh(user(1), Kind::Profile)
        };
        assert_matches!(self.home.one(group(1), append), Got::Seq(_));
    }

    fn enforce(&mut self, keep_hours: u64, at_least_hours: u64, dissolved_hours: u64) {
        self.limits = RetentionLimits {
            keep_ms: keep_hours * HOUR_MS,
            at_least_ms: at_least_hours * HOUR_MS,
            dissolved_ms: dissolved_hours * HOUR_MS,
            former: Some(self.limits.ending_at(self.home.ms)),
        };
    }

    fn import(&mut self, kind: Kind, said_ms: u64) -> u64 {
        let answer = self.try_import(kind, said_ms);
        assert_matches!(answer, Got::Seq(_) | Got::Done);
        self.home.head(group(1)).seq
    }

    fn try_import(&mut self, kind: Kind, said_ms: u64) -> Got {
        let mut append = self.home.fresh(user(1), kind);
        if kind == Kind::Create {
            append.body = open_body().encode_to_vec().into();
        }
        let entry = PastEntry {
            append: Some(append),
            said_ms,
            poll_closed: false,
        };
        let history = AddHistory {
            after: self.home.head(group(1)).seq,
            entries: vec![entry],
            limits: Some(self.limits),
            ..AddHistory::default()
        };
        got(&self.home.quiet(Some(group(1)), Op::AddHistory(history)))
    }

    /// The messages whose texts readers get now.
    fn shown(&self) -> Vec<u64> {
        let (head, value) = (self.home.head(group(1)), self.home.group_value(group(1)));
        let period = Period::of(&group(1), &value, &head, &self.limits);
        let entries = log::read_entries(&*self.home.store, &group(1), 0, 0, 100, 1 << 20).unwrap();
        let is_recalled = |seq| {
            let responses = self.home.row(group(1), RowKey::Reactions(seq));
            matches!(responses, Some(row::Value::Reactions(it)) if it.closed)
        };
        let entries = entries.into_iter().filter(|(seq, _)| !is_recalled(*seq));
        let headers = entries.map(|(_, entry)| entry.decode_header().unwrap());
        let messages = headers.filter(|header| header.kind() == Kind::Message);
        let is_hidden = |ms| period.is_limited() && ms <= self.home.ms;
        let shown = messages.filter(|it| !period.text_expires_at(it).is_some_and(is_hidden));
        shown.map(|header| header.seq).collect()
    }

    /// Does what the leader would do now, and returns the floor.
    fn cut(&mut self) -> u64 {
        for _ in 0..10 {
            let (home, head) = (&self.home, self.home.head(group(1)));
            let planner = Planner::new(&*home.store, group(1), &head, self.limits, home.ms);
            let Plan::Cut(step) = planner.unwrap().plan(|| Ok(None)).unwrap() else {
                check_laws(&*self.home.store);
                return head.floor_seq();
            };
            let cut = Op::CutLog(CutLog {
                meta_version: 0,
                limits: Some(self.limits),
                step: Some(step),
            });
            assert_eq!(got(&self.home.quiet(Some(group(1)), cut)), Got::Done);
        }
        panic!("the cut does not end");
    }
}

#[test]
fn a_longer_or_ended_period_brings_nothing_back_and_takes_nothing_more() {
    for (before, after) in [((2, 0), (0, 0)), ((2, 0), (500, 0)), ((0, 1), (0, 9))] {
        let mut chat = Chat::new();
        chat.keep(before.0, before.1);
        let (old, young) = (chat.say(2), chat.say(1));
        assert_eq!(chat.shown(), [young]);
        chat.keep(after.0, after.1);
        chat.home.ms += 100 * HOUR_MS;
        assert_eq!(chat.shown(), [young]);
        chat.keep(900, 0);
        assert_eq!(chat.shown(), [young]);
        assert_eq!(chat.cut(), old);
    }
}

#[test]
fn a_shard_with_older_rules_notes_nothing() {
    let mut chat = Chat::without_group(version::APPLY_17);
    chat.home.open_group(group(1), user(1), &[]);
    chat.keep(1, 0);
    chat.say(2);
    chat.keep(0, 0);
    assert_eq!(chat.home.group_value(group(1)).expired, None);
}

#[test]
fn a_message_that_the_minimum_has_kept_survives_the_end_of_the_period() {
    let mut chat = Chat::new();
    chat.enforce(0, 10, 0);
    chat.keep(1, 0);
    let young = chat.say(5);
    chat.keep(0, 0);
    chat.home.ms += 100 * HOUR_MS;
    chat.enforce(0, 0, 0);
    assert_eq!(chat.shown(), [young]);
}

#[test]
fn looser_limits_bring_nothing_back() {
    let mut chat = Chat::new();
    chat.enforce(2, 0, 0);
    let (old, young) = (chat.say(2), chat.say(1));
    for keep_hours in [0, 500, 0] {
        chat.enforce(keep_hours, 0, 0);
        chat.home.ms += 10 * HOUR_MS;
        assert_eq!(chat.shown(), [young]);
    }
    chat.keep(900, 0);
    assert_eq!(chat.shown(), [young]);
    assert_eq!(chat.cut(), old);
}

#[test]
fn a_new_minimum_stores_hidden_messages_but_does_not_show_them() {
    for (hours, messages) in [(2, 0), (0, 1)] {
        let mut chat = Chat::new();
        chat.keep(hours, messages);
        let (old, young) = (chat.say(2), chat.say(1));
        chat.enforce(0, 10, 0);
        assert_eq!((chat.shown(), chat.cut()), (vec![young], 0));
        chat.home.ms += 8 * HOUR_MS;
        assert_eq!((chat.shown(), chat.cut()), (vec![young], old));
    }
}

#[test]
fn only_a_dissolved_group_that_had_expired_stays_so() {
    for (hours, shown) in [(1, 1), (3, 0)] {
        let mut chat = Chat::new();
        chat.enforce(0, 0, 2);
        chat.say(0);
        chat.home.on(group(1), Kind::Dissolve, user(1), 0);
        chat.home.ms += hours * HOUR_MS;
        chat.enforce(0, 0, 0);
        chat.home.ms += 100 * HOUR_MS;
        assert_eq!(chat.shown().len(), shown);
    }
}

#[test]
fn a_sweep_does_not_show_an_expired_dissolved_group_again() {
    for (hours, shown) in [(1, 1), (3, 0)] {
        let mut chat = Chat::new();
        chat.enforce(0, 0, 2);
        let swept = chat.say(0);
        chat.say(0);
        chat.home.on(group(1), Kind::Dissolve, user(1), 0);
        let dissolution = chat.home.head(group(1)).seq;
        chat.home.ms += hours * HOUR_MS;
        let check = HoldCheck {
            limits: Some(chat.limits),
            ..HoldCheck::default()
        };
        let recall = Op::RecallAll(RecallAll {
            user: user(1).to_bytes(),
            seqs: vec![swept],
            hold_check: Some(check),
            ..RecallAll::default()
        });
        chat.home.quiet(Some(group(1)), recall);
        assert_eq!(chat.home.head(group(1)).seq, dissolution + 1);
        assert_eq!(chat.shown().len(), shown);
        check_laws(&*chat.home.store);
    }
}

#[test]
fn former_limits_and_periods_spare_later_imports() {
    let long_ago_ms = START_MS / 2;
    let mut chat = Chat::without_group(version::APPLY_18);
    chat.enforce(1, 0, 0);
    chat.enforce(0, 0, 0);
    chat.import(Kind::Create, long_ago_ms);
    let first = chat.import(Kind::Message, long_ago_ms + 1);
    chat.enforce(0, 0, 5);
    assert_eq!((chat.shown(), chat.cut()), (vec![first], 0));

    let young = chat.say(0);
    chat.import(Kind::Message, long_ago_ms + 2);
    chat.keep(1, 0);
    chat.keep(0, 0);
    assert_eq!(chat.shown(), [young]);
    // Before the cut, a further import would show the hidden message again.
    let early = chat.try_import(Kind::Message, long_ago_ms + 3);
    assert_eq!((early, chat.shown()), (Got::No(Code::Busy), vec![young]));
    assert_eq!(chat.cut(), first);
    let again = chat.import(Kind::Message, long_ago_ms + 3);
    chat.cut();
    assert_eq!(chat.shown(), [young, again]);
}
