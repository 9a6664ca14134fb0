use super::*;

#[test]
fn the_gossip_key_can_be_a_list_of_keys() {
    let (old, new) = (
        format!("01{}", "aa".repeat(32)),
        format!("02{}", "bb".repeat(32)),
    );
    let ids = |keys: &str| {
        let identity = Identity {
            cluster: String::new(),
            node: 1,
            name: String::new(),
            region: String::new(),
            kind: Kind::Cluster,
            founder: true,
            gossip_key: keys.to_owned(),
            jwt_secret: String::new(),
        };
        let keys = identity.gossip_keys().map_err(|error| error.to_string());
        keys.map(|keys| keys.iter().map(|(id, _)| *id).collect::<Vec<_>>())
    };
    assert_eq!(ids(&old), Ok(vec![1]));
    assert_eq!(ids(&format!("{new}, {old}")), Ok(vec![2, 1]));
    assert!(ids(&format!("{new},")).is_err());
    assert!(ids("01aa").is_err());
}

#[test]
fn an_interrupted_creation_can_be_repeated() {
    let held = tempfile::tempdir().expect("a folder");
    let folder = Folder::new(held.path().join("node"));
    let identity = Identity {
        cluster: String::new(),
        node: 1,
        name: String::new(),
        region: String::new(),
        kind: Kind::Cluster,
        founder: true,
        gossip_key: String::new(),
        jwt_secret: String::new(),
    };
    folder.check_unused().expect("unused");
    folder.begin(&identity).expect("written");
    folder.write("ca.key", b"a key").expect("written");
    assert!(!folder.exists().expect("readable"));
    folder.check_unused().expect("never started");
    folder.complete().expect("written");
    assert!(folder.exists().expect("readable"));
    fs::remove_file(held.path().join("node/identity.json")).expect("removed");
    let error = folder.check_unused().expect_err("a key is there");
    assert!(error.to_string().contains("(ca.key)"), "{error}");
}

#[test]
fn a_file_that_cannot_be_written_stays_as_it_was() {
    let held = tempfile::tempdir().expect("a folder");
    let folder = Folder::new(held.path());
    folder.write("key", b"old").expect("written");
    // In the way of the new file, like a full disk.
    fs::create_dir(held.path().join("key.unfinished")).expect("a folder");
    assert!(folder.write("key", b"new").is_err());
    assert_eq!(folder.read("key").expect("there"), "old");
}
