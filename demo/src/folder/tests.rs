use super::*;

#[test]
fn only_a_temporary_folder_is_deleted() {
    let temporary = DemoFolder::make(None).expect("a folder");
    let path = temporary.path().to_owned();
    fs::write(path.join("x"), "x").expect("written");
    drop(temporary);
    assert!(!path.exists());
    let outer = tempfile::tempdir().expect("a folder");
    let named = outer.path().join("a/b");
    drop(DemoFolder::make(Some(&named)).expect("a folder"));
    assert!(named.exists());
    fs::write(named.join("x"), "x").expect("written");
    assert!(DemoFolder::make(Some(&named)).is_err());
}
