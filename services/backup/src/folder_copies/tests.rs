use std::fs;
use std::time::{SystemTime, UNIX_EPOCH};

use super::*;

const SILENCE: Duration = Duration::from_secs(600);
const ALONE: (usize, usize) = (0, 0);

/// A place, and data folders by their names.
struct Machines {
    root: tempfile::TempDir,
    objects: Objects,
}

impl Machines {
    fn new() -> Self {
        let root = tempfile::tempdir().unwrap();
        let objects = Objects::in_folder(&root.path().join("place")).unwrap();
        Self { root, objects }
    }

    fn start(&self, folder: &str, node: u32, id: u64) -> Arc<Runs> {
        let folder = self.root.path().join(folder);
        fs::create_dir_all(&folder).unwrap();
        Runs::begin(Folder::new(folder), NodeId(node), id)
    }

    fn copy(&self, from: &str, to: &str) {
        let (from, to) = (self.root.path().join(from), self.root.path().join(to));
        fs::create_dir_all(&to).unwrap();
        fs::copy(from.join(FILE), to.join(FILE)).unwrap();
    }

    fn place(&self) -> Place<'_> {
        let now = SystemTime::now().duration_since(UNIX_EPOCH).unwrap();
        Place {
            objects: &self.objects,
            folder: FOLDER.to_owned(),
            silence: SILENCE,
            now_ms: now.as_millis() as u64,
        }
    }

    /// The numbers of running and of stopped copies.
    async fn renew(&self, runs: &Arc<Runs>) -> (usize, usize) {
        let copies = runs.renew(&self.place()).await.unwrap();
        (copies.running.len(), copies.stopped.len())
    }

    fn age(&self, runs: &Runs, age: Duration) {
        let path = self.root.path().join("place");
        let file = fs::File::open(path.join(runs.name("runs", runs.id))).unwrap();
        file.set_modified(SystemTime::now() - age).unwrap();
    }

    fn count(&self) -> usize {
        let place = self.root.path().join("place/runs");
        fs::read_dir(place).map_or(0, Iterator::count)
    }
}

#[tokio::test]
async fn restarts_and_other_nodes_are_no_copies() {
    let machines = Machines::new();
    assert_eq!(machines.renew(&machines.start("two", 2, 99)).await, ALONE);
    for id in 0..RUNS_KEPT as u64 + 2 {
        assert_eq!(machines.renew(&machines.start("one", 1, id)).await, ALONE);
        assert_eq!(machines.count(), 2);
    }
}

#[tokio::test]
async fn a_run_that_ends_between_its_folder_and_the_place_is_no_copy() {
    let machines = Machines::new();
    let first = machines.start("one", 1, 1);
    machines.renew(&first).await;
    first.save();
    machines.start("one", 1, 2).save();
    assert_eq!(machines.renew(&machines.start("one", 1, 3)).await, ALONE);
    assert_eq!(machines.count(), 1);
}

#[tokio::test]
async fn an_old_copy_sees_the_original_at_once_and_all_nodes_see_both() {
    let machines = Machines::new();
    let (original, other) = (machines.start("one", 1, 1), machines.start("two", 2, 2));
    machines.renew(&original).await;
    machines.copy("one", "copy");
    machines.renew(&original).await;
    assert_eq!(machines.renew(&machines.start("copy", 1, 3)).await, (1, 0));
    assert_eq!(machines.renew(&original).await, (1, 0));
    assert_eq!(machines.renew(&other).await, (2, 0));
    // Neither forgets the other with a restart.
    assert_eq!(machines.renew(&machines.start("copy", 1, 4)).await, (1, 0));
    assert_eq!(machines.renew(&machines.start("one", 1, 5)).await, (1, 0));
}

#[tokio::test]
async fn a_fresh_copy_is_found_when_the_original_goes_on_or_starts() {
    for restarts in [false, true] {
        let machines = Machines::new();
        let mut original = machines.start("one", 1, 1);
        machines.renew(&original).await;
        machines.copy("one", "copy");
        let copy = machines.start("copy", 1, 2);
        assert_eq!(machines.renew(&copy).await, ALONE, "it may have moved");
        if restarts {
            original = machines.start("one", 1, 3);
        }
        assert_eq!(machines.renew(&original).await, (1, 0));
        assert_eq!(machines.renew(&copy).await, (1, 0));
    }
}

#[tokio::test]
async fn a_silent_copy_has_stopped_and_a_silent_node_is_forgotten_after_a_day() {
    let machines = Machines::new();
    let (original, copy) = (machines.start("one", 1, 1), machines.start("copy", 1, 2));
    let other = machines.start("two", 2, 3);
    for runs in [&original, &copy, &other] {
        machines.renew(runs).await;
    }
    machines.age(&copy, 2 * SILENCE);
    assert_eq!(machines.renew(&original).await, (0, 1));
    assert_eq!(machines.renew(&other).await, (0, 1));

    let name = copy.name("runs", copy.id);
    machines.objects.delete(&name).await.unwrap();
    for (age, left) in [(2 * SILENCE, 2), (Duration::from_hours(25), 1)] {
        machines.age(&other, age);
        assert_eq!(machines.renew(&original).await, ALONE);
        assert_eq!(machines.count(), left);
    }
}

#[tokio::test]
async fn a_run_that_its_folder_cannot_remember_writes_nothing_but_still_looks() {
    let machines = Machines::new();
    let full = machines.start("full", 1, 1);
    fs::remove_dir(full.folder.path()).unwrap();
    assert_eq!((machines.renew(&full).await, machines.count()), (ALONE, 0));
    let copy = machines.start("one", 1, 2);
    machines.renew(&copy).await;
    assert_eq!(machines.renew(&full).await, (1, 0));
    machines.age(&copy, 2 * SILENCE);
    assert_eq!(machines.renew(&full).await, (0, 1), "time goes on");
}

#[tokio::test]
async fn a_look_does_not_disturb_the_other_cluster() {
    let machines = Machines::new();
    let original = machines.start("one", 1, 1);
    machines.renew(&original).await;
    let copies = machines.start("copy", 1, 2).detect(&machines.place()).await;
    assert_eq!(copies.unwrap().running.len(), 1);
    assert_eq!(machines.renew(&original).await, ALONE);
}

#[tokio::test]
async fn a_place_whose_clock_is_behind_hides_no_running_copy() {
    let machines = Machines::new();
    machines.renew(&machines.start("one", 1, 1)).await;
    let mut place = machines.place();
    place.now_ms += 2 * SILENCE.as_millis() as u64;
    let copies = machines.start("copy", 1, 2).renew(&place).await.unwrap();
    assert_eq!((copies.running.len(), copies.stopped.len()), (1, 0));
}
