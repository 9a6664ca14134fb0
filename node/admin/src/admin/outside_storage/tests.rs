use std::collections::BTreeSet;

use folkmoot_ops::api::residency::CopyMedium;

use super::{OutsideStorage, check_new_jurisdiction, check_new_place};

fn names(text: &str) -> BTreeSet<&str> {
    text.split_whitespace().collect()
}

#[test]
fn a_cluster_with_a_bucket_gets_no_second_jurisdiction() {
    let bucket = [OutsideStorage {
        medium: CopyMedium::Bucket,
        name: "files".to_owned(),
    }];
    for existing in ["", "eu"] {
        let statements = check_new_jurisdiction(&bucket, &names(existing), "eu").unwrap();
        assert_eq!(statements.len(), 1);
        assert!(statements[0].contains("the bucket files lies in jurisdiction eu"));
    }
    let refusal = check_new_jurisdiction(&bucket, &names("us"), "eu").unwrap_err();
    assert!(refusal.detail.contains("only one jurisdiction"));
    let statements = check_new_jurisdiction(&[], &names("us"), "eu").unwrap();
    assert!(statements.is_empty());
}

#[test]
fn a_new_bucket_or_backup_needs_the_name_of_the_only_jurisdiction() {
    for (existing, stated, expected) in [
        ("", None, None),
        ("eu", Some("eu"), None),
        ("", Some("eu"), Some("no region belongs")),
        ("eu", None, Some("--jurisdiction eu")),
        ("eu", Some("us"), Some("--jurisdiction eu")),
        ("eu us", Some("eu"), Some("has eu and us")),
        ("eu us", None, Some("has eu and us")),
    ] {
        let refusal = check_new_place("the backup", &names(existing), stated).err();
        assert_eq!(
            refusal.is_some(),
            expected.is_some(),
            "{existing}: {stated:?}"
        );
        if let Some((refusal, expected)) = refusal.zip(expected) {
            assert!(refusal.detail.contains(expected), "{refusal}");
        }
    }
}
