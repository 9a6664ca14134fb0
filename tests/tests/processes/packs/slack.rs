//! A team moves in from Slack.

use std::fs;
use std::path::Path;
use std::process::Stdio;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use axum::Router;
use axum::http::StatusCode;
use axum::response::{Html, IntoResponse, Redirect};
use axum::routing::get;
use serde_json::{Value, json};
use tokio::net::TcpListener;
use tokio::sync::Notify;

use super::{ALL, audited, download, messages, path, refusal, text};
use crate::accounts::{self, Browser, PASSWORD, ok};
use crate::api::App;
use crate::node::{self, Node};
use crate::people::{runtime, until};

/// In seconds since 1970.
const THEN: u64 = 1_500_000_000;

fn ts(seconds: u64) -> String {
    format!("{}.000100", THEN + seconds)
}

pub(super) fn said(seconds: u64, user: &str, text: &str, more: Value) -> Value {
    let mut message = json!({ "type": "message", "ts": ts(seconds), "user": user, "text": text });
    for (name, value) in more.as_object().into_iter().flatten() {
        message[name] = value.clone();
    }
    message
}

pub(super) fn write(folder: &Path, file: &str, content: &Value) {
    let file = folder.join(file);
    fs::create_dir_all(file.parent().expect("a folder")).expect("a folder");
    fs::write(file, content.to_string()).expect("written");
}

/// Serves these routes on a free port. Returns their address.
async fn serve(routes: Router) -> String {
    let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
    let address = format!("http://{}", listener.local_addr().expect("an address"));
    tokio::spawn(async { axum::serve(listener, routes).await });
    address
}

fn write_workspace(export: &Path, files: &str) {
    let user = |id: &str, name: &str, real: &str| json!({ "id": id, "name": name, "profile": { "real_name": real, "email": format!("{name}@example.org") } });
    let mut deleted = user("U3", "cy", "Cy Gone");
    deleted["deleted"] = true.into();
    write(
        export,
        "users.json",
        &json!([
            user("U1", "ada l", "Ada"),
            user("U2", "bo", "Bo Berg"),
            deleted
        ]),
    );
    let channel = json!({ "id": "C1", "name": "general", "created": THEN, "creator": "U3", "members": ["U1", "U2", "U3"], "topic": { "value": "Tea" } });
    write(export, "channels.json", &json!([channel]));
    write(
        export,
        "groups.json",
        &json!([{ "id": "G1", "name": "secret", "creator": "U1", "members": ["U1"] }]),
    );
    write(
        export,
        "dms.json",
        &json!([{ "id": "D1", "members": ["U1", "U2"] }]),
    );
    let file = |id: &str, name: &str| json!({ "files": [{ "id": id, "name": name, "url_private": format!("{files}/{id}?t=token") }] });
    let day = json!([
        said(
            10,
            "U3",
            "*Welcome*, <@U2>",
            json!({ "thread_ts": ts(10), "pinned_to": ["C1"], "reactions": [{ "name": "tada", "users": ["U1", "U2"] }] })
        ),
        said(
            20,
            "U2",
            "thanks",
            json!({ "thread_ts": ts(10), "edited": { "ts": ts(25) } })
        ),
        said(
            30,
            "U1",
            "a reply to nothing",
            json!({ "thread_ts": ts(1) })
        ),
        said(40, "U2", "another one", json!({ "thread_ts": ts(1) })),
        said(50, "U1", "the plan", file("F1", "plan.txt")),
        said(60, "U1", "the minutes", file("F2", "minutes.txt")),
        said(70, "U1", "the disk", file("F3", "disk.iso")),
    ]);
    write(export, "general/2017-07-14.json", &day);
    write(
        export,
        "secret/2017-07-14.json",
        &json!([said(10, "U1", "only for me", Value::Null)]),
    );
    write(
        export,
        "D1/2017-07-14.json",
        &json!([said(10, "U1", "hello Bo", Value::Null)]),
    );
    fs::create_dir_all(export.join("__uploads/F3")).expect("a folder");
    let sparse = fs::File::create(export.join("__uploads/F3/disk.iso")).expect("a file");
    sparse.set_len(4_000_000_000).expect("a hole");
}

fn counts(report: &Value) -> Vec<(u64, u64)> {
    let number = |value: &Value| value.as_u64().expect("a number");
    let groups = report["groups"].as_array().expect("groups").iter();
    groups
        .map(|group| (number(&group["added"]), number(&group["existing"])))
        .collect()
}

#[test]
fn an_export_that_is_imported_twice_gives_one_copy_with_its_times_authors_and_threads() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, link) = accounts::start(folder.path(), &["--outgoing-networks=127.0.0.0/8"]);
    let [export, map, links] =
        ["export", "map.csv", "links.csv"].map(|name| folder.path().join(name));
    runtime().block_on(async {
        let has_minutes = Arc::new(AtomicBool::new(false));
        let is_there = Arc::clone(&has_minutes);
        let minutes = move || async move {
            match is_there.load(Ordering::Relaxed) {
                true => "minutes".into_response(),
                false => Html("Sign in").into_response(),
            }
        };
        let files = Router::new()
            .route("/F1", get(|| async { Redirect::to("/moved") }))
            .route("/moved", get(|| async { "plan" }))
            .route("/F2", get(minutes));
        write_workspace(&export, &serve(files).await);
        let (mut ada, _) = accounts::found_team(&node, &link).await;

        let import = ["import", "slack", path(&export)];
        let question = refusal(&node, &import);
        assert!(question.contains("U1,account:ada l"), "{question}");
        fs::write(&map, "ada l@example.org,account:Ada L\n").expect("written");
        let import = [&import[..], &["--map", path(&map)]].concat();
        let trial = node.json(&[&import[..], &["--dry-run"]].concat());
        assert_eq!(trial["people"][1]["signs_in_as"], "account:bo", "{trial}");

        let first = node.json(&[&import[..], &["--links", path(&links)]].concat());
        assert_eq!(first["people"][1]["is_new"], true, "the dry run created Bo");
        assert_eq!(counts(&first), [(7, 0), (1, 0), (1, 0)], "{first}");
        let skipped = first["skipped"].to_string();
        for reason in [
            "its link has expired",
            "media_file_mb",
            "beginning of a thread",
        ] {
            assert!(
                skipped.contains(reason) && !skipped.contains("token"),
                "{skipped}"
            );
        }
        let app = App::new(&node, "reader", ALL);
        let [general, _, direct] = [0, 1, 2].map(|at| text(&first["groups"][at]["id"]));
        let before = messages(&app, general).await;
        let second = node.json(&import);
        assert_eq!(counts(&second), [(0, 7), (0, 1), (0, 1)], "{second}");
        assert_eq!(messages(&app, general).await, before);
        let thread = |at: usize| before[at]["seq"].clone();
        let shown = before.iter().map(|message| {
            let seconds = message["time_ms"].as_u64().expect("a time") / 1_000 - THEN;
            json!([
                seconds,
                message["name"],
                message["text"],
                message["thread"],
                message["edited"]
            ])
        });
        let expected = json!([
            [10, "Cy Gone", "**Welcome**, @Bo Berg", null, false],
            [20, "Bo Berg", "thanks", thread(0), true],
            [30, "Ada", "a reply to nothing", null, false],
            [40, "Bo Berg", "another one", thread(2), false],
            [50, "Ada", "the plan", null, false],
            [
                60,
                "Ada",
                "the minutes\n[missing file: minutes.txt]",
                null,
                false
            ],
            [70, "Ada", "the disk\n[missing file: disk.iso]", null, false],
        ]);
        assert_eq!(shown.collect::<Value>(), expected);
        let plan = format!(
            "/v1/groups/{general}/files/{}",
            text(&before[4]["files"][0]["id"])
        );
        assert_eq!(download(&app, &plan).await, b"plan");

        // Bo signs in as the author of his messages, and nothing is unread.
        let links = fs::read_to_string(&links).expect("links");
        assert_eq!(links.lines().count(), 2, "{links}");
        let (_, secret) = links
            .trim_end()
            .trim_end_matches('"')
            .split_once("#password=")
            .expect("a link");
        let mut bo = Browser::new(&node);
        assert_eq!(bo.sign_in("bo", "").await.0 / 100, 4);
        ok(bo
            .post(
                "/v1/sign-in/password-link",
                json!({ "link": secret, "password": PASSWORD }),
            )
            .await);
        assert_eq!(
            ok(bo.sign_in("bo", PASSWORD).await)["user"],
            before[1]["sender"]
        );
        let bo = bo.connect(&node).await;
        // The direct chat has no name. Bo joins the team's group when he first connects.
        until("Bo's groups in his list", || async {
            let groups = bo.list_groups().await.ok()?;
            let mut names: Vec<_> = groups.into_iter().map(|group| group.name).collect();
            names.sort();
            (names == ["", "Engine", "general"]).then_some(())
        })
        .await;
        let unread = bo.unread().await.expect("counts").groups;
        assert!(unread.iter().all(|group| group.unread == 0), "{unread:?}");
        let channel = bo.group(general.parse().expect("an id"));
        let settings = channel.settings().await.expect("a member");
        assert_eq!((settings.topic.as_str(), settings.pins.len()), ("Tea", 1));
        let welcome = thread(0).as_u64().expect("a seq");
        let reactors = channel.reactors(welcome, Default::default()).await;
        let emoji = reactors.expect("a member").reactors.into_iter();
        assert_eq!(emoji.map(|by| by.emoji).collect::<Vec<_>>(), [["🎉"]; 2]);

        // A newer export arrives after people have begun to use the groups.
        let ada = ada.connect(&node).await;
        ada.group(direct.parse().expect("an id"))
            .send("live")
            .await
            .expect("committed");
        channel.leave().await.expect("a member");
        write(
            &export,
            "D1/2017-07-15.json",
            &json!([said(90_000, "U2", "late", Value::Null)]),
        );
        has_minutes.store(true, Ordering::Relaxed);
        let third = node.json(&import);
        assert_eq!(counts(&third), [(0, 7), (0, 1), (1, 1)], "{third}");
        let late = messages(&app, direct).await.pop().expect("a message");
        assert_eq!(
            (text(&late["text"]), &late["time_ms"]),
            ("late", &json!((THEN + 90_000) * 1_000))
        );
        let minutes = &messages(&app, general).await[5];
        assert_eq!(
            (text(&minutes["text"]), text(&minutes["files"][0]["name"])),
            ("the minutes", "minutes.txt")
        );
        assert!(
            channel.send("back?").await.is_err(),
            "the import has added Bo again"
        );
        let unread = bo.unread().await.expect("counts").groups;
        assert_eq!(unread.iter().map(|group| group.unread).sum::<u64>(), 1);
    });
    assert_eq!(audited(&node, "group.import"), ["machine"]);
}

#[test]
fn an_import_continues_after_its_node_was_killed_and_leaves_out_what_retention_would_delete() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(
        &folder.path().join("node"),
        &["--outgoing-networks=127.0.0.0/8"],
        &[],
    );
    let export = folder.path().join("export");
    runtime().block_on(async {
        // The first download never ends, so the node is killed in the middle of the channel.
        let (asked, is_first) = (Arc::new(Notify::new()), Arc::new(AtomicBool::new(true)));
        let notify = Arc::clone(&asked);
        let file = move || async move {
            if is_first.swap(false, Ordering::Relaxed) {
                notify.notify_one();
                std::future::pending::<()>().await;
            }
            "content"
        };
        let url = serve(Router::new().route("/", get(file))).await;
        let mut day: Vec<Value> = (1..=600)
            .map(|at| said(at, "U1", "hello", json!({ "thread_ts": ts(1) })))
            .collect();
        day[400]["files"] = json!([{ "id": "F1", "name": "a.txt", "url_private": url }]);
        write(
            &export,
            "users.json",
            &json!([{ "id": "U1", "name": "ada" }]),
        );
        write(
            &export,
            "channels.json",
            &json!([{ "id": "C1", "name": "long", "members": ["U1"] }]),
        );
        write(&export, "long/2017-07-14.json", &day.into());
        let import = ["import", "slack", path(&export)];
        let mut command = node::command();
        command
            .args(["--at-admin", &node.at.admin])
            .args(import)
            .stderr(Stdio::null());
        let mut interrupted = command.spawn().expect("the command runs");
        tokio::time::timeout(crate::tentative::PATIENCE, asked.notified())
            .await
            .expect("a download");
        node.kill();
        assert!(!interrupted.wait().expect("its end").success());
        node.again();

        let report = node.json(&import);
        assert_eq!(counts(&report), [(350, 250)], "{report}");
        let last = messages(
            &App::new(&node, "reader", ALL),
            text(&report["groups"][0]["id"]),
        )
        .await;
        let last = last.last().expect("a message");
        // The creation and the settings come first.
        assert_eq!(
            (&last["seq"], &last["thread"]),
            (&json!(602), &json!(3)),
            "{last}"
        );

        node.json(&["retention", "--keep", "30d"]);
        node.json(&["retention", "--enforce"]);
        let output = node.ask(&[&import[..], &["--source", "other"]].concat());
        let notes = String::from_utf8_lossy(&output.stderr);
        assert!(notes.contains("retention would delete 600"), "{notes}");
        assert_eq!(counts(&node::json(&output)), [(0, 0)]);
    });
}

#[test]
fn later_imports_complete_the_files_and_threads_of_earlier_ones() {
    let folder = tempfile::tempdir().expect("a folder");
    let (node, _) = accounts::start(folder.path(), &["--outgoing-networks=127.0.0.0/8"]);
    node.json(&["owner"]);
    let export = folder.path().join("export");
    runtime().block_on(async {
        let [is_later, was_limited] = [(); 2].map(|()| Arc::new(AtomicBool::new(false)));
        let later = Arc::clone(&is_later);
        let download = move |axum::extract::Path(name): axum::extract::Path<String>| async move {
            match (name.as_str(), later.load(Ordering::Relaxed)) {
                ("gone", _) | ("early", true) | ("late", false) => StatusCode::GONE.into_response(),
                ("early", _) if !was_limited.swap(true, Ordering::Relaxed) => {
                    (StatusCode::TOO_MANY_REQUESTS, [("retry-after", "1")]).into_response()
                }
                _ => name.into_response(),
            }
        };
        let server = serve(Router::new().route("/{name}", get(download))).await;
        let with_files = |names: &[String]| {
            let file = |name| json!({ "id": name, "name": name, "url_private": format!("{server}/{name}") });
            json!({ "files": names.iter().map(file).collect::<Vec<_>>() })
        };
        let three = with_files(&["early", "gone", "late"].map(String::from));
        let twelve = with_files(&Vec::from_iter((1..=12).map(|n| format!("f{n}"))));
        let reply = |seconds| said(seconds, "U1", "a reply", json!({ "thread_ts": ts(1) }));
        write(&export, "users.json", &json!([{ "id": "U1", "name": "ada" }]));
        let channel = json!({ "id": "C1", "name": "tea", "creator": "U1", "members": ["U1"] });
        write(&export, "channels.json", &json!([channel]));
        let import = |last: Value| {
            let day = json!([
                said(10, "U1", "three", three.clone()),
                said(20, "U1", "twelve", twelve.clone()),
                last
            ]);
            write(&export, "tea/2017-07-14.json", &day);
            node.json(&["import", "slack", path(&export)])
        };
        let first = import(reply(30));
        is_later.store(true, Ordering::Relaxed);
        assert_eq!(counts(&import(reply(40))), [(1, 2)]);
        assert_eq!(counts(&import(reply(40))), [(0, 3)]);

        let app = App::new(&node, "reader", ALL);
        let group = text(&first["groups"][0]["id"]);
        let all = messages(&app, group).await;
        let files = |message: &Value| message["files"].as_array().expect("files").len();
        assert_eq!(Vec::from_iter(all.iter().map(files)), [2, 10, 2, 0, 0]);
        assert_eq!(all[0]["text"], "three\n[missing file: gone]");
        assert_eq!(all[4]["thread"], all[3]["seq"]);
        assert_eq!(node.json(&["group", "show", group])["count"], 5);
    });
}
