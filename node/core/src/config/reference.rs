//! Generates and checks the manual's reference page of the configuration keys.

use super::shared::{Effect, effect};
use super::{KEYS, Key};
use crate::reference_page::Page;

/// The first key of each section, and its title.
const SECTIONS: &[(&str, &str)] = &[
    ("data", "The node"),
    ("listen", "Addresses and ports"),
    ("location", "DNS and the nearest node"),
    ("join", "Joining a cluster"),
    ("sessions", "What a node takes on"),
    ("shards", "Shards and storage"),
    ("issuer", "Client tokens"),
    ("certificate", "Certificates"),
    ("app", "The app, the console and sign-in"),
    ("log", "Logs and traces"),
    ("sends_per_second", "Limits per user"),
    ("api_requests_per_second", "Limits per API key"),
    ("user_streams", "Limits of streamed messages"),
    ("find_users", "Features"),
    ("media", "Files and S3"),
    ("opening_balance", "Red packets"),
    ("push_contact", "Push notifications"),
    ("window_ms", "Batching"),
];

const INTRODUCTION: &str = "\
A key has the same name in each [layer of the configuration](../operating/configuration.md): \
`log_format` in the TOML file, `FOLKMOOT_LOG_FORMAT` in the environment, and `--log-format` as a \
flag of `folkmoot start`, `init` and `restore`. A *secret* is never shown. To read a secret from a \
file, add `_file` to its key, as in `token_file`.\n\nA *shard* is a partition of a region's \
groups, and its *voters* are the nodes that replicate it with Raft. The [glossary](../glossary.md) \
explains other terms.

`folkmoot config set` can set a key for all nodes if the key's column *shared* is filled in:";

/// Each effect with its name in the page, and its meaning.
const EFFECTS: [(Effect, &str, [&str; 2]); 4] = [
    (
        Effect::AtOnce,
        "at once",
        ["at once; sessions stay open", "warns"],
    ),
    (
        Effect::RequiredAtOnce,
        "at once, required",
        [
            "at once; removing a key ends the sessions whose tokens it verified",
            "refuses the affected tokens, and does not start until you override the value on that node",
        ],
    ),
    (
        Effect::AtStart,
        "next start",
        ["from the next start", "warns, and starts without the value"],
    ),
    (
        Effect::RequiredAtStart,
        "next start, required",
        [
            "from the next start",
            "does not start until you override the value on that node",
        ],
    ),
];

#[test]
fn the_reference_page_is_current() {
    let sources = [
        "node/core/src/config/keys.rs",
        "node/core/src/config/shared.rs",
    ];
    let mut page = Page::new("Configuration keys", &sources);
    page.text(INTRODUCTION);
    page.table(
        [
            "shared",
            "a new value applies",
            "a node that cannot use the value",
        ],
        EFFECTS.map(|(_, name, [holds, unusable])| [name, holds, unusable].map(str::to_owned)),
    );
    let begins_section = |key: &Key| SECTIONS.iter().any(|(first, _)| *first == key.name);
    let mut sections = KEYS.chunk_by(|_, next| !begins_section(next));
    for (first, title) in SECTIONS {
        let keys = sections.next().expect("a key for each section");
        assert_eq!(keys[0].name, *first, "SECTIONS has the order of KEYS");
        page.text(&format!("## {title}"));
        page.table(
            ["key", "default", "meaning", "shared"],
            keys.iter().map(row),
        );
    }
    page.check("docs/reference/configuration.md");
}

fn row(key: &Key) -> [String; 4] {
    // If the default is not a fixed value, it is at the end of the description.
    let (meaning, default) = match key.help.split_once("; default: ") {
        Some((meaning, default)) => (meaning, default.to_owned()),
        None if key.default.is_empty() => (key.help, String::new()),
        None => (key.help, format!("`{}`", key.default)),
    };
    let secret = if key.secret { " (secret)" } else { "" };
    let shared = EFFECTS.iter().find(|one| Some(one.0) == effect(key.name));
    [
        format!("`{}`", key.name),
        default,
        format!("{meaning}{secret}"),
        shared.map_or("", |(_, name, _)| name).to_owned(),
    ]
}
