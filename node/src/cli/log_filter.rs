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
mod tests {
    use tracing::Level;

    use super::*;

    #[test]
    fn a_filter_for_the_node_applies_to_the_crates_that_were_split_off() {
        let filter = parse("folkmoot_node=debug,warn").expect("a valid filter");
        let subscriber = tracing_subscriber::fmt().with_env_filter(filter).finish();
        tracing::subscriber::with_default(subscriber, || {
            assert!(tracing::enabled!(target: "folkmoot_node_core::boot", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_ports", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_actions::cases", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_edge::session", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_cluster::leader", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_ops", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_demo", Level::DEBUG));
            assert!(tracing::enabled!(target: "folkmoot_audit", Level::DEBUG));
            assert!(!tracing::enabled!(target: "folkmoot_gossip", Level::INFO));
        });
    }

    #[test]
    fn a_filter_for_a_module_follows_it_into_another_crate() {
        let text = "folkmoot_node::boot=debug,folkmoot_node::http=off,folkmoot_node=info";
        let filter = parse(text).expect("a valid filter");
        let subscriber = tracing_subscriber::fmt().with_env_filter(filter).finish();
        tracing::subscriber::with_default(subscriber, || {
            assert!(tracing::enabled!(target: "folkmoot_node_core::boot::sockets", Level::DEBUG));
            assert!(!tracing::enabled!(target: "folkmoot_node_core::config", Level::DEBUG));
            assert!(!tracing::enabled!(target: "folkmoot_node_admin::http", Level::ERROR));
            assert!(tracing::enabled!(target: "folkmoot_node_admin::app", Level::INFO));
        });
    }

    #[test]
    fn openraft_logs_only_if_the_filter_names_it() {
        for (text, logs) in [("debug", false), ("info,openraft=warn", true)] {
            let filter = parse(text).expect("a valid filter");
            let subscriber = tracing_subscriber::fmt().with_env_filter(filter).finish();
            tracing::subscriber::with_default(subscriber, || {
                assert_eq!(
                    tracing::enabled!(target: "openraft::core", Level::WARN),
                    logs
                );
                assert!(tracing::enabled!(target: "folkmoot_cluster", Level::INFO));
            });
        }
    }

    #[test]
    fn modules_that_became_crates_are_translated() {
        assert_eq!(
            expand("folkmoot_ports=debug"),
            "folkmoot_actions=debug,folkmoot_ports=debug"
        );
        assert_eq!(
            expand("folkmoot_node::edge=trace,info"),
            "folkmoot_edge=trace,folkmoot_node::edge=trace,info"
        );
        assert_eq!(
            expand("folkmoot_node::cluster[join]"),
            "folkmoot_cluster[join],folkmoot_node::cluster[join]"
        );
    }

    #[test]
    fn a_directive_for_one_crate_overrides_the_one_for_the_node() {
        let expanded = expand("folkmoot_edge=warn,folkmoot_node::cluster=info,folkmoot_node=debug");
        let last = |target: &str| {
            let directives = expanded.split(',');
            directives
                .filter_map(|directive| options_of(directive, target))
                .next_back()
        };
        assert_eq!(last("folkmoot_edge"), Some("=warn"));
        assert_eq!(last("folkmoot_cluster"), Some("=info"));
        assert_eq!(last("folkmoot_ops"), Some("=debug"));
    }

    #[test]
    fn other_filters_do_not_change() {
        for text in ["", "info,openraft=warn", "folkmoot_node_x=debug"] {
            assert_eq!(expand(text), text);
        }
    }
}
