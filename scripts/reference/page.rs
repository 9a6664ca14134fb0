//! The pages of `docs/reference/`. A unit test renders each page from the code of its crate, which
//! includes this file with `#[path]`.

use std::{env, fs};

const UPDATE: &str = "UPDATE_DOCS=1 scripts/rust-tests.sh --lib reference_page";

/// A page that is being rendered.
pub(crate) struct Page {
    blocks: Vec<String>,
}

impl Page {
    /// `sources` are the files and folders from which the page takes its content. `make check` reads
    /// them in the page, and runs its test when one of them changes.
    pub(crate) fn new(title: &str, sources: &[&str]) -> Self {
        let sources = sources.join("`, `");
        let origin = format!("*Generated from `{sources}`. Edit the source, then run `{UPDATE}`.*");
        Self {
            blocks: vec![format!("# {title}"), origin],
        }
    }

    /// Adds a heading or a paragraph, unless it is empty.
    pub(crate) fn text(&mut self, markdown: &str) {
        if !markdown.is_empty() {
            self.blocks.push(escaped(markdown));
        }
    }

    /// Adds a table, unless it has no rows.
    pub(crate) fn table<const N: usize>(
        &mut self,
        titles: [&str; N],
        rows: impl IntoIterator<Item = [String; N]>,
    ) {
        let cell = |text: String| escaped(&text).replace('|', "\\|").replace('\n', " ");
        let rows = rows.into_iter().map(|row| row.map(cell).join(" | "));
        let rows: String = rows.map(|row| format!("\n| {row} |")).collect();
        if !rows.is_empty() {
            let (titles, line) = (titles.join(" | "), "---|".repeat(N));
            self.blocks.push(format!("| {titles} |\n|{line}{rows}"));
        }
    }

    /// See [`check_file`].
    pub(crate) fn check(self, path: &str) {
        check_file(path, &(self.blocks.join("\n\n") + "\n"));
    }
}

/// Fails unless the file at `path`, from the root of the repository, has this text. With
/// `UPDATE_DOCS=1`, it writes the file instead.
pub(crate) fn check_file(path: &str, page: &str) {
    // Not the folder of the compilation: checkouts may share what is built.
    let folder = env::current_dir().expect("the folder of the crate");
    let mut above = folder.ancestors();
    let root = above.find(|folder| folder.join("ARCHITECTURE.md").exists());
    let file = root.expect("the test runs in the repository").join(path);
    if env::var("UPDATE_DOCS").is_ok_and(|value| value == "1") {
        return fs::write(file, page).expect("the page can be written");
    }
    let stored = fs::read_to_string(file).unwrap_or_default();
    let pairs = stored.lines().zip(page.lines());
    let equal = pairs.take_while(|(stored, new)| stored == new).count();
    let line = |text: &str| text.lines().nth(equal).unwrap_or_default().to_owned();
    assert!(
        stored == page,
        "{path}:{} is stale: run `{UPDATE}`\n the page has: {}\n the code has: {}",
        equal + 1,
        line(&stored),
        line(page),
    );
}

/// Outside of backquotes, Markdown would take `<region>` for HTML and hide it.
fn escaped(text: &str) -> String {
    let parts = text.split('`').enumerate().map(|(at, part)| match at % 2 {
        0 => part.replace('<', "&lt;"),
        _ => part.to_owned(),
    });
    parts.collect::<Vec<_>>().join("`")
}
