//! Generates and checks the manual's reference page of the commands.

use clap::{Arg, ArgAction, Command};
use folkmoot_node_core::config::KEYS;

use super::{command, sections};
use crate::reference_page::Page;

/// The sources of the page. Those outside `cli` define the requests, the roles, the scopes, the
/// shared keys and the demo's options.
const SOURCES: &[&str] = &[
    "node/src/cli.rs",
    "node/src/cli/",
    "node/ops/src/api/",
    "node/admin/src/api_keys.rs",
    "services/api/src/lib.rs",
    "node/core/src/config/shared.rs",
    "demo/src/options.rs",
];

#[test]
fn the_reference_page_is_current() {
    let mut program = command();
    program.build();
    let mut page = Page::new("Commands", SOURCES);
    page.text(&about(&program));
    page.text(
        "`folkmoot help COMMAND` prints these descriptions. A *TIME* is a number with `s`, `m`, `h`, `d` or `y`, unless its flag says otherwise.\n\nA *shard* is a partition of a region's groups, and its *voters* are the nodes that replicate it with Raft. A group's *home* is the region that orders its messages. A *jurisdiction* is a set of regions whose data only their own nodes may store. To *recall* a message is to delete it for everybody. A *pack* is an export file of groups. The [glossary](../glossary.md) explains other terms.",
    );
    let link = |one: &Command| format!("[`{0}`](#folkmoot-{0})", one.get_name());
    let index = sections().into_iter().map(|(title, commands)| {
        let links = Vec::from_iter(commands.iter().map(link));
        [title.to_owned(), links.join(", ")]
    });
    page.table(["subject", "commands"], index);
    page.text("## Flags of all commands");
    let global = program.get_arguments().filter(|arg| arg.is_global_set());
    page.table(["flag", "meaning"], global.map(row));
    for (title, commands) in sections() {
        page.text(&format!("## {title}"));
        for one in commands {
            let built = program.find_subcommand_mut(one.get_name());
            write(&mut page, built.expect("a command of the program"), "###");
        }
    }
    page.check("docs/reference/commands.md");
}

/// Writes a command and its subcommands to the page.
fn write(page: &mut Page, command: &mut Command, level: &str) {
    let name = command.get_bin_name().expect("the command is built");
    page.text(&format!("{level} {name}"));
    page.text(&about(command));
    let usage = command.render_usage().to_string();
    let takes_keys = command.get_arguments().any(|arg| arg.get_id() == "config");
    let is_key = |arg: &Arg| takes_keys && KEYS.iter().any(|key| arg.get_id() == key.name);
    let is_common = |arg: &Arg| arg.is_global_set() || arg.get_id() == "help";
    let mut own = Vec::from_iter(command.get_arguments());
    own.retain(|arg| !(arg.is_hide_set() || is_common(arg) || is_key(arg)));
    own.sort_by_key(|arg| !arg.is_positional());
    if own.iter().any(|arg| arg.is_positional()) || usage.contains(" --") {
        page.text(&format!("`{}`", usage.trim_start_matches("Usage: ")));
    }
    page.table(["argument", "meaning"], own.into_iter().map(row));
    if takes_keys {
        page.text("Each [key of the configuration](configuration.md) is a flag too.");
    } else if let Some(more) = command.get_after_help() {
        page.text(&more.to_string());
    }
    for below in command.get_subcommands_mut() {
        if below.get_name() != "help" {
            write(page, below, "####");
        }
    }
}

fn about(command: &Command) -> String {
    let about = command.get_long_about().or(command.get_about());
    let about = about.expect("each command has a description").to_string();
    format!("{}.", about.trim_end_matches('.'))
}

fn row(arg: &Arg) -> [String; 2] {
    let help = arg.get_long_help().or(arg.get_help());
    let mut meaning = help.map(ToString::to_string).unwrap_or_default();
    let mut note = |what: &str, values: Vec<&str>| {
        if values.iter().any(|value| !value.is_empty()) {
            meaning += &format!(" [{what}: `{}`]", values.join("`, `"));
        }
    };
    if !matches!(arg.get_action(), ArgAction::SetTrue) {
        if !arg.is_hide_possible_values_set() {
            let values = arg.get_possible_values();
            note("values", values.iter().map(|one| one.get_name()).collect());
        }
        let defaults = arg.get_default_values().iter();
        note("default", defaults.filter_map(|one| one.to_str()).collect());
    }
    let variable = arg.get_env().and_then(|name| name.to_str());
    note("environment", Vec::from_iter(variable));
    [format!("`{arg}`"), meaning.trim().to_owned()]
}
