//! Reads the bulk export of Mattermost: a file with one record in each line, and attachments in the
//! folder `data`. Its records have no ids, so names and times take their place.

mod buttons;

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, bail};
use serde_json::{Value, json};

use super::draft::{Draft, add_reaction, close, emoji};
use super::fields;
use crate::archive::Archive;
use crate::format::{
    File, Group, Member, Message, MessageKind, Numbered, Person, Role, Rules, key_of, numbered_id,
};
use crate::json::{self, first_text, list, text};

/// Who can enter the public channels of a team.
#[derive(Default)]
struct TeamAccess {
    is_open: bool,
    is_by_invitation: bool,
    people: BTreeSet<String>,
}

struct Reader<'a> {
    archive: &'a Archive,
    draft: &'a mut Draft,
    /// The positions of the groups, by their ids.
    groups: BTreeMap<String, usize>,
    /// The members by channel id. Kept separately, because Mattermost lists the channels of each
    /// user, before or after the channels themselves.
    members: BTreeMap<String, Vec<Member>>,
    teams: BTreeSet<String>,
    /// Who can enter each team's public channels, by the team's name.
    team_access: BTreeMap<String, TeamAccess>,
    /// The group position and the key of each post read so far.
    posts: BTreeSet<(usize, u64)>,
}

pub(super) fn read(archive: &mut Archive, draft: &mut Draft) -> anyhow::Result<()> {
    let only = archive.paths("").len() == 1;
    let path = archive.enter(|name| only || name.ends_with(".jsonl"));
    let path =
        path.context("this is no export of Mattermost: it has no file that ends in .jsonl")?;
    archive.add_folder_beside("data")?;
    "mattermost".clone_into(&mut draft.source);
    let mut reader = Reader {
        archive,
        draft,
        groups: BTreeMap::new(),
        members: BTreeMap::new(),
        teams: BTreeSet::new(),
        team_access: BTreeMap::new(),
        posts: BTreeSet::new(),
    };
    let archive = reader.archive;
    // People first, because messages need their names.
    archive.read(&path, |file| {
        json::each_line(file, |line: Value| reader.read_structure(&line))
    })?;
    if reader.groups.is_empty() && reader.draft.totals().people == 0 {
        bail!("this is no export of Mattermost: {path} has neither users nor channels");
    }
    archive.read(&path, |file| {
        json::each_line(file, |line: Value| reader.read_content(&line))
    })?;
    let mut open_teams = reader.team_access;
    open_teams.retain(|_, team| {
        !team.is_by_invitation && (team.is_open || reader.draft.is_everybody(&team.people))
    });
    let name_in = |team: &str, group: &Group| (team.to_owned(), group.name.to_lowercase());
    let mut namesakes: BTreeMap<(String, String), usize> = BTreeMap::new();
    for (group, _) in &reader.draft.groups {
        if let Some((team, _)) = group.id.split_once('/') {
            *namesakes.entry(name_in(team, group)).or_default() += 1;
        }
    }
    for (id, position) in &reader.groups {
        let (group, members) = &mut reader.draft.groups[*position];
        members.extend(reader.members.remove(id).unwrap_or_default());
        let Some((team, channel)) = id.split_once('/') else {
            continue;
        };
        if !open_teams.contains_key(team) {
            close(group);
        }
        let has_namesake = namesakes.get(&name_in(team, group)) > Some(&1);
        let addition = match (reader.teams.len() > 1, has_namesake) {
            (true, true) => id.as_str(),
            (true, false) => team,
            (false, true) => channel,
            (false, false) => continue,
        };
        group.name = format!("{} ({addition})", group.name);
    }
    Ok(())
}

fn channel_id(team: &Value, channel: &Value) -> String {
    format!("{}/{}", text(team), text(channel))
}

impl Reader<'_> {
    /// The first pass over the file: reads a line if it describes a team, a channel or a person.
    fn read_structure(&mut self, line: &Value) -> anyhow::Result<()> {
        let kind = text(&line["type"]);
        let record = &line[kind];
        let known = match kind {
            "team" => Some((fields::MATTERMOST_TEAM, "a team")),
            "channel" => Some((fields::MATTERMOST_CHANNEL, "a channel")),
            "direct_channel" => Some((fields::MATTERMOST_DIRECT, "a direct chat")),
            "user" | "bot" => Some((fields::MATTERMOST_USER, "a person")),
            _ => None,
        };
        if let Some((known, owner)) = known {
            known.count_others(record, owner, &mut self.draft.unused);
        }
        match kind {
            "team" => {
                let entrance = self.entrance(record);
                entrance.is_open = record["allow_open_invite"] == true;
                entrance.is_by_invitation = record["type"] == "I";
                Ok(())
            }
            "channel" => self.read_channel(record),
            "user" | "bot" => self.read_user(record, kind == "bot"),
            _ => Ok(()),
        }
    }

    fn entrance(&mut self, team: &Value) -> &mut TeamAccess {
        let name = text(&team["name"]).to_owned();
        self.team_access.entry(name).or_default()
    }

    fn read_channel(&mut self, channel: &Value) -> anyhow::Result<()> {
        let id = channel_id(&channel["team"], &channel["name"]);
        let group = Group {
            id: id.clone(),
            name: first_text(&[&channel["display_name"], &channel["name"]]).to_owned(),
            open: channel["type"] == "O",
            topic: super::topic::plain(&folkmoot_api::with_emoji(text(&channel["header"]))),
            announcement: folkmoot_api::with_emoji(text(&channel["purpose"])),
            rules: Rules {
                admins_post: channel["deleted_at"].as_u64() > Some(0),
                members_add: true,
                ..Rules::default()
            },
            ..Group::default()
        };
        self.teams.insert(text(&channel["team"]).to_owned());
        if !self.groups.contains_key(&id) {
            self.groups
                .insert(id, self.draft.add_group(group, Vec::new())?);
        }
        Ok(())
    }

    fn read_user(&mut self, user: &Value, is_bot: bool) -> anyhow::Result<()> {
        let login = text(&user["username"]);
        for team in list(&user["teams"]) {
            self.entrance(team).people.insert(login.to_owned());
            for channel in list(&team["channels"]) {
                let is_admin = text(&channel["roles"]).contains("channel_admin");
                let member = Member::new(login, if is_admin { Role::Admin } else { Role::Member });
                let members = self
                    .members
                    .entry(channel_id(&team["name"], &channel["name"]));
                members.or_default().push(member);
            }
        }
        let full_name = Value::from(format!(
            "{} {}",
            text(&user["first_name"]),
            text(&user["last_name"])
        ));
        let has_role = |names: [&str; 2]| {
            let records = list(&user["teams"]).iter().chain([user]);
            let mut roles = records.flat_map(|record| text(&record["roles"]).split(' '));
            roles.any(|role| names.contains(&role))
        };
        self.draft.add_person(Person {
            id: login.to_owned(),
            name: first_text(&[
                &full_name,
                &user["nickname"],
                &user["display_name"],
                &user["username"],
            ])
            .to_owned(),
            login: login.to_owned(),
            email: text(&user["email"]).to_owned(),
            disabled: is_bot || user["delete_at"].as_u64() > Some(0),
            outsider: is_bot,
            // Only people of another server, in a shared channel, have a colon in their name.
            guest: has_role(["system_guest", "team_guest"]) || login.contains(':'),
            admin: has_role(["system_admin", "team_admin"]),
            ..Person::default()
        })
    }

    /// The second pass over the file: adds a post with its replies, or reports a skipped record.
    fn read_content(&mut self, line: &Value) -> anyhow::Result<()> {
        let kind = text(&line["type"]);
        let post = &line[kind];
        let group = match kind {
            "direct_post" => self.direct_group(list(&post["channel_members"]))?,
            "post" => {
                let id = channel_id(&post["team"], &post["channel"]);
                let Some(group) = self.groups.get(&id) else {
                    let count = 1 + list(&post["replies"]).len() as u64;
                    let reason = "message in a channel that the archive lacks";
                    self.draft.skipped.add_many(reason, count, &id);
                    return Ok(());
                };
                *group
            }
            "emoji" => {
                self.draft
                    .skipped
                    .add("emoji of the team", text(&post["name"]));
                return Ok(());
            }
            "direct_channel" if !text(&post["header"]).is_empty() => {
                self.draft.skipped.add("header of a direct chat", "");
                return Ok(());
            }
            "version" | "team" | "channel" | "user" | "bot" | "direct_channel" => return Ok(()),
            _ => {
                self.draft.skipped.add("record of another type", kind);
                return Ok(());
            }
        };
        let first = self.read_post(group, post, "")?;
        for reply in list(&post["replies"]) {
            self.read_post(group, reply, &first)?;
        }
        Ok(())
    }

    /// Returns the position of the chat between these people, and adds it on first use.
    /// Mattermost's own list also has chats in which nobody has written.
    fn direct_group(&mut self, people: &[Value]) -> anyhow::Result<usize> {
        let people: BTreeSet<&str> = people.iter().map(text).collect();
        let id = people.iter().copied().collect::<Vec<_>>().join(" ");
        if let Some(group) = self.groups.get(&id) {
            return Ok(*group);
        }
        let mut names = Vec::new();
        for person in &people {
            self.draft.add_stranger(person, "")?;
            names.extend(self.draft.person(person).map(|person| person.name.clone()));
        }
        let direct = people.len() <= 2;
        let group = Group {
            id: id.clone(),
            direct,
            name: if direct {
                String::new()
            } else {
                names.join(", ")
            },
            ..Group::default()
        };
        let members = people
            .iter()
            .map(|person| Member::new(person, Role::Member));
        let group = self.draft.add_group(group, members.collect())?;
        self.groups.insert(id, group);
        Ok(group)
    }

    /// Adds a post or a reply to the draft, and returns its id.
    fn read_post(&mut self, group: usize, post: &Value, thread: &str) -> anyhow::Result<String> {
        let (author, time_ms) = (text(&post["user"]), post["create_at"].as_u64().unwrap_or(0));
        let stem = format!("{time_ms} {author}");
        let mut id = stem.clone();
        // Number equal ids, because bots and earlier imports write several posts in one
        // millisecond.
        for number in 2_u64.. {
            if self.posts.insert((group, key_of(&id))) {
                break;
            }
            id = numbered_id(&stem, number);
        }
        let kind = text(&post["type"]);
        if kind.starts_with("system_") {
            self.draft
                .skipped
                .add("note of Mattermost about a change", kind);
            return Ok(id);
        }
        fields::MATTERMOST_POST.count_others(post, "a message", &mut self.draft.unused);
        let mut responses = Vec::new();
        for reaction in list(&post["reactions"]) {
            add_reaction(
                &mut responses,
                text(&reaction["user"]),
                &emoji(text(&reaction["emoji_name"])),
            );
        }
        let props = &post["props"];
        for card in list(&props["attachments"]) {
            if folkmoot_api::card_markdown(card).is_empty() {
                self.draft.skipped.add("attachment without a text", &id);
            }
        }
        let cards = folkmoot_api::card_markdown(&json!({ "attachments": props["attachments"] }));
        let written = folkmoot_api::with_emoji(text(&post["message"])) + "\n" + &cards;
        let written = written + &buttons::poll_options(post, &id, &mut self.draft.skipped);
        let words = written.split(|c: char| !c.is_alphanumeric() && !"@._-".contains(c));
        let names = words
            .filter_map(|word| word.strip_prefix('@'))
            .map(|name| name.trim_end_matches('.'));
        let mentioned = names.filter_map(|name| self.draft.person(name));
        let is_of_webhook = props["from_webhook"] == "true";
        let message = Message {
            id: id.clone(),
            numbered: Some(Numbered {
                stem,
                edited: post["edit_at"].as_u64() > Some(0),
            }),
            time_ms,
            kind: if kind == "me" {
                MessageKind::Action
            } else {
                MessageKind::Message
            },
            author: if is_of_webhook { "" } else { author }.to_owned(),
            name: match is_of_webhook {
                true => first_text(&[&props["override_username"], &post["user"]]).to_owned(),
                false => String::new(),
            },
            mentions: mentioned.map(|person| person.id.clone()).collect(),
            text: written.trim_end().to_owned(),
            thread: thread.to_owned(),
            files: list(&post["attachments"])
                .iter()
                .map(|file| self.attachment(text(&file["path"])))
                .collect(),
            responses,
            pinned: post["is_pinned"] == true,
            ..Message::default()
        };
        self.draft.add_edited(
            self.archive,
            group,
            message,
            post["edit_at"].as_u64().unwrap_or(0),
        )?;
        Ok(id)
    }

    fn attachment(&self, path: &str) -> File {
        let places = [format!("data/{path}"), path.to_owned()];
        let found = places
            .into_iter()
            .find(|place| self.archive.size(place).is_some());
        File {
            name: path.rsplit('/').next().unwrap_or_default().to_owned(),
            path: found.unwrap_or_default(),
            ..File::default()
        }
    }
}
