use super::check;
use crate::tidy::tests::{lines, repo};

/// The number of findings in a crate where `b` uses `a`, and `a` has this code.
fn findings_with(code_of_a: &str) -> usize {
    let root = "mod a;\nmod b;\nmod c;\npub use b::{B, deep::Deep as Renamed};\npub use c::C;";
    let repo = repo(&[
        ("x/src/lib.rs", root),
        ("x/src/a.rs", code_of_a),
        ("x/src/b/mod.rs", "mod deep;\nuse crate::a::A;"),
        ("x/src/b/deep.rs", "use super::B;"),
        ("x/src/c.rs", ""),
    ]);
    check(&repo).len()
}

#[test]
fn every_form_of_a_path_closes_a_circle() {
    for code in [
        "use crate::b::B;",
        "use super::b;",
        "use crate::B;",
        "use super::Renamed;",
        "use crate::b::deep::Deep;",
        "use crate::{\n    c::{self, C},\n    b::{self as other},\n};",
        "use {std::fmt, crate::b::B};",
        "use crate as root;\nfn f() { root::b::f() }",
        "fn f() { crate::b::f::<u8>() }",
        "fn f(b: Vec<super::B>) {}",
        "fn f() { use crate::b::f; }",
        "macro_rules! m { () => { $crate::B::new() } }",
        "mod inner { use super::super::b::B; }",
        "mod inner { fn f() {} }\nuse super::b::B;",
    ] {
        assert_eq!(findings_with(code), 1, "{code}");
    }
}

#[test]
fn comments_tests_and_other_crates_close_no_circle() {
    for code in [
        "use crate::{C, DefinedInTheRoot};",
        "/// See [`crate::b::B`].\nconst TEXT: &str = \"crate::b::B\";",
        "#[cfg(test)]\nmod tests { use super::*; use crate::b::B; }",
        "use other::b::B;\nuse anyhow::anyhow;",
        "fn f(b: u8) { b::f(b) }",
        "mod inner { use super::b::B; }",
        "enum Kind {}\nuse Kind::*;\nuse crate::C::*;",
    ] {
        assert_eq!(findings_with(code), 0, "{code}");
    }
}

#[test]
fn an_import_of_a_whole_module_is_found() {
    assert_eq!(findings_with("use super::*;"), 1);
}

#[test]
fn the_finding_names_the_files_of_the_shortest_circle() {
    let repo = repo(&[
        ("x/src/lib.rs", "mod index;"),
        ("x/src/index.rs", "pub use check::check;\nuse walk::each;"),
        ("x/src/index/build.rs", "use super::walk::each;"),
        ("x/src/index/check.rs", "use super::{Index, find};"),
        ("x/src/index/find.rs", "use super::{build, walk};"),
        ("x/src/index/walk.rs", "\nuse crate::index::check::Report;"),
    ]);
    let texts: Vec<String> = check(&repo).iter().map(ToString::to_string).collect();
    assert_eq!(
        texts,
        ["x/src/index/check.rs:1: files use each other in a circle: \
          x/src/index/check.rs:1 uses x/src/index/find.rs, \
          x/src/index/find.rs:1 uses x/src/index/walk.rs, \
          x/src/index/walk.rs:2 uses x/src/index/check.rs; \
          move what they share to a file below them"]
    );
}

#[test]
fn each_crate_of_the_product_has_its_own_circles() {
    let (uses_a, uses_b) = ("use crate::a::A;", "use crate::b::B;");
    let repo = repo(&[
        ("benches/src/a.rs", uses_b),
        ("benches/src/b.rs", uses_a),
        ("x/src/a.rs", uses_b),
        ("x/src/b.rs", ""),
        ("x/inner/src/a.rs", ""),
        ("x/inner/src/b.rs", uses_a),
        ("y/src/a.rs", uses_b),
        ("y/src/b.rs", uses_a),
        ("z/src/a/inner.rs", uses_b),
        ("z/src/a.rs", ""),
        ("z/src/b.rs", uses_a),
    ]);
    let found = [("y/src/a.rs", 1), ("z/src/a/inner.rs", 1)];
    assert_eq!(lines(&check(&repo)), found);
}

#[test]
fn every_form_of_a_typescript_import_closes_a_circle() {
    for (code, findings) in [
        ("import { b } from \"../b.tsx\";", 1),
        ("import type { B } from \"../b.tsx\";", 1),
        ("import {\n  b,\n} from \"../b\";", 1),
        ("export * from \"../b.js\";", 1),
        ("import \"../b.tsx\";", 1),
        ("const B = lazy(() => import(\"../b.tsx\"));", 1),
        (
            "// import \"../b.tsx\";\n/**\n * import \"../b.tsx\";\n */",
            0,
        ),
        ("import { b } from \"./b.tsx\";\nimport \"b.tsx\";", 0),
    ] {
        let repo = repo(&[
            ("web/parts/a.ts", code),
            ("web/b.tsx", "import { a } from \"./parts/a.ts\";"),
        ]);
        assert_eq!(check(&repo).len(), findings, "{code}");
    }
}
