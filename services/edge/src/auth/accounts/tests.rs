use folkmoot_wire::{RegionId, Slot};

use super::*;

const SESSION: SessionClaim = SessionClaim { id: 7, seen: 3 };

fn public(seed: u8) -> Option<[u8; 32]> {
    match SigningKey::Ed25519([seed; 32]).verifier() {
        Ok(Verifier::Ed25519(key)) => Some(key),
        other => panic!("not an Ed25519 key: {other:?}"),
    }
}

#[test]
fn a_token_needs_the_key_of_its_node_and_its_cluster() {
    let user = UserId::new(RegionId(1), Slot(2), [3; 11]);
    let grant = AccountGrant {
        node: NodeId(4),
        cluster: "ours",
        user,
        session: SESSION,
        subject: "account:ann",
        nick: "Ann",
        expires_ms: 100_000,
    };
    let token = issue_for_account(&SigningKey::Ed25519([1; 32]), &grant).unwrap();
    assert_eq!(signer(&token), Some(NodeId(4)));
    let (identity, named) = check(&token, public(1), "ours", 0).unwrap();
    assert_eq!((identity.session, named), (Some(SESSION), user));
    let code = |key, cluster, now_ms| check(&token, key, cluster, now_ms).unwrap_err().code;
    assert_eq!(code(public(2), "ours", 0), Code::TokenSignature);
    assert_eq!(code(None, "ours", 0), Code::TokenExpired);
    assert_eq!(code(public(1), "theirs", 0), Code::TokenAudience);
    assert_eq!(code(public(1), "ours", 200_000), Code::TokenExpired);
}
