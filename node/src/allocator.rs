//! The allocator and its options.

use std::os::unix::process::CommandExt;
use std::process::Command;
use std::{env, io};

/// Uses mimalloc, because a node allocates and frees millions of small buffers a second. RocksDB
/// keeps the system's allocator: with mimalloc's feature `override`, the program crashes under
/// libfaketime, and is no faster.
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

/// Environment variables that tune mimalloc. By default, it returns free memory to the system after
/// a second, in pieces that split huge pages. A busy node needs that memory again for its next
/// checkpoint, and pays a page fault for each page.
const OPTIONS: [(&str, &str); 2] = [
    ("MIMALLOC_PURGE_DELAY", "10000"),
    ("MIMALLOC_ALLOW_THP", "2"),
];

/// Re-executes this program in the same process, with those `OPTIONS` that the environment lacks.
/// mimalloc reads them before `main`, and has no safe function to change them. Returns `None` if
/// there is nothing to do, or the error of `exec`, after which the process no longer ignores
/// `SIGPIPE`.
pub(crate) fn restart_with_options() -> Option<io::Error> {
    let is_missing = |(name, _): &(&str, &str)| env::var_os(name).is_none();
    let mut args = env::args_os();
    let (program, name) = (env::current_exe().ok()?, args.next()?);
    // Somebody may have started this program through the dynamic loader.
    let is_loader = program.file_name()?.to_string_lossy().starts_with("ld-");
    (!is_loader && OPTIONS.iter().any(is_missing)).then(|| {
        let missing = OPTIONS.into_iter().filter(is_missing);
        Command::new(program)
            .arg0(name)
            .args(args)
            .envs(missing)
            .exec()
    })
}
