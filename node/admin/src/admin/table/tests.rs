use std::collections::BTreeSet;

use super::routes;
use crate::access::Right;

/// Each action that creates something, and the actions that change or remove it. Hooks and word lists
/// also have rights that depend on their content, which the tests of their handlers cover.
const LIFE_CYCLES: &[(&str, &str)] = &[
    ("backup.set", "backup.off backup.accept_loss"),
    ("check.set", "check.off"),
    ("config.set", ""),
    ("console.link", ""),
    ("console.passkey", ""),
    ("group.create", "group.move"),
    ("group.import", ""),
    ("hold.add", "hold.end"),
    ("hook.add", "hook.remove hook.skip hook.test"),
    ("key.create", "key.revoke credential.adopt"),
    ("kind.set", "kind.default kind.remove person.kind"),
    ("laptop.login", "laptop.logout"),
    ("new_people.set", ""),
    ("node.invite", ""),
    ("owner.link", ""),
    ("passwords.set", ""),
    ("person.passkey_link", ""),
    ("person.password_link", ""),
    ("person.token", ""),
    (
        "provider.set",
        "provider.remove provider.attach provider.detach",
    ),
    ("push_templates.set", "push_templates.remove"),
    ("retention.archive", "archive.accept_loss archive.purge"),
    ("retention.propose", "retention.enforce"),
    ("role.set", "role.passkey"),
    ("team.add_group", "team.remove_group"),
    ("team.set", "team.off"),
    ("words.set", "words.remove"),
];

/// Actions that are the job of a role, on things that users or machines bring into the cluster.
const DUTIES: &[(Right, &str)] = &[
    (
        Right::OperateCluster,
        "backup.check backup.checked bot.test ca.copied ca.rotate check.test node.drain node.remove \
         region.goal region.jurisdiction region.remove restore.go_live search.rebuild shard.split",
    ),
    (
        Right::Moderate,
        "case.decide group.dissolve group.freeze group.owner person.sweep",
    ),
    (
        Right::ManagePeople,
        "person.disable person.push_test person.sign_out",
    ),
    (
        Right::ManageAccess,
        "person.anonymize person.email person.erase region.admit",
    ),
];

#[test]
fn whoever_may_not_create_something_may_not_change_or_remove_it() {
    let rules = routes().into_iter().map(|route| route.rule);
    let changes: Vec<(&str, Right)> = rules
        .filter(|rule| rule.method == axum::http::Method::POST)
        .filter_map(|rule| Some((rule.action?, rule.right)))
        .collect();
    let mut unlisted: BTreeSet<&str> = changes.iter().map(|(action, _)| *action).collect();
    let mut right_of = |action: &str| {
        unlisted.remove(action);
        let found = changes.iter().find(|(name, _)| *name == action);
        found.unwrap_or_else(|| panic!("no route has {action}")).1
    };
    for (create, others) in LIFE_CYCLES {
        let creators = right_of(create).roles();
        for other in others.split_whitespace() {
            for role in right_of(other).roles() {
                assert!(creators.contains(role), "{role:?}: {other}, not {create}");
            }
        }
    }
    for (right, actions) in DUTIES {
        for action in actions.split_whitespace() {
            assert_eq!(right_of(action), *right, "{action}");
        }
    }
    assert!(unlisted.is_empty(), "add to a list above: {unlisted:?}");
}
