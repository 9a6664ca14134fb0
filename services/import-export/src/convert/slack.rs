//! Reads the export of a Slack workspace: lists of people and conversations, and a folder for each
//! conversation with a file for each day. Enterprise Grid repeats this layout in `teams/NAME/`.

mod changes;
mod controls;
mod fallback;
mod files;
mod forwarded;
mod names;
mod rich_text;
mod teams;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::Context;
use chrono::NaiveDate;
use icu_normalizer::ComposingNormalizerBorrowed;
use serde_json::{Value, json};

use super::draft::{Draft, add_reaction, close, emoji};
use super::fields::{SLACK_CONVERSATION, SLACK_MESSAGE, SLACK_PERSON, SLACK_RICH_TEXT};
use crate::archive::Archive;
use crate::format::{Group, Member, Message, MessageKind, Person, Role, Rules};
use crate::json::{self, first_text, list, text};
use changes::Changes;
use files::{SeenFiles, attachment, external_link, missing_external, preview};
use names::{PRIVATE_CHANNEL, note_author, note_bot, with_all_names, with_names};
use teams::Affiliation;

const ORGANIZATION: &str = "org_users.json";
const CHANNELS: &str = "channels.json";
const DIRECT: &str = "dms.json";
/// The file that lists the direct chats with more than two people.
const GROUP_DMS: &str = "mpims.json";
const LISTS: [&str; 4] = [CHANNELS, "groups.json", GROUP_DMS, DIRECT];
/// Suffixes of the message subtypes that report a change, and contain nothing that somebody wrote.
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
    let found = archive.enter(|name| LISTS.contains(&name) || name == ORGANIZATION);
    found.context("this is no export of Slack: it has no channels.json")?;
    let archive = &*archive;
    "slack".clone_into(&mut draft.source);
    let mut lists = Vec::new();
    for path in [ORGANIZATION, "users.json"] {
        lists.push(read_people(archive, draft, path)?.1);
    }
    let mut teams = Vec::new();
    for top in team_folders(archive) {
        let (mut people, listed) = read_people(archive, draft, &format!("{top}users.json"))?;
        for visitor in teams::visitors(&listed) {
            people.remove(visitor);
        }
        teams.push((top, people));
        lists.push(listed);
    }
    let is_grid = !teams.is_empty() || archive.size(ORGANIZATION).is_some();
    teams::mark_guests(draft, &lists, is_grid)?;
    let teams = teams.into_iter();
    let mut tops: BTreeMap<String, bool> = teams
        .map(|(top, people)| (top, draft.is_everybody(&people)))
        .collect();
    // The export does not say which workspaces share its top-level channels, so these count as open
    // to everybody only if all workspaces are.
    tops.insert(String::new(), tops.values().all(|has_all| *has_all));
    let (mut groups, mut conversations) = (BTreeMap::new(), Vec::new());
    let mut of_several = Vec::new();
    for (top, has_all) in &tops {
        for kind in LISTS {
            each_record(archive, &format!("{top}{kind}"), |about| {
                let group = match groups.get(id_of(&about)) {
                    Some(shared) => *shared,
                    None => add_group(draft, kind, &about)?,
                };
                groups.insert(id_of(&about).to_owned(), group);
                of_several.extend((kind == GROUP_DMS).then_some(group));
                if !has_all {
                    close(&mut draft.groups[group].0);
                }
                conversations.push(conversation(archive, top, group, &about));
                Ok(())
            })?;
        }
    }
    find_respelled_folders(archive, &mut conversations);
    // Collect names first: the name of an integration or of a stranger may appear in just one
    // message, in any channel.
    for conversation in &conversations {
        for path in days_in(archive, &conversation.folder) {
            each_record(archive, &path, |item| {
                note_bot(draft, &item);
                note_author(draft, &item)
            })?;
        }
    }
    name_in_settings(draft);
    for position in of_several {
        let members = draft.groups[position].1.iter();
        let people = members.filter_map(|member| draft.person(&member.person));
        let names: Vec<&str> = people.map(|person| person.name.as_str()).collect();
        draft.groups[position].0.name = names.join(", ");
    }
    let mut conversations = conversations.iter();
    conversations.try_for_each(|conversation| read_days(archive, draft, conversation))
}

/// Turns topics into plain text and purposes into Markdown. They can refer to any channel, so call
/// this after all channels are known.
fn name_in_settings(draft: &mut Draft) {
    for position in 0..draft.groups.len() {
        let group = &draft.groups[position].0;
        let [topic, purpose] = [&group.topic, &group.announcement].map(|written| {
            folkmoot_api::slack_markdown(&json!({ "text": with_names(draft, written).0 }))
        });
        let group = &mut draft.groups[position].0;
        (group.topic, group.announcement) = (super::topic::plain(&topic), purpose);
    }
}

fn days_in(archive: &Archive, folder: &str) -> Vec<String> {
    let mut days = archive.paths(folder);
    days.retain(|path| {
        path.ends_with(".json") && path.matches('/').count() <= folder.matches('/').count()
    });
    days
}

fn team_folders(archive: &Archive) -> BTreeSet<String> {
    let paths = archive.paths("teams/");
    let folders = paths.iter().filter_map(|path| {
        let (folder, name) = path.rsplit_once('/')?;
        (LISTS.contains(&name) && folder.matches('/').count() == 1).then(|| format!("{folder}/"))
    });
    folders.collect()
}

/// If `path` is a file with one day of a conversation, returns its folder. Folders that begin with
/// `FC:` do not count: they have comments on canvases.
pub(super) fn folder_of_day(path: &str) -> Option<&str> {
    let (folder, name) = path.rsplit_once('/')?;
    NaiveDate::parse_from_str(name, "%Y-%m-%d.json").ok()?;
    // Windows replaces the colon.
    let is_of_canvas = |part: &str| part.starts_with("FC:") || part.starts_with("FC_");
    (!folder.split('/').any(is_of_canvas)).then_some(folder)
}

/// Calls `each` for every record of the JSON list at `path`. Does nothing if the file is missing.
fn each_record(
    archive: &Archive,
    path: &str,
    each: impl FnMut(Value) -> anyhow::Result<()>,
) -> anyhow::Result<()> {
    if archive.size(path).is_some() {
        archive.read(path, |file| json::each_item(file, each))?;
    }
    Ok(())
}

/// Adds the people of a list to the draft. Returns the ids of the active ones, and the affiliations
/// of those who are neither bots nor marked as strangers.
fn read_people(
    archive: &Archive,
    draft: &mut Draft,
    path: &str,
) -> anyhow::Result<(BTreeSet<String>, Vec<Affiliation>)> {
    let (mut active, mut listed) = (BTreeSet::new(), BTreeMap::new());
    each_record(archive, path, |user| {
        let mut person = person(&user);
        if draft.person(&person.id).is_none() {
            SLACK_PERSON.count_others(&user, "a person", &mut draft.unused);
        }
        if !person.outsider && user["is_stranger"] != true {
            listed.insert(person.id.clone(), Affiliation::new(&user));
        }
        if !person.disabled {
            active.insert(person.id.clone());
        }
        if let Some(known) = draft.person(&person.id) {
            let guest = person.guest || known.guest;
            // Keep the known record: somebody who has left one workspace can still be in the
            // organization.
            if path.contains('/') {
                person = known.clone();
            }
            person.guest = guest;
        }
        draft.add_person(person)
    })?;
    Ok((active, listed.into_values().collect()))
}

fn has_any(record: &Value, flags: &[&str]) -> bool {
    flags.iter().any(|flag| record[*flag] == true)
}

fn person(user: &Value) -> Person {
    let profile = &user["profile"];
    let names = [
        &profile["real_name"],
        &user["real_name"],
        &profile["display_name"],
        &user["name"],
    ];
    let is_bot = user["is_bot"] == true || user["id"] == "USLACKBOT";
    Person {
        id: text(&user["id"]).to_owned(),
        name: first_text(&names).to_owned(),
        login: text(&user["name"]).to_owned(),
        email: text(&profile["email"]).to_owned(),
        disabled: user["deleted"] == true || is_bot,
        outsider: is_bot,
        guest: has_any(
            user,
            &["is_restricted", "is_ultra_restricted", "is_stranger"],
        ),
        admin: has_any(user, &["is_admin", "is_owner", "is_primary_owner"]),
        ..Person::default()
    }
}

/// Converts a Slack time to milliseconds. Slack writes seconds since 1970, as a number or as a text
/// with a fraction.
fn millis(time: &Value) -> u64 {
    let time = time
        .as_str()
        .map_or_else(|| time.to_string(), str::to_owned);
    let (seconds, fraction) = time.split_once('.').unwrap_or((&time, ""));
    let fraction: String = fraction.chars().chain(['0'; 3]).take(3).collect();
    format!("{seconds}{fraction}").parse().unwrap_or(0)
}

/// A channel or direct chat, with the position of its group in the draft. Its folder in the archive
/// exists only if it has messages.
struct Conversation {
    group: usize,
    folder: String,
    pins: Vec<String>,
}

fn id_of(about: &Value) -> &str {
    first_text(&[&about["id"], &about["name"]])
}

/// Adds a conversation to the draft as a group, and returns its position.
fn add_group(draft: &mut Draft, kind: &str, about: &Value) -> anyhow::Result<usize> {
    SLACK_CONVERSATION.count_others(about, "a channel", &mut draft.unused);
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
    let open = kind == CHANNELS && about["is_private"] != true;
    // Slack lists no members of an archived channel. Add the creator only to a public one: the
    // creator of a private channel may have been removed from it.
    let partial_members = members.is_empty();
    let creator = draft.person(text(&about["creator"]));
    if let Some(creator) = creator.filter(|creator| open && partial_members && !creator.guest) {
        members.push(Member::new(&creator.id, Role::Owner));
    }
    let posters = list(&about["properties"]["posting_restricted_to"]["type"]);
    let is_channel = ![DIRECT, GROUP_DMS].contains(&kind);
    let setting = |field: &str| match is_channel {
        true => text(&about[field]["value"]).to_owned(),
        false => String::new(),
    };
    let group = Group {
        id: id_of(about).to_owned(),
        direct: kind == DIRECT,
        name: text(&about["name"]).to_owned(),
        created_ms: millis(&about["created"]),
        open,
        partial_members,
        topic: setting("topic"),
        announcement: setting("purpose"),
        rules: Rules {
            admins_post: has_any(about, &["is_archived", "is_read_only"])
                || posters
                    .iter()
                    .any(|kind| matches!(text(kind), "admin" | "owner")),
            members_add: is_channel,
            ..Rules::default()
        },
        ..Group::default()
    };
    // Like Slack, do not show the name of a private channel to outsiders.
    let shown = if open { &group.name } else { PRIVATE_CHANNEL };
    (draft.channel_names).insert(group.id.clone(), shown.to_owned());
    draft.add_group(group, members)
}

fn conversation(archive: &Archive, top: &str, group: usize, about: &Value) -> Conversation {
    let pins = list(&about["pins"]).iter();
    let pins = pins.map(|pin| text(&pin["id"]).to_owned()).collect();
    let [by_name, by_id] = ["name", "id"].map(|field| format!("{top}{}/", text(&about[field])));
    let is_by_id = archive.paths(&by_name).is_empty() && !archive.paths(&by_id).is_empty();
    let folder = if is_by_id { by_id } else { by_name };
    Conversation {
        group,
        folder,
        pins,
    }
}

/// Finds folders whose names use other Unicode forms than their channel's name, such as half-width
/// katakana. A folder is assigned only if exactly one channel matches, or else the wrong people
/// could read the messages.
fn find_respelled_folders(archive: &Archive, conversations: &mut [Conversation]) {
    let plain = |name: &str| {
        ComposingNormalizerBorrowed::new_nfkc()
            .normalize(name)
            .into_owned()
    };
    let mut by_name: BTreeMap<String, Vec<&mut Conversation>> = BTreeMap::new();
    for conversation in conversations {
        by_name
            .entry(plain(&conversation.folder))
            .or_default()
            .push(conversation);
    }
    let folders: BTreeSet<&str> = archive
        .rest()
        .filter_map(|path| folder_of_day(path))
        .collect();
    for folder in folders.into_iter().map(|folder| format!("{folder}/")) {
        if let Some([only]) = by_name.get_mut(&plain(&folder)).map(Vec::as_mut_slice)
            && archive.paths(&only.folder).is_empty()
        {
            only.folder = folder;
        }
    }
}

fn read_days(
    archive: &Archive,
    draft: &mut Draft,
    conversation: &Conversation,
) -> anyhow::Result<()> {
    let (group, folder) = (conversation.group, &conversation.folder);
    let days = days_in(archive, folder);
    let (mut changes, mut changed) = (Changes::default(), BTreeSet::new());
    for path in &days {
        each_record(archive, path, |item| changes.note(&item))?;
    }
    let mut shown = SeenFiles::default();
    for path in days {
        let fields = archive.read(&path, |file| {
            json::each_item(file, |item| {
                if changes::target(&item).is_some_and(|ts| changes.has(ts)) {
                    return Ok(());
                }
                let subtype = text(&item["subtype"]);
                if EVENTS.iter().any(|end| subtype.ends_with(end)) {
                    draft.skipped.add("note of Slack about a change", subtype);
                    return Ok(());
                }
                if item["ts"].is_null() {
                    draft.skipped.add("record that is no message", &path);
                    return Ok(());
                }
                if changes.has(text(&item["ts"])) {
                    changed.insert(text(&item["ts"]).to_owned());
                }
                let Some(mut item) = changes.apply(item)? else {
                    return Ok(());
                };
                shown.note(&mut item);
                let mut message = message(archive, draft, folder, &item);
                message.pinned |= conversation.pins.contains(&message.id);
                draft.add_edited(archive, group, message, millis(&item["edited"]["ts"]))
            })
        })?;
        if fields.is_object() && fields.get("messages").is_none() {
            draft.skipped.add("record that is no message", &path);
        }
    }
    for (ts, is_deleted) in changes.all() {
        if is_deleted {
            draft.skipped.add("message that was deleted", "");
        } else if !changed.contains(ts) {
            draft
                .skipped
                .add("edit of a message that the archive lacks", ts);
        }
    }
    Ok(())
}

/// Whether an attachment is a message that somebody has forwarded.
fn is_shared(attachment: &Value) -> bool {
    has_any(attachment, &["is_share", "is_msg_unfurl"])
}

/// Converts a message with its blocks and attachments to Markdown. `is_typed` means that a person
/// typed the text: rich-text blocks then only repeat it, and it already has the links of the
/// previews.
fn markdown(draft: &mut Draft, item: &Value, written: &str, is_typed: bool) -> String {
    let blocks = list(&item["blocks"]).iter();
    let mut blocks: Vec<_> = blocks.map(|block| with_all_names(draft, block)).collect();
    let is_layout = |block: &Value| !is_typed || block["type"] != "rich_text";
    let has_layout = blocks.iter().any(is_layout);
    let is_placeholder = fallback::is_placeholder(written) && (has_layout || !is_typed);
    let is_ambiguous = !has_layout && blocks.iter().any(fallback::has_plain_marks);
    let is_repeated = has_layout && fallback::repeats(written, &blocks);
    let shown = if is_placeholder || is_ambiguous || is_repeated {
        ""
    } else {
        blocks.retain(is_layout);
        written
    };
    // Links and mentions work also where marks are turned off, and only the marks' parser reads
    // them.
    let has_marks = item["mrkdwn"] != false || shown.contains('<');
    let mut own = json!({ "text": shown, "blocks": blocks, "mrkdwn": has_marks });
    rich_text::simplify(&mut own, written);
    let mut all = folkmoot_api::slack_markdown(&own);
    for attachment in list(&item["attachments"]) {
        let link = first_text(&[&attachment["from_url"], &attachment["original_url"]]);
        let mut named = forwarded::with_blocks(with_all_names(draft, attachment));
        rich_text::simplify(&mut named, text(&attachment["text"]));
        if is_shared(attachment) {
            if forwarded::is_empty(&named) {
                draft
                    .skipped
                    .add("attachment without a text", text(&item["ts"]));
            }
            let quote = folkmoot_api::slack_markdown(&named);
            if !quote.is_empty() {
                all += &format!("\n> {}\n", quote.replace('\n', "\n> "));
            }
        } else if is_typed && !link.is_empty() {
            draft.skipped.add("preview of a link", "");
        } else {
            match folkmoot_api::slack_markdown(&named).as_str() {
                "" => draft
                    .skipped
                    .add("attachment without a text", text(&item["ts"])),
                card => all += &format!("\n{card}"),
            }
        }
    }
    match all.trim_end() {
        "" if is_placeholder => written.to_owned(),
        all => folkmoot_api::finish_lines(all),
    }
}

/// Counts what a message has and the pack does not get.
fn count_losses(draft: &mut Draft, item: &Value) {
    SLACK_MESSAGE.count_others(item, "a message", &mut draft.unused);
    for part in std::iter::once(item).chain(list(&item["attachments"])) {
        controls::count(&part["actions"], &mut draft.skipped);
        for block in list(&part["blocks"]) {
            if block["type"] == "rich_text" {
                SLACK_RICH_TEXT.count_others(&block["elements"], "a rich text", &mut draft.unused);
            } else {
                controls::count(block, &mut draft.skipped);
            }
        }
    }
}

/// Whether a reply was also sent to the channel. An integration's reply keeps its own subtype, but
/// has a copy of the thread's first message in `root`.
fn is_broadcast(item: &Value) -> bool {
    item["subtype"] == "thread_broadcast"
        || item["is_thread_broadcast"] == true
        || item["root"].is_object()
}

fn message(archive: &Archive, draft: &mut Draft, folder: &str, item: &Value) -> Message {
    let id = item["ts"]
        .as_str()
        .map_or_else(|| item["ts"].to_string(), str::to_owned);
    count_losses(draft, item);
    let bot = Value::from(draft.bot_names.get(text(&item["bot_id"])).cloned());
    let comment = &item["comment"];
    let user = first_text(&[&item["user"], &comment["user"]]);
    let is_of_bot = item["subtype"] == "bot_message" || user.is_empty();
    let author = if is_of_bot { "" } else { user };
    let profile = &item["user_profile"];
    let names = [
        &item["username"],
        &item["bot_profile"]["name"],
        &profile["real_name"],
        &profile["name"],
        &bot,
        &item["bot_id"],
    ];
    let written = match text(&item["text"]) {
        "" => text(&comment["comment"]),
        written => written,
    };
    let (written, mut mentions) = with_names(draft, written);
    // Before 2018, Slack began these texts with their author: "<@U1> commented on …".
    if text(&item["subtype"]).starts_with("file_") {
        mentions.retain(|person| person != author);
    }
    let is_typed = !is_of_bot && item["bot_id"].is_null() && !written.is_empty();
    let mut responses = Vec::new();
    let reactions = list(&item["reactions"]).iter();
    for reaction in reactions.chain(list(&comment["reactions"])) {
        let emoji = emoji(text(&reaction["name"]));
        let (count, named) = (reaction["count"].as_u64(), list(&reaction["users"]).len());
        let unnamed = count.unwrap_or(0).saturating_sub(named as u64);
        (draft.skipped).add_many("reaction whose person the archive lacks", unnamed, "");
        for person in list(&reaction["users"]) {
            add_reaction(&mut responses, text(person), &emoji);
        }
    }
    // Exports from before 2018 have one file in a message.
    let files = list(&item["files"])
        .iter()
        .chain(item.get("file").filter(|file| file.is_object()));
    let attachments = list(&item["attachments"]).iter();
    let files = files.chain(attachments.flat_map(|attachment| list(&attachment["files"])));
    let mut text = markdown(draft, item, &written, is_typed);
    let mut attached = Vec::new();
    for file in files {
        if file["mode"] == "tombstone" {
            draft.skipped.add("file that was deleted", "");
        } else if file["is_external"] == true || file["mode"] == "external" {
            match external_link(file) {
                Some(link) => text += &format!("\n{link}"),
                None => attached.push(missing_external(file)),
            }
        } else {
            text += &preview(file);
            attached.push(attachment(archive, folder, file));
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
        also_in_group: is_broadcast(item),
        mentions,
        files: attached,
        responses,
        pinned: !list(&item["pinned_to"]).is_empty(),
        id,
        ..Message::default()
    }
}
