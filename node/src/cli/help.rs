//! The layout of the help: commands are grouped under titles, and `-h` shows only the common
//! configuration keys.

use clap::{Arg, Command};
use folkmoot_node_core::config::{KEYS, Key};

/// Commands under a title.
pub(super) type Section = (&'static str, Vec<Command>);

/// The keys that `-h` shows.
const USUAL_KEYS: [&str; 5] = ["data", "region", "url", "listen", "advertise"];
/// The additional keys that `start -h` shows. The other commands join no cluster.
const JOIN_KEYS: [&str; 2] = ["join", "token"];

/// Adds the commands, and lists them by section in the help, because clap supports only one heading
/// for all subcommands.
pub(super) fn with_sections(mut program: Command, sections: Vec<Section>) -> Command {
    let header = *program.get_styles().get_header();
    let mut template = format!(
        "{{about-with-newline}}\n{{usage-heading}} {{usage}}\n\n{header}Commands:{header:#}"
    );
    for (title, commands) in sections {
        let list = Command::new("list")
            .help_template("{subcommands}")
            .disable_help_subcommand(true)
            .subcommands(commands.clone())
            .render_help();
        // Indent a title by one space, so that a script that parses the help mistakes it neither
        // for a command nor for the end of the list.
        template += &format!("\n {header}{title}{header:#}\n{}", list.ansi());
        program = program.subcommands(commands);
    }
    template += &format!("\n{header}Options:{header:#}\n{{options}}{{after-help}}");
    program
        .help_template(template)
        .after_help("`folkmoot help COMMAND` describes a command.")
}

/// Adds `--config`, and a flag for each key of the configuration.
pub(super) fn configured(command: Command) -> Command {
    let file = Arg::new("config")
        .long("config")
        .value_name("FILE")
        .env("FOLKMOOT_CONFIG")
        .help("TOML file");
    let joins = command.get_name() == "start";
    let is_usual = |name| USUAL_KEYS.contains(&name) || (joins && JOIN_KEYS.contains(&name));
    let flag = |key: &Key| key_flag(key).hide_short_help(!is_usual(key.name));
    command
        .arg(file)
        .args(KEYS.iter().map(flag))
        .after_help("These are the usual keys of the configuration. `--help` lists all.")
        .after_long_help(
            "A key of the configuration, such as `--log-format`, is also `log_format` in the TOML \
             file, and FOLKMOOT_LOG_FORMAT in the environment.",
        )
}

fn key_flag(key: &Key) -> Arg {
    let long: &'static str = key.name.replace('_', "-").leak();
    let with_default = |help: &str| match key.default {
        "" => help.to_owned(),
        default => format!("{help} [default: {default}]"),
    };
    let ends = ["; ", ": "].iter().filter_map(|end| key.help.find(end));
    let first_clause = &key.help[..ends.min().unwrap_or(key.help.len())];
    Arg::new(key.name)
        .long(long)
        .value_name("VALUE")
        .help(with_default(first_clause))
        .long_help(with_default(key.help))
}
