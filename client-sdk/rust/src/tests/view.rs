//! Runs the cases about what a view shows.

use std::collections::BTreeSet;

use folkmoot_wire::proto::{
    Attachment, Content, EntryHeader, Kind, LinkPreview, MessageReactions, MessageResponses,
    OwnReactions, Packet, PacketRules, PacketValue, PollValue, ReactionCount, Responses,
};
use serde_json::{Value, json};

use super::fields::{Fields, without_empty};
use super::log::{Log, group};
use crate::core::messages::{Change, Message, Messages};
use crate::core::packets::RedPacket;
use crate::core::polls::{Poll, PollOption};
use crate::core::reactions::Reaction;
use crate::core::responses::Asked;

pub(super) fn run(mut case: Fields) {
    let log = Log::new(case.objects("log").into_iter().map(entry));
    let mut view = None;
    let mut request_moment = None;
    for (number, mut step) in (1..).zip(case.objects("steps")) {
        let append: Option<(u64, u64)> = step.optional("append");
        let view = view.get_or_insert_with(|| {
            let (first, _) = append.expect("the first step appends");
            Messages::new(group(), log.point(first - 1), 100)
        });
        let mut changes = Vec::new();
        let mut responses = BTreeSet::new();
        if let Some((from, to)) = append {
            let entries = log.entries(from, to).into_iter();
            for change in entries.flat_map(|entry| view.append(entry)) {
                match change {
                    Change::Added(seq) => changes.push(format!("added {seq}")),
                    Change::Edited(seq) => changes.push(format!("edited {seq}")),
                    Change::Recalled(seq) => changes.push(format!("recalled {seq}")),
                    Change::Responses(seq) => responses.extend((seq < from).then_some(seq)),
                    other => changes.push(format!("{other:?}")),
                }
            }
        }
        if let Some((from, to)) = step.optional("older") {
            view.prepend(&log.page(from, to)).expect("a true page");
        }
        if step.get("request") {
            request_moment = Some(view.moment);
        }
        if let Some(push) = step.object("push") {
            responses.extend(view.react(&read_responses(push)));
        }
        if let Some(answer) = step.object("answer") {
            let (from, to) = step.get("asked");
            let asked = Asked {
                seqs: from..=to,
                since: request_moment.take().unwrap_or(view.moment),
            };
            responses.extend(view.answer(&asked, &read_responses(answer)));
        }
        if step.has("hide") && view.hide(step.hidden_ranges("hide")) {
            changes.push("hidden".into());
        }
        changes.extend(responses.iter().map(|seq| format!("responses {seq}")));
        assert_eq!(changes, step.get::<Vec<String>>("changes"), "step {number}");
        if let Some(expected) = step.take("shown") {
            assert_eq!(shown(view), expected, "step {number}");
        }
    }
    assert_eq!(view.as_ref().map(shown), case.take("shown"));
}

fn entry(mut entry: Fields) -> (EntryHeader, Content, bool) {
    let kind = match &*entry.text("kind") {
        "unknown" => 999,
        name => Kind::from_str_name(&format!("KIND_{}", name.to_uppercase())).expect(name) as i32,
    };
    let header = EntryHeader {
        kind,
        target: entry.get("target"),
        reply_to: entry.get("replyTo"),
        thread: entry.get("thread"),
        holds: entry.get("holds"),
        cipher: entry.get("cipher"),
        ..EntryHeader::default()
    };
    let files: Vec<String> = entry.get("files");
    let attachment = |name| Attachment {
        name,
        ..Attachment::default()
    };
    let content = Content {
        text: entry.get("text"),
        kind: entry.get("contentKind"),
        data: entry.get("data"),
        fallback: entry.get("fallback"),
        attachments: files.into_iter().map(attachment).collect(),
        forwarded: entry.get("forwarded"),
        preview: entry.object("preview").map(|mut preview| LinkPreview {
            url: preview.get("url"),
            ..LinkPreview::default()
        }),
        poll: entry.poll(),
        packet: entry.object("packet").map(|mut packet| Packet {
            greeting: packet.get("greeting"),
            cents: packet.get("cents"),
            shares: packet.get("shares"),
            equal: packet.get("equal"),
        }),
        ..Content::default()
    };
    (header, content, entry.get("erased"))
}

fn read_responses(mut responses: Fields) -> Responses {
    let message = |mut message: Fields| MessageResponses {
        seq: message.get("seq"),
        reactions: message.object("reactions").map(read_reactions),
        own: message.object("own").map(|mut own| OwnReactions {
            change: own.get("change"),
            emoji: own.get("emoji"),
            choices: own.get("choices"),
            share_cents: own.get("shareCents"),
            ..OwnReactions::default()
        }),
        replies: message.get("replies"),
        last_reply: message.get("lastReply"),
        repliers: Vec::new(),
    };
    let messages = responses.objects("messages");
    Responses {
        messages: messages.into_iter().map(message).collect(),
        counted_to: responses.get("countedTo"),
        ..Responses::default()
    }
}

fn read_reactions(mut reactions: Fields) -> MessageReactions {
    let count = |mut count: Fields| ReactionCount {
        emoji: count.get("emoji"),
        count: count.get("count"),
    };
    MessageReactions {
        change: reactions.get("change"),
        call: None,
        counts: reactions.objects("counts").into_iter().map(count).collect(),
        poll: reactions.object("poll").map(|mut poll| PollValue {
            votes: poll.get("votes"),
            voters: poll.get("voters"),
            closed: poll.get("closed"),
            ..PollValue::default()
        }),
        packet: reactions.object("packet").map(|mut packet| PacketValue {
            rules: packet.object("rules").map(|mut rules| PacketRules {
                ends_at_ms: rules.get("endsAtMs"),
                ..PacketRules::default()
            }),
            state: packet.get("state"),
            taken: packet.get("taken"),
            taken_cents: packet.get("takenCents"),
            ..PacketValue::default()
        }),
    }
}

fn shown(view: &Messages) -> Value {
    view.shown().map(shown_message).collect()
}

fn shown_message(message: &Message) -> Value {
    let files: Vec<&str> = message.attachments.iter().map(|file| &*file.name).collect();
    let reaction = |Reaction { emoji, count, own }: &Reaction| {
        without_empty(json!({ "emoji": emoji, "count": count, "own": own }))
    };
    without_empty(json!({
        "seq": message.seq(),
        "text": message.text,
        "contentKind": message.content_kind,
        "data": message.data,
        "edited": message.edited,
        "recalled": message.recalled,
        "replyTo": message.reply_to(),
        "thread": message.thread(),
        "forwarded": message.forwarded,
        "files": files,
        "preview": message.preview.as_ref().map(|preview| &preview.url),
        "reactions": message.reactions.iter().map(reaction).collect::<Value>(),
        "replies": message.replies,
        "lastReply": message.last_reply,
        "poll": message.poll.as_ref().map(shown_poll),
        "packet": message.packet.as_ref().map(shown_packet),
    }))
}

fn shown_poll(poll: &Poll) -> Value {
    let option = |PollOption { text, votes, own }: &PollOption| {
        without_empty(json!({ "text": text, "votes": votes, "own": own }))
    };
    without_empty(json!({
        "question": poll.question,
        "options": poll.options.iter().map(option).collect::<Value>(),
        "several": poll.several,
        "anonymous": poll.anonymous,
        "closesAtMs": poll.closes_at_ms,
        "voters": poll.voters,
        "closed": poll.closed,
    }))
}

fn shown_packet(packet: &RedPacket) -> Value {
    without_empty(json!({
        "greeting": packet.greeting,
        "cents": packet.cents,
        "shares": packet.shares,
        "equal": packet.equal,
        "state": format!("{:?}", packet.state).to_lowercase(),
        "taken": packet.taken,
        "takenCents": packet.taken_cents,
        "endsAtMs": packet.ends_at_ms,
        "own": packet.own_cents,
    }))
}
