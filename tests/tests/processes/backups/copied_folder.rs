//! A second cluster from a copy of the data folder, with the same backup and folder for files.

use std::fs;
use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use folkmoot_client::Carrier;
use folkmoot_wire::{NodeId, ObjectId};

use super::bad_input::assert_fails;
use super::{Backup, texts_in};
use crate::disks::copy;
use crate::full_size;
use crate::media::has;
use crate::node::{Node, json, until};
use crate::people::{connect, make_group, runtime};

fn two_days_pass_for(file: &Path) {
    let time = SystemTime::now() - Duration::from_hours(48);
    let file = fs::File::open(file).expect("a file");
    file.set_modified(time).expect("a time");
}

/// The objects in `runs/` of a place.
fn runs_in(place: &Path) -> Vec<PathBuf> {
    let items = |folder: PathBuf| {
        let items = fs::read_dir(folder).into_iter().flatten();
        items.map(|item| item.expect("an item").path())
    };
    items(place.join("runs")).flat_map(items).collect()
}

#[test]
fn a_cluster_from_a_copied_folder_destroys_neither_files_nor_the_backup() {
    let (folder, runtime) = (tempfile::tempdir().expect("a folder"), runtime());
    let (media, copied) = (folder.path().join("media"), folder.path().join("copy"));
    let flag = format!("--media={}", media.display());
    let flags = ["--region=eu", "--shards=1", "--purge-every=1", &flag];
    let mut real = Node::start(&folder.path().join("real"), &flags, &[]);
    let (lounge, id) = make_group(&real, "lounge", "eu");
    let say = |node: &Node, text: &str| {
        until("the node", || node.at.ready().then_some(()));
        runtime.block_on(async {
            let group = connect(node, "ann", Carrier::Quic).await.group(lounge);
            group.send(text).await.expect("committed");
        });
    };
    let saves = |node: &Node| node.ask(&["backup", "now"]).status.success().then_some(());
    let finds_copy = |node: &Node| has(&node.ask(&["status"]).stdout, "copy of this cluster has");
    let backup = Backup::begin(&real);
    let places = [media.as_path(), Path::new(&backup.url)];
    say(&real, "before");
    assert!(real.stop().success());
    copy(&real.data, &copied);
    let copied_runs = places.map(runs_in);
    real.again();
    until("a round after a restart", || saves(&real));
    let real_runs = until("the objects of the new run", || {
        let runs = places.map(runs_in);
        let is_new = |at: usize| runs[at].len() == 1 && runs[at] != copied_runs[at];
        (is_new(0) && is_new(1)).then(|| runs.concat())
    });
    assert!(!finds_copy(&real));

    let mut twin = Node::start(&copied, &flags, &[]);
    say(&twin, "only in the copy");
    for node in [&twin, &real] {
        assert_fails(&node.ask(&["backup", "now"]), "a copy of a data folder");
    }
    assert!(real.stop().success());
    real.again();
    for node in [&twin, &real] {
        until("the finding", || finds_copy(node).then_some(()));
    }
    let name = ObjectId::new(NodeId(1), [1; 16]).to_string();
    let unused = media.join("1").join(&name[name.len() - 2..]).join(name);
    fs::create_dir_all(unused.parent().expect("a folder")).expect("a folder");
    fs::write(&unused, "the other cluster may need it").expect("a file");
    two_days_pass_for(&unused);
    std::thread::sleep(Duration::from_secs(3)); // each searches once a second
    assert!(unused.exists());

    twin.kill();
    assert!(real.stop().success());
    // At full size, the backup finds by itself that the copy has stopped.
    for run in places[..if full_size() { 1 } else { 2 }]
        .iter()
        .flat_map(|place| runs_in(place))
    {
        assert!(!real_runs.contains(&run), "a restart removes it");
        two_days_pass_for(&run);
    }
    real.again();
    say(&real, "after");
    until("the backup", || saves(&real));
    assert_eq!(
        real.log().contains("a copy has used the backup"),
        full_size()
    );
    until("the deletion", || (!unused.exists()).then_some(()));
    assert!(!finds_copy(&real));
    assert_eq!(places.map(|place| runs_in(place).len()), [1, 1]);
    json(&backup.restore("restored", &[]));
    assert_eq!(texts_in(&backup.data("restored"), &id), ["before", "after"]);
}
