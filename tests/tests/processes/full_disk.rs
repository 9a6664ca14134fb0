//! The disk for uploaded files is full, or that of the store is below its reserve.

use std::path::{Path, PathBuf};
use std::process::Command;

use folkmoot_client::{Carrier, Code, Post, Report, Upload};
use folkmoot_ports::media::{RECORD, object_name};
use folkmoot_wire::ObjectId;
use folkmoot_wire::proto::server_frame::Body;
use folkmoot_wire::proto::{ReportReason, StoredObject};
use prost::Message;
use reqwest::{Method, StatusCode};

use super::media::{Web, has};
use super::node::{Cluster, Node, Running, command, until};
use super::people::{connect, make_group, runtime};
use super::raw::{Raw, message};
use super::small_disk::SmallDisk;

/// The node leaves 1 GiB of its disk free. Uploads can use 40 MiB of this one, which takes no
/// memory for what is free.
const DISK: &str = "mount -t tmpfs -o size=1064m none \"$0\" && exec \"$@\"";

fn files(folder: &Path) -> Vec<PathBuf> {
    let found = std::fs::read_dir(folder).expect("a folder");
    found.map(|file| file.expect("a file").path()).collect()
}

#[test]
fn a_full_disk_stops_uploads_and_nothing_else() {
    let folder = tempfile::tempdir().expect("a folder");
    let media = folder.path().join("media");
    std::fs::create_dir(&media).expect("a folder");
    let mut alone = Command::new("unshare");
    if !rustix::process::geteuid().is_root() {
        alone.arg("--map-root-user");
    }
    alone.args(["--mount", "sh", "-c", DISK]).arg(&media);
    alone.arg(command().get_program());
    let flag = format!("--media={}", media.display());
    let node = Node::spawn(alone, &folder.path().join("node"), &[&flag], &[]);
    let (lounge, group) = make_group(&node, "lounge", "local");
    // Only the node sees its disk.
    let disk = format!("/proc/{}/root{}", node.at.pid, media.display());
    let disk = Path::new(&disk);
    runtime().block_on(async {
        let ann = connect(&node, "ann", Carrier::Quic).await.group(lounge);
        let web = Web::new(&node, "ann");
        let numbers: Vec<u8> = (0..5_000_000u32).flat_map(u32::to_be_bytes).collect();
        let (half, rest) = numbers.split_at(10_000_000);

        let path = web.create(&group, numbers.len(), "numbers", "").await;
        assert_eq!(web.send(&path, 0, half).await.1, Some(half.len()));
        std::fs::write(disk.join("others"), vec![1; 35_000_000]).expect("a file");
        // A small piece, because the node answers before it has read everything.
        let headers = [("upload-offset", &*half.len().to_string())];
        let piece = rest[..1_000].to_vec();
        let (status, _, body) = web.ask(Method::PATCH, &path, &headers, piece).await;
        assert_eq!(status, StatusCode::SERVICE_UNAVAILABLE);
        assert!(has(&body, "the disk for files is full"));
        assert!(files(&disk.join("uploads")).is_empty());
        let size = [("upload-length", "20000000")];
        let to = format!("/{group}");
        let (status, _, body) = web.ask(Method::POST, &to, &size, Vec::new()).await;
        assert_eq!(status, StatusCode::SERVICE_UNAVAILABLE);
        assert!(has(&body, "the disk for files is full"));
        assert!(files(&disk.join("uploads")).is_empty());

        ann.send("still here").await.expect("committed");
        std::fs::remove_file(disk.join("others")).expect("removed");
        let file = web.upload(&group, &numbers, "numbers", "").await;
        assert_eq!(file["size"], numbers.len());
    });
}

#[test]
fn a_recalled_file_that_waits_on_a_full_disk_stays_unreadable_after_a_restart() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let media = folder.path().join("media");
    // Uploads leave 1 GiB free.
    let disk = SmallDisk::mount(&media, "1040m");
    let flags = |place| {
        let media = (place == 0).then(|| format!("--media={}", media.display()));
        let all = ["--shards=1".to_owned()];
        (Running::anywhere(), all.into_iter().chain(media).collect())
    };
    let mut cluster = Cluster::start_through(|| disk.command(), &["eu", "us"], flags);
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (lounge, _) = make_group(eu, "lounge", "eu");
    let ann = runtime.block_on(connect(eu, "ann", Carrier::Quic));
    let group = ann.group(lounge);
    // Files wait for reports only once the cluster knows them.
    let bob = runtime.block_on(connect(eu, "bob", Carrier::Quic));
    runtime
        .block_on(bob.group(lounge).join("bob"))
        .expect("joined");
    until("a report", || {
        let report = Report::group(lounge, ReportReason::Spam);
        match runtime.block_on(bob.report(report)) {
            Err(error) if error.code() == Some(Code::UnknownRequest) => None,
            answer => Some(answer),
        }
    })
    .expect("reported");
    let path = folder.path().join("notes.txt");
    std::fs::write(&path, "to do").expect("a file");
    let (file, seq) = runtime.block_on(async {
        let mut upload = Upload::open(&path).await.expect("a file");
        let file = group.upload(&mut upload).await.expect("uploaded");
        let post = group.post(Post::text("notes").attach(file.clone())).await;
        (file.object, post.expect("committed").seq)
    });
    let id = ObjectId::from_slice(&file).expect("an id");
    let name = object_name(&id);
    let record = || {
        let bytes = std::fs::read(disk.path.join(format!("{name}{RECORD}"))).expect("a record");
        StoredObject::decode(&bytes[..]).expect("a whole record")
    };
    until("the seq in the record", || record().seqs.pop());

    // The silent region may have a report, so the bytes must stay.
    us.kill();
    disk.fill(0);
    runtime.block_on(group.recall(seq)).expect("recalled");
    let check_refusal = |node: &Node| {
        let ann = runtime.block_on(connect(node, "ann", Carrier::Quic));
        until("a final answer", || {
            let download = runtime.block_on(ann.group(lounge).download(&file));
            let refusal = download.map(drop).expect_err("a recalled file");
            (refusal.code() == Some(Code::NotFound)).then_some(())
        });
    };
    let withdrawal = eu.data.join("withdrawn").join(id.to_string());
    until("the withdrawal", || withdrawal.exists().then_some(()));
    check_refusal(eu);
    eu.kill();
    eu.again_through(disk.command());
    check_refusal(eu);

    // As if the node had been down during the recall, and had its data on the full disk too.
    eu.kill();
    std::fs::remove_dir_all(eu.data.join("withdrawn")).expect("removed");
    std::fs::create_dir(disk.path.join("withdrawn")).expect("a folder");
    let link = std::os::unix::fs::symlink(media.join("withdrawn"), eu.data.join("withdrawn"));
    link.expect("a link");
    eu.again_through(disk.command());
    check_refusal(eu);
    let withdrawal = disk.path.join("withdrawn").join(id.to_string());
    let bytes = until("the empty withdrawal", || std::fs::read(&withdrawal).ok());
    assert!(bytes.is_empty());
    assert_eq!(record().withdrawn_ms, 0, "the disk has taken no change");
    assert!(disk.path.join(&name).exists());
}

#[test]
fn below_the_reserve_users_can_read_and_recall_but_not_write() {
    let mut cluster = Cluster::start(&["eu", "us"], &[]);
    let [eu, us] = &mut cluster.nodes[..] else {
        panic!("two nodes");
    };
    let (lounge, group) = make_group(eu, "lounge", "eu");
    let (far, _) = make_group(us, "far", "us");
    let runtime = runtime();
    let ann = runtime.block_on(connect(us, "ann", Carrier::Quic));
    let sent = runtime.block_on(async { ann.group(lounge).send("before").await });
    let seq = sent.expect("committed").seq;
    let wait_for_warning = |node: &Node, expected: bool| {
        until("the line in /readyz", || {
            let (status, text) = node.at.http("GET /readyz", "")?;
            let warns = text.contains("short of disk space: node 1");
            (status == 200 && warns == expected).then_some(())
        });
    };

    eu.stop();
    let more_than_any_disk = ["--reserve-mb=4000000000"];
    *eu = Node::spawn_at(
        eu.at.clone(),
        command(),
        &eu.data,
        &["--swim=lan"],
        &more_than_any_disk,
    );
    wait_for_warning(eu, true);
    wait_for_warning(us, true);
    let problems = super::node::json(&us.ask(&["status"]))["problems"].to_string();
    assert!(problems.contains("refuse new messages"), "{problems}");
    let refused = us.ask(&["group", "create", "more", "--region", "eu"]);
    assert!(has(&refused.stderr, "short of disk space"), "{refused:?}");
    runtime.block_on(async {
        let mut raw = Raw::hello(us, "ann", Carrier::Quic).await;
        raw.ask(message(lounge, 1, "no room"))
            .await
            .expect("written");
        let error = loop {
            match raw.frame().await.expect("an answer") {
                Body::Error(error) => break error,
                Body::Sent(sent) => panic!("{sent:?}"),
                _ => {}
            }
        };
        assert_eq!(error.code, Code::Busy as u32, "{error:?}");
        let size = [("upload-length", "1")];
        let (web, to) = (Web::new(eu, "ann"), format!("/{group}"));
        let (_, _, body) = web.ask(Method::POST, &to, &size, Vec::new()).await;
        assert!(has(&body, "the disk for files is full"));
        ann.group(lounge).info().await.expect("readable");
        ann.group(lounge).recall(seq).await.expect("recalled");
        ann.group(far).send("other disks").await.expect("committed");
    });

    eu.stop();
    eu.again();
    wait_for_warning(eu, false);
    let sent = runtime.block_on(async { ann.group(lounge).send("after").await });
    sent.expect("committed");
}

#[test]
fn a_disk_that_fills_stops_new_messages_until_there_is_room_again() {
    let folder = tempfile::tempdir().expect("a folder");
    let disk = SmallDisk::mount(&folder.path().join("node"), "200m");
    let flags = ["--shards=1", "--reserve-mb=40"];
    let mut node = Node::spawn(disk.command(), &disk.path, &flags, &[]);
    let ((lounge, id), runtime) = (make_group(&node, "lounge", "local"), runtime());
    let ann = runtime.block_on(connect(&node, "ann", Carrier::Quic));
    let say = |text: &str| runtime.block_on(ann.group(lounge).send(text));
    let seqs = ["first", "second"].map(|text| say(text).expect("committed").seq);
    let has_ballast = || disk.path.join("ballast").exists();
    until("the ballast", || has_ballast().then_some(()));
    let recall_while_short = |node: &Node, seq| {
        until("the warning", || {
            let (_, text) = node.at.http("GET /readyz", "")?;
            text.contains("short of disk space").then_some(())
        });
        let refused = node.ask(&["group", "create", "more"]);
        assert!(has(&refused.stderr, "short of disk space"), "{refused:?}");
        let group = ann.group(lounge);
        runtime.block_on(group.info()).expect("readable");
        runtime.block_on(group.recall(seq)).expect("recalled");
    };

    disk.fill(30_000_000);
    recall_while_short(&node, seqs[0]);
    let shown = command()
        .args(["--at-admin", &node.at.admin, "disk"])
        .output();
    let shown = shown.expect("the command runs").stdout;
    assert!(has(&shown, " now") && has(&shown, &id));

    // Another program takes the reserve too, while the node is down.
    node.kill();
    disk.fill(0);
    node.again_through(disk.command());
    assert!(!has_ballast());
    recall_while_short(&node, seqs[1]);

    let waiting = runtime.block_on(ann.group(lounge).submit("third"));
    disk.free();
    let waiting = waiting.expect("in the outbox");
    runtime.block_on(async { waiting.await.expect("committed") });
    assert!(!node.has_ended());
}
