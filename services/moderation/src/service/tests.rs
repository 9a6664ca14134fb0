use folkmoot_wire::{RegionId, Slot};

use super::*;

#[test]
fn a_cipher_exempts_only_the_messages_of_encrypted_conversations() {
    let rules = Rules {
        words: Words::new(Vec::new()).unwrap(),
        check: None,
        new_user_ms: 0,
    };
    let append = |kind: Kind| Append {
        kind: kind as i32,
        cipher: Cipher::Mls as i32,
        ..Append::default()
    };
    let encrypted = GroupId::new_encrypted(RegionId(1), Slot(1), [1; 11]);
    let normal = GroupId::new(RegionId(1), Slot(1), [1; 11]);
    assert!(!rules.need_review(encrypted, &append(Kind::Message)));
    assert!(rules.need_review(encrypted, &append(Kind::Rename)));
    assert!(rules.need_review(normal, &append(Kind::Message)));
}
