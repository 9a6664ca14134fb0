//! Parses the log filter in the configuration key `log`.
//!
//! `folkmoot_node` was once a single crate. A filter that names this crate still applies to
//! the crates that were split off, so that operators see the same messages as before.

use tracing_subscriber::EnvFilter;
use tracing_subscriber::filter::ParseError;

/// The crate that was split.
const NODE: &str = "folkmoot_node";
/// The crates and modules that were split off from `NODE`.
const SPLIT_OFF: [&str; 18] = [
    "folkmoot_ports",
    "folkmoot_actions",
    "folkmoot_edge",
    "folkmoot_cluster",
    "folkmoot_ops",
    "folkmoot_demo",
    "folkmoot_audit",
    "folkmoot_backup::backups",
    "folkmoot_backup::copy_watch",
    "folkmoot_backup::waiting_files",
    "folkmoot_archive",
    "folkmoot_erasure",
    "folkmoot_certificates",
    "folkmoot_sign_in::revocations",
    "folkmoot_sign_in::providers",
    "folkmoot_media::address_secrets",
    "folkmoot_moderation::cases",
    "folkmoot_search::node_search",
];
/// The crates that hold the remaining modules of `NODE`, under the same module names. Their names
/// begin with `NODE`, so a directive for the whole crate applies to them.
const PARTS: [&str; 2] = ["folkmoot_node_core", "folkmoot_node_admin"];
/// Pairs of an old log target and the crate to which its code has moved.
const MODULES: [(&str, &str); 3] = [
    ("folkmoot_ports", "folkmoot_actions"),
    ("folkmoot_node::edge", "folkmoot_edge"),
    ("folkmoot_node::cluster", "folkmoot_cluster"),
];

/// Parses a filter such as `folkmoot_node=debug,info`. Some libraries are off unless the filter
/// names them: openraft, whose warning for each message to a dead node hides the one line that
/// names the node, and the libraries for calls, in which anybody can cause a line for each packet.
pub(super) fn parse(text: &str) -> Result<EnvFilter, ParseError> {
    EnvFilter::try_new(format!(
        "openraft=off,str0m=off,dimpl=off,is=off,sctp_proto=off,{}",
        expand(text)
    ))
}

/// Adds directives for the crates that were split off. If two directives name the same
/// target, the last one wins. Directives for modules therefore follow those for the whole
/// crate, and the original directives come last.
fn expand(text: &str) -> String {
    let directives = || text.split(',').filter(|directive| !directive.is_empty());
    let of_crate = directives()
        .filter_map(|directive| options_of(directive, NODE))
        .flat_map(|options| SPLIT_OFF.map(|target| format!("{target}{options}")));
    let of_modules = directives().flat_map(for_moved_module);
    let original = directives().map(str::to_owned);
    let all: Vec<String> = of_crate.chain(of_modules).chain(original).collect();
    all.join(",")
}

/// Rewrites a directive for each place to which its module may have moved.
fn for_moved_module(directive: &str) -> Vec<String> {
    let renamed = |(old, new)| Some(format!("{new}{}", options_of(directive, old)?));
    if let Some(of_crate) = MODULES.into_iter().find_map(renamed) {
        return vec![of_crate];
    }
    match directive.split_once("::") {
        Some((NODE, module)) => PARTS.map(|part| format!("{part}::{module}")).into(),
        _ => Vec::new(),
    }
}

/// The span and the level of a directive, if its target is `target`.
fn options_of<'a>(directive: &'a str, target: &str) -> Option<&'a str> {
    let options = directive.strip_prefix(target)?;
    (options.is_empty() || options.starts_with(['=', '['])).then_some(options)
}

#[cfg(test)]
mod tests;
