use super::*;

#[test]
fn the_default_grows_with_the_disk_and_leaves_small_disks_usable() {
    let reserves = [2, 10, 100, 4_000].map(|size| default_for(size * GB));
    assert_eq!(reserves, [GB / 2, GB, 5 * GB, 20 * GB]);
}

#[test]
fn the_reserve_applies_only_to_the_disk_of_the_store() {
    let data = tempfile::tempdir().unwrap();
    let reserve = DiskReserve::new(data.path(), Some(7));
    assert_eq!(reserve.on_disk_of(&data.path().join("not/there/yet")), 7);
    assert_eq!(reserve.on_disk_of(Path::new("/proc")), 0);
}
