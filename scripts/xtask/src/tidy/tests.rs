use super::{
    Finding, anchors, check, cores, docs, edges, modules, panics, places, size, unused, words,
};
use crate::repo::Repo;

pub(super) fn repo(files: &[(&str, &str)]) -> Repo {
    Repo::of(
        files
            .iter()
            .map(|(path, text)| ((*path).to_owned(), (*text).to_owned()))
            .collect(),
    )
}

pub(super) fn lines(findings: &[Finding]) -> Vec<(&str, usize)> {
    findings
        .iter()
        .map(|finding| (finding.path.as_str(), finding.line))
        .collect()
}

const TABLE: &str = "\
| folder | crate | what | may use |
|---|---|---|---|
| `a/` | `folkmoot-a` | first | |
| `b/` | `folkmoot-b` | second | `folkmoot-a` |
";

fn manifest(name: &str, uses: &str) -> String {
    format!("[package]\nname = \"{name}\"\n[dependencies]\n{uses}\n")
}

#[test]
fn a_long_file_is_found_and_a_generated_one_is_not() {
    let long = "x\n".repeat(801);
    let most = "x\n".repeat(800);
    let repo = repo(&[
        ("a/src/long.rs", &long),
        ("a/src/most.rs", &most),
        ("client-sdk/web/src/gen/schema.ts", &long),
        ("docs/long.md", &long),
    ]);
    assert_eq!(lines(&size::check(&repo)), [("a/src/long.rs", 0)]);
}

#[test]
fn an_edge_that_is_not_in_the_table_is_found() {
    let a = manifest("folkmoot-a", "folkmoot-b.workspace = true");
    let b = manifest("folkmoot-b", "folkmoot-a.workspace = true\nserde = \"1\"");
    let files = [
        ("ARCHITECTURE.md", TABLE),
        ("a/Cargo.toml", a.as_str()),
        ("b/Cargo.toml", b.as_str()),
    ];
    let findings = edges::check(&repo(&files)).unwrap();
    assert_eq!(lines(&findings), [("a/Cargo.toml", 0)]);
    assert!(findings[0].what.contains("may not use `folkmoot-b`"));
}

#[test]
fn crates_and_lines_of_the_table_belong_together() {
    let a = manifest("folkmoot-a", "");
    let c = manifest("folkmoot-c", "");
    let files = [
        ("ARCHITECTURE.md", TABLE),
        ("elsewhere/Cargo.toml", a.as_str()),
        ("c/Cargo.toml", c.as_str()),
    ];
    let findings = edges::check(&repo(&files)).unwrap();
    let texts: Vec<String> = findings.iter().map(ToString::to_string).collect();
    assert_eq!(
        texts,
        [
            "c/Cargo.toml: crate `folkmoot-c` has no line in the table of ARCHITECTURE.md",
            "ARCHITECTURE.md:3: `folkmoot-a` is said to be in `a`, and is not",
            "ARCHITECTURE.md:4: there is no crate `folkmoot-b`",
        ]
    );
}

#[test]
fn the_table_cannot_allow_a_circle() {
    let table = TABLE.replace("first | |", "first | `folkmoot-b` |");
    let (a, b) = (manifest("folkmoot-a", ""), manifest("folkmoot-b", ""));
    let files = [
        ("ARCHITECTURE.md", table.as_str()),
        ("a/Cargo.toml", a.as_str()),
        ("b/Cargo.toml", b.as_str()),
    ];
    let findings = edges::check(&repo(&files)).unwrap();
    assert_eq!(lines(&findings), [("ARCHITECTURE.md", 3)]);
}

#[test]
fn a_core_that_reads_a_clock_or_a_disk_is_found() {
    for line in [
        "let now = std::time::Instant::now();",
        "use std::time::{Duration, SystemTime};",
        "use std::{fmt, fs};",
        "let x = rand::rng().next_u64();",
        "let rng: StdRng = rand::make_rng();",
        "use rand::rngs::SysRng;",
        "tokio::spawn(f());",
        "use std::collections::HashMap;",
    ] {
        let text = format!("// Why not.\n{line}\n");
        let found = repo(&[("wire/src/x.rs", &text)]);
        assert_eq!(
            lines(&cores::check(&found)),
            [("wire/src/x.rs", 2)],
            "{line}"
        );
    }
}

#[test]
fn a_core_may_talk_of_clocks_and_test_with_them() {
    let text = "//! Reads no Instant.\nuse std::time::Duration;\n#[cfg(test)]\nmod tests { fn f() { tokio::spawn(g()); } }\n#[cfg(test)]\nmod net;\n#[cfg(test)]\nmod tests;\n";
    let repo = repo(&[
        ("wire/src/lib.rs", text),
        ("wire/src/net.rs", "use std::fs;"),
        ("wire/src/tests.rs", "use std::fs;"),
        ("wire/src/tests/deep.rs", "use std::fs;"),
        ("wire/transport/src/lib.rs", "use tokio::net;"),
    ]);
    assert_eq!(cores::check(&repo), []);
}

#[test]
fn replication_knows_no_engine_and_the_node_takes_time_at_its_ports() {
    let clock = "fn now() { SystemTime::now(); }";
    let repo = repo(&[
        (
            "cluster/replication/src/x.rs",
            "use folkmoot_storage::RocksStore;",
        ),
        ("services/edge/src/x.rs", clock),
        ("cluster/src/environment.rs", clock),
    ]);
    assert_eq!(
        lines(&cores::check(&repo)),
        [
            ("cluster/replication/src/x.rs", 1),
            ("services/edge/src/x.rs", 1)
        ]
    );
}

#[test]
fn apply_does_not_depend_on_the_version_of_unicode() {
    let repo = repo(&[
        ("chat/src/x.rs", "fn f() { name.to_lowercase(); }"),
        ("chat/src/y.rs", "fn f() { name.to_ascii_lowercase(); }"),
        ("services/edge/src/x.rs", "fn f() { name.to_lowercase(); }"),
    ]);
    assert_eq!(lines(&cores::check(&repo)), [("chat/src/x.rs", 1)]);
}

#[test]
fn unfinished_work_is_found() {
    let undone = format!("fn f() {{\n    {}) }}\n", concat!("to", "do!("));
    let asleep = format!("{}]\nfn f() {{}}\n", concat!("#[ig", "nore"));
    let talk = format!("// no {}) here\n", concat!("to", "do!("));
    let alone = format!("{}\"x\", f);", concat!("test.on", "ly("));
    let repo = repo(&[
        ("a/src/asleep.rs", &asleep),
        ("a/src/talk.rs", &talk),
        ("a/src/undone.rs", &undone),
        ("web/test/alone.mjs", &alone),
    ]);
    assert_eq!(
        lines(&words::check(&repo)),
        [
            ("a/src/asleep.rs", 1),
            ("a/src/undone.rs", 2),
            ("web/test/alone.mjs", 1),
        ]
    );
}

#[test]
fn a_panic_without_a_reason_is_found() {
    let text = "fn f() {\n    x.unwrap();\n    // The length was checked above.\n    y.unwrap();\n    z.expect(\"why\"); // never empty\n    w\n        .expect(\"why\");\n}\n#[cfg(test)]\nmod tests;\n";
    let repo = repo(&[
        ("wire/src/x.rs", text),
        ("wire/src/x/tests.rs", text),
        ("node/src/cli/x.rs", text),
    ]);
    assert_eq!(
        lines(&panics::check(&repo)),
        [("wire/src/x.rs", 2), ("wire/src/x.rs", 7)]
    );
}

#[test]
fn a_link_to_a_heading_that_does_not_exist_is_found() {
    let target = "# Is it `s3_key`-safe?\n## Twice\n## Twice\n## A [link](x.md) too\n```sh\n# comment\n```\n";
    let links = "\
[a](b/b.md#is-it-s3_key-safe) [b](b/b.md#twice-1) [c](b/b.md#a-link-too) [d](#own)
[e](b/b.md#twice-2)
[f](b/b.md#comment)
[g](#twice)
[h](https://example.org/b.md#x) [i](../a.rs#L1)
# Own
";
    let repo = repo(&[("a.rs", ""), ("docs/a.md", links), ("docs/b/b.md", target)]);
    assert_eq!(
        lines(&anchors::check(&repo)),
        [("docs/a.md", 2), ("docs/a.md", 3), ("docs/a.md", 4)]
    );
}

#[test]
fn a_request_or_feature_without_a_row_is_found() {
    let schema = "  oneof request {\n    Hello hello = 2;\n    // A comment.\n    Ping ping = 3;\n  }\n  Pong pong = 4;\n";
    let version = "pub const FEATURES: &[&str] = &[\n    \"rows\", \"bumps\", EDGES, CHAT,\n];\npub const EDGES: &str = \"edges\";\npub const CHAT: &str = \"chat\";\n";
    let page = "\n| `Hello` | `Ping` |\n| `rows` | `chat` |\n| `edges` | x |\n";
    let findings = |schema, version| {
        docs::check(&repo(&[
            ("docs/protocol.md", page),
            ("wire/proto/folkmoot/v1/client.proto", schema),
            ("wire/src/version.rs", version),
        ]))
    };
    let found = findings(schema, version);
    let names: Vec<_> = (found.iter())
        .map(|finding| (finding.line, finding.what.split('`').nth(1)))
        .collect();
    assert_eq!(
        names,
        [(4, Some("Ping")), (1, Some("bumps")), (5, Some("chat"))]
    );
    // The rule must not fall silent when the lists get another form.
    assert_eq!(findings("oneof call {\n", "const OTHER: u8 = 1;").len(), 2);
}

#[test]
fn a_path_that_leads_nowhere_is_found() {
    let manual = "See `wire/src/a.rs`, `wire/src/{a,b}.rs`, `wire/`.\n`wire/src/gone.rs`\n[a](../wire/src/a.rs#x) and [b](b.md)\n[c](https://example.org/c)\n`moved/src/a.rs`, `image/png`\n";
    let repo = repo(&[("docs/manual.md", manual), ("wire/src/a.rs", "//! A.\n")]);
    assert_eq!(
        lines(&docs::check(&repo)),
        [
            ("docs/manual.md", 2),
            ("docs/manual.md", 3),
            ("docs/manual.md", 5)
        ]
    );
}

#[test]
fn a_folder_that_the_map_leaves_out_is_found() {
    let repo = repo(&[
        ("ARCHITECTURE.md", "`wire/` has the schema."),
        (".ci/run.sh", ""),
        ("data/000001.sst", ""),
        ("phones/src/lib.rs", ""),
        ("wire/src/lib.rs", ""),
    ]);
    let findings = docs::check(&repo);
    assert_eq!(lines(&findings), [("ARCHITECTURE.md", 0)]);
    assert!(findings[0].what.contains("`phones/`"));
}

#[test]
fn a_listed_place_that_has_moved_is_found() {
    let listed = places::listed();
    let mut files: Vec<_> = listed.iter().map(|(_, place)| (*place, "")).collect();
    assert_eq!(places::check(&repo(&files)), []);
    files.retain(|(path, _)| !path.starts_with("crdt/"));
    assert_eq!(
        lines(&places::check(&repo(&files))),
        [
            ("scripts/xtask/src/tidy/cores.rs", 0),
            ("scripts/xtask/src/tidy/panics.rs", 0)
        ]
    );
}

#[test]
fn a_crate_whose_tests_would_not_run_is_found() {
    let repo = repo(&[
        ("Cargo.toml", "[workspace]\ndefault-members = [\"a\"]\n"),
        ("a/Cargo.toml", ""),
        ("a/inner/Cargo.toml", ""),
        ("benches/Cargo.toml", ""),
    ]);
    let findings = super::default_members::check(&repo).unwrap();
    assert_eq!(lines(&findings), [("Cargo.toml", 0)]);
    assert!(findings[0].what.contains("`a/inner`"));
}

#[test]
fn a_dependency_that_nothing_uses_is_found() {
    let root = "[workspace.dependencies]\nserde-x = \"1\"\nother = \"1\"\n";
    let a = manifest("folkmoot-a", "serde-x.workspace = true\nunused = \"1\"");
    let inner = manifest("folkmoot-inner", "unused = \"1\"");
    let repo = repo(&[
        ("Cargo.toml", root),
        ("a/Cargo.toml", &a),
        ("a/src/lib.rs", "use serde_x::A; // unused\n"),
        ("a/inner/Cargo.toml", &inner),
        ("a/inner/src/lib.rs", "use unused::B;\n"),
    ]);
    let findings = unused::check(&repo).unwrap();
    assert_eq!(lines(&findings), [("a/Cargo.toml", 0), ("Cargo.toml", 0)]);
    assert!(findings[0].what.contains("`unused`") && findings[1].what.contains("`other`"));
}

#[test]
fn a_tidy_repository_has_no_findings_of_its_own() {
    let (a, b) = (
        manifest("folkmoot-a", ""),
        manifest("folkmoot-b", "folkmoot-a.workspace = true"),
    );
    let repo = repo(&[
        ("ARCHITECTURE.md", TABLE),
        ("a/Cargo.toml", &a),
        ("a/src/lib.rs", "//! First.\n"),
        ("b/Cargo.toml", &b),
        ("b/src/lib.rs", "//! Second.\nuse folkmoot_a;\n"),
    ]);
    // This small repository has none of the places that the rules list.
    assert_eq!(check(&repo).unwrap(), places::check(&repo));
}

#[test]
fn a_module_uses_only_those_below_it() {
    let table = "\
| `folkmoot-a` | responsibility |
|---|---|
| top | the first |
| left, right | two in one row |

| `a/` | `folkmoot-a` | the table of crates names the folder | |
";
    let files = [
        ("ARCHITECTURE.md", table),
        (
            "a/src/lib.rs",
            "mod top;\nmod left;\nmod right;\nuse right::R;",
        ),
        ("a/src/top.rs", "use crate::{left::{L, M}, right::R};"),
        (
            "a/src/top/inner.rs",
            "use super::Top;\nuse super::super::left::L;",
        ),
        (
            "a/src/left.rs",
            "use super::right::R;\nfn f() { crate::top::f() }",
        ),
        (
            "a/src/right.rs",
            "use crate::R;\n// crate::top\n#[cfg(test)]\nmod tests { use crate::top::T; }",
        ),
        ("a/src/other.rs", ""),
    ];
    let findings = modules::check(&repo(&files));
    let found = [
        ("a/src/left.rs", 2),
        ("a/src/other.rs", 0),
        ("a/src/right.rs", 1),
    ];
    assert_eq!(lines(&findings), found);
}
