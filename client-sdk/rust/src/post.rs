//! Messages with files, polls or data of the application, and forwarding.

use std::fmt::Display;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_wire::content::files_in_words;
use folkmoot_wire::limits::TEXT_EDIT_PAUSES_MS;
use folkmoot_wire::proto::{Attachment, Content, Kind, LinkPreview};
use folkmoot_wire::{Code, Fault, UserId};
use prost::Message as _;

use crate::app_data;
use crate::core::polls::Poll;
use crate::entry::Entry;
use crate::error::Result;
use crate::group::Group;
use crate::message::SendOptions;
use crate::polls::{self, NewPoll};
use crate::receipt::Sent;
use crate::responses::Found;
use crate::unreadable::SignedWith;

/// Number of the newest stored entries in which an offline edit looks for its message.
const STORED_ENTRIES: usize = 1_000;

/// A new message. It needs a text, a file or a poll.
#[derive(Debug, Clone, Default, PartialEq)]
#[must_use]
#[non_exhaustive]
pub struct Post {
    content: Content,
    options: SendOptions,
    removed_mentions: Vec<UserId>,
    removes_mention_of_all: bool,
}

impl Post {
    /// A message with this text, which may be empty if it has a file.
    pub fn text(text: impl Into<String>) -> Self {
        let mut post = Self::default();
        post.content.text = text.into();
        post
    }

    /// A message with a poll.
    pub fn poll(poll: NewPoll) -> Self {
        let mut post = Self::default();
        post.content.poll = Some(poll.poll);
        post
    }

    /// Adds a file that this user has [uploaded](Group::upload) to the group. A
    /// message can have ten.
    pub fn attach(mut self, file: Attachment) -> Self {
        self.content.attachments.push(file);
        self
    }

    /// Adds the [preview](crate::Client::preview_link) of a link in the text. An edit without it
    /// removes it.
    pub fn preview(mut self, preview: LinkPreview) -> Self {
        self.content.preview = Some(preview);
        self
    }

    /// Sets the application's own type for the message, such as `shop.order`: at most 64 bytes.
    /// Apps that do not know the kind show the text.
    pub fn kind(mut self, kind: impl Into<String>) -> Self {
        self.content.kind = kind.into();
        self
    }

    /// Adds the application's own data: a JSON object of at most 8 KiB, as a text or as a
    /// `serde_json::Value`.
    pub fn data(mut self, data: impl Display) -> Self {
        self.content.data = data.to_string();
        self
    }

    /// Answers the message with this seq.
    pub fn reply_to(mut self, seq: u64) -> Self {
        self.options.reply_to = seq;
        self
    }

    /// Answers in the thread that begins with this message.
    pub fn thread(mut self, seq: u64) -> Self {
        self.options.thread = seq;
        self
    }

    /// Mentions a user.
    pub fn mention(mut self, user: UserId) -> Self {
        self.options.mentions.push(user);
        self
    }

    /// For [`Group::edit_with`]: the message no longer mentions this user.
    pub fn remove_mention(mut self, user: UserId) -> Self {
        self.removed_mentions.push(user);
        self
    }

    /// For [`Group::edit_with`]: the message no longer mentions all members.
    pub fn remove_mention_of_all(mut self) -> Self {
        self.removes_mention_of_all = true;
        self
    }

    /// Converts the post into the options for sending it. A post without a text gets a fallback
    /// text that describes its poll or its files.
    pub(crate) fn request(self) -> SendOptions {
        let mut content = self.content;
        if content.text.is_empty() {
            content.text = match &content.poll {
                Some(poll) => polls::fallback_text(poll),
                None => files_in_words(&content.attachments),
            };
            content.fallback = !content.text.is_empty();
        }
        SendOptions {
            kind: Kind::Message,
            body: Some(content.encode_to_vec().into()),
            ..self.options
        }
    }
}

impl From<Post> for SendOptions {
    fn from(post: Post) -> Self {
        post.request()
    }
}

impl Group {
    /// Sends a message, which may have files, and waits until it is committed.
    ///
    /// # Errors
    /// As [`Group::send`].
    pub async fn post(&self, post: Post) -> Result<Sent> {
        self.send_with(post.request()).await
    }

    /// Like [`Group::post`], but the message disappears from the nodes and from all devices once
    /// the time `after` has passed since its commit.
    ///
    /// # Errors
    /// As [`Group::send`], and unless `after` is 1 second to 100 years.
    pub async fn post_disappearing(&self, post: Post, after: Duration) -> Result<Sent> {
        let mut send = post.request().request(self.id());
        // At least 1, because 0 would mean "forever".
        send.keep_ms = u64::try_from(after.as_millis()).unwrap_or(u64::MAX).max(1);
        self.queue(send).await?.await
    }

    /// Like [`Group::post`] for a reply in the thread that begins with `root`. The reply also shows in
    /// the timeline, and is unread for all members.
    ///
    /// # Errors
    /// As [`Group::send`].
    pub async fn post_in_thread_and_group(&self, root: u64, post: Post) -> Result<Sent> {
        let mut send = post.thread(root).request().request(self.id());
        send.also_in_group = true;
        self.queue(send).await?.await
    }

    /// Replaces the text, kind and data of this user's own message with those of `post`. Also
    /// replaces the files, if `post` has any. Users whom `post` newly mentions are told of the
    /// message.
    ///
    /// # Errors
    /// As [`Group::edit`].
    pub async fn edit_with(&self, seq: u64, post: Post) -> Result<Sent> {
        self.send_edit(seq, post, 0).await
    }

    /// Sends an edit of the message `seq`. An edit of only the text names in `based_on` the seq of
    /// the version whose other content it repeats, and fails with `conflict` if an edit of the
    /// whole content has replaced that version. Other edits pass 0.
    async fn send_edit(&self, seq: u64, post: Post, based_on: u64) -> Result<Sent> {
        let removed = post.removed_mentions.iter().map(UserId::to_bytes).collect();
        let removes_all = post.removes_mention_of_all;
        let SendOptions { body, mentions, .. } = post.request();
        let edit = SendOptions {
            kind: Kind::Edit,
            target: seq,
            body,
            mentions,
            ..SendOptions::default()
        };
        let mut send = edit.request(self.id());
        (send.removed_mentions, send.removes_mention_of_all) = (removed, removes_all);
        send.based_on = based_on;
        self.queue(send).await?.await
    }

    /// Changes only the text of this user's own message: kind, data and files stay. It reads the
    /// message first. Without a connection it uses the local store, or else waits for a connection.
    /// Await one edit before you begin the next.
    ///
    /// # Errors
    /// As [`Group::edit`], and when this user cannot see the message.
    pub async fn edit_text(&self, seq: u64, text: impl Into<String>) -> Result<Sent> {
        let text = text.into();
        for pause_ms in TEXT_EDIT_PAUSES_MS {
            match self.edit_text_once(seq, &text).await {
                Err(error) if error.code() == Some(Code::Conflict) => {}
                result => return result,
            }
            tokio::time::sleep(Duration::from_millis(pause_ms)).await;
        }
        self.edit_text_once(seq, &text).await
    }

    /// Finds the message to edit; offline, in the local store. If the stored version is outdated,
    /// the home refuses the edit with `conflict`.
    async fn target_of_edit(&self, seq: u64) -> Result<Found> {
        let is_offline = || !self.client.files().has_edge() && !self.client.has_ended();
        loop {
            if is_offline() {
                if let Some(found) = self.stored_target(seq).await {
                    return Ok(found);
                }
                self.client.files().wait_for_edge().await;
            }
            match self.target(seq).await {
                Err(error) if error.is_temporary() && is_offline() => {}
                result => return result,
            }
        }
    }

    /// Looks for the message `seq`, with its edits and its recall, among the newest entries in the
    /// local store.
    async fn stored_target(&self, seq: u64) -> Option<Found> {
        let archive = self.client.archive()?;
        let mut changes = archive.page(self.id, None, STORED_ENTRIES).await;
        let message = changes.iter().find(|entry| entry.seq() == seq)?.clone();
        changes
            .retain(|by| by.header.target == seq && matches!(by.kind(), Kind::Edit | Kind::Recall));
        Some(Found {
            entries: vec![message],
            changes,
            more: false,
        })
    }

    async fn edit_text_once(&self, seq: u64, text: &str) -> Result<Sent> {
        let mut post = Post::text(text);
        let found = self.target_of_edit(seq).await?;
        // An encrypted edit signs the content that it copies, so this user's current keys must have
        // signed that content.
        let is_own = |entry: &Entry| {
            entry.sender() == Some(self.client.user())
                && entry.signed_with() == Some(SignedWith::Current)
        };
        let newest = found.changes.last().or(found.entries.last());
        // The data stays as it was written: parsing could round its numbers.
        let before = newest.and_then(Entry::content);
        let before = before.ok_or_else(|| Fault::from(Code::TargetNotFound))?;
        if self.id.is_encrypted() && !newest.is_some_and(is_own) {
            let detail =
                "your present keys have not signed this message: replace all of it with `edit`";
            return Err(Fault::new(Code::Forbidden, detail).into());
        }
        let content = &mut post.content;
        (content.kind, content.data) = (before.kind, before.data);
        content.preview = (before.preview).filter(|preview| content.text.contains(&preview.url));
        if content.text.is_empty() {
            let first = found.entries.last().and_then(Entry::content);
            content.text = files_in_words(&first.unwrap_or_default().attachments);
            content.fallback = !content.text.is_empty();
        }
        let based_on = newest.map_or(seq, |entry| entry.header.seq);
        self.send_edit(seq, post, based_on).await
    }

    /// Forwards a message with its files to another group. The copy names neither this group nor
    /// the author. A poll starts again there without votes. For an encrypted message, it forwards
    /// the version that this client last returned to you.
    ///
    /// # Errors
    /// When this user cannot see the message, or cannot post there. Also for
    /// an encrypted message that you have not read from this client.
    pub async fn forward(&self, seq: u64, to: &Group) -> Result<Sent> {
        let message = self
            .current(self.as_shown(seq).await?)
            .messages
            .pop()
            .filter(|message| !message.recalled);
        let message = message.ok_or_else(|| Fault::from(Code::TargetNotFound))?;
        if let Some(reason) = message.unreadable {
            return Err(reason.into());
        }
        if message.packet.is_some() {
            return Err(Fault::new(Code::Invalid, "a red packet cannot be forwarded").into());
        }
        let mut post = Post::text(message.text.unwrap_or_default());
        post.content.kind = message.content_kind.unwrap_or_default();
        post.content.data = app_data::to_text(message.data);
        post.content.forwarded = message.forwarded + 1;
        post.content.attachments = message.attachments;
        post.content.preview = message.preview;
        post.content.poll = message.poll.map(Poll::for_forwarding);
        let files = &mut post.content.attachments;
        if self.id.is_encrypted() || to.id.is_encrypted() {
            for file in files {
                *file = self.reupload_file(file, to).await?;
            }
            return to.post(post).await;
        }
        let ids = files
            .iter_mut()
            .flat_map(|file| [&mut file.object, &mut file.thumbnail]);
        let ids: Vec<&mut Bytes> = ids.filter(|id| !id.is_empty()).collect();
        if !ids.is_empty() {
            let originals: Vec<Bytes> = ids.iter().map(|id| (**id).clone()).collect();
            let copies = self.copy_files(&originals, to).await?;
            for (id, copy) in ids.into_iter().zip(copies) {
                *id = copy;
            }
        }
        to.post(post).await
    }
}
