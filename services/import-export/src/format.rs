//! The records in a pack. Readers ignore fields and files that they do not know, so a later version
//! can add some. Times are in milliseconds since 1970. A *pack* is the ZIP archive of people,
//! groups and messages that imports read and exports write.

use anyhow::{Context, bail};
pub(crate) use folkmoot_wire::entry::import_key as key_of;
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use crate::archive::Archive;
use crate::json;
use crate::report::Skipped;

/// The manifest's file name. It is written last, so that an unfinished pack has no manifest.
pub(crate) const MANIFEST: &str = "pack.json";
pub(crate) const PEOPLE: &str = "people.jsonl";
pub(crate) const GROUPS: &str = "groups.jsonl";
const FORMAT: &str = "folkmoot-pack";
const VERSION: u32 = 1;
/// Begins the `source` of the packs that a node exports.
pub(crate) const EXPORTED: &str = "folkmoot:";

/// The file with the members of the group at this position in [`GROUPS`], from 0 on.
pub(crate) fn members_path(position: usize) -> String {
    format!("groups/{}/members.jsonl", position + 1)
}

/// The file with the messages of the group at this position in [`GROUPS`], from 0 on.
pub(crate) fn messages_path(position: usize) -> String {
    format!("groups/{}/messages.jsonl", position + 1)
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// A JSON object in a pack.
pub(crate) trait Record: DeserializeOwned {
    /// The names of its fields, separated by spaces.
    const FIELDS: &'static str;
}

/// Declares a record whose fields are all optional, and left out when they are empty.
macro_rules! record {
    ($(#[$doc:meta])* $name:ident { $($(#[$field_doc:meta])* $field:ident: $type:ty,)* }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
        #[serde(default)]
        pub(crate) struct $name {
            $($(#[$field_doc])* #[serde(skip_serializing_if = "is_default")] pub(crate) $field: $type,)*
        }

        impl Record for $name {
            const FIELDS: &'static str = concat!($(stringify!($field), " ",)*);
        }
    };
}

record! {
    Manifest {
        format: String,
        version: u32,
        /// The system within which the ids of people and groups are unique.
        source: String,
        /// What the writer has left out.
        skipped: Skipped,
        /// The time of the newest message, by which an import recognises an older archive; 0: unknown.
        latest_ms: u64,
        /// Whether direct chats get back the messages that a retention period has deleted. The
        /// operator chooses this.
        bring_back: bool,
        /// Whether to take away the rights that the archive no longer gives. `None`: stop if there are any.
        revoke: Option<bool>,
    }
}

impl Manifest {
    pub(crate) fn new(source: String, skipped: Skipped) -> Self {
        Self {
            format: FORMAT.to_owned(),
            version: VERSION,
            source,
            skipped,
            ..Self::default()
        }
    }

    /// Finds the pack in an archive, and checks its version.
    pub(crate) fn read(archive: &mut Archive) -> anyhow::Result<Self> {
        let found = archive.enter(|name| name == MANIFEST);
        found.context(
            "this is not a complete pack of `folkmoot group export`: it has no pack.json",
        )?;
        let manifest: Self = archive.read(MANIFEST, json::document)?;
        if manifest.format != FORMAT || manifest.source.is_empty() {
            bail!("{MANIFEST} does not describe a pack of Folkmoot");
        }
        if manifest.version > VERSION {
            let version = manifest.version;
            bail!("this pack has version {version}, and needs a newer Folkmoot");
        }
        Ok(manifest)
    }
}

record! {
    Person {
        id: String,
        name: String,
        /// The name with which the person signed in.
        login: String,
        email: String,
        /// The id of the person in the tokens of an application, or at the provider `issuer`.
        sub: String,
        issuer: String,
        /// The region of a new user. Empty: that of the node that imports the pack.
        region: String,
        disabled: bool,
        /// Whether the person is `disabled` only because they are a bot, or are missing from the
        /// source's list of people.
        outsider: bool,
        /// The source let this person into some of its public groups only.
        guest: bool,
        /// The person's user kind in a Folkmoot cluster. `until_ms` is when their access there
        /// ends.
        kind: String,
        until_ms: u64,
        /// An administrator of the source.
        admin: bool,
        /// The user to whom the operator has mapped this person, if any.
        target: String,
    }
}

record! {
    Group {
        id: String,
        /// The key by which an application finds the group.
        key: String,
        /// The region that orders the messages. Empty: the owner's if it has a jurisdiction,
        /// otherwise that of the node that imports the pack.
        region: String,
        /// A chat of one or two people, which has no name and no settings.
        direct: bool,
        /// Whether this is an encrypted conversation. The pack then has none of its messages, and
        /// an import leaves it out.
        encrypted: bool,
        name: String,
        created_ms: u64,
        open: bool,
        /// Public in the source, but not for all of its people, and therefore not `open`.
        partly_open: bool,
        /// The source may have more members than it lists.
        partial_members: bool,
        /// People who are known to have left, although the list of members is partial.
        left: Vec<String>,
        /// The archive does not say whether the group is open. `unknown_roles` means that it does
        /// not say who the admins are.
        unknown_open: bool,
        unknown_roles: bool,
        /// If the group has no member with the role `owner` who can own it, an admin or else a
        /// member becomes the owner. Otherwise the group then has no owner.
        guess_owner: bool,
        member_cap: u32,
        history_from_join: bool,
        topic: String,
        announcement: String,
        picture: Option<File>,
        rules: Rules,
        slow_ms: u64,
        keep_ms: u64,
        keep_messages: u64,
        data: String,
        threads_apart: bool,
        members_pin: bool,
        watchable: bool,
        members_send_values: bool,
        /// The setting `callers`, as its number in the protocol.
        callers: i32,
        /// The features that are off, by their numbers in the protocol.
        off: Vec<i32>,
    }
}

impl Group {
    /// The text that names this group in a report.
    pub(crate) fn title(&self) -> String {
        format!("group {} ({})", self.id, self.name)
    }
}

record! {
    Rules {
        admins_post: bool,
        members_add: bool,
        edit_within_ms: u64,
        recall_within_ms: u64,
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum Role {
    Owner,
    Admin,
    #[default]
    Member,
    ReadOnly,
    Banned,
}

record! {
    Member {
        person: String,
        nick: String,
        role: Role,
        muted_until_ms: u64,
        banned_until_ms: u64,
        /// The member may not see the messages up to this time.
        hidden_until_ms: u64,
    }
}

impl Member {
    pub(crate) fn new(person: &str, role: Role) -> Self {
        Self {
            person: person.to_owned(),
            role,
            ..Self::default()
        }
    }
}

#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub(crate) enum MessageKind {
    #[default]
    Message,
    Action,
    Notice,
}

record! {
    /// A message, or a new version of one. In a pack, it comes after the messages that it refers
    /// to.
    Message {
        id: String,
        numbered: Option<Numbered>,
        time_ms: u64,
        kind: MessageKind,
        /// The id of the author; empty for a bot or an application.
        author: String,
        /// The name of the author at that time. Empty: the name of the person.
        name: String,
        /// The text of the message, in Markdown.
        text: String,
        /// The message whose content this one replaces.
        edits: String,
        /// The first message of its thread.
        thread: String,
        reply_to: String,
        mentions: Vec<String>,
        files: Vec<File>,
        poll: Option<Poll>,
        responses: Vec<Response>,
        pinned: bool,
        forwarded: u32,
        forwarded_from: String,
        /// A reply that also shows in the timeline.
        also_in_group: bool,
        app_kind: String,
        app_data: String,
        /// Whether the message was recalled, and only a hold has kept it. An import leaves it out,
        /// as it does a message with a timer (`erase_at_ms`).
        recalled: bool,
        erase_at_ms: u64,
    }
}

record! {
    /// Marks a message whose id depends on the order of the archive, because messages with the same
    /// `stem` are numbered.
    Numbered {
        /// The id without its number.
        stem: String,
        /// Whether the message was edited, so that an earlier archive can have another text.
        edited: bool,
    }
}

/// Returns the id of the `number`-th message with this stem, counted from 1.
pub(crate) fn numbered_id(stem: &str, number: u64) -> String {
    match number {
        1 => stem.to_owned(),
        _ => format!("{stem} {number}"),
    }
}

record! {
    File {
        name: String,
        media_type: String,
        /// The file's path in the pack.
        path: String,
        /// Where the node can download the file, if the pack lacks it.
        url: String,
        /// The size in bytes according to the source; 0: unknown.
        size: u64,
        /// Why the file has neither `path` nor `url`.
        missing: String,
        width: u32,
        height: u32,
        duration_ms: u32,
        waveform: Vec<u8>,
        /// The path in the pack of a video's cover picture.
        cover: String,
    }
}

record! {
    Poll {
        question: String,
        options: Vec<String>,
        several: bool,
        anonymous: bool,
        closes_at_ms: u64,
        closed: bool,
    }
}

record! {
    /// The reactions of a person to a message, and their vote.
    Response {
        person: String,
        emoji: Vec<String>,
        choices: Vec<u32>,
    }
}
