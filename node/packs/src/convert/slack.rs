//! Reads the export of a Slack workspace: lists of people and conversations, and a folder for each
//! conversation with a file for each day.

use anyhow::Context;
use serde_json::{Value, json};

use super::draft::{Draft, add_reaction, emoji};
use crate::archive::Archive;
use crate::format::{File, Group, Member, Message, MessageKind, Person, Role, Rules};
use crate::json::{self, first_text, list, text};

const CHANNELS: &str = "channels.json";
const DIRECT: &str = "dms.json";
const SEVERAL: &str = "mpims.json";
const LISTS: [&str; 4] = [CHANNELS, "groups.json", SEVERAL, DIRECT];
/// The ends of the subtypes that tell of a change, and contain nothing that somebody wrote.
const EVENTS: [&str; 12] = [
    "_join",
    "_leave",
    "_topic",
    "_purpose",
    "_name",
    "archive",
    "pinned_item",
    "bot_add",
    "bot_remove",
    "tombstone",
    "message_deleted",
    "message_changed",
];

pub(super) fn read(archive: &mut Archive, draft: &mut Draft) -> anyhow::Result<()> {
    let found = archive.enter(|name| LISTS.contains(&name));
    found.context("this is no export of Slack: it has no channels.json")?;
    let archive = &*archive;
    "slack".clone_into(&mut draft.source);
    for path in ["org_users.json", "users.json"] {
        if archive.size(path).is_some() {
            archive.read(path, |file| {
                json::each_item(file, |user| draft.add_person(person(&user)))
            })?;
        }
    }
    let mut conversations = Vec::new();
    for path in LISTS
        .into_iter()
        .filter(|path| archive.size(path).is_some())
    {
        archive.read(path, |file| {
            json::each_item(file, |about| {
                conversations.extend(add_conversation(archive, draft, path, &about)?);
                Ok(())
            })
        })?;
    }
    let mut conversations = conversations.iter();
    conversations.try_for_each(|conversation| read_days(archive, draft, conversation))
}

fn person(user: &Value) -> Person {
    let profile = &user["profile"];
    let names = [
        &profile["real_name"],
        &user["real_name"],
        &profile["display_name"],
        &user["name"],
    ];
    Person {
        id: text(&user["id"]).to_owned(),
        name: first_text(&names).to_owned(),
        login: text(&user["name"]).to_owned(),
        email: text(&profile["email"]).to_owned(),
        disabled: user["deleted"] == true || user["is_bot"] == true || user["id"] == "USLACKBOT",
        ..Person::default()
    }
}

/// Slack writes seconds since 1970: as a number, or as a text with a fraction.
fn millis(time: &Value) -> u64 {
    let time = time
        .as_str()
        .map_or_else(|| time.to_string(), str::to_owned);
    let (seconds, fraction) = time.split_once('.').unwrap_or((&time, ""));
    let fraction: String = fraction.chars().chain(['0'; 3]).take(3).collect();
    format!("{seconds}{fraction}").parse().unwrap_or(0)
}

/// A conversation with messages.
struct Conversation {
    group: usize,
    folder: String,
    pins: Vec<String>,
}

fn add_conversation(
    archive: &Archive,
    draft: &mut Draft,
    kind: &str,
    about: &Value,
) -> anyhow::Result<Option<Conversation>> {
    let mut members: Vec<Member> = Vec::new();
    for id in list(&about["members"]).iter().map(text) {
        draft.add_stranger(id, "")?;
        let role = if about["creator"] == id {
            Role::Owner
        } else {
            Role::Member
        };
        members.push(Member::new(id, role));
    }
    let name = match kind {
        SEVERAL => {
            let people = members
                .iter()
                .filter_map(|member| draft.person(&member.person));
            people
                .map(|person| person.name.as_str())
                .collect::<Vec<_>>()
                .join(", ")
        }
        _ => text(&about["name"]).to_owned(),
    };
    let is_channel = ![DIRECT, SEVERAL].contains(&kind);
    let setting = |field: &str| match is_channel {
        true => folkmoot_api::slack_markdown(&json!({ "text": about[field]["value"] })),
        false => String::new(),
    };
    let group = Group {
        id: first_text(&[&about["id"], &about["name"]]).to_owned(),
        direct: kind == DIRECT,
        name,
        created_ms: millis(&about["created"]),
        open: kind == CHANNELS && about["is_private"] != true,
        topic: setting("topic"),
        announcement: setting("purpose"),
        rules: Rules {
            admins_post: about["is_archived"] == true,
            members_add: is_channel,
            ..Rules::default()
        },
        ..Group::default()
    };
    let group = draft.add_group(group, members)?;
    let pins = list(&about["pins"]).iter();
    let pins = pins.map(|pin| text(&pin["id"]).to_owned()).collect();
    let folders = [&about["name"], &about["id"]].map(|name| format!("{}/", text(name)));
    let folder = folders
        .into_iter()
        .find(|folder| !archive.paths(folder).is_empty());
    Ok(folder.map(|folder| Conversation {
        group,
        folder,
        pins,
    }))
}

fn read_days(
    archive: &Archive,
    draft: &mut Draft,
    conversation: &Conversation,
) -> anyhow::Result<()> {
    let Conversation {
        group,
        folder,
        pins,
    } = conversation;
    for path in archive.paths(folder) {
        if !path.ends_with(".json") || path.matches('/').count() > 1 {
            continue;
        }
        archive.read(&path, |file| {
            json::each_item(file, |item| {
                let subtype = text(&item["subtype"]);
                if EVENTS.iter().any(|end| subtype.ends_with(end)) || item["ts"].is_null() {
                    draft.skipped.add("note of Slack about a change", subtype);
                    return Ok(());
                }
                let mut message = message(archive, draft, folder, &item);
                message.pinned |= pins.contains(&message.id);
                draft.add_edited(archive, *group, message, millis(&item["edited"]["ts"]))
            })
        })?;
    }
    Ok(())
}

fn message(archive: &Archive, draft: &Draft, folder: &str, item: &Value) -> Message {
    let id = item["ts"]
        .as_str()
        .map_or_else(|| item["ts"].to_string(), str::to_owned);
    let is_of_bot = item["subtype"] == "bot_message" || item["user"].is_null();
    let author = if is_of_bot { "" } else { text(&item["user"]) };
    let profile = &item["user_profile"];
    let names = [
        &item["username"],
        &item["bot_profile"]["name"],
        &profile["real_name"],
        &profile["name"],
        &item["bot_id"],
    ];
    let (written, mentions) = with_names(draft, text(&item["text"]));
    // The blocks of a person repeat the text, and their attachments are previews of links.
    let content = match is_of_bot || !item["bot_id"].is_null() || written.is_empty() {
        true => {
            json!({ "text": written, "blocks": item["blocks"], "attachments": item["attachments"] })
        }
        false => json!({ "text": written }),
    };
    let mut responses = Vec::new();
    for reaction in list(&item["reactions"]) {
        let emoji = emoji(text(&reaction["name"]));
        for person in list(&reaction["users"]) {
            add_reaction(&mut responses, text(person), &emoji);
        }
    }
    // Exports from before 2018 have one file in a message.
    let files = list(&item["files"])
        .iter()
        .chain(item.get("file").filter(|file| file.is_object()));
    let files = files.filter(|file| file["mode"] != "tombstone");
    let mut text = folkmoot_api::slack_markdown(&content);
    let mut attached = Vec::new();
    for file in files {
        match file["is_external"] == true {
            true => {
                text += &format!(
                    "\n{}",
                    first_text(&[&file["external_url"], &file["url_private"]])
                )
            }
            false => attached.push(attachment(archive, folder, file)),
        }
    }
    Message {
        time_ms: millis(&item["ts"]),
        kind: if item["subtype"] == "me_message" {
            MessageKind::Action
        } else {
            MessageKind::Message
        },
        author: author.to_owned(),
        name: match draft.person(author) {
            Some(person) if person.name != person.id => String::new(),
            _ => first_text(&names).to_owned(),
        },
        text: text.trim_start_matches('\n').to_owned(),
        thread: item["thread_ts"]
            .as_str()
            .filter(|first| *first != id)
            .unwrap_or_default()
            .to_owned(),
        mentions,
        files: attached,
        responses,
        pinned: !list(&item["pinned_to"]).is_empty(),
        id,
        ..Message::default()
    }
}

/// Adds the name to each `<@ID>`. Also returns the ids.
fn with_names(draft: &Draft, text: &str) -> (String, Vec<String>) {
    let mut parts = text.split("<@");
    let (mut named, mut mentions) = (parts.next().unwrap_or_default().to_owned(), Vec::new());
    for part in parts {
        let reference = part
            .split_once('>')
            .and_then(|(inside, rest)| Some((draft.person(inside.split('|').next()?)?, rest)));
        match reference {
            Some((person, rest)) => {
                named += &format!(
                    "<@{}|{}>{rest}",
                    person.id,
                    person.name.replace(['<', '>'], "")
                );
                mentions.push(person.id.clone());
            }
            None => named += &format!("<@{part}"),
        }
    }
    (named, mentions)
}

/// Slack's own export has links to files. Tools that add the files put them in one of two places.
fn attachment(archive: &Archive, folder: &str, file: &Value) -> File {
    let id = text(&file["id"]);
    let places = [
        format!("__uploads/{id}/"),
        format!("{folder}attachments/{id}-"),
    ];
    let mut paths = places.iter().flat_map(|place| archive.paths(place));
    File {
        name: first_text(&[&file["name"], &file["title"], &file["id"]]).to_owned(),
        media_type: text(&file["mimetype"]).to_owned(),
        path: paths.next().unwrap_or_default(),
        url: first_text(&[&file["url_private_download"], &file["url_private"]]).to_owned(),
        ..File::default()
    }
}
