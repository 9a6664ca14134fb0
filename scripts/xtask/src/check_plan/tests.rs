use super::*;

const ALL_CRATES: &str =
    "scripts/rust-tests.sh --cargo-profile quick --all-features -p chat -p transport -p wire";
const ALL_CLIPPY: &str = "make clippy CLIPPY=--workspace";
const PAGE: &str = "docs/reference/a.md";
const WEB_CHECKS: &str = "make web-checks web-unit-tests";

fn plan(changed: Option<&[&str]>) -> Plan {
    let manifest = |folder: &str| {
        let name = folder.rsplit('/').next().unwrap();
        (
            format!("{folder}/Cargo.toml"),
            format!("package.name = '{name}'"),
        )
    };
    let mut files = Vec::from(["benches", "chat", "tests", "wire", "wire/transport"].map(manifest));
    let vectors = r#"include_str!("../../web/vectors.json")"#;
    files.push(("chat/src/tests.rs".into(), vectors.into()));
    let page = "# A\n\n*Generated from `chat/src/a.rs`, `wire/transport/src/keys/`. Edit it.*";
    files.push((PAGE.into(), page.into()));
    files.push(("chat/src/reference.rs".into(), format!("check({PAGE:?})")));
    let changed = changed.map(|paths| Vec::from_iter(paths.iter().map(ToString::to_string)));
    Plan::new(&Repo::of(files), changed.as_deref()).unwrap()
}

/// Without the commands that always run.
fn commands(changed: &[&str]) -> Vec<String> {
    plan(Some(changed)).commands().split_off(2)
}

fn tests_of(name: &str) -> String {
    format!("scripts/rust-tests.sh --cargo-profile quick --all-features -p {name}")
}

#[test]
fn documents_need_no_compiler() {
    let plan = plan(Some(&["README.md", "chat/README.md", "web/README.md"]));
    assert_eq!(plan.commands(), ["make lint-scripts &", "make fmt tidy"]);
    assert_eq!(
        plan.left_out()[0],
        "the tests of 3 unchanged crates: make test"
    );
}

#[test]
fn a_generated_page_is_tested_when_it_or_one_of_its_sources_changes() {
    assert_eq!(commands(&[PAGE]), ["make clippy", &tests_of("chat")]);
    assert_eq!(
        commands(&["wire/transport/src/keys/new.rs"]),
        ["make clippy", &tests_of("chat -p transport")]
    );
    assert_eq!(
        commands(&[reference::SHARED_CODE]),
        ["make script-tests", "make clippy", &tests_of("chat")]
    );
}

#[test]
fn a_file_belongs_to_its_innermost_crate_even_if_it_is_deleted() {
    assert_eq!(
        commands(&["wire/transport/src/deleted.rs"]),
        ["make clippy", &tests_of("transport")]
    );
}

#[test]
fn the_lock_file_and_the_schema_concern_all_crates() {
    assert_eq!(
        commands(&["Cargo.lock"]),
        ["make deny", ALL_CLIPPY, ALL_CRATES]
    );
    assert_eq!(
        commands(&["wire/proto/a.proto"]),
        [WEB_CHECKS, ALL_CLIPPY, ALL_CRATES]
    );
}

#[test]
fn a_file_that_two_languages_read_is_checked_in_both() {
    assert_eq!(commands(&["web/src/a.ts"]), [WEB_CHECKS]);
    for (path, name) in [("web/vectors.json", "chat"), (ERROR_CODES, "wire")] {
        assert_eq!(
            commands(&[path]),
            [WEB_CHECKS, "make clippy", &tests_of(name)]
        );
    }
}

#[test]
fn the_console_is_checked_when_the_admin_api_changes() {
    assert_eq!(commands(&[ADMIN_API]), [WEB_CHECKS]);
}

#[test]
fn unknown_changes_and_unknown_files_need_everything() {
    let everything = [
        "make deny",
        "make script-tests",
        WEB_CHECKS,
        ALL_CLIPPY,
        ALL_CRATES,
    ];
    assert_eq!(plan(None).commands()[2..], everything);
    for path in [".cargo/config.toml", "deleted-crate/src/lib.rs"] {
        assert_eq!(commands(&[path]), everything);
    }
}

#[test]
fn slow_tests_are_linted_and_named() {
    assert_eq!(commands(&["tests/tests/a.rs"]), ["make clippy"]);
    let plan = plan(Some(&["benches/src/a.rs"]));
    assert_eq!(plan.commands()[2..], [ALL_CLIPPY]);
    assert_eq!(
        plan.left_out()[0],
        "the tests for your changes in benches/: make bench"
    );
}
