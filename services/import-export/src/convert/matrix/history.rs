//! Tracks which messages Matrix hides from whom. The visibility setting at the time of a message
//! decides, not the latest setting. A Folkmoot member sees everything from one point on, so that
//! point is put after the last message that was hidden from them.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::json::text;

/// A person's level of membership in a room, or the level that is needed to see a message.
#[derive(Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord)]
enum MembershipLevel {
    #[default]
    Outside,
    Invited,
    Joined,
}

fn of_setting(content: &Value) -> MembershipLevel {
    match text(&content["history_visibility"]) {
        "shared" | "world_readable" => MembershipLevel::Outside,
        "invited" => MembershipLevel::Invited,
        _ => MembershipLevel::Joined,
    }
}

fn of_member(content: &Value) -> MembershipLevel {
    match text(&content["membership"]) {
        "join" => MembershipLevel::Joined,
        "invite" => MembershipLevel::Invited,
        _ => MembershipLevel::Outside,
    }
}

/// The messages that are hidden from some people.
#[derive(Clone, Copy, Default)]
struct Hidden {
    count: u64,
    /// The position of the last hidden message among all messages, counted from 1.
    last: u64,
    latest_ms: u64,
}

#[derive(Default)]
struct Reader {
    level: MembershipLevel,
    /// The number of messages that were hidden at the reader's current level when the reader
    /// reached that level.
    count_before: u64,
    missed: Hidden,
}

#[derive(Default)]
pub(super) struct History {
    /// The level that is needed to see new messages. `None`: the export begins after the setting
    /// was made, so its messages count as hidden.
    setting: Option<MembershipLevel>,
    messages: u64,
    /// The messages that are hidden at each level, indexed by [`MembershipLevel`].
    hidden: [Hidden; 3],
    /// Whether the messages before the first known setting are only assumed to be hidden.
    is_guess: bool,
    readers: BTreeMap<String, Reader>,
}

impl History {
    /// Processes an event. Call it for each event, in the room's order.
    pub(super) fn note(&mut self, event: &Value, is_message: bool) {
        let before = event.get("prev_content");
        let before = before.unwrap_or(&event["unsigned"]["prev_content"]);
        match text(&event["type"]) {
            _ if is_message => self.add_message(event["origin_server_ts"].as_u64().unwrap_or(0)),
            _ if !super::changes_state(event) => {}
            "m.room.create" => self.setting = self.setting.or(Some(MembershipLevel::Outside)),
            "m.room.history_visibility" => {
                if self.setting.is_none() && before["history_visibility"].is_string() {
                    self.is_guess = false;
                    if of_setting(before) == MembershipLevel::Outside {
                        self.show_all();
                    }
                }
                self.setting = Some(of_setting(&event["content"]));
            }
            "m.room.member" => {
                let id = text(&event["state_key"]).to_owned();
                let reader = self.readers.entry(id).or_insert_with(|| Reader {
                    level: of_member(before),
                    ..Reader::default()
                });
                let hidden = self.hidden[reader.level as usize];
                if hidden.count > reader.count_before {
                    reader.missed = Hidden {
                        count: reader.missed.count + hidden.count - reader.count_before,
                        latest_ms: hidden.latest_ms.max(reader.missed.latest_ms),
                        last: hidden.last,
                    };
                }
                reader.level = of_member(&event["content"]);
                reader.count_before = self.hidden[reader.level as usize].count;
            }
            _ => {}
        }
    }

    fn add_message(&mut self, time_ms: u64) {
        self.messages += 1;
        self.is_guess |= self.setting.is_none();
        let needed = self.setting.unwrap_or(MembershipLevel::Joined);
        for hidden in &mut self.hidden[..needed as usize] {
            hidden.count += 1;
            hidden.last = self.messages;
            hidden.latest_ms = hidden.latest_ms.max(time_ms);
        }
    }

    fn show_all(&mut self) {
        self.hidden = Default::default();
        for reader in self.readers.values_mut() {
            (reader.count_before, reader.missed) = (0, Hidden::default());
        }
    }

    /// The time of the last message that a person could not see; 0: there is none.
    pub(super) fn hidden_until_ms(&self, person: &str) -> u64 {
        let reader = self.readers.get(person);
        reader.map_or(0, |reader| reader.missed.latest_ms)
    }

    /// Whether somebody who joins now may not see everything.
    pub(super) fn is_from_join(&self) -> bool {
        self.setting > Some(MembershipLevel::Outside) || self.hidden[0].count > 0
    }

    /// Returns notes for the report on where the group hides more than the room did, or may do so.
    pub(super) fn notes(&self) -> Vec<String> {
        let mut notes = Vec::new();
        if self.is_guess {
            notes.push("the export does not say who could read its first messages, so members see none from before their join".to_owned());
        } else if self.setting == Some(MembershipLevel::Outside) && self.is_from_join() {
            notes.push("a part of its history was only for the members of that time, so new members see nothing from before their join".to_owned());
        }
        let losers = self.readers.iter().filter(|(_, reader)| {
            reader.level == MembershipLevel::Joined && reader.missed.count < reader.missed.last
        });
        let loss = |(id, reader): (&String, &Reader)| {
            format!("{id} ({})", reader.missed.last - reader.missed.count)
        };
        let losses = Vec::from_iter(losers.map(loss));
        if !losses.is_empty() {
            notes.push(format!(
                "some members see only what follows the last message that Matrix hid from them. They lose this many earlier messages that they could read there: {}",
                losses.join(", ")
            ));
        }
        notes
    }
}
