use serde_json::json;

use super::{Wanted, connections, counts, fanout, path, quiet, slow};

fn cell(
    host: &str,
    kind: &str,
    rate: Option<f64>,
    cost: f64,
    deliveries: f64,
) -> serde_json::Value {
    json!({
        "host": host, "kind": kind, "rate": rate, "listeners": 1000, "slow": 0, "memory": 150 << 20, "limit": "none",
        "cpu_seconds_per_million": cost, "deliveries_per_second": deliveries,
        "delay_ms": { "p99": 60.0 },
    })
}

#[test]
fn fan_out_is_compared_with_the_best_peer_and_the_floor() {
    let both = |host: &str, kind: &str, cost, deliveries| {
        [
            cell(host, kind, Some(100.0), cost, 1e5),
            cell(host, kind, None, cost, deliveries),
        ]
    };
    let cells = [
        both("folkmoot websocket", "ours", 2.4, 3e6),
        both("folkmoot websocket, window 0", "ours", 7.0, 2e6),
        both("folkmoot quic", "ours", 4.4, 7e5),
        both("redis pub/sub", "peer", 5.0, 2e6),
        both("redis pub/sub, tls", "peer", 7.0, 1e6),
        both("nats core", "peer", 10.0, 7e5),
        both("floor, tls", "floor", 1.2, 1.5e6),
    ]
    .concat();
    let rows = fanout(&json!({ "cells": cells })).expect("rows");
    let row = |at: usize| (&rows[at], rows[at].peer.as_ref().expect("a peer"));
    let (websocket, peer) = row(0);
    assert_eq!((peer.name.as_str(), peer.times), ("redis pub/sub", 0.48));
    assert_eq!(websocket.floor.as_ref().map(|floor| floor.times), Some(2.0));
    assert!(websocket.holds);
    let (quic, peer) = row(1);
    assert_eq!((peer.name.as_str(), peer.figure), ("nats core", 10.0));
    assert!(!quic.holds, "its floor was not measured");
    let (no_window, peer) = row(2);
    assert_eq!(peer.name, "redis pub/sub, tls");
    assert_eq!((peer.times, no_window.holds), (1.0, true));
    let (most, peer) = row(3);
    assert_eq!((peer.times, most.holds), (1.5, false));
    assert_eq!(most.wanted, Wanted::LeastTimes(2.0));
}

#[test]
fn the_targets_of_a_commit_come_from_its_report() {
    let report = json!({
        "targets": [
            { "what": "rate", "unit": "×", "wanted": { "least": 1.8 }, "value": 2.0 },
            { "what": "CPU", "over": "baseline", "wanted": { "most": 0.5 }, "value": null },
            { "what": "allocations", "command": "test", "wanted": { "most": 60.0 }, "value": null },
        ],
        "goals": [{ "what": "delay", "unit": "×", "wanted": { "most": 20.0 }, "value": 52.0 }],
    });
    let rows = path(&report).expect("rows");
    let found: Vec<_> = rows.iter().map(|row| (row.wanted, row.holds)).collect();
    assert_eq!(
        found,
        [(Wanted::Least(1.8), true), (Wanted::Most(20.0), false)]
    );
}

#[test]
fn a_missing_peer_is_not_compared() {
    let ours = |host| cell(host, "ours", Some(20.0), 1.0, 2e4);
    let mut cells = vec![ours("folkmoot websocket"), ours("folkmoot quic")];
    let rows = quiet(&json!({ "cells": cells })).expect("rows");
    assert!(rows.iter().all(|row| !row.holds), "NATS was not measured");
    cells.push(cell("nats core", "peer", Some(20.0), 2.0, 2e4));
    let rows = quiet(&json!({ "cells": cells })).expect("rows");
    assert!(rows.iter().all(|row| row.holds));
    assert!(quiet(&json!({ "cells": [] })).is_err());
}

#[test]
fn slow_readers_are_compared_with_a_run_without_them() {
    let mut some = cell("folkmoot websocket", "ours", Some(100.0), 2.0, 1e5);
    some["slow"] = json!(100);
    some["delay_ms"]["p99"] = json!(67.0);
    some["memory"] = json!(200 << 20);
    let all = cell("folkmoot websocket", "ours", Some(100.0), 2.0, 1e5);
    let rows = slow(&json!({ "cells": [all, some] })).expect("rows");
    assert!(!rows[0].holds, "67 is more than a tenth above 60");
    assert_eq!((rows[1].ours, rows[1].holds), (50.0, true));
}

#[test]
fn figures_without_a_peer_are_compared_with_their_targets() {
    let rows = json!({ "connections": 1000, "rows": [
        { "host": "folkmoot websocket", "server": 18.0 * 1024.0 },
        { "host": "folkmoot quic", "server": 20.0 * 1024.0 },
        { "host": "redis pub/sub", "server": 6.0 * 1024.0 },
        { "host": "floor, tcp", "server": 1024.0 },
    ] });
    let rows = connections(&rows).expect("rows");
    assert_eq!(
        rows.iter().map(|row| row.holds).collect::<Vec<_>>(),
        [false, true]
    );
    assert_eq!(rows[0].peer.as_ref().map(|peer| peer.times), Some(3.0));
    let asked = json!({ "groups": 1000, "rows": [{ "server_ms": 6.0, "round_trips": 1 }] });
    let rows = counts(&asked).expect("rows");
    assert_eq!(
        rows.iter().map(|row| row.holds).collect::<Vec<_>>(),
        [false, true]
    );
}
