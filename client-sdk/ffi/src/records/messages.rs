//! Messages and their parts.

use bytes::Bytes;
use folkmoot_client::proto::{
    Attachment, GroupInbox, Kind, LinkPreview, PacketState, Reactor, Receipts, Sticker, ThreadState,
};
use folkmoot_client::{
    AppData, CallSummary, GroupId, Hit, Inbox, Message, MessagePage, Notice, Poll, PollOption,
    Reaction, RedPacket, Replies, Scheduled, SearchPage, SignedWith, Streaming, Unreadable, Unsent,
    UserId,
};

use super::{group_id, plain_name, required, unless_empty, user_id};
use crate::datum::{Count, Time};
use crate::file_ids;

words! {
    PacketState { Waiting = "waiting", Open = "open", Ended = "ended", Unpaid = "unpaid" }
    Unreadable {
        NoKeys = "no_keys", KeyPending = "key_pending", BeforeKeys = "before_keys", BadKey = "bad_key",
        Forged = "forged", Damaged = "damaged", NotEncrypted = "not_encrypted",
    }
    Streaming { Writing = "writing", Finished = "finished", Stopped = "stopped", Interrupted = "interrupted" }
    SignedWith { Current = "current", Former = "former", Unconfirmed = "unconfirmed", NonReader = "non_reader" }
}

records! {
    /// A message, or another event of the group.
    Message(it: Message, reader) {
        group: GroupId = it.entry.group,
        seq: u64 = it.seq(),
        /// `message`, or what else happened in the group, such as `join`.
        event: String = event(it),
        sender: Option<UserId> = it.sender(),
        nick: String = it.entry.header.nick,
        /// The user whom the event is about.
        subject: Option<UserId> = user_id(&it.entry.header.subject),
        is_own: bool = reader.is_some() && it.sender() == reader,
        time: Time = Time(it.entry.header.time_ms()),
        /// Also has a poll or a red packet in words.
        text: String = text(it).unwrap_or_default(),
        /// What the message is in your app, such as `shop.order`. Show `text` if you do not know it.
        kind: Option<String> = it.content_kind,
        /// Every member can send any data: check it before you use it.
        data: Option<AppData>,
        files: Vec<Attachment> = it.attachments,
        mentions: Vec<UserId> = mentions(it),
        reply_to: Option<u64> = it.reply_to(),
        thread: Option<u64> = it.thread(),
        replies: Count = Count(it.replies),
        reactions: Vec<Reaction>,
        is_edited: bool = it.edited.is_some(),
        is_recalled: bool = it.recalled,
        #[default(None)] poll: Option<Poll>,
        #[default(None)] packet: Option<RedPacket>,
        #[default(None)] preview: Option<LinkPreview>,
        #[default(false)] mentions_all: bool = it.entry.header.mentions_all,
        /// How many times the message was forwarded.
        #[default(0)] forwarded: u32,
        /// The name of its first author, as the sender claims it.
        #[default(None)] forwarded_from: Option<String>,
        /// When its own timer ends. The group may delete it earlier.
        #[default(None)] disappears_at: Option<Time> = it.entry.disappears_at_ms().map(Time),
        /// In an encrypted conversation: why this device cannot read the message.
        #[default(None)] unreadable: Option<Unreadable>,
        /// The same in English, with what happens next.
        #[default(None)] unreadable_text: Option<String> = it.unreadable.map(|reason| reason.to_string()),
        /// The keys of its sender that have signed it. Mark the message unless they are the current ones.
        #[default(None)] signed_with: Option<SignedWith>,
        /// The call that this message has begun. Only timelines have its state.
        #[default(None)] call: Option<CallSummary>,
        /// The state of a streamed message. While it is being written, timelines have its text so far.
        #[default(None)] streaming: Option<Streaming> = (it.streaming != Streaming::None).then_some(it.streaming),
    }
    /// A file of a group.
    Attachment(it: Attachment) {
        /// That of an encrypted file contains its key: do not log it.
        id: String = required(file_ids::to_text(&it.object, &it.key, &it.hash)),
        name: String,
        media_type: String = it.r#type,
        size: u64,
        width: u32,
        height: u32,
        thumbnail: Option<String> = file_ids::to_text(&it.thumbnail, &it.thumbnail_key, &it.thumbnail_hash),
        /// Of a video or a sound. 0: unknown.
        #[default(0)] duration_ms: u32,
    }
    Reaction(it: Reaction) { emoji: String, count: Count = Count(it.count), is_own: bool = it.own }
    /// What one member did with a message.
    Reactor(it: Reactor) {
        user: String = required(user_id(&it.user)),
        emoji: Vec<String>,
        /// The options that the member chose. Empty in an anonymous poll.
        choices: Vec<u32>,
        /// The member's share of a red packet.
        cents: Option<u64> = (it.share_cents > 0).then_some(it.share_cents),
    }
    Poll(it: Poll) {
        question: String,
        options: Vec<PollOption>,
        allows_several: bool = it.several,
        is_anonymous: bool = it.anonymous,
        closes_at: Option<Time> = it.closes_at_ms.map(Time),
        voters: Count = Count(it.voters),
        /// Whether somebody has closed it. It also closes at its time.
        is_closed: bool = it.closed,
    }
    PollOption(it: PollOption) { text: String, votes: Count = Count(it.votes), is_own: bool = it.own }
    RedPacket(it: RedPacket) {
        greeting: String,
        cents: u64,
        shares: u32,
        has_equal_shares: bool = it.equal,
        state: PacketState,
        taken: u32,
        taken_cents: u64,
        ends_at: Time = Time(it.ends_at_ms),
        own_cents: Option<u64>,
    }
    /// The sender can write anything into a preview: show the host of its address too.
    LinkPreview(it: LinkPreview) {
        url: String,
        title: String,
        description: String,
        /// A small JPEG.
        picture: Option<Bytes> = (!it.picture.is_empty()).then(|| it.picture.clone()),
    }
    Sticker(it: Sticker) {
        name: String,
        /// Whether `:name:` stands for it in texts and reactions.
        is_emoji: bool = it.emoji,
        added_by: Option<UserId> = user_id(&it.by),
        picture: Attachment = folkmoot_wire::stickers::attachment(it),
    }
    /// A message that waits on this device.
    Unsent(it: Unsent) { id: u64 = it.local, text: String }
    /// A line in a group that only this user sees.
    Notice(it: Notice) {
        text: String,
        sender: Option<UserId>,
        bot: Option<String> = unless_empty(&it.bot),
        /// The seq after which it appears.
        behind: u64,
        time: Time = Time(it.sent_ms),
    }
    /// A message of this user that waits for its time.
    ScheduledMessage(it: Scheduled) {
        id: u64,
        time: Time = Time(it.at_ms),
        text: String = it.content.text,
        kind: Option<String> = unless_empty(&it.content.kind),
        data: Option<AppData> = serde_json::from_str(&it.content.data).ok(),
        files: Vec<Attachment> = it.content.attachments,
        /// The error code with which the group refused it at its time.
        refused: Option<String> = it.refused.map(|code| code.name().to_owned()),
    }
    /// A part of the history, the oldest message first.
    MessagePage(it: MessagePage) {
        messages: Vec<Message>,
        /// Pass it to `history` for older messages. Absent if there are none.
        before: Option<u64>,
    }
    /// A part of a thread, the oldest reply first.
    Replies(it: Replies) { messages: Vec<Message>, has_older: bool = it.more }
    Receipts(it: Receipts) {
        /// For each seq, the members who have read it, with its sender.
        readers: Vec<Count> = it.readers.iter().copied().map(Count).collect(),
        members: Count = Count(it.members),
    }
    /// Some hits: exact ones first, and of equal ones the newest.
    SearchPage(it: SearchPage) {
        hits: Vec<Hit>,
        /// Pass it as `page` for further hits. Absent after the last page.
        next_page: Option<Bytes> = it.next,
        /// The regions that did not answer.
        incomplete_regions: Vec<String>,
        /// Old messages of these groups are in the archive, which no search covers.
        #[default(false)] archived: bool,
    }
    SearchHit(it: Hit) {
        message: Message,
        is_similar: bool = it.similar,
        /// The words to highlight.
        words: Vec<String>,
    }
    Inbox(it: Inbox) {
        groups: Vec<GroupInbox> = it.groups.values().cloned().collect(),
        /// The groups that did not answer, or did not fit into the answer.
        unknown: Vec<GroupId>,
    }
    GroupInbox(it: GroupInbox) {
        group: String = required(group_id(&it.group)),
        /// The seqs of the last 100 messages that mention or answer this user.
        mentions: Vec<u64>,
        unread_mentions: Vec<u64> = unread_mentions(it),
        threads: Vec<ThreadState>,
    }
    FollowedThread(it: ThreadState) {
        root: u64,
        is_followed: bool = !it.off,
        /// At most 100.
        unread: u32,
        has_unread_mention: bool = it.named > it.read,
        last_reply: Option<u64> = (it.last > 0).then_some(it.last),
    }
}

fn event(message: &Message) -> String {
    let kind = match message.entry.kind() {
        Kind::Action => Kind::Message,
        kind => kind,
    };
    plain_name(kind.as_str_name(), "KIND_")
}

fn text(message: &Message) -> Option<String> {
    match message.poll.is_some() || message.packet.is_some() {
        true => message.entry.text(),
        false => message.text.clone(),
    }
}

fn mentions(message: &Message) -> Vec<UserId> {
    let users = message.entry.header.mentions.iter();
    users.filter_map(|user| user_id(user)).collect()
}

fn unread_mentions(inbox: &GroupInbox) -> Vec<u64> {
    let named = inbox.unread.iter().filter(|one| one.is_named_in_group());
    named.map(|one| one.seq).collect()
}
