//! `adopt`, and what other commands print about paused and adopted credentials.

use clap::{Arg, ArgAction, ArgGroup, ArgMatches, Command, value_parser};
use folkmoot_ops::AdminClient;
use folkmoot_ops::api::keys::{Adoption, CredentialNames};

use super::output::{json_lines, out, printable};

pub(super) fn command() -> Command {
    let several = |name: &'static str, value: &'static str, help: &'static str| {
        let arg = Arg::new(name).long(name).value_name(value);
        arg.action(ArgAction::Append).help(help)
    };
    let all_paused = Arg::new("all_paused")
        .long("all-paused")
        .action(ArgAction::SetTrue)
        .help("Everything that is paused; `folkmoot doctor` lists it");
    let check = Arg::new("check")
        .long("check")
        .action(ArgAction::SetTrue)
        .help("The moderation check");
    let wanted = ArgGroup::new("wanted").args(["key", "hook", "bot", "check", "all_paused"]);
    Command::new("adopt")
        .about("Become the creator of keys, hooks and bots, so that paused ones work again")
        .long_about(
            "Become the creator of keys, hooks and bots. They work only while their creator could create \
             them, and are paused otherwise. Adopting changes no secret and no URL: replace what the \
             former creator may still know or control.",
        )
        .arg_required_else_help(true)
        .args([
            several("key", "NAME", "A key; can be repeated"),
            several("hook", "NUMBER", "A hook; can be repeated").value_parser(value_parser!(u32)),
            several("bot", "NAME", "A bot; can be repeated"),
            check,
            all_paused,
        ])
        .group(wanted.multiple(true).required(true))
}

/// The flag `--adopt` of the commands that end a person's rights.
pub(super) fn flag() -> Arg {
    Arg::new("adopt")
        .long("adopt")
        .action(ArgAction::SetTrue)
        .help("Adopt the keys, hooks and bots that would pause. The person may still know their secrets")
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let names = |name| args.get_many::<String>(name).unwrap_or_default().cloned();
    let hooks = args.get_many::<u32>("hook").unwrap_or_default();
    let request = Adoption {
        keys: names("key").collect(),
        hooks: hooks.copied().collect(),
        bots: names("bot").collect(),
        check: args.get_flag("check"),
        all_paused: args.get_flag("all_paused"),
    };
    let reply = api
        .submit::<CredentialNames>("/v1/credentials/adopt", &request)
        .await?;
    if api.json {
        return json_lines(&reply.json);
    }
    if reply.body.is_empty() {
        return out!("nothing is paused");
    }
    print_adopted(Some(&reply.body))
}

pub(super) fn print_adopted(names: Option<&CredentialNames>) -> anyhow::Result<()> {
    print("adopted", names)?;
    match names.and_then(advice) {
        Some(advice) => out!("{advice}"),
        None => Ok(()),
    }
}

/// What is left to do after the adoption of these credentials.
fn advice(adopted: &CredentialNames) -> Option<&'static str> {
    (!adopted.keys.is_empty()).then_some(
        "The former creator may still know the secret of each adopted key. Replace these keys, and the incoming webhooks that they have created.",
    )
}

pub(super) fn print_paused(names: Option<&CredentialNames>) -> anyhow::Result<()> {
    print("paused until an owner runs `folkmoot adopt`", names)
}

fn print(title: &str, names: Option<&CredentialNames>) -> anyhow::Result<()> {
    match names.filter(|names| !names.is_empty()) {
        Some(names) => out!("{title}: {}", printable(&names.to_string())),
        None => Ok(()),
    }
}

#[cfg(test)]
mod tests {
    use super::{CredentialNames, advice};

    #[test]
    fn an_adopted_key_should_be_replaced() {
        let mut adopted = CredentialNames {
            keys: Vec::new(),
            hooks: vec![1],
            bots: Vec::new(),
            check: false,
        };
        assert_eq!(advice(&adopted), None);
        adopted.keys.push("shop".to_owned());
        assert!(advice(&adopted).is_some_and(|text| text.contains("Replace")));
    }
}
