//! Groups, their members and their invitations.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::proto::{
    Ban, Callers, DirectoryEntry, LastMessage, Member, MemberAuthority, NotifyAbout, Role, Unread,
    UnreadCount, UnreadMention,
};
use folkmoot_client::{
    AppData, Applicant, Conversation, ConversationPage, GroupId, GroupSettings, Invitation,
    JoinRefusal, Link, MissingConversations, OtherMember, Preview, SlashCommand, UnreadTotal,
    UserId, Webhook,
};
use folkmoot_crdt::hlc::Hlc;
use folkmoot_wire::ObjectId;

use super::{file_id, group_id, plain_name, required, user_id};
use crate::datum::{Count, Time};

pub(crate) struct BannedUser(pub(crate) Member);

words! {
    Callers { Everybody = "everybody", Admins = "admins", Nobody = "nobody" }
    Role { Owner = "owner", Admin = "admin", Member = "member", ReadOnly = "read_only" }
    NotifyAbout { Default = "default", All = "all", Mentions = "mentions", Nothing = "nothing" }
}

records! {
    Conversation(it: Conversation) {
        group: GroupId,
        name: String,
        /// The other user of a direct conversation.
        peer: Option<UserId>,
        picture: Option<ObjectId> = file_id(&it.picture),
        data: Option<AppData>,
        unread: Count = Count(it.unread),
        mentions: Count = Count(it.mentions),
        last_nick: Option<String> = it.last.as_ref().map(|last| last.nick.clone()),
        last_text: Option<String> = it.last.as_ref().map(|last| last.text.clone()),
        last_time: Option<Time> = it.last.as_ref().map(sent_at),
        is_muted: bool = it.muted,
        muted_until: Option<Time> = Time::unless_zero(it.muted_until_ms),
        is_pinned: bool = it.pinned,
        draft: String,
        #[default("default")] notify: NotifyAbout,
        #[default(0)] unread_threads: u32 = it.threads,
        #[default(0)] thread_mentions: u32,
        /// How many users wait for an answer of the admins.
        #[default(0)] applicants: u32,
        #[default(false)] is_encrypted: bool = it.group.is_encrypted(),
        /// Whether this user waits for a member to let them in.
        #[default(false)] is_waiting: bool = it.waits,
        #[default(false)] is_hidden: bool = it.hidden,
        /// The key that your server has given to the group.
        #[default(None)] key: Option<String>,
        /// In a group of at most 10 members: all members but this user. Empty in a larger group.
        #[default([])] others: Vec<OtherMember>,
        /// The seqs of the messages and replies with an unread mention, also of all members.
        #[default([])] unread_mentions: Vec<u64> = mentioning(&it.unread_mentions),
    }
    /// Another member of a small group.
    OtherMember(it: OtherMember) { user: UserId, name: String }
    ConversationPage(it: ConversationPage) {
        /// The one with the newest message comes first, pinned or not.
        conversations: Vec<Conversation>,
        /// Pass it as `page`, with the same filter. Absent after the last page.
        next: Option<Bytes>,
        /// Absent if nothing is missing.
        missing: Option<MissingConversations>,
    }
    /// The conversations that the node could not examine, because their home regions are unreachable.
    MissingConversations(it: MissingConversations) { count: u32, regions: Vec<String> }
    UnreadTotal(it: UnreadTotal) {
        unread: Count = Count(it.unread),
        mentions: Count = Count(it.mentions),
        mentions_of_all: Count = Count(it.mentions_all),
        /// The number of conversations with unread messages.
        conversations: u32,
        /// Absent if the sums are complete.
        missing: Option<MissingConversations>,
    }
    Unread(it: Unread) {
        /// The groups with unread messages.
        groups: Vec<UnreadCount>,
        /// The groups without a count, because their home is unreachable.
        unknown: Vec<GroupId> = it.unknown.iter().filter_map(|group| group_id(group)).collect(),
    }
    UnreadCount(it: UnreadCount) {
        group: String = required(group_id(&it.group)),
        unread: Count = Count(it.unread),
        mentions: Count = Count(it.mentions),
        mentions_of_all: Count = Count(it.at_all),
    }
    GroupSettings(it: GroupSettings) {
        name: String,
        topic: String,
        announcement: String,
        /// The seqs of the pinned messages.
        pins: Vec<u64>,
        picture: Option<ObjectId> = file_id(&it.picture),
        data: Option<AppData>,
        is_open: bool = it.open,
        is_direct: bool = it.direct,
        is_dissolved: bool = it.dissolved,
        members: u32,
        member_cap: u32,
        applicants: u32,
        admins_post: bool = it.rules.admins_post,
        members_add: bool = it.rules.members_add,
        members_pin: bool,
        edit_within: Option<Duration> = it.rules.edit_within,
        recall_within: Option<Duration> = it.rules.recall_within,
        keep_for: Option<Duration>,
        keep_messages: Option<u64>,
        threads_apart: bool,
        /// What members cannot use, such as `polls`.
        off: Vec<String> =
            it.off.iter().map(|feature| plain_name(feature.as_str_name(), "GROUP_FEATURE_")).collect(),
        /// A moderator has frozen the group: nobody can write or join.
        #[default(false)] is_frozen: bool = it.frozen,
        /// Who may start a call, among those who may post.
        #[default("everybody")] callers: Callers,
        /// Whether others can read the group without joining it, while it is open.
        #[default(false)] is_watchable: bool = it.watchable,
        /// Whether members can `send_value` also if there are more than 200 of them.
        #[default(false)] members_send_values: bool,
        /// The key that your server has given to the group.
        #[default(None)] key: Option<String>,
    }
    Member(it: Member) {
        user: String = required(user_id(&it.user)),
        nick: String = nick(it),
        role: Role = authority(it).role(),
        /// The member cannot post before this time.
        #[default(None)] muted_until: Option<Time> = Time::unless_zero(authority(it).muted_until_ms),
    }
    BannedUser(it: BannedUser) {
        user: String = required(user_id(&it.0.user)),
        nick: String = nick(&it.0),
        until: Option<Time> = Time::unless_zero(authority(&it.0).banned_until_ms),
    }
    OwnBan(it: Ban) {
        group_name: String = it.name,
        reason: String,
        until: Option<Time> = Time::unless_zero(it.until_ms),
    }
    /// A link into a group, or the invitation of one `user`.
    Invitation(it: Invitation) {
        link: Link,
        user: Option<UserId>,
        created_by: UserId = it.by,
        until: Time = Time(it.until_ms),
        /// 0: any number.
        uses: u32,
        used: u32,
        needs_approval: bool = it.approval,
    }
    /// A user who has asked to join.
    Applicant(it: Applicant) { user: UserId, name: String, reason: String, time: Time = Time(it.asked_ms) }
    /// The admins of a group have turned down this user's request to join.
    JoinRefusal(it: JoinRefusal) { group: GroupId, name: String, time: Time = Time(it.at_ms) }
    /// What a user sees of a group before joining it.
    GroupPreview(it: Preview) {
        name: String,
        picture: Option<ObjectId> = file_id(&it.picture),
        members: u32,
        needs_approval: bool = it.approval,
        is_member: bool = it.member,
        has_asked: bool = it.asked,
    }
    OpenGroup(it: (GroupId, DirectoryEntry)) {
        group: GroupId = it.0,
        name: String = it.1.name,
        topic: String = it.1.topic,
        picture: Option<ObjectId> = file_id(&it.1.picture),
        members: u32 = it.1.members,
    }
    /// A URL with which another system posts into a group.
    Webhook(it: Webhook) {
        name: String,
        created_by: Option<UserId> = it.by,
        time: Time = Time(it.created_ms),
    }
    /// To run it, send a slash, its name and more text, such as `/dice 2`.
    SlashCommand(it: SlashCommand) { name: String, hint: String, bot: String }
}

/// An imported message has its original time.
fn sent_at(last: &LastMessage) -> Time {
    Time::unless_zero(last.said_ms).unwrap_or(Time(Hlc::from_u64(last.hlc).millis()))
}

fn nick(member: &Member) -> String {
    let own = member.value.as_ref().and_then(|value| value.self_.as_ref());
    own.map(|own| own.nick.clone()).unwrap_or_default()
}

fn authority(member: &Member) -> MemberAuthority {
    let authority = member.value.as_ref().and_then(|value| value.authority);
    authority.unwrap_or_default()
}

fn mentioning(mentions: &[UnreadMention]) -> Vec<u64> {
    let mut seqs: Vec<u64> = mentions.iter().map(|one| one.seq).collect();
    seqs.dedup();
    seqs
}
