use folkmoot_ops::api::status::NodeStatus;
use serde_json::json;

use super::describe;

#[test]
fn the_verdict_comes_first_and_each_fact_has_one_line() {
    let answer = json!({
        "healthy": true, "ready": true, "problems": [], "warnings": ["late"], "advice": [],
        "cluster": "c0", "kind": "cluster", "node": 1, "name": "a", "region": "eu",
        "version": "1", "uptime_ms": 9, "listen": "[::]:443", "certificate": "f0",
        "nodes": 2, "regions": 1, "shards": 4, "shards_voted": 4, "shards_led": 2,
        "sessions": { "quic": 3, "websocket": 5 }, "leader_changes": 0, "tentative": 0,
        "reached_through": [], "waits_to_vote": [], "meta_version": 7, "meta_voters": [1, 2],
        "not_survived": [],
    });
    let mut status: NodeStatus = serde_json::from_value(answer).expect("a status");
    let text = describe(&status);
    let lines: Vec<&str> = text.lines().collect();
    assert_eq!(lines[..3], ["healthy", "warning: late", ""]);
    // The four empty values have no line.
    assert!(lines.len() == 20 && lines[19].ends_with("  1, 2"), "{text}");
    assert!(text.contains("  quic 3, websocket 5\n"), "{text}");

    status.healthy = false;
    status.problems = vec!["a".to_owned(), "b".to_owned()];
    status.not_survived = vec!["x".to_owned(), "y".to_owned()];
    let text = describe(&status);
    assert!(text.starts_with("a\nb\nwarning: late\n\ncluster"), "{text}");
    assert_eq!(text.lines().last().map(str::trim), Some("y"));
}
