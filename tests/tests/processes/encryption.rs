//! Encrypted conversations with the Rust SDK. `ENCRYPTION_CHANGES=300` lets a laptop miss that many
//! changes of members.

mod archive;
mod devices;
mod everyday;
mod faults;
mod members;
mod phone;
mod typescript;

use std::panic::AssertUnwindSafe;
use std::time::Instant;

use folkmoot_client::{Event, NewGroup};
use futures_util::FutureExt;
use futures_util::future::{LocalBoxFuture, join_all};
use rustix::process::{Pid, Signal, kill_process};
use tokio::time::timeout;

use super::node::Cluster;
use super::people::{runtime, until};
use super::s3::S3;
use super::tentative::PATIENCE;
use phone::Phone;

const FLAGS: [&str; 5] = [
    "--shards=1",
    "--link-previews=off",
    "--acme=off",
    "--adds-daily=10000",
    "--added-daily=10000",
];

/// Returns the name of a story that has failed, so that one run shows all of them.
async fn tell((name, story): (&'static str, LocalBoxFuture<'_, ()>)) -> Option<&'static str> {
    let start = Instant::now();
    let end = timeout(3 * PATIENCE, AssertUnwindSafe(story).catch_unwind()).await;
    let end = end.map(|end| end.is_ok());
    eprintln!("{name}: passed: {end:?}, after {:?}", start.elapsed());
    (end != Ok(true)).then_some(name)
}

#[test]
fn only_the_devices_of_members_read_and_they_lose_nothing() {
    let flags = [&FLAGS[..], &["--local-http=127.0.0.1:0"]].concat();
    let mut cluster = Cluster::start(&["eu"], &flags);
    let (node, runtime) = (&cluster.nodes[0], runtime());
    let stories = [
        (
            "lost answer",
            devices::a_device_is_lost_while_it_replaces_keys(node).boxed_local(),
        ),
        (
            "idle",
            devices::an_idle_device_checks_a_new_conversation(node).boxed_local(),
        ),
        (
            "secrecy",
            everyday::nodes_and_old_programs_see_no_text(node).boxed_local(),
        ),
        (
            "features",
            everyday::what_people_know_works(node).boxed_local(),
        ),
        (
            "recovery",
            devices::the_recovery_key_brings_all_back(node).boxed_local(),
        ),
        (
            "link",
            devices::a_device_is_linked_and_ended(node).boxed_local(),
        ),
        (
            "new keys",
            devices::somebody_loses_everything(node).boxed_local(),
        ),
        (
            "ban",
            members::a_ban_while_nobody_is_online(node).boxed_local(),
        ),
        (
            "newcomers",
            members::two_are_added_at_once_and_one_waits(node).boxed_local(),
        ),
        (
            "shown",
            members::only_what_was_shown_is_passed_on(node).boxed_local(),
        ),
        (
            "TypeScript",
            typescript::both_sdks_share_a_group(node).boxed_local(),
        ),
        ("away", members::a_laptop_returns(node).boxed_local()),
        (
            "stops",
            faults::a_device_stops_at_each_write(node).boxed_local(),
        ),
        (
            "old storage",
            faults::a_device_gets_its_old_storage(node).boxed_local(),
        ),
        (
            "noise",
            faults::a_broken_client_sends_noise(node).boxed_local(),
        ),
    ];
    let mut failed = runtime.block_on(join_all(stories.map(tell)));
    let restore = faults::the_cluster_is_restored(&mut cluster.nodes[0]).boxed_local();
    failed.push(runtime.block_on(tell(("restore", restore))));
    assert_eq!(Vec::from_iter(failed.into_iter().flatten()), [""; 0]);
}

#[test]
fn an_archived_conversation_stays_readable() {
    let (runtime, folder) = (runtime(), tempfile::tempdir().expect("a folder"));
    let s3 = runtime.block_on(S3::start(folder.path()));
    let keys = s3.flags(&s3.at);
    let flags = Vec::from_iter(FLAGS.into_iter().chain(keys.iter().map(String::as_str)));
    let cluster = Cluster::start(&["eu"], &flags);
    let story = archive::devices_follow_archived_rekeys(&cluster.nodes[0]).boxed_local();
    assert_eq!(runtime.block_on(tell(("archive", story))), None);
}

#[test]
fn what_a_cut_off_region_wrote_appears_once_for_those_who_stay() {
    let mut cluster = Cluster::start(&["eu", "us", "ap"], &FLAGS);
    let story = async {
        let [ann, cem] = Phone::several(&cluster.nodes[0], ["ann", "cem"]).await;
        let bob = Phone::with_keys(&cluster.nodes[2], "bob").await.0;
        let new = NewGroup {
            name: "far".into(),
            region: "us".into(),
            ..NewGroup::default()
        };
        let group = until("a home", || async {
            ann.keys.create_group(new.clone()).await.ok()
        })
        .await;
        for member in [&bob, &cem] {
            group.add(member.user(), "").await.expect("added");
        }
        let there = bob.group(group.id());
        let mut view = there.view().await.expect("a view");
        let before = there.send("before").await.expect("sent").seq;
        cem.sees(group.id(), &["before"]).await;
        // Bob can write on only if his region has copied the group, and he has checked the keys since.
        phone::shows(&mut view, &["before"]).await;
        bob.keys.status(group.id()).await.expect("checked");
        let stolen = cem.storage.copy().await;

        cluster.nodes[1].kill();
        let (mut events, mut receipts) = (bob.client.events(), Vec::new());
        for text in ["one", "two"] {
            receipts.push(there.submit(text).await.expect("queued"));
            let accepted = async {
                while !matches!(events.next().await.expect("open"), Event::Accepted { .. }) {}
            };
            let accepted = tokio::time::timeout(crate::tentative::PATIENCE, accepted).await;
            assert!(
                accepted.is_ok(),
                "{text} waits: {:#?}",
                bob.keys.key_events()
            );
        }
        let region = Pid::from_raw(cluster.nodes[2].at.pid.cast_signed()).expect("not 0");
        kill_process(region, Signal::STOP).expect("it runs");
        cluster.nodes[1].again();
        group.remove(cem.user()).await.expect("removed");
        kill_process(region, Signal::CONT).expect("it runs");

        receipts.push(there.submit("three").await.expect("queued"));
        let sent = join_all(receipts).await;
        let all = ["before", "one", "two", "three"];
        ann.sees(group.id(), &all).await;
        phone::shows(&mut view, &all).await;
        assert!(stolen.opens(&group, before).await);
        for sent in sent {
            assert!(!stolen.opens(&group, sent.expect("committed").seq).await);
        }
    };
    assert_eq!(
        runtime().block_on(tell(("cut off", story.boxed_local()))),
        None
    );
}
