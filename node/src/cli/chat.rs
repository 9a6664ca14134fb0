//! `chat`: a simple client for the terminal.

mod input;

use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Mutex;
use std::time::Duration;

use anyhow::{Context, anyhow, bail};
use clap::Args;
use folkmoot_client::proto::{Kind, RenameBody};
use folkmoot_client::{Client, Entry, Event, Group, Receipt, SendOptions, Start};
use futures_util::stream::{FuturesUnordered, StreamExt};
use prost::Message;
use serde_json::json;
use tokio::time::timeout;

use super::groups;
use super::output::{json_line, note, out, printable};
use folkmoot_ops::api::status::{ClientTokenRequest, NewClientToken, NodeStatus};
use folkmoot_ops::{AdminClient, find_group};
use input::Input;

/// Maximum number of unacknowledged messages. Further input has to wait.
const UNANSWERED_MAX: usize = 64;
/// After this time without a response, the command tells the user that it is waiting.
const WAITING_NOTICE_AFTER: Duration = Duration::from_secs(5);

/// Chat in a group; /me ACTION describes an action, /nick NICK changes your nick, /quit
/// ends
#[derive(Args)]
#[group(skip)]
#[command(
    long_about = "Chat in a group. `/me ACTION` describes an action, `/nick NICK` changes your \
        nick, and `/quit` or the end of the input ends the command. Other lines that begin with a \
        slash run bot commands. `//text` sends `/text`, which becomes a plain message unless a bot \
        has that command. Before `chat` exits, it waits until all messages are sent and shown. It \
        fails if a message was refused."
)]
pub(super) struct Flags {
    #[arg(value_name = None, help = groups::NAME_HELP)]
    group: String,
    /// User to chat as [default: $USER]
    #[arg(long, value_name = "SUBJECT")]
    user: Option<String>,
    /// Nick in the group [default: the value of --user]
    #[arg(long, value_name = None)]
    nick: Option<String>,
    /// Number of earlier entries to show
    #[arg(long, value_name = "N", default_value = "20")]
    recent: u64,
}

pub(super) async fn run(api: &AdminClient, flags: Flags) -> anyhow::Result<()> {
    if api.origin().is_some() {
        bail!("`folkmoot chat` needs the admin port of a node: run it on the node's machine");
    }
    let user = flags
        .user
        .or_else(|| std::env::var("USER").ok().filter(|user| !user.is_empty()))
        .unwrap_or_else(|| "someone".to_owned());
    let nick = flags.nick.unwrap_or_else(|| user.clone());
    let id = noting_delay(find_group(api, &flags.group)).await?;

    let client = noting_delay(connect(api, &user)).await?;
    let group = client.group(id);
    noting_delay(group.join(nick.as_str()))
        .await
        .context("cannot join the group")?;
    let mut chat = Chat {
        json: api.json,
        group,
        nick,
        unanswered: FuturesUnordered::new(),
        not_sent: 0,
        shown: 0,
        to_show: 0,
    };
    chat.run(&client, Start::Recent(flags.recent)).await?;
    client.close().await;
    match chat.not_sent {
        0 => Ok(()),
        1 => bail!("one message was not sent"),
        count => bail!("{count} messages were not sent"),
    }
}

/// Awaits `work`, and prints a note if it takes longer than `WAITING_NOTICE_AFTER`.
async fn noting_delay<T>(work: impl Future<Output = T>) -> T {
    let mut work = pin!(work);
    if let Ok(done) = timeout(WAITING_NOTICE_AFTER, &mut work).await {
        return done;
    }
    note!("! waiting for the cluster: `folkmoot status` says what it lacks");
    work.await
}

struct Chat {
    json: bool,
    group: Group,
    nick: String,
    /// The submitted messages that are neither confirmed nor refused yet.
    unanswered: FuturesUnordered<Receipt>,
    not_sent: usize,
    /// The seq of the last entry that was shown.
    shown: u64,
    /// The chat continues until the entries up to this seq are shown, even if the input has ended.
    to_show: u64,
}

impl Chat {
    /// Chats until the input has ended, and everything is sent and shown.
    async fn run(&mut self, client: &Client, start: Start) -> anyhow::Result<()> {
        let mut events = client.events();
        let mut entries = noting_delay(self.group.entries_from(start)).await?;
        if start != Start::Recent(0) {
            // This group is active already, so this only returns its state.
            let active = self.group.activate().await?;
            let last = active.head.map_or(0, |head| head.seq);
            // A new member may see only later entries.
            self.to_show = if last < active.visible_from { 0 } else { last };
        }
        let mut lines = input::lines();
        let mut has_input = true;
        while has_input || !self.unanswered.is_empty() || self.shown < self.to_show {
            tokio::select! {
                biased;
                entry = entries.next() => match entry {
                    Some(entry) => {
                        show(self.json, &entry)?;
                        self.shown = entry.seq();
                    }
                    None => return Err(self.ended().await),
                },
                Some(answer) = noting_delay(self.unanswered.next()) => match answer {
                    Ok(sent) => self.to_show = self.to_show.max(sent.seq),
                    Err(error) => self.refuse(&error.to_string()),
                },
                event = events.next() => match event {
                    Some(Event::Disconnected { reason, .. }) => {
                        note!("! not connected: {}", printable(&reason.to_string()));
                    }
                    Some(Event::HistoryGone { to, .. }) => self.shown = self.shown.max(to),
                    Some(_) => {}
                    None => return Err(self.ended().await),
                },
                line = lines.recv(), if has_input && self.unanswered.len() < UNANSWERED_MAX => {
                    has_input = match line {
                        Some(input) => self.handle(input).await?,
                        None => false,
                    };
                }
            }
        }
        Ok(())
    }

    /// Handles a line of the input. Returns false if it is the last one.
    async fn handle(&mut self, input: Input) -> anyhow::Result<bool> {
        let message = match input {
            Input::Quit => return Ok(false),
            Input::Nothing => return Ok(true),
            Input::Unusable(why) => {
                self.refuse(&why);
                return Ok(true);
            }
            Input::Say(text) => SendOptions::text(text),
            Input::BotCommand(line) if self.is_bot_command(&line).await? => SendOptions::text(line),
            Input::BotCommand(_) => {
                self.refuse(input::HELP);
                return Ok(true);
            }
            Input::Act(text) => SendOptions {
                kind: Kind::Action,
                ..SendOptions::text(text)
            },
            Input::Nick(to) => {
                let from = std::mem::replace(&mut self.nick, to.clone());
                let body = RenameBody { from, to };
                SendOptions {
                    kind: Kind::Rename,
                    body: Some(body.encode_to_vec().into()),
                    ..SendOptions::default()
                }
            }
        };
        self.unanswered.push(self.group.submit(message).await?);
        Ok(true)
    }

    /// Whether a bot of the group knows the command in a line that begins with a slash.
    async fn is_bot_command(&self, line: &str) -> anyhow::Result<bool> {
        let name = input::command_name(line);
        let commands = self.group.commands().await;
        let commands = commands.context("cannot read the commands of the group's bots")?;
        Ok(commands.iter().any(|command| command.name == name))
    }

    fn refuse(&mut self, why: &str) {
        self.not_sent += 1;
        note!("! not sent: {}", printable(why));
    }

    /// Why there are no more entries.
    async fn ended(&self) -> anyhow::Error {
        match self.group.info().await {
            Ok(_) => anyhow!("the group is no longer readable"),
            Err(error) => anyhow!(error).context("the group is no longer readable"),
        }
    }
}

async fn connect(api: &AdminClient, user: &str) -> anyhow::Result<Client> {
    let status: NodeStatus = api.read("/v1/status", &[]).await?.body;
    // The first token is fetched here, so that a refusal is reported at once.
    let first = Mutex::new(Some(token(api, user).await?));
    let (again, user) = (api.clone(), user.to_owned());
    let provide = move || {
        let first = first.lock().ok().and_then(|mut first| first.take());
        let (api, user) = (again.clone(), user.clone());
        async move {
            match first {
                Some(token) => Ok(token),
                None => token(&api, &user)
                    .await
                    .map_err(|error| format!("{error:#}")),
            }
        }
    };
    let client = Client::builder()
        .edge(reachable(status.listen))
        .trust_fingerprint(&status.certificate)
        .token_with(provide)
        .name("folkmoot-chat")
        .connect()
        .await?;
    Ok(client)
}

/// A new token from the node.
async fn token(api: &AdminClient, user: &str) -> anyhow::Result<String> {
    let request = ClientTokenRequest {
        subject: Some(user.to_owned()),
        watch: None,
        seconds: None,
    };
    let reply = api.submit::<NewClientToken>("/v1/client-token", &request);
    Ok(reply.await?.body.token)
}

/// Replaces a wildcard listen address with loopback, so that a client on this machine can connect
/// to it.
fn reachable(listen: String) -> String {
    match listen.parse::<SocketAddr>() {
        Ok(addr) if addr.ip().is_unspecified() => format!("127.0.0.1:{}", addr.port()),
        _ => listen,
    }
}

fn show(json: bool, entry: &Entry) -> anyhow::Result<()> {
    let nick = printable(entry.nick());
    let text = printable(&entry.text().unwrap_or_default());
    if json {
        let kind = folkmoot_ops::entry_line::kind_name(entry.kind());
        let line =
            json!({ "seq": entry.seq(), "kind": kind, "nick": entry.nick(), "body": entry.text() });
        return json_line(&line);
    }
    let said = match entry.kind() {
        Kind::Message if entry.erased => format!("<{nick}> (withdrawn)"),
        Kind::Message => format!("<{nick}> {text}"),
        Kind::Action => format!("* {nick} {text}"),
        Kind::Notice => format!("=== {text}"),
        Kind::Join => format!("=== {nick} has joined"),
        Kind::Leave => format!("=== {nick} has left"),
        Kind::Rename => {
            let to = RenameBody::decode(entry.body.clone())
                .unwrap_or_default()
                .to;
            format!("=== {nick} is now known as {}", printable(&to))
        }
        kind => format!(
            "=== {} by {nick}",
            folkmoot_ops::entry_line::kind_name(kind)
        ),
    };
    out!("{:>6}  {said}", entry.seq())
}
