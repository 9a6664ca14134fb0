//! Accounts, roles, keys and the audit log after a restore.

use std::assert_matches;

use super::{PASSWORD, Visitor, actions, create_key, owner, team};
use crate::backups::{Backup, moment};
use crate::node::{Running, json};

#[test]
fn an_owner_signs_in_to_the_restored_cluster_and_finds_the_restore_in_the_audit_log() {
    let mut cluster = team(&["eu"]);
    let node = &mut cluster.nodes[0];
    let backup = Backup::begin(node);
    owner(node, "ada");
    let key = create_key(node, "reports", &["--role", "auditor"]);
    let auditor = Visitor::with_key(node, &key);
    assert_eq!(
        auditor
            .post("/admin/v1/backup/off", &serde_json::json!({}))
            .0,
        403
    );
    node.json(&["backup", "now"]);
    node.kill();
    std::fs::remove_dir_all(&node.data).expect("deleted");

    json(&backup.restore("founder", &[]));
    let node = backup.start("founder", Running::anywhere(), &[]);
    let console = Visitor::console(&node, "ada");
    assert_eq!(console.get("/admin/v1/session").1["role"], "owner");
    assert_eq!(auditor.at(&node).get("/admin/v1/backup").1["paused"], true);
    node.json(&["restore", "--go-live", "--accept-loss"]);
    let actions = actions(&node, &[]);
    for action in ["backup.set", "key.create", "restore.run", "restore.go_live"] {
        let is_there = actions.iter().any(|entry| entry["action"] == action);
        assert!(is_there, "{action}: {actions:?}");
    }
}

#[test]
fn sessions_and_passwords_that_have_ended_after_the_restored_time_stay_ended() {
    let mut cluster = team(&["eu"]);
    let node = &mut cluster.nodes[0];
    let backup = Backup::begin(node);
    let [(adas_app, _), (bobs_app, bob)] = ["ada", "bob"].map(|name| owner(node, name));
    let before = moment();
    let (nothing, new_password) = (serde_json::json!({}), "another horse staple");
    assert_eq!(adas_app.post("/v1/sign-out", &nothing).0, 200);
    let change = serde_json::json!({ "old": PASSWORD, "password": new_password });
    assert_eq!(bobs_app.post("/v1/sign-in/password", &change).0, 200);
    node.json(&["backup", "now"]);
    node.kill();
    std::fs::remove_dir_all(&node.data).expect("deleted");

    let named = json(&backup.restore("founder", &[&before]))["ended_access"].to_string();
    assert_eq!(named.matches("needs a password link").count(), 1, "{named}");
    assert!(named.contains(&format!("({bob}) needs a")), "{named}");
    let node = backup.start("founder", Running::anywhere(), &[]);
    let console = Visitor::console(&node, "ada");
    let status = |app: &Visitor| app.at(&node).get("/v1/sign-in/sessions").0;
    assert_eq!([status(&adas_app), status(&bobs_app)], [401, 401]);
    for password in [PASSWORD, new_password] {
        let proof = serde_json::json!({ "name": "bob", "password": password });
        let (status, answer) = Visitor::anonymous(&node).post("/v1/sign-in", &proof);
        assert_matches!(status, 401 | 403, "{status} {answer}");
    }

    let path = format!("/admin/v1/people/{bob}/password-link");
    let (_, made) = console.post(&path, &nothing);
    let link = made["link"].as_str().expect("a link");
    let secret = link.split_once("#password=").expect("a secret").1;
    let proof = serde_json::json!({ "link": secret, "password": PASSWORD });
    Visitor::signed_in(&node, "/v1/sign-in/password-link", &proof);
    Visitor::console(&node, "bob");
}

#[test]
fn access_that_has_ended_after_the_restored_time_stays_ended() {
    let mut cluster = team(&["eu"]);
    let node = &mut cluster.nodes[0];
    let backup = Backup::begin(node);
    let [_, bob, carl] = ["ada", "bob", "carl"].map(|name| owner(node, name).1);
    let [kept, revoked] =
        ["kept", "revoked"].map(|name| create_key(node, name, &["--role", "auditor"]));
    let before = moment();
    node.json(&["user", "disable", &bob]);
    node.json(&["role", "remove", &carl]);
    node.json(&["key", "revoke", "revoked"]);
    node.json(&["backup", "now"]);
    node.kill();
    std::fs::remove_dir_all(&node.data).expect("deleted");

    let named = json(&backup.restore("founder", &[&before]))["ended_access"].to_string();
    for line in [
        format!("({bob}) stays disabled"),
        format!("({carl}) stays none instead of owner"),
        "the key revoked stays revoked".to_owned(),
    ] {
        assert!(named.contains(&line), "{line}: {named}");
    }
    let node = backup.start("founder", Running::anywhere(), &[]);
    Visitor::console(&node, "ada");
    for name in ["bob", "carl"] {
        let proof = serde_json::json!({ "name": name, "password": PASSWORD });
        let (status, answer) = Visitor::anonymous(&node).post("/admin/v1/sign-in", &proof);
        assert_matches!(status, 401 | 403, "{name}: {status} {answer}");
    }
    let status = |key: &str| Visitor::with_key(&node, key).get("/admin/v1/backup").0;
    assert_eq!([status(&kept), status(&revoked)], [200, 401]);

    node.json(&["user", "enable", &bob]);
    let console = Visitor::console(&node, "bob");
    assert_eq!(console.get("/admin/v1/session").1["role"], "owner");
}
