//! Extracts the texts of a command that other people would see.

use folkmoot_wire::entry::{
    APPEND_CALL, APPEND_GROUP_DATA, APPEND_MARKS, APPEND_PACKET, APPEND_POLL, APPEND_SETTINGS,
    APPEND_STREAMED,
};
use folkmoot_wire::proto::command::Op;
use folkmoot_wire::proto::{
    Append, BanBody, Content, CreateBody, GroupDataBody, JoinBody, Kind, MuteBody, ProfileBody,
    RenameBody, SlowBody,
};
use prost::Message;
use serde_json::Value;

/// Returns the append of a command for moderation. `None` if there is none, or if the application
/// posts in its own name.
pub(crate) fn judged_append(op: &Op) -> Option<&Append> {
    match op {
        Op::Append(append) => Some(append),
        Op::ForApplication(post) => {
            let append = post.append.as_ref();
            append.filter(|append| !append.sender.is_empty() || post.key_name.is_empty())
        }
        _ => None,
    }
}

/// The kind of the entry that an append makes.
pub(crate) fn kind_of(append: &Append) -> Kind {
    match append.kind & !(APPEND_MARKS | APPEND_STREAMED) {
        APPEND_POLL | APPEND_PACKET | APPEND_CALL => Kind::Message,
        APPEND_SETTINGS | APPEND_GROUP_DATA => Kind::Profile,
        kind => Kind::try_from(kind).unwrap_or_default(),
    }
}

/// Whether the body is a [`Content`].
pub(crate) fn has_content(append: &Append) -> bool {
    matches!(
        kind_of(append),
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit
    )
}

/// Decodes the body of an append. An invalid body yields the default, because the edge or the home
/// refuses it anyway.
pub(crate) fn body<M: Message + Default>(append: &Append) -> M {
    M::decode(&append.body[..]).unwrap_or_default()
}

/// All texts of an append that are not empty.
pub(crate) fn of(append: &Append) -> Vec<String> {
    let mut texts = Texts::default();
    match kind_of(append) {
        Kind::Message | Kind::Action | Kind::Notice | Kind::Edit => texts.add_content(body(append)),
        Kind::Join => texts.add_nick(append, body::<JoinBody>(append).nick),
        Kind::Rename => texts.add_nick(append, body::<RenameBody>(append).to),
        Kind::Create => {
            let create: CreateBody = body(append);
            texts.add([create.name]);
            texts.add_nick(append, create.nick);
        }
        Kind::Profile => {
            let change = body::<ProfileBody>(append).settings.unwrap_or_default();
            texts.add(
                [change.name, change.topic, change.announcement]
                    .into_iter()
                    .flatten(),
            );
            texts.add_data(body::<GroupDataBody>(append).data.unwrap_or_default());
        }
        Kind::Mute => texts.add([body::<MuteBody>(append).reason]),
        Kind::Ban => texts.add([body::<BanBody>(append).reason]),
        Kind::Slow => texts.add([body::<SlowBody>(append).reason]),
        Kind::Leave
        | Kind::Role
        | Kind::Unban
        | Kind::Recall
        | Kind::Dissolve
        | Kind::Listed
        | Kind::Rekey
        | Kind::Unspecified => {}
    }
    if append.sender.is_empty() {
        // A webhook can choose a name for each message.
        texts.add([append.sender_name.clone()]);
    }
    texts.0
}

#[derive(Default)]
struct Texts(Vec<String>);

impl Texts {
    fn add(&mut self, texts: impl IntoIterator<Item = String>) {
        self.0
            .extend(texts.into_iter().filter(|text| !text.is_empty()));
    }

    /// Adds a nick, unless it is the sender's current name: that name must not keep a person out of
    /// all groups.
    fn add_nick(&mut self, append: &Append, nick: String) {
        self.add((nick != append.sender_name).then_some(nick));
    }

    fn add_content(&mut self, content: Content) {
        self.add([content.text, content.forwarded_from]);
        self.add(content.attachments.into_iter().map(|file| file.name));
        self.add(content.packet.map(|packet| packet.greeting));
        if let Some(poll) = content.poll {
            self.add([poll.question]);
            self.add(poll.options);
        }
        if let Some(preview) = content.preview {
            self.add([preview.url, preview.title, preview.description]);
        }
        self.add_data(content.data);
    }

    /// Adds the unescaped string values of a JSON text. Keys are skipped, because the application
    /// chooses them.
    fn add_data(&mut self, json: String) {
        if json.is_empty() {
            return;
        }
        let mut values = vec![serde_json::from_str(&json).unwrap_or(Value::String(json))];
        while let Some(value) = values.pop() {
            match value {
                Value::String(text) => self.add([text]),
                Value::Array(items) => values.extend(items),
                Value::Object(fields) => values.extend(fields.into_values()),
                Value::Null | Value::Bool(_) | Value::Number(_) => {}
            }
        }
    }
}
