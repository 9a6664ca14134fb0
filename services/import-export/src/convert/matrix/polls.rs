//! Polls of Matrix: a start, votes and an end, each an event. Clients write them under the names of
//! the proposal MSC3381, or under its final ones.

use std::collections::BTreeMap;

use anyhow::bail;
use folkmoot_wire::limits::packs::PACK_RECORDS;
use serde_json::Value;

use crate::format::{Message, Poll, Response};
use crate::json::{first_text, list, text};

/// Maximum number of options in a poll. Matrix clients ignore further ones.
const ANSWERS: usize = 20;

/// `start`, `response` or `end`, if the event belongs to a poll.
pub(super) fn step(event: &Value) -> Option<&str> {
    let kind = text(&event["type"]);
    kind.strip_prefix("org.matrix.msc3381.poll.")
        .or(kind.strip_prefix("m.poll."))
}

/// A poll with its votes so far.
#[derive(Default)]
struct TalliedPoll {
    author: String,
    poll: Poll,
    /// The ids of the options.
    answers: Vec<String>,
    /// Maximum number of options that one person may choose.
    max_choices: usize,
    /// The last vote of each person.
    votes: BTreeMap<String, Vec<u32>>,
}

#[derive(Default)]
pub(super) struct Polls {
    by_id: BTreeMap<String, TalliedPoll>,
    events: usize,
    /// Number of votes, edits and end events that were ignored, because no open poll matched or the
    /// sender lacked the right.
    pub(super) ignored: u64,
}

fn words(part: &Value) -> String {
    let mut forms = list(&part["m.text"]).iter();
    let plain = forms.find(|form| form["mimetype"] != "text/html");
    first_text(&[
        &part["org.matrix.msc1767.text"],
        &part["m.text"],
        &plain.unwrap_or(&Value::Null)["body"],
        &part["body"],
    ])
    .to_owned()
}

/// Reads a poll from the content of its start event. `None` if the content has no poll.
fn parse_poll(author: &str, content: &Value) -> Option<TalliedPoll> {
    let names = ["org.matrix.msc3381.poll.start", "m.poll.start", "m.poll"];
    let start = names.iter().find_map(|name| content.get(*name))?;
    let answers = || list(&start["answers"]).iter().take(ANSWERS);
    let max_choices = start["max_selections"].as_u64().unwrap_or(1);
    let max_choices = max_choices.clamp(1, ANSWERS as u64) as usize;
    let ids = answers().map(|answer| first_text(&[&answer["id"], &answer["m.id"]]).to_owned());
    Some(TalliedPoll {
        author: author.to_owned(),
        poll: Poll {
            question: words(&start["question"]),
            options: answers().map(words).collect(),
            several: max_choices > 1,
            anonymous: !text(&start["kind"]).ends_with(".disclosed"),
            ..Poll::default()
        },
        answers: ids.collect(),
        max_choices,
        votes: BTreeMap::new(),
    })
}

impl TalliedPoll {
    /// Records a person's vote, replacing their earlier one. A vote with an unknown option only
    /// withdraws the earlier vote.
    fn vote(&mut self, person: &str, content: &Value) {
        let chosen = [
            &content["org.matrix.msc3381.poll.response"]["answers"],
            &content["m.poll.response"]["answers"],
            &content["m.selections"],
        ];
        let chosen = chosen.into_iter().flat_map(list).take(self.max_choices);
        let position = |id: &Value| self.answers.iter().position(|known| known == text(id));
        let choices: Option<Vec<u32>> = chosen.map(|id| Some(position(id)? as u32)).collect();
        self.votes
            .insert(person.to_owned(), choices.unwrap_or_default());
    }
}

impl Polls {
    /// Processes an event. Call it for each event, in the room's order. `content` is the latest
    /// version of the event's content.
    pub(super) fn note(
        &mut self,
        event: &Value,
        content: &Value,
        is_of_moderator: bool,
    ) -> anyhow::Result<()> {
        let Some(step) = step(event) else {
            return Ok(());
        };
        self.events += 1;
        if self.events > PACK_RECORDS {
            bail!("the room has more than {PACK_RECORDS} polls and votes: export it in parts");
        }
        let (sender, relation) = (text(&event["sender"]), &event["content"]["m.relates_to"]);
        if step == "start" && relation["rel_type"] != "m.replace" {
            let id = text(&event["event_id"]).to_owned();
            self.by_id
                .extend(parse_poll(sender, content).map(|asked| (id, asked)));
            return Ok(());
        }
        let known = self.by_id.get_mut(text(&relation["event_id"]));
        match (step, known.filter(|known| !known.poll.closed)) {
            ("response", Some(known)) => known.vote(sender, content),
            ("end", Some(known)) if known.author == sender || is_of_moderator => {
                known.poll.closed = true;
            }
            // Element edits a poll only before its first vote.
            ("start", Some(known)) if known.author == sender && known.votes.is_empty() => {
                if let Some(edited) = parse_poll(sender, content) {
                    *known = edited;
                }
            }
            _ => self.ignored += 1,
        }
        Ok(())
    }

    /// Whether the event starts a known poll that [`Self::fill`] has not yet taken.
    pub(super) fn has(&self, event: &Value) -> bool {
        step(event) == Some("start") && self.by_id.contains_key(text(&event["event_id"]))
    }

    /// If the message starts a poll, adds the poll and its votes to it.
    pub(super) fn fill(&mut self, message: &mut Message) {
        let Some(asked) = self.by_id.remove(&message.id) else {
            return;
        };
        message.text.clear();
        message.poll = Some(asked.poll);
        let mut votes = asked.votes;
        votes.retain(|_, choices| !choices.is_empty());
        for response in &mut message.responses {
            response.choices = votes.remove(&response.person).unwrap_or_default();
        }
        let further = votes.into_iter().map(|(person, choices)| Response {
            person,
            choices,
            emoji: Vec::new(),
        });
        message.responses.extend(further);
    }
}
