//! Cores do no I/O and read neither clock nor randomness, so that the
//! simulator runs the very code that production runs.

use super::Finding;
use crate::code::{has_name, is_word, without_tests};
use crate::repo::{File, Repo};

/// Sources that are functions of their input.
const CORES: &[&str] = &[
    "crdt/src/",
    "wire/src/",
    "chat/src/",
    "cluster/replication/src/",
    "cluster/ports/src/presence",
    "cluster/actions/src/meetings",
    "cluster/actions/src/presence",
    "cluster/actions/src/signals",
    "storage/src/keys/slots.rs",
    "gossip/src/membership",
    "gossip/src/seal",
    "client-sdk/keys/src/",
    "client-sdk/words/src/",
    "client-sdk/rust/src/core",
];

/// What would make them something else.
const IMPURE: &[&str] = &[
    "Instant",
    "SystemTime",
    "UNIX_EPOCH",
    "tokio",
    "quinn",
    "reqwest",
    "getrandom",
    "OsRng",
    "SysRng",
    "make_rng",
    "thread_rng",
    "rand::rng",
    "rand::random",
    "std::net::TcpStream",
    "std::net::TcpListener",
    "UdpSocket",
    "std::fs",
    "std::thread",
    "std::process",
    "std::env",
];

/// Their order differs from run to run.
const UNORDERED: &[&str] = &["HashMap", "HashSet"];
/// Files that may use such maps, for speed. Their code sorts the result of each iteration.
const SORTED_AFTER_WALKS: &[&str] = &[
    "chat/src/state/staged.rs",
    "chat/src/state/view.rs",
    "cluster/replication/src/follow/recent_heads.rs",
];

/// The code that applies commands, in which builds with different versions of Rust must agree.
const APPLY: &[&str] = &["chat/src/", "cluster/replication/src/meta"];
/// Their answers change with the version of Unicode.
const UNICODE: &[&str] = &[
    "is_alphabetic",
    "is_alphanumeric",
    "is_numeric",
    "is_lowercase",
    "is_uppercase",
    "to_lowercase",
    "to_uppercase",
    "text::cut",
    "check_reaction",
    "search_form",
    "sign_in_name",
];
/// Files whose tests compare these answers with a fixed version of Unicode.
const FIXED_UNICODE: &[&str] = &["cluster/replication/src/meta/bots/letters.rs"];

/// Of storage the cores know the port, not the engines.
const ENGINES: &[&str] = &[
    "RocksStore",
    "MemStore",
    "ThreadCommit",
    "TaskCommit",
    "rocksdb",
];

/// Code that the simulator runs too, so it must get time and randomness through ports.
const SIMULATED: &[&str] = &[
    "cluster/ports/src/",
    "cluster/actions/src/",
    "services/edge/src/",
    "cluster/src/",
    "node/core/src/",
    "services/archive/src/",
    "cluster/consensus/src/",
    "gossip/src/",
    "storage/src/",
];
const SIMULATED_IMPURE: &[&str] = &[
    "SystemTime",
    "std::time::Instant",
    "rand::rng",
    "rand::random",
    "thread_rng",
    "getrandom",
    "OsRng",
    "SysRng",
    "make_rng",
];
/// Where the system's clock and chance are taken.
const OUTSIDE: &[&str] = &["cluster/src/environment.rs"];

pub(super) fn places() -> Vec<&'static str> {
    [
        CORES,
        SORTED_AFTER_WALKS,
        APPLY,
        FIXED_UNICODE,
        SIMULATED,
        OUTSIDE,
    ]
    .concat()
}

pub(super) fn check(repo: &Repo) -> Vec<Finding> {
    let sources = || repo.files.iter().filter(|file| file.is("rs") && !file.test);
    let mut findings = Vec::new();
    for file in sources() {
        if starts(file, CORES) {
            find(file, IMPURE, "a core", &mut findings);
            if !SORTED_AFTER_WALKS.contains(&file.path.as_str()) {
                find(file, UNORDERED, "a core", &mut findings);
            }
            find(
                file,
                ENGINES,
                "a core, which knows the port only,",
                &mut findings,
            );
        }
        if starts(file, APPLY) && !starts(file, FIXED_UNICODE) {
            find(file, UNICODE, "code that applies commands", &mut findings);
        }
        if starts(file, SIMULATED) && !starts(file, OUTSIDE) && !starts(file, CORES) {
            let who = "code that runs in the simulator";
            find(file, SIMULATED_IMPURE, who, &mut findings);
        }
    }
    findings
}

fn starts(file: &File, places: &[&str]) -> bool {
    places.iter().any(|place| file.path.starts_with(place))
}

fn find(file: &File, forbidden: &[&str], who: &str, findings: &mut Vec<Finding>) {
    for (at, line) in without_tests(&file.code).lines().enumerate() {
        let line = flat(line);
        for name in forbidden.iter().filter(|name| has_name(&line, name)) {
            let what =
                format!("{who} may not use `{name}`: see \"Cores\" in docs/design/testing.md");
            findings.push(Finding::line(&file.path, at + 1, what));
        }
    }
}

/// `use std::{fs, net}` as `use std::fs, std::net`: one level is what
/// rustfmt leaves on a line that matters here.
fn flat(line: &str) -> String {
    let Some((head, rest)) = line.split_once("::{") else {
        return line.to_owned();
    };
    let prefix: String = head
        .chars()
        .rev()
        .take_while(|c| is_word(*c) || *c == ':')
        .collect();
    let prefix: String = prefix.chars().rev().collect();
    let items: Vec<String> = rest
        .split([',', '{', '}'])
        .map(|item| format!("{prefix}::{}", item.trim()))
        .collect();
    format!("{head}; {}", items.join(", "))
}
