//! `hook add`, `hook ls`, `hook skip` and `hook rm`.

use clap::Subcommand;

use super::output::{json_lines, json_or_text, note, out};
use super::table::{self, Column};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::connections::{
    AddedHook, EventToSkip, HookList, HookStatus, NewHook, RemovedHook, SkippedEvent, StuckDelivery,
};

const HOOKS: &[Column<HookStatus>] = &[
    ("hook", |row| table::text(&row.hook)),
    ("URL", |row| table::text(&row.url)),
    ("kinds", |row| table::text(&row.kinds)),
    ("unread after (s)", |row| {
        table::text(&row.unread_after_seconds)
    }),
    ("small group", |row| table::text(&row.small_group)),
    ("groups", |row| table::text(&row.groups)),
    ("direct chats", |row| table::text(&row.direct_chats)),
    ("made by", |row| table::text(&row.made_by)),
    ("state", |row| table::text(&row.state)),
    ("waiting events", |row| table::text(&row.waiting)),
    ("behind by (s)", |row| table::text(&row.behind_seconds)),
    ("last error", |row| table::text(&row.error)),
];
const STUCK: &[Column<StuckDelivery>] = &[
    ("group", |row| table::text(&row.group)),
    ("seq", |row| table::text(&row.seq)),
    ("attempts", |row| table::text(&row.attempts)),
    ("waiting events", |row| table::text(&row.waiting)),
    ("last error", |row| table::text(&row.error)),
];

/// Other systems that receive the events of groups
#[derive(Subcommand)]
pub(super) enum Action {
    /// List all hooks
    Ls,
    /// Send the events of groups to another system
    #[command(
        long_about = "Send the events of groups to another system: new messages, edits, recalls, \
        changes of members and others. Events about reads, reactions, blocks, changed users and \
        unread messages are sent only if --kind selects them. Each event is a CloudEvent in JSON. \
        The events of a group arrive in order, and at least once; a repeated event has the same \
        id. To an https:// or http:// URL, each event is sent as a signed request (Standard \
        Webhooks); the command prints the secret once. Answer 2xx within 10 seconds, otherwise the \
        request is repeated; 410 switches the hook off. nats://HOST/SUBJECT publishes in \
        JetStream, and kafka://HOST/TOPIC writes records with the group as key; with +tls, such as \
        kafka+tls://, the connection is encrypted. To log in, put USER:PASSWORD@ before the host; \
        for SCRAM, end the URL with ?mechanism=scram-sha-512 or ?mechanism=scram-sha-256."
    )]
    Add(NewHook),
    /// Skip a stuck event, so that the later events of its group can be delivered
    #[group(skip)]
    Skip {
        /// Number of the hook
        #[arg(value_name = None)]
        hook: String,
        /// Id of the group, as in `hook ls`
        #[arg(value_name = None)]
        group: String,
        /// Number of the event in its group, as in `hook ls`
        #[arg(value_name = None)]
        seq: u64,
    },
    /// Remove a hook
    #[group(skip)]
    Rm {
        /// Number of the hook
        #[arg(value_name = None)]
        hook: String,
    },
}

pub(super) async fn run(api: &AdminClient, action: Action) -> anyhow::Result<()> {
    match action {
        Action::Ls => list(api).await,
        Action::Add(request) => add(api, request).await,
        Action::Skip { hook, group, seq } => skip(api, &hook, &EventToSkip { group, seq }).await,
        Action::Rm { hook } => {
            let path = format!("/v1/hooks/{hook}/remove");
            let reply = api.submit::<RemovedHook>(&path, &()).await?;
            let line = format!("removed hook {hook}");
            json_or_text(api.json, &reply.json, &line)
        }
    }
}

async fn list(api: &AdminClient) -> anyhow::Result<()> {
    let reply = api.read::<HookList>("/v1/hooks", &[]).await?;
    if reply.body.silent_nodes > 0 {
        note!("Not all nodes have answered, so more events may wait: see `folkmoot node ls`");
    }
    if api.json {
        return json_lines(&reply.json["hooks"]);
    }
    let hooks = reply.body.hooks;
    table::print(HOOKS, &hooks)?;
    for hook in hooks.iter().filter(|hook| hook.stuck_groups > 0) {
        let (id, stuck, all) = (hook.hook, &hook.stuck, hook.stuck_groups);
        out!("Stuck events of hook {id} ({} of {all}):", stuck.len())?;
        table::print(STUCK, stuck)?;
        note!("The nodes keep trying. `folkmoot hook skip {id} GROUP SEQ` gives one up");
    }
    Ok(())
}

async fn skip(api: &AdminClient, hook: &str, event: &EventToSkip) -> anyhow::Result<()> {
    let group = &event.group;
    let path = format!("/v1/hooks/{hook}/skip");
    let reply = api.submit::<SkippedEvent>(&path, event).await?;
    let line = format!("hook {hook} skips event {} of {group}", reply.body.seq);
    json_or_text(api.json, &reply.json, &line)
}

async fn add(api: &AdminClient, request: NewHook) -> anyhow::Result<()> {
    let reply = api.submit::<AddedHook>("/v1/hooks", &request).await?;
    if api.json {
        return json_lines(&reply.json);
    }
    let hook = reply.body.hook;
    let Some(secret) = reply.body.secret else {
        return out!("added hook {hook}");
    };
    out!("{secret}")?;
    note!(
        "This is the secret of hook {hook}, which signs its calls. Keep it: Folkmoot does not show it again"
    );
    Ok(())
}
