//! `user ls`, `user show`, `user disable`, `user enable`, `user email` and `user kind`.

use std::time::Duration;

use anyhow::{Context, bail};
use clap::{Arg, ArgMatches, Command};
use folkmoot_backup::calendar::second;
use folkmoot_ops::AdminClient;
use folkmoot_wire::duration::rounded;
use serde_json::{Value, json};

use super::output::{json_lines, out};
use super::table::{self, Column};
use super::views::{self, text};
use super::{erase, export, retention};

const PEOPLE: &[Column] = &[
    ("id", "id"),
    ("name", "name"),
    ("sign-in name", "sign_in_name"),
    ("e-mail", "email"),
    ("role", "role"),
    ("kind", "kind"),
    ("access ends", "ends"),
    ("disabled", "disabled"),
    ("region", "region"),
];

const IDENTITIES: &[Column] = &[
    ("provider", "provider"),
    ("name there", "name"),
    ("user name", "user_name"),
    ("e-mail", "email"),
    ("sub", "sub"),
    ("removed", "removed"),
];

const DEVICES: &[Column] = &[("device", "device"), ("provider", "provider")];

pub(super) fn command() -> Command {
    let change = |name: &'static str, about: &'static str| {
        let reason = Arg::new("reason")
            .long("reason")
            .help("Why, for the audit log");
        Command::new(name)
            .about(about)
            .args([views::person(), reason])
    };
    let search = Arg::new("search")
        .help("A part of a name, user name, e-mail address, `sub` or id [default: everybody]");
    Command::new("user")
        .about("People")
        .subcommand_required(true)
        .subcommands([
            Command::new("ls")
                .about("List or search people")
                .arg(search),
            Command::new("show")
                .about("Show a person, who they are at providers, and their devices")
                .arg(views::person()),
            change("disable", "End all access of a person. Their messages stay"),
            change("enable", "Let a disabled person sign in again"),
            Command::new("email")
                .about("Change the e-mail address of an account")
                .arg(views::person())
                .arg(Arg::new("address").required(true).help("'' removes it")),
            Command::new("kind")
                .about("Set the kind of a person, such as guest, and when their access ends")
                .arg(views::person())
                .arg(
                    Arg::new("kind")
                        .required(true)
                        .help("One of `folkmoot kind ls`; '' for the default kind"),
                )
                .arg(
                    Arg::new("for")
                        .long("for")
                        .value_name("TIME")
                        .value_parser(retention::seconds_or_off)
                        .help("The access ends after this time, such as 30d [default: never]"),
                ),
            export::user_command(),
            erase::sweep_command(),
            erase::erase_command(),
        ])
}

pub(super) async fn run(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    match args.subcommand() {
        Some(("ls", args)) => list(api, text(args, "search")).await,
        Some(("show", args)) => show(api, args).await,
        Some(("disable", args)) => set_disabled(api, args, true).await,
        Some(("enable", args)) => set_disabled(api, args, false).await,
        Some(("email", args)) => set_email(api, args).await,
        Some(("kind", args)) => set_kind(api, args).await,
        Some(("export", args)) => export::user(api, args).await,
        Some(("sweep", args)) => erase::sweep(api, args).await,
        Some(("erase", args)) => erase::erase(api, args).await,
        _ => bail!("unknown command"),
    }
}

fn items(list: &Value) -> &[Value] {
    list.as_array().map_or(&[], Vec::as_slice)
}

/// Prints those who were found, and fails if others may be missing.
async fn list(api: &AdminClient, search: &str) -> anyhow::Result<()> {
    let (mut people, mut unreached, mut page) = (Vec::new(), Vec::new(), String::new());
    loop {
        let query = [("search", search), ("page", page.as_str())];
        let answer = api.get_with("/v1/people", &query).await?;
        let found = answer["people"].as_array();
        people.extend_from_slice(found.context("the response has no list")?);
        unreached.extend(
            items(&answer["unreached"]["regions"])
                .iter()
                .map(table::text),
        );
        match answer["next"].as_str() {
            Some(next) => next.clone_into(&mut page),
            None => break,
        }
    }
    people.sort_by_cached_key(|person| table::text(&person["name"]).to_lowercase());
    match api.json {
        true => json_lines(&Value::Array(people))?,
        false => table::print(PEOPLE, &Vec::from_iter(people.iter().map(with_end)))?,
    }
    unreached.sort();
    unreached.dedup();
    if !unreached.is_empty() {
        bail!(
            "the list may lack people, because these regions do not answer: {}",
            unreached.join(", ")
        );
    }
    Ok(())
}

async fn show(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let person = api.get(&views::person_path(args)).await?;
    if api.json {
        return json_lines(&person);
    }
    table::print_one(PEOPLE, &with_end(&person))?;
    for (columns, key) in [(IDENTITIES, "identities"), (DEVICES, "devices")] {
        if !items(&person[key]).is_empty() {
            table::print(columns, items(&person[key]))?;
        }
    }
    Ok(())
}

/// The person with the end of their access as a date, for a table.
fn with_end(person: &Value) -> Value {
    let mut shown = person.clone();
    shown["ends"] = json!(person["until_ms"].as_u64().map(second));
    shown
}

async fn set_email(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let (path, address) = (views::person_path(args), text(args, "address").trim());
    let body = json!({ "email": address });
    let answer = api.post(&format!("{path}/email"), &body).await?;
    if api.json {
        return json_lines(&answer);
    }
    let (person, id) = (text(args, "person"), table::text(&answer["id"]));
    match address {
        "" => out!("{person} ({id}) has no address now, except those from providers"),
        address => out!("{person} ({id}) has the address {address} now"),
    }
}

async fn set_kind(api: &AdminClient, args: &ArgMatches) -> anyhow::Result<()> {
    let seconds = args.get_one::<u64>("for").filter(|seconds| **seconds > 0);
    let body = json!({ "kind": text(args, "kind"), "seconds": seconds });
    let path = format!("{}/kind", views::person_path(args));
    let answer = api.post(&path, &body).await?;
    if api.json {
        return json_lines(&answer);
    }
    let kind = match text(args, "kind") {
        "" => "the default kind".to_owned(),
        kind => format!("the kind {kind}"),
    };
    let end = match seconds {
        Some(seconds) => format!(
            "loses all access in {}",
            rounded(Duration::from_secs(*seconds))
        ),
        None => "keeps their access".to_owned(),
    };
    let (person, id) = (text(args, "person"), table::text(&answer["id"]));
    out!("{person} ({id}) has {kind}, and {end}")
}

async fn set_disabled(api: &AdminClient, args: &ArgMatches, disabled: bool) -> anyhow::Result<()> {
    let body = json!({ "disabled": disabled, "reason": text(args, "reason") });
    let answer = api
        .post(&format!("{}/disable", views::person_path(args)), &body)
        .await?;
    if api.json {
        return json_lines(&answer);
    }
    let (person, id) = (text(args, "person"), table::text(&answer["id"]));
    if !disabled {
        return out!("{person} ({id}) can sign in again");
    }
    out!("{person} ({id}) is disabled")?;
    if let Err(error) = print_owned_groups(api, &id).await {
        out!("cannot list the groups that they own: {error}")?;
    }
    let titles = [
        ("revoked_keys", "revoked keys"),
        ("keys", "their keys that go on working"),
        ("hooks", "their hooks that go on working"),
    ];
    for (key, title) in titles {
        let left = &answer["leaves_behind"][key];
        if !items(left).is_empty() {
            out!("{title}: {}", table::text(left))?;
        }
    }
    let unknown = &answer["leaves_behind"]["without_maker"];
    let kinds = [
        ("keys", "keys", "`folkmoot key revoke` ends one"),
        ("hooks", "hooks", "`folkmoot hook rm` ends one"),
        ("join_tokens", "join tokens", "they expire by themselves"),
    ];
    for (key, kind, end) in kinds {
        if !items(&unknown[key]).is_empty() || unknown[key].as_u64().is_some_and(|count| count > 0)
        {
            let left = table::text(&unknown[key]);
            out!("{kind} that name no maker, and go on working: {left} ({end})")?;
        }
    }
    if unknown["owner_link"] == true {
        out!("an owner's link names no maker: `folkmoot owner` replaces it")?;
    }
    Ok(())
}

async fn print_owned_groups(api: &AdminClient, id: &str) -> anyhow::Result<()> {
    let (path, mut page) = (format!("/v1/people/{id}/groups"), String::new());
    loop {
        let answer = api.get_with(&path, &[("page", page.as_str())]).await?;
        for line in items(&answer["groups"]).iter().filter_map(ownership) {
            out!("{line}")?;
        }
        match answer["next"].as_str() {
            Some(next) => next.clone_into(&mut page),
            None => return Ok(()),
        }
    }
}

/// The line about a group of a disabled person, if it may need a new owner.
fn ownership(group: &Value) -> Option<String> {
    let (name, id) = (table::text(&group["name"]), table::text(&group["id"]));
    match group["role"].as_str() {
        Some("owner") if group["dissolved"] != true => Some(format!(
            "they own {name} ({id}): give it a new owner in the console"
        )),
        Some(_) => None,
        None => Some(format!("they may own {id}, which cannot be read now")),
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::{ownership, with_end};

    #[test]
    fn a_disabling_names_the_groups_that_may_need_an_owner() {
        let line = |role: Option<&str>, dissolved: bool| {
            ownership(&json!({ "id": "g1", "name": "Tea", "role": role, "dissolved": dissolved }))
        };
        assert!(line(Some("owner"), false).unwrap().contains("own Tea (g1)"));
        assert!(line(None, false).unwrap().contains("may own g1"));
        assert_eq!(line(Some("owner"), true), None);
        assert_eq!(line(Some("admin"), false), None);
    }

    #[test]
    fn a_list_shows_when_the_access_of_a_guest_ends() {
        let guest = with_end(&json!({ "until_ms": 86_400_000 }));
        assert_eq!(guest["ends"], "1970-01-02T00:00:00Z");
        assert!(with_end(&json!({ "until_ms": null }))["ends"].is_null());
    }
}
