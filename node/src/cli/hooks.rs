//! `hook add`, `hook ls`, `hook skip` and `hook rm`.

use anyhow::{Context, bail};
use clap::builder::BoolishValueParser;
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::connections::{
    AddedHook, EventToSkip, HookList, HookStatus, NewHook, RemovedHook, SkippedEvent, StuckDelivery,
};

const HOOKS: &[Column<HookStatus>] = &[
    ("hook", |row| table::text(&row.hook)),
    ("URL", |row| table::text(&row.url)),
    ("kinds", |row| table::text(&row.kinds)),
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

pub(super) fn commands(hook: Command) -> Command {
    let several = |name: &'static str, value: &'static str, help: &'static str| {
        let arg = Arg::new(name).long(name).value_name(value);
        arg.action(ArgAction::Append).help(help)
    };
    hook.subcommand(
        Command::new("add")
            .about("Send the events of groups to another system")
            .long_about(
                "Send the events of groups to another system: new messages, edits, recalls, changes of \
                 members and others. Each event is a CloudEvent in JSON. The events of a group arrive in \
                 order, and at least once; a repetition has the same id. To an https:// or http:// URL, \
                 each event is a signed call (Standard Webhooks); the command prints the secret once. \
                 Answer 2xx within 10 seconds, otherwise the call is repeated; 410 switches the hook off. \
                 nats://HOST/SUBJECT publishes in JetStream, and kafka://HOST/TOPIC writes records with \
                 the group as key; with +tls, such as kafka+tls://, the connection is encrypted. \
                 USER:PASSWORD@ logs in; for SCRAM, end the URL with ?mechanism=scram-sha-512 or \
                 ?mechanism=scram-sha-256.",
            )
            .arg(Arg::new("url").required(true).help("Address of the other system"))
            .arg(several(
                "kind",
                "KIND",
                "Only events of this kind, such as `message` or `joined`; can be repeated [default: all]",
            ))
            .arg(several(
                "group",
                "GROUP",
                "Only events of the group with this id; can be repeated [default: all]",
            ))
            .arg(
                Arg::new("direct_chats")
                    .long("direct-chats")
                    .value_name("yes|no")
                    .value_parser(BoolishValueParser::new())
                    .hide_possible_values(true)
                    .conflicts_with("group")
                    .help("Also the events of direct chats, which only an owner may ask for [default: no]"),
            ),
    )
    .subcommand(
        Command::new("skip")
            .about("Give up a stuck event, so that the later events of its group follow")
            .arg(Arg::new("hook").required(true).help("Number of the hook"))
            .arg(Arg::new("group").required(true).help("Id of the group, as in `hook ls`"))
            .arg(
                Arg::new("seq")
                    .required(true)
                    .value_parser(value_parser!(u64))
                    .help("Number of the event in its group, as in `hook ls`"),
            ),
    )
    .subcommand(
        Command::new("rm")
            .about("Remove a hook")
            .arg(Arg::new("hook").required(true).help("Number of the hook")),
    )
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", _)) => list(api).await,
        Some(("skip", args)) => skip(api, args).await,
        Some(("add", args)) => add(api, args).await,
        Some(("rm", args)) => {
            let hook = text(args, "hook");
            let path = format!("/v1/hooks/{hook}/remove");
            let reply = api.submit::<RemovedHook>(&path, &()).await?;
            match api.json {
                true => json_lines(&reply.json),
                false => out!("removed hook {hook}"),
            }
        }
        _ => bail!("unknown command"),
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

async fn skip(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (hook, group) = (text(args, "hook"), text(args, "group"));
    let event = EventToSkip {
        group: group.to_owned(),
        seq: *args.get_one::<u64>("seq").context("a seq")?,
    };
    let path = format!("/v1/hooks/{hook}/skip");
    let reply = api.submit::<SkippedEvent>(&path, &event).await?;
    match api.json {
        true => json_lines(&reply.json),
        false => out!("hook {hook} skips event {} of {group}", reply.body.seq),
    }
}

async fn add(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let all = |name| args.get_many::<String>(name).unwrap_or_default().cloned();
    let request = NewHook {
        url: text(args, "url").to_owned(),
        kinds: all("kind").collect(),
        groups: all("group").collect(),
        direct_chats: args.get_one::<bool>("direct_chats").copied(),
    };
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
