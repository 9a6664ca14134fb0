//! The pages that unit tests generate with `scripts/reference/page.rs`.

use crate::repo::File;

/// Where they are.
pub const FOLDER: &str = "docs/reference/";
/// The code that their tests share.
pub const SHARED_CODE: &str = "scripts/reference/page.rs";

/// The files and folders that a page names as its sources, below its title.
/// `None` for any other file.
pub fn sources(file: &File) -> Option<Vec<&str>> {
    file.path.strip_prefix(FOLDER)?;
    let line = file.text.lines().nth(2)?;
    let (sources, _) = line.strip_prefix("*Generated from `")?.split_once("`. ")?;
    Some(sources.split("`, `").collect())
}
