//! Groups and their settings.

use std::time::Duration;

use folkmoot_client::proto::{Callers, DirectoryEntry, MemberSelf, NotifyAbout};
use folkmoot_client::{
    Client, Conversation, Group, GroupId, GroupSettings, NewGroup, Rules, Settings, SlashCommand,
    UserId, Webhook,
};

use super::Optionally;
use crate::conversations::{self, ConversationsChange};
use crate::datum::{Json, Kept};
use crate::failure::{Failure, Result};
use crate::feed::Stream;
use crate::lines::lines;

lines! { shared;
    on client: Client, needs Turn {
        /// Creates a group that this user owns. Every user can join an open one. Its home is
        /// `region`; by default the user's if that has a jurisdiction, otherwise the node's.
        create_group(
            name: String, #[swift = "isOpen"] open: bool = false, history_from_join: bool = false,
            region: String = "",
        ) -> Group = {
            let group = NewGroup { name, open, history_from_join, region, ..NewGroup::default() };
            client.create_group(group).await?
        };
        /// The conversation with one other user.
        open_direct(#[swift = "with"] user: UserId) -> Group = client.open_direct(user).await?;
        /// Internal: for `conversations`.
        conversation_changes() -> Stream<ConversationsChange> =
            conversations::changes(shared.feeds.conversations(client));
        /// The conversations that this user has hidden, and then each later list.
        watch_hidden_conversations() -> Stream<Vec<Conversation>> =
            conversations::hidden(shared.feeds.conversations(client));
        /// The groups that every colleague can join, if the cluster is a team.
        open_groups(search: String = "") -> Vec<(GroupId, DirectoryEntry)> =
            client.open_groups(&search).await?;
    }

    on group: Group, needs Turn {
        /// The settings of the group, with its pins.
        settings() -> Kept<GroupSettings> = settings(group).await?;
        /// The settings, and then each later state.
        watch_settings() -> Stream<Kept<GroupSettings>> = shared.feeds.refetched(group, shown_settings).await?;
        /// Sets the name of the group.
        rename(name: String) = group.set(Settings::new().name(name)).await?;
        /// Changes the settings that you pass.
        configure(
            topic: Option<String> = None, #[swift = "isOpen"] open: Option<bool> = None,
            member_cap: Option<u32> = None, members_pin: Option<bool> = None,
            callers: Option<Callers> = None, #[swift = "isWatchable"] watchable: Option<bool> = None,
            members_send_values: Option<bool> = None,
        ) = {
            let change = Settings::new()
                .with(topic, Settings::topic)
                .with(open, Settings::open)
                .with(member_cap, Settings::member_cap)
                .with(members_pin, Settings::members_pin)
                .with(callers, Settings::callers)
                .with(watchable, Settings::watchable)
                .with(members_send_values, Settings::members_send_values);
            group.set(change).await?
        };
        /// Sets the announcement. What others have changed `since` these settings remains.
        set_announcement(text: String, since: Option<Kept<GroupSettings>> = None) =
            group.set(Settings::new().announcement(text).with(since.as_deref(), Settings::since)).await?;
        /// Replaces all four rules for members. The defaults are those of a new group.
        set_rules(
            admins_post: bool = false, members_add: bool = false,
            edit_within: Option<Duration> = None, recall_within: Option<Duration> = None,
        ) = {
            let mut rules = Rules::none();
            (rules.admins_post, rules.members_add) = (admins_post, members_add);
            (rules.edit_within, rules.recall_within) = (edit_within, recall_within);
            group.set(Settings::new().rules(rules)).await?
        };
        /// Replaces your application's data of the group, at most 1 KiB, or removes it.
        set_data(data: Option<Json>) = group.set_data(data.map(|json| json.0).unwrap_or_default()).await?;
        /// Pins a message, or removes its pin. A group can have 50.
        pin(seq: u64, on: bool = true) =
            group.set(if on { Settings::new().pin(seq) } else { Settings::new().unpin(seq) }).await?;
        /// Deletes messages of this age, also those that the group has now. Absent: keeps them.
        keep_for(time: Option<Duration>) = group.set(Settings::new().keep_for(time)).await?;
        /// Keeps only this many of the newest messages. Absent: any number.
        keep_messages(count: Option<u64>) = group.set(Settings::new().keep_messages(count)).await?;
        /// From now on, replies are unread only for the followers of their thread. This cannot be undone.
        keep_threads_apart() = group.set(Settings::new().threads_apart()).await?;
        /// Closes the group for good. Members can still read it.
        dissolve() = group.dissolve().await?;
        /// Internal: for `mute`.
        mute_for(time: Duration) = group.mute_for(time).await?;
        /// Changes those of this user's own settings that you pass. `notify` cannot return to
        /// `default`.
        set_preferences(
            pinned: Option<bool> = None, hidden: Option<bool> = None, muted: Option<bool> = None,
            notify: Option<NotifyAbout> = None,
        ) = {
            if notify == Some(NotifyAbout::Default) {
                return Err(Failure::invalid("notify: must be all, mentions or nothing"));
            }
            let _alone = shared.preferences_order.lock().await;
            let before = own_row(&group).await?;
            group.update_self(MemberSelf {
                pinned: pinned.unwrap_or(before.pinned),
                hidden: hidden.unwrap_or(before.hidden),
                muted: muted.unwrap_or(before.muted),
                notify: notify.map_or(before.notify, i32::from),
                ..before
            }).await?
        };
        /// Changes the nick of this user in this group.
        set_nick(nick: String) = group.rename(own_row(&group).await?.nick, nick).await?;
        /// Creates a URL with which another system posts here. Nobody can read it again. For admins.
        create_webhook(name: String) -> String = group.create_webhook(name).await?;
        /// The webhooks of this group. Empty if this user is no admin.
        webhooks() -> Vec<Kept<Webhook>> = Kept::each(group.webhooks().await?);
        /// Ends one of the `webhooks`.
        revoke_webhook(webhook: Kept<Webhook>) = group.revoke_webhook(&webhook).await?;
        /// The commands of the bots that serve this group.
        commands() -> Vec<SlashCommand> = group.commands().await?;
    }
}

async fn settings(group: Group) -> folkmoot_client::Result<Kept<GroupSettings>> {
    group.settings().await.map(Kept::new)
}

async fn shown_settings(group: Group) -> folkmoot_client::Result<Kept<GroupSettings>> {
    group.shown_settings().await.map(Kept::new)
}

async fn own_row(group: &Group) -> Result<MemberSelf> {
    let member = group.info().await?.me;
    Ok(member.and_then(|member| member.self_).unwrap_or_default())
}
