//! Webhooks that post into a group, and the commands of its bots.

use bytes::Bytes;
use folkmoot_wire::UserId;
use folkmoot_wire::proto::client_frame::Request;
use folkmoot_wire::proto::{CreateWebhook, GetBots, GroupBots, NewWebhook, RevokeWebhook};

use crate::error::Result;
use crate::group::Group;

/// A URL with which another system posts into a group.
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct Webhook {
    /// Identifies the webhook. It is not the secret in the URL.
    pub id: Bytes,
    /// The name under which its messages appear.
    pub name: String,
    /// The admin who created it. `None`: an application.
    pub by: Option<UserId>,
    /// When it was created, in milliseconds since 1970.
    pub created_ms: u64,
}

/// A command of a bot. To run it, send a message with a slash, its name and more text, such as
/// `/dice 2`. The bot answers with a message, or with a [`Notice`](crate::Notice).
#[derive(Debug, Clone, PartialEq, Eq)]
#[non_exhaustive]
pub struct SlashCommand {
    /// The name, without the slash.
    pub name: String,
    /// What the command does, or what to write after its name.
    pub hint: String,
    /// The name of the bot.
    pub bot: String,
}

impl Group {
    /// Creates a URL with which another system posts into this group, in the format of Slack's
    /// webhooks. Everybody who knows the URL can post, and it cannot be retrieved again. Only
    /// admins can do this.
    ///
    /// # Errors
    /// When this user is no admin, the name is empty or has more than 64 characters, the group has 20
    /// webhooks, or no edge was reachable in time.
    pub async fn create_webhook(&self, name: impl Into<String>) -> Result<String> {
        let request = Request::CreateWebhook(CreateWebhook {
            group: self.id.to_bytes(),
            name: name.into(),
            ..CreateWebhook::default()
        });
        let new: NewWebhook = self.client.request(request).await?;
        self.client.files().url(&new.path).await
    }

    /// The webhooks that post into this group. Empty if this user is no admin.
    ///
    /// # Errors
    /// When the group does not exist for this user, or no edge answered in time.
    pub async fn webhooks(&self) -> Result<Vec<Webhook>> {
        let webhooks = self.bots().await?.webhooks.into_iter();
        let webhooks = webhooks.map(|one| Webhook {
            id: one.hash,
            name: one.name,
            by: UserId::from_slice(&one.by).ok(),
            created_ms: one.created_ms,
        });
        Ok(webhooks.collect())
    }

    /// Revokes a webhook: nobody can post with its URL any longer.
    ///
    /// # Errors
    /// When this user is no admin, or no edge answered in time.
    pub async fn revoke_webhook(&self, webhook: &Webhook) -> Result<()> {
        let request = Request::RevokeWebhook(RevokeWebhook {
            group: self.id.to_bytes(),
            hash: webhook.id.clone(),
        });
        self.client.request(request).await
    }

    /// The commands of the bots that serve this group.
    ///
    /// # Errors
    /// As [`Group::webhooks`].
    pub async fn commands(&self) -> Result<Vec<SlashCommand>> {
        let bots = self.bots().await?.bots.into_iter();
        let commands = bots.flat_map(|bot| {
            let name = bot.name;
            bot.commands.into_iter().map(move |command| SlashCommand {
                name: command.name,
                hint: command.hint,
                bot: name.clone(),
            })
        });
        Ok(commands.collect())
    }

    async fn bots(&self) -> Result<GroupBots> {
        let group = self.id.to_bytes();
        self.client
            .request(Request::GetBots(GetBots { group }))
            .await
    }
}
