//! Embeds the files of the chat app and of the console in the program, both uncompressed and
//! compressed.

use std::error::Error;
use std::fmt::Write as _;
use std::io::Write as _;
use std::path::{Path, PathBuf};
use std::{env, fs};

use flate2::Compression;
use flate2::write::GzEncoder;

const BUILT: &str = "../web/dist";

fn main() -> Result<(), Box<dyn Error>> {
    println!("cargo:rerun-if-changed={BUILT}");
    embed("app")?;
    embed("console")
}

/// Generates the Rust source that lists the files of `page`, which is `app` or `console`.
fn embed(page: &str) -> Result<(), Box<dyn Error>> {
    let built = PathBuf::from(env::var("CARGO_MANIFEST_DIR")?).join(BUILT);
    let root = built.join(page);
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let mut list = String::from("&[\n");
    for (number, name) in names(&root)?.iter().enumerate() {
        let plain = fs::read(root.join(name))?;
        // Embed a copy, because the page may be rebuilt before this crate is compiled.
        let path = out.join(format!("{page}-{number}"));
        fs::write(&path, &plain)?;
        let compressed = out.join(format!("{page}-{number}.gz"));
        let mut gzip = GzEncoder::new(Vec::new(), Compression::best());
        gzip.write_all(&plain)?;
        let gzip = gzip.finish()?;
        // Pictures and fonts are compressed already.
        let is_smaller = gzip.len() < plain.len() / 10 * 9;
        fs::write(&compressed, if is_smaller { &gzip[..] } else { &[] })?;
        writeln!(
            list,
            "File {{ name: {name:?}, plain: include_bytes!({path:?}), gzip: include_bytes!({compressed:?}) }},"
        )?;
    }
    list.push(']');
    fs::write(out.join(format!("{page}_files.rs")), list)?;
    Ok(())
}

/// The paths of all files in a folder and its subfolders, with `/` on every system.
fn names(root: &Path) -> Result<Vec<String>, Box<dyn Error>> {
    let mut names = Vec::new();
    // The folder may be missing: the program must also build before `npm run build` has run.
    let mut folders = Vec::from_iter(root.is_dir().then(|| root.to_owned()));
    while let Some(folder) = folders.pop() {
        for entry in fs::read_dir(folder)? {
            let path = entry?.path();
            if path.is_dir() {
                folders.push(path);
            } else {
                let parts = path.strip_prefix(root)?.iter().map(|part| part.to_str());
                let parts: Option<Vec<&str>> = parts.collect();
                names.push(parts.ok_or("a file name is not UTF-8")?.join("/"));
            }
        }
    }
    names.sort();
    Ok(names)
}
