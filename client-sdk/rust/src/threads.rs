//! Followed threads, unread mentions, and the inbox.

use std::collections::BTreeMap;

use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{self, GetInbox, GroupInbox, MarkMentions, MarkThread};
use folkmoot_wire::{GroupId, limits};

use crate::client::Client;
use crate::error::Result;
use crate::group::Group;

/// The user's mentions, replies and followed threads in some groups. [`Client::inbox`] returns it.
#[derive(Debug, Clone, Default, PartialEq)]
#[non_exhaustive]
pub struct Inbox {
    /// The mentions, answers and followed threads. Groups without any are missing.
    pub groups: BTreeMap<GroupId, GroupInbox>,
    /// The groups whose home is unreachable.
    pub unknown: Vec<GroupId>,
}

impl Client {
    /// The messages that mention or answer this user in these groups, and the threads that the user
    /// follows there.
    ///
    /// # Errors
    /// When no edge answered in time.
    pub async fn inbox(&self, groups: &[GroupId]) -> Result<Inbox> {
        let mut inbox = Inbox::default();
        for groups in groups.chunks(limits::threads::INBOX_GROUPS) {
            let groups = groups.iter().map(GroupId::to_bytes).collect();
            let answer: proto::Inbox = self.request(Request::GetInbox(GetInbox { groups })).await?;
            let with_id = |one: GroupInbox| Some((GroupId::from_slice(&one.group).ok()?, one));
            (inbox.groups).extend(answer.groups.into_iter().filter_map(with_id));
            let unknown = answer.unknown.iter();
            (inbox.unknown).extend(unknown.filter_map(|id| GroupId::from_slice(id).ok()));
        }
        Ok(inbox)
    }
}

/// In a group with [`threads_apart`](crate::GroupSettings::threads_apart), a reply is unread only for
/// the followers of its thread. Users follow a thread once they write or are mentioned in it.
impl Group {
    /// Marks the thread that begins with `root` and its mentions as read up to the entry `seq`, on
    /// all of this user's devices. A `root` of 0 means all threads of the group. This call and
    /// [`Group::follow_thread`] go through the stored outbox like a [reaction](Group::react).
    ///
    /// # Errors
    /// When the group has no such entry yet.
    pub async fn mark_thread_read(&self, root: u64, seq: u64) -> Result<()> {
        self.mark_thread(root, seq, None).await
    }

    /// Follows the thread that begins with `root` from now on, or stops following it.
    ///
    /// # Errors
    /// When this user cannot see the message, or threads do not count apart in this group.
    pub async fn follow_thread(&self, root: u64, follow: bool) -> Result<()> {
        self.mark_thread(root, 0, Some(follow)).await
    }

    async fn mark_thread(&self, root: u64, read: u64, follow: Option<bool>) -> Result<()> {
        let request = Request::MarkThread(MarkThread {
            group: self.id.to_bytes(),
            root,
            read,
            follow,
            keeps_mentions: false,
        });
        self.client.call(request).await.map(drop)
    }

    /// Marks the mentions in these messages or replies as read, on all of this user's devices, and
    /// moves no read position. Call it for those of
    /// [`Conversation::unread_mentions`](crate::Conversation::unread_mentions) that are on the
    /// screen. It goes through the stored outbox.
    ///
    /// # Errors
    /// When there are more than 100 seqs, or this user is no member.
    pub async fn mark_mentions_seen(&self, seqs: &[u64]) -> Result<()> {
        let request = Request::MarkMentions(MarkMentions {
            group: self.id.to_bytes(),
            seqs: seqs.to_vec(),
        });
        self.client.call(request).await.map(drop)
    }
}
