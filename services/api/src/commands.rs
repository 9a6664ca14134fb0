//! Calls the bots whose commands members type, and shows their answers.

use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use folkmoot_outgoing::{ANSWER_MAX, Caller, Networks, Reach, SigningKey};
use folkmoot_outgoing::{cloud_event, reqwest};
use folkmoot_ports::ClusterPort;
use folkmoot_ports::bots::{CommandCall, CommandService};
use folkmoot_ports::call_log::{CallLog, LastCalls};
use folkmoot_wire::proto::{Append, BotRecord, IncomingWebhook, Tell, command};
use folkmoot_wire::{Code, Fault, limits};
use serde::Deserialize;
use serde_json::{Value, json};
use tokio::sync::Semaphore;
use tokio::time::timeout;

use crate::attempt::{self, hash_prefix};
use crate::messages::message;
use crate::surrogates::replace_lone_surrogates;

const TOO_LONG: &str = "The answer of the bot is too long.";

/// The service that calls bots for slash commands, and shows their responses.
#[derive(Debug, Clone)]
pub struct Commands {
    caller: Caller,
    permits: Arc<Semaphore>,
    calls: Arc<CallLog<String>>,
}

/// What a bot answers.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Answer {
    text: String,
    /// Only the member who asked sees the text.
    only_me: bool,
}

/// Why a bot has given no answer.
struct BotFailure {
    for_member: String,
    /// The reason for the operator. It may contain addresses, which members must not see.
    for_operator: String,
}

impl From<String> for BotFailure {
    fn from(why: String) -> Self {
        Self {
            for_operator: why.clone(),
            for_member: why,
        }
    }
}

impl Commands {
    /// Creates the service. Its calls may reach public addresses and those in `networks`.
    ///
    /// # Errors
    /// When TLS cannot be set up.
    pub fn new(networks: Networks) -> Result<Self, reqwest::Error> {
        // Longer than the timeout around `answer`, so that that one fires first and the failure is
        // reported as a timeout.
        let wait = limits::COMMAND_WAIT + Duration::from_secs(1);
        Ok(Self {
            caller: Caller::new(Reach::Public(networks), wait)?,
            permits: Arc::new(Semaphore::new(limits::COMMANDS_AT_ONCE)),
            calls: Arc::default(),
        })
    }

    /// Returns the outcomes of this node's latest calls to each bot.
    #[must_use]
    pub fn last_calls(&self) -> Vec<(String, LastCalls)> {
        self.calls.range(..)
    }

    /// Sends a bot one event of the type `folkmoot.test`.
    ///
    /// # Errors
    /// Why the bot has not answered with a success.
    pub async fn test(&self, bot: &BotRecord, now_ms: u64) -> Result<(), String> {
        let id = format!("test-{now_ms}");
        let called = post(&self.caller, bot, &id, ("test", json!({}))).await;
        let called = called.map(drop).map_err(|failure| failure.for_operator);
        let error = called.as_ref().err().map(String::as_str);
        self.calls.note(name_of(bot).to_owned(), now_ms, error);
        called
    }

    /// Checks the URL of a bot.
    pub(crate) fn check(&self, url: &str) -> Result<(), Fault> {
        let checked = self.caller.check(url).map(drop);
        checked.map_err(|why| Fault::new(Code::Invalid, format!("url: {why}")))
    }
}

impl CommandService for Commands {
    fn run(&self, cluster_port: Arc<dyn ClusterPort>, call: CommandCall) -> Result<(), Fault> {
        folkmoot_ports::restored::check_live(cluster_port.placement().state())?;
        let permit = Arc::clone(&self.permits).try_acquire_owned();
        let permit =
            permit.map_err(|_| Fault::from(Code::Busy).retry_after(limits::BUSY_RETRY_MS))?;
        let (caller, calls) = (self.caller.clone(), Arc::clone(&self.calls));
        tokio::spawn(async move {
            let ids = CallIds::of(&call);
            let answered = timeout(limits::COMMAND_WAIT, answer(&caller, &call, &ids)).await;
            let late = || {
                let seconds = limits::COMMAND_WAIT.as_secs();
                let why = format!("The bot did not answer within {seconds} seconds.");
                Err(BotFailure::from(why))
            };
            let answered = answered.unwrap_or_else(|_| late());
            let error = answered.as_ref().err();
            let error = error.map(|failure| failure.for_operator.as_str());
            calls.note(bot(&call).to_owned(), cluster_port.wall_ms(), error);
            let shown = match answered {
                Ok(answer) => show(&*cluster_port, &call, &ids, answer).await,
                Err(failure) => Err(failure.for_member),
            };
            if let Err(why) = shown {
                let text = format!("/{}: {why}", call.command);
                if let Err(fault) = send_notice(&*cluster_port, &call, &ids, text).await {
                    tracing::warn!(%fault, "cannot tell a member that a command failed");
                }
            }
            drop(permit);
        });
        Ok(())
    }
}

/// The hash from which the ids of a bot call and of its response are derived. When a client retries
/// its message, the ids stay the same, so the bot's response appears only once.
struct CallIds(blake3::Hash);

impl CallIds {
    fn of(call: &CommandCall) -> Self {
        let mut hasher = blake3::Hasher::new_derive_key("folkmoot v1 command of a bot");
        hasher.update(call.user.as_bytes());
        hasher.update(&call.device.to_be_bytes());
        hasher.update(&call.client_msg_id.to_bytes());
        Self(hasher.finalize())
    }

    fn notice(&self) -> Bytes {
        Bytes::copy_from_slice(&self.0.as_bytes()[..16])
    }
}

/// Sends a bot an event with this type and data. Returns the body of its answer.
async fn post(
    caller: &Caller,
    bot: &BotRecord,
    id: &str,
    (kind, data): (&str, Value),
) -> Result<Bytes, BotFailure> {
    let unusable = |why: &dyn std::fmt::Display| {
        tracing::warn!(bot = name_of(bot), %why, "cannot call a bot");
        BotFailure {
            for_member: "The bot cannot be reached.".to_owned(),
            for_operator: why.to_string(),
        }
    };
    let url = caller.check(&bot.url).map_err(|why| unusable(&why))?;
    let key = SigningKey::parse(&bot.secret).map_err(|why| unusable(&why))?;
    let body = cloud_event(id, kind, data);
    let answer = caller.signed(&url, &key, id, body.to_string()).await;
    let answer = answer.map_err(|why| unusable(&why))?;
    let status = answer.status();
    if !status.is_success() {
        return Err(format!("The bot answered with an error ({status}).").into());
    }
    Ok(answer.body().await)
}

/// Sends the member's command to the bot, and parses the bot's response.
async fn answer(caller: &Caller, call: &CommandCall, ids: &CallIds) -> Result<Answer, BotFailure> {
    let data = json!({
        "command": call.command,
        "text": call.text,
        "group": call.group.to_string(),
        "thread": (call.thread > 0).then_some(call.thread),
        "user": call.user.to_string(),
        "sub": call.sub,
        "user_name": call.name,
        "name": call.name,
    });
    let id = ids.0.to_hex();
    let body = post(caller, &call.bot, &id, ("command", data)).await?;
    if body.len() >= ANSWER_MAX {
        return Err(TOO_LONG.to_owned().into());
    }
    match body.is_empty() {
        // The bot has nothing to say.
        true => Ok(Answer::default()),
        false => serde_json::from_slice(&replace_lone_surrogates(&body))
            .map_err(|_| BotFailure::from("The answer of the bot is invalid.".to_owned())),
    }
}

/// Posts the bot's response to the group, or shows it only to the member who asked. An error is a
/// text for that member.
async fn show(
    cluster_port: &dyn ClusterPort,
    call: &CommandCall,
    ids: &CallIds,
    answer: Answer,
) -> Result<(), String> {
    if answer.text.trim().is_empty() {
        return Ok(());
    }
    let shown = match answer.only_me {
        true => send_notice(cluster_port, call, ids, answer.text).await,
        false => {
            let append = Append {
                device: hash_prefix(ids.0.as_bytes()),
                client_msg_id: call.client_msg_id.to_bytes(),
                sender_name: bot(call).to_owned(),
                thread: call.thread,
                ..Append::default()
            };
            let message = message(append, &answer.text);
            attempt::post(
                cluster_port,
                call.moderation.as_ref(),
                call.group,
                message,
                IncomingWebhook::default(),
            )
            .await
        }
    };
    match shown {
        // The bot answered a repeated command with another text.
        Err(fault) if fault.code == Code::Conflict => Ok(()),
        Err(fault) if fault.code == Code::TooLarge => Err(TOO_LONG.to_owned()),
        Err(fault) => Err(format!("The answer of the bot cannot be shown: {fault}")),
        Ok(()) => Ok(()),
    }
}

/// Sends a private notice to the member who asked.
async fn send_notice(
    cluster_port: &dyn ClusterPort,
    call: &CommandCall,
    ids: &CallIds,
    text: String,
) -> Result<(), Fault> {
    let propose = |text| {
        let notice = command::Op::Tell(Tell {
            user: call.user.to_bytes(),
            id: ids.notice(),
            text,
            bot: bot(call).to_owned(),
            ..Tell::default()
        });
        cluster_port.propose(call.group, notice)
    };
    let outcome = match propose(text.clone()).await {
        // Truncate the text, because the bot cannot be asked for a shorter one.
        Err(fault) if fault.code == Code::TooLarge => {
            let room = limits::NOTICE_MAX.saturating_sub(bot(call).len());
            propose(shorten(text, room)).await
        }
        outcome => outcome,
    };
    outcome.map(drop)
}

/// Truncates a text that has more than `most` bytes, and ends it with an ellipsis.
fn shorten(mut text: String, most: usize) -> String {
    if text.len() > most {
        text.truncate(text.floor_char_boundary(most.saturating_sub('…'.len_utf8())));
        text.push('…');
    }
    text
}

fn bot(call: &CommandCall) -> &str {
    name_of(&call.bot)
}

fn name_of(record: &BotRecord) -> &str {
    record.bot.as_ref().map_or("", |bot| &bot.name)
}

#[cfg(test)]
mod tests;
