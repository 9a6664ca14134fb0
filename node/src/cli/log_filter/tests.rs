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
