//! Registers bots, adds them to groups, and creates webhooks that post into groups.

use std::sync::Arc;
use std::time::Duration;

use axum::extract::State;
use axum::http::StatusCode;
use axum::{Extension, Json};
use bytes::Bytes;
use folkmoot_outgoing::SigningKey;
use folkmoot_ports::bots::{
    bot_named, bots_of, check_bot, creator_with_key, serving, webhook_hash, webhook_path,
};
use folkmoot_wire::proto::change_bots::Change;
use folkmoot_wire::proto::{
    BotCommand, BotRecord, BotsValue, ChangeBots, Creator, IncomingWebhook, command, meta_command,
};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::text::clean_name;
use folkmoot_wire::{Code, GroupId, id_text, limits, proto};
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};
use utoipa::ToSchema;
use utoipa_axum::router::OpenApiRouter;
use utoipa_axum::routes;

use crate::arguments::{Body, PathParams};
use crate::fields::user_text;
use crate::groups::group_id;
use crate::path_params::GroupPath;
use crate::{Api, Application, Failure};

/// How long to wait until this node learns of a bot that was registered at another node, and the
/// interval between checks.
const NEW_BOT_WAIT: (Duration, Duration) = (Duration::from_secs(2), Duration::from_millis(50));

pub(crate) fn routes() -> OpenApiRouter<Arc<Api>> {
    OpenApiRouter::new()
        .routes(routes!(list_bots, register_bot))
        .routes(routes!(delete_bot))
        .routes(routes!(list_group_bots))
        .routes(routes!(add_bot, remove_bot))
        .routes(routes!(list_webhooks, create_webhook))
        .routes(routes!(revoke_webhook))
}

/// A command that members type after a slash.
#[derive(Debug, Clone, Serialize, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct SlashCommand {
    /// The command's name without the slash: up to 32 lowercase letters, digits, `-` or `_`.
    #[schema(min_length = 1, max_length = 32)]
    name: String,
    /// A help text of at most 100 characters that describes the command or its arguments.
    #[serde(default)]
    #[schema(max_length = 100)]
    hint: String,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewBot {
    /// The sender name of the bot's replies. At most 64 characters.
    #[schema(min_length = 1, max_length = 64)]
    name: String,
    /// The `https://` or `http://` URL that receives the commands.
    url: String,
    /// The bot's 1 to 50 commands.
    commands: Vec<SlashCommand>,
}

/// A server that answers commands.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct RegisteredBot {
    name: String,
    commands: Vec<SlashCommand>,
    /// The secret with which nodes sign their requests to the bot, as the Standard Webhooks
    /// specification describes. Only the response to the first registration contains it.
    #[serde(skip_serializing_if = "Option::is_none")]
    secret: Option<String>,
    /// The reason why the bot is paused. A bot is paused, and gets no commands, when its creator
    /// loses the right to register bots. Register the bot again to end the pause. The field is
    /// missing while the bot works.
    #[serde(skip_serializing_if = "Option::is_none")]
    paused: Option<String>,
}

/// All bots, in no particular order.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct BotList {
    bots: Vec<RegisteredBot>,
}

#[derive(Debug, Deserialize, ToSchema)]
#[serde(deny_unknown_fields)]
pub(crate) struct NewWebhook {
    /// The webhook's name, at most 64 characters. Members see it as the sender of the webhook's
    /// messages, after the message's `username` if there is one.
    #[schema(min_length = 1, max_length = 64)]
    name: String,
}

/// A URL with which another system posts into a group.
#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct Webhook {
    /// The id with which you revoke the webhook.
    id: String,
    name: String,
    /// The user who created the webhook, or `null` if an application created it.
    by: Option<String>,
    /// The `sub` of `by`.
    by_sub: Option<String>,
    /// When the webhook was created, in milliseconds since 1970.
    created_ms: u64,
    /// The path of the webhook's URL, which works at any node. Anybody who knows the path can post,
    /// so the API returns it only once, when you create the webhook.
    #[serde(skip_serializing_if = "Option::is_none")]
    path: Option<String>,
}

#[derive(Debug, Serialize, ToSchema)]
pub(crate) struct WebhookList {
    webhooks: Vec<Webhook>,
}

/// List the bots of the cluster
#[utoipa::path(get, path = "/v1/bots", responses((status = 200, body = BotList, description = "The bots")))]
async fn list_bots(State(api): State<Arc<Api>>) -> Json<BotList> {
    let placement = api.cluster_port.placement();
    let bots = placement.state().bots.iter();
    let bots = bots.map(|record| api.describe_bot(record)).collect();
    Json(BotList { bots })
}

/// Register a bot, or change it
///
/// A member runs a command with a message such as `/dice 2`. The node sends the command to `url` as
/// a signed CloudEvent of the type `folkmoot.command`. The bot must answer within 3 seconds. The
/// answer `{"text": "…"}` is posted to the group. If the answer also has `"only_me": true`, only
/// that member sees the bot's name and up to 300 characters of the text. Registering an existing
/// name updates that bot, which keeps its secret and its groups.
#[utoipa::path(post, path = "/v1/bots", request_body = NewBot, responses((status = 200, body = RegisteredBot, description = "The bot")))]
async fn register_bot(
    State(api): State<Arc<Api>>,
    Extension(application): Extension<Application>,
    Body(new): Body<NewBot>,
) -> Result<Json<RegisteredBot>, Failure> {
    api.commands.check(&new.url)?;
    // Requests address the bot by this name, so it must stay as it is.
    if clean_name(&new.name) != new.name.trim() {
        return Err(Failure::invalid("name: control characters are not allowed"));
    }
    let commands = new.commands.iter().map(|one| BotCommand {
        name: one.name.clone(),
        hint: clean_name(&one.hint),
    });
    let mut random = [0; 32];
    api.cluster_port.random(&mut random);
    let secret = SigningKey::secret(&random);
    let record = BotRecord {
        bot: Some(proto::Bot {
            name: new.name.clone(),
            commands: commands.collect(),
        }),
        url: new.url,
        secret: secret.clone(),
        by: Some(api.creator(&application)),
    };
    let set = meta_command::Op::SetBot(record);
    let has_secret = api.cluster_port.change_cluster(set).await?.node == 1;
    Ok(Json(RegisteredBot {
        name: new.name,
        commands: new.commands,
        secret: has_secret.then_some(secret),
        paused: None,
    }))
}

/// Remove a bot from the cluster
#[utoipa::path(
    delete, path = "/v1/bots/{bot}",
    params(("bot" = String, Path, description = "The name of the bot")),
    responses((status = 204, description = "The bot receives no more commands from any group")),
)]
async fn delete_bot(
    State(api): State<Arc<Api>>,
    PathParams(bot): PathParams<String>,
) -> Result<StatusCode, Failure> {
    let remove = meta_command::Op::RemoveBot(bot);
    api.cluster_port.change_cluster(remove).await?;
    Ok(StatusCode::NO_CONTENT)
}

/// List the bots that serve a group
#[utoipa::path(
    get, path = "/v1/groups/{group}/bots",
    params(GroupPath),
    responses((status = 200, body = BotList, description = "The bots")),
)]
async fn list_group_bots(
    State(api): State<Arc<Api>>,
    PathParams(group): PathParams<String>,
) -> Result<Json<BotList>, Failure> {
    let value = api.bots(group_id(&group)?).await?;
    let placement = api.cluster_port.placement();
    let bots = serving(&value, placement.state());
    let bots = bots.map(|record| api.describe_bot(record)).collect();
    Ok(Json(BotList { bots }))
}

/// Let a bot serve a group
///
/// The group's members can then use the bot's commands. If two bots define the same command, the
/// bot that was added to the group first receives it.
#[utoipa::path(
    put, path = "/v1/groups/{group}/bots/{bot}",
    params(
        GroupPath,
        ("bot" = String, Path, description = "The name of the bot"),
    ),
    responses((status = 204, description = "The bot serves the group")),
)]
async fn add_bot(
    State(api): State<Arc<Api>>,
    PathParams((group, bot)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let group = group_id(&group)?;
    let end = Instant::now() + NEW_BOT_WAIT.0;
    while bot_named(api.cluster_port.placement().state(), &bot).is_none() {
        if Instant::now() > end {
            let message = format!("there is no bot with the name {bot}");
            return Err(Failure::new(Code::TargetNotFound, message));
        }
        sleep(NEW_BOT_WAIT.1).await;
    }
    api.change_bots(group, Change::AddBot(bot)).await
}

/// End the service of a bot in a group
#[utoipa::path(
    delete, path = "/v1/groups/{group}/bots/{bot}",
    params(
        GroupPath,
        ("bot" = String, Path, description = "The name of the bot"),
    ),
    responses((status = 204, description = "The bot does not serve the group")),
)]
async fn remove_bot(
    State(api): State<Arc<Api>>,
    PathParams((group, bot)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let group = group_id(&group)?;
    api.change_bots(group, Change::RemoveBot(bot)).await
}

/// List the webhooks that post into a group
#[utoipa::path(
    get, path = "/v1/groups/{group}/webhooks",
    params(GroupPath),
    responses((status = 200, body = WebhookList, description = "The webhooks")),
)]
async fn list_webhooks(
    State(api): State<Arc<Api>>,
    PathParams(group): PathParams<String>,
) -> Result<Json<WebhookList>, Failure> {
    let value = api.bots(group_id(&group)?).await?;
    let creators = value
        .webhooks
        .iter()
        .map(|stored| stored.by.clone())
        .collect();
    let subs = api.subs(creators).await;
    let webhooks = value.webhooks.into_iter().map(|stored| Webhook {
        by_sub: subs.of(&stored.by),
        ..webhook(stored, None)
    });
    Ok(Json(WebhookList {
        webhooks: webhooks.collect(),
    }))
}

/// Create a URL with which another system posts into a group
///
/// The URL accepts the same JSON as Slack's incoming webhooks, such as
/// `{"text": "Build 5 failed"}`. For each webhook, a node accepts one message per second, with
/// bursts of up to 60 messages. If the JSON has a `username`, members see it before the webhook's
/// name.
#[utoipa::path(
    post, path = "/v1/groups/{group}/webhooks", request_body = NewWebhook,
    params(GroupPath),
    responses((status = 201, body = Webhook, description = "The webhook")),
)]
async fn create_webhook(
    State(api): State<Arc<Api>>,
    PathParams(group): PathParams<String>,
    Extension(application): Extension<Application>,
    Body(new): Body<NewWebhook>,
) -> Result<(StatusCode, Json<Webhook>), Failure> {
    let group = group_id(&group)?;
    let mut secret = [0; limits::SECRET_LEN];
    api.cluster_port.random(&mut secret);
    let creator = api.creator(&application);
    let new = IncomingWebhook {
        hash: webhook_hash(&secret),
        name: clean_name(&new.name),
        by: Bytes::new(),
        // Never earlier than the creation of the API key: otherwise the webhook would seem to
        // belong to a different key.
        created_ms: api.cluster_port.wall_ms().max(creator.at_ms),
        key_creator: creator.user,
        key: application.name,
    };
    let add = Change::AddWebhook(new.clone());
    api.change_bots(group, add).await?;
    let path = webhook_path(group, &secret);
    Ok((StatusCode::CREATED, Json(webhook(new, Some(path)))))
}

/// Revoke a webhook
#[utoipa::path(
    delete, path = "/v1/groups/{group}/webhooks/{webhook}",
    params(
        GroupPath,
        ("webhook" = String, Path, description = "The id of the webhook"),
    ),
    responses((status = 204, description = "The webhook's URL is revoked")),
)]
async fn revoke_webhook(
    State(api): State<Arc<Api>>,
    PathParams((group, webhook)): PathParams<(String, String)>,
) -> Result<StatusCode, Failure> {
    let group = group_id(&group)?;
    let hash = id_text::decode::<{ blake3::OUT_LEN }>(&webhook);
    let hash = hash.ok_or_else(|| Failure::invalid(format!("{webhook} is no id of a webhook")))?;
    let revoke = Change::RevokeWebhook(Bytes::copy_from_slice(&hash));
    api.change_bots(group, revoke).await
}

fn webhook(one: IncomingWebhook, path: Option<String>) -> Webhook {
    Webhook {
        id: id_text::encode(&one.hash),
        name: one.name,
        by: user_text(&one.by),
        by_sub: None,
        created_ms: one.created_ms,
        path,
    }
}

impl Api {
    /// Returns the `Creator` to record for a bot or webhook that this application creates now.
    fn creator(&self, application: &Application) -> Creator {
        let (placement, now_ms) = (self.cluster_port.placement(), self.cluster_port.wall_ms());
        let mut keys = placement.state().api_keys.iter();
        match keys.find(|key| key.name == application.name) {
            Some(key) => creator_with_key(key, now_ms),
            // The key was revoked during this request.
            None => Creator {
                key: application.name.clone(),
                ..Creator::default()
            },
        }
    }

    fn describe_bot(&self, record: &BotRecord) -> RegisteredBot {
        let bot = record.bot.clone().unwrap_or_default();
        let commands = bot.commands.into_iter().map(|one| SlashCommand {
            name: one.name,
            hint: one.hint,
        });
        let now_ms = self.cluster_port.wall_ms();
        let checked = check_bot(self.cluster_port.placement().state(), record, now_ms);
        RegisteredBot {
            name: bot.name,
            commands: commands.collect(),
            secret: None,
            paused: checked.err().map(|fault| fault.detail),
        }
    }

    async fn bots(&self, group: GroupId) -> Result<BotsValue, Failure> {
        self.group_value(group).await?;
        let row = self.cluster_port.row_at_home(group, RowKey::Bots).await?;
        Ok(bots_of(row))
    }

    async fn change_bots(&self, group: GroupId, change: Change) -> Result<StatusCode, Failure> {
        let change = command::Op::ChangeBots(ChangeBots {
            user: Bytes::new(),
            change: Some(change),
        });
        self.propose(group, change).await?;
        Ok(StatusCode::NO_CONTENT)
    }
}
