//! `hook add`, `hook ls`, `hook skip` and `hook rm`.

use anyhow::{Context, bail};
use clap::builder::BoolishValueParser;
use clap::{Arg, ArgAction, ArgMatches, Command, value_parser};
use serde_json::json;

use super::output::{json_lines, note, out};
use super::table::{self, Column};
use super::views::text;
use folkmoot_ops::AdminClient;

const HOOKS: &[Column] = &[
    ("hook", "hook"),
    ("URL", "url"),
    ("kinds", "kinds"),
    ("groups", "groups"),
    ("direct chats", "direct_chats"),
    ("made by", "made_by"),
    ("state", "state"),
    ("waiting events", "waiting"),
    ("behind by (s)", "behind_seconds"),
    ("last error", "error"),
];
const STUCK: &[Column] = &[
    ("group", "group"),
    ("seq", "seq"),
    ("attempts", "attempts"),
    ("waiting events", "waiting"),
    ("last error", "error"),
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
                 the group as key; with +tls, such as kafka+tls://, the connection is encrypted.",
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
                    .help("Also the events of direct chats, which only an owner may ask for [default: yes on a node's machine, otherwise no]"),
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
            let answer = api
                .post(&format!("/v1/hooks/{hook}/remove"), &json!({}))
                .await?;
            match api.json {
                true => json_lines(&answer),
                false => out!("removed hook {hook}"),
            }
        }
        _ => bail!("unknown command"),
    }
}

async fn list(api: &AdminClient) -> anyhow::Result<()> {
    let answer = api.get("/v1/hooks").await?;
    if answer["silent_nodes"].as_u64() > Some(0) {
        note!("Not all nodes have answered, so more events may wait: see `folkmoot node ls`");
    }
    if api.json {
        return json_lines(&answer["hooks"]);
    }
    let hooks = answer["hooks"]
        .as_array()
        .context("the response has no list")?;
    table::print(HOOKS, hooks)?;
    for hook in hooks {
        let Some(stuck) = hook["stuck"]
            .as_array()
            .filter(|_| hook["stuck_groups"] != 0)
        else {
            continue;
        };
        let (id, all) = (&hook["hook"], &hook["stuck_groups"]);
        out!("Stuck events of hook {id} ({} of {all}):", stuck.len())?;
        table::print(STUCK, stuck)?;
        note!("The nodes keep trying. `folkmoot hook skip {id} GROUP SEQ` gives one up");
    }
    Ok(())
}

async fn skip(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (hook, group) = (text(args, "hook"), text(args, "group"));
    let body = json!({ "group": group, "seq": args.get_one::<u64>("seq") });
    let answer = api.post(&format!("/v1/hooks/{hook}/skip"), &body).await?;
    match api.json {
        true => json_lines(&answer),
        false => out!("hook {hook} skips event {} of {group}", answer["seq"]),
    }
}

async fn add(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let all = |name| -> Vec<&String> { args.get_many(name).unwrap_or_default().collect() };
    let body = json!({
        "url": text(args, "url"),
        "kinds": all("kind"),
        "groups": all("group"),
        "direct_chats": args.get_one::<bool>("direct_chats"),
    });
    let answer = api.post("/v1/hooks", &body).await?;
    if api.json {
        return json_lines(&answer);
    }
    let hook = &answer["hook"];
    if answer["direct_chats"] == true && !args.contains_id("direct_chats") {
        note!("Hook {hook} also gets direct chats. A hook with `--direct-chats no` does not");
    }
    let Some(secret) = answer["secret"].as_str() else {
        return out!("added hook {hook}");
    };
    out!("{secret}")?;
    note!(
        "This is the secret of hook {hook}, which signs its calls. Keep it: Folkmoot does not show it again"
    );
    Ok(())
}
