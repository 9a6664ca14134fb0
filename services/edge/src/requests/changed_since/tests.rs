use folkmoot_wire::{RegionId, Slot};
use proptest::prelude::*;

use super::*;

fn user(n: u8) -> UserId {
    UserId::new(RegionId(1), Slot(2), [n; 11])
}

#[test]
fn a_token_survives_encoding() {
    let token = Token {
        user: user(1),
        has_encrypted: true,
        list: 9,
        shards: BTreeMap::from([(ShardId(3), 7), (ShardId(1), u64::MAX)]),
    };
    let bytes = token.encode();
    assert_eq!(Token::decode(&bytes, &user(1)), Some(token.clone()));
    assert_eq!(Token::decode(&bytes, &user(2)), None);
    assert!(token.has_changed(ShardId(3), 8));
    assert!(!token.has_changed(ShardId(3), 7));
    assert!(token.has_changed(ShardId(4), 0));
}

#[test]
fn all_groups_of_a_shard_with_a_lower_version_have_changed() {
    let mut token = Token {
        user: user(1),
        has_encrypted: false,
        list: 9,
        shards: BTreeMap::from([(ShardId(1), 7), (ShardId(2), 7)]),
    };
    token.forget_undone(&BTreeMap::from([(ShardId(1), 6), (ShardId(2), 7)]));
    assert!(token.has_changed(ShardId(1), 5));
    assert!(!token.has_changed(ShardId(2), 5));
}

proptest! {
    #[test]
    fn invalid_tokens_do_not_panic(bytes in prop::collection::vec(any::<u8>(), 0..80)) {
        if let Some(token) = Token::decode(&bytes, &user(1)) {
            prop_assert_eq!(token.user, user(1));
        }
    }
}
