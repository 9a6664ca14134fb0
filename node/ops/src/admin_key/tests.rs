use super::*;

#[test]
fn only_the_node_of_a_key_gets_it() {
    let folder = tempfile::tempdir().unwrap();
    let path = |name: &str| folder.path().join(name);
    let get = |name: &str, port| read(&path(name), SocketAddr::from(([127, 0, 0, 1], port))).ok();
    fs::write(path("running.json"), r#"{"admin": "127.0.0.1:1"}"#).unwrap();
    fs::write(path(FILE), "the key").unwrap();
    fs::write(path("node.key"), "another secret").unwrap();
    assert_eq!(get(FILE, 1).as_deref(), Some("the key"));
    assert_eq!(get(FILE, 2), None);
    assert_eq!(get("node.key", 1), None);
    fs::create_dir(path("other")).unwrap();
    fs::write(path("other/running.json"), r#"{"admin": "127.0.0.1:2"}"#).unwrap();
    std::os::unix::fs::symlink(path(FILE), path("other/admin.key")).unwrap();
    assert_eq!(get("other/admin.key", 2), None);
}
