use super::*;

#[test]
fn a_file_that_became_unreadable_is_in_memory_or_is_reported() {
    let path = tempfile::tempdir().unwrap();
    let folder = Folder::open(path.path(), 10_000).unwrap();
    let [held, _mapped] = ["held", "mapped"].map(|name| {
        fs::write(path.path().join(name), [7; 9_000]).unwrap();
        folder.open_read(Path::new(name)).unwrap()
    });
    fs::write(path.path().join("held"), []).unwrap();
    assert_eq!(held.read_bytes().unwrap().as_slice(), [7; 9_000]);
    folder.check_mapped().unwrap();
    fs::write(path.path().join("mapped"), []).unwrap();
    assert!(folder.check_mapped().is_err());
}
