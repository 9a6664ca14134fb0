//! Webhooks that post into groups, and bots that answer commands.

use std::fmt::Debug;
use std::sync::Arc;

use bytes::Bytes;
use folkmoot_replication::meta::creators::Credential;
pub use folkmoot_replication::meta::creators::{creator_with_key, is_webhook_paused};
pub use folkmoot_replication::meta::{OLD_WEBHOOK_REFUSED, has_refused_old_webhook};
use folkmoot_wire::limits::SECRET_LEN;
use folkmoot_wire::proto::{BotRecord, BotsValue, MetaState, Row};
use folkmoot_wire::{ClientMsgId, Fault, GroupId, UserId, id_text};

use crate::ClusterPort;

/// A command of a member for a bot.
#[derive(Debug, Clone)]
pub struct CommandCall {
    pub bot: BotRecord,
    /// The moderation service that checks the bot's answer.
    pub moderation: Option<Arc<dyn crate::moderation::ModerationService>>,
    /// The name of the command.
    pub command: String,
    /// What the member wrote after the name.
    pub text: String,
    pub group: GroupId,
    /// The first message of the thread in which the member wrote; 0: none.
    pub thread: u64,
    pub user: UserId,
    /// The id of the member in the application.
    pub sub: String,
    /// The name of the member in the group.
    pub name: String,
    /// The id of the member's device. Together with `client_msg_id`, it identifies the member's
    /// message.
    pub device: u64,
    pub client_msg_id: ClientMsgId,
}

/// Runs the commands of bots.
pub trait CommandService: Debug + Send + Sync + 'static {
    /// Calls a bot, and shows its answer in the group or only to the member. Does not wait.
    ///
    /// # Errors
    /// `busy` when this node runs too many commands.
    fn run(&self, cluster_port: Arc<dyn ClusterPort>, call: CommandCall) -> Result<(), Fault>;
}

/// The webhooks and bots in this row.
#[must_use]
pub fn bots_of(row: Option<Row>) -> BotsValue {
    row.and_then(Row::content).unwrap_or_default()
}

/// The bots that are added to a group, without those that no longer exist in the cluster.
pub fn serving<'a>(
    group: &'a BotsValue,
    state: &'a MetaState,
) -> impl Iterator<Item = &'a BotRecord> {
    let names = group.bots.iter();
    names.filter_map(move |name| bot_named(state, name))
}

/// The bot with this name.
#[must_use]
pub fn bot_named<'a>(state: &'a MetaState, name: &str) -> Option<&'a BotRecord> {
    let is_named = |one: &&BotRecord| one.bot.as_ref().is_some_and(|bot| bot.name == name);
    state.bots.iter().find(is_named)
}

/// Checks that a bot may get commands.
///
/// # Errors
/// `forbidden` while it is paused.
pub fn check_bot(state: &MetaState, bot: &BotRecord, now_ms: u64) -> Result<(), Fault> {
    Credential::Bot(bot).check(state, now_ms)
}

/// The hash of a webhook's secret, which the group stores. The secret is random, so the hash cannot
/// be reversed by brute force.
#[must_use]
pub fn webhook_hash(secret: &[u8]) -> Bytes {
    let hash = blake3::derive_key("folkmoot v1 incoming webhook", secret);
    Bytes::copy_from_slice(&hash)
}

/// The path of a webhook's URL.
#[must_use]
pub fn webhook_path(group: GroupId, secret: &[u8]) -> String {
    format!("/v1/in/{group}.{}", id_text::encode(secret))
}

/// The group and the hash of the secret in the last part of a webhook's path.
#[must_use]
pub fn parse_webhook_path(text: &str) -> Option<(GroupId, Bytes)> {
    let (group, secret) = text.split_once('.')?;
    let secret = id_text::decode::<SECRET_LEN>(secret)?;
    Some((group.parse().ok()?, webhook_hash(&secret)))
}
