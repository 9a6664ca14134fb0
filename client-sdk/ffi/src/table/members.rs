//! Members, their presence, and moderation.

use std::time::Duration;

use bytes::Bytes;
use folkmoot_client::proto::{Ban, Member, Members, Role};
use folkmoot_client::{Client, Group, Presence, UserId};

use super::first_items;
use crate::datum::Time;
use crate::feed::Stream;
use crate::lines::lines;
use crate::records::{BannedUser, records};

lines! { shared;
    on group: Group, needs Turn {
        /// Internal: for `members`.
        member_page(after: Bytes) -> Members = group.members_by_nick("", after, 0).await?;
        /// The members whose nick, or a word in it, begins with `prefix`.
        find_members(prefix: String, limit: u32 = 20) -> Vec<Member> =
            first_items(limit, |after| group.members_by_nick(&prefix, after, 0), split).await?;
        /// The members with a role.
        members_of_role(role: Role, limit: u32 = 500) -> Vec<Member> =
            first_items(limit, |after| group.members_of_role(role, after, 0), split).await?;
        /// The nick and the role of this user here.
        own_membership() -> Option<Member> = {
            let user = shared.client().await?.user().to_bytes();
            group.info().await?.me.map(|value| Member { user, value: Some(value) })
        };
        /// Who is online or typing, and then each later state. Without `users`, this watches all
        /// other members of a group of up to 200. The list is empty while there is no connection. A
        /// client can watch 500 users at once.
        watch_presence(users: Option<Vec<UserId>> = None) -> Stream<Vec<Presence>> = {
            let open = shared.feeds.open_group(&group).await?;
            shared.presence.watch(shared.client().await?, group, Some(open), users)
        };
        /// Leaves the group.
        leave() = group.leave().await?;
        /// Adds a user. Without a `nick`, the member has the name of that user.
        add(user: UserId, nick: String = "") = {
            let nick = if nick.is_empty() { name_of(&shared.client().await?, user).await } else { nick };
            group.add(user, nick).await?
        };
        /// Removes a member, who can join again if the group is open.
        remove(user: UserId) = group.remove(user).await?;
        /// Gives a member a role below that of this user. An owner can also hand the group over.
        set_role(#[swift = "of"] user: UserId, #[swift = "to"] role: Role) =
            group.set_role(user, role).await?;
        /// Keeps a member from posting `until` a time. Absent: lets the member post again.
        mute_member(user: UserId, until: Option<Time>) = group.mute(user, Time::or_zero(until)).await?;
        /// Removes a member, who cannot join again.
        ban(user: UserId) = group.ban(user).await?;
        /// Lifts a ban.
        unban(user: UserId) = group.unban(user).await?;
        /// The banned users. For admins.
        bans(limit: u32 = 500) -> Vec<BannedUser> = {
            let members = first_items(limit, |after| group.bans(after), split).await?;
            members.into_iter().map(BannedUser).collect()
        };
        /// Why this user is banned here. Absent: the user is not.
        own_ban() -> Option<Ban> = group.own_ban().await?;
        /// Sets the least time between two messages of a member, up to six hours. Zero ends it.
        set_slow_mode(between: Duration) = group.set_slow_mode(between).await?;
        /// Shows up to 300 characters to one member, and to nobody else. For admins.
        tell(user: UserId, text: String) = group.tell(user, text).await?;
    }
}

records! {
    /// Internal: `next` is empty after the last page.
    MemberPage(it: Members) { members: Vec<Member>, next: Bytes }
}

/// Empty if it cannot be read: a join needs no nick, and decides itself whether it is allowed.
async fn name_of(client: &Client, user: UserId) -> String {
    let mut names = client.people().get(&[user]).await.unwrap_or_default();
    names.remove(&user).unwrap_or_default()
}

fn split(page: Members) -> (Vec<Member>, Bytes) {
    (page.members, page.next)
}
