use super::*;
use crate::Folder;

fn mode(path: &Path) -> u32 {
    fs::metadata(path).unwrap().permissions().mode() & 0o777
}

#[test]
fn a_folder_is_closed_unless_it_is_shared_on_purpose() {
    let held = tempfile::tempdir().unwrap();
    let path = held.path().join("new/media");
    create(&path).unwrap();
    assert_eq!(mode(&path), 0o700);
    for (before, after) in [
        (0o755, 0o700),
        (0o775, 0o770),
        (0o750, 0o750),
        (0o777, 0o777),
    ] {
        fs::set_permissions(&path, Permissions::from_mode(before)).unwrap();
        create(&path).unwrap();
        assert_eq!(mode(&path), after, "{before:o}");
    }
}

#[test]
fn a_data_folder_from_mkdir_is_closed() {
    let held = tempfile::tempdir().unwrap();
    fs::set_permissions(held.path(), Permissions::from_mode(0o755)).unwrap();
    Folder::new(held.path()).try_out().unwrap();
    assert_eq!(mode(held.path()), 0o700);
}
