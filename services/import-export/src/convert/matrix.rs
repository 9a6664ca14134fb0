//! Reads rooms of Matrix as Element exports them in JSON: a file with the events of each room, and
//! its attachments in folders beside it.

mod files;
mod history;
mod html;
mod polls;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::bail;
use folkmoot_wire::limits::packs::{ARCHIVE_FILES, PACK_RECORDS};
use serde::Deserialize;
use serde_json::Value;

use super::draft::{Draft, add_reaction};
use super::fields;
use crate::archive::Archive;
use crate::format::{File, Group, Member, Message, MessageKind, Person, Response, Role, Rules};
use crate::json::{self, first_text, list, text};
use history::History;
use polls::Polls;

/// The folders for attachments, by the type of their messages.
const FOLDERS: [(&str, &str); 5] = [
    ("m.image", "images"),
    ("m.video", "videos"),
    ("m.audio", "audio"),
    ("m.file", "files"),
    ("m.sticker", "stickers"),
];
/// The power level from which a member of a room is a moderator.
const MODERATOR: i64 = 50;
/// The versions of rooms whose creators stand above all power levels.
const WITH_CREATORS: [&str; 2] = ["12", "org.matrix.hydra.11"];

pub(super) fn is_attachment(path: &str) -> bool {
    let mut folders = path.rsplit('/').skip(1);
    folders.any(|folder| FOLDERS.iter().any(|(_, name)| *name == folder))
}

pub(super) fn read(archive: &Archive, draft: &mut Draft) -> anyhow::Result<()> {
    "matrix".clone_into(&mut draft.source);
    let paths = archive.paths("");
    let mut has_empty_room = false;
    for path in paths
        .iter()
        .filter(|path| paths.len() == 1 || (path.ends_with(".json") && !is_attachment(path)))
    {
        has_empty_room |= read_room(archive, draft, path)?;
    }
    if draft.groups.is_empty() && has_empty_room {
        bail!(
            "this export has no messages: the room is empty, or Element has exported none of them"
        );
    }
    if draft.groups.is_empty() {
        bail!(
            "this is no export of Element with messages: choose the format JSON in \"Export chat\""
        );
    }
    Ok(())
}

/// The state of a room after its events.
#[derive(Default)]
struct Room {
    id: String,
    creator: String,
    /// The room's creators, if its version ranks them above all power levels.
    above_levels: BTreeSet<String>,
    is_direct: bool,
    is_public: Option<bool>,
    events: u64,
    history: History,
    polls: Polls,
    power_levels: Value,
    pins: Value,
    people: BTreeMap<String, Presence>,
    /// The reactions, by the id of their message.
    reactions: BTreeMap<String, Vec<Response>>,
}

#[derive(Default)]
struct Presence {
    name: String,
    /// The person's last membership state. Empty if the export begins after their join.
    membership: String,
}

impl Presence {
    fn is_outside(&self) -> bool {
        matches!(self.membership.as_str(), "leave" | "invite" | "knock")
    }
}

/// Unwraps a decrypted event. Older versions of Element wrap an event that was encrypted.
fn decrypted(event: &Value) -> &Value {
    event.get("decrypted").unwrap_or(event)
}

/// Whether the event changes the room's state. Any member can send an event of any type without a
/// `state_key`, or with a key that the type does not use, but such an event changes nothing.
fn changes_state(event: &Value) -> bool {
    let key = event["state_key"].as_str();
    key.is_some_and(|key| key.is_empty() || event["type"] == "m.room.member")
}

impl Room {
    /// Updates the room's state with an event. Call it for each event, in the room's order.
    fn note(&mut self, event: &Value) -> anyhow::Result<()> {
        let (sender, content) = (text(&event["sender"]), &event["content"]);
        if self.people.len().max(self.reactions.len()) >= PACK_RECORDS {
            bail!("the room has more than {PACK_RECORDS} people, or messages with reactions");
        }
        if self.id.is_empty() {
            text(&event["room_id"]).clone_into(&mut self.id);
        }
        self.people.entry(sender.to_owned()).or_default();
        self.events += 1;
        let is_of_moderator = self.is_moderator(sender);
        self.polls
            .note(event, latest_content(event), is_of_moderator)?;
        let is_message = self.is_message(event);
        self.history.note(event, is_message);
        match text(&event["type"]) {
            "m.reaction" if content["m.relates_to"]["key"].is_string() => {
                let relation = &content["m.relates_to"];
                let responses = self.reactions.entry(text(&relation["event_id"]).to_owned());
                add_reaction(responses.or_default(), sender, text(&relation["key"]));
            }
            _ if !changes_state(event) => {}
            "m.room.create" => {
                sender.clone_into(&mut self.creator);
                if WITH_CREATORS.contains(&text(&content["room_version"])) {
                    let others = list(&content["additional_creators"]).iter().map(text);
                    self.above_levels = others.chain([sender]).map(str::to_owned).collect();
                }
            }
            "m.room.join_rules" => self.is_public = Some(content["join_rule"] == "public"),
            "m.room.power_levels" => self.power_levels = content.clone(),
            "m.room.pinned_events" => self.pins = content["pinned"].clone(),
            "m.room.member" => {
                self.is_direct |= content["is_direct"] == true;
                let presence = self
                    .people
                    .entry(text(&event["state_key"]).to_owned())
                    .or_default();
                text(&content["membership"]).clone_into(&mut presence.membership);
                // For somebody who joined before the export and has left, only `prev_content` has
                // the name.
                let former = event["unsigned"]["prev_content"]["displayname"].as_str();
                if let Some(name) = content["displayname"].as_str().or(former) {
                    name.clone_into(&mut presence.name);
                }
            }
            _ => {}
        }
        Ok(())
    }

    fn is_moderator(&self, id: &str) -> bool {
        self.above_levels.contains(id) || self.power_levels["users"][id].as_i64() >= Some(MODERATOR)
    }

    /// Whether the event becomes a message, or a new version of one.
    fn is_message(&self, event: &Value) -> bool {
        let has_text = matches!(text(&event["type"]), "m.room.message" | "m.sticker")
            && event["content"]["body"].is_string();
        has_text || self.polls.has(event)
    }

    /// Sets the creator, if still unknown, to the only person who matches `name`. Element gives the
    /// creator's display name, or else the id.
    fn find_creator(&mut self, name: &str) {
        let people = self.people.iter();
        let mut named = people.filter(|(id, presence)| *id == name || presence.name == name);
        if let (Some((id, _)), None) = (named.next(), named.next())
            && self.creator.is_empty()
            && !name.is_empty()
        {
            self.creator.clone_from(id);
        }
    }

    /// The power level that a member needs to send a message.
    fn level_to_post(&self) -> i64 {
        let levels = &self.power_levels;
        let level = levels["events"]["m.room.message"].as_i64();
        level.or(levels["events_default"].as_i64()).unwrap_or(0)
    }

    /// The ids of the people who have left the room, or were only invited or have only knocked.
    fn left(&self) -> Vec<String> {
        let people = self.people.iter();
        let left = people.filter(|(_, presence)| presence.is_outside());
        left.map(|(id, _)| id.clone()).collect()
    }

    fn members(&self, is_direct: bool) -> Vec<Member> {
        // From version 12 on, the id of a room has no server, and its creator needs no power level.
        let lists_creator = !self.power_levels.is_null() && self.id.contains(':');
        let members = self.people.iter().filter_map(|(id, presence)| {
            let own = self.power_levels["users"][id].as_i64();
            let level = own.or(self.power_levels["users_default"].as_i64());
            let role = match presence.membership.as_str() {
                _ if is_direct => Role::Member,
                "ban" => Role::Banned,
                _ if presence.is_outside() => return None,
                _ if *id == self.creator && (self.is_moderator(id) || !lists_creator) => {
                    Role::Owner
                }
                _ if self.is_moderator(id) => Role::Admin,
                _ if level.unwrap_or(0) < self.level_to_post() => Role::ReadOnly,
                _ => Role::Member,
            };
            Some(Member {
                hidden_until_ms: self.history.hidden_until_ms(id),
                ..Member::new(id, role)
            })
        });
        members.collect()
    }
}

/// Adds the room in this file to the draft. Returns true if the file is the export of a room
/// without any event.
fn read_room(archive: &Archive, draft: &mut Draft, path: &str) -> anyhow::Result<bool> {
    let mut room = Room::default();
    let folder = &path[..path.rfind('/').map_or(0, |slash| slash + 1)];
    let mut wanted = BTreeSet::new();
    let about = archive.read(path, |file| {
        json::each_item(file, |event| {
            if wanted.len() >= ARCHIVE_FILES {
                bail!("the room has more than {ARCHIVE_FILES} files: export it in parts");
            }
            wanted.extend(wanted_file(folder, decrypted(&event)));
            room.note(decrypted(&event))
        })
    })?;
    room.people.remove("");
    room.find_creator(text(&about["room_creator"]));
    if room.id.is_empty() {
        draft.skipped.add("file without the events of a room", path);
        draft
            .skipped
            .add_many("record without the id of its room", room.events, path);
        return Ok(room.events == 0 && about.get("room_name").is_some());
    }
    for (id, presence) in &room.people {
        let full = id.trim_start_matches('@');
        let local = full.split(':').next().unwrap_or_default();
        let known = draft.person(id).map(|person| person.name.as_str());
        let names = [presence.name.as_str(), known.unwrap_or_default(), local];
        let name = names.into_iter().find(|name| !name.is_empty());
        let name = name.unwrap_or(id).to_owned();
        draft.add_person(Person {
            id: id.clone(),
            name,
            // The login includes the server, because two servers can have people of the same name.
            login: full.to_owned(),
            ..Person::default()
        })?;
    }
    // Both people of a direct chat see all of it, so a room that hid messages from one of them
    // cannot become one.
    let sees_all = |id: &String| room.history.hidden_until_ms(id) == 0;
    let direct = room.is_direct && room.people.len() == 2 && room.people.keys().all(sees_all);
    let group = Group {
        id: room.id.clone(),
        direct,
        name: first_text(&[&about["room_name"], &room.id.as_str().into()]).to_owned(),
        open: room.is_public == Some(true),
        unknown_open: room.is_public.is_none(),
        unknown_roles: room.power_levels.is_null(),
        // An export can begin after the join of a silent member.
        partial_members: true,
        left: room.left(),
        rules: Rules {
            admins_post: room.level_to_post() >= MODERATOR,
            ..Rules::default()
        },
        history_from_join: room.history.is_from_join(),
        topic: text(&about["topic"]).to_owned(),
        ..Group::default()
    };
    for note in room.history.notes().iter().filter(|_| !direct) {
        draft.notes.push(format!("{}: {note}", group.title()));
    }
    let reason = "vote or change of a poll that is missing, has ended or is somebody else's";
    draft.skipped.add_many(reason, room.polls.ignored, "");
    let group = draft.add_group(group, room.members(direct))?;
    let paths = files::find(archive, &wanted);
    archive.read(path, |file| {
        json::each_item(file, |event| {
            let event = decrypted(&event);
            let kind = text(&event["type"]);
            let content = &event["content"];
            if kind == "m.room.encrypted" || content["msgtype"] == "m.bad.encrypted" {
                draft
                    .skipped
                    .add("message that Element could not decrypt", "");
            } else if room.is_message(event) {
                let unused = &mut draft.unused;
                fields::MATRIX_MESSAGE.count_others(event, "a message", unused);
                if polls::step(event).is_none() {
                    fields::MATRIX_CONTENT.count_others(latest_content(event), "a message", unused);
                }
                let mut message = message(&paths, event);
                message.responses = room.reactions.remove(&message.id).unwrap_or_default();
                message.pinned = list(&room.pins)
                    .iter()
                    .any(|pin| *pin == message.id.as_str());
                room.polls.fill(&mut message);
                let edit = &event["unsigned"]["m.relations"]["m.replace"];
                let edited_ms = edit["origin_server_ts"].as_u64();
                let edited_ms = edited_ms.filter(|_| message.poll.is_none());
                draft.add_edited(archive, group, message, edited_ms.unwrap_or(0))?;
            } else if matches!(kind, "m.room.message" | "m.sticker") {
                draft.skipped.add("message that was deleted", "");
            } else if let Some(step) = polls::step(event) {
                if step == "start" && content["m.relates_to"]["rel_type"] != "m.replace" {
                    draft
                        .skipped
                        .add("poll that was deleted, or is invalid", "");
                }
            } else if !event["state_key"].is_null() {
                draft.skipped.add("note of Matrix about a change", kind);
            } else if !matches!(kind, "m.reaction" | "m.room.redaction") {
                draft.skipped.add("event that is no message", kind);
            }
            Ok(())
        })
    })?;
    for message in room.reactions.keys() {
        draft
            .skipped
            .add("reactions to a message that the archive lacks", message);
    }
    Ok(false)
}

fn latest_content(event: &Value) -> &Value {
    // An edit has the new content, and the server adds the latest one to the message itself.
    let latest = &event["unsigned"]["m.relations"]["m.replace"];
    let is_own = latest["sender"] == event["sender"];
    match (
        &event["content"]["m.new_content"],
        &latest["content"]["m.new_content"],
    ) {
        (edit, _) if edit.is_object() => edit,
        (_, newest) if is_own && newest.is_object() => newest,
        _ => &event["content"],
    }
}

fn message(paths: &BTreeMap<String, String>, event: &Value) -> Message {
    let relation = &event["content"]["m.relates_to"];
    let related = |kind: &str| match relation["rel_type"] == kind {
        true => text(&relation["event_id"]).to_owned(),
        false => String::new(),
    };
    let content = latest_content(event);
    let kind = first_text(&[&content["msgtype"], &event["type"]]);
    let answered = text(&relation["m.in_reply_to"]["event_id"]);
    let mut body = text(&content["body"]);
    // Older clients put a quote of the answered message first.
    if !answered.is_empty() && body.starts_with("> ") {
        body = body.split_once("\n\n").map_or(body, |(_, answer)| answer);
    }
    let place = FOLDERS.iter().find(|(of, _)| *of == kind);
    let file = place.map(|_| attachment(paths.get(address(event)), content));
    let is_falling_back = relation["is_falling_back"] == true;
    let is_caption = file.as_ref().is_none_or(|file| file.name != body);
    Message {
        id: text(&event["event_id"]).to_owned(),
        time_ms: event["origin_server_ts"].as_u64().unwrap_or(0),
        kind: if kind == "m.emote" {
            MessageKind::Action
        } else {
            MessageKind::Message
        },
        author: text(&event["sender"]).to_owned(),
        text: match is_caption {
            true => html::markdown(body, text(&content["formatted_body"])),
            false => String::new(),
        },
        edits: related("m.replace"),
        thread: related("m.thread"),
        reply_to: if is_falling_back { "" } else { answered }.to_owned(),
        mentions: list(&content["m.mentions"]["user_ids"])
            .iter()
            .map(|id| text(id).to_owned())
            .collect(),
        files: file.into_iter().collect(),
        ..Message::default()
    }
}

/// Identifies the file of an event: its URL, or else the id of the event.
fn address(event: &Value) -> &str {
    let content = latest_content(event);
    first_text(&[&content["url"], &content["file"]["url"], &event["event_id"]])
}

fn wanted_file(top: &str, event: &Value) -> Option<files::Wanted> {
    let content = latest_content(event);
    let kind = first_text(&[&content["msgtype"], &event["type"]]);
    let (_, folder) = FOLDERS.iter().find(|(of, _)| *of == kind)?;
    let names = [&content["body"], &content["filename"]].into_iter();
    let prefixes = names.filter_map(Value::as_str).map(|name| {
        let stem = name.rsplit_once('.').map_or(name, |(stem, _)| stem);
        format!("{top}{folder}/{stem}-")
    });
    Some(files::Wanted {
        time_ms: event["origin_server_ts"].as_i64().unwrap_or(0),
        address: address(event).to_owned(),
        prefixes: prefixes.collect(),
        size: content["info"]["size"].as_u64(),
    })
}

fn attachment(path: Option<&String>, content: &Value) -> File {
    let info = &content["info"];
    let name = first_text(&[&content["filename"], &content["body"]]);
    let number = |field: &str| u32::deserialize(&info[field]).unwrap_or(0);
    File {
        name: name.to_owned(),
        media_type: text(&info["mimetype"]).to_owned(),
        path: path.cloned().unwrap_or_default(),
        width: number("w"),
        height: number("h"),
        duration_ms: number("duration"),
        size: info["size"].as_u64().unwrap_or(0),
        ..File::default()
    }
}
