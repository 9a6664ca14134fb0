use super::{CredentialNames, advice};

#[test]
fn an_adopted_key_should_be_replaced_and_the_backup_reviewed() {
    let mut adopted = CredentialNames {
        hooks: vec![1],
        ..CredentialNames::default()
    };
    assert!(advice(&adopted).is_empty());
    adopted.keys.push("shop".to_owned());
    adopted.backup = true;
    let lines = advice(&adopted);
    assert!(lines[0].contains("Replace these keys") && lines[1].contains("move the backup"));
}
