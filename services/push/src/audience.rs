//! Decides which members are notified of a message.

use folkmoot_wire::proto::{
    FollowedValue, GroupValue, MemberSelf, MemberValue, NewMessage, NotifyAbout,
};
use folkmoot_wire::{UserId, limits};

use crate::gathered::Message;

/// Whether the group is so large that by default only mentions notify. Members can still ask for
/// more.
fn is_large(group: &GroupValue) -> bool {
    group.member_count > limits::SMALL_GROUP
}

/// Whether only mentions notify in this group, whatever its members want: a message must not cause
/// work for each of them.
pub(crate) fn needs_mention(group: &GroupValue) -> bool {
    group.member_count > limits::LARGE_GROUP
}

/// Which messages notify a member who has not muted the group, given the member's choice and the
/// size of the group. Never returns `Default`.
#[must_use]
pub fn notifies_about(group: &GroupValue, own: &MemberSelf) -> NotifyAbout {
    match own.notify() {
        NotifyAbout::All if needs_mention(group) => NotifyAbout::Mentions,
        NotifyAbout::Default if is_large(group) => NotifyAbout::Mentions,
        NotifyAbout::Default => NotifyAbout::All,
        chosen => chosen,
    }
}

/// Returns the indexes of the `messages` that should notify a member. With `followed`, judges them
/// as replies in threads that the member follows; without it, as messages in the timeline.
pub(crate) fn wanted(
    group: &GroupValue,
    user: &UserId,
    (member, followed): (&MemberValue, Option<&FollowedValue>),
    messages: &[Message],
) -> Vec<usize> {
    let visible_from = member.authority.as_ref().map_or(0, |a| a.visible_from);
    let own = member.self_.clone().unwrap_or_default();
    let needs_mention = match notifies_about(group, &own) {
        NotifyAbout::Nothing => return Vec::new(),
        about => about == NotifyAbout::Mentions,
    };
    let wants = |message: &Message| {
        // A scheduled message that nobody else can read is a reminder.
        let is_reminder = message.is_scheduled && group.member_count == 1;
        (is_reminder || message.sender.as_ref() != Some(user))
            && message.seq >= visible_from
            && match followed {
                Some(followed) => notifies_in_thread(followed, user, message),
                None => !message.in_thread && wants(&own, needs_mention, user, message),
            }
    };
    let messages = messages.iter().enumerate();
    messages
        .filter(|(_, message)| wants(message))
        .map(|(at, _)| at)
        .collect()
}

/// Returns the indexes of the `messages` that may have notified a member earlier. It assumes the
/// broadest settings, because the member may have changed them since, or an edit may have mentioned
/// the member. The user's home knows which texts the devices really show.
pub(crate) fn possibly_shown(
    group: &GroupValue,
    user: &UserId,
    (member, followed): (&MemberValue, Option<&FollowedValue>),
    messages: &[Message],
) -> Vec<usize> {
    let wants_all = MemberValue {
        authority: member.authority,
        self_: Some(MemberSelf {
            notify: NotifyAbout::All as i32,
            ..MemberSelf::default()
        }),
    };
    wanted(group, user, (&wants_all, followed), messages)
}

/// Whether a message in the timeline notifies this member. As in the app, a mention by name does
/// even in a muted conversation.
fn wants(own: &MemberSelf, needs_mention: bool, user: &UserId, message: &Message) -> bool {
    if message.mentions.contains(user) {
        return true;
    }
    !own.muted && !message.is_edited && (message.mentions_all || !needs_mention)
}

/// Whether `reply` notifies the user as an unread reply in a followed thread. It does so even in a
/// muted conversation.
fn notifies_in_thread(followed: &FollowedValue, user: &UserId, reply: &Message) -> bool {
    let is_named = reply.mentions.contains(user);
    match followed
        .threads
        .iter()
        .find(|held| held.root == reply.thread)
    {
        Some(thread) => !thread.off && thread.read < reply.seq && (is_named || !reply.is_edited),
        // The thread is not in the row, for example because other threads have displaced it.
        None => is_named && reply.in_thread,
    }
}

/// A user's private notification settings. Only the user's home knows them, so it makes the final
/// decision.
pub(crate) struct PrivateSettings {
    /// The user has muted the conversation until a time that is still in the future.
    pub is_muted: bool,
    pub blocks_sender: bool,
}

impl PrivateSettings {
    /// Whether these settings let `message` notify the user.
    pub fn allow(&self, user: &UserId, message: &NewMessage) -> bool {
        let is_named = message.mentions.contains(&user.to_bytes());
        // A reply that is only in its thread reaches only followers, so muting does not stop it.
        !self.blocks_sender && (is_named || message.in_thread || !self.is_muted)
    }
}

#[cfg(test)]
mod tests;
