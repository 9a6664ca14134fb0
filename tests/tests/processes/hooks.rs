//! Hooks: other systems receive the events of groups, whatever happens to them and to the nodes.

mod optional_kinds;

use std::collections::{BTreeMap, BTreeSet};
use std::io::Write;
use std::net::TcpStream;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use folkmoot_client::Carrier;
use folkmoot_outgoing::SigningKey;
use parking_lot::Mutex;
use serde_json::Value;

use super::full_size;
use super::http_server::{Request, respond, serve_with};
use super::node::{Cluster, Node, until};
use super::people::{connect, make_group, runtime, talk};

/// Nodes may call this machine.
const LOCAL: &str = "--outgoing-networks=127.0.0.0/8";
/// The end of a short answer that never comes, in bytes.
const GIGABYTE: usize = 1 << 30;

/// A call that another system received.
#[derive(Clone)]
struct Call {
    path: String,
    signature: (String, u64, String),
    body: String,
    event: Value,
    /// The group, if the event has a text.
    message_in: Option<String>,
}

/// Another system. Its answers depend on the path.
#[derive(Default)]
struct Receiver {
    calls: Mutex<Vec<Call>>,
    /// Paths that work again.
    repaired: Mutex<BTreeSet<String>>,
}

impl Receiver {
    fn start() -> (Arc<Self>, String) {
        let receiver = Arc::<Self>::default();
        let at = Arc::clone(&receiver);
        let addr = serve_with(move |request, stream| at.answer(&request, stream));
        (receiver, format!("http://{addr}"))
    }

    fn answer(&self, request: &Request, stream: &mut TcpStream) -> std::io::Result<()> {
        let path = request.what.trim_start_matches("POST ").to_owned();
        let header = |name: &str| request.headers[name].clone();
        let seconds = header("webhook-timestamp").parse().expect("a number");
        let event: Value = serde_json::from_str(&request.body).expect("JSON");
        let data = &event["data"];
        let message_in = data["text"]
            .as_str()
            .and(data["group"].as_str())
            .map(str::to_owned);
        let first = {
            let mut calls = self.calls.lock();
            let first = !calls.iter().any(|call| call.path == path);
            calls.push(Call {
                path: path.clone(),
                signature: (header("webhook-id"), seconds, header("webhook-signature")),
                body: request.body.clone(),
                event,
                message_in,
            });
            first
        };
        let repaired = self.repaired.lock().contains(&path);
        match path.as_str() {
            "/silent" if !repaired => std::thread::sleep(Duration::from_secs(60)),
            "/late" if first => std::thread::sleep(Duration::from_secs(12)),
            "/elsewhere" if !repaired => {
                return respond(stream, 307, "location: /fine\r\n", "");
            }
            "/picky" if request.body.contains("refused") => return respond(stream, 500, "", ""),
            "/gone" => return respond(stream, 410, "", ""),
            "/endless" => {
                write!(
                    stream,
                    "HTTP/1.1 200 OK\r\ncontent-length: {GIGABYTE}\r\n\r\n"
                )?;
                while stream.write_all(&[b'x'; 10_000]).is_ok() {}
                return Ok(());
            }
            _ => {}
        }
        respond(stream, 200, "", "")
    }

    /// The events at this path, without repetitions, by group. Checks that repetitions are equal.
    fn events(&self, path: &str) -> BTreeMap<String, Vec<Value>> {
        let mut by_id = BTreeMap::new();
        let mut by_group: BTreeMap<String, Vec<Value>> = BTreeMap::new();
        for call in self.calls.lock().iter().filter(|call| call.path == path) {
            let id = call.event["id"].as_str().expect("an id").to_owned();
            // The node may learn the `sub` of a user between two calls, and members may come and go.
            let mut event = call.event.clone();
            let data = event["data"].as_object_mut().expect("data");
            data.retain(|field, _| !field.ends_with("sub") && field != "mention_subs");
            data.remove("recipients");
            if let Some(before) = by_id.insert(id, event.clone()) {
                assert_eq!(before, event, "a repetition is equal");
                continue;
            }
            let group = call.event["data"]["group"].as_str().expect("a group");
            let events = by_group.entry(group.to_owned()).or_default();
            events.push(call.event.clone());
        }
        by_group
    }

    /// The number of different messages of a group at this path; much cheaper than their texts.
    fn count(&self, path: &str, group: &str) -> usize {
        let calls = self.calls.lock();
        let messages = calls
            .iter()
            .filter(|call| call.path == path && call.message_in.as_deref() == Some(group));
        BTreeSet::from_iter(messages.map(|call| &call.signature.0)).len()
    }

    fn texts(&self, path: &str, group: &str) -> Vec<String> {
        let events = self.events(path).remove(group).unwrap_or_default();
        let texts = events
            .iter()
            .filter_map(|event| event["data"]["text"].as_str());
        texts.map(str::to_owned).collect()
    }
}

fn add(node: &Node, args: &[&str]) -> (u64, String) {
    let hook = node.json(&[&["hook", "add"], args].concat());
    let secret = hook["secret"].as_str().expect("a secret").to_owned();
    (hook["hook"].as_u64().expect("a number"), secret)
}

fn hooks(node: &Node) -> Vec<Value> {
    let listed = node.at.get("/v1/hooks").expect("an answer");
    listed["hooks"].as_array().expect("hooks").clone()
}

#[test]
fn other_systems_receive_signed_events_of_the_wanted_kinds() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[LOCAL], &[]);
    let (receiver, at) = Receiver::start();
    let (lounge, id) = make_group(&node, "lounge", "local");
    let (_, other) = make_group(&node, "other", "local");
    let (all, secret) = add(&node, &[&format!("{at}/all")]);
    add(&node, &[&format!("{at}/joined"), "--kind", "joined"]);
    add(&node, &[&format!("{at}/other"), "--group", &other]);
    runtime().block_on(async {
        let bob = connect(&node, "bob", Carrier::Quic).await;
        let group = bob.group(lounge);
        group.join("Bob").await.expect("open");
        let seq = group.send("hello").await.expect("committed").seq;
        group.edit(seq, "hello!").await.expect("his own message");
        group.recall(seq).await.expect("his own message");
    });
    let events = until("all events", || {
        let events = receiver.events("/all").remove(&id)?;
        events
            .last()
            .is_some_and(|event| event["type"] == "folkmoot.recalled")
            .then_some(events)
    });
    let kinds: Vec<&str> = events
        .iter()
        .filter_map(|event| event["type"].as_str()?.strip_prefix("folkmoot."))
        .collect();
    assert!(
        kinds.ends_with(&["joined", "message", "edited", "recalled"]),
        "{kinds:?}"
    );
    assert_eq!(events[events.len() - 4]["data"]["user_name"], "Bob");
    let joined = receiver.events("/joined").remove(&id).expect("an event");
    assert_eq!(joined.len(), 1);
    let sending = runtime();
    let bob = sending.block_on(connect(&node, "bob", Carrier::Quic));
    until("an event with the sub of its sender", || {
        let events = receiver.events("/all").remove(&id)?;
        let has_sub = events.iter().any(|event| event["data"]["sub"] == "bob");
        sending
            .block_on(bob.group(lounge).send("again"))
            .expect("committed");
        has_sub.then_some(())
    });
    assert!(!receiver.events("/other").contains_key(&id));

    let key = SigningKey::parse(&secret).expect("a secret");
    let calls = receiver.calls.lock().clone();
    for call in calls.iter().filter(|call| call.path == "/all") {
        let (id, seconds, signature) = &call.signature;
        assert_eq!(call.event["id"], **id);
        assert_eq!(key.sign(id, *seconds, &call.body), *signature);
    }
    assert!(!format!("{:?}", hooks(&node)).contains(&secret));
    assert!(!node.log().contains(&secret));

    // A removed hook gets nothing any more, and the others do.
    let all = all.to_string();
    assert!(node.ask(&["hook", "rm", &all]).status.success());
    let again = node.ask(&["hook", "rm", &all]);
    assert!(String::from_utf8_lossy(&again.stderr).contains("there is no hook"));
    let count = |path: &str| {
        receiver
            .events(path)
            .remove(&id)
            .map_or(0, |events| events.len())
    };
    let runtime = runtime();
    let cat = runtime.block_on(connect(&node, "cat", Carrier::Quic));
    until("the end of the hook", || {
        let before = ["/all", "/joined"].map(count);
        runtime.block_on(async {
            let _ = cat.group(lounge).leave().await;
            cat.group(lounge).join("Cat").await.expect("open");
        });
        until("the other hook", || {
            (count("/joined") > before[1]).then_some(())
        });
        (count("/all") == before[0]).then_some(())
    });
}

#[test]
fn wrong_hooks_are_refused_with_the_reason() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[], &[]);
    let (receiver, at) = Receiver::start();
    let local = at.replace("127.0.0.1", "localhost");
    for (args, reason) in [
        (&["ftp://example.org"][..], "must begin with https://"),
        (&["example.org"], "must begin with https://"),
        (&[&at], "outgoing_networks"),
        (
            &["https://example.org", "--kind", "noise"],
            "there is no kind noise",
        ),
        (
            &["https://example.org", "--group", "lounge"],
            "not the id of a group",
        ),
        (
            &["https://example.org", "--unread-after-seconds=60"],
            "with the kind `unread`",
        ),
        (
            &["https://example.org", "--small-group=1000000"],
            "between 1 and 2000",
        ),
    ] {
        let refused = node.ask(&[&["hook", "add"], args].concat());
        let said = String::from_utf8_lossy(&refused.stderr).into_owned();
        assert!(
            !refused.status.success() && said.contains(reason),
            "{args:?}: {said}"
        );
    }
    // Only the call shows where a name leads.
    add(&node, &[&local]);
    make_group(&node, "lounge", "local");
    until("the refusal", || {
        let hook = hooks(&node).pop()?;
        hook["error"]
            .as_str()?
            .contains("outgoing_networks")
            .then_some(())
    });
    assert!(receiver.calls.lock().is_empty());
}

#[test]
fn a_broken_receiver_delays_only_its_own_events() {
    let folder = tempfile::tempdir().expect("a folder");
    let node = Node::start(&folder.path().join("node"), &[LOCAL], &[]);
    let (receiver, at) = Receiver::start();
    let (lounge, id) = make_group(&node, "lounge", "local");
    let paths = [
        "/fine",
        "/silent",
        "/late",
        "/elsewhere",
        "/endless",
        "/gone",
    ];
    let messages = ["--kind", "message"];
    for path in paths {
        add(
            &node,
            &[&[format!("{at}{path}").as_str()][..], &messages].concat(),
        );
    }
    let sent: Vec<String> = (0..5).map(|n| format!("message {n}")).collect();
    runtime().block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await.group(lounge);
        for text in &sent {
            ann.send(text.clone()).await.expect("committed");
        }
    });
    let all_at = |path: &str| {
        until(path, || (receiver.texts(path, &id) == sent).then_some(()));
    };
    all_at("/fine");
    all_at("/endless");
    let calls = |path: &str| {
        let calls = receiver.calls.lock();
        calls.iter().filter(|call| call.path == path).count()
    };
    assert_eq!(
        calls("/endless"),
        sent.len(),
        "the first part of an answer is enough"
    );
    assert!(receiver.texts("/silent", &id).len() <= 1);
    let state = |path: &str, key: &str| {
        let url = format!("{at}{path}");
        let hook = hooks(&node)
            .into_iter()
            .find(|hook| hook["url"] == url.as_str());
        hook.expect("the hook")[key].clone()
    };
    until("the end of a hook", || {
        let state = state("/gone", "state");
        state.as_str()?.contains("410").then_some(())
    });
    until("the error", || {
        let error = state("/elsewhere", "error");
        error.as_str()?.contains("redirect").then_some(())
    });
    // Each hook reads the log by itself.
    until("all to wait", || {
        (state("/elsewhere", "waiting") == sent.len()).then_some(())
    });
    assert_eq!(calls("/fine"), sent.len(), "hooks follow no redirects");
    for path in ["/silent", "/elsewhere"] {
        receiver.repaired.lock().insert(path.to_owned());
    }
    for path in ["/late", "/elsewhere", "/silent"] {
        all_at(path);
        assert!(calls(path) > sent.len(), "{path}: repeated");
    }
    until("nothing to wait", || {
        let waiting = state("/silent", "waiting") == 0 && state("/silent", "error").is_null();
        waiting.then_some(())
    });
}

#[test]
fn an_operator_sees_and_skips_a_stuck_event() {
    let folder = tempfile::tempdir().expect("a folder");
    let flags = [LOCAL, "--shards=1", "--link-previews=off"];
    let mut node = Node::start(&folder.path().join("node"), &flags, &[]);
    let (receiver, at) = Receiver::start();
    let groups = ["a", "b", "c", "healthy"].map(|name| make_group(&node, name, "local"));
    add(&node, &[&format!("{at}/picky"), "--kind", "message"]);
    let runtime = runtime();
    let say = |node: &Node, group: usize, text: &str| {
        runtime.block_on(async {
            let ann = connect(node, "ann", Carrier::Quic).await;
            ann.group(groups[group].0)
                .send(text)
                .await
                .expect("sent")
                .seq
        })
    };
    let has = |group: usize, text: &str| {
        let texts = receiver.texts("/picky", &groups[group].1);
        texts.iter().any(|one| one == text)
    };
    let [stuck, ..] = [0, 1, 2].map(|group| say(&node, group, "refused"));
    let behind = say(&node, 0, "behind");
    until("stuck events", || {
        (hooks(&node)[0]["stuck_groups"] == 3).then_some(())
    });
    say(&node, 3, "fine");
    until("the healthy group", || has(3, "fine").then_some(()));
    assert!(!has(0, "behind"));
    let listed = node.json(&["hook", "ls"])[0]["stuck"].to_string();
    assert!(
        listed.contains(&groups[0].1) && listed.contains("with 500"),
        "{listed}"
    );

    let skip = |seq: u64| node.ask(&["hook", "skip", "1", &groups[0].1, &seq.to_string()]);
    let wrong = skip(behind);
    assert!(
        String::from_utf8_lossy(&wrong.stderr).contains("not among the stuck"),
        "{wrong:?}"
    );
    assert!(skip(stuck).status.success());
    until("the next event", || has(0, "behind").then_some(()));
    until("one less", || {
        (hooks(&node)[0]["stuck_groups"] == 2).then_some(())
    });
    assert!(skip(stuck).status.success(), "safe to repeat");

    // The other two hold the position back, so the node reads the skipped event again.
    node.kill();
    node.again();
    until("the node", || node.at.ready().then_some(()));
    say(&node, 0, "later");
    until("a later event", || has(0, "later").then_some(()));
}

/// The node that leads the shard of a group.
fn leader(node: &Node, group: &str) -> Option<usize> {
    let shard = node.at.get(&format!("/v1/groups/{group}"))?["shard"].clone();
    let shards = node.at.get("/v1/shards")?;
    let mut shards = shards["shards"].as_array()?.iter();
    let shard = shards.find(|one| one["shard"] == shard)?;
    let is_complete = shard["voters"].as_array()?.len() == 3;
    let leader = shard["leader"].as_u64().filter(|_| is_complete)?;
    usize::try_from(leader).ok()?.checked_sub(1)
}

#[test]
fn every_event_arrives_in_order_although_leaders_are_killed() {
    let mut cluster = Cluster::start(&["eu"; 3], &["--shards=4", LOCAL]);
    let (receiver, at) = Receiver::start();
    add(&cluster.nodes[0], &[&format!("{at}/all")]);
    // Clients stay with the last node, so one of the others has to lead.
    let groups: Vec<_> = (0..12)
        .map(|n| make_group(&cluster.nodes[2], &format!("group {n}"), "eu"))
        .collect();
    let led = until("leaders", || {
        let leaders = groups.iter().map(|(_, id)| leader(&cluster.nodes[2], id));
        let leaders: Vec<usize> = leaders.collect::<Option<_>>()?;
        let led = leaders.iter().position(|leader| *leader < 2)?;
        Some((led, leaders[led]))
    });
    let (group, id) = groups[led.0].clone();
    let runtime = runtime();
    let stop = Arc::new(AtomicBool::new(false));
    let talks: Vec<_> = ["ann", "bob", "cat"]
        .into_iter()
        .map(|name| {
            let client = runtime.block_on(async {
                let client = connect(&cluster.nodes[2], name, Carrier::Quic).await;
                let _ = client.group(group).join(name).await;
                client
            });
            runtime.spawn(talk(client, group, name.to_owned(), Arc::clone(&stop)))
        })
        .collect();
    let heard = |at_least: usize| {
        until("more events", || {
            (receiver.count("/all", &id) >= at_least).then_some(())
        });
    };
    heard(100);
    let kills = if full_size() { 3 } else { 2 };
    for killed in [led.1, 1 - led.1, led.1].into_iter().take(kills) {
        let before = receiver.count("/all", &id);
        cluster.nodes[killed].kill();
        heard(before + 200);
        cluster.nodes[killed].again();
        until("the node", || {
            cluster.nodes[killed].at.ready().then_some(())
        });
    }
    stop.store(true, Ordering::Relaxed);
    let mut sent: Vec<String> = Vec::new();
    for talk in talks {
        sent.extend(runtime.block_on(talk).expect("no panic"));
    }
    until("all messages", || {
        (receiver.count("/all", &id) == sent.len()).then_some(())
    });
    let mut texts = receiver.texts("/all", &id);
    texts.sort();
    sent.sort();
    assert_eq!(texts, sent);
    for (group, events) in receiver.events("/all") {
        let seqs = events.iter().map(|event| event["data"]["seq"].as_u64());
        assert!(seqs.eq((1..=events.len() as u64).map(Some)), "{group}");
    }
}
