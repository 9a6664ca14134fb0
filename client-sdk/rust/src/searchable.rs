//! Builds the text of a message that a search on the device matches against.

use folkmoot_wire::words::search_form;
use folkmoot_words::{Query, Rank};

use crate::core::messages::Message;

/// The [`search_form`] of what somebody wrote in a message: its text, the names
/// of its files, its poll and the greeting of its red packet.
pub(crate) fn searchable(message: &Message) -> String {
    let mut parts: Vec<&str> = message.text.as_deref().into_iter().collect();
    parts.extend(message.attachments.iter().map(|file| file.name.as_str()));
    if let Some(poll) = &message.poll {
        parts.push(&poll.question);
        parts.extend(poll.options.iter().map(|option| option.text.as_str()));
    }
    parts.extend(message.packet.iter().map(|packet| packet.greeting.as_str()));
    search_form(&parts.join("\n"))
}

/// How well a message matches. `None`: it is no hit. Only nodes search for similar words.
pub(crate) fn rank_of(message: &Message, query: &Query) -> Option<Rank> {
    let text = searchable(message);
    query.find(&text, Rank::Part).map(|(rank, _)| rank)
}
