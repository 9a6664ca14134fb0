//! Runs the cases that need neither a log nor an edge.

use folkmoot_wire::proto::{
    Attachment, Content, EntryHeader, GroupSummary, Head, Kind, LastMessage, OwnState, OwnValue,
};
use folkmoot_wire::{GroupId, RegionId, Slot, hiding};
use prost::Message as _;
use serde_json::{Value, json};

use super::fields::{Fields, without_empty};
use crate::conversations::{Conversation, Summaries, in_order, with_last_messages};
use crate::core::own::PrivateState;
use crate::core::view_pager::ViewPager;
use crate::{NewPoll, Post, badge};

/// The last byte of the id is the number.
fn group(number: u8) -> GroupId {
    GroupId::new(RegionId(1), Slot(2), [number; 11])
}

fn own_state(value: OwnValue) -> OwnState {
    OwnState {
        group: group(1).to_bytes(),
        value: Some(value),
    }
}

/// A view asks its pager how much to fetch.
pub(super) fn run_pages(mut case: Fields) {
    let mut log: Vec<EntryHeader> = Vec::new();
    for mut run in case.objects("log") {
        let kind = run.optional("kind").unwrap_or("message".to_owned());
        let kind = Kind::from_str_name(&format!("KIND_{}", kind.to_uppercase())).expect("a kind");
        let header = EntryHeader {
            kind: kind as i32,
            target: run.get("target"),
            thread: run.get("thread"),
            ..EntryHeader::default()
        };
        log.extend(std::iter::repeat_n(header, run.get("count")));
    }
    for (number, mut step) in (1..).zip(case.objects("steps")) {
        let older = step.optional("older");
        let (mut pager, mut pages) = (
            older.map_or_else(ViewPager::opening, ViewPager::older),
            Vec::new(),
        );
        while let Some(limit) = pager.next_fetch().filter(|_| !log.is_empty()) {
            let page = log.split_off(log.len().saturating_sub(limit as usize));
            pager.fetched(page.iter());
            pages.push(limit);
        }
        let expected = (step.get("pages"), step.get("first"));
        assert_eq!((pages, log.len() + 1), expected, "step {number}");
    }
}

pub(super) fn run_conversations(mut case: Fields) {
    let summary = |mut summary: Fields| GroupSummary {
        group: group(summary.get("group")).to_bytes(),
        unread: summary.get("unread"),
        mentions: summary.get("mentions"),
        pinned: summary.get("pinned"),
        muted: summary.get("muted"),
        head: summary.object("head").map(|mut head| Head {
            hlc: head.get("hlc"),
            count: head.get("count"),
            ..Head::default()
        }),
        last: summary.object("last").map(|mut last| LastMessage {
            seq: last.get("seq"),
            hlc: last.get("hlc"),
            text: last.get("text"),
            ..LastMessage::default()
        }),
        ..GroupSummary::default()
    };
    let shown = |conversation: Conversation| {
        without_empty(json!({
            "group": conversation.group.to_bytes().last(),
            "last": conversation.last.map(|last| last.text),
            "unread": conversation.unread,
            "mentions": conversation.mentions,
            "pinned": conversation.pinned,
            "muted": conversation.muted,
        }))
    };
    let (mut groups, mut own) = (Summaries::new(), PrivateState::default());
    for (number, mut step) in (1..).zip(case.objects("steps")) {
        own.take(own_state(OwnValue {
            changed: number,
            hidden: step.hidden_ranges("hide"),
            ..OwnValue::default()
        }));
        let answer = step.objects("groups").into_iter().map(summary).collect();
        groups = with_last_messages(answer, &groups);
        let list: Value = in_order(&groups, &own).into_iter().map(shown).collect();
        assert_eq!(Some(list), step.take("shown"), "step {number}");
    }
}

/// This SDK shows the numbers of the edge, so `hiddenUnread` checks the rule that
/// the edge uses.
pub(super) fn run_unread(mut case: Fields) {
    let hidden = case.hidden_ranges("hidden");
    let decided = json!({
        "hiddenUnread": hiding::unread(&hidden, case.get("read")),
        "clearedTo": hiding::cleared_to(&hidden),
        "badge": badge(case.get("unread")),
    });
    assert_eq!(without_empty(decided), case.rest());
}

pub(super) fn run_drafts(mut case: Fields) {
    let mut own = PrivateState::default();
    for (number, mut step) in (1..).zip(case.objects("steps")) {
        if let Some(text) = step.optional::<String>("write") {
            own.write(group(1), text.repeat(step.optional("times").unwrap_or(1)));
        }
        if let Some(mut state) = step.object("state") {
            own.take(own_state(OwnValue {
                changed: state.get("changed"),
                drafted: state.get("drafted"),
                draft: state.get("draft"),
                ..OwnValue::default()
            }));
        }
        if let Some(expected) = step.take("saves") {
            let updates = own.begin_saving().into_iter();
            let texts: Value = updates.map(|(_, update)| update.draft).collect();
            assert_eq!(texts, expected, "step {number}");
        }
        if let Some(expected) = step.take("draft") {
            assert_eq!(own.draft(&group(1)), expected, "step {number}");
        }
    }
}

pub(super) fn run_words(mut case: Fields) {
    let mut post = match case.poll() {
        Some(poll) => Post::poll(NewPoll { poll }),
        None => Post::text(case.text("text")),
    };
    for mut file in case.objects("attachments") {
        post = post.attach(Attachment {
            r#type: file.get("type"),
            name: file.get("name"),
            waveform: vec![0; usize::from(file.get::<bool>("voice"))].into(),
            ..Attachment::default()
        });
    }
    let content = Content::decode(post.request().body.expect("a body")).expect("a content");
    let decided = json!({ "words": content.text, "fallback": content.fallback });
    assert_eq!(without_empty(decided), case.rest());
}
