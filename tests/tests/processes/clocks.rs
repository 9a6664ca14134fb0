//! The runbook "A wrong clock". It has no commands besides `status`, because the nodes act themselves.

use std::cell::Cell;
use std::fs;
use std::time::{SystemTime, UNIX_EPOCH};

use folkmoot_tests::chaos::clock::Clock;
use serde_json::json;

use crate::api::App;
use crate::media::has;
use crate::node::{Cluster, Node, Running, command, until};
use crate::people::{self, runtime};

const HOUR_MS: i64 = 3_600_000;

/// Starts one node for each clock.
fn start<const NODES: usize>(clocks: &[Clock; NODES]) -> Cluster {
    let next = Cell::new(0_usize);
    let with_clock = || {
        let (mut program, variables) = (command(), clocks[next.get()].environment());
        program.envs(variables.iter().filter_map(|line| line.split_once('=')));
        program
    };
    let cluster = Cluster::start_through(with_clock, &["eu"; NODES], |place| {
        next.set(place);
        let flags = vec!["--shards=1".to_owned(), format!("--voters={NODES}")];
        (Running::anywhere(), flags)
    });
    // Some versions of libfaketime leave these behind when their process is killed.
    for node in &cluster.nodes {
        for name in ["faketime_shm", "sem.faketime_sem"] {
            let _ = fs::remove_file(format!("/dev/shm/{name}_{}", node.at.pid));
        }
    }
    cluster
}

fn ignores_its_clock(node: &Node) -> bool {
    let answer = node.at.http("GET /readyz", "");
    answer.is_some_and(|(_, body)| body.contains("so this node ignores it"))
}

/// By how many hours a new message is ahead of the real time.
async fn hours_ahead(app: &App, group: &str) -> i64 {
    let messages = format!("/v1/groups/{group}/messages");
    let time_ms = people::until("a new message", || async {
        let (_, sent) = app.post(&messages, json!({ "text": "now" })).await;
        let path = format!("{messages}/{}", sent["seq"].as_u64()?);
        app.get(&path).await.1["time_ms"].as_i64()
    })
    .await;
    let now = SystemTime::now().duration_since(UNIX_EPOCH);
    let now_ms = now.expect("a clock").as_millis() as i64;
    (time_ms - now_ms + HOUR_MS / 2).div_euclid(HOUR_MS)
}

async fn new_group(app: &App) -> String {
    people::until("a group", || async {
        let ann = json!({ "sub": "ann", "name": "Ann" });
        app.post("/v1/users", ann).await;
        let office = json!({ "name": "Office", "owner": "sub:ann" });
        let (_, made) = app.post("/v1/groups", office).await;
        made["id"].as_str().map(str::to_owned)
    })
    .await
}

#[test]
fn only_messages_that_expire_wait_while_a_lone_node_doubts_its_clock() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let clocks = [Clock::new(folder.path().join("clock")).expect("libfaketime")];
    let cluster = start(&clocks);
    let app = App::new(&cluster.nodes[0], "shop", "users,groups,messages");
    runtime.block_on(async {
        let (lasting, expiring) = (new_group(&app).await, new_group(&app).await);
        let path = format!("/v1/groups/{expiring}");
        people::until("a period", || async {
            let (status, _) = app.patch(&path, json!({ "keep_seconds": 3_600 })).await;
            (status < 300).then_some(())
        })
        .await;
        clocks[0].set(2 * HOUR_MS).expect("set");
        let messages = format!("{path}/messages");
        people::until("a message that has to wait", || async {
            let (_, answer) = app.post(&messages, json!({ "text": "now" })).await;
            let waits = answer.to_string().contains("clock has jumped");
            waits.then_some(())
        })
        .await;
        assert_eq!(hours_ahead(&app, &lasting).await, 0);
        clocks[0].set(0).expect("set");
        assert_eq!(hours_ahead(&app, &expiring).await, 0);
    });
}

#[test]
fn a_cluster_follows_a_step_of_all_clocks_and_not_of_one() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let clocks = ["first", "second", "third"]
        .map(|name| Clock::new(folder.path().join(name)).expect("libfaketime"));
    let cluster = start(&clocks);
    let first = &cluster.nodes[0];
    let app = App::new(first, "shop", "users,groups,messages,moderation");
    let group = runtime.block_on(new_group(&app));

    // The founder, which was alone a moment ago.
    clocks[0].set(2 * HOUR_MS).expect("set");
    until("the wrong clock", || ignores_its_clock(first).then_some(()));
    assert_eq!(runtime.block_on(hours_ahead(&app, &group)), 0);

    let logged: Vec<usize> = cluster.nodes.iter().map(|node| node.log().len()).collect();
    for clock in &clocks {
        clock.set(2 * HOUR_MS).expect("set");
    }
    for (node, before) in cluster.nodes.iter().zip(logged) {
        until("a ready node with the new time", || {
            let follows = node.log()[before..].contains("corrected this node's time");
            (follows && node.at.ready() && !ignores_its_clock(node)).then_some(())
        });
    }
    assert_eq!(runtime.block_on(hours_ahead(&app, &group)), 2);

    for clock in &clocks {
        clock.set(HOUR_MS).expect("set");
    }
    until("a ready node that reports the step back", || {
        let is_reported = has(&first.ask(&["status"]).stdout, "This ends in");
        (is_reported && first.at.ready()).then_some(())
    });
    assert_eq!(runtime.block_on(hours_ahead(&app, &group)), 2);
}
