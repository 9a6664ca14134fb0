//! Ordinary trouble on the machine of a node: a power failure, a full disk, a closed
//! terminal, a lost or unreadable file.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;

use folkmoot_client::{Carrier, GroupId};

use super::bad_input::settled_or_ended;
use super::disks::beside;
use super::log::{entries, said_in};
use super::node::{Node, command, until};
use super::people::{connect, make_group, runtime};

/// Starts the node in a shell, after `before` and with the redirections in `after`.
fn in_shell(before: &str, after: &str) -> Command {
    let program = command().get_program().to_owned();
    let mut shell = Command::new("sh");
    shell.arg("-c");
    shell.arg(format!("{before} exec \"$0\" \"$@\" {after}"));
    shell.arg(program);
    shell
}

/// Sends messages to a group until `end` is reached or the node has ended. Returns the
/// acknowledged ones.
fn talk(node: &mut Node, group: GroupId, end: usize, length: usize) -> Vec<String> {
    let runtime = runtime();
    let said = runtime.block_on(async {
        let client = connect(node, "ann", Carrier::Quic).await;
        let mut said = Vec::new();
        for n in 0..end {
            let text = format!("{n} {}", "x".repeat(length));
            match settled_or_ended(node, client.group(group).send(text.clone())).await {
                Some(Ok(_)) => said.push(text),
                // Before a disk fails, the node may be busy.
                Some(Err(error)) => eprintln!("message {n}: {error}"),
                None => break,
            }
        }
        said
    });
    // The client would wait for a node that has ended.
    runtime.shutdown_background();
    said
}

fn texts(node: &Node, group: &str) -> Vec<String> {
    let said = said_in(&entries(&node.offline(group)));
    said.into_iter().map(|said| said.2).collect()
}

fn wal(data: &Path) -> PathBuf {
    let files = fs::read_dir(data.join("db/data")).expect("the store");
    let files = files.map(|file| file.expect("a file").path());
    let logs = files.filter(|path| path.extension().is_some_and(|ending| ending == "log"));
    logs.max_by_key(|path| fs::metadata(path).expect("a file").len())
        .expect("a log")
}

/// Each record of a journal begins with the file's salt. Its header has the length of its body.
fn end_of_records(journal: &[u8]) -> usize {
    let mut end = 0;
    while journal[end..].starts_with(&journal[..8]) {
        let length = journal[end + 24..end + 28].try_into().expect("four bytes");
        end += 36 + u32::from_be_bytes(length) as usize;
    }
    end
}

#[test]
fn after_a_power_failure_a_node_starts_with_everything_that_it_acknowledged() {
    let folder = tempfile::tempdir().expect("a folder");
    let mut node = Node::start(&folder.path().join("node"), &[], &[]);
    let (id, group) = make_group(&node, "lounge", "local");
    let said = talk(&mut node, id, 20, 100);
    assert_eq!(said.len(), 20);
    node.kill();
    // The next write: the file system has stored its length, and less than a whole record.
    let journal = node.data.join(format!("db/journal/{:020}", 0));
    for log in [wal(&node.data), journal.clone()] {
        let mut bytes = fs::read(&log).expect("a log");
        let begun = bytes[..20].to_vec();
        if log == journal {
            bytes.truncate(end_of_records(&bytes));
        }
        bytes.extend(begun);
        bytes.extend([0; 5_000]);
        fs::write(&log, bytes).expect("written");
    }
    node.again();
    until("the node to be ready", || node.at.ready().then_some(()));
    assert!(node.stop().success());
    assert_eq!(texts(&node, &group), said);
    assert!(!node.log().contains('\x1b'), "colour codes in a file");
}

#[test]
fn a_folder_without_its_identity_keeps_the_key_of_its_cluster() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let init = || command().args(["init", "--data"]).arg(&data).output();
    assert!(init().expect("it runs").status.success());
    let mut node = Node::start(&data, &[], &[]);
    until("the node to be ready", || node.at.ready().then_some(()));
    assert!(node.stop().success());
    let key = fs::read(data.join("ca.key")).expect("a key");
    let kept = beside(&data, "kept");
    fs::rename(data.join("identity.json"), &kept).expect("moved");

    let refused = init().expect("it runs");
    assert!(!refused.status.success());
    let said = String::from_utf8_lossy(&refused.stderr).into_owned();
    for said in [said, node.refuses()] {
        assert!(said.contains("ca.key"), "{said}");
        assert!(said.contains("Restore identity.json"), "{said}");
    }
    assert_eq!(fs::read(data.join("ca.key")).expect("a key"), key);
    fs::rename(&kept, data.join("identity.json")).expect("moved");
    node.again();
    until("the node to be ready", || node.at.ready().then_some(()));
}

#[test]
fn a_node_runs_without_a_place_for_its_log() {
    let folder = tempfile::tempdir().expect("a folder");
    let pipe = folder.path().join("pipe");
    let made = Command::new("mkfifo").arg(&pipe).status();
    assert!(made.expect("mkfifo runs").success());
    // A full disk, and a reader that has paused.
    let places = ["2>/dev/full".to_owned(), format!("2<>{}", pipe.display())];
    for (n, place) in places.iter().enumerate() {
        let data = folder.path().join(format!("node-{n}"));
        let mut node = Node::spawn(in_shell("", place), &data, &["--log", "trace"], &[]);
        let (id, group) = make_group(&node, "lounge", "local");
        let said = talk(&mut node, id, 200, 10);
        assert_eq!(said.len(), 200);
        assert!(node.stop().success());
        assert_eq!(texts(&node, &group), said);
    }
}

/// The log is on the same disk.
#[test]
fn a_node_with_a_full_disk_ends_and_keeps_what_it_acknowledged() {
    let folder = tempfile::tempdir().expect("a folder");
    let data = folder.path().join("node");
    let mut node = Node::start(&data, &[], &[]);
    let (id, group) = make_group(&node, "lounge", "local");
    assert!(node.stop().success());
    // No file may grow beyond 2 MiB.
    let full = in_shell("trap '' XFSZ; ulimit -f 4096;", "2>/dev/full");
    let mut node = Node::spawn(full, &data, &[], &[]);
    let said = talk(&mut node, id, 400, 40_000);
    assert!(said.len() < 400, "the disk has no room for all");
    assert_eq!(node.ended().code(), Some(1));
    node.again();
    until("the node to be ready", || node.at.ready().then_some(()));
    assert!(node.stop().success());
    let kept = texts(&node, &group);
    assert!(said.iter().all(|text| kept.contains(text)));
}
