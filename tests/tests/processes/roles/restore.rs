//! Accounts, roles, keys and the audit log after a restore.

use super::{Visitor, actions, create_key, owner, team};
use crate::backups::Backup;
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
