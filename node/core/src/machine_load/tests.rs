use super::*;

#[test]
fn waiting_for_a_disk_is_not_work() {
    let text = "cpu  100 0 50 800 40 5 5 0 0 0\ncpu0 1 2 3\n";
    assert_eq!(busy_and_total(text), Some((160, 1_000)));
    assert_eq!(busy_and_total(""), None);
    assert_eq!(busy_and_total("cpu 1 2"), None);
}

#[test]
fn the_disk_of_a_folder_has_a_size() {
    let folder = tempfile::tempdir().unwrap();
    assert!(free_disk_percent(folder.path()).is_some_and(|free| free <= 100));
    assert_eq!(free_disk_percent(Path::new("/no/such/folder")), None);
}
