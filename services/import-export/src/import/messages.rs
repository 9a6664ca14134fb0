//! Adds the messages of one group, with their threads, edits and reactions. An entry's *key* is a
//! hash of its id in the source, by which an import finds it in the log.

use std::collections::BTreeSet;

use folkmoot_ports::media::files;
use folkmoot_wire::entry::APPEND_POLL;
use folkmoot_wire::id::Class;
use folkmoot_wire::proto::{AddHistory, Append, Content, Kind, PastResponse, PollRules};
use folkmoot_wire::{ObjectId, UserId, content, limits, text};
use prost::Message as _;

use super::Import;
use super::content::{ContentFingerprint, Contents, has_more_files};
use super::log::{Log, NewEntry};
use super::people::nick;
use crate::format::{Message, MessageKind, key_of};

/// Maximum number of entries in one command (`BATCH`), and of their bytes (`BATCH_BYTES`). Other
/// groups of the shard wait while the command is applied.
const BATCH: usize = 250;
const BATCH_BYTES: usize = 256 * 1024;

/// What the import has counted and collected while it read the messages of a group.
#[derive(Default)]
pub(super) struct Summary {
    pub(super) added: u64,
    pub(super) existing: u64,
    /// Everybody who has written or reacted.
    pub(super) participants: BTreeSet<UserId>,
    /// The keys of the pinned messages.
    pub(super) pins: Vec<u64>,
}

pub(super) struct Messages<'a, 'l> {
    import: &'a Import<'a>,
    log: &'l mut Log<'a>,
    contents: Contents<'a>,
    /// Retention would delete messages older than this time, in milliseconds since 1970.
    kept_since_ms: u64,
    waiting: Vec<NewEntry>,
    waiting_bytes: usize,
    waiting_files: Vec<(u64, Vec<ObjectId>)>,
    waiting_responses: Vec<(u64, PastResponse)>,
    summary: Summary,
}

fn key_if_any(id: &str) -> Option<u64> {
    (!id.is_empty()).then(|| key_of(id))
}

impl<'a, 'l> Messages<'a, 'l> {
    pub(super) fn new(import: &'a Import<'a>, log: &'l mut Log<'a>, kept_since_ms: u64) -> Self {
        Self {
            import,
            contents: Contents::new(import, log.group),
            kept_since_ms,
            log,
            waiting: Vec::new(),
            waiting_bytes: 0,
            waiting_files: Vec::new(),
            waiting_responses: Vec::new(),
            summary: Summary::default(),
        }
    }

    /// Whether the entry with this key is in the log or waits for the next batch.
    fn has(&self, key: u64) -> bool {
        self.log.seq(key).is_some() || self.waiting.iter().any(|entry| entry.key == key)
    }

    /// Whether `author` wrote the message with this `key`, and so may edit it. In Matrix anybody
    /// can send an edit of any message, and readers ignore edits that are not the author's.
    fn may_edit(&self, key: u64, author: &str) -> bool {
        let sender = self.import.people.user(author).map(|user| user.to_bytes());
        let sender = sender.unwrap_or_default();
        let is_it = |entry: &NewEntry| entry.key == key && entry.append.sender == sender;
        self.log.may_edit(key, &sender) || self.waiting.iter().any(is_it)
    }

    /// Returns the reason to skip a message from the part of the log that retention has deleted,
    /// even if the retention period is longer now. The message would go to the end of the log,
    /// where members who joined later would see it. Only a direct chat has no such members.
    fn retention_conflict(&self, message: &Message) -> Option<&'static str> {
        match self.log.group.class() {
            _ if message.time_ms >= self.log.cut_ms => None,
            Class::Direct if self.import.bring_back => None,
            Class::Direct => {
                Some("message from the deleted part of a direct chat: --bring-back adds it")
            }
            _ => Some("message that is older than retention allows"),
        }
    }

    /// Adds a message. Attachments beyond the limit for one entry go into additional messages.
    pub(super) fn add(&mut self, mut message: Message) -> anyhow::Result<()> {
        self.import.progress.lock().messages += 1;
        if message.recalled || message.erase_at_ms > 0 {
            self.import.skip("message that only a hold has kept", "");
            return Ok(());
        }
        let fitting = message.files.len().min(limits::ATTACHMENTS_MAX);
        let further = message.files.split_off(fitting);
        self.add_part(&message, u64::from(message.edits.is_empty()))?;
        // An edit repeats the attachments of its message, so it gets no additional messages.
        let has_parts = !further.is_empty() && message.edits.is_empty();
        if !has_parts || !self.may_edit(key_of(&message.id), &message.author) {
            return Ok(());
        }
        for (number, files) in (2..).zip(further.chunks(limits::ATTACHMENTS_MAX)) {
            let part = Message {
                id: format!("{} part {number}", message.id),
                time_ms: message.time_ms,
                author: message.author.clone(),
                name: message.name.clone(),
                thread: message.thread.clone(),
                files: files.to_vec(),
                ..Message::default()
            };
            self.add_part(&part, 0)?;
        }
        Ok(())
    }

    /// Adds one entry. `counts` is the number of source messages for which it counts in the report.
    fn add_part(&mut self, message: &Message, counts: u64) -> anyhow::Result<()> {
        let (key, target) = (key_of(&message.id), key_if_any(&message.edits));
        if message.id.is_empty() || message.time_ms == 0 {
            self.import
                .skip("message without an id or a time", &message.id);
            return Ok(());
        }
        if self.has(key) {
            self.summary.existing += counts;
            self.thread_of(message, key);
            self.add_missing_files(message, target.unwrap_or(key), key)?;
        } else if target.is_some_and(|target| !self.may_edit(target, &message.author)) {
            self.import.skip("edit without a message of its author", "");
            return Ok(());
        } else if message.time_ms < self.kept_since_ms {
            self.import
                .skip("message that is older than retention allows", "");
            return Ok(());
        } else if let Some(reason) = self.retention_conflict(message) {
            self.import.skip(reason, "");
            return Ok(());
        } else {
            let content = self.contents.content(message, &[])?;
            if content.text.is_empty() {
                self.import.skip("message without content", &message.id);
                return Ok(());
            }
            let thread = self.thread_of(message, key);
            if thread.is_none() && !message.thread.is_empty() && target.is_none() {
                self.import.skip(
                    "beginning of a thread: its first reply takes that place",
                    &message.thread,
                );
            }
            self.queue(message, (key, thread, target), &content);
            self.summary.added += counts;
        }
        self.summary
            .participants
            .extend(self.import.people.user(&message.author));
        if message.pinned {
            self.summary.pins.push(key);
        }
        self.queue_responses(message, key);
        if self.waiting.len().max(self.waiting_responses.len()) >= BATCH
            || self.waiting_bytes >= BATCH_BYTES
        {
            self.flush()?;
        }
        Ok(())
    }

    /// Returns the key of the root of the message's thread; `None` if it is the root, or in no
    /// thread.
    fn thread_of(&mut self, message: &Message, key: u64) -> Option<u64> {
        if !message.edits.is_empty() {
            return None;
        }
        // A root that arrives after its replies becomes a reply in their thread.
        let named = key_if_any(&message.thread).unwrap_or(key);
        let first = match self.log.substitute_roots.get(&named) {
            Some(stand_in) => *stand_in,
            None if named == key || self.has(named) => named,
            None => {
                self.log.substitute_roots.insert(named, key);
                key
            }
        };
        (first != key).then_some(first)
    }

    /// Edits a message that an earlier import left without some files, if more of them arrive now.
    /// `message` is the key of the original message. `version`, whose key is `key`, is that message
    /// or one of its edits.
    fn add_missing_files(
        &mut self,
        version: &Message,
        message: u64,
        key: u64,
    ) -> anyhow::Result<()> {
        let wanted = version.files.len();
        let repair = |files: usize| match files == wanted {
            true => key_of(&format!("files of {}", version.id)),
            false => key_of(&format!("{files} files of {}", version.id)),
        };
        let fingerprint = self.log.fingerprint(key).unwrap_or_default();
        if !fingerprint.has_fewer_files_than(version) || self.has(repair(wanted)) {
            return Ok(());
        }
        let mut own_versions = (1..wanted).map(repair).chain([key]);
        if !own_versions.any(|own| self.log.is_newest(message, own)) {
            return Ok(());
        }
        // If the text differs, this may be a different post. If it is an edit, it brings its own
        // files.
        if version.numbered.is_some() && fingerprint.text != ContentFingerprint::of(version).text {
            return Ok(());
        }
        let Some(stored) = self.log.files(message)? else {
            return Ok(());
        };
        let content = self.contents.content(version, &stored)?;
        if has_more_files(&content.attachments, &stored) {
            let edit = (repair(content.attachments.len()), None, Some(message));
            self.queue(version, edit, &content);
        }
        Ok(())
    }

    fn queue(
        &mut self,
        message: &Message,
        (key, thread, target): (u64, Option<u64>, Option<u64>),
        content: &Content,
    ) {
        let people = &self.import.people;
        let author = people.get(&message.author);
        let mentions = message.mentions.iter().filter_map(|id| people.user(id));
        let append = Append {
            kind: match message.kind {
                _ if target.is_some() => Kind::Edit as i32,
                _ if content.poll.is_some() => APPEND_POLL,
                MessageKind::Message => Kind::Message as i32,
                MessageKind::Action => Kind::Action as i32,
                MessageKind::Notice => Kind::Notice as i32,
            },
            sender: author
                .map(|author| author.user.to_bytes())
                .unwrap_or_default(),
            sender_name: match author {
                Some(author) if message.name.is_empty() => author.nick.clone(),
                _ => nick(&message.name),
            },
            body: content.encode_to_vec().into(),
            mentions: mentions
                .take(limits::MENTIONS_MAX)
                .map(|user| user.to_bytes())
                .collect(),
            holds: content::holds(content),
            also_in_group: message.also_in_group,
            // Imported entries have no device, so the field is reused: in a reply that replaces the
            // missing root of its thread, it holds the key of that root.
            device: match (thread, target) {
                (None, None) => key_if_any(&message.thread).unwrap_or(0),
                _ => 0,
            },
            poll: content.poll.as_ref().map(|poll| PollRules {
                options: poll.options.len() as u32,
                several: poll.several,
                anonymous: poll.anonymous,
                closes_at_ms: poll.closes_at_ms,
            }),
            ..Append::default()
        };
        self.waiting_bytes += append.encoded_len();
        if !content.attachments.is_empty() {
            self.waiting_files.push((key, files(&content.attachments)));
        }
        let reply_to =
            key_if_any(&message.reply_to).filter(|key| target.is_none() && self.has(*key));
        if reply_to.is_none() && target.is_none() && !message.reply_to.is_empty() {
            let reason = "link from a reply to a message that is missing or later";
            self.import.skip(reason, &message.id);
        }
        self.waiting.push(NewEntry {
            key,
            said_ms: message.time_ms,
            append,
            thread,
            reply_to,
            target,
            is_poll_closed: message.poll.as_ref().is_some_and(|poll| poll.closed),
        });
    }

    fn queue_responses(&mut self, message: &Message, key: u64) {
        let mut different = BTreeSet::new();
        for response in &message.responses {
            let Some(user) = self.import.people.user(&response.person) else {
                self.import
                    .skip("reaction of an unknown person", &response.person);
                continue;
            };
            let mut emoji = Vec::new();
            for wanted in &response.emoji {
                let clean = text::clean_name(wanted);
                let fits = (1..=limits::EMOJI_MAX).contains(&clean.len())
                    && emoji.len() < limits::REACTIONS_OF_MEMBER
                    && (different.len() < limits::REACTIONS_OF_MESSAGE
                        || different.contains(&clean));
                if fits {
                    different.insert(clean.clone());
                    emoji.push(clean);
                } else {
                    self.import
                        .skip("reaction beyond the limits of a message", wanted);
                }
            }
            let mut choices = response.choices.clone();
            choices.truncate(*limits::POLL_OPTIONS.end());
            let past = PastResponse {
                seq: 0,
                user: user.to_bytes(),
                emoji,
                choices,
            };
            self.summary.participants.insert(user);
            self.waiting_responses.push((key, past));
        }
    }

    fn flush(&mut self) -> anyhow::Result<()> {
        self.log.append(&std::mem::take(&mut self.waiting))?;
        self.waiting_bytes = 0;
        for (key, files) in self.waiting_files.drain(..) {
            if let (Some(media), Some(seq)) = (&self.import.services.media, self.log.seq(key)) {
                media.named(seq, files);
            }
        }
        let responses = std::mem::take(&mut self.waiting_responses).into_iter();
        let placed = responses.filter_map(|(key, response)| {
            let seq = self.log.seq(key)?;
            Some(PastResponse { seq, ..response })
        });
        for responses in placed.collect::<Vec<_>>().chunks(BATCH) {
            self.log.propose(AddHistory {
                responses: responses.to_vec(),
                ..AddHistory::default()
            })?;
        }
        Ok(())
    }

    pub(super) fn finish(mut self) -> anyhow::Result<Summary> {
        self.flush()?;
        Ok(self.summary)
    }
}
