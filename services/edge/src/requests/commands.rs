//! Slash commands: messages that begin with a slash and a command's name go to a bot instead of the
//! group.

use std::sync::Arc;

use folkmoot_chat::{may_post, must_wait};
use folkmoot_ports::bots::{CommandCall, bots_of, check_bot, serving};
use folkmoot_ports::member_at_home;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{BotRecord, GetMessages, Role, Send, Sent, row};
use folkmoot_wire::row::RowKey;
use folkmoot_wire::{ClientMsgId, Code, Fault, GroupId};

use super::arguments::invalid;
use crate::session::{PendingRequest, Session};

/// A command that a bot of the group knows.
pub(super) struct Command {
    group: GroupId,
    bot: BotRecord,
    name: String,
    /// The rest of the message after the command's name.
    text: String,
}

/// Finds the command and its bot for `line`, a message without its leading slash. Returns `None`
/// for an ordinary message.
pub(super) async fn find(session: &Session, group: GroupId, line: &str) -> Option<Command> {
    session.core.options.commands.as_ref()?;
    let (name, text) = line.split_once(char::is_whitespace).unwrap_or((line, ""));
    let name = name.to_lowercase();
    let knows = |record: &&BotRecord| {
        let mut commands = record.bot.iter().flat_map(|bot| &bot.commands);
        commands.any(|command| command.name == name)
    };
    let cluster_port = session.port();
    let placement = cluster_port.placement();
    // Most messages with a slash return here, without a read of the group's rows.
    placement.state().bots.iter().find(knows)?;
    let row = cluster_port.row(group, RowKey::Bots).await.ok()?;
    let value = bots_of(row);
    let bot = serving(&value, placement.state()).find(knows)?.clone();
    Some(Command {
        group,
        bot,
        text: text.trim().to_owned(),
        name,
    })
}

/// Runs a command, if the user may write in the group. The client learns only that it runs: the
/// answer of the bot comes as a message or as a private notice.
pub(super) fn run(session: &Arc<Session>, request: PendingRequest, send: &Send, command: Command) {
    let (thread, id) = (send.thread, ClientMsgId::from_slice(&send.client_msg_id));
    let me = Arc::clone(session);
    session.spawn(async move {
        let id = id.map_err(|error| invalid(error.to_string()));
        let started = start(&me, command, thread, id).await;
        let reply = started.map(|()| Body::Sent(Sent::default()));
        request.reply_first(reply).await;
    });
}

/// Checks that the user may post and that the bot may act, and hands the command to the bot.
async fn start(
    session: &Session,
    command: Command,
    thread: u64,
    client_msg_id: Result<ClientMsgId, Fault>,
) -> Result<(), Fault> {
    let nick = may_write(session, command.group, thread).await?;
    let cluster_port = session.port();
    let now_ms = cluster_port.wall_ms();
    check_bot(cluster_port.placement().state(), &command.bot, now_ms)?;
    let call = CommandCall {
        bot: command.bot,
        moderation: session.core.options.moderation.clone(),
        command: command.name,
        text: command.text,
        group: command.group,
        thread,
        user: session.user,
        sub: session.subject.clone(),
        name: match nick.is_empty() {
            true => session.recipient.name.lock().clone(),
            false => nick,
        },
        device: session.device.0,
        client_msg_id: client_msg_id?,
    };
    let service = session.core.options.commands.as_ref();
    let service = service.ok_or(Code::UnknownRequest)?;
    service.run(Arc::clone(&session.core.cluster_port), call)
}

/// Checks that the user may post in the group, with the rows at the group's home. Returns the
/// user's nick.
async fn may_write(session: &Session, group: GroupId, thread: u64) -> Result<String, Fault> {
    let cluster_port = session.port();
    let (member, value) = futures_util::try_join!(
        member_at_home(cluster_port, group, session.user),
        cluster_port.row_at_home(group, RowKey::Group),
    )?;
    let Some(row::Value::Group(value)) = value.and_then(|row| row.value) else {
        // The member row exists, so the voter that answered just lacks the group's row.
        return Err(Code::NotHere.into());
    };
    let authority = member.authority.unwrap_or_default();
    let now = cluster_port.wall_ms();
    let (role, until) = (authority.role, authority.silenced_until_ms());
    if value.dissolved {
        return Err(Code::Dissolved.into());
    }
    let may = may_post(&value, role, false)
        || has_thread(session, group, thread, authority.visible_from).await?;
    if role < Role::Member as i32 || !may || value.frozen {
        let detail = "you cannot write here, so you cannot use commands";
        return Err(Fault::new(Code::Forbidden, detail));
    }
    if until > now {
        return Err(Fault::from(Code::Muted).retry_after(until - now));
    }
    match must_wait(&value, &authority, now) {
        Some(wait) => Err(Fault::from(Code::SlowMode).retry_after(wait)),
        None => Ok(member.self_.unwrap_or_default().nick),
    }
}

/// Whether a member who sees the entries from `visible_from` on can reply in a thread under the
/// entry `root`.
async fn has_thread(
    session: &Session,
    group: GroupId,
    root: u64,
    visible_from: u64,
) -> Result<bool, Fault> {
    let wanted = GetMessages {
        seqs: vec![root],
        ..GetMessages::default()
    };
    let found = session.port().messages(group, wanted, visible_from);
    let found = found.await?;
    let root = found.entries.first().map(|entry| entry.decode_header());
    Ok(matches!(root, Some(Ok(root)) if root.can_begin_thread()))
}
